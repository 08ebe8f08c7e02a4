//! The keys that move when the number of shards changes. A board shows them in place of the cluster.

use crate::model::{UiText, statistics};

/// The most shards in a picture, in which each has a row.
pub(crate) const MAX_SHARDS: u64 = 10;
/// The number of keys in a picture, in which each has a column.
const SAMPLE_KEYS: u64 = 32;

/// The first few of the keys that [`statistics::moved_key_count`] counts.
#[derive(Clone, Debug)]
pub(crate) struct Resharding {
    /// The number of shards that exist before or after the change.
    pub shard_count: u64,
    /// The old and the new shard of each key, in that order.
    pub old_and_new_shards: Vec<(u64, u64)>,
}

impl Resharding {
    /// Returns `None` for an unknown scheme.
    pub fn new(from: u64, to: u64, scheme: &str) -> Option<Resharding> {
        let mut old_and_new_shards = statistics::shard_owners(SAMPLE_KEYS, from, to, scheme)?;
        old_and_new_shards.sort_unstable();
        Some(Resharding { shard_count: from.max(to), old_and_new_shards })
    }

    /// The picture before the change, with every key in its old shard.
    #[must_use]
    pub fn before_change(&self) -> Resharding {
        Resharding {
            old_and_new_shards: self.old_and_new_shards.iter().map(|&(old, _)| (old, old)).collect(),
            ..*self
        }
    }

    /// A row for each shard, and one for the summary.
    pub fn rows(&self) -> usize {
        self.shard_count as usize + 1
    }

    pub fn moved_keys(&self) -> usize {
        self.old_and_new_shards.iter().filter(|(old, new)| old != new).count()
    }

    pub fn summary(&self) -> UiText {
        let key = if self.moved_keys() == 0 { "board.keys" } else { "board.keys-moved" };
        UiText::plain(key).with("all", self.old_and_new_shards.len()).with("moved", self.moved_keys())
    }
}
