//! The requests whose clients wait at a node.

use super::SlotValue;
use rpds::RedBlackTreeMapSync;
use std::hash::{Hash, Hasher};

/// Requests in the order of their arrival. No operation takes longer as they pile up, and copies share their contents.
/// The numbers of the arrivals only keep that order, so comparisons ignore them.
#[derive(Clone, Debug, Default)]
pub(super) struct Waiting {
    by_arrival: RedBlackTreeMapSync<u64, SlotValue>,
    arrivals: RedBlackTreeMapSync<SlotValue, u64>,
}

impl Waiting {
    pub fn is_empty(&self) -> bool {
        self.arrivals.is_empty()
    }

    pub fn contains(&self, request: &SlotValue) -> bool {
        self.arrivals.contains_key(request)
    }

    /// The requests, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &SlotValue> {
        self.by_arrival.values()
    }

    /// Adds a request that is not waiting yet.
    pub fn push(&mut self, request: SlotValue) {
        let arrival = self.by_arrival.last().map_or(0, |(newest, _)| newest + 1);
        self.by_arrival.insert_mut(arrival, request.clone());
        self.arrivals.insert_mut(request, arrival);
    }

    pub fn remove(&mut self, request: &SlotValue) {
        let Some(arrival) = self.arrivals.get(request) else { return };
        self.by_arrival.remove_mut(arrival);
        self.arrivals.remove_mut(request);
    }
}

impl PartialEq for Waiting {
    fn eq(&self, other: &Waiting) -> bool {
        self.iter().eq(other.iter())
    }
}

impl Eq for Waiting {}

impl Hash for Waiting {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.arrivals.size().hash(hasher);
        self.iter().for_each(|request| request.hash(hasher));
    }
}
