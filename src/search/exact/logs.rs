//! Questions about the logs of a Raft cluster: who can be elected, which entries are safe, and whether the logs can
//! occur.
//!
//! A log is the list of its entries' terms. There is one log for each node, starting with n1.
//!
//! The verdict of an entry depends on the nodes that can ever win an election. It is safe if all of them have it, doomed
//! if none has it, and at risk otherwise.

use super::log_search::{LogSearch, MAX_STATES, PossibleLeader};
use super::log_tree::LogEnd;
use super::winners::{LogChange, PossibleWinner};
use crate::model::{MAX_NODES, NodeId, NodeSet, UiText, majority_size};
use std::collections::{BTreeMap, BTreeSet};

/// What can become of a log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryStatus {
    /// No run removes it from every log.
    Safe,
    /// One run commits it, and another removes it from every log.
    AtRisk,
    /// No run commits it.
    Doomed,
}

/// An entry that is in some log, and its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryVerdict {
    /// The index, from 1.
    pub index: u64,
    /// The term in which the entry was created.
    pub term: u64,
    /// What can become of it.
    pub status: EntryStatus,
    /// The node that needs the fewest moves to win an election without the entry. It is `None` if the entry is safe.
    pub(super) threat: Option<PossibleWinner>,
}

impl EntryVerdict {
    /// A node that can win an election without this entry, and the other nodes that then vote for it.
    pub fn overwritten_by(&self) -> Option<(NodeId, NodeSet)> {
        self.threat.as_ref().map(|winner| (winner.node, winner.voters))
    }

    /// Whether a log must change before a node without this entry can win.
    pub fn needs_log_changes_to_lose(&self) -> bool {
        !self.log_changes_to_lose().is_empty()
    }

    /// The changes to logs after which that node can win.
    pub(crate) fn log_changes_to_lose(&self) -> &[LogChange] {
        self.threat.as_ref().map_or(&[], |winner| &winner.log_changes)
    }

    /// Whether that node is already the leader of the newest term.
    pub(crate) fn is_missing_on_leader(&self) -> bool {
        self.threat.as_ref().is_some_and(|winner| winner.is_current_leader)
    }
}

/// Each node with its log.
fn nodes(logs: &[Vec<u64>]) -> impl Iterator<Item = (NodeId, &[u64])> {
    NodeId::all(MAX_NODES).zip(logs.iter().map(Vec::as_slice))
}

/// The nodes that would vote for a candidate in a new term, including itself (§5.4.1).
pub fn voters(logs: &[Vec<u64>], candidate: NodeId) -> NodeSet {
    let Some(candidate_log) = logs.get(candidate.index()) else { return NodeSet::default() };
    let candidate_end = LogEnd::of(candidate_log);
    nodes(logs).filter(|(_, log)| LogEnd::of(log) <= candidate_end).map(|(node, _)| node).collect()
}

/// The nodes that can win the next election.
pub fn electable(logs: &[Vec<u64>]) -> NodeSet {
    nodes(logs)
        .map(|(node, _)| node)
        .filter(|node| voters(logs, *node).len() >= majority_size(logs.len()))
        .collect()
}

/// The verdict of every entry, by index and term, if no node is leader or candidate and no message is in flight.
///
/// Returns `None` if the logs have a [`contradiction`], or in the rare case that there are too many states to search.
pub fn entry_verdicts(logs: &[Vec<u64>]) -> Option<Vec<EntryVerdict>> {
    let is_cluster = (1..=usize::from(MAX_NODES)).contains(&logs.len());
    if !is_cluster || contradiction(logs).is_some() {
        return None;
    }
    verdicts_with(logs, &[])
}

/// Like [`entry_verdicts`], but these senders can still act in terms that have already begun.
pub(super) fn verdicts_with(logs: &[Vec<u64>], senders: &[PossibleLeader]) -> Option<Vec<EntryVerdict>> {
    LogSearch::run(logs, senders, MAX_STATES).map(|search| verdicts_of(&search, logs))
}

/// The verdicts that follow from a finished search over these logs.
pub(super) fn verdicts_of(search: &LogSearch<'_>, logs: &[Vec<u64>]) -> Vec<EntryVerdict> {
    // The set removes the copies of an entry, and sorts by index.
    let mut entries = BTreeSet::new();
    for log in logs {
        for (offset, &term) in log.iter().enumerate() {
            entries.insert((offset + 1, term));
        }
    }
    entries.into_iter().map(|(index, term)| judge(search, LogEnd { term, index })).collect()
}

fn judge(search: &LogSearch<'_>, entry: LogEnd) -> EntryVerdict {
    let threat = search.electable_leader_without(entry).cloned();
    let status = if threat.is_none() {
        EntryStatus::Safe
    } else if search.can_elect_leader_with(entry) {
        EntryStatus::AtRisk
    } else {
        EntryStatus::Doomed
    };
    EntryVerdict { index: entry.index as u64, term: entry.term, status, threat }
}

