//! Plans a run of Raft that ends with given logs, without a search over messages.
//!
//! The plan is found backwards, by undoing each term from the highest to 1:
//!
//! 1. The node with the most entries of a term led it. Without those entries, its log is the one it was elected with.
//! 2. Every other log that is a prefix of the leader's can have been copied in that term, so it is emptied. An empty
//!    log is the best voter in earlier terms.
//! 3. The leader needs a majority whose logs are no more up-to-date than its own.
//! 4. A term without entries had no leader, or a node won it only to copy its log. That choice is searched.
//!
//! Then the terms are gone through forwards, to choose the voters.
//!
//! A plan proves nothing until it has been played, and neither does the lack of one: some logs need an entry that has
//! since been overwritten everywhere, and no plan has such an entry.

use super::log_tree::LogEnd;
use crate::model::{NodeId, NodeSet, majority_size};
use std::collections::BTreeMap;

/// The highest term for which a run is planned. A node needs one timeout for each that it skips.
const MAX_TERM: u64 = 100;
/// The most entries that a plan appends, so that playing it stays quick.
const MAX_ENTRIES: usize = 500;
/// How many states a search may visit.
const MAX_STATES: usize = 5_000;

/// A log, as the term of each entry.
type Terms<'a> = &'a [u64];

/// The state in which a node must end. What is `None` or false may be anything.
#[derive(Debug)]
pub(super) struct NodeGoal {
    pub id: NodeId,
    pub log_terms: Vec<u64>,
    pub term: Option<u64>,
    /// The vote in `term`.
    pub vote: Option<NodeId>,
    /// Whether it leads `term`.
    pub is_leader: bool,
}

/// An election that a node starts. A plan lists them by term, with the winner last among those of its term.
#[derive(Debug)]
pub(super) struct Campaign {
    pub term: u64,
    pub candidate: NodeId,
    /// The other nodes that vote for it.
    pub voters: NodeSet,
    /// What it does as leader, if it wins.
    pub work: Option<LeaderWork>,
}

/// How a leader changes the logs.
#[derive(Debug)]
pub(super) struct LeaderWork {
    /// The length of its log when it is elected.
    pub log_length_at_election: usize,
    /// The length of its log after it has appended its own entries.
    pub final_log_length: usize,
    pub log_copies: Vec<LogCopy>,
}

/// A follower receives the beginning of the leader's log.
#[derive(Debug)]
pub(super) struct LogCopy {
    pub follower: NodeId,
    /// The number of entries that the two logs have in common before.
    pub common_prefix_length: usize,
    /// The length of the follower's log afterwards.
    pub resulting_length: usize,
}

impl LeaderWork {
    /// The copies that stop short of the log with which the leader was elected. By default, one AppendEntries would
    /// carry all of that log.
    pub fn partial_copies(&self) -> impl Iterator<Item = &LogCopy> {
        self.log_copies.iter().filter(|copy| copy.resulting_length < self.log_length_at_election)
    }
}

/// Plans a run for logs that satisfy Log Matching. It avoids partial copies, and then leaders that append nothing.
pub(super) fn plan(goal: &[NodeGoal]) -> Option<Vec<Campaign>> {
    let terms = goal.iter().flat_map(|node| [node.log_terms.last().copied(), node.term]);
    let highest_term = terms.flatten().max().unwrap_or(0);
    if highest_term > MAX_TERM || count_entries(goal) > MAX_ENTRIES {
        return None;
    }

    [false, true].into_iter().find_map(|allows_partial_copies| {
        let search = Search {
            goal,
            highest_term,
            allows_partial_copies,
            undone: Vec::new(),
            failed_states: BTreeMap::new(),
            states: 0,
        };
        search.run()
    })
}

/// The number of different entries in the logs.
fn count_entries(goal: &[NodeGoal]) -> usize {
    let mut count = 0;
    for (index, node) in goal.iter().enumerate() {
        let counted =
            goal[..index].iter().map(|other| common_length(&node.log_terms, &other.log_terms)).max();
        count += node.log_terms.len() - counted.unwrap_or(0);
    }
    count
}

