//! The fates of writes that become log entries, in Raft and in primary-backup replication. A write's [`WriteFate`] says
//! whether it has committed, may still commit or never will, whatever its client was told.
//!
//! A node that accepts a write issues a [`Ticket`], which holds the index and the term (`epoch`) of its entry. A Raft
//! entry can commit if some node can win an election with it, and is *doomed* otherwise. That is usually plain from
//! the present logs, and the [search over logs](LogSearch) decides the rest.

use super::WriteFate;
use crate::model::{
    AnyEnvelope, Attempt, Datum, Facts, Log, NodeFacts, NodeId, Request, RequestStatus, Ticket,
};
use crate::protocol::passive::Passive;
use crate::protocol::raft::explain::overview::observations::is_electable;
use crate::protocol::raft::explain::safety_history::committed_log;
use crate::protocol::raft::{Raft, raft_record};
use crate::search::exact::log_search::LogSearch;
use crate::search::exact::raft_senders::senders;
use crate::search::exact::raft_state::{has_fixed_members, is_newest_term_taken, logs_of, rafts};
use std::cell::OnceCell;
use std::collections::BTreeMap;

/// The limit on the states of the search. It is low, because the search runs between a key press and the next frame.
const MAX_STATES: usize = 5_000;

/// For each term, the last index of an entry of that term with which some node can win an election.
type Committable = BTreeMap<u64, u64>;

/// Decides which entries of a Raft cluster can still commit.
pub(super) struct EntryFates<'a> {
    facts: &'a Facts,
    /// Whether the run has had no bug, lost disk or violation, so that its future follows from the rules.
    is_predictable: bool,
    /// The result of the search, which few states need. `None` inside means that it gave up.
    committable: OnceCell<Option<Committable>>,
}

