//! The interface to an external program that implements a node: one line of input and one line of output per
//! step.

use super::{ErrorKind, NodeId, ProgramError, UiText};
use std::fmt::Debug;
use std::sync::Arc;

/// The response with which a program leaves a step to synod's own node.
pub(crate) const DELEGATE: &str = "null";

/// An external implementation of a node's step function. It must be stateless, so that equal inputs give
/// equal outputs and a run can be rewound.
pub trait ExternalProgram: Debug + Send + Sync {
    /// Returns whether the program runs this node.
    fn runs_node(&self, node: NodeId) -> bool;

    /// Runs one step. The input and the output are single-line JSON objects.
    fn run_step(&self, node: NodeId, request: &str) -> Result<Arc<str>, UiText>;

    /// Announces a request that will be asked soon, so that the program can work on several at once.
    fn prefetch(&self, _node: NodeId, _request: &str) {}

    /// Returns fields to add to the message in this input, as a JSON object. A test uses them to supply what the
    /// program itself would have added as the sender.
    fn added_fields(&self, _request: &str) -> Option<Arc<str>> {
        None
    }

    /// Returns whether all nodes run the same program, so that a search can treat them as interchangeable.
    fn runs_all_nodes(&self) -> bool {
        false
    }

    /// Returns `false` if the program has left every step so far to synod's own node, so that none of its code has run.
    fn has_handled_a_step(&self) -> bool {
        true
    }

    /// Returns the first error, if the program ever failed to respond.
    fn first_error(&self) -> Option<UiText> {
        None
    }
}

/// Whether a program's error says only that a response did not come in time.
pub fn is_timeout(error: &UiText) -> bool {
    matches!(error.error_kind, Some(ErrorKind::Program(ProgramError::TimedOut { .. })))
}
