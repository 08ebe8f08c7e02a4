//! The range of election timeouts, for which Raft and Multi-Paxos with elections each have an option.

use crate::model::{Config, ProtocolOption, TimeRange};
use std::ops::RangeInclusive;

/// The option that sets the range, with this index among a protocol's options.
pub(super) const fn timeouts_option(index: usize) -> ProtocolOption {
    ProtocolOption {
        accepts_range: true,
        ..ProtocolOption::new("timeouts", index, &["random", "equal"], "random")
    }
}

/// The range that such an option sets, by default 150 to 300 ms (Raft §5.2, §9.3).
pub(super) fn timeouts_ms(option: &ProtocolOption, config: &Config) -> RangeInclusive<u64> {
    match config.option_range(option) {
        Some(TimeRange(low, high)) => low..=high,
        None if config.option_is(option, "equal") => 200..=200,
        None => 150..=300,
    }
}
