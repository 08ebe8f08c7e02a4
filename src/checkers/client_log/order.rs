//! The order that a log allows, under the strongest property that can be judged in it.

use super::parse::ClientHistory;
use crate::model::linearizability::check::{Verdict, check};
use crate::model::linearizability::operation::{Initial, Operation};
use crate::model::linearizability::sequential::{OrderSearch, sequential_order};

/// Searches for an order of some operations, with the strongest property that can be judged in their history.
pub(crate) fn find_order(
    history: &ClientHistory,
    operations: &[Operation],
    initial: &Initial,
    is_expired: &dyn Fn() -> bool,
) -> OrderSearch {
    if history.is_untimed {
        return sequential_order(operations, initial, is_expired);
    }
    match check(operations, initial, is_expired) {
        Verdict::Linearizable(order) => Ok(Some(order)),
        Verdict::NotLinearizable(_) => Ok(None),
        Verdict::Undecided(limit) => Err(limit),
    }
}
