//! Measures work in a way that the other tests, which run at the same time, do not disturb.

use std::time::{Duration, Instant};

/// Counts the processor time of the current thread on Linux, and the elapsed time elsewhere.
pub struct Stopwatch {
    started: Instant,
    used_before: Option<Duration>,
}

impl Stopwatch {
    pub fn start() -> Self {
        Self { started: Instant::now(), used_before: processor_time() }
    }

    /// The time since the start. Call it on the thread that started the stopwatch.
    pub fn used(&self) -> Duration {
        match (self.used_before, processor_time()) {
            (Some(before), Some(now)) => now - before,
            _ => self.started.elapsed(),
        }
    }
}

fn processor_time() -> Option<Duration> {
    if !cfg!(target_os = "linux") {
        return None;
    }
    let statistics = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    let nanoseconds = statistics.split_whitespace().next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds))
}
