//! Questions about the acceptors of one Paxos instance: which values can still be chosen, and whether the state can
//! occur.
//!
//! Each acceptor is given by the last proposal that it has accepted, starting with n1. Promises do not matter, because a
//! new proposer can always pick a higher ballot. No proposer is active and no message is in flight.

use crate::model::{Ballot, Datum, UiText, majority_size};

/// The last proposal that an acceptor has accepted, if any.
pub type LastAccepted<V> = Option<(Ballot, V)>;

/// What can become of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueStatus {
    /// A majority has accepted it with the same ballot.
    Chosen,
    /// Some run chooses it.
    Possible,
    /// No run chooses it.
    Impossible,
}

/// The proposal that a majority of these acceptors holds.
pub fn chosen_proposal<V: Eq>(acceptors: &[LastAccepted<V>]) -> Option<&(Ballot, V)> {
    acceptors.iter().flatten().find(|proposal| is_held_by_majority(acceptors, proposal))
}

fn is_held_by_majority<V: Eq>(acceptors: &[LastAccepted<V>], proposal: &(Ballot, V)) -> bool {
    holds_for_majority(acceptors, |accepted| accepted.as_ref() == Some(proposal))
}

/// Whether more than half of the acceptors meet a condition.
fn holds_for_majority<V>(
    acceptors: &[LastAccepted<V>],
    condition: impl Fn(&LastAccepted<V>) -> bool,
) -> bool {
    let count = acceptors.iter().filter(|accepted| condition(accepted)).count();
    count >= majority_size(acceptors.len())
}

/// Whether an acceptor has accepted nothing with a ballot above this one.
pub(super) fn is_at_most<V>(accepted: &LastAccepted<V>, limit: Ballot) -> bool {
    accepted.as_ref().is_none_or(|(ballot, _)| *ballot <= limit)
}

/// Whether a value that no acceptor holds can still be chosen: a majority has accepted nothing.
pub fn can_choose_new_value<V>(acceptors: &[LastAccepted<V>]) -> bool {
    holds_for_majority(acceptors, Option::is_none)
}

/// The ballot with which some majority reports this value as its highest, so that a proposer must adopt it (P2c).
pub fn ballot_forcing_adoption<V: Eq>(acceptors: &[LastAccepted<V>], value: &V) -> Option<Ballot> {
    let proposals_of_value = acceptors.iter().flatten().filter(|(_, accepted)| accepted == value);
    let highest = proposals_of_value.map(|(ballot, _)| *ballot).max()?;

    let can_be_highest = holds_for_majority(acceptors, |accepted| is_at_most(accepted, highest));
    if can_be_highest { Some(highest) } else { None }
}

/// The verdict of a value, over all futures. The acceptors must have no [`contradiction`].
pub fn value_status<V: Eq>(acceptors: &[LastAccepted<V>], value: &V) -> ValueStatus {
    if chosen_proposal(acceptors).is_some_and(|(_, chosen)| chosen == value) {
        ValueStatus::Chosen
    } else if can_choose_new_value(acceptors) || ballot_forcing_adoption(acceptors, value).is_some() {
        ValueStatus::Possible
    } else {
        ValueStatus::Impossible
    }
}

/// Why no run of Paxos produces a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AcceptorContradiction<V> {
    /// One ballot carries two values.
    TwoValuesInBallot(Ballot, [V; 2]),
    /// The first proposal is chosen, and the second has a higher ballot but another value (P2).
    LaterBallotIgnoresChosen([(Ballot, V); 2]),
}

impl<V: Into<Datum>> AcceptorContradiction<V> {
    /// The reason, as a sentence.
    pub fn text(self) -> UiText {
        match self {
            AcceptorContradiction::TwoValuesInBallot(ballot, [one, other]) => {
                UiText::plain("given.two-values").with("ballot", ballot).with("one", one).with("other", other)
            }
            AcceptorContradiction::LaterBallotIgnoresChosen([(ballot, value), (higher, other)]) => {
                let text = UiText::plain("given.ignores-chosen").with("ballot", ballot).with("value", value);
                text.with("higher", higher).with("other", other)
            }
        }
    }
}

/// A reason why this state cannot occur. `None` means that no [`AcceptorContradiction`] was found, which does not prove
/// that a run produces it.
pub fn contradiction<V: Eq + Clone>(acceptors: &[LastAccepted<V>]) -> Option<AcceptorContradiction<V>> {
    // Each ballot has only one value.
    for (ballot, value) in acceptors.iter().flatten() {
        for (other_ballot, other_value) in acceptors.iter().flatten() {
            if other_ballot == ballot && other_value != value {
                return Some(AcceptorContradiction::TwoValuesInBallot(
                    *ballot,
                    [value.clone(), other_value.clone()],
                ));
            }
        }
    }

    // Once a value is chosen, every higher ballot has it too (P2).
    let (chosen_ballot, chosen_value) = chosen_proposal(acceptors)?.clone();
    let mut proposals = acceptors.iter().flatten();
    let higher = proposals.find(|(ballot, value)| *ballot > chosen_ballot && *value != chosen_value)?;
    Some(AcceptorContradiction::LaterBallotIgnoresChosen([(chosen_ballot, chosen_value), higher.clone()]))
}
