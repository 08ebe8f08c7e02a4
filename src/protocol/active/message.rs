//! The messages of active replication.

use crate::model::{MessageKind, Tag, log};
use crate::protocol;

/// The only message type.
pub static COMMAND: MessageKind = MessageKind::named("command", "command", "invocation");

/// A message from one replica to another.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A client's command, to be executed on arrival.
    Command {
        /// The command.
        text: log::Command,
        /// The number of its request, to find the client again.
        request: Tag,
    },
}

impl protocol::Message for Message {
    protocol::message_fields! {
        label [];
        Message::Command { text, .. } => COMMAND { text: text }
    }
}
