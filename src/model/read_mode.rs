//! The ways in which a node can answer a client's read.

use super::Datum;
use strum::IntoStaticStr;

/// How a node answers a read. Each protocol offers some of these.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum ReadMode {
    /// The leader first confirms with a majority that it still leads (ReadIndex).
    Index,
    /// Any node answers at once from its own state.
    Local,
    /// A node that considers itself the leader answers at once.
    Leader,
    /// The read goes through the log, like a write.
    Log,
    /// The leader answers at once while it holds a lease.
    Lease,
}

impl ReadMode {
    /// The name in scripts and traces.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl From<ReadMode> for Datum {
    fn from(mode: ReadMode) -> Datum {
        mode.name().into()
    }
}
