//! The terminal is restored however the program ends: by a key, a signal, a broken connection, or a panic.

#![cfg(unix)]

use crate::common::pty::{CTRL_C, CTRL_Z, ESCAPE, Terminal, folder, open_all};
use ratatui::buffer::Buffer;
use ratatui::style::Style;
use std::path::Path;
use std::time::{Duration, Instant};
use synod::tui::terminal::Screen;

/// A lab, and a lesson at some task.
fn places(state: &Path) -> [Terminal; 2] {
    [Terminal::lab(state, &["raft"]), Terminal::lesson(state, "kill-a-leader", "successor", &[])]
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn ctrl_c_quits_from_every_screen() {
    for keys in ["", "?", ":crash", "x", "p", "b"] {
        let state = folder();
        for mut terminal in places(state.path()) {
            terminal.press(keys);
            terminal.press(CTRL_C);
            assert_eq!(terminal.end(), 0, "{keys}");
            terminal.given_back();
        }
    }
    let state = folder();
    let mut terminal = Terminal::home(state.path(), &["--lang", "en"], &[]);
    terminal.get("/raft", "/ raft");
    terminal.press(CTRL_C);
    assert_eq!(terminal.end(), 0);
    terminal.given_back();
}

#[test]
fn q_quits_and_escape_goes_home_first() {
    let state = folder();
    for mut terminal in places(state.path()) {
        assert!(terminal.is_raw());
        if terminal.text().contains("no violation") {
            // In the lab, the first press closes the timeline.
            terminal.dismiss(" main ");
        }
        terminal.get(ESCAPE, "Raft lab");
        terminal.quit();
    }
    for mut terminal in places(state.path()) {
        terminal.quit();
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn signals_restore_the_terminal() {
    for (name, number) in [("TERM", 15), ("HUP", 1), ("INT", 2), ("QUIT", 3), ("ALRM", 14), ("XCPU", 24)] {
        let state = folder();
        for mut terminal in places(state.path()) {
            terminal.press("p");
            terminal.signal(name);
            assert_eq!(terminal.end(), 128 + number, "SIG{name}");
            terminal.given_back();
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn signals_end_the_program_even_if_its_output_is_blocked() {
    for name in ["TERM", "HUP"] {
        let state = folder();
        let mut terminal = Terminal::lab(state.path(), &["raft"]);
        terminal.stall();
        // Every frame differs, so output continues until the terminal's buffer is full.
        for _ in 0..100 {
            terminal.press("z");
            std::thread::sleep(Duration::from_millis(10));
        }
        let start = Instant::now();
        terminal.signal(name);
        terminal.end();
        assert!(start.elapsed() < Duration::from_secs(5), "{:?}", start.elapsed());
        assert!(!terminal.is_raw(), "keys come as they did before");
    }
}

#[test]
fn output_waits_for_a_nonblocking_terminal() {
    let state = folder();
    let folder = state.path().to_string_lossy().into_owned();
    let open = "use Fcntl; fcntl(STDOUT, F_SETFL, O_RDWR | O_NONBLOCK); exec @ARGV";
    let start = |command: &str| {
        let synod = [env!("CARGO_BIN_EXE_synod"), "--state-dir", &folder, "--lang", "en", command, "raft"];
        Terminal::of("perl", state.path(), &[&["-e", open], &synod[..]].concat(), &[])
    };
    let mut terminal = start("play");
    terminal.get("crash n1\r", "n1 crashes");
    let mut terminal = start("lab");
    for _ in 0..20 {
        terminal.get("?", "Look closer");
        terminal.dismiss("Look closer");
    }
    terminal.get("2k", "n2 crashes");
    terminal.quit();
}

#[test]
fn a_huge_window_is_only_partly_filled() {
    let state = folder();
    open_all(state.path());
    let start = format!(
        "stty cols 65535 rows 65535; exec '{}' --state-dir '{}' lab raft",
        env!("CARGO_BIN_EXE_synod"),
        state.path().display()
    );
    let mut terminal = Terminal::of("sh", state.path(), &["-c", &start], &[]);
    // The parser has 36 rows: lower ones appear in the last one.
    terminal.wait_for("u undo");
    terminal.quit();
}

#[test]
#[cfg(target_os = "linux")]
fn after_an_external_stop_the_terminal_is_taken_over_again() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.signal("STOP");
    let stat = format!("/proc/{}/stat", terminal.pid());
    terminal.wait("the program to stop", |_| std::fs::read_to_string(&stat).unwrap().contains(") T "));
    let set = std::process::Command::new("stty").arg("-F").arg(terminal.name()).arg("sane").status();
    assert!(set.unwrap().success());
    let before = terminal.bytes().len();
    terminal.signal("CONT");
    terminal.wait("a new picture", |terminal| terminal.bytes().len() > before + 1_000);
    terminal.get("2k", "n2 crashes");
    terminal.quit();
}

#[test]
fn a_lost_connection_ends_the_program_without_data_loss() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3", "--seed", "9"]);
    terminal.get("  2k", "n2 crashes");
    terminal.close();
    assert_eq!(terminal.end(), 129);
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "--last"], &[]);
    terminal.wait_for("n2 crashes");
    terminal.see_all(&["seed 9", "step 3"]);
}

#[test]
fn the_lab_of_a_killed_program_is_found_later() {
    let state = folder();
    let last = |texts: &[&str]| {
        let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "--last"], &[]);
        terminal.see_all(texts);
        terminal.quit();
    };
    let mut killed = Terminal::lab(state.path(), &["raft", "--nodes", "3", "--seed", "9"]);
    killed.get("2k", "n2 crashes");
    let mut living = Terminal::lab(state.path(), &["raft", "--seed", "8"]);
    living.get("3k", "n3 crashes");
    let mut empty = Terminal::lab(state.path(), &["paxos"]);
    killed.signal("KILL");
    killed.end();
    last(&["seed 9", "step 1"]);
    empty.quit();
    last(&["seed 9", "step 1"]);
    living.get("1k", "n1 crashes");
    living.signal("KILL");
    living.end();
    Terminal::lab(state.path(), &["paxos"]).quit();
    last(&["seed 8", "step 2"]);
}

