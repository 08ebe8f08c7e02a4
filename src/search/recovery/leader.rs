//! The recovery of a protocol with a leader: Raft, or primary-backup replication.
//!
//! The leaders send one round of heartbeats after another. After each round, the first of these steps that applies is
//! taken:
//!
//! 1. If some nodes have heard no leader, one of them times out.
//! 2. If the leader has not had a request yet, it gets one.
//! 3. Otherwise the heartbeats continue, for as long as they make a difference.
//!
//! The recovery is complete when all members have applied a request.

use super::{Outcome, Recovery, TIMEOUTS_PER_TURN, deliver_until_quiet};
use crate::model::{NodeFacts, NodeId, NodeSet};
use crate::search::recovery::failure::StuckReason;

/// How many turns each node gets to become leader.
const TURNS_PER_CANDIDATE: usize = 3;
/// The rounds of heartbeats for a request, in addition to two for each entry of the longest log.
const SPARE_HEARTBEAT_ROUNDS: u64 = 10;

/// A node as the leader of one term or view.
#[derive(Clone, Copy, PartialEq)]
struct Leadership {
    leader: NodeId,
    epoch: u64,
}

impl Recovery<'_> {
    /// Elects a leader, and lets it complete a request.
    pub(super) async fn with_leader(&mut self) -> Outcome {
        let mut timeouts = self.timeout_schedule().into_iter();
        let max_requests = timeouts.len();

        // The leadership that got the last request, and the rounds of heartbeats since that request.
        let mut asked_leadership = None;
        let mut heartbeat_rounds = 0;

        while !self.run.is_violated() && self.requests.len() <= max_requests {
            let nodes_before = self.run.nodes.clone();
            let heard_leader = self.send_heartbeats().await;
            let leader = self.run.newest_leader(self.group);
            let Some(obstacle) = self.obstacle(leader) else { return Outcome::Completed };

            // 1. As long as some node has heard no leader, such nodes time out in turn.
            let waiting = self.nodes_about_to_time_out(leader, heard_leader);
            if !waiting.is_empty() {
                let Some(node) = timeouts.find(|node| waiting.contains(*node)) else {
                    return Outcome::Stuck(StuckReason::NoLeader);
                };
                self.time_out(node).await;
                asked_leadership = None;
                continue;
            }

            // 2. Each new leader gets a request.
            let Some(leader) = leader else { return Outcome::Stuck(obstacle) };
            let leadership = Leadership { leader, epoch: self.run.node(leader).epoch };
            if asked_leadership != Some(leadership) {
                asked_leadership = Some(leadership);
                self.send_request(leader).await;
                heartbeat_rounds = 0;
                continue;
            }

            // 3. The leader sends heartbeats for as long as they make a difference.
            heartbeat_rounds += 1;
            if self.is_unchanged_since(&nodes_before) || heartbeat_rounds > self.max_heartbeat_rounds() {
                return Outcome::Stuck(obstacle);
            }
        }
        Outcome::Undecided
    }

    fn is_unchanged_since(&self, nodes_before: &[NodeFacts]) -> bool {
        nodes_before.iter().zip(&self.run.nodes).all(|(old, new)| old.has_same_state(new))
    }

    /// The order in which nodes may time out, such as n1, n1, n1, n2, n2, n2, and then the same again.
    fn timeout_schedule(&self) -> Vec<NodeId> {
        let one_turn_each: Vec<NodeId> =
            self.group.iter().flat_map(|node| [node; TIMEOUTS_PER_TURN]).collect();
        one_turn_each.repeat(TURNS_PER_CANDIDATE)
    }

    /// Fires every leader's heartbeat timer. Returns the nodes that heard a current leader.
    async fn send_heartbeats(&mut self) -> NodeSet {
        for node in self.group.iter() {
            if let Some(timer) = self.run.heartbeat_timer(node) {
                self.run.fire(node, timer).await;
            }
        }
        deliver_until_quiet(self.run).await
    }

    /// Enough rounds to repair any log: a leader takes one step back for each entry, and one forward.
    fn max_heartbeat_rounds(&self) -> u64 {
        let logs = self.run.nodes.iter().filter_map(|node| node.log());
        let longest = logs.map(|log| log.last_index()).max().unwrap_or(0);
        2 * longest + SPARE_HEARTBEAT_ROUNDS
    }

    /// Why no request is complete yet under this leader, or `None` if one is.
    fn obstacle(&self, leader: Option<NodeId>) -> Option<StuckReason> {
        let Some(leader) = leader else { return Some(StuckReason::NoLeader) };

        // A Raft leader applies only what is committed. A primary applies at once, so its client must have the reply.
        let raft = self.run.raft(leader);
        let is_committed = self.has_applied(leader) && (raft.is_some() || self.is_confirmed());
        if !is_committed {
            return Some(StuckReason::NoCommit(leader));
        }

        let members = self.members(leader).iter();
        let behind: NodeSet =
            members.filter(|node| !self.is_witness(*node) && !self.has_applied(*node)).collect();
        if !behind.is_empty() {
            return Some(StuckReason::NeverLearn(behind));
        }

        if raft.is_some_and(|raft| raft.extensions.members.joint.is_some()) {
            return Some(StuckReason::StaysInJointConfiguration(leader));
        }
        None
    }

    /// The nodes of the group that a leader replicates to, including itself.
    fn members(&self, leader: NodeId) -> NodeSet {
        let Some(raft) = self.run.raft(leader) else { return self.group };
        let members: NodeSet = raft.peers().chain([leader]).collect();
        members.intersection(self.group)
    }

    /// A witness applies no commands.
    fn is_witness(&self, node: NodeId) -> bool {
        self.run.raft(node).is_some_and(|raft| raft.extensions.is_witness)
    }

    /// The nodes that would time out after a round of heartbeats.
    fn nodes_about_to_time_out(&self, leader: Option<NodeId>, heard_leader: NodeSet) -> NodeSet {
        let waiting = match leader {
            // A removed node that keeps timing out is a known weakness of Raft, so only members count.
            Some(leader) => {
                let members = self.members(leader).iter();
                members.filter(|node| *node == leader || !heard_leader.contains(*node)).collect()
            }
            None => self.group,
        };
        waiting.iter().filter(|node| self.run.timeout_timer(*node).is_some()).collect()
    }
}
