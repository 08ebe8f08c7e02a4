//! The table of permitted deviations: safe ways in which real implementations depart from the letter of the paper.
//!
//! A rule that finds a departure asks [`Step::permits`] whether the step meets the condition that makes it safe. The
//! manual's list is generated from [`Deviation::ALL`].
//!
//! The row `LeadsLater, "deviation.leads-later", leads_later;` has three columns: the variant of `Deviation`, the
//! catalog key of its description in the manual, and the function that tests the condition on a step of one node. The
//! comment on each function says what the node does, and why that is safe.

use super::{Input, Step};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{CHECK_QUORUM, PREVOTE, Role};

/// Defines the table. A row has the name, the catalog key of the description, and the condition on a step.
macro_rules! deviations {
    ($($name:ident, $key:literal, $condition:expr;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Deviation {
            $($name,)*
        }

        impl Deviation {
            /// The catalog keys of all descriptions.
            pub(crate) const ALL: &[&str] = &[$($key),*];
        }

        impl Step<'_> {
            /// Whether the step meets the condition under which a deviation is safe.
            #[inline]
            pub(super) fn permits(&self, deviation: Deviation) -> bool {
                let condition: fn(&Step<'_>) -> bool = match deviation {
                    $(Deviation::$name => $condition,)*
                };
                condition(self)
            }
        }
    };
}

deviations! {
    // Elections and roles.
    StaysSilent, "deviation.stays-silent", stays_silent;
    IgnoresRequestVote, "deviation.ignores-request-vote", ignores_request_vote;
    DeniesWhileLed, "deviation.denies-while-led", denies_while_led;
    VotesForLeader, "deviation.votes-for-leader", votes_for_leader;
    VotesByMessage, "deviation.votes-by-message", votes_by_message;
    LeadsLater, "deviation.leads-later", leads_later;
    StepsDown, "deviation.steps-down", steps_down;

    // A follower that receives entries.
    AcknowledgesNothing, "deviation.acknowledges-nothing", acknowledges_nothing;
    DeletesOnRejection, "deviation.deletes-on-rejection", deletes_on_rejection;
    SkipsCommitted, "deviation.skips-committed", skips_committed;
    TrustsLeadersTerm, "deviation.trusts-leaders-term", trusts_leaders_term;

    // A leader that replicates its log.
    AppendsOwnEntries, "deviation.appends-own-entries", appends_own_entries;
    MovesNextIndex, "deviation.moves-next-index", moves_next_index;
    IgnoresReply, "deviation.ignores-reply", ignores_reply;

    // Committing and persisting.
    CommitsLater, "deviation.commits-later", commits_later;
    CommitsOnAll, "deviation.commits-on-all", commits_on_all;
    WritesLogLater, "deviation.writes-log-later", writes_log_later;

    // Snapshots.
    RejectsCompacted, "deviation.rejects-compacted", rejects_compacted;
    CommitsBelowSnapshot, "deviation.commits-below-snapshot", commits_below_snapshot;
    InstallsLater, "deviation.installs-later", installs_later;
}

/// Whether the node knew a leader before the step.
fn knows_leader(step: &Step<'_>) -> bool {
    step.before.leader.is_some() && step.before.role != Role::Candidate
}

/// The node does not answer a stale request, or a RequestVote that it denies.
///
/// A lost reply has the same effect. A rejection by a follower is needed, though, to repair its log.
fn stays_silent(step: &Step<'_>) -> bool {
    step.is_stale() || step.vote_request().is_some_and(|(from, request)| !step.grants(from, request))
}

/// A node that knows a leader ignores a RequestVote of a higher term (§6).
///
/// Unless an option announces this behavior, the node must be seen not to reply.
fn ignores_request_vote(step: &Step<'_>) -> bool {
    let Step { before, after, sent, config, .. } = *step;
    let Input::Message(_, Message::RequestVote(request)) = step.input else { return false };

    let is_unchanged =
        after.term == before.term() && after.vote == before.disk.voted_for && after.role == before.role;
    if request.term <= before.term() || !knows_leader(step) || !is_unchanged {
        return false;
    }

    let is_seen_silent = sent.is_empty() && step.observed.records_sent_replies;
    let is_announced = config.option_is(&CHECK_QUORUM, "on") || config.option_is(&PREVOTE, "on");
    let grants =
        sent.iter().any(|(_, message)| matches!(message, Message::VoteReply { vote_granted: true, .. }));
    is_seen_silent || (is_announced && !grants)
}

/// A node denies its vote because it already knows the leader of this term.
fn denies_while_led(step: &Step<'_>) -> bool {
    knows_leader(step) && !step.is_new_term()
}

/// A node without a vote records one for the leader that it hears from.
///
/// The election of this term is over, so the vote decides nothing.
fn votes_for_leader(step: &Step<'_>) -> bool {
    let is_free = step.is_new_term() || step.before.disk.voted_for.is_none();
    is_free && step.leader_request().is_some_and(|(leader, _)| step.after.vote == Some(leader))
}

