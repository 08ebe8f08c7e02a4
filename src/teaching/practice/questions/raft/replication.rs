//! The Raft questions about replicating and committing entries. Each table is followed by the conditions that it
//! introduces.
//!
//! [`PracticeQuestion`] explains how to read these tables about entries.

use super::conditions::{
    holders, is_newer_term, is_same_term, is_stale_term, last_sent_index, own_last_index, own_term,
    prev_log_index, sender_progress,
};
use crate::model::Datum;
use crate::protocol::raft::{fields, rules};
use crate::sim::Step;
use crate::teaching::practice::questions::AnswerEffect::{self, IgnoresEvent, WithBugs};
use crate::teaching::practice::questions::{
    ExtraFact, MessagePurpose, PossibleAnswer, PracticeQuestion, Trap, UNSIMULATED, always,
};
use crate::teaching::practice::view::{NodeView, number_or_zero};

/// What a follower does with the entries that it receives (§5.3).
pub(super) static APPEND: PracticeQuestion = PracticeQuestion {
    name: "append",
    event_kind: "append",
    applies_when: |view| !view.has_role("candidate"),
    extra_facts: &[],
    purpose: REPLICATED,
    answers: &[
        // "Success. I append the new entries and delete nothing."
        PossibleAnswer::right_if("write", appends_entries)
            .by_rules(&[&rules::APPEND_ENTRIES])
            .if_wrong(WithBugs(&[&rules::APPEND_AT_END])),
        // "Success. I delete the conflicting entries, then append."
        PossibleAnswer::right_if("replace", replaces_entries)
            .by_rules(&[&rules::DELETE_CONFLICT])
            .if_wrong(WithBugs(&[&rules::REPLACE_ALL])),
        // "Success. My log does not change."
        PossibleAnswer::right_if("have", keeps_log)
            .by_rules(&[&rules::ALREADY_THERE, &rules::NOTHING_NEW])
            .if_wrong(WithBugs(&[&rules::CONFIRM_UNWRITTEN])),
        // "Reject. My log does not contain the preceding entry."
        PossibleAnswer::right_if("lack", |view| !prev_entry_matches(view))
            .by_rules(&[&rules::ENTRY_MISSING, &rules::ENTRY_DIFFERS])
            .if_wrong(WithBugs(&[&rules::REFUSE_ALL])),
        // "Reject. Its term is lower than mine."
        PossibleAnswer::right_if("old", is_stale_term)
            .by_rules(&[&rules::STALE_APPEND])
            .if_wrong(WithBugs(&[&rules::REFUSE_ALL])),
    ],
    traps: &[
        Trap::new("terms", "old-leader", is_stale_term),
        Trap::new("entries", "new-entry", appends_entries),
        Trap::new("entries", "gap", |view| !is_stale_term(view) && leaves_gap(view)),
        Trap::new("entries", "other-term", |view| fails_log_check(view) && !leaves_gap(view)),
        Trap::new("entries", "empty-is-checked", |view| fails_log_check(view) && !has_entries(view)),
        Trap::new("entries", "conflict", replaces_entries),
        Trap::new("entries", "all-there", repeats_end_of_log),
        Trap::new("entries", "only-beginning", repeats_earlier_entries),
    ],
};

/// Whether the node has the entry before the new ones.
fn prev_entry_matches(view: &NodeView<'_>) -> bool {
    view.log().term_at(prev_log_index(view)) == Some(view.message_number("prev_log_term"))
}

/// Whether the node accepts the entries.
fn accepts_entries(view: &NodeView<'_>) -> bool {
    !is_stale_term(view) && prev_entry_matches(view)
}

/// Whether an entry in the message has a different term than the node's entry at the same index.
fn has_conflict(view: &NodeView<'_>) -> bool {
    view.message_entries().first_conflict(&view.log()).is_some()
}

fn has_all_entries(view: &NodeView<'_>) -> bool {
    !has_conflict(view) && last_sent_index(view) <= own_last_index(view)
}

