//! Proposes the states that a node might have had before a step, if lines are missing.
//!
//! Most events change nothing when they are repeated, so the state after the step is the first guess for the state
//! before it. If the line omits fields, a missing line may have changed them too. The node's next line then supplies
//! their values, or else the values that the step's messages and the other nodes suggest are tried.
//!
//! A *hypothesis* is a pair of such states, before and after the step. An *open* field is one that the trace records
//! elsewhere, but that this line omits. `self.case` is the step in question: `before` is the node after its last line,
//! `recorded_after` is what this line reports, and `expected_after` is what synod's own Raft would make of the step.

use super::{Hypothesis, MissingLines, term_before};
use crate::conformance::compare::StepComparison;
use crate::conformance::{
    Fields, LogExtent, NO_SERIAL, RecordedState, TraceStep, is_crash_or_restart, is_election_timeout,
};
use crate::model::{Entry, Event, Log, NodeId};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{PREVOTE, Role};
use crate::util::text::distinct;
use std::iter;

/// The maximum number of terms to try for an unrecorded leadership.
const MAX_TERMS: usize = 64;
/// The maximum number of unknown entries to try after a log.
const MAX_ENTRIES: u64 = 64;
/// The length of a prefix that leaves any log whole.
const WHOLE_LOG: u64 = u64::MAX;

impl MissingLines<'_, '_> {
    /// The hypotheses to test, the most likely first.
    pub(super) fn hypotheses(&self) -> impl Iterator<Item = Hypothesis> {
        let step = self.case.step;
        let open_fields = self.open_fields(step);
        let mut should_guess = !open_fields.is_empty();

        // 1. The likely states after the step: that of its line, or else those that the node's next line suggests.
        let mut likely_states = Vec::new();
        if step.state.is_none()
            && let Some((next_step, next_state)) = self.next_line_with_state()
        {
            likely_states.extend(self.states_from_next_line(&next_step.event, &next_state));
            likely_states.extend(self.state_from_appends());
            // If the next line is complete, it leaves nothing to guess.
            should_guess &= !self.open_fields(next_step).is_empty();
        } else {
            likely_states.push(self.case.recorded_after.clone());
        }

        // 2. Guesses for the open fields. There are many, so they are only made if the caller gets this far.
        let guesses =
            iter::once_with(move || if should_guess { self.guess_states(open_fields) } else { Vec::new() });

        let states_after = likely_states.into_iter().chain(guesses.flatten());
        states_after.flat_map(|after| self.hypotheses_ending_in(&after))
    }

    /// The node's next step whose line has a state, whichever fields that contains.
    fn next_line_with_state(&self) -> Option<(&TraceStep, RecordedState)> {
        self.next_line_with(Fields::empty())
    }

    /// The fields that the trace records in general, but that this line takes over from earlier ones.
    fn open_fields(&self, step: &TraceStep) -> Fields {
        step.inherited_fields() - self.case.recording.never_recorded
    }

    /// The hypotheses in which the step ends in this state.
    fn hypotheses_ending_in(&self, after: &RecordedState) -> Vec<Hypothesis> {
        let step = self.case.step;
        let mut earlier_states = if step.state.is_some() || step.is_crash_or_restart() {
            self.states_before(&step.event, after)
        } else {
            vec![after.clone()]
        };

        // If the step starts the election timer, the node may have been a leader that steps down.
        if step.election_due.is_some() && !step.is_crash_or_restart() {
            earlier_states.extend(self.state_as_former_leader(after));
        }

        // A leader may have committed entries just before it stepped down.
        let last = self.case.before;
        if last.role == Role::Leader && after.role != Role::Leader && after.commit > last.commit_index {
            earlier_states.push(RecordedState {
                commit: after.commit.min(last.last_index()),
                ..RecordedState::of(last)
            });
        }
        earlier_states.into_iter().map(|before| Hypothesis { before, after: after.clone() }).collect()
    }

