//! A run in a sandbox: its events, the state after them, and every message that was ever sent.
//!
//! A *sandbox* is a copy of a cluster in which a message stays available after its delivery, so it can arrive again
//! at any time. A message is referred to by its index in [`Run::messages`].
//!
//! Each event is judged as it is applied, and the run stops at the first one that does [`harm`]. The nodes may be run
//! by an *external server*, which is a learner's own program. If that gives no valid response, the run is invalid.

use super::failure::{Failure, Harm};
use super::harm;
use super::transfers::MoneyTransfers;
use crate::model::{
    Activity, AnyEnvelope, Command, Event, ExternalProgram, Family, Log, MessageId, MessageKind, NodeFacts,
    NodeId, NodeSet, ProgramError, Reason, Timer, UiText,
};
use crate::protocol::raft::Raft;
use crate::sim::{Simulation, Step};
use crate::util::tasks::yield_now;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

/// What all runs of a search share.
#[derive(Debug, Default)]
pub struct SearchContext {
    /// Whether a run fails as soon as an external server breaks a rule.
    pub checks_server_steps: bool,
    /// Whether clients send a request again when they have no reply.
    pub clients_retry: bool,
    /// The external server that runs some or all nodes, if there is one.
    pub server: Option<Arc<dyn ExternalProgram>>,
    /// The first error of that server in any run.
    pub server_error: OnceLock<UiText>,
    /// The first error about a message that no node can send. It ends only its own run, and the search continues.
    pub impossible_message_error: OnceLock<UiText>,
    /// Whether the server has given a valid response.
    pub has_server_responded: AtomicBool,
    /// Whether a response has announced a restart handler.
    pub server_handles_restart: AtomicBool,
}

impl SearchContext {
    /// Notes what a step shows about the external server. Returns whether the step is valid.
    fn observe(&self, step: &Step, sim: &dyn Simulation) -> bool {
        let Some(server) = &self.server else { return true };
        let Some(node) = step.node else { return true };

        if let Some(reason) = step.reasons.first()
            && let Some(program_error) = reason.program_error
        {
            // A faulty rule can lead a leader to send entries beyond its log. Another run may show what harm it does.
            let ends_only_run = program_error == ProgramError::BeyondLog && !self.checks_server_steps;
            let error = if ends_only_run { &self.impossible_message_error } else { &self.server_error };
            error.get_or_init(|| reason.text(sim.profile().name));
            return false;
        }

        let asks_server = matches!(step.event, Event::Deliver(_) | Event::Timeout(..) | Event::Request(..));
        if asks_server && server.runs_node(node) {
            self.has_server_responded.store(true, Ordering::Relaxed);
            self.server_handles_restart.fetch_or(sim.has_restart_handler(node), Ordering::Relaxed);
        }
        true
    }
}

/// A message that was sent.
#[derive(Clone, Copy, Debug)]
pub struct SentMessage {
    pub id: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    pub kind: &'static MessageKind,
    /// Its term, round or view.
    pub epoch: u64,
    /// The index of the event that sent it.
    pub sending_event_index: usize,
    /// Whether it has neither arrived nor been given up as lost.
    pub is_in_flight: bool,
    /// The length of the chain of deliveries that led to it without changing a node. Only a recovery counts this, to end
    /// an exchange that goes in circles.
    pub preceding_idle_deliveries: u8,
}

impl SentMessage {
    fn new(envelope: &dyn AnyEnvelope, sending_event_index: usize) -> SentMessage {
        SentMessage {
            id: envelope.id(),
            from: envelope.from(),
            to: envelope.to(),
            kind: envelope.kind(),
            epoch: envelope.epoch(),
            sending_event_index,
            is_in_flight: true,
            preceding_idle_deliveries: 0,
        }
    }
}

/// A Raft follower's reply to entries that changed its log.
#[derive(Clone, Debug)]
struct Acknowledgment {
    leader: NodeId,
    /// The follower's log after the change.
    log: Log,
}

/// A sequence of events, and the state after them.
#[derive(Clone, Debug)]
pub struct Run {
    pub sim: Box<dyn Simulation>,
    pub family: Family,
    /// The current state of each node.
    pub nodes: Vec<NodeFacts>,
    pub events: Vec<Event>,
    /// Every message so far, in the order of sending.
    pub messages: Vec<SentMessage>,
    /// In Raft, what followers have acknowledged so far. See [`Run::leaders_with_stale_acks`].
    acknowledgments: Vec<Acknowledgment>,
    /// The transactions of two-phase commit. They are known only if the run began at the start of the cluster.
    transfers: Option<MoneyTransfers>,
    /// What the last event has violated. The run then takes no more steps.
    pub violation: Option<Failure>,
    /// Whether every response of an external server was valid. Otherwise the run says nothing, and takes no more steps.
    pub has_valid_responses: bool,
    context: Arc<SearchContext>,
}

