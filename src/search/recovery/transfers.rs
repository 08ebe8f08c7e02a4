//! Whether a step of two-phase commit does harm.
//!
//! Each transaction transfers money between the participants' accounts. Three things must hold:
//!
//! - Atomicity: the participants of a transfer agree on its outcome.
//! - Balances: each is its initial value plus the transfers that the node has committed, once each, and is not negative.
//! - Durability: a transfer that was confirmed to its client is not aborted.
//!
//! The amounts are taken from the clients' commands and not from the nodes' records, which a faulty node may get wrong.

use super::failure::Harm;
use crate::model::{Clients, Datum, Event, NodeFacts, NodeId, NodeSet, UiText};
use crate::protocol::two_phase_commit::{TransactionState, TwoPhaseCommit, coordinator};
use crate::sim::Step;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The transfers of a run.
#[derive(Clone, Debug)]
pub struct MoneyTransfers {
    /// The balance with which each node started.
    initial_balances: Arc<[i64]>,
    requested: Vec<Transfer>,
}

/// A transaction that a client has requested, and what has been observed about it.
#[derive(Clone, Debug)]
struct Transfer {
    /// The number of the transaction, from 1.
    number: u64,
    /// What the client asked of each participant.
    changes: Arc<BTreeMap<NodeId, i64>>,
    /// The participants that were sent a Prepare.
    asked: NodeSet,
    /// The participants that have handled a message about it.
    informed: NodeSet,
    /// The participants that have ever committed it.
    committed: NodeSet,
}

/// Where a participant stands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Standing {
    /// It has not heard of the transfer yet, but may.
    Uninformed,
    /// It has voted yes, and does not know the outcome.
    InDoubt,
    Committed,
    Aborted,
    /// It has no record, and nothing will give it one: it has lost its record, or was never asked.
    Unaware,
}

impl MoneyTransfers {
    pub fn new(nodes: &[NodeFacts]) -> MoneyTransfers {
        let initial_balances = nodes.iter().map(balance).collect();
        MoneyTransfers { initial_balances, requested: Vec::new() }
    }

    /// Records a step, and returns the harm that it does. `nodes` and `clients` are those after it.
    pub fn record(&mut self, step: &Step, nodes: &[NodeFacts], clients: &Clients) -> Option<Harm> {
        if let Event::Request(_, command) = &step.event {
            let changes =
                coordinator::parse_balance_changes(command.as_str(), nodes.len() as u8).unwrap_or_default();
            self.requested.push(Transfer::new(clients.len(), changes));
        }
        for transfer in &mut self.requested {
            transfer.record(step);
        }

        let node = &nodes[step.node?.index()];
        if let Some(harm) = self.requested.iter().find_map(|transfer| transfer.split_outcome(nodes)) {
            return Some(harm);
        }
        if let Some(harm) = self.wrong_balance(node) {
            return Some(harm);
        }
        self.requested.iter().find_map(|transfer| transfer.false_commit(nodes, clients))
    }

    /// The harm if a participant's balance is not the result of its committed transfers, or that result is negative.
    fn wrong_balance(&self, node: &NodeFacts) -> Option<Harm> {
        if node.state_as::<TwoPhaseCommit>().is_coordinator() {
            return None;
        }

        let actual = balance(node);
        let committed: i64 = self.changes(node, Standing::Committed).sum();
        let expected = self.initial_balances[node.id.index()] + committed;
        // A participant may apply a change when it votes, and undo it if the transfer is aborted.
        let is_tentative = self.changes(node, Standing::InDoubt).any(|change| actual == expected + change);

        let text = if actual != expected && !is_tentative {
            UiText::plain("what-if.wrong-balance").with("balance", actual)
        } else if expected < 0 {
            UiText::plain("what-if.negative-balance")
        } else {
            return None;
        };
        Some(Harm { guarantee: "balances", text: text.with("node", node.id).with("expected", expected) })
    }

