//! A bounded search for a linearization of the calls to one key.
//!
//! The search builds the order from the start (Wing and Gong, *Testing and Verifying Concurrent Objects*,
//! 1993): the next call can be any that was made before the first reply that is not yet explained. No
//! state is tried twice (Lowe, *Testing for Linearizability*, 2017). Writes are tried in log order, so there
//! is no backtracking if the log explains every reply.
//!
//! The order built so far is a *prefix*. An answered call is *ready* if it may come next, and the prefix is complete
//! once it includes all answered calls. An unanswered write may be included or left out, because it may never take
//! effect.
//!
//! [`calls`] sorts the calls, [`prefix`] describes the order built so far, and [`pruning`] decides which calls are
//! worth trying next. This file walks through those choices depth-first.
//!
//! Despite the pruning, a search can take exponential time, for example with many lost replies to `x+=1`,
//! `x+=2`, `x+=4` and so on (Gibbons and Korach, *Testing Shared Memories*, 1997), so it has a budget.

mod calls;
mod prefix;
mod pruning;

use self::calls::{CallIndex, Calls, UnansweredSet};
use self::prefix::{Prefix, Visited};
use self::pruning::{Mode, Pruning};
use super::budget::{Budget, Limit};
use super::object::{Call, NEVER_ANSWERED, SequentialSpec};
use std::collections::BTreeSet;

/// The state at the end of a valid linearization.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FinalState<V> {
    pub value: V,
    /// The numbers of the unanswered writes that the linearization includes.
    pub included_writes: BTreeSet<u64>,
}

/// The result of a search that stayed within its budget.
pub(crate) struct Outcome<V> {
    /// Empty if there is no linearization.
    pub final_states: BTreeSet<FinalState<V>>,
    /// The numbers of the calls in the order that [`find_linearization`] found.
    pub order: Vec<u64>,
    /// Some order explains all responses before this time.
    pub explained_until: u64,
}

/// Searches for one linearization that starts in one of the states `from`.
pub(crate) fn find_linearization<O: SequentialSpec>(
    object: &O,
    from: &[FinalState<O::Value>],
    calls: &[Call<O::Effect>],
    budget: &mut Budget<'_>,
) -> Result<Outcome<O::Value>, Limit> {
    run(Mode::FindOne, object, from, calls, budget)
}

/// Returns whether there is no linearization even if unanswered calls may take effect more than once. This search
/// need not remember which of them it has used, so it stays small when many replies are lost.
pub(crate) fn is_refuted<O: SequentialSpec>(
    object: &O,
    from: &[FinalState<O::Value>],
    calls: &[Call<O::Effect>],
    budget: &mut Budget<'_>,
) -> Result<bool, Limit> {
    let outcome = run(Mode::Refute, object, from, calls, budget)?;
    Ok(outcome.final_states.is_empty())
}

/// Returns the final states of all linearizations, omitting writes that could just as well come later.
pub(crate) fn final_states<O: SequentialSpec>(
    object: &O,
    from: &[FinalState<O::Value>],
    calls: &[Call<O::Effect>],
    budget: &mut Budget<'_>,
) -> Result<BTreeSet<FinalState<O::Value>>, Limit> {
    let outcome = run(Mode::Summarize, object, from, calls, budget)?;
    Ok(outcome.final_states)
}

/// Gives each operation of one key's valid order the earliest time at which it can take effect: not before it was
/// invoked, and not before its predecessor. Yields pairs of that time and the operation's number.
pub(crate) fn linearization_points(
    order: &[u64],
    invoked_at: impl Fn(usize) -> u64,
) -> impl Iterator<Item = (u64, usize)> {
    let mut time = 0;
    order.iter().map(move |&number| {
        let number = number as usize;
        time = time.max(invoked_at(number));
        (time, number)
    })
}

