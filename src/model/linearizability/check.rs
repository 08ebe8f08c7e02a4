//! Judges a complete history: finds a valid order, or the shortest prefix that has none.
//!
//! A history is linearizable exactly if the history of each key is (Herlihy and Wing, *Linearizability*, 1990, §3.1),
//! so keys are searched one at a time. All keys are searched together if there are transactions, or if the orders of
//! the keys cannot be [merged](super::client_order::merge).
//!
//! A *prefix* is the history as it looked at one of its replies: it has the operations that had started by then, and
//! those with later replies are unanswered. A prefix is identified by its number of replies.
//!
//! A *valid order* is a sequence of the operations that respects real time, and in which every result is right. A
//! *part* is a set of operations that are searched together. A search that fails is *stuck* at the time of the first
//! reply that it cannot explain, which tells where to look for the shortest failing prefix.

use super::client_order::{Point, merge, touching_clients};
use super::operation::{Action, Initial, Operation};
use super::register::Register;
use super::store::Store;
use crate::model::linearizability::budget::{Budget, Limit};
use crate::model::linearizability::object::{Call, NEVER_ANSWERED, SequentialSpec};
use crate::model::linearizability::search::{
    FinalState, find_linearization, is_refuted, linearization_points,
};
use std::collections::{BTreeMap, BTreeSet};

/// The states that each key may try per round, beyond one for each operation. The short rounds keep a hard key from
/// hiding a plain violation in another.
const ROUNDS: [u32; 3] = [SHORT_SEARCH, LONG_SEARCH, UNLIMITED];
const SHORT_SEARCH: u32 = 20_000;
const LONG_SEARCH: u32 = 400_000;
const UNLIMITED: u32 = u32::MAX;
/// Where a search counts as stuck if it only knows that there is no valid order.
const START_OF_TIME: u64 = 0;

/// The result of checking a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// A valid order, as indexes into the history. It omits the unanswered operations that need not take effect.
    Linearizable(Vec<usize>),
    NotLinearizable(FailingPrefix),
    Undecided(Limit),
}

/// A prefix of one key's history, or of the whole history, that has no valid order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FailingPrefix {
    /// The operations that have started, by start time. Those that have not finished yet have no end.
    pub operations: Vec<Operation>,
    /// The index in `operations` of the one whose reply ends the prefix.
    pub last: usize,
    /// False if a limit was reached before all shorter prefixes of this key were found linearizable.
    pub is_shortest: bool,
    /// False if the operations are only those of one key.
    pub has_all_keys: bool,
}

impl FailingPrefix {
    /// The operation whose reply no order explains.
    pub(crate) fn blamed(&self) -> &Operation {
        &self.operations[self.last]
    }
}

/// The reply to an operation. Simultaneous replies are ordered by the indexes of their operations.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Reply {
    time: u64,
    operation: usize,
}

/// Judges a history. The search gives up soon after `is_expired` returns true.
pub(crate) fn check(history: &[Operation], initial: &Initial, is_expired: &dyn Fn() -> bool) -> Verdict {
    // Each search sets its own limit of states.
    let states = 0;
    check_within(history, initial, &mut Budget::new(states, is_expired))
}

/// Like [`check`], but with a given budget.
pub(crate) fn check_within(history: &[Operation], initial: &Initial, budget: &mut Budget<'_>) -> Verdict {
    let input = Input { history, initial, clients: touching_clients(history) };
    let has_transactions = history.iter().any(|operation| matches!(operation.action, Action::Transaction(_)));
    if !has_transactions && let Some(verdict) = check_each_key(&input, budget) {
        return verdict;
    }

    let whole = Part::new(&input, None, (0..history.len()).collect());
    let reply_count = whole.replies.len();
    match whole.search(reply_count, UNLIMITED, budget) {
        Ok(Found::Order(order)) => {
            Verdict::Linearizable(order.into_iter().map(|index| index as usize).collect())
        }
        Ok(Found::Stuck { explained_until: time }) => {
            let failure = whole.shorten(reply_count, time, UNLIMITED, budget);
            Verdict::NotLinearizable(failure.into_prefix())
        }
        Err(limit) => Verdict::Undecided(limit),
    }
}

