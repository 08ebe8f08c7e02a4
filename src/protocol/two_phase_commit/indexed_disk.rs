//! A [`Disk`] in the form in which a running node holds it, where no operation takes longer as transactions pile up.
//!
//! Every step keeps a copy of the node as it was before, so a plain `BTreeMap` of all transactions would be copied in
//! each step. A participant is *in doubt* about a transaction from its yes vote until it learns the outcome.

use super::{Disk, TransactionState};
use crate::protocol::ordered_map::OrderedMap;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The contents of a [`Disk`], in a map that is cheap to copy, and with an index of the transactions in doubt.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct IndexedDisk {
    pub balance: i64,
    /// The state of each transaction, by number. Change it only with [`IndexedDisk::set`].
    pub transactions: Arc<OrderedMap<TransactionState>>,
    /// The changes of the transactions in which it is in doubt. Only a bug makes that more than one.
    in_doubt: BTreeMap<u64, i64>,
}

impl IndexedDisk {
    pub fn new(disk: &Disk) -> IndexedDisk {
        let mut open =
            IndexedDisk { balance: disk.balance, transactions: Arc::default(), in_doubt: BTreeMap::new() };
        for (number, state) in disk.transactions.iter() {
            open.set(*number, *state);
        }
        open
    }

    pub fn to_disk(&self) -> Disk {
        Disk { balance: self.balance, transactions: Arc::new(self.transactions.to_map()) }
    }

    /// Changes the state of a transaction, and keeps the list of those in doubt up to date.
    pub fn set(&mut self, number: u64, state: TransactionState) {
        Arc::make_mut(&mut self.transactions).insert(number, state);
        match state {
            TransactionState::VotedYes(change) => self.in_doubt.insert(number, change),
            _ => self.in_doubt.remove(&number),
        };
    }

    /// Like [`Disk::transaction_in_doubt`].
    pub fn transaction_in_doubt(&self) -> Option<(u64, i64)> {
        self.in_doubt.last_key_value().map(|(number, change)| (*number, *change))
    }

    /// Whether it holds a commit record for this transaction.
    pub fn has_committed(&self, number: u64) -> bool {
        matches!(
            self.transactions.get(&number),
            Some(TransactionState::Commit | TransactionState::Committing(_))
        )
    }

    /// The transactions that have another state on the other disk, or are on only one of the two.
    pub fn differences(&self, other: &IndexedDisk) -> BTreeSet<u64> {
        self.transactions.differing_keys(&other.transactions)
    }
}
