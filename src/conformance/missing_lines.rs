//! Decides whether a missing line could explain a step as well as a broken rule.
//!
//! A line can be missing because a call was forgotten or part of a file was lost. Consecutive step numbers rule that
//! out. Otherwise, the step is repeated from the states that the node might have had instead (`hypotheses`). It is
//! inconclusive if it is correct from one of them, and the rest of the trace allows the node to have reached that state
//! (`reachable`).
//!
//! For example, a node in term 3 grants a vote to n2, and its next line shows it as a candidate in term 5. One timeout
//! cannot do that. But it is correct for a node in term 4, which a missing line with another timeout would have led to.
//!
//! A *breach* is a requirement of the paper that the step seems to break. A line *inherits* the fields that it omits
//! from earlier lines. The result is the catalog key of a sentence that names the missing line, such as
//! `judge.missing-timeout`.

use super::compare::StepComparison;
use super::spec::Breach;
use super::{Fields, LogExtent, NO_SERIAL, RecordedState, TraceStep, is_election_timeout};
use crate::model::NodeId;
use crate::protocol::KnownPast;
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{Out, Raft, Role};

mod hypotheses;
mod reachable;

/// How many steps before and after a step are read.
const MAX_STEPS: usize = 5_000;

/// Returns the catalog key that describes a missing line which could explain a breach.
pub(super) fn find(
    case: &StepComparison<'_>,
    breach: &Breach,
    past: &KnownPast<'_, Raft>,
) -> Option<&'static str> {
    let step = case.step;
    if !step.may_follow_missing_line && !step.is_first_of_node {
        return None;
    }
    let search = MissingLines { case, past, looks_ahead: false };

    // Some lines show by themselves that something is missing before them.
    if step.may_follow_missing_line {
        if search.rests_on_outdated_field(breach.field()) {
            return Some("judge.missing-message");
        }
        if step.log_extent == LogExtent::SuffixAfterGap {
            let is_leader = case.before.role == Role::Leader;
            return Some(if is_leader { "judge.missing-request" } else { "judge.missing-entries" });
        }
    }

    // Otherwise, look for another state from which the step is correct.
    let mut explanations =
        search.hypotheses().filter(|hypothesis| search.explains_step(hypothesis)).peekable();
    let has_explanation = explanations.peek().is_some();

    if step.may_follow_missing_line
        && let Some(explanation) = explanations.find(|hypothesis| search.is_possible(&hypothesis.before))
    {
        return Some(search.describe_missing_line(&explanation.before));
    }

    // Before its first line, a node may have had any state.
    if step.is_first_of_node && has_explanation { Some("judge.missing-begin") } else { None }
}

/// The states that the node might have had before and after the step.
struct Hypothesis {
    before: RecordedState,
    after: RecordedState,
}

/// The search for missing lines before one step. "The node" is the one that takes this step.
struct MissingLines<'a, 'b> {
    case: &'a StepComparison<'a>,
    past: &'a KnownPast<'b, Raft>,
    /// Whether lines of other nodes may be missing, too. Then their next lines are also used.
    looks_ahead: bool,
}

impl MissingLines<'_, '_> {
    /// The id of the node.
    fn id(&self) -> NodeId {
        self.case.before.id
    }

    /// The last known state of any node.
    fn node(&self, id: NodeId) -> &Raft {
        (self.past.node)(id)
    }

