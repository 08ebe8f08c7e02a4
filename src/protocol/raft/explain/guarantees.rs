//! The guarantees of Raft: the safety properties of Figure 3, and four more invariants.
//!
//! Each check looks at what one step changed at one node. It returns a witness, the values that show the violation, or
//! `None` if its guarantee holds. [`Guarantee`] explains the parts of a check. The two guarantees about what every leader
//! must have are in [`leaders`].

use super::fields::{COMMIT, LOG, TERM};
use super::safety_history::raft_record;
use crate::model::safety::epoch_node_key;
use crate::model::{
    Datum, EarlierEvent, Guarantee, Log, NodeChange, NodeId, SafetyHistory, Violation, ViolationValues,
};
use crate::protocol::raft::{Raft, Role};

mod leaders;

/// The five safety properties of Figure 3, and four more invariants.
pub static ALL: &[&Guarantee] = &[
    &Guarantee::new("election_safety", "Raft §5.2, Figure 3", one_leader_per_term)
        .contradicted_events(elections),
    &Guarantee::new("leader_append_only", "Raft §5.3, Figure 3", leader_only_appends),
    &Guarantee::new("log_matching", "Raft §5.3, Figure 3", logs_match).contradicted_events(|violation| {
        violation.last_write_of("other", LOG.index(violation.number("index")))
    }),
    &Guarantee::new("leader_completeness", "Raft §5.4, Figure 3", leaders::have_committed_entries)
        .contradicted_events(|violation| first_application(violation, "entry")),
    &Guarantee::new("state_machine_safety", "Raft §5.4.3, Figure 3", same_entries_applied)
        .contradicted_events(|violation| first_application(violation, "first")),
    &Guarantee::new("durability", "Raft §2, §5.3, §5.4", leaders::have_acknowledged_entries)
        .contradicted_events(|violation| first_application(violation, "entry")),
    &Guarantee::new("one_vote_per_term", "Raft §5.2", one_vote_per_term).contradicted_events(first_vote),
    &Guarantee::new("terms_never_fall", "Raft §5.1", terms_never_fall)
        .contradicted_events(|violation| violation.last_write_of("node", TERM.whole())),
    &Guarantee::new(
        "commits_never_fall",
        "Raft, Figure 2: commitIndex increases monotonically",
        commits_never_fall,
    )
    .contradicted_events(|violation| violation.last_write_of("node", COMMIT.whole())),
];

/// Election Safety: no term has two leaders.
fn one_leader_per_term(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let term = change.after.state_as::<Raft>().term();
    let leaders = raft_record(history).leaders.get(term).copied().unwrap_or_default();
    if leaders.len() <= 1 {
        return None;
    }
    Some(vec![("term", term.into()), ("leaders", leaders.into())])
}

/// Leader Append-Only: while a server leads, its log only grows at the end.
fn leader_only_appends(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    let term = after.term();
    let stays_leader = before.role == Role::Leader && after.role == Role::Leader && before.term() == term;
    if !stays_leader {
        return None;
    }

    // If the leader has only appended, its old log ends before the first change.
    let first_changed = before.disk.log.common_prefix_len(&after.disk.log) + 1;
    let lost_entry = before.disk.log.entry(first_changed)?;
    Some(vec![
        ("node", change.after.id.into()),
        ("term", term.into()),
        ("index", first_changed.into()),
        ("entry", lost_entry.into()),
    ])
}

/// Log Matching: logs with an entry of the same index and term are equal up to it.
fn logs_match(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    let log = &after.disk.log;
    let is_initial_state = change.event.is_none();
    if before.disk.log == *log && !is_initial_state {
        return None;
    }

    let first_changed = before.disk.log.common_prefix_len(log) + 1;
    for other in (change.others)() {
        if let Some(index) = false_match(log, &other.state_as::<Raft>().disk.log, first_changed) {
            return Some(vec![
                ("node", change.after.id.into()),
                ("other", other.id.into()),
                ("index", index.into()),
                ("term", log.term_at(index).into()),
            ]);
        }
    }
    None
}

