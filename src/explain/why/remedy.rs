//! Finds out what it takes for something to happen, by trying it on copies of the cluster.
//!
//! The trials give the cluster more and more help: only time, then the end of all faults, and then a client's request
//! after each of these. The answer names the first help that reaches the goal. So a dropped message is not blamed if
//! the node would resend it anyway, or if something else would still be in the way. A trial also ends when the goal is
//! lost for good, or when a guarantee is violated.

use super::CausalHistory;
use crate::model::why_not::TrialGoal;
use crate::model::{
    Activity, Datum, Event, Facts, LinkSelection, NodeFacts, NodeId, Obstacle, UiText, Violation,
};
use crate::search::outage;
use crate::sim::Simulation;
use std::collections::BTreeMap;

/// How long each stage of a trial lasts, in virtual milliseconds and at most in events.
const STAGE_MS: u64 = 1000;
const MAX_STAGE_EVENTS: usize = 2000;

/// What a trial run is looking for.
pub(super) struct Aim<'a> {
    /// The node that gets the extra request if there is no leader.
    contact: NodeId,
    goal: &'a TrialGoal,
    /// What puts the goal out of reach.
    loss: Option<&'a TrialGoal>,
}

impl<'a> Aim<'a> {
    /// The aim of an obstacle, if it asks for a trial run.
    pub(super) fn of(obstacle: &'a Obstacle) -> Option<Aim<'a>> {
        match obstacle {
            Obstacle::TrialRun(contact, goal) => Some(Aim { contact: *contact, goal, loss: None }),
            Obstacle::LosableTrialRun { contact, goal, loss } => {
                Some(Aim { contact: *contact, goal, loss: Some(loss) })
            }
            _ => None,
        }
    }
}

/// The sentences that report a trial run.
pub(super) enum Report {
    /// What reaches the goal, or that nothing did.
    Remedy(Vec<UiText>),
    /// The goal is lost for good if the run just continues.
    Loss(UiText),
    /// The question is settled by a violation.
    Violation(Vec<UiText>),
    /// A guarantee is violated before the question is settled, or the goal is lost after some help.
    Warning(Vec<UiText>),
}

/// What a trial has been given besides time.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Help {
    Nothing,
    Repair,
    Request,
    RepairAndRequest,
}

impl Help {
    /// The catalog key of the sentence which says that this help reaches the goal.
    fn remedy_key(self) -> &'static str {
        match self {
            Help::Nothing => "why-not.tried-waiting",
            Help::Repair => "why-not.tried-repair",
            Help::Request => "why-not.tried-request",
            Help::RepairAndRequest => "why-not.tried-repair-and-request",
        }
    }

    /// The catalog key of the words before the verb of a result. An undisturbed run has one future, which is predicted.
    /// Help could come at any time, and the trial has tried only one, so that result is merely reported.
    fn tense_key(self) -> &'static str {
        if self == Help::Nothing { "why-not.will" } else { "why-not.went-on" }
    }

    /// The catalog key of the phrase that names this help inside another sentence.
    fn phrase_key(self) -> &'static str {
        match self {
            Help::Nothing => "why-not.way-waiting",
            Help::Repair => "why-not.way-repair",
            Help::Request => "why-not.way-request",
            Help::RepairAndRequest => "why-not.way-repair-and-request",
        }
    }
}

/// A slow link or a changed timeout. It blocks no message, so no other part of an answer names it.
struct TimingFault {
    repair: Event,
    sentence: UiText,
}

