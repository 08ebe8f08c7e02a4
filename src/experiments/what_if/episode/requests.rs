//! The random requests of clients and of the administrator in an episode. Most of them are writes.
//!
//! An *episode* is a short stretch of a random run. Its *features* say which kinds of requests it may contain.
//! Chances are in percent, and an option with a *weight* is drawn in proportion to that.

use super::Episode;
use crate::model::members::MemberList;
use crate::model::{AdminCommand, Command, Event, Family, NodeId, NodeSet, ReadMode};
use crate::search::recovery::harm::INCREMENT_COMMAND;
use crate::search::recovery::run::paxos_value;

/// The chance that a client sends the same command as an earlier one.
const REPEATED_COMMAND_PERCENT: usize = 8;
/// The chance that a read uses ReadIndex. The other reads go through the log.
const READ_INDEX_PERCENT: usize = 80;
/// The chance that a snapshot is taken by the node that was asked, and not by a random one.
const OWN_SNAPSHOT_PERCENT: usize = 75;

/// The amounts that a transaction moves between accounts, each with its weight.
///
/// An account starts with a balance of 100. That covers 30 three times, 60 once and 200 never, so participants vote both
/// yes and no. No sum of them is exactly 100, which leaves something for the transaction of a recovery.
const AMOUNTS: [(usize, usize); 3] = [(30, 45), (60, 30), (200, 25)];

/// How many nodes join or leave in a membership change, each count with its weight.
const MEMBER_CHANGE_COUNTS: [(usize, usize); 4] = [(0, 15), (1, 50), (2, 20), (3, 15)];

/// In the value of a write, the term counts this much more than the index.
const TERM_FACTOR: u64 = 10;
/// The distance to the next value to try, if some client has already written the usual one.
const VALUE_STRIDE: usize = 100;

#[derive(Clone, Copy)]
enum RequestKind {
    Write,
    Read,
    Snapshot,
    ChangeMembers,
    TransferLeadership,
    Retry,
}

impl Episode<'_> {
    /// A client or the administrator sends a random request to a node.
    pub(super) async fn send_request(&mut self, node: NodeId) {
        match self.choose_request_kind() {
            RequestKind::Write => self.send_write(node).await,
            RequestKind::Read => {
                let mode = if self.rng.chance(READ_INDEX_PERCENT) { ReadMode::Index } else { ReadMode::Log };
                self.run.apply(Event::Read(node, "x".into(), mode)).await;
            }
            RequestKind::Snapshot => {
                let target = if self.rng.chance(OWN_SNAPSHOT_PERCENT) { node } else { self.random_node() };
                self.run.apply(Event::Admin(target, AdminCommand::Compact)).await;
            }
            RequestKind::ChangeMembers => {
                let command = self.membership_change(node);
                self.run.apply(Event::Request(node, command)).await;
            }
            RequestKind::TransferLeadership => {
                let successor = self.random_node();
                self.run.apply(Event::Admin(node, AdminCommand::TransferLeadership(successor))).await;
            }
            RequestKind::Retry => self.send_retry(node).await,
        }
    }

    /// Picks by weight among the kinds that the run's features allow.
    fn choose_request_kind(&mut self) -> RequestKind {
        let features = self.features;
        self.choose([
            (RequestKind::Write, 10),
            (RequestKind::Read, if features.reads { 6 } else { 0 }),
            (RequestKind::Snapshot, if features.snapshots { 6 } else { 0 }),
            (RequestKind::ChangeMembers, if features.member_changes { 14 } else { 0 }),
            (RequestKind::TransferLeadership, if features.leader_transfers { 2 } else { 0 }),
            (RequestKind::Retry, if features.retries { 6 } else { 0 }),
        ])
    }

    pub(super) async fn send_write(&mut self, node: NodeId) {
        let command = self.choose_write(node);
        self.run.apply(Event::Request(node, command)).await;
    }

    fn choose_write(&mut self, node: NodeId) -> Command {
        // If every write is an increment, the value counts the writes. That exposes a read which misses one, and a retry
        // which is applied twice.
        if self.features.reads || self.features.retries {
            return INCREMENT_COMMAND.into();
        }

        if self.run.family == Family::TwoPhaseCommit {
            let amount = self.choose(AMOUNTS);
            return self.run.money_transfer_command(amount);
        }

        if self.rng.chance(REPEATED_COMMAND_PERCENT)
            && let Some(command) = self.earlier_command()
        {
            return command;
        }
        self.new_command(node)
    }

    /// A random write that some client has already requested.
    fn earlier_command(&mut self) -> Option<Command> {
        let mut requested = self.run.sim.safety().requested();
        requested.retain(|command| !command.is_change_of_members());
        self.rng.pick(&requested).cloned()
    }

    /// A write that no client has requested yet.
    fn new_command(&self, node: NodeId) -> Command {
        if self.run.family == Family::Paxos {
            return paxos_value(self.run.sim.clients().len() as usize);
        }

        // An entry with the same term and index gets the same command in all runs, so that steps can be cached. Term 2
        // and index 3 give `x=23`, or if that is taken `x=123`, `x=223` and so on.
        let leader = self.run.node(node);
        let index = leader.log().map_or(0, |log| log.last_index()) + 1;
        let usual_value = TERM_FACTOR * leader.epoch + index;
        self.run.unused_write("x", (usual_value..).step_by(VALUE_STRIDE))
    }

    /// A client that has no reply sends its request again.
    async fn send_retry(&mut self, node: NodeId) {
        let unanswered =
            self.run.sim.clients().newest_first().filter(|(_, request)| request.reply().is_none());
        // Requests are numbered from 1.
        let numbers: Vec<u64> = unanswered.map(|(index, _)| index + 1).collect();
        if let Some(number) = self.rng.pick(&numbers) {
            self.run.apply(Event::Retry(*number, node)).await;
        }
    }

    /// A command that adds or removes up to three voters. If it changes none, it makes all other nodes learners.
    fn membership_change(&mut self, leader: NodeId) -> Command {
        let nodes = self.run.node_ids();
        let mut voters = self.run.raft(leader).map_or(nodes, |raft| raft.extensions.members.voters);

        // Each of the picked nodes joins or leaves, but the last voter stays.
        let change_count = self.choose(MEMBER_CHANGE_COUNTS);
        for node in self.rng.shuffled(nodes.iter()).into_iter().take(change_count) {
            if !voters.contains(node) {
                voters.insert(node);
            } else if voters.len() > 1 {
                voters.remove(node);
            }
        }

        let learners = if change_count == 0 { nodes.without(voters) } else { NodeSet::default() };
        MemberList { voters, learners }.to_command()
    }
}
