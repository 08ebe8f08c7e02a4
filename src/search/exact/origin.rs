//! Whether some run of Paxos leaves the acceptors with given proposals and promises, and if so, which.
//!
//! What happens in a ballot never depends on a higher one, so any run can be sorted by ballot. A ballot can carry a value
//! if some majority that may have promised it reports nothing, or reports that value as its highest (P2c).
//!
//! A run must make the *final* proposals, which the acceptors hold at the end. It may also need *hidden* acceptances,
//! which a later proposal has overwritten. Suppose that n1 holds X from ballot 1, n2 holds X from ballot 3, and n3 holds
//! Y from ballot 4. Every majority for ballot 4 includes n1 or n2, and so reports X. The ballot can carry Y only because
//! n3 had accepted Y in ballot 2, which is higher than the report of n1.
//!
//! The search is best-first over the beginnings of runs, or *prefixes*. Prefixes that look the same to all later
//! ballots have the same *shape*, and only the one that leaves the most ballots unused is extended.
//!
//! It extends a run one ballot at a time, with either the next final proposal or a lower, hidden one. An acceptance
//! helps only as the highest report of a majority, and otherwise restricts later ballots. So the search tries at most
//! one hidden acceptance per ballot, only of a value that is still needed, and in the lowest unused ballot.

use super::budget::{Budget, Exhausted};
use crate::model::{Ballot, NodeId, NodeSet, majority_size};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// A ballot and its value. Proposals are ordered by ballot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Proposal {
    pub ballot: Ballot,
    /// An index into the caller's list of values.
    pub value_index: usize,
}

/// The final state of one acceptor.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acceptor {
    pub accepted: Option<Proposal>,
    pub promised: Option<Ballot>,
    /// Whether it may also have made higher promises.
    pub may_promise_more: bool,
}

/// One ballot of a run: a majority promises it, and then some acceptors accept its proposal.
#[derive(Clone, Copy, Debug)]
pub(super) struct PlayedBallot {
    pub proposal: Proposal,
    pub promised_by: NodeSet,
    pub accepted_by: NodeSet,
}

/// The result of the search.
#[derive(Debug)]
pub(super) enum Origin {
    /// These ballots lead to the state.
    Run(Vec<PlayedBallot>),
    /// No run makes this proposal together with the lower ones. The `promisers` can have promised its ballot.
    Unexplained { proposal: Proposal, promisers: NodeSet },
    /// The search has given up.
    TooLarge,
}

/// Searches for a run in which these nodes, which are sorted, propose. No ballot may have two values. The run has higher
/// promises than the acceptors only if there is none without them.
pub(super) fn origin(acceptors: &[Acceptor], proposers: &[NodeId], budget: &mut Budget) -> Origin {
    let mut finals: Vec<Proposal> = acceptors.iter().filter_map(|acceptor| acceptor.accepted).collect();
    finals.sort_unstable();
    finals.dedup();

    let exact: Vec<Acceptor> =
        acceptors.iter().map(|acceptor| Acceptor { may_promise_more: false, ..*acceptor }).collect();
    let search = Search { acceptors, finals: &finals, proposers };
    let mut result = Search { acceptors: &exact, ..search }.find_run(budget);
    if matches!(result, Ok(None)) && acceptors.iter().any(|acceptor| acceptor.may_promise_more) {
        result = search.find_run(budget);
    }

    match result {
        Ok(Some(ballots)) => Origin::Run(ballots),
        Ok(None) => {
            let proposal = search.first_unexplained(budget);
            Origin::Unexplained { proposal, promisers: search.possible_promisers(proposal.ballot) }
        }
        Err(Exhausted) => Origin::TooLarge,
    }
}

/// The beginning of a run.
struct Prefix {
    /// The last proposal that each acceptor has accepted so far.
    held: Vec<Option<Proposal>>,
    /// The lowest ballot that is still unused.
    next_ballot: Ballot,
    /// The number of final proposals that have been made.
    finals_made: usize,
    /// It is `None` for the empty run.
    reached_by: Option<Edge>,
}

/// How a prefix extends a shorter one.
#[derive(Clone, Copy)]
struct Edge {
    /// The index of the shorter prefix.
    parent: usize,
    played: PlayedBallot,
}

/// A prefix in the queue. The greatest comes first: it has made the most final proposals, with the fewest ballots.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Queued {
    finals_made: usize,
    next_ballot: Reverse<Ballot>,
    index: Reverse<usize>,
}

impl Queued {
    fn new(prefix: &Prefix, index: usize) -> Queued {
        Queued {
            finals_made: prefix.finals_made,
            next_ballot: Reverse(prefix.next_ballot),
            index: Reverse(index),
        }
    }
}

/// All that later ballots can tell about a prefix, apart from its next ballot.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Shape {
    finals_made: usize,
    /// What each acceptor would report in a promise.
    reports: Vec<Report>,
}

/// An acceptor's proposal, with its ballot replaced by a rank. Both fields are 0 if no proposer would adopt it.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Report {
    rank: u8,
    value: u8,
}