/// Whether the message is more than a heartbeat.
fn has_entries(view: &NodeView<'_>) -> bool {
    !view.message_entries().is_empty()
}

fn appends_entries(view: &NodeView<'_>) -> bool {
    accepts_entries(view) && !has_conflict(view) && !has_all_entries(view)
}

fn replaces_entries(view: &NodeView<'_>) -> bool {
    accepts_entries(view) && has_conflict(view)
}

fn keeps_log(view: &NodeView<'_>) -> bool {
    accepts_entries(view) && has_all_entries(view)
}

/// Whether the node rejects a current leader because it lacks the entry before the new ones.
fn fails_log_check(view: &NodeView<'_>) -> bool {
    !is_stale_term(view) && !prev_entry_matches(view)
}

/// Whether the node's log ends before the entry that precedes the new ones.
fn leaves_gap(view: &NodeView<'_>) -> bool {
    prev_log_index(view) > own_last_index(view)
}

/// Whether the node already has the entries of the message, and no others after them.
fn repeats_end_of_log(view: &NodeView<'_>) -> bool {
    keeps_log(view) && has_entries(view) && last_sent_index(view) == own_last_index(view)
}

/// Whether the node already has the entries of the message, and more that it must not delete.
fn repeats_earlier_entries(view: &NodeView<'_>) -> bool {
    keeps_log(view) && has_entries(view) && last_sent_index(view) < own_last_index(view)
}

/// The effect of not committing what could be committed.
static NEVER_COMMITS: AnswerEffect = WithBugs(&[&rules::COMMIT_NEVER]);

/// How far a follower commits.
pub(super) static FOLLOWER_COMMIT: PracticeQuestion = PracticeQuestion {
    name: "follow",
    event_kind: "append",
    applies_when: |view| accepts_entries(view) && has_distinct_commit_answers(view),
    extra_facts: &[],
    purpose: COMMITTED,
    answers: &[
        // "The same as the leader's."
        PossibleAnswer::right_if("leader", commits_to_leader_commit)
            .by_rules(&[&rules::FOLLOW_COMMIT])
            .if_wrong(WithBugs(&[&rules::FOLLOWER_COMMIT_UNBOUNDED]))
            .recognized_by(|view, step| commit_index_after(view, step) == leader_commit(view)),
        // "The last index that this message covers."
        PossibleAnswer::right_if("proven", commits_to_last_sent)
            .by_rules(&[&rules::FOLLOW_COMMIT])
            .if_wrong(WithBugs(&[&rules::COMMIT_ALL_SENT]))
            .recognized_by(|view, step| commit_index_after(view, step) == last_sent_index(view)),
        // "It stays the same."
        PossibleAnswer::right_if("stay", commits_nothing)
            .if_wrong(NEVER_COMMITS)
            .recognized_by(|view, step| commit_index_after(view, step) == own_commit(view)),
    ],
    traps: &[
        Trap::new("commit", "proves-less", commits_to_last_sent),
        Trap::new("commit", "nothing-newer", |view| commits_nothing(view) && has_entries(view)),
        Trap::new("commit", "leader-knows-less", |view| commits_less_than_sent(view) && has_entries(view)),
    ],
};

fn own_commit(view: &NodeView<'_>) -> u64 {
    view.own_number(&fields::COMMIT)
}

fn leader_commit(view: &NodeView<'_>) -> u64 {
    view.message_number("leader_commit")
}

/// Whether the three answers name different indexes, and the two that move the commit index name an entry.
fn has_distinct_commit_answers(view: &NodeView<'_>) -> bool {
    let leader = leader_commit(view);
    let last_sent = last_sent_index(view);
    let current = own_commit(view);
    let are_distinct = leader != current && last_sent != leader && last_sent != current;
    leader > 0 && last_sent > 0 && are_distinct
}

