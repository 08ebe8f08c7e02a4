//! The learner's score in the course, and the questions to ask again.
//!
//! A question is *missed* if its answer was wrong, or if its lesson was finished without an answer to it. A right
//! answer at a later attempt *corrects* a wrong one. The wrong answer stays in the record, because class reports show
//! teachers which questions were hard. Answers to questions that have since been removed keep counting.
//!
//! A *guess* is a question that comes before its rule is taught. A wrong one says nothing about what the learner has
//! understood, so guesses are neither scored nor asked again.

use super::record::{LessonRecord, Progress};
use super::status::{LessonStatus, QuestionId};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::teaching::lesson::course;
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};

/// The results in one or several lessons.
#[derive(Clone, Debug, Default)]
pub(crate) struct Score {
    pub answered: usize,
    /// The questions that were answered correctly at the first attempt.
    pub right_at_first: usize,
    pub corrected: usize,
    /// The guesses that were answered.
    pub unscored_guesses: usize,
    /// The exercises and missions that were solved.
    solved: usize,
    /// The questions that were left out in finished lessons.
    unanswered: usize,
    /// The missions that were left out in finished lessons.
    unsolved: usize,
    /// The questions to ask again, in the order of the course.
    pub missed_questions: Vec<QuestionId>,
}

impl Score {
    /// Counts the answers and the solved tasks in a record. `is_guess` takes the id of a question.
    pub fn of_answers(record: &LessonRecord, is_guess: impl Fn(&str) -> bool) -> Score {
        let solved = record.exercises.len() + record.solved_missions().count();
        let mut score = Score { solved, ..Score::default() };
        for (_, answer) in record.answers.iter().filter(|(task, _)| !is_guess(task)) {
            score.answered += 1;
            score.right_at_first += usize::from(answer.right);
            score.corrected += usize::from(answer.corrected);
        }
        score.unscored_guesses = record.answers.len() - score.answered;
        score
    }

    pub(super) fn of_lesson(card: &'static LessonCard, record: &LessonRecord) -> Score {
        let mut score = Score::of_answers(record, |task| card.is_unscored_guess(task));
        for question in card.question_ids().filter(|question| !card.is_unscored_guess(question)) {
            let answer = record.answers.get(question);
            let is_wrong = answer.is_some_and(|answer| !answer.right && !answer.corrected);
            let is_left_out =
                answer.is_none() && record.finished && !record.was_never_asked(&card.id, question);

            score.unanswered += usize::from(is_left_out);
            if is_wrong || is_left_out {
                score.missed_questions.push((card, question.into()));
            }
        }

        if record.finished {
            score.unsolved = card.mission_ids().filter(|id| !record.has_won(id)).count();
        }
        score
    }

    fn add(&mut self, other: &Score) {
        self.answered += other.answered;
        self.right_at_first += other.right_at_first;
        self.corrected += other.corrected;
        self.unscored_guesses += other.unscored_guesses;
        self.solved += other.solved;
        self.unanswered += other.unanswered;
        self.unsolved += other.unsolved;
        self.missed_questions.extend_from_slice(&other.missed_questions);
    }

    /// Whether there is nothing to score.
    pub fn is_empty(&self) -> bool {
        self.answered + self.solved + self.unanswered + self.unsolved == 0
    }

    /// The score as a phrase, such as "4 of 6 answers correct, 1 corrected later". `None` if it is empty.
    pub fn text(&self, catalog: &MessageCatalog) -> Option<String> {
        let mut phrases = Vec::new();
        if self.answered > 0 {
            let values = [("right", self.right_at_first.into()), ("count", self.answered.into())];
            phrases.push(catalog.fill("course.answers", &values));
        }

        let remarks = [
            ("course.corrected", self.corrected),
            ("course.puzzles", self.solved),
            ("course.unanswered", self.unanswered),
            ("course.unsolved", self.unsolved),
        ];
        for (key, count) in remarks.into_iter().filter(|(_, count)| *count > 0) {
            phrases.push(catalog.fill(key, &[("count", count.into())]));
        }

        let join = |first: String, second: String| {
            catalog.fill("course.results", &[("first", first.into()), ("second", second.into())])
        };
        phrases.into_iter().reduce(join)
    }

    /// The [text](Score::text) of a total, which says why it has fewer answers than the learner has given.
    fn text_of_total(&self, catalog: &MessageCatalog) -> Option<String> {
        let score = self.text(catalog)?;
        if self.unscored_guesses == 0 {
            return Some(score);
        }

        let guesses = UiText::plain("course.guesses").with("count", self.unscored_guesses);
        Some(catalog.fill("course.results", &[("first", score.into()), ("second", guesses.into())]))
    }
}

#[derive(Clone, Debug)]
struct LessonScore {
    card: &'static LessonCard,
    status: LessonStatus,
    score: Score,
}

impl LessonScore {
    /// The row of a lesson. A finished one is ticked, whatever its score.
    fn item(&self, catalog: &MessageCatalog) -> SheetItem {
        let LessonScore { card, status, score } = self;
        let result = match status {
            LessonStatus::Finished => score.text(catalog),
            _ => Some(catalog.get(&format!("learn.{}", status.name())).into()),
        };

        let title = card.title(catalog.language).to_string();
        let text = match result {
            Some(result) => {
                catalog.fill("course.lesson-score", &[("title", title.into()), ("score", result.into())])
            }
            None => title,
        };
        SheetItem::with_role_marker(TextRole::Condition { is_met: !status.is_still_to_take() }, text)
    }
}

/// The score of each lesson of the course.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scores(Vec<LessonScore>);

impl Scores {
    /// The score in one part, or with `None` in the whole course.
    pub fn total(&self, part: Option<&str>) -> Score {
        let mut total = Score::default();
        for lesson in self.0.iter().filter(|lesson| part.is_none_or(|part| lesson.card.chapter == part)) {
            total.add(&lesson.score);
        }
        total
    }

    /// The page that ends a part: its score, and that of each lesson.
    pub fn part_score_page(&self, part: &str, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let mut items = vec![SheetItem::plain(TextRole::EarlierText, course::section_title(part, catalog))];

        if let Some(score) = self.total(Some(part)).text_of_total(catalog) {
            items.push(SheetItem::plain(
                TextRole::Important,
                catalog.fill("course.your-score", &[("score", score.into())]),
            ));
        }

        let lessons = self.0.iter().filter(|lesson| lesson.card.chapter == part);
        items.extend(lessons.map(|lesson| lesson.item(catalog)));
        items
    }

    /// The only sentence that calls the course complete. It includes the score, if there is one.
    pub fn completion_sentence(&self, catalog: &MessageCatalog) -> String {
        match self.total(None).text_of_total(catalog) {
            Some(score) => catalog.fill("course.complete-scored", &[("score", score.into())]),
            None => catalog.get("course.complete").into(),
        }
    }
}

impl Progress {
    pub(crate) fn scores(&self) -> Scores {
        let mut lessons = Vec::new();
        for (card, status) in self.lessons_with_status().filter(|(card, _)| course::is_in_course(&card.id)) {
            let score = self.lessons.get(&card.id).map(|record| Score::of_lesson(card, record));
            lessons.push(LessonScore { card, status, score: score.unwrap_or_default() });
        }
        Scores(lessons)
    }
}
