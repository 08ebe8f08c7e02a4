//! A node's attempt to get a majority behind it, in Raft, Paxos and Multi-Paxos.

use super::multi_paxos::MultiPaxos;
use super::paxos::{self, Paxos, Phase};
use super::raft::{self, Raft, Role};
use crate::model::overview::Tally;
use crate::model::{Ballot, Facts, NodeFacts};
use std::cmp::Ordering;

/// What a node is campaigning for.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Campaign {
    /// A node that is still in `term` asks for pre-votes. It may do so several times, so its rounds have a `number`.
    PreVote {
        term: u64,
        number: u64,
    },
    Election {
        term: u64,
    },
    /// In Multi-Paxos, a ballot goes on while its proposer leads.
    Ballot(Ballot),
}

impl Campaign {
    pub fn of(node: &NodeFacts) -> Option<Campaign> {
        let state = node.up.then(|| &*node.state)?;
        if let Some(raft) = state.downcast_ref::<Raft>() {
            if raft.is_prevoting() {
                return Some(Campaign::PreVote { term: raft.term(), number: raft.disk.prevote_seq });
            }
            return (raft.role == Role::Candidate).then(|| Campaign::Election { term: raft.term() });
        }

        if let Some(paxos) = state.downcast_ref::<Paxos>() {
            let proposer = paxos.proposer().filter(|proposer| proposer.phase != Phase::Done)?;
            return Some(Campaign::Ballot(proposer.ballot));
        }
        Some(Campaign::Ballot(state.downcast_ref::<MultiPaxos>()?.proposer()?.ballot))
    }

    /// The replies that a node has counted in its campaign, unless it has become the leader.
    pub fn tally(node: &NodeFacts, facts: &Facts) -> Option<Tally> {
        let state = &*node.state;
        if let Some(raft) = state.downcast_ref() {
            return raft::explain::status::election_tally(raft, facts);
        }
        if let Some(paxos) = state.downcast_ref() {
            return paxos::explain::status::current_tally(paxos, facts);
        }

        let proposer =
            state.downcast_ref::<MultiPaxos>()?.proposer().filter(|proposer| !proposer.is_leader)?;
        Some(paxos::explain::status::promise_tally(proposer.ballot, proposer.promises, facts))
    }

    /// Compares a leader's term or ballot with that of this campaign.
    pub fn compare_leader(self, leader: &NodeFacts) -> Ordering {
        let epoch = leader.status.epoch;
        match self {
            Campaign::PreVote { term, .. } | Campaign::Election { term } => epoch.cmp(&term),
            Campaign::Ballot(ballot) => Ballot { round: epoch, proposer: leader.id }.cmp(&ballot),
        }
    }
}
