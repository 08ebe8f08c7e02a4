//! The message catalog: finds the entry for a key. [`fill`](super::fill) puts the arguments into it.
//!
//! A key is the name of a section, a dot, and the name of an entry. A run of the program needs few of the sections, so
//! the files are only split at their headers at the start, and each section is parsed when it is first used.
//!
//! An entry is a single text or a *wording*: a group of named texts about one thing, such as the `outcome` and the
//! `cause` of a rule. The key of such a part is that of its wording, a dot, and the name of the part.

use super::template::{self, Format};
use super::wording::{self, Entry, Source};
use super::{Adjustment, Language, touch};
use crate::model::{Field, NodeNames};
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// The texts of one language at one level of detail. Each section is parsed when it is first needed. A clone shares
/// the texts.
#[derive(Clone, Debug)]
pub struct MessageCatalog {
    /// The language that was asked for, which may be one that falls back to another's catalog.
    pub language: Language,
    /// What it calls the nodes among the arguments of a text.
    names: NodeNames,
    texts: Arc<Texts>,
}

/// What the catalogs of a language share, whatever they call the nodes.
#[derive(Debug)]
struct Texts {
    sections: FxHashMap<&'static str, Section>,
    /// The separator of a list, which a frame needs many times.
    comma: OnceLock<String>,
}

/// A TOML table, which may be spread over several files.
#[derive(Debug, Default)]
struct Section {
    /// The text below the section's header in each file.
    sources: Vec<&'static str>,
    entries: OnceLock<FxHashMap<String, Entry>>,
}

/// The name and the body of each section of a file, the last section first.
pub(super) fn split_sections(source: &'static str) -> Vec<(&'static str, &'static str)> {
    let mut sections = Vec::new();

    // Going backward, the end of a section is already known when its header is reached.
    let mut section_end = source.len();
    let bracket_lines = memchr::memrchr_iter(b'[', source.as_bytes())
        .filter(|&start| start == 0 || source.as_bytes()[start - 1] == b'\n');

    for line_start in bracket_lines {
        let line = source[line_start..].split_inclusive('\n').next().unwrap_or_default();
        if let Some(name) = section_name(line) {
            sections.push((name, &source[line_start + line.len()..section_end]));
            section_end = line_start;
        }
    }
    sections
}

/// The name in a header such as `[error]`, if the line is one.
fn section_name(line: &str) -> Option<&str> {
    let name = line.strip_prefix('[')?.trim_end().strip_suffix(']')?;
    if name.starts_with(|ch: char| ch.is_ascii_lowercase()) { Some(name) } else { None }
}

fn parse_section(body: &str) -> Result<BTreeMap<String, Source>, toml::de::Error> {
    toml::from_str(body)
}

/// Checks that every section of a catalog file holds only texts, and otherwise says what is wrong.
#[cfg(feature = "terminal")]
pub(crate) fn check_source(source: &'static str) -> Result<(), String> {
    for (name, body) in split_sections(source) {
        parse_section(body).map_err(|error| format!("[{name}]: {}", error.message()))?;
    }
    Ok(())
}

impl MessageCatalog {
    /// A catalog of only these entries. For any other key it returns the key with its arguments.
    pub fn from_entries(source: &'static str) -> MessageCatalog {
        MessageCatalog::new(Language::En, &[source])
    }

