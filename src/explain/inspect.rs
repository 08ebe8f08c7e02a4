//! Looks inside a message or a node.
//!
//! - [`MessageReport`] has each field of a message beside the receiver's value that it is compared with, and a
//!   [`DeliveryPrediction`] of what the receiver would do.
//! - [`NodeReport`] has a node's state in two groups: on disk and in memory.
//!
//! Neither trusts the protocol's description. The prediction delivers the message on a copy of the cluster, and the
//! disk is what a copy of the node still has after a crash. So both hold under injected bugs.
//!
//! Each protocol has a [`Guide`], which only says what to show and what to put side by side.

use crate::model::{AnyEnvelope, Datum, NodeFacts, NodeSet, Profile};
use crate::protocol;
use message::Comparison;

mod message;
mod node;
mod paxos;
mod prediction;
mod raft;
mod replication;
mod two_phase_commit;
mod value;

pub(crate) use message::fields_line;
pub use message::{CheckResult, FieldRow, MessageReport};
pub use node::{NodeReport, Variable};
pub use prediction::DeliveryPrediction;
pub(crate) use value::ValueWriter;

/// The inside of a message or of a node.
#[derive(Clone, Debug)]
pub enum Inspection {
    /// A message in flight.
    Message(MessageReport),
    /// A node, which may be down.
    Node(NodeReport),
}

impl Inspection {
    /// The sender and the receiver, or the node.
    pub fn nodes(&self) -> NodeSet {
        match self {
            Inspection::Message(report) => NodeSet::from_iter([report.message.from(), report.message.to()]),
            Inspection::Node(report) => NodeSet::from_iter([report.node]),
        }
    }
}

/// What the inspector knows about a protocol.
struct Guide {
    /// The fields of a message. They are displayed in camel case.
    fields: fn(&dyn AnyEnvelope) -> Vec<(&'static str, Datum)>,
    /// What the receiver compares the field of this name with.
    compare: fn(&str, &dyn AnyEnvelope, &NodeFacts) -> Option<Comparison>,
    /// The variables that a correct node keeps on disk.
    persistent: fn(&NodeFacts) -> Vec<Variable>,
    /// The variables that it keeps in memory, as far as its role uses them.
    volatile: fn(&NodeFacts) -> Vec<Variable>,
}

impl Guide {
    /// For a protocol of another crate: all its stored facts, without comparisons.
    const PLAIN: Guide = Guide {
        fields: |message| message.fields(),
        compare: |_, _, _| None,
        persistent: |node| node::stored_facts(node, |field| field.is_on_disk()),
        volatile: |node| node::stored_facts(node, |field| !field.is_on_disk()),
    };

    fn of(profile: &Profile) -> &'static Guide {
        let guides = [
            (&protocol::raft::PROFILE, &raft::GUIDE),
            (&protocol::paxos::PROFILE, &paxos::SINGLE_DECREE),
            (&protocol::multi_paxos::PROFILE, &paxos::MULTI),
            (&protocol::passive::PROFILE, &replication::PASSIVE),
            (&protocol::active::PROFILE, &replication::ACTIVE),
            (&protocol::two_phase_commit::PROFILE, &two_phase_commit::GUIDE),
        ];
        let found = guides.into_iter().find(|(known, _)| std::ptr::eq(*known, profile));
        found.map_or(&Guide::PLAIN, |(_, guide)| guide)
    }
}
