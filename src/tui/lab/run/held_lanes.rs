//! The lanes as a transition shows them.

use crate::diagram::contents::ShownMessage;
use crate::model::MessageId;
use crate::tui::widgets::lanes::NextEvent;

/// The rows of the lanes at the start of a transition. They stay until it ends, or each arrival would move the others.
#[derive(Clone, Debug)]
pub(crate) struct FrozenLaneRows {
    pub messages: Vec<ShownMessage>,
    pub timer: Option<NextEvent>,
    /// The messages that the transition drops.
    pub lost: Vec<MessageId>,
}

impl FrozenLaneRows {
    pub(crate) fn has_message(&self, id: MessageId) -> bool {
        self.messages.iter().any(|message| MessageId(message.id) == id)
    }
}
