//! Replays a recording for the judge.
//!
//! Each step is checked exactly as in the lab's simulated cluster. But the trace already says what is delivered and
//! when timers fire, so this replay has no network, timers or clients, and it keeps no key-value store.
//!
//! Three things are checked after each step: the *rules*, which say what one node may do; the *guarantees*, such as
//! Election Safety, which hold for the whole cluster; and progress. A step is *inconclusive* if a line that is missing
//! from the trace could explain why it seems to break a rule.

use super::liveness::{CheckedStep, Finding, LivenessMonitor};
use super::{Fields, Recording, TraceStep, is_about_elections};
use crate::model::rule::SUSPECTED_VIOLATION;
use crate::model::{
    BugSet, Config, Event, Guarantee, Log, NodeChange, NodeFacts, NodeId, NodeSet, Reason, SafetyHistory,
    Violation, safety,
};
use crate::protocol::raft::{Message, Out, PROFILE, Raft, RaftRecord, Role, raft_record, rules};
use crate::protocol::{self, Effect, KnownPast, Protocol, RecordedRun, RecordedStep, World};
use std::mem;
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

impl IrregularStep {
    /// Why the step is wrong or inconclusive, unless it only violates a guarantee.
    pub(crate) fn broken_rule(&self) -> Option<&Reason> {
        self.reasons.first().filter(|reason| reason.bug.is_some())
    }

    /// The broken rule, if a missing line could explain the step as well.
    pub(crate) fn suspicion(&self) -> Option<&Reason> {
        self.broken_rule().filter(|reason| reason.bug == Some(&SUSPECTED_VIOLATION))
    }

    pub(crate) fn is_wrong_restart(&self) -> bool {
        self.broken_rule().is_some_and(|reason| reason.rule.name == rules::RESTART.name)
    }

    /// Whether a leader has raised an index without the replies that would allow it.
    pub(crate) fn advances_index_without_acks(&self) -> bool {
        let names = [rules::MATCH.name, rules::COMMIT_BY_MAJORITY.name];
        self.broken_rule().is_some_and(|reason| names.contains(&reason.rule.name))
    }
}

/// How much the reasons of a step say.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Detail {
    /// They only name their rules, which is faster.
    RulesOnly,
    /// They also have the values for their sentences.
    Explained,
}

/// What the rules say about a step.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RuleCheck {
    Correct,
    Inconclusive,
    Wrong,
}

/// Iterates over the irregular steps of a recording.
pub(crate) struct Replay<'a> {
    recording: &'a Recording,
    steps_taken: u64,
    /// The number of client requests so far.
    requests: u64,
    nodes: Vec<NodeFacts>,
    history: SafetyHistory,
    /// The guarantees that the trace has enough data for.
    guarantees: Vec<&'static Guarantee>,
    /// Those of them that a step can violate without changing its node's role, term or vote.
    log_guarantees: Vec<&'static Guarantee>,
    liveness: LivenessMonitor,
    /// The effects of the latest step. Every step reuses them, to save an allocation.
    out: Out,
    /// Whether the history contains a state that may be outdated because of a missing line.
    is_history_unsure: bool,
}