impl TimingFault {
    fn all(past: &CausalHistory<'_>, facts: &Facts) -> Vec<TimingFault> {
        let mut faults = Vec::new();
        for ends in facts.slow_link_selections() {
            let sentence = match ends {
                LinkSelection::Node(node) => UiText::plain("why-not.slow-node").with("node", node),
                LinkSelection::Link(link) => {
                    UiText::plain("why-not.slow-link").with("from", link.from).with("to", link.to)
                }
            };
            faults.push(TimingFault { repair: Event::SetLatency(ends, None), sentence });
        }

        let mut timeouts = BTreeMap::new();
        for moment in (1..=past.current_step()).filter_map(|step| past.timeline.moment(step)) {
            if let Event::SetTimeouts(node, range) = moment.event {
                timeouts.insert(node, range);
            }
        }
        for (node, _) in timeouts.into_iter().filter(|(_, range)| range.is_some()) {
            let sentence = UiText::plain("why-not.changed-timeouts").with("node", node);
            faults.push(TimingFault { repair: Event::SetTimeouts(node, None), sentence });
        }
        faults
    }
}

/// How a trial has ended.
enum Ending {
    /// The goal is reached, as this text says.
    Reached(UiText),
    /// The goal is out of reach, as this text says.
    Lost(UiText),
    /// A step has violated a guarantee. It settles the question if it has also reached or lost the goal.
    Violated { violation: Violation, settles_question: bool },
}

/// Runs the stages of a trial until one of them has a result.
pub(super) fn find(past: &CausalHistory<'_>, facts: &Facts, aim: &Aim<'_>) -> Report {
    let cluster = past.cluster();

    // 1. Only wait.
    let mut unchanged = Trial::new(cluster, facts.time, aim);
    if let Some(ending) = unchanged.run_stage(&[]) {
        return report(ending, Help::Nothing, aim.contact, &[]);
    }
    // Each trial without a result is kept for step 3, with the help that it will have had then.
    let mut trials = vec![(unchanged, Help::Request)];

    // 2. End the faults, if there are any, and wait.
    let timing_faults = TimingFault::all(past, facts);
    let mut repairs = outage::repair_events(facts);
    repairs.extend(timing_faults.iter().map(|fault| fault.repair.clone()));
    if cluster.loss_percent() > 0 {
        repairs.push(Event::SetLoss(0));
    }
    if !repairs.is_empty() {
        let mut repaired = Trial::new(cluster, facts.time, aim);
        repaired.last_slow_arrival = last_slow_arrival(facts);
        if let Some(ending) = repaired.run_stage(&repairs) {
            return report(ending, Help::Repair, aim.contact, &timing_faults);
        }
        trials.push((repaired, Help::RepairAndRequest));
    }

    // 3. Continue each of these trials with a client's request.
    let command = next_command(facts);
    let mut contact = aim.contact;
    for (mut trial, help) in trials {
        contact = trial.leader().unwrap_or_else(|| trial.contact());
        let request = Event::Request(contact, command.clone().into());
        if trial.sim.check(&request).is_err() {
            continue;
        }
        if let Some(ending) = trial.run_stage(&[request]) {
            return report(ending, help, contact, &timing_faults);
        }
    }
    Report::Remedy(vec![UiText::plain("why-not.tried-all").with("contact", contact)])
}

/// When the last message that is now on a slow link is due, or 0.
fn last_slow_arrival(facts: &Facts) -> u64 {
    let slowed =
        facts.messages.iter().filter(|flight| facts.is_slow(flight.message.from(), flight.message.to()));
    slowed.map(|flight| flight.due).max().unwrap_or(0)
}

/// The protocol's default command for the next client.
pub(super) fn next_command(facts: &Facts) -> String {
    let request_number = facts.clients.len() as usize + 1;
    (facts.profile.default_command)(request_number)
}

/// Words the ending of a trial together with the help that it needed.
fn report(ending: Ending, help: Help, contact: NodeId, timing_faults: &[TimingFault]) -> Report {
    match ending {
        Ending::Reached(result) => {
            let mut sentences = Vec::new();
            if matches!(help, Help::Repair | Help::RepairAndRequest) {
                sentences.extend(timing_faults.iter().map(|fault| fault.sentence.clone()));
            }
            sentences.push(sentence(help.remedy_key(), result, help, contact));
            Report::Remedy(sentences)
        }
        Ending::Lost(result) => {
            let text = sentence("why-not.trial-loses", result, help, contact);
            if help == Help::Nothing { Report::Loss(text) } else { Report::Warning(vec![text]) }
        }
        Ending::Violated { violation, settles_question } => {
            let guarantee = UiText::plain(format!("guarantee.{}.name", violation.guarantee));
            let sentences =
                vec![sentence("why-not.trial-violates", guarantee, help, contact), violation.text()];
            if settles_question { Report::Violation(sentences) } else { Report::Warning(sentences) }
        }
    }
}

