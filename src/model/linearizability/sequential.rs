//! Sequential consistency of a small history (Lamport, *How to Make a Multiprocessor Computer That Correctly Executes
//! Multiprocess Programs*, 1979).
//!
//! The order must respect real time only among the operations of each client. Unlike linearizability, this cannot be
//! checked one key at a time. So a depth-first search tries the orders of all operations, and skips any state that it
//! has reached before.

use super::client_order::is_in_client_order;
use super::operation::{Initial, Operation};
use super::store::{Effects, Store, Values};
use crate::model::linearizability::budget::{Budget, Limit};
use crate::model::linearizability::object::SequentialSpec;
use std::collections::BTreeSet;

/// The most operations for which sequential consistency is checked in addition to linearizability.
pub(crate) const MAX_SEQUENTIAL: usize = 16;
/// The most operations for which it can be checked at all.
pub(crate) const MAX_UNTIMED: usize = 64;

/// The result of a search for a valid order: the indexes of the operations, `None` if there is no such order, or the
/// limit at which the search gave up.
pub(crate) type OrderSearch = Result<Option<Vec<usize>>, Limit>;

/// Returns a sequentially consistent order, as indexes into the history, or `None` if there is none. It fails with
/// [`Limit::States`] if the history has more than [`MAX_UNTIMED`] operations.
pub(crate) fn sequential_order(
    history: &[Operation],
    initial: &Initial,
    is_expired: &dyn Fn() -> bool,
) -> OrderSearch {
    if history.len() > MAX_UNTIMED {
        return Err(Limit::States);
    }
    let store = Store::new(history.iter());

    let mut steps = Vec::new();
    for (index, operation) in history.iter().enumerate() {
        let Some(effect) = store.effect(operation, operation.end.is_some()) else { continue };
        let predecessors = OperationSet::of(history, |other| is_in_client_order(history, other, index));
        steps.push(Step { index, effect, predecessors });
    }
    // Answered operations are tried first, in the order of their starts.
    steps.sort_by_key(|step| (history[step.index].end.is_none(), history[step.index].start));

    let answered = OperationSet::of(history, |index| history[index].end.is_some());
    let mut search =
        Search { store: &store, steps: &steps, answered, tried: BTreeSet::new(), order: Vec::new() };
    let mut budget = Budget::new(u32::MAX, is_expired);
    let is_found = search.extend(OperationSet::default(), &store.start(initial), &mut budget)?;
    Ok(if is_found { Some(search.order) } else { None })
}

/// A set of up to [`MAX_UNTIMED`] operations, with one bit for each index.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct OperationSet(u64);

impl OperationSet {
    /// The operations whose indexes pass a test.
    fn of(history: &[Operation], test: impl Fn(usize) -> bool) -> OperationSet {
        (0..history.len()).filter(|index| test(*index)).fold(OperationSet::default(), OperationSet::with)
    }

    fn with(self, index: usize) -> OperationSet {
        OperationSet(self.0 | (1 << index))
    }

    fn contains(self, index: usize) -> bool {
        self.0 & (1 << index) != 0
    }

    fn contains_all(self, other: OperationSet) -> bool {
        other.0 & !self.0 == 0
    }
}

/// An operation, prepared for the search.
struct Step<'a> {
    index: usize,
    effect: Effects<'a>,
    /// The operations that must come before it.
    predecessors: OperationSet,
}

/// A depth-first search through the orders of the operations.
struct Search<'a> {
    store: &'a Store<'a>,
    steps: &'a [Step<'a>],
    /// The operations that an order must contain.
    answered: OperationSet,
    /// The states that were reached: the operations that are done, and the values after them.
    tried: BTreeSet<(OperationSet, Values)>,
    order: Vec<usize>,
}

impl Search<'_> {
    /// Returns whether the order can be completed after the operations `done`, and if so completes it.
    fn extend(
        &mut self,
        done: OperationSet,
        values: &Values,
        budget: &mut Budget<'_>,
    ) -> Result<bool, Limit> {
        if done.contains_all(self.answered) {
            return Ok(true);
        }
        let is_new_state = self.tried.insert((done, values.clone()));
        if !is_new_state {
            return Ok(false);
        }

        // The size of a state counts twice, because the nodes of a B-tree may be only half full.
        let bytes_per_state = 2 * size_of::<(OperationSet, Values)>() + size_of_val(&values[..]);
        budget.spend_state(self.tried.len() * bytes_per_state)?;
        budget.spend_work(self.steps.len())?;

        for step in self.steps {
            if done.contains(step.index) || !done.contains_all(step.predecessors) {
                continue;
            }

            let Some(values) = self.store.apply(values, &step.effect) else { continue };
            self.order.push(step.index);
            if self.extend(done.with(step.index), &values, budget)? {
                return Ok(true);
            }
            self.order.pop();
        }
        Ok(false)
    }
}
