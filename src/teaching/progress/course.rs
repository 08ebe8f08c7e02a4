//! The learner's position in the course, and what comes next.
//!
//! The course is a route through some of the lessons. It is divided into parts, each of which is one chapter. All
//! learners begin with the first part, and choose the order of the others.

use super::record::Progress;
use super::status::LessonStatus;
use crate::teaching::lesson::Lesson;
use crate::teaching::lesson::course::{self, NextInCourse};
use crate::teaching::lesson::library::{self, LessonCard};

/// The status of each lesson of the route.
#[derive(Clone, Debug, Default)]
pub(crate) struct CourseProgress {
    lessons: Vec<(&'static LessonCard, LessonStatus)>,
    /// The part of the most recently opened lesson.
    current_part: Option<&'static str>,
    /// The [sequel](course::optional_sequel), if the learner has yet to take it.
    pub pending_sequel: Option<&'static LessonCard>,
}

impl CourseProgress {
    /// The lessons that are neither finished nor known.
    pub fn remaining(&self) -> impl Iterator<Item = &'static LessonCard> {
        self.lessons.iter().filter(|(_, status)| status.is_still_to_take()).map(|(card, _)| *card)
    }

    /// The number of the lesson that the learner has reached, counted from 1, and the number of lessons.
    pub fn position(&self) -> (usize, usize) {
        let total = self.lessons.len();
        let done = total - self.remaining().count();
        ((done + 1).min(total), total)
    }

    /// What the learner should do next. The current part is preferred, then the first part, then any that was begun.
    pub fn next(&self) -> NextInCourse {
        let parts = course::parts();
        let begun_parts = parts.iter().filter(|part| self.is_begun(part));
        let preferred_parts = self.current_part.iter().chain(parts.first()).chain(begun_parts);
        for part in preferred_parts {
            if let Some(card) = self.first_remaining(part) {
                return NextInCourse::Lesson(card);
            }
        }

        // Only parts that were not begun are left.
        let first_lessons: Vec<_> = parts.iter().filter_map(|part| self.first_remaining(part)).collect();
        match first_lessons[..] {
            [] => NextInCourse::ClosingPage,
            [only] => NextInCourse::Lesson(only),
            _ => NextInCourse::PartChoice,
        }
    }

    /// What follows the score of a part. The other parts come next, and lessons that were skipped in this one come last.
    pub fn after_part(&self, part: &str) -> NextInCourse {
        let mut other_parts = CourseProgress { current_part: None, ..self.clone() };
        other_parts.lessons.retain(|(card, _)| card.chapter != part);
        match other_parts.next() {
            NextInCourse::ClosingPage => self.next(),
            next => next,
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
    /// The learner's progress on the route of the course.
    pub(crate) fn course(&self) -> CourseProgress {
        let lessons = self.lessons_with_status().filter(|(card, _)| course::is_in_course(&card.id)).collect();
        let latest = course::course_lessons().find(|card| self.latest.as_ref() == Some(&card.id));
        let pending_sequel = course::optional_sequel()
            .filter(|card| LessonStatus::of_record(self.lessons.get(&card.id)).is_still_to_take());
        CourseProgress { lessons, current_part: latest.map(|card| card.chapter), pending_sequel }
    }
}

/// What follows a lesson once the learner has finished it.
pub(crate) fn next_after_lesson(lesson: &Lesson) -> Option<NextInCourse> {
    let id = lesson.id.get_ref();
    let following = library::next_lesson(id);

    // An external lesson may have the id of a built-in one, but its record has another name.
    let is_built_in = lesson.record_name() == *id && !library::is_in_registered_chapter(id);
    let part_continues = following.is_some_and(|card| card.chapter == lesson.chapter);
    match course::course_lessons().find(|card| card.id == *id) {
        Some(card) if is_built_in && !part_continues => Some(NextInCourse::PartScore(card.chapter)),
        _ => following.map(NextInCourse::Lesson),
    }
}