/// Searches from each of the start states, the last one first.
fn run<O: SequentialSpec>(
    mode: Mode,
    object: &O,
    from: &[FinalState<O::Value>],
    calls: &[Call<O::Effect>],
    budget: &mut Budget<'_>,
) -> Result<Outcome<O::Value>, Limit> {
    let mut calls = Calls::new(calls);
    // More calls will follow a summary, and they may read any value.
    if mode != Mode::Summarize {
        calls.mark_last_reads();
    }

    let mut search = Search::new(object, &calls, mode);
    for start in from.iter().rev() {
        search.explore(start, budget)?;
        if search.is_finished() {
            return Ok(Outcome { order: search.order, ..search.outcome });
        }
    }
    Ok(search.outcome)
}

/// A prefix on the current path of the depth-first search.
struct Branch<V> {
    prefix: Prefix<V>,
    /// The calls that remain to be tried after it, the most likely one last.
    choices: Vec<CallIndex>,
    /// The number of calls in the prefix.
    length: usize,
    /// The memory of the path up to and including this branch.
    path_bytes: usize,
}

impl<V> Branch<V> {
    /// Estimates the memory of a branch. The path may have twice the capacity that it needs.
    fn bytes(prefix: &Prefix<V>, choices_capacity: usize) -> usize {
        let words = choices_capacity + prefix.ready.capacity() + prefix.included_writes.words().len();
        words * size_of::<u32>() + 2 * size_of::<Branch<V>>()
    }
}

/// The state of one search.
struct Search<'a, O: SequentialSpec> {
    object: &'a O,
    calls: &'a Calls<'a, O>,
    mode: Mode,
    pruning: Pruning<'a, O>,
    /// The answered calls that the current start state includes already.
    included_at_start: Vec<CallIndex>,
    /// The branches that lead to the current prefix.
    path: Vec<Branch<O::Value>>,
    /// The numbers of the calls in the current prefix.
    order: Vec<u64>,
    visited: Visited<O::Value>,
    outcome: Outcome<O::Value>,
}

