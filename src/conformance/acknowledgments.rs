//! Raises what a reply to AppendEntries acknowledges, where the trace leaves that open.
//!
//! In Figure 2, that reply has no index. The reader infers one from the logs of the two nodes, and a leader must not be
//! blamed because the reader has inferred too little.

use super::{Recording, TraceStep};
use crate::model::{Event, Log, MAX_NODES, MessageId, NodeId};
use crate::protocol::raft::Message;
use std::collections::BTreeMap;

impl Recording {
    /// Lets a reply acknowledge as much as an equal one that was sent later, since either may be the one that arrives.
    pub(super) fn acknowledge_as_much_as(&mut self, id: MessageId, later: MessageId) {
        if let Some((_, Message::AppendReply(later))) = self.sending(later) {
            let match_index = later.match_index;
            raise(self.sent_message_mut(id), match_index);
        }
    }

    /// Whether the order of two files decides what some reply acknowledges.
    pub(crate) fn infers_indexes_across_files(&self) -> bool {
        self.files.len() > 1 && self.steps.iter().any(|step| self.unidentified_reply(step).is_some())
    }

    /// Lets each reply without an index acknowledge all that it could in any order of the two nodes' lines: those
    /// entries of the leader that the follower has by the end of the term.
    pub(crate) fn acknowledge_in_any_order(&mut self) {
        let states = self.steps.iter().filter_map(|step| step.node.zip(step.state.as_ref()));
        let last_logs: BTreeMap<_, _> =
            states.map(|(node, state)| ((node, state.term), state.log.clone())).collect();

        let mut logs = vec![Log::default(); MAX_NODES.into()];
        for number in 0..self.steps.len() {
            let step = &self.steps[number];
            let Some(node) = step.node else { continue };
            if let Some(state) = &step.state {
                logs[node.index()] = state.log.clone();
            }

            if let Event::Deliver(id) = step.event
                && let Some(follower_in_term) = self.unidentified_reply(step)
                && let Some(last_log) = last_logs.get(&follower_in_term)
            {
                let match_index = last_log.common_prefix_len(&logs[node.index()]);
                match &mut self.steps[number].unrecorded_send {
                    Some(send) => raise(Some(&mut send.message), match_index),
                    None => raise(self.sent_message_mut(id), match_index),
                }
            }
        }
    }

    /// The sender and the term of the reply that a step receives, if nothing shows which request it answers.
    fn unidentified_reply(&self, step: &TraceStep) -> Option<(NodeId, u64)> {
        let (follower, Message::AppendReply(reply)) = self.received(step)? else { return None };
        step.receives_unidentified_message.then_some((follower, reply.term))
    }

    /// The message of [`Self::sending`].
    fn sent_message_mut(&mut self, id: MessageId) -> Option<&mut Message> {
        let steps_up_to_sender = self.steps.partition_point(|step| step.first_message_id <= id.0);
        let step = self.steps[..steps_up_to_sender].last_mut()?;
        let (_, message) = step.sent.get_mut((id.0 - step.first_message_id) as usize)?;
        Some(message)
    }
}

/// Lets a message acknowledge at least the entries up to an index, if it is a successful reply.
pub(super) fn raise(message: Option<&mut Message>, match_index: u64) {
    if let Some(Message::AppendReply(reply)) = message
        && reply.success
    {
        reply.match_index = reply.match_index.max(match_index);
    }
}
