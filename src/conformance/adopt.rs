//! Checks one recorded step, and then gives the node the recorded state, so that the next step starts from it.
//!
//! Before this, synod's own Raft has handled the step's event. Its result fills in whatever the trace does not record.
//! Because every step starts from the state that the recorded node really had, one mistake does not make all later
//! steps look wrong.
//!
//! A step is *wrong* if it breaks a rule, and *inconclusive* if a line that is missing from the trace could explain it
//! as well. In the parameters, `before` is the node before the step, and `out` collects the effects of the step in
//! [`Effects::list`]: its messages, its timers, and the reasons that name the rules it has followed.
//!
//! [`Effects::list`]: crate::protocol::Effects::list

use super::compare::{self, StepComparison};
use super::spec::Breach;
use super::{Fields, LogExtent, NO_SERIAL, RecordedState, Recording, TraceStep, missing_lines, senders};
use crate::model::rule::SUSPECTED_VIOLATION;
use crate::model::{Event, NodeSet, Reason};
use crate::protocol::external::put_mismatch_first;
use crate::protocol::raft::message::{AppendEntriesReply, Message};
use crate::protocol::raft::{ELECTION, HEARTBEAT, Out, Raft, Role};
use crate::protocol::{Effect, KnownPast, RecordedStep};

impl Recording {
    /// Checks a step, given `node` and `out` as synod's own Raft has left them.
    ///
    /// Afterward, `node` has the recorded state, and `out` sends nothing. If the step is wrong or inconclusive, the
    /// first effect says why.
    pub(super) fn check_and_adopt(&self, step: RecordedStep<'_, Raft>, node: &mut Raft, out: &mut Out) {
        let RecordedStep { number, before, past, received } = step;
        let recorded = self.step(number);
        // The process wrote this line after its crash, so the step has no effect.
        if recorded.is_from_killed_process {
            *node = before.clone();
            out.list.clear();
            return;
        }
        if let Some(reply) = received.and_then(|reply| self.with_true_term(recorded, reply, before)) {
            return self.retake_with_reply(step, &reply, node, out);
        }

        // 1. Check the step against the specification.
        let state = self.complete_state(recorded, before, node);
        let mistake = self.find_mistake(step, state.as_ref(), node, out);
        let is_inconclusive = mistake.as_ref().is_some_and(|reason| reason.bug == Some(&SUSPECTED_VIOLATION));

        // 2. Adopt the recorded state.
        let mut state = state.or_else(|| self.state_of_stateless_line(recorded, before));
        if is_inconclusive
            && recorded.state.is_some()
            && let Some(state) = &mut state
        {
            // If a line may be missing, the correct step is a better guess for the omitted fields than the old
            // values.
            state.copy_fields(recorded.omitted, node);
        }
        out.list.retain(|effect| !matches!(effect, Effect::Send { .. }));
        if let Some(state) = &state {
            node.adopt(state, before, received, out);
        }
        let unsure = self.unsure_after(recorded, before, is_inconclusive);
        node.update_log_cache(&before.log_cache, unsure.bits());

        // 3. Blame the sender of the message or else the node, if either made a mistake.
        let is_receiver_wrong = mistake.is_some();
        if let Some(reason) = senders::check(self, number as usize, received, past, is_receiver_wrong, out) {
            // How the receiver reacts to a message that should not exist does not matter.
            drop_reasons(out);
            out.list.insert(0, Effect::Because(reason));
        } else if let Some(reason) = mistake {
            put_mismatch_first(reason, out);
        }
    }

    /// Takes the blame from a checked step if a change of members could explain it.
    pub(super) fn excuse_change_of_members(&self, number: u64, out: &mut Out) {
        if let Some(Effect::Because(reason)) = out.list.first()
            && reason.bug.is_some()
            && self.may_be_due_to_member_change(number, reason)
        {
            drop_reasons(out);
        }
    }

    /// Returns why a step is wrong or inconclusive, if it is.
    fn find_mistake(
        &self,
        step: RecordedStep<'_, Raft>,
        state: Option<&RecordedState>,
        expected: &mut Raft,
        out: &mut Out,
    ) -> Option<Reason> {
        if self.step(step.number).is_unchecked {
            return None;
        }

        let past = step.past;
        let find_missing_line =
            |case: &StepComparison<'_>, breach: &Breach| missing_lines::find(case, breach, past?);
        compare::compare(self, step, state, expected, out, &find_missing_line)
    }

    /// Takes the step again with a corrected reply, and checks that instead.
    fn retake_with_reply(
        &self,
        step: RecordedStep<'_, Raft>,
        reply: &Message,
        node: &mut Raft,
        out: &mut Out,
    ) {
        let RecordedStep { number, before, past, .. } = step;
        let event = &self.step(number).event;

        *node = before.clone();
        out.list.clear();
        node.take_step(event, out.sender.zip(Some(reply)), NO_SERIAL, out);
        // The node may also ignore the reply, so no rule requires anything of it.
        drop_reasons(out);

        // The past is borrowed again, because it must have the same lifetime as the reply.
        let node_of = |id| past.map_or(before, |past| (past.node)(id));
        let past = past.map(|past| KnownPast { node: &node_of, safety: past.safety });
        let corrected = RecordedStep { number, before, past: past.as_ref(), received: Some(reply) };
        self.check_and_adopt(corrected, node, out);
    }

