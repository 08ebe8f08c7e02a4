//! Compares a recorded step with Figure 2.
//!
//! Where the paper leaves a choice, every option is correct: when messages are sent, how many entries they have, how a
//! leader finds the matching entry, whether a new leader appends an empty entry, and how soon entries are committed.

use super::{Fields, Recorded, RecordedState, Recording};
use crate::model::rule::{RECORDED, SUSPECTED};
use crate::model::{Datum, Event, Log, NodeId, Reason, Rule};
use crate::protocol::external::{RecordedStep, followed};
use crate::protocol::raft::message::{AppendEntries, Message};
use crate::protocol::raft::{CHECK_QUORUM, ELECTION, Out, PREVOTE, Raft, Role, rules};
use crate::protocol::{Effect, Input, Protocol};
use std::borrow::Cow;

mod sent;

/// A difference between the recorded and the expected result. `rule` is cited if the step followed no rule in `rows` of
/// the rule card.
pub(super) struct Difference {
    pub says: &'static str,
    actual: Datum,
    expected: Datum,
    rows: &'static [&'static str],
    rule: &'static Rule,
    /// The first entry that differs, for logs.
    index: u64,
    /// The node whose log the leader is wrong about.
    peer: Option<NodeId>,
}

impl Difference {
    fn new(
        key: &'static str,
        actual: impl Into<Datum>,
        expected: impl Into<Datum>,
        rows: &'static [&'static str],
        rule: &'static Rule,
    ) -> Option<Difference> {
        Some(Difference {
            says: key,
            actual: actual.into(),
            expected: expected.into(),
            rows,
            rule,
            index: 0,
            peer: None,
        })
    }

    /// The first difference between a recorded log and the expected one.
    fn log(
        actual: &Log,
        expected: &Log,
        before: &Log,
        rows: &'static [&'static str],
        rule: &'static Rule,
    ) -> Option<Difference> {
        let index = actual.common(expected) + 1;
        let entry = |log: &Log| log.slice(index - 1, log.last_index().min(index));
        let deletes = index > actual.last_index() && before.term_at(index) == expected.term_at(index);
        let key = if deletes { "deletes" } else { "log" };
        let differs = Difference::new(key, entry(actual), entry(expected), rows, rule)?;
        Some(Difference { index, ..differs })
    }
}

pub(super) struct Case<'a> {
    pub recording: &'a Recording,
    /// The step number, counted from 1.
    pub number: usize,
    pub step: &'a Recorded,
    pub got: Option<&'a Message>,
    /// The node before the step, and as it should be after it.
    pub before: &'a Raft,
    pub expected: &'a Raft,
    pub state: &'a RecordedState,
    pub out: &'a Out,
}

/// Returns why a step is wrong: the violated rule, with the actual and expected values. `expected` is the node after
/// the correct step. If a missing line could explain the difference, the reason names that line.
pub(super) fn compare(
    recording: &Recording,
    RecordedStep { number, got: received, before, .. }: RecordedStep<'_, Raft>,
    state: Option<&RecordedState>,
    expected: &mut Raft,
    out: &mut Out,
    missing: &dyn Fn(&Case<'_>, &Difference) -> Option<&'static str>,
) -> Option<Reason> {
    let (number, step) = (number as usize, &recording.steps[number as usize - 1]);
    let is_reported = state.is_some();
    // The state has been unknown since a missing line.
    if !is_reported && (step.boots() || before.log_cache.unsure_fields != 0) {
        return None;
    }
    if matches!(step.event, Event::Turn(_)) && expected.role == Role::Leader {
        let matched = state.and_then(|state| state.known[1].as_deref());
        expected.match_index = *matched.unwrap_or(&expected.match_index);
        expected.advance_commit(out);
    }
    // Some implementations commit with a short delay.
    let is_later = state.is_some_and(|state| state.commit > expected.commit_index);
    if is_later && expected.role == Role::Leader && !matches!(step.event, Event::Turn(_)) {
        expected.advance_commit(out);
    }
    let state = state.map_or_else(|| Cow::Owned(RecordedState::of(before)), Cow::Borrowed);
    let state = &*state;
    let case = Case { recording, number, step, got: received, before, expected, state, out };
    let Some(found) = case.differs() else {
        if case.disregards_vote_request() {
            *expected = before.clone();
            out.all.clear();
        }
        return None;
    };
    let missing = missing(&case, &found);
    let about = |row: &&str| followed(out).find(|rule| rule.row == *row);
    let rule = found.rows.iter().find_map(about).unwrap_or(found.rule);
    let mut reason = Reason::new(rule, before.id, None);
    reason.with("is", found.actual).with("right", found.expected);
    reason.with("term", state.term).with("index", found.index).with("peer", found.peer);
    let key = case.specific_key(found.says, rule);
    match missing {
        Some(missing) => reason.with("missing", missing).broken_with_text(&SUSPECTED, key),
        None => reason.broken_with_text(&RECORDED, key),
    };
    Some(reason)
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
        match (event, received) {
            (Event::Crash(_) | Event::Restart(_), _) => *self = Raft::boot(self.id, self.disk.clone(), out),
            (Event::Fire(_, timer, _), _) => self.step(Input::Timeout(timer, None), out),
            (Event::Request(_, command), _) => self.step(Input::Request(command.clone(), request), out),
            (_, Some((from, message))) => self.step(Input::Receive { from, message: message.clone() }, out),
            _ => {}
        }
    }
}

