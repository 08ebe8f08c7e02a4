//! Asks the specification (`spec`) whether a step of a trace is allowed.
//!
//! The specification must also be told what the trace leaves unknown, so that it blames no node for a guessed value.
//!
//! Each recorded step is also taken by synod's own Raft, from the same state and with the same input. A
//! `StepComparison` holds both results. A *breach* is a requirement of the paper that the recorded step breaks, and a
//! `Reason` is its form for the user.

use super::spec::{Breach, Input, ObservedParts, Step};
use super::{Fields, RecordedState, Recording, TraceStep, is_election_timeout};
use crate::model::rule::SUSPECTED_VIOLATION;
use crate::model::{Event, NodeId, Reason};
use crate::protocol::external::{RecordedStep, followed_rules};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{Out, Raft, Role};
use crate::protocol::{self, Protocol};
use std::borrow::Cow;

/// A recorded step, next to the same step of synod's Raft.
pub(super) struct StepComparison<'a> {
    pub recording: &'a Recording,
    /// The step number, counted from 1.
    pub step_number: usize,
    pub step: &'a TraceStep,
    pub received: Option<&'a Message>,
    /// The node before the step.
    pub before: &'a Raft,
    /// The node after synod's step.
    pub expected_after: &'a Raft,
    /// The state after the recorded step.
    pub recorded_after: &'a RecordedState,
    /// The effects of synod's step.
    pub expected_effects: &'a Out,
}

/// Returns why a step is wrong: the violated rule, with the actual and expected values.
///
/// If `find_missing_line` knows a missing line that could explain the difference, the reason names that line and is
/// only a suspicion.
///
/// `expected_after` and `expected_effects` are the result of synod's own step. They are adjusted where the recorded
/// node has made another permitted choice: it commits in a later step, or disregards a RequestVote.
pub(super) fn compare(
    recording: &Recording,
    step: RecordedStep<'_, Raft>,
    state: Option<&RecordedState>,
    expected_after: &mut Raft,
    expected_effects: &mut Out,
    find_missing_line: &dyn Fn(&StepComparison<'_>, &Breach) -> Option<&'static str>,
) -> Option<Reason> {
    let RecordedStep { number, received, before, .. } = step;
    let recorded = recording.step(number);
    let number = number as usize;

    // A line without a state means that nothing has changed. That says nothing in a restart or after a missing line.
    let is_old_state_useless = recorded.is_crash_or_restart() || !Fields::unsure_in(before).is_empty();
    if state.is_none() && is_old_state_useless {
        return None;
    }
    if expected_after.role == Role::Leader {
        commit_late(&recorded.event, state, expected_after, expected_effects);
    }

    let state = match state {
        Some(state) => Cow::Borrowed(state),
        None => Cow::Owned(RecordedState::of(before)),
    };
    let case = StepComparison {
        recording,
        step_number: number,
        step: recorded,
        received,
        before,
        expected_after,
        recorded_after: &state,
        expected_effects,
    };
    let spec_step = case.to_spec_step();
    let Some(breach) = spec_step.first_breach() else {
        if spec_step.ignores_request_vote() {
            *expected_after = before.clone();
            expected_effects.list.clear();
        }
        return None;
    };

    let missing_line = find_missing_line(&case, &breach);
    let mut reason =
        breach.showing_null_fields(recorded.nulls).into_reason(before.id, followed_rules(expected_effects));
    if let Some(missing_line) = missing_line {
        reason.with("missing", missing_line);
        reason.bug = Some(&SUSPECTED_VIOLATION);
    }
    Some(reason)
}

/// Lets synod's leader commit in a step in which it would not, because some implementations commit in a separate loop.
///
/// Such a loop shows as a step with an unknown input (an `Event::SpontaneousStep`), or as a commit index that rises
/// unexpectedly. The reasons that this adds to `out` tell the liveness monitor that a commit was due.
fn commit_late(event: &Event, state: Option<&RecordedState>, leader: &mut Raft, out: &mut Out) {
    if matches!(event, Event::SpontaneousStep(_)) {
        if let Some(match_index) = state.and_then(|state| state.match_index.as_deref()) {
            leader.match_index = *match_index;
        }
        leader.advance_commit(out);
    } else if state.is_some_and(|state| state.commit > leader.commit_index) {
        leader.advance_commit(out);
    }
}

impl<'a> StepComparison<'a> {
    /// The recorded step in the form that the specification checks.
    pub(super) fn to_spec_step(&self) -> Step<'a> {
        Step {
            before: self.before,
            input: self.input(),
            after: self.recorded_after,
            sent: &self.step.sent,
            config: &self.expected_effects.world.config,
            members: &self.expected_after.extensions.members,
            observed: self.observed(),
        }
    }

    /// How much of the step the trace shows.
    fn observed(&self) -> ObservedParts<'a> {
        let StepComparison { recording, step, before, recorded_after, expected_effects, .. } = *self;
        let has_unknown_input = matches!(step.event, Event::SpontaneousStep(_));
        let may_count_votes = has_unknown_input && before.role == Role::Candidate;
        // In a node's first line, the timer may have been running already.
        let election_due = if step.is_first_of_node { None } else { step.election_due };

        ObservedParts {
            guessed_fields: recording.never_recorded,
            records_sent_replies: recording.evidence.has_sends(),
            infers_match_index: step.infers_match_index,
            knows_all_votes: may_count_votes && recording.evidence.has_vote_deliveries(),
            knows_acknowledgments: recording.has_messages || recorded_after.match_index.is_some(),
            last_applied: step.last_applied(),
            snapshot_index: step.snapshot,
            has_new_snapshot: step.has_new_snapshot,
            election_timer_ms: election_due.map(|due| due.saturating_sub(expected_effects.world.now)),
            ..ObservedParts::default()
        }
    }

    /// What has caused the step.
    fn input(&self) -> Input<'a> {
        if !self.step.has_input {
            return Input::Unknown;
        }
        if let Some((from, message)) = self.expected_effects.sender.zip(self.received) {
            return Input::Message(from, message);
        }
        // The options decide whether a timeout starts an election. With PreVote, for example, it does not.
        if is_election_timeout(&self.step.event) && self.expected_after.term() > self.before.term() {
            return Input::ElectionTimeout;
        }

        match &self.step.event {
            Event::Crash(_) | Event::Restart(_) => Input::Restart,
            Event::Timeout(..) => Input::Timeout,
            Event::Request(_, command) => Input::Command(command.as_str()),
            _ => Input::Other,
        }
    }
}

impl Raft {
    /// Handles a recorded event correctly. `request` is the number of a client request.
    pub(super) fn take_step(
        &mut self,
        event: &Event,
        received: Option<(NodeId, &Message)>,
        request: u64,
        out: &mut Out,
    ) {
        use protocol::Input::{Receive, Request, Timeout};
        match (event, received) {
            (Event::Crash(_) | Event::Restart(_), _) => *self = Raft::boot(self.id, self.disk.clone(), out),
            (Event::Timeout(_, timer, _), _) => self.step(Timeout(timer, None), out),
            (Event::Request(_, command), _) => self.step(Request(command.clone(), request), out),
            (_, Some((from, message))) => self.step(Receive { from, message: message.clone() }, out),
            _ => {}
        }
    }
}
