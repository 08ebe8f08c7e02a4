//! Finds every log with which a Raft node can ever win a new election, by searching over logs alone.
//!
//! A node that wins without an entry can overwrite it everywhere, and one that wins with it can commit it. So these
//! [winners](super::winners) decide the verdict of every entry.
//!
//! It is not enough to ask who can win now. A leader can overwrite a follower's log with one that is less up-to-date,
//! and the follower then votes for candidates that it would have refused. So the search is breadth-first over the logs
//! of all nodes, and each [`LogChange`] changes one log.
//!
//! What a node does in a term never depends on a later term, so any run can be sorted by term. The moves therefore come
//! in two stages:
//!
//! 1. The [`PossibleLeader`]s of terms that have already begun act, in the order of their terms.
//! 2. In new terms, any node whose log is at least as up-to-date as those of a majority can be elected, and can copy a
//!    prefix of its log to another node.
//!
//! A log is a [`Position`] in a tree of all logs that can occur, and a greater position is more up-to-date. A winner is
//! *informative* if it is the first to have some entry or the first to lack one. Other winners change no verdict.
//!
//! Entries of new terms are left out. A node whose log ends in one refuses every candidate with an older log, so such
//! entries help no further node to win.

use super::log_tree::{EMPTY, LogEnd, LogTree, Position};
use super::winners::{LogChange, PossibleWinner, PossibleWinners};
use crate::model::{MAX_NODES, MessageId, NodeId, NodeSet, majority_size};
use std::collections::BTreeSet;

/// The number of states after which a search that the user has asked for gives up.
pub(super) const MAX_STATES: usize = 200_000;

/// A node that can still change logs in a term that has already begun.
#[derive(Clone, Debug)]
pub(super) struct PossibleLeader {
    pub node: NodeId,
    pub term: u64,
    /// The nodes that have not moved on to a later term.
    pub receivers: NodeSet,
    pub role: SenderRole,
}

/// How a sender can change logs.
#[derive(Clone, Debug)]
pub(super) enum SenderRole {
    /// It can append entries and send any prefix of its log.
    Leader,
    /// It can become leader, with the votes that it was granted and those of nodes that may still answer.
    Candidate { granted: NodeSet, undecided: NodeSet },
    /// It is no longer leader, but these messages of its term are in flight.
    FormerLeader(Vec<AppendInFlight>),
}

/// An AppendEntries in flight.
#[derive(Clone, Debug)]
pub(super) struct AppendInFlight {
    pub id: MessageId,
    pub to: NodeId,
    pub prev_log_index: usize,
    /// The terms in the sender's log, up to the last entry of the message.
    pub sender_log_terms: Vec<u64>,
}

impl AppendInFlight {
    /// The entries that the receiver must have to pass the consistency check (§5.3).
    fn required_prefix(&self) -> &[u64] {
        &self.sender_log_terms[..self.prev_log_index]
    }
}

/// Who has made the last move. No later move may belong to an earlier term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    /// Nobody has moved yet.
    Start,
    /// The sender with this index.
    Sender { index: usize },
    /// The leader of a new term.
    NewTerms,
}

/// The logs of all nodes after some moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    stage: Stage,
    logs: [Position; MAX_NODES as usize],
}

impl State {
    fn log_of(&self, node: NodeId) -> Position {
        self.logs[node.index()]
    }

    /// The state that stands for all equivalent ones. In new terms, it does not matter which node has which log.
    fn canonical(mut self) -> State {
        if self.stage == Stage::NewTerms {
            self.logs.sort_unstable();
        }
        self
    }
}

/// A node's new log.
struct Change {
    node: NodeId,
    log: Position,
    /// The message in flight that brings it, if any.
    message: Option<MessageId>,
}

/// A move, and the state after it.
struct Successor {
    last_move: LogChange,
    state: State,
}

