//! Finds every log with which a Raft node can ever win a new election, by searching over logs alone.
//!
//! A node that wins without an entry can overwrite it everywhere, and one that wins with it can commit it. So these
//! winners decide the verdict of every entry.
//!
//! What a node does in a term never depends on a later term, so any run can be sorted by term. First the [`Sender`]s of
//! terms that have already begun act, in order. Then any node whose log is at least as up-to-date as those of a majority
//! can be elected and copy a prefix of its log to another node. Entries of new terms are left out: a log that ends in
//! one refuses every older candidate, so they help no further node to win.

use super::log_tree::{LogTree, Position, end};
use crate::model::{MAX_NODES, MessageId, NodeId, NodeSet};
use std::collections::BTreeSet;

/// The number of states after which a search that the user has asked for gives up.
pub(super) const MAX_STATES: usize = 200_000;

/// A node that can still change logs in a term that has already begun.
#[derive(Clone, Debug)]
pub(super) struct Sender {
    pub node: NodeId,
    pub term: u64,
    /// The nodes that have not moved on to a later term.
    pub receivers: NodeSet,
    pub power: Power,
}

#[derive(Clone, Debug)]
pub(super) enum Power {
    /// It can append entries and send any prefix of its log.
    Leader,
    /// It can become leader, with the votes that it was granted and those of nodes that may still answer.
    Candidate { granted: NodeSet, undecided: NodeSet },
    /// It is no longer leader, but its messages are in flight.
    InFlight(Vec<Append>),
}

/// An AppendEntries in flight.
#[derive(Clone, Debug)]
pub(super) struct Append {
    pub id: MessageId,
    pub to: NodeId,
    pub prev_log_index: usize,
    /// The terms in the sender's log, up to the last entry of the message.
    pub log: Vec<u64>,
}

/// One change to a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Move {
    pub from: NodeId,
    /// The sender's term, or `None` if it wins a new election first.
    pub term: Option<u64>,
    /// The node whose log changes. If it is the sender, it appends a new entry.
    pub to: NodeId,
    /// The last index of that log afterward.
    pub index: u64,
    /// The message that makes the change, if its sender is no longer leader.
    pub message: Option<MessageId>,
}

/// A node that can win a new election after some moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Winner {
    pub moves: Vec<Move>,
    pub node: NodeId,
    /// The other nodes that would vote for it.
    pub voters: NodeSet,
    /// Whether it is the current leader, and so needs no election.
    pub is_leader: bool,
}

/// A node's new log, and the message in flight that brings it.
type Change = (NodeId, Position, Option<MessageId>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// The sender that acted last. Past the last sender, new terms have begun.
    sender: Option<usize>,
    logs: [Position; MAX_NODES as usize],
}

#[derive(Debug)]
pub(super) struct LogSearch<'a> {
    tree: LogTree,
    nodes: u8,
    senders: &'a [Sender],
    /// For each sender, its log with one more entry of its term.
    extended: Vec<Position>,
    /// In breadth-first order, each with the state and the move that led to it.
    states: Vec<(State, Option<(usize, Move)>)>,
    seen: BTreeSet<State>,
    winners: Vec<(Position, Winner)>,
    /// For each position, whether a winner has it.
    kept: Vec<bool>,
    /// The prefix that all winners share.
    shared: Option<Position>,
}

