//! Appearance and terminal features: colours, ASCII, themes, the mouse, the clipboard.

#![cfg(unix)]

use crate::common::pty::{MOUSE, RIGHT, Terminal, folder};
use crate::common::tier::Thin;
use std::collections::BTreeSet;
use vt100::{Cell, Color};

/// All numbers in the style sequences that the terminal has received.
fn styles(bytes: &[u8]) -> Vec<u16> {
    let text = String::from_utf8_lossy(bytes).into_owned();
    let is_number = |letter: char| letter.is_ascii_digit() || letter == ';';
    let codes = text.split("\x1b[").filter_map(|rest| {
        let end = rest.find(|letter| !is_number(letter))?;
        rest[end..].starts_with('m').then(|| &rest[..end])
    });
    codes.flat_map(|code| code.split(';')).filter_map(|number| number.parse().ok()).collect()
}

#[test]
fn without_colors_reverse_video_and_bold_are_used() {
    let state = folder();
    for (names, arguments, coloured) in [
        (&[][..], &[][..], true),
        (&[("NO_COLOR", "1")], &[], false),
        (&[("NO_COLOR", "")], &[], true),
        (&[], &["--no-color"], false),
    ]
    .thin(3)
    {
        let arguments = [&["--lang", "en", "lab", "paxos"], arguments].concat();
        let mut terminal = Terminal::start(state.path(), &arguments, names);
        terminal.wait_for("step 0");
        terminal.get("c\r", "in flight");
        let styles = styles(&terminal.bytes());
        let colour = |number: &u16| matches!(number, 30..=38 | 40..=48 | 90..=97 | 100..=107);
        assert_eq!(styles.iter().any(colour), coloured, "{names:?}: {styles:?}");
        assert!(styles.contains(&1) && (coloured || styles.contains(&7)), "{names:?}: {styles:?}");
    }
}

/// A property of each cell of the screen.
fn cells<T: Ord>(terminal: &Terminal, ask: impl Fn(&Cell) -> T) -> BTreeSet<T> {
    terminal.screen(|screen| {
        let (rows, columns) = screen.size();
        let places = (0..rows.get()).flat_map(|row| (0..columns.get()).map(move |column| (row, column)));
        places.filter_map(|(row, column)| screen.cell(row, column)).map(ask).collect()
    })
}

fn is_coloured(cell: &Cell) -> bool {
    cell.fgcolor() != Color::Default || cell.bgcolor() != Color::Default
}

