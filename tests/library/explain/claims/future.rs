//! Tries to refute predictions with random continuations of the run.

use super::Claim;
use super::runs::Run;
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use synod::i18n::{Language, MessageCatalog};
use synod::model::{Activity, Datum, Event, FactSource, Facts, NodeId, NodeSet};
use synod::search::{self, Bounds, DeadEndVerdict, Search};
use synod::sim::{Simulation, Step};

/// The sentences that may say "can", "cannot", "will" or "would". [`holds`], `obstacles` and `trials` check them.
pub const PREDICTIONS: [&str; 48] = [
    "why.still-possible",
    "why-not.will",
    "why-not.trial-violates",
    "why-not.then-commits",
    "why-not.then-commits-deposed",
    "why-not.then-deletes",
    "why-not.then-chosen",
    "why-not.then-chosen-slot",
    "why-not.then-other-chosen",
    "why-not.then-decides",
    "why-not.then-applies",
    "why-not.then-commits-transaction",
    "why-not.then-aborts",
    "why-not.then-acknowledges",
    "why-not.then-steps-down",
    "why.no-quorum",
    "why.winners",
    "why.winners-all",
    "why.winners-none",
    "why.chance-adopted",
    "why.chance-open",
    "why.chance-in-progress",
    "why.chance-none",
    "why.entry-at-risk",
    "why.entry-doomed",
    "why.entry-leader-lacks",
    "why.entry-rival-wins",
    "why-not.doomed",
    "why-not.presumes-abort",
    "why-not.answers-abort",
    "why-not.would-reject",
    "why-not.log-behind",
    "why-not.would-refuse",
    "why-not.wins-after-timeouts",
    "why-not.gap",
    "why-not.waits",
    "why-not.wins-later",
    "why-not.votes-short",
    "why-not.would-deny",
    "why-not.would-deny-again",
    "why-not.can-win",
    "why-not.cannot-win",
    "why-not.can-win-joint",
    "why-not.cannot-win-joint",
    "health.can-win",
    "health.can-win-later",
    "health.nobody-now",
    "health.denied",
];

/// Continuations that try to refute a negative claim.
const REFUTATIONS: usize = by_tier(2, 6);
/// Continuations that may be needed to confirm a positive claim.
const CONFIRMATIONS: usize = by_tier(12, 200);
const CONTINUATION_STEPS: usize = by_tier(60, 150);

/// Whether no continuation refutes the prediction; `None` if the sentence is not a known prediction.
pub fn holds(claim: &Claim<'_>, random: &mut Rng) -> Option<bool> {
    let (sim, facts) = (claim.run.session.cluster(), claim.run.now());
    let is_raft = facts.profile.name == "raft";
    let node = || claim.node("node");
    Some(match &*claim.text.key {
        "why-not.waits" => can_win(sim, node(), 1, random),
        "why-not.wins-later" => can_win(sim, node(), 2, random),
        "why-not.votes-short" => loses(sim, node(), NodeSet::default(), random),
        "why-not.would-deny" => loses(sim, node(), [claim.node("other")].into_iter().collect(), random),
        "why-not.would-deny-again" => {
            let mut sim = sim.fork();
            campaign(&mut *sim, node(), random);
            // Time does not help either.
            let mut later = timed_out(&*sim, node());
            campaign(&mut *later, node(), random);
            let other: NodeSet = [claim.node("other")].into_iter().collect();
            loses(&*sim, node(), other, random)
                && (!facts.injected_bugs.is_empty() || loses(&*later, node(), other, random))
        }
        "why-not.would-refuse" | "why-not.log-behind" => {
            let mut later = timed_out(&*recovered(sim), node());
            campaign(&mut *later, node(), random);
            never_wins_with_these_logs(sim, node(), random)
                && loses(&*later, node(), claim.nodes("names"), random)
        }
        "why-not.wins-after-timeouts" => can_win(&*timed_out(sim, node()), node(), 2, random),
        "refusal.acceptor" => {
            sim.check(&Event::Request(node(), "x".into())).is_err() && !claim.nodes("names").contains(node())
        }
        "given.not-acceptor" => {
            claim.nodes("names") == crate::common::options::acceptors(&sim.facts())
                && !claim.nodes("names").contains(node())
        }
        "why-not.gap" => {
            let (gap, slot) = (claim.number("slot"), claim.number("index"));
            let applied = |facts: &Facts| facts.node(node()).unwrap().field("last_applied");
            let is_before =
                |facts: &Facts| matches!(applied(facts), Some(Datum::Number(last)) if last < slot);
            let knows = |facts: &Facts| facts.node(node()).unwrap().knows_committed(gap);
            gap < slot
                && !knows(facts)
                && always(sim, Freedom::Everything, random, |it| Some(knows(it) || is_before(it)))
        }
        "health.denied" => loses(sim, node(), claim.nodes("names"), random),
        "health.nobody-now" => {
            is_raft && facts.config.node_ids().all(|it| loses(sim, it, NodeSet::default(), random))
        }
        "health.can-win" => is_raft && claim.nodes("names").iter().all(|it| can_win(sim, it, 2, random)),
        "health.can-win-later" => {
            is_raft && claim.nodes("names").iter().all(|it| can_win(&*timed_out(sim, it), it, 2, random))
        }
        "why-not.can-win" | "why-not.can-win-joint" => can_win_with_log(sim, node(), random),
        "why-not.cannot-win" | "why-not.cannot-win-joint" => never_wins_with_these_logs(sim, node(), random),
        "why-not.witness" | "why-not.learner" | "why-not.no-member" => {
            let steps = campaign(&mut *sim.fork(), node(), random);
            steps.iter().all(|step| step.sent.is_empty())
        }
        "why-not.learner-pending" => {
            campaign(&mut *sim.fork(), node(), random).iter().any(|step| !step.sent.is_empty())
        }
        "why-not.older-term" => commits_only_with_own_entry(claim, random),
        "outage.acceptors"
        | "outage.majority"
        | "outage.majority-none"
        | "outage.majority-joint"
        | "health.no-majority" => is_blocked(sim, random),
        _ => return None,
    })
}

