//! The wordings of Raft's reads: whom a leader asks, and what keeps it from answering by its lease.

use crate::explain::step::{StepContext, StepDescription};
use crate::model::{Event, ReadMode};
use crate::protocol::raft::rules::READ_ASKS;
use crate::protocol::raft::{LEASE, Raft};

/// A leader without followers sends no round of heartbeats.
pub(super) fn refine(description: &mut StepDescription) {
    if let Some(read) = description.silent_action_mut(&READ_ASKS) {
        read.set_cause("rule.raft.read-asks.alone").set_answer("rule.because.raft.read-asks");
    }
}

/// Says why a lease read falls back to a round of heartbeats.
pub(super) fn explain_unused_lease(description: &mut StepDescription, context: &StepContext<'_>) {
    let Event::Read(_, _, ReadMode::Lease) = context.step.event else { return };
    let Some((leader, _)) = StepDescription::states::<Raft>(context.step) else { return };
    let Some(fallback) = description.action_mut(&READ_ASKS) else { return };

    let cause = if !context.cluster_after.config().option_is(&LEASE, "on") {
        "rule.raft.read-asks.leases-off"
    } else if leader.extensions.transfer.may_be_elected {
        "rule.raft.read-asks.lease-given-up"
    } else {
        "rule.raft.read-asks.lease-expired"
    };
    let round =
        if context.step.sent.is_empty() { "rule.raft.read-asks.alone" } else { "rule.raft.read-asks.cause" };
    fallback.set_cause(cause).set_consequence(round);
}
