//! What the liveness checks are told about each step of a replay.

use crate::conformance::TraceStep;
use crate::model::{NodeFacts, NodeId, Rule, SafetyHistory};
use crate::protocol::Effect;
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{Out, Raft};

/// A step of the recorded cluster, after it has been checked against the rules.
pub(crate) struct CheckedStep<'a> {
    /// Counted from 1.
    pub number: u64,
    pub recorded: &'a TraceStep,
    /// The delivered message, with its sender.
    pub received: Option<(NodeId, &'a Message)>,
    /// The effects of the step, whose reasons name the rules that apply.
    pub effects: &'a Out,
    /// The step's node before the step.
    pub before: &'a Raft,
    /// The step's node after it has adopted the recorded state.
    pub after: &'a Raft,
    /// All nodes after the step.
    pub nodes: &'a [NodeFacts],
    pub history: &'a SafetyHistory,
}

impl CheckedStep<'_> {
    /// The sender of the delivered message, if there is one.
    pub(super) fn sender(&self) -> Option<NodeId> {
        self.received.map(|(from, _)| from)
    }

    /// Whether synod's own Raft has followed this rule in the step.
    pub(super) fn applies(&self, rule: &Rule) -> bool {
        self.effects.list.iter().any(|effect| match effect {
            Effect::Because(reason) => std::ptr::eq(reason.rule, rule) && reason.bug.is_none(),
            _ => false,
        })
    }
}
