//! The operations of a client history: who did what to which key, when, and with what result.
//!
//! For example, the line `A 0 4 write x 1` is an [`Operation`] of the client A from time 0 to time 4, whose [`Action`]
//! writes 1 to the key x. An operation is *answered* if its client got a reply, and so has an end.

use crate::util::text::join;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

/// The latest time that a history may contain.
pub(crate) const MAX_TIME: u64 = i64::MAX as u64;

/// A request with its result. Values are compared as text, and `None` is `nil`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// A read, with the value that it returned.
    Read(Option<String>),
    /// A read whose result is asked for. It may return anything but the listed values.
    OpenRead(Vec<Option<String>>),
    Write(Option<String>),
    /// Adds text to the end of the value.
    Append(String),
    /// Compare-and-set: writes `new` if the value is `expected`.
    Cas {
        expected: Option<String>,
        new: Option<String>,
        succeeded: bool,
    },
    /// Reads and writes, each with its key, that take effect together.
    Transaction(Vec<(String, Action)>),
}

/// One statement about initial values, such as `x = 0`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct InitialValue {
    /// `None` for all keys.
    pub key: Option<String>,
    /// `None` for `nil`.
    pub value: Option<String>,
}

/// The values of the keys before the first operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Initial {
    /// The value of every key that is not in `keys`.
    pub others: Option<String>,
    /// Whether the user has set that value, if only to `nil`.
    pub are_others_stated: bool,
    pub keys: BTreeMap<String, Option<String>>,
}

impl Initial {
    pub(crate) fn of(&self, key: &str) -> &Option<String> {
        self.keys.get(key).unwrap_or(&self.others)
    }

    /// Whether the user has said what this key starts with.
    pub(crate) fn is_stated_for(&self, key: &str) -> bool {
        self.are_others_stated || self.keys.contains_key(key)
    }

    /// Sets the value of one key, or of all.
    pub(crate) fn set(&mut self, InitialValue { key, value }: InitialValue) {
        match key {
            Some(key) => {
                self.keys.insert(key, value);
            }
            None => {
                self.others = value;
                self.are_others_stated = true;
            }
        }
    }

    /// Sets several values, each for one key or for all. A value for all keys also replaces those that single keys had.
    pub(crate) fn override_with(&mut self, values: Vec<InitialValue>) {
        if values.iter().any(|value| value.key.is_none()) {
            self.keys.clear();
        }
        for value in values {
            self.set(value);
        }
    }
}

/// One request of a client, from its start to its reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operation {
    pub client: String,
    pub start: u64,
    /// `None` if there was no reply. The result in `action` is then ignored, and the operation may take effect at any
    /// time after its start, or never.
    pub end: Option<u64>,
    /// Empty in a history of a single register, and for a transaction.
    pub key: String,
    pub action: Action,
    /// The line of the file on which the operation starts, or 0.
    pub line: usize,
    /// The decimal places of both times, as in [`Time`]. All operations of a history have the same number.
    pub decimals: u32,
}

/// A time as it is written: `digits`, of which the last `decimals` follow the point.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Time {
    pub digits: u64,
    pub decimals: u32,
}

impl Display for Time {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let unit = 10_u64.pow(self.decimals);
        let whole = self.digits / unit;
        let fraction = self.digits % unit;
        if fraction == 0 {
            return write!(formatter, "{whole}");
        }

        let padded_fraction = format!("{fraction:0width$}", width = self.decimals as usize);
        write!(formatter, "{whole}.{}", padded_fraction.trim_end_matches('0'))
    }
}

impl Operation {
    pub(crate) fn new(client: &str, start: u64, end: Option<u64>, key: &str, action: Action) -> Operation {
        Operation { client: client.into(), start, end, key: key.into(), action, line: 0, decimals: 0 }
    }

    /// The start and the end, with their decimal places.
    pub(crate) fn times(&self) -> (Time, Option<Time>) {
        let start = Time { digits: self.start, decimals: self.decimals };
        let end = self.end.map(|digits| Time { digits, decimals: self.decimals });
        (start, end)
    }

    /// Describes the request and its result, such as `write x 1`, `read x → 1` or `cas x 1 2 → ok`.
    pub(crate) fn label(&self) -> String {
        self.action.label(&self.key, self.end.is_some())
    }

