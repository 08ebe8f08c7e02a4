//! Checks each reply as it is given: is the history still linearizable?

use super::budget::Budget;
use super::object::{NEVER, PENDING};
use super::search::{self, linearization_points};
use super::store_key::{FinalState, KeyAccess, KeyRequest, StoreKey, final_states, find};
use super::{KeyHistory, SUMMARY_INTERVAL};
use crate::model::clients::{Clients, Contradiction, Request};
use crate::model::store::Mutation;
use crate::model::{Command, Store, StoreValue};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A summary with more final states than this is not worth keeping.
const MAX_SUMMARY_STATES: usize = 64;

impl Clients {
    /// Checks the chosen value that a client received. `was_requested` is whether any client proposed it.
    pub(crate) fn check_chosen_value(&mut self, number: u64, chosen: &Command, was_requested: bool) {
        let first = *self.first.get_or_insert(number);
        let differs = self.get(first).and_then(Request::chosen).is_some_and(|value| value != *chosen);
        if !was_requested {
            self.contradict(Contradiction::Unasked(number));
        } else if differs {
            self.contradict(Contradiction::TwoValues(first, number));
        }
    }

    /// Appends an acknowledged write to the known order, unless an earlier read has already observed it.
    pub(crate) fn record_write(&mut self, number: u64, command: &str) {
        let Some((key, mutation)) = Mutation::read(command) else { return };
        let end = &mut Arc::make_mut(&mut self.key_histories).entry(key.into()).or_default().end;
        if !end.included_writes.remove(&number) {
            end.value = end.value.after(&mutation);
        }
    }

    pub(crate) fn check_read(&mut self, number: u64, value: &Option<StoreValue>) {
        let Some(key) = self.get(number).map(|request| request.command.clone()) else { return };
        let mut history = self.key_histories.get(&key).cloned().unwrap_or_default();
        match history.end.value.after_read(value) {
            _ if history.budget == 0 => self.mark_inconclusive(number),
            Some(values) => history.end.value = values,
            None => {
                match find(&history.from, &self.requests_for_key(&key, &history), &mut history.budget) {
                    Ok(Some(end)) => history.end = end,
                    Ok(None) => self.report_violation(number, value),
                    Err(_) => self.mark_inconclusive(number),
                }
                self.summarize(&key, &mut history);
            }
        }
        Arc::make_mut(&mut self.key_histories).insert(key, history);
    }

    /// The numbers of the requests in a valid order, if the history is known to have one.
    pub(crate) fn valid_order(&self) -> Option<Vec<usize>> {
        self.linearizable().filter(|is_linearizable| *is_linearizable)?;
        let keys: BTreeSet<&str> = self.newest().map(|(_, request)| key(request)).collect();
        let (start, mut points) = (KeyHistory::default(), Vec::new());
        for key in keys {
            let (requests, budget) =
                (self.requests_for_key(key, &start), &mut Budget::new(start.budget, &|| false));
            let order = search::find(&StoreKey, &start.from, &requests, budget).ok()?.order;
            let asked = |number: usize| self.get(number as u64).map_or(0, |request| request.asked.step);
            points.extend(linearization_points(&order, asked));
        }
        points.sort_by_key(|(time, _)| *time);
        Some(points.into_iter().map(|(_, number)| number).collect())
    }

    /// Records that the check of this reply exceeded its budget.
    fn mark_inconclusive(&mut self, number: u64) {
        self.is_inconclusive = true;
        self.exclude_read(number, false);
    }

    /// Excludes this read from later checks.
    fn exclude_read(&mut self, number: u64, stale: bool) {
        if let Some(request) = self.requests.entry(number) {
            let request = Arc::make_mut(request);
            (request.fits, request.stale) = (false, stale);
        }
    }

