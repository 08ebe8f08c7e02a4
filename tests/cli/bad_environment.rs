//! Difficult environments: scripts that would write files, endless input, invalid files, and output that no one reads.

use crate::commands::{ELECTION, Place};
use crate::common::program::{self, ProcessOutput, isolated_command, run_to_end};
#[cfg(unix)]
use crate::common::pty;
use crate::common::tier::{Thin, by_tier};
#[cfg(unix)]
use synod::storage::settings::Settings;

#[test]
fn a_script_that_is_played_writes_no_files() {
    let place = Place::new();
    place.write("kept", "mine");
    for line in ["save kept", "save! kept", "save new.toml"].thin(3) {
        let script = format!("cluster raft nodes=3\nrequest n1 x=1\n{line}\n");
        place.write("s", &script);
        for (arguments, input) in [
            (&["play", "s"][..], ""),
            (&["play", "-"], &*script),
            (&["lab", "s"], ""),
            (&["search", "--from", "s", "--until", "step == 9"], ""),
        ] {
            let said = place.fed(arguments, input).refused();
            assert!(said.contains(":3:1: ") && said.contains("`save`"), "{arguments:?}: {said}");
        }
        let lesson = place.fed(&["learn", "--plain", "raft-election"], &format!("next\nnext\n{line}\n"));
        assert_eq!(lesson.code, Some(0), "{lesson:?}");
        assert_eq!(place.read("kept"), "mine", "{line}");
        assert!(!place.path("new.toml").exists());
    }
}

#[test]
#[cfg(unix)]
fn endless_input_is_rejected_and_not_stored() {
    let place = Place::new();
    place.write("s", "cluster raft\nrun 10s\nexpect time == 10000\n");
    place.synod(&["play", "s", "-q"]).good();
    let endless = || std::fs::File::open("/dev/zero").unwrap();
    for arguments in [&["play", "raft", "-"][..], &["play", "/dev/zero"], &["lab", "/dev/zero"]] {
        let mut command = place.bare();
        command.args(arguments).stdin(endless());
        let done = ProcessOutput::of(command.output().unwrap());
        assert!(done.refused().contains("exceeds the size limit of 64 MiB"), "{arguments:?}");
    }
}

#[test]
fn a_trace_never_overwrites_its_script() {
    let place = Place::new();
    place.write("s", ELECTION);
    std::fs::hard_link(place.path("s"), place.path("other")).unwrap();
    let mut cases = vec![["play", "s", "--trace", "s"], ["play", "s", "--trace", "./s"]];
    // Elsewhere, the standard library does not tell which file is behind a link or a handle.
    if cfg!(unix) {
        cases.extend([["play", "-", "--trace", "s"], ["play", "s", "--trace", "other"]]);
    }
    for arguments in cases {
        let mut command = place.bare();
        command.args(arguments).stdin(std::fs::File::open(place.path("s")).unwrap());
        let done = ProcessOutput::of(command.output().unwrap());
        assert!(done.refused().contains("would overwrite the script"), "{arguments:?}");
        assert_eq!(place.read("s"), ELECTION);
    }
}

