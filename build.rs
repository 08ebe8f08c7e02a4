//! Watches the folders that are embedded in the program, indexes the lessons, and selects the tier of the tests.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

#[path = "src/teaching/lesson/index/corpus.rs"]
mod corpus;
#[allow(dead_code, reason = "only the program searches an index")]
#[path = "src/teaching/lesson/index/postings.rs"]
mod postings;
#[path = "src/util/source_files.rs"]
mod source_files;
#[path = "src/teaching/lesson/index/words.rs"]
mod words;

fn main() -> io::Result<()> {
    // Cargo does not notice new files in a folder that `include_dir!` embeds.
    for folder in ["lessons", "assets"] {
        println!("cargo::rerun-if-changed={folder}");
    }
    // For `IS_OPTIMIZED` in `src/util/background.rs`.
    let opt_level = env::var("OPT_LEVEL").expect("Cargo sets it");
    println!("cargo::rustc-env=OPT_LEVEL={opt_level}");

    // Optimized builds run the tests at full size; see `tests/common/tier.rs`.
    println!("cargo::rustc-check-cfg=cfg(full_tests)");
    if opt_level != "0" {
        println!("cargo::rustc-cfg=full_tests");
    }
    index_lessons()
}

/// Writes the index for `src/teaching/lesson/index.rs`. Building it in the program would delay the first key of a search.
fn index_lessons() -> io::Result<()> {
    let mut lessons = Vec::new();
    for chapter in paths_in(Path::new("lessons"))?.iter().filter(|path| path.is_dir()) {
        for file in paths_in(chapter)? {
            if source_files::is_source(&file, "toml") {
                lessons.push(fs::read_to_string(file)?);
            }
        }
    }

    let subjects = fs::read_to_string("assets/curriculum/index.toml")?;
    let absent = fs::read_to_string("assets/curriculum/absent.toml")?;
    let output = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets it"));
    fs::write(output.join("lessons.index"), corpus::index(&lessons, &[subjects, absent]))
}

fn paths_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
}