/// Why no run of Raft produces some logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogContradiction {
    /// An entry has a lower term than the one before it, or term 0.
    TermFalls {
        /// The node with this log.
        node: NodeId,
        /// The index of the entry.
        index: u64,
    },
    /// The entries of a term begin at different indexes, although one leader created them all.
    TermStartsAtTwoIndexes {
        /// The term of those entries.
        term: u64,
        /// Two nodes, each with the index of its first entry of that term.
        starts: [(NodeId, u64); 2],
    },
    /// Two logs have an entry with the same index and term, but are not identical up to it (§5.3).
    LogMatching {
        /// The two nodes.
        nodes: [NodeId; 2],
        /// The index of the entry.
        index: u64,
        /// The term of the entry.
        term: u64,
        /// An index at which the logs differ.
        differing_index: u64,
    },
    /// The leader that created the entries of a term cannot have had the votes of a majority (§5.4.1).
    LeaderWithoutMajority {
        /// The term of that leader.
        term: u64,
        /// How many nodes must have had a more up-to-date log at the time.
        more_up_to_date_nodes: usize,
    },
}

impl LogContradiction {
    /// The reason, as a sentence.
    pub fn text(self) -> UiText {
        match self {
            LogContradiction::TermFalls { node, index } => {
                UiText::plain("given.term-falls").with("node", node).with("index", index)
            }
            LogContradiction::TermStartsAtTwoIndexes { term, starts: [(one, first), (other, second)] } => {
                let text = UiText::plain("given.term-begins-twice").with("term", term);
                text.with("one", one).with("first", first).with("other", other).with("second", second)
            }
            LogContradiction::LogMatching { nodes: [one, other], index, term, differing_index } => {
                let text = UiText::plain("given.log-matching").with("one", one).with("other", other);
                text.with("index", index).with("term", term).with("differs", differing_index)
            }
            LogContradiction::LeaderWithoutMajority { term, more_up_to_date_nodes } => {
                UiText::plain("given.no-majority").with("term", term).with("count", more_up_to_date_nodes)
            }
        }
    }
}

/// A reason why these logs cannot occur. `None` means that no [`LogContradiction`] was found, which does not prove that a
/// run produces them.
pub fn contradiction(logs: &[Vec<u64>]) -> Option<LogContradiction> {
    let starts = match term_starts(logs) {
        Ok(starts) => starts,
        Err(contradiction) => return Some(contradiction),
    };

    // The leader of each term must have been elected with the log that precedes the term's first entry.
    for (term, start) in starts {
        let more_up_to_date_nodes = nodes_ahead_of_leader(logs, term, start.log_before);
        let possible_votes = logs.len() - more_up_to_date_nodes;
        if possible_votes < majority_size(logs.len()) {
            return Some(LogContradiction::LeaderWithoutMajority { term, more_up_to_date_nodes });
        }
    }
    None
}

/// Where the entries of a term begin in one node's log.
#[derive(Clone, Copy)]
struct TermStart<'a> {
    node: NodeId,
    /// The node's log before its first entry of the term.
    log_before: &'a [u64],
}

impl TermStart<'_> {
    /// The index of the first entry of the term.
    fn index(self) -> u64 {
        self.log_before.len() as u64 + 1
    }
}

/// Finds where each term begins. Fails if the terms of a log do not rise, or if two logs disagree about a beginning.
fn term_starts(logs: &[Vec<u64>]) -> Result<BTreeMap<u64, TermStart<'_>>, LogContradiction> {
    let mut starts = BTreeMap::new();
    for (node, log) in nodes(logs) {
        for (offset, &term) in log.iter().enumerate() {
            let log_before = &log[..offset];
            let previous_term = LogEnd::of(log_before).term;
            if term == 0 || term < previous_term {
                return Err(LogContradiction::TermFalls { node, index: offset as u64 + 1 });
            }

            if term > previous_term {
                let start = TermStart { node, log_before };
                let first_seen = *starts.entry(term).or_insert(start);
                check_same_start(term, first_seen, start)?;
            }
        }
    }
    Ok(starts)
}

/// One leader created all entries of a term, so they must follow the same entry in every log.
fn check_same_start(term: u64, first: TermStart<'_>, second: TermStart<'_>) -> Result<(), LogContradiction> {
    let index = second.index();
    if first.index() != index {
        let starts = [(first.node, first.index()), (second.node, index)];
        return Err(LogContradiction::TermStartsAtTwoIndexes { term, starts });
    }

    if LogEnd::of(first.log_before) != LogEnd::of(second.log_before) {
        let nodes = [first.node, second.node];
        return Err(LogContradiction::LogMatching { nodes, index, term, differing_index: index - 1 });
    }
    Ok(())
}

/// How many nodes certainly had a more up-to-date log than the leader of a term when it was elected.
///
/// An entry of an earlier term that still exists was already in some log then. If it is more up-to-date than the
/// leader's log, that node refused its vote. One node can account for several such entries, unless they are on
/// conflicting branches. So the result is the number of those branches.
fn nodes_ahead_of_leader(logs: &[Vec<u64>], term: u64, leader_log: &[u64]) -> usize {
    let mut logs_ahead = BTreeMap::new();
    for log in logs {
        let earlier_count = log.partition_point(|entry_term| *entry_term < term);
        let earlier_entries = &log[..earlier_count];
        let end = LogEnd::of(earlier_entries);
        if end > LogEnd::of(leader_log) {
            logs_ahead.insert(end, earlier_entries);
        }
    }

    // Each branch has one log that no other extends.
    let mut branches = 0;
    for end in logs_ahead.keys() {
        if !logs_ahead.values().any(|log| extends(log, *end)) {
            branches += 1;
        }
    }
    branches
}

/// Whether a log has this entry, and more entries after it.
fn extends(log: &[u64], entry: LogEnd) -> bool {
    log.len() > entry.index && log[entry.index - 1] == entry.term
}