/// Judges each key by itself. Returns `None` if every key has a valid order, but these orders do not fit together.
fn check_each_key(input: &Input<'_>, budget: &mut Budget<'_>) -> Option<Verdict> {
    let history = input.history;
    let mut undecided = split_by_key(input);
    // The instants at which the operations take effect, for the keys that have a valid order.
    let mut points = Vec::new();
    let mut reached_limit = None;

    for max_states in ROUNDS {
        let mut this_round = std::mem::take(&mut undecided).into_iter();
        while let Some(part) = this_round.next() {
            let reply_count = part.replies.len();
            match part.search(reply_count, max_states, budget) {
                Ok(Found::Order(order)) => {
                    let new_points = linearization_points(&order, |index| history[index].start);
                    points.extend(new_points.map(|(time, operation)| Point { time, operation }));
                }
                Ok(Found::Stuck { explained_until: time }) => {
                    let failure = part.shorten(reply_count, time, UNLIMITED, budget);
                    let other_parts = undecided.into_iter().chain(this_round);
                    let failure = earliest_failure(failure, other_parts, budget);
                    return Some(Verdict::NotLinearizable(failure.into_prefix()));
                }
                Err(Limit::States) if max_states < UNLIMITED => undecided.push(part),
                Err(Limit::Time) => return Some(Verdict::Undecided(Limit::Time)),
                // This key stays undecided, but another one may still show a violation.
                Err(limit) => reached_limit = Some(limit),
            }
        }
    }

    match reached_limit {
        Some(limit) => Some(Verdict::Undecided(limit)),
        None => merge(history, &input.clients, points).map(Verdict::Linearizable),
    }
}

/// One part for each key.
fn split_by_key<'a>(input: &'a Input<'a>) -> Vec<Part<'a>> {
    let mut members_by_key: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, operation) in input.history.iter().enumerate() {
        members_by_key.entry(&operation.key).or_default().push(index);
    }
    members_by_key.into_iter().map(|(key, members)| Part::new(input, Some(key), members)).collect()
}

/// Returns the failure that ends first, among a known one and those that a short search finds in the other parts.
fn earliest_failure<'a>(
    mut earliest: Failure<'a>,
    other_parts: impl Iterator<Item = Part<'a>>,
    budget: &mut Budget<'_>,
) -> Failure<'a> {
    for part in other_parts {
        let deadline = earliest.last_reply();
        let reply_count = part.replies.partition_point(|reply| *reply < deadline);
        match part.search(reply_count, SHORT_SEARCH, budget) {
            Ok(Found::Stuck { explained_until: time }) => {
                let failure = part.shorten(reply_count, time, LONG_SEARCH, budget);
                if failure.is_shortest {
                    earliest = failure;
                }
            }
            Err(Limit::Time) => break,
            Ok(Found::Order(_)) | Err(_) => {}
        }
    }
    earliest
}

/// What all parts of one check share.
struct Input<'a> {
    history: &'a [Operation],
    initial: &'a Initial,
    /// The [`Call::client`] of each operation.
    clients: Vec<Option<u32>>,
}

/// The result of a search.
enum Found {
    /// A valid order, as indexes into the history.
    Order(Vec<u64>),
    /// There is no valid order, but some order explains all replies before this time.
    Stuck { explained_until: u64 },
}

/// A part of the history has no valid order up to its first `reply_count` replies.
struct Failure<'a> {
    part: Part<'a>,
    reply_count: usize,
    is_shortest: bool,
}

impl Failure<'_> {
    fn last_reply(&self) -> Reply {
        self.part.replies[self.reply_count - 1]
    }

    fn into_prefix(self) -> FailingPrefix {
        let last_reply = self.last_reply();
        let Failure { part, reply_count, is_shortest } = self;
        let history = part.input.history;

        let mut members: Vec<Member> = part.prefix(reply_count).collect();
        members.sort_by_key(|member| history[member.index].start);
        let last = members.iter().position(|member| member.index == last_reply.operation).unwrap_or_default();

        let operations =
            members.into_iter().map(|Member { index, end }| Operation { end, ..history[index].clone() });
        FailingPrefix {
            operations: operations.collect(),
            last,
            is_shortest,
            has_all_keys: part.key.is_none(),
        }
    }
}

/// An operation in a prefix.
struct Member {
    /// Its index in the history.
    index: usize,
    /// `None` if its reply is not in the prefix.
    end: Option<u64>,
}

/// The operations that are searched together.
struct Part<'a> {
    input: &'a Input<'a>,
    /// `None` for all keys.
    key: Option<&'a str>,
    /// The indexes of the operations in the history.
    members: Vec<usize>,
    /// Sorted.
    replies: Vec<Reply>,
}

