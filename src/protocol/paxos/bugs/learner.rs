//! Learner bugs: announcing a value that has not been chosen.

use crate::model::{Ballot, Command, Datum, NodeId, NodeSet};
use crate::protocol::World;
use crate::protocol::paxos::fields::ACCEPTANCES;
use crate::protocol::paxos::{Out, Paxos, Proposal, rules};

impl Paxos {
    /// Replaces [`Paxos::handle_accepted`].
    pub(super) fn buggy_accepted(&mut self, from: NodeId, proposal: Proposal, out: &mut Out) {
        if self.decided.is_some() {
            return self.explain_late_accepted(proposal, out);
        }

        let [earlier_voters, voters] = self.record_acceptance(from, &proposal);
        let is_chosen = voters.len() >= out.world.config.quorum();

        // Two bugs take a new acceptance for the deciding one, although the proposal has no majority.
        if !is_chosen && voters != earlier_voters {
            let (_, value) = &proposal;
            if let Some(summed_voters) = self.majority_across_ballots(value, &out.world) {
                self.explain_summed_ballots(&proposal, summed_voters, out);
                return self.announce(proposal, out);
            }
            if voters.len() >= super::quorum(&out.world) {
                explain_half_quorum(&proposal, voters, out);
                return self.announce(proposal, out);
            }
        }

        self.explain_accepted(&proposal, [earlier_voters, voters], out);
        if is_chosen {
            self.announce(proposal, out);
        }
    }

    /// The acceptors that this learner has counted for a value, by ballot.
    fn tallies_of(&self, value: &Command) -> impl Iterator<Item = (Ballot, NodeSet)> {
        let tallies = self.tally.iter().filter(move |((_, tallied_value), _)| tallied_value == value);
        tallies.map(|((ballot, _), voters)| (*ballot, *voters))
    }

    /// With `count-values`, the acceptors of a value at any ballot, if together they are a majority.
    fn majority_across_ballots(&self, value: &Command, world: &World) -> Option<NodeSet> {
        if !world.has_bug(&rules::COUNT_VALUES) {
            return None;
        }

        let voters: NodeSet = self.tallies_of(value).flat_map(|(_, voters)| voters.iter()).collect();
        if voters.len() >= world.config.quorum() { Some(voters) } else { None }
    }

    /// Records that `count-values` has added up the acceptances of several ballots.
    fn explain_summed_ballots(&self, (ballot, value): &Proposal, voters: NodeSet, out: &mut Out) {
        let quorum = out.world.config.quorum();
        let ballots: Vec<Datum> = self.tallies_of(value).map(|(ballot, _)| ballot.into()).collect();

        let reason = out.because(&rules::CHOSEN).violated_by(&rules::COUNT_VALUES).with("ballots", ballots);
        reason.with_old_value("voters", voters, ACCEPTANCES.nodes(voters)).with("count", voters.len());
        reason.with("ballot", *ballot).with("value", value).with("quorum", quorum);
    }
}

/// Records that `quorum-half` has taken half of the acceptors for a majority.
fn explain_half_quorum((ballot, value): &Proposal, voters: NodeSet, out: &mut Out) {
    let config = out.world.config;

    let reason = out.because(&rules::ACCEPTED_MISSING).violated_by_with_text(&rules::QUORUM_HALF, "decides");
    reason.with("nodes", config.acceptors().len()).with("rule", rules::ACCEPTED_MISSING.name);
    reason
        .with_old_value("voters", voters, ACCEPTANCES.nodes_in_epoch(voters, ballot.to_key()))
        .with("count", voters.len());
    reason.with("ballot", *ballot).with("value", value).with("quorum", config.quorum());
}
