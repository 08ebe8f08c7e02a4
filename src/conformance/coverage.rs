//! Finds out how much of a run a [`Recording`] shows, and whether the nodes in its header stay its members.

use super::order::NodeStep;
use super::parse::runs::MAX_FIRST_TERM;
use super::spec::requirements::is_independent_of_members;
use super::{Fields, Finding, Recording, Replay, TraceStep};
use crate::model::{Config, Event, NodeId, NodeSet, Reason};
use crate::protocol::raft::Role;
use std::collections::BTreeMap;

impl Recording {
    /// The nodes whose steps a violation could hide in: all without steps if the others are no majority, or else those
    /// of them that have sent a message.
    pub(crate) fn unrecorded_nodes(&self) -> NodeSet {
        let all = NodeSet::full(self.node_names.len() as u8);
        let steps_of_nodes = self.steps.iter().filter(|step| !step.may_be_from_harness());
        let present: NodeSet = steps_of_nodes.filter_map(|step| step.node).collect();
        if !present.is_majority_of(all) {
            return all.without(present);
        }

        let sends = self.steps.iter().filter_map(|step| step.unrecorded_send.as_ref());
        let senders: NodeSet = sends.map(|send| send.from).collect();
        senders.without(present)
    }

    /// Whether some node leads or stores an entry. Until then, a run can violate hardly any guarantee.
    pub(crate) fn has_leader_or_entry(&self) -> bool {
        let mut states = self.steps.iter().filter_map(|step| step.state.as_ref());
        states.any(|state| state.role == Role::Leader || state.log.last_index() > 0)
    }

    /// The nodes that have lines, if the recording may begin a new cluster: two nodes begin empty, or as its header says.
    /// One node may have lost its disk or loaded it again, so it is enough only if it is the only member.
    pub(crate) fn nodes_of_new_cluster(&self, config: Config) -> Option<NodeSet> {
        let mut first_steps = BTreeMap::new();
        for step in self.own_steps() {
            first_steps.entry(step.node).or_insert(step);
        }

        let nodes: NodeSet = first_steps.keys().copied().collect();
        let is_as_stated = self.has_stated_start && self.follows_from_header(&first_steps, config);
        let beginners = if is_as_stated { nodes } else { self.empty_beginners(&first_steps) };
        let needed = if self.has_one_member() { 1 } else { 2 };
        (beginners.len() >= needed).then_some(nodes)
    }

    /// Whether Raft allows each node's steps up to its first own one. A later part of a run may repeat the header of the
    /// first part, whose states are then out of date.
    fn follows_from_header(&self, first_steps: &BTreeMap<NodeId, NodeStep<'_>>, config: Config) -> bool {
        let mut irregular_steps = Replay::new(self, config);
        irregular_steps.all(|step| first_steps.get(&step.node).is_none_or(|first| first.number < step.number))
    }

    /// The nodes that begin empty. There are none if a node begins as leader.
    fn empty_beginners(&self, first_steps: &BTreeMap<NodeId, NodeStep<'_>>) -> NodeSet {
        let mut in_order = Vec::from_iter(first_steps.values());
        in_order.sort_by_key(|step| step.number);

        let mut empty = NodeSet::default();
        for &NodeStep { node, recorded: step, .. } in in_order {
            let Some(state) = &step.state else { continue };
            // The only member wins its election in its first step.
            if state.role == Role::Leader && !self.has_one_member() {
                return NodeSet::default();
            }

            // A node adopts the term of another, whose first elections may have failed.
            let from_empty_node = self.received(step).filter(|(sender, _)| empty.contains(*sender));
            let adopts_term = from_empty_node.is_some_and(|(_, message)| message.term() == state.term);
            if state.log.last_index() == 0 && (state.term <= MAX_FIRST_TERM || adopts_term) {
                empty.insert(node);
            }
        }
        empty
    }

    fn has_one_member(&self) -> bool {
        self.node_names.len() == 1 || self.cluster_options.iter().any(|option| option == "members=1")
    }

    /// Whether the step with this number may break its rule only because the members have changed.
    pub(crate) fn may_be_due_to_member_change(&self, step: u64, broken_rule: &Reason) -> bool {
        // A node may deny its vote to a stranger, which is harmless and has the same rule as a second vote.
        let is_independent = is_independent_of_members(broken_rule.rule) && broken_rule.risk.is_unsafe();
        self.has_new_members_at(step) && !is_independent
    }

    /// Like [`Self::may_be_due_to_member_change`], for a finding.
    pub(crate) fn may_be_found_by_member_change(&self, finding: &Finding) -> bool {
        let is_independent = is_independent_of_members(finding.rule) || finding.is_stale_read();
        self.has_new_members_at(finding.step) && !is_independent
    }

    fn has_new_members_at(&self, step: u64) -> bool {
        self.first_member_change_step.is_some_and(|change| change <= step)
    }
}

impl TraceStep {
    /// Whether the program that runs the nodes could log this step without the node's help.
    fn may_be_from_harness(&self) -> bool {
        match self.event {
            Event::Crash(_) => true,
            Event::Restart(_) => !self.records(Fields::TERM),
            _ => false,
        }
    }
}
