//! What the description knows about each protocol: how much its rules matter, and how to word a particular case.
//!
//! A rule's usual wording has to be true in every case, so it says little. A narrator replaces it with a more specific
//! one where the facts allow that: first from the step alone, then from its context, and finally from the whole phase.
//!
//! [`StepDescription::action_mut`] returns the [`Statement`] that the node has followed a rule, if it has. Its
//! arguments, such as `term` or `ballot`, are the values that the node recorded with the rule. [`Statement::set`] adds
//! an argument. [`Statement::set_outcome`], [`Statement::set_cause`] and [`Statement::set_consequence`] each replace
//! one of its sentences with a more specific entry of the message catalog. Functions that take a [`StepContext`] also
//! look at the other nodes and at the past.

use super::{Statement, StepContext, StepDescription, Weight};
use crate::model::{Datum, Field, Profile, Rule};
use crate::protocol;
use std::ops::RangeInclusive;

mod paxos;
mod raft;
mod replication;
mod two_phase_commit;

#[cfg(feature = "screen")]
pub(crate) use paxos::is_about_late_promise;

/// The weights and the wording functions of one protocol.
pub(super) struct Narrator {
    /// The rules that a learner is least likely to expect, and is therefore first offered a question about. The
    /// rejection of a client's request is not among them.
    surprises: &'static [&'static Rule],
    /// The rules of each weight. A rule that is not listed has [`Weight::Change`], or as one of the `surprises`,
    /// [`Weight::Surprise`].
    weights: &'static [(Weight, &'static [&'static Rule])],
    /// The rules that set a field, for the fields that are set in steps with several rules.
    setters: &'static [(&'static Field, &'static [&'static Rule])],
    /// The argument that says which entry, slot or transaction a statement is about.
    position: Option<&'static str>,
    /// Chooses more specific wordings, as far as the step alone allows.
    pub refine_wording: fn(&mut StepDescription),
    /// Chooses those wordings that depend on the other nodes or on the past.
    pub add_context: fn(&mut StepDescription, &StepContext<'_>),
    /// Removes or corrects the statements of a phase that its later steps have overtaken.
    pub revise_outdated: fn(&mut Vec<Statement>, &StepContext<'_>),
    /// Relates the statements of a phase to each other, before its explanation is picked from them.
    pub relate_statements: fn(&mut Vec<Statement>, &StepContext<'_>),
}

impl Narrator {
    /// For a protocol of another crate, and for steps at no node.
    const PLAIN: Narrator = Narrator {
        surprises: &[],
        weights: &[],
        setters: &[],
        position: None,
        refine_wording: |_| {},
        add_context: |_, _| {},
        revise_outdated: |_, _| {},
        relate_statements: |_, _| {},
    };

    /// The narrator of a protocol.
    pub fn of(profile: &'static Profile) -> &'static Narrator {
        let narrators = [
            (&protocol::raft::PROFILE, &raft::NARRATOR),
            (&protocol::paxos::PROFILE, &paxos::NARRATOR),
            (&protocol::multi_paxos::PROFILE, &paxos::MULTI_NARRATOR),
            (&protocol::two_phase_commit::PROFILE, &two_phase_commit::NARRATOR),
            (&protocol::passive::PROFILE, &replication::PASSIVE_NARRATOR),
            (&protocol::active::PROFILE, &replication::ACTIVE_NARRATOR),
        ];
        let found = narrators.into_iter().find(|(listed, _)| std::ptr::eq(*listed, profile));
        found.map_or(&Narrator::PLAIN, |(_, narrator)| narrator)
    }

    /// Whether a rule is listed as one that sets a field.
    pub fn rule_sets_field(&self, rule: &Rule, field: &Field) -> bool {
        let row = self.setters.iter().find(|(listed, _)| *listed == field);
        row.is_some_and(|(_, rules)| rules.iter().any(|listed| std::ptr::eq(*listed, rule)))
    }

    /// How much it matters that a node has applied a rule.
    pub fn weight(&self, rule: &Rule) -> Weight {
        for (weight, rules) in self.weights {
            if rules.iter().any(|listed| std::ptr::eq(*listed, rule)) {
                return *weight;
            }
        }
        if self.is_surprise(rule) { Weight::Surprise } else { Weight::Change }
    }

    /// The entry, slot or transaction that a statement is about, or the last of them.
    pub fn log_position_of(&self, statement: &Statement) -> Option<u64> {
        match statement.optional(self.position?) {
            Datum::Number(position) => Some(*position),
            _ => None,
        }
    }

    /// All positions that a statement is about. If there are several, its argument `start` has the first.
    pub fn log_positions_of(&self, statement: &Statement) -> RangeInclusive<u64> {
        let last = self.log_position_of(statement).unwrap_or_default();
        if let Datum::Number(first) = statement.optional("start") { *first..=last } else { last..=last }
    }

    pub fn is_surprise(&self, rule: &Rule) -> bool {
        rule.is_among(self.surprises)
    }
}
