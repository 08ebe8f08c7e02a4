//! Converts a commented script to a lesson: the comments become its text, and `expect` commands prove them.
//!
//! ```text
//! # Source: https://example.org (2020)
//! cluster raft nodes=3 seed=1
//!
//! # A sentence.                      (an empty line turns the page)
//! #zh 同一句话。
//! fire n1 election                   (what it describes)
//! expect n1.role == 'candidate'      (what proves it)
//!
//! # ? A question.
//! # + The right answer: what is expected below.
//! # - A wrong one.
//! # > Why it is wrong.
//!
//! # * An item of a list.
//! # **A heading:** begins a paragraph.
//! ```
//!
//! `#twin cluster …` adds a second run to a page, `#expect …` proves something about it, and `#show …` sets what the
//! diagrams show. `#page KEY = VALUE` gives a page any key of a task. For `synod play` these are comments.
//!
//! The script is collected into drafts that have the structure of a lesson file. They are written as TOML, which is
//! then read like any other lesson. Each page becomes a *task*, and each sentence with its commands a *beat*. The
//! `expect` commands of a beat become a *claim*, an expression that the lesson checker proves.

use super::file::StableNames;
use super::format::Lesson;
use super::{template, tracks};
use crate::i18n::{Language, MessageCatalog};
use crate::session::{Session, incidents};
use crate::util::text::join;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A text by language code.
type Translations = BTreeMap<&'static str, String>;

/// The common fields of all these lessons.
const HEADER: &str = "schema = 2\nchapter = \"work\"\norder = 1\nlevel = \"medium\"\nminutes = 2\n";

/// The id of the one claim of a beat.
const CLAIM_ID: &str = "so";

/// The lesson file without its common header and its cluster table.
#[derive(Serialize)]
struct DraftLesson<'a> {
    id: &'a str,
    languages: Vec<&'a str>,
    title: Translations,
    objective: Translations,
    rule: Option<Translations>,
    source: Vec<BTreeMap<&'a str, String>>,
    task: Vec<DraftTask<'a>>,
}

/// A task under construction: the lines between two empty lines.
#[derive(Default, Serialize)]
struct DraftTask<'a> {
    id: String,
    kind: &'a str,
    twin: Option<&'a str>,
    /// The question, or the introduction of a task to read.
    text: Translations,
    #[serde(rename = "so")]
    conclusion: Translations,
    #[serde(rename = "beat")]
    beats: Vec<DraftBeat<'a>>,
    #[serde(rename = "option")]
    answers: Vec<DraftAnswer>,
    /// The keys of its `#page` directives.
    #[serde(flatten)]
    settings: toml::Table,
}

/// A beat under construction: a sentence with its commands and claims.
#[derive(Default, Serialize)]
struct DraftBeat<'a> {
    #[serde(rename = "do")]
    commands: Vec<&'a str>,
    #[serde(rename = "say")]
    sentence: Translations,
    claims: BTreeMap<&'a str, String>,
    /// The expressions of its `expect` commands, which become its claim.
    #[serde(skip)]
    expectations: Vec<&'a str>,
}

/// An answer to a question, under construction.
#[derive(Default, Serialize)]
struct DraftAnswer {
    id: String,
    holds: String,
    text: Translations,
    why: Translations,
    #[serde(skip)]
    is_right: bool,
}

/// The lesson made from the built-in incident with this name, if there is one.
pub fn incident_lesson(name: &str) -> Option<Arc<Lesson>> {
    read(name).map(Arc::new)
}

/// Gives the answers of a built-in incident the order of the screen. Scripts for `--plain` rely on the written one.
pub(crate) fn with_screen_answer_order(lesson: Arc<Lesson>) -> Arc<Lesson> {
    if lesson.file.released_names.get().is_some()
        && let Some(outage) = tracks::outage(lesson.id.get_ref())
        && !outage.answer_order.is_empty()
        && let Some(mut reordered) = read(&outage.name)
    {
        for task in &mut reordered.tasks {
            task.options
                .sort_by_key(|option| outage.answer_order.iter().position(|id| id == option.id.get_ref()));
        }
        return Arc::new(reordered);
    }
    lesson
}

fn read(name: &str) -> Option<Lesson> {
    let text = lesson_toml(name, incidents::script(name)?);
    let lesson = Lesson::parse(text.as_bytes())
        .unwrap_or_else(|problems| panic!("a test reads every incident; {name}: {problems:?}\n{text}"));

    // Up to version 0.9, the preface and the last paragraph had pages of their own.
    let count = lesson.tasks.len();
    let merged_tasks = vec![("preface".into(), 0), (page_ids().nth(count)?, count - 1)];
    let record_name = format!("{name}/{}", tracks::outage(name)?.record_suffix);
    lesson.file.released_names.get_or_init(|| StableNames { record_name, merged_tasks });
    Some(lesson)
}

