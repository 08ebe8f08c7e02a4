//! The range of election timeouts, which Raft and Multi-Paxos with elections share.
//!
//! Only Raft offers the option. A comparison copies it to Multi-Paxos, which therefore has no option with its index.

use crate::model::{Config, ProtocolOption, TimeRange};
use std::ops::RangeInclusive;

/// The range of election timeouts.
pub static TIMEOUTS: ProtocolOption =
    ProtocolOption { spans: true, ..ProtocolOption::new("timeouts", 2, &["random", "equal"], "random") };

/// The range that the option [`TIMEOUTS`] sets, by default 150 to 300 ms (Raft §5.2, §9.3).
pub(super) fn election_timeouts_ms(config: &Config) -> RangeInclusive<u64> {
    match config.span(&TIMEOUTS) {
        Some(TimeRange(low, high)) => low..=high,
        None if config.is(&TIMEOUTS, "equal") => 200..=200,
        None => 150..=300,
    }
}
