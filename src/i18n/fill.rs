//! Formats the entries of a catalog by replacing their placeholders with arguments.
//!
//! Most values are printed as they are. In a sentence that describes a run, some become [phrases](super::phrases)
//! instead, so that the signs of tables and scripts stay out of prose.
//!
//! For example, the entry `{{ node }} has {{ count }} {{ count | vote | votes }}` with the arguments `n1` and 2 becomes
//! "n1 has 2 votes". An argument is a name with a `Datum`, and a `UiText` is a catalog key with its arguments. A few
//! names have a fixed meaning in all entries: `kind` and `clause` may hold another key, `key` is a key of the store,
//! and `field` names a field of a node.

use super::MessageCatalog;
use super::arguments::{self, is_list, is_singular};
use super::template::{self, Format};
use crate::model::labels::{self, BALANCE_KEY, READ_PREFIX};
use crate::model::rule::EXPECTED_RULE_TEXT;
use crate::model::{Datum, Reason, UiText};
use crate::util::text::parse_number;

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

/// The text whose placeholders are being filled.
struct Sentence<'a> {
    key: &'a str,
    arguments: &'a [(&'static str, Datum)],
    /// Whether the key is in one of the [`RUN_SECTIONS`].
    describes_run: bool,
}

impl MessageCatalog {
    /// Formats a text. The program's fixed words among the arguments are translated; other values are not.
    pub fn format(&self, text: &UiText) -> String {
        self.fill(&text.key, &text.arguments)
    }

    /// Formats a text, or if `short` is set its short form, which falls back to the text itself.
    pub(crate) fn format_as(&self, text: &UiText, short: bool) -> String {
        let short_form = if short { self.variant(text, "short") } else { None };
        short_form.unwrap_or_else(|| self.format(text))
    }

    /// Formats the form of a text whose key has this ending after a hyphen, if the catalog has one.
    pub(crate) fn variant(&self, text: &UiText, ending: &str) -> Option<String> {
        let key = [&text.key, "-", ending].concat();
        Some(self.fill_entry(&key, self.find(&key)?, &text.arguments))
    }

