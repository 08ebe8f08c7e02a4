//! Background work that reports progress and can be canceled at any time.
//!
//! Without threads, the work runs for a few milliseconds whenever its result is polled, so long tasks must
//! [pause](crate::util::tasks::yield_now) regularly.

use crate::util::tasks::poll;

pub use crate::util::threads::Background;

/// Whether this build is optimized. Otherwise searches take about ten times as long.
#[cfg(feature = "screen")]
pub(crate) const IS_OPTIMIZED: bool = !matches!(env!("OPT_LEVEL").as_bytes(), b"0");
/// In an unoptimized build, a search that takes this many seconds mentions `--release`.
#[cfg(feature = "screen")]
pub(crate) const LONG_SEARCH_SECONDS: u64 = 3;

/// Runs a task that is usually short on this thread. Returns its result if it ends within `max_polls` polls.
/// Otherwise the task moves to the background, and `Err` holds its handle.
pub(crate) fn run_or_spawn<T: Clone + Send + 'static>(
    task: impl Future<Output = T> + Send + 'static,
    max_polls: usize,
) -> Result<T, Background<Option<T>>> {
    let mut task = Box::pin(task);
    for _ in 0..max_polls {
        if let Some(result) = poll(&mut task) {
            return Ok(result);
        }
    }
    Err(spawn(task))
}

/// Runs a task in the background. The result is `None` until it completes.
pub(crate) fn spawn<T: Clone + Send + 'static>(
    task: impl Future<Output = T> + Send + 'static,
) -> Background<Option<T>> {
    let mut task = Box::pin(task);
    let no_result_yet = None;
    Background::start(no_result_yet, move || {
        let result = poll(&mut task);
        let has_more_work = result.is_none();
        (result, has_more_work)
    })
}