    /// Records that no linearization explains this read, and classifies the violation.
    fn report_violation(&mut self, number: u64, value: &Option<StoreValue>) {
        let mut requests = self
            .get(number)
            .map_or(Vec::new(), |read| self.requests_for_key(&read.command, &KeyHistory::default()));
        // A value that the key once held is stale, unless it may be the newest. For other values, a search decides
        // whether they were ever possible.
        let once_held = |op: &KeyRequest| match &op.effect {
            KeyAccess::Read(read) => op.number != number && read == value,
            KeyAccess::Write(Mutation::Set(held)) => {
                op.responded_at < PENDING && value.as_ref() == Some(held)
            }
            KeyAccess::Write(_) => false,
        };
        let is_stale = !may_be_newest(&requests, number, value)
            && (value.is_none()
                || requests.iter().any(once_held)
                || is_linearizable_since(&mut requests, number, 0));
        self.exclude_read(number, is_stale);
        if self.contradiction.is_none() {
            self.contradiction = Some(self.classify(&mut requests, number, value, is_stale));
        }
    }

    /// Finds the reply that a read contradicts. A write is named only if the writes alone rule out the value.
    fn classify(
        &self,
        requests: &mut [KeyRequest],
        number: u64,
        value: &Option<StoreValue>,
        is_stale: bool,
    ) -> Contradiction {
        let is_kept = |op: &&KeyRequest| op.number == number || matches!(op.effect, KeyAccess::Write(_));
        let mut writes: Vec<KeyRequest> = requests.iter().filter(is_kept).cloned().collect();
        let differing =
            requests.iter().filter(|op| matches!(&op.effect, KeyAccess::Read(read) if read != value));
        let last = differing.max_by_key(|op| op.responded_at).map(|op| op.number);
        let other_read = last.filter(|_| may_be_linearizable(&writes));
        if !is_stale {
            let disagreement = other_read.map(|other| Contradiction::TwoValues(other, number));
            return self
                .find_double_execution(requests)
                .or(disagreement)
                .unwrap_or(Contradiction::Unasked(number));
        }
        match stale_read_witness(requests, number) {
            Contradiction::Stale(other, _) if writes.iter().any(|op| op.number == other) => {
                match other_read {
                    Some(other) => Contradiction::Stale(other, number),
                    None => stale_read_witness(&mut writes, number),
                }
            }
            witness => witness,
        }
    }

    /// Returns the requests for a key that the summary does not cover: consistent reads, and writes that may
    /// have been executed.
    fn requests_for_key(&self, key: &str, history: &KeyHistory) -> Vec<KeyRequest> {
        let numbers = history.open.iter().copied().chain(history.next..self.count);
        let relevant = |number: u64| {
            let request = self.get(number)?;
            let reply = request.reply();
            let effect = match request.mode {
                Some(_) if *request.command == *key && request.fits => {
                    KeyAccess::Read(StoreValue::of(&reply?.done.held))
                }
                None if Store::key(&request.command) == key && request.may_have_executed() => {
                    KeyAccess::Write(Mutation::read(&request.command)?.1)
                }
                _ => return None,
            };
            let log_index = reply.and_then(|reply| reply.done.place).unwrap_or(request.ticket.index);
            let open = if request.is_pending() { PENDING } else { NEVER };
            let responded_at = reply.map_or(open, |reply| reply.when.step);
            Some(KeyRequest {
                number,
                invoked_at: request.asked.step,
                responded_at,
                effect,
                log_index,
                client: None,
            })
        };
        numbers.filter_map(relevant).collect()
    }

    /// Replaces a key's history with its possible final states, which is valid while no read of the key is
    /// pending.
    fn summarize(&self, key: &Command, history: &mut KeyHistory) {
        let waits = |number: u64| {
            self.get(number).is_some_and(|it| it.mode.is_some() && it.command == *key && it.is_pending())
        };
        if self.in_search || self.count < history.next_summary || (history.next..self.count).any(waits) {
            return;
        }
        let requests = self.requests_for_key(key, history);
        match final_states(&history.from, &requests, &mut history.budget) {
            Ok(final_states) if (1..=MAX_SUMMARY_STATES).contains(&final_states.len()) => {
                let open = requests.iter().filter(|op| op.responded_at >= PENDING);
                // A write is settled if every linearization includes it and it will never be answered.
                let is_settled = |op: &KeyRequest| {
                    op.responded_at == NEVER
                        && final_states.iter().all(|end| end.included_writes.contains(&op.number))
                };
                let open: Vec<u64> = open.filter(|op| !is_settled(op)).map(|op| op.number).collect();
                let drop_settled = |end: FinalState| {
                    let included_writes =
                        end.included_writes.into_iter().filter(|number| open.contains(number)).collect();
                    FinalState { included_writes, ..end }
                };
                history.from = final_states.into_iter().map(drop_settled).collect();
                let same = history.from.iter().find(|end| end.value == history.end.value);
                history.end = same.unwrap_or(&history.from[0]).clone();
                (history.next, history.next_summary, history.open) =
                    (self.count, self.count + SUMMARY_INTERVAL, open);
            }
            // Try again when the unsummarized history has doubled.
            _ => history.next_summary = self.count + (self.count - history.next),
        }
    }

