//! The page that ends a lesson of the course: how far the learner has come, and the rules of its part so far.

use super::course::CourseProgress;
use super::record::Progress;
use super::score::{Score, Scores};
use crate::i18n::{Language, MessageCatalog};
use crate::teaching::lesson::course::{self, NextInCourse};
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::util::text::join;

/// The learner's progress at the end of a lesson.
#[derive(Clone, Debug)]
pub(crate) struct Milestone {
    lesson: &'static LessonCard,
    score: Score,
    course: CourseProgress,
    /// The scores of the whole course, once no lesson is left.
    final_scores: Option<Scores>,
}

impl Progress {
    /// `None` unless the record with this name belongs to a lesson of the course.
    pub(crate) fn milestone(&self, record_name: &str) -> Option<Milestone> {
        let lesson = course::course_lessons().find(|card| card.id == record_name)?;
        let score = Score::of_lesson(lesson, self.lessons.get(record_name)?);
        let course = self.course();
        let final_scores = course.remaining().next().is_none().then(|| self.scores());
        Some(Milestone { lesson, score, course, final_scores })
    }
}

impl Milestone {
    pub fn page(&self, next: Option<NextInCourse>, language: Language) -> Vec<SheetItem> {
        let catalog = language.catalog();
        let result = self.completion_sentence(catalog).unwrap_or_else(|| self.lesson_result(catalog));
        let parts = course::parts().into_iter().map(|part| self.dots(part, catalog));
        let progress = join(parts.chain([self.lessons_done_text(catalog)]), "   ");

        let mut items = vec![
            SheetItem::with_role_marker(TextRole::CorrectOption, result),
            SheetItem::plain(TextRole::Explanation, progress),
        ];
        items.extend(self.learned_rules(language));
        if let Some(next @ (NextInCourse::Lesson(_) | NextInCourse::Cases(_))) = next {
            items.push(SheetItem::with_role_marker(
                TextRole::Condition { is_met: false },
                next.button_text(catalog),
            ));
        }
        items
    }

    /// The sentence that calls the course complete, if it is.
    pub fn completion_sentence(&self, catalog: &MessageCatalog) -> Option<String> {
        self.final_scores.as_ref().map(|scores| scores.completion_sentence(catalog))
    }

    fn lesson_result(&self, catalog: &MessageCatalog) -> String {
        match self.score.text(catalog) {
            Some(score) => catalog.fill("course.lesson-done-scored", &[("score", score.into())]),
            None => catalog.get("course.lesson-done").into(),
        }
    }

    /// How many lessons of the course are done. The parts can be taken in any order, so lessons have no fixed numbers.
    pub fn lessons_done_text(&self, catalog: &MessageCatalog) -> String {
        let done = course::course_lessons().filter(|card| self.is_done(card)).count();
        catalog
            .fill("course.done", &[("done", done.into()), ("count", course::course_lessons().count().into())])
    }

    /// A heading, and the rule of each lesson of the part that is done.
    pub fn learned_rules(&self, language: Language) -> Vec<SheetItem> {
        let part = self.lesson.chapter;
        let mut items = vec![SheetItem::plain(
            TextRole::Important,
            language.catalog().get(&format!("course.rules-{part}")),
        )];
        for card in course::lessons_of(part).filter(|card| self.is_done(card)) {
            let role = if card.id == self.lesson.id {
                TextRole::NewRule
            } else {
                TextRole::Condition { is_met: true }
            };
            items.push(SheetItem::with_role_marker(role, card.takeaway_rule(language)));
        }
        items
    }

    /// The short name of a part, with a dot for each of its lessons.
    fn dots(&self, part: &str, catalog: &MessageCatalog) -> String {
        let dots: String =
            course::lessons_of(part).map(|card| if self.is_done(card) { '●' } else { '○' }).collect();
        format!("{} {dots}", catalog.get(&format!("course.name-{part}")))
    }

    fn is_done(&self, card: &LessonCard) -> bool {
        self.course.remaining().all(|open| open.id != card.id)
    }
}
