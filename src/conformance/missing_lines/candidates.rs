//! Proposes the states that a node might have had before a step, if lines are missing.
//!
//! Most events change nothing when they are repeated, so the state after the step is the main candidate for the state
//! before it. If the line omits fields, a missing line may have changed them too. The node's next line then supplies
//! their values, or else the values that the step's messages and the other nodes suggest are tried.

use super::{Candidate, MissingLines};
use crate::conformance::compare::Case;
use crate::conformance::{Fields, LogExtent, RecordedState, starts_election};
use crate::model::{Entry, Event, Log, NodeId};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{PREVOTE, Role};

/// The maximum number of terms to try for an unrecorded leadership.
const MAX_TERMS: usize = 64;
/// The maximum number of unknown entries to try after a log.
const MAX_ENTRIES: u64 = 64;

impl MissingLines<'_, '_> {
    /// The candidates, the most likely first.
    pub(super) fn candidates(&self) -> impl Iterator<Item = Candidate> {
        let Case { step, state, recording, .. } = *self.case;
        let next = self.next_stating(Fields::default());
        let is_next_complete = next
            .as_ref()
            .is_some_and(|(step, _)| step.inherited().without(recording.never_recorded).is_empty());
        let likely = match (&step.state, next) {
            (None, Some((next_step, next))) => {
                let mut states = self.states_from_next_line(&next_step.event, &next);
                states.extend(self.state_from_appends());
                states
            }
            _ => vec![state.clone()],
        };
        let open = step.inherited().without(recording.never_recorded);
        let guesses = !open.is_empty() && (step.state.is_some() || !is_next_complete);
        let guessed = std::iter::once(open).filter(move |_| guesses).flat_map(|open| self.guesses(open));
        likely.into_iter().chain(guessed).flat_map(|after| self.candidates_leading_to(&after))
    }

    fn candidates_leading_to(&self, after: &RecordedState) -> Vec<Candidate> {
        let Case { step, before, .. } = *self.case;
        let mut earlier = match step.state.is_some() || step.boots() {
            true => self.states_before(&step.event, after),
            false => vec![after.clone()],
        };
        if step.due.is_some() && !step.boots() {
            // A leader that steps down starts its election timer.
            let led = (before.term()..=after.term).rev().take(MAX_TERMS).find(|term| self.is_elected(*term));
            earlier.extend(led.map(|term| RecordedState {
                role: Role::Leader,
                term,
                vote: Some(before.id),
                votes: None,
                known: [None, None],
                ..after.clone()
            }));
        }
        earlier.into_iter().map(|before| Candidate { before, after: after.clone() }).collect()
    }

    /// The possible states in a step that changed nothing, if `event` later led to the state `next`.
    fn states_from_next_line(&self, event: &Event, next: &RecordedState) -> Vec<RecordedState> {
        let now = RecordedState::of(self.case.before);
        let same_term = RecordedState { term: now.term, vote: now.vote, role: now.role, ..next.clone() };
        let same_log = RecordedState { log: now.log.clone(), commit: now.commit, ..next.clone() };
        let earlier = self.states_before(event, next);
        let term = self.message_term().unwrap_or(0);
        // A node that does not react to a message may already be in a later term.
        let later = self.case.got.map(|_| term.max(now.term) + 1);
        let is_possible = |term: &u64| *term > now.term && earlier.iter().all(|next| next.term >= *term);
        let terms: Vec<u64> = [term].into_iter().chain(later).filter(is_possible).collect();
        let mut all = [vec![next.clone(), same_term, same_log], earlier].concat();
        for term in terms {
            let with = |vote, role| RecordedState { term, vote, role, votes: None, ..now.clone() };
            all.extend([with(Some(self.own()), Role::Candidate), with(None, Role::Follower)]);
            all.push(RecordedState {
                log: next.log.clone(),
                commit: next.commit,
                ..with(None, Role::Follower)
            });
            // A repeated RequestVote changes nothing if the vote was already granted.
            let candidate = self.case.out.from.filter(|_| matches!(self.case.got, Some(Message::Vote(_))));
            all.extend(candidate.map(|candidate| with(Some(candidate), Role::Follower)));
        }
        all
    }