#[test]
#[cfg(target_os = "linux")]
fn a_suspended_program_continues_where_it_was() {
    let state = folder();
    open_all(state.path());
    // Like a shell, this runs its job in a process group of its own.
    let shell =
        "use POSIX; if ($job = fork) { $SIG{$_} = sub { kill $_[0], $job } for qw(TSTP CONT); wait; exit }
        open PID, '>pid'; print PID $$; close PID;
        $SIG{TTOU} = 'IGNORE'; setpgid(0, 0); tcsetpgrp(0, $$); exec @ARGV";
    for (arguments, key, text) in [
        (&["lab", "raft"][..], " ", "step 1"),
        (&["learn", "kill-a-leader", "--task", "successor"], "H", "What makes a follower"),
    ] {
        let mut terminal = launched_by(shell, state.path(), arguments);
        terminal.wait_for("? help");
        let job = std::fs::read_to_string(state.path().join("pid")).unwrap();
        for by_key in [true, false] {
            if by_key {
                terminal.press(CTRL_Z);
            } else {
                terminal.signal("TSTP");
            }
            let stat = format!("/proc/{job}/stat");
            terminal
                .wait("the program to stop", |_| std::fs::read_to_string(&stat).unwrap().contains(") T "));
            terminal.given_back();
            terminal.signal("CONT");
            terminal.wait("a picture", |terminal| terminal.screen(vt100::Screen::alternate_screen));
            assert!(terminal.is_raw());
        }
        terminal.get(key, text);
    }
}

#[test]
fn ctrl_z_also_stops_the_script_that_started_the_program() {
    let state = folder();
    let shell = "use POSIX; if ($job = fork) {
            waitpid $job, WUNTRACED; print qq(Stopped\\n) if WSTOPSIG(${^CHILD_ERROR_NATIVE}) == SIGTSTP;
            wait; exit
        }
        $SIG{TTOU} = 'IGNORE'; setpgid(0, 0); tcsetpgrp(0, $$); system @ARGV";
    let mut terminal = launched_by(shell, state.path(), &["lab", "raft"]);
    terminal.wait_for("? help");
    terminal.get(CTRL_Z, "Stopped");
    terminal.given_back();
}

