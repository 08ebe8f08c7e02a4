//! The wordings of Raft's log replication: which entries were appended, replaced and committed, and who has them.
//!
//! See [narrators](crate::explain::step::narrator) for how a statement about an entry is reworded.

use crate::explain::step::statement::Detail;
use crate::explain::step::{Statement, StepContext, StepDescription, Weight, nodes_where};
use crate::model::{AnyEnvelope, Command, Datum, Log, NodeId, NodeSet};
use crate::protocol::raft::explain::safety_history::committed_log;
use crate::protocol::raft::rules::{
    ALREADY_THERE, APPEND_ENTRIES, APPEND_REQUEST, BACK_UP, COMMIT_BY_MAJORITY, COMMIT_OWN_TERM, COVERED,
    DELETE_CONFLICT, HEARTBEAT, MATCH, MATCH_KNOWN, NOTHING_NEW, STEP_DOWN,
};
use crate::protocol::raft::{Raft, Role, raft_record};

/// Chooses the wordings that follow from the node's state before and after the step.
pub(super) fn refine(description: &mut StepDescription, before: &Raft, after: &Raft) {
    // What a follower does.
    refine_deletion(description, &before.disk.log, &after.disk.log);
    refine_append(description, &before.disk.log, &after.disk.log);
    refine_first_heartbeat(description, before, after);
    refine_kept_entries(description, &after.disk.log);

    // What a leader does.
    description.refine_unsent_heartbeat(&HEARTBEAT);
    if let Some(append) = description.silent_action_mut(&APPEND_REQUEST) {
        append.set_cause("rule.raft.append-request.alone");
    }
    refine_resending(description);
    refine_match(description, before);
    refine_empty_match(description);
    refine_retry(description, before);
    refine_commit(description, &after.disk.log);
}

/// Reports a deletion and the entries that fill the gap as one replacement.
fn refine_deletion(description: &mut StepDescription, old_log: &Log, new_log: &Log) {
    if !description.follows(&APPEND_ENTRIES) {
        return;
    }
    let Some(deletion) = description.action_mut(&DELETE_CONFLICT) else { return };

    let index = deletion.number("index");
    let is_single_entry = old_log.last_index() == index && new_log.last_index() == index;
    if is_single_entry
        && let Some(old_command) = command_at(old_log, index)
        && let Some(new_command) = command_at(new_log, index)
        && old_command != new_command
    {
        deletion.set("command", old_command).set("other", new_command);
        deletion.set_outcome("rule.raft.delete-conflict.replaces-one");
    } else {
        deletion.set_outcome("rule.raft.delete-conflict.replaces");
    }
    description.mark_minor(&[&APPEND_ENTRIES]);

    // If a leader steps down in the same step, the lost entries matter more.
    description.set_weight(&[&STEP_DOWN], Weight::Surprise);
}

/// Names the command of a single new entry, and says why the consistency check passed.
fn refine_append(description: &mut StepDescription, old_log: &Log, log: &Log) {
    let is_covered_by_snapshot = description.follows(&COVERED);
    let Some(append) = description.action_mut(&APPEND_ENTRIES) else { return };
    append.set("start", old_log.last_index() + 1);

    let last_index = append.number("last");
    if *append.argument("range") == Datum::Range(last_index, last_index) {
        match command_at(log, last_index) {
            Some(command) => append.set("command", command).set_outcome("rule.raft.append-entries.one"),
            None => append.set_outcome("rule.raft.append-entries.no-op"),
        };
    }

    let prev_log_index = append.number("prev");
    if prev_log_index == 0 {
        append.set_cause("rule.raft.append-entries.first").set_answer("rule.because.raft.append-entries");
    } else if !is_covered_by_snapshot {
        append.set_cause("rule.raft.append-entries.matches").set_answer("rule.because.raft.append-entries");
    }
}

/// Says so if a heartbeat tells the follower of a new leader.
fn refine_first_heartbeat(description: &mut StepDescription, before: &Raft, after: &Raft) {
    if before.leader != after.leader
        && let Some(heartbeat) = description.action_mut(&NOTHING_NEW)
    {
        heartbeat.set("term", after.term()).set_outcome("rule.raft.nothing-new.follows");
        heartbeat.set_cause("rule.raft.nothing-new.announced");
    }
}

/// Says why a follower keeps the entries that come after those of the leader's message.
fn refine_kept_entries(description: &mut StepDescription, log: &Log) {
    for (rule, end_of_message) in [(&ALREADY_THERE, "last"), (&NOTHING_NEW, "prev")] {
        let Some(action) = description.action_mut(rule) else { continue };
        let first_kept = action.number(end_of_message) + 1;
        if first_kept <= log.last_index() {
            action.set("range", Datum::Range(first_kept, log.last_index()));
            action.set_consequence("rule.raft.already-there.keeps");
        }
    }
}