struct Search<'a> {
    acceptors: &'a [Acceptor],
    /// The final proposals, sorted by ballot.
    finals: &'a [Proposal],
    proposers: &'a [NodeId],
}

impl Search<'_> {
    /// A best-first search for a run that makes all final proposals. Returns its ballots, if there is one.
    fn find_run(&self, budget: &mut Budget) -> Result<Option<Vec<PlayedBallot>>, Exhausted> {
        if distinct_values(self.finals).len() > self.max_surviving_values() {
            return Ok(None);
        }

        let mut prefixes = vec![self.empty_prefix()];
        let mut queue = BinaryHeap::from([Queued::new(&prefixes[0], 0)]);
        // Of the prefixes with the same shape, the one that leaves the most ballots unused can do all that the others
        // can.
        let mut lowest_next_ballots: BTreeMap<Shape, Ballot> = BTreeMap::new();

        while let Some(Queued { finals_made, index: Reverse(parent), .. }) = queue.pop() {
            if finals_made == self.finals.len() {
                return Ok(Some(ballots_of_prefix(&prefixes, parent)));
            }

            for played in self.next_ballots(&prefixes[parent]) {
                budget.spend(1)?;
                let extended = self.extend(&prefixes[parent], Edge { parent, played });

                let shape = self.shape(&extended);
                let is_best =
                    lowest_next_ballots.get(&shape).is_none_or(|lowest| extended.next_ballot < *lowest);
                if is_best && self.allows_remaining_values(&extended) {
                    lowest_next_ballots.insert(shape, extended.next_ballot);
                    queue.push(Queued::new(&extended, prefixes.len()));
                    prefixes.push(extended);
                }
            }
        }
        Ok(None)
    }

    /// After a failed search, finds the lowest final proposal that no run can make together with those before it.
    fn first_unexplained(&self, budget: &mut Budget) -> Proposal {
        let last = self.finals.len() - 1;
        for index in 0..last {
            let shorter = Search { finals: &self.finals[..=index], ..*self };
            let result = shorter.find_run(budget);
            if matches!(result, Ok(None)) {
                return self.finals[index];
            }
        }
        self.finals[last]
    }

    /// How many different values the acceptors can hold at the same time.
    ///
    /// A proposer picks a new value only if a majority has accepted nothing. When that last happened, only the acceptors
    /// outside that majority held older values. So those values and the new one are all that can survive.
    fn max_surviving_values(&self) -> usize {
        let outside_majority = self.acceptors.len() - self.quorum();
        outside_majority + 1
    }

    fn empty_prefix(&self) -> Prefix {
        Prefix {
            held: vec![None; self.acceptors.len()],
            next_ballot: Ballot { round: 1, proposer: self.proposers[0] },
            finals_made: 0,
            reached_by: None,
        }
    }

    /// The ballots that may come after a prefix.
    fn next_ballots(&self, prefix: &Prefix) -> Vec<PlayedBallot> {
        let remaining = &self.finals[prefix.finals_made..];
        let next_final = remaining[0];

        let mut ballots = Vec::new();
        self.add_ways_to_propose(prefix, next_final, &mut ballots);

        // An unused ballot below the next final one can carry a hidden proposal.
        if prefix.next_ballot < next_final.ballot {
            for value_index in distinct_values(remaining) {
                let hidden = Proposal { ballot: prefix.next_ballot, value_index };
                self.add_ways_to_propose(prefix, hidden, &mut ballots);
            }
        }
        ballots
    }

    /// Adds a ballot with this proposal for each useful set of acceptors, if some majority allows the proposal.
    fn add_ways_to_propose(&self, prefix: &Prefix, proposal: Proposal, ballots: &mut Vec<PlayedBallot>) {
        let Some(promised_by) = self.majority_allowing(proposal, &prefix.held) else { return };

        // The acceptors that end with this proposal must accept it.
        let keepers = self.nodes_where(|acceptor| acceptor.final_ballot() == Some(proposal.ballot));
        if !keepers.is_empty() {
            ballots.push(PlayedBallot { proposal, promised_by, accepted_by: keepers });
        }

        // One of those that end with a higher proposal may accept it too. That is a hidden acceptance.
        let overwriters = self.nodes_where(|acceptor| acceptor.final_ballot() > Some(proposal.ballot));
        for overwriter in overwriters.iter() {
            let mut accepted_by = keepers;
            accepted_by.insert(overwriter);
            ballots.push(PlayedBallot { proposal, promised_by, accepted_by });
        }
    }

    /// A majority whose promises allow a proposal (P2c), if the acceptors have accepted what is `held`.
    fn majority_allowing(&self, proposal: Proposal, held: &[Option<Proposal>]) -> Option<NodeSet> {
        let promisers = self.possible_promisers(proposal.ballot);

        // The promiser that holds the value with the highest ballot reports it.
        let holders = promisers.iter().filter(|node| has_value(held[node.index()], proposal.value_index));
        let reporter = holders.max_by_key(|node| held[node.index()]);
        let highest_report = reporter.and_then(|node| held[node.index()]);

        // The others must report nothing higher. If nobody holds the value, they must report nothing at all.
        let mut others: Vec<NodeId> = promisers
            .iter()
            .filter(|node| Some(*node) != reporter && held[node.index()] <= highest_report)
            .collect();

        // Those whose final promise is lower come last, so that the run adds as few promises as possible.
        others.sort_by_key(|node| !self.acceptors[node.index()].has_promised(proposal.ballot));

        let majority: NodeSet = reporter.into_iter().chain(others).take(self.quorum()).collect();
        if majority.len() == self.quorum() { Some(majority) } else { None }
    }

    /// A prefix followed by the ballot of this edge.
    fn extend(&self, prefix: &Prefix, edge: Edge) -> Prefix {
        let PlayedBallot { proposal, accepted_by, .. } = edge.played;

        let mut held = prefix.held.clone();
        for node in accepted_by.iter() {
            held[node.index()] = Some(proposal);
        }

        let is_final = proposal.ballot == self.finals[prefix.finals_made].ballot;
        let finals_made = if is_final { prefix.finals_made + 1 } else { prefix.finals_made };
        Prefix { held, next_ballot: self.ballot_after(proposal.ballot), finals_made, reached_by: Some(edge) }
    }

    /// Reduces a prefix to what later ballots can tell about it.
    fn shape(&self, prefix: &Prefix) -> Shape {
        // A majority has `quorum` reports, so none of the lowest `quorum - 1` is needed as its highest.
        let mut by_ballot = prefix.held.clone();
        by_ballot.sort_unstable();
        let mut adoptable = by_ballot.split_off(self.quorum() - 1);
        adoptable.dedup();

        let reports = prefix.held.iter().map(|accepted| Report::new(*accepted, &adoptable)).collect();
        Shape { finals_made: prefix.finals_made, reports }
    }

    /// Whether some majority still allows the value of each remaining final proposal. An acceptor's ballot only rises, so
    /// a value that no majority allows now is never allowed again.
    fn allows_remaining_values(&self, prefix: &Prefix) -> bool {
        self.finals[prefix.finals_made..].iter().all(|remaining| {
            let earliest = Proposal { ballot: prefix.next_ballot, value_index: remaining.value_index };
            self.majority_allowing(earliest, &prefix.held).is_some()
        })
    }

    /// The acceptors that can have promised a ballot.
    fn possible_promisers(&self, ballot: Ballot) -> NodeSet {
        self.nodes_where(|acceptor| acceptor.may_promise_more || acceptor.has_promised(ballot))
    }

    fn nodes_where(&self, condition: impl Fn(&Acceptor) -> bool) -> NodeSet {
        let nodes = NodeId::all(self.acceptors.len() as u8).zip(self.acceptors);
        nodes.filter(|(_, acceptor)| condition(acceptor)).map(|(node, _)| node).collect()
    }

    /// The next higher ballot: that of the next proposer, or after the last proposer the first of the next round.
    fn ballot_after(&self, ballot: Ballot) -> Ballot {
        match self.proposers.iter().find(|proposer| **proposer > ballot.proposer) {
            Some(&proposer) => Ballot { proposer, ..ballot },
            None => Ballot { round: ballot.round + 1, proposer: self.proposers[0] },
        }
    }

    fn quorum(&self) -> usize {
        majority_size(self.acceptors.len())
    }
}