/// How the search first reached a state.
#[derive(Clone, Copy, Debug)]
struct Edge {
    /// The index of the previous state in [`LogSearch::visited`].
    parent: usize,
    last_move: LogChange,
}

#[derive(Clone, Copy, Debug)]
struct Visited {
    state: State,
    /// It is `None` for the initial state.
    reached_by: Option<Edge>,
}

/// A breadth-first search over the logs of a cluster.
#[derive(Debug)]
pub(super) struct LogSearch<'a> {
    tree: LogTree,
    node_count: u8,
    senders: &'a [PossibleLeader],
    /// For each sender, its log with one more entry of its term.
    extended_logs: Vec<Position>,
    /// All states so far, in the order of their discovery. This is also the queue of the search.
    visited: Vec<Visited>,
    /// The [canonical](State::canonical) forms of those states.
    seen: BTreeSet<State>,
    winners: PossibleWinners,
}

impl<'a> LogSearch<'a> {
    /// Searches from logs that satisfy Log Matching, with senders sorted by term. Returns `None` if it gives up.
    pub fn run(logs: &[Vec<u64>], senders: &'a [PossibleLeader], max_states: usize) -> Option<LogSearch<'a>> {
        let mut search = LogSearch::new(logs, senders);

        let mut start = State { stage: Stage::Start, logs: [EMPTY; MAX_NODES as usize] };
        for (position, log) in start.logs.iter_mut().zip(logs) {
            *position = search.tree.position_of(log);
        }
        search.visit(start, None);

        for parent in 0..max_states {
            let is_queue_empty = parent == search.visited.len();
            if is_queue_empty {
                return Some(search);
            }

            search.expand(parent);
            if search.visited.len() > max_states {
                break;
            }
        }
        None
    }

    /// The number of states that it has found.
    pub fn state_count(&self) -> usize {
        self.visited.len()
    }

    /// Builds the tree of all logs that the nodes have, or that the senders can give them.
    fn new(logs: &[Vec<u64>], senders: &'a [PossibleLeader]) -> LogSearch<'a> {
        let extended_logs: Vec<Vec<u64>> = senders.iter().map(|sender| extended_log(sender, logs)).collect();

        let mut possible_logs: Vec<&[u64]> = logs.iter().chain(&extended_logs).map(Vec::as_slice).collect();
        for sender in senders {
            let SenderRole::FormerLeader(appends) = &sender.role else { continue };
            for append in appends {
                possible_logs.push(&append.sender_log_terms);
                possible_logs.push(append.required_prefix());
            }
        }
        let tree = LogTree::new(&possible_logs);

        LogSearch {
            node_count: logs.len() as u8,
            senders,
            extended_logs: extended_logs.iter().map(|log| tree.position_of(log)).collect(),
            visited: Vec::new(),
            seen: BTreeSet::new(),
            winners: PossibleWinners::new(&tree),
            tree,
        }
    }

    /// Whether some winner has this entry.
    pub fn can_elect_leader_with(&self, entry: LogEnd) -> bool {
        self.winners.any_has_entry(self.tree.find(entry), &self.tree)
    }

    /// The winner with the fewest moves that lacks this entry.
    pub fn electable_leader_without(&self, entry: LogEnd) -> Option<&PossibleWinner> {
        self.winners.first_without_entry(self.tree.find(entry), &self.tree)
    }

    /// The end of each log with which a node can win, and of each prefix of one, in ascending order.
    pub fn electable_log_ends(&self) -> impl Iterator<Item = LogEnd> {
        self.winners.log_prefixes().map(|position| self.tree.end_of(position))
    }

    /// Visits all successors of the state with this index.
    fn expand(&mut self, parent: usize) {
        let state = self.visited[parent].state;
        for successor in self.successors(&state) {
            self.visit(successor.state, Some(Edge { parent, last_move: successor.last_move }));
        }
    }

    /// Adds a state to the queue unless it has been seen, and records the nodes that can win in it.
    fn visit(&mut self, state: State, reached_by: Option<Edge>) {
        let is_new = self.seen.insert(state.canonical());
        if !is_new {
            return;
        }
        self.visited.push(Visited { state, reached_by });

        let weakest_electable = self.weakest_electable_log(&state);
        for node in NodeId::all(self.node_count) {
            let log = state.log_of(node);
            if log >= weakest_electable && self.winners.would_change_verdicts(log, &self.tree) {
                let mut voters = self.voters(&state, node);
                voters.remove(node);

                let winner = PossibleWinner {
                    log_changes: self.moves_up_to(reached_by),
                    node,
                    voters,
                    is_current_leader: false,
                };
                self.winners.add(winner, log, &self.tree);
            }
        }
    }

    /// The moves from the initial state up to and including this edge.
    fn moves_up_to(&self, mut edge: Option<Edge>) -> Vec<LogChange> {
        let mut moves = Vec::new();
        while let Some(Edge { parent, last_move }) = edge {
            moves.push(last_move);
            edge = self.visited[parent].reached_by;
        }
        moves.reverse();
        moves
    }

    fn quorum(&self) -> usize {
        majority_size(self.node_count.into())
    }

    /// The least up-to-date log that wins an election. It gets the votes of the `quorum` least up-to-date nodes.
    fn weakest_electable_log(&self, state: &State) -> Position {
        let mut logs = state.logs;
        let (_, weakest, _) = logs[..self.node_count.into()].select_nth_unstable(self.quorum() - 1);
        *weakest
    }

    /// The nodes whose logs allow them to vote for a candidate, including itself.
    fn voters(&self, state: &State, candidate: NodeId) -> NodeSet {
        NodeId::all(self.node_count).filter(|voter| state.log_of(*voter) <= state.log_of(candidate)).collect()
    }

    /// The possible moves: first those of leaders in new terms, and then those of the senders.
    fn successors(&self, state: &State) -> Vec<Successor> {
        let mut successors = Vec::new();

        if self.may_new_terms_inform(state) {
            let weakest_electable = self.weakest_electable_log(state);
            let nodes = NodeSet::full(self.node_count);
            for leader in nodes.iter().filter(|node| state.log_of(*node) >= weakest_electable) {
                for change in self.replications(state, leader, nodes) {
                    successors.push(self.apply(state, Stage::NewTerms, leader, change));
                }
            }
        }

        for (index, sender) in self.senders.iter().enumerate() {
            let stage = Stage::Sender { index };
            if state.stage == stage || self.can_make_first_move(state, sender) {
                for change in self.changes_by_sender(state, index) {
                    successors.push(self.apply(state, stage, sender.node, change));
                }
            }
        }
        successors
    }

    /// Whether new terms might bring an informative winner. If not, the search skips them.
    ///
    /// More nodes become electable only if one electable node truncates the log of another. This assumes that all such
    /// truncations happen, until they make no more logs electable, so it may wrongly say yes but never wrongly no.
    fn may_new_terms_inform(&self, state: &State) -> bool {
        let logs = &state.logs[..self.node_count.into()];
        let mut weakest_electable = self.weakest_electable_log(state);
        loop {
            if at_least(logs, weakest_electable)
                .any(|log| self.winners.would_change_verdicts(log, &self.tree))
            {
                return true;
            }

            let weakest_truncated = self.weakest_after_truncation(logs, weakest_electable);
            if weakest_truncated == weakest_electable {
                return false;
            }
            weakest_electable = weakest_truncated;
        }
    }

    /// The least up-to-date log that one electable node can leave at another, or `weakest_electable` if that is lower.
    fn weakest_after_truncation(&self, logs: &[Position], weakest_electable: Position) -> Position {
        let mut weakest = weakest_electable;
        for leader in at_least(logs, weakest_electable) {
            for follower in at_least(logs, weakest_electable) {
                // A follower whose log is a prefix of the leader's has nothing to delete.
                if self.tree.starts_with(leader, follower) {
                    continue;
                }

                // The least that a leader can send is the first entry that the follower lacks.
                if let Some(truncated) = self.tree.missing_prefixes(leader, follower).last() {
                    weakest = weakest.min(truncated);
                }
            }
        }
        weakest
    }

    /// Whether a sender can begin to act: only earlier terms have acted so far, and a candidate can still win.
    fn can_make_first_move(&self, state: &State, sender: &PossibleLeader) -> bool {
        let is_in_order = match state.stage {
            Stage::Start => true,
            Stage::Sender { index: previous } => self.senders[previous].term < sender.term,
            Stage::NewTerms => false,
        };
        if !is_in_order {
            return false;
        }

        let SenderRole::Candidate { granted, undecided } = sender.role else { return true };
        let willing = self.voters(state, sender.node).intersection(undecided);
        let votes: NodeSet = granted.iter().chain(willing.iter()).collect();
        votes.len() >= self.quorum()
    }

    /// The logs that the sender with this index can give to nodes, including itself.
    fn changes_by_sender(&self, state: &State, index: usize) -> Vec<Change> {
        let sender = &self.senders[index];
        match &sender.role {
            SenderRole::Leader | SenderRole::Candidate { .. } => {
                let new_entry = Change { node: sender.node, log: self.extended_logs[index], message: None };
                self.replications(state, sender.node, sender.receivers).chain([new_entry]).collect()
            }
            SenderRole::FormerLeader(appends) => {
                let deliverable = appends.iter().filter(|append| sender.receivers.contains(append.to));
                deliverable.filter_map(|append| self.change_by_message(state, append)).collect()
            }
        }
    }

    /// The change that a message makes, unless it fails the consistency check or brings nothing new.
    fn change_by_message(&self, state: &State, append: &AppendInFlight) -> Option<Change> {
        let receiver_log = state.log_of(append.to);
        let required = self.tree.position_of(append.required_prefix());
        let sent_log = self.tree.position_of(&append.sender_log_terms);
        if !self.tree.starts_with(receiver_log, required) || self.tree.starts_with(receiver_log, sent_log) {
            return None;
        }
        Some(Change { node: append.to, log: sent_log, message: Some(append.id) })
    }

    /// Every way in which a leader can copy a prefix of its log to one of the `followers`.
    fn replications(
        &self,
        state: &State,
        leader: NodeId,
        followers: NodeSet,
    ) -> impl Iterator<Item = Change> {
        followers.iter().flat_map(move |node| {
            let prefixes = self.tree.missing_prefixes(state.log_of(leader), state.log_of(node));
            prefixes.map(move |log| Change { node, log, message: None })
        })
    }

    /// The result of a change that the node `leader` makes in this stage.
    fn apply(&self, state: &State, stage: Stage, leader: NodeId, change: Change) -> Successor {
        let mut logs = state.logs;
        logs[change.node.index()] = change.log;

        let term = match stage {
            Stage::Sender { index } => Some(self.senders[index].term),
            Stage::Start | Stage::NewTerms => None,
        };
        let index = self.tree.end_of(change.log).index as u64;
        let last_move = LogChange {
            leader,
            term,
            changed_node: change.node,
            new_last_index: index,
            message: change.message,
        };
        Successor { last_move, state: State { stage, logs } }
    }
}

/// The logs that are at least as up-to-date as `weakest`.
fn at_least(logs: &[Position], weakest: Position) -> impl Iterator<Item = Position> {
    logs.iter().copied().filter(move |log| *log >= weakest)
}

/// A sender's log after it has appended an entry. It is empty for a former leader, which cannot append.
fn extended_log(sender: &PossibleLeader, logs: &[Vec<u64>]) -> Vec<u64> {
    if let SenderRole::FormerLeader(_) = sender.role {
        return Vec::new();
    }
    let log = logs[sender.node.index()].as_slice();
    [log, &[sender.term]].concat()
}