    /// The change to a participant's balance in each transfer in which it has this standing.
    fn changes(&self, node: &NodeFacts, standing: Standing) -> impl Iterator<Item = i64> {
        let transfers = self.requested.iter().filter(move |transfer| transfer.standing(node) == standing);
        transfers.filter_map(|transfer| transfer.changes.get(&node.id).copied())
    }
}

fn balance(node: &NodeFacts) -> i64 {
    node.state_as::<TwoPhaseCommit>().balance()
}

impl Transfer {
    fn new(number: u64, changes: BTreeMap<NodeId, i64>) -> Transfer {
        Transfer {
            number,
            changes: Arc::new(changes),
            asked: NodeSet::default(),
            informed: NodeSet::default(),
            committed: NodeSet::default(),
        }
    }

    /// Notes which participants a step asks or informs about this transfer, and whether one commits it.
    fn record(&mut self, step: &Step) {
        let Some((before, after)) = &step.before_and_after else { return };
        let number = Some(Datum::from(self.number));
        for message in &step.sent {
            if message.kind().trace_name == "prepare" && message.field("transaction") == number {
                self.asked.insert(message.to());
            }
        }

        let Some(change) = self.changes.get(&after.id) else { return };
        let received = step.message.as_deref().filter(|message| message.field("transaction") == number);
        if received.is_some() {
            self.informed.insert(after.id);
        }

        // A participant may commit without keeping a record, and then only its balance shows it.
        let is_applied = received.is_some_and(|message| message.kind().trace_name == "commit")
            && balance(after) == balance(before) + change;
        if is_applied
            || after.state_as::<TwoPhaseCommit>().state_of(self.number) == Some(TransactionState::Commit)
        {
            self.committed.insert(after.id);
        }
    }

    /// Where a participant stands, by its own record or else by what was observed of it.
    fn standing(&self, node: &NodeFacts) -> Standing {
        let record = node.state_as::<TwoPhaseCommit>().state_of(self.number);
        match record {
            Some(TransactionState::VotedYes(_)) => return Standing::InDoubt,
            Some(TransactionState::Commit) => return Standing::Committed,
            // Any other record means that the node has not committed, unless it was seen to.
            _ => {}
        }

        if self.committed.contains(node.id) {
            // A node that has forgotten its commit may later vote no, but that does not undo its part.
            Standing::Committed
        } else if record.is_some() {
            Standing::Aborted
        } else if self.asked.contains(node.id) && !self.informed.contains(node.id) {
            Standing::Uninformed
        } else {
            Standing::Unaware
        }
    }

    fn participants<'a>(&self, nodes: &'a [NodeFacts]) -> impl Iterator<Item = &'a NodeFacts> {
        self.changes.keys().map(|node| &nodes[node.index()])
    }

    /// The harm if one participant has committed, and another never will.
    fn split_outcome(&self, nodes: &[NodeFacts]) -> Option<Harm> {
        for participant in self.participants(nodes) {
            let Some(committer) = self.committed.iter().find(|node| *node != participant.id) else {
                continue;
            };
            let key = match self.standing(participant) {
                Standing::Aborted => "what-if.split-outcome",
                Standing::Unaware => "what-if.split-without-record",
                Standing::Uninformed | Standing::InDoubt | Standing::Committed => continue,
            };

            let text = UiText::plain(key)
                .with("node", committer)
                .with("other", participant.id)
                .with("transaction", self.number);
            return Some(Harm { guarantee: "atomicity", text });
        }
        None
    }

    /// The harm if the client was told of a commit, but the participants agree on an abort.
    fn false_commit(&self, nodes: &[NodeFacts], clients: &Clients) -> Option<Harm> {
        let request_index = self.number - 1;
        let is_confirmed = clients.get(request_index)?.reply().is_some();
        if is_confirmed && self.participants(nodes).all(|node| self.standing(node) == Standing::Aborted) {
            let text = UiText::plain("what-if.false-commit").with("transaction", self.number);
            return Some(Harm { guarantee: "durability", text });
        }
        None
    }
}