impl<'a, O: SequentialSpec> Search<'a, O> {
    fn new(object: &'a O, calls: &'a Calls<'a, O>, mode: Mode) -> Search<'a, O> {
        Search {
            object,
            calls,
            mode,
            pruning: Pruning { object, calls, mode },
            included_at_start: Vec::new(),
            path: Vec::new(),
            order: Vec::new(),
            visited: Visited::new(),
            outcome: Outcome { final_states: BTreeSet::new(), order: Vec::new(), explained_until: 0 },
        }
    }

    /// Whether the search needs only one linearization, and has found it.
    fn is_finished(&self) -> bool {
        self.mode != Mode::Summarize && !self.outcome.final_states.is_empty()
    }

    /// Searches depth-first from one start state.
    fn explore(&mut self, start: &FinalState<O::Value>, budget: &mut Budget<'_>) -> Result<(), Limit> {
        let mut current = Some(self.first_prefix(start));
        while let Some(mut prefix) = current {
            self.include_all_forced(&mut prefix, budget)?;
            self.outcome.explained_until =
                self.outcome.explained_until.max(prefix.first_unexplained_response);

            if prefix.is_complete() {
                self.record_final_state(prefix);
            } else {
                self.open_branch(prefix, budget)?;
            }

            if self.is_finished() {
                break;
            }
            current = self.next_prefix();
        }
        Ok(())
    }

    /// Resets the search, and returns the prefix that contains only what the start state includes.
    fn first_prefix(&mut self, start: &FinalState<O::Value>) -> Prefix<O::Value> {
        self.order.clear();
        self.included_at_start.clear();

        // A write that was unanswered when the start state was computed may have been answered since.
        let calls = self.calls;
        for index in calls.answered_from(CallIndex::FIRST) {
            if start.included_writes.contains(&calls[index].call.number) {
                self.included_at_start.push(index);
            }
        }
        let mut included_writes = UnansweredSet::new(calls);
        for index in calls.unanswered() {
            if start.included_writes.contains(&calls[index].call.number) {
                included_writes.insert(index);
            }
        }

        let mut prefix = Prefix {
            ready: Vec::new(),
            frontier: CallIndex::FIRST,
            first_unexplained_response: NEVER_ANSWERED,
            included_writes,
            value: start.value.clone(),
            ends_with_unread_write: false,
        };
        prefix.advance(calls, &self.included_at_start);
        prefix
    }

    /// Includes forced calls until there are no more. Each of them may make further calls ready.
    fn include_all_forced(
        &mut self,
        prefix: &mut Prefix<O::Value>,
        budget: &mut Budget<'_>,
    ) -> Result<(), Limit> {
        loop {
            let old_length = self.order.len();
            self.pruning.include_forced(prefix, &mut self.order, budget)?;
            if self.order.len() == old_length {
                return Ok(());
            }

            prefix.ends_with_unread_write = false;
            prefix.advance(self.calls, &self.included_at_start);
        }
    }

    /// Adds the state after a complete prefix to the outcome.
    fn record_final_state(&mut self, prefix: Prefix<O::Value>) {
        // A summary omits an unobserved write at the end, which could just as well come later.
        if self.mode == Mode::Summarize && prefix.ends_with_unread_write {
            return;
        }

        let included = self.calls.unanswered().filter(|&index| prefix.included_writes.contains(index));
        let included_writes = included.map(|index| self.calls[index].call.number).collect();
        self.outcome.final_states.insert(FinalState { value: prefix.value, included_writes });
    }

    /// Puts an incomplete prefix on the path with its choices, unless it is hopeless or has been tried before.
    fn open_branch(&mut self, prefix: Prefix<O::Value>, budget: &mut Budget<'_>) -> Result<(), Limit> {
        if self.pruning.is_hopeless(&prefix, budget)? {
            return Ok(());
        }
        let is_new = self.visited.insert(&prefix, &self.included_at_start);
        if !is_new {
            return Ok(());
        }

        let choices = self.pruning.next_calls_to_try(&prefix, budget)?;

        let earlier_bytes = self.path.last().map_or(0, |branch| branch.path_bytes);
        let path_bytes = earlier_bytes + Branch::bytes(&prefix, choices.capacity());
        budget.spend_state(path_bytes + self.visited.bytes())?;
        budget.spend_work(prefix.ready.len() + self.calls.unanswered_count())?;

        self.path.push(Branch { prefix, choices, length: self.order.len(), path_bytes });
        Ok(())
    }

    /// Takes the next untried choice on the path, backtracking if necessary.
    fn next_prefix(&mut self) -> Option<Prefix<O::Value>> {
        loop {
            let branch = self.path.last_mut()?;
            let Some(index) = branch.choices.pop() else {
                self.path.pop();
                continue;
            };

            // Skip a call that cannot have had its result here, and an unanswered one that would change nothing.
            let call = self.calls[index].call;
            let Some(value) = self.object.apply(&branch.prefix.value, &call.effect) else { continue };
            let may_be_omitted = !call.is_answered() && self.mode != Mode::Summarize;
            if may_be_omitted && value == branch.prefix.value {
                continue;
            }

            // Go back to the branch. Its last choice can take the prefix instead of copying it.
            self.order.truncate(branch.length);
            let is_last_choice = branch.choices.is_empty();
            let mut prefix = if is_last_choice { self.path.pop()?.prefix } else { branch.prefix.clone() };

            self.include(&mut prefix, index, value);
            return Some(prefix);
        }
    }

    /// Appends a call to a prefix. `value` is the value that the call leaves.
    fn include(&mut self, prefix: &mut Prefix<O::Value>, index: CallIndex, value: O::Value) {
        let call = self.calls[index].call;
        self.order.push(call.number);
        prefix.value = value;
        prefix.ends_with_unread_write = !call.is_answered();

        if call.is_answered() {
            prefix.ready.retain(|&other| other != index);
            prefix.advance(self.calls, &self.included_at_start);
        } else if self.mode != Mode::Refute {
            // This keeps the write from being used again, which only a refutation allows.
            prefix.included_writes.insert(index);
        }
    }
}
