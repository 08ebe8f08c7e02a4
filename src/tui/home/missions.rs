//! The missions of the course, for the list and the search of the home screen.
//!
//! Parsing their lessons would be too slow, so only the first lines of each mission's table are read.

use super::{HomeItem, Section};
use crate::i18n::Language;
use crate::teaching::lesson::course;
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::progress::record::Progress;
use std::sync::OnceLock;

/// A mission in a built-in lesson.
#[derive(Debug)]
pub struct MissionCard {
    pub lesson: &'static LessonCard,
    /// The id of its task.
    pub task: String,
    /// Its title for each language code.
    titles: toml::Value,
}

impl MissionCard {
    fn read(lesson: &'static LessonCard, mut head: toml::Table) -> Option<MissionCard> {
        let task = head.get("id")?.as_str()?.into();
        Some(MissionCard { lesson, task, titles: head.remove("title")? })
    }

    pub fn title(&self, language: Language) -> &str {
        let title = self.titles.get(language.code()).or_else(|| self.titles.get(Language::En.code()));
        title.and_then(toml::Value::as_str).unwrap_or_default()
    }

    /// Whether a query spells out at least half of the title.
    pub(super) fn is_named_by(&self, query: &str) -> bool {
        let query = query.trim().to_lowercase();
        let mut titles = Language::all().map(|language| self.title(language).to_lowercase());
        titles.any(|title| title.contains(&query) && 2 * query.chars().count() >= title.chars().count())
    }

    pub fn is_solved(&self, progress: &Progress) -> bool {
        let record = progress.lessons.get(&self.lesson.id);
        record.is_some_and(|record| record.has_won(&self.task))
    }
}

/// The missions in the order of the course.
pub fn missions() -> &'static [MissionCard] {
    static MISSIONS: OnceLock<Vec<MissionCard>> = OnceLock::new();
    MISSIONS.get_or_init(|| {
        let mut missions = Vec::new();
        for lesson in course::course_lessons() {
            missions
                .extend(lesson.mission_top_level_keys().filter_map(|head| MissionCard::read(lesson, head)));
        }
        missions
    })
}

/// The missions and challenges of a group.
pub(super) fn items(group: Section) -> Vec<HomeItem> {
    let missions = if group == Section::LabMissions { missions() } else { &[] };
    let challenges = course::lessons_of("challenges").filter(|card| group_of(card) == group);
    missions.iter().map(HomeItem::Mission).chain(challenges.map(HomeItem::Lesson)).collect()
}

fn group_of(challenge: &LessonCard) -> Section {
    if challenge.has_secret_bug() {
        Section::HiddenBugs
    } else if challenge.scores_by_event_count() {
        Section::ShortestRuns
    } else {
        Section::LabMissions
    }
}
