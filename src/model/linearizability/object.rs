//! What the search needs to know about one key: how operations change its value, and when they ran.
//!
//! A history is linearizable if its operations, the [`Call`]s, can be put in one order that respects real time and
//! explains every result. The [`SequentialSpec`] says which results an order explains.

/// The response time of a call that will never be answered.
pub(crate) const NEVER_ANSWERED: u64 = u64::MAX;
/// The response time of a call that is still waiting for its answer.
pub(crate) const PENDING: u64 = u64::MAX - 1;

/// An operation on one key.
#[derive(Clone, Debug)]
pub(crate) struct Call<E> {
    /// Identifies the call in the results of a search.
    pub number: u64,
    pub invoked_at: u64,
    /// The time of the response, or else [`PENDING`] or [`NEVER_ANSWERED`]. These come after all other times, so
    /// that the search can compare any two calls by their times.
    pub responded_at: u64,
    /// The operation and its result.
    pub effect: E,
    /// The log index, if known. Calls with a lower index are tried first.
    pub log_index: u64,
    /// The client, if the times alone do not give the order of its calls because one starts when another ends.
    pub client: Option<u32>,
}

impl<E> Call<E> {
    /// Returns whether the call has received its response.
    pub(super) fn is_answered(&self) -> bool {
        self.responded_at < PENDING
    }

    /// Returns whether the call is unanswered, but may still be answered.
    pub(super) fn is_pending(&self) -> bool {
        self.responded_at == PENDING
    }

    /// Returns whether the call will never be answered.
    pub(super) fn is_abandoned(&self) -> bool {
        self.responded_at == NEVER_ANSWERED
    }

    /// Returns whether the client made this call at the very time when `other` was answered, and therefore after it.
    pub(crate) fn directly_follows(&self, other: &Call<E>) -> bool {
        let has_same_client = self.client.is_some() && other.client == self.client;
        has_same_client && other.responded_at == self.invoked_at && other.sort_key() < self.sort_key()
    }

    /// Orders the calls of one client. Calls that take no time at all are ordered by their numbers.
    fn sort_key(&self) -> (u64, u64, u64) {
        (self.invoked_at, self.responded_at, self.number)
    }
}

/// How an operation relates to the value before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AccessKind {
    /// It depends on the value and does not change it.
    Read,
    /// It replaces the value, whatever that was.
    Overwrite,
    /// It depends on the value and may change it.
    Update,
}

/// The sequential specification of a key (Herlihy and Wing, *Linearizability*, 1990, §2).
pub(crate) trait SequentialSpec {
    type Value: Clone + Ord;
    /// An operation together with its result. Equal effects are interchangeable.
    type Effect: Ord;

    /// Returns the value after the operation, or `None` if it cannot have had its result on this value.
    fn apply(&self, value: &Self::Value, effect: &Self::Effect) -> Option<Self::Value>;

    /// Returns how the operation relates to the value before it.
    fn access_kind(effect: &Self::Effect) -> AccessKind;

    /// The value that the operation needs to find, if only one will do.
    fn required_value(effect: &Self::Effect) -> Option<Self::Value>;

    /// The value that a write leaves, if that is always the same.
    fn assigned_value(effect: &Self::Effect) -> Option<Self::Value>;

    /// Returns `false` only if `value` differs from `required` and operations without an assigned value cannot turn
    /// it into that.
    fn may_become(value: &Self::Value, required: &Self::Value) -> bool;
}