/// Names the followers that are behind, and therefore get entries in place of an empty heartbeat.
fn refine_resending(description: &mut StepDescription) {
    let mut behind = NodeSet::default();
    for message in &description.step.sent {
        if message.field("entries").is_some_and(|entries| entries.length() > 0) {
            behind.insert(message.to());
        }
    }

    if !behind.is_empty()
        && let Some(heartbeat) = description.action_mut(&HEARTBEAT)
    {
        heartbeat.set("names", behind).set_outcome("rule.raft.heartbeat.resends");
        heartbeat.set_cause("rule.raft.heartbeat.instead");
    }
}

/// Says why a follower's confirmation commits nothing: the entry is already committed, or has too few copies.
fn refine_match(description: &mut StepDescription, before: &Raft) {
    let Some(confirmation) = description.action_mut(&MATCH) else { return };
    let index = confirmation.number("match");

    if index <= before.commit_index {
        confirmation.set_cause("rule.raft.match.committed");
        confirmation.weight = Weight::Ignored;
    } else {
        // A leader that commits its own removal steps down, and has forgotten its count after the step.
        count_copies(confirmation, before);
    }
}

/// Says nothing about logs if a reply confirms no entry.
fn refine_empty_match(description: &mut StepDescription) {
    if let Some(acknowledgment) = description.action_mut(&MATCH_KNOWN)
        && acknowledgment.number("known") == 0
    {
        acknowledgment.cause = Detail::Omitted;
    }
}

/// Gives the number of copies that a leader knows of, if they are too few.
fn count_copies(confirmation: &mut Statement, leader: &Raft) {
    let members = &leader.extensions.members;
    let index = confirmation.number("match");
    let holders = nodes_where(members.voters, |node| {
        confirmation.nodes("from").contains(node)
            || leader.known_last_index(node, &leader.match_index) >= index
    });

    if members.joint.is_none() && holders.len() < members.voters.majority_size() {
        confirmation.set("count", holders.len()).set("quorum", members.voters.majority_size());
        confirmation.set_cause("rule.raft.match.short-of-majority");
    } else {
        confirmation.cause = Detail::Usual;
    }
}

/// Names the command if a single entry is committed.
fn refine_commit(description: &mut StepDescription, log: &Log) {
    // That an entry of an earlier term cannot be committed is news when it gains a copy, and not in every later step.
    if !description.follows(&MATCH) {
        description.mark_minor(&[&COMMIT_OWN_TERM]);
    }

    let Some(commit) = description.action_mut(&COMMIT_BY_MAJORITY) else { return };
    let index = commit.number("index");
    let old_commit_index = commit.number("commit");
    let is_single_entry = index == old_commit_index + 1;
    if is_single_entry && let Some(command) = command_at(log, index) {
        commit.set("command", command).set_outcome("rule.raft.commit-by-majority.one");
    }
}

/// Chooses the wordings that depend on the other nodes.
pub(super) fn add_context(description: &mut StepDescription, context: &StepContext<'_>) {
    if let Some(commit) = description.action_mut(&COMMIT_BY_MAJORITY) {
        explain_commit(commit, context);
    }
    if let Some(wait) = description.action_mut(&COMMIT_OWN_TERM) {
        explain_old_entry(wait, context);
    }
    if let Some(append) = description.action_mut(&APPEND_REQUEST) {
        explain_stale_leader(append, context);
    }
    if let Some(repetition) = description.action_mut(&ALREADY_THERE)
        && context.is_overtaken()
    {
        repetition.set_outcome("rule.raft.already-there.late");
    }
    explain_committed_deletion(description, context);
    explain_outdated_rejection(description, context);
}

/// Notes up to which index a follower had confirmed the log before its rejection arrived.
fn refine_retry(description: &mut StepDescription, leader: &Raft) {
    if let Some(follower) = description.step.message.as_deref().map(AnyEnvelope::from)
        && let Some(retry) = description.action_mut(&BACK_UP)
    {
        retry.set("match", leader.match_index.get(follower));
    }
}

/// Says so if a leader backs up over an entry that the follower has confirmed.
fn explain_outdated_rejection(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some((leader, _)) = StepDescription::states::<Raft>(context.step) else { return };
    let Some(follower) = context.step.message.as_deref().map(AnyEnvelope::from) else { return };
    let Some(retry) = description.action_mut(&BACK_UP) else { return };

    // A follower that has lost its disk rejects what it once confirmed, and means it.
    let confirmed = retry.number("match");
    let still_matches =
        context.cluster_after.node(follower).state_as::<Raft>().disk.log.common_prefix_len(&leader.disk.log)
            >= confirmed;
    if retry.number("lower") <= confirmed && still_matches {
        retry.set_cause("rule.raft.back-up.outdated");
        retry.set_answer("rule.because.raft.back-up-outdated");
    }
}

