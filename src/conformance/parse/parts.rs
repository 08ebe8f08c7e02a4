//! The kinds of objects in a trace: six types of messages, steps, states, log entries and snapshots.
//!
//! The parser keeps a record of the fields that it has seen in each kind, under the kind's index in [`PARTS`].
//!
//! In that table, the row `message("request_vote_response", &["term", "vote_granted"])` is the type of message with
//! this name, which must have these two fields.

use super::line::{Row, TraceEntry, TraceMessage, TraceState};

/// A kind of object in a trace.
#[derive(Clone, Copy)]
pub(super) struct TraceObjectKind {
    /// The name in remarks. For a message, this is also its type.
    pub name: &'static str,
    /// All fields that the parser knows, in the order of their bits.
    pub known_fields: &'static [&'static str],
    /// The fields that the checks need. If one never occurs, an unknown name may be a misspelling of it.
    pub required_fields: &'static [&'static str],
}

/// A type of message, with its required fields.
const fn message(name: &'static str, required_fields: &'static [&'static str]) -> TraceObjectKind {
    TraceObjectKind { name, known_fields: TraceMessage::NAMES, required_fields }
}

/// All kinds of objects. The constants below name their indexes.
pub(super) const PARTS: [TraceObjectKind; 10] = [
    message("request_vote", &["term", "last_log_index", "last_log_term"]),
    message("request_vote_response", &["term", "vote_granted"]),
    message("append_entries", &["term", "prev_log_index", "prev_log_term", "entries", "leader_commit"]),
    message("append_entries_response", &["term", "success"]),
    message("install_snapshot", &["term", "last_included_index", "last_included_term"]),
    message("install_snapshot_response", &["term"]),
    TraceObjectKind { name: "step", known_fields: Row::NAMES, required_fields: &["states"] },
    TraceObjectKind {
        name: "state",
        known_fields: TraceState::NAMES,
        required_fields: &["role", "current_term", "voted_for", "log", "commit_index"],
    },
    TraceObjectKind { name: "entry", known_fields: TraceEntry::NAMES, required_fields: &["term", "command"] },
    TraceObjectKind { name: "snapshot", known_fields: TraceEntry::NAMES, required_fields: &[] },
];

/// The number of message types, which come first in [`PARTS`].
pub(super) const MESSAGE_TYPES: usize = 6;

// The indexes of the other kinds.
pub(super) const STEP: usize = 6;
pub(super) const STATE: usize = 7;
pub(super) const ENTRY: usize = 8;
pub(super) const SNAPSHOT: usize = 9;
