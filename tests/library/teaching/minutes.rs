//! The minutes that a lesson states are those that it takes to read its pages and to press its keys.
//!
//! The estimate is for a learner who answers correctly and needs no hint. It counts every page that `space` leads
//! through. The last lesson of a part includes the pages that follow it, and a second reading of the part's rules.

use crate::screen::driver::parse;
use std::sync::Arc;
use synod::i18n::Language;
use synod::model::{Event, NodeId};
use synod::teaching::lesson::library::{LessonCard, library};
use synod::teaching::lesson::markup::{Block, plain_lines};
use synod::teaching::lesson::runner::ParagraphKind;
use synod::teaching::lesson::sheet::Click;
use synod::teaching::lesson::{Lesson, Page, Runner, course};

const WORDS_PER_MINUTE: f64 = 150.0;
const SECONDS_PER_KEY: f64 = 3.0;
/// The key that opens the lab. The one that leaves it turns the page.
const KEYS_AROUND_MISSION: usize = 1;
/// An allowance for the lab's explanation of a phase, which has about two lines.
const WORDS_PER_PHASE: usize = 20;

fn words(blocks: &[Block]) -> usize {
    plain_lines(blocks).iter().map(|line| line.split_whitespace().count()).sum()
}

/// The words that a page adds to the one before it.
fn new_words(runner: &Runner) -> usize {
    let page = runner.position().page;
    if let Page::Animation { .. } = page {
        return words(&runner.caption());
    }

    let text = runner.text().into_iter().filter(|paragraph| paragraph.kind != ParagraphKind::GivenAnswer);
    let mut blocks: Vec<Vec<Block>> = text.map(|paragraph| paragraph.blocks).collect();
    blocks.extend(runner.answer_options());
    if page == Page::Exercise {
        blocks.extend(runner.conditions_with_status().into_iter().map(|(aim, _)| aim));
    }
    blocks.iter().map(|blocks| words(blocks)).sum()
}

/// Plays the solution of an exercise, and returns the keys that it takes: one for each move, and those that select its
/// node or its message.
fn solve(runner: &mut Runner) -> usize {
    let played = &runner.playthrough().played_tasks[runner.position().task];
    let history = runner.playthrough().run.history();
    let moments =
        history.path(played.end_state().moment).split_off(history.path(played.start_state.moment).len());
    let moves: Vec<_> = moments.into_iter().map(|id| history.moment(id).unwrap().clone()).collect();

    let mut keys = 0;
    let mut selected: Option<NodeId> = None;
    for moment in moves {
        if runner.learner_run().unwrap().attempt.solved_after_events.is_some() {
            break;
        }
        let pending = runner.learner_run().unwrap().run.cluster().enabled_events();
        let mut deliveries = pending.iter().filter(|event| matches!(event, Event::Deliver(_)));
        keys += match &moment.event {
            // A message that cannot arrive is simply left.
            Event::Drop(id) if !pending.contains(&Event::Deliver(*id)) => 0,
            Event::Deliver(_) => {
                // The list of messages wraps around.
                let count = deliveries.clone().count();
                let position = deliveries.position(|event| *event == moment.event).unwrap_or(0);
                1 + position.min(count - position)
            }
            event => 1 + usize::from(std::mem::replace(&mut selected, event.node()) != event.node()),
        };
        runner.change_learner_run(|run| Ok(run.apply(&moment.event, &mut |_| {})?)).unwrap();
    }
    keys
}

/// Plays the solution of a mission, and returns the keys that solve it in the lab.
fn solve_mission(runner: &mut Runner) -> String {
    let lines: Vec<String> = runner.task().commands().map(|command| command.command.to_string()).collect();
    for line in lines {
        runner.run_command(&line, &mut |_| {}).unwrap();
    }
    crate::screen::course::missions::solutions(runner.task().id.get_ref()).remove(0)
}

