//! Extensions of Figure 2, from §6 to §8 of the paper and from Ongaro's dissertation.
//!
//! Each does nothing until an option, a read or an administrator's command needs it.
//!
//! The basic handlers call the methods in this file at fixed points. A method named `intercepts_…` lets an extension
//! handle an input, and returns true if one has, so that the basic handler must stop.

use super::message::ExecutedRequests;
use super::{Out, PREVOTE, Raft, Role};
use crate::model::{Command, NodeId, NodeSet, PerNode};

pub(crate) mod check_quorum;
pub(crate) mod client_sessions;
pub(crate) mod configuration;
pub(crate) mod joint;
pub mod leader_contact;
pub(crate) mod lease;
mod majority;
pub mod membership;
pub(crate) mod noop;
pub mod prevote;
pub mod read_index;
pub mod snapshot;
pub mod transfer;

/// The volatile state of all extensions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Extensions {
    /// The nodes that have granted its pre-vote.
    pub(crate) prevotes: NodeSet,
    /// Whether it has heard from the leader of its term since its election timer last fired. Only for PreVote.
    pub(crate) heard_from_leader: bool,
    /// The nodes that have answered a message sent since its quorum timer started.
    pub(crate) recently_answered: NodeSet,
    /// The rounds of AppendEntries that this leader has sent.
    pub(crate) rounds: HeartbeatRounds,
    /// Whether a leader may hold a lease that this node must respect.
    pub(crate) lease_active: bool,
    /// The requests that the state machine has executed. Only with `serials=on`.
    pub(crate) executed_requests: ExecutedRequests,
    /// The configuration in use, and the requested changes.
    pub(crate) members: membership::Members,
    /// The leadership transfer that this leader has started, if any.
    pub(crate) transfer: transfer::Transfer,
    /// Whether it votes and stores entries, but applies no commands.
    pub(crate) is_witness: bool,
}

/// The numbered rounds of AppendEntries that ReadIndex, leases and CheckQuorum count. All stay 0 until one needs them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct HeartbeatRounds {
    /// The number of the newest round, which every AppendEntries carries.
    pub(crate) last: u64,
    /// For each node, the last round that it has answered.
    pub(crate) answered: PerNode,
    /// The rounds that can still extend the lease, oldest first.
    sent: Vec<lease::SentRound>,
    /// The time at which the lease ends, in milliseconds.
    lease_expiry: u64,
    /// The first round since the quorum timer started.
    quorum_check_start: u64,
    /// The reads that are waiting for a round or for a commit.
    pub(crate) pending_reads: read_index::PendingReads,
}

impl Raft {
    /// Whether an extension takes a client's command, so that the leader must not append it now.
    pub(super) fn intercepts_request(&mut self, command: &Command, number: u64, out: &mut Out) -> bool {
        self.rejects_during_transfer(command, out) || self.queue_change(command, number, out)
    }

    /// Whether an extension or an injected bug handles an election timeout, so that no election starts now. Only
    /// `random-leader` has an `appointed` node.
    pub(super) fn intercepts_election_timeout(&mut self, appointed: Option<NodeId>, out: &mut Out) -> bool {
        if self.role == Role::Leader {
            self.abort_transfer(out);
        } else if let Some(appointed) = appointed {
            self.appoint_leader(appointed, out);
        } else if !self.can_campaign() {
            self.on_nonvoter_timeout(out);
        } else if out.world.config.option_is(&PREVOTE, "on") {
            self.start_prevote(out);
        } else {
            return false;
        }
        true
    }

    /// Runs after a leader has handled a reply to AppendEntries. A rejection also confirms its leadership.
    pub(super) fn after_append_reply(&mut self, from: NodeId, round: u64, out: &mut Out) {
        self.record_quorum_reply(from, round, out);

        // Round 0 means that no extension has asked for rounds.
        if round > 0 {
            let answered = &mut self.extensions.rounds.answered;
            answered.set(from, round.max(answered.get(from)));
            self.renew_lease(&out.world);
        }

        self.maybe_send_timeout_now(from, out);
    }

    /// Runs at the end of every step, to continue reads and membership changes that were waiting.
    pub(super) fn after_step(&mut self, out: &mut Out) {
        self.maybe_append_noop(out);
        self.answer_reads(out);
        self.update_membership(out);
    }
}
