//! Signs that a run is close to a violation. The random search spends more of its steps on such runs.
//!
//! Each sign is an invariant of the unchanged protocol that does not hold. That is no failure yet, because a correct
//! variant of the protocol may not need the invariant.

use crate::model::{Ballot, Family, NodeFacts, NodeId, NodeSet};
use crate::protocol::paxos::{Paxos, paxos_record};
use crate::protocol::raft::{Raft, raft_record};
use crate::search::recovery::run::Run;

/// The invariants of the unchanged protocol that do not hold at the end of a run.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct NearViolationWarnings {
    /// The simulator has recorded a violation, of an invariant that does not decide the verdict.
    has_violated_helper: bool,
    /// A node that lacks a committed entry or the decided value can come to lead.
    pub can_lose_commit: bool,
    /// A Raft leader counts a copy that a follower does not have.
    overestimates_copies: bool,
    /// In some Raft log, an entry has a lower term than the one before it.
    has_falling_terms: bool,
}

impl NearViolationWarnings {
    pub fn of(run: &Run) -> NearViolationWarnings {
        let mut raft_leaders = rafts(run).filter(|raft| run.leads(raft.id));
        NearViolationWarnings {
            has_violated_helper: !run.sim.safety().violations.is_empty(),
            can_lose_commit: nodes_lacking_commits(run).iter().any(|node| can_win(run, node)),
            overestimates_copies: raft_leaders.any(|leader| overestimates_copies(run, leader)),
            has_falling_terms: rafts(run).any(has_falling_terms),
        }
    }
}

/// The nodes whose logs lack a committed entry, or that do not hold the decided or chosen value.
pub fn nodes_lacking_commits(run: &Run) -> NodeSet {
    let voters = run.sim.config().acceptors();
    run.nodes
        .iter()
        .filter(|node| voters.contains(node.id) && lacks_commit(run, node))
        .map(|node| node.id)
        .collect()
}

fn lacks_commit(run: &Run, node: &NodeFacts) -> bool {
    let history = run.sim.safety();
    match run.family {
        Family::Raft => {
            let committed = &raft_record(history).longest_applied;
            committed.common_prefix_len(&node.state_as::<Raft>().disk.log) < committed.last_index()
        }
        Family::Paxos => {
            let ballots = paxos_record(history);
            let Some(settled) = ballots.decided.first().or(ballots.chosen.first()) else { return false };
            node.state_as::<Paxos>().accepted().is_none_or(|(_, value)| value != settled)
        }
        Family::MultiPaxos | Family::PrimaryBackup | Family::TwoPhaseCommit | Family::Leaderless => false,
    }
}

/// The nodes of a Raft cluster. In other protocols there are none.
fn rafts(run: &Run) -> impl Iterator<Item = &Raft> {
    run.node_ids().iter().filter_map(|node| run.raft(node))
}

/// Whether a node can be elected, or in Paxos has the highest accepted ballot of some majority.
fn can_win(run: &Run, node: NodeId) -> bool {
    if let Some(candidate) = run.raft(node) {
        // The term of the request plays no part in comparing logs.
        let request = candidate.vote_request(0);
        let voters = rafts(run).filter(|voter| !voter.has_newer_log_than(&request)).map(|voter| voter.id);
        return candidate.can_campaign() && candidate.extensions.members.is_quorum(voters.collect());
    }

    let ballot = accepted_ballot(run, node);
    let not_ahead: NodeSet =
        run.node_ids().iter().filter(|other| accepted_ballot(run, *other) <= ballot).collect();
    not_ahead.is_majority_of(run.sim.config().acceptors())
}

fn accepted_ballot(run: &Run, node: NodeId) -> Option<Ballot> {
    run.node(node).state_as::<Paxos>().accepted().map(|(ballot, _)| *ballot)
}

/// Whether a leader's matchIndex for some follower is beyond the entries that the two have in common.
fn overestimates_copies(run: &Run, leader: &Raft) -> bool {
    // A node in a later term may have lost the entries to a newer leader, which is correct.
    let mut followers = rafts(run).filter(|follower| follower.term() <= leader.term());
    followers.any(|follower| {
        leader.match_index.get(follower.id) > leader.disk.log.common_prefix_len(&follower.disk.log)
    })
}

fn has_falling_terms(raft: &Raft) -> bool {
    let log = &raft.disk.log;
    (1..log.last_index()).any(|index| log.term_at(index) > log.term_at(index + 1))
}
