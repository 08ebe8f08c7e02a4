//! Looks messages and rules up in the [`Leadership`] of each protocol.
//!
//! It compares names, so a protocol outside this crate gets the same answers if it uses the same names.

use super::leadership::Leadership;
use super::{multi_paxos, passive, raft};
use crate::model::{AnyEnvelope, Datum, NodeId, Rule, UiText};

static LEADERSHIPS: [&Leadership; 3] =
    [&raft::explain::LEADERSHIP, &multi_paxos::LEADERSHIP, &passive::LEADERSHIP];

/// Whether a message shows that its sender leads.
pub(crate) fn is_sent_only_by_leader(message: &dyn AnyEnvelope) -> bool {
    let mut signs = LEADERSHIPS.iter().flat_map(|leadership| leadership.leader_messages);
    signs.any(|kind| kind.script_name == message.kind().script_name)
}

/// Whether a node that follows this rule may have heard from no leader, or have lost a ballot.
pub(crate) fn is_timeout_rule(rule: &Rule) -> bool {
    LEADERSHIPS
        .iter()
        .flat_map(|leadership| leadership.timeout_rules)
        .any(|timeout| timeout.name == rule.name)
}

/// Whether a node becomes leader or primary by this rule.
pub(crate) fn makes_leader(rule: &Rule) -> bool {
    LEADERSHIPS.iter().any(|leadership| leadership.become_leader_rule.name == rule.name)
}

/// Says that a leader's heartbeats keep its followers from timing out.
pub(crate) fn timer_reset(leader: NodeId, followers: Datum) -> UiText {
    UiText::plain("why-not.timer-reset").with("node", followers).with("leader", leader)
}
