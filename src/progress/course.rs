//! The learner's position in the course, and what comes next.

use super::record::Progress;
use super::status::LessonStatus;
use crate::lesson::Lesson;
use crate::lesson::course::{self, Next};
use crate::lesson::library::{self, LessonCard, library};

/// The status of each lesson of the route.
#[derive(Clone, Debug, Default)]
pub(crate) struct CourseProgress {
    lessons: Vec<(&'static LessonCard, LessonStatus)>,
    /// The part of the most recently opened lesson.
    part: Option<&'static str>,
}

impl CourseProgress {
    /// The lessons that are neither finished nor known.
    pub fn remaining(&self) -> impl Iterator<Item = &'static LessonCard> {
        self.lessons.iter().filter(|(_, status)| status.is_open()).map(|(card, _)| *card)
    }

    /// The number of the lesson that the learner has reached, counted from 1, and the number of lessons.
    pub fn position(&self) -> (usize, usize) {
        let all = self.lessons.len();
        ((all - self.remaining().count() + 1).min(all), all)
    }

    /// The learner stays in the current part. After it come the first part, a part that was begun, and the others.
    pub fn next(&self) -> Next {
        let parts = course::parts();
        let begun = parts.iter().filter(|part| self.is_begun(part));
        let mut preferred = self.part.iter().chain(parts.first()).chain(begun);
        if let Some(card) = preferred.find_map(|part| self.first_remaining(part)) {
            return Next::Lesson(card);
        }

        let starts: Vec<_> = parts.iter().filter_map(|part| self.first_remaining(part)).collect();
        match starts[..] {
            [] => Next::Closing,
            [only] => Next::Lesson(only),
            _ => Next::Choice,
        }
    }

    fn first_remaining(&self, part: &str) -> Option<&'static LessonCard> {
        self.remaining().find(|card| card.chapter == part)
    }

    fn is_begun(&self, part: &str) -> bool {
        self.lessons.iter().any(|(card, status)| card.chapter == part && *status != LessonStatus::New)
    }
}

impl Progress {
    pub(crate) fn course(&self) -> CourseProgress {
        let all = library().iter().zip(self.statuses());
        let lessons = all.filter(|(card, _)| course::is_on_route(&card.id)).collect();
        let latest = course::route().find(|card| self.latest.as_ref() == Some(&card.id));
        CourseProgress { lessons, part: latest.map(|card| card.chapter) }
    }

    /// What follows a lesson once the learner has finished it.
    pub(crate) fn after(&self, lesson: &Lesson) -> Option<Next> {
        let id = lesson.id.get_ref();
        let following = library::after(id);
        let is_in_course =
            course::is_on_route(id) && lesson.record_name() == *id && !library::is_in_open_chapter(id);
        if !is_in_course || following.is_some_and(|card| card.chapter == lesson.chapter) {
            return following.map(Next::Lesson);
        }
        // At the end of a part, lessons that were skipped in it come last.
        let mut course = CourseProgress { part: None, ..self.course() };
        course.lessons.retain(|(card, _)| card.id != *id);
        let skipped = course.clone();
        course.lessons.retain(|(card, _)| card.chapter != lesson.chapter);
        Some(match course.next() {
            Next::Closing => skipped.next(),
            next => next,
        })
    }
}
