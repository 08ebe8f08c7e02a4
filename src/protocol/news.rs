//! What the layers above need to know about messages and members, in the protocols that have it.

use super::paxos::message::REFUSE;
use super::two_phase_commit::message::NO;
use crate::model::{AnyEnvelope, Datum};

pub(crate) use super::raft::explain::members::describe as members;

/// Whether a message refuses what was asked: a vote, entries, a ballot or a transaction.
pub(crate) fn is_rejection(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    let says_no = !kind.tells.is_empty() && message.field(kind.tells) == Some(Datum::Flag(false));
    says_no || *kind == REFUSE || *kind == NO
}
