//! Finds the log repairs that a leader is working on (§5.3).
//!
//! No node records that a repair is under way, so it is read from the messages that were sent recently. A repair begins
//! when a follower rejects AppendEntries. The leader then backs up until the follower passes the consistency check and
//! replies with a success. So a follower is being repaired, or just was, if at most one success follows its last
//! rejection.
//!
//! The overview shows a repair as a [`TrackedRound`] of four phases, and marks its indexes in the [`Grid`] of logs.

use crate::model::overview::{
    Grid, GridColumn, OverviewInput, RoundKind, RoundMessageFilter, RoundState, TrackedRound,
};
use crate::model::{AnyEnvelope, Datum, Facts, NodeId, NodeSet, UiText};
use crate::protocol::raft::Raft;
use crate::protocol::raft::message::APPEND_REPLY;
use crate::util::text::grouped;
use std::sync::Arc;

const PHASES: [&str; 4] = ["tracker.reject", "tracker.back-up", "tracker.copy", "tracker.confirm"];

/// The repair of one follower's log.
#[derive(Clone, Copy, Debug)]
pub(super) struct Repair {
    pub follower: NodeId,
    /// The index at which the consistency check failed last.
    failed_index: u64,
    /// The leader's nextIndex for the follower.
    next_index: u64,
    phase: Phase,
}

/// How far a repair has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The leader has not acted on the last rejection.
    Rejected,
    /// The leader tries an earlier index.
    BackedUp,
    /// The follower has passed the check, but the leader does not know it.
    Copied,
    /// The leader knows that the logs match up to this index.
    Confirmed { index: u64 },
}

/// A follower's last reply that reported a failed consistency check.
struct Rejection<'a> {
    reply: &'a dyn AnyEnvelope,
    /// The index at which the check failed.
    failed_index: u64,
    /// Whether the follower has replied with a success since.
    has_passed_since: bool,
}

/// Whether a message tells a leader the result of a consistency check in its current term.
fn is_check_result(message: &dyn AnyEnvelope, leader: &Raft) -> bool {
    message.to() == leader.id
        && message.epoch() == leader.term()
        && *message.kind() == APPEND_REPLY
        && !message.rejects_stale_term()
}

/// The prevLogIndex of the request that a reply answers, if that request is among the `earlier` messages.
fn checked_index(reply: &dyn AnyEnvelope, earlier: &[Arc<dyn AnyEnvelope>]) -> Option<u64> {
    let request = earlier.iter().rfind(|sent| Some(sent.id()) == reply.reply_to())?;
    let Datum::Number(index) = request.field("prev_log_index")? else { return None };
    Some(index)
}

/// The leader's repairs. A finished one remains until the follower's next reply or the leader's next entry.
pub(super) fn repairs(leader: &Raft, source: &OverviewInput<'_>) -> Vec<Repair> {
    let rejections = recent_rejections(leader, source.recent_messages);
    let mut repairs: Vec<Repair> =
        rejections.iter().filter_map(|rejection| Repair::after(rejection, leader, source.facts)).collect();
    repairs.sort_by_key(|repair| repair.follower);
    repairs
}

/// The last rejection of each follower, if at most one success has followed it. `sent` begins with the oldest message.
fn recent_rejections<'a>(leader: &Raft, sent: &'a [Arc<dyn AnyEnvelope>]) -> Vec<Rejection<'a>> {
    // The replies are read from the newest to the oldest. The search for a follower ends at a rejection, or at a
    // second success.
    let mut remaining: NodeSet = leader.peers().collect();
    let mut succeeded = NodeSet::default();

    let mut rejections = Vec::new();
    for (position, reply) in sent.iter().enumerate().rev() {
        let reply = reply.as_ref();
        let follower = reply.from();
        if !remaining.contains(follower) || !is_check_result(reply, leader) {
            continue;
        }

        let has_passed_since = succeeded.contains(follower);
        let is_rejection = reply.field("success") == Some(Datum::Flag(false));
        if is_rejection && let Some(failed_index) = checked_index(reply, &sent[..position]) {
            rejections.push(Rejection { reply, failed_index, has_passed_since });
        }

        if is_rejection || has_passed_since {
            remaining.remove(follower);
        } else {
            succeeded.insert(follower);
        }
        if remaining.is_empty() {
            break;
        }
    }
    rejections
}

