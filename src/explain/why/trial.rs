//! Trial elections: every prediction about votes comes from running the real nodes on a copy of the cluster.
//!
//! The candidate's timer fires, and only its own requests and their replies are delivered. Requests go first, then
//! replies by rising term. That is the best order for the candidate, so a lost trial is lost in every order.
//!
//! A [`TrialElection`] holds the `first` election, and the `last` one, which is a second try if the first was lost.
//! It starts from the present state, or from a *recovered* one, in which all nodes are up and connected and none
//! leads.

use crate::i18n::Language;
use crate::model::why_not::{ElectionResult, TrialElection, TrialStart};
use crate::model::{Activity, AnyEnvelope, Datum, Event, NodeFacts, NodeId, Reason, Timer, UiText};
use crate::sim::{Simulation, Step};

/// The maximum number of messages delivered in one election.
const MAX_DELIVERIES: usize = 200;
/// The maximum number of terms that a candidate catches up by timeouts. Beyond that, the replies raise its term.
const MAX_TIMEOUTS: u64 = 32;

/// Finds out whether a node can win an election, now or after the cluster has recovered.
pub(super) fn run(cluster: &dyn Simulation, node: NodeId, start: TrialStart) -> TrialElection {
    if start == TrialStart::Now {
        return hold_elections(cluster.fork(), node);
    }

    // The other nodes may still wait for their old leader, so a lost election is repeated after their timeouts.
    let sim = with_highest_term(recovered(cluster), node);
    let at_once = hold_elections(sim.fork(), node);
    if at_once.last.won_term.is_some() { at_once } else { run_after_timeouts(&*sim, node) }
}

/// Like [`run`]. If the election is lost now, the result also says how it goes after the other nodes' timeouts.
pub(super) fn run_now_and_later(cluster: &dyn Simulation, node: NodeId, start: TrialStart) -> TrialElection {
    let trial = run(cluster, node, start);
    if start == TrialStart::Recovered || trial.last.won_term.is_some() {
        return trial;
    }
    TrialElection { after_other_timeouts: Some(run_after_timeouts(cluster, node).last), ..trial }
}

/// Like [`run`], after the timers of the other nodes have fired, so that they no longer wait for a leader.
pub(super) fn run_after_timeouts(cluster: &dyn Simulation, node: NodeId) -> TrialElection {
    let mut sim = cluster.fork();
    for other in cluster.config().others(node) {
        time_out(&mut *sim, other);
    }
    hold_elections(sim, node)
}

/// Whether a node sends requests or becomes leader when its timer fires. Learners do not.
pub(super) fn campaigns(cluster: &dyn Simulation, node: NodeId) -> bool {
    let mut sim = cluster.fork();
    time_out(&mut *sim, node).is_some_and(|step| !step.sent.is_empty() || leads(&*sim, node))
}

/// The election timer of a node, and its due time.
pub(super) fn election_timer(node: &NodeFacts) -> Option<(&'static Timer, u64)> {
    if !node.up || node.status.activity == Activity::Leading {
        return None;
    }
    let not_heartbeat = node.timers.iter().find(|(timer, _)| !timer.is_heartbeat);
    not_heartbeat.or(node.timers.first()).copied()
}

/// A copy in which all nodes run, all links work, and the leaders have restarted.
fn recovered(cluster: &dyn Simulation) -> Box<dyn Simulation> {
    let facts = cluster.facts();
    let restarts = facts.down().iter().map(Event::Restart);
    let resumptions = facts.paused().iter().map(Event::Resume);
    let leader_restarts =
        facts.leaders().flat_map(|leader| [Event::Crash(leader.id), Event::Restart(leader.id)]);

    let mut sim = cluster.fork();
    for event in restarts.chain(resumptions).chain(leader_restarts).chain([Event::Heal(None)]) {
        apply(&mut *sim, &event);
    }
    sim
}

/// Times a node out until it has the highest term, so that no vote which is already cast affects its next election.
/// If a mere timeout makes it leader, votes do not matter, and the cluster stays as it is.
fn with_highest_term(sim: Box<dyn Simulation>, node: NodeId) -> Box<dyn Simulation> {
    let highest = sim.config().node_ids().map(|other| sim.node(other).epoch).max().unwrap_or(0);
    let lag = highest - sim.node(node).epoch;

    let mut later = sim.fork();
    for _ in 0..lag.min(MAX_TIMEOUTS) {
        time_out(&mut *later, node);
    }
    if leads(&*later, node) { sim } else { later }
}

