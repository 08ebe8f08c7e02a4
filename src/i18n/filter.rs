//! The filters with which an entry asks for a phrase, as in `{{ value | command }}`.
//!
//! The signs of tables and scripts, such as `–` or `2:x=1`, stay out of prose. Which words replace them depends on the
//! sentence: a missing value is "a no-op" in a log, but "none" as a vote. So the entry says what it needs, and the name
//! of the argument and the key of the entry mean nothing. [`phrases`](super::phrases) has the wording.

use super::MessageCatalog;
use super::arguments::{self, Arguments};
use crate::model::Datum;
use crate::model::labels::{BALANCE_KEY, NO_OP};
use strum::EnumString;

/// What an entry wants a value to become. A value of a type that the filter does not know is printed as usual.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum Filter {
    /// A list with the commas of the language: "crash, heal, restart".
    List,
    /// A list whose items may contain commas: "a tutorial, 4.2; a report".
    Semicolons,
    /// A list with a conjunction: "n1, n2 and n4", or "none".
    And,
    /// Such a list in the English possessive: "n1's and n2's".
    Whose,
    /// Such a list in which the argument `node` is not named again: "n2 and itself".
    Object,
    /// Such a list of chosen values: "x=1 and a no-op".
    Choices,
    /// Such a list of transactions: "transaction 1 (aborted)".
    Transactions,

    /// A command as diagrams show it: "+20", "x?", or "a no-op".
    Label,
    /// The same with a read in words: "a read of x".
    Command,
    /// The contents of a slot as they were typed, except that `no-op` becomes "a no-op".
    Contents,
    /// A key of the store: "x", or "the balance".
    Key,
    /// The value of a key as it was written: "5", or "no value".
    Stored,
    /// What a client was told, which is such a value or the label of a command.
    Result,
    /// What a read has found, with its verb: "is 5", or "has no value".
    Is,

    /// The name of a node's field, as the screen has it.
    Field,
    /// A role with its article: "the leader", or "a follower".
    Role,
    /// A part of a node's state, in full and in words: "x=1 from term 2", "3 for n1 and 4 for n2", or "none".
    State,
    /// Such a part as the reason for something else. A long store or list of slots is abridged, and a command is
    /// quoted as it is.
    Evidence,
    /// A store or a list of slots in signs, abridged if it is long: "a=1, b=2, c=3 and 6 more keys".
    Abridged,

    /// A remark in parentheses, with the space before them: " (m3)". Without a value, there is no remark.
    Aside,
}

/// A change to an argument, by which sentences are merged or shortened. The filter of its placeholder decides whether
/// the entry allows it. An entry that needs a value just as it is says so: `{{ voters | and fixed }}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(feature = "screen"), allow(dead_code, reason = "only a screen shortens sentences"))]
pub(crate) enum Adjustment {
    /// Items are added to a list.
    Extend,
    /// A list gives way to the number of its items.
    Count,
    /// A client's value loses its end.
    Cut,
}

impl Filter {
    /// Whether the filter makes room for several subjects or objects.
    pub fn has_conjunction(self) -> bool {
        matches!(self, Filter::And | Filter::Whose | Filter::Object)
    }

    /// Whether its phrase stays right if the value is changed in this way.
    pub fn allows(self, adjustment: Adjustment) -> bool {
        match adjustment {
            Adjustment::Extend => self.has_conjunction(),
            Adjustment::Count => matches!(self, Filter::And | Filter::Object),
            Adjustment::Cut => matches!(self, Filter::Label | Filter::Command | Filter::Is),
        }
    }
}

impl MessageCatalog {
    /// The phrase that a filter makes of a value, or `None` if the value is to be printed as usual.
    pub(super) fn filtered(&self, filter: Filter, value: &Datum, arguments: &Arguments) -> Option<String> {
        let items = || self.items(value, arguments);

        let phrase = match (filter, value) {
            (Filter::List, Datum::List(_)) => items().join(&self.comma()),
            (Filter::Semicolons, _) => items().join("; "),
            (Filter::And | Filter::Transactions | Filter::State | Filter::Evidence, Datum::Nothing) => {
                self.get("phrase.none").into()
            }
            (Filter::And, _) => self.with_conjunction(items()),
            (Filter::Whose, _) => self.with_conjunction(items().iter().map(|item| format!("{item}'s"))),
            (Filter::Object, _) => self.object_phrase(items(), arguments::find(arguments, "node")?),
            (Filter::Choices, Datum::List(values)) => self.choices_phrase(values),
            (Filter::Transactions, Datum::List(items)) => self.transactions_phrase(items),

            (Filter::Label | Filter::Command | Filter::Contents, Datum::Nothing) => {
                self.get("phrase.no-op").into()
            }
            (Filter::Stored | Filter::Result, Datum::Nothing) => self.get("phrase.no-value").into(),
            (Filter::Label, _) => self.command_label(value.text()?),
            (Filter::Result, Datum::Command(command)) => self.command_label(command.as_str()),
            (Filter::Command, _) => self.command_phrase(value.text()?),
            (Filter::Contents, _) if &**value.text()? == NO_OP => self.get("phrase.no-op").into(),
            (Filter::Key, _) if &**value.text()? == BALANCE_KEY => self.get("word.the-balance").into(),
            (Filter::Is, Datum::Nothing) => self.get("phrase.has-no-value").into(),
            (Filter::Is, _) => self.fill("phrase.has-value", &[("text", value.clone())]),

            (Filter::Field, Datum::Keyword(name)) => {
                self.find(&format!("field.{name}")).unwrap_or(name).into()
            }
            (Filter::Role, _) => self.role_phrase(value),
            (Filter::State, _) => self.state_phrase(value)?,
            (Filter::Evidence, _) => self.evidence_phrase(value)?,
            (Filter::Abridged, _) => self.abridged(value, |slot, contents| {
                self.names().text(&Datum::Slots([(slot, contents.clone())].into_iter().collect()))
            })?,

            (Filter::Aside, Datum::Nothing) => String::new(),
            (Filter::Aside, _) => self.fill("phrase.aside", &[("text", value.clone())]),
            _ => return None,
        };
        Some(phrase)
    }
}
