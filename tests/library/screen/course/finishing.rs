//! A finished lesson looks finished on every page of progress, and a wrong guess costs nothing.

use crate::common::tier::{Thin, in_parallel};
use crate::screen::app::touch;
use crate::screen::course::lesson::{NORMAL, screen};
use crate::screen::course::progress::{after, ids, skip_to_end};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::{Page, Runner, course};
use synod::tui::app::{State, address};
use synod::tui::lesson;

/// The ids of the questions that a lesson's file marks as guesses.
fn guesses(card: &LessonCard) -> Vec<String> {
    let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
    let file: toml::Table = std::fs::read_to_string(path).unwrap().parse().unwrap();
    let tasks = file["task"].as_array().unwrap().iter();
    tasks.filter(|task| task.get("guess").is_some()).map(|task| task["id"].as_str().unwrap().into()).collect()
}

/// Plays a lesson to its end. Every guess is wrong, every other answer is right, and every puzzle is solved.
fn play(runner: &mut Runner, guesses: &[String]) {
    while runner.position().page != Page::End {
        let task = runner.task();
        if runner.position().page == Page::Exercise {
            let solution: Vec<String> = task.commands().map(|command| command.command.to_string()).collect();
            for line in solution {
                runner.run_command(&line, &mut |_| {}).unwrap();
            }
        } else if !runner.answer_options().is_empty() {
            let right =
                runner.playthrough().played_tasks[runner.position().task].correct_option(task).unwrap();
            let is_guess = guesses.contains(task.id.get_ref());
            runner.choose((right + usize::from(is_guess)) % task.options.len());
        }
        runner.advance().unwrap();
    }
}

/// What a learner has done.
#[derive(Clone, Copy, Default)]
struct Tally {
    answers: usize,
    puzzles: usize,
    guesses: usize,
}

impl Tally {
    fn of(cards: impl Iterator<Item = &'static LessonCard>) -> Tally {
        let mut tally = Tally::default();
        for card in cards {
            let lesson = card.lesson();
            let count = |kind| lesson.tasks.iter().filter(|task| task.kind == kind).count();
            tally.answers += count(TaskKind::Predict) - guesses(card).len();
            tally.guesses += guesses(card).len();
            tally.puzzles += count(TaskKind::Exercise);
        }
        tally
    }

    fn text(self, language: Language) -> String {
        let Tally { answers, puzzles, .. } = self;
        let plural = |count| if count == 1 { "" } else { "s" };
        let (answered, solved, comma) = if language == Language::En {
            let answered = format!("{answers} of {answers} answer{} correct", plural(answers));
            (answered, format!("{puzzles} puzzle{} solved", plural(puzzles)), ", ")
        } else {
            (format!("答对 {answers}/{answers} 题"), format!("解出 {puzzles} 道动手题"), "，")
        };
        if answers == 0 { solved } else { format!("{answered}{comma}{solved}") }
    }

    /// Only a total accounts for the guesses.
    fn total(self, language: Language) -> String {
        let catalog = language.catalog();
        let guesses = catalog.fill("course.guesses", &[("count", self.guesses.into())]);
        catalog.fill("course.results", &[("first", self.text(language).into()), ("second", guesses.into())])
    }
}

/// Asserts that the page has these texts and offers no retry, in a terminal and on a touch screen.
#[track_caller]
fn assert_reads(state: &mut State, texts: &[String]) {
    let panel = touch::panel(state);
    assert!(panel.items().all(|item| !item.name.starts_with("retry")), "{panel:#?}");

    let touched = panel.items().map(|item| format!("{}{}", item.mark, touch::text(item))).collect();
    let without_blanks = |text: &str| text.split_whitespace().collect::<String>();
    for seen in [screen(state, NORMAL).join("\n"), touched] {
        for text in texts {
            assert!(without_blanks(&seen).contains(&without_blanks(text)), "no {text:?} in\n{seen}");
        }
        let is_unexpected = |word: &&str| seen.contains(word) && !texts.concat().contains(word);
        assert!(!["guess", "猜", "Retry", "重做"].iter().any(is_unexpected), "{seen}");
    }
    assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "the page does not fit");
}

