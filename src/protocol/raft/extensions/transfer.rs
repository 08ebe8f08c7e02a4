//! Leadership transfer (Ongaro's dissertation, §3.10): a leader chooses its successor, for instance before maintenance.
//!
//! `transfer n1>n2` makes n1 refuse requests, bring n2 up to date and then tell it to start an election at once, with a
//! log as up-to-date as any. If n1 still leads after an election timeout, it gives up and serves clients again.

use super::membership;
use crate::model::{Datum, NodeId, UiText};
use crate::protocol::raft::fields::{LOG, MATCH, MEMBERS, ROLE, TRANSFEREE};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{ELECTION, Out, Raft, Role, rules};

/// A leader's state of a leadership transfer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Transfer {
    /// The successor, until the transfer is given up.
    pub(crate) transferee: Option<NodeId>,
    /// Whether the successor has been told to start its election.
    timeout_now_sent: bool,
    /// Whether TimeoutNow was sent in this term, so that a successor may be elected despite the lease.
    pub(crate) may_be_elected: bool,
}

impl Raft {
    /// Starts to hand the leadership over to another voter.
    pub(crate) fn start_transfer(&mut self, transferee: NodeId, out: &mut Out) -> Result<(), UiText> {
        let is_eligible = transferee != self.id
            && self.extensions.members.voters.contains(transferee)
            && !membership::is_witness(transferee, &out.world);
        if self.role != Role::Leader || !is_eligible {
            let key = if self.role == Role::Leader { "refusal.no-heir" } else { "refusal.not-leading" };
            return Err(UiText::plain(key).with("node", self.id).with("other", transferee));
        }

        self.extensions.transfer =
            Transfer { transferee: Some(transferee), timeout_now_sent: false, ..self.extensions.transfer };
        out.arm(&ELECTION);

        // A successor that lacks entries gets them first, and TimeoutNow after its reply.
        let has_handed_over = self.maybe_send_timeout_now(transferee, out);
        if !has_handed_over {
            let last = self.last_index();
            let reason = out.because(&rules::BRING_UP_TO_DATE).reading_new(&ROLE).with("heir", transferee);
            reason.with_new_value("known", self.match_index.get(transferee), MATCH.node(transferee));
            reason.with_new_value("last", last, LOG.index(last));
            self.send_entries(transferee, out);
        }
        Ok(())
    }

    /// Refuses a client during a transfer, because the successor would lack its entry. Returns whether it did.
    pub(crate) fn rejects_during_transfer(&self, command: impl Into<Datum>, out: &mut Out) -> bool {
        let Some(transferee) = self.extensions.transfer.transferee else { return false };

        let reason = out.because(&rules::HANDING_OVER).reading_new(&ROLE).with("command", command);
        reason.with_new_value("heir", transferee, &TRANSFEREE);
        !out.has_bug(&rules::TRANSFER_KEEPS_SERVING)
    }

    /// Sends TimeoutNow once the successor is known to have the whole log. Returns whether it did.
    pub(crate) fn maybe_send_timeout_now(&mut self, to: NodeId, out: &mut Out) -> bool {
        let last = self.last_index();
        let transfer = self.extensions.transfer;
        let is_awaited = transfer.transferee == Some(to) && !transfer.timeout_now_sent;
        if !is_awaited || self.match_index.get(to) < last {
            return false;
        }

        let reason = out.because(&rules::HAND_OVER).reading_new(&ROLE).with("heir", to);
        reason.with_new_value("last", last, MATCH.node(to)).with("term", self.term());

        self.extensions.transfer =
            Transfer { transferee: Some(to), timeout_now_sent: true, may_be_elected: true };
        out.send(to, Message::TimeoutNow(self.term()));
        true
    }

    /// Gives up a transfer that has taken a whole election timeout. A leader runs that timer only during a transfer.
    pub(crate) fn abort_transfer(&mut self, out: &mut Out) {
        let transferee = self.extensions.transfer.transferee.take();
        self.explain_with_term(&rules::GIVE_UP_TRANSFER, out).with_old_value("heir", transferee, &TRANSFEREE);
    }

    /// TimeoutNow: starts an election at once, without PreVote.
    pub(crate) fn handle_timeout_now(&mut self, term: u64, out: &mut Out) {
        if term < self.term() {
            self.explain_stale(&rules::CALLED_LATE, term, out);
        } else if !self.can_campaign() && out.world.config.format.ignores_timeout_now_at_nonvoter() {
            out.because(&rules::CALLED_IN_VAIN).with_new_value(
                "members",
                self.extensions.members.voters,
                &MEMBERS,
            );
        } else {
            self.start_election(true, out);
        }
    }
}
