//! The two tiers of tests, and their sizes.
//!
//! | Command | Tier | Size |
//! |---|---|---|
//! | `cargo test` | Fast: unoptimized | Small: as below, and reduced again by [`Thin::thin`] and [`by_size`] |
//! | `SYNOD_TEST_ALL_CASES=1 cargo test`, as in `.ci/run` | Fast, without a rebuild | Every listed case, and the searches and random runs that [`by_tier`] and [`sample`] leave |
//! | `cargo test-full` | Full: `build.rs` sets `cfg(full_tests)` in every optimized build | Full |
//!
//! Use these functions to keep a test within about half a second in `cargo test`. If it has no smaller size, mark it with
//! `#[cfg_attr(not(full_tests), ignore = "cargo test-full")]`. Such a *slow* test still runs unoptimized in `.ci/run`. If
//! it needs many runs or a long search, also begin its name with `heavy_`, which leaves it to `.ci/run soak`. A test with
//! a plain `#[ignore]` needs that prefix too.
//!
//! The core is never thinned or marked as slow: the transcripts, the safety of each protocol, and the claims of the
//! lessons. Nor is a test that compares snapshots.

use std::sync::{LazyLock, Mutex};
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

/// Whether this is the small size of the fast tier.
pub fn is_small() -> bool {
    static WANTS_ALL_CASES: LazyLock<bool> =
        LazyLock::new(|| std::env::var_os("SYNOD_TEST_ALL_CASES").is_some_and(|value| !value.is_empty()));
    !FULL && !*WANTS_ALL_CASES
}

/// Chooses one value for the small size, and another for CI and the full tier.
pub fn by_size<T>(small: T, usual: T) -> T {
    if is_small() { small } else { usual }
}

/// Shortens a list of independent cases, as in `for size in SIZES.thin(3)`.
pub trait Thin: IntoIterator + Sized {
    /// Every `step`th case at the small size, but at least one, and otherwise all.
    ///
    /// The test's name decides which is the first, so that the tests do not all skip the same protocol or language.
    fn thin(self, step: usize) -> impl Iterator<Item = Self::Item> {
        let cases = Vec::from_iter(self);
        let step = by_size(step, 1).min(cases.len()).max(1);
        let name_sum: usize =
            std::thread::current().name().unwrap_or_default().bytes().map(usize::from).sum();
        cases.into_iter().skip(name_sum % step).step_by(step)
    }
}

impl<Cases: IntoIterator> Thin for Cases {}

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
