//! The Raft cluster that the practice questions about [`elections`] and about the [`replication`] of the log share.
//!
//! Questions are found in random runs of a cluster. The [`ClusterKind`] says how those runs start, what their clients
//! request, and which violations count as the harm of a wrong answer. [`table`] shows the state that a question is
//! about.

use super::{ClusterKind, NO_OPTION};
use crate::model::Event;
use crate::protocol::raft::rules;
use crate::sim::Simulation;
use crate::teaching::practice::rng::{Rng, random_amount, random_leader};
use elections::{PERSIST, VOTE, VOTE_REPLY, YIELD};
use replication::{APPEND, APPEND_REJECTED, APPEND_SUCCESS, FOLLOWER_COMMIT};

mod conditions;
mod elections;
mod replication;
mod table;

pub(super) use table::{fill_given_state, text_arguments};

/// Violations that clients notice now or later.
pub(super) const HARM: &str = "'election_safety' in violated or 'leader_completeness' in violated \
    or 'state_machine_safety' in violated or 'durability' in violated or 'log_matching' in violated";

pub(super) static CLUSTER_KIND: ClusterKind = ClusterKind {
    protocol: "raft",
    rules: &["terms", "votes", "up-to-date", "entries", "commit"],
    cluster_sizes: &[3, 5],
    // With one entry per message, a message may confirm less than the leader has committed.
    options: &[NO_OPTION, "batch=1"],
    initial_disks: super::disks::random_disks,
    random_request: random_deposit,
    questions: &[
        &VOTE,
        &PERSIST,
        &VOTE_REPLY,
        &YIELD,
        &APPEND,
        &FOLLOWER_COMMIT,
        &APPEND_SUCCESS,
        &APPEND_REJECTED,
    ],
    text_arguments,
    fill_given_state,
    // The learner cannot tell from the node's state and the message that this rule applies.
    rules_unknowable_to_learner: &[&rules::STALE_REFUSAL],
    harm_condition: HARM,
    immediate_harm_condition: None,
};

/// A request to a leader, if there is one.
pub(super) fn random_deposit(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let amount = random_amount(rng);
    let leader = random_leader(rng, sim)?;
    Some(Event::Request(leader, format!("balance+={amount}").into()))
}
