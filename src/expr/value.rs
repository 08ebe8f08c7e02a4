//! The values that expressions compute with, and the conversions between them.
//!
//! A [`Value`] borrows nodes and messages from the facts, because a search evaluates an expression in millions of
//! states.

use crate::model::facts::NodeFacts;
use crate::model::{ABSENT_TEXT, AnyInFlight, Ballot, Datum, Entries, NodeId};
use crate::util::text::join;
use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

/// The value of an expression. Nodes, messages and logs are never copied.
#[derive(Clone, Debug)]
pub enum Value<'a> {
    /// An undefined value, such as a field of `none` or an item past the end of a list.
    Missing,
    /// The value `none`.
    Nothing,
    /// A boolean.
    Flag(bool),
    /// An integer.
    Integer(i128),
    /// A floating-point number.
    Float(f64),
    /// A keyword defined by the program, such as a role or a node name.
    Keyword(&'static str),
    /// A string.
    Text(Arc<str>),
    /// A Paxos ballot.
    Ballot(Ballot),
    /// A node with its facts.
    Node(&'a NodeFacts),
    /// A message in flight.
    Message(&'a AnyInFlight),
    /// A list of log entries.
    Entries(Entries),
    /// A list.
    List(Vec<Value<'a>>),
    /// Named values.
    Record(Vec<(Cow<'static, str>, Value<'a>)>),
}

impl<'a> Value<'a> {
    /// Creates a record from pairs of a name and a value.
    pub(crate) fn record<N, V>(fields: impl IntoIterator<Item = (N, V)>) -> Value<'a>
    where
        N: Into<Cow<'static, str>>,
        V: Into<Value<'a>>,
    {
        Value::Record(fields.into_iter().map(|(name, value)| (name.into(), value.into())).collect())
    }

    /// Returns whether the value is `none` or undefined.
    pub fn is_nothing(&self) -> bool {
        matches!(self, Value::Missing | Value::Nothing)
    }

    /// Converts the value to a condition. `none`, zero and empty values are false.
    pub fn is_true(&self) -> bool {
        match self {
            Value::Flag(flag) => *flag,
            Value::Integer(number) => *number != 0,
            Value::Float(number) => *number != 0.0,
            Value::Keyword(_) | Value::Text(_) => self.text() != Some(""),
            Value::Ballot(_) | Value::Node(_) | Value::Message(_) => true,
            _ => self.count() != Some(0),
        }
    }

    /// Returns whether the value is a list, including a list of log entries.
    pub fn is_list(&self) -> bool {
        matches!(self, Value::Entries(_) | Value::List(_))
    }

    /// Returns the value as a string, if it is one.
    pub fn text(&self) -> Option<&str> {
        match self {
            Value::Keyword(word) => Some(word),
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the value as an integer. `true` is 1 and `false` is 0.
    pub fn as_integer(&self) -> Option<i128> {
        match self {
            Value::Flag(flag) => Some((*flag).into()),
            Value::Integer(number) => Some(*number),
            _ => None,
        }
    }

    /// Returns any numeric value as a float.
    pub fn number(&self) -> Option<f64> {
        match self {
            Value::Float(number) => Some(*number),
            _ => self.as_integer().map(|integer| integer as f64),
        }
    }

    /// Returns the value as a ballot, parsing a string if necessary.
    pub fn ballot(&self) -> Option<Ballot> {
        match self {
            Value::Ballot(ballot) => Some(*ballot),
            _ => self.text()?.parse().ok(),
        }
    }

    /// Returns the value as a node id, parsing a string if necessary.
    pub fn node(&self) -> Option<NodeId> {
        match self {
            Value::Node(node) => Some(node.id),
            _ => self.text()?.parse().ok(),
        }
    }

    /// Returns the number of items, fields or characters.
    pub fn count(&self) -> Option<usize> {
        match self {
            Value::Missing | Value::Nothing => Some(0),
            Value::Entries(entries) => Some(entries.len() as usize),
            Value::List(items) => Some(items.len()),
            Value::Record(fields) => Some(fields.len()),
            _ => self.text().map(|text| text.chars().count()),
        }
    }

    /// Returns the items of a list, the keys of a record, or the characters of a string.
    pub fn items(&self) -> Cow<'_, [Value<'a>]> {
        let items = match self {
            Value::List(items) => return Cow::Borrowed(items),
            Value::Entries(entries) => {
                entries.to_vec().iter().map(|(index, entry)| entry.to_datum(*index).into()).collect()
            }
            Value::Record(fields) => fields.iter().map(|(name, _)| Value::from(&**name)).collect(),
            _ => self.text().unwrap_or_default().chars().map(Value::from_char).collect(),
        };
        Cow::Owned(items)
    }

    /// Like [`Value::items`], but takes the items of a list without copying them.
    pub(super) fn into_items(self) -> Vec<Value<'a>> {
        match self {
            Value::List(items) => items,
            other => other.items().into_owned(),
        }
    }

    /// A string of one character.
    fn from_char(ch: char) -> Value<'a> {
        let mut buffer = [0; 4];
        Value::from(&*ch.encode_utf8(&mut buffer))
    }

    /// Returns the item at this position: from 0, or from the end if it is negative.
    pub fn item(&self, mut position: i128) -> Value<'a> {
        if position < 0 {
            let length = self.count().unwrap_or(0);
            position = position.saturating_add(length as i128);
        }
        let Ok(position) = usize::try_from(position) else { return Value::Missing };

        let item = match self {
            // A log can be long, so only the requested entry is converted.
            Value::Entries(entries) => {
                let first_index = entries.prev_index() + 1;
                let index = first_index.saturating_add(position as u64);
                entries.entry(index).map(|entry| entry.to_datum(index).into())
            }
            _ => self.items().get(position).cloned(),
        };
        item.unwrap_or(Value::Missing)
    }

    /// Returns a field of a record or a ballot, or [`Value::Missing`].
    pub fn field(&self, name: &str) -> Value<'a> {
        match (self, name) {
            (Value::Record(fields), _) => {
                let field = fields.iter().find(|(field_name, _)| field_name == name);
                field.map_or(Value::Missing, |(_, value)| value.clone())
            }
            (Value::Ballot(ballot), "round") => Value::Integer(ballot.round.into()),
            (Value::Ballot(ballot), "proposer") => Value::Keyword(ballot.proposer.name()),
            _ => Value::Missing,
        }
    }

    /// Rounds to `digits` decimal places, or truncates to an integer. Returns `None` if the value is not
    /// numeric.
    pub fn rounded(&self, to_whole: bool, digits: i128) -> Option<Value<'a>> {
        match self {
            Value::Float(number) if to_whole => Some(Value::Integer(*number as i128)),
            Value::Float(number) => {
                let scale = 10_f64.powi(i32::try_from(digits).ok()?);
                Some(Value::Float((scale * number).round() / scale))
            }
            Value::Keyword(_) | Value::Text(_) => self.text()?.parse().ok().map(Value::Integer),
            _ => self.as_integer().map(Value::Integer),
        }
    }
}