/// Holds an election and, if it is lost, another one. The candidate's term may be too low in the first, and the replies
/// correct that.
fn hold_elections(mut sim: Box<dyn Simulation>, node: NodeId) -> TrialElection {
    let first = hold_election(&mut *sim, node);
    let last = if first.won_term.is_some() { first.clone() } else { hold_election(&mut *sim, node) };
    TrialElection { node, first, last, after_other_timeouts: None }
}

/// Fires a candidate's timer, and delivers the messages of its election until it leads or none is left.
fn hold_election(sim: &mut dyn Simulation, node: NodeId) -> ElectionResult {
    let start = sim.step_count();
    let mut result = ElectionResult::default();
    if time_out(sim, node).is_none() {
        return result;
    }

    result.votes.insert(node);
    for _ in 0..MAX_DELIVERIES {
        if leads(sim, node) {
            result.won_term = Some(sim.node(node).epoch);
            break;
        }
        let Some(step) = deliver_next(sim, node, start) else { break };
        if let Some(voter) = step.node.filter(|voter| *voter != node) {
            record_reply(&step, voter, sim.profile().name, &mut result);
        }
    }
    result
}

/// Delivers a message to or from the candidate that was sent after the step `start`.
fn deliver_next(sim: &mut dyn Simulation, candidate: NodeId, start: u64) -> Option<Step> {
    let mut messages: Vec<_> =
        sim.messages_in_flight().into_iter().map(|flight| flight.message.clone()).collect();
    messages.retain(|message| {
        let involves_candidate = message.from() == candidate || message.to() == candidate;
        message.sent_in_step() > start
            && involves_candidate
            && sim.check(&Event::Deliver(message.id())).is_ok()
    });

    // Requests go first, and then replies by rising term.
    let next = messages.iter().min_by_key(|message| {
        let is_reply = message.to() == candidate;
        (is_reply, message.epoch())
    })?;
    apply(sim, &Event::Deliver(next.id()))
}

/// Records how a voter replied. Its reply to RequestVote replaces that to a pre-vote.
fn record_reply(step: &Step, voter: NodeId, protocol: &str, result: &mut ElectionResult) {
    let Some(granted) = step.sent.iter().find_map(|reply| is_granted(&**reply)) else { return };

    result.denials.retain(|(denier, _)| *denier != voter);
    if granted {
        result.votes.insert(voter);
    } else {
        result.votes.remove(voter);
        result.denials.push((voter, step.reasons.last().map(|reason| cause_of_denial(reason, protocol))));
    }
}

/// Whether a reply grants what was asked, or `None` if the message is no such reply.
fn is_granted(reply: &dyn AnyEnvelope) -> Option<bool> {
    match reply.field(reply.kind().outcome_field) {
        Some(Datum::Flag(granted)) => Some(granted),
        _ => None,
    }
}

/// The cause of a refusal without its outcome, which the answer states itself. A bug keeps its whole text.
fn cause_of_denial(reason: &Reason, protocol: &str) -> UiText {
    let text = reason.text(protocol);
    let key = format!("{}.cause", text.key);
    let catalog = Language::default().catalog();
    if reason.bug.is_some() || !catalog.has(&key) || catalog.get(&key).is_empty() {
        return text;
    }
    text.reworded(key)
}

/// Fires a node's election timer. If a bug lets the node name a leader, it names itself.
fn time_out(sim: &mut dyn Simulation, node: NodeId) -> Option<Step> {
    let (timer, _) = election_timer(&sim.node(node))?;
    let named = if sim.timeout_choices(timer).contains(node) { Some(node) } else { None };
    apply(sim, &Event::Timeout(node, timer, named))
}

fn leads(sim: &dyn Simulation, node: NodeId) -> bool {
    sim.node(node).status.activity == Activity::Leading
}

/// Applies an event without letting time pass.
fn apply(sim: &mut dyn Simulation, event: &Event) -> Option<Step> {
    let time = sim.time();
    sim.apply(event, time).ok()
}
