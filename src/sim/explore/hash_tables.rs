//! A fast hash map and hash set that hide their order.
//!
//! These wrappers cannot be iterated, so the order of their entries, which may differ between builds, affects
//! nothing that is shown, hashed or exported.

use hashbrown::HashTable;
use rustc_hash::FxHasher;
use std::hash::{Hash, Hasher};

/// A memoization table. Without link-time optimization, a `HashMap` would call a function for each comparison of keys.
#[derive(Clone, Debug)]
pub struct Memo<K, V>(HashTable<(K, V)>);

impl<K: Hash + Eq, V: Clone> Memo<K, V> {
    pub fn with_capacity(entries: usize) -> Self {
        Memo(HashTable::with_capacity(entries))
    }

    #[inline]
    pub fn get(&self, key: &K) -> Option<V> {
        let (_, value) = self.0.find(hash_of(key), |(other, _)| *other == *key)?;
        Some(value.clone())
    }

    /// Stores a value, and returns it for the caller to use.
    pub fn insert(&mut self, key: K, value: V) -> V {
        let entry = self.0.entry(hash_of(&key), |(other, _)| *other == key, |(other, _)| hash_of(other));
        entry.insert((key, value.clone()));
        value
    }

    /// The value of a key, which is `default` if the key is new.
    pub fn get_or_insert(&mut self, key: K, default: V) -> &mut V {
        let entry = self.0.entry(hash_of(&key), |(other, _)| *other == key, |(other, _)| hash_of(other));
        let (_, value) = entry.or_insert((key, default)).into_mut();
        value
    }

    /// Estimates the memory in use. The table has one control byte for each entry.
    pub fn bytes(&self) -> usize {
        self.0.capacity() * (size_of::<(K, V)>() + 1)
    }
}

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Memo(HashTable::new())
    }
}

/// Unlike `hash_one`, this can be inlined into every module.
#[inline]
fn hash_of(key: &impl Hash) -> u64 {
    let mut hasher = FxHasher::default();
    key.hash(&mut hasher);
    hasher.finish()
}

/// The set has many small shards, so that threads can fill it in parallel and no resize takes long.
const SHARDS: usize = 256;
const INITIAL_SLOTS: usize = 4;
/// Marks a free slot. A fingerprint of 0 is stored as 1.
const FREE: u128 = 0;

/// The fingerprints of all visited states.
#[derive(Debug)]
pub struct Visited {
    shards: Vec<Shard>,
}

/// A set of fingerprints, with linear probing. Unlike a general hash set, it usually finds an item with one access to
/// memory, whose address is known in advance.
#[derive(Clone, Debug)]
struct Shard {
    /// The number of slots is a power of two.
    slots: Vec<u128>,
    count: usize,
}

impl Shard {
    fn with_slots(slots: usize) -> Shard {
        Shard { slots: vec![FREE; slots], count: 0 }
    }

    /// Returns the slot at which probing starts. It comes from the upper half of the fingerprint.
    #[inline]
    fn home_slot(&self, fingerprint: u128) -> usize {
        (fingerprint >> u64::BITS) as usize & (self.slots.len() - 1)
    }

    /// Adds a fingerprint, and returns whether it is new.
    #[inline]
    fn insert(&mut self, fingerprint: u128) -> bool {
        let mut index = self.home_slot(fingerprint);
        let fingerprint = fingerprint.max(FREE + 1);
        while self.slots[index] != FREE {
            if self.slots[index] == fingerprint {
                return false;
            }
            index = (index + 1) & (self.slots.len() - 1);
        }

        self.slots[index] = fingerprint;
        self.count += 1;

        // Probing gets slow when more than three quarters of the slots are used.
        if self.count > self.slots.len() / 4 * 3 {
            self.grow();
        }
        true
    }

    /// Doubles the number of slots.
    #[cold]
    fn grow(&mut self) {
        let larger = Shard::with_slots(2 * self.slots.len());
        let old = std::mem::replace(self, larger);
        for fingerprint in old.slots {
            if fingerprint != FREE {
                self.insert(fingerprint);
            }
        }
    }
}

/// Returns the shard of a fingerprint, which its highest byte selects.
#[inline]
fn shard_of(fingerprint: u128) -> usize {
    (fingerprint >> (u128::BITS - u8::BITS)) as usize % SHARDS
}

/// The consecutive shards of the visited set that one thread may write to.
pub struct VisitedShards<'a> {
    first_shard: usize,
    shards: &'a mut [Shard],
}

impl VisitedShards<'_> {
    /// Adds a fingerprint, and returns whether it was there before. One that belongs to another part is ignored.
    #[inline]
    pub fn test_and_insert(&mut self, fingerprint: u128) -> bool {
        let index = self.shard_index(fingerprint);
        self.shards.get_mut(index).is_some_and(|shard| !shard.insert(fingerprint))
    }

    /// Loads the slots of these fingerprints into the processor's cache. The loads overlap, unlike those of
    /// [`Self::test_and_insert`].
    #[inline]
    pub fn prefetch(&self, fingerprints: impl Iterator<Item = u128>) {
        let mut sum = 0_u64;
        for fingerprint in fingerprints {
            if let Some(shard) = self.shards.get(self.shard_index(fingerprint)) {
                sum = sum.wrapping_add(shard.slots[shard.home_slot(fingerprint)] as u64);
            }
        }

        // Using the sum keeps the compiler from removing the loads.
        std::hint::black_box(sum);
    }

    /// The index is out of range for the shards of other parts, because an earlier one wraps around.
    #[inline]
    fn shard_index(&self, fingerprint: u128) -> usize {
        shard_of(fingerprint).wrapping_sub(self.first_shard)
    }
}

impl Visited {
    /// The whole set, for a thread that works alone.
    pub fn all_shards(&mut self) -> VisitedShards<'_> {
        VisitedShards { first_shard: 0, shards: &mut self.shards }
    }

    /// Divides the set into at most `count` parts, which threads can fill at the same time.
    pub fn split(&mut self, count: usize) -> impl Iterator<Item = VisitedShards<'_>> {
        let part_size = SHARDS.div_ceil(count);
        let parts = self.shards.chunks_mut(part_size).enumerate();
        parts.map(move |(index, shards)| VisitedShards { first_shard: index * part_size, shards })
    }

    /// Returns the memory in use.
    pub fn bytes(&self) -> usize {
        self.shards.iter().map(|shard| size_of_val(&shard.slots[..])).sum()
    }
}

impl Default for Visited {
    fn default() -> Visited {
        Visited { shards: vec![Shard::with_slots(INITIAL_SLOTS); SHARDS] }
    }
}
