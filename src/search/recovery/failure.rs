//! The ways in which a run can fail, each with the details that a report needs to explain it.

use crate::model::{Clients, NodeId, NodeSet, UiText, Violation};
use std::sync::Arc;

/// How a run fails.
#[derive(Clone, Debug)]
pub(crate) enum Failure {
    /// The last event does harm.
    Violation(Harm),
    /// After the last event, the replies that clients have received are not linearizable.
    NotLinearizable(Arc<Clients>),
    /// In the last event, an external server breaks a rule of the protocol. Only `synod try` looks for this.
    ServerBrokeRule,
    /// No request completes, although a majority is up and connected.
    Stuck {
        reason: StuckReason,
        /// The nodes that stay down.
        down: NodeSet,
        /// The number of events that lead to the outage. The others are the attempt to recover.
        events_before_recovery: usize,
    },
}

impl Failure {
    /// The id of the violated guarantee.
    pub(crate) fn guarantee(&self) -> Option<&'static str> {
        match self {
            Failure::Violation(harm) => Some(harm.guarantee),
            Failure::NotLinearizable(_) => Some("linearizability"),
            Failure::ServerBrokeRule | Failure::Stuck { .. } => None,
        }
    }

    /// The name of the violated guarantee.
    pub(crate) fn name(&self) -> Option<UiText> {
        // Only what-if checks the first three, so the catalog has no `guarantee` entries for them.
        let name = match self.guarantee()? {
            "linearizability" => UiText::plain("what-if.linearizability"),
            "balances" => UiText::plain("what-if.balances"),
            "at_most_once" => UiText::plain("what-if.at-most-once"),
            id => UiText::plain(format!("guarantee.{id}.name")),
        };
        Some(name)
    }
}

/// An outcome that no correct variant of a protocol has.
#[derive(Clone, Debug)]
pub(crate) struct Harm {
    /// The id of the violated guarantee.
    pub guarantee: &'static str,
    /// A sentence that says what happened.
    pub text: UiText,
}

impl From<&Violation> for Harm {
    fn from(violation: &Violation) -> Harm {
        Harm { guarantee: violation.guarantee, text: violation.text() }
    }
}

/// Why no request completes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StuckReason {
    /// No election produces a leader that all nodes follow.
    NoLeader,
    /// This leader does not commit the request, or does not confirm it.
    NoCommit(NodeId),
    /// The request is committed or a value is decided, but these nodes never learn it.
    NeverLearn(NodeSet),
    /// This leader stays in a joint configuration.
    StaysInJointConfiguration(NodeId),
    /// No proposal is decided.
    NoDecision,
    /// These nodes never learn the outcome of a transaction.
    InDoubt(NodeSet),
    /// A transaction is aborted although nothing stands in its way.
    NeedlessAbort,
}
