//! The field `time` of Jepsen's events. Their positions give the order, so it only serves to check those.

use crate::checkers::client_log::parse::edn::name;
use crate::checkers::client_log::parse::times::read_span;
use crate::model::linearizability::operation::Operation;

/// For each event, its time or else that of the event before it, as a whole number and a fraction.
#[derive(Default)]
pub(super) struct Clock(Vec<(u64, u128)>);

impl Clock {
    pub(super) fn add(&mut self, field: Option<&str>) {
        let time = field.and_then(|form| match form.parse() {
            Ok(whole) => Some((whole, 0)),
            Err(_) => Some(read_span(name(form), "").ok()?.start.value()),
        });
        self.0.push(time.or(self.0.last().copied()).unwrap_or_default());
    }

    /// If the time ever runs backward: the operations with the positions that their events have when sorted by it.
    pub(super) fn reorder(&self, operations: &[Operation]) -> Option<Vec<Operation>> {
        if self.0.is_sorted() {
            return None;
        }
        let mut sorted = self.0.clone();
        sorted.sort_unstable();
        let rank = |position: u64| sorted.partition_point(|time| *time < self.0[position as usize]) as u64;

        let moved = operations.iter().map(|operation| {
            let start = rank(operation.start);
            Operation { start, end: operation.end.map(|end| rank(end).max(start)), ..operation.clone() }
        });
        Some(moved.collect())
    }
}
