//! The course: a short route through the lessons, in parts, and the table of tasks that have moved since a release.
//! Both are defined in `assets/curriculum/course.toml`. All lessons outside the route are optional.

use super::cards::{LessonCard, card, library};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::teaching::practice::LessonCases;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::OnceLock;

pub(crate) mod pages;

const FILE: &str = include_str!("../../../assets/curriculum/course.toml");

/// The time to read a case of practice, to answer it and to read why.
const SECONDS_PER_CASE: u64 = 35;

#[derive(Deserialize)]
struct CourseFile {
    /// The ids of the lessons on the route, in order.
    route: Vec<String>,
    sequel: String,
    /// The lesson whose last page leads to Raft beside Multi-Paxos.
    comparison: String,
    /// For a chapter that is also a part of the route, the section that lists its optional lessons.
    #[serde(rename = "remainder")]
    optional_sections: BTreeMap<String, String>,
    /// For a lesson, the name of the featured bug that breaks its rule.
    #[serde(rename = "bug")]
    bugs: BTreeMap<String, String>,
    /// The cases that follow a lesson.
    cases: BTreeMap<String, LessonCases>,
    /// The present name of each task that has moved, by its old name. Both have the form `lesson/task`.
    moved: BTreeMap<String, String>,
}

/// What follows a lesson.
#[derive(Clone, Copy, Debug)]
pub(crate) enum NextInCourse {
    Lesson(&'static LessonCard),
    /// The lesson's cases, which then lead on.
    Cases(&'static LessonCases),
    /// The page that ends this part.
    PartScore(&'static str),
    /// The choice among the parts that follow the first.
    PartChoice,
    /// The page that ends the course.
    ClosingPage,
}

impl NextInCourse {
    /// The text of the button that leads to it.
    pub fn button_text(self, catalog: &MessageCatalog) -> String {
        match self {
            NextInCourse::Lesson(card) => {
                let title = card.title(catalog.language).to_string();
                catalog.fill(
                    "diagram.next",
                    &[("title", title.into()), ("minutes", u64::from(card.minutes).into())],
                )
            }
            NextInCourse::Cases(cases) => {
                let rule = UiText::plain(format!("practice.rule.{}", cases.rule));
                catalog.fill("course.to-cases", &[("count", cases.traps.len().into()), ("rule", rule.into())])
            }
            NextInCourse::PartScore(_) => catalog.get("course.to-score").into(),
            NextInCourse::PartChoice => catalog.get("course.to-choice").into(),
            NextInCourse::ClosingPage => catalog.get("course.to-closing").into(),
        }
    }
}

/// The id of a lesson and that of one of its tasks.
pub(crate) type LessonAndTaskId = (&'static str, &'static str);

fn course() -> &'static CourseFile {
    static COURSE: OnceLock<CourseFile> = OnceLock::new();
    COURSE.get_or_init(|| toml::from_str(FILE).unwrap_or_else(|error| panic!("a test reads it: {error}")))
}

/// The lessons of the course, in order.
pub fn course_lessons() -> impl Iterator<Item = &'static LessonCard> {
    course().route.iter().filter_map(|id| card(id))
}

/// The optional lesson to which the finished course leads. It does not count toward the course.
pub(crate) fn optional_sequel() -> Option<&'static LessonCard> {
    card(&course().sequel)
}

/// The name of the featured bug that breaks the rule of a lesson.
pub(crate) fn bug_breaking_lesson_rule(id: &str) -> Option<&'static str> {
    course().bugs.get(id).map(String::as_str)
}

/// The cases that follow the lesson with this id.
pub fn cases_after(id: &str) -> Option<&'static LessonCases> {
    course().cases.get(id)
}

/// The minutes that these lessons take, with their cases.
pub fn minutes<'a>(lessons: impl Iterator<Item = &'a LessonCard>) -> u64 {
    let mut seconds = 0;
    for card in lessons {
        let case_count = cases_after(&card.id).map_or(0, |cases| cases.traps.len() as u64);
        seconds += 60 * u64::from(card.minutes) + SECONDS_PER_CASE * case_count;
    }
    (seconds + 30) / 60
}

pub(crate) fn leads_to_protocol_comparison(id: &str) -> bool {
    course().comparison == id
}

pub(crate) fn is_in_course(id: &str) -> bool {
    course().route.iter().any(|known| known == id)
}

/// The parts of the route, each named after its chapter.
pub(crate) fn parts() -> Vec<&'static str> {
    let mut parts: Vec<_> = course_lessons().map(|card| card.chapter).collect();
    parts.dedup();
    parts
}

/// The first lesson of each part that can follow the first part.
pub(crate) fn first_lessons_of_later_parts() -> impl Iterator<Item = &'static LessonCard> {
    parts().into_iter().skip(1).filter_map(|part| lessons_of(part).next())
}

/// All lessons in the order of lists: the route, then the optional ones.
pub(crate) fn all_lessons_in_order() -> impl Iterator<Item = &'static LessonCard> {
    course_lessons().chain(library().iter().filter(|card| !is_in_course(&card.id)))
}

/// The section that lists a lesson: a part, or an optional chapter. Its title is the catalog entry `chapter.<name>`.
pub(crate) fn section(card: &LessonCard) -> &'static str {
    match course().optional_sections.get(card.chapter) {
        Some(optional_section) if !is_in_course(&card.id) => optional_section,
        _ => card.chapter,
    }
}

/// All sections, in order.
pub(crate) fn sections() -> Vec<&'static str> {
    let mut sections: Vec<_> = all_lessons_in_order().map(section).collect();
    sections.dedup();
    sections
}

/// The title of a section, which says whether it is optional.
pub(crate) fn section_title(name: &str, catalog: &MessageCatalog) -> String {
    let title = UiText::plain(format!("chapter.{name}"));
    let text =
        if parts().contains(&name) { title } else { UiText::plain("course.optional").with("title", title) };
    catalog.format(&text)
}

/// The lessons of a section.
pub(crate) fn lessons_of(name: &str) -> impl Iterator<Item = &'static LessonCard> {
    all_lessons_in_order().filter(move |card| section(card) == name)
}

/// The tasks of earlier releases that are now elsewhere, each with its present name.
pub(crate) fn moved_tasks() -> impl Iterator<Item = (LessonAndTaskId, LessonAndTaskId)> {
    course().moved.iter().filter_map(|(old, new)| old.split_once('/').zip(new.split_once('/')))
}

/// The present name of a task, if it has moved.
pub(crate) fn new_place_of_task(lesson: &str, task: &str) -> Option<LessonAndTaskId> {
    moved_tasks().find(|(old, _)| *old == (lesson, task)).map(|(_, new)| new)
}

/// The lesson that was split off the end of this one.
pub(crate) fn split_off_lesson(lesson: &str) -> Option<&'static str> {
    for ((old_lesson, _), (new_lesson, _)) in moved_tasks() {
        if old_lesson == lesson && new_lesson != lesson {
            return Some(new_lesson);
        }
    }
    None
}