/// Says so if a follower deletes an entry that another node has committed. That can happen in correct Raft: a deposed
/// leader overwrites the copy of a follower that has not heard of the term in which the entry was committed.
fn explain_committed_deletion(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some((before, _)) = description.step.before_and_after.clone() else { return };
    let Some(deletion) = description.action_mut(&DELETE_CONFLICT) else { return };

    let committed = raft_record(context.safety_before)
        .longest_applied
        .common_prefix_len(&before.state_as::<Raft>().disk.log);
    if deletion.number("index") <= committed {
        deletion.set_consequence("rule.raft.delete-conflict.committed");
    }
}

/// Removes what a leader has said about waiting for an entry that it has committed since, and counts the copies of the
/// other entries again.
pub(super) fn update(statements: &mut Vec<Statement>, context: &StepContext<'_>) {
    statements.retain_mut(|statement| {
        let is_count = statement.follows(&MATCH) && statement.weight == Weight::Bookkeeping;
        if !is_count && !statement.follows(&COMMIT_OWN_TERM) {
            return true;
        }

        let node = context.cluster_after.node(statement.node());
        let leader: &Raft = node.state_as();
        if is_count && leader.role == Role::Leader {
            count_copies(statement, leader);
        }
        leader.commit_index < statement.number(if is_count { "match" } else { "index" })
    });
}

/// Checks whether the nodes that the leader has counted really have the entry.
fn explain_commit(commit: &mut Statement, context: &StepContext<'_>) {
    let index = commit.number("index");
    let leader_log = log_of(commit.node(), context);
    let lacking = nodes_where(commit.nodes("holders"), |node| {
        log_of(node, context).entry(index) != leader_log.entry(index)
    });

    if lacking.is_empty() {
        commit.set_cause("rule.raft.commit-by-majority.verified");
        name_doomed_request(commit, &leader_log, context);
        commit.set_answer("rule.because.raft.commit-by-majority");
    } else {
        commit.set("names", lacking).set_cause("rule.raft.commit-by-majority.mistaken");
    }
}

/// Names a request that can no longer succeed, because its entry has the same index as the committed one.
fn name_doomed_request(commit: &mut Statement, leader_log: &Log, context: &StepContext<'_>) {
    let index = commit.number("index");
    let nodes = NodeSet::full(context.cluster_after.config().nodes);
    let mut entries = nodes.iter().filter_map(|node| log_of(node, context).entry(index).cloned());
    let Some(rival) = entries.find(|entry| Some(entry) != leader_log.entry(index)) else { return };

    // A client may have sent the same command again, and that attempt can succeed.
    let clients = context.cluster_after.clients();
    let requests =
        clients.newest_first().filter(|(_, request)| Some(&request.command) == rival.command.as_ref());
    // Each request lists its earlier attempts.
    let attempts: usize = requests.map(|(_, request)| 1 + request.earlier_attempts.len()).sum();

    if attempts == 1 && context.cluster_after.facts().assumptions_hold() {
        let holders = nodes_where(nodes, |node| log_of(node, context).entry(index) == Some(&rival));
        commit.set("names", holders).set("other", rival.command);
        commit.set_consequence("rule.raft.commit-by-majority.dooms");
    }
}

/// Says so if an entry that the leader may not commit by counting copies is already committed.
fn explain_old_entry(wait: &mut Statement, context: &StepContext<'_>) {
    let index = wait.number("index");
    let committed = committed_log(context.cluster_after.safety()).entry(index);
    let is_committed = committed.is_some() && committed == log_of(wait.node(), context).entry(index);

    // A faulty node may have applied an entry that was never committed.
    if is_committed && !wait.is_minor && context.cluster_after.facts().assumptions_hold() {
        wait.set_outcome("rule.raft.commit-own-term.unaware").set_cause("rule.raft.commit-own-term.earlier");
        wait.consequence = Detail::Omitted;
    }
}

/// Says so if the leader that appends a client's request has already been replaced.
fn explain_stale_leader(append: &mut Statement, context: &StepContext<'_>) {
    let facts = context.cluster_after.facts_without_messages();
    if let Some(ahead) = facts.superseded_by(&facts.nodes[append.node().index()]) {
        append.set("names", ahead).set_cause("rule.raft.append-request.stale");
    }
}

/// The command of an entry; `None` for a no-op or a missing entry.
fn command_at(log: &Log, index: u64) -> Option<Command> {
    log.entry(index)?.command.clone()
}

fn log_of(node: NodeId, context: &StepContext<'_>) -> Log {
    context.cluster_after.node(node).state_as::<Raft>().disk.log.clone()
}