    /// Formats the entry with this key. If there is none, returns the key followed by the arguments.
    pub fn fill(&self, key: &str, values: &[(&'static str, Datum)]) -> String {
        if let Some(entry) = self.find_with_fallback(key) {
            return self.fill_entry(key, entry, values);
        }

        let mut text = String::from(key);
        for (name, value) in values {
            text += &format!(" {name}={}", self.names().show(value));
        }
        text
    }

    /// Formats a text without its subject: "votes for n1" for the entry `{{ node }} votes for n1` and the subject `node`.
    /// Returns `None` unless the entry begins with that argument as a word of its own.
    pub(crate) fn format_after(&self, subject: &str, text: &UiText) -> Option<String> {
        let entry = self.find(&text.key)?.strip_prefix("{{")?;
        let (first_placeholder, rest) = template::split_at_pair(entry, b'}')?;
        let predicate = rest.strip_prefix(' ')?;
        let (name, _) = template::placeholder(first_placeholder);

        // In Chinese, 的 makes the argument a possessive and not the subject.
        if name != subject || predicate.starts_with('的') {
            return None;
        }
        Some(self.fill_entry(&text.key, predicate, &text.arguments))
    }

    /// Replaces each placeholder of an entry. One that cannot be filled is printed without its braces.
    fn fill_entry(&self, key: &str, entry: &str, arguments: &[(&'static str, Datum)]) -> String {
        let describes_run = RUN_SECTIONS.iter().any(|section| key.starts_with(section));
        let sentence = Sentence { key, arguments, describes_run };

        let mut text = String::with_capacity(entry.len());
        let mut rest = entry;
        while let Some((literal, opened)) = template::split_at_pair(rest, b'{') {
            let (placeholder, after) = template::split_at_pair(opened, b'}').unwrap_or((opened, ""));
            text.push_str(literal);
            match self.fill_placeholder(placeholder, &sentence) {
                Some(value) => text.push_str(&value),
                None => {
                    arguments::report_missing_argument(key, placeholder.trim());
                    text.push_str(placeholder.trim());
                }
            }
            rest = after;
        }
        text.push_str(rest);

        if describes_run {
            text = self.reword_empty_values(&text, arguments);
        }
        template::join_chinese(text)
    }

    /// The text for one placeholder. Returns `None` if an argument is missing, or is not the number that it needs.
    fn fill_placeholder(&self, placeholder: &str, sentence: &Sentence<'_>) -> Option<String> {
        let (name, format) = template::placeholder(placeholder);
        let value = arguments::find(sentence.arguments, name)?;

        // These arguments may be the key of another entry, which takes the same arguments.
        if matches!(name, "kind" | "clause")
            && let Datum::Text(key) = value
            && self.find_with_fallback(key).is_some()
        {
            return Some(self.fill(key, sentence.arguments));
        }

        if matches!(format, Format::Value)
            && let Some(abridged) = self.abridged(sentence.key, name, value)
        {
            return Some(abridged);
        }

        // In a sentence about a run, the value may have a phrase of its own.
        if sentence.describes_run
            && matches!(format, Format::Value | Format::And)
            && let Some(phrase) = self.phrase(sentence.key, name, value, sentence.arguments)
        {
            return Some(phrase);
        }

        let text = match format {
            Format::Value => self.format_value(name, value, sentence.describes_run),
            Format::And => self.with_conjunction(&self.names().text(value)),
            Format::Whose => self.with_conjunction(&possessives(&self.names().text(value))),
            Format::Object => self.format_object(value, arguments::find(sentence.arguments, "node")?),
            Format::Plural { one, other } => String::from(if is_singular(name, value) { one } else { other }),
            Format::Minus(subtrahend) => {
                difference(value, arguments::find(sentence.arguments, subtrahend)?)?.to_string()
            }
        };
        Some(text)
    }

    /// Rewords what empty values leave in a sentence: "index 0, term 0" becomes "empty log", and "is –" "has no value".
    fn reword_empty_values(&self, text: &str, arguments: &[(&'static str, Datum)]) -> String {
        let text = text.replace(self.get("word.no-entry"), self.get("word.empty-log"));
        let lacks_value = arguments.iter().any(|(name, value)| *name == "value" && *value == Datum::Nothing);
        if lacks_value {
            text.replace(self.get("phrase.is-nothing"), self.get("phrase.has-no-value"))
        } else {
            text
        }
    }

    /// A value as it appears in a sentence.
    fn format_value(&self, name: &str, value: &Datum, describes_run: bool) -> String {
        if describes_run && let Datum::Text(text) = value {
            if name == "key" && **text == *BALANCE_KEY {
                return self.get("word.the-balance").into();
            }
            if COMMAND_ARGUMENTS.contains(&name) {
                return self.format_command(text);
            }
        }
        if is_list(name, value) {
            return self.names().text(value).replace(", ", &self.comma());
        }

        match value {
            // The names of sources are the same in every language, except for this description of one.
            Datum::Text(sources) if name == "sources" => {
                sources.replace("a published tutorial", self.get("word.chinese-article"))
            }
            // A fixed word of the program is translated if the catalog has an entry for it.
            Datum::Keyword(word) if name == "field" => {
                self.find(&format!("field.{word}")).unwrap_or(word).into()
            }
            Datum::Keyword(word) => {
                self.find(&format!("word.{word}")).unwrap_or_else(|| self.get(word)).into()
            }
            _ => self.names().text(value),
        }
    }

    /// A list of nodes that ends with "itself" if it includes the subject.
    fn format_object(&self, nodes: &Datum, subject: &Datum) -> String {
        let list = self.names().text(nodes);
        let subject = self.names().text(subject);

        let mut names: Vec<&str> = list.split(", ").collect();
        if let Some(position) = names.iter().position(|name| *name == subject) {
            names.remove(position);
            names.push(self.get("account.itself"));
        }
        self.with_conjunction(&names.join(", "))
    }

    /// Turns `n1, n2, n4` into `n1, n2 and n4`.
    pub(super) fn with_conjunction(&self, list: &str) -> String {
        let Some((others, last)) = list.rsplit_once(", ") else { return list.into() };
        let others = others.replace(", ", &self.comma());
        self.fill("list.and", &[("one", others.into()), ("other", String::from(last).into())])
    }

    /// A client command in its short form, such as `x?` for a read. A term before it, as in `2:x=1`, is kept.
    pub(super) fn format_command(&self, text: &str) -> String {
        if let Some((term, command)) = text.split_once(':')
            && parse_number(term).is_some()
        {
            return format!("{term}:{}", self.format_command(command));
        }

        match text.strip_prefix(READ_PREFIX) {
            Some(BALANCE_KEY) => format!("{}?", self.get("word.balance")),
            Some(key) => format!("{key}?"),
            None => {
                let label = labels::describe_configuration(text)
                    .unwrap_or_else(|| labels::describe_command(text, self.names()));
                self.format(&label)
            }
        }
    }

    /// The sentence that explains why a node of this protocol acted as it did.
    pub fn reason(&self, protocol: &str, reason: &Reason) -> String {
        let text = self.format(&reason.text(protocol));
        let describes_correct_node = reason.text_name == EXPECTED_RULE_TEXT;
        if describes_correct_node { self.expected(protocol, text) } else { text }
    }

    /// Says that a correct node of this protocol would have acted as a text describes.
    pub(crate) fn expected(&self, protocol: &str, text: String) -> String {
        self.fill(&format!("event.expected-{protocol}"), &[("said", text.into())])
    }
}

/// Turns `n1, n2` into `n1's, n2's`.
fn possessives(list: &str) -> String {
    format!("{}'s", list.replace(", ", "'s, "))
}

/// The difference of two numbers, but at least 0. Returns `None` unless both are numbers.
fn difference(total: &Datum, part: &Datum) -> Option<u64> {
    let Datum::Number(total) = total else { return None };
    let Datum::Number(part) = part else { return None };
    Some(total.saturating_sub(*part))
}
