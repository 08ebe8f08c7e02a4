//! The requirements of Figures 2 and 13 that a step can break.
//!
//! Each row of the table below defines one constant. For example:
//!
//! ```text
//! CHECK = "spec.check", DivergingLogs, [ENTRY_MISSING, ENTRY_DIFFERS];
//! ```
//!
//! | Column | Meaning |
//! |---|---|
//! | `CHECK` | The name by which a rule of the specification refers to the requirement |
//! | `"spec.check"` | The catalog key of the sentence that states it |
//! | `DivergingLogs` | The `Risk` if it is broken, or `Nothing` for no guarantee |
//! | `[ENTRY_MISSING, …]` | The rules by which synod's own Raft meets it. A report names one of these. |
//!
//! Two requirements may share a sentence if their risks differ.

use crate::model::{Risk, Rule};
use crate::protocol::raft::rules;

/// One sentence of the paper.
pub(crate) struct Requirement {
    /// The catalog key of the sentence.
    pub sentence_key: &'static str,
    /// The rules by which synod's own Raft meets it, with the main one first. They give a finding its name.
    pub rules: &'static [&'static Rule],
    /// What depends on it.
    pub risk: Risk,
}

impl Requirement {
    /// Whether this is one of the rules by which synod's own Raft meets the requirement.
    pub(super) fn includes(&self, rule: &Rule) -> bool {
        self.rules.iter().any(|own_rule| own_rule.name == rule.name)
    }
}