    /// The state of a leader that sends the step's AppendEntries. The node may have lost it before its next line.
    fn state_from_appends(&self) -> Option<RecordedState> {
        let mut state = None;
        for (_, message) in &self.case.step.sent {
            let Message::Append(append) = message else { continue };
            let state = state.get_or_insert_with(|| RecordedState {
                role: Role::Leader,
                term: append.term,
                vote: Some(self.own()),
                ..RecordedState::of(self.case.before)
            });
            state.commit = state.commit.max(append.leader_commit);
            if append.entries.last_index() > state.log.last_index() {
                state.log = append.entries.log().clone();
            }
        }
        state
    }

    /// The term of the messages that the step sends, or else of the one that it receives.
    fn message_term(&self) -> Option<u64> {
        let sent = self.case.step.sent.iter().map(|(_, message)| message.term()).find(|term| *term > 0);
        sent.or(self.case.got.map(Message::term))
    }

    /// The states from which an event leads to this one.
    fn states_before(&self, event: &Event, after: &RecordedState) -> Vec<RecordedState> {
        let (before, mut state) = (self.case.before, after.clone());
        if matches!(event, Event::Crash(_) | Event::Restart(_)) {
            state.commit = before.commit_index.min(state.log.last_index());
        }
        // With PreVote, a timeout does not change the term.
        if !starts_election(event) || self.case.out.world.config.is(&PREVOTE, "on") {
            return vec![state];
        }
        state.term = state.term.saturating_sub(1);
        (state.role, state.votes) = (Role::Follower, None);
        // In the term before, it may have voted for itself or another node.
        let votes: Vec<_> = match before.disk.voted_for.filter(|_| before.term() == state.term) {
            Some(vote) => vec![Some(vote)],
            None if before.term() == state.term => self.votes().collect(),
            None => vec![Some(before.id), None],
        };
        votes.into_iter().map(|vote| RecordedState { vote, ..state.clone() }).collect()
    }

    /// The line's state with every combination of plausible values for the `open` fields.
    fn guesses(&self, open: Fields) -> Vec<RecordedState> {
        let state = self.case.state;
        let logs = if open.contains(Fields::LOG) { self.logs() } else { vec![state.log.clone()] };
        let commits = if open.contains(Fields::COMMIT) { self.commits() } else { vec![state.commit] };
        let mut all = Vec::new();
        for (term, vote, role) in self.terms_votes_and_roles(open) {
            for (log, commit) in logs.iter().flat_map(|log| commits.iter().map(move |commit| (log, *commit)))
            {
                all.push(RecordedState { term, vote, role, log: log.clone(), commit, ..state.clone() });
            }
        }
        all
    }

    fn terms_votes_and_roles(&self, open: Fields) -> Vec<(u64, Option<NodeId>, Role)> {
        let Case { state, before, step, got, .. } = *self.case;
        let (mut terms, mut votes, mut roles) = (vec![state.term], vec![state.vote], vec![state.role]);
        if open.contains(Fields::TERM) {
            // A node that does not react at all may be in a later term than the message.
            let is_unchanged = step.inherited().with(self.case.recording.never_recorded) == Fields::ALL;
            let later = is_unchanged.then(|| before.term().max(got.map_or(0, Message::term)) + 1);
            terms.extend(self.message_term().into_iter().chain(later));
            if let Some((step, next)) = self.next_stating(Fields::TERM) {
                let latest = next.term.saturating_sub(u64::from(starts_election(&step.event)));
                terms.retain(|term| *term <= latest);
            }
        }
        if open.contains(Fields::VOTE) {
            votes.extend(self.votes());
        }
        if open.contains(Fields::ROLE) {
            roles.extend([Role::Follower, Role::Candidate, Role::Leader]);
        }
        let (votes, roles, mut all) = (distinct(votes), distinct(roles), Vec::new());
        for term in distinct(terms) {
            for (vote, role) in votes.iter().flat_map(|vote| roles.iter().map(move |role| (*vote, *role))) {
                let is_stated = (vote, role) == (state.vote, state.role);
                if is_stated || role == Role::Follower || vote == Some(self.own()) {
                    all.push((term, vote, role));
                }
            }
        }
        all
    }