    /// Creates a catalog from the contents of its files.
    pub(super) fn new(language: Language, sources: &[&'static str]) -> MessageCatalog {
        let mut sections: FxHashMap<_, Section> = FxHashMap::default();
        for (name, body) in sources.iter().copied().flat_map(split_sections) {
            sections.entry(name).or_default().sources.push(body);
        }
        let texts = Arc::new(Texts { sections, comma: OnceLock::new() });
        MessageCatalog { language, names: NodeNames::default(), texts }
    }

    /// The same texts, for a run whose nodes have these names.
    #[must_use]
    pub fn with_names(&self, names: &NodeNames) -> MessageCatalog {
        MessageCatalog { language: self.language, names: names.clone(), texts: Arc::clone(&self.texts) }
    }

    /// The texts at the default level of detail, with the same names.
    pub(crate) fn without_detail(&self) -> MessageCatalog {
        self.language.with_detail(false).catalog().with_names(&self.names)
    }

    /// What it calls the nodes.
    pub fn names(&self) -> &NodeNames {
        &self.names
    }

    /// The entries of a section, which is parsed on the first call.
    fn entries<'a>(&'a self, section: &'a Section) -> &'a FxHashMap<String, Entry> {
        section.entries.get_or_init(|| self.parse_entries(section))
    }

    fn parse_entries(&self, section: &Section) -> FxHashMap<String, Entry> {
        let mut entries = FxHashMap::default();
        for body in &section.sources {
            for (name, source) in parse_section(body).expect("a test parses every catalog") {
                let entry = match source {
                    Source::Text(text) => Entry::single(&text, self.language),
                    // Only a wording may look up the full stop. That is itself a single text, and asking for it while its
                    // own section is being parsed would never return.
                    Source::Parts(parts) => Entry::wording(parts, self.language, self.full_stop()),
                };
                entries.insert(name, entry);
            }
        }
        if self.language.is_touch() { touch::reworded(entries, self).collect() } else { entries }
    }

    /// The entry with exactly this key. A section such as `message.multi-paxos` falls back to `message.paxos`.
    fn entry(&self, key: &str) -> Option<&Entry> {
        let (section, name) = key.rsplit_once('.')?;
        if let Some(entry) = self.entry_in(section, name) {
            return Some(entry);
        }

        let (prefix, protocol) = section.rsplit_once('.')?;
        let base_protocol = protocol.strip_prefix("multi-")?;
        self.entry_in(&[prefix, base_protocol].join("."), name)
    }

    fn entry_in(&self, section: &str, name: &str) -> Option<&Entry> {
        self.entries(self.texts.sections.get(section)?).get(name)
    }

    /// The text of the entry, or of the part of a wording, that has exactly this key.
    pub(super) fn find(&self, key: &str) -> Option<&str> {
        if let Some(entry) = self.entry(key) {
            return Some(&entry.text);
        }
        let (wording, part) = key.rsplit_once('.')?;
        self.entry(wording)?.parts.get(part).map(String::as_str)
    }

    /// Like [`Self::find`], but removes one suffix after another from a key that is missing.
    pub(super) fn find_with_fallback(&self, mut key: &str) -> Option<&str> {
        loop {
            if let Some(text) = self.find(key) {
                return Some(text);
            }
            let (shorter, _suffix) = key.rsplit_once('-')?;
            key = shorter;
        }
    }

    /// The entry with this key, or the key itself. A missing variant such as `name-raft` falls back to `name`.
    pub fn get<'a>(&'a self, key: &'a str) -> &'a str {
        self.find_with_fallback(key).unwrap_or(key)
    }

    /// The label of a field, or its name among the facts.
    pub fn field(&self, field: &Field) -> &str {
        self.find(&format!("field.{}", field.why_name)).unwrap_or(field.name)
    }

    /// Whether there is an entry with exactly this key.
    pub fn has(&self, key: &str) -> bool {
        self.find(key).is_some()
    }

    /// Every key with its entry, in alphabetical order. The parts of a wording that are not empty at this level of
    /// detail follow it.
    pub fn all(&self) -> impl Iterator<Item = (String, &str)> {
        let mut texts = Vec::new();
        for (section_name, section) in BTreeMap::from_iter(&self.texts.sections) {
            for (name, entry) in BTreeMap::from_iter(self.entries(section)) {
                let key = format!("{section_name}.{name}");
                texts.push((key.clone(), entry.text.as_str()));

                let parts = entry.parts.iter().filter(|(_, text)| !text.is_empty());
                texts.extend(parts.map(|(part, text)| (format!("{key}.{part}"), text.as_str())));
            }
        }
        texts.into_iter()
    }

    /// Whether a key names a part of a wording, such as a cause. Such a sentence may refer to the one before it.
    pub(crate) fn is_part(&self, key: &str) -> bool {
        self.entry(key).is_none() && self.has(key)
    }

    /// The key of the entry that gives the cause of a rule's wording in the past tense, if there is one.
    pub(crate) fn past_tense(&self, wording: &str) -> Option<String> {
        let key = format!("rule.because.{}", wording.strip_prefix("rule.")?);
        if self.has(&key) { Some(key) } else { None }
    }

    /// Whether an entry prints the value of this argument.
    pub(crate) fn prints(&self, key: &str, argument: &str) -> bool {
        let mut placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.any(|(name, format)| name == argument && format.prints())
    }

    /// Whether an entry prints this argument as a list.
    pub(crate) fn lists(&self, key: &str, argument: &str) -> bool {
        let mut placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.any(|(name, format)| name == argument && format.lists())
    }

    /// The arguments for which an entry allows this change, in the order in which it prints them.
    pub(crate) fn adjustable(&self, key: &str, adjustment: Adjustment) -> Vec<&str> {
        let placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.filter(|(_, format)| format.allows(adjustment)).map(|(name, _)| name).collect()
    }

    /// Whether an entry has a singular and a plural form for this argument.
    pub(crate) fn inflects(&self, key: &str, argument: &str) -> bool {
        let mut placeholders = template::placeholders(self.find(key).unwrap_or_default());
        placeholders.any(|(name, format)| name == argument && matches!(format, Format::Plural { .. }))
    }

    /// The separator of a list.
    pub fn comma(&self) -> String {
        // It is what remains of a list of two empty items.
        let empty_list = || self.fill("list.two", &[("one", "".into()), ("other", "".into())]);
        self.texts.comma.get_or_init(empty_list).clone()
    }

    /// The sign that ends a sentence.
    pub(crate) fn full_stop(&self) -> &str {
        self.find("list.full-stop").unwrap_or(".")
    }

    /// Joins sentences to a paragraph.
    pub(crate) fn join_sentences(&self, sentences: impl Iterator<Item = String>) -> String {
        wording::join_sentences(sentences, self.full_stop())
    }
}
