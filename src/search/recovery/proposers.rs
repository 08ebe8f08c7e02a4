//! The recovery of a protocol in which any node takes requests, such as Paxos.
//!
//! The nodes take turns, so that no two proposers compete. In its turn, a node gets a request, and retries until its
//! round is higher than all others. The recovery is complete when every node has applied a request or knows the
//! decision.

use super::{Outcome, Recovery, TIMEOUTS_PER_TURN, deliver_until_quiet};
use crate::model::{Family, NodeId, NodeSet};
use crate::protocol::multi_paxos::elections::{self, ELECTION, HEARTBEAT};
use crate::search::recovery::failure::StuckReason;

/// How many turns each node gets to propose.
const TURNS_PER_PROPOSER: usize = 2;
/// The most rounds that a node makes up by timeouts alone. The user may have set a round in the millions.
const MAX_ROUNDS_BEHIND: u64 = 200;

impl Recovery<'_> {
    /// Lets each node in turn propose and retry.
    pub(super) async fn with_proposers(&mut self) -> Outcome {
        // A separate acceptor that has missed Decide cannot ask for it, so only proposers have to learn the result.
        self.group = self.group.intersection(self.run.sim.config().proposers());

        let rotation: Vec<NodeId> = self.group.iter().collect();
        for node in rotation.repeat(TURNS_PER_PROPOSER) {
            self.propose_and_retry(node).await;
            if self.is_complete() {
                return Outcome::Completed;
            }
        }

        // The client has its reply. In a protocol with neither a store nor a decision, no more than that can be checked.
        if self.run.family == Family::Leaderless && self.is_confirmed() {
            return Outcome::Undecided;
        }

        let behind = self.nodes_behind();
        if behind.is_empty() || behind == self.group {
            Outcome::Stuck(StuckReason::NoDecision)
        } else {
            Outcome::Stuck(StuckReason::NeverLearn(behind))
        }
    }

    /// Gives a node a request if it takes one, and lets it time out until the request is complete or its turn is over.
    async fn propose_and_retry(&mut self, node: NodeId) {
        // Each retry raises the node's round, so these are enough to pass the highest one.
        let rounds_behind = self.highest_round().saturating_sub(self.run.node(node).epoch);
        let retries = rounds_behind.min(MAX_ROUNDS_BEHIND) + TIMEOUTS_PER_TURN as u64;

        if elections::has_elections_on(self.run.sim.profile(), self.run.sim.config()) {
            return self.campaign_and_propose(node, retries).await;
        }
        if self.takes_request(node) {
            self.send_request(node).await;
        }
        for _ in 0..retries {
            if self.is_complete() {
                return;
            }
            let has_timed_out = self.time_out(node).await;
            if !has_timed_out {
                return;
            }
        }
    }

    /// With elections, only a leader takes requests. A heartbeat shows whether an old one still is.
    async fn campaign_and_propose(&mut self, node: NodeId, retries: u64) {
        for _ in 0..=retries {
            let timer = if self.run.leads(node) { &HEARTBEAT } else { &ELECTION };
            self.run.fire(node, timer).await;
            deliver_until_quiet(self.run).await;
            if self.run.leads(node) {
                return self.send_request(node).await;
            }
        }
    }

    /// The highest round of any message or node.
    fn highest_round(&self) -> u64 {
        let of_messages = self.run.messages.iter().map(|message| message.epoch);
        let of_nodes = self.run.nodes.iter().map(|node| node.epoch);
        of_messages.chain(of_nodes).max().unwrap_or(0)
    }

    /// In single-decree Paxos, a node rejects requests if it knows the decision or is already proposing.
    fn takes_request(&self, node: NodeId) -> bool {
        if self.run.family != Family::Paxos {
            return true;
        }
        let is_proposing = self.run.timeout_timer(node).is_some();
        !self.has_applied(node) && !is_proposing
    }

    /// The nodes of the group that have applied none of the requests.
    fn nodes_behind(&self) -> NodeSet {
        self.group.iter().filter(|node| !self.has_applied(*node)).collect()
    }

    /// Whether all nodes of the group have applied a request and, except in single-decree Paxos, its client has the
    /// reply.
    fn is_complete(&self) -> bool {
        self.nodes_behind().is_empty() && (self.run.family == Family::Paxos || self.is_confirmed())
    }
}