/// A candidate votes for itself by sending itself a RequestVote, as in the TLA+ specification.
///
/// The candidate must not count the vote before it has cast it.
fn votes_by_message(step: &Step<'_>) -> bool {
    step.after.vote.is_none() && step.after.votes.is_none_or(|votes| !votes.contains(step.before.id))
}

/// A candidate becomes leader some steps after its majority is complete.
///
/// Votes are never withdrawn, so a majority stays one.
fn leads_later(step: &Step<'_>) -> bool {
    step.was(Role::Candidate) && step.after.role == Role::Leader && step.is_majority(step.votes())
}

/// A candidate or leader becomes a follower at any time, except when its timer starts an election.
///
/// A crash and a restart would have the same effect.
fn steps_down(step: &Step<'_>) -> bool {
    !matches!(step.input, Input::ElectionTimeout)
}

/// The replies have the current term, and acknowledge no entry.
///
/// etcd tells an outdated leader the new term in this way.
fn acknowledges_nothing(step: &Step<'_>) -> bool {
    if step.observed.infers_match_index {
        return false;
    }
    step.sent.iter().all(|(_, message)| match message {
        Message::AppendReply(reply) => reply.match_index == 0 && reply.term == step.after.term,
        _ => true,
    })
}

/// A follower deletes the entry that fails the consistency check, with all after it.
///
/// An entry that differs from the leader's is not committed, nor is any after it. Those before it may be.
fn deletes_on_rejection(step: &Step<'_>) -> bool {
    let Some(append) = step.append() else { return false };
    let old_log = &step.before.disk.log;
    let prev = append.prev_log_index();

    let has_conflict = old_log.entry(prev).is_some_and(|entry| entry.term != append.prev_log_term);
    has_conflict && step.has_log(&old_log.up_to(prev - 1))
}

/// A follower skips a request that begins before its commitIndex, as etcd does.
///
/// The reply then acknowledges only the committed entries.
fn skips_committed(step: &Step<'_>) -> bool {
    step.append().is_some_and(|append| append.prev_log_index() < step.before.commit_index)
        && step.after.log == step.before.disk.log
}

/// A follower whose last entry is from the leader's term treats its whole log as checked.
///
/// Only the leader creates entries of its term, so the Log Matching Property covers everything before them.
fn trusts_leaders_term(step: &Step<'_>) -> bool {
    step.append().is_some_and(|append| step.after.log.last_term() == append.term)
}

/// A leader appends entries of its term at any time, such as a no-op (§8), or commands that were queued.
fn appends_own_entries(step: &Step<'_>) -> bool {
    let log = &step.after.log;
    (step.before.last_index() + 1..=log.last_index()).all(|index| log.term_at(index) == Some(step.after.term))
}

/// A leader moves nextIndex anywhere within its log.
///
/// nextIndex is only a guess, which the consistency check corrects (§5.3).
fn moves_next_index(step: &Step<'_>) -> bool {
    let Some(next) = &step.after.next_index else { return true };
    let end = step.after.log.last_index() + 1;
    step.before.peers().all(|peer| step.is_valid_next_index(peer, next, end))
}

/// A leader ignores a reply that has more fields than in Figure 2, since those may show that it is outdated.
fn ignores_reply(step: &Step<'_>) -> bool {
    step.observed.has_backtracking_hints
}

/// A follower that receives entries leaves it to a later request, such as a heartbeat, to raise its commitIndex.
fn commits_later(step: &Step<'_>) -> bool {
    step.append().is_none_or(|append| !append.entries.is_empty())
}

/// A leader commits an entry of an earlier term once all voters have it, because every future leader does (§5.4.2).
fn commits_on_all(step: &Step<'_>) -> bool {
    let holders = step.holders(step.after.commit);
    step.members.voters.iter().all(|voter| holders.contains(voter))
}

/// A leader sends entries before it has persisted them (dissertation §10.2.1).
///
/// The leader must not count its own copy before it is on disk.
fn writes_log_later(step: &Step<'_>) -> bool {
    let has_committed_on_disk = step
        .observed
        .persisted_state
        .is_none_or(|disk| disk.log.common_prefix_len(&step.after.log) >= step.after.commit);
    step.after.role == Role::Leader && has_committed_on_disk
}

/// A follower rejects a request because it no longer has the entry that the consistency check asks for.
fn rejects_compacted(step: &Step<'_>) -> bool {
    step.append().is_some_and(|append| append.prev_log_index() < step.observed.snapshot_index)
}

/// A node's commitIndex is below its snapshot, as after a restart. The snapshot must be one from an earlier step.
fn commits_below_snapshot(step: &Step<'_>) -> bool {
    !step.observed.has_new_snapshot
}

/// A follower receives a snapshot, but leaves its log unchanged in this step.
fn installs_later(step: &Step<'_>) -> bool {
    step.has_log(&step.before.disk.log)
}
