//! A fast hash map and hash set that hide their order.
//!
//! These wrappers cannot be iterated, so the order of their entries, which may differ between builds, affects
//! nothing that is shown, hashed or exported.

#![allow(clippy::disallowed_types, reason = "wrapped so that their order cannot be seen")]

use rustc_hash::{FxBuildHasher, FxHashMap};
use std::hash::Hash;

/// A memoization table.
#[derive(Clone, Debug)]
pub struct Memo<K, V>(FxHashMap<K, V>);

impl<K: Hash + Eq, V: Clone> Memo<K, V> {
    pub fn get(&self, key: &K) -> Option<V> {
        self.0.get(key).cloned()
    }

    pub fn insert(&mut self, key: K, value: V) -> V {
        self.0.insert(key, value.clone());
        value
    }

    pub fn bytes(&self) -> usize {
        self.0.capacity() * (size_of::<(K, V)>() + 1)
    }
}

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Memo(FxHashMap::with_hasher(FxBuildHasher))
    }
}

/// The set has many small shards, so that threads can fill it in parallel and no resize takes long.
const SHARDS: usize = 256;

/// The fingerprints of all visited states.
#[derive(Debug)]
pub struct Visited(Vec<Shard>);

/// A set of fingerprints, with linear probing. Unlike a general hash set, it finds an item with one access to memory,
/// whose address is known in advance.
#[derive(Clone, Debug)]
struct Shard {
    /// Their number is a power of two, and 0 marks a free one.
    slots: Vec<u128>,
    count: usize,
}

impl Shard {
    fn home(&self, fingerprint: u128) -> usize {
        (fingerprint >> 64) as usize & (self.slots.len() - 1)
    }

    fn insert(&mut self, fingerprint: u128) -> bool {
        let (fingerprint, mut index) = (fingerprint.max(1), self.home(fingerprint));
        while self.slots[index] != 0 {
            if self.slots[index] == fingerprint {
                return false;
            }
            index = (index + 1) & (self.slots.len() - 1);
        }
        self.slots[index] = fingerprint;
        self.count += 1;
        if self.count > self.slots.len() / 4 * 3 {
            self.grow();
        }
        true
    }

    #[cold]
    fn grow(&mut self) {
        let larger = Shard { slots: vec![0; 2 * self.slots.len()], count: 0 };
        for fingerprint in std::mem::replace(self, larger).slots.into_iter().filter(|slot| *slot != 0) {
            self.insert(fingerprint);
        }
    }
}

fn shard_of(fingerprint: u128) -> usize {
    (fingerprint >> 120) as usize % SHARDS
}

impl Visited {
    pub fn insert(&mut self, fingerprint: u128) -> bool {
        self.0[shard_of(fingerprint)].insert(fingerprint)
    }

    /// Loads the slots of these fingerprints into the processor's cache. The loads overlap, unlike those of `insert`.
    pub fn prefetch(&self, fingerprints: impl Iterator<Item = u128>) {
        let load = |fingerprint: u128| {
            let shard = &self.0[shard_of(fingerprint)];
            shard.slots[shard.home(fingerprint)] as u64
        };
        std::hint::black_box(fingerprints.map(load).fold(0, u64::wrapping_add));
    }

    /// Divides the shards among `count` threads. Each returned function inserts a fingerprint and returns
    /// whether it is new, or `None` if it belongs to another thread.
    pub fn shards(&mut self, count: usize) -> impl Iterator<Item = impl FnMut(u128) -> Option<bool>> {
        let size = SHARDS.div_ceil(count);
        (0..).step_by(size).zip(self.0.chunks_mut(size)).map(|(first, shards)| {
            move |fingerprint| {
                let own = shards.get_mut(shard_of(fingerprint).wrapping_sub(first));
                own.map(|shard| shard.insert(fingerprint))
            }
        })
    }

    pub fn bytes(&self) -> usize {
        self.0.iter().map(|shard| size_of_val(&shard.slots[..])).sum()
    }
}

impl Default for Visited {
    fn default() -> Visited {
        Visited(vec![Shard { slots: vec![0; 4], count: 0 }; SHARDS])
    }
}
