//! The home screen: a short list, the sections that replace it, and a search filter.

use crate::catalog::{self, ProtocolEntry};
use crate::i18n::Language;
use crate::lesson::article::{Statement, statements};
use crate::lesson::course::{self, Next};
use crate::lesson::library::{self, LessonCard, library};
use crate::lesson::tracks::{self, TrackStep};
use crate::practice::{MasteryByRule, Rule, all_rules, rules};
use crate::progress::course::CourseProgress;
use crate::progress::record::Progress;
use crate::progress::status::LessonStatus;
use crate::tui::input::TextInput;
use crate::tui::state::lesson::Playback;

pub const NODES: u8 = 5; // nodes of a lab opened here
/// The protocols whose labs are in the top-level list.
const FEATURED_LABS: [&str; 2] = ["paxos", "raft"];

#[derive(Clone, Copy, Debug)]
pub enum HomeItem {
    PreviousLab,
    Continue(&'static LessonCard), // the next lesson, or the one to continue
    FeaturedLab(&'static ProtocolEntry), // a lab in the main list
    BreakRule,
    Section(&'static str), // opens a chapter, or another of the sections below
    Lesson(&'static LessonCard),
    Part(&'static LessonCard), // a part of the course, by its first lesson
    Optional,                  // opens the optional chapters
    Judge,                     // the lesson that leads to `synod judge`
    Round(&'static str),       // practices a protocol
    Rules(&'static str),       // opens the rules of a protocol
    Rule(Rule),                // practices a rule
    Write,                     // how to write a server
    NightShift,
    Saboteur, // cases in which one looks for the harmful answer
    Test,     // a test of what the learner already knows
    Lab(&'static ProtocolEntry),
    Incident(&'static str),
    Statement(&'static Statement),
    Answer(&'static LessonCard), // an answer to review
}

impl HomeItem {
    /// A name for the kind of item, which is the same in every language.
    pub fn kind(self) -> &'static str {
        match self {
            HomeItem::PreviousLab => "resume",
            HomeItem::Continue(_) | HomeItem::Part(_) => "continue",
            HomeItem::BreakRule => "break",
            HomeItem::Section(name) => name,
            HomeItem::Lesson(_) | HomeItem::Incident(_) => "lesson",
            HomeItem::Round(_) => "round",
            HomeItem::FeaturedLab(entry) | HomeItem::Lab(entry) => entry.profile.name,
            _ => "item",
        }
    }
}

#[derive(Debug, Default)]
pub struct Home {
    pub selected: usize,
    pub scroll: usize,                  // rows scrolled, if not everything fits
    pub open: Option<&'static str>,     // the section that replaces the main list
    pub rules_of: Option<&'static str>, // the protocol whose rules replace the practice menu
    pub has_previous_lab: bool,         // whether a lab was left
    pub filter: Option<TextInput>,
    pub statuses: Vec<LessonStatus>, // in the order of the library
    /// The next lesson, the index of its present task, and the number of its tasks.
    pub next: Option<(&'static LessonCard, usize, usize)>,
    pub(crate) course: CourseProgress,
    pub mastery: MasteryByRule, // results of practice
    pub reviews_due: usize,     // rules to ask again today
    pub needs_animation: bool,  // whether the animated cluster is still missing
    pub playback: Option<Playback>,
    pub repeats_left: usize, // how often the animation still repeats
}

/// Sections other than the chapters.
pub const PRACTICE: &str = "practice";
pub const MORE: &str = "more";
pub const LESSONS: &str = "lessons";
pub const LABS: &str = "labs";
pub const INCIDENTS: &str = "incidents";
pub const ARTICLE: &str = "article";
/// The lesson that leads to `synod judge`.
pub const JUDGE: &str = "judge-a-raft";
/// The short track and the review of model answers.
pub const SHORT: &str = "short";
pub const REVIEW: &str = "revise";
/// The pages of the course: the choice between its parts, and its end.
pub const CHOICE: &str = "choice";
pub const CLOSING: &str = "closing";

/// The section that lists this one, or `None` for the main list.
pub fn parent(section: &str) -> Option<&'static str> {
    match section {
        PRACTICE | MORE | CHOICE | CLOSING => None,
        LESSONS | SHORT | INCIDENTS | LABS | ARTICLE => Some(MORE),
        REVIEW => Some(SHORT),
        _chapter => Some(LESSONS),
    }
}

impl Home {
    /// Builds the home screen from the learner's progress.
    pub fn of(progress: &Progress, today: u64) -> Home {
        let task = |card: &'static LessonCard| {
            let record = progress.lessons.get(&card.id).filter(|record| !record.finished)?;
            let lesson = card.lesson();
            Some((card, lesson.task(record.task.as_deref()?)?, lesson.tasks.len()))
        };
        let course = progress.course();
        let in_course = if let Next::Lesson(card) = course.next() { Some(card) } else { None };
        let next = progress.in_progress().or(in_course).map(|card| task(card).unwrap_or((card, 0, 0)));
        let known = progress.practice();
        let waits = known.waiting(today).count();
        Home {
            statuses: progress.statuses(),
            next,
            course,
            mastery: known,
            reviews_due: waits,
            ..Home::default()
        }
    }

    pub fn is_new(&self) -> bool {
        self.statuses.iter().all(|status| *status == LessonStatus::New)
    }

    pub fn lesson_status(&self, card: &LessonCard) -> LessonStatus {
        let index = library().iter().position(|known| known.id == card.id);
        index.and_then(|index| self.statuses.get(index)).copied().unwrap_or(LessonStatus::New)
    }

    /// How well the learner knows a rule.
    pub fn rule_status(&self, rule: &str) -> LessonStatus {
        match self.mastery.rules.get(rule) {
            Some(mastery) if mastery.is_mastered() => LessonStatus::Finished,
            Some(_) => LessonStatus::Begun,
            None => LessonStatus::New,
        }
    }

    /// The status of each lesson in a section, in order.
    pub fn section_statuses(&self, section: &str) -> Vec<LessonStatus> {
        course::lessons_of(section).map(|card| self.lesson_status(card)).collect()
    }

    /// The page of the course that is shown instead of the list, if any.
    pub fn course_page(&self) -> Option<&'static str> {
        self.open.filter(|name| [CHOICE, CLOSING].contains(name) && self.filter.is_none())
    }

    /// The page of the course that comes next, if any.
    fn next_course_page(&self) -> Option<HomeItem> {
        match self.course.next() {
            Next::Lesson(_) => None,
            Next::Choice => Some(HomeItem::Section(CHOICE)),
            Next::Closing => Some(HomeItem::Section(CLOSING)),
        }
    }

    pub fn items(&self, language: Language) -> Vec<HomeItem> {
        if let Some(filter) = &self.filter {
            return found_items(&filter.text(), language);
        }
        if let Some(protocol) = self.rules_of {
            return all_rules(protocol).map(HomeItem::Rule).collect();
        }

        match self.open {
            None => self.main_items(),
            Some(MORE) => self.more_items(),
            Some(PRACTICE) => practice_items(),
            Some(LESSONS) => course::sections().iter().copied().map(HomeItem::Section).collect(),
            Some(SHORT) => exam_items(),
            Some(INCIDENTS) => outages().map(HomeItem::Incident).collect(),
            Some(LABS) => catalog::PROTOCOLS.iter().map(HomeItem::Lab).collect(),
            Some(ARTICLE) => statements().iter().map(HomeItem::Statement).collect(),
            Some(REVIEW) => tracks::answers().iter().map(|answer| HomeItem::Answer(answer.card)).collect(),
            Some(CHOICE) => course::choices().map(HomeItem::Part).collect(),
            Some(CLOSING) => {
                featured_labs().chain([HomeItem::Section(PRACTICE), HomeItem::Optional]).collect()
            }
            Some(chapter) => course::lessons_of(chapter).map(HomeItem::Lesson).collect(),
        }
    }

    /// At most seven items.
    fn main_items(&self) -> Vec<HomeItem> {
        let mut items = Vec::new();
        if self.has_previous_lab {
            items.push(HomeItem::PreviousLab);
        }
        let lesson = self.next.map(|(card, ..)| HomeItem::Continue(card));
        items.extend(lesson.or_else(|| self.next_course_page()));
        items.extend(featured_labs());
        items.extend([HomeItem::BreakRule, HomeItem::Section(PRACTICE), HomeItem::Section(MORE)]);
        items
    }

    fn more_items(&self) -> Vec<HomeItem> {
        let mut items: Vec<HomeItem> = [LESSONS, SHORT, INCIDENTS, LABS].map(HomeItem::Section).into();
        items.extend([HomeItem::Test, HomeItem::Section(ARTICLE), HomeItem::Judge]);
        // A web page has no command line.
        if cfg!(feature = "terminal") {
            items.push(HomeItem::Write);
        }
        // An unfinished lesson has taken this page's place in the main list.
        if self.next.is_some() {
            items.extend(self.next_course_page());
        }
        items
    }
}

fn featured_labs() -> impl Iterator<Item = HomeItem> {
    FEATURED_LABS.into_iter().filter_map(|name| catalog::protocol(name).ok()).map(HomeItem::FeaturedLab)
}

/// The track that prepares for an exam, and the review of its answers.
fn exam_items() -> Vec<HomeItem> {
    let steps = tracks::short().map(|step| match step {
        TrackStep::Lesson(card) => HomeItem::Lesson(card),
        TrackStep::Practice(protocol) => HomeItem::Round(protocol),
    });
    steps.chain([HomeItem::Section(REVIEW)]).collect()
}

fn outages() -> impl Iterator<Item = &'static str> {
    tracks::outages().map(|outage| outage.name.as_str())
}

/// The results of a search.
fn found_items(query: &str, language: Language) -> Vec<HomeItem> {
    let catalog = language.catalog();
    let has = library::has(query, language);
    let title = |part: &str, name: &str| format!("{name} {}", catalog.get(&format!("{part}.{name}")));
    let matches_query = |entry: &&ProtocolEntry| {
        has(&format!("{} {}", catalog.get("home.labs"), title("protocol", entry.profile.name)))
    };
    let lessons = library::find(query, language).into_iter().map(HomeItem::Lesson);
    let labs = catalog::PROTOCOLS.iter().filter(matches_query).map(HomeItem::Lab);
    let incidents = outages().filter(|name| has(&title("incident", name))).map(HomeItem::Incident);
    let judges = has(&format!("{} {}", catalog.get("home.judge"), catalog.get("home.about-judge")));
    let mut found: Vec<HomeItem> = lessons.chain(labs).chain(incidents).collect();
    // Lessons that teach it come first, then `synod judge`, then the lesson that leads to it.
    let leads_there = |item: &HomeItem| matches!(item, HomeItem::Lesson(card) if card.id == JUDGE);
    let index = found.iter().position(leads_there).unwrap_or(found.len()).min(1);
    if judges {
        found.insert(index, HomeItem::Judge);
    }
    found
}

/// A practice round for each protocol, the games, and the rules of each protocol.
fn practice_items() -> Vec<HomeItem> {
    let mut protocols: Vec<&'static str> = rules("").map(|rule| rule.protocol).collect();
    protocols.dedup();
    let rounds = protocols.iter().copied().map(HomeItem::Round);
    let rules = protocols.iter().copied().map(HomeItem::Rules);
    rounds.chain([HomeItem::NightShift, HomeItem::Saboteur]).chain(rules).collect()
}