impl<'a> Replay<'a> {
    pub fn new(recording: &'a Recording, config: Config) -> Replay<'a> {
        let live = NodeSet::full(config.nodes);
        let world = World { config, injected_bugs: BugSet::default(), live, now: 0, has_run_begun: false };

        let mut guarantees = PROFILE.guarantees.to_vec();
        guarantees.retain(|guarantee| recording.can_check(guarantee.id));
        let mut log_guarantees = guarantees.clone();
        log_guarantees.retain(|guarantee| !is_about_elections(guarantee.id));

        let mut replay = Replay {
            recording,
            steps_taken: 0,
            requests: 0,
            nodes: config.node_ids().map(|id| node_facts(empty_node(id, world).into(), live)).collect(),
            history: SafetyHistory::new::<RaftRecord>(),
            guarantees,
            log_guarantees,
            liveness: LivenessMonitor::default(),
            out: Out::new(NodeId::FIRST, None, World { has_run_begun: true, ..world }),
            is_history_unsure: false,
        };

        // The initial states are part of the history against which the guarantees are checked.
        for id in config.node_ids() {
            let mut node = empty_node(id, world);
            let has_initial_state = recording.set_initial_state(&mut node, &mut Out::new(id, None, world));
            if has_initial_state {
                let before = mem::replace(&mut replay.nodes[id.index()], node_facts(node.into(), live));
                replay.check_guarantees(None, &before);
            }
        }
        replay
    }

    /// The stuck nodes, stale reads and early timeouts that were found.
    pub fn liveness_findings(self) -> Vec<Finding> {
        self.liveness.findings
    }

    /// Replays one step, and returns it if it is irregular.
    fn take_step(&mut self, step: &'a TraceStep) -> Option<IrregularStep> {
        let id = step.node.or_else(|| step.event.node())?;
        let received = self.recording.received(step);
        if matches!(step.event, Event::Request(..)) {
            self.requests += 1;
        }

        // 1. Check the rules. Almost all steps are correct, and only the others are taken again to explain them.
        let node = self.run_node(id, step, received, Detail::RulesOnly);
        let rule_check = self.rule_check();
        let is_correct = rule_check == RuleCheck::Correct;
        if !is_correct {
            self.run_node(id, step, received, Detail::Explained);
        }

        // 2. Check the guarantees.
        let mut before = mem::replace(&mut self.nodes[id.index()], node_facts(node, self.out.world.live));
        if rule_check == RuleCheck::Inconclusive {
            // The missing line may be a restart, so the guarantees must not assume that the node kept its memory.
            before.up = false;
        }
        let violations = self.check_guarantees(Some(&step.event), &before);
        if is_correct && !violations.is_empty() {
            self.explain_from(&mut before, step, received);
        }

        // 3. Check that the node makes progress.
        let after: &Raft = self.nodes[id.index()].state_as();
        self.is_history_unsure |= step.state.is_some() && !Fields::unsure_in(after).is_empty();
        let checked = CheckedStep {
            number: self.steps_taken,
            recorded: step,
            received,
            effects: &self.out,
            before: before.state_as(),
            after,
            nodes: &self.nodes,
            history: &self.history,
        };
        self.liveness.observe(self.recording, &checked);

        if is_correct && violations.is_empty() {
            return None;
        }
        Some(IrregularStep {
            number: self.steps_taken,
            event: step.event.clone(),
            node: id,
            received: received.map(|(from, message)| (from, message.clone())),
            reasons: self.take_reasons(),
            are_violations_unsure: self.is_history_unsure || rest_on_unsure_log(&violations, step),
            violations,
        })
    }

    /// How the latest step has fared. If it breaks a rule, its first effect is the reason that says so.
    fn rule_check(&self) -> RuleCheck {
        let Some(Effect::Because(reason)) = self.out.list.first() else { return RuleCheck::Correct };
        let Some(marker) = reason.bug else { return RuleCheck::Correct };
        if *marker == SUSPECTED_VIOLATION { RuleCheck::Inconclusive } else { RuleCheck::Wrong }
    }

    /// Takes the correct step, checks the recorded one against it, and returns the node with the recorded state.
    fn run_node(
        &mut self,
        id: NodeId,
        step: &TraceStep,
        received: Option<(NodeId, &Message)>,
        detail: Detail,
    ) -> Arc<Raft> {
        let out = &mut self.out;
        out.list.clear();
        out.records_explanations = detail == Detail::Explained;
        out.node = id;
        out.sender = received.map(|(from, _)| from);
        out.world.now = step.time;
        if matches!(step.event, Event::Restart(_)) {
            out.world.live.insert(id);
        }

        let before: &Raft = self.nodes[id.index()].state_as();
        let mut after = Arc::new(before.clone());
        let node = Arc::make_mut(&mut after);
        node.take_step(&step.event, received, self.requests, out);

        let past = KnownPast { node: &|id| self.nodes[id.index()].state_as(), safety: &self.history };
        let message = received.map(|(_, message)| message);
        let recorded_step =
            RecordedStep { number: self.steps_taken, received: message, before, past: Some(&past) };
        self.recording.check_and_adopt(recorded_step, node, out);

        if matches!(step.event, Event::Crash(_)) {
            out.world.live.remove(id);
        }
        after
    }

    /// Takes the latest step again to explain it. The node's state from `before` the step is put back meanwhile.
    fn explain_from(
        &mut self,
        before: &mut NodeFacts,
        step: &TraceStep,
        received: Option<(NodeId, &Message)>,
    ) {
        let id = before.id;
        mem::swap(&mut self.nodes[id.index()], before);
        self.run_node(id, step, received, Detail::Explained);
        mem::swap(&mut self.nodes[id.index()], before);
    }

    /// Empties the effects of the latest step, and returns the reasons among them.
    fn take_reasons(&mut self) -> Vec<Reason> {
        let mut reasons = Vec::new();
        for effect in self.out.list.drain(..) {
            if let Effect::Because(reason) = effect {
                reasons.push(reason);
            }
        }
        reasons
    }

    /// Records how a node has changed, and returns the guarantees that this violates for the first time.
    fn check_guarantees(&mut self, event: Option<&Event>, before: &NodeFacts) -> Vec<Violation> {
        let nodes = &self.nodes;
        let after = &nodes[before.id.index()];
        let old: &Raft = before.state_as();
        let new: &Raft = after.state_as();

        let has_same_election_state =
            old.role == new.role && old.term() == new.term() && old.disk.voted_for == new.disk.voted_for;
        let has_same_log = old.disk.log == new.disk.log && old.applied == new.applied;
        if has_same_election_state && has_same_log && old.commit_index == new.commit_index {
            return Vec::new();
        }

        let others = || nodes.iter().filter(|node| node.id != after.id).cloned().collect();
        let change = NodeChange {
            event,
            quorum: self.out.world.config.quorum(),
            before,
            after,
            others: &others,
            are_others_simultaneous: self.recording.has_proven_order(),
        };
        (PROFILE.record_change)(&mut self.history, &change);

        // Most steps only extend a log, which needs no full check. Debug builds confirm that at every step.
        let is_safe = has_same_election_state && only_grows(old, new, nodes, raft_record(&self.history));
        if is_safe && !cfg!(debug_assertions) {
            return Vec::new();
        }

        let guarantees = if has_same_election_state { &self.log_guarantees } else { &self.guarantees };
        let violations = safety::check_guarantees(guarantees, &change, &mut self.history, self.steps_taken);
        debug_assert!(!is_safe || violations.is_empty(), "the shortcut would miss {violations:?}");
        violations
    }
}

impl Iterator for Replay<'_> {
    type Item = IrregularStep;

