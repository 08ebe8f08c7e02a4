//! The program in a terminal: keys in, screen out.

#![cfg(unix)]

use crate::common::pty::{
    CTRL_C, CTRL_U, DOWN, ENTER, ESCAPE, LEFT, RIGHT, TAB, Terminal, folder, is_ambiguous, open_all,
};
use crate::common::tier::Thin;
use std::time::Duration;

#[test]
fn the_raft_lab_opens_from_home_at_its_start() {
    let state = folder();
    let mut terminal = Terminal::home(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Start the course");
    terminal.press(&DOWN.repeat(2));
    terminal.get(ENTER, "Every node starts as a follower");
    terminal.see_all(&["n5 follower", "step 0"]);
    terminal.get(" ", "n1 starts an election for term 1");
    terminal.get("\x1b[C", "n2, n3, n4 and n5 vote for n1");
    terminal.get("\x1b[C", "step 9");
    terminal.get("\x1b[1;2D", "step 5");
    terminal.get("2k", "[n2] crashed");
    terminal.get("r", "n2 restarts");
    terminal.quit();
}

#[test]
fn a_learner_moves_a_cluster_by_keys() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.wait_for("Every node starts as a follower");
    terminal.get(" ", "step 1");
    terminal.get(" ", "step 2");
    terminal.get("2k", "n2 crashes");
    terminal.wait_for("[n2] ⊗ crashed");
    terminal.get("r", "n2 restarts");
    terminal.get("t", "step 5");
    terminal.get("c", "client:  x=1");
    terminal.press(CTRL_U);
    terminal.miss("x=1");
    terminal.get("y=5", "client:  y=5");
    terminal.get(ENTER, "n2 rejects the request (y=5).");
    terminal.wait_for("step 6");
    terminal.get(LEFT, "step 5");
    terminal.get(LEFT, "step 4");
    terminal.get("1k", "branch-2");
    terminal.dismiss("The former next steps");
    terminal.get(ESCAPE, "Resume your run");
    terminal.quit();
}

#[test]
fn the_home_screen_resumes_the_last_lab() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--seed", "9"]);
    terminal.get("1k", "n1 crashes");
    terminal.quit();
    let mut terminal = Terminal::home(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Resume your run");
    terminal.get(ENTER, "seed 9");
    terminal.wait_for("step 1");
    terminal.quit();
}

#[test]
fn save_and_open_read_a_path_in_the_same_way() {
    let state = folder();
    let home = state.path().join("home");
    std::fs::create_dir_all(home.join("My Runs")).unwrap();
    let variables = [("HOME", home.to_str().unwrap())];
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "raft"], &variables);
    terminal.wait_for("? help");

    for (typed, file) in [
        ("~/a.synod", "home/a.synod"),
        ("\"home/My Runs/b.synod\"", "home/My Runs/b.synod"),
        ("'~/My Runs/c.synod'", "home/My Runs/c.synod"),
        ("~/My\\ Runs/d.synod", "home/My Runs/d.synod"),
        ("~Ann's run.synod", "~Ann's run.synod"),
    ] {
        terminal.get(&format!(":save {typed}\r"), "Saved as");
        assert!(state.path().join(file).is_file(), "{typed}");
        terminal.get(&format!(":save {typed}\r"), "already exists");
        terminal.get(&format!(":open {typed}\r"), "Opened");
    }
}

#[test]
fn a_journal_write_failure_is_reported_once() {
    let state = folder();
    std::fs::write(state.path().join("state"), "no folder").unwrap();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("1k", "cannot be saved automatically");
    terminal.press("2k");
    terminal.miss("cannot be saved automatically");
}