/// The home screen, a lab with events, and a lesson with a question.
fn screens(state: &std::path::Path, arguments: &[&str], names: &[(&str, &str)]) -> [Terminal; 3] {
    let start = |what: &[&str]| Terminal::home(state, &[&["--lang", "en"], what, arguments].concat(), names);
    let mut home = start(&[]);
    home.wait_for("Raft lab");
    let mut lab = start(&["lab", "raft"]);
    lab.wait_for("step 0");
    lab.get("1t3k   ", "step 5");
    let mut lesson = start(&["learn", "quorum", "--task", "rooms"]);
    lesson.wait_for("starts another election");
    [home, lab, lesson]
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_color_leaves_no_colour_anywhere() {
    let state = folder();
    for (arguments, names) in [(&["--no-color"][..], &[][..]), (&[], &[("NO_COLOR", "1")])] {
        for terminal in screens(state.path(), arguments, names) {
            assert_eq!(cells(&terminal, is_coloured), BTreeSet::from([false]), "{}", terminal.text());
        }
    }
    for terminal in screens(state.path(), &[], &[]) {
        assert!(cells(&terminal, is_coloured).contains(&true));
    }
}

/// The name of the other language.
const WORDS: [char; 2] = ['中', '文'];

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn ascii_mode_shows_only_ascii() {
    let state = folder();
    let mut found = Vec::new();
    let mut look = |terminal: &Terminal, what: &str| {
        let odd = |letter: char| !letter.is_ascii() && !WORDS.contains(&letter);
        let text = terminal.text();
        found.extend(text.lines().filter(|line| line.contains(odd)).map(|line| format!("{what}: {line}")));
    };
    let [home, mut lab, mut lesson] = screens(state.path(), &["--ascii"], &[]);
    look(&home, "home");
    look(&lab, "lab");
    look(&lesson, "question");
    lesson.get("2 ", "n5 starts an election, then");
    lesson.rest();
    look(&lesson, "animation");
    lesson.get("?", "theme");
    look(&lesson, "keys");
    lab.get("s", "result");
    look(&lab, "sequence");
    lab.dismiss("result");
    lab.get("?", "Look closer");
    look(&lab, "help");
    lab.dismiss("Look closer");
    lab.get("x", "Single links");
    look(&lab, "menu");
    lab.get("5", "Messages from n3 reach n1.");
    look(&lab, "links");
    lab.dismiss("Messages from n3 reach n1.");
    lab.get(":show logs\r", "n1");
    look(&lab, "show");
    lab.get(":", "tab complete");
    look(&lab, "prompt");
    assert!(found.is_empty(), "{}", found.join("\n"));
}

/// The background colours of a screen, without the most common one.
fn ground(terminal: &Terminal) -> Color {
    terminal.screen(|screen| screen.cell(0, 70).unwrap().bgcolor())
}

#[test]
fn a_key_goes_through_all_themes_and_the_last_one_is_remembered() {
    let state = folder();
    let mut terminal = Terminal::home(state.path(), &["--lang", "en"], &[]);
    terminal.wait_for("Practice");
    let dark = ground(&terminal);
    assert_ne!(dark, Color::Default);
    terminal.get("M", "Light theme");
    let light = ground(&terminal);
    assert_ne!(light, dark);
    terminal.quit();
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    assert_eq!(ground(&terminal), light);
    for name in ["High-contrast", "Monochrome", "Dark"] {
        terminal.choose(&format!("{name} theme"), "? help");
        terminal.miss("esc close");
        terminal.wait_for(&format!("{name} theme"));
    }
    assert_eq!(ground(&terminal), dark);
    terminal.quit();
    let terminal = Terminal::lab(state.path(), &["raft", "--theme", "light"]);
    assert_eq!(ground(&terminal), light);
}

#[test]
fn a_click_selects_a_node_only_if_the_mouse_is_enabled() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--mouse"]);
    assert!(terminal.written().contains(MOUSE[0]));
    terminal.rest();
    let (row, column) = terminal.find("n3 follower").unwrap();
    terminal.press(&format!("\x1b[<0;{};{}M\x1b[<0;{};{}m", column + 2, row + 1, column + 2, row + 1));
    terminal.get("k", "n3 crashes");
    terminal.quit();
    assert!(terminal.written().rfind(MOUSE[1]) > terminal.written().rfind(MOUSE[0]));
    let mut terminal = Terminal::lab(state.path(), &["raft"]);
    terminal.quit();
    assert!(!terminal.written().contains(MOUSE[0]));
}

/// The number of frames drawn so far.
fn pictures(terminal: &Terminal) -> usize {
    terminal.written().matches("\x1b[?2026h").count()
}

