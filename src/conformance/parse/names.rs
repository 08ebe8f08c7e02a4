//! Finds the meaning of the words in a trace: the types of messages, roles, timers and the kinds of events.
//!
//! Implementations use their own identifiers, such as `RequestVoteArgs`, `StateLeader` or `electionTimeout`.

use super::line::Row;
use super::parts::{MESSAGE_TYPES, PARTS};
use super::spellings::{self, is_same_name, lowercase_alphanumerics};
use crate::model::{Diagnostic, Timer};
use crate::protocol::raft::{PROFILE, Role};

/// The kinds of events that any trace may use.
pub(super) const KINDS: [&str; 6] = ["deliver", "timeout", "client_request", "read", "crash", "restart"];
/// Further kinds that synod's own traces use for faults.
const FAULT_KINDS: [&str; 8] = ["drop", "duplicate", "partition", "heal", "note", "pause", "resume", "slow"];
/// Further kinds that synod's own traces use for the commands of clients and operators.
const COMMAND_KINDS: [&str; 7] = ["again", "transfer", "force", "compact", "restore", "wipe", "timeouts"];

/// The message types that Figure 2 does not have, but that are accepted beside its own.
const EXTENSION_TYPES: [&str; 3] = ["pre_vote", "pre_vote_response", "timeout_now"];

const ROLES: [Role; 3] = [Role::Follower, Role::Candidate, Role::Leader];

/// The standard name of a message type.
pub(super) fn message_type(name: &str) -> Option<&'static str> {
    message_part(name).map(|part| PARTS[part].name)
}

/// The index in [`PARTS`] of a message type. The cheapest comparison is tried first.
pub(super) fn message_part(name: &str) -> Option<usize> {
    let types = &PARTS[..MESSAGE_TYPES];
    if let Some(index) = types.iter().position(|part| part.name == name) {
        return Some(index);
    }
    if let Some(index) = types.iter().position(|part| is_spelling_of(part.name, name)) {
        return Some(index);
    }

    let standard = spellings::message_type(name)?;
    types.iter().position(|part| part.name == standard)
}

/// Whether a name is the `standard` one in another case, or with another suffix for requests or replies.
fn is_spelling_of(standard: &str, name: &str) -> bool {
    let (call, suffixes): (&str, &[&str]) = match standard.strip_suffix("_response") {
        Some(call) => (call, &["response", "reply", "result", "results"]),
        None => (standard, &["", "args", "request"]),
    };
    suffixes
        .iter()
        .any(|suffix| lowercase_alphanumerics(call).chain(suffix.bytes()).eq(lowercase_alphanumerics(name)))
}

/// Whether a message type belongs to an extension of Figure 2.
pub(super) fn is_extension(name: &str) -> bool {
    EXTENSION_TYPES.iter().any(|known| is_same_name(known, name))
}

/// The role for a word: `StateLeader` is a leader. A node in the pre-vote phase is a follower.
pub(super) fn role(word: &str) -> Result<Role, Diagnostic> {
    if let Some(role) = ROLES.into_iter().find(|role| word.eq_ignore_ascii_case(role.name())) {
        return Ok(role);
    }

    let lowercase = word.to_lowercase();
    match ROLES.into_iter().find(|role| lowercase.ends_with(role.name())) {
        Some(_) if is_precandidate(word) => Ok(Role::Follower),
        Some(role) => Ok(role),
        None => Err(Diagnostic::unknown_word("error.record-role", word, ROLES.map(Role::name))),
    }
}

/// Whether a role is that of a node in the pre-vote phase, such as `StatePreCandidate`.
pub(super) fn is_precandidate(role: &str) -> bool {
    role.as_bytes().windows(3).any(|window| window.eq_ignore_ascii_case(b"pre"))
}

/// The timer for a word: `electionTimeout` is the election timer.
pub(super) fn timer(name: &str) -> Option<&'static Timer> {
    let lowercase = name.to_lowercase();
    PROFILE.timers.iter().copied().find(|timer| lowercase.contains(timer.name))
}

pub(super) fn is_known_kind(kind: &str) -> bool {
    KINDS.contains(&kind) || FAULT_KINDS.contains(&kind) || COMMAND_KINDS.contains(&kind)
}

impl Row<'_> {
    /// The kind of the line's event, in its standard spelling if it has one.
    pub(super) fn kind(&self) -> &str {
        let kind = self.kind.text();
        if is_known_kind(kind) {
            return kind;
        }

        // A line with a message to its own node is a delivery, whatever it calls itself.
        if let Some(message) = &self.message
            && (self.node.is_absent() || self.node == message.to)
        {
            return "deliver";
        }
        KINDS.into_iter().find(|known| is_same_name(known, kind)).unwrap_or(kind)
    }
}