    /// Corrects a reply that only looks outdated, because its sender put an earlier term into it than the request had.
    ///
    /// The sender was blamed for that, and a node that remembers the term of its request may still count the reply.
    fn with_true_term(&self, step: &TraceStep, reply: &Message, node: &Raft) -> Option<Message> {
        let Event::Deliver(id) = step.event else { return None };
        if reply.term() >= node.term() || step.unrecorded_send.is_some() {
            return None;
        }

        // The reply is really current if it answers a request that this node has sent in its current term.
        let (replying_step, _) = self.sending(id)?;
        let (requester, request) = self.received(replying_step)?;
        let term = request.term();
        if requester != node.id || term != node.term() {
            return None;
        }

        match (request, reply) {
            (Message::RequestVote(_), Message::VoteReply { vote_granted, .. }) => {
                Some(Message::VoteReply { term, vote_granted: *vote_granted })
            }
            (Message::AppendEntries(_) | Message::InstallSnapshot(_), Message::AppendReply(reply)) => {
                Some(Message::AppendReply(AppendEntriesReply { term, ..reply.clone() }))
            }
            _ => None,
        }
    }

    /// The state that a line records, with values for the fields that it lacks. `expected` is the node after the
    /// correct step.
    fn complete_state(&self, step: &TraceStep, before: &Raft, expected: &Raft) -> Option<RecordedState> {
        let mut state = step.state.as_ref()?.unpack();

        // An omitted field is unchanged, unless a restart resets it.
        if step.is_crash_or_restart() {
            state.copy_fields(step.omitted, expected);
            if step.omitted.contains(Fields::COMMIT) {
                state.commit = state.commit.max(step.snapshot);
            }
        } else {
            state.copy_fields(step.omitted, before);
        }

        // A field that is never recorded counts as correct.
        state.copy_fields(self.never_recorded, expected);
        Some(state)
    }

    /// The state after a step whose line has none, which means that nothing has changed. Returns `None` for a crash or
    /// a restart, since these always change the node.
    fn state_of_stateless_line(&self, step: &TraceStep, before: &Raft) -> Option<RecordedState> {
        if step.is_crash_or_restart() {
            return None;
        }

        let mut state = RecordedState::of(before);
        if self.has_peer_indexes {
            state.next_index = Some(Box::new(before.next_index));
            state.match_index = Some(Box::new(before.match_index));
        }
        Some(state)
    }

    /// The fields that a missing line may have changed, and that no line has recorded since.
    fn unsure_after(&self, step: &TraceStep, before: &Raft, is_inconclusive: bool) -> Fields {
        let mut unsure = if is_inconclusive { Fields::all() } else { Fields::unsure_in(before) };
        if step.log_extent == LogExtent::SuffixAfterGap && step.may_follow_missing_line {
            unsure |= Fields::LOG;
        }
        (unsure & step.inherited_fields()) - self.never_recorded
    }
}

/// Removes the reasons from the effects of a step.
fn drop_reasons(out: &mut Out) {
    out.list.retain(|effect| !matches!(effect, Effect::Because(_)));
}

impl Raft {
    /// Replaces the result of the correct step with the recorded state, and updates what traces do not record.
    fn adopt(&mut self, state: &RecordedState, before: &Raft, received: Option<&Message>, out: &mut Out) {
        // The recorded node may apply entries later, while synod's Raft does so immediately.
        if state.commit < self.commit_index {
            out.list.retain(|effect| !matches!(effect, Effect::Reply(..)));
            self.undo_commit(before);
        }

        if state.term != self.term() {
            self.votes_granted = NodeSet::default();
            self.leader = None;
        }
        // The recorded node may become leader in a later step, so it keeps the votes that it has received.
        let received_votes = self.votes_granted;
        self.become_recorded(state, out);

        // The election may have started without a timeout: after PreVote, a transfer or a missing line.
        if state.role == Role::Candidate && state.votes.is_none() {
            self.votes_granted = received_votes;
            self.votes_granted.insert(self.id);
            if let Some(Message::VoteReply { term, vote_granted: true }) = received
                && let Some(voter) = out.sender
                && *term == state.term
            {
                self.votes_granted.insert(voter);
            }
        }
    }

    /// Resets the commit index and the state machine to what they were before the step.
    pub(super) fn undo_commit(&mut self, before: &Raft) {
        self.applied = before.applied.clone();
        self.store = before.store.clone();
        self.extensions.executed_requests = before.extensions.executed_requests.clone();
        self.commit_index = before.commit_index;
    }

    /// Adopts the recorded fields, and keeps all others.
    pub(super) fn become_recorded(&mut self, state: &RecordedState, out: &mut Out) {
        self.adopt_role(state.role, out);

        let disk = &mut self.disk;
        if disk.current_term != state.term || disk.voted_for != state.vote || disk.log != state.log {
            disk.current_term = state.term;
            disk.voted_for = state.vote;
            disk.log = state.log.clone();
            out.persist(&self.disk);
        }

        if state.commit > self.commit_index {
            self.buggy_commit_and_apply(state.commit.min(self.disk.log.last_index()), out);
        }
        self.commit_index = state.commit;

        if let Some(votes) = state.votes {
            self.votes_granted = votes;
        }
        if let Some(next_index) = state.next_index.as_deref() {
            self.next_index = *next_index;
        }
        if let Some(match_index) = state.match_index.as_deref() {
            self.match_index = *match_index;
        }
    }

    /// Changes the role, together with the timers and the leader's indexes that belong to it.
    fn adopt_role(&mut self, role: Role, out: &mut Out) {
        if role == self.role {
            return;
        }

        if self.role == Role::Leader {
            self.become_follower(out);
        } else if role == Role::Leader {
            out.disarm(&ELECTION);
            out.arm(&HEARTBEAT);
            self.leader = Some(self.id);

            let next_index = self.disk.log.last_index() + 1;
            for peer in self.peers() {
                self.reset_progress(peer, next_index);
            }
        }
        self.role = role;
    }
}
