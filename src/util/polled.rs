//! Background work without a thread, and time limits without a clock.
//!
//! Platforms without threads work this way, and so do tests that must take the same course on every machine.

use std::fmt;
use std::sync::{Mutex, PoisonError};

/// The number of calls that count as a millisecond if there is no clock.
const CALLS_PER_MS: u64 = 10;

/// Returns a function that tells whether this time has passed, by counting how often it is called.
pub fn countdown(milliseconds: u64) -> impl FnMut() -> bool {
    let mut calls_left = milliseconds * CALLS_PER_MS;
    move || {
        calls_left = calls_left.saturating_sub(1);
        calls_left == 0
    }
}

/// Does one step of the work. Returns the new result and whether there is more to do.
type StepFn<T> = Box<dyn FnMut() -> (T, bool) + Send>;

/// How far the work has come.
struct Progress<T> {
    latest: T,
    /// `None` once the work is finished.
    step: Option<StepFn<T>>,
}

/// Work that advances only while it is polled.
pub struct Polled<T> {
    progress: Mutex<Progress<T>>,
}

impl<T: Clone> Polled<T> {
    pub fn new(initial: T, step: impl FnMut() -> (T, bool) + Send + 'static) -> Polled<T> {
        Polled { progress: Mutex::new(Progress { latest: initial, step: Some(Box::new(step)) }) }
    }

    /// Takes one step, and more until the time is up. Returns the latest result and whether it is final.
    pub fn poll(&self, mut is_time_up: impl FnMut() -> bool) -> (T, bool) {
        let mut progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);

        while let Some(step) = &mut progress.step {
            let (result, has_more) = step();
            progress.latest = result;
            if !has_more {
                progress.step = None;
            }
            if is_time_up() {
                break;
            }
        }
        (progress.latest.clone(), progress.step.is_none())
    }
}

impl<T> fmt::Debug for Polled<T> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Polled")
    }
}
