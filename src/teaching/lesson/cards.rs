//! The files of the built-in lessons, and a card for each that is quick to load.
//!
//! Parsing every lesson at the start would be too slow. A card therefore parses only the lines before the file's first
//! table. It parses a few more tables, such as the title, when a list first asks for them.

use super::format::{CHAPTERS, Lesson, Level};
use super::read::read_as;
use crate::i18n::Language;
use crate::model::RunFormat;
use crate::util::source_files::is_source;
use include_dir::{Dir, include_dir};
use serde::Deserialize;
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, OnceLock};

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/lessons");

/// The tables of a lesson file that a card reads.
const SUMMARY_TABLES: [&str; 6] = ["title", "objective", "rule", "topic", "cluster", "goal"];

/// The metadata of a lesson, for lists. Much quicker to load than the lesson itself.
#[derive(Debug, Deserialize)]
pub struct LessonCard {
    /// The id of the lesson.
    pub id: String,
    /// One of [`CHAPTERS`].
    pub chapter: &'static str,
    /// What the lesson demands of the learner.
    pub level: Level,
    /// The estimated duration in minutes.
    pub minutes: u32,
    /// The ids of the prerequisite lessons.
    #[serde(default)]
    pub requires: Vec<String>,
    /// The sort key within the chapter.
    order: u32,
    /// The codes of the lesson's languages.
    pub(super) languages: Vec<String>,
    /// The argument of `synod learn`, if that is not its id.
    #[serde(skip)]
    pub command_line_name: Option<String>,
    /// The contents of the lesson file.
    #[serde(skip)]
    pub(super) file: &'static [u8],
    /// The [`SUMMARY_TABLES`] of the file, once they have been parsed.
    #[serde(skip)]
    summary: OnceLock<toml::Table>,
    /// The whole lesson, once it has been parsed. It never changes, so a card remains safe to use after a panic.
    #[serde(skip)]
    lesson: OnceLock<AssertUnwindSafe<Arc<Lesson>>>,
}

impl LessonCard {
    /// The title in this language, or in the lesson's first language.
    pub fn title(&self, language: Language) -> &str {
        self.text("title", language)
    }

    /// The subject of the lesson, as a standard technical term.
    pub(crate) fn topic(&self, language: Language) -> &str {
        self.text("topic", language)
    }

    /// Its title and its topic.
    pub(crate) fn heading(&self, language: Language) -> String {
        match (self.title(language), self.topic(language)) {
            (title, "") => title.into(),
            (title, topic) => format!("{title} · {topic}"),
        }
    }

    /// The learning objective in this language, or in the lesson's first language.
    pub fn objective(&self, language: Language) -> &str {
        self.text("objective", language)
    }

    /// The rule with which the lesson ends. That of a built-in lesson has no markup.
    pub(crate) fn takeaway_rule(&self, language: Language) -> &str {
        self.text("rule", language)
    }

    /// Whether the learner must identify a secret injected bug, which the objective would reveal.
    pub(crate) fn has_secret_bug(&self) -> bool {
        self.summary_field("cluster", "secret").and_then(toml::Value::as_bool).unwrap_or(false)
    }

    /// Whether the learner looks for a short solution to the goal.
    pub(crate) fn scores_by_event_count(&self) -> bool {
        self.summary_field("goal", "golf").and_then(toml::Value::as_bool).unwrap_or(false)
    }

    /// The number of events in the best known solution to the goal, if there is one.
    pub fn par_events(&self) -> Option<u64> {
        let par = self.summary_field("goal", "par")?.as_integer()?;
        par.try_into().ok()
    }

    /// A text in this language, or in the lesson's first language.
    fn text(&self, name: &str, language: Language) -> &str {
        let fallbacks = self.languages.iter().map(String::as_str);
        for code in std::iter::once(language.code()).chain(fallbacks) {
            if let Some(toml::Value::String(text)) = self.summary_field(name, code) {
                return text.trim();
            }
        }
        ""
    }

    fn summary_field(&self, table: &str, key: &str) -> Option<&toml::Value> {
        self.summary().get(table)?.get(key)
    }

    fn summary(&self) -> &toml::Table {
        self.summary.get_or_init(|| self.parse_summary())
    }

    fn parse_summary(&self) -> toml::Table {
        let text = std::str::from_utf8(self.file).unwrap_or_default();
        let mut summary = toml::Table::new();
        for name in SUMMARY_TABLES {
            if let Some(table) = parse_table(text, name) {
                summary.insert(name.into(), table);
            }
        }
        summary
    }

