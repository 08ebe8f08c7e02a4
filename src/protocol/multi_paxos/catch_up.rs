//! How a node gets the decisions that it has missed.
//!
//! A Decide that leaves a hole makes its receiver send Learn, which is answered with a Decide for each missing slot.
//! Two rules keep the number of messages in proportion to the missed slots:
//!
//! 1. Only a Decide for a new highest slot leads to a Learn. The answers, which arrive in any order, do not.
//! 2. A Learn is ignored unless it names a slot beyond the previous answer, because that answer may still be in flight.
//!
//! There is no timer. If a Learn or a part of its answer is lost, the next new decision leads to another Learn.
//!
//! With elections, a heartbeat also leads to a Learn if its receiver is behind. On a slow link, several heartbeats arrive
//! before the answer does. So each says how many answers the leader has sent, and the Learn repeats that number. The
//! leader ignores one that has crossed an answer, however long a round trip takes.

use super::fields::{APPLIED, DECIDED};
use super::{Message, MultiPaxos, Out, rules};
use crate::model::NodeId;
use crate::protocol::paxos::Message::Decide;
use std::sync::Arc;

impl MultiPaxos {
    /// Asks the node that has announced a slot for the holes before it.
    pub(super) fn ask_for_missed(&self, announcer: NodeId, slot: u64, out: &mut Out) {
        if !out.world.config.format.asks_only_for_missing_decisions() {
            out.send(announcer, Message::RequestDecisions { after: self.last_applied });
        } else if slot == self.last_decided() {
            out.send(
                announcer,
                Message::RequestMissingDecisions { after: self.last_applied, known: self.unapplied_slots() },
            );
        }
    }

    /// Asks the sender of a heartbeat for the slots that only it has applied (*Paxos Made Simple*, §2.3).
    pub(super) fn ask_if_behind(
        &self,
        leader: NodeId,
        leader_applied: u64,
        answered_requests: u64,
        out: &mut Out,
    ) {
        let last_applied = self.last_applied;
        if last_applied < leader_applied {
            out.because(&rules::BEHIND).with("last", leader_applied).with_new_value(
                "hole",
                last_applied + 1,
                &APPLIED,
            );
            out.send(
                leader,
                Message::Behind { last_applied, known_slots: self.unapplied_slots(), answered_requests },
            );
        }
    }

    /// The decided slots that wait behind a hole.
    fn unapplied_slots(&self) -> Arc<[u64]> {
        self.decided.range(self.last_applied + 1..).map(|(slot, _)| *slot).collect()
    }

    /// Answers the Learn that follows a heartbeat, unless this node has sent an answer since that heartbeat.
    pub(super) fn handle_behind(
        &mut self,
        from: NodeId,
        after: u64,
        known: &[u64],
        answers: u64,
        out: &mut Out,
    ) {
        if let Some(answered) = self.answered_up_to.get(&from)
            && answers < self.answers_to(from)
        {
            out.because(&rules::ALREADY_TOLD).with("slot", *answered);
            return;
        }
        self.answer_learn(from, after, known, out);
    }

    pub(super) fn answers_to(&self, node: NodeId) -> u64 {
        self.answers.get(&node).copied().unwrap_or(0)
    }

    /// Answers a Learn, unless the previous answer covers it.
    pub(super) fn handle_learn(&mut self, from: NodeId, after: u64, known: &[u64], out: &mut Out) {
        if let Some(answered) = self.answered_up_to.get(&from)
            && known.last() <= Some(answered)
        {
            out.because(&rules::ALREADY_TOLD).with("slot", *answered);
            return;
        }
        self.answer_learn(from, after, known, out);
    }

    fn answer_learn(&mut self, from: NodeId, after: u64, known: &[u64], out: &mut Out) {
        self.answered_up_to.insert(from, self.last_decided());
        if self.has_elections {
            *self.answers.entry(from).or_default() += 1;
        }
        self.send_decisions(from, after, known, out);
    }

    /// Sends a Decide for each decided slot after this one that is not `known`.
    pub(super) fn send_decisions(&self, to: NodeId, after: u64, known: &[u64], out: &mut Out) {
        let missed = self.decided.range(after + 1..).filter(|(slot, _)| known.binary_search(slot).is_err());
        out.because(&rules::TELL)
            .with("slot", after)
            .with("count", missed.clone().count())
            .reading_new(&DECIDED);
        for (slot, (ballot, value)) in missed {
            out.send(to, Message::Paxos(*slot, Decide(*ballot, value.clone())));
        }
    }

    /// The highest slot that this node knows to be decided, or 0.
    fn last_decided(&self) -> u64 {
        self.decided.keys().next_back().copied().unwrap_or(0)
    }
}