impl<'a> LogSearch<'a> {
    /// Searches from logs that satisfy Log Matching, with senders sorted by term. Returns `None` if it gives up.
    pub fn run(logs: &[Vec<u64>], senders: &'a [Sender], max_states: usize) -> Option<LogSearch<'a>> {
        let extend = |sender: &Sender| match sender.power {
            Power::InFlight(_) => Vec::new(),
            _ => [&logs[sender.node.index()][..], &[sender.term]].concat(),
        };
        let extended: Vec<Vec<u64>> = senders.iter().map(extend).collect();
        let mut paths: Vec<&[u64]> = logs.iter().chain(&extended).map(Vec::as_slice).collect();
        for sender in senders {
            if let Power::InFlight(appends) = &sender.power {
                paths.extend(appends.iter().flat_map(|it| [&it.log[..], &it.log[..it.prev_log_index]]));
            }
        }
        let tree = LogTree::new(&paths);
        let mut start = State { sender: None, logs: Default::default() };
        start.logs.iter_mut().zip(logs).for_each(|(position, log)| *position = tree.find(end(log)));
        let mut search = LogSearch {
            nodes: logs.len() as u8,
            senders,
            extended: extended.iter().map(|log| tree.find(end(log))).collect(),
            states: Vec::new(),
            seen: BTreeSet::new(),
            winners: Vec::new(),
            kept: vec![false; tree.size()],
            shared: None,
            tree,
        };
        search.visit(start, None);
        for next in 0..max_states {
            let Some((state, _)) = search.states.get(next).copied() else { return Some(search) };
            for (sender, step, log) in search.moves(&state) {
                let mut after = State { sender: Some(sender), ..state };
                after.logs[step.to.index()] = log;
                search.visit(after, Some((next, step)));
            }
            if search.states.len() > max_states {
                break;
            }
        }
        None
    }

    /// The nearest winner that has this entry, or that lacks it.
    pub fn winner(&self, index: usize, term: u64, has_it: bool) -> Option<&Winner> {
        let entry = self.tree.find((term, index));
        self.winners
            .iter()
            .find(|(log, _)| self.tree.contains(*log, entry) == has_it)
            .map(|(_, winner)| winner)
    }

    /// The term and index of the last entry of each log, or prefix of one, with which a node can win.
    pub fn winning_logs(&self) -> impl Iterator<Item = (u64, usize)> {
        (0..self.tree.size())
            .filter(|position| self.kept[*position])
            .map(|position| self.tree.end_of(position))
    }

    fn quorum(&self) -> usize {
        usize::from(self.nodes) / 2 + 1
    }

    /// The least up-to-date log that can win an election.
    fn threshold(&self, state: &State) -> Position {
        let mut logs = state.logs;
        *logs[..self.nodes.into()].select_nth_unstable(self.quorum() - 1).1
    }

    fn voters(&self, state: &State, candidate: NodeId) -> NodeSet {
        let own = state.logs[candidate.index()];
        NodeId::all(self.nodes).filter(|voter| state.logs[voter.index()] <= own).collect()
    }

    fn visit(&mut self, state: State, origin: Option<(usize, Move)>) {
        let mut key = state;
        if state.sender == Some(self.senders.len()) {
            // In new terms, nodes differ only by their logs.
            key.logs.sort_unstable();
        }
        if !self.seen.insert(key) {
            return;
        }
        self.states.push((state, origin));
        let threshold = self.threshold(&state);
        for node in NodeId::all(self.nodes) {
            let log = state.logs[node.index()];
            if log < threshold || !self.is_news(log) {
                continue;
            }
            self.tree.prefixes(log).chain([0]).for_each(|prefix| self.kept[prefix] = true);
            self.shared = Some(self.tree.common(self.shared.unwrap_or(log), log));
            let way = std::iter::successors(origin, |(before, _)| self.states[*before].1);
            let mut moves: Vec<Move> = way.map(|(_, step)| step).collect();
            moves.reverse();
            let mut voters = self.voters(&state, node);
            voters.remove(node);
            self.winners.push((log, Winner { moves, node, voters, is_leader: false }));
        }
    }

    /// Whether a winner with this log would be the first to have some entry, or the first to lack one.
    fn is_news(&self, log: Position) -> bool {
        !self.kept[log] || self.shared.is_none_or(|shared| !self.tree.contains(log, shared))
    }

    /// Whether new terms might bring a winner that is news. The threshold falls only if one electable node truncates
    /// the log of another, and then no lower than the first entry in which they differ.
    fn is_promising(&self, state: &State) -> bool {
        let mut floor = self.threshold(state);
        loop {
            let high = || state.logs[..self.nodes.into()].iter().copied().filter(|log| *log >= floor);
            if high().any(|log| self.is_news(log)) {
                return true;
            }
            let pairs = high().flat_map(|leader| high().map(move |follower| (leader, follower)));
            let conflicts = pairs.filter(|(leader, follower)| !self.tree.contains(*leader, *follower));
            match conflicts.filter_map(|(leader, follower)| self.tree.missing(leader, follower).last()).min()
            {
                Some(lower) if lower < floor => floor = lower,
                _ => return false,
            }
        }
    }

    /// The possible moves, each with the number of its sender and the resulting log.
    fn moves(&self, state: &State) -> Vec<(usize, Move, Position)> {
        let mut all = Vec::new();
        let mut add = |sender: usize, from: NodeId, (to, log, message): Change| {
            let term = self.senders.get(sender).map(|sender| sender.term);
            all.push((sender, Move { from, term, to, index: self.tree.last_index(log), message }, log));
        };
        if self.is_promising(state) {
            let threshold = self.threshold(state);
            for leader in NodeId::all(self.nodes).filter(|node| state.logs[node.index()] >= threshold) {
                let copies = self.copies(state, leader, NodeSet::full(self.nodes));
                copies.for_each(|change| add(self.senders.len(), leader, change));
            }
        }
        for (number, sender) in self.senders.iter().enumerate() {
            let is_earlier = |last: usize| self.senders.get(last).is_some_and(|last| last.term < sender.term);
            if state.sender == Some(number)
                || state.sender.is_none_or(is_earlier) && self.can_act(state, sender)
            {
                for change in self.changes(state, number) {
                    add(number, sender.node, change);
                }
            }
        }
        all
    }

    fn can_act(&self, state: &State, sender: &Sender) -> bool {
        let Power::Candidate { granted, undecided } = sender.power else { return true };
        let willing = self.voters(state, sender.node).among(undecided);
        granted.iter().chain(willing.iter()).collect::<NodeSet>().len() >= self.quorum()
    }

    /// The logs that a sender can give to nodes, including itself.
    fn changes(&self, state: &State, number: usize) -> Vec<Change> {
        let sender = &self.senders[number];
        let Power::InFlight(appends) = &sender.power else {
            let append = (sender.node, self.extended[number], None);
            return self.copies(state, sender.node, sender.receivers).chain([append]).collect();
        };
        let delivered = |append: &Append| {
            let has = |log: Position| self.tree.contains(state.logs[append.to.index()], log);
            let (prev, log) = (end(&append.log[..append.prev_log_index]), self.tree.find(end(&append.log)));
            (has(self.tree.find(prev)) && !has(log)).then_some((append.to, log, Some(append.id)))
        };
        appends.iter().filter(|append| sender.receivers.contains(append.to)).filter_map(delivered).collect()
    }

    fn copies(&self, state: &State, leader: NodeId, to: NodeSet) -> impl Iterator<Item = Change> {
        let logs = state.logs;
        to.iter().flat_map(move |node| {
            self.tree.missing(logs[leader.index()], logs[node.index()]).map(move |log| (node, log, None))
        })
    }
}
