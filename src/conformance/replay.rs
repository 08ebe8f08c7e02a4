//! Replays a recording for the judge.
//!
//! Each step is checked exactly as in the lab's simulated cluster. But the trace already says what is delivered and
//! when timers fire, so this replay has no network, timers or clients, and it keeps no key-value store.

use super::liveness::{CheckedStep, Finding, LivenessMonitor};
use super::{Fields, Recorded, Recording, TERM_GUARANTEES};
use crate::model::rule::SUSPECTED;
use crate::model::{
    BugSet, Change, Config, Event, Guarantee, Log, NodeFacts, NodeId, NodeSet, Reason, SafetyHistory,
    Violation, safety,
};
use crate::protocol::raft::{Message, Out, PROFILE, Raft, Role, Terms, terms};
use crate::protocol::{self, Effect, KnownPast, Protocol, RecordedRun, RecordedStep, World};
use std::sync::Arc;

/// A step that is wrong or inconclusive, or that violates a guarantee.
#[derive(Debug)]
pub(crate) struct IrregularStep {
    /// Counted from 1.
    pub number: u64,
    pub event: Event,
    pub node: NodeId,
    /// The delivered message, with its sender.
    pub received: Option<(NodeId, Message)>,
    /// The violated rule comes first, if there is one.
    pub reasons: Vec<Reason>,
    pub violations: Vec<Violation>,
    /// Whether the violations rest on a state that a missing line may have changed.
    pub are_violations_unsure: bool,
}

/// Iterates over the irregular steps of a recording.
pub(crate) struct Replay<'a> {
    recording: &'a Recording,
    /// The number of steps taken.
    number: u64,
    requests: u64,
    nodes: Vec<NodeFacts>,
    history: SafetyHistory,
    guarantees: Vec<&'static Guarantee>,
    /// Those that a step can violate without changing its node's role, term or vote.
    log_guarantees: Vec<&'static Guarantee>,
    liveness: LivenessMonitor,
    /// Reused by every step.
    out: Out,
    /// Whether the history contains a state that may be outdated because of a missing line.
    is_history_unsure: bool,
}

