//! Whether some run of Paxos leaves the acceptors with given proposals and promises, and if so, which.
//!
//! What happens in a ballot never depends on a higher one, so any run can be sorted by ballot. A ballot can carry a value if
//! some majority that may have promised it reports nothing, or reports that value as its highest (P2c). Besides the
//! ballots that the acceptors still hold, a run may need *hidden* acceptances, which a later proposal has overwritten.
//!
//! An acceptance only ever helps as the highest report of a majority, and otherwise restricts later ballots. So the search
//! tries at most one hidden acceptance per ballot, only of a value that is still needed, and in the lowest unused ballot.

use crate::model::{Ballot, NodeId, NodeSet};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// The most rounds that are tried for one state, which takes less than a second.
const MAX_TRIES: u32 = 500_000;

/// The final state of one acceptor. Values are numbered.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acceptor {
    pub accepted: Option<(Ballot, usize)>,
    pub promised: Option<Ballot>,
    /// Whether it may also have made higher promises.
    pub may_promise_more: bool,
}

/// One ballot of a run: a majority promises it, and then some acceptors accept it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Round {
    pub ballot: Ballot,
    pub value: usize,
    pub promisers: NodeSet,
    pub acceptors: NodeSet,
}

#[derive(Debug)]
pub(super) enum Origin {
    Run(Vec<Round>),
    /// No run explains this proposal together with the lower ones. The nodes are those that can have promised its ballot.
    Unexplained((Ballot, usize), NodeSet),
    TooLarge,
}

/// What each acceptor has accepted so far.
type Held = Vec<Option<(Ballot, usize)>>;

struct Prefix {
    held: Held,
    /// The lowest ballot that is still unused, and the number of final proposals that have been made.
    next: Ballot,
    done: usize,
    /// The previous prefix, and the round that extends it.
    last: Option<(usize, Round)>,
}

struct Search<'a> {
    acceptors: &'a [Acceptor],
    /// The final proposals, by ballot.
    proposals: &'a [(Ballot, usize)],
    proposers: u8,
}

/// Searches for a run in which the first `proposers` nodes propose. No ballot may have two values.
pub(super) fn origin(acceptors: &[Acceptor], proposers: u8) -> Origin {
    let proposals =
        Vec::from_iter(BTreeSet::from_iter(acceptors.iter().filter_map(|acceptor| acceptor.accepted)));
    let search = |count: usize| Search { acceptors, proposals: &proposals[..count], proposers };
    let mut tries = MAX_TRIES;
    match search(proposals.len()).run(&mut tries) {
        Ok(Some(rounds)) => Origin::Run(rounds),
        Ok(None) => {
            let count = (1..proposals.len()).find(|count| matches!(search(*count).run(&mut tries), Ok(None)));
            let proposal = proposals[count.unwrap_or(proposals.len()) - 1];
            Origin::Unexplained(proposal, search(0).promisers(proposal.0))
        }
        Err(TooLarge) => Origin::TooLarge,
    }
}

struct TooLarge;