fn common_length(one: Terms<'_>, other: Terms<'_>) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

impl NodeGoal {
    /// Whether the node may take part in a term. A node's term never decreases.
    fn may_reach(&self, term: u64) -> bool {
        self.term.is_none_or(|last| last >= term)
    }

    fn ends_in(&self, term: u64) -> bool {
        self.term == Some(term)
    }
}

/// A term with a leader, as the search has undone it.
struct LeaderTerm<'a> {
    term: u64,
    leader: NodeId,
    /// The leader's log at the end of the term.
    log: Terms<'a>,
    /// The followers that it copies to, with their logs at the end of the term.
    copies: BTreeMap<NodeId, Terms<'a>>,
}

impl<'a> LeaderTerm<'a> {
    /// The log with which the leader was elected.
    fn old_log(&self) -> Terms<'a> {
        &self.log[..self.log.partition_point(|term| *term < self.term)]
    }

    /// Applies the term to the logs, and says what has changed.
    fn apply(&self, logs: &mut [Terms<'a>]) -> LeaderWork {
        let mut log_copies = Vec::new();
        for (&follower, &copied) in &self.copies {
            let before = std::mem::replace(&mut logs[follower.index()], copied);
            if before != copied {
                log_copies.push(LogCopy {
                    follower,
                    common_prefix_length: common_length(before, copied),
                    resulting_length: copied.len(),
                });
            }
        }
        logs[self.leader.index()] = self.log;
        LeaderWork {
            log_length_at_election: self.old_log().len(),
            final_log_length: self.log.len(),
            log_copies,
        }
    }
}

/// The votes of one term.
struct Election {
    /// For each node that has voted, its candidate.
    votes: BTreeMap<NodeId, NodeId>,
    /// The other nodes that could vote for the leader.
    supporters: Vec<NodeId>,
}

impl Election {
    /// The votes that the goal and the leader require, given the logs at the start of the term. Returns `None` if they
    /// cannot be cast, or leave the leader no majority.
    fn of(goal: &[NodeGoal], term: u64, leader: Option<NodeId>, logs: &[Terms<'_>]) -> Option<Election> {
        let may_vote = |voter: NodeId, candidate: NodeId| {
            let is_up_to_date = LogEnd::of(logs[candidate.index()]) >= LogEnd::of(logs[voter.index()]);
            is_up_to_date && goal[voter.index()].may_reach(term)
        };

        let mut required: Vec<(NodeId, NodeId)> = leader.iter().map(|&leader| (leader, leader)).collect();
        for node in goal.iter().filter(|node| node.ends_in(term)) {
            if let Some(candidate) = node.vote {
                required.extend([(node.id, candidate), (candidate, candidate)]);
            }
        }

        let mut votes = BTreeMap::new();
        for (voter, candidate) in required {
            let has_other_vote = votes.insert(voter, candidate).is_some_and(|other| other != candidate);
            if has_other_vote || !may_vote(voter, candidate) {
                return None;
            }
        }

        let mut election = Election { votes, supporters: Vec::new() };
        let Some(leader) = leader else { return Some(election) };
        let undecided = goal.iter().map(|node| node.id).filter(|node| !election.votes.contains_key(node));
        election.supporters = undecided.filter(|node| may_vote(*node, leader)).collect();

        let possible_votes = election.voters_of(leader).len() + election.supporters.len();
        (possible_votes >= majority_size(goal.len())).then_some(election)
    }

    /// The nodes that have voted for a candidate, including itself.
    fn voters_of(&self, candidate: NodeId) -> NodeSet {
        self.votes.iter().filter(|(_, vote)| **vote == candidate).map(|(voter, _)| *voter).collect()
    }

    /// Casts the remaining votes: enough for the leader to win, and one by each node that has yet to enter its last term.
    fn complete(
        &mut self,
        goal: &[NodeGoal],
        term: u64,
        reign: Option<&LeaderTerm<'_>>,
        next: Option<NodeId>,
    ) {
        let is_follower = |node| reign.is_some_and(|reign| reign.copies.contains_key(&node));

        if let Some(&LeaderTerm { leader, .. }) = reign {
            // The best voters have to hear of this term anyway. If the next leader does, it needs only one timeout.
            let mut supporters = std::mem::take(&mut self.supporters);
            supporters.sort_by_key(|&node| {
                (!goal[node.index()].ends_in(term), !is_follower(node), Some(node) != next)
            });
            for node in supporters {
                if goal[node.index()].ends_in(term)
                    || self.voters_of(leader).len() < majority_size(goal.len())
                {
                    self.votes.insert(node, leader);
                }
            }
        }

        for node in goal.iter().filter(|node| node.ends_in(term) && !is_follower(node.id)) {
            self.votes.entry(node.id).or_insert(node.id);
        }
    }

    fn campaign(&self, term: u64, candidate: NodeId, work: Option<LeaderWork>) -> Campaign {
        let mut voters = self.voters_of(candidate);
        voters.remove(candidate);
        Campaign { term, candidate, voters, work }
    }
}

/// A depth-first search for the leader of each term. A *spare term* is one that a node wins only to copy its log.
struct Search<'a> {
    goal: &'a [NodeGoal],
    /// The highest term that the goal mentions.
    highest_term: u64,
    allows_partial_copies: bool,
    /// The terms with a leader that have been undone, from the highest.
    undone: Vec<LeaderTerm<'a>>,
    /// For a term and the logs at its end, the most spare terms with which no plan was found.
    failed_states: BTreeMap<(u64, Vec<LogEnd>), usize>,
    states: usize,
}

