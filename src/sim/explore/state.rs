//! The compact encoding of a search state as a row of 32-bit words.
//!
//! Node states, messages and safety histories are stored elsewhere, so a row holds only their
//! [numbers](super::numbers):
//!
//! ```text
//! | history | reply | used (2 words) | sent | chain | one word per node … | one word per message in flight … |
//! ```
//!
//! - `history` is the safety history, against which the guarantees are checked.
//! - `reply` is the *pending reply*: a message that the very next move must deliver. Often there is none.
//! - `used` says how much of each bound the run has used up, such as one of two crashes ([`BoundUsage`]).
//! - `sent` and `chain` count messages, steps and message delays ([`PathCounters`]), if the goal reads those counts.
//! - A node's word is the number of its *host*: its state together with its disk and timers.
//! - A message's word is a packed [`Flight`].
//!
//! The constants below are the offsets into such a row. A [`StateList`] stores many rows back to back.

use super::Bounds;
use super::numbers::{HistoryNumber, HostNumber, MessageNumber};
use crate::model::{MAX_NODES, NodeId, NodeRenaming};

/// The offset of the safety history.
pub const HISTORY_OFFSET: usize = 0;
/// The offset of the reply that is delivered next: its number plus 1, or [`NO_REPLY`].
const REPLY: usize = 1;
/// The offset of the two words of [`BoundUsage`].
const USED: usize = 2;
/// The offset of the number of messages sent. It stays 0 unless the goal reads counts.
pub const SENT_COUNT_OFFSET: usize = 4;
/// The offset of the [`PathCounters`]. It stays 0 unless the goal reads counts.
pub const PATH_COUNTERS_OFFSET: usize = 5;
/// The offset of the first node.
pub const HOSTS_OFFSET: usize = 6;

/// The word at [`REPLY`] if no reply is pending.
const NO_REPLY: u32 = 0;

/// Returns the safety history of a state.
#[inline]
pub fn history(state: &[u32]) -> HistoryNumber {
    HistoryNumber { word: state[HISTORY_OFFSET] }
}

/// Returns the state of each node, in a state with this many nodes.
#[inline]
pub fn hosts(state: &[u32], nodes: usize) -> &[HostNumber] {
    &state[HOSTS_OFFSET..][..nodes]
}

/// Returns the [packed](Flight::pack) messages in flight in a state with this many nodes, without a pending reply.
#[inline]
pub fn packed_flights(state: &[u32], nodes: usize) -> &[u32] {
    &state[HOSTS_OFFSET + nodes..]
}

/// Returns the reply that must be delivered next, if there is one.
#[inline]
pub fn pending_reply(state: &[u32]) -> Option<MessageNumber> {
    let word = state[REPLY].checked_sub(1)?;
    Some(MessageNumber { word })
}

/// Sets or clears the reply that must be delivered next.
#[inline]
pub fn set_pending_reply(state: &mut [u32], reply: Option<MessageNumber>) {
    state[REPLY] = reply.map_or(NO_REPLY, |message| message.word + 1);
}

/// Two counters in one word: the steps of the search in the upper half, and the message delays in the lower half.
#[derive(Clone, Copy, Debug)]
pub struct PathCounters(u32);

impl PathCounters {
    const DELAY_BITS: u32 = 16;
    const DELAY_MASK: u32 = (1 << PathCounters::DELAY_BITS) - 1;

    /// Reads the counters of a state.
    pub fn of(state: &[u32]) -> PathCounters {
        PathCounters(state[PATH_COUNTERS_OFFSET])
    }

    /// Both counters, as they are stored in a state.
    pub fn packed(self) -> u32 {
        self.0
    }

    /// The number of moves since the start of the search.
    pub fn steps(self) -> u32 {
        self.0 >> PathCounters::DELAY_BITS
    }

    /// The length of the longest causal chain of messages.
    pub fn message_delays(self) -> u32 {
        self.0 & PathCounters::DELAY_MASK
    }

    /// Counts one more move.
    pub fn after_step(self) -> PathCounters {
        PathCounters(self.0 + (1 << PathCounters::DELAY_BITS))
    }

    /// Accounts for the delivery of a message that ends a causal chain of this length.
    pub fn after_delivery(self, depth: u32) -> PathCounters {
        PathCounters((self.0 & !PathCounters::DELAY_MASK) | self.message_delays().max(depth))
    }
}

/// When a message in flight may be delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeliveryWindow {
    /// At any time until its sender supersedes it, as by sending a newer request to the same receiver.
    UntilSuperseded = 0,
    /// At any time.
    AnyTime = 1,
    /// Never, because it was held when the search began.
    Held = 2,
    /// By the next move, because it is a reply.
    Next = 3,
}

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub struct Flight {
    pub message: MessageNumber,
    pub delivery: DeliveryWindow,
}

impl Flight {
    const DELIVERY_BITS: u32 = 2;

    /// Returns a message that may be delivered at any time.
    pub fn any_time(message: MessageNumber) -> Flight {
        Flight { message, delivery: DeliveryWindow::AnyTime }
    }

    /// Encodes the message as one word of a state.
    #[inline]
    pub fn pack(self) -> u32 {
        (self.message.word << Flight::DELIVERY_BITS) | self.delivery as u32
    }

    /// Decodes a word of a state. Its two lowest bits are the [`DeliveryWindow`], and the others the message.
    #[inline]
    pub fn unpack(word: u32) -> Flight {
        let delivery = match word % (1 << Flight::DELIVERY_BITS) {
            0 => DeliveryWindow::UntilSuperseded,
            1 => DeliveryWindow::AnyTime,
            2 => DeliveryWindow::Held,
            _ => DeliveryWindow::Next,
        };
        Flight { message: MessageNumber { word: word >> Flight::DELIVERY_BITS }, delivery }
    }
}