    /// All other nodes of the cluster.
    fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let id = self.id();
        self.case.expected_effects.world.config.node_ids().filter(move |peer| *peer != id)
    }

    /// Whether a breach in this field may only be due to a value that the line takes over from earlier lines.
    fn rests_on_outdated_field(&self, wrong_field: Fields) -> bool {
        let StepComparison { step, recorded_after, before, .. } = *self.case;
        // The fields whose earlier values the verdict on this step depends on.
        let mut depends_on = step.inherited_fields();
        if wrong_field == Fields::LOG {
            depends_on |= Fields::LOG;
        } else if recorded_after.commit < before.commit_index {
            depends_on |= Fields::COMMIT;
        }

        // An earlier inconclusive step has left these values in doubt, and no line has recorded them since.
        if Fields::unsure_in(before).intersects(depends_on) {
            return true;
        }
        step.omitted.intersects(wrong_field) && self.later_line_agrees(wrong_field)
    }

    /// Whether the next line that records a field agrees with the value that the rules give it now.
    fn later_line_agrees(&self, field: Fields) -> bool {
        let Some((next_step, next_state)) = self.next_line_with(field) else { return true };
        let expected = self.case.expected_after;
        let term = term_before(next_step, &next_state);
        if field == Fields::TERM {
            return term >= expected.term();
        }

        // In a later term, the field may have any value.
        if term > expected.term() || term > self.case.before.term() {
            return true;
        }
        if field == Fields::VOTE {
            return next_state.vote == expected.disk.voted_for;
        }
        if field == Fields::ROLE {
            return next_state.role == expected.role;
        }

        // The field is the log, which may have grown since.
        let common_prefix_len = next_state.log.common_prefix_len(&expected.disk.log);
        common_prefix_len == expected.last_index()
    }

    /// The node's next step whose line records these fields, and the state after it.
    fn next_line_with(&self, fields: Fields) -> Option<(&TraceStep, RecordedState)> {
        let mut later_steps = self.steps_after(self.case.step_number, self.id());
        let (_, step) = later_steps.find(|(_, step)| step.records(fields))?;
        Some((step, step.state.as_ref()?.unpack()))
    }

    /// The steps of a node that have a state and follow the step with this number, each with its index.
    fn steps_after(&self, number: usize, id: NodeId) -> impl Iterator<Item = (usize, &TraceStep)> {
        let later_steps = self.case.recording.steps.iter().enumerate().skip(number).take(MAX_STEPS);
        later_steps.filter(move |(_, step)| {
            step.node == Some(id) && !step.is_from_killed_process && step.state.is_some()
        })
    }

    /// The states that a peer is known to have had around this step.
    fn known_states(&self, peer: NodeId) -> Vec<RecordedState> {
        let StepComparison { step_number, step, .. } = *self.case;

        // The missing lines come before this line. If it has no state, they may come up to the node's next line with
        // one.
        let next_own_step =
            if step.state.is_none() { self.steps_after(step_number, self.id()).next() } else { None };
        let end = next_own_step.map_or(step_number, |(index, _)| index);

        let last_before_end =
            self.steps_after(step_number, peer).take_while(|(index, _)| *index < end).last();
        let first_after_end = if self.looks_ahead { self.steps_after(end, peer).next() } else { None };

        let mut states = vec![RecordedState::of(self.node(peer))];
        for (_, step) in last_before_end.into_iter().chain(first_after_end) {
            states.extend(step.state.as_ref().map(|state| state.unpack()));
        }
        states
    }

    /// Whether the step is correct if the node had these states.
    fn explains_step(&self, hypothesis: &Hypothesis) -> bool {
        let StepComparison { step, received, before, expected_effects, recording, .. } = *self.case;
        if step.sent.iter().any(|(_, message)| is_reply_of_other_term(message, hypothesis.after.term)) {
            return false;
        }

        // Put the node into the assumed state, let synod's Raft take the step from there, and check it again.
        let mut effects = Out::new(before.id, expected_effects.sender, expected_effects.world);
        let mut assumed = before.clone();
        assumed.become_recorded(&hypothesis.before, &mut effects);
        effects.list.clear();
        // The missing line may have been the first message from the leader.
        assumed.leader = assumed.leader.or(recording.evidence.leader(assumed.term()));

        let mut expected = assumed.clone();
        expected.take_step(&step.event, expected_effects.sender.zip(received), NO_SERIAL, &mut effects);

        let case = StepComparison {
            before: &assumed,
            expected_after: &expected,
            expected_effects: &effects,
            recorded_after: &hypothesis.after,
            ..*self.case
        };
        case.to_spec_step().first_breach().is_none()
    }

    /// Whether the rest of the trace allows the node to have had this state before the step.
    fn is_possible(&self, assumed: &RecordedState) -> bool {
        if self.is_reachable(assumed) {
            return self.has_supporting_message(assumed);
        }

        // The last known states of the peers rule it out, but their lines may be missing too.
        let search_ahead = MissingLines { looks_ahead: true, ..*self };
        search_ahead.is_reachable(assumed)
    }

    /// The catalog key that describes the line that would have led to this state.
    fn describe_missing_line(&self, assumed: &RecordedState) -> &'static str {
        let before = self.case.before;
        if !self.is_same_term(assumed) {
            let started_election = assumed.vote == Some(before.id);
            return if started_election { "judge.missing-timeout" } else { "judge.missing-message" };
        }

        let was_leader = before.role == Role::Leader;
        let is_leader = assumed.role == Role::Leader;
        if assumed.commit < before.commit_index {
            "judge.missing-restart"
        } else if is_leader && !was_leader {
            "judge.missing-vote"
        } else if assumed.vote != before.disk.voted_for {
            "judge.missing-candidate"
        } else if !was_leader {
            "judge.missing-entries"
        } else if assumed.log != before.disk.log {
            "judge.missing-request"
        } else {
            "judge.missing-answer"
        }
    }
}

/// The highest term that a node can have had before a step, given its state afterward. An election raises the term.
fn term_before(step: &TraceStep, after: &RecordedState) -> u64 {
    if is_election_timeout(&step.event) { after.term.saturating_sub(1) } else { after.term }
}

/// Whether a message is a reply that a node in this term cannot have sent. A reply contains the term of its sender.
fn is_reply_of_other_term(message: &Message, term: u64) -> bool {
    let is_reply = matches!(message, Message::VoteReply { .. } | Message::AppendReply(_));
    is_reply && message.term() > 0 && message.term() != term
}
