//! A persistent map with integer keys, in which the safety history records votes, leaders and accepted
//! values.
//!
//! It is a trie with sixteen branches per level. A clone shares the whole trie, and an update copies only the
//! path to one leaf, so cloning is as cheap at step 100,000 as at step 10.
//!
//! Each hexadecimal digit of a key selects a child. In a trie with three levels, the key `0x2a7` leads from the root to
//! child 2, from there to child 10, which is a leaf, and to its value 7. The digits on the way to a node are its
//! *prefix*.

use std::hash::{Hash, Hasher};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The number of bits of a key that each level of the trie uses.
const BITS: u32 = 4;
/// The number of children of a node.
const WIDTH: usize = 1 << BITS;
/// The number of levels that holds every key.
const MAX_LEVELS: u32 = u64::BITS / BITS;
/// The prefix of the root, which has no digits.
const ROOT_PREFIX: u64 = 0;

/// Returns the index of the child that a key belongs to at this level. The leaves are at level 0.
#[inline]
fn child_index(key: u64, level: u32) -> usize {
    (key >> (BITS * level)) as usize % WIDTH
}

/// Returns the prefix that the keys of a child share, given that of its parent. In a leaf, this is the whole key.
#[inline]
fn child_prefix(prefix: u64, index: usize) -> u64 {
    (prefix << BITS) | index as u64
}

/// A map from `u64` keys that can be cloned in constant time.
#[derive(Clone, Debug)]
pub struct SharedMap<V> {
    root: Option<Arc<TrieNode<V>>>,
    /// The height of the trie, which grows with the largest key.
    levels: u32,
}

/// A node of the trie. All leaves are at level 0.
#[derive(Clone, Debug)]
enum TrieNode<V> {
    Inner([Option<Arc<TrieNode<V>>>; WIDTH]),
    Leaf([Option<V>; WIDTH]),
}

impl<V> Default for SharedMap<V> {
    fn default() -> Self {
        SharedMap { root: None, levels: 1 }
    }
}

impl<V: Clone> SharedMap<V> {
    /// Returns the value of a key.
    pub fn get(&self, key: u64) -> Option<&V> {
        if !self.has_room_for(key) {
            return None;
        }

        let mut node = self.root.as_deref()?;
        for level in (0..self.levels).rev() {
            let index = child_index(key, level);
            match node {
                TrieNode::Inner(children) => node = children[index].as_deref()?,
                TrieNode::Leaf(values) => return values[index].as_ref(),
            }
        }
        None
    }

    /// Whether the trie is high enough to hold this key.
    fn has_room_for(&self, key: u64) -> bool {
        self.levels == MAX_LEVELS || key >> (BITS * self.levels) == 0
    }

    /// Visits the entries in key order and returns the first result that is `Some`.
    pub fn find_map<T>(&self, mut matcher: impl FnMut(u64, &V) -> Option<T>) -> Option<T> {
        self.root.as_deref()?.find(ROOT_PREFIX, &mut matcher)
    }

    /// The value with the lowest key in a range, or with the highest one if `backward` is set.
    pub(crate) fn first_in(&self, keys: &RangeInclusive<u64>, backward: bool) -> Option<&V> {
        let root_level = self.levels - 1;
        self.root.as_deref()?.first_in(ROOT_PREFIX, root_level, keys, backward)
    }

    /// Visits all values, in the order of their keys.
    pub fn for_each(&self, mut visit: impl FnMut(u64, &V)) {
        // A matcher that never matches sees every entry.
        self.find_map(|key, value| -> Option<()> {
            visit(key, value);
            None
        });
    }

    /// Hashes the values that `canonical` returns, in the order of their keys.
    pub fn hash_into<T: Hash>(&self, hasher: &mut impl Hasher, canonical: impl Fn(&V) -> Option<T>) {
        let mut count = 0_u64;
        self.for_each(|key, value| {
            if let Some(value) = canonical(value) {
                count += 1;
                (key, value).hash(hasher);
            }
        });
        count.hash(hasher);
    }

    /// Returns a mutable reference to the value of a key, inserting the default if it is missing.
    pub fn entry(&mut self, key: u64) -> &mut V
    where
        V: Default,
    {
        self.slot_mut(key).get_or_insert_default()
    }

    /// Returns a mutable reference to the value of a key, if it has one.
    pub(crate) fn get_mut(&mut self, key: u64) -> Option<&mut V> {
        self.slot_mut(key).as_mut()
    }

    /// Sets the value of a key, and returns its previous value.
    pub(crate) fn insert(&mut self, key: u64, value: V) -> Option<V> {
        self.slot_mut(key).replace(value)
    }

    /// Removes a key, and returns its value.
    pub(crate) fn remove(&mut self, key: u64) -> Option<V> {
        self.get(key)?;
        TrieNode::remove(&mut self.root, key, self.levels - 1)
    }