/// The commit index after a message that is accepted, if it rises. It is limited by the leader's, and by what the
/// message confirms of the log.
fn new_commit_index(view: &NodeView<'_>) -> Option<u64> {
    let index = leader_commit(view).min(last_sent_index(view));
    if index > own_commit(view) { Some(index) } else { None }
}

fn commits_to_leader_commit(view: &NodeView<'_>) -> bool {
    new_commit_index(view) == Some(leader_commit(view))
}

fn commits_to_last_sent(view: &NodeView<'_>) -> bool {
    new_commit_index(view) == Some(last_sent_index(view))
}

fn commits_less_than_sent(view: &NodeView<'_>) -> bool {
    new_commit_index(view).is_some_and(|index| index < last_sent_index(view))
}

fn commits_nothing(view: &NodeView<'_>) -> bool {
    new_commit_index(view).is_none()
}

/// The commit index after the step.
fn commit_index_after(view: &NodeView<'_>, step: &Step) -> u64 {
    let after =
        step.before_and_after.as_ref().map(|(_, after)| number_or_zero(after.field(fields::COMMIT.name)));
    after.unwrap_or(own_commit(view))
}

/// Whether a leader commits the entry that a follower confirms.
pub(super) static APPEND_SUCCESS: PracticeQuestion = PracticeQuestion {
    name: "copied",
    event_kind: "append-reply",
    // Among three nodes, every confirmation makes a majority.
    applies_when: |view| {
        view.node_count == 5 && leads_this_term(view) && view.message_number("match_index") > 0
    },
    extra_facts: &[ExtraFact::new("heard-copies", always)],
    purpose: COMMITTED,
    answers: &[
        // "Yes. The entry is on a majority and is from my term."
        PossibleAnswer::right_if("yes", can_commit)
            .by_rules(&[&rules::COMMIT_BY_MAJORITY])
            .if_wrong(WithBugs(&[&rules::COMMIT_AT_ONCE]))
            .recognized_by(is_committed_after),
        // "No. I do not know that the entry is on a majority."
        PossibleAnswer::right_if("few", |view| !has_majority(view))
            .by_rules(&[&rules::NO_NEW_MAJORITY])
            .if_wrong(NEVER_COMMITS)
            .recognized_by(|view, step| !is_committed_after(view, step)),
        // "No. The entry is from an earlier term."
        PossibleAnswer::right_if("older", |view| !is_own_entry(view))
            .by_rules(&[&rules::COMMIT_OWN_TERM])
            .if_wrong(NEVER_COMMITS)
            .recognized_by(|view, step| !is_committed_after(view, step)),
        // "There is no need. My commitIndex is already that high."
        PossibleAnswer::right_if("known", |view| !is_uncommitted(view))
            .by_rules(&[&rules::MATCH_KNOWN, &rules::MATCH])
            .if_wrong(NEVER_COMMITS)
            .recognized_by(is_committed_after),
    ],
    traps: &[
        Trap::new("commit", "with-oneself", |view| can_commit(view) && has_bare_majority(view)),
        Trap::new("commit", "one-copy-short", |view| is_uncommitted(view) && is_one_copy_short(view)),
        Trap::new("commit", "older-term", is_old_entry_on_majority),
        Trap::new("commit", "old-answer", |view| !is_uncommitted(view)),
    ],
};

fn leads_this_term(view: &NodeView<'_>) -> bool {
    is_same_term(view) && view.has_role("leader")
}

/// Whether the confirmed entry was not committed before.
fn is_uncommitted(view: &NodeView<'_>) -> bool {
    view.message_number("match_index") > own_commit(view)
}

/// Whether the confirmed entry is from the leader's own term (§5.4.2).
fn is_own_entry(view: &NodeView<'_>) -> bool {
    view.log().term_at(view.message_number("match_index")) == Some(own_term(view))
}

/// Whether a majority has the confirmed entry.
fn has_majority(view: &NodeView<'_>) -> bool {
    holders(view).len() >= view.majority()
}

