//! The context in which a question is answered.
//!
//! The sibling modules add a method to [`Inquiry`] for each kind of question.
//!
//! A *place* is a piece of state, such as a vote or a link, and steps are numbered from 1.

use super::{CausalHistory, StateLocation};
use crate::model::{Datum, EarlierEvent, Facts, Obstacle, WhyNot};

/// The run, and the visible facts of its current moment.
pub(super) struct Inquiry<'a, 'b> {
    pub(super) past: &'a mut CausalHistory<'b>,
    pub(super) facts: &'a Facts,
}

impl Inquiry<'_, '_> {
    /// The last step that wrote a location. 0 is the start.
    pub(super) fn last_write(&mut self, place: StateLocation) -> u64 {
        self.past.last_writer(place, self.past.next_step()).unwrap_or(0)
    }

    /// The obstacles that a protocol's question lists for these arguments in the current state.
    pub(super) fn obstacles_of(&self, question: &WhyNot, arguments: &[Datum]) -> Vec<Obstacle> {
        (question.obstacles)(self.facts, arguments)
    }

    /// The newest step that matches a description, up to and including the current one.
    pub(super) fn find_step(&mut self, earlier: &EarlierEvent) -> Option<u64> {
        self.past.last_matching_step(earlier, self.past.next_step())
    }
}