impl<'a> Search<'a> {
    /// Finds a plan, and then others with fewer spare terms.
    fn run(mut self) -> Option<Vec<Campaign>> {
        let logs: Vec<Terms<'a>> = self.goal.iter().map(|node| &node.log_terms[..]).collect();

        // Each spare term empties a log, so there are fewer of them than nodes.
        let mut best = None;
        for spare_terms in (0..self.goal.len()).rev() {
            let Some(plan) = self.undo(self.highest_term + spare_terms as u64, &logs, spare_terms) else {
                break;
            };
            best = Some(plan);
        }
        best
    }

    /// Undoes `term` and all earlier ones, given the logs at its end.
    fn undo(&mut self, term: u64, logs: &[Terms<'a>], spare_terms: usize) -> Option<Vec<Campaign>> {
        if term == 0 {
            return self.campaigns();
        }
        let state = (term, logs.iter().map(|log| LogEnd::of(log)).collect());
        if self.states == MAX_STATES
            || self.failed_states.get(&state).is_some_and(|most| *most >= spare_terms)
        {
            return None;
        }
        self.states += 1;

        let plan = match self.required_leaders(term, logs) {
            Some(reigns) => reigns.into_iter().find_map(|reign| self.undo_reign(reign, logs, spare_terms)),
            None => self.undo_empty_term(term, logs, spare_terms),
        };
        if plan.is_none() {
            self.failed_states.insert(state, spare_terms);
        }
        plan
    }

    /// Undoes a term that needs no leader. It gets one only if no plan is found otherwise.
    fn undo_empty_term(
        &mut self,
        term: u64,
        logs: &[Terms<'a>],
        spare_terms: usize,
    ) -> Option<Vec<Campaign>> {
        if Election::of(self.goal, term, None, logs).is_some()
            && let Some(plan) = self.undo(term - 1, logs, spare_terms)
        {
            return Some(plan);
        }

        let remaining = spare_terms.checked_sub(1)?;
        self.distinct_nodes(logs).into_iter().find_map(|leader| {
            let reign = self.reign(term, leader, logs[leader.index()], logs);
            if reign.copies.is_empty() { None } else { self.undo_reign(reign, logs, remaining) }
        })
    }

    fn undo_reign(
        &mut self,
        reign: LeaderTerm<'a>,
        logs: &[Terms<'a>],
        spare_terms: usize,
    ) -> Option<Vec<Campaign>> {
        let term = reign.term;
        let mut before = logs.to_vec();
        before[reign.leader.index()] = reign.old_log();
        for follower in reign.copies.keys() {
            before[follower.index()] = &[];
        }
        Election::of(self.goal, term, Some(reign.leader), &before)?;

        self.undone.push(reign);
        let plan = self.undo(term - 1, &before, spare_terms);
        self.undone.pop();
        plan
    }

    /// The ways in which a term can have gone, or `None` if it needs no leader.
    fn required_leaders(&self, term: u64, logs: &[Terms<'a>]) -> Option<Vec<LeaderTerm<'a>>> {
        // A node that is alone wins every election.
        let is_alone = self.goal.len() == 1;
        if let Some(node) = self.goal.iter().find(|node| is_alone || (node.is_leader && node.ends_in(term))) {
            return Some(vec![self.reign(term, node.id, logs[node.id.index()], logs)]);
        }

        let with_entries = logs.iter().copied().filter(|log| log.last() == Some(&term));
        let longest = with_entries.max_by_key(|log| log.len())?;
        let mut leaders = self.distinct_nodes(logs);
        leaders.retain(|node| logs[node.index()] == longest);
        if self.has_terms() {
            // The given votes may name a leader whose log has been replaced since.
            let nodes = self.goal.iter().map(|node| node.id);
            leaders.extend(nodes.filter(|node| self.is_replaced_later(*node, longest)));
        }
        Some(leaders.into_iter().map(|leader| self.reign(term, leader, longest, logs)).collect())
    }

    /// Whether the next change to a node's log is a copy that would replace this log. A copy never only shortens one.
    fn is_replaced_later(&self, node: NodeId, log: Terms<'_>) -> bool {
        let next = self.undone.iter().rfind(|reign| reign.leader == node || reign.copies.contains_key(&node));
        let copied = next.and_then(|reign| reign.copies.get(&node));
        copied.is_some_and(|copied| *copied == log || !log.starts_with(copied))
    }

    fn has_terms(&self) -> bool {
        self.goal.iter().any(|node| node.term.is_some())
    }

    /// The nodes worth trying as leaders. Unless terms are given, nodes with the same log are interchangeable.
    fn distinct_nodes(&self, logs: &[Terms<'_>]) -> Vec<NodeId> {
        let has_terms = self.has_terms();
        let nodes = self.goal.iter().map(|node| node.id);
        nodes.filter(|node| has_terms || !logs[..node.index()].contains(&logs[node.index()])).collect()
    }

    /// The term in which a leader with this log copies to every follower that it can.
    fn reign(&self, term: u64, leader: NodeId, log: Terms<'a>, logs: &[Terms<'a>]) -> LeaderTerm<'a> {
        let mut reign = LeaderTerm { term, leader, log, copies: BTreeMap::new() };
        let shortest = if self.allows_partial_copies { 1 } else { reign.old_log().len().max(1) };

        for (node, &copied) in self.goal.iter().zip(logs) {
            if node.id != leader
                && node.may_reach(term)
                && copied.len() >= shortest
                && log.starts_with(copied)
            {
                reign.copies.insert(node.id, copied);
            }
        }
        reign
    }

    /// Goes through the undone terms forwards. This can still fail: a log that was emptied is not empty if its node had
    /// led an earlier term.
    fn campaigns(&self) -> Option<Vec<Campaign>> {
        let last_term = self.undone.first().map_or(0, |reign| reign.term).max(self.highest_term);
        let mut reigns = self.undone.iter().rev().peekable();
        let mut logs: Vec<Terms<'a>> = vec![&[]; self.goal.len()];

        let mut campaigns = Vec::new();
        for term in 1..=last_term {
            let reign = reigns.next_if(|reign| reign.term == term);
            let leader = reign.map(|reign| reign.leader);
            let mut election = Election::of(self.goal, term, leader, &logs)?;
            election.complete(self.goal, term, reign, reigns.peek().map(|next| next.leader));

            let candidates = election.votes.values().copied();
            let losers: NodeSet = candidates.filter(|candidate| Some(*candidate) != leader).collect();
            campaigns.extend(losers.iter().map(|loser| election.campaign(term, loser, None)));
            if let Some(reign) = reign {
                campaigns.push(election.campaign(term, reign.leader, Some(reign.apply(&mut logs))));
            }
        }
        Some(campaigns)
    }
}
