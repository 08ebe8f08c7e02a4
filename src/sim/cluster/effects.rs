//! Runs one step of a node, and executes what the node asks for.
//!
//! A node is a pure state machine, so it only returns a list of [`Effect`]s. The cluster writes to the node's disk,
//! sends its messages, arms its timers and answers its clients.
//!
//! While the cluster replays a *recording*, a trace of another implementation, the built-in node still takes each
//! step, but the recording then overrides its state and effects.

use super::Cluster;
use crate::model::{ClientReply, CommandResult, Event, MessageId, NodeId, ReadResult, Reason, Ticket};
use crate::protocol::{Effect, Effects, KnownPast, Protocol, RecordedRun, RecordedStep};
use crate::sim::Step;
use crate::sim::network::Envelope;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Runs a handler on a node and returns its effects. `cause` is the message that the node is handling, if any.
    pub(super) fn run_node(
        &mut self,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        handler: impl FnOnce(&mut P, &mut Effects<P>),
    ) -> Effects<P> {
        let mut out = Effects::new(id, cause.map(|envelope| envelope.from), self.world());
        // A node whose disk can be read from its state need not copy it into its effects.
        out.needs_persist_effects = P::DISK_READER.is_none();

        match self.recording.clone() {
            None => handler(Arc::make_mut(&mut self.host_mut(id).node), &mut out),
            Some(recording) => {
                // The handler runs on a copy, because the recording also needs the old state.
                let mut node = P::clone(&self.host(id).node);
                handler(&mut node, &mut out);
                self.follow_recording(&*recording, id, cause, node, &mut out);
            }
        }
        out
    }

    /// Replaces the state and the effects that the built-in protocol has computed with those of the recorded node.
    fn follow_recording(
        &mut self,
        recording: &dyn RecordedRun<P>,
        id: NodeId,
        cause: Option<&Envelope<P::Message>>,
        mut node: P,
        out: &mut Effects<P>,
    ) {
        let nodes = &self.nodes;
        let past = KnownPast { node: &|id| &*nodes[id.index()].node, safety: &self.safety };
        let received = cause.map(|envelope| &envelope.body);
        let step =
            RecordedStep { number: self.step, received, before: &*self.host(id).node, past: Some(&past) };
        recording.adopt_recorded_state(step, &mut node, out);

        self.host_mut(id).node = node.into();
    }

    /// Executes a node's effects in order, and notes them in `step`. `cause` is the message that the node handled.
    pub(super) fn apply_effects(&mut self, cause: Option<MessageId>, out: Effects<P>, step: &mut Step) {
        let id = out.node;
        let config = self.config;

        for effect in out.list {
            let now = self.time;
            self.host_mut(id).apply_timer_effect(&effect, &config, now);
            match effect {
                Effect::Persist(disk) => self.persist(id, disk),
                Effect::Send { to, message } => {
                    let envelope = self.send(id, to, message, cause);
                    step.sent.push(envelope);
                }
                Effect::ReplyToRead(request, result) => self.answer_read(history_number(request), result),
                Effect::ResolveRequest(request, ticket) => {
                    self.record_admission(id, history_number(request), ticket, step)
                }
                Effect::Reply(ticket, result) => self.reply_to_client(id, ticket, result, step),
                Effect::AbandonRequests => self.abandon_requests(id),
                Effect::Because(reason) => self.record_reason(reason, step),
                // Timers were handled above, and `handle_client_event` reads the ticket.
                Effect::Arm(_) | Effect::ArmFor(..) | Effect::Disarm(_) | Effect::AcceptRequest(_) => {}
            }
        }
    }

    /// Writes to a node's disk. With [`Protocol::DISK_READER`], the disk is read from the node instead when it is needed.
    fn persist(&mut self, id: NodeId, disk: P::Disk) {
        if P::DISK_READER.is_none() {
            self.host_mut(id).disk = disk;
        }
    }

    /// Puts a message in flight in the current step. `cause` is the message that its sender is handling, if any.
    pub(super) fn send(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: P::Message,
        cause: Option<MessageId>,
    ) -> Arc<Envelope<P::Message>> {
        let causal_chain = (cause, self.host(from).causal_depth);
        let sent_at = (self.step, self.time);
        self.network.send((from, to), message, causal_chain, sent_at, self.config.seed)
    }

    /// Gives the client of the read with this number its result.
    fn answer_read(&mut self, number: u64, result: ReadResult) {
        let now = self.now();
        Arc::make_mut(&mut self.clients).record_read_reply(number, result, now);
    }

    /// Acknowledges a command to the client that holds this ticket.
    fn reply_to_client(&mut self, id: NodeId, ticket: Ticket, result: CommandResult, step: &mut Step) {
        self.safety.record_acknowledgment(&result.command);
        let log_index = result.index;
        step.acknowledged.push((result.command.clone(), log_index));

        let was_requested = self.safety.was_requested(&result.command);
        let reply = ClientReply { result, received_at: self.now() };
        Arc::make_mut(&mut self.clients).record_reply(id, ticket, reply, was_requested);
    }

    /// Records that a node has decided on an earlier request: it accepts it with a ticket, or else refuses it.
    fn record_admission(&mut self, id: NodeId, number: u64, ticket: Option<Ticket>, step: &Step) {
        // The client may have retried at another node since then.
        let is_at_this_node = self.clients.get(number).is_some_and(|request| request.node == id);
        if is_at_this_node {
            let admission = ticket.ok_or_else(|| step.reasons.last().cloned());
            Arc::make_mut(&mut self.clients).record_admission(number, admission);
        }
    }

    /// Records a rule that a node applied. If the injected bugs are secret, a violated rule is not revealed.
    fn record_reason(&mut self, reason: Reason, step: &mut Step) {
        if self.config.hides_bugs && reason.bug.is_some() {
            let is_crash_or_restart = matches!(step.event, Event::Crash(_) | Event::Restart(_));
            step.reasons.extend(reason.redacted(is_crash_or_restart));
            return;
        }

        if let Some(index) = P::PROFILE.rule_index(reason.rule) {
            self.safety.applied_rules |= 1 << index;
        }
        self.last_rules.push(reason.rule);
        step.reasons.push(reason);
    }
}

/// Converts the number by which a node knows a request, from 1, to its number in the client history, from 0.
fn history_number(request: u64) -> u64 {
    request - 1
}