/// Whether the majority exists only if the leader counts its own copy.
fn has_bare_majority(view: &NodeView<'_>) -> bool {
    holders(view).len() == view.majority()
}

fn is_one_copy_short(view: &NodeView<'_>) -> bool {
    holders(view).len() + 1 == view.majority()
}

fn can_commit(view: &NodeView<'_>) -> bool {
    is_uncommitted(view) && has_majority(view) && is_own_entry(view)
}

/// The situation of Figure 8: a majority has the entry, but counting copies must not commit it.
fn is_old_entry_on_majority(view: &NodeView<'_>) -> bool {
    is_uncommitted(view) && has_majority(view) && !is_own_entry(view)
}

/// Whether the confirmed entry is committed after the step.
fn is_committed_after(view: &NodeView<'_>, step: &Step) -> bool {
    commit_index_after(view, step) >= view.message_number("match_index")
}

/// How a leader reacts to a rejection of entries.
pub(super) static APPEND_REJECTED: PracticeQuestion = PracticeQuestion {
    name: "refused",
    event_kind: "append-reply",
    applies_when: |view| is_rejection(view) && (is_same_term(view) || view.has_role("leader")),
    extra_facts: &[ExtraFact::new("heard-mismatch", is_same_term), ExtraFact::new("heard-next", always)],
    purpose: REPLICATED,
    answers: &[
        // "I decrement nextIndex and retry."
        PossibleAnswer::right_if("back", |view| leads_this_term(view) && can_back_up(view))
            .by_rules(&[&rules::BACK_UP])
            .if_wrong(IgnoresEvent)
            .if_wrong_when(|view| !is_newer_term(view), UNSIMULATED),
        // "Nothing. I am not the leader."
        PossibleAnswer::right_if("over", has_stopped_leading)
            .by_rules(&[&rules::NOT_LEADING])
            .if_wrong(IgnoresEvent),
        // "Nothing. This reply is from an earlier term."
        PossibleAnswer::right_if("old", is_stale_term)
            .by_rules(&[&rules::STALE_REPLY])
            .if_wrong(IgnoresEvent),
        // "I step down. There is a higher term."
        PossibleAnswer::right_if("follow", is_newer_term)
            .by_rules(&[&rules::STEP_DOWN, &rules::NEWER_TERM])
            .if_wrong(WithBugs(&[&rules::GIVE_UP])),
    ],
    traps: &[
        Trap::new("terms", "leader-hears-newer", |view| is_newer_term(view) && view.has_role("leader")),
        Trap::new("entries", "no-gap", leads_this_term),
    ],
};

fn is_rejection(view: &NodeView<'_>) -> bool {
    view.message_field("success") == Datum::Flag(false)
}

fn has_stopped_leading(view: &NodeView<'_>) -> bool {
    is_same_term(view) && !view.has_role("leader")
}

/// Whether a lower nextIndex is still above matchIndex. Otherwise a correct leader may also ignore the rejection.
fn can_back_up(view: &NodeView<'_>) -> bool {
    sender_progress(view, &fields::NEXT) > sender_progress(view, &fields::MATCH) + 1
}

/// The node and the sender have the same log.
const REPLICATED: MessagePurpose = MessagePurpose {
    is_achieved: |sim, me, message| {
        let sender = message.map_or(me, |message| message.from());
        sim.node(me).log() == sim.node(sender).log()
    },
    delay_text_key: "practice.slower.copied",
};

/// The node has committed as much as the message allows.
const COMMITTED: MessagePurpose = MessagePurpose {
    is_achieved: |sim, me, message| {
        let match_index = number_or_zero(message.and_then(|message| message.field("match_index")));
        let leader_commit = number_or_zero(message.and_then(|message| message.field("leader_commit")));
        number_or_zero(sim.node(me).field(fields::COMMIT.name)) >= match_index.max(leader_commit)
    },
    delay_text_key: "practice.slower.committed",
};