fn page_ids() -> impl Iterator<Item = String> {
    ('a'..).map(|suffix| format!("page-{suffix}"))
}

/// Whether a comment is only for the lesson: a translation, or a `#twin`, `#expect`, `#show` or `#page` directive.
pub fn is_lesson_directive(comment: &str) -> bool {
    let first_word = comment.split(' ').next().unwrap_or_default();
    let Some(tag) = first_word.strip_prefix('#') else { return false };

    let is_translation = Language::all().any(|language| language != Language::En && language.code() == tag);
    is_translation || ["twin", "expect", "show", "page"].contains(&tag)
}

/// The TOML text of the lesson made from an incident's script.
pub fn lesson_toml(name: &str, script: &str) -> String {
    let mut script = ParsedScript::parse(script);
    let start = script.take_start_commands();
    script.finish_pages();
    let outage = tracks::outage(name);
    if let Some((outage, first_page)) = outage.zip(script.pages.first_mut()) {
        first_page.begin_with(translate(|catalog| outage.preface(catalog)));
    }

    let lesson = DraftLesson {
        id: name,
        languages: Language::codes().collect(),
        title: translate(|catalog| catalog.get(&format!("incident.{name}")).into()),
        objective: translate(|catalog| catalog.get("home.incident").into()),
        rule: outage.map(|_| translate(|catalog| catalog.get(&format!("outage.rule-{name}")).into())),
        source: script.sources,
        task: script.pages,
    };
    let body = toml::to_string(&lesson).expect("texts can be written");

    let (run, _) = Session::from_script(script.cluster).expect("a test plays every incident");
    let cluster = template::cluster_table(run.setup(), &start);
    format!("{HEADER}{body}\n{cluster}focused = true\nshow = {}\n", template::toml_array(&script.show))
}

/// A text in every language.
fn translate(text: impl Fn(&MessageCatalog) -> String) -> Translations {
    Language::all().map(|language| (language.code(), text(language.catalog()))).collect()
}

/// The lines of a script, sorted by what they become in the lesson.
#[derive(Default)]
struct ParsedScript<'a> {
    cluster: &'a str,
    /// The names in the `#show` directive.
    show: Vec<&'a str>,
    sources: Vec<BTreeMap<&'a str, String>>,
    pages: Vec<DraftTask<'a>>,
}

impl<'a> ParsedScript<'a> {
    fn parse(text: &'a str) -> ParsedScript<'a> {
        let mut script = ParsedScript { pages: vec![DraftTask::default()], ..ParsedScript::default() };
        for line in text.lines().map(str::trim) {
            if let Some(reference) = line.strip_prefix("# Source: ") {
                let id = format!("s{}", script.sources.len());
                script.sources.push(BTreeMap::from([("id", id), ("ref", reference.into())]));
            } else if line.starts_with("cluster") {
                script.cluster = line;
            } else if let Some(names) = line.strip_prefix("#show ") {
                script.show = names.split_whitespace().collect();
            } else if line.is_empty() {
                script.pages.push(DraftTask::default());
            } else if let Some(page) = script.pages.last_mut() {
                page.add_line(line);
            }
        }
        script
    }

    /// Removes the commands before the first sentence, which set up the cluster.
    fn take_start_commands(&mut self) -> Vec<&'a str> {
        match self.pages.first_mut() {
            Some(page) if page.beats.first().is_some_and(|beat| beat.sentence.is_empty()) => {
                page.beats.remove(0).commands
            }
            _ => Vec::new(),
        }
    }

    /// Drops the empty pages, finishes the others, and cites all sources on the last.
    fn finish_pages(&mut self) {
        self.pages.retain(|page| !page.beats.is_empty() || !page.text.is_empty());
        for (page, id) in self.pages.iter_mut().zip(page_ids()) {
            page.finish(id);
        }

        let Some(last) = self.pages.last_mut() else { return };
        let citations: String = (0..self.sources.len()).map(|index| format!("[[src:s{index}]]")).collect();
        let closing_text = if last.conclusion.is_empty() { &mut last.text } else { &mut last.conclusion };
        for translation in closing_text.values_mut() {
            translation.push_str(&citations);
        }
    }
}