    /// Finds a retried write whose double execution explains all replies.
    fn find_double_execution(&self, requests: &[KeyRequest]) -> Option<Contradiction> {
        self.retried.iter().find_map(|again| {
            let request = self.get(*again)?;
            let (first, write) =
                (request.earlier_tickets().next()?, requests.iter().find(|op| op.number == *again)?);
            let copy = KeyRequest { number: NEVER, responded_at: NEVER, ..write.clone() };
            let all: Vec<KeyRequest> = requests.iter().cloned().chain([copy]).collect();
            may_be_linearizable(&all).then_some(Contradiction::Twice(
                *again,
                first.index,
                request.ticket.index,
            ))
        })
    }
}

fn key(request: &Request) -> &str {
    if request.mode.is_some() { &request.command } else { Store::key(&request.command) }
}

/// Whether a read returned the value of a write that no later write is known to have replaced, and that no client
/// had read before. Such a read may disagree with other reads, but nothing shows that its value is the older one.
fn may_be_newest(requests: &[KeyRequest], number: u64, value: &Option<StoreValue>) -> bool {
    let Some(asked) = requests.iter().find(|op| op.number == number).map(|op| op.invoked_at) else {
        return false;
    };
    let reads = || {
        requests.iter().filter_map(|op| match &op.effect {
            KeyAccess::Read(read) if op.number != number => Some((op.responded_at, read)),
            _ => None,
        })
    };
    let took_effect = |op: &KeyRequest| {
        let KeyAccess::Write(mutation) = &op.effect else { return false };
        let shows = |read: &Option<StoreValue>| match mutation {
            Mutation::Set(held) => read.as_ref() == Some(held),
            _ => true,
        };
        op.responded_at < asked || reads().any(|(at, read)| at > op.invoked_at && shows(read))
    };
    let writes_it = |op: &&KeyRequest| matches!(&op.effect, KeyAccess::Write(Mutation::Set(held)) if value.as_ref() == Some(held));
    let Some(written) = requests.iter().filter(writes_it).map(|op| op.responded_at).max() else {
        return false;
    };
    reads().all(|(_, read)| read != value)
        && !requests.iter().filter(|op| op.invoked_at > written).any(took_effect)
}

/// Returns whether a linearization exists or the search is inconclusive.
fn may_be_linearizable(requests: &[KeyRequest]) -> bool {
    let KeyHistory { from, mut budget, .. } = KeyHistory::default();
    find(&from, requests, &mut budget) != Ok(None)
}

/// Returns whether a linearization might exist if this request had been made at step `since`.
fn is_linearizable_since(requests: &mut [KeyRequest], number: u64, since: u64) -> bool {
    let Some(read) = requests.iter_mut().find(|op| op.number == number) else { return false };
    let then = std::mem::replace(&mut read.invoked_at, since);
    let fits = may_be_linearizable(requests);
    requests.iter_mut().filter(|op| op.number == number).for_each(|read| read.invoked_at = then);
    fits
}

/// Finds the first reply that made this read's value stale.
fn stale_read_witness(requests: &mut [KeyRequest], number: u64) -> Contradiction {
    let mut responses: Vec<(u64, u64)> = requests.iter().map(|op| (op.responded_at, op.number)).collect();
    responses.retain(|(_, other)| *other != number);
    responses.sort_unstable();
    let index = responses
        .partition_point(|(step, _)| *step < PENDING && is_linearizable_since(requests, number, step + 1));
    responses
        .get(index)
        .map_or(Contradiction::Unasked(number), |(_, other)| Contradiction::Stale(*other, number))
}
