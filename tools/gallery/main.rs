//! Makes the pictures in `docs/images`: the recording at the beginning of the README, and the stills of the manual.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a script may stop where it stands"
)]

#[path = "../../benches/pty/mod.rs"]
mod pty;
mod recording;
mod script;
mod stills;
#[path = "../../tests/cli/manual/walk.rs"]
mod walk;

fn main() {
    let program = std::env::args().nth(1).expect("the argument is the path of the synod program");
    for (name, picture) in stills::all(&std::fs::canonicalize(program).unwrap()) {
        save(&name, &picture);
    }
    save("lab", &recording::record().svg());
}

fn save(name: &str, picture: &str) {
    let file = format!("{}/docs/images/{name}.svg", env!("CARGO_MANIFEST_DIR"));
    std::fs::write(&file, picture).unwrap();
    println!("{file}: {} bytes", picture.len());
}
