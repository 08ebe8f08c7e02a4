//! An ordered map for node state that grows with the run, such as slots and transactions.
//!
//! Every step keeps the node's previous state, so a `BTreeMap` would be copied in each. Copies of this map share their
//! contents. Its methods are those of a `BTreeMap`.

use crate::model::SharedMap;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{RangeFrom, RangeInclusive};

/// A map from numbers to values that is cheap to copy. Each entry repeats its key, so that iterators can borrow it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OrderedMap<V: Clone> {
    entries: SharedMap<(u64, V)>,
    len: usize,
}

impl<V: Clone> Default for OrderedMap<V> {
    fn default() -> Self {
        OrderedMap { entries: SharedMap::default(), len: 0 }
    }
}

impl<V: Clone + PartialEq> OrderedMap<V> {
    pub fn get(&self, key: &u64) -> Option<&V> {
        self.entries.get(*key).map(|(_, value)| value)
    }

    pub fn get_key_value(&self, key: &u64) -> Option<(&u64, &V)> {
        self.entries.get(*key).map(|(key, value)| (key, value))
    }

    pub fn contains_key(&self, key: &u64) -> bool {
        self.get(key).is_some()
    }

    pub fn insert(&mut self, key: u64, value: V) {
        if self.entries.insert(key, (key, value)).is_none() {
            self.len += 1;
        }
    }

    pub fn remove(&mut self, key: &u64) -> Option<V> {
        let (_, value) = self.entries.remove(*key)?;
        self.len -= 1;
        Some(value)
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn range(&self, keys: RangeFrom<u64>) -> Iter<'_, V> {
        Iter { map: self, unvisited: Some(keys.start..=u64::MAX) }
    }

    pub fn iter(&self) -> Iter<'_, V> {
        self.range(0..)
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &u64> {
        self.iter().map(|(key, _)| key)
    }

    pub fn first_key_value(&self) -> Option<(&u64, &V)> {
        self.iter().next()
    }

    pub fn last_key_value(&self) -> Option<(&u64, &V)> {
        self.iter().next_back()
    }

    /// The entries that `old` lacks or has with another value, in order. After one update, this is as fast as a lookup.
    pub fn changes_since(&self, old: &Self) -> Vec<&(u64, V)> {
        let mut changes = Vec::new();
        self.entries.for_each_changed(&old.entries, |entry| changes.push(entry));
        changes
    }

    /// The keys that have another value in the other map, or are in only one of the two.
    pub fn differing_keys(&self, other: &Self) -> BTreeSet<u64> {
        let changes = self.changes_since(other).into_iter().chain(other.changes_since(self));
        changes.map(|(key, _)| *key).collect()
    }

    pub fn to_map(&self) -> BTreeMap<u64, V> {
        self.iter().map(|(key, value)| (*key, value.clone())).collect()
    }
}

impl<V: Clone + PartialEq> From<&BTreeMap<u64, V>> for OrderedMap<V> {
    fn from(entries: &BTreeMap<u64, V>) -> Self {
        let mut map = OrderedMap::default();
        for (key, value) in entries {
            map.insert(*key, value.clone());
        }
        map
    }
}

impl<'a, V: Clone + PartialEq> IntoIterator for &'a OrderedMap<V> {
    type Item = (&'a u64, &'a V);
    type IntoIter = Iter<'a, V>;

    fn into_iter(self) -> Iter<'a, V> {
        self.iter()
    }
}

/// The direction in which [`SharedMap::first_in`] searches a range.
const ASCENDING: bool = false;
const DESCENDING: bool = true;

/// An iterator over entries in the order of their keys. Each step looks up the next key in the range that is left.
#[derive(Clone)]
pub struct Iter<'a, V: Clone> {
    map: &'a OrderedMap<V>,
    /// The range of keys that is left, or `None` at the end.
    unvisited: Option<RangeInclusive<u64>>,
}

impl<'a, V: Clone> Iterator for Iter<'a, V> {
    type Item = (&'a u64, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        let keys = self.unvisited.take()?;
        let (lowest, value) = self.map.entries.first_in(&keys, ASCENDING)?;
        if lowest < keys.end() {
            self.unvisited = Some(lowest + 1..=*keys.end());
        }
        Some((lowest, value))
    }
}

impl<V: Clone> DoubleEndedIterator for Iter<'_, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        let keys = self.unvisited.take()?;
        let (highest, value) = self.map.entries.first_in(&keys, DESCENDING)?;
        if highest > keys.start() {
            self.unvisited = Some(*keys.start()..=highest - 1);
        }
        Some((highest, value))
    }
}

#[cfg(test)]
mod tests {
    use super::OrderedMap;
    use proptest::prelude::{Strategy, any, prop_oneof, proptest};
    use std::collections::BTreeMap;

    /// An update with this value removes its key.
    const REMOVAL: u8 = 0;

    fn entries() -> impl Strategy<Value = BTreeMap<u64, u8>> {
        let key = prop_oneof![0..40_u64, 0..5_000_u64, any::<u64>(), u64::MAX - 2..=u64::MAX];
        proptest::collection::btree_map(key, 0..3_u8, 0..12)
    }

    proptest! {
        #[test]
        fn it_agrees_with_a_btree_map(old in entries(), updates in entries(), from in 0..100_u64) {
            let before = OrderedMap::from(&old);
            let mut map = before.clone();
            let mut expected = old.clone();
            for (key, value) in updates {
                if value == REMOVAL {
                    assert_eq!(map.remove(&key), expected.remove(&key));
                } else {
                    map.insert(key, value);
                    expected.insert(key, value);
                }
            }

            assert_eq!(map.len(), expected.len());
            assert_eq!(map.to_map(), expected);
            assert!(map.range(from..).rev().eq(expected.range(from..).rev()));
            let changed = expected.iter().filter(|(key, value)| old.get(key) != Some(value));
            assert!(map.changes_since(&before).into_iter().map(|(key, value)| (key, value)).eq(changed));
            assert_eq!(map == before, expected == old);
            assert_eq!(before.to_map(), old);
            assert_eq!(map, OrderedMap::from(&expected));
        }
    }
}
