//! Gives a cluster every chance to complete a request: no message is lost, none overtakes another, and only one node
//! times out at a time. A correct protocol always succeeds under this schedule, if a majority is up and connected. So
//! a cluster that fails is stuck, and the [`StuckReason`] says where.
//!
//! The schedule depends on the protocol: a [`leader`] is elected and gets a request, or each of the [`proposers`] has
//! a turn, or the [`coordinator`] finishes its transactions and starts a new one. This file has the steps that they
//! share.
//!
//! A [`Run`] keeps every message that was ever sent. Those that have neither arrived nor been lost are *in flight*.

use super::recovery::failure::StuckReason;
use super::recovery::run::{Run, SentMessage, paxos_value};
use crate::model::{Activity, Command, Datum, Entry, Event, Family, NodeId, NodeSet};
use crate::protocol::raft::Raft;

mod coordinator;
pub(crate) mod failure;
pub(crate) mod harm;
mod leader;
mod proposers;
pub(crate) mod run;
pub(crate) mod transfers;
pub(crate) mod way_out;

/// An exchange is cut off after this many deliveries in a row that change no node.
const MAX_IDLE_DELIVERIES: u8 = 4;
/// The maximum number of deliveries in [`deliver_until_quiet`], in case the nodes keep changing.
const MAX_DELIVERIES: usize = 400;
/// Each node may time out this often in a row. It needs one timeout to learn the others' term, and one to exceed it.
const TIMEOUTS_PER_TURN: usize = 3;
/// The amount that the transaction of a recovery moves. It is the least possible, so that any account covers it.
const TRANSFER_AMOUNT: usize = 1;
/// The key that the requests of a recovery write.
const KEY: &str = "y";

/// How a recovery ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Completed,
    Stuck(StuckReason),
    /// The run says nothing: a guarantee was violated, or the protocol promises no progress with these nodes.
    Undecided,
}

/// Loses the messages in flight, and tries to complete a request on all nodes that are up.
pub async fn recover_after_outage(run: &mut Run) -> Outcome {
    let up = run.up_nodes();
    if run.is_violated() || !has_quorum(run, up) {
        return Outcome::Undecided;
    }

    run.lose_messages_in_flight();
    let outcome = recover(run, up).await;

    // A membership change that was under way may have left no majority up.
    let is_excused = outcome != Outcome::Completed && !has_quorum(run, up);
    if run.is_violated() || !run.has_valid_responses || is_excused { Outcome::Undecided } else { outcome }
}

/// Tries to complete a request on a group of connected nodes.
pub async fn recover(run: &mut Run, group: NodeSet) -> Outcome {
    deliver_until_quiet(run).await;

    let mut recovery = Recovery { run, group, requests: Vec::new() };
    match recovery.run.family {
        Family::Raft | Family::PrimaryBackup => recovery.with_leader().await,
        Family::Paxos | Family::MultiPaxos | Family::Leaderless => recovery.with_proposers().await,
        Family::TwoPhaseCommit => recovery.with_coordinator().await,
    }
}

/// Whether these nodes are a majority. In Raft, they must be one in the configuration of each leader among them, and
/// in those of the most up-to-date log and of the most up-to-date voter.
pub fn has_quorum(run: &Run, nodes: NodeSet) -> bool {
    let Some(newest) = most_up_to_date(rafts(run, nodes)) else {
        // The protocol is not Raft. Acceptors alone can do nothing.
        let config = run.sim.config();
        return nodes.is_majority_of(config.acceptors())
            && !nodes.intersection(config.proposers()).is_empty();
    };

    // A node that has been removed may never campaign, so its log alone does not decide.
    let voters = rafts(run, nodes).filter(|raft| raft.extensions.members.voters.contains(raft.id));
    let newest_voter = most_up_to_date(voters);

    let leaders = rafts(run, nodes).filter(|raft| run.leads(raft.id));
    let mut possible_leaders = leaders.chain([newest]).chain(newest_voter);
    possible_leaders.all(|raft| raft.extensions.members.is_quorum(nodes))
}

/// The states of these nodes, or nothing if the protocol is not Raft.
fn rafts(run: &Run, nodes: NodeSet) -> impl Iterator<Item = &Raft> {
    nodes.iter().filter_map(|node| run.raft(node))
}

fn most_up_to_date<'a>(rafts: impl Iterator<Item = &'a Raft>) -> Option<&'a Raft> {
    rafts.max_by_key(|raft| (raft.disk.log.last_term(), raft.last_index()))
}