#[test]
fn typed_commands_run_and_misspelled_ones_are_rejected() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get(":crash n3", ":crash n3");
    terminal.get(ENTER, "n3 crashes");
    terminal.get(":crahs n2\r", "Did you mean `crash`?");
    terminal.get(":expect step == 9\r", "Expectation failed: step == 9");
    terminal.get(":\x1b[A\x1b[A", ":crahs n2");
    terminal.dismiss(":crahs");
    terminal.get(":show run\r", "cluster raft nodes=3");
    terminal.dismiss("cluster raft nodes=3");
    terminal.get(":\x1b[200~restart n3\x1b[201~", ":restart n3");
    terminal.get(ENTER, "n3 restarts");
    terminal.get(":save run.synod\r", "Saved as run.synod");
    let saved = std::fs::read_to_string(state.path().join("run.synod")).unwrap();
    assert_eq!(saved, "cluster raft nodes=3 seed=1 format=5\ncrash n3\nrestart n3\n");
    terminal.get(":crash n1\r", "n1 crashes");
    terminal.get(":save run.synod\r", "run.synod already exists");
    assert_eq!(std::fs::read_to_string(state.path().join("run.synod")).unwrap(), saved);
    terminal.get(":save! run.synod\r", "Saved as run.synod");
    let again = std::fs::read_to_string(state.path().join("run.synod")).unwrap();
    assert_eq!(again, saved + "crash n1\n");
}

#[test]
fn messages_are_held_duplicated_dropped_and_delivered() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["paxos"]);
    terminal.get("cA\r", "client request A");
    terminal.press(DOWN);
    terminal.choose("delay", "n3 is delayed.");
    terminal.choose("duplicate", "Use `release` first");
    terminal.choose("delay", "is no longer delayed");
    terminal.choose("duplicate", "is duplicated");
    terminal.press(DOWN);
    terminal.get("d", "is dropped");
    terminal.choose("delay", "is delayed.");
    terminal.get(ENTER, "promises");
    terminal.get("d", "is dropped");
    terminal.get("kd", "is lost on the way to n1");
    terminal.get("dd", "No message is in flight.");
}

#[test]
fn menus_cut_links_and_inject_bugs() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get("x", "Single links");
    terminal.get("5", "Messages from n1 reach n2.");
    terminal.get(ENTER, "The link from n1 to n2 is down");
    terminal.get(DOWN, "A node can always reach itself.");
    terminal.get(DOWN, "Messages from n3 reach n2.");
    terminal.get("h", "Messages from n3 to n2 are slow");
    terminal.get("g1", "cut n2,n3 | n1");
    terminal.get(ENTER, "from n1  ·    ╳    ╳");
    terminal.get("a", "The network heals.");
    terminal.dismiss("Network links");
    terminal.get("b", "Grant every vote");
    terminal.get("/forget-vote", "A node does not persist");
    terminal.get(ENTER, "injected bug: forget-vote");
}

/// The variables by which synod knows tmux, tmux through ssh, and GNU screen.
const MULTIPLEXERS: [(&str, &str); 3] =
    [("TMUX", "/tmp/tmux,1,0"), ("TERM", "tmux-256color"), ("TERM", "screen")];

fn lab_with(state: &std::path::Path, variable: (&str, &str)) -> Terminal {
    let mut terminal = Terminal::start(state, &["--lang", "en", "lab", "raft", "--nodes", "3"], &[variable]);
    terminal.wait_for("? help");
    terminal
}

#[test]
fn in_a_multiplexer_esc_cancels_a_command_whichever_arrow_follows() {
    for (variable, arrows) in MULTIPLEXERS.into_iter().zip(["ABCD", "D", "C"]) {
        let state = folder();
        let mut terminal = lab_with(state.path(), variable);
        for arrow in arrows.chars() {
            terminal.get(":kill n1", ":kill n1");
            terminal.press(&format!("\x1b\x1b[{arrow}"));
            terminal.miss(":kill n1");
        }
        terminal.wait_for("step 0");
    }
}

#[test]
fn a_key_that_arrives_together_with_esc_only_closes_the_menu() {
    let state = folder();
    let mut terminal = lab_with(state.path(), MULTIPLEXERS[0]);
    let mouse_reports = ["\x1b[<35;42;13M", "\x1b[<0;42;13m", "\x1b[MCkk"];
    for rest in [" ", "\r", "\x1b[B", "\x1bOB", "\x1b[6~"].into_iter().chain(mouse_reports) {
        terminal.get("x", "Single links");
        terminal.press(&format!("\x1b{rest}"));
        terminal.miss("Single links");
        terminal.rest();

        // Any key that had got through would have taken a step, or left a notice.
        let screen = terminal.text();
        assert!(
            screen.contains("step 0") && !screen.contains("branch") && !screen.contains("nothing"),
            "{screen}"
        );
    }
}

