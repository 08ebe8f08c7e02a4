//! What the class report counts for one student.

use super::assignment::AssignedLesson;
use crate::teaching::progress::record::Progress;
use crate::teaching::progress::score::Score;
use crate::teaching::progress::status::LessonStatus;
use std::collections::BTreeSet;

/// The figures of one lesson, or their sums. Like the score that students see, they leave out guesses.
#[derive(Default)]
pub struct Counts {
    pub finished: usize,
    pub assigned: usize,
    /// The right first answers.
    pub right: usize,
    pub answered: usize,
    /// The questions that the student has had or will get, including answered ones that have since been removed.
    pub questions: usize,
    /// The wrong first answers that were followed by a right one.
    pub corrected: usize,
    /// The questions that were added too late for the student.
    pub not_asked: usize,
    pub solved: usize,
    pub missions: usize,
    pub exercises_solved: usize,
    pub exercises: usize,
    pub hints: usize,
}

impl Counts {
    pub fn total(results: &[LessonResult]) -> Counts {
        let mut total = Counts::default();
        for LessonResult { counts, .. } in results {
            total.finished += counts.finished;
            total.assigned += counts.assigned;
            total.right += counts.right;
            total.answered += counts.answered;
            total.questions += counts.questions;
            total.corrected += counts.corrected;
            total.not_asked += counts.not_asked;
            total.solved += counts.solved;
            total.missions += counts.missions;
            total.exercises_solved += counts.exercises_solved;
            total.exercises += counts.exercises;
            total.hints = total.hints.saturating_add(counts.hints);
        }
        total
    }

    /// The fields that CSV and JSON have before the lessons.
    pub fn leading_fields(&self) -> [(&'static str, usize); 5] {
        [
            ("finished", self.finished),
            ("assigned", self.assigned),
            ("right", self.right),
            ("answered", self.answered),
            ("questions", self.questions),
        ]
    }

    /// The fields at the end. New ones go here, so that no column of a teacher's spreadsheet moves.
    pub fn trailing_fields(&self) -> [(&'static str, usize); 7] {
        [
            ("corrected", self.corrected),
            ("not_asked", self.not_asked),
            ("solved", self.solved),
            ("missions", self.missions),
            ("exercises_solved", self.exercises_solved),
            ("exercises", self.exercises),
            ("hints", self.hints),
        ]
    }
}

/// One student's results in one lesson.
pub struct LessonResult {
    pub status: LessonStatus,
    pub counts: Counts,
    pub solved_missions: Vec<String>,
}

impl LessonResult {
    pub fn of(lesson: &AssignedLesson, progress: &Progress) -> LessonResult {
        let record = lesson.record(progress).unwrap_or_default();
        let solved_missions: Vec<String> = record.solved_missions().map(String::from).collect();
        let score = Score::of_answers(&record, |task| lesson.is_guess(task));
        let not_asked = lesson.never_asked(&record);

        // A task that has been removed still counts for those who did it.
        let answered = record.answers.keys().filter(|task| !lesson.is_guess(task));
        let questions = BTreeSet::from_iter(lesson.scored_questions().chain(answered));
        let missions = BTreeSet::from_iter(lesson.missions.iter().chain(&solved_missions));
        let exercises = lesson.exercises.iter().map(String::as_str);
        let exercises = BTreeSet::from_iter(exercises.chain(record.solved_exercises()));

        let counts = Counts {
            finished: record.finished.into(),
            assigned: 1,
            right: score.right,
            answered: score.answered,
            questions: questions.len() - not_asked,
            corrected: score.corrected,
            not_asked,
            solved: solved_missions.len(),
            missions: missions.len(),
            exercises_solved: record.solved_exercises().count(),
            exercises: exercises.len(),
            hints: record.hints.values().copied().fold(0, usize::saturating_add),
        };

        // A mission that is opened alone stores no position, so that the student's place in the course stays as it is.
        let status = match LessonStatus::of_record(Some(&record)) {
            LessonStatus::New if record.has_acted() => LessonStatus::Begun,
            status => status,
        };
        LessonResult { status, counts, solved_missions }
    }
}