    /// The state that the node had if it led the latest term in which it could have been elected.
    fn state_as_former_leader(&self, after: &RecordedState) -> Option<RecordedState> {
        let mut recent_terms = (self.case.before.term()..=after.term).rev().take(MAX_TERMS);
        let term = recent_terms.find(|term| self.may_be_elected(*term))?;

        let mut leader = RecordedState { role: Role::Leader, term, vote: Some(self.id()), ..after.clone() };
        leader.clear_votes_and_peer_indexes();
        Some(leader)
    }

    /// The possible states in a step that changed nothing, if `next_event` later led to the state `next`.
    fn states_from_next_line(&self, next_event: &Event, next: &RecordedState) -> Vec<RecordedState> {
        let last = RecordedState::of(self.case.before);
        let states_before_next = self.states_before(next_event, next);

        // The node may already have had all of its next state, or only its log, or only its term, vote and role.
        let mut states = vec![
            next.clone(),
            RecordedState { term: last.term, vote: last.vote, role: last.role, ..next.clone() },
            RecordedState { log: last.log.clone(), commit: last.commit, ..next.clone() },
        ];

        // It may also have been in a term between those of its two lines: that of the step's message, or a later one if
        // it does not react to that message.
        let message_term = self.message_term().unwrap_or(0);
        let mut terms = vec![message_term];
        if self.case.received.is_some() {
            terms.push(message_term.max(last.term) + 1);
        }
        terms.retain(|term| *term > last.term && states_before_next.iter().all(|state| state.term >= *term));

        states.extend(states_before_next);
        for term in terms {
            states.extend(self.states_in_term(term, &last, next));
        }
        states
    }

    /// The states that the node may have had in a term between its `last` state and its `next` one.
    fn states_in_term(&self, term: u64, last: &RecordedState, next: &RecordedState) -> Vec<RecordedState> {
        let follower = RecordedState { term, vote: None, role: Role::Follower, ..last.clone() };
        let candidate = RecordedState { vote: Some(self.id()), role: Role::Candidate, ..follower.clone() };
        let follower_with_next_log =
            RecordedState { log: next.log.clone(), commit: next.commit, ..follower.clone() };
        let mut states = vec![candidate, follower.clone(), follower_with_next_log];

        // A repeated RequestVote changes nothing if the vote was already granted.
        if let Some(Message::RequestVote(_)) = self.case.received
            && let Some(requester) = self.case.expected_effects.sender
        {
            states.push(RecordedState { vote: Some(requester), ..follower });
        }
        states
    }

    /// The state of a leader that sends the step's AppendEntries. The node may have lost it before its next line.
    fn state_from_appends(&self) -> Option<RecordedState> {
        let mut leader_state = None;
        for (_, message) in &self.case.step.sent {
            let Message::AppendEntries(append) = message else { continue };
            let state = leader_state.get_or_insert_with(|| RecordedState {
                role: Role::Leader,
                term: append.term,
                vote: Some(self.id()),
                ..RecordedState::of(self.case.before)
            });

            state.commit = state.commit.max(append.leader_commit);
            if append.entries.last_index() > state.log.last_index() {
                state.log = append.entries.log().clone();
            }
        }
        leader_state
    }

    /// The term of the messages that the step sends, or else of the one that it receives.
    fn message_term(&self) -> Option<u64> {
        let mut sent_terms = self.case.step.sent.iter().map(|(_, message)| message.term());
        sent_terms.find(|term| *term > 0).or(self.case.received.map(Message::term))
    }