impl Run {
    /// Starts a run in this state. Its messages in flight can arrive, unless they are held.
    pub fn new(from: &dyn Simulation, context: &Arc<SearchContext>) -> Run {
        let flights = from.messages_in_flight().into_iter().filter(|flight| !flight.held);
        // No event of this run has sent these messages, so they are attributed to its first.
        let first_event = 0;
        let mut messages: Vec<SentMessage> =
            flights.map(|flight| SentMessage::new(&*flight.message, first_event)).collect();
        // Copies of a message are not needed, because any message can arrive again.
        messages.dedup_by_key(|message| message.id);

        let family = from.profile().family;
        let nodes: Vec<NodeFacts> = from.config().node_ids().map(|node| from.node(node)).collect();
        let sees_all_transfers = family == Family::TwoPhaseCommit && from.step_count() == 0;
        let transfers = if sees_all_transfers { Some(MoneyTransfers::new(&nodes)) } else { None };

        Run {
            sim: from.sandbox(),
            family,
            nodes,
            events: Vec::new(),
            messages,
            acknowledgments: Vec::new(),
            transfers,
            violation: None,
            has_valid_responses: true,
            context: context.clone(),
        }
    }

    pub fn is_violated(&self) -> bool {
        self.violation.is_some()
    }

    /// Applies an event if it is possible. Returns whether it was.
    pub async fn apply(&mut self, event: Event) -> bool {
        if self.is_violated() || !self.has_valid_responses || self.sim.check(&event).is_err() {
            return false;
        }

        // An external server can work on the request while other runs take their steps.
        self.sim.prefetch(&event);
        yield_now().await;

        let Ok(step) = self.sim.apply(&event, self.sim.time()) else { return false };
        self.has_valid_responses = self.context.observe(&step, &*self.sim);

        self.record(event, &step);
        if self.has_valid_responses {
            self.violation = self.judge(&step);
        }
        true
    }

    /// Adds an event, with the messages and the change to a node that its step has caused.
    fn record(&mut self, event: Event, step: &Step) {
        let cause = self.events.len();
        self.events.push(event);
        self.messages.extend(step.sent.iter().map(|envelope| SentMessage::new(&**envelope, cause)));

        if let Some((_, after)) = &step.before_and_after {
            self.nodes[after.id.index()] = after.clone();
        }
        if self.family == Family::Raft {
            self.record_acknowledgment(step);
        }
    }

    /// Remembers a step in which a follower changed its log and replied to the leader.
    fn record_acknowledgment(&mut self, step: &Step) {
        let Some((before, after)) = &step.before_and_after else { return };
        let Some(request) = step.message.as_deref() else { return };

        let log = &after.state_as::<Raft>().disk.log;
        let has_log_changed = *log != before.state_as::<Raft>().disk.log;
        let only_replies = matches!(&step.sent[..], [reply] if reply.to() == request.from());
        if has_log_changed && only_replies {
            self.acknowledgments.push(Acknowledgment { leader: request.from(), log: log.clone() });
        }
    }

    /// What the last step has violated.
    fn judge(&mut self, step: &Step) -> Option<Failure> {
        if let Some(harm) = self.find_harm(step) {
            return Some(Failure::Violation(harm));
        }
        if self.sim.clients().violation.is_some() {
            return Some(Failure::NotLinearizable(self.sim.clients().clone()));
        }

        let breaks_rule = step.reasons.first().is_some_and(Reason::is_recorded_violation);
        if breaks_rule && self.context.checks_server_steps {
            return Some(Failure::ServerBrokeRule);
        }
        None
    }

    /// The harm in the outcomes of a step, or else its first violation of a guarantee that is not a helper invariant.
    fn find_harm(&mut self, step: &Step) -> Option<Harm> {
        let history = self.sim.safety();
        let clients = self.sim.clients();
        let outcome_harm = match self.family {
            Family::Paxos => harm::in_paxos(history),
            Family::MultiPaxos => harm::in_multi_paxos(history),
            Family::TwoPhaseCommit => self.transfers.as_mut()?.record(step, &self.nodes, clients),
            Family::Raft if self.context.clients_retry => {
                harm::of_duplicated_retry(self.node(step.node?), clients)
            }
            Family::Raft | Family::PrimaryBackup | Family::Leaderless => None,
        };

        outcome_harm.or(harm::deciding_violation(&step.violations).map(Harm::from))
    }

