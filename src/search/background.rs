//! Work in the background: its progress can be read, and it can be stopped at any time.
//!
//! Without threads, the work continues for some milliseconds whenever its result is requested. So long work contains
//! [`pause`]s.

use std::future::{Future, poll_fn};
use std::pin::pin;
use std::task::{Context, Poll, Waker};

pub use crate::sim::threads::Background;

/// Lets other work continue.
pub(crate) async fn pause() {
    let mut has_paused = false;
    poll_fn(|_| if std::mem::replace(&mut has_paused, true) { Poll::Ready(()) } else { Poll::Pending }).await;
}

/// Runs work to its end.
pub(crate) fn finish<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    loop {
        if let Poll::Ready(done) = work.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return done;
        }
    }
}

/// Runs work that is usually short: here for up to so many pauses, and the rest in the background.
pub(crate) fn soon<T: Clone + Send + 'static>(
    work: impl Future<Output = T> + Send + 'static,
    pauses: usize,
) -> Result<T, Background<Option<T>>> {
    let mut work = Box::pin(work);
    for _ in 0..pauses {
        if let Poll::Ready(done) = work.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return Ok(done);
        }
    }
    Err(beside(work))
}

/// Runs work whose result is available only at its end.
pub(crate) fn beside<T: Clone + Send + 'static>(
    work: impl Future<Output = T> + Send + 'static,
) -> Background<Option<T>> {
    let mut work = Box::pin(work);
    Background::start(None, move || match work.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(done) => (Some(done), false),
        Poll::Pending => (None, true),
    })
}

old_names!(search::background);