/// Defines one static [`Requirement`] for each row, which is written as `NAME = sentence, risk, [rules]`.
macro_rules! requirements {
    ($($(#[$doc:meta])* $name:ident = $sentence:literal, $risk:ident, [$($rule:ident),+];)*) => {
        $($(#[$doc])* pub(crate) static $name: Requirement =
            Requirement { sentence_key: $sentence, rules: &[$(&rules::$rule),+], risk: Risk::$risk };)*
    };
}

requirements! {
    // State, and rules for all servers.
    /// The term and the vote survive a restart.
    PERSIST_VOTE = "spec.persist", TwoLeaders, [RESTART];
    /// The log survives a restart.
    PERSIST_LOG = "spec.persist", DivergingLogs, [RESTART];
    /// A node that sees a higher term adopts it, and becomes a follower.
    NEWER_TERM = "spec.newer-term", TwoLeaders, [NEWER_TERM, STEP_DOWN];
    /// A message from an earlier term changes no term, vote or role.
    STALE_VOTE = "spec.older-term", TwoLeaders, [STALE_VOTE, STALE_APPEND, STALE_REPLY];
    /// A message from an earlier term changes no log and no index.
    STALE_ENTRIES = "spec.older-term", DivergingLogs, [STALE_APPEND, STALE_VOTE, STALE_REPLY];
    /// A reply has its sender's current term.
    REPLY_TERM = "spec.reply-term", TwoLeaders, [NEWER_TERM];

    // RequestVote, and rules for followers and candidates.
    /// After an election timeout, a node raises its term, votes for itself and asks for votes.
    ELECTION = "spec.election", TwoLeaders, [ELECTION_TIMEOUT];
    /// RequestVote has the candidate's term and the end of its log.
    VOTE_REQUEST = "spec.vote-request", DivergingLogs, [ELECTION_TIMEOUT];
    /// Only the leader or a granted vote resets the election timer of a follower.
    TIMER = "spec.timer", Nothing, [ELECTION_TIMEOUT];
    /// A node votes for at most one candidate in a term.
    ONE_VOTE = "spec.one-vote", TwoLeaders, [ONE_VOTE, GRANT_VOTE, VOTE_AGAIN];
    /// A node votes only for a candidate whose log is at least as up-to-date as its own.
    UP_TO_DATE = "spec.up-to-date", DivergingLogs, [UP_TO_DATE];
    /// Otherwise, it grants its vote.
    GRANT = "spec.grant", Nothing, [GRANT_VOTE, VOTE_AGAIN];
    /// A candidate becomes leader with the votes of a majority.
    MAJORITY = "spec.majority", TwoLeaders, [MAJORITY_OF_VOTES, VOTES_MISSING, SAME_VOTE, VOTE_DENIED, NOT_CANDIDATE];
    /// A candidate that hears from the leader of its term becomes a follower.
    YIELD = "spec.yield", Nothing, [CANDIDATE_YIELDS];

    // AppendEntries.
    /// A follower rejects entries unless it has the entry before them.
    CHECK = "spec.check", DivergingLogs, [ENTRY_MISSING, ENTRY_DIFFERS];
    /// It deletes entries only from the first conflict on.
    CONFLICT = "spec.conflict", DivergingLogs, [DELETE_CONFLICT, ALREADY_THERE, NOTHING_NEW];
    /// It appends the entries that it lacks.
    APPEND = "spec.append", DivergingLogs, [APPEND_ENTRIES];
    /// It acknowledges what it has accepted, and no more.
    ACKNOWLEDGE = "spec.acknowledge", DivergingLogs, [APPEND_ENTRIES, DELETE_CONFLICT, ALREADY_THERE, NOTHING_NEW];
    /// It commits what the leader has committed, as far as their logs are known to match.
    FOLLOW = "spec.follow", DivergingLogs, [FOLLOW_COMMIT];

    // Rules for leaders.
    /// A new leader resets nextIndex and matchIndex.
    NEW_LEADER = "spec.new-leader", DivergingLogs, [MATCH];
    /// A leader sends heartbeats to all followers.
    HEARTBEAT = "spec.heartbeat", Nothing, [HEARTBEAT];
    /// Only a leader appends a client's command, with its own term.
    REQUEST = "spec.request", DivergingLogs, [APPEND_REQUEST, NOT_LEADER, NO_LEADER];
    /// A leader never changes or deletes its entries.
    APPEND_ONLY = "spec.append-only", DivergingLogs, [APPEND_REQUEST];
    /// Only a leader sends AppendEntries, with a part of its own log.
    SEND_ENTRIES = "spec.send-entries", DivergingLogs, [HEARTBEAT];
    /// matchIndex follows what a follower has acknowledged.
    MATCH = "spec.match", DivergingLogs, [MATCH, MATCH_KNOWN, BACK_UP, BACK_UP_NO_FURTHER];
    /// nextIndex moves forward after a success, and back after a rejection.
    NEXT = "spec.next", Nothing, [BACK_UP, BACK_UP_NO_FURTHER, MATCH, MATCH_KNOWN];
    /// A leader commits an entry once a majority has it.
    COMMIT = "spec.commit", DivergingLogs, [COMMIT_BY_MAJORITY, NO_NEW_MAJORITY];
    /// It counts replicas only for entries of its own term.
    OWN_TERM = "spec.own-term", DivergingLogs, [COMMIT_OWN_TERM];

    // Snapshots.
    /// A snapshot replaces only committed entries.
    COMPACT = "spec.compact", DivergingLogs, [COMPACT];
    /// A snapshot that is sent ends with a committed entry of the sender's log.
    SEND_SNAPSHOT = "spec.send-snapshot", DivergingLogs, [SEND_SNAPSHOT];
    /// A follower keeps its log if that has the snapshot's last entry, and otherwise replaces it.
    INSTALL = "spec.install", DivergingLogs, [TAKE_SNAPSHOT, SNAPSHOT_FITS, OLD_SNAPSHOT];
}

/// Whether a rule counts the nodes that are needed to elect a leader or to commit an entry.
pub(crate) fn counts_quorum(rule: &'static Rule) -> bool {
    MAJORITY.includes(rule) || COMMIT.includes(rule)
}

/// Whether a rule is only about a node's own vote and log, so that it is the same whoever the members are.
pub(crate) fn is_independent_of_members(rule: &'static Rule) -> bool {
    let requirements = [
        &PERSIST_LOG,
        &ONE_VOTE,
        &UP_TO_DATE,
        &CHECK,
        &CONFLICT,
        &ACKNOWLEDGE,
        &FOLLOW,
        &APPEND_ONLY,
        &INSTALL,
    ];
    requirements.iter().any(|requirement| requirement.includes(rule))
}
