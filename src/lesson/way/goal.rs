//! The conditions of an exercise, as the goal of a search.
//!
//! An exercise is solved once all its conditions hold. It may also have a condition to `avoid`, which *spoils* the
//! attempt if it holds first.

use super::Exercise;
use crate::expr::CompiledExpr;
use crate::lesson::format::SpannedExpr;
use crate::model::{Diagnostic, Facts, NodeId, NodeSet};
use crate::search::{Reads, SearchGoal, Targets};

impl Exercise {
    /// The conditions that must all hold.
    fn conditions(&self) -> impl Iterator<Item = &CompiledExpr> {
        self.task().expect.iter().map(SpannedExpr::compiled)
    }

    /// Whether the state fails the attempt for good.
    pub(super) fn is_spoiled(&self, facts: &Facts) -> bool {
        self.lesson.avoid(self.task_index).is_some_and(|avoid| holds(avoid.compiled(), facts))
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
    condition.holds(facts).unwrap_or(false)
}

/// The search ignores the `avoid` condition. It can then only find more runs, so a proof that there is none still
/// holds. A run that it finds is played afterward, which checks `avoid`.
impl SearchGoal for Exercise {
    fn reads(&self) -> Reads {
        let mut combined = Reads::default();
        for reads in self.conditions().map(SearchGoal::reads) {
            combined.nodes |= reads.nodes;
            combined.messages |= reads.messages;
            combined.rules |= reads.rules;
            combined.last_rules |= reads.last_rules;
            combined.counts |= reads.counts;
        }
        combined
    }

    fn reads_clients(&self) -> bool {
        self.conditions().any(SearchGoal::reads_clients)
    }

    /// All conditions together are a single target.
    fn count(&self) -> usize {
        1
    }

    fn met(&self, facts: Facts) -> Result<Targets, Diagnostic> {
        Ok(Targets::first(self.is_met(&facts).into()))
    }
}
