//! Summarizes the cluster's health: which node is leader and how many follow it or, without a leader, what
//! prevents an election, which nodes can win one, and when the next one starts.
//!
//! The possible winners come from trial elections on a copy of the cluster. A protocol with a fixed coordinator has no
//! elections, and is summarized by its coordinator and the participants in doubt.

use super::trial;
use crate::i18n::MessageCatalog;
use crate::model::why_not::TrialStart;
use crate::model::{Answer, AnyInFlight, Ballot, Datum, Facts, NodeFacts, NodeId, NodeSet, Reading, UiText};
use crate::sim::Simulation;

/// The health summary on one line.
pub fn sentence(sim: &dyn Simulation, catalog: &MessageCatalog) -> String {
    sentence_at(sim, sim.time(), catalog)
}

/// The same at a time after the last event.
pub(crate) fn sentence_at(sim: &dyn Simulation, time: u64, catalog: &MessageCatalog) -> String {
    let parts: Vec<String> = at(sim, time).iter().map(|part| catalog.format(part)).collect();
    parts.join(" · ")
}

/// The parts of the health summary, most important first.
pub fn of(sim: &dyn Simulation) -> Vec<UiText> {
    at(sim, sim.time())
}

/// The same at a time after the last event.
pub(crate) fn at(sim: &dyn Simulation, time: u64) -> Vec<UiText> {
    let facts = Facts { time, ..sim.facts() };
    let lost = facts.lost_majority();
    let concluded = (facts.profile.conclusions)(&facts);
    if !concluded.is_empty() {
        let forms = concluded.into_iter().filter_map(|conclusion| conclusion.forms.into_iter().next());
        return forms.chain(lost).collect();
    }
    if let Some(parts) = transactions(&facts) {
        return parts;
    }
    let leader = facts.newest_leader().filter(|leader| leader.up);
    let mut parts: Vec<UiText> = leader.map(|leader| leads(leader, &facts)).into_iter().collect();
    if let Some(leader) = leader.filter(|_| facts.clients.service.state.works) {
        let others = facts.leaders().filter(|other| other.up && other.id != leader.id);
        parts.extend(others.map(|other| about_role("health.still-leads", &facts).with("node", other.id)));
        return parts;
    }
    let campaigners = facts.nodes.iter().filter(|node| trial::campaigns(sim, node.id));
    let next = campaigners.filter_map(|node| Some((trial::timer(node)?.1, node.id))).min();
    if leader.is_none() && (next.is_some() || lost.is_some()) {
        let since = facts.clients.service.leaderships().filter_map(|lead| lead.until).max();
        let key = if since.is_some() { "health.nobody" } else { "health.nobody-yet" };
        parts.push(about_role(key, &facts).with("time", facts.time - since.unwrap_or(0)));
    }
    parts.extend(connectivity(&facts));
    if lost.is_some() {
        parts.push(UiText::plain("health.no-majority"));
    } else if let Some((due, node)) = next {
        if facts.profile.vote().is_some() {
            parts.extend(elections(sim, node));
        }
        parts.push(
            UiText::plain("health.next-try").with("node", node).with("time", due.saturating_sub(facts.time)),
        );
    }
    parts
}

/// A text that names the leading role as the protocol does.
fn about_role(key: &'static str, facts: &Facts) -> UiText {
    UiText::plain(key)
        .with("role", if facts.profile.epoch() == "view" { "word.primary" } else { "word.leader" })
}

/// The largest number of nodes that one node can exchange messages with, unless that is all of them.
fn connectivity(facts: &Facts) -> Option<UiText> {
    let (all, most) =
        (facts.nodes.len(), facts.config.all().map(|node| facts.connected_to(node).len()).max()?);
    (most < all).then(|| UiText::plain("health.room").with("count", most).with("of", all))
}

/// The nodes that can win an election, and who would deny the `next` candidate if it is not among them.
fn elections(sim: &dyn Simulation, next: NodeId) -> Vec<UiText> {
    let trials: Vec<_> = sim.config().all().map(|node| trial::run(sim, node, TrialStart::Now)).collect();
    let mut winners: NodeSet = trials.iter().filter(|it| it.last.won.is_some()).map(|it| it.node).collect();
    let mut key = "health.can-win";
    if winners.is_empty() {
        // Nodes that recently heard from a leader may deny votes for a while.
        let wins_later = |node: &NodeId| trial::after_timeouts(sim, *node).last.won.is_some();
        (key, winners) = ("health.can-win-later", sim.config().all().filter(wins_later).collect());
    }
    let mut parts = vec![if winners.is_empty() {
        "health.nobody-now".into()
    } else {
        UiText::plain(key).with("names", winners)
    }];
    let deniers: NodeSet = trials[next.index()].first.denials.iter().map(|(voter, _)| *voter).collect();
    if !winners.contains(next) && !deniers.is_empty() {
        parts.push(UiText::plain("health.denied").with("names", deniers).with("node", next));
    }
    parts
}

