//! The message catalog: looks up entries and fills in their arguments.

use super::Language;
use super::template::{self, Format};
use super::wording::{self, Entry, Source};
use crate::model::labels::{self, ACCOUNT, READ};
use crate::model::rule::EXPECTED;
use crate::model::text::number;
use crate::model::{Datum, Field, Reason, UiText};
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// Arguments with these names are lists joined by `, `, which is replaced by the separator of the language.
const LIST_ARGUMENTS: [&str; 4] = ["names", "right", "sent", "list"];
/// Sections that describe a run. They show commands as diagrams do: `+20` for `balance+=20`.
const RUN_SECTIONS: [&str; 11] = [
    "account.",
    "rule.",
    "result.",
    "bug.",
    "event.",
    "guarantee.",
    "clients.",
    "outlook.",
    "why.",
    "why-not.",
    "pseudocode.",
];
/// Arguments with these names are client commands.
const COMMAND_ARGUMENTS: [&str; 12] = [
    "command", "wish", "value", "decided", "proposed", "entry", "write", "own", "first", "one", "two",
    "other",
];

/// The texts of one language at one level of detail. Each section is parsed when it is first needed.
#[derive(Debug)]
pub struct MessageCatalog {
    /// The language that was asked for, which may be one that falls back to another's catalog.
    pub language: Language,
    sections: BTreeMap<&'static str, Section>,
}

/// A TOML table, which may be spread over several files.
#[derive(Debug, Default)]
struct Section {
    sources: Vec<&'static str>,
    entries: OnceLock<BTreeMap<String, Entry>>,
}

/// The sections of a file, each from its `[name]` to the next.
pub(super) fn split_sections(source: &'static str) -> Vec<(&'static str, &'static str)> {
    let header = |line: &'static str| {
        let name = line.strip_prefix('[')?.trim_end().strip_suffix(']')?;
        name.starts_with(|ch: char| ch.is_ascii_lowercase()).then_some(name)
    };
    let (mut sections, mut end, mut start) = (Vec::new(), source.len(), source.len());
    for line in source.split_inclusive('\n').rev() {
        let line_start = start - line.len();
        if let Some(name) = header(line) {
            sections.push((name, &source[start..end]));
            end = line_start;
        }
        start = line_start;
    }
    sections
}

/// Checks that every section of a catalog file holds only texts, and otherwise says what is wrong.
#[cfg(feature = "terminal")]
pub(crate) fn check_source(source: &'static str) -> Result<(), String> {
    split_sections(source).into_iter().try_for_each(|(name, section)| {
        let parsed = toml::from_str::<BTreeMap<String, Source>>(section);
        parsed.map(drop).map_err(|error| format!("[{name}]: {}", error.message()))
    })
}

impl MessageCatalog {
    /// A catalog of only these entries. For any other key it returns the key with its arguments.
    pub fn bare(source: &'static str) -> MessageCatalog {
        MessageCatalog::new(Language::En, &[source])
    }