/// Delivers all messages in flight, and their replies, in order. Returns the nodes that heard from a leader whose term
/// is not behind their own.
///
/// Faulty nodes may answer each other forever, so messages are lost once an exchange has stopped changing any node.
pub async fn deliver_until_quiet(run: &mut Run) -> NodeSet {
    let mut heard_leader = NodeSet::default();
    let mut deliveries = 0;

    // The list of messages grows while they are delivered.
    let mut index = 0;
    while let Some(&message) = run.messages.get(index) {
        let goes_in_circles = message.preceding_idle_deliveries >= MAX_IDLE_DELIVERIES;
        if message.is_in_flight && !goes_in_circles && deliveries < MAX_DELIVERIES {
            let is_delivered = deliver_and_count_idle(run, index).await;
            if is_delivered {
                deliveries += 1;
            }
            if is_delivered && is_from_current_leader(&message, run) {
                heard_leader.insert(message.to);
            }
        }

        // A message that has not arrived by now is lost.
        run.messages[index].is_in_flight = false;
        index += 1;
    }
    heard_leader
}

/// Whether a message comes from a leader, and its term is not behind that of its receiver.
fn is_from_current_leader(message: &SentMessage, run: &Run) -> bool {
    run.leads(message.from) && message.epoch >= run.node(message.to).epoch
}

/// Delivers a message. If that does not change its receiver, the replies count one more idle delivery. Returns whether
/// the message could be delivered.
async fn deliver_and_count_idle(run: &mut Run, index: usize) -> bool {
    let message = run.messages[index];
    let receiver_before = run.node(message.to).clone();
    let first_reply = run.messages.len();
    let is_delivered = run.deliver(index).await;
    if !is_delivered {
        return false;
    }

    let has_replies = run.messages.len() > first_reply;
    if has_replies && receiver_before.has_same_state(run.node(message.to)) {
        for reply in &mut run.messages[first_reply..] {
            reply.preceding_idle_deliveries = message.preceding_idle_deliveries + 1;
        }
    }
    true
}

/// An attempt to complete a request. The schedules in the child modules are its methods.
struct Recovery<'a> {
    run: &'a mut Run,
    /// The nodes that can reach each other.
    group: NodeSet,
    /// The commands that it has sent.
    requests: Vec<Command>,
}

impl Recovery<'_> {
    /// Sends a new request to a node, and delivers all messages that follow.
    async fn send_request(&mut self, node: NodeId) {
        let command = match self.run.family {
            Family::Paxos => paxos_value(self.run.sim.clients().len() as usize),
            Family::TwoPhaseCommit => self.run.money_transfer_command(TRANSFER_AMOUNT),
            Family::Raft | Family::MultiPaxos | Family::PrimaryBackup | Family::Leaderless => {
                self.run.unused_write(KEY, 1..)
            }
        };
        self.requests.push(command.clone());
        self.run.apply(Event::Request(node, command)).await;
        deliver_until_quiet(self.run).await;
    }

    /// Lets a node time out, and delivers all messages that follow. Returns whether a timer fired.
    async fn time_out(&mut self, node: NodeId) -> bool {
        let Some(timer) = self.run.timeout_timer(node) else { return false };
        let has_fired = self.run.fire(node, timer).await;
        deliver_until_quiet(self.run).await;
        has_fired
    }

    /// Whether a node has applied one of the requests, or in Paxos knows the decision.
    fn has_applied(&self, node: NodeId) -> bool {
        if let Some(raft) = self.run.raft(node) {
            // The index is 0 if there is no such entry.
            return raft.applied.last_index_where(|entry| self.has_requested(entry)) > 0;
        }

        match self.run.node(node).field("store") {
            Some(Datum::Store(store)) => {
                let last_write = format!("{KEY}={}", store.get(KEY));
                self.requests.contains(&last_write.into())
            }
            _ => self.run.node(node).activity() == Activity::Decided,
        }
    }

    fn has_requested(&self, entry: &Entry) -> bool {
        entry.command.as_ref().is_some_and(|command| self.requests.contains(command))
    }

    /// Whether the client of the last request has its reply.
    fn is_confirmed(&self) -> bool {
        let last = self.run.sim.clients().newest_first().next();
        !self.requests.is_empty() && last.is_some_and(|(_, request)| request.reply().is_some())
    }
}
