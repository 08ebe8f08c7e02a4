//! The length of an option does not tell whether it is correct.

use std::collections::BTreeMap;
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::{Lesson, Runner, course};
use synod::util::text_layout::width;

/// By how many answers in a part of the course a strategy may beat guessing.
const TOLERANCE: f64 = 1.0;

/// The expected number of correct answers for each way of choosing without reading.
#[derive(Debug, Default)]
struct Scores {
    random: f64,
    shortest: f64,
    longest: f64,
}

impl Scores {
    fn add_question(&mut self, widths: &[usize], correct: usize) {
        let own = widths[correct];
        let share = 1.0 / widths.iter().filter(|other| **other == own).count() as f64;

        self.random += 1.0 / widths.len() as f64;
        if widths.iter().all(|other| own <= *other) {
            self.shortest += share;
        }
        if widths.iter().all(|other| own >= *other) {
            self.longest += share;
        }
    }

    fn add_lesson(&mut self, runner: &Runner) {
        for (task, played) in runner.lesson().tasks.iter().zip(&runner.playthrough().played_tasks) {
            let Some(correct) = played.correct_option(task) else { continue };
            let texts =
                task.options.iter().map(|option| runner.fill(&option.text, &played.start_state.facts));
            let widths: Vec<usize> = texts.map(|blocks| width(&plain_lines(&blocks).join(" "))).collect();
            self.add_question(&widths, correct);
        }
    }
}

#[test]
fn choosing_the_shortest_or_the_longest_option_is_about_as_good_as_guessing() {
    for language in Language::all() {
        let mut parts: BTreeMap<&str, Scores> = BTreeMap::new();
        for card in course::course_lessons() {
            let lesson: Arc<Lesson> = synod::teaching::lesson::lesson(&card.id).unwrap();
            parts.entry(card.chapter).or_default().add_lesson(&Runner::new(lesson, language).unwrap());
        }

        for (part, scores) in parts {
            let best = scores.shortest.max(scores.longest);
            assert!(scores.random > 0.0, "{part} has no questions");
            assert!(best <= scores.random + TOLERANCE, "{part} in {language:?}: {scores:?}");
        }
    }
}