impl RecordedState {
    pub(super) fn of(raft: &Raft) -> RecordedState {
        RecordedState {
            role: raft.role,
            term: raft.disk.current_term,
            vote: raft.disk.voted_for,
            log: raft.disk.log.clone(),
            commit: raft.commit_index,
            ..RecordedState::default()
        }
    }
}

const TERM_ROWS: &[&str] = &["newer-term", "older-term", "timeout", "disk"];
const VOTE_ROWS: &[&str] = &["up-to-date", "one-vote", "older-term", "disk", "timeout", "newer-term"];
const ROLE_ROWS: &[&str] = &["majority", "older-term", "newer-term", "leader", "timeout", "disk"];
const LOG_ROWS: &[&str] = &["older-term", "check", "conflict", "append", "disk", "request", "newer-term"];
const COMMIT_ROWS: &[&str] = &["own-term", "on-majority", "follow", "check", "older-term"];
const NEXT_ROWS: &[&str] = &["next", "older-term"];

/// Equal index and term mean equal entries.
fn is_same(one: &Log, other: &Log) -> bool {
    let (last, common) = (one.last_index(), one.common(other));
    last == other.last_index() && (common + 1..=last).all(|index| one.term_at(index) == other.term_at(index))
}

impl Case<'_> {
    pub(super) fn differs(&self) -> Option<Difference> {
        let follows_input = self.step.has_input && !self.disregards_vote_request();
        let found = if follows_input { self.check_with_input() } else { self.check_transition() };
        let has_checked_peers = follows_input && self.has_logs();
        found
            .or_else(|| self.check_invariants())
            .or_else(|| if has_checked_peers { None } else { self.check_peer_indexes() })
            .or_else(|| self.check_sent())
    }

    /// A node that believes that a leader exists may disregard a RequestVote, and keep its term (§6). Unless the header
    /// announces this, the trace must show that the node did not reply.
    fn disregards_vote_request(&self) -> bool {
        let Some(Message::Vote(request)) = self.got else { return false };
        let Case { before, state, step, recording, out, .. } = *self;
        let is_announced = [&CHECK_QUORUM, &PREVOTE].iter().any(|option| out.world.config.is(option, "on"));
        let is_silent = step.sent.is_empty() && recording.evidence.has_sends();
        let grants = step.sent.iter().any(|(_, message)| matches!(message, Message::VoteReply(_, true)));
        let is_unchanged =
            (state.term, state.vote, state.role) == (before.term(), before.disk.voted_for, before.role);
        request.term > before.term()
            && before.leader.is_some()
            && is_unchanged
            && (is_silent || is_announced && !grants)
    }

    /// Whether entries are recorded.
    fn has_logs(&self) -> bool {
        !self.recording.never_recorded.contains(Fields::LOG)
    }

    /// The key of a specific message for a common mistake, or else the general key.
    fn specific_key(&self, key: &'static str, rule: &Rule) -> &'static str {
        let Case { before, expected, state, .. } = *self;
        match (key, rule.name) {
            ("term", _) if self.step.boots() => "forgets-term",
            ("vote", _) if self.step.boots() => "forgets-vote",
            ("log" | "deletes", _) if self.step.boots() => "forgets-log",
            ("vote", "up-to-date") if state.vote.is_some() => "votes-blindly",
            ("vote", "newer-term") if state.vote == before.disk.voted_for => "keeps-vote",
            ("yes", "stale-vote") => "votes-late",
            ("takes", "stale-append") => "takes-late",
            ("commit", _) if state.commit < before.commit_index && !self.step.boots() => "commit-falls",
            ("commit", "commit-own-term") if state.commit > expected.commit_index => "counts-old-term",
            ("commit", "follow-commit") if state.commit > expected.commit_index => "commits-unchecked",
            (key, _) => key,
        }
    }

    /// Checks a step with recorded input, which determines everything.
    fn check_with_input(&self) -> Option<Difference> {
        let Case { before, expected, state, .. } = *self;
        let (term, vote) = (expected.disk.current_term, expected.disk.voted_for);
        if state.term != term {
            let rule = if self.step.boots() { &rules::RESTART } else { &rules::NEWER_TERM };
            return Difference::new("term", state.term, term, TERM_ROWS, rule);
        }
        let is_old = state.vote.is_some() && state.vote == before.disk.voted_for;
        if state.vote != vote && is_old && before.disk.current_term < term {
            return Difference::new("vote", state.vote, vote, &["newer-term"], &rules::NEWER_TERM);
        }
        // Without logs, it is unknown which one is newer.
        let by_log = !self.has_logs() && matches!(self.got, Some(Message::Vote(_)));
        // A candidate may send itself a vote request. A follower of a current leader may ignore candidates.
        let may_wait = vote == Some(before.id) || before.leader.is_some() && before.disk.current_term == term;
        // A vote stays the same during a term.
        let had = before.disk.voted_for.is_some() && before.disk.current_term == term;
        if state.vote != vote && !by_log && (had || self.step.boots() || state.vote.is_some() || !may_wait) {
            return Difference::new("vote", state.vote, vote, VOTE_ROWS, &rules::ONE_VOTE);
        }
        // A candidate may give up early.
        let gives_up = state.role == Role::Follower && before.disk.current_term == term;
        let leads_later = expected.role == Role::Leader && state.role == before.role;
        if state.role != expected.role && !gives_up && !leads_later {
            return Difference::new(
                "role",
                state.role.name(),
                expected.role.name(),
                ROLE_ROWS,
                &rules::MAJORITY_OF_VOTES,
            );
        }
        if !self.has_logs() {
            return None;
        }
        self.check_log().or_else(|| self.check_peer_indexes()).or_else(|| self.check_commit())
    }

    fn check_log(&self) -> Option<Difference> {
        let (before, actual, expected) = (&self.before.disk.log, &self.state.log, &self.expected.disk.log);
        if self.state.role == Role::Leader {
            return self.check_leader_log();
        }
        // A follower may delete conflicting entries as soon as it rejects new ones.
        let deletes = followed(self.out).any(|rule| std::ptr::eq(rule, &rules::ENTRY_DIFFERS))
            && before.common(actual) == actual.last_index()
            && actual.last_index() >= self.before.commit_index;
        // A message that starts below the commit index may be treated as outdated.
        let is_outdated =
            |append: &AppendEntries| append.prev_log_index() < self.before.commit_index && actual == before;
        // Entries in a snapshot may be removed with a short delay.
        let passes = match self.got {
            Some(Message::Append(append)) => is_outdated(append),
            Some(Message::Install(_)) => actual == before,
            _ => false,
        };
        if is_same(actual, expected) || deletes || passes {
            return None;
        }
        let rule = if self.step.boots() { &rules::RESTART } else { &rules::APPEND_ENTRIES };
        Difference::log(actual, expected, before, LOG_ROWS, rule)
    }

    /// A leader may append entries of its own term at any time, and must not change its log in any other way.
    fn check_leader_log(&self) -> Option<Difference> {
        let (before, actual) = (&self.before.disk.log, &self.state.log);
        let (last, common) = (before.last_index(), before.common(actual));
        let term_at = |index| actual.term_at(index);
        let keeps = (common + 1..=last).all(|index| term_at(index) == before.term_at(index));
        let is_own = (last + 1..=actual.last_index()).all(|index| term_at(index) == Some(self.state.term));
        if keeps && is_own {
            return None;
        }
        Difference::log(actual, before, before, &["request"], &rules::APPEND_REQUEST)
    }

    fn check_commit(&self) -> Option<Difference> {
        let (actual, expected) = (self.state.commit, self.expected.commit_index);
        // After a restart, a node knows that its snapshot is committed.
        let is_snapshot = actual > expected && actual == self.step.snapshot && !self.step.has_new_snapshot;
        if self.step.boots()
            || is_snapshot
            || (self.before.commit_index.min(expected)..=expected).contains(&actual)
        {
            return None;
        }
        if self.state.role == Role::Leader && self.state.log.term_at(actual) == Some(self.state.term) {
            return Difference::new("commit", actual, expected, &["on-majority"], &rules::COMMIT_BY_MAJORITY);
        }
        Difference::new("commit", actual, expected, COMMIT_ROWS, &rules::FOLLOW_COMMIT)
    }

    /// Checks a step without recorded input: only the transition between two states.
    fn check_transition(&self) -> Option<Difference> {
        let Case { before, state, .. } = *self;
        let (term, vote) = (before.disk.current_term, before.disk.voted_for);
        if state.term < term {
            return Difference::new("term", state.term, term, &[], &rules::NEWER_TERM);
        }
        if state.term == term && vote.is_some() && state.vote != vote {
            return Difference::new("vote", state.vote, vote, &[], &rules::ONE_VOTE);
        }
        if state.role != Role::Follower && state.vote.is_some_and(|vote| vote != before.id) {
            return Difference::new("vote", state.vote, before.id, &[], &rules::ELECTION_TIMEOUT);
        }
        if self.leads_without_votes() {
            let (actual, expected) = (state.role.name(), before.role.name());
            return Difference::new("role", actual, expected, &[], &rules::MAJORITY_OF_VOTES);
        }
        let led = before.role == Role::Leader && state.role == Role::Leader && state.term == term;
        if led && let Some(differs) = self.check_leader_log() {
            return Some(differs);
        }
        let retained = before.disk.log.common(&state.log);
        if retained < before.commit_index.min(before.disk.log.last_index()) {
            let before = &before.disk.log;
            return Difference::log(&state.log, before, before, &[], &rules::DELETE_CONFLICT);
        }
        let (actual, was) = (state.commit, before.commit_index);
        if actual < was {
            return Difference::new("commit", actual, was, &[], &rules::FOLLOW_COMMIT);
        }
        let rises = led && actual > was;
        if rises && state.log.term_at(state.commit).is_some_and(|own| own < term) {
            return Difference::new("commit", actual, was, &["own-term"], &rules::COMMIT_OWN_TERM);
        }
        let counts = self.recording.has_messages || state.known[1].is_some();
        if rises && counts { self.check_commit() } else { None }
    }

    /// Whether a candidate becomes leader in a step without a message, before a majority of votes has arrived.
    fn leads_without_votes(&self) -> bool {
        let Case { before, state, step, recording, out, .. } = *self;
        let is_elected =
            (before.role, state.role) == (Role::Candidate, Role::Leader) && before.term() == state.term;
        is_elected
            && matches!(step.event, Event::Turn(_))
            && state.votes.unwrap_or(before.votes_granted).len() < before.quorum(&out.world)
            && recording.evidence.has_vote_deliveries()
    }

    /// Conditions that every state must satisfy.
    fn check_invariants(&self) -> Option<Difference> {
        let Case { state, step, .. } = *self;
        let (last, has_commits) =
            (state.log.last_index(), !self.recording.never_recorded.contains(Fields::COMMIT));
        if state.commit > last && self.has_logs() {
            return Difference::new("beyond", state.commit, last, &[], &rules::FOLLOW_COMMIT);
        }
        let leads = state.role == Role::Leader;
        let commits = if leads { &rules::COMMIT_BY_MAJORITY } else { &rules::FOLLOW_COMMIT };
        if step.applied != u64::MAX && step.applied > state.commit && has_commits {
            return Difference::new("applies", step.applied, state.commit, &[], commits);
        }
        // After it installs a snapshot or restarts, a node may raise its commit index later.
        let committed = state.commit.max(self.before.commit_index).max(self.expected.commit_index);
        if step.has_new_snapshot && step.snapshot > committed && has_commits && !step.boots() {
            return Difference::new("compacts", step.snapshot, committed, &[], &rules::COMPACT);
        }
        let restarts = |effect: &Effect<Raft>| matches!(effect, Effect::Arm(timer) if **timer == ELECTION);
        let may = !self.step.has_input
            || self.step.is_first
            || state.role == Role::Leader
            || self.out.all.iter().any(restarts);
        let left = self.step.due.filter(|_| !may)?.saturating_sub(self.out.world.now);
        Difference::new("timer", left, Datum::Nothing, &[], &rules::ELECTION_TIMEOUT)
    }

    /// Checks a leader's `next_index` and `match_index`.
    fn check_peer_indexes(&self) -> Option<Difference> {
        let Case { before, state, .. } = *self;
        let led = [before.role, state.role] == [Role::Leader; 2] && before.disk.current_term == state.term;
        if led { before.peers().find_map(|peer| self.check_peer(peer)) } else { None }
    }

    fn check_peer(&self, peer: NodeId) -> Option<Difference> {
        let Case { before, expected, state, .. } = *self;
        // A leader no longer tracks a peer that has left the cluster.
        let tracked = state.known.each_ref().map(|known| known.as_deref().filter(|known| known.has(peer)));
        let [next, matched] = tracked.map(|known| Some(known?.get(peer)));
        let (old, new) = (before.match_index.get(peer), expected.match_index.get(peer));
        let actual = matched.unwrap_or(new);
        if self.step.has_input && !(old..=new.max(old)).contains(&actual) {
            let (key, expected) = if actual < old { ("match-falls", old) } else { ("match-rises", new) };
            let differs = Difference::new(key, actual, expected, NEXT_ROWS, &rules::MATCH);
            return differs.map(|differs| Difference { peer: Some(peer), ..differs });
        }
        let may = [before.next_index.get(peer), expected.next_index.get(peer)];
        let next = next.filter(|next| *next <= actual && !may.contains(next))?;
        Difference::new("next", next, actual, NEXT_ROWS, &rules::BACK_UP)
    }
}
