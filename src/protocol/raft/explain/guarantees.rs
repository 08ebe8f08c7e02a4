//! The guarantees of Raft.

use super::fields::{COMMIT, LOG, TERM};
use super::safety_history::{Terms, terms};
use crate::model::safety::key;
use crate::model::{
    Change, Datum, Earlier, Entry, Guarantee, Log, NodeFacts, NodeSet, SafetyHistory, Violation, Witness,
};
use crate::protocol::raft::{Raft, Role};

/// The five safety properties of Figure 3, and four more invariants.
pub static ALL: &[&Guarantee] = &[
    // At most one leader can be elected in a given term.
    &Guarantee::new("election_safety", "Raft §5.2, Figure 3", |change, history| {
        let term = change.of::<Raft>().1.term();
        let leaders = terms(history).leaders.get(term).filter(|leaders| leaders.len() > 1)?;
        Some(vec![("term", term.into()), ("leaders", (*leaders).into())])
    })
    .against(elections),
    // A leader never overwrites or deletes entries in its log; it only appends.
    &Guarantee::new("leader_append_only", "Raft §5.3, Figure 3", leader_only_appends),
    &Guarantee::new("log_matching", "Raft §5.3, Figure 3", logs_match)
        .against(|broken| broken.wrote("other", LOG.index(broken.number("index")))),
    &Guarantee::new("leader_completeness", "Raft §5.4, Figure 3", |it, past| {
        check_leader_logs(it, past, lost_committed)
    })
    .against(|broken| applied(broken, "entry")),
    // No two servers ever apply different entries at the same index.
    &Guarantee::new("state_machine_safety", "Raft §5.4.3, Figure 3", same_entries_applied)
        .against(|broken| applied(broken, "first")),
    &Guarantee::new("durability", "Raft §2, §5.3, §5.4", |it, past| {
        check_leader_logs(it, past, lost_acknowledged).or_else(|| gone(it, past))
    })
    .against(|broken| applied(broken, "entry")),
    // A server votes for at most one candidate in a term, also across crashes.
    &Guarantee::new("one_vote_per_term", "Raft §5.2", |change, history| {
        let node = change.after.id;
        let term = change.after.of::<Raft>().term();
        let votes = terms(history).votes.get(key(term, node)).filter(|votes| votes.len() > 1)?;
        Some(vec![("node", node.into()), ("term", term.into()), ("candidates", (*votes).into())])
    })
    .against(first_vote),
    &Guarantee::new("terms_never_fall", "Raft §5.1", |change, _| {
        let (before, after) = change.of::<Raft>();
        change.decrease(before.term(), after.term())
    })
    .against(|broken| broken.wrote("node", TERM.whole())),
    &Guarantee::new(
        "commits_never_fall",
        "Raft, Figure 2: commitIndex increases monotonically",
        commits_stay,
    )
    .against(|broken| broken.wrote("node", COMMIT.whole())),
];

fn leader_only_appends(change: &Change<'_>, _: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    let term = after.term();
    let stays_leader = [before, after].iter().all(|raft| raft.role == Role::Leader && raft.term() == term);
    if !stays_leader {
        return None;
    }

    let index = before.disk.log.common(&after.disk.log) + 1;
    let lost = before.disk.log.entry(index)?.to_string().into();
    Some(vec![
        ("node", change.after.id.into()),
        ("term", term.into()),
        ("index", index.into()),
        ("entry", lost),
    ])
}

fn same_entries_applied(change: &Change<'_>, history: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    if after.applied == before.applied {
        return None;
    }

    let applied_first = &terms(history).applied;
    let index = after.applied.common(applied_first) + 1;
    let own = after.applied.entry(index)?.to_string().into();
    let first = applied_first.entry(index)?.to_string().into();
    Some(vec![("node", change.after.id.into()), ("index", index.into()), ("own", own), ("first", first)])
}

fn commits_stay(change: &Change<'_>, _: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    let unchanged = before.disk.log == after.disk.log && before.commit_index <= after.commit_index;
    if unchanged || !change.before.up || !change.after.up {
        return None;
    }

    // Deleted entries are no longer committed here, even if others now have their indexes.
    let kept = before.applied.common(&after.disk.log);
    let has_deleted = kept < before.applied.last_index();
    let committed = if has_deleted { kept.min(after.commit_index) } else { after.commit_index };
    change.decrease(before.commit_index, committed)
}

fn elections(broken: &Violation) -> Vec<Earlier> {
    let term = broken.number("term");
    let Datum::Nodes(leaders) = broken.value("leaders") else { return Vec::new() };
    let led = |leader| {
        Earlier::since(move |history| {
            terms(history).leaders.get(term).is_some_and(|all| all.contains(leader))
        })
    };
    leaders.iter().map(led).collect()
}

