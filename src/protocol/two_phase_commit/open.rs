//! The transactions for which the coordinator is collecting votes.

use super::coordinator::OpenTransaction;
use crate::protocol::ordered_map::OrderedMap;
use rpds::RedBlackTreeSetSync;
use std::ops::Deref;

/// The open transactions by number. No operation takes longer as they pile up, and copies share their contents.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct OpenTransactions {
    by_number: OrderedMap<OpenTransaction>,
    starts: RedBlackTreeSetSync<Start>,
}

/// When a transaction began. A retried request keeps its number, so a lower number can have a later start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Start {
    time_ms: u64,
    number: u64,
}

impl OpenTransactions {
    /// Adds a transaction, or replaces the one with this number.
    pub fn insert(&mut self, number: u64, transaction: OpenTransaction) {
        self.remove(number);
        self.starts.insert_mut(Start { time_ms: transaction.start_ms, number });
        self.by_number.insert(number, transaction);
    }

    pub fn remove(&mut self, number: u64) -> Option<OpenTransaction> {
        let transaction = self.by_number.remove(&number)?;
        self.starts.remove_mut(&Start { time_ms: transaction.start_ms, number });
        Some(transaction)
    }

    /// The time at which the oldest transaction began.
    pub fn oldest_start(&self) -> Option<u64> {
        self.starts.first().map(|start| start.time_ms)
    }
}

impl Deref for OpenTransactions {
    type Target = OrderedMap<OpenTransaction>;

    fn deref(&self) -> &Self::Target {
        &self.by_number
    }
}