#[test]
fn without_motion_a_lesson_page_is_one_frame() {
    let state = folder();
    let mut terminal = Terminal::lesson(state.path(), "kill-a-leader", "vote", &["--no-motion"]);
    terminal.rest();
    let before = pictures(&terminal);
    terminal.get(" ", "n3 times out and starts");
    terminal.rest();
    assert_eq!(pictures(&terminal) - before, 1);
    terminal.quit();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn without_motion_an_event_is_one_frame() {
    let state = folder();
    for (arguments, names) in [(&["--no-motion"][..], &[][..]), (&[], &[("NO_MOTION", "1")])] {
        let arguments = [&["--lang", "en", "lab", "raft"], arguments].concat();
        let mut terminal = Terminal::start(state.path(), &arguments, names);
        terminal.wait_for("step 0");
        terminal.get("1", "step 0");
        terminal.rest();
        let before = pictures(&terminal);
        terminal.get("t", "step 1");
        terminal.rest();
        assert_eq!(pictures(&terminal) - before, 1, "{arguments:?}");
        terminal.quit();
    }
}

/// The text between the first occurrence of the start and the next end of a sequence.
fn copied(written: &str) -> Option<String> {
    Some(written.split("\x1b]52;c;").nth(1)?.split(['\x1b', '\x07']).next()?.to_string())
}

/// Decodes base64.
fn decoded(text: &str) -> String {
    let value =
        |letter: char| "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".find(letter);
    let bits: Vec<u8> = text
        .chars()
        .filter_map(value)
        .flat_map(|value| (0..6).rev().map(move |bit| (value >> bit & 1) as u8))
        .collect();
    let (octets, _) = bits.as_chunks::<8>();
    let bytes = octets.iter().map(|byte| byte.iter().fold(0, |all, bit| all << 1 | bit)).collect();
    String::from_utf8(bytes).unwrap()
}

#[test]
fn the_run_is_copied_to_the_clipboard() {
    let state = folder();
    let mut terminal = Terminal::lab(state.path(), &["raft", "--nodes", "3"]);
    terminal.get("3k", "n3 crashes");
    terminal.choose("copy", "Asked the terminal to copy this run as a script.");
    terminal.wait("the copy", |terminal| copied(&terminal.written()).is_some());
    terminal.quit();
    let script = decoded(&copied(&terminal.written()).unwrap());
    assert_eq!(script, "cluster raft nodes=3 seed=1 format=5\ncrash n3\n");
}

#[test]
fn terminal_multiplexers_get_supported_features() {
    let state = folder();
    let lab = |names: &[(&str, &str)]| {
        let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "raft"], names);
        terminal.wait_for("step 0");
        terminal
    };
    // GNU screen passes on what the outer terminal reports; tmux supports what that does.
    let screen = [("TERM", "screen.xterm-256color"), ("COLORTERM", "truecolor")];
    let depth =
        |terminal: &Terminal| [";2;", ";5;"].map(|mark| terminal.written().contains(&format!("38{mark}")));
    assert_eq!(depth(&lab(&screen)), [false, true]);
    assert_eq!(
        depth(&lab(&[screen[0], screen[1], ("TMUX", "/tmp/tmux,1,0"), ("LANG", "C.UTF-8")])),
        [true, false]
    );
    assert_eq!(depth(&lab(&[("TERM", "screen"), ("TMUX", "/tmp/tmux,1,0")])), [false, true]);
    assert_eq!(depth(&lab(&[("TERM", "xterm")])), [false, true]);
    // Without UTF-8 in the locale, tmux shows `_` for everything outside ASCII.
    let plain = lab(&[("TMUX", "/tmp/tmux,1,0"), ("LC_ALL", "C")]);
    assert!(
        plain.text().chars().all(|letter| letter.is_ascii() || WORDS.contains(&letter)),
        "{}",
        plain.text()
    );
}

/// Opens the Raft lab in English, in a terminal with these environment variables.
fn lab_in(state: &std::path::Path, names: &[(&str, &str)]) -> Terminal {
    let mut terminal = Terminal::start(state, &["--lang", "en", "lab", "raft"], names);
    terminal.wait_for("? help");
    terminal
}

#[test]
fn a_terminal_gets_only_the_color_codes_that_it_knows() {
    let state = folder();
    for (term, has_colors) in
        [("vt100", false), ("vt220", false), ("xterm-mono", false), ("screen", true)].thin(2)
    {
        let mut terminal = lab_in(state.path(), &[("TERM", term)]);
        terminal.get("1t2k", "n2 crashes");

        let codes = styles(&terminal.bytes());
        assert_eq!(codes.iter().any(|code| *code >= 30), has_colors, "{term}");
        assert!(!codes.contains(&38) && !codes.contains(&48), "{term}");
        assert!(!terminal.written().contains("[0;1;30"), "{term} would show bold black as gray");
    }
}

#[test]
fn the_linux_console_gets_no_bright_background_and_no_black_on_blue() {
    let state = folder();
    for (term, is_console) in [("linux", true), ("screen", false)] {
        let mut terminal = lab_in(state.path(), &[("TERM", term)]);
        terminal.get("1t    ", "leader n1");

        let has_bright_background = styles(&terminal.bytes()).iter().any(|code| (100..=107).contains(code));
        assert_eq!(has_bright_background, !is_console, "{term}");
        assert!(!terminal.written().contains(";30;44m"), "{term}");
    }
}

#[test]
fn the_theme_follows_the_background_and_keys_around_the_answer_count() {
    let state = folder();
    for (answer, theme) in [
        ("rgb:ffff/ffff/ffff\x07", "light"),
        ("rgba:FD/F6/E3/FF\x1b\\", "light"),
        ("rgb:3030/0a0a/2424\x1b\\", "dark"),
    ]
    .thin(3)
    {
        let mut terminal = lab_in(state.path(), &[]);
        assert!(terminal.written().contains("\x1b]11;?"));
        terminal.get(&format!("3\x1b]11;{answer}k"), "n3 crashes");

        let chosen = Terminal::lab(state.path(), &["raft", "--theme", theme]);
        assert_eq!(ground(&terminal), ground(&chosen), "{answer:?}");
        assert!(!chosen.written().contains("\x1b]11;?"));
    }
}