impl<'a> DraftTask<'a> {
    /// Adds a command, a line of text or a directive.
    fn add_line(&mut self, line: &'a str) {
        let Some(comment) = line.strip_prefix('#') else {
            match line.split_once(' ') {
                Some(("expect", expectation)) => self.current_beat().expectations.push(expectation),
                Some(("show", _)) => {}
                _ => self.current_beat().commands.push(line),
            }
            return;
        };

        // The word after `#` is a language or a directive. English text has none.
        let (word, text) = comment.split_once(' ').unwrap_or((comment, ""));
        let code = if word.is_empty() { Language::En.code() } else { word };
        match Language::all().find(|language| language.code() == code) {
            Some(language) => self.add_text(language, text.trim()),
            None if word == "twin" => self.twin = Some(text),
            None if word == "page" => self.add_setting(text),
            // The remaining directive is `#expect`.
            None => self.current_beat().expectations.push(text),
        }
    }

    /// A line that is not TOML becomes an unknown key, which is reported when the lesson is read.
    fn add_setting(&mut self, line: &str) {
        match line.parse::<toml::Table>() {
            Ok(table) => self.settings.extend(table),
            Err(_) => self.settings.extend([(line.into(), true.into())]),
        }
    }

    /// The last beat, which is created if there is none yet.
    fn current_beat(&mut self) -> &mut DraftBeat<'a> {
        if self.beats.is_empty() {
            self.beats.push(DraftBeat::default());
        }
        let last = self.beats.len() - 1;
        &mut self.beats[last]
    }

    /// Adds a line of text to the question, an answer or a sentence, depending on the sign that it begins with.
    fn add_text(&mut self, language: Language, line: &str) {
        let (sign, after_sign) = line.split_at_checked(2).unwrap_or(("", line));

        // The English line starts an answer, and its translations follow.
        if matches!(sign, "+ " | "- ") && language == Language::En {
            self.answers.push(DraftAnswer { is_right: sign == "+ ", ..DraftAnswer::default() });
        }

        match (sign, self.answers.last_mut()) {
            ("? ", _) => append_line(&mut self.text, language, after_sign),
            ("+ " | "- ", Some(answer)) => append_line(&mut answer.text, language, after_sign),
            ("> ", Some(answer)) => append_line(&mut answer.why, language, after_sign),
            _ => {
                // A sentence comes before its commands, so text after a command starts the next beat.
                if self.beats.last().is_some_and(|beat| !beat.is_only_text()) {
                    self.beats.push(DraftBeat::default());
                }
                append_line(&mut self.current_beat().sentence, language, line);
            }
        }
    }

    /// Puts a paragraph before the first text of a finished page.
    fn begin_with(&mut self, paragraph: Translations) {
        let first_text = match self.beats.first_mut() {
            Some(beat) if self.text.is_empty() => &mut beat.sentence,
            _ => &mut self.text,
        };
        for (code, opening) in paragraph {
            first_text.entry(code).or_default().insert_str(0, &format!("{opening}\n\n"));
        }
    }

    /// Ends the page. Sentences without commands become its introduction or conclusion.
    fn finish(&mut self, id: String) {
        self.id = id;
        self.kind = if self.text.is_empty() { "read" } else { "predict" };
        if self.kind == "read" && self.beats.first().is_some_and(DraftBeat::is_only_text) {
            self.text = self.beats.remove(0).sentence;
        }
        if let Some(closing) = self.beats.pop_if(|beat| beat.is_only_text()) {
            self.conclusion = closing.sentence;
        }

        // The expectations of a beat prove its whole sentence.
        for beat in self.beats.iter_mut().filter(|beat| !beat.expectations.is_empty()) {
            beat.claims.insert(CLAIM_ID, conjunction(&beat.expectations));
            for text in beat.sentence.values_mut() {
                *text = format!("[[{CLAIM_ID}|{text}]]");
            }
        }

        // The expectations of the last beat decide which answer is right.
        let expected = self.beats.last().map_or_default(|beat| conjunction(&beat.expectations));
        for (answer, suffix) in self.answers.iter_mut().zip('a'..) {
            answer.id = suffix.into();
            answer.holds = if answer.is_right { expected.clone() } else { format!("not ({expected})") };
        }
    }
}

impl DraftBeat<'_> {
    /// Whether it has neither commands nor expectations.
    fn is_only_text(&self) -> bool {
        self.commands.is_empty() && self.expectations.is_empty()
    }
}

/// Appends a line to a text. Lines are joined with a space, except in Chinese. A list item starts a new line, and a
/// bold heading a paragraph.
fn append_line(translations: &mut Translations, language: Language, line: &str) {
    let Some(text) = translations.get_mut(language.code()) else {
        translations.insert(language.code(), line.into());
        return;
    };

    if line.starts_with("* ") {
        text.push('\n');
    } else if line.starts_with("**") {
        text.push_str("\n\n");
    } else if language != Language::Zh {
        text.push(' ');
    }
    text.push_str(line);
}

/// The expression that holds if all of these do.
fn conjunction(expectations: &[&str]) -> String {
    join(expectations.iter().map(|expectation| format!("({expectation})")), " and ")
}