#[test]
fn a_suspended_program_ends_at_the_first_kill() {
    let state = folder();
    // Like a shell, this takes the terminal back, and sends both signals for `kill %1`.
    let shell = "use POSIX; $SIG{TTOU} = 'IGNORE'; if ($job = fork) {
            waitpid $job, WUNTRACED; tcsetpgrp(0, getpgrp); kill TERM, $job; kill CONT, $job;
            waitpid $job, WUNTRACED; exit($? >> 8)
        }
        setpgid(0, 0); tcsetpgrp(0, $$); $SIG{TTOU} = 'DEFAULT'; exec @ARGV";
    let mut terminal = launched_by(shell, state.path(), &["lab", "raft", "--mouse"]);
    terminal.wait_for("? help");
    terminal.press(CTRL_Z);
    assert_eq!(terminal.end(), 128 + 15);
    terminal.given_back();
    assert_eq!(terminal.written().matches("\x1b[?1049h").count(), 1, "the terminal is taken only once");
}

/// synod as the child of a Perl program.
fn launched_by(launcher: &str, state: &Path, arguments: &[&str]) -> Terminal {
    let start = ["-e", launcher, env!("CARGO_BIN_EXE_synod"), "--state-dir", ".", "--lang", "en"];
    Terminal::of("perl", state, &[&start, arguments].concat(), &[])
}

#[test]
fn ctrl_z_does_nothing_without_a_shell() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.press(CTRL_Z);
    terminal.get("2k", "n2 crashes");
    terminal.quit();
}

#[test]
#[cfg(target_os = "linux")] // on macOS, a closed terminal still passes for a terminal
fn a_closed_terminal_ends_the_program_without_a_signal() {
    let state = folder();
    let launcher = "$SIG{HUP} = sub {}; system @ARGV; exit($? >> 8)";
    let mut terminal = launched_by(launcher, state.path(), &["lab", "raft"]);
    terminal.wait_for("? help");
    terminal.close();
    assert_eq!(terminal.end(), 129);
}

/// This test is started again in a terminal of its own, where it panics.
#[test]
fn a_panic_restores_the_terminal_and_is_readable() {
    const INSIDE: &str = "SYNOD_TEST_PANICS";
    if let Ok(place) = std::env::var(INSIDE) {
        let mut screen = Screen::open(true).unwrap();
        let told = |buffer: &mut Buffer| {
            buffer.set_string(0, 0, "All is well.", Style::new());
            None
        };
        screen.draw(false, told).unwrap();
        // Long enough for the outer test to see it.
        std::thread::sleep(std::time::Duration::from_millis(300));
        if place == "drawing" {
            screen.draw(false, |_| panic!("a picture that fails")).unwrap();
        }
        panic!("a key that fails");
    }
    let state = folder();
    let program = std::env::current_exe().unwrap();
    let arguments = [
        "--exact",
        "terminal_restore::a_panic_restores_the_terminal_and_is_readable",
        "--nocapture",
        "--test-threads=1",
    ];
    for (place, message) in [("drawing", "a picture that fails"), ("acting", "a key that fails")] {
        let mut terminal =
            Terminal::of(&program.to_string_lossy(), state.path(), &arguments, &[(INSIDE, place)]);
        terminal.wait_for("All is well.");
        assert!(terminal.is_raw() && terminal.screen(vt100::Screen::alternate_screen));
        assert_eq!(terminal.end(), 101);
        terminal.given_back();
        terminal.wait_for("panicked at tests/cli/terminal_restore.rs");
        terminal.wait_for(message);
    }
}

#[test]
fn a_panic_in_the_background_ends_the_program() {
    const INSIDE: &str = "SYNOD_TEST_PANICS";
    let state = folder();
    if let Some(signal) = std::env::var_os(INSIDE) {
        std::thread::spawn(move || {
            while !Path::new(&signal).exists() {
                std::thread::sleep(Duration::from_millis(10));
            }
            panic!("a search that fails");
        });
        let arguments =
            ["synod", "--lang", "en", "--state-dir", state.path().to_str().unwrap(), "lab", "raft"];
        let _status = synod::cli::run(arguments.map(Into::into));
        return;
    }
    let (program, signal) = (std::env::current_exe().unwrap(), state.path().join("panic"));
    let name = "terminal_restore::a_panic_in_the_background_ends_the_program";
    let (arguments, inside) = (["--exact", name, "--nocapture"], [(INSIDE, signal.to_str().unwrap())]);
    let mut terminal = Terminal::of(&program.to_string_lossy(), state.path(), &arguments, &inside);
    terminal.wait_for("u undo");
    terminal.get("2k", "n2 crashes");
    std::fs::write(&signal, "").unwrap();
    assert_eq!(terminal.end(), 101);
    terminal.given_back();
    terminal.wait_for("a search that fails");
}
