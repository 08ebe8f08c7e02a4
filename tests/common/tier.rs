//! The two tiers of tests.
//!
//! `cargo test` is unoptimized and runs searches and random runs at a small size. `cargo test-full` is optimized and runs
//! them at full size; `build.rs` sets `cfg(full_tests)` in every optimized build.
//!
//! A test that needs more than about a second unoptimized shrinks its work with [`by_tier`] or [`sample`]. If it has no
//! smaller size, mark it with `#[cfg_attr(not(full_tests), ignore = "cargo test-full")]`. Such a *slow* test still runs
//! unoptimized in `.ci/run`. If it needs many runs or a long search, also begin its name with `heavy_`, which leaves it
//! to `.ci/run soak`. A test with a plain `#[ignore]` needs that prefix too.
//!
//! The core always runs in both tiers: the transcripts, the safety of each protocol, and the claims of the lessons.

use std::sync::Mutex;
use std::time::Duration;

/// Whether this is the full tier.
pub const FULL: bool = cfg!(full_tests);

/// Chooses a size for the current tier.
pub const fn by_tier<T: Copy>(fast: T, full: T) -> T {
    if FULL { full } else { fast }
}

/// Every `step`th case in the fast tier, and all cases in the full tier.
pub fn sample<T>(cases: impl IntoIterator<Item = T>, step: usize) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(by_tier(step, 1))
}

/// Whether a limit on processor time was met. Limits are promises about optimized code, so only the full tier enforces them.
pub fn is_in_time(took: Duration, limit: Duration) -> bool {
    !FULL || took < limit
}

/// Checks independent cases on up to four threads, and returns the results in no particular order.
pub fn in_parallel<T: Send, R: Send>(
    cases: impl IntoIterator<Item = T>,
    check: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    let cases = Mutex::new(cases.into_iter().collect::<Vec<_>>().into_iter());
    let next = || cases.lock().unwrap().next();
    // A large search takes hundreds of megabytes, so more threads could exhaust the memory.
    let threads = std::thread::available_parallelism().map_or(1, usize::from).min(4);
    std::thread::scope(|scope| {
        let work = || std::iter::from_fn(next).map(&check).collect::<Vec<_>>();
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|worker| worker.join().expect("a case failed")).collect()
    })
}
