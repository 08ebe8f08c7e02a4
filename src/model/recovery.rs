//! Whether a majority is up and connected, and the least that brings one back.
//!
//! Each node is judged by its own configuration, and cannot count on nodes that have replaced it.
//! Unlike [`Facts::why_no_majority`], this describes only the present, and proves nothing about what
//! messages in flight can still achieve.

use crate::model::{Activity, Facts, NodeFacts, NodeId, NodeSet, Voters};

/// The first step of a shortest way to a connected majority.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecoveryStep {
    Restart(NodeId),
    Resume(NodeId),
    Heal,
}

impl Facts {
    /// The nodes that have a more up-to-date log than this one, with other voters.
    pub(crate) fn nodes_with_newer_members(&self, node: &NodeFacts) -> NodeSet {
        let log_end = |node: &NodeFacts| node.log().map(|log| (log.last_term(), log.last_index()));
        let own_end = log_end(node);
        let ahead = self.nodes.iter().filter(|other| log_end(other) > own_end);
        ahead
            .filter(|other| Voters::of(other, self) != Voters::of(node, self))
            .map(|other| other.id)
            .collect()
    }

    /// What to do first to get a majority back. Returns `None` if there is one, or if the protocol needs none.
    pub(crate) fn first_recovery_step(&self) -> Option<RecoveryStep> {
        self.first_recovery_step_preferring(NodeId::FIRST)
    }

    /// Like [`Facts::first_recovery_step`], but begins with this node if that takes no more repairs.
    pub(crate) fn first_recovery_step_preferring(&self, preferred: NodeId) -> Option<RecoveryStep> {
        let stopped = self.down().union(self.paused());
        if !self.decides_by_majority() || (stopped.is_empty() && !self.has_cuts()) {
            return None;
        }

        // A node outside its own configuration starts no round, but it may finish one.
        let mut owners = Vec::new();
        for node in &self.nodes {
            let voters = Voters::of(node, self);
            let starters =
                if self.config.has_separate_roles() { self.config.proposers() } else { voters.all() };
            if starters.contains(node.id)
                || matches!(node.activity(), Activity::Campaigning | Activity::Leading)
            {
                owners.push((node.id, voters, self.nodes_with_newer_members(node)));
            }
        }

        let mut plans: Vec<(NodeSet, bool)> =
            stopped.subsets().flat_map(|revived| [(revived, false), (revived, true)]).collect();
        plans.sort_by_key(|&(revived, heals)| {
            (revived.len() + usize::from(heals), heals, !revived.contains(preferred))
        });

        let (revived, heals) = plans.into_iter().find(|&(revived, heals)| {
            let running = NodeSet::full(self.config.nodes).without(stopped).union(revived);
            owners.iter().any(|&(owner, ref voters, newer)| {
                let is_linked = |other: &NodeId| !self.is_cut(owner, *other) && !self.is_cut(*other, owner);
                let connected = if heals { running } else { running.iter().filter(is_linked).collect() };
                running.contains(owner) && voters.is_quorum(connected.without(newer))
            })
        })?;

        // Healing comes last, so that it is advised only when it is enough.
        match revived.iter().min_by_key(|node| *node != preferred) {
            Some(node) if self.down().contains(node) => Some(RecoveryStep::Restart(node)),
            Some(node) => Some(RecoveryStep::Resume(node)),
            None => heals.then_some(RecoveryStep::Heal),
        }
    }
}