    /// Visits the entries that `old` lacks or has with another value, in key order. The parts that both maps share are
    /// skipped, so after one update this takes as long as a lookup.
    pub(crate) fn for_each_changed<'a>(&'a self, old: &Self, mut visit: impl FnMut(&'a V))
    where
        V: PartialEq,
    {
        self.for_each_unshared(old, |key, value| {
            if old.get(key) != Some(value) {
                visit(value);
            }
        });
    }

    /// Like [`SharedMap::for_each_changed`], but it compares no values, and so also visits some unchanged neighbors.
    pub(crate) fn for_each_unshared<'a>(&'a self, old: &Self, mut visit: impl FnMut(u64, &'a V)) {
        let Some(root) = &self.root else { return };

        // The nodes of two tries correspond to each other only if the tries are equally high.
        let old_root = if old.levels == self.levels { old.root.as_ref() } else { None };
        TrieNode::each_unshared(root, old_root, ROOT_PREFIX, &mut visit);
    }

    /// Returns the slot for a key's value, after creating or copying the path to it.
    fn slot_mut(&mut self, key: u64) -> &mut Option<V> {
        while !self.has_room_for(key) {
            self.add_level();
        }

        let mut child = &mut self.root;
        for level in (1..self.levels).rev() {
            let node = child.get_or_insert_with(|| Arc::new(TrieNode::Inner([const { None }; WIDTH])));
            let TrieNode::Inner(children) = Arc::make_mut(node) else {
                unreachable!("only the lowest level has leaves")
            };
            child = &mut children[child_index(key, level)];
        }

        let node = child.get_or_insert_with(|| Arc::new(TrieNode::Leaf([const { None }; WIDTH])));
        let TrieNode::Leaf(values) = Arc::make_mut(node) else {
            unreachable!("the lowest level has only leaves")
        };
        &mut values[child_index(key, 0)]
    }

    /// Makes the trie one level higher. The old root becomes the first child of the new one.
    fn add_level(&mut self) {
        if let Some(old_root) = self.root.take() {
            let mut children = [const { None }; WIDTH];
            children[0] = Some(old_root);
            self.root = Some(Arc::new(TrieNode::Inner(children)));
        }
        self.levels += 1;
    }
}

impl<V: Clone + PartialEq> PartialEq for SharedMap<V> {
    fn eq(&self, other: &Self) -> bool {
        let mut is_equal = true;
        self.for_each_changed(other, |_| is_equal = false);
        other.for_each_changed(self, |_| is_equal = false);
        is_equal
    }
}

impl<V: Clone + Eq> Eq for SharedMap<V> {}

impl<V: Clone + Hash> Hash for SharedMap<V> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        // The count marks the end, so that what is hashed next cannot be mistaken for another entry.
        let mut count = 0_u64;
        self.for_each(|key, value| {
            count += 1;
            (key, value).hash(hasher);
        });
        count.hash(hasher);
    }
}

impl<V: Clone> TrieNode<V> {
    /// Removes a key from a subtree that has `level` levels below it. A node that becomes empty is dropped, so that
    /// searches need not look into it.
    fn remove(subtree: &mut Option<Arc<Self>>, key: u64, level: u32) -> Option<V> {
        let index = child_index(key, level);
        let (removed, is_empty) = match Arc::make_mut(subtree.as_mut()?) {
            TrieNode::Inner(children) => {
                let removed = TrieNode::remove(&mut children[index], key, level - 1);
                (removed, children.iter().all(Option::is_none))
            }
            TrieNode::Leaf(values) => {
                let removed = values[index].take();
                (removed, values.iter().all(Option::is_none))
            }
        };

        if is_empty {
            *subtree = None;
        }
        removed
    }
}

impl<V> TrieNode<V> {
    /// Returns a child of an inner node.
    fn child(&self, index: usize) -> Option<&Arc<TrieNode<V>>> {
        match self {
            TrieNode::Inner(children) => children[index].as_ref(),
            TrieNode::Leaf(_) => None,
        }
    }

    /// Returns a value of a leaf.
    fn value(&self, index: usize) -> Option<&V> {
        match self {
            TrieNode::Inner(_) => None,
            TrieNode::Leaf(values) => values[index].as_ref(),
        }
    }

    /// Visits the entries of a subtree, except those in parts that it shares with `old`.
    fn each_unshared<'a>(
        new: &'a Arc<Self>,
        old: Option<&Arc<Self>>,
        prefix: u64,
        visit: &mut dyn FnMut(u64, &'a V),
    ) {
        if old.is_some_and(|old| Arc::ptr_eq(old, new)) {
            return;
        }

        for index in 0..WIDTH {
            if let Some(child) = new.child(index) {
                let old_child = old.and_then(|old| old.child(index));
                TrieNode::each_unshared(child, old_child, child_prefix(prefix, index), visit);
            } else if let Some(value) = new.value(index) {
                visit(child_prefix(prefix, index), value);
            }
        }
    }

    /// [`SharedMap::first_in`] for the subtree whose keys start with `prefix`, and which has `level` levels below it.
    fn first_in(&self, prefix: u64, level: u32, keys: &RangeInclusive<u64>, backward: bool) -> Option<&V> {
        // A child can hold a key in the range only if its prefix lies between those of the range's ends.
        let shift = BITS * level;
        let prefixes_in_range = (keys.start() >> shift)..=(keys.end() >> shift);

        for position in 0..WIDTH {
            let index = if backward { WIDTH - 1 - position } else { position };
            let prefix = child_prefix(prefix, index);
            if !prefixes_in_range.contains(&prefix) {
                continue;
            }

            let found = match self.child(index) {
                Some(child) => child.first_in(prefix, level - 1, keys, backward),
                None => self.value(index),
            };
            if found.is_some() {
                return found;
            }
        }
        None
    }

    /// [`SharedMap::find_map`] for the subtree whose keys start with `prefix`.
    fn find<T>(&self, prefix: u64, matcher: &mut dyn FnMut(u64, &V) -> Option<T>) -> Option<T> {
        match self {
            TrieNode::Inner(children) => (0..WIDTH).find_map(|index| {
                let child = children[index].as_ref()?;
                child.find(child_prefix(prefix, index), &mut *matcher)
            }),
            TrieNode::Leaf(values) => (0..WIDTH).find_map(|index| {
                let value = values[index].as_ref()?;
                matcher(child_prefix(prefix, index), value)
            }),
        }
    }
}
