//! A valid lesson with all features, single changes to it, and the mistakes that the checker reports.

use crate::common::program::isolated_command;
use std::process::Output;
use synod::teaching::lesson::check;
use synod::teaching::lesson::file::LessonProblem;

pub const BASE: &str = include_str!("../../fixtures/lesson.toml");

pub fn faults(text: &[u8]) -> Vec<LessonProblem> {
    check::check_file(text, 1).1.problems
}

/// The keys of the mistakes, each with its line.
pub fn found(text: &str) -> Vec<(String, usize)> {
    let one = |problem: LessonProblem| (problem.diagnostic.message.key.into_owned(), problem.line);
    faults(text.as_bytes()).into_iter().map(one).collect()
}

/// The valid lesson with one change.
pub fn changed(change: &str, to: &str) -> String {
    assert!(BASE.contains(change), "{change}");
    BASE.replacen(change, to, 1)
}

/// The first line with this text.
pub fn line_of(text: &str, words: &str) -> usize {
    let at = text.find(words).unwrap_or_else(|| panic!("{words}"));
    text[..at].matches('\n').count() + 1
}

/// Runs `synod check` in a folder with these files.
pub fn run(files: &[(&str, &str)], arguments: &[&str]) -> (Option<i32>, String, String) {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
    command.args(["check", "--state-dir", "state", "--lang", "en"]).args(arguments);
    let Output { status, stdout, stderr } = command.current_dir(folder.path()).output().unwrap();
    (status.code(), String::from_utf8(stdout).unwrap(), String::from_utf8(stderr).unwrap())
}