impl Repair {
    /// The repair that a rejection belongs to, or `None` if it is over but the follower lacks later entries.
    fn after(rejection: &Rejection<'_>, leader: &Raft, facts: &Facts) -> Option<Repair> {
        let Rejection { reply, failed_index, has_passed_since } = *rejection;
        let follower = reply.from();
        let next_index = leader.next_index.get(follower);
        let matched = leader.match_index.get(follower);

        let phase = if !has_passed_since {
            let is_in_flight = facts.messages.iter().any(|flight| flight.message.id() == reply.id());
            if is_in_flight || next_index > failed_index { Phase::Rejected } else { Phase::BackedUp }
        } else if next_index <= failed_index {
            // matchIndex cannot tell, because it still has its old value if the follower has lost its disk.
            Phase::Copied
        } else if matched == leader.last_index() {
            Phase::Confirmed { index: matched }
        } else if matched < failed_index {
            Phase::Copied
        } else {
            return None;
        };
        Some(Repair { follower, failed_index, next_index, phase })
    }

    /// The position of the current phase, and its name.
    fn label(&self) -> (usize, UiText) {
        match self.phase {
            Phase::Rejected => (0, UiText::plain("tracker.reject-at").with("index", self.failed_index)),
            Phase::BackedUp => (1, UiText::plain("tracker.back-up-to").with("index", self.next_index)),
            Phase::Copied => (2, UiText::plain("tracker.copy")),
            Phase::Confirmed { index } => (3, UiText::plain("tracker.confirm-to").with("index", index)),
        }
    }

    /// The index at which the leader is still looking for a match.
    pub(super) fn probed_index(&self) -> Option<u64> {
        match self.phase {
            Phase::Rejected | Phase::BackedUp => Some(self.failed_index.min(self.next_index)),
            Phase::Copied | Phase::Confirmed { .. } => None,
        }
    }

    /// Marks the leader's nextIndex and the entry that failed the check.
    pub(super) fn mark(&self, grid: &mut Grid, nodes: usize) {
        if self.probed_index().is_none() {
            return;
        }

        // nextIndex may be just beyond every log, and then needs a column of its own.
        let shows_log_end = grid.columns.last().is_some_and(|last| last.position == grid.len);
        if self.next_index == grid.len + 1 && shows_log_end {
            let heading = UiText::plain("table.index").with("index", self.next_index);
            let tiles = vec![None; nodes];
            grid.columns.push(GridColumn {
                position: self.next_index,
                heading,
                tiles,
                ..GridColumn::default()
            });
        }

        for column in &mut grid.columns {
            if column.position == self.next_index {
                column.next_index_of.insert(self.follower);
            }
            if column.position == self.failed_index {
                column.mismatched_followers.insert(self.follower);
            }
        }
    }
}

/// Shows the repairs as rounds. Followers that have come equally far share one, which is stuck while they cannot be
/// reached.
pub(super) fn rounds(repairs: &[Repair], leader: &Raft, facts: &Facts) -> Vec<TrackedRound> {
    let is_stuck = |repair: &Repair| {
        !matches!(repair.phase, Phase::Confirmed { .. })
            && !facts.connected_to(leader.id).contains(repair.follower)
    };
    let groups = grouped(repairs.iter().map(|repair| ((repair.label(), is_stuck(repair)), repair.follower)));

    let mut rounds = Vec::new();
    for (((position, label), is_stuck), followers) in groups {
        let followers = NodeSet::from_iter(followers);
        let text = |key| UiText::plain(key).with("node", leader.id).with("follower", followers);
        let mut round = TrackedRound::new(text("tracker.repair"), Some(leader.id), &PHASES)
            .with_kind(RoundKind::LogRepair)
            .with_hue(leader.term());
        round.message_filter = RoundMessageFilter::RequestsTo(followers);
        round.phases[position] = label;

        rounds.push(if position == PHASES.len() - 1 {
            round.done()
        } else if is_stuck {
            round.at_phase(position, None).stuck_with_sentence("tracker.no-contact", text("round.no-contact"))
        } else {
            TrackedRound { stall_sentence: Some(text("round.repairing")), ..round.at_phase(position, None) }
        });
    }
    rounds
}

/// Adds the rounds of repairs to a leader's other rounds. The tracker has room for only the last rounds, so the most
/// important ones go to the end: the entry that is being replicated, and one running repair.
pub(super) fn merge_rounds(
    mut rounds: Vec<TrackedRound>,
    mut repairs: Vec<TrackedRound>,
) -> Vec<TrackedRound> {
    // Running repairs go last, and finished ones just before them.
    repairs.sort_by_key(|round| (round.state == RoundState::Running, round.state == RoundState::Done));
    let running_entry = rounds.pop_if(|round| round.state == RoundState::Running);
    let running_repair = repairs.pop_if(|round| round.state == RoundState::Running);

    rounds.extend(repairs);
    rounds.extend(running_entry);
    rounds.extend(running_repair);
    rounds
}