/// An index from `first_index` on at which two logs have the same term, although they are not equal up to there.
fn false_match(log: &Log, other_log: &Log, first_index: u64) -> Option<u64> {
    // A digest covers all earlier entries, so only the last index with equal terms must be checked.
    let last_shared = log.last_index().min(other_log.last_index());
    let index =
        (first_index..=last_shared).rfind(|index| log.term_at(*index) == other_log.term_at(*index))?;
    if log.digest_at(index) == other_log.digest_at(index) { None } else { Some(index) }
}

/// State Machine Safety: no two servers ever apply different entries at the same index.
fn same_entries_applied(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    if after.applied == before.applied {
        return None;
    }

    // The server agrees with the history if one of the two logs ends before they differ.
    let applied_first = &raft_record(history).first_applied;
    let index = after.applied.common_prefix_len(applied_first) + 1;
    let entry = after.applied.entry(index)?;
    let first_entry = applied_first.entry(index)?;
    Some(vec![
        ("node", change.after.id.into()),
        ("index", index.into()),
        ("own", entry.into()),
        ("first", first_entry.into()),
    ])
}

/// A server votes for at most one candidate in a term, also across crashes.
fn one_vote_per_term(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let voter = change.after.id;
    let term = change.after.state_as::<Raft>().term();
    let candidates = raft_record(history).votes.get(epoch_node_key(term, voter)).copied().unwrap_or_default();
    if candidates.len() <= 1 {
        return None;
    }
    Some(vec![("node", voter.into()), ("term", term.into()), ("candidates", candidates.into())])
}

/// A server's term never falls, not even in a crash.
fn terms_never_fall(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    change.violation_if_decreased(before.term(), after.term())
}

/// The commit index of a running server never falls, and the server deletes no committed entry.
fn commits_never_fall(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    let stays_up = change.before.up && change.after.up;
    let has_lost_nothing = before.disk.log == after.disk.log && before.commit_index <= after.commit_index;
    if !stays_up || has_lost_nothing {
        return None;
    }

    // Deleting a committed entry counts as lowering the commit index, even if another entry takes its place.
    let last_kept = before.applied.common_prefix_len(&after.disk.log);
    let has_deleted = last_kept < before.applied.last_index();
    let still_committed = if has_deleted { last_kept.min(after.commit_index) } else { after.commit_index };
    let mut witness = change.violation_if_decreased(before.commit_index, still_committed)?;

    if has_deleted {
        let first_lost = last_kept + 1;
        let fate = if first_lost <= after.disk.log.last_index() { "replaced" } else { "deleted" };
        witness.push((fate, first_lost.into()));
    }
    Some(witness)
}

/// The events in which the rival leaders of a violation were elected.
fn elections(violation: &Violation) -> Vec<EarlierEvent> {
    let term = violation.number("term");
    let Datum::Nodes(leaders) = violation.value("leaders") else { return Vec::new() };
    leaders.iter().map(|leader| election(leader, term)).collect()
}

/// The event in which a server became the leader of a term.
fn election(leader: NodeId, term: u64) -> EarlierEvent {
    EarlierEvent::first_satisfying(move |history| {
        raft_record(history).leaders.get(term).is_some_and(|elected| elected.contains(leader))
    })
}

/// The event in which a server first applied an entry. `argument` is the name under which the witness holds that entry.
fn first_application(violation: &Violation, argument: &str) -> Vec<EarlierEvent> {
    let index = violation.number("index");
    let entry_text = violation.value(argument).to_string();
    vec![EarlierEvent::first_satisfying(move |history| {
        let recorded = raft_record(history);
        has_entry(&recorded.first_applied, index, &entry_text)
            || has_entry(&recorded.longest_applied, index, &entry_text)
    })]
}

/// Whether a log has the entry that a witness quotes.
fn has_entry(log: &Log, index: u64, entry_text: &str) -> bool {
    log.entry(index).is_some_and(|entry| entry.to_string() == entry_text)
}

/// The event in which a server first voted in the term of the violation.
fn first_vote(violation: &Violation) -> Vec<EarlierEvent> {
    let Datum::Node(voter) = violation.value("node") else { return Vec::new() };
    let term = violation.number("term");
    vec![EarlierEvent::first_satisfying(move |history| raft_record(history).has_voted(voter, term))]
}

#[cfg(test)]
mod tests;