    pub(super) fn new(language: Language, sources: &[&'static str]) -> MessageCatalog {
        let mut sections: BTreeMap<_, Section> = BTreeMap::new();
        for (name, source) in sources.iter().copied().flat_map(split_sections) {
            sections.entry(name).or_default().sources.push(source);
        }
        MessageCatalog { language, sections }
    }

    /// The entries of a section.
    fn entries<'a>(&'a self, section: &'a Section) -> &'a BTreeMap<String, Entry> {
        section.entries.get_or_init(|| {
            let parse = |source: &&str| match toml::from_str::<BTreeMap<String, Source>>(source) {
                Ok(entries) => entries,
                Err(error) => panic!("a test parses every catalog: {error}"),
            };
            let detailed = self.language.is_detailed();
            let sources = section.sources.iter().flat_map(parse);
            sources.map(|(name, source)| (name, Entry::new(source, detailed, || self.full_stop()))).collect()
        })
    }

    /// The entry with exactly this key. `multi-paxos` falls back to the entries of `paxos`.
    fn entry(&self, key: &str) -> Option<&Entry> {
        let (section, name) = key.rsplit_once('.')?;
        let find = |section: &str| self.entries(self.sections.get(section)?).get(name);
        find(section)
            .or_else(|| section.split_once(".multi-").and_then(|(head, tail)| find(&[head, tail].join("."))))
    }

    /// The text of the entry, or of the part of a wording, that has exactly this key.
    fn find(&self, key: &str) -> Option<&str> {
        if let Some(entry) = self.entry(key) {
            return Some(&entry.text);
        }
        let (wording, part) = key.rsplit_once('.')?;
        self.entry(wording)?.parts.get(part).map(String::as_str)
    }

    /// The entry with this key, or the key itself. A missing variant such as `name-raft` falls back to `name`.
    pub fn get<'a>(&'a self, key: &'a str) -> &'a str {
        self.nearest(key).unwrap_or(key)
    }

    fn nearest(&self, key: &str) -> Option<&str> {
        let mut shorter = std::iter::successors(Some(key), |key| Some(key.rsplit_once('-')?.0));
        shorter.find_map(|key| self.find(key))
    }

    /// The label of a field, or its name among the facts.
    pub fn field(&self, field: &Field) -> &str {
        self.find(&format!("field.{}", field.word)).unwrap_or(field.name)
    }

    /// Whether there is an entry with exactly this key.
    pub fn has(&self, key: &str) -> bool {
        self.find(key).is_some()
    }

    /// Every key with its entry. The parts of a wording that are not empty at this level of detail follow it.
    pub fn all(&self) -> impl Iterator<Item = (String, &str)> {
        let mut all = Vec::new();
        for (section_name, section) in &self.sections {
            for (name, entry) in self.entries(section) {
                let key = format!("{section_name}.{name}");
                all.push((key.clone(), entry.text.as_str()));

                let parts = entry.parts.iter().filter(|(_, text)| !text.is_empty());
                all.extend(parts.map(|(part, text)| (format!("{key}.{part}"), text.as_str())));
            }
        }
        all.into_iter()
    }

    /// Whether an entry prints this argument as a list.
    pub(crate) fn lists(&self, key: &str, argument: &str) -> bool {
        let mut placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.any(|(name, format)| name == argument && matches!(format, Format::And | Format::Whose))
    }

    /// Whether an entry has a singular and a plural form for this argument.
    pub(crate) fn inflects(&self, key: &str, argument: &str) -> bool {
        let mut placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.any(|(name, format)| name == argument && matches!(format, Format::Plural { .. }))
    }

    /// The sign that ends a sentence.
    pub(crate) fn full_stop(&self) -> &str {
        self.find("list.full-stop").unwrap_or(".")
    }

    /// Joins sentences to a paragraph.
    pub(crate) fn join_sentences(&self, sentences: impl Iterator<Item = String>) -> String {
        wording::join_sentences(sentences, self.full_stop())
    }

    /// Formats a text. The program's fixed words among the arguments are translated; other values are not.
    pub fn format(&self, text: &UiText) -> String {
        self.fill(&text.key, &text.values)
    }

    /// Formats a text, or if `short` is set its short form, which falls back to the text itself.
    pub(crate) fn format_as(&self, text: &UiText, short: bool) -> String {
        let key = short.then(|| [&text.key, "-short"].concat()).filter(|key| self.has(key));
        self.fill(key.as_deref().unwrap_or(&text.key), &text.values)
    }

    /// Formats the entry with this key.
    pub fn fill(&self, key: &str, values: &[(&'static str, Datum)]) -> String {
        match self.nearest(key) {
            Some(entry) => self.fill_entry(key, entry, values),
            None => values.iter().fold(key.into(), |text, (name, value)| format!("{text} {name}={value}")),
        }
    }

    /// Formats what follows the subject of a text, if its entry begins with that argument as a word of its own.
    pub(crate) fn format_after(&self, subject: &str, text: &UiText) -> Option<String> {
        let entry = self.find(&text.key)?.strip_prefix("{{")?;
        let (first, rest) = template::split_at_pair(entry, '}')?;
        let rest = rest.strip_prefix(' ').filter(|rest| !rest.starts_with('的'))?;
        let is_subject = template::placeholder(first).0 == subject;
        is_subject.then(|| self.fill_entry(&text.key, rest, &text.values))
    }

    fn fill_entry(&self, key: &str, mut rest: &str, values: &[(&'static str, Datum)]) -> String {
        let mut text = String::with_capacity(rest.len());
        let describes_run = RUN_SECTIONS.iter().any(|section| key.starts_with(section));
        while let Some((before, after)) = template::split_at_pair(rest, '{') {
            text.push_str(before);
            let (placeholder, after) = template::split_at_pair(after, '}').unwrap_or((after, ""));
            let (name, format) = template::placeholder(placeholder);
            text.push_str(&match (values.iter().find(|(known, _)| *known == name), format) {
                (Some(("kind", Datum::Text(kind))), _) if self.nearest(kind).is_some() => {
                    self.fill(kind, values)
                }
                (Some((_, value)), Format::Plural { one, other }) => {
                    String::from(if is_one(name, value) { one } else { other })
                }
                (Some((_, value)), Format::Whose) => {
                    self.with_conjunction(&format!("{}'s", value.to_string().replace(", ", "'s, ")))
                }
                (Some((_, value)), format @ (Format::And | Format::Value)) => {
                    let phrase = describes_run.then(|| self.phrase(key, (name, value), values)).flatten();
                    phrase.unwrap_or_else(|| match format {
                        Format::And => self.with_conjunction(&value.to_string()),
                        _ => self.value(name, value, describes_run),
                    })
                }
                (Some((_, Datum::Number(total))), Format::Minus(other)) => {
                    match values.iter().find(|(known, _)| *known == other) {
                        Some((_, Datum::Number(part))) => total.saturating_sub(*part).to_string(),
                        _ => placeholder.trim().into(),
                    }
                }
                (None, _) | (_, Format::Minus(_)) => placeholder.trim().into(),
            });
            rest = after;
        }
        text.push_str(rest);
        if describes_run {
            text = text.replace(self.get("word.no-entry"), self.get("word.empty-log"));
            if values.iter().any(|(name, value)| *name == "value" && *value == Datum::Nothing) {
                text = text.replace(self.get("phrase.is-nothing"), self.get("phrase.has-no-value"));
            }
        }
        template::join_chinese(text)
    }

    /// A value as it appears in a sentence.
    fn value(&self, name: &str, value: &Datum, describes_run: bool) -> String {
        match value {
            Datum::Text(key) if describes_run && name == "key" && **key == *ACCOUNT => {
                self.get("word.the-balance").into()
            }
            Datum::Text(command) if describes_run && COMMAND_ARGUMENTS.contains(&name) => {
                self.command(command)
            }
            _ if is_list(name, value) => value.to_string().replace(", ", &self.comma()),
            // The names of sources are the same in every language.
            Datum::Text(sources) if name == "sources" => {
                sources.replace("a published tutorial", self.get("word.chinese-article"))
            }
            Datum::Word(word) if name == "field" => {
                self.find(&format!("field.{word}")).unwrap_or(word).into()
            }
            Datum::Word(word) => self.find(&format!("word.{word}")).unwrap_or_else(|| self.get(word)).into(),
            _ => value.to_string(),
        }
    }

    /// Turns `n1, n2, n4` into `n1, n2 and n4`.
    pub(super) fn with_conjunction(&self, list: &str) -> String {
        let Some((others, last)) = list.rsplit_once(", ") else { return list.into() };
        let others = others.replace(", ", &self.comma());
        self.fill("list.and", &[("one", others.into()), ("other", String::from(last).into())])
    }

    /// A client command in its short form, after the term of its entry, if it has one.
    pub(super) fn command(&self, text: &str) -> String {
        let entry = text.split_once(':').filter(|(term, _)| number(term).is_some());
        if let Some((term, command)) = entry {
            return format!("{term}:{}", self.command(command));
        }
        match text.strip_prefix(READ) {
            Some(ACCOUNT) => format!("{}?", self.get("word.balance")),
            Some(key) => format!("{key}?"),
            None => self.format(&labels::configuration(text).unwrap_or_else(|| labels::change(text))),
        }
    }

    /// The separator of a list.
    pub fn comma(&self) -> String {
        self.fill("list.two", &[("one", "".into()), ("other", "".into())])
    }

    /// The sentence that explains why a node of this protocol acted as it did.
    pub fn reason(&self, protocol: &str, reason: &Reason) -> String {
        let text = self.format(&reason.text(protocol));
        if reason.says != EXPECTED {
            return text;
        }
        self.expected(protocol, text)
    }

    /// Says that a correct node of this protocol would have acted as a text describes.
    pub(crate) fn expected(&self, protocol: &str, text: String) -> String {
        self.fill(&format!("event.expected-{protocol}"), &[("said", text.into())])
    }
}

fn is_list(name: &str, value: &Datum) -> bool {
    LIST_ARGUMENTS.contains(&name)
        || matches!(
            value,
            Datum::Nodes(_) | Datum::Servers(_) | Datum::PerNode(_) | Datum::Slots(_) | Datum::Store(_)
        )
}

/// Whether a value takes the singular: the number 1, or a list or range of one item.
fn is_one(name: &str, value: &Datum) -> bool {
    match value {
        // A range of one index is that index.
        Datum::Number(count) => *count == 1 || name == "range",
        Datum::Text(text) if LIST_ARGUMENTS.contains(&name) => !text.contains(", "),
        Datum::Text(text) => &**text == "1",
        Datum::Node(_) => true,
        _ => value.length() == 1,
    }
}
