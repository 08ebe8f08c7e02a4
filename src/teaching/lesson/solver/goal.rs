//! The conditions of an exercise, as the goal of a search.
//!
//! An exercise is solved once all its conditions hold. It may also have a condition to `avoid`, which *spoils* the
//! attempt if it holds first.

use super::Exercise;
use super::moves::request_value;
use crate::expr::CompiledExpr;
use crate::model::{Command, Diagnostic, Facts, NodeId, NodeSet};
use crate::search::{ConditionSet, GoalDependencies, SearchGoal};

/// The indexes of what a search can find in a state.
pub(super) const SOLVED: usize = 0;
const SPOILED: usize = 1;
/// The facts besides single nodes that a search knows without checking the guarantees.
const PLAIN_FACTS: [&str; 11] = [
    "nodes",
    "leaders",
    "primaries",
    "in_doubt",
    "down",
    "cuts",
    "messages",
    "clients",
    "rules",
    "broken",
    "time",
];

impl Exercise {
    /// The conditions that must all hold.
    fn conditions(&self) -> impl Iterator<Item = &CompiledExpr> {
        self.task().win_conditions.iter().map(|condition| &condition.compiled)
    }

    /// The `avoid` condition, if a search stops at it. It cannot if that depends on how a state was reached.
    fn searched_avoid(&self) -> Option<&CompiledExpr> {
        let avoid = &self.task().losing_condition.as_ref()?.compiled;
        let reads_path = avoid.names().contains("last_rules");
        if reads_path { None } else { Some(avoid) }
    }

    fn searched_expressions(&self) -> impl Iterator<Item = &CompiledExpr> {
        self.conditions().chain(self.searched_avoid())
    }

    /// Whether the state fails the attempt for good.
    pub(super) fn is_spoiled(&self, facts: &Facts) -> bool {
        self.task().losing_condition.as_ref().is_some_and(|avoid| holds(&avoid.compiled, facts))
    }

    pub(super) fn is_met(&self, facts: &Facts) -> bool {
        self.conditions().all(|condition| holds(condition, facts))
    }

    /// Whether a condition is false and reads nothing but crashed nodes, so that only a restart can change it.
    pub(super) fn needs_restart(&self, facts: &Facts) -> bool {
        let down = facts.down();
        self.conditions().any(|condition| {
            let is_frozen = condition.names().iter().all(|name| is_one_of(name, down));
            is_frozen && !holds(condition, facts)
        })
    }
}

/// Whether a name in an expression is that of one of these nodes.
fn is_one_of(name: &str, nodes: NodeSet) -> bool {
    name.parse::<NodeId>().is_ok_and(|node| nodes.contains(node))
}

/// As for the learner's own moves, a condition that cannot be evaluated is false.
fn holds(condition: &CompiledExpr, facts: &Facts) -> bool {
    condition.is_true(facts)
}

impl SearchGoal for Exercise {
    fn dependencies(&self) -> GoalDependencies {
        let mut combined = GoalDependencies::default();
        for reads in self.searched_expressions().map(SearchGoal::dependencies) {
            combined.nodes |= reads.nodes;
            combined.messages |= reads.messages;
            combined.applied_rules |= reads.applied_rules;
            combined.last_rules |= reads.last_rules;
            combined.step_and_message_counts |= reads.step_and_message_counts;
        }
        combined
    }

    fn reads_clients(&self) -> bool {
        self.searched_expressions().any(SearchGoal::reads_clients)
    }

    fn reads_guarantees(&self) -> bool {
        let mut names = self.searched_expressions().flat_map(CompiledExpr::names);
        names.any(|name| name.parse::<NodeId>().is_err() && !PLAIN_FACTS.contains(&name.as_str()))
    }

    fn fixed_command_for(&self, node: NodeId) -> Option<Command> {
        Some(request_value(&self.lesson, self.task(), node))
    }

    fn pruning_index(&self) -> Option<usize> {
        Some(SPOILED)
    }

    /// All conditions together are a single target.
    fn condition_count(&self) -> usize {
        1
    }

    fn met_conditions(&self, facts: Facts) -> Result<ConditionSet, Diagnostic> {
        if self.searched_avoid().is_some_and(|avoid| holds(avoid, &facts)) {
            return Ok(ConditionSet::default().with(SPOILED));
        }
        Ok(ConditionSet::first_n(self.is_met(&facts).into()))
    }
}