    /// The lines of each `[[task]]` that stand before the first of its own tables.
    fn task_heads(&self) -> impl Iterator<Item = &'static str> {
        let tasks = std::str::from_utf8(self.file).unwrap_or_default().split("\n[[task]]\n").skip(1);
        tasks.filter_map(|task| task.split("\n[").next())
    }

    /// The ids of a built-in lesson's tasks in order, including the goal.
    pub(crate) fn task_ids(&self) -> Vec<&'static str> {
        let mut ids: Vec<_> = self.task_heads().filter_map(|head| string_field(head, "id")).collect();
        if self.summary().contains_key("goal") {
            ids.push("goal");
        }
        ids
    }

    fn heads_of_kind(&self, kind: &'static str) -> impl Iterator<Item = &'static str> {
        self.task_heads().filter(move |head| string_field(head, "kind") == Some(kind))
    }

    /// The ids of a built-in lesson's questions, in order.
    pub(crate) fn question_ids(&self) -> impl Iterator<Item = &'static str> {
        self.heads_of_kind("predict").filter_map(|head| string_field(head, "id"))
    }

    /// Whether this question of a built-in lesson comes before its rule is taught.
    pub(crate) fn is_unscored_guess(&self, id: &str) -> bool {
        let head = self.task_heads().find(|head| string_field(head, "id") == Some(id));
        head.is_some_and(|head| head.lines().any(|line| line == "guess = true"))
    }

    /// The ids of a built-in lesson's missions, in order.
    pub(crate) fn mission_ids(&self) -> impl Iterator<Item = &'static str> {
        self.heads_of_kind("mission").filter_map(|head| string_field(head, "id"))
    }

    /// Whether this mission of a built-in lesson has two endings.
    pub(crate) fn has_two_endings(&self, id: &str) -> bool {
        let head = self.task_heads().find(|head| string_field(head, "id") == Some(id));
        head.is_some_and(|head| head.lines().any(|line| line == "any_order = true"))
    }

    /// The keys of each mission that stand before the first of its own tables.
    #[cfg(feature = "screen")]
    pub(crate) fn mission_top_level_keys(&self) -> impl Iterator<Item = toml::Table> {
        self.heads_of_kind("mission").filter_map(|head| head.parse().ok())
    }

    /// The whole lesson, which is parsed on the first call. Panics if the file is invalid.
    pub fn lesson(&self) -> Arc<Lesson> {
        Arc::clone(self.lesson.get_or_init(|| AssertUnwindSafe(self.parse_lesson())))
    }

    fn parse_lesson(&self) -> Arc<Lesson> {
        // Built-in lessons are written for the newest format, so no other needs to be tried.
        match read_as(self.file, RunFormat::CURRENT) {
            (Some(lesson), problems) if problems.is_empty() => Arc::new(lesson),
            (_, problems) => panic!("a test reads every lesson; {}: {problems:?}", self.id),
        }
    }

    /// Parses the lines before the first table. The program does so for all lessons at the start, so it has to be fast.
    pub(super) fn read(file: &'static [u8]) -> Option<LessonCard> {
        let card: LessonCard = toml::from_str(head(file)?).ok()?;
        Some(LessonCard { file, ..card })
    }
}

/// The value in the first line of the form `key = "value"`.
fn string_field<'t>(lines: &'t str, key: &str) -> Option<&'t str> {
    lines.lines().find_map(|line| line.strip_prefix(key)?.strip_circumfix(" = \"", '"'))
}

/// One table of a lesson file. If possible, only its own lines are parsed.
fn parse_table(text: &str, name: &str) -> Option<toml::Value> {
    if let Some((_, rest)) = text.split_once(&format!("\n[{name}]\n")) {
        let lines = rest.split("\n[").next()?;
        return Some(lines.parse::<toml::Table>().ok()?.into());
    }

    // It may be written in another way, such as `title.en = "…"`.
    if !text.contains(&format!("\n{name}")) {
        return None;
    }
    text.parse::<toml::Table>().ok()?.remove(name)
}

/// The lines of a lesson file before its first table.
pub(super) fn head(file: &[u8]) -> Option<&str> {
    let end = file.windows(2).position(|pair| pair == b"\n[")?;
    std::str::from_utf8(&file[..end]).ok()
}

/// The built-in lessons, sorted by chapter and by order within it.
pub fn library() -> &'static [LessonCard] {
    static CARDS: OnceLock<Vec<LessonCard>> = OnceLock::new();
    CARDS.get_or_init(|| {
        let mut cards: Vec<LessonCard> =
            files().into_iter().filter_map(|(_, file)| LessonCard::read(file)).collect();
        cards.sort_by_key(|card| (chapter_index(card.chapter), card.order));
        cards
    })
}

/// The position of a chapter in the curriculum.
pub(super) fn chapter_index(name: &str) -> Option<usize> {
    CHAPTERS.iter().position(|chapter| *chapter == name)
}

/// The card of the built-in lesson with this id.
pub(crate) fn card(id: &str) -> Option<&'static LessonCard> {
    library().iter().find(|card| card.id == id)
}

/// The path and contents of every built-in lesson file.
pub fn files() -> Vec<(&'static str, &'static [u8])> {
    let files = FILES.dirs().flat_map(Dir::files);
    let files = files.filter(|file| is_source(file.path(), "toml"));
    files.map(|file| (file.path().to_str().unwrap_or_default(), file.contents())).collect()
}