#[test]
fn option_with_an_arrow_moves_by_a_word_and_keeps_the_command() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get(":", "esc cancel");
    terminal.get("\x1b\x1b[A\x1b\x1b[B\x15ill n", ":ill n");
    terminal.get("\x1b\x1b[D\x1b\x1b[Dk", ":kill n");
    terminal.get("\x1b\x1b[C\x1b\x1b[C2", ":kill n2");
    terminal.get("\r", "step 1");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn playback_continues_until_it_is_stopped() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.press("+p");
    terminal.wait_for("step 9");
    terminal.press("p");
    terminal.rest();
    let still = terminal.text();
    std::thread::sleep(Duration::from_millis(300));
    assert_eq!(terminal.text(), still);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn any_key_stops_a_long_command() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    for line in ["run until leaders|length == 2 within 999999999", "run 999999999ms", "step 500000"] {
        terminal.get(&format!(":{line}\r"), "Press any key to stop.");
        terminal.get(ESCAPE, "Stopped after");
        terminal.rest();
        terminal.get(":goto 0\r", "step 0");
    }
    for key in ["q", CTRL_C] {
        let mut terminal = Terminal::lab(state.path(), &["raft"]);
        terminal.get(":run 999999999ms\r", "Press any key to stop.");
        terminal.press(key);
        assert_eq!(terminal.end(), 0);
    }
}

#[test]
fn the_events_of_an_interrupted_command_are_stored() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get(":run until leaders|length == 2 within 30\r", "The condition is still false");
    terminal.get("1k", "step 31");
    terminal.get(":run 999999999ms\r", "Press any key to stop.");
    terminal.signal("KILL");
    terminal.end();
    let journal = std::fs::read_to_string(state.path().join("state/lab-21.synod")).unwrap();
    // The journal records individual events, not the number of scheduler steps.
    let events: Vec<&str> = journal.lines().skip(1).filter(|line| !line.starts_with("at ")).collect();
    assert!(
        journal.starts_with("cluster raft nodes=3 seed=1 format=5\nat 163ms\nfire n3 election\n"),
        "{journal}"
    );
    assert!(events[30] == "crash n1" && events.len() > 31 && !journal.contains("step"), "{}", events.len());
}

#[test]
fn help_opens_and_closes() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("?", "First keys");
    terminal.dismiss("First keys");
}

/// Shrinks the window to nothing and enlarges it again. `seen` must be visible at each size with enough room.
fn through_all_sizes(terminal: &mut Terminal, seen: [&str; 4]) {
    let [wide, normal, small, again] = seen;
    // An animation would be mistaken for the first frame.
    terminal.rest();
    for (size, text) in [
        ((200, 60), wide),
        ((120, 36), wide),
        ((80, 24), normal),
        ((40, 12), small),
        ((39, 12), "at least 40 columns"),
        ((10, 3), "synod"),
        ((1, 1), ""),
        ((0, 0), ""),
        ((0, 36), ""),
        ((120, 0), ""),
        ((120, 36), again),
    ] {
        let before = terminal.bytes().len();
        terminal.resize(size);
        terminal.wait(&format!("a picture of {size:?}"), |terminal| terminal.bytes().len() > before);
        terminal.wait_for(text);
    }
}

#[test]
fn resizing_to_any_size_loses_nothing() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("  3", "step 2");
    through_all_sizes(&mut terminal, ["no violation", "vote granted", "n1", "in flight"]);
    terminal.get("k", "n3 crashes");
    terminal.wait_for("step 3");
    terminal.quit();
}

#[test]
fn key_that_arrives_with_a_resize_is_read() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    let mut line = String::from(":");
    terminal.press(":");
    for columns in 80..120 {
        // The first resize keeps the program drawing while the second one and the key arrive.
        terminal.resize((columns, 60));
        std::thread::sleep(Duration::from_millis(2));
        terminal.resize((columns, 24));
        std::thread::sleep(Duration::from_millis(2));
        line.push('z');
        terminal.get("z", &line);
    }
    terminal.dismiss(&line);
    terminal.quit();
}

