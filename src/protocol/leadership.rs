//! The messages and rules by which explanations recognize that a node leads, or has waited in vain for a leader.

use crate::model::{MessageKind, Rule};

/// How a protocol's nodes become leader, and show that they lead.
pub(super) struct Leadership {
    /// The messages that only a leader sends, and after which a follower waits for a whole timeout again.
    pub leader_messages: &'static [&'static MessageKind],
    /// The rules by which a node acts when it has heard from no leader, or its ballot has failed.
    pub timeout_rules: &'static [&'static Rule],
    /// The rule by which a node becomes leader.
    pub become_leader_rule: &'static Rule,
}