    /// The states from which an event leads to the state `after`.
    fn states_before(&self, event: &Event, after: &RecordedState) -> Vec<RecordedState> {
        let before = self.case.before;
        let mut state = after.clone();
        // A restart has reset the commit index, so the last known one is put back.
        if is_crash_or_restart(event) {
            state.commit = before.commit_index.min(state.log.last_index());
        }

        // With PreVote, a timeout does not change the term.
        if !is_election_timeout(event) || self.case.expected_effects.world.config.option_is(&PREVOTE, "on") {
            return vec![state];
        }

        // Undo the start of the election. In the term before, the node may have voted for itself or another node.
        state.term = state.term.saturating_sub(1);
        state.role = Role::Follower;
        state.votes = None;
        let votes = if before.term() != state.term {
            vec![Some(before.id), None]
        } else if before.disk.voted_for.is_some() {
            vec![before.disk.voted_for]
        } else {
            self.all_votes().collect()
        };
        votes.into_iter().map(|vote| RecordedState { vote, ..state.clone() }).collect()
    }

    /// The line's state with every combination of plausible values for the `open` fields.
    fn guess_states(&self, open: Fields) -> Vec<RecordedState> {
        let state = self.case.recorded_after;
        let logs = if open.contains(Fields::LOG) { self.guess_logs() } else { vec![state.log.clone()] };
        let commits = if open.contains(Fields::COMMIT) { self.guess_commits() } else { vec![state.commit] };

        let mut guesses = Vec::new();
        for guess in self.guess_election_states(open) {
            for log in &logs {
                for &commit in &commits {
                    guesses.push(RecordedState { log: log.clone(), commit, ..guess.clone() });
                }
            }
        }
        guesses
    }

    /// The line's state with each plausible combination of term, vote and role. Only the `open` fields may differ.
    fn guess_election_states(&self, open: Fields) -> Vec<RecordedState> {
        let state = self.case.recorded_after;
        let terms = if open.contains(Fields::TERM) { self.guess_terms() } else { vec![state.term] };

        let mut votes = vec![state.vote];
        if open.contains(Fields::VOTE) {
            votes.extend(self.all_votes().filter(|vote| *vote != state.vote));
        }
        let mut roles = vec![state.role];
        if open.contains(Fields::ROLE) {
            let all_roles = [Role::Follower, Role::Candidate, Role::Leader];
            roles.extend(all_roles.into_iter().filter(|role| *role != state.role));
        }

        let mut guesses = Vec::new();
        for term in terms {
            for &vote in &votes {
                for &role in &roles {
                    // A candidate or leader has voted for itself.
                    let is_consistent = role == Role::Follower || vote == Some(self.id());
                    let is_recorded = vote == state.vote && role == state.role;
                    if is_consistent || is_recorded {
                        guesses.push(RecordedState { term, vote, role, ..state.clone() });
                    }
                }
            }
        }
        guesses
    }

    /// The plausible terms, none of which is higher than the next recorded one.
    fn guess_terms(&self) -> Vec<u64> {
        let StepComparison { recorded_after, before, step, received, recording, .. } = *self.case;
        let mut terms = vec![recorded_after.term];
        terms.extend(self.message_term());

        // A node that does not react at all may be in a later term than the message.
        let is_unchanged = (step.inherited_fields() | recording.never_recorded).is_all();
        if is_unchanged {
            let received_term = received.map_or(0, Message::term);
            terms.push(before.term().max(received_term) + 1);
        }

        if let Some((next_step, next_state)) = self.next_line_with(Fields::TERM) {
            let highest = term_before(next_step, &next_state);
            terms.retain(|term| *term <= highest);
        }
        distinct(terms)
    }

    /// Every value that `votedFor` can have.
    fn all_votes(&self) -> impl Iterator<Item = Option<NodeId>> {
        [None, Some(self.id())].into_iter().chain(self.peers().map(Some))
    }

    /// The messages that the step receives and sends.
    fn messages(&self) -> impl Iterator<Item = &Message> {
        let sent = self.case.step.sent.iter().map(|(_, message)| message);
        self.case.received.into_iter().chain(sent)
    }