    fn next(&mut self) -> Option<IrregularStep> {
        let recording = self.recording;
        for step in &recording.steps[self.steps_taken as usize..] {
            self.steps_taken += 1;
            if let Some(irregular) = self.take_step(step) {
                return Some(irregular);
            }
        }
        None
    }
}

/// Whether all violations are about logs, and a missing line may have changed the log of the step's node.
fn rest_on_unsure_log(violations: &[Violation], step: &TraceStep) -> bool {
    let may_have_other_log =
        step.has_input && step.may_follow_missing_line && step.inherited_fields().contains(Fields::LOG);
    may_have_other_log && violations.iter().all(|violation| !is_about_elections(violation.guarantee))
}

/// Whether a node has only appended, committed and applied entries, in agreement with all logs and with the history,
/// which already includes this step. If its role and term are unchanged too, it has violated no guarantee.
fn only_grows(old: &Raft, new: &Raft, nodes: &[NodeFacts], history: &RaftRecord) -> bool {
    let log = &new.disk.log;
    let keeps_everything =
        new.commit_index >= old.commit_index && is_prefix(&old.disk.log, log) && is_prefix(&old.applied, log);

    keeps_everything
        && (old.applied == new.applied || applies_safely(new, nodes, history))
        && (old.disk.log == *log || agrees_with_all_logs(log, nodes))
}

/// Whether a node has applied only what the others have, and every leader holds all committed entries.
fn applies_safely(node: &Raft, nodes: &[NodeFacts], history: &RaftRecord) -> bool {
    let mut leaders =
        nodes.iter().map(NodeFacts::state_as::<Raft>).filter(|other| other.role == Role::Leader);
    !history.has_applied_conflict
        && is_prefix(&node.applied, &history.first_applied)
        && leaders.all(|leader| is_prefix(&history.longest_applied, &leader.disk.log))
}

fn agrees_with_all_logs(log: &Log, nodes: &[NodeFacts]) -> bool {
    let mut others = nodes.iter().map(|node| &node.state_as::<Raft>().disk.log);
    others.all(|other| is_prefix(other, log) || is_prefix(log, other))
}

fn is_prefix(prefix: &Log, log: &Log) -> bool {
    let last = prefix.last_index();
    log.digest_at(last) == prefix.digest_at(last)
}

/// A node that has just started with an empty disk.
fn empty_node(id: NodeId, world: World) -> Raft {
    Raft::boot(id, Default::default(), &mut Out::new(id, None, world))
}

/// A node in the form that the guarantees are checked on. It is up if it is among the `live` ones.
fn node_facts(node: Arc<Raft>, live: NodeSet) -> NodeFacts {
    protocol::facts(node.id, live.contains(node.id), Vec::new(), node)
}
