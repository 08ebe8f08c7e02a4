//! The names that stand for several built-in lessons on the command line and in links.

use crate::teaching::lesson::course;
use crate::teaching::lesson::tracks::{self, TrackStep};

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
        EXAM => tracks::exam_track()
            .filter_map(|step| match step {
                TrackStep::Lesson(card) => Some(card),
                TrackStep::Practice(_) => None,
            })
            .collect(),
        section if course::sections().contains(&section) => course::lessons_of(section).collect(),
        _ => return None,
    };
    Some(cards.into_iter().map(|card| card.id.clone()).collect())
}
