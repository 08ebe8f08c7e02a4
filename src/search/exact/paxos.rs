//! The verdicts of the values in a Paxos cluster, or in each slot of a Multi-Paxos cluster.
//!
//! Most verdicts follow from the [`acceptors`] alone. If a new proposer cannot get a value chosen, a ballot that has
//! already begun still might; [`paxos_run`] finds that out.
//!
//! An [`Instance`] is one agreement on one value. Each of its values is chosen, still possible or impossible, and the
//! [`VerdictReason`] says why. The verdict follows from that reason.

use super::acceptors::{self, LastAccepted, ValueStatus};
use super::paxos_run::{self, Goal, WantedValue};
use super::paxos_state::{Chosen, Instance, command_or_no_op, instances};
use super::{NoExactOutlook, ValueVerdict, VerdictReason};
use crate::model::{Command, Event, Facts, UiText};
use crate::sim::Simulation;

/// For each instance, the verdicts of its values, and then that of any other command.
pub(super) fn verdicts(sim: &dyn Simulation, facts: &Facts) -> Result<Vec<ValueVerdict>, NoExactOutlook> {
    let instances = instances(facts);
    if !facts.safety.violations.is_empty() || instances.iter().any(Instance::ignores_chosen) {
        return Err(NoExactOutlook::State);
    }

    let mut verdicts = Vec::new();
    for instance in &instances {
        for value in &instance.values {
            verdicts.push(instance.verdict(WantedValue::Value(value), sim));
        }
        verdicts.push(instance.verdict(WantedValue::NewCommand, sim));
    }
    Ok(verdicts)
}

/// A run in which a possible value is chosen.
pub(super) fn run_choosing(sim: &dyn Simulation, judged: &ValueVerdict) -> Option<Vec<Event>> {
    if judged.status != ValueStatus::Possible {
        return None;
    }

    let instance = instances(&sim.facts()).into_iter().find(|instance| instance.slot == judged.slot)?;
    let wanted = judged.value.as_ref().map_or(WantedValue::NewCommand, WantedValue::Value);
    instance.run_choosing(wanted, sim)
}

/// A reason why the state of some instance cannot occur.
pub(super) fn contradiction(facts: &Facts) -> Option<UiText> {
    instances(facts).iter().find_map(Instance::contradiction)
}

impl Instance {
    /// Whether a value is chosen in this instance, or can still be.
    pub fn verdict(&self, wanted: WantedValue<'_>, sim: &dyn Simulation) -> ValueVerdict {
        let reason = match &self.chosen {
            Some(chosen) => grounds_after_choice(wanted, chosen),
            None => self.grounds_before_choice(wanted, sim),
        };
        let status = match reason {
            VerdictReason::Accepted(..) | VerdictReason::MarkedChosenAtStart => ValueStatus::Chosen,
            VerdictReason::HighestInMajority(..)
            | VerdictReason::EmptyMajority(_)
            | VerdictReason::BallotInProgress => ValueStatus::Possible,
            VerdictReason::OtherChosen(_) | VerdictReason::EveryMajorityForcesOther => {
                ValueStatus::Impossible
            }
        };
        ValueVerdict { slot: self.slot, value: wanted.value().cloned(), status, reason }
    }

    /// Tries the three ways in which a value can still be chosen.
    fn grounds_before_choice(&self, wanted: WantedValue<'_>, sim: &dyn Simulation) -> VerdictReason {
        // 1. A new proposer hears from a majority whose highest proposal has the value, and must adopt it.
        if let Some(value) = wanted.value()
            && let Some(highest) = acceptors::ballot_forcing_adoption(&self.acceptors, value)
        {
            let majority = self.acceptors_where(|accepted| acceptors::is_at_most(accepted, highest));
            return VerdictReason::HighestInMajority(highest, majority);
        }

        // 2. A new proposer hears from a majority that reports nothing, and is free to propose the value.
        let empty =
            if wanted.is_no_op() { self.acceptors_where(Option::is_none) } else { self.empty_acceptors };
        if empty.len() >= sim.config().quorum() {
            return VerdictReason::EmptyMajority(empty);
        }

        // 3. A ballot that has already begun gets the value accepted.
        if self.run_choosing(wanted, sim).is_some() {
            return VerdictReason::BallotInProgress;
        }
        // A leader that may propose any command here would propose a no-op instead if it learned of a later slot.
        if wanted.is_no_op() && self.run_choosing(WantedValue::NewCommand, sim).is_some() {
            return VerdictReason::BallotInProgress;
        }

        VerdictReason::EveryMajorityForcesOther
    }

    fn run_choosing(&self, wanted: WantedValue<'_>, sim: &dyn Simulation) -> Option<Vec<Event>> {
        paxos_run::choose(sim, &Goal { slot: self.slot, wanted, known_values: &self.values })
    }

    /// Whether an acceptor holds another value with a higher ballot than the chosen one, which violates P2.
    fn ignores_chosen(&self) -> bool {
        let Some(chosen) = &self.chosen else { return false };
        let mut proposals = self.acceptors.iter().flatten();
        proposals.any(|(ballot, value)| *ballot > chosen.ballot && *value != chosen.value)
    }

    /// A reason why this instance cannot occur.
    fn contradiction(&self) -> Option<UiText> {
        if let Some(contradiction) = acceptors::contradiction(&self.accepted_commands()) {
            return Some(self.with_slot(contradiction.text()));
        }

        // The initial state may mark a value as chosen that cannot have been.
        let chosen = self.chosen.as_ref()?;
        if self.possibly_chosen() == Some(&chosen.value) {
            return None;
        }
        let text = UiText::plain("given.not-chosen").with("slot", self.slot);
        Some(text.with("value", command_or_no_op(&chosen.value)))
    }

    /// The acceptors' proposals, with their values as they are displayed.
    fn accepted_commands(&self) -> Vec<LastAccepted<Command>> {
        let mut proposals = Vec::new();
        for accepted in &self.acceptors {
            proposals.push(accepted.as_ref().map(|(ballot, value)| (*ballot, command_or_no_op(value))));
        }
        proposals
    }

    /// In Multi-Paxos, switches to the variant of a sentence that names the slot.
    fn with_slot(&self, text: UiText) -> UiText {
        let Some(slot) = self.slot else { return text };
        UiText::new(format!("{}-in-slot", text.key), text.arguments).with("slot", slot)
    }
}

/// The reason for a verdict in an instance that has a chosen value.
fn grounds_after_choice(wanted: WantedValue<'_>, chosen: &Chosen) -> VerdictReason {
    if wanted.value() != Some(&chosen.value) {
        VerdictReason::OtherChosen(chosen.value.clone())
    } else if chosen.acceptors.is_empty() {
        VerdictReason::MarkedChosenAtStart
    } else {
        VerdictReason::Accepted(chosen.ballot, chosen.acceptors)
    }
}