    /// Delivers the message with this index, perhaps not for the first time. Returns whether that was possible.
    pub async fn deliver(&mut self, index: usize) -> bool {
        let is_delivered = self.apply(Event::Deliver(self.messages[index].id)).await;
        if is_delivered {
            self.messages[index].is_in_flight = false;
        }
        is_delivered
    }

    /// Fires a timer, and returns whether that was possible. If an injected bug lets the timer pick a node, it picks the
    /// one that it belongs to.
    pub async fn fire(&mut self, node: NodeId, timer: &'static Timer) -> bool {
        let choice = if self.sim.timeout_choices(timer).contains(node) { Some(node) } else { None };
        self.apply(Event::Timeout(node, timer, choice)).await
    }

    /// Gives up all messages in flight as lost.
    pub fn lose_messages_in_flight(&mut self) {
        self.lose_all_but_newest(0);
    }

    /// Gives up all messages in flight as lost, except the newest ones.
    pub fn lose_all_but_newest(&mut self, newest: usize) {
        let in_flight = self.messages.iter_mut().filter(|message| message.is_in_flight);
        for message in in_flight.rev().skip(newest) {
            message.is_in_flight = false;
        }
    }

    pub fn node(&self, id: NodeId) -> &NodeFacts {
        &self.nodes[id.index()]
    }

    /// The state of a node, if the protocol is Raft.
    pub fn raft(&self, id: NodeId) -> Option<&Raft> {
        self.node(id).state.downcast_ref()
    }

    /// The former leaders that have since lost entries which a follower acknowledged to them. If such a node leads again
    /// and the old acknowledgment arrives, a faulty leader counts it for other entries.
    pub fn leaders_with_stale_acks(&self) -> NodeSet {
        let mut misled = NodeSet::default();
        for Acknowledgment { leader, log } in &self.acknowledgments {
            if let Some(raft) = self.raft(*leader)
                && raft.disk.log.common_prefix_len(log) < log.last_index()
            {
                misled.insert(*leader);
            }
        }
        misled
    }

    pub fn node_ids(&self) -> NodeSet {
        NodeSet::full(self.sim.config().nodes)
    }

    pub fn up_nodes(&self) -> NodeSet {
        self.nodes.iter().filter(|node| node.up).map(|node| node.id).collect()
    }

    /// Whether a node believes that it leads. In Paxos, that means that it has finished phase 1.
    pub fn leads(&self, id: NodeId) -> bool {
        self.node(id).activity() == Activity::Leading
    }

    pub fn leaders(&self) -> Vec<NodeId> {
        self.node_ids().iter().filter(|node| self.leads(*node)).collect()
    }

    /// The leader with the highest term, round or view among these nodes.
    pub fn newest_leader(&self, among: NodeSet) -> Option<NodeId> {
        among.iter().filter(|node| self.leads(*node)).max_by_key(|node| self.node(*node).epoch)
    }

    /// The node's heartbeat timer, if it is armed.
    pub fn heartbeat_timer(&self, id: NodeId) -> Option<&'static Timer> {
        self.armed_timers(id).find(|timer| timer.is_heartbeat)
    }

    /// The timer that ends the node's wait for others, such as the election timer, if it is armed.
    pub fn timeout_timer(&self, id: NodeId) -> Option<&'static Timer> {
        self.armed_timers(id).find(|timer| !timer.is_heartbeat && !timer.is_optional())
    }

    fn armed_timers(&self, id: NodeId) -> impl Iterator<Item = &'static Timer> {
        self.node(id).timers.iter().map(|(timer, _)| *timer)
    }

    /// A transaction that moves this amount from n2 to each other participant. The coordinator n1 has no account.
    pub fn money_transfer_command(&self, amount: usize) -> Command {
        let mut changes = Vec::new();
        for participant in self.node_ids().iter().skip(1) {
            let is_payer = participant.number() == 2;
            let sign = if is_payer { '-' } else { '+' };
            changes.push(format!("{participant}{sign}={amount}"));
        }
        changes.join(" ").into()
    }

    /// The command `key=value` with the first of these values that no client has requested.
    pub fn unused_write(&self, key: &str, values: impl Iterator<Item = u64>) -> Command {
        let mut commands = values.map(|value| Command::from(format!("{key}={value}")));
        commands.find(|command| !self.sim.safety().was_requested(command)).unwrap_or_default()
    }
}

/// The value of the Paxos request with this index: X, Y, Z, W, and then V5, V6 and so on.
pub fn paxos_value(index: usize) -> Command {
    match ["X", "Y", "Z", "W"].get(index) {
        Some(&letter) => letter.into(),
        None => format!("V{}", index + 1).into(),
    }
}
