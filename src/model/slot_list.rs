//! The contents of [`Datum::Slots`].

use super::Datum;
use std::fmt;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

/// The number of a slot, and its contents.
type FilledSlot = (u64, Datum);

/// Filled slots, in the order of their numbers.
///
/// A promise of Multi-Paxos reports every slot, but most readers only count them or name a few. So the slots are
/// converted only when the list is used as a slice.
#[derive(Clone)]
pub struct SlotList(Arc<Source>);

struct Source {
    len: usize,
    /// Converts this many slots at the end of the list.
    convert_last: Box<dyn Fn(usize) -> Vec<FilledSlot> + Send + Sync>,
    all: OnceLock<Vec<FilledSlot>>,
}

impl SlotList {
    /// A list of `len` slots. `convert_last` returns the given number of them from its end, in their order.
    pub(crate) fn lazy(
        len: usize,
        convert_last: impl Fn(usize) -> Vec<FilledSlot> + Send + Sync + 'static,
    ) -> SlotList {
        SlotList(Arc::new(Source { len, convert_last: Box::new(convert_last), all: OnceLock::new() }))
    }

    /// Returns the number of filled slots.
    pub fn len(&self) -> usize {
        self.0.len
    }

    /// Returns whether no slot is filled.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the last `count` slots, or all if there are fewer.
    pub(crate) fn tail(&self, count: usize) -> Vec<FilledSlot> {
        (self.0.convert_last)(count.min(self.len()))
    }
}

impl Deref for SlotList {
    type Target = [FilledSlot];

    fn deref(&self) -> &[FilledSlot] {
        self.0.all.get_or_init(|| self.tail(self.len()))
    }
}

impl FromIterator<FilledSlot> for SlotList {
    fn from_iter<I: IntoIterator<Item = FilledSlot>>(slots: I) -> SlotList {
        let slots = Vec::from_iter(slots);
        SlotList::lazy(slots.len(), move |count| slots[slots.len() - count..].to_vec())
    }
}

impl IntoIterator for SlotList {
    type Item = FilledSlot;
    type IntoIter = std::vec::IntoIter<FilledSlot>;

    fn into_iter(self) -> Self::IntoIter {
        self.tail(self.len()).into_iter()
    }
}

impl<'a> IntoIterator for &'a SlotList {
    type Item = &'a FilledSlot;
    type IntoIter = std::slice::Iter<'a, FilledSlot>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl Default for SlotList {
    fn default() -> SlotList {
        SlotList::from_iter([])
    }
}

impl PartialEq for SlotList {
    fn eq(&self, other: &SlotList) -> bool {
        self.len() == other.len() && **self == **other
    }
}

impl fmt::Debug for SlotList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}