impl<'a> EntryFates<'a> {
    pub fn new(facts: &'a Facts, is_predictable: bool) -> EntryFates<'a> {
        EntryFates { facts, is_predictable, committable: OnceCell::new() }
    }

    /// The fate of the attempt whose entry has the term and index in `ticket`.
    pub fn of_write(&self, request: &Request, ticket: Ticket) -> Option<WriteFate> {
        let attempt = Request { ticket, ..request.clone() };
        let history = &self.facts.safety;
        let is_replicated = self.is_predictable && has_request(committed_log(history), request, ticket);
        if is_replicated || self.facts.profile.was_executed(&attempt, history) {
            return Some(WriteFate::Committed);
        }

        // A request without an index, such as a change of members that must wait, has no entry yet.
        if ticket.index == 0 {
            return None;
        }

        let can_commit = self.can_commit(ticket)?;
        Some(if can_commit { WriteFate::MayCommit } else { WriteFate::NeverCommits })
    }

    /// The first index from which no entry of a node's log can ever commit.
    pub fn first_uncommittable_index(&self, node: NodeId) -> Option<u64> {
        let log = &self.facts.node(node)?.state_as::<Raft>().disk.log;
        let first_uncommitted = log.common_prefix_len(committed_log(&self.facts.safety)) + 1;
        if first_uncommitted > log.last_index() || !self.is_doomed(log, log.last_index()) {
            return None;
        }

        // An entry commits together with all before it. So the doomed entries are the end of the log, and a binary
        // search finds the first.
        let mut low = first_uncommitted;
        let mut high = log.last_index();
        while low < high {
            let middle = low.midpoint(high);
            if self.is_doomed(log, middle) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Some(high)
    }

    fn is_doomed(&self, log: &Log, index: u64) -> bool {
        let epoch = log.term_at(index).unwrap_or_default();
        self.can_commit(Ticket { epoch, index }) == Some(false)
    }

    /// Whether some run commits an entry. `None` if that is not established.
    pub fn can_commit(&self, entry: Ticket) -> Option<bool> {
        let facts = self.facts;
        if !self.is_predictable || !has_fixed_members(facts) || !is_newest_term_taken(facts) {
            return None;
        }

        // Every future leader has the committed entries, and after them only entries of their last term or a later one.
        // So an entry with a lower index or term commits only if it is among them.
        let committed = committed_log(&facts.safety);
        if entry.index <= committed.last_index() || entry.epoch < committed.last_term() {
            return Some(contains(committed, entry));
        }

        // A node that can win an election now can commit its whole log.
        if rafts(facts).any(|raft| contains(&raft.disk.log, entry) && is_electable(raft, facts)) {
            return Some(true);
        }

        // Otherwise some log would have to change first, and only the search knows whether that can happen.
        let committable = self.committable.get_or_init(|| search_committable(facts)).as_ref()?;
        Some(committable.get(&entry.epoch).is_some_and(|last| entry.index <= *last))
    }
}

/// Whether a log has an entry with this index and term.
fn contains(log: &Log, entry: Ticket) -> bool {
    log.term_at(entry.index) == Some(entry.epoch)
}

/// Runs the search over logs. Returns `None` if it gives up.
fn search_committable(facts: &Facts) -> Option<Committable> {
    let logs = logs_of(facts);
    let senders = senders(facts, &logs);
    let search = LogSearch::run(&logs, &senders, MAX_STATES)?;

    // The logs come in ascending order, so the highest index of each term overwrites the others.
    Some(search.electable_log_ends().map(|end| (end.term, end.index as u64)).collect())
}

/// Whether a log has the entry of this request. After a lost disk, a rival entry can have the same index and term.
fn has_request(log: &Log, request: &Request, entry: Ticket) -> bool {
    let Some(stored) = log.entry(entry.index).and_then(|stored| stored.command.as_ref()) else {
        return false;
    };
    // A change of members is stored in a different form than it was requested in.
    let is_same_command = *stored == request.command
        || (stored.is_change_of_members() && request.command.is_change_of_members());
    contains(log, entry) && is_same_command
}

/// Like [`has_request`], for the log of a node of either protocol.
pub(super) fn node_has_request(node: &NodeFacts, request: &Request, entry: Ticket) -> bool {
    match node.state.downcast_ref::<Passive>() {
        Some(server) => has_request(server.writes(), request, entry),
        None => has_request(&node.state_as::<Raft>().disk.log, request, entry),
    }
}

/// What has gone wrong with a confirmed write, if anything.
pub(super) fn after_confirmation(facts: &Facts, request: &Request, entry: Ticket) -> Option<WriteFate> {
    let has_entry = entry.index > 0;
    if !has_entry {
        return None;
    }

    let is_stored = facts.nodes.iter().any(|node| node_has_request(node, request, entry));
    if !is_stored && !is_in_flight(facts, request, entry) {
        return Some(WriteFate::ConfirmedButLost);
    }

    // The leader that confirmed a write must have it, and so must every later one.
    let leader = facts.newest_leader()?;
    let is_missing = leader.epoch >= entry.epoch && !node_has_request(leader, request, entry);
    if is_missing { Some(WriteFate::ConfirmedButMissingAt(leader.id)) } else { None }
}

/// Whether a message may still bring an entry to a node.
fn is_in_flight(facts: &Facts, request: &Request, entry: Ticket) -> bool {
    facts.messages.iter().any(|flight| carries_entry(&*flight.message, request, entry))
}

fn carries_entry(message: &dyn AnyEnvelope, request: &Request, entry: Ticket) -> bool {
    message.fields().into_iter().any(|field| match field {
        (_, Datum::Entries(entries)) => has_request(entries.log(), request, entry),
        // A snapshot and a primary's update say only how many entries they cover.
        ("last_included_index", Datum::Number(last)) => entry.index <= last,
        ("number", Datum::Number(last)) => entry.index <= last && message.epoch() == entry.epoch,
        _ => false,
    })
}

/// The fate of a write whose client will get no reply, if the primary has it.
pub(super) fn at_primary(facts: &Facts, request: &Request, attempt: &Attempt) -> Option<WriteFate> {
    let primary = facts.newest_leader()?;
    let gets_no_reply = matches!(attempt.status, RequestStatus::Unknown);
    if !gets_no_reply || !node_has_request(primary, request, attempt.ticket) {
        return None;
    }

    // A primary that confirms a write commits all before it.
    let is_committed = contains(&raft_record(&facts.safety).longest_applied, attempt.ticket);
    Some(if is_committed { WriteFate::Committed } else { WriteFate::HeldByPrimary(primary.id) })
}
