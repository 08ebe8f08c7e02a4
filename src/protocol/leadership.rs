//! The messages and rules by which explanations recognize that a node leads, or has waited in vain for a leader.

use crate::model::{MessageKind, Rule};

/// How a protocol's leaders come into office, and show that they hold it.
pub(super) struct Leadership {
    /// The messages that only a leader sends, and after which a follower waits for a whole timeout again.
    pub signs: &'static [&'static MessageKind],
    /// The rules by which a node acts when it has heard from no leader, or its ballot has failed.
    pub timeouts: &'static [&'static Rule],
    /// The rule by which a node becomes leader.
    pub victory: &'static Rule,
}
