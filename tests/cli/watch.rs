//! `synod learn --watch FILE`: reloads the lesson at the same task whenever the file is saved.

#![cfg(unix)]

use crate::common::program;
use crate::common::pty::{Terminal, folder};
use crate::common::tier::Thin;
use std::path::Path;
use std::time::Duration;

/// A valid lesson.
const LESSON: &str = include_str!("../../lessons/agree/quorum.toml");
/// The question of its second task.
const ASKS: &str = "What difference does it see?";

/// The part of it that is visible in one row.
const SEEN: &str = "does it see?";

/// Saves like many editors: under another name, which then replaces the file.
fn save(state: &Path, from: &str, to: &str) {
    assert!(LESSON.contains(from), "{from}");
    std::fs::write(state.join("mine.new"), LESSON.replace(from, to)).unwrap();
    std::fs::rename(state.join("mine.new"), state.join("mine.toml")).unwrap();
}

/// The lesson at the question of its second task.
fn at_the_question(state: &Path) -> Terminal {
    save(state, "", "");
    let arguments = ["--lang", "en", "learn", "--watch", "mine.toml", "--task", "rooms"];
    let mut terminal = Terminal::start(state, &arguments, &[]);
    terminal.see_all(&["●●○○○", SEEN]);
    terminal
}

#[test]
fn a_saved_lesson_is_shown_again_at_the_same_task() {
    let state = folder();
    let mut terminal = at_the_question(state.path());
    save(state.path(), ASKS, "What has changed for it?");
    terminal.see_all(&["changed for it?", "Reloaded mine.toml.", "●●○○○"]);
    terminal.quit();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn errors_appear_below_the_last_valid_lesson() {
    let state = folder();
    let mut terminal = at_the_question(state.path());
    save(state.path(), "n5.role == 'candidate' and", "n5.rolle == 'candidate' and");
    terminal.see_all(&["line ", "rolle", SEEN]);
    save(state.path(), "", "");
    terminal.wait_for("Reloaded mine.toml.");
    terminal.rest();
    let before = terminal.bytes().len();
    std::thread::sleep(Duration::from_secs(2));
    assert_eq!(terminal.bytes().len(), before, "nothing was saved and nothing is drawn");
    terminal.quit();
}

#[test]
fn only_a_file_can_be_watched() {
    let state = folder();
    for (arguments, expected_text) in [
        (&["learn", "--watch", "raft-election"][..], "is a built-in lesson"),
        (&["learn", "--watch"], "LESSON"),
        (&["learn", "--watch", "none.toml"], "Cannot read none.toml"),
        (&["learn", "--watch", "none.toml", "--plain"], "--plain"),
    ]
    .thin(3)
    {
        let done = program::run(&state.path().join("state"), state.path(), "en", arguments, "");
        assert_eq!(done.code, Some(2), "{arguments:?}");
        assert!(
            done.err.contains(expected_text) && done.err.lines().count() <= 2,
            "{arguments:?}: {}",
            done.err
        );
    }
}
