//! A client's command: its text, and what that text means.
//!
//! A [`Command`] is parsed once, when it is made. Its text alone decides equality, order and hash, so `x=1` and `x = 1`
//! are different commands with the same effect.

use super::members::{self, ListedMembers};
use super::store::Update;
use super::{Named, NodeNames, display_with_standard_names};
use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The prefix of an entry that only reads a key.
pub const READ_PREFIX: &str = "read ";

/// A client's command as it was typed. Cloning it increments one reference count.
#[derive(Clone)]
pub struct Command(Arc<Parsed>);

struct Parsed {
    text: Arc<str>,
    kind: CommandKind,
}

/// What the text of a [`Command`] means.
#[derive(Debug, PartialEq)]
pub(crate) enum CommandKind {
    /// Changes a key of the store, such as `x=1` or `balance+=20`.
    Update(Update),
    /// A read that takes a place in the log, such as `read x`.
    Read,
    /// Begins with `members=`, and so asks for a configuration of a Raft cluster.
    Configuration {
        /// `None` if the list is not valid.
        members: Option<ListedMembers>,
        /// In a cluster that cannot change its members, `members` is a key like any other.
        update: Option<Update>,
    },
    /// Stands for an empty slot in a log with holes. No text is parsed as one.
    Hole,
    /// Means nothing to the store, such as a value in Paxos.
    Other,
}

impl CommandKind {
    fn of(text: &str) -> CommandKind {
        let update = Update::parse(text);
        if members::is_change(text) {
            return CommandKind::Configuration { members: ListedMembers::of_command(text), update };
        }

        match update {
            Some(update) => CommandKind::Update(update),
            None if text.starts_with(READ_PREFIX) => CommandKind::Read,
            None => CommandKind::Other,
        }
    }
}

impl Command {
    /// The command that reads a key through the log.
    pub(crate) fn read(key: &str) -> Command {
        format!("{READ_PREFIX}{key}").into()
    }

    /// The placeholder for an empty slot. Its text is empty.
    pub(super) fn hole() -> Command {
        Command(Arc::new(Parsed { text: "".into(), kind: CommandKind::Hole }))
    }

    pub(crate) fn kind(&self) -> &CommandKind {
        &self.0.kind
    }

    /// The text as it was typed.
    pub fn as_str(&self) -> &str {
        &self.0.text
    }

    /// The text, which can be shared without a copy.
    pub fn text(&self) -> &Arc<str> {
        &self.0.text
    }

    /// What the store does when it executes the command, if it does anything.
    pub(crate) fn update(&self) -> Option<&Update> {
        match self.kind() {
            CommandKind::Update(update) => Some(update),
            CommandKind::Configuration { update, .. } => update.as_ref(),
            CommandKind::Read | CommandKind::Hole | CommandKind::Other => None,
        }
    }

    /// The key that the command writes, or an empty string if it writes none.
    pub fn written_key(&self) -> &str {
        self.update().map_or("", |update| &update.key)
    }

    /// Whether the command asks for a change of the members, even with a list that is not valid.
    pub(crate) fn is_change_of_members(&self) -> bool {
        matches!(self.kind(), CommandKind::Configuration { .. })
    }

    /// The members that the command lists, if it is a valid configuration.
    pub(crate) fn members(&self) -> Option<ListedMembers> {
        let CommandKind::Configuration { members, .. } = self.kind() else { return None };
        *members
    }
}

impl Default for Command {
    fn default() -> Command {
        "".into()
    }
}

impl From<Arc<str>> for Command {
    fn from(text: Arc<str>) -> Command {
        Command(Arc::new(Parsed { kind: CommandKind::of(&text), text }))
    }
}

impl From<&str> for Command {
    fn from(text: &str) -> Command {
        Arc::<str>::from(text).into()
    }
}

impl From<String> for Command {
    fn from(text: String) -> Command {
        Arc::<str>::from(text).into()
    }
}

/// A set of commands can be asked for a text.
impl Borrow<str> for Command {
    fn borrow(&self) -> &str {
        self.text()
    }
}

impl PartialEq for Command {
    fn eq(&self, other: &Command) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.text() == other.text()
    }
}

impl Eq for Command {}

impl PartialOrd for Command {
    fn partial_cmp(&self, other: &Command) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Command {
    fn cmp(&self, other: &Command) -> Ordering {
        self.text().cmp(other.text())
    }
}

impl Hash for Command {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl Named for Command {
    fn write_named(&self, names: &NodeNames, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&members::renamed(self.text(), NodeNames::STANDARD, names))
    }
}

display_with_standard_names!(Command);

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.text(), f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Entry, NodeSet};
    use rustc_hash::FxBuildHasher;
    use std::assert_matches;
    use std::hash::BuildHasher;

    #[test]
    fn the_text_decides_the_kind() {
        assert_matches!(Command::from("x += 2").kind(), CommandKind::Update(update) if &*update.key == "x");
        assert_matches!(Command::read("x").kind(), CommandKind::Read);
        for text in ["tea", "", "x/=2"] {
            assert_matches!(Command::from(text).kind(), CommandKind::Other);
        }
    }

    #[test]
    fn a_configuration_may_be_invalid_and_is_also_an_update() {
        let valid = Command::from("members ＝ n1, n2");
        assert_eq!(valid.members().map(|members| members.new.voters), Some(NodeSet::full(2)));
        assert_eq!(valid.written_key(), "members");

        let invalid = Command::from("members=7");
        assert!(invalid.is_change_of_members() && invalid.members().is_none());
    }

    #[test]
    fn an_empty_command_is_no_hole() {
        assert!(Entry::hole().is_hole());
        assert!(!Entry { command: Some("".into()), ..Entry::hole() }.is_hole());
    }

    #[test]
    fn a_command_is_compared_and_hashed_as_its_text() {
        assert_eq!(FxBuildHasher.hash_one(Command::from("x=1")), FxBuildHasher.hash_one("x=1"));
        assert_eq!(Command::from("x=1"), Command::from("x=1"));
        assert_ne!(Command::from("x=1"), Command::from("x = 1"));
    }
}
