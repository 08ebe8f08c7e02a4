//! Coroutines without a runtime.
//!
//! Long work is an `async` function that calls [`yield_now`] regularly. Each [`poll`] runs it to its next pause, so
//! the caller can interleave several tasks, draw a frame in between, or give up.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

/// Work that can be resumed, and moved to another thread.
pub(crate) type Task<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// Returns to the caller of [`poll`] once.
pub(crate) fn yield_now() -> impl Future<Output = ()> {
    let mut has_paused = false;
    poll_fn(move |_| {
        if has_paused {
            return Poll::Ready(());
        }
        has_paused = true;
        Poll::Pending
    })
}

/// Runs a task up to its next pause. Returns its result if it has ended.
pub(crate) fn poll<T>(task: &mut (impl Future<Output = T> + Unpin)) -> Option<T> {
    match Pin::new(task).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => Some(result),
        Poll::Pending => None,
    }
}

/// Runs a task to its end on this thread.
pub(crate) fn block_on<T>(task: impl Future<Output = T>) -> T {
    let mut task = pin!(task);
    loop {
        if let Some(result) = poll(&mut task) {
            return result;
        }
    }
}
