//! What the class report counts for one student.

use super::assignment::AssignedLesson;
use crate::teaching::progress::record::Progress;
use crate::teaching::progress::score::Score;
use crate::teaching::progress::status::LessonStatus;
use std::collections::BTreeSet;

/// The figures of one lesson, or their sums. Like the score that students see, they leave out guesses.
#[derive(Default)]
pub struct Counts {
    pub lessons_finished: usize,
    pub lessons_assigned: usize,
    /// The right first answers.
    pub right_at_first: usize,
    pub answered: usize,
    /// The questions that the student has had or will get, including answered ones that have since been removed.
    pub questions: usize,
    /// The wrong first answers that were followed by a right one.
    pub corrected: usize,
    /// The questions that were added too late for the student.
    pub questions_added_later: usize,
    pub missions_solved: usize,
    pub missions: usize,
    pub exercises_solved: usize,
    pub exercises: usize,
    pub hints: usize,
}

impl Counts {
    pub fn total(results: &[LessonResult]) -> Counts {
        let mut total = Counts::default();
        for LessonResult { counts, .. } in results {
            total.lessons_finished += counts.lessons_finished;
            total.lessons_assigned += counts.lessons_assigned;
            total.right_at_first += counts.right_at_first;
            total.answered += counts.answered;
            total.questions += counts.questions;
            total.corrected += counts.corrected;
            total.questions_added_later += counts.questions_added_later;
            total.missions_solved += counts.missions_solved;
            total.missions += counts.missions;
            total.exercises_solved += counts.exercises_solved;
            total.exercises += counts.exercises;
            total.hints = total.hints.saturating_add(counts.hints);
        }
        total
    }

    /// The fields that CSV and JSON have before the lessons.
    pub fn fields_before_lessons(&self) -> [(&'static str, usize); 5] {
        [
            ("finished", self.lessons_finished),
            ("assigned", self.lessons_assigned),
            ("right", self.right_at_first),
            ("answered", self.answered),
            ("questions", self.questions),
        ]
    }

    /// The fields at the end. New ones go here, so that no column of a teacher's spreadsheet moves.
    pub fn fields_after_lessons(&self) -> [(&'static str, usize); 7] {
        [
            ("corrected", self.corrected),
            ("not_asked", self.questions_added_later),
            ("solved", self.missions_solved),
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
        let score = Score::of_answers(&record, |task| lesson.is_unscored_guess(task));
        let questions_added_later = lesson.never_asked_count(&record);

        // A task that has been removed still counts for those who did it.
        let answered = record.answers.keys().filter(|task| !lesson.is_unscored_guess(task));
        let questions = BTreeSet::from_iter(lesson.scored_questions().chain(answered));
        let missions = BTreeSet::from_iter(lesson.missions.iter().chain(&solved_missions));
        let exercises = BTreeSet::from_iter(lesson.exercises.iter().chain(&record.exercises));

        let counts = Counts {
            lessons_finished: record.finished.into(),
            lessons_assigned: 1,
            right_at_first: score.right_at_first,
            answered: score.answered,
            questions: questions.len() - questions_added_later,
            corrected: score.corrected,
            questions_added_later,
            missions_solved: solved_missions.len(),
            missions: missions.len(),
            exercises_solved: record.exercises.len(),
            exercises: exercises.len(),
            hints: record.hints.values().copied().fold(0, usize::saturating_add),
        };

        // A mission that is opened alone stores no position, so that the student's place in the course stays as it is.
        let status = match LessonStatus::of_record(Some(&record)) {
            LessonStatus::New if lesson.is_known(progress) => LessonStatus::Known,
            LessonStatus::New if record.has_hint_or_reached_goal() => LessonStatus::Begun,
            status => status,
        };
        LessonResult { status, counts, solved_missions }
    }
}
