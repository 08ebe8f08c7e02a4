//! Separate proposers and acceptors, as textbooks draw them.
//!
//! With [`ACCEPTOR_COUNT`], the first nodes only accept and the others only propose. The handlers are the same: an
//! acceptor gets no requests from clients, and a proposer gets no Prepare, Propose or Decide.

use super::Paxos;
use crate::model::config::ACCEPTOR_COUNT;
use crate::model::{Config, Diagnostic, MAX_NODES, NodeFacts, NodeId};
use crate::protocol::{GivenFields, plant};
use crate::util::text::parse_number;

/// The number of proposers in the usual exercise.
const USUAL_PROPOSERS: u8 = 2;

/// What a node does besides learning.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) enum Role {
    #[default]
    Both,
    Acceptor,
    Proposer,
}

impl Role {
    pub(super) fn in_cluster(node: NodeId, config: &Config) -> Role {
        if !config.has_separate_roles() {
            Role::Both
        } else if config.acceptors().contains(node) {
            Role::Acceptor
        } else {
            Role::Proposer
        }
    }

    /// The role of a node of single-decree Paxos.
    pub(crate) fn of(node: &NodeFacts) -> Role {
        node.state_as::<Paxos>().role
    }

    /// The catalog key for a node that neither proposes nor knows the decision.
    pub(super) fn idle_key(self) -> &'static str {
        match self {
            Role::Both => "role.idle",
            Role::Acceptor => "role.acceptor",
            Role::Proposer => "role.proposer",
        }
    }
}

/// The size of a cluster with these acceptors and the usual proposers, as far as they fit.
pub(crate) fn default_cluster_size(acceptors: u8) -> u8 {
    acceptors.saturating_add(USUAL_PROPOSERS).min(MAX_NODES)
}

/// Checks that a cluster with separate roles has a proposer, and that its initial state fits the roles. Returns that
/// state, with each plain number as a ballot of the first proposer.
pub(crate) fn checked_initial_state(config: &Config, given: &GivenFields) -> Result<GivenFields, Diagnostic> {
    let proposers = config.proposers();
    let Some(first_proposer) = proposers.iter().next() else { return Err(no_proposer(config)) };

    let mut state = given.clone();
    for (node, fields) in &mut state {
        for (field, value, column) in fields {
            if field != "promised" && field != "accepted" {
                continue;
            }
            if proposers.contains(*node) {
                let error = Diagnostic::from_key("given.not-acceptor").with("node", *node);
                return Err(error.with("names", config.acceptors()).at_column(*column));
            }

            let (ballot, rest) = value.split_at(value.find([plant::ENCODED, ':']).unwrap_or(value.len()));
            if parse_number(ballot).is_some() {
                *value = format!("{ballot}.{first_proposer}{rest}");
            } else if let Some(parsed) = plant::parse_ballot(ballot)
                && !proposers.contains(parsed.proposer)
            {
                let error =
                    Diagnostic::about_word("given.not-proposer", ballot).with("node", parsed.proposer);
                return Err(error
                    .with("right", format!("{}.{first_proposer}", parsed.round))
                    .at_column(*column));
            }
        }
    }
    Ok(state)
}

fn no_proposer(config: &Config) -> Diagnostic {
    let count = config.option_number(&ACCEPTOR_COUNT).unwrap_or_default();
    let error = if count < u64::from(MAX_NODES) {
        Diagnostic::from_key("error.no-proposer").with("size", u64::from(default_cluster_size(count as u8)))
    } else {
        Diagnostic::from_key("error.many-acceptors").with("most", u64::from(MAX_NODES - 1))
    };
    error.with("count", count)
}