    /// The plausible logs: those that occur around this step, and their prefixes up to the indexes that it mentions.
    fn guess_logs(&self) -> Vec<Log> {
        let StepComparison { recorded_after: state, expected_after, .. } = *self.case;
        let mut logs = vec![state.log.clone(), expected_after.disk.log.clone()];
        logs.extend(self.longer_logs());
        logs.extend(self.next_line_with(Fields::LOG).map(|(_, next_state)| next_state.log));
        for peer in self.peers() {
            logs.extend(self.known_states(peer).into_iter().map(|state| state.log));
        }

        // A message adds the lengths that it mentions, and the log that it is a part of.
        let mut lengths = vec![WHOLE_LOG, state.commit, state.log.last_index()];
        for message in self.messages() {
            match message {
                Message::RequestVote(request) => lengths.push(request.last_log_index),
                Message::AppendReply(reply) => lengths.push(reply.match_index),
                Message::AppendEntries(append) => {
                    lengths.extend([append.prev_log_index(), append.prev_log_index().saturating_sub(1)]);
                    logs.push(append.entries.log().clone());
                }
                Message::InstallSnapshot(install) => logs.push(install.snapshot.log.clone()),
                _ => {}
            }
        }

        let logs = distinct(logs);
        let mut prefixes = Vec::new();
        for length in distinct(lengths) {
            prefixes.extend(logs.iter().map(|log| log.up_to(length)));
        }
        self.retain_fitting_suffix(&mut prefixes);
        distinct(prefixes)
    }

    /// A line with `log_from` fixes the length of the log, and its last term if it adds an entry. Removes the logs that
    /// do not fit such a line.
    fn retain_fitting_suffix(&self, logs: &mut Vec<Log>) {
        let StepComparison { recorded_after, before, step, .. } = *self.case;
        if step.log_extent == LogExtent::Whole {
            return;
        }

        let last_index = recorded_after.log.last_index();
        logs.retain(|log| log.last_index() == last_index);

        let common_prefix_len = recorded_after.log.common_prefix_len(&before.disk.log);
        let adds_entry = common_prefix_len < last_index;
        if adds_entry {
            logs.retain(|log| log.last_term() == recorded_after.log.last_term());
        }
    }

    /// The node's log with further entries that no log shows any more, from each recent term that had a leader.
    fn longer_logs(&self) -> Vec<Log> {
        let StepComparison { recorded_after, recording, .. } = *self.case;
        let last_index = recorded_after.log.last_index();

        // Try the lengths that decide how a RequestVote is answered, and that of one more entry.
        let mut lengths = Vec::new();
        for message in self.messages() {
            if let Message::RequestVote(request) = message {
                lengths.extend([request.last_log_index, request.last_log_index + 1]);
            }
        }
        lengths.push(last_index + 1);
        lengths.retain(|length| (last_index + 1..=last_index + MAX_ENTRIES).contains(length));
        let lengths = distinct(lengths);

        let mut logs = Vec::new();
        for term in (recorded_after.log.last_term()..=recorded_after.term).rev().take(MAX_TERMS) {
            let may_have_leader = term == recorded_after.term
                || recording.evidence.leader(term).is_some()
                || self.may_have_won(term);
            if may_have_leader {
                logs.extend(lengths.iter().map(|length| padded(&recorded_after.log, *length, term)));
            }
        }
        logs
    }

    /// The plausible commit indexes: those that the line and its messages mention.
    fn guess_commits(&self) -> Vec<u64> {
        let StepComparison { recorded_after, step, .. } = *self.case;
        let mut commits = vec![recorded_after.commit, step.snapshot];
        commits.extend(step.last_applied());

        for message in self.messages() {
            match message {
                Message::AppendEntries(append) => commits.push(append.leader_commit),
                Message::AppendReply(reply) => commits.push(reply.match_index),
                Message::InstallSnapshot(install) => commits.push(install.snapshot.log.last_index()),
                _ => {}
            }
        }
        distinct(commits)
    }
}

/// A copy of a log that is extended to this length with empty entries of this term.
fn padded(log: &Log, length: u64, term: u64) -> Log {
    let mut longer = log.clone();
    for _ in log.last_index()..length {
        longer.push(Entry { term, command: None, request_number: NO_SERIAL });
    }
    longer
}
