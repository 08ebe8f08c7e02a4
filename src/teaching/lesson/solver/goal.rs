//! The conditions of an exercise, as the goal of a search.
//!
//! An exercise is solved once all its conditions hold. It may also have a condition to `avoid`, which *spoils* the
//! attempt if it holds first.

use super::Exercise;
use super::moves::request_value;
use crate::expr::CompiledExpr;
use crate::model::{Command, Diagnostic, Facts, NodeId, NodeSet};
use crate::search::{ConditionSet, GoalDependencies, SearchGoal};
use crate::teaching::lesson::format::SpannedExpr;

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
    /// The `avoid` condition, if a search stops at it. It cannot if that depends on how a state was reached.
    fn searched_avoid(&self) -> Option<&SpannedExpr> {
        let avoid = self.task().losing_condition.as_ref()?;
        let reads_path = avoid.compiled.names().contains("last_rules");
        if reads_path { None } else { Some(avoid) }
    }

    fn searched_expressions(&self) -> impl Iterator<Item = &CompiledExpr> {
        self.task().win_conditions.iter().chain(self.searched_avoid()).map(|expr| &expr.compiled)
    }

    /// Whether a condition is false and reads nothing but crashed nodes, so that only a restart can change it.
    pub(super) fn needs_restart(&self, facts: &Facts) -> bool {
        let down = facts.down();
        self.task().win_conditions.iter().any(|condition| {
            let is_frozen = condition.compiled.names().iter().all(|name| is_one_of(name, down));
            is_frozen && !condition.is_true(facts)
        })
    }
}

/// Whether a name in an expression is that of one of these nodes.
fn is_one_of(name: &str, nodes: NodeSet) -> bool {
    name.parse::<NodeId>().is_ok_and(|node| nodes.contains(node))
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
        if self.searched_avoid().is_some_and(|avoid| avoid.is_true(&facts)) {
            return Ok(ConditionSet::default().with(SPOILED));
        }
        Ok(ConditionSet::first_n(self.task().is_solved_in(&facts).into()))
    }
}
