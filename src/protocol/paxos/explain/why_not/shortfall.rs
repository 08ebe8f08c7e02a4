//! Why a ballot has too few promises or acceptances, in Paxos and in one slot of Multi-Paxos.
//!
//! The answer first counts the acceptors that have agreed. It then goes through the others: either they have promised a
//! higher ballot, or a message between them and the proposer has not arrived.
//!
//! An answer lists each [`Obstacle`] that may keep an acceptor from agreeing.

use crate::model::overview::AwaitedNodes;
use crate::model::{Ballot, Command, Datum, Facts, NodeFacts, NodeSet, Obstacle, UiText};
use crate::protocol::paxos::PaxosRecord;
use crate::protocol::paxos::explain::overview::promised;
use crate::protocol::paxos::explain::status;
use crate::protocol::paxos::rules::PROMISES_MISSING;

/// The obstacles of one ballot, by importance.
#[derive(Default)]
pub(crate) struct BallotObstacles {
    /// How far the ballot has come.
    pub(crate) progress: Vec<Obstacle>,
    /// The higher promises that stand in its way.
    pub(crate) higher_promises: Vec<Obstacle>,
    /// What became of its messages to the other acceptors.
    pub(crate) messages: Vec<Obstacle>,
}

impl BallotObstacles {
    /// All obstacles, the most important first.
    pub(crate) fn into_obstacles(self) -> impl Iterator<Item = Obstacle> {
        self.progress.into_iter().chain(self.higher_promises).chain(self.messages)
    }

    /// Too few nodes have promised a ballot.
    pub(crate) fn of_promises(
        value: &Command,
        ballot: Ballot,
        promises: NodeSet,
        facts: &Facts,
    ) -> BallotObstacles {
        let count = UiText::plain("why-not.few-promises")
            .with("node", ballot.proposer)
            .with("value", value)
            .with("ballot", ballot)
            .with("promises", promises)
            .with("count", promises.len())
            .with("quorum", facts.config.quorum());

        let mut shortfall =
            BallotObstacles { progress: vec![Obstacle::Text(count)], ..BallotObstacles::default() };
        shortfall.progress.extend(PROMISES_MISSING.bug_caveat(facts).map(Obstacle::Text));
        shortfall.add_missing(
            ballot,
            status::promise_tally(ballot, promises, facts).uncounted_voters(),
            facts,
        );
        shortfall
    }

    /// Too few nodes have accepted a value with one ballot. Others may have accepted it with another.
    pub(crate) fn of_acceptances<V: PartialEq + Clone + Into<Datum>>(
        ballots: &PaxosRecord<V>,
        value: &V,
        ballot: Ballot,
        slot: Option<u64>,
        facts: &Facts,
    ) -> BallotObstacles {
        let acceptances = acceptances_by_ballot(ballots, value);
        let in_this_ballot = acceptances.iter().find(|(accepted_ballot, _)| *accepted_ballot == ballot);
        let voters = in_this_ballot.map_or_default(|(_, voters)| *voters);

        let mut shortfall = BallotObstacles::default();
        let proposed = ProposedValue { value: value.clone().into(), slot };
        let key = if voters.is_empty() { "why-not.none-accepted" } else { "why-not.few-accepted" };
        shortfall.progress.push(proposed.count_acceptances(key, ballot, voters, facts));

        // Acceptances of the same value at other ballots do not add up.
        for (other_ballot, other_voters) in acceptances {
            let additional: NodeSet = other_voters.iter().filter(|node| !voters.contains(*node)).collect();
            if !additional.is_empty() {
                let key = "why-not.other-ballot";
                shortfall.progress.push(proposed.count_acceptances(key, other_ballot, additional, facts));
            }
        }

        // A voter that now stores a lower ballot has lost its disk.
        for voter in facts.nodes.iter().filter(|node| voters.contains(node.id)) {
            if stored_ballot(voter, slot) < Some(ballot) {
                shortfall.progress.push(Obstacle::LostDisk(voter.id));
            }
        }

        let nodes = facts.config.acceptors().without(voters);
        shortfall.add_missing(
            ballot,
            AwaitedNodes { nodes, messages: status::phase_2_messages(ballot, slot) },
            facts,
        );
        shortfall
    }

    /// Adds the obstacle of each acceptor that has not agreed.
    fn add_missing(&mut self, ballot: Ballot, mut missing: AwaitedNodes, facts: &Facts) {
        // A Promise that is in flight still counts, and with a bug, a higher promise may stop nothing.
        let has_replied =
            |node| facts.messages.iter().any(|flight| missing.messages.is_grant(&*flight.message, node));
        for acceptor in facts.nodes.iter().filter(|node| facts.assumptions_hold() && !has_replied(node.id)) {
            if let Some(promise) = higher_promise(acceptor, ballot)
                && missing.nodes.remove(acceptor.id)
            {
                self.higher_promises.push(promise);
            }
        }
        self.messages.extend([Obstacle::AwaitedVoters(missing), Obstacle::DownOrPaused(ballot.proposer)]);
    }
}

/// The value that the question is about.
struct ProposedValue {
    value: Datum,
    /// Its slot in Multi-Paxos.
    slot: Option<u64>,
}

impl ProposedValue {
    /// Says which nodes have accepted this value with a ballot, and how many are needed.
    fn count_acceptances(
        &self,
        key: &'static str,
        ballot: Ballot,
        voters: NodeSet,
        facts: &Facts,
    ) -> Obstacle {
        let mut sentence = UiText::plain(key).with("value", self.value.clone()).with("ballot", ballot);
        if let Some(slot) = self.slot {
            sentence = sentence.with("slot", slot);
        }
        let sentence =
            sentence.with("node", ballot.proposer).with("voters", voters).with("count", voters.len());
        Obstacle::Text(sentence.with("quorum", facts.config.quorum()))
    }
}

/// Says that an acceptor has promised a higher ballot, if it has.
fn higher_promise(acceptor: &NodeFacts, ballot: Ballot) -> Option<Obstacle> {
    let promised = promised(acceptor)?;
    if promised <= ballot {
        return None;
    }
    let sentence = UiText::plain("why-not.higher-promise").with("node", acceptor.id);
    Some(Obstacle::Text(sentence.with("promised", promised).with("ballot", ballot)))
}

/// The nodes that have accepted a value, for each ballot.
pub(super) fn acceptances_by_ballot<V: PartialEq + Clone>(
    ballots: &PaxosRecord<V>,
    value: &V,
) -> Vec<(Ballot, NodeSet)> {
    let mut acceptances = Vec::new();
    ballots.accepted.for_each(|key, values| {
        if let Some(ballot) = Ballot::from_key(key)
            && let Some((_, voters)) = values.iter().find(|(accepted, _)| accepted == value)
        {
            acceptances.push((ballot, *voters));
        }
    });
    acceptances
}

/// The ballot of the proposal that an acceptor has stored, in a slot if one is given. It is read from the node's facts,
/// so that it works for both protocols.
fn stored_ballot(node: &NodeFacts, slot: Option<u64>) -> Option<Ballot> {
    let Some(slot) = slot else { return as_ballot(&node.field("accepted_ballot")?) };

    let Datum::Slots(slots) = node.field("accepted")? else { return None };
    let (_, Datum::Record(proposal)) = slots.iter().find(|(number, _)| *number == slot)? else { return None };
    proposal.iter().find_map(|(_, part)| as_ballot(part))
}

fn as_ballot(value: &Datum) -> Option<Ballot> {
    if let Datum::Ballot(ballot) = value { Some(*ballot) } else { None }
}
