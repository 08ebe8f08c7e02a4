//! Reproducible random numbers, for code that generates runs.

use siphasher::sip::SipHasher13;
use std::hash::Hasher;

/// Pseudorandom numbers. The same seed gives the same numbers on all platforms.
#[derive(Clone, Debug)]
pub(crate) struct Rng {
    seed: u64,
    counter: u64,
}

impl Rng {
    pub(crate) fn new(seed: u64) -> Rng {
        Rng { seed, counter: 0 }
    }

    /// Returns the next number: a hash of the seed and of how many numbers have been drawn.
    pub(crate) fn next_u64(&mut self) -> u64 {
        self.counter += 1;
        SipHasher13::new_with_keys(self.seed, self.counter).finish()
    }

    /// A number below `bound`, which must not be 0.
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        (self.next_u64() % bound as u64) as usize
    }

    /// A random item, or `None` if there are no items.
    pub(crate) fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        if items.is_empty() {
            return None;
        }
        Some(&items[self.below(items.len())])
    }

    /// Returns true with this probability in percent. A probability of 0 draws no number.
    pub(crate) fn chance(&mut self, percent: usize) -> bool {
        percent > 0 && self.below(100) < percent
    }

    /// An index, with a probability in proportion to its weight. Some weight must be positive.
    pub(crate) fn weighted_index(&mut self, weights: &[usize]) -> usize {
        let mut remaining = self.below(weights.iter().sum());
        for (index, weight) in weights.iter().enumerate() {
            if remaining < *weight {
                return index;
            }
            remaining -= weight;
        }
        unreachable!("the number is below the sum of the weights")
    }

    /// The items in a random order (a Fisher–Yates shuffle).
    pub(crate) fn shuffled<T>(&mut self, items: impl Iterator<Item = T>) -> Vec<T> {
        let mut items: Vec<T> = items.collect();
        for last in (1..items.len()).rev() {
            items.swap(last, self.below(last + 1));
        }
        items
    }
}
