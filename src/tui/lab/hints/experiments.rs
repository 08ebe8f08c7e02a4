//! The experiments that the state of the cluster invites, such as a write to a leader in the minority.
//!
//! A hint offers an action and promises no result. Any reason that it gives is a fact that the model has computed.
//!
//! A hint is a catalog key with arguments. Many have a second key with `select-` in its name, for when the user must
//! first select the node that the hint is about.

use super::Advisor;
use crate::model::{Activity, Datum, Log, NodeFacts, NodeId, NodeSet, RecoveryStep, RequestStatus, UiText};
use crate::protocol::classify;
use crate::tui::lab::run::requests::serves_requests;

/// The number of requests that are searched for a waiting client.
const RECENT_REQUESTS: usize = 8;

/// Followers have entries after the end of their leader's log. Only a new entry of the leader removes them.
struct SurplusEntry {
    leader: NodeId,
    followers: NodeSet,
}

/// A hint that can name a node and the digit that selects it.
pub(super) fn node_hint(key: &'static str, node: NodeId) -> UiText {
    UiText::plain(key).with("node", node).with("number", u64::from(node.number()))
}

/// Explains the keys for the messages in flight.
pub(super) const MESSAGE_KEYS_HINT: &str = "hint.election-message";

/// Whether a log has all entries of `prefix`, and more.
fn extends(log: &Log, prefix: &Log) -> bool {
    log.last_index() > prefix.last_index() && log.common_prefix_len(prefix) == prefix.last_index()
}