#[test]
fn resizing_keeps_a_partly_typed_command() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get(":crash n3", ":crash n3");
    through_all_sizes(&mut terminal, [":crash n3", ":crash n3", ":crash n3", ":crash n3"]);
    terminal.get(ENTER, "n3 crashes");
    terminal.quit();
}

#[test]
fn ctrl_l_writes_the_whole_screen_again() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("?", "First keys");
    terminal.rest();

    let (screen, written) = (terminal.text(), terminal.bytes().len());
    terminal.press("\x0c");
    terminal.wait("the same picture", |terminal| {
        terminal.bytes().len() > written + screen.len() / 2 && terminal.text() == screen
    });
    terminal.dismiss("First keys");
    terminal.quit();
}

#[test]
fn resizing_keeps_help_open() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get("?", "First keys");
    through_all_sizes(&mut terminal, ["First keys", "First keys", "", "First keys"]);
    terminal.dismiss("First keys");
    terminal.wait_for("Every node starts as a follower");
    terminal.quit();
}

#[test]
fn resizing_does_not_answer_an_open_question() {
    let state = folder();
    let mut terminal = Terminal::lesson(state.path(), "quorum", "rooms", &[]);
    terminal.get("2", "2  It detects");
    for (size, text) in [
        ((200, 60), "2  It detects"),
        ((80, 24), "2  It detects"),
        ((40, 12), "●●○○○"),
        ((10, 3), "least 40"),
        ((1, 1), ""),
        ((0, 0), ""),
        ((120, 36), "2  It detects"),
    ] {
        let before = terminal.bytes().len();
        terminal.resize(size);
        terminal.wait(&format!("a picture of {size:?}"), |terminal| terminal.bytes().len() > before);
        terminal.wait_for(text);
    }
    terminal.get(ENTER, "n5 starts an election, then");
    terminal.quit();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn nothing_is_written_while_nothing_happens() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get(" ", "step 1");
    terminal.rest();
    let before = terminal.bytes().len();
    std::thread::sleep(Duration::from_secs(3));
    assert_eq!(terminal.bytes().len(), before);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_key_that_changes_nothing_writes_nothing() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.get(" ", "step 1");
    // The selected node again, and unbound keys whose notice is already shown.
    for (first, key) in [("1", "1"), ("E", "E"), ("E", "\x1b[2~")] {
        terminal.press(first);
        terminal.rest();
        let before = terminal.bytes().len();
        terminal.press(key);
        terminal.rest();
        assert_eq!(terminal.bytes().len(), before, "{key:?}");
    }
    terminal.get("2k", "n2 crashes");
    terminal.get(":", "tab complete");
    terminal.get("crash", "crash");
    terminal.rest();
    // Only the cursor moves, visibly.
    let before = terminal.bytes().len();
    terminal.press("\x1b[D");
    terminal.wait("the cursor", |terminal| terminal.bytes().len() > before);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn nothing_is_written_after_time_has_stopped() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.press("+p");
    terminal.wait_for("step 2");
    terminal.press("p");
    terminal.rest();
    let before = terminal.bytes().len();
    std::thread::sleep(Duration::from_secs(1));
    assert_eq!(terminal.bytes().len(), before);
}

#[test]
fn completion_suggests_only_what_is_currently_valid() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get("1t", "n1 starts an election for term 1");
    terminal.get(":cra\t", ":crash ");
    terminal.get(TAB, ":crash n1");
    terminal.get("\x1b[Z", ":crash n3");
    terminal.get(ENTER, "n3 crashes");
    terminal.press(":crash ");
    terminal.wait_for(":crash ");
    for node in ["n1", "n2", "n1", "n2"] {
        terminal.get(TAB, &format!(":crash {node}"));
    }
    assert!(!terminal.text().contains(":crash n3"));
    terminal.dismiss(":crash");
    // The message to n3 would be lost, so it is not suggested; nor is one that does not exist.
    terminal.get(":deliver ", "last_log_term 0");
    assert!(!terminal.text().contains("n1>n3 vote"));
    terminal.get(TAB, ":deliver n1>n2 vote");
    terminal.get(ENTER, "step 3");
    terminal.get(":deliver ", ":deliver ");
    terminal.get(TAB, ":deliver n2>n1 vote-reply");
    terminal.get(ENTER, "[n1] leader");
}

