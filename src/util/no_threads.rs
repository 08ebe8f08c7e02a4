//! The equivalent of `threads.rs` for platforms without threads. Shared work runs sequentially, and
//! background work advances whenever it is polled.

use super::polled::{Polled, countdown};
use std::fmt;
use std::sync::OnceLock;

/// How long each poll works before it returns, in milliseconds.
const POLL_MS: u64 = 10;
/// The number of states that a search visits in a few milliseconds.
const MAX_SLICE_STATES: u64 = 100;

/// A monotonic clock in milliseconds, provided by the host.
pub static CLOCK: OnceLock<fn() -> u64> = OnceLock::new();

/// Returns a function that tells whether this time has passed. Without a clock, it counts the calls.
pub fn deadline_after(milliseconds: u64) -> impl FnMut() -> bool {
    let clock = CLOCK.get();
    let start = clock.map_or(0, |clock| clock());
    let mut is_counted_down = countdown(milliseconds);

    move || match clock {
        Some(clock) => clock() - start >= milliseconds,
        None => is_counted_down(),
    }
}

/// Returns the number of threads to use.
pub fn thread_count() -> usize {
    1
}

/// Limits the number of states between two checks for interruption to a few milliseconds of work.
pub const fn states_per_slice(states: u64) -> u64 {
    if states < MAX_SLICE_STATES { states } else { MAX_SLICE_STATES }
}

/// Runs all items on the first worker.
pub fn for_each_parallel<W: Send, T>(
    workers: &mut [W],
    items: impl Iterator<Item = T> + Send,
    work: impl Fn(&mut W, T) + Sync,
) {
    if let Some(worker) = workers.first_mut() {
        for item in items {
            work(worker, item);
        }
    }
}

/// Background work. It ends when this is dropped.
pub struct Background<T> {
    work: Polled<T>,
}

impl<T: Clone + Send + 'static> Background<T> {
    /// Starts with an initial result. Each step returns a new result and whether there is more to do.
    pub fn start(initial: T, step: impl FnMut() -> (T, bool) + Send + 'static) -> Background<T> {
        Background { work: Polled::new(initial, step) }
    }

    /// Works briefly, then returns the latest result and whether it is final.
    pub fn poll(&self) -> (T, bool) {
        self.work.poll(deadline_after(POLL_MS))
    }
}

impl<T> fmt::Debug for Background<T> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Background")
    }
}