    fn votes(&self) -> impl Iterator<Item = Option<NodeId>> {
        [None, Some(self.own())].into_iter().chain(self.others().map(Some))
    }

    /// The messages that the step receives and sends.
    fn messages(&self) -> impl Iterator<Item = &Message> {
        self.case.got.into_iter().chain(self.case.step.sent.iter().map(|(_, message)| message))
    }

    /// Plausible logs: those that occur around this step, and their prefixes up to the indexes that it mentions.
    fn logs(&self) -> Vec<Log> {
        let Case { state, expected, step, .. } = *self.case;
        let mut logs = vec![state.log.clone(), expected.disk.log.clone()];
        logs.extend(self.longer_logs());
        logs.extend(self.next_stating(Fields::LOG).map(|(_, next)| next.log));
        logs.extend(self.others().flat_map(|other| self.known_states(other)).map(|state| state.log));
        let mut lengths = vec![u64::MAX, state.commit, state.log.last_index()];
        for message in self.messages() {
            match message {
                Message::Vote(request) => lengths.push(request.last_log_index),
                Message::AppendReply(reply) => lengths.push(reply.match_index),
                Message::Append(append) => {
                    lengths.extend([append.prev_log_index(), append.prev_log_index().saturating_sub(1)]);
                    logs.push(append.entries.log().clone());
                }
                Message::Install(install) => logs.push(install.snapshot.log.clone()),
                _ => {}
            }
        }
        let (logs, lengths) = (distinct(logs), distinct(lengths));
        let prefixes = lengths.iter().flat_map(|length| logs.iter().map(|log| log.up_to(*length)));
        // A line with `log_from` fixes the length of the log, and its last term if it adds an entry.
        let last = state.log.last_index();
        let adds_entry = state.log.common(&self.case.before.disk.log) < last;
        let fits =
            |log: &Log| log.last_index() == last && (!adds_entry || log.last_term() == state.log.last_term());
        distinct(prefixes.filter(|log| step.log_extent == LogExtent::Whole || fits(log)))
    }

    /// The node's log with further entries that no log shows any more, from each recent term that had a leader.
    fn longer_logs(&self) -> Vec<Log> {
        let Case { state, recording, .. } = *self.case;
        let last = state.log.last_index();
        let mentioned = self.messages().flat_map(|message| match message {
            Message::Vote(request) => vec![request.last_log_index, request.last_log_index + 1],
            _ => Vec::new(),
        });
        let ends =
            distinct(mentioned.chain([last + 1]).filter(|end| (last + 1..=last + MAX_ENTRIES).contains(end)));
        let terms = (state.log.last_term()..=state.term).rev().take(MAX_TERMS);
        let terms = terms.filter(|term| {
            *term == state.term || recording.evidence.leader(*term).is_some() || self.may_have_won(*term)
        });
        let extended = |term: u64, end: u64| {
            let mut log = state.log.clone();
            (last..end).for_each(|_| log.push(Entry { term, command: None, serial: 0 }));
            log
        };
        terms.flat_map(|term| ends.iter().map(move |end| extended(term, *end))).collect()
    }

    fn commits(&self) -> Vec<u64> {
        let Case { state, step, .. } = *self.case;
        let mentioned = self.messages().filter_map(|message| match message {
            Message::Append(append) => Some(append.leader_commit),
            Message::AppendReply(reply) => Some(reply.match_index),
            Message::Install(install) => Some(install.snapshot.log.last_index()),
            _ => None,
        });
        let own = [state.commit, step.snapshot, step.applied].into_iter().filter(|index| *index != u64::MAX);
        distinct(own.chain(mentioned))
    }
}

/// The values without repetitions, in their order.
fn distinct<T: PartialEq>(values: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut all = Vec::new();
    for value in values {
        if !all.contains(&value) {
            all.push(value);
        }
    }
    all
}