#[test]
fn a_saved_theme_wins_over_the_background() {
    let state = folder();
    std::fs::create_dir(state.path().join("state")).unwrap();
    std::fs::write(state.path().join("state/settings.toml"), "theme = \"dark\"\n").unwrap();

    let mut terminal = lab_in(state.path(), &[]);
    let dark = ground(&terminal);
    terminal.get("\x1b]11;rgb:ffff/ffff/ffff\x073k", "n3 crashes");
    assert_eq!(ground(&terminal), dark);
}

#[test]
fn a_silent_terminal_loses_no_key() {
    let state = folder();
    let mut terminal = Terminal::start(state.path(), &["--lang", "en", "lab", "raft"], &[("SILENT", "1")]);
    terminal.get("3k", "n3 crashes");
    terminal.quit();
}

/// A lab in a terminal that has received both queries, and answers only what the test types.
fn silent_lab(state: &std::path::Path) -> Terminal {
    let mut terminal = Terminal::start(state, &["--lang", "en", "lab", "raft"], &[("SILENT", "1")]);
    terminal.wait_for("step 0");
    terminal
}

/// Sends the parts one by one, as a slow connection does.
fn send_apart(terminal: &mut Terminal, parts: &[&str]) {
    for part in parts {
        terminal.press(part);
        std::thread::sleep(std::time::Duration::from_millis(50));
    }
}

#[test]
fn an_answer_that_is_split_after_an_escape_becomes_no_keys() {
    let state = folder();
    let mut terminal = silent_lab(state.path());
    send_apart(&mut terminal, &["\x1b", "]11;rgb:ffff/ffff/ffff\x1b", "\\\x1b[1;2R"]);
    terminal.get("3k", "n3 crashes");
    assert_eq!(ground(&terminal), ground(&Terminal::lab(state.path(), &["raft", "--theme", "light"])));
}

#[test]
fn escape_works_while_answers_are_due() {
    let state = folder();
    let mut terminal = silent_lab(state.path());
    terminal.get(":", "tab complete");
    terminal.dismiss("tab complete");
}

#[test]
fn an_answer_does_not_reach_the_shell_after_a_quick_quit() {
    let state = folder();
    let script = r#""$0" --state-dir . --lang en lab raft; echo ended; read -r line; echo "read <$line>""#;
    let arguments = ["-c", script, env!("CARGO_BIN_EXE_synod")];
    let mut terminal = Terminal::of("sh", state.path(), &arguments, &[("SILENT", "1")]);
    terminal.wait_for("step 0");
    send_apart(&mut terminal, &["q", "\x1b]11;rgb:ffff/ffff/ffff\x07\x1b[1;2R"]);
    terminal.wait_for("ended");
    terminal.get("typed\r", "read <typed>");
}

#[test]
fn keypad_5_is_not_taken_for_an_answer() {
    let state = folder();
    let mut terminal = silent_lab(state.path());
    send_apart(&mut terminal, &["\x1b[E"]);
    terminal.get("3k", "n3 crashes");
    assert_eq!(terminal.written().matches("\x1b[6n").count(), 1, "a second query waits for its answer");
}

#[test]
fn an_unknown_key_does_not_freeze_playback() {
    let state = folder();
    let mut terminal = lab_in(state.path(), &[]);
    terminal.press("p");
    terminal.miss("step 0");

    terminal.press("\x1b[E");
    let before = pictures(&terminal);
    terminal.wait("further frames", |terminal| pictures(terminal) > before + 5);
}

#[test]
fn frames_are_drawn_while_keys_are_waiting() {
    let state = folder();
    let mut terminal = lab_in(state.path(), &[]);
    // No frame follows the last key, so a later step can only be drawn while keys are waiting.
    terminal.press(&format!("{}q", RIGHT.repeat(1_000)));
    terminal.wait("a later step", |terminal| {
        let text = terminal.text();
        text.contains("step ") && !text.contains("step 0")
    });
}
