//! The names that stand for several built-in lessons on the command line and in links.

use super::{course, tracks};

/// The names that stand for the course and for the exam track.
const COURSE: &str = "course";
const EXAM: &str = "exam";

pub fn names() -> Vec<&'static str> {
    [COURSE, EXAM].into_iter().chain(course::sections()).collect()
}

/// The ids of the lessons in the course, on the exam track or in a section.
pub fn lesson_ids(name: &str) -> Option<Vec<String>> {
    let cards: Vec<_> = match name {
        COURSE => course::course_lessons().collect(),
        EXAM => tracks::exam_track_lessons().collect(),
        section if course::sections().contains(&section) => course::lessons_of(section).collect(),
        _ => return None,
    };
    Some(cards.into_iter().map(|card| card.id.clone()).collect())
}
