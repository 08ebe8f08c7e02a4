//! Data that is stored between runs, whatever happens to the program or its files.

#![cfg(unix)]

use crate::commands::Place;
use crate::common::pty::{ENTER, ESCAPE, Terminal, folder};
use std::path::Path;

fn progress(state: &Path) -> String {
    std::fs::read_to_string(state.join("state/progress.toml")).unwrap_or_default()
}

/// A learner in a hands-on task with one hint shown.
fn in_the_middle(state: &Path) -> Terminal {
    let mut terminal = Terminal::lesson(state, "kill-a-leader", "successor", &[]);
    terminal.get("H", "What makes a follower");
    terminal
}

#[test]
fn a_killed_program_loses_no_progress() {
    let state = folder();
    let mut terminal = in_the_middle(state.path());
    terminal.signal("KILL");
    terminal.end();
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "learn", "kill-a-leader"], &[]);
    terminal.see_all(&["●●●●●●○○○", "What makes a follower"]);
    terminal.get(ESCAPE, "Continue: Electing a leader");
    terminal.get(ENTER, "Kill the leader, n3");
    terminal.quit();
}

#[test]
fn two_running_programs_both_save_their_progress() {
    let state = folder();
    let mut first = in_the_middle(state.path());
    let mut second = Terminal::lesson(state.path(), "raft-election", "two", &[]);
    second.press("   ");
    first.get("H", "Then make n5 time out");
    second.wait("its own lesson", |_| progress(state.path()).contains("raft-election"));
    first.quit();
    second.quit();
    let kept = progress(state.path());
    assert!(kept.contains("kill-a-leader") && kept.contains("raft-election"), "{kept}");
}

#[test]
fn damaged_progress_is_renamed_and_reported() {
    let state = folder();
    std::fs::create_dir(state.path().join("state")).unwrap();
    std::fs::write(state.path().join("state/progress.toml"), "schema = 1\n[lessons.raft").unwrap();
    let mut terminal = Terminal::start(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Your progress file is corrupted");
    terminal.wait_for("unclosed");
    terminal.quit();
    let aside = std::fs::read_to_string(state.path().join("state/progress.damaged-1.toml")).unwrap();
    assert_eq!(aside, "schema = 1\n[lessons.raft");
}

#[test]
fn the_language_chosen_is_remembered() {
    let state = folder();
    let mut terminal = Terminal::home(state.path(), &[], &[("LANG", "en_US.UTF-8")]);
    terminal.wait_for("Practice");
    terminal.get("L", "练习");
    terminal.quit();
    let settings = std::fs::read_to_string(state.path().join("state/settings.toml")).unwrap();
    assert_eq!(settings, "lang = \"zh\"\n");
    let mut terminal = Terminal::start(state.path(), &["lab", "raft"], &[("LANG", "en_US.UTF-8")]);
    terminal.wait_for("所有节点启动时都是 Follower");
    terminal.get("L", "Every node starts as a follower");
}

#[test]
fn saving_over_more_than_a_run_keeps_a_copy() {
    let state = folder();
    let file = |name: &str| state.path().join(name);
    std::fs::write(file("notes.synod"), "# my notes\n").unwrap();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("2k", "n2 crashes");
    terminal.get(":save notes.synod\r", "save!");
    terminal.get(":save! notes.synod\r", "The old file was kept as notes.backup-1.synod");
    terminal.get("3k", "n3 crashes");
    terminal.get(":save! notes.synod\r", "Saved as notes.synod.");
    terminal.quit();
    assert_eq!(std::fs::read_to_string(file("notes.backup-1.synod")).unwrap(), "# my notes\n");
    assert_eq!(std::fs::read_to_string(file("notes.synod")).unwrap().lines().count(), 3);
    assert!(!file("notes.backup-2.synod").exists());
}

#[test]
fn a_record_with_numbers_such_as_1_0_is_judged_like_any_other() {
    let place = Place::new();
    let record = include_str!("../fixtures/v0.2.0/numbers-with-a-point.jsonl");
    place.write("points.jsonl", record);
    place.write("whole.jsonl", record.replace("1.0", "1"));
    place.write("text.jsonl", record.replace("\"voted_for\": \"0\"", "\"voted_for\": \"0.0\""));
    let judge = |file: &str| place.synod(&["judge", file, "--accept=no-leader"]);
    let said = judge("points.jsonl");
    assert_eq!((said.code, said.out.replace("points", "whole")), (Some(0), judge("whole.jsonl").out));
    assert!(judge("text.jsonl").out.contains("`0.0`"), "what stands between quotes stays");
}

#[test]
fn a_state_folder_that_was_never_writable_is_reported_until_the_end() {
    // A file in the folder's place stops even a user whom permissions do not.
    let state = folder();
    std::fs::write(state.path().join("state"), "").unwrap();
    let mut terminal = Terminal::start(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Your progress was not saved");
    terminal.get("/raft lab", "/ raft lab");
    terminal.wait_for("Your progress was not saved");

    terminal.get("\r", "Every node starts as a follower");
    terminal.get("2k", "not saved");
    terminal.quit();
    terminal.see_all(&["synod: Your progress was not saved", "synod: Your run in the lab was not saved"]);
    let written = terminal.written();
    let (_, cause) = written.rsplit_once("Your run in the lab").unwrap();
    assert!(cause.contains("not a directory"), "{cause}");
}

#[test]
#[cfg(unix)]
fn a_replaced_file_keeps_its_mode_despite_the_umask() {
    use std::os::unix::fs::PermissionsExt;
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::set_permissions(file.path(), std::fs::Permissions::from_mode(0o666)).unwrap();
    synod::storage::files::AtomicFile::open(file.path()).unwrap().write("new", true).unwrap();
    assert_eq!(file.path().metadata().unwrap().permissions().mode() & 0o777, 0o666);
}