/// The row of each lesson of a part, with its tick and its score.
fn ticked_rows(part: &str, language: Language) -> Vec<String> {
    let row = |card: &'static LessonCard| {
        let score = Tally::of([card].into_iter()).text(language);
        let values = [("title", card.title(language).to_string().into()), ("score", score.into())];
        format!("✓ {}", language.catalog().fill("course.lesson-score", &values))
    };
    course::course_lessons().filter(|card| card.chapter == part).map(row).collect()
}

fn take_course(language: Language) {
    let with_score = |key, score: String| language.catalog().fill(key, &[("score", score.into())]);
    let completion =
        with_score("course.complete-scored", Tally::of(course::course_lessons()).total(language));

    let mut state = after(&[], language);
    for part in ["agree", "raft", "paxos"] {
        let cards = || course::course_lessons().filter(|card| card.chapter == part);
        address::open(&mut state, &cards().next().unwrap().id);
        for card in cards() {
            let open = state.screens.lesson_mut().unwrap();
            play(&mut open.runner, &guesses(card));
            lesson::update::enter_page(open, true);
            lesson::update::save_progress(&mut state);

            let is_last = course::course_lessons().last().is_some_and(|last| last.id == card.id);
            let result =
                with_score("course.lesson-done-scored", Tally::of([card].into_iter()).text(language));
            assert_reads(&mut state, &[if is_last { completion.clone() } else { result }]);
            lesson::update::open_next(&mut state);
            // The lesson stays open until its cases are answered or skipped.
            if state.screens.lesson().is_some_and(|open| open.id() == card.id) {
                press(&mut state, "pgdn");
            }
        }
        let mut rows = ticked_rows(part, language);
        rows.push(with_score("course.your-score", Tally::of(cards()).total(language)));
        assert_reads(&mut state, &rows);
    }
    press(&mut state, "enter");
    assert_reads(&mut state, &[completion]);

    let stored = super::wrong_answer_count(state.progress_store.as_ref().unwrap().progress());
    assert_eq!(stored, course::course_lessons().flat_map(guesses).count(), "wrong guesses are still stored");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_course_with_every_guess_wrong_has_a_perfect_score_on_every_page() {
    in_parallel(Language::all(), take_course);
}

#[test]
fn a_finished_lesson_is_ticked_whatever_was_missed_in_it() {
    let mut state = after(&["kill-a-leader", "one-decides"], Language::En);
    let store = state.progress_store.as_mut().unwrap();
    store.update_lesson("kill-a-leader", |record| record.set_answer("one-back", "all", false));
    address::open(&mut state, "quorum");
    skip_to_end(&mut state);
    assert_reads(&mut state, &["✓ Lesson complete Basics".into()]);

    lesson::update::open_next(&mut state);
    let rows = screen(&mut state, NORMAL);
    for row in [
        "○ Why replicas must agree on an order (not started)",
        "✓ Primary, backups and split brain",
        "✓ Electing a leader (0 of 1 answer correct)",
        "✓ Why a majority is needed",
    ] {
        assert!(rows.iter().any(|seen| seen.trim() == row), "no {row:?} in {rows:#?}");
    }
}

#[test]
fn a_part_with_only_guesses_has_no_score() {
    let mut state = after(&[], Language::En);
    state
        .progress_store
        .as_mut()
        .unwrap()
        .update_lesson("one-server", |record| record.set_answer("good-year", "differ", true));
    address::open(&mut state, "quorum");
    skip_to_end(&mut state);
    lesson::update::open_next(&mut state);

    let seen = screen(&mut state, NORMAL).join("\n");
    assert!(seen.contains("✓ Why a majority is needed") && !seen.contains("score"), "{seen}");
}

#[test]
fn whichever_lesson_is_finished_last_says_that_the_course_is_complete() {
    let others: Vec<_> =
        ids(&["agree", "raft", "paxos"]).into_iter().filter(|id| *id != "raft-commit").collect();
    for (language, text) in
        [(Language::En, "The course is complete: "), (Language::Zh, "主线课程已全部学完：")].thin(2)
    {
        for (finished, is_complete) in [(&others[1..], false), (&others[..], true)] {
            let mut state = after(finished, language);
            address::open(&mut state, "raft-commit");
            skip_to_end(&mut state);

            let seen = screen(&mut state, NORMAL).join("\n");
            assert_eq!(
                (seen.contains(text), state.hit_map.text_rows_shown_and_below.1),
                (is_complete, 0),
                "{seen}"
            );
        }
    }
}
