//! Parallel and background work on threads.
//!
//! On platforms without threads, `no_threads.rs` provides the same interface.

use super::polled::Polled;
use std::cell::Cell;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

/// The most states that one poll of a deterministic search visits, so that a test pays only for what it waits for.
const MAX_DETERMINISTIC_SLICE: u64 = 250;

thread_local! {
    static IS_DETERMINISTIC: Cell<bool> = const { Cell::new(false) };
}

/// Makes the work that this thread starts independent of the scheduler and the clock, for tests of the screen.
///
/// Searches use no other thread, background work takes one step whenever it is polled, and the time slices of a long
/// command count its steps.
pub fn make_deterministic() {
    IS_DETERMINISTIC.set(true);
}

/// Whether this thread has called [`make_deterministic`].
pub fn is_deterministic() -> bool {
    IS_DETERMINISTIC.get()
}

/// Returns the number of threads to use.
pub fn thread_count() -> usize {
    if is_deterministic() {
        return 1;
    }
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Returns the number of states between two checks for interruption. With threads, it is not limited.
pub fn states_per_slice(states: u64) -> u64 {
    if is_deterministic() { states.min(MAX_DETERMINISTIC_SLICE) } else { states }
}

/// Runs each worker on its own thread. The workers take items from a shared queue.
pub fn for_each_parallel<W: Send, T>(
    workers: &mut [W],
    items: impl Iterator<Item = T> + Send,
    work: impl Fn(&mut W, T) + Sync,
) {
    if is_deterministic()
        && let Some(worker) = workers.first_mut()
    {
        return items.for_each(|item| work(worker, item));
    }

    // The queue is locked only inside this closure, and not while a worker processes its item.
    let queue = Mutex::new(items);
    let next_item = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();

    std::thread::scope(|scope| {
        for worker in workers {
            scope.spawn(|| {
                while let Some(item) = next_item() {
                    work(worker, item);
                }
            });
        }
    });
}

/// What a background thread shares with its owner.
#[derive(Debug)]
struct Shared<T> {
    latest: Mutex<T>,
    should_stop: AtomicBool,
}

impl<T> Shared<T> {
    fn lock_latest(&self) -> MutexGuard<'_, T> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Where background work runs.
#[derive(Debug)]
enum Work<T> {
    OnThread { shared: Arc<Shared<T>>, thread: JoinHandle<()> },
    Polled(Box<Polled<T>>),
}

/// Work on a background thread. Dropping this stops the work without waiting for it.
#[derive(Debug)]
pub struct Background<T> {
    work: Work<T>,
}

impl<T: Clone + Send + 'static> Background<T> {
    /// Starts with an initial result. Each step returns a new result and whether there is more to do.
    pub fn start(initial: T, mut step: impl FnMut() -> (T, bool) + Send + 'static) -> Background<T> {
        if is_deterministic() {
            return Background { work: Work::Polled(Box::new(Polled::new(initial, step))) };
        }

        let shared = Arc::new(Shared { latest: Mutex::new(initial), should_stop: AtomicBool::new(false) });

        let thread_shared = Arc::clone(&shared);
        let thread = std::thread::spawn(move || {
            while !thread_shared.should_stop.load(Ordering::Relaxed) {
                let (result, has_more) = step();
                *thread_shared.lock_latest() = result;
                if !has_more {
                    return;
                }
            }
        });
        Background { work: Work::OnThread { shared, thread } }
    }

    /// The latest result, and whether it is final.
    pub fn poll(&self) -> (T, bool) {
        match &self.work {
            Work::Polled(work) => work.poll(|| true),
            Work::OnThread { shared, thread } => {
                // This is checked first. Otherwise the thread could finish after an older result has been read.
                let is_finished = thread.is_finished();
                let latest = shared.lock_latest().clone();
                (latest, is_finished)
            }
        }
    }
}

impl<T> Drop for Background<T> {
    fn drop(&mut self) {
        if let Work::OnThread { shared, .. } = &self.work {
            shared.should_stop.store(true, Ordering::Relaxed);
        }
    }
}
