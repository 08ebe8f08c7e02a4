//! Checks that the sender of a delivered message was allowed to send it.
//!
//! Many traces record a request only when it arrives. A follower that obeys a request from a false leader follows the
//! rules, even if it loses committed entries, so the sender must be blamed. The sender's state at the time is not
//! known, but its lines show which role, vote and log it had in the message's term.
//!
//! The `evidence` sums up those lines for the whole trace. A string such as `"sender-not-leader"` names the sentence
//! that describes the mistake, and `with` adds the values for it: `is` for the actual value, and `right` for the
//! expected one.

use super::Recording;
use super::spec::Breach;
use super::spec::requirements::{ONE_VOTE, Requirement, SEND_ENTRIES, VOTE_REQUEST};
use crate::model::rule::{RECORDED_VIOLATION, SUSPECTED_VIOLATION};
use crate::model::{NodeId, Reason};
use crate::protocol::KnownPast;
use crate::protocol::raft::message::{AppendEntries, Message};
use crate::protocol::raft::{Out, Raft, Role};

/// Returns the violation by the sender of the message that the step with this number receives, if there is one.
pub(super) fn check(
    recording: &Recording,
    number: usize,
    received: Option<&Message>,
    past: Option<&KnownPast<'_, Raft>>,
    is_receiver_wrong: bool,
    out: &Out,
) -> Option<Reason> {
    // A message whose sending is in the trace was checked then.
    let is_send_recorded = recording.steps[number - 1].unrecorded_send.is_none();
    if is_send_recorded {
        return None;
    }

    let message = received?;
    let delivery = Delivery { recording, number, from: out.sender?, to: out.node, term: message.term() };
    // A receiver that wrongly stays leader in a new term is no evidence against the sender.
    if is_receiver_wrong && recording.evidence.leader(delivery.term) == Some(delivery.to) {
        return None;
    }

    let sender = (past?.node)(delivery.from);
    let reason = delivery.check(message, sender)?;

    // A suspicion about the sender must not hide what is known about the receiver.
    let is_certain = reason.bug == Some(&RECORDED_VIOLATION);
    if is_receiver_wrong && !is_certain { None } else { Some(reason) }
}

/// The arrival of a message whose sending was not recorded.
struct Delivery<'a> {
    recording: &'a Recording,
    /// The step number, counted from 1.
    number: usize,
    from: NodeId,
    to: NodeId,
    /// The term of the message.
    term: u64,
}

impl Delivery<'_> {
    /// Checks a message, given the state that its sender has when it arrives.
    fn check(&self, message: &Message, sender: &Raft) -> Option<Reason> {
        let still_leads = sender.role == Role::Leader && sender.term() == self.term;
        match message {
            Message::AppendEntries(append) if still_leads && is_from_log_of(append, sender) => None,
            Message::AppendEntries(append) => self.check_leader().or_else(|| self.check_entries(append)),
            Message::InstallSnapshot(_) if !still_leads => self.check_leader(),
            Message::RequestVote(_) => self.check_candidate(),
            Message::VoteReply { vote_granted: true, .. } => self.check_voter(),
            _ => None,
        }
    }

    /// Only the leader of a term sends AppendEntries and InstallSnapshot in it.
    fn check_leader(&self) -> Option<Reason> {
        let Delivery { recording, number, from, term, .. } = *self;
        let evidence = &recording.evidence;
        let facts = evidence.term(term, from);
        if facts.is_some_and(|facts| facts.was_leader) {
            return None;
        }

        // Another node has led the term.
        if let Some(leader) = evidence.leader(term) {
            let mut reason = self.blame_sender(&SEND_ENTRIES, "sender-other-leader");
            reason.with("leader", leader);
            return Some(reason);
        }

        // The sender's own lines rule out that it was leader when it sent the message.
        let mut reason = self.blame_sender(&SEND_ENTRIES, "sender-not-leader");
        if let Some(facts) = facts {
            // The order of lines from different files is not certain.
            let is_still_candidate = recording.files.len() == 1 && facts.last_candidate_step > number;
            if facts.cannot_have_campaigned || is_still_candidate {
                return Some(reason);
            }
        }

        // The sender may have become leader after its last line, or before its first one.
        let may_have_led_earlier = recording.starts_mid_run && facts.is_none();
        if !evidence.records_role_after(from, number) || may_have_led_earlier {
            return None;
        }

        // No line shows the sender as leader, but that line may be missing.
        if evidence.may_lack_lines {
            reason
                .with("missing", "judge.missing-vote")
                .violated_by_with_text(&SUSPECTED_VIOLATION, "sender-not-leader");
        }
        Some(reason)
    }

    /// A leader only appends, so its entries at any point of the term are also in its last log of that term.
    fn check_entries(&self, append: &AppendEntries) -> Option<Reason> {
        if self.recording.has_unknown_entries {
            return None;
        }
        let leader_log = &self.recording.evidence.term(self.term, self.from)?.leader_log;
        let sent_log = append.entries.log();

        let first = append.prev_log_index().max(1);
        let last = leader_log.last_index().min(sent_log.last_index());
        let index = (first..=last).find(|index| leader_log.term_at(*index) != sent_log.term_at(*index))?;

        let mut reason = self.blame_sender(&SEND_ENTRIES, "sender-other-entry");
        reason
            .with("index", index)
            .with("is", sent_log.term_at(index))
            .with("right", leader_log.term_at(index));
        Some(reason)
    }

    /// Only a candidate sends RequestVote.
    fn check_candidate(&self) -> Option<Reason> {
        let facts = self.recording.evidence.term(self.term, self.from)?;
        if !facts.cannot_have_campaigned || facts.campaigned() {
            return None;
        }
        Some(self.blame_sender(&VOTE_REQUEST, "sender-not-candidate"))
    }

    /// A node grants its vote only to the candidate for which it has voted in the term.
    fn check_voter(&self) -> Option<Reason> {
        let evidence = &self.recording.evidence;
        let voted_for = evidence.term(self.term, self.from)?.voted_for;
        let receiver_campaigned = evidence.term(self.term, self.to)?.campaigned();
        if !receiver_campaigned || voted_for.contains(self.to) {
            return None;
        }

        let other_candidate = voted_for.iter().next()?;
        let mut reason = self.blame_sender(&ONE_VOTE, "yes");
        reason.with("is", self.to).with("right", other_candidate);
        Some(reason)
    }

    fn blame_sender(&self, requirement: &'static Requirement, key: &'static str) -> Reason {
        Breach::new(requirement, key)
            .with("peer", self.to)
            .with("term", self.term)
            .into_reason(self.from, None)
    }
}

/// Whether the entries of a request, and all before them, are in the leader's log.
fn is_from_log_of(append: &AppendEntries, leader: &Raft) -> bool {
    let last = append.entries.last_index();
    leader.disk.log.digest_at(last) == append.entries.log().digest_at(last)
}