pub fn apply(sim: &mut dyn Simulation, event: &Event) -> Option<Step> {
    let time = sim.time();
    sim.apply(event, time).ok()
}

fn leads(sim: &dyn Simulation, node: NodeId) -> bool {
    sim.node(node).status.activity == Activity::Leading
}

fn time_out(sim: &mut dyn Simulation, node: NodeId) -> Option<Step> {
    let is_own = |event: &Event| match event {
        Event::Timeout(at, timer, named) => {
            *at == node && timer.name == "election" && named.is_none_or(|it| it == node)
        }
        _ => false,
    };
    let event = sim.enabled_events().into_iter().find(is_own).filter(|_| !leads(sim, node))?;
    apply(sim, &event)
}

/// A node times out, and the messages that this causes arrive in random order until it is leader.
fn campaign(sim: &mut dyn Simulation, node: NodeId, random: &mut Rng) -> Vec<Step> {
    let since = sim.step_count();
    let mut steps: Vec<Step> = time_out(sim, node).into_iter().collect();
    while !leads(sim, node) && steps.len() < CONTINUATION_STEPS {
        let new = sim.messages_in_flight().into_iter().filter(|it| it.message.sent_in_step() > since);
        let events: Vec<Event> =
            new.map(|it| Event::Deliver(it.message.id())).filter(|it| sim.check(it).is_ok()).collect();
        let Some(event) = random.pick(&events) else { break };
        steps.extend(apply(sim, &event));
    }
    steps
}

fn can_win(from: &dyn Simulation, node: NodeId, elections: usize, random: &mut Rng) -> bool {
    (0..CONFIRMATIONS).any(|_| {
        let mut sim = from.fork();
        (0..elections).any(|_| !campaign(&mut *sim, node, random).is_empty() && leads(&*sim, node))
    })
}

/// Whether a node wins with its log once the outage has ended.
pub fn can_win_with_log(from: &dyn Simulation, node: NodeId, random: &mut Rng) -> bool {
    let sim = recovered(from);
    can_win(&*timed_out(&*sim, node), node, 3, random) || can_win(&*sim, node, 3, random)
}

/// Whether a node loses its next election in every order, and gets no vote from `deniers`.
fn loses(from: &dyn Simulation, node: NodeId, deniers: NodeSet, random: &mut Rng) -> bool {
    (0..REFUTATIONS).all(|_| {
        let mut sim = from.fork();
        let steps = campaign(&mut *sim, node, random);
        let mut votes =
            steps.iter().flat_map(|step| &step.sent).filter(|it| it.kind().script_name == "vote-reply");
        !votes.any(|it| deniers.contains(it.from()) && it.field("vote_granted") == Some(true.into()))
            && (steps.is_empty() || !leads(&*sim, node))
    })
}

/// The cluster after the election timers of all other nodes have fired.
fn timed_out(from: &dyn Simulation, node: NodeId) -> Box<dyn Simulation> {
    let mut sim = from.fork();
    for other in from.config().node_ids().filter(|other| *other != node) {
        time_out(&mut *sim, other);
    }
    sim
}

/// The cluster without an outage, after a restart of its leaders.
fn recovered(from: &dyn Simulation) -> Box<dyn Simulation> {
    let mut sim = search::outage::repaired(from);
    for leader in from.facts().leaders() {
        apply(&mut *sim, &Event::Crash(leader.id));
        apply(&mut *sim, &Event::Restart(leader.id));
    }
    sim
}

/// What may happen in a continuation, besides deliveries and drops.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Freedom {
    Messages,
    /// Timeouts and new client requests.
    Requests,
    /// Also crashes, restarts and heals.
    Everything,
}