impl From<Datum> for Value<'_> {
    fn from(datum: Datum) -> Self {
        match datum {
            Datum::Nothing => Value::Nothing,
            Datum::Flag(flag) => Value::Flag(flag),
            Datum::Number(number) => Value::Integer(number.into()),
            Datum::Negative(number) => Value::Integer(number.into()),
            Datum::Keyword(word) => Value::Keyword(word),
            Datum::Text(text) => Value::Text(text),
            Datum::Command(command) => Value::Text(command.text().clone()),
            Datum::Nested(_)
            | Datum::Entry(_)
            | Datum::Proposal(_)
            | Datum::Range(..)
            | Datum::Transaction { .. } => Value::Text(datum.to_string().into()),
            Datum::Node(node) => Value::Keyword(node.name()),
            Datum::Ballot(ballot) => Value::Ballot(ballot),
            Datum::Entries(entries) => Value::Entries(entries),
            Datum::PerNode(numbers) => {
                Value::record(numbers.iter().map(|(node, number)| (node.name(), Datum::Number(number))))
            }
            Datum::Store(store) => Value::record(store.iter().map(|(key, stored)| (key.to_string(), stored))),
            Datum::Slots(slots) => {
                Value::record(slots.into_iter().map(|(slot, value)| (slot.to_string(), value)))
            }
            Datum::Record(fields) => Value::record(fields),
            list => {
                let items = list.items().unwrap_or_default();
                Value::List(items.into_iter().map(Value::from).collect())
            }
        }
    }
}

impl From<f64> for Value<'_> {
    /// A number without a fractional part becomes an integer.
    fn from(number: f64) -> Self {
        let whole = number as i128;
        if whole as f64 == number { Value::Integer(whole) } else { Value::Float(number) }
    }
}

impl From<&str> for Value<'_> {
    fn from(text: &str) -> Self {
        Value::Text(text.into())
    }
}

impl fmt::Display for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Missing | Value::Nothing => f.write_str(ABSENT_TEXT),
            Value::Flag(flag) => flag.fmt(f),
            Value::Integer(number) => number.fmt(f),
            // Unlike `Display`, `Debug` keeps the decimal point in `2.0`.
            Value::Float(number) => write!(f, "{number:?}"),
            Value::Keyword(word) => f.write_str(word),
            Value::Text(text) => f.write_str(text),
            Value::Ballot(ballot) => ballot.fmt(f),
            Value::Node(node) => node.id.fmt(f),
            Value::Message(flight) => {
                let message = &*flight.message;
                write!(
                    f,
                    "{} {}>{} {}",
                    message.id(),
                    message.from(),
                    message.to(),
                    message.kind().script_name
                )
            }
            Value::Record(fields) => {
                let fields = fields.iter().map(|(name, value)| format!("{name}: {value}"));
                write!(f, "{{{}}}", join(fields, ", "))
            }
            Value::Entries(_) | Value::List(_) => write!(f, "[{}]", join(&*self.items(), ", ")),
        }
    }
}
