//! The commands of the explanation pane.

use crate::explain::why::question::Question;
use crate::sim::history::MomentId;

/// What the user can do in the pane.
#[derive(Clone, Debug, PartialEq)]
pub enum ExplanationCommand {
    /// Explain the step that is selected in the sequence diagram.
    ExplainStep(MomentId),
    Ask(Question),
    /// Explain the event at the end of the selected link.
    ExplainRelatedEvent,
}
