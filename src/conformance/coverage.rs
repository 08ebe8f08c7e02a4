//! Finds out how much of a run a [`Recording`] shows, and whether the nodes in its header stay its members.

use super::parse::runs::MAX_FIRST_TERM;
use super::spec::requirements::holds_for_any_members;
use super::{Fields, Finding, Recording, TraceStep};
use crate::model::{Event, NodeSet, Reason};
use crate::protocol::raft::Role;

impl Recording {
    /// The nodes whose steps a violation could hide in: all without steps if the others are no majority, or else those
    /// of them that have sent a message.
    pub(crate) fn missing_nodes(&self) -> NodeSet {
        let all = NodeSet::full(self.names.len() as u8);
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

    /// The nodes that have lines, if the recording may begin a new cluster: two nodes begin empty, and none as leader.
    /// One empty node may have lost its disk, so it is enough only if it is the only member.
    pub(crate) fn nodes_of_new_cluster(&self) -> Option<NodeSet> {
        let has_one_member = self.names.len() == 1 || self.options.iter().any(|option| option == "members=1");
        let mut seen = NodeSet::default();
        let mut empty = NodeSet::default();
        for (node, step) in self.own_steps() {
            let is_first = seen.insert(node);
            let Some(state) = step.state.as_ref().filter(|_| is_first) else { continue };
            // The only member wins its election in its first step.
            if state.role == Role::Leader && !has_one_member {
                return None;
            }

            // A node adopts the term of another, whose first elections may have failed.
            let from_empty_node = self.received(step).filter(|(sender, _)| empty.contains(*sender));
            let adopts_term = from_empty_node.is_some_and(|(_, message)| message.term() == state.term);
            if state.log.last_index() == 0 && (state.term <= MAX_FIRST_TERM || adopts_term) {
                empty.insert(node);
            }
        }
        let needed = if has_one_member { 1 } else { 2 };
        (empty.len() >= needed).then_some(seen)
    }

    /// Whether the step with this number may break its rule only because the members have changed.
    pub(crate) fn may_be_due_to_members(&self, step: u64, broken_rule: &Reason) -> bool {
        // A node may deny its vote to a stranger, which is harmless and has the same rule as a second vote.
        let is_independent = holds_for_any_members(broken_rule.rule) && broken_rule.risk.is_unsafe();
        self.has_new_members_at(step) && !is_independent
    }

    /// Like [`Self::may_be_due_to_members`], for a finding.
    pub(crate) fn may_be_found_due_to_members(&self, finding: &Finding) -> bool {
        let is_independent = holds_for_any_members(finding.rule) || finding.is_stale_read();
        self.has_new_members_at(finding.step) && !is_independent
    }

    fn has_new_members_at(&self, step: u64) -> bool {
        self.first_change_of_members.is_some_and(|change| change <= step)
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