/// Iterates over the messages in flight in a state with this many nodes, including a pending reply.
#[inline]
pub fn flights(state: &[u32], nodes: usize) -> impl Iterator<Item = Flight> {
    let reply = pending_reply(state).map(|message| Flight { message, delivery: DeliveryWindow::Next });
    packed_flights(state, nodes).iter().map(|word| Flight::unpack(*word)).chain(reply)
}

/// How much of each bound a run has used, as sixteen counters of four bits.
#[derive(Clone, Copy, Debug)]
pub struct BoundUsage(u64);

/// One of the counters of [`BoundUsage`].
#[derive(Clone, Copy)]
pub enum Counter {
    /// The timeouts of the node with this index.
    Timeouts {
        node_index: usize,
    },
    Requests,
    Heartbeats,
    Crashes,
    Drops,
    Duplicates,
    /// The messages that were delayed instead of dropped.
    LateMessages,
    Reads,
}

impl Counter {
    const BITS: usize = 4;

    /// The position of the counter's lowest bit. The timeouts of the nine nodes come first.
    #[inline]
    fn shift(self) -> usize {
        let index = match self {
            Counter::Timeouts { node_index } => node_index,
            Counter::Requests => 9,
            Counter::Heartbeats => 10,
            Counter::Crashes => 11,
            Counter::Drops => 12,
            Counter::Duplicates => 13,
            Counter::LateMessages => 14,
            Counter::Reads => 15,
        };
        index * Counter::BITS
    }
}

impl BoundUsage {
    /// Reads the counters of a state.
    #[inline]
    pub fn of(state: &[u32]) -> BoundUsage {
        BoundUsage(u64::from(state[USED]) | (u64::from(state[USED + 1]) << u32::BITS))
    }

    /// All counters as one number, for hashing.
    #[inline]
    pub fn bits(self) -> u64 {
        self.0
    }

    /// Stores the counters in a state.
    #[inline]
    pub fn write_to(self, state: &mut [u32]) {
        state[USED] = self.0 as u32;
        state[USED + 1] = (self.0 >> u32::BITS) as u32;
    }

    /// Moves each node's count of timeouts to the counter of its new name.
    pub fn renamed(self, renaming: NodeRenaming) -> BoundUsage {
        let mut timeouts = 0;
        for node in NodeId::all(MAX_NODES) {
            let count = self.count(Counter::Timeouts { node_index: node.index() });
            let new_index = usize::from(renaming.new_name(node) - 1);
            timeouts += count << Counter::Timeouts { node_index: new_index }.shift();
        }

        let other_counters = self.0 & (u64::MAX << Counter::Requests.shift());
        BoundUsage(other_counters | timeouts)
    }

    /// Returns the value of a counter. Its largest value has all four bits set, and so serves as the mask.
    #[inline]
    pub fn count(self, counter: Counter) -> u64 {
        (self.0 >> counter.shift()) & Bounds::MAX_COUNT
    }

    /// Adds 1 to a counter, or returns `None` if that would exceed `max`. Unlimited bounds are not counted.
    #[inline]
    pub fn spend(self, counter: Counter, max: Option<u64>) -> Option<BoundUsage> {
        self.spend_many(counter, 1, max)
    }

    /// Like [`BoundUsage::spend`], for any amount.
    #[inline]
    pub fn spend_many(self, counter: Counter, amount: u64, max: Option<u64>) -> Option<BoundUsage> {
        let Some(max) = max else { return Some(self) };
        if self.count(counter) + amount > max {
            return None;
        }
        Some(BoundUsage(self.0 + (amount << counter.shift())))
    }

    /// Whether a counter can be increased once more.
    #[inline]
    pub fn has_left(self, counter: Counter, max: Option<u64>) -> bool {
        self.spend(counter, max).is_some()
    }
}

/// A list of encoded states in one contiguous buffer.
#[derive(Clone, Debug, Default)]
pub struct StateList {
    words: Vec<u32>,
    /// For each state, the index in `words` at which it ends.
    ends: Vec<usize>,
}

impl StateList {
    pub fn len(&self) -> usize {
        self.ends.len()
    }

    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    #[inline]
    pub fn push(&mut self, state: &[u32]) {
        self.words.extend_from_slice(state);
        self.ends.push(self.words.len());
    }

    #[inline]
    pub fn state(&self, index: usize) -> &[u32] {
        let start = if index == 0 { 0 } else { self.ends[index - 1] };
        &self.words[start..self.ends[index]]
    }

    /// Removes the last state.
    pub fn pop(&mut self) {
        self.ends.pop();
        self.words.truncate(self.ends.last().copied().unwrap_or(0));
    }

    /// Appends the first `count` states of another list.
    pub fn extend(&mut self, other: &StateList, count: usize) {
        let offset = self.words.len();
        let ends = &other.ends[..count];
        let word_count = ends.last().copied().unwrap_or(0);

        self.words.extend_from_slice(&other.words[..word_count]);
        self.ends.extend(ends.iter().map(|end| offset + end));
    }

    pub fn clear(&mut self) {
        self.words.clear();
        self.ends.clear();
    }

    /// Returns the memory in use.
    pub fn bytes(&self) -> usize {
        self.words.capacity() * size_of::<u32>() + self.ends.capacity() * size_of::<usize>()
    }
}