impl Advisor<'_> {
    /// Offers the first step toward a connected majority, if there is none. It prefers the node that `r` would restart.
    pub(super) fn recovery_hint(&self) -> Option<UiText> {
        let facts = self.run.facts();
        let config = &facts.config;
        let running = config.proposers().without(facts.down().union(facts.paused()));
        let is_missing_proposer =
            |node| config.has_separate_roles() && running.is_empty() && config.proposers().contains(node);

        // Paxos retries one request in many rounds.
        let blocked =
            if facts.profile.liveness.is_single_decree { "blocked.round" } else { "blocked.request" };

        let step = facts.first_recovery_step_preferring(self.selection.restart_target(self.run))?;
        Some(match step {
            RecoveryStep::Restart(node) if is_missing_proposer(node) => {
                self.restart_hint(node, "hint.no-proposer", "hint.select-no-proposer")
            }
            RecoveryStep::Resume(node) if is_missing_proposer(node) => {
                node_hint("hint.resume-proposer", node)
            }
            RecoveryStep::Restart(node) => {
                self.restart_hint(node, "hint.no-majority", "hint.select-no-majority").with("kind", blocked)
            }
            RecoveryStep::Resume(node) => node_hint("hint.resume", node).with("kind", blocked),
            RecoveryStep::Heal => UiText::plain("hint.heal").with("kind", blocked),
        })
    }

    /// An experiment that cannot wait until the cluster is quiet.
    pub(super) fn urgent_experiment(&self) -> Option<UiText> {
        if let Some(hint) = self.recovery_hint() {
            Some(hint)
        } else if self.run.facts().has_cuts() {
            None
        } else if !self.run.facts().slow_links.is_empty()
            && self.run.event_for_idle_cluster(self.selection.node).is_none()
        {
            Some("hint.slow".into())
        } else if let Some(successor) = self.replacement_proposer() {
            Some(node_hint("hint.successor", successor))
        } else if let Some(rival) = self.rival() {
            Some(self.action_hint(rival, "hint.compete", "hint.select-compete"))
        } else {
            self.election_hint()
        }
    }

    /// Suggests the write that removes a follower's extra entries, if it has any.
    pub(super) fn surplus_hint(&self) -> Option<UiText> {
        let SurplusEntry { leader, followers } = self.surplus_entry()?;
        Some(self.request_hint(leader, "hint.surplus", "hint.select-surplus").with("other", followers))
    }

    /// A hint to act on a node. If another node is selected, it uses the key `select_first`, which names the digit too.
    pub(super) fn action_hint(&self, node: NodeId, key: &'static str, select_first: &'static str) -> UiText {
        node_hint(if self.selection.node == node { key } else { select_first }, node)
    }

    /// Like [`action_hint`](Self::action_hint), for a request. A request may reach a node that is not selected.
    pub(super) fn request_hint(&self, node: NodeId, key: &'static str, select_first: &'static str) -> UiText {
        let recipient = self.run.request_recipient(self.selection.node).node;
        node_hint(if recipient == node { key } else { select_first }, node)
    }

    /// Like [`action_hint`](Self::action_hint), for a restart. `r` may restart a node that is not selected.
    pub(super) fn restart_hint(&self, node: NodeId, key: &'static str, select_first: &'static str) -> UiText {
        node_hint(if self.selection.restart_target(self.run) == node { key } else { select_first }, node)
    }

    /// What can be done while the cluster replaces its first leader.
    fn election_hint(&self) -> Option<UiText> {
        let facts = self.run.facts();
        let has_had_one_leader =
            facts.holds_elections() && facts.clients.availability.leaderships().take(2).count() == 1;
        if !has_had_one_leader || facts.newest_leader().is_some() || self.run.serving_node().is_some() {
            return None;
        }
        let has_messages = facts.messages.iter().any(|flight| self.run.will_arrive(flight));
        Some(if has_messages { MESSAGE_KEYS_HINT } else { "hint.election" }.into())
    }

    /// Says that waiting will not remove a follower's extra entries, if it has any.
    pub(super) fn surplus_advice(&self) -> Option<UiText> {
        let SurplusEntry { leader, followers } = self.surplus_entry()?;
        if self.run.request_recipient(self.selection.node).node != leader {
            return None;
        }
        Some(UiText::plain("phase.idle-surplus").with("other", followers))
    }

    /// In an idle cluster, points out a last entry from an earlier term that the leader has not committed.
    pub(super) fn earlier_term_advice(&self) -> Option<UiText> {
        let recipient = self.run.request_recipient(self.selection.node).node;
        let leader = self.run.facts().newest_leader().filter(|leader| leader.id == recipient)?;
        let log = log_of_entries(leader)?;

        let index = log.last_index();
        let is_of_earlier_term = log.term_at(index)? < leader.epoch;
        if index == 0 || !is_of_earlier_term || leader.knows_committed(index) || !serves_requests(leader) {
            return None;
        }

        let is_committed = classify::is_committed(&log, index, self.run.facts());
        let key = if is_committed { "phase.idle-unknown-commit" } else { "phase.idle-earlier-term" };
        Some(UiText::plain(key).with("node", leader.id).with("index", index))
    }

    /// A node that could propose the single value, because the last proposer is down and no node knows a decision.
    pub(crate) fn replacement_proposer(&self) -> Option<NodeId> {
        let facts = self.run.facts();
        let (_, request) = facts.clients.newest_first().next()?;

        let decides_one_value = facts.profile.liveness.is_single_decree;
        let is_proposer_down = facts.down().contains(request.node);
        if !decides_one_value || !is_proposer_down {
            return None;
        }

        let are_all_passive = facts
            .nodes
            .iter()
            .all(|node| matches!(node.status.activity, Activity::Down | Activity::Following));
        if !are_all_passive || self.run.serving_node().is_none() {
            return None;
        }
        Some(self.run.request_recipient(self.selection.node).node)
    }

    /// A node that could compete with the first proposal, which has just been sent. Later it could not, as it would
    /// know the decision. The selected node is preferred.
    fn rival(&self) -> Option<NodeId> {
        let facts = self.run.facts();
        let decides_one_value = facts.profile.liveness.is_single_decree;
        if !decides_one_value || facts.config.has_separate_roles() || facts.clients.len() != 1 {
            return None;
        }
        let proposals = facts.messages.iter().filter(|flight| flight.message.kind().script_name == "propose");
        if proposals.count() < facts.nodes.len() {
            return None;
        }

        let (_, request) = facts.clients.newest_first().next()?;
        let mut selected_first = facts.node(self.selection.node).into_iter().chain(&facts.nodes);
        selected_first.find(|node| node.id != request.node && serves_requests(node)).map(|node| node.id)
    }

    /// In a partition, the experiments are a write to a leader in the minority, and then one to the other side.
    pub(super) fn partition_experiment(&self, stranded: NodeId) -> UiText {
        let facts = self.run.facts();

        if !self.has_waiting_client(stranded) {
            return self.request_hint(stranded, "hint.minority", "hint.select-minority");
        }

        let last_recipient = facts.clients.newest_first().next().map(|(_, request)| request.node);
        let Some(leader) = facts
            .leaders()
            .find(|leader| serves_requests(leader) && facts.reaches_majority_of_followers(leader))
        else {
            // Where a request starts the election, waiting is of no use.
            return match facts.nodes.iter().find(|node| serves_requests(node) && !facts.is_in_minority(node))
            {
                Some(node) if last_recipient == Some(stranded) => {
                    self.request_hint(node.id, "hint.write", "hint.select-write")
                }
                _ => node_hint("hint.minority-alone", stranded),
            };
        };
        if last_recipient == Some(stranded) {
            return self.request_hint(leader.id, "hint.majority", "hint.select-majority");
        }
        if self.has_waiting_client(leader.id) {
            return node_hint("hint.majority-waits", leader.id);
        }
        node_hint("hint.minority-waits", stranded)
    }

    /// Whether one of the latest requests went to this node and has no answer.
    fn has_waiting_client(&self, node: NodeId) -> bool {
        let mut recent = self.run.facts().clients.newest_first().take(RECENT_REQUESTS);
        recent.any(|(_, request)| request.node == node && matches!(request.status, RequestStatus::Pending))
    }

    /// A leader on the minority side of a partition.
    pub(super) fn stranded_leader(&self) -> Option<NodeId> {
        let facts = self.run.facts();
        if !facts.holds_elections() {
            return None;
        }
        let stranded =
            facts.leaders().find(|leader| serves_requests(leader) && facts.is_in_minority(leader))?;
        Some(stranded.id)
    }

    /// Finds the followers in the leader's term whose logs continue after the end of the leader's.
    fn surplus_entry(&self) -> Option<SurplusEntry> {
        let facts = self.run.facts();
        let leader = facts.newest_leader().filter(|leader| serves_requests(leader))?;
        let leader_log = log_of_entries(leader)?;

        let reached = facts
            .nodes
            .iter()
            .filter(|node| facts.can_deliver(leader.id, node.id) && node.epoch == leader.epoch);
        let longer = reached.filter(|node| node.log().is_some_and(|log| extends(&log, &leader_log)));
        let followers: NodeSet = longer.map(|node| node.id).collect();
        (!followers.is_empty()).then_some(SurplusEntry { leader: leader.id, followers })
    }
}

/// A node's log, unless that consists of slots, which have no terms and need no repair.
fn log_of_entries(node: &NodeFacts) -> Option<Log> {
    let Datum::Entries(entries) = node.read(node.profile.log_field?.whole()) else { return None };
    Some(entries.log().clone())
}