#[test]
fn a_terminal_of_unknown_size_gets_the_default_size() {
    let state = folder();
    open_all(state.path());
    let synod = env!("CARGO_BIN_EXE_synod");
    let start =
        format!("stty cols 0 rows 0; exec '{synod}' --state-dir '{}' lab raft", state.path().display());
    let mut terminal = Terminal::of("sh", state.path(), &["-c", &start], &[]);
    // The last output.
    terminal.wait_for("? help");
    let text = terminal.text();
    assert_eq!(text.lines().map(|line| line.trim_end().chars().count()).max(), Some(80), "{text}");
    terminal.quit();
}

#[test]
fn a_dumb_terminal_gets_no_cursor_movements() {
    let state = folder();
    let start = |arguments: &[&str]| {
        Terminal::start(state.path(), &[&["--lang", "en"], arguments].concat(), &[("TERM", "dumb")])
    };
    let mut lab = start(&["lab", "raft"]);
    lab.wait_for("Use `synod learn` for lessons");
    assert_eq!(lab.end(), 2);
    let mut lesson = start(&["learn", "kill-a-leader"]);
    lesson.get("quit\r", "1 of 9");
    assert_eq!(lesson.end(), 0);
    assert!(!(lab.written() + &lesson.written()).contains('\x1b'));
}

#[test]
fn where_symbols_take_two_columns_the_lab_is_drawn_in_ascii() {
    // A write with its messages in flight, and a crash.
    let keys = format!("{}c{ENTER}2k", RIGHT.repeat(4));
    let lab = |state: &std::path::Path, options: &[&str], names: &[(&str, &str)]| {
        let arguments = [&["lab", "raft", "--no-motion"], options].concat();
        let mut terminal = Terminal::start(state, &arguments, names);
        // The first frame is drawn before the terminal reports its glyph width.
        terminal.wait_for("+--");
        terminal.get(&keys, "[n2] x");
        terminal
    };

    for (console, language) in [("xterm", "en"), ("windows", "en"), ("windows", "zh")].thin(3) {
        let states = [folder(), folder()];
        let narrow = lab(states[0].path(), &["--lang", language, "--ascii"], &[]);
        let mut wide = lab(states[1].path(), &["--lang", language], &[("CJK_WIDTH", console)]);

        wide.wait("the same screen as with --ascii", |wide| wide.text() == narrow.text());
        assert!(!narrow.written().contains(is_ambiguous), "{}", narrow.text());
        wide.quit();
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
#[cfg(not(full_tests))]
fn a_long_search_mentions_the_optimized_build_once() {
    let state = folder();
    let mut command =
        Terminal::start(state.path(), &["--lang", "en", "what-if", "raft", "--seconds", "4"], &[]);
    let mut lab = Terminal::lab(state.path(), &["raft"]);
    lab.choose("safety and progress", "--release");
    lab.quit();

    command.end();
    assert_eq!(command.written().matches("--release").count(), 1);
}

#[test]
fn play_wraps_a_step_at_words_only_in_a_terminal() {
    let place = crate::commands::Place::new();
    place.write("run.synod", "cluster raft\nfire n1 election\ndeliver n1>n2\n");
    let piped = place.synod(&["play", "run.synod"]).good();
    assert_eq!(piped.lines().count(), 2, "{piped}");

    let script = place.path("run.synod");
    let mut terminal = Terminal::start(&place.path("state"), &["play", script.to_str().unwrap()], &[]);
    terminal.wait("every word", |terminal| terminal.text().split_whitespace().eq(piped.split_whitespace()));
    let written = terminal.written();
    let unindented = written.lines().filter(|row| !row.starts_with(&" ".repeat(16)));
    assert_eq!(unindented.count(), 2, "{written}");
    assert!(written.lines().all(|row| row.chars().count() <= 120), "{written}");
}
