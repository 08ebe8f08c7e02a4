//! Answers and their verdicts in a lesson, and the help that a page gives with its marks and hints.

use crate::common::program::run;
use crate::common::tier::{Thin, sample};
use crate::screen::app::touch::{self, panel, text};
use crate::screen::course::one_picture::turn_page;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, render, screen};
use synod::i18n::Language;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::{Page, course, library};
use synod::tui::lesson::LessonScreen;

fn open(address: &str, language: Language) -> App {
    let mut app = App(touch::open(address, language));
    app.reduced_motion = true;
    app.notice = None;
    app.size = NARROW;
    app
}

fn page(app: &App) -> &LessonScreen {
    app.screens.lesson().unwrap()
}

/// Gives an answer, and turns to the last beat.
fn answer(app: &mut App, option: usize) {
    press(app, &format!("{} →", option + 1));
    while page(app).page() != (Page::Animation { beat: page(app).runner.task().beats.len() - 1 }) {
        press(app, "→");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_verdict_shares_the_screen_with_the_outcome() {
    let letters = |text: &str| text.replace(|ch: char| !ch.is_alphanumeric(), "");
    for (language, label) in [(Language::En, "Your answer"), (Language::Zh, "你")] {
        for card in course::course_lessons() {
            for task in &card.lesson().tasks {
                for option in sample(0..task.options.len(), 3) {
                    let mut app = open(&format!("{}/{}", card.id, task.id.get_ref()), language);
                    answer(&mut app, option);
                    let seen = screen(&mut app, NARROW);
                    let caption = plain_lines(&page(&app).runner.caption()).concat();
                    // The answers keep their order, so the correct one may come first.
                    let text_seen = letters(&seen);
                    let below_caption = text_seen.split_once(&letters(&caption)).map(|(_, rest)| rest);
                    assert!(below_caption.is_some_and(|rest| rest.contains(&letters(label))), "{seen}");
                    assert!(panel(&app).items().any(|item| text(item).starts_with(label)));
                }
            }
        }
    }
}

#[test]
fn a_verdict_waits_for_the_animation_and_no_key_skips_it() {
    for key in ["space", "enter", "→", "pgdn"].thin(3) {
        let mut app = open("one-server/good-year", Language::En);
        app.reduced_motion = false;
        answer(&mut app, 0);
        assert!(!screen(&mut app, NARROW).contains("Your answer"));
        press(&mut app, key);
        assert_shows(&mut app, "✗ Your answer");
    }
}

#[test]
fn a_right_answer_is_green() {
    let mut app = open("one-server/good-year", Language::En);
    answer(&mut app, 2);
    let green = app.theme.colors.good;
    assert!(render(&mut app).content.iter().any(|cell| cell.symbol() == "✓" && cell.bg == green));
}

#[test]
fn a_hint_needs_no_shift() {
    for address in
        ["kill-a-leader/successor", "raft-replicate/stop-writes", "raft-replicate/stop-writes/lab"].thin(2)
    {
        let [without, lower, upper] = ["", "h", "H"].map(|key| {
            let mut app = open(address, Language::En);
            press(&mut app, key);
            screen(&mut app, NARROW)
        });
        assert!(lower == upper && lower != without, "{lower}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_first_page_with_a_mark_says_what_it_means() {
    let mut wrong = Vec::new();
    for card in course::course_lessons() {
        let mut app = open(&card.id, Language::En);
        let mut unexplained = vec![
            ("╳ message lost or blocked", vec!["╳"]),
            ("✗ rejected", vec!["▶✗", "✗◀"]),
            ("○ message sent earlier", vec!["○─", "─○"]),
            ("◆ client request", vec!["◆"]),
            ("↺ message to itself", vec!["↺"]),
        ];
        loop {
            let seen = screen(&mut app, NARROW);
            let lacks_mark = |meaning: &str| {
                seen.contains(meaning)
                    && seen.lines().skip(1).flat_map(str::chars).filter(|it| meaning.starts_with(*it)).count()
                        < 2
            };
            assert!(!unexplained.iter().any(|(meaning, _)| lacks_mark(meaning)), "{seen}");
            unexplained.retain(|(meaning, _)| !seen.contains(meaning));
            if unexplained.iter().flat_map(|(_, marks)| marks).any(|mark| seen.contains(mark)) {
                wrong.push(seen);
            }
            if !turn_page(&mut app) {
                break;
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.concat());
}

#[test]
fn the_help_of_a_lesson_lists_the_marks() {
    let mut app = open("one-server", Language::En);
    press(&mut app, "?");
    for meaning in ["╳ Lost, or cannot arrive", "✗ Refused by its receiver", "○───▶ Was sent earlier"]
    {
        assert_shows(&mut app, meaning);
        assert!(panel(&app).items().any(|item| text(item).contains(meaning)));
    }
}

#[test]
fn the_first_lesson_explains_a_message_to_itself_and_a_request() {
    let mut app = open("one-server", Language::En);
    press(&mut app, "space space");
    assert_shows(&mut app, "In the picture: ↺ message to itself");
    press(&mut app, "space");
    assert_shows(&mut app, "In the picture: ◆ client request");
}

#[test]
fn only_a_guess_says_that_it_is_not_scored() {
    for (language, note) in [(Language::En, "Not scored"), (Language::Zh, "不计分")] {
        for (task, is_guess) in [("guess", true), ("own-value", false)] {
            let mut app = open(&format!("paxos-adopt/{task}"), language);
            assert_eq!(screen(&mut app, NARROW).contains(note), is_guess, "{task}");
            assert_eq!(panel(&app).items().any(|item| text(item).contains(note)), is_guess, "{task}");
        }
    }
}

#[test]
fn a_guess_in_plain_text_says_so_before_its_options() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = ["learn", "paxos-adopt", "--task", "guess", "--plain"];
    let printed = run(folder.path(), folder.path(), "en", &arguments, "").out;
    assert!(printed.contains("(Not scored.)\n1. Propose Kiki"), "{printed}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_guess_shows_its_note_together_with_its_options() {
    let mut guesses = 0;
    for (language, note) in [(Language::En, "scored.)"), (Language::Zh, "分）")] {
        for (name, bytes) in library::files() {
            let file: toml::Table = toml::from_slice(bytes).unwrap();
            let tasks = file.get("task").and_then(toml::Value::as_array).into_iter().flatten();
            for task in tasks.filter(|task| task.get("guess").is_some()) {
                let address = format!("{}/{}", file["id"].as_str().unwrap(), task["id"].as_str().unwrap());
                let seen = screen(&mut open(&address, language), NARROW);
                let last_option = format!(" {}  ", task["option"].as_array().unwrap().len());
                let below_note = seen.split_once(note).map(|(_, rest)| rest);
                assert!(below_note.is_some_and(|rest| rest.contains(&last_option)), "{name}\n{seen}");
                guesses += 1;
            }
        }
    }
    assert!(guesses > 0);
}