/// Whether a condition holds throughout random continuations. `None` from the condition ends a continuation.
pub fn always(
    from: &dyn Simulation,
    freedom: Freedom,
    random: &mut Rng,
    holds: impl Fn(&Facts) -> Option<bool>,
) -> bool {
    (0..REFUTATIONS).all(|_| {
        let mut sim = from.fork();
        for number in 0..CONTINUATION_STEPS {
            if let Some(event) = next_event(&*sim, freedom, number, random) {
                apply(&mut *sim, &event);
            }
            match holds(&sim.facts()) {
                Some(true) => {}
                verdict => return verdict.is_none(),
            }
        }
        true
    })
}

fn next_event(sim: &dyn Simulation, freedom: Freedom, number: usize, random: &mut Rng) -> Option<Event> {
    let node = random.pick(&sim.config().node_ids().collect::<Vec<_>>())?;
    let wanted: fn(&Event) -> bool = match random.below(20) {
        0..3 if freedom >= Freedom::Requests => |event| matches!(event, Event::Timeout(..)),
        3 | 4 if freedom >= Freedom::Requests => {
            return Some(Event::Request(node, (sim.profile().default_command)(number + 50).into()));
        }
        5 if freedom == Freedom::Everything => |event| matches!(event, Event::Restart(_)),
        6 if freedom == Freedom::Everything => {
            return random.pick(&[Event::Heal(None), Event::Resume(node), Event::Crash(node)]);
        }
        _ => |event| event.message().is_some(),
    };
    random.pick(&sim.enabled_events().into_iter().filter(wanted).collect::<Vec<_>>())
}

fn never_wins_with_these_logs(from: &dyn Simulation, node: NodeId, random: &mut Rng) -> bool {
    let logs = |facts: &Facts| facts.nodes.iter().map(|node| node.log()).collect::<Vec<_>>();
    let (before, term) = (logs(&from.facts()), from.node(node).epoch);
    let has_won = |facts: &Facts| facts.leaders().any(|leader| leader.id == node && leader.epoch > term);
    let mut sim = timed_out(&*recovered(from), node);
    let unchanged = logs(&sim.facts()) == before;
    (0..3).for_each(|_| drop(campaign(&mut *sim, node, random)));
    !(unchanged && has_won(&sim.facts()))
        && always(from, Freedom::Everything, random, |facts| (logs(facts) == before).then(|| !has_won(facts)))
}

fn commits_only_with_own_entry(claim: &Claim<'_>, random: &mut Rng) -> bool {
    let (sim, term) = (claim.run.session.cluster(), claim.number("term"));
    always(sim, Freedom::Everything, random, |facts| {
        let leader =
            facts.leaders().find(|leader| leader.epoch == term && leader.id == claim.node("node"))?;
        let Datum::Number(commit) = leader.commit_progress() else { return None };
        Some(commit < claim.number("index") || leader.log()?.term_at(commit) == Some(term))
    })
}

/// The number of committed entries or chosen values.
fn decisions(facts: &Facts) -> u64 {
    let known =
        facts.profile.facts.iter().filter(|fact| ["committed", "chosen"].contains(&fact.signature.name));
    known
        .map(
            |fact| {
                if let FactSource::SafetyHistory(read) = fact.source {
                    read(&facts.safety).length()
                } else {
                    0
                }
            },
        )
        .sum()
}

/// Whether nothing more is decided during the outage, whatever clients request.
fn is_blocked(sim: &dyn Simulation, random: &mut Rng) -> bool {
    let before = decisions(&sim.facts());
    always(sim, Freedom::Requests, random, |facts| Some(decisions(facts) == before))
}

/// The key of the answer to `show dead-end`, and whether the answer is true.
pub fn dead_end_holds(run: &Run, random: &mut Rng) -> (String, bool) {
    let sim = run.session.cluster();
    let bounds = Bounds { states: Some(by_tier(100, 500)), ..search::dead_end_bounds_from(sim) };
    let mut search = Search::for_dead_end(sim, &bounds, 1).unwrap();
    search.advance(u64::MAX).unwrap();
    let report = search.report();
    let answer = report.result_sentence(&MessageCatalog::from_entries(""));
    let key = answer.split(' ').next().unwrap();
    let goal = synod::expr::CompiledExpr::new(search.goal_text(), sim.profile(), sim.config().nodes).unwrap();
    let is_open = |facts: &Facts| Some(!goal.holds(facts).unwrap());
    let is_bounded = Language::En.catalog().get(key).contains("bounds");
    let holds = match &report.verdict {
        DeadEndVerdict::CanProgress(events) => {
            let mut sim = sim.fork();
            events.iter().all(|event| apply(&mut *sim, event).is_some()) && goal.holds(&sim.facts()).unwrap()
        }
        DeadEndVerdict::Unknown => true,
        DeadEndVerdict::DeadEnd if !is_bounded => always(sim, Freedom::Everything, random, is_open),
        DeadEndVerdict::StuckDuringOutage(_) | DeadEndVerdict::UnavailableDuringOutage(_) if !is_bounded => {
            is_blocked(sim, random) && always(sim, Freedom::Requests, random, is_open)
        }
        _ => always(sim, Freedom::Messages, random, is_open),
    };
    (key.into(), holds)
}
