//! Lessons, exercises and missions, and the learner's progress through them.

mod arrow_selection;
mod cases;
mod exercises;
pub mod fair_play;
mod finishing;
mod impatient;
mod known_terms;
mod learner_turn;
pub mod lesson;
mod lesson_board;
mod lesson_pages;
pub mod lost_task;
mod milestones;
mod mission_goals;
mod mission_hints;
pub mod missions;
mod one_picture;
mod opening_selection;
mod outages;
mod page_contents;
mod page_subject;
mod pages;
mod placement;
mod progress;
mod quoted_labels;
mod results;
mod rewind;
pub mod shared_keys;
mod shown_parts;
mod solution_offer;
mod stated_causes;
mod students;
pub mod true_labels;
mod verdicts;
mod written_hints;

/// The number of stored first answers that are wrong, including guesses.
fn wrong_answer_count(progress: &synod::teaching::progress::record::Progress) -> usize {
    let answers = progress.lessons.values().flat_map(|record| record.answers.values());
    answers.filter(|answer| !answer.right).count()
}