impl Search<'_> {
    fn nodes(&self) -> impl Iterator<Item = (NodeId, &Acceptor)> {
        NodeId::all(self.acceptors.len() as u8).zip(self.acceptors)
    }

    fn quorum(&self) -> usize {
        self.acceptors.len() / 2 + 1
    }

    /// The acceptors that can have promised a ballot.
    fn promisers(&self, ballot: Ballot) -> NodeSet {
        self.nodes()
            .filter(|(_, it)| it.may_promise_more || it.promised >= Some(ballot))
            .map(|(node, _)| node)
            .collect()
    }

    fn ballot_after(&self, ballot: Ballot) -> Ballot {
        match NodeId::new(ballot.proposer.number() + 1).filter(|next| next.number() <= self.proposers) {
            Some(proposer) => Ballot { proposer, ..ballot },
            None => Ballot { round: ballot.round + 1, proposer: NodeId::FIRST },
        }
    }

    /// A majority whose promises let a ballot carry a value. It prefers acceptors that are known to have promised as much.
    fn majority(&self, held: &Held, ballot: Ballot, value: usize) -> Option<NodeSet> {
        let promisers = self.promisers(ballot);
        let holds = |node: &NodeId| held[node.index()];
        let highest = promisers
            .iter()
            .filter(|node| holds(node).is_some_and(|(_, own)| own == value))
            .max_by_key(holds);
        let mut others: Vec<NodeId> = promisers.iter().filter(|node| Some(*node) != highest).collect();
        others.retain(|node| holds(node) <= highest.as_ref().and_then(holds));
        others.sort_by_key(|node| self.acceptors[node.index()].promised < Some(ballot));
        let majority: NodeSet = highest.into_iter().chain(others).take(self.quorum()).collect();
        (majority.len() == self.quorum()).then_some(majority)
    }

    /// The rounds that may come next: the next final proposal, or a lower ballot, each with at most one hidden acceptance.
    fn rounds(&self, prefix: &Prefix) -> Vec<Round> {
        let (ballot, value) = self.proposals[prefix.done];
        let needed: BTreeSet<usize> = self.proposals[prefix.done..].iter().map(|(_, value)| *value).collect();
        let hidden = needed.into_iter().filter(|_| prefix.next < ballot).map(|value| (prefix.next, value));
        let mut rounds = Vec::new();
        for (ballot, value) in [(ballot, value)].into_iter().chain(hidden) {
            let Some(promisers) = self.majority(&prefix.held, ballot, value) else { continue };
            let ending = |order| {
                self.nodes()
                    .filter(move |(_, it)| it.accepted.is_some_and(|(last, _)| last.cmp(&ballot) == order))
            };
            let holders: NodeSet = ending(std::cmp::Ordering::Equal).map(|(node, _)| node).collect();
            let overwriting =
                ending(std::cmp::Ordering::Greater).map(|(node, _)| holders.iter().chain([node]).collect());
            let choices = Some(holders).filter(|holders| !holders.is_empty()).into_iter().chain(overwriting);
            rounds.extend(choices.map(|acceptors| Round { ballot, value, promisers, acceptors }));
        }
        rounds
    }

    /// All that matters about the accepted proposals: their order, and the values of those that can be a majority's highest.
    fn shape(&self, held: &Held) -> Vec<(u8, u8)> {
        let mut sorted = held.clone();
        sorted.sort_unstable();
        let mut visible = sorted.split_off(self.quorum() - 1);
        visible.dedup();
        let shape = |own: &Option<(Ballot, usize)>| match (own, visible.binary_search(own)) {
            (Some((_, value)), Ok(rank)) => (1 + rank as u8, *value as u8),
            _ => (0, 0),
        };
        held.iter().map(shape).collect()
    }

    /// Moves to the next final proposal as soon as possible, and otherwise tries the fewest hidden ballots first.
    fn run(&self, tries: &mut u32) -> Result<Option<Vec<Round>>, TooLarge> {
        // The last ballot with a free choice found a majority empty, so each other value was held outside it.
        let values: BTreeSet<usize> = self.proposals.iter().map(|(_, value)| *value).collect();
        if values.len() > self.acceptors.len() - self.quorum() + 1 {
            return Ok(None);
        }
        let next = Ballot { round: 1, proposer: NodeId::FIRST };
        let mut prefixes = vec![Prefix { held: vec![None; self.acceptors.len()], next, done: 0, last: None }];
        let (mut open, mut lowest) = (BinaryHeap::from([(0, Reverse(next), Reverse(0))]), BTreeMap::new());
        while let Some((done, _, Reverse(index))) = open.pop() {
            if done == self.proposals.len() {
                let steps = std::iter::successors(prefixes[index].last, |(before, _)| prefixes[*before].last);
                let mut rounds: Vec<Round> = steps.map(|(_, round)| round).collect();
                rounds.reverse();
                return Ok(Some(rounds));
            }
            for round in self.rounds(&prefixes[index]) {
                *tries = tries.checked_sub(1).ok_or(TooLarge)?;
                let mut held = prefixes[index].held.clone();
                for node in round.acceptors.iter() {
                    held[node.index()] = Some((round.ballot, round.value));
                }
                let (done, next) = (
                    done + usize::from(round.ballot == self.proposals[done].0),
                    self.ballot_after(round.ballot),
                );
                // Acceptances only rise, so a value that no majority allows now is never allowed again.
                let is_alive = |(_, value): &(Ballot, usize)| self.majority(&held, next, *value).is_some();
                let key = (done, self.shape(&held));
                if lowest.get(&key).is_none_or(|known| next < *known)
                    && self.proposals[done..].iter().all(is_alive)
                {
                    lowest.insert(key, next);
                    open.push((done, Reverse(next), Reverse(prefixes.len())));
                    prefixes.push(Prefix { held, next, done, last: Some((index, round)) });
                }
            }
        }
        Ok(None)
    }
}