/// The coordinator and the participants in doubt, if the protocol has these.
fn transactions(facts: &Facts) -> Option<Vec<UiText>> {
    let fact = facts.profile.facts.iter().find(|fact| fact.name.name == "in_doubt")?;
    let Reading::Value(read) = fact.read else { return None };
    let coordinator = facts.nodes.iter().find(|node| node.field("role") == Some("coordinator".into()))?;
    let key = if coordinator.up { "health.coordinator" } else { "health.coordinator-down" };
    let in_doubt = Some(read(facts)).filter(|nodes| nodes.length() > 0);
    let in_doubt = in_doubt.map(|nodes| UiText::plain("health.in-doubt").with("names", nodes));
    let first = UiText::plain(key).with("node", coordinator.id);
    Some([Some(first), in_doubt, connectivity(facts)].into_iter().flatten().collect())
}

/// What an idle cluster is waiting for.
pub fn describe_idle(facts: &Facts) -> UiText {
    if let Some(lost) = facts.lost_majority() {
        let is_joint = lost.key == "outage.majority-joint";
        let key = if is_joint { "health.waits-majority-joint" } else { "health.waits-majority" };
        return UiText { key: key.into(), ..lost };
    }
    if let Some(node) = facts.nodes.iter().find(|node| node.paused) {
        return UiText::plain("health.waits-paused").with("node", node.id);
    }
    if let Some(in_flight) = facts.messages.iter().find(|in_flight| in_flight.held) {
        return UiText::plain("health.waits-held").with("message", in_flight.letter.id().to_string());
    }
    let mut requests = facts.clients.newest().map(|(_, request)| request);
    if let Some(request) = requests.find(|request| matches!(request.answer, Answer::Nothing)) {
        return UiText::plain("health.waits-answer").with("node", request.node);
    }
    match facts.newest_leader() {
        Some(leader) => UiText::plain("health.waits-client").with("node", leader.id),
        None => UiText::plain("health.waits-anybody"),
    }
}

/// Whether a node has promised a higher ballot than a leader's, or has reached a later term or view.
fn is_ahead(node: &NodeFacts, leader: &NodeFacts) -> bool {
    match node.field("promised") {
        Some(Datum::Ballot(promised)) => {
            promised > Ballot { round: leader.status.epoch, proposer: leader.id }
        }
        Some(_) => false,
        None => node.epoch > leader.epoch,
    }
}

/// Names the leader and counts the reachable members that follow it.
fn leads(leader: &NodeFacts, facts: &Facts) -> UiText {
    let voters = match leader.field("members") {
        Some(Datum::Nodes(members)) => members,
        _ => facts.config.all().collect(),
    };
    if leader.paused {
        return about_role("health.leads-paused", facts).with("node", leader.id);
    }
    let ahead: NodeSet = facts.nodes.iter().filter(|it| is_ahead(it, leader)).map(|it| it.id).collect();
    if 2 * (voters.len() - ahead.among(voters).len()) <= voters.len() {
        return about_role("health.superseded", facts).with("node", leader.id).with("names", ahead);
    }
    let hears = |other: &NodeId| {
        let known = facts.profile.follows.zip(facts.node(*other));
        let has_heard = known.is_none_or(|(field, other)| other.read(field.whole()) == leader.id.into());
        (*other == leader.id || has_heard && !ahead.contains(*other))
            && facts.connected_to(leader.id).contains(*other)
    };
    let reachable = voters.iter().filter(hears).count();
    let is_alone = reachable < 2 && voters.len() > 1;
    let is_in_flight = |in_flight: &AnyInFlight| {
        in_flight.letter.from() == leader.id
            && !in_flight.held
            && facts.arrives(leader.id, in_flight.letter.to())
    };
    let key = match is_alone {
        true if facts.messages.iter().any(is_in_flight) => "health.leads-new",
        true => "health.leads-alone",
        false => "health.leads",
    };
    about_role(key, facts).with("node", leader.id).with("count", reachable).with("of", voters.len())
}

old_names!(why::health);