impl Acceptor {
    /// The ballot of the proposal that it holds at the end.
    fn final_ballot(&self) -> Option<Ballot> {
        self.accepted.map(|proposal| proposal.ballot)
    }

    /// Whether its final promise is for this ballot or a higher one.
    fn has_promised(&self, ballot: Ballot) -> bool {
        self.promised >= Some(ballot)
    }
}

impl Report {
    /// Ranks what an acceptor holds among the sorted proposals that can be the highest of a majority.
    fn new(accepted: Option<Proposal>, adoptable: &[Option<Proposal>]) -> Report {
        let Some(proposal) = accepted else { return Report::default() };
        let Ok(index) = adoptable.binary_search(&accepted) else { return Report::default() };
        Report { rank: index as u8 + 1, value: proposal.value_index as u8 }
    }
}

fn has_value(accepted: Option<Proposal>, value: usize) -> bool {
    accepted.is_some_and(|proposal| proposal.value_index == value)
}

fn distinct_values(proposals: &[Proposal]) -> BTreeSet<usize> {
    proposals.iter().map(|proposal| proposal.value_index).collect()
}

/// The ballots of the prefix with this index, from the first to the last.
fn ballots_of_prefix(prefixes: &[Prefix], mut index: usize) -> Vec<PlayedBallot> {
    let mut ballots = Vec::new();
    while let Some(Edge { parent, played }) = prefixes[index].reached_by {
        ballots.push(played);
        index = parent;
    }
    ballots.reverse();
    ballots
}
