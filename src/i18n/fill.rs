//! Formats the entries of a catalog by replacing their placeholders with arguments.
//!
//! For example, the entry `{{ node }} has {{ count }} {{ count | vote | votes }}` with the arguments `n1` and 2 becomes
//! "n1 has 2 votes". An argument is a name with a [`Datum`], and a [`UiText`] is a catalog key with its arguments. How a
//! value is printed depends only on its type and on the [filter](super::filter) of its placeholder.

use super::MessageCatalog;
use super::arguments::{self, Arguments, is_singular};
use super::template::{self, Format};
use crate::model::rule::EXPECTED_RULE_TEXT;
use crate::model::{ABSENT_TEXT, Datum, Reason, UiText};

impl MessageCatalog {
    /// Formats a text. The program's fixed words among the arguments are translated; other values are not.
    pub fn format(&self, text: &UiText) -> String {
        self.fill(&text.key, &text.arguments)
    }

    /// Formats a text for a place that does not set its keys apart.
    #[cfg(feature = "screen")]
    pub(crate) fn format_plain(&self, text: &UiText) -> String {
        crate::util::text_layout::with_plain_keys(&self.format(text))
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

    /// Formats what a text has before and after the placeholder of an argument, which the caller shows in a style of its
    /// own. Returns `None` if the entry has no such placeholder.
    pub(crate) fn format_around(&self, argument: &str, text: &UiText) -> Option<(String, String)> {
        let placeholder = ["{{ ", argument, " }}"].concat();
        let (before, after) = self.find(&text.key)?.split_once(&placeholder)?;

        let before = self.fill_entry(&text.key, before, &text.arguments);
        let after = self.fill_entry(&text.key, after, &text.arguments);
        Some((before, after))
    }

    /// Replaces each placeholder of an entry. One that cannot be filled is printed without its braces.
    fn fill_entry(&self, key: &str, entry: &str, arguments: &Arguments) -> String {
        let mut text = String::with_capacity(entry.len());
        let mut rest = entry;
        while let Some((literal, opened)) = template::split_at_pair(rest, b'{') {
            let (placeholder, after) = template::split_at_pair(opened, b'}').unwrap_or((opened, ""));
            text.push_str(literal);
            match self.fill_placeholder(placeholder, arguments) {
                Some(value) => text.push_str(&value),
                None => {
                    arguments::report_missing_argument(key, placeholder.trim());
                    text.push_str(placeholder.trim());
                }
            }
            rest = after;
        }
        text.push_str(rest);
        template::join_chinese(text)
    }

    /// The text for one placeholder. Returns `None` if an argument is missing, or is not the number that it needs.
    fn fill_placeholder(&self, placeholder: &str, arguments: &Arguments) -> Option<String> {
        let (name, format) = template::placeholder(placeholder);
        let value = arguments::find(arguments, name)?;
        let usual = || self.format_value(value, arguments);

        let text = match format {
            Format::Value => usual(),
            Format::Filter(filter) | Format::Fixed(filter) => {
                self.filtered(filter, value, arguments).unwrap_or_else(usual)
            }
            Format::LogEnd { term } => self.log_end_phrase(value, arguments::find(arguments, term)?),
            Format::Plural { one, other } => String::from(if is_singular(value) { one } else { other }),
            Format::Minus(subtrahend) => {
                difference(value, arguments::find(arguments, subtrahend)?)?.to_string()
            }
        };
        Some(text)
    }

    /// A value without a filter.
    pub(super) fn format_value(&self, value: &Datum, arguments: &Arguments) -> String {
        match value {
            // A fixed word of the program is translated if the catalog has an entry for it.
            Datum::Keyword(word) => {
                self.find(&format!("word.{word}")).unwrap_or_else(|| self.get(word)).into()
            }
            Datum::Nested(text) => self.format_nested(text, arguments),
            Datum::Nodes(_)
            | Datum::NodesWithFacts(_)
            | Datum::PerNode(_)
            | Datum::Slots(_)
            | Datum::Store(_) => {
                let items = self.items(value, arguments);
                if items.is_empty() { ABSENT_TEXT.into() } else { items.join(&self.comma()) }
            }
            _ => self.names().text(value),
        }
    }

    /// A text inside another, whose arguments it can use beside its own. Without an entry, it is its key.
    fn format_nested(&self, text: &UiText, outer_arguments: &Arguments) -> String {
        let Some(entry) = self.find_with_fallback(&text.key) else { return text.key.to_string() };
        if text.arguments.is_empty() {
            return self.fill_entry(&text.key, entry, outer_arguments);
        }
        self.fill_entry(&text.key, entry, &[&text.arguments, outer_arguments].concat())
    }

    /// The items of a collection. Any other value is a single item.
    pub(super) fn items(&self, value: &Datum, arguments: &Arguments) -> Vec<String> {
        let format_item = |item: &Datum| match item {
            Datum::Nested(text) => self.format_nested(text, arguments),
            _ => self.names().text(item),
        };
        match value {
            Datum::List(items) => items.iter().map(format_item).collect(),
            _ => value.printed_items(self.names()).unwrap_or_else(|| vec![format_item(value)]),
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

/// The difference of two numbers, but at least 0. Returns `None` unless both are numbers.
fn difference(total: &Datum, part: &Datum) -> Option<u64> {
    let Datum::Number(total) = total else { return None };
    let Datum::Number(part) = part else { return None };
    Some(total.saturating_sub(*part))
}
