//! Conditions on a stretch of a run, which the goals of a mission use.
//!
//! `before.FACT` is a fact of the state in which the stretch began, and `ever(CONDITION)` is whether the condition has
//! held in that state or a later one. Each state is observed once, so a long stretch costs no more for each step.

use super::CompiledExpr;
use super::evaluate::Evaluation;
use crate::model::Facts;
use std::sync::Arc;

/// What one expression remembers of a stretch of a run.
#[derive(Clone, Debug)]
pub(crate) struct ExprMemory {
    /// The state in which the stretch began.
    pub(super) before: Arc<Facts>,
    /// For each `ever`, the step at which its condition first held.
    first_held: Vec<Option<u64>>,
}

impl ExprMemory {
    pub fn begin(expression: &CompiledExpr, before: &Arc<Facts>) -> ExprMemory {
        ExprMemory { before: before.clone(), first_held: vec![None; expression.watched.len()] }
    }

    /// Takes note of the next state of the stretch.
    pub fn observe(&mut self, expression: &CompiledExpr, facts: &Facts) {
        // An inner `ever` comes first in the list, so an outer one sees its new value.
        for (index, condition) in expression.watched.iter().enumerate() {
            if self.first_held[index].is_none() && Evaluation::with_past(facts, self).holds(condition) {
                self.first_held[index] = Some(facts.step);
            }
        }
    }

    /// Forgets the states after a step.
    pub fn go_back(&mut self, step: u64) {
        for first in &mut self.first_held {
            first.take_if(|first| *first > step);
        }
    }

    /// Whether the expression holds in one of the observed states. False if it cannot be evaluated there.
    pub fn holds(&self, expression: &CompiledExpr, facts: &Facts) -> bool {
        Evaluation::with_past(facts, self).holds(&expression.root)
    }

    /// Whether the condition of the `ever` with this index had held by a step.
    pub(super) fn has_held(&self, index: usize, step: u64) -> bool {
        self.first_held[index].is_some_and(|first| first <= step)
    }
}
