//! How long synod waits for a server.

use std::time::Duration;

/// The default limit for a response.
const RESPONSE_SECONDS: u64 = 2;
/// The default limit for the first response, before which the program may be compiled.
const START_SECONDS: u64 = 90;

/// The time limits of a server.
#[derive(Clone, Copy, Debug)]
pub struct TimeLimits {
    /// For the first response of a process.
    pub(super) start: Duration,
    /// For each later one.
    pub(super) response: Duration,
}

impl TimeLimits {
    /// The defaults, or the seconds of `--timeout` for every response.
    pub fn new(timeout: Option<u64>) -> TimeLimits {
        TimeLimits {
            start: Duration::from_secs(timeout.unwrap_or(START_SECONDS)),
            response: Duration::from_secs(timeout.unwrap_or(RESPONSE_SECONDS)),
        }
    }

    /// A longer `--timeout` than this limit, which does not shorten the start either.
    pub(super) fn longer_than(limit: Duration) -> u64 {
        START_SECONDS.max(2 * limit.as_secs())
    }
}
