//! Raft's timers and options.
//!
//! A timer is declared as `Timer::new(name, index, random_stream, range)`. The index is its position in the protocol's
//! list of timers. [`Timer::random_stream`] identifies its random draws, and must never change, because seeded runs
//! depend on it. The last argument gives the range of its timeouts in milliseconds.
//!
//! An option is declared as `ProtocolOption::new(name, index, keywords, default)`. The index, which each option has for
//! itself, says where a configuration stores its value. With [`ProtocolOption::accepts_number`] the option also accepts a
//! positive number, and with [`ProtocolOption::accepts_range`] a range such as `150..300`. [`ProtocolOption::is_extension`]
//! marks an extension, which traces mention only if it is on. [`ProtocolOption::extension`] declares one that is `on` or
//! `off`, and off by default.

use crate::model::{ProtocolOption, Timer};
use crate::protocol::election_timeouts::{timeouts_ms, timeouts_option};

/// The range of election timeouts.
pub static ELECTION_TIMEOUTS: ProtocolOption = timeouts_option(2);

/// How long a follower or candidate waits for a leader.
pub static ELECTION: Timer = Timer::new("election", 0, 3, |config| timeouts_ms(&ELECTION_TIMEOUTS, config));

/// Shows the followers that the leader is up. It fires again and again, which [`Timer::is_heartbeat`] says.
pub static HEARTBEAT: Timer = Timer { is_heartbeat: true, ..Timer::new("heartbeat", 1, 4, |_| 50..=50) };

/// How long a leader waits for answers of a majority: the same as a follower for a leader (dissertation, §6.2). It runs
/// only with [`CHECK_QUORUM`].
pub static QUORUM_TIMER: Timer = Timer {
    needs_option: Some(&CHECK_QUORUM),
    ..Timer::new("quorum", 2, 9, |config| timeouts_ms(&ELECTION_TIMEOUTS, config))
};

/// Whether a new leader appends a no-op entry at once (§8).
pub static LEADER_NOOP: ProtocolOption = ProtocolOption::new("leader_noop", 0, &["on", "off"], "off");

/// The maximum number of entries in one AppendEntries.
pub static BATCH_SIZE: ProtocolOption =
    ProtocolOption { accepts_number: true, ..ProtocolOption::new("batch", 1, &["off"], "off") };

/// Enables PreVote (dissertation §9.6).
pub static PREVOTE: ProtocolOption = ProtocolOption::extension("prevote", 3);

/// Enables CheckQuorum (dissertation §6.2).
pub static CHECK_QUORUM: ProtocolOption = ProtocolOption::extension("check_quorum", 4);

/// Enables leader leases (dissertation §6.4.1).
pub static LEASE: ProtocolOption = ProtocolOption::extension("lease", 5);

/// Enables serial numbers, so that a retried request is executed only once (§8).
pub static SERIALS: ProtocolOption = ProtocolOption::extension("serials", 6);

/// The number of nodes in the initial configuration.
pub static INITIAL_MEMBERS: ProtocolOption = ProtocolOption {
    accepts_number: true,
    is_extension: true,
    ..ProtocolOption::new("members", 7, &["off"], "off")
};

/// Enables joint consensus for membership changes (§6).
pub static JOINT: ProtocolOption = ProtocolOption::extension("joint", 9);

/// The number of witnesses: nodes that vote but apply no commands.
pub static WITNESSES: ProtocolOption = ProtocolOption {
    accepts_number: true,
    is_extension: true,
    ..ProtocolOption::new("witnesses", 8, &["off"], "off")
};
