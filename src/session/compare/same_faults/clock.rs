//! The twin's clock, which advances with that of the main run and may get ahead of it by a limited amount.

use crate::sim::Simulation;

/// Two of the longest election timeouts that a cluster has by default.
const MIN_CATCH_UP_MS: u64 = 600;

/// The time up to which the twin may run.
#[derive(Clone, Copy, Debug)]
pub(super) struct TwinClock {
    /// The time of the main run's last step.
    main_ms: u64,
    /// How far the twin is ahead. It never shrinks.
    lead_ms: u64,
    /// How much further it may get ahead.
    allowance_ms: u64,
    /// How far it may catch up after each outside event or change of leader: two of its longest timeouts.
    catch_up_ms: u64,
}

impl TwinClock {
    pub fn new(twin: &dyn Simulation) -> TwinClock {
        let ranges = twin.profile().timers.iter().map(|timer| timer.timeout_range(twin.config()));
        let catch_up_ms = ranges.map(|range| 2 * range.end()).fold(MIN_CATCH_UP_MS, u64::max);
        TwinClock { main_ms: 0, lead_ms: 0, allowance_ms: catch_up_ms, catch_up_ms }
    }

    pub fn now(self) -> u64 {
        self.main_ms + self.lead_ms
    }

    /// Advances by as much as the main run has.
    pub fn follow_main(&mut self, main_ms: u64) {
        debug_assert!(main_ms >= self.main_ms, "the steps of the main run come in order");
        self.main_ms = main_ms;
    }

    pub fn may_run_ahead(self) -> bool {
        self.allowance_ms > 0
    }

    pub fn renew_allowance(&mut self) {
        self.allowance_ms = self.catch_up_ms;
    }

    /// Advances to a time without the main run, and returns whether the allowance was enough for that.
    pub fn run_ahead_to(&mut self, time: u64) -> bool {
        let wait_ms = time.saturating_sub(self.now());
        if wait_ms > self.allowance_ms {
            return false;
        }
        self.allowance_ms -= wait_ms;
        self.lead_ms += wait_ms;
        true
    }
}
