//! The first lesson in a terminal, with only `enter`, `space`, arrows and a digit.

#![cfg(unix)]

use crate::common::pty::{DOWN, ENTER, ESCAPE, Terminal, folder};
use std::time::{Duration, Instant};

/// The longest time without any change while there is no question.
const SECOND: Duration = Duration::from_secs(1);

/// The last row, which lists the available keys.
fn foot(terminal: &Terminal) -> String {
    terminal.text().lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default().into()
}

/// Presses a key, which must change something within a second.
fn press(terminal: &mut Terminal, key: &str) {
    let (before, start) = (terminal.text(), Instant::now());
    terminal.press(key);
    terminal.wait("another picture", |terminal| terminal.text() != before);
    assert!(start.elapsed() < 5 * SECOND, "{key:?} took {:?}", start.elapsed());
}

fn select_deposit(terminal: &mut Terminal) {
    for _ in 0..10 {
        // Only n1 sends it.
        if terminal.text().contains("n1 → ") {
            return;
        }
        press(terminal, DOWN);
        terminal.rest();
    }
    panic!("no deposit is in flight:\n{}", terminal.text());
}

fn play(language: &str, [go_on, choose, answer, deliver, end]: [&str; 5]) {
    let state = folder();
    let mut terminal = Terminal::start(state.path(), &["--lang", language], &[]);
    terminal.wait_for(if language == "en" { "Start the course" } else { "开始" });
    terminal.press(ENTER);
    terminal.wait_for("●○○○○");
    let (mut keys, start) = (0, Instant::now());
    while !terminal.text().contains(end) {
        terminal.rest();
        let foot = foot(&terminal);
        keys += 1;
        assert!(keys < 60, "it never ends:\n{}", terminal.text());
        if foot.contains(go_on) {
            press(&mut terminal, " ");
        } else if foot.contains(answer) && foot.contains(choose) {
            // The choice is only highlighted, so the text stays the same.
            terminal.press("3");
            terminal.rest();
            press(&mut terminal, " ");
        } else if foot.contains(deliver) {
            // The deposit is delivered everywhere first, although it comes after three others.
            for _ in 0..2 {
                select_deposit(&mut terminal);
                press(&mut terminal, " ");
                terminal.rest();
            }
            for _ in 0..3 {
                terminal.rest();
                press(&mut terminal, " ");
            }
        } else {
            // While an animation plays.
            assert!(start.elapsed() < 120 * SECOND, "the animation never ends:\n{}", terminal.text());
            std::thread::sleep(Duration::from_millis(50));
            keys -= 1;
        }
    }
    let file = std::fs::read_to_string(state.path().join("state/progress.toml")).unwrap();
    assert!(file.contains("finished = true"), "{file}");
    terminal.get(ESCAPE, if language == "en" { "Continue: " } else { "继续：" });
    terminal.quit();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_first_lesson_is_played_by_a_handful_of_keys_in_english() {
    play("en", ["continue", "select", "answer", "H hint", "Lesson complete"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_first_lesson_is_played_by_a_handful_of_keys_in_chinese() {
    play("zh", ["继续", "选择", "作答", "H 提示", "本课已完成"]);
}

#[test]
fn plain_text_on_a_terminal_asks_the_exam_question_only_on_request() {
    for (reply, is_asked) in [("\r", false), ("exam\r\r", true)] {
        let state = folder();
        let arguments = ["learn", "one-server", "--plain", "--task", "you-decide"];
        let mut terminal = Terminal::start(state.path(), &arguments, &[]);
        terminal.wait_for("Your turn.");
        terminal.press("hint\rhint\rhint\r");

        for pages_read in 0.. {
            terminal
                .wait("a prompt", |terminal| terminal.written().matches("Press enter").count() > pages_read);
            if terminal.written().contains("type `exam`") {
                break;
            }
            terminal.press(ENTER);
        }
        terminal.get(reply, "Lesson complete");
        assert_eq!(terminal.written().contains("in your own words"), is_asked);
    }
}
