//! The order of one client's operations, where the times alone do not give it.
//!
//! Operations that share an instant are concurrent, except that a client's operation that starts when its previous one
//! ends comes after it. This file says that two such operations *touch*. For example, if A writes from 0 to 4 and reads
//! from 4 to 6, the read follows the write, although another client's read from 4 to 6 need not.

use super::operation::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// Orders a client's operations: by start, then by end, and then as in the file.
fn sort_key(history: &[Operation], index: usize) -> impl Ord + use<> {
    (history[index].start, history[index].end.unwrap_or(u64::MAX), index)
}

/// Returns whether one client ran both operations, and the `first` before the `second`.
pub(crate) fn is_in_client_order(history: &[Operation], first: usize, second: usize) -> bool {
    history[first].client == history[second].client
        && history[first].end.is_some_and(|end| end <= history[second].start)
        && sort_key(history, first) < sort_key(history, second)
}

/// The start or the end of an operation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Endpoint<'a> {
    time: u64,
    client: &'a str,
    is_end: bool,
    operation: usize,
}

/// For each operation that touches another one, a number that identifies its client. For all others, the times suffice.
pub(crate) fn touching_clients(history: &[Operation]) -> Vec<Option<u32>> {
    let endpoints = sorted_endpoints(history);

    let mut clients = vec![None; history.len()];
    let mut client_numbers = BTreeMap::new();
    for group in endpoints.chunk_by(|left, right| left.time == right.time && left.client == right.client) {
        let first = group[0];
        let has_start_and_end = group.iter().any(|endpoint| endpoint.is_end != first.is_end);
        let has_several_operations = group.iter().any(|endpoint| endpoint.operation != first.operation);
        if !has_start_and_end || !has_several_operations {
            continue;
        }

        let next_number = client_numbers.len() as u32;
        let number = *client_numbers.entry(first.client).or_insert(next_number);
        for endpoint in group {
            clients[endpoint.operation] = Some(number);
        }
    }
    clients
}

/// The starts and ends of all operations, by time and then by client.
fn sorted_endpoints(history: &[Operation]) -> Vec<Endpoint<'_>> {
    let mut endpoints = Vec::with_capacity(2 * history.len());
    for (index, operation) in history.iter().enumerate() {
        let start =
            Endpoint { time: operation.start, client: &operation.client, is_end: false, operation: index };
        endpoints.push(start);
        if let Some(time) = operation.end {
            endpoints.push(Endpoint { time, is_end: true, ..start });
        }
    }
    endpoints.sort_unstable();
    endpoints
}

/// The instant at which an operation takes effect.
pub(crate) struct Point {
    pub time: u64,
    /// The index of the operation in the history.
    pub operation: usize,
}

/// Merges the valid orders of all keys into one. `points` has those orders one after the other, and `clients` is the
/// result of [`touching_clients`].
///
/// This can fail only if several clients move on to another key at the same instant.
pub(crate) fn merge(
    history: &[Operation],
    clients: &[Option<u32>],
    mut points: Vec<Point>,
) -> Option<Vec<usize>> {
    // The sort is stable, so within an instant the operations of each key stay together and in order.
    points.sort_by_key(|point| point.time);

    let mut order = Vec::with_capacity(points.len());
    for instant in points.chunk_by(|left, right| left.time == right.time) {
        let operations = instant.iter().map(|point| point.operation);
        let has_touching = instant.iter().any(|point| clients[point.operation].is_some());
        if has_touching {
            let operations: Vec<usize> = operations.collect();
            order.extend(sort_instant(history, clients, &operations)?);
        } else {
            order.extend(operations);
        }
    }
    Some(order)
}

/// Two positions in a list, of which the first must come before the second.
struct Constraint {
    earlier: usize,
    later: usize,
}

/// Sorts the operations that take effect at one instant, keeping the order of each key and of each client. A *slot* is
/// a position in `operations`.
fn sort_instant(history: &[Operation], clients: &[Option<u32>], operations: &[usize]) -> Option<Vec<usize>> {
    let mut constraints = Vec::new();

    // The touching operations of each client.
    let client_at = |slot: usize| clients[operations[slot]];
    let mut slots: Vec<usize> = (0..operations.len()).filter(|slot| client_at(*slot).is_some()).collect();
    slots.sort_by_key(|slot| (client_at(*slot), sort_key(history, operations[*slot])));
    for (&earlier, &later) in slots.iter().zip(slots.iter().skip(1)) {
        if client_at(earlier) == client_at(later) {
            constraints.push(Constraint { earlier, later });
        }
    }

    // The operations on each key, which are adjacent and in their valid order.
    for later in 1..operations.len() {
        let earlier = later - 1;
        if history[operations[earlier]].key == history[operations[later]].key {
            constraints.push(Constraint { earlier, later });
        }
    }
    topological_sort(operations, &constraints)
}

/// Orders items so that all constraints on their positions hold (Kahn's algorithm). Returns `None` if they form a
/// cycle.
fn topological_sort(items: &[usize], constraints: &[Constraint]) -> Option<Vec<usize>> {
    let mut successors = vec![Vec::new(); items.len()];
    let mut predecessors_left = vec![0; items.len()];
    for &Constraint { earlier, later } in constraints {
        successors[earlier].push(later);
        predecessors_left[later] += 1;
    }

    let mut ready: BTreeSet<usize> = (0..items.len()).filter(|slot| predecessors_left[*slot] == 0).collect();
    let mut order = Vec::new();
    while let Some(slot) = ready.pop_first() {
        order.push(items[slot]);
        for &later in &successors[slot] {
            predecessors_left[later] -= 1;
            if predecessors_left[later] == 0 {
                ready.insert(later);
            }
        }
    }
    if order.len() == items.len() { Some(order) } else { None }
}