    /// The steps of a transaction, or else the operation itself, each with its key.
    pub(crate) fn steps(&self) -> impl Iterator<Item = (&str, &Action)> {
        let (steps, single) = match &self.action {
            Action::Transaction(steps) => (&steps[..], None),
            action => (&[][..], Some((self.key.as_str(), action))),
        };
        steps.iter().map(|(key, action)| (key.as_str(), action)).chain(single)
    }
}

impl Action {
    /// The values that an action on one key names, except `nil`.
    pub(crate) fn values(&self) -> impl Iterator<Item = &String> {
        let values = match self {
            Action::Read(value) | Action::Write(value) => [value.as_ref(), None],
            Action::Append(text) => [Some(text), None],
            Action::Cas { expected, new, .. } => [expected.as_ref(), new.as_ref()],
            Action::OpenRead(_) | Action::Transaction(_) => [None, None],
        };
        values.into_iter().flatten()
    }

    /// Like [`Self::values`], to change them.
    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let values = match self {
            Action::Read(value) | Action::Write(value) => [value.as_mut(), None],
            Action::Append(text) => [Some(text), None],
            Action::Cas { expected, new, .. } => [expected.as_mut(), new.as_mut()],
            Action::OpenRead(_) | Action::Transaction(_) => [None, None],
        };
        values.into_iter().flatten()
    }

    /// The result as text, if the action has one.
    fn result(&self) -> Option<String> {
        match self {
            Action::Read(value) => Some(Word(value.as_deref()).to_string()),
            Action::OpenRead(_) => Some("?".into()),
            Action::Cas { succeeded: true, .. } => Some("ok".into()),
            Action::Cas { succeeded: false, .. } => Some("fail".into()),
            Action::Write(_) | Action::Append(_) | Action::Transaction(_) => None,
        }
    }

    fn label(&self, key: &str, is_answered: bool) -> String {
        let key = if key.is_empty() { String::new() } else { format!(" {}", Word(Some(key))) };
        let result = match self.result() {
            Some(result) if is_answered => format!(" → {result}"),
            _ => String::new(),
        };

        match self {
            Action::Read(_) | Action::OpenRead(_) => format!("read{key}{result}"),
            Action::Write(value) => format!("write{key} {}", Word(value.as_deref())),
            Action::Append(text) => format!("append{key} {}", Word(Some(text))),
            Action::Cas { expected, new, .. } => {
                format!("cas{key} {} {}{result}", Word(expected.as_deref()), Word(new.as_deref()))
            }
            Action::Transaction(steps) => {
                format!("[{}]", join(steps.iter().map(|(key, action)| action.label(key, is_answered)), ", "))
            }
        }
    }
}

/// Returns whether a word without quotes stands for no value.
pub(crate) fn is_nil(word: &str) -> bool {
    ["nil", "null", "⊥"].iter().any(|nil| word.eq_ignore_ascii_case(nil))
}

/// A name or value for display: bare if it is one plain word, otherwise quoted, with control characters escaped.
pub(crate) struct Word<'a>(pub Option<&'a str>);

impl Display for Word<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self.0 {
            None => formatter.write_str("nil"),
            Some(text) if is_word(text) || is_quoted(text) || is_object(text) => formatter.write_str(text),
            Some(text) => write!(formatter, "{text:?}"),
        }
    }
}

/// Whether a text can be shown without quotes.
fn is_word(text: &str) -> bool {
    let is_plain =
        text.chars().all(|ch| ch.is_alphanumeric() || (ch.is_ascii_graphic() && !matches!(ch, '"' | '#')));
    is_plain && !matches!(text, "" | "?") && !is_nil(text)
}

/// Whether a text is a word in quotes. A string keeps its quotes if a Jepsen history has both `4` and `"4"`.
fn is_quoted(text: &str) -> bool {
    text.strip_circumfix('"', '"').is_some_and(is_word)
}

/// Whether a text looks like a JSON object, whose braces show where it ends.
fn is_object(text: &str) -> bool {
    let is_printable = |ch: char| ch == ' ' || ch.is_ascii_graphic() || ch.is_alphanumeric();
    text.starts_with("{\"") && text.ends_with('}') && text.chars().all(is_printable)
}