#[test]
fn file_errors_are_reported_in_the_users_language() {
    let place = Place::new();
    let said = program::run(&place.path("state"), &place.path("."), "zh", &["play", "."], "").refused();
    assert_eq!(said, "synod: 无法读取 .：该路径是目录。\n");
    let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
    command.args(["--lang", "en", "rules", "raft"]).env("SYNOD_STATE_DIR", "");
    command.envs(["HOME", "XDG_STATE_HOME", "APPDATA"].map(|name| (name, place.path("home"))));
    ProcessOutput::of(command.output().unwrap()).good();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_closed_pipe_ends_it_quietly() {
    let place = Place::new();
    place.write("s", format!("cluster raft nodes=5 seed=3\nstep {}\n", by_tier(1_000, 9_000)));
    let table: [&[&str]; 5] =
        [&["play", "s", "--trace", "t"], &["play", "s"], &["facts"], &["man"], &["--help"]];
    for arguments in table {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let mut command = place.bare();
        command.args(arguments).stdout(writer);
        let done = run_to_end(command, "");
        assert!(done.code == Some(0) && done.err.is_empty(), "{arguments:?}: {done:?}");
    }
    assert!(place.read("t").ends_with('\n'), "the trace is written all the same");
}

#[test]
#[cfg(unix)]
fn a_plain_lesson_stops_asking_when_its_output_is_closed() {
    // The first waits for an answer, and the second for a move.
    for lesson in ["quorum --task rooms", "raft-replicate"] {
        let state = tempfile::tempdir().unwrap();
        let pipeline = format!("yes junk | \"$0\" learn {lesson} --plain | head -n 100");
        let mut command = isolated_command("sh");
        command.args(["-c", &pipeline, env!("CARGO_BIN_EXE_synod")]).env("SYNOD_STATE_DIR", state.path());
        command.env("LC_ALL", "C").stdout(std::process::Stdio::piped());
        assert_eq!(run_to_end(command, "").out.lines().count(), 100, "{lesson}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_is_reported_and_stops_nothing() {
    let state = pty::folder();
    // With a size limit of 0, each write fails like on a full disk, and also raises SIGXFSZ.
    let full = |what: &str| {
        let (program, folder) = (env!("CARGO_BIN_EXE_synod"), state.path().display());
        let start = format!("ulimit -f 0; exec '{program}' --state-dir '{folder}' --lang en {what}");
        pty::Terminal::of("bash", state.path(), &["-c", &start], &[])
    };
    let mut lab = full("lab raft");
    lab.wait_for("Every node starts as a follower");
    lab.get("2k", "n2 crashes");
    lab.get(":save run.synod\r", "Cannot write run.synod");
    lab.get("3k", "n3 crashes");
    lab.quit();
    let mut lesson = full("learn kill-a-leader --task successor");
    lesson.wait_for("Your progress was not saved");
    lesson.get("H", "What makes a follower");
    lesson.wait_for("Your progress was not saved");
    lesson.quit();
}

#[test]
#[cfg(unix)]
fn a_pipe_instead_of_the_settings_file_does_not_block() {
    let place = tempfile::tempdir().unwrap();
    let settings = || Settings::read(Some(place.path().into()));
    let pipe = place.path().join("settings.toml");
    assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    assert_eq!(settings().theme(), None);
    settings().remember_theme("light");
    assert_eq!(settings().theme(), Some("light"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn files_are_read_as_any_editor_saves_them() {
    let place = Place::new();
    let utf16 = |text: &str| {
        let units = "\u{feff}".encode_utf16().chain(text.encode_utf16().collect::<Vec<_>>());
        units.flat_map(u16::to_le_bytes).collect::<Vec<u8>>()
    };
    let lesson = include_str!("../fixtures/v0.2.0/my-own.toml");
    let lesson = lesson.replace("text.en = \"Now n2 stops, too.", "text.en = \"\"\"\nNow n2 stops, too.\n");
    let lesson = lesson.replace("Is a majority still up?\"", "Is a majority still up?\n\"\"\"");
    assert!(lesson.contains("too.\n Is"), "a text of several lines");
    place.write("my-own.toml", &lesson);
    let (events, proved) = (place.play(ELECTION, &[]).good(), place.synod(&["check", "my-own.toml"]).good());
    for ends in ["\n", "\r\n", "\r"] {
        let [script, lesson] = [ELECTION, &lesson].map(|text| text.replace('\n', ends));
        assert_eq!(place.play(utf16(&script), &[]).good(), events, "{ends:?}");
        for lesson in [utf16(&lesson), lesson.into_bytes()] {
            place.write("my-own.toml", lesson);
            assert_eq!(place.synod(&["check", "my-own.toml"]).good(), proved, "{ends:?}");
        }
    }
    for (plain, typed, said) in [(" = 2", "\u{a0}= 2", "U+00A0"), ("\"raft\"", "“raft”", "`“` (U+201C)")]
    {
        place.write("my-own.toml", lesson.replacen(plain, typed, 1));
        let done = place.synod(&["check", "my-own.toml"]);
        assert!(done.code == Some(1) && done.err.contains(said), "{done:?}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_full_disk_keeps_the_last_run_and_saving_resumes_when_there_is_room() {
    let state = pty::folder();
    let (program, folder) = (env!("CARGO_BIN_EXE_synod"), state.path().join("state"));
    let on_full_disk = || {
        let start =
            format!("ulimit -S -f 0; exec '{program}' --state-dir '{}' --lang en lab raft", folder.display());
        let mut lab = pty::Terminal::of("bash", state.path(), &["-c", &start], &[]);
        lab.wait_for("Every node starts as a follower");
        lab.get("3k", "n3 crashes");
        lab.get("1k", "n1 crashes");
        lab.wait_for("not saved");
        lab
    };
    let last = || {
        let settings = synod::storage::settings::Settings::read(Some(folder.clone()));
        synod::storage::journal::reopen_last(&settings).unwrap().session.facts().down().to_string()
    };
    let mut lab = pty::Terminal::lab(state.path(), &["raft"]);
    lab.get("2k", "n2 crashes");
    lab.quit();
    on_full_disk().quit();
    assert_eq!(last(), "n2");
    let mut lab = on_full_disk();
    let mut raise = std::process::Command::new("prlimit");
    assert!(raise.args(["--fsize=unlimited", "--pid", &lab.pid().to_string()]).status().unwrap().success());
    lab.get("2k", "n2 crashes");
    lab.miss("not saved");
    lab.quit();
    assert_eq!(last(), "n1,n2,n3");
}

#[test]
#[cfg(unix)]
fn backspace_works_when_the_terminal_sends_ctrl_h() {
    let state = pty::folder();
    let mut lab = pty::Terminal::lab(state.path(), &["raft"]);
    lab.get(":crash n1\u{8}2\r", "n2 crashes");
    lab.quit();
}

#[test]
#[cfg(unix)]
fn control_characters_in_a_file_name_never_reach_the_terminal() {
    let folder = tempfile::tempdir().unwrap();
    let name = "a\u{1b}[31m\u{9b}\u{202e}b";
    let run = |text: &str, arguments: &[&str]| {
        std::fs::write(folder.path().join(name), text).unwrap();
        let arguments = [arguments, &[name]].concat();
        let done =
            crate::common::program::run(&folder.path().join("state"), folder.path(), "en", &arguments, "");
        let printed = format!("{}{}", done.out, done.err);
        assert!(!printed.contains(['\u{1b}', '\u{9b}', '\u{202e}']), "{arguments:?}: {printed:?}");
        printed
    };
    for command in [&["play", "raft"][..], &["judge"], &["linearizable"], &["diagram"], &["progress"]] {
        assert!(run("x\n", command).contains("\\u{1b}"), "{command:?}");
    }
    let json: serde_json::Value = serde_json::from_str(&run(
        include_str!("../fixtures/progress/take-other.toml"),
        &["progress", "--json"],
    ))
    .unwrap();
    assert_eq!(json[0]["learner"], r"a\u{1b}[31m\u{9b}\u{202e}b");
    let trace = r#"{"kind": "timeout", "node": "0", "states": {"0": {"role": "leader", "current_term": 1}}}"#;
    run(trace, &["judge", "--json"]);
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_status() {
    let place = Place::new();
    place.write("false", "cluster raft\nrun 1s\nexpect leaders|length == 2\n");
    place.write("invalid", "cluster raft\nstep\nfrobnicate\n");
    place.write("stale.txt", "A 0 1 write x 1\nA 2 3 write x 2\nB 4 5 read x 1\n");
    place.write("lesson.toml", "schema = 2\n");

    for (line, status) in [
        ("play false", 1),
        ("play invalid", 2),
        ("diagram false", 1),
        ("linearizable stale.txt", 1),
        ("check lesson.toml", 1),
        ("what-if raft --bug vote-for-all --steps 1000", 1),
    ]
    .thin(3)
    {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let mut command = place.bare();
        command.args(line.split(' ')).stdout(writer);
        let output = run_to_end(command, "");
        assert_eq!(output.code, Some(status), "{line}: {output:?}");
    }
}

#[test]
fn a_save_removes_the_temporary_files_of_killed_saves_and_no_others() {
    let folder = tempfile::tempdir().unwrap();
    let names = [".synod-killed.unsaved", ".synod-active.unsaved", ".synod-config", "notes.unsaved"];
    let files = names.map(|name| folder.path().join(name));
    for file in &files {
        std::fs::write(file, "text").unwrap();
    }
    let active = std::fs::File::open(&files[1]).unwrap();
    active.lock().unwrap();

    let output = synod::storage::files::AtomicFile::open(&folder.path().join("run")).unwrap();
    assert_eq!(
        folder.path().read_dir().unwrap().count(),
        names.len(),
        "a kill before the write leaves nothing"
    );
    output.write("text", true).unwrap();
    assert_eq!(files.map(|file| file.exists()), [false, true, true, true]);
}

#[test]
fn foreign_files_among_the_catalogs_are_ignored() {
    let place = Place::new();
    std::fs::create_dir_all(place.path("texts/zh")).unwrap();
    for name in [".DS_Store", "._lab.toml", "lab.toml~", "Thumbs.db"] {
        place.write(&format!("texts/zh/{name}"), b"\0\0\0\x01Bud1\xff");
    }
    let mut command = place.bare();
    command.arg("progress").env("SYNOD_CATALOG_DIR", "texts");
    run_to_end(command, "").good();
}