/// The catalog entry `key`, with the result of a trial embedded as its argument `kind`.
fn sentence(key: &'static str, result: UiText, help: Help, contact: NodeId) -> UiText {
    UiText::new(key, result.arguments)
        .with("kind", UiText::plain(result.key))
        .with("way", Datum::Keyword(help.phrase_key()))
        .with("contact", contact)
        .with("will", Datum::Keyword(help.tense_key()))
}

/// A copy of the cluster with its own clock.
struct Trial<'a> {
    sim: Box<dyn Simulation>,
    now: u64,
    /// A repair does not speed up what is already on a slow link, so a stage is counted from this time at the earliest.
    last_slow_arrival: u64,
    aim: &'a Aim<'a>,
}

impl<'a> Trial<'a> {
    fn new(cluster: &dyn Simulation, now: u64, aim: &'a Aim<'a>) -> Trial<'a> {
        Trial { sim: cluster.fork(), now, last_slow_arrival: 0, aim }
    }

    /// Applies some events at once, and follows the schedule for one stage.
    fn run_stage(&mut self, first_events: &[Event]) -> Option<Ending> {
        let end = self.now.max(self.last_slow_arrival) + STAGE_MS;
        for event in first_events {
            if let Some(ending) = self.apply(event, self.now) {
                return Some(ending);
            }
        }

        for _ in 0..MAX_STAGE_EVENTS {
            let Some((event, time)) = self.sim.next_event().filter(|(_, time)| *time <= end) else {
                // The next stage begins when the whole time has passed, as it would after `run 1s`.
                self.now = end;
                break;
            };
            if let Some(ending) = self.apply(&event, time) {
                return Some(ending);
            }
        }
        None
    }

    /// Applies one event, and returns the ending if that brings one.
    fn apply(&mut self, event: &Event, time: u64) -> Option<Ending> {
        self.now = self.now.max(time);
        let step = self.sim.apply(event, self.now).ok()?;
        let ending = step.before_and_after.as_ref().and_then(|(_, node)| self.ending_at(node));
        match step.violations.first().cloned() {
            Some(violation) => Some(Ending::Violated { violation, settles_question: ending.is_some() }),
            None => ending,
        }
    }

    /// Whether the step that a node has just taken has lost the goal or reached it.
    fn ending_at(&self, node: &NodeFacts) -> Option<Ending> {
        let history = self.sim.safety();
        if let Some(result) = self.aim.loss.and_then(|loss| loss(node, history)) {
            return Some(Ending::Lost(result));
        }
        (self.aim.goal)(node, history).map(Ending::Reached)
    }

    /// The aim's contact. If that is only an acceptor, a proposer takes its place, preferably an idle one.
    fn contact(&self) -> NodeId {
        let proposers = self.sim.config().proposers();
        if proposers.contains(self.aim.contact) {
            return self.aim.contact;
        }
        proposers
            .iter()
            .min_by_key(|node| self.sim.node(*node).activity() != Activity::Following)
            .unwrap_or(self.aim.contact)
    }

    /// The newest leader; `None` also if the protocol has no replicated log.
    fn leader(&self) -> Option<NodeId> {
        let has_log = self.sim.profile().log_field.is_some();
        if !has_log {
            return None;
        }

        let nodes = self.sim.config().node_ids().map(|id| self.sim.node(id));
        let leaders = nodes.filter(|node| node.status.activity == Activity::Leading);
        leaders.max_by_key(|leader| leader.epoch).map(|leader| leader.id)
    }
}
