//! The levels for a two-phase commit server: the participant, then the coordinator.
//!
//! One [`Level`] serves as an example: `decide` has the steps that deliver a `yes` or a `no` message.

use super::{Level, TestSuite};
use crate::model::NodeId;
use crate::protocol::two_phase_commit::fields;
use crate::teaching::practice::ObservedStep;

pub(super) static SUITE: TestSuite = TestSuite {
    protocol: "two-phase-commit",
    levels: &[
        // The participant.
        Level { name: "prepare", covers_step: |case| case.event_kind == "prepare" },
        Level { name: "outcome", covers_step: |case| ["commit", "abort"].contains(&case.event_kind) },
        Level { name: "doubt", covers_step: is_inquiry_timeout },
        // The coordinator. Its timer for the votes is called `patience`.
        Level { name: "begin", covers_step: |case| case.event_kind == "request" },
        Level { name: "decide", covers_step: |case| ["yes", "no"].contains(&case.event_kind) },
        Level { name: "silence", covers_step: |case| is_vote_timeout(case) || is_inquiry(case) },
    ],
    scripted_runs: &[],
    // No level checks work that a server leaves for later.
    postponed_work_check: |_, _, _| None,
};

/// Whether a participant in doubt has waited long enough to ask. Its timer has the same name as its message.
fn is_inquiry_timeout(case: &ObservedStep<'_>) -> bool {
    case.event_kind == "inquire" && case.step.message.is_none()
}

/// Whether a node is asked for the outcome of a transaction.
fn is_inquiry(case: &ObservedStep<'_>) -> bool {
    case.event_kind == "inquire" && case.step.message.is_some()
}

/// Whether the coordinator stops waiting for the votes on its only open transaction. With several transactions, the
/// correct one to abort depends on how long each has waited.
fn is_vote_timeout(case: &ObservedStep<'_>) -> bool {
    let coordinator = case.before.node(NodeId::FIRST);
    let open_transactions = coordinator.field(fields::OPEN.name).map_or(0, |open| open.length());
    case.event_kind == "patience" && open_transactions == 1
}
