//! The search of the home screen: what is typed, and what it finds. [`findable`] lists what it offers besides lessons.

use super::{HomeItem, Section, missions, outages};
use crate::catalog::PROTOCOLS;
use crate::experiments::tradeoffs::questions;
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::session::situations;
use crate::teaching::lesson::index::{self, Document, ItemIndex, MatchTarget, Role};
use crate::teaching::lesson::library::library;
use crate::tui::theme::ThemeName;
use crate::tui::widgets::input::TextInput;

/// An open search.
#[derive(Debug)]
pub struct HomeSearch {
    pub(super) input: TextInput,
    findable: Vec<Findable>,
    index: ItemIndex,
    /// The results, the best first. Until something is typed, these are all lessons.
    pub(super) results: Vec<HomeItem>,
}

impl Default for HomeSearch {
    fn default() -> HomeSearch {
        HomeSearch {
            input: TextInput::default(),
            findable: findable(),
            index: ItemIndex::default(),
            results: all_lessons(),
        }
    }
}

impl HomeSearch {
    pub fn text(&self) -> String {
        self.input.text()
    }

    /// Searches again after the query has changed.
    pub(super) fn update_results(&mut self) {
        let query = self.text();
        self.results = if query.trim().is_empty() { all_lessons() } else { self.search(&query) };
    }

    fn search(&mut self, query: &str) -> Vec<HomeItem> {
        let results = self.index.search(query, &self.findable, Findable::describe);
        let found = results.into_iter().map(|result| match result.target {
            MatchTarget::Lesson(card) => HomeItem::Lesson(card),
            MatchTarget::Item { position } => self.findable[position].item,
        });

        // The title of a mission has common words, for which the long text of a lesson can score higher.
        let named = missions().iter().filter(|mission| mission.is_named_by(query));
        let others =
            found.filter(|item| !matches!(item, HomeItem::Mission(mission) if mission.is_named_by(query)));
        named.map(HomeItem::Mission).chain(others).collect()
    }
}

fn all_lessons() -> Vec<HomeItem> {
    library().iter().map(HomeItem::Lesson).collect()
}

/// An item with the texts by which it is found.
#[derive(Debug)]
struct Findable {
    item: HomeItem,
    label: UiText,
    description: UiText,
}

impl Findable {
    fn new(item: HomeItem, label: impl Into<UiText>, description: impl Into<UiText>) -> Findable {
        Findable { item, label: label.into(), description: description.into() }
    }

    fn describe(&self, catalog: &MessageCatalog) -> Document {
        let mut label = self.label.clone();
        let mut description = self.description.clone();
        if let HomeItem::Mission(mission) = self.item {
            label = label.with("title", mission.title(catalog.language).to_string());
            let protocol = UiText::plain(format!("chapter.{}", mission.lesson.chapter));
            description = description.with("protocol", protocol);
        }
        if let HomeItem::Lab(entry) = self.item {
            label = label.with("protocol", UiText::plain(format!("protocol.{}", entry.profile.name)));
        }
        if let HomeItem::Tradeoff(question) = self.item {
            let title = label.with("name", question.title.get(catalog.language).to_string());
            let mut document = index::item_document(&title, &[description], catalog);
            document.push((Role::Summary, question.keywords.get(catalog.language).into()));
            return document;
        }
        index::item_document(&label, &[description], catalog)
    }
}

fn findable() -> Vec<Findable> {
    let mut all = vec![
        Findable::new(HomeItem::LabWithBugMenu, "home.break", "home.about-break"),
        Findable::new(HomeItem::PlacementTest, "home.test", "home.about-test"),
        Findable::new(HomeItem::JudgeLesson, "home.judge", "home.about-judge"),
        Findable::new(HomeItem::NightShift, "night.title", "night.about"),
        Findable::new(HomeItem::Saboteur, "saboteur.title", "saboteur.about"),
        Findable::new(HomeItem::Section(Section::Tradeoffs), "tradeoffs.title", "tradeoffs.about"),
        Findable::new(HomeItem::Section(Section::Missions), "mission.list", "mission.about-list"),
        Findable::new(HomeItem::Section(Section::Practice), "home.practice", "home.about-practice"),
        Findable::new(HomeItem::Section(Section::Lessons), "home.all", "home.about-all"),
        Findable::new(HomeItem::Section(Section::ExamTrack), "exam.short", "exam.about-short"),
        Findable::new(HomeItem::Section(Section::ModelAnswers), "exam.revise", "exam.about-revise"),
        Findable::new(HomeItem::Section(Section::Incidents), "home.incidents", "home.about-incidents"),
        Findable::new(HomeItem::Section(Section::EarlierRuns), "home.runs", "home.about-runs"),
        Findable::new(HomeItem::Section(Section::FactCheck), "home.article", "home.about-article"),
    ];
    // A web page has no command line.
    if cfg!(feature = "terminal") {
        all.push(Findable::new(HomeItem::WriteServer, "home.write", "home.about-write"));
    }

    for entry in PROTOCOLS {
        let about = UiText::plain(format!("home.about-{}", entry.profile.name));
        all.push(Findable::new(HomeItem::Lab(entry), "home.lab", about));
    }
    for mission in missions() {
        all.push(Findable::new(HomeItem::Mission(mission), "mission.heading", "mission.of-protocol"));
    }
    for question in questions() {
        all.push(Findable::new(HomeItem::Tradeoff(question), "menu.name", "tradeoffs.one"));
    }
    for situation in situations::all() {
        let (label, about) = situation_texts(situation);
        all.push(Findable::new(HomeItem::Situation(situation), label, about));
    }
    for name in outages() {
        let id = UiText::plain("menu.name").with("name", String::from(name));
        all.push(Findable::new(HomeItem::Incident(name), UiText::plain(format!("incident.{name}")), id));
    }
    for theme in ThemeName::all() {
        let (label, about) = theme_texts(theme);
        all.push(Findable::new(HomeItem::Theme(theme), label, about));
    }
    all
}

/// The label and the description of a situation.
pub fn situation_texts(situation: &situations::Situation) -> (UiText, UiText) {
    let key = format!("situation.{}", situation.name);
    let about = UiText::plain(format!("{key}-about"));
    (UiText::plain(key).with("kind", UiText::plain(format!("protocol.{}", situation.protocol()))), about)
}

/// The label and the description of the item that switches to a theme.
pub fn theme_texts(theme: ThemeName) -> (UiText, UiText) {
    (UiText::plain(format!("theme.{}-label", theme.name())), UiText::plain("palette.theme-about"))
}
