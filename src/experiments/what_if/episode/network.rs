//! How an *episode*, a short stretch of a random run, delivers messages: usually as a request and its reply, but also
//! late, twice or never.
//!
//! A message is referred to by its index among all messages that the run has sent, and its *cause* is the index of the
//! event that sent it. It is *in flight* until it arrives or is lost, but it can be delivered even after that. Such a
//! delivery out of turn is a *stray* message.

use super::{Episode, RECENT_MESSAGES, RUN_START};
use crate::model::{Event, NodeId};
use crate::search::recovery::run::SentMessage;

/// The chance that any of the messages on a link is taken, and not the newest.
const REORDER_PERCENT: usize = 15;
/// The chance that a node which is down restarts in time to receive a request.
const WAKE_UP_PERCENT: usize = 60;
/// The chance that a late broadcast reaches a receiver.
const BROADCAST_ARRIVES_PERCENT: usize = 65;
/// The chance that a crash hits the receiver of a request, and not a random node.
const RECEIVER_CRASHES_PERCENT: usize = 65;
/// The chance that the reply to an old message arrives too.
const STRAY_REPLY_PERCENT: usize = 40;

/// Which old message disturbs an exchange between two nodes.
#[derive(Clone, Copy)]
enum Stray {
    ToSender,
    ToReceiver,
    Recent,
    Any,
}

/// Which message of an earlier term or round is replayed.
#[derive(Clone, Copy)]
enum Replayed {
    AnyMessage,
    NewestReply,
    AnyReply,
}

impl Episode<'_> {
    /// A message in flight on a link, usually the newest. Messages before the index `since` are ignored.
    pub(super) fn message_in_flight(&mut self, from: NodeId, to: NodeId, since: usize) -> Option<usize> {
        let in_flight = self
            .find_messages(since, |message| message.is_in_flight && message.from == from && message.to == to);
        if in_flight.len() > 1 && self.rng.chance(REORDER_PERCENT) {
            self.rng.pick(&in_flight).copied()
        } else {
            in_flight.last().copied()
        }
    }

    /// Delivers a message and, unless it is lost, the reply.
    pub(super) async fn round_trip(&mut self, request: usize) {
        let SentMessage { from, to, .. } = self.run.messages[request];
        let since = self.run.messages.len();
        if !self.run.node(to).up && self.rng.chance(WAKE_UP_PERCENT) {
            self.run.apply(Event::Restart(to)).await;
        }

        let is_delivered = self.run.deliver(request).await;
        if !is_delivered {
            return;
        }

        let replies = self.find_messages(since, |message| message.to == from);
        self.disturb(from, to).await;
        if self.rng.chance(self.faults.lost_reply) {
            return;
        }

        for reply in replies {
            self.run.deliver(reply).await;
            if self.rng.chance(self.faults.repeated_reply) {
                self.run.deliver(reply).await;
            }
        }
        self.disturb(from, to).await;
    }

    /// The messages that one earlier step sent to several nodes reach some of them.
    pub(super) async fn late_broadcast(&mut self) {
        let broadcasts = self.broadcast_causes();
        let Some(&cause) = self.rng.pick(&broadcasts) else { return };

        let messages = self.find_messages(RUN_START, |message| message.sending_event_index == cause);
        for message in self.rng.shuffled(messages.into_iter()) {
            if self.rng.chance(BROADCAST_ARRIVES_PERCENT) {
                self.round_trip(message).await;
            }
        }
    }

    /// The indexes of the events that sent several messages. An event is listed once for each message after its first, so
    /// larger broadcasts are picked more often.
    fn broadcast_causes(&self) -> Vec<usize> {
        let mut causes = Vec::new();
        for [message, next] in self.run.messages.array_windows() {
            if message.sending_event_index == next.sending_event_index {
                causes.push(message.sending_event_index);
            }
        }
        causes
    }

    /// Sometimes lets an old message arrive or a node crash, usually at one of the two nodes of an exchange.
    pub(super) async fn disturb(&mut self, sender: NodeId, receiver: NodeId) {
        if self.rng.chance(self.faults.stray_message)
            && let Some(stray) = self.choose_stray(sender, receiver)
        {
            self.deliver_stray(stray).await;
        }

        if self.rng.chance(self.faults.crash) {
            let node = if self.rng.chance(RECEIVER_CRASHES_PERCENT) { receiver } else { self.random_node() };
            self.crash(node).await;
        }
    }

    fn choose_stray(&mut self, sender: NodeId, receiver: NodeId) -> Option<usize> {
        let kind =
            self.choose([(Stray::ToSender, 2), (Stray::ToReceiver, 1), (Stray::Recent, 1), (Stray::Any, 1)]);
        let candidates = match kind {
            Stray::ToSender => self.find_messages(RUN_START, |message| message.to == sender),
            Stray::ToReceiver => self.find_messages(RUN_START, |message| message.to == receiver),
            Stray::Recent => self.messages_since(self.run.messages.len().saturating_sub(RECENT_MESSAGES)),
            Stray::Any => self.messages_since(RUN_START),
        };
        self.rng.pick(&candidates).copied()
    }

    /// Delivers an old message, and sometimes its reply.
    async fn deliver_stray(&mut self, stray: usize) {
        // A reply will get the next index.
        let reply = self.run.messages.len();
        let is_delivered = self.run.deliver(stray).await;

        let has_single_reply = is_delivered && self.run.messages.len() == reply + 1;
        if has_single_reply && self.rng.chance(STRAY_REPLY_PERCENT) {
            self.run.deliver(reply).await;
        }
    }

    /// Lets a message from an earlier term or round reach a node from each peer. Usually it is a reply.
    pub(super) async fn replay_old_messages(&mut self, node: NodeId) {
        let epoch = self.run.node(node).epoch;
        for peer in self.shuffled_peers(node) {
            let old_messages = self.find_messages(RUN_START, |message| {
                message.from == peer && message.to == node && message.epoch < epoch
            });
            let old_replies: Vec<usize> =
                old_messages.iter().copied().filter(|message| self.is_reply_to(node, *message)).collect();

            let kind =
                self.choose([(Replayed::AnyMessage, 1), (Replayed::NewestReply, 1), (Replayed::AnyReply, 2)]);
            let message = match kind {
                Replayed::AnyMessage => self.rng.pick(&old_messages),
                Replayed::NewestReply => old_replies.last(),
                Replayed::AnyReply => self.rng.pick(&old_replies),
            };
            if let Some(&message) = message {
                self.run.deliver(message).await;
            }
        }
    }

    /// Whether a message was sent in response to one from this node.
    fn is_reply_to(&self, node: NodeId, message: usize) -> bool {
        let cause = &self.run.events[self.run.messages[message].sending_event_index];
        let request_id = cause.message();
        self.run.messages.iter().any(|request| Some(request.id) == request_id && request.from == node)
    }
}