/// The words on the last page of a lesson, and on each page of the course that follows it. Like the footer, buttons
/// do not count.
fn words_of_last_pages(card: &LessonCard, runner: &Runner) -> Vec<usize> {
    let texts = runner.page_items().into_iter().filter(|item| item.click == Click::None);
    let mut pages = vec![texts.map(|item| words(&item.blocks)).sum()];

    let part: Vec<_> = course::course_lessons().filter(|other| other.chapter == card.chapter).collect();
    if part.last().is_none_or(|last| last.id != card.id) {
        return pages;
    }

    let count = |text: &str| text.split_whitespace().filter(|word| *word != "|").count();
    let rules = part.iter().map(|card| count(&super::course::rule(card, "en")));
    let score = "Raft: the rules Your score: 7 of 7 answers correct, 9 puzzles solved.";
    pages.push(count(score) + rules.sum::<usize>());

    let texts: &[&str] = match card.chapter {
        "agree" => &["course.choose", "course.about-choice"],
        "paxos" => &["course.complete-scored", "course.closing", "course.comparison"],
        _ => return pages,
    };
    pages.push(texts.iter().map(|key| count(Language::En.catalog().get(key))).sum());
    pages
}

fn estimated_minutes(card: &LessonCard) -> f64 {
    let file = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
    let lesson = Lesson::parse(&std::fs::read(file).unwrap()).unwrap();
    let mut runner = Runner::new(Arc::new(lesson), Language::En).unwrap();
    runner.leave_out_exam();

    let mut words = 0;
    let mut keys = 0;
    while runner.position().page != Page::End {
        words += new_words(&runner);
        if runner.is_mission() {
            let solution = solve_mission(&mut runner);
            let moves = parse(&solution);
            let phase_key = parse("→")[0];
            keys += moves.len() + KEYS_AROUND_MISSION;
            words += moves.iter().filter(|input| **input == phase_key).count() * WORDS_PER_PHASE;
        } else if runner.position().page == Page::Exercise {
            keys += solve(&mut runner);
        } else if !runner.answer_options().is_empty() {
            let played = &runner.playthrough().played_tasks[runner.position().task];
            runner.choose(played.correct_option(runner.task()).unwrap());
            keys += 1;
        }
        runner.advance().unwrap_or_else(|why| panic!("{}: {why:?}", card.id));
        keys += 1;
    }

    let last_pages = words_of_last_pages(card, &runner);
    words += last_pages.iter().sum::<usize>();
    keys += last_pages.len();
    words as f64 / WORDS_PER_MINUTE + keys as f64 * SECONDS_PER_KEY / 60.0
}

fn wrong_minutes<'a>(cards: impl Iterator<Item = &'a LessonCard>) -> Vec<String> {
    let mut wrong = Vec::new();
    for card in cards {
        let estimate = estimated_minutes(card);
        println!("{}: {estimate:.2}", card.id);
        let stated = f64::from(card.minutes);
        // Most of a puzzle's time is spent looking for its solution.
        let is_right =
            if card.chapter == "challenges" { stated >= estimate } else { stated == estimate.round() };
        if !is_right {
            wrong.push(format!("{} states {} minutes and takes {estimate:.2}", card.id, card.minutes));
        }
    }
    wrong
}

#[test]
fn each_lesson_of_the_route_states_the_minutes_that_it_takes() {
    let wrong = wrong_minutes(course::course_lessons());
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_optional_lesson_states_the_minutes_that_it_takes() {
    let wrong = wrong_minutes(
        library().iter().filter(|card| course::course_lessons().all(|other| other.id != card.id)),
    );
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_first_chapter_and_either_protocol_take_at_most_an_hour() {
    for protocol in ["raft", "paxos"] {
        let cards = || course::course_lessons().filter(|card| ["agree", protocol].contains(&card.chapter));
        let estimate: f64 = cards().map(estimated_minutes).sum();
        assert!(estimate.round() <= 60.0, "{protocol} takes {estimate:.1} minutes");
        assert!(cards().map(|card| card.minutes).sum::<u32>() <= 60, "{protocol}");
    }
}

#[test]
fn the_manual_states_the_minutes_of_each_part() {
    let manual = include_str!("../../../docs/learning.md");
    for (chapter, row) in [("agree", "Why nodes must agree"), ("raft", "Raft"), ("paxos", "Paxos")] {
        let minutes = course::minutes(course::course_lessons().filter(|card| card.chapter == chapter));
        assert!(manual.contains(&format!("| {row} | {minutes} |")), "{row} takes {minutes} minutes");
    }
}
