//! The members of a Raft cluster as a command lists them: `members=n1,n2,n4:learner`, or `members=n1,n2,n3+n3,n4,n5` for
//! a joint configuration.

use super::store::normalize_command;
use super::{Command, MAX_NODES, NodeId, NodeNames, NodeSet};
use crate::util::text::join;
use std::borrow::Cow;
use std::fmt;

/// Marks a command as a configuration.
pub(crate) const PREFIX: &str = "members=";
/// Follows the name of a server that does not vote.
pub(crate) const LEARNER: &str = ":learner";
/// Separates the old voters from the new configuration in the entry for C_old,new.
pub(crate) const SEPARATOR: char = '+';

/// The nodes of one list, such as `n1,n2,n4:learner`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MemberList {
    pub voters: NodeSet,
    /// The nodes that are marked as learners. A node may be listed as a voter too.
    pub learners: NodeSet,
}

impl MemberList {
    /// Parses a list. Returns `None` if one of its items is not a node.
    pub fn parse(list: &str) -> Option<MemberList> {
        let mut members = MemberList::default();
        for member in list.split(',').map(str::trim) {
            match member.strip_suffix(LEARNER) {
                Some(name) => members.learners.insert(name.parse().ok()?),
                None => members.voters.insert(member.parse().ok()?),
            };
        }
        Some(members)
    }

    /// The command that asks for these members.
    pub fn to_command(self) -> Command {
        format!("{PREFIX}{self}").into()
    }
}

/// Lists the voters, and then the learners.
impl fmt::Display for MemberList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let voters = self.voters.iter().map(|node| node.to_string());
        let learners = self.learners.iter().map(|node| format!("{node}{LEARNER}"));
        f.write_str(&join(voters.chain(learners), ","))
    }
}

/// The one or two lists of a configuration. Each has a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ListedMembers {
    /// The first list of a joint configuration.
    pub old: Option<MemberList>,
    pub new: MemberList,
}

impl ListedMembers {
    /// Parses a command as a leader does, which ignores blanks around signs and accepts full-width characters.
    pub(super) fn of_command(command: &str) -> Option<ListedMembers> {
        ListedMembers::parse(&normalize_command(command))
    }

    /// Parses a command that begins exactly with [`PREFIX`].
    pub fn parse(command: &str) -> Option<ListedMembers> {
        let parse_list = |list| MemberList::parse(list).filter(|members| !members.voters.is_empty());

        let lists = command.strip_prefix(PREFIX)?;
        Some(match lists.split_once(SEPARATOR) {
            Some((old, new)) => ListedMembers { old: Some(parse_list(old)?), new: parse_list(new)? },
            None => ListedMembers { old: None, new: parse_list(lists)? },
        })
    }

    /// Every node in the lists.
    pub fn nodes(self) -> impl Iterator<Item = NodeId> {
        self.old.into_iter().chain([self.new]).flat_map(|list| list.voters.union(list.learners).iter())
    }
}

/// Rewrites the lists of a configuration from some names to others. Any other text stays as it is.
pub(crate) fn renamed<'a>(command: &'a str, from: &NodeNames, to: &NodeNames) -> Cow<'a, str> {
    if from == to || !is_change(command) {
        return command.into();
    }

    let normalized = normalize_command(command);
    let mut text = String::from(PREFIX);
    for item in normalized[PREFIX.len()..].split_inclusive([',', SEPARATOR]) {
        let name = item.trim_end_matches([',', SEPARATOR]).trim().trim_suffix(LEARNER);
        let Some(node) = from.parse(name) else { return command.into() };
        text += &item.replacen(name, to.of(node), 1);
    }
    text.into()
}

/// Whether a text asks for a change of the members, even with a list that is not valid.
pub(crate) fn is_change(text: &str) -> bool {
    // The first test is much faster than the second.
    text.trim_start().starts_with(['m', 'ｍ']) && normalize_command(text).starts_with(PREFIX)
}

/// Whether a command has the form of a configuration, even if its servers do not exist.
pub(crate) fn looks_like_configuration(command: &str, allows_joint: bool) -> bool {
    let command = normalize_command(command);
    let Some(list) = command.strip_prefix(PREFIX) else { return false };

    let mut members = list.split(|letter: char| letter == ',' || (allows_joint && letter == SEPARATOR));
    members.all(looks_like_server)
}

/// The names with which a list has the form of a configuration. A name such as `ash` gives way to the node's standard
/// name, unless that belongs to another node.
pub(crate) fn server_names(names: &NodeNames) -> NodeNames {
    let mut servers = Vec::new();
    for node in NodeId::all(MAX_NODES) {
        let own = names.of(node);
        let has_standard_name = names.parse(node.name()) == Some(node);
        let name = if has_standard_name && !looks_like_server(own) { node.name() } else { own };
        servers.push(name.to_string());
    }
    NodeNames::own(&servers)
}

/// Whether an item of a list is written like `n4` or `n4:learner`.
fn looks_like_server(member: &str) -> bool {
    let name = member.trim().trim_end_matches(LEARNER);
    name.strip_prefix('n').is_some_and(|number| number.parse::<u64>().is_ok())
}