/// Log Matching: logs with an entry of the same index and term are equal up to it.
fn logs_match(change: &Change<'_>, _: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    let log = &after.disk.log;
    if before.disk.log == *log && change.event.is_some() {
        return None;
    }
    let unchanged = before.disk.log.common(log);
    (change.others)().iter().find_map(|other| {
        let theirs = &other.of::<Raft>().disk.log;
        let last = log.last_index().min(theirs.last_index());
        let same_term = |index: &u64| log.term_at(*index) == theirs.term_at(*index);
        let index = (unchanged + 1..=last).rev().find(same_term)?;
        if log.digest_at(index) == theirs.digest_at(index) {
            return None;
        }

        let term = log.term_at(index).into();
        Some(vec![
            ("node", change.after.id.into()),
            ("other", other.id.into()),
            ("index", index.into()),
            ("term", term),
        ])
    })
}

type Lost = fn(&Raft, &SafetyHistory, u64) -> Option<Witness>;

/// A committed entry that a leader lacks. Checked when an event has made a leader, or has changed a leader's log other
/// than by appending; and for all leaders when entries after this index were applied.
fn check_leader_logs(change: &Change<'_>, history: &SafetyHistory, lost: Lost) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    let lacks = |node: &NodeFacts, from: u64| {
        let leader = Some(node.of::<Raft>()).filter(|raft| raft.role == Role::Leader)?;
        let who = [("node", node.id.into()), ("term", leader.term().into())];
        Some(who.into_iter().chain(lost(leader, history, from)?).collect())
    };

    let still_leader = before.role == Role::Leader && before.term() == after.term();
    let appends = || before.disk.log.common(&after.disk.log) == before.last_index();
    if after.role == Role::Leader && !(still_leader && appends()) {
        return lacks(change.after, 0);
    }
    if after.applied == before.applied {
        return None;
    }
    let from = before.applied.common(&after.applied);
    change.others_up().find_map(|other| lacks(&other, from))
}

/// Leader Completeness: an entry committed in a term is in the logs of the leaders of all higher terms. Only the first
/// missing entry is checked: later ones were committed in no lower term.
fn lost_committed(leader: &Raft, history: &SafetyHistory, _: u64) -> Option<Witness> {
    let Terms { committed, commit_terms, .. } = terms(history);
    let index = committed.common(&leader.disk.log) + 1;
    let entry = committed.entry(index)?.to_string();
    let term = *commit_terms.get(index).filter(|term| **term < leader.term())?;
    Some(vec![("index", index.into()), ("entry", entry.into()), ("committed", term.into())])
}

/// Durability: once the leader of a term has told a client about an entry of that term, every leader of a higher term
/// has it on disk at its index. Other entries may be lost.
fn lost_acknowledged(leader: &Raft, history: &SafetyHistory, from: u64) -> Option<Witness> {
    let (index, entry) = terms(history).lost(&leader.disk.log, leader.term(), from)?;
    Some(vec![("index", index.into()), ("entry", entry.to_string().into())])
}

/// The same for a leader whose term is no higher, because disks were lost. No new leader may lack an entry that a
/// client was told about in its own term, or in a later one, unless a majority still has it, which will elect another
/// leader.
fn gone(change: &Change<'_>, history: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Raft>();
    let term = after.term();
    if after.role != Role::Leader || (before.role, before.term()) == (Role::Leader, term) {
        return None;
    }

    let mut nodes = None;
    let is_retained = |index: u64, entry: &Entry| {
        let nodes: &Vec<NodeFacts> = nodes
            .get_or_insert_with(|| (change.others)().into_iter().chain([change.after.clone()]).collect());
        let holds = |node: &&NodeFacts| node.of::<Raft>().disk.log.entry(index) == Some(entry);
        let holders: NodeSet = nodes.iter().filter(holds).map(|node| node.id).collect();
        nodes.iter().any(|node| node.of::<Raft>().extensions.members.is_quorum(holders))
    };
    let (index, entry) = terms(history).lost_late(&after.disk.log, term, is_retained)?;
    let what = [("index", index.into()), ("entry", entry.to_string().into())];
    Some([("node", change.after.id.into()), ("term", term.into())].into_iter().chain(what).collect())
}

/// The event that first applied the entry named in the witness.
fn applied(broken: &Violation, entry: &str) -> Vec<Earlier> {
    let index = broken.number("index");
    let entry = broken.value(entry).to_string();
    let is = move |log: &Log| log.entry(index).is_some_and(|there| there.to_string() == entry);
    vec![Earlier::since(move |history| is(&terms(history).applied) || is(&terms(history).committed))]
}

fn first_vote(broken: &Violation) -> Vec<Earlier> {
    let Datum::Node(voter) = broken.value("node") else { return Vec::new() };
    let vote = key(broken.number("term"), voter);
    vec![Earlier::since(move |history| terms(history).votes.get(vote).is_some_and(|cast| !cast.is_empty()))]
}

#[cfg(test)]
mod tests;