impl<'a> Part<'a> {
    fn new(input: &'a Input<'a>, key: Option<&'a str>, members: Vec<usize>) -> Part<'a> {
        let mut replies: Vec<Reply> = members
            .iter()
            .filter_map(|index| Some(Reply { time: input.history[*index].end?, operation: *index }))
            .collect();
        replies.sort_unstable();
        Part { input, key, members, replies }
    }

    /// The operations of the prefix with this many replies.
    fn prefix(&self, reply_count: usize) -> impl Iterator<Item = Member> + Clone {
        let last_reply = self.replies[..reply_count].last().copied();
        self.members.iter().filter_map(move |&index| {
            let last_reply = last_reply?;
            let operation = &self.input.history[index];
            if operation.start > last_reply.time {
                return None;
            }
            let end = operation.end.filter(|&time| Reply { time, operation: index } <= last_reply);
            Some(Member { index, end })
        })
    }

    /// Searches for a valid order of the prefix with `reply_count` replies.
    fn search(&self, reply_count: usize, max_states: u32, budget: &mut Budget<'_>) -> Result<Found, Limit> {
        budget.spend_work(self.members.len())?;
        match self.key {
            Some(key) => self.search_one_key(key, reply_count, max_states, budget),
            None => self.search_all_keys(reply_count, max_states, budget),
        }
    }

    fn search_one_key(
        &self,
        key: &str,
        reply_count: usize,
        max_states: u32,
        budget: &mut Budget<'_>,
    ) -> Result<Found, Limit> {
        let register =
            Register::new(self.prefix(reply_count).map(|member| &self.input.history[member.index]));
        let calls =
            self.calls(reply_count, |operation, is_answered| register.effect(&operation.action, is_answered));
        let start = register.value(self.input.initial.of(key));
        find_order(&register, start, &calls, max_states, budget)
    }

    fn search_all_keys(
        &self,
        reply_count: usize,
        max_states: u32,
        budget: &mut Budget<'_>,
    ) -> Result<Found, Limit> {
        let store = Store::new(self.prefix(reply_count).map(|member| &self.input.history[member.index]));
        let calls = self.calls(reply_count, |operation, is_answered| store.effect(operation, is_answered));

        // A state with all keys is larger than the search assumes, so it gets less memory.
        let max_bytes = budget.max_bytes;
        budget.max_bytes /= store.size_factor();
        let found = find_order(&store, store.start(self.input.initial), &calls, max_states, budget);
        budget.max_bytes = max_bytes;
        found
    }

    /// The prefix with `reply_count` replies as calls for the search. `effect_of` is also told whether an operation is
    /// answered.
    fn calls<E>(
        &self,
        reply_count: usize,
        effect_of: impl Fn(&'a Operation, bool) -> Option<E>,
    ) -> Vec<Call<E>> {
        let mut calls = Vec::new();
        for Member { index, end } in self.prefix(reply_count) {
            let operation = &self.input.history[index];
            let Some(effect) = effect_of(operation, end.is_some()) else { continue };
            calls.push(Call {
                number: index as u64,
                invoked_at: operation.start,
                responded_at: end.unwrap_or(NEVER_ANSWERED),
                effect,
                // Only a simulated run knows where in the log an operation was committed.
                log_index: 0,
                client: self.input.clients[index],
            });
        }
        calls
    }

    fn replies_before(&self, time: u64) -> usize {
        self.replies.partition_point(|reply| reply.time < time)
    }

    /// Shortens the failing prefix with `reply_count` replies. Every extension of a failing prefix fails, so this is a
    /// binary search. It starts with small steps from where the failed search got stuck, because the answer is usually
    /// near.
    fn shorten(
        self,
        reply_count: usize,
        stuck_at: u64,
        max_states: u32,
        budget: &mut Budget<'_>,
    ) -> Failure<'a> {
        // The prefix with `passing_count` replies has a valid order, and the one with `failing_count` replies has none.
        let mut passing_count = self.replies_before(stuck_at);
        let mut failing_count = reply_count;
        let mut step = 1;
        while passing_count + 1 < failing_count {
            let middle = (passing_count + step).min(passing_count.midpoint(failing_count));
            match self.search(middle, max_states, budget) {
                Ok(Found::Stuck { explained_until: time }) => {
                    passing_count = passing_count.max(self.replies_before(time));
                    failing_count = middle;
                }
                Ok(Found::Order(_)) => {
                    passing_count = middle;
                    step = failing_count.min(2 * step);
                }
                Err(_) => return Failure { part: self, reply_count: failing_count, is_shortest: false },
            }
        }
        Failure { part: self, reply_count: failing_count, is_shortest: true }
    }
}

/// Searches for a valid order of some calls. It may try `max_states` states, and one more for each call.
fn find_order<O: SequentialSpec>(
    object: &O,
    start: O::Value,
    calls: &[Call<O::Effect>],
    max_states: u32,
    budget: &mut Budget<'_>,
) -> Result<Found, Limit> {
    let start_states = [FinalState { value: start, included_writes: BTreeSet::new() }];
    let call_count = calls.len() as u32;

    // Keeping track of unanswered operations is what makes a search large, and a violation often does not depend on
    // that. So before a long search, a cheaper one tries to refute the history without it.
    if max_states > SHORT_SEARCH && calls.iter().any(|call| call.responded_at == NEVER_ANSWERED) {
        budget.states = LONG_SEARCH.saturating_add(call_count);
        if is_refuted(object, &start_states, calls, budget) == Ok(true) {
            return Ok(Found::Stuck { explained_until: START_OF_TIME });
        }
    }

    budget.states = max_states.saturating_add(call_count);
    let outcome = find_linearization(object, &start_states, calls, budget)?;
    if outcome.final_states.is_empty() {
        return Ok(Found::Stuck { explained_until: outcome.explained_until });
    }
    Ok(Found::Order(outcome.order))
}