impl<'a> Replay<'a> {
    pub fn new(recording: &'a Recording, config: Config) -> Replay<'a> {
        let live = NodeSet::full(config.nodes);
        let world = World { config, broken: BugSet::default(), live, now: 0, begun: false };
        let boot = |id| Raft::boot(id, Default::default(), &mut Out::new(id, None, world));
        let guarantees = PROFILE.guarantees.iter().copied().filter(|it| recording.can_judge(it.id));
        let mut replay = Replay {
            recording,
            number: 0,
            requests: 0,
            nodes: config.all().map(|id| facts(boot(id).into(), true)).collect(),
            history: SafetyHistory::new::<Terms>(),
            log_guarantees: guarantees.clone().filter(|it| !TERM_GUARANTEES.contains(&it.id)).collect(),
            guarantees: guarantees.collect(),
            liveness: LivenessMonitor::default(),
            out: Out::new(NodeId::FIRST, None, World { begun: true, ..world }),
            is_history_unsure: false,
        };
        for id in config.all() {
            let mut node = boot(id);
            if recording.begin(&mut node, &mut Out::new(id, None, world)) {
                let before = std::mem::replace(&mut replay.nodes[id.index()], facts(node.into(), true));
                replay.check_guarantees(None, &before);
            }
        }
        replay
    }

    /// The stuck nodes, stale reads and early timeouts that were found.
    pub fn findings(self) -> Vec<Finding> {
        self.liveness.found
    }

    /// Takes the correct step, checks the recorded one against it, and returns the node with the recorded state.
    /// Unless it `explains`, the reasons only name their rules.
    fn run_node(
        &mut self,
        id: NodeId,
        step: &Recorded,
        received: Option<(NodeId, &Message)>,
        explains: bool,
    ) -> Arc<Raft> {
        let (before, out): (&Raft, _) = (self.nodes[id.index()].of(), &mut self.out);
        out.all.clear();
        out.explains = explains;
        (out.node, out.from, out.world.now) = (id, received.map(|(from, _)| from), step.time);
        if matches!(step.event, Event::Restart(_)) {
            out.world.live.insert(id);
        }
        let mut shared = Arc::new(before.clone());
        let node = Arc::make_mut(&mut shared);
        node.take_step(&step.event, received, self.requests, out);
        let past = KnownPast { node: &|id| self.nodes[id.index()].of(), ledger: &self.history };
        let got = received.map(|(_, message)| message);
        let checked = RecordedStep { number: self.number, got, before, past: Some(&past) };
        self.recording.check_and_adopt(checked, node, out);
        if matches!(step.event, Event::Crash(_)) {
            out.world.live.remove(id);
        }
        shared
    }

    fn take_step(&mut self, step: &'a Recorded) -> Option<IrregularStep> {
        let (id, received) = (step.node.or_else(|| step.event.node())?, self.recording.received(step));
        self.requests += u64::from(matches!(step.event, Event::Request(..)));
        let node = self.run_node(id, step, received, false);
        let bug = match self.out.all.first() {
            Some(Effect::Because(reason)) => reason.broken,
            _ => None,
        };
        // Almost all steps are correct. The others are taken again, to explain them.
        if bug.is_some() {
            self.run_node(id, step, received, true);
        }
        let after = facts(node, self.out.world.live.contains(id));
        let mut before = std::mem::replace(&mut self.nodes[id.index()], after);
        // The trace may be missing a restart.
        before.up &= bug != Some(&SUSPECTED);
        let violations = self.check_guarantees(Some(&step.event), &before);
        if bug.is_none() && !violations.is_empty() {
            std::mem::swap(&mut self.nodes[id.index()], &mut before);
            self.run_node(id, step, received, true);
            std::mem::swap(&mut self.nodes[id.index()], &mut before);
        }
        let (before, after): (&Raft, &Raft) = (before.of(), self.nodes[id.index()].of());
        self.is_history_unsure |= step.state.is_some() && after.log_cache.unsure_fields != 0;
        let (number, nodes, history, out) = (self.number, &self.nodes[..], &self.history, &self.out);
        let checked = CheckedStep { number, recorded: step, received, out, before, after, nodes, history };
        self.liveness.observe(self.recording, &checked);
        if bug.is_none() && violations.is_empty() {
            return None;
        }
        let reasons = self.out.all.drain(..).filter_map(|effect| match effect {
            Effect::Because(reason) => Some(reason),
            _ => None,
        });
        let may_have_other_log =
            step.has_input && step.may_follow_gap && step.inherited().contains(Fields::LOG);
        let are_about_logs = violations.iter().all(|it| !TERM_GUARANTEES.contains(&it.guarantee));
        Some(IrregularStep {
            number,
            event: step.event.clone(),
            node: id,
            received: received.map(|(from, message)| (from, message.clone())),
            reasons: reasons.collect(),
            are_violations_unsure: self.is_history_unsure || may_have_other_log && are_about_logs,
            violations,
        })
    }

    /// Records how a node has changed, and returns the guarantees that this violates for the first time.
    fn check_guarantees(&mut self, event: Option<&Event>, before: &NodeFacts) -> Vec<Violation> {
        let (nodes, after) = (&self.nodes, &self.nodes[before.id.index()]);
        let (old, new): (&Raft, &Raft) = (before.of(), after.of());
        let status = |node: &Raft| (node.role, node.term(), node.disk.voted_for);
        let has_same_status = status(old) == status(new);
        let has_same_log = old.disk.log == new.disk.log && old.applied == new.applied;
        if has_same_status && has_same_log && old.commit_index == new.commit_index {
            return Vec::new();
        }
        let others = || nodes.iter().filter(|node| node.id != after.id).cloned().collect();
        let change = Change { event, quorum: self.out.world.config.quorum(), before, after, others: &others };
        (PROFILE.record)(&mut self.history, &change);
        let guarantees = if has_same_status { &self.log_guarantees } else { &self.guarantees };
        let is_safe = has_same_status && only_grows(old, new, nodes, terms(&self.history));
        // Tests confirm the shortcut at every step.
        if is_safe && !cfg!(debug_assertions) {
            return Vec::new();
        }
        let violations = safety::judge(guarantees, &change, &mut self.history, self.number);
        debug_assert!(!is_safe || violations.is_empty(), "the shortcut would miss {violations:?}");
        violations
    }
}

impl Iterator for Replay<'_> {
    type Item = IrregularStep;

    fn next(&mut self) -> Option<IrregularStep> {
        let recording = self.recording;
        recording.steps[self.number as usize..].iter().find_map(|step| {
            self.number += 1;
            self.take_step(step)
        })
    }
}

/// Whether a node has only appended, committed and applied entries, in agreement with all logs and with the history,
/// which already includes this step. If its role and term are unchanged too, it has violated no guarantee.
fn only_grows(old: &Raft, new: &Raft, nodes: &[NodeFacts], history: &Terms) -> bool {
    let starts =
        |prefix: &Log, log: &Log| log.digest_at(prefix.last_index()) == prefix.digest_at(prefix.last_index());
    let (log, all) = (&new.disk.log, || nodes.iter().map(NodeFacts::of::<Raft>));
    let agrees = |other: &Raft| starts(&other.disk.log, log) || starts(log, &other.disk.log);
    let has_committed = |node: &Raft| node.role != Role::Leader || starts(&history.committed, &node.disk.log);
    let applies_safely =
        || !history.contradicted && starts(&new.applied, &history.applied) && all().all(has_committed);
    new.commit_index >= old.commit_index
        && starts(&old.disk.log, log)
        && starts(&old.applied, log)
        && (old.applied == new.applied || applies_safely())
        && (old.disk.log == *log || all().all(agrees))
}

fn facts(node: Arc<Raft>, up: bool) -> NodeFacts {
    protocol::facts(node.id, up, Vec::new(), node)
}
