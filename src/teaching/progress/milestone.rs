//! The page that ends a lesson of the course: how far the learner has come, and the rules of its part so far.

use super::course::CourseProgress;
use super::record::Progress;
use super::score::{Score, Scores};
use crate::i18n::{Language, MessageCatalog};
use crate::teaching::lesson::course::{self, Next};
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
        let lesson = course::route().find(|card| card.id == record_name)?;
        let score = Score::of_lesson(lesson, self.lessons.get(record_name)?);
        let course = self.course();
        let final_scores = course.remaining().next().is_none().then(|| self.scores());
        Some(Milestone { lesson, score, course, final_scores })
    }
}

impl Milestone {
    pub fn page(&self, next: Option<Next>, language: Language) -> Vec<SheetItem> {
        let catalog = language.catalog();
        let result = self.completion(catalog).unwrap_or_else(|| self.lesson_result(catalog));
        let parts = course::parts().into_iter().map(|part| self.dots(part, catalog));
        let progress = join(parts.chain([self.position(catalog)]), "   ");

        let mut items = vec![
            SheetItem::marked(TextRole::Right, result),
            SheetItem::plain(TextRole::Explanation, progress),
        ];
        items.extend(self.rules(language));
        if let Some(lesson @ Next::Lesson(_)) = next {
            items.push(SheetItem::marked(TextRole::Condition(false), lesson.announcement(catalog)));
        }
        items
    }

    /// The sentence that calls the course complete, if it is.
    pub fn completion(&self, catalog: &MessageCatalog) -> Option<String> {
        self.final_scores.as_ref().map(|scores| scores.completion(catalog))
    }

    fn lesson_result(&self, catalog: &MessageCatalog) -> String {
        match self.score.text(catalog) {
            Some(score) => catalog.fill("course.lesson-done-scored", &[("score", score.into())]),
            None => catalog.get("course.lesson-done").into(),
        }
    }

    /// How many lessons of the course are done. The parts can be taken in any order, so lessons have no fixed numbers.
    pub fn position(&self, catalog: &MessageCatalog) -> String {
        let done = course::route().filter(|card| self.is_done(card)).count();
        catalog.fill("course.done", &[("done", done.into()), ("count", course::route().count().into())])
    }

    /// A heading, and the rule of each lesson of the part that is done.
    pub fn rules(&self, language: Language) -> Vec<SheetItem> {
        let part = self.lesson.chapter;
        let mut items = vec![SheetItem::plain(
            TextRole::Important,
            language.catalog().get(&format!("course.rules-{part}")),
        )];
        for card in course::lessons_of(part).filter(|card| self.is_done(card)) {
            let tone = if card.id == self.lesson.id { TextRole::NewRule } else { TextRole::Condition(true) };
            items.push(SheetItem::marked(tone, card.rule(language)));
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
