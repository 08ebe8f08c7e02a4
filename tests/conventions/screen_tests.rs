//! Screen tests take the same course on every machine and under any load. The tests in a pseudo-terminal, in
//! `tests/cli`, cover the real clock and real threads.

use crate::source::sources;

/// The only file that creates a state, after it has turned off the clock and the threads.
const HARNESS: &str = "tests/library/screen/harness.rs";

/// What a screen test must not use, and what to do instead.
const FORBIDDEN: [(&[&str], &str); 4] = [
    (&["Instant", "SystemTime", "Stopwatch", "is_in_time"], "pass the time to `update::tick`"),
    (&["thread::", "::thread", "sleep("], "background work advances with each `update::tick`"),
    (&["current_exe", "set_current_dir"], "name the files in a temporary folder"),
    (&["State::new("], "use `harness::new_state`"),
];

/// The advice for a line of code that a screen test must not have.
fn objection(line: &str) -> Option<&'static str> {
    if line.trim_start().starts_with("//") {
        return None;
    }
    let (_, advice) = FORBIDDEN.iter().find(|(words, _)| words.iter().any(|word| line.contains(word)))?;
    Some(advice)
}

#[test]
fn screen_tests_use_no_clock_thread_or_child_process() {
    let mut files = sources("tests/library");
    files.retain(|file, text| file.contains("/screen") || text.contains("screen::harness"));

    let harness = files.get_mut(HARNESS).unwrap();
    *harness = harness.replacen("make_deterministic();\n    State::new(", "\n", 1);

    for (file, text) in files {
        for (number, line) in (1..).zip(text.lines()) {
            assert_eq!(objection(line), None, "{file}:{number}: {line}");
        }
    }
}

#[test]
fn each_source_of_chance_is_recognized() {
    for line in [
        "use std::time::{Duration, Instant};",
        "use std::thread;",
        "Command::new(std::env::current_exe().unwrap())",
        "let state = State::new(theme(), language, settings);",
    ] {
        assert!(objection(line).is_some(), "{line}");
    }
    assert_eq!(objection("app.tick(Duration::ZERO);"), None);
}
