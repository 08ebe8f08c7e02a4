//! Chooses the state in which a run starts, after each `given` or `plant` command.
//!
//! `given` fills in what the user has left out: the values of entries, and the terms and votes of the last election.
//! There are two ways to do that for several commands:
//!
//! - In the *cumulative* state, what was filled in for one command binds the next. Scripts rely on this state.
//! - The *fresh* state is filled in from all that was typed, as if it were one command. An entry without a value takes
//!   the one that was typed for the same index and term.
//!
//! A run starts from the cumulative state, unless that is refuted and the fresh one is not. In a stored script, it
//! always does, so that the script replays as it ran.

use super::refutation::{is_leader, is_refuted, is_term, nodes_with};
use super::run_to_logs;
use crate::catalog::Setup;
use crate::model::{Diagnostic, NodeId};
use crate::protocol::Given;
use crate::protocol::plant::GivenSources;
use crate::sim::script::{InitialFields, as_typed, fill_values, without_typed_log};

impl Setup {
    /// The setup after a `given` command, whose nodes must be in the cluster.
    pub(in crate::session) fn after_given(
        &self,
        given: &Given,
        is_stored: bool,
    ) -> Result<Setup, Diagnostic> {
        let GivenSources { mut typed, cumulative, .. } = self.sources();
        replace_nodes(&mut typed, given, as_typed);

        let cumulative = self.with_plants(cumulative).extended_by(given);
        cumulative.start()?;

        let replacement = if is_stored { None } else { cumulative.replacement(&typed) };
        let chosen = replacement.unwrap_or_else(|| cumulative.clone());
        Ok(chosen.with_sources(typed, cumulative.plants))
    }

    /// The fresh state, if this cumulative one is refuted and that is not.
    fn replacement(&self, typed: &Given) -> Option<Setup> {
        let fresh = self.filled_from(typed);
        let with_deposed_leader = self.with_deposed_leader(typed);

        // The check can take seconds, so it is made only if there is a choice.
        let has_choice = !fresh.has_plants_of(self) || with_deposed_leader.is_some();
        if !has_choice || !is_refuted(self) {
            return None;
        }

        if !is_refuted(&fresh) {
            return Some(fresh);
        }
        with_deposed_leader.filter(|setup| !is_refuted(setup) && run_to_logs(setup).is_some())
    }

    /// A fresh state in which a later election may have deposed a typed leader, as one can in the cumulative state if
    /// the leader comes last. `None` unless the leader was typed with its term and cannot have won the last election.
    fn with_deposed_leader(&self, typed: &Given) -> Option<Setup> {
        let leaders = nodes_with(typed, is_leader);
        let has_terms = leaders.without(nodes_with(typed, is_term)).is_empty();
        let mut setup = self.with_plants(fill_values(typed));
        if leaders.is_empty() || !has_terms || setup.clone().complete().is_ok() {
            return None;
        }

        // The election is filled in as if there were no roles.
        let mut without_roles = setup.clone();
        for (_, fields) in &mut without_roles.plants {
            fields.retain(|(field, ..)| field != "role");
        }
        without_roles.complete().ok()?;
        for (node, mut fields) in without_roles.plants {
            fields.retain(|(.., column)| *column == 0);
            if !fields.is_empty() {
                setup.plants.push((node, fields));
            }
        }
        Some(setup)
    }

    /// The setup after a `plant` command. That fills in nothing, so it can end a fresh state, but never begins one.
    pub(in crate::session) fn after_plant(&self, node: NodeId, fields: InitialFields) -> Setup {
        let mut chosen = self.clone();
        let Some(GivenSources { mut typed, mut cumulative, .. }) = self.valid_sources().cloned() else {
            chosen.plants.push((node, fields));
            return chosen;
        };
        for plants in [&mut chosen.plants, &mut typed, &mut cumulative] {
            plants.push((node, fields.clone()));
        }

        let cumulative = self.with_plants(cumulative);
        if cumulative.plants != chosen.plants && (chosen.start().is_err() || !is_refuted(&cumulative)) {
            chosen = cumulative.clone();
        }
        chosen.with_sources(typed, cumulative.plants)
    }

    /// The cumulative state that a `given` command makes of this one.
    pub(super) fn extended_by(mut self, given: &Given) -> Setup {
        replace_nodes(&mut self.plants, given, without_typed_log);

        // If the disks contradict each other, the state still runs, and `Session::contradiction` reports that.
        let _ = self.complete();
        self
    }

    /// The fields that the user has typed. An entry of a log has a value only if it was typed with one.
    pub(super) fn typed(&self) -> Given {
        self.sources().typed
    }

    /// The fresh state, if `given` has made this one and would fill it in differently now.
    pub(super) fn refilled(&self) -> Option<Setup> {
        let fresh = self.filled_from(&self.valid_sources()?.typed);
        (!fresh.has_plants_of(self)).then_some(fresh)
    }

    /// The same cluster in the fresh state for these typed fields.
    pub(super) fn filled_from(&self, typed: &Given) -> Setup {
        self.with_plants(Vec::new()).extended_by(&fill_values(typed))
    }

    pub(super) fn with_plants(&self, plants: Given) -> Setup {
        let mut setup = self.clone();
        setup.plants = plants;
        setup
    }

    /// Whether the nodes get the same fields in the same way, wherever those were typed.
    pub(super) fn has_plants_of(&self, other: &Setup) -> bool {
        comparable(&self.plants) == comparable(&other.plants)
    }

    fn with_sources(mut self, typed: Given, cumulative: Given) -> Setup {
        self.given_sources = Some(GivenSources { typed, cumulative, result: self.plants.clone() }.into());
        self
    }

    /// Anybody may replace the plants, and the sources then no longer apply.
    fn valid_sources(&self) -> Option<&GivenSources> {
        self.given_sources.as_deref().filter(|sources| sources.result == self.plants)
    }

    /// Plants that no `given` has made count as typed.
    fn sources(&self) -> GivenSources {
        self.valid_sources().cloned().unwrap_or_else(|| GivenSources {
            typed: self.plants.clone(),
            cumulative: self.plants.clone(),
            result: self.plants.clone(),
        })
    }
}

/// Replaces all that the plants say about the nodes of a `given` command, whose fields are converted.
fn replace_nodes(plants: &mut Given, given: &Given, convert: fn(&InitialFields) -> InitialFields) {
    plants.retain(|(planted, _)| given.iter().all(|(node, _)| node != planted));
    plants.extend(given.iter().map(|(node, fields)| (*node, convert(fields))));
}

/// The plants in the order of their nodes, without columns and without those that set nothing.
fn comparable(plants: &Given) -> Vec<(NodeId, Vec<[&str; 2]>)> {
    let mut comparable = Vec::new();
    for (node, fields) in plants.iter().filter(|(_, fields)| !fields.is_empty()) {
        let pairs = fields.iter().map(|(field, value, _)| [field.as_str(), value.as_str()]);
        comparable.push((*node, pairs.collect()));
    }
    comparable.sort_by_key(|(node, _)| *node);
    comparable
}
