//! Summarizes the cluster's health: which node is leader and how many follow it or, without a leader, what
//! prevents an election, which nodes can win one, and when the next one starts.
//!
//! The possible winners come from trial elections on a copy of the cluster. A protocol with a fixed coordinator has no
//! elections, and is summarized by its coordinator and the participants in doubt.

use super::trial;
use crate::catalog;
use crate::i18n::MessageCatalog;
use crate::model::overview::{OverviewInput, RoundKind};
use crate::model::why_not::TrialStart;
use crate::model::{EpochKind, FactSource, Facts, NodeFacts, NodeId, NodeSet, Profile, UiText, Voters};
use crate::sim::Simulation;

/// The health summary on one line, at a time after the last event.
pub(crate) fn summary_line_at(sim: &dyn Simulation, time: u64, catalog: &MessageCatalog) -> String {
    let parts: Vec<String> = summary_at(sim, time).iter().map(|part| catalog.format(part)).collect();
    parts.join(" · ")
}

/// The parts of the health summary at a time after the last event.
pub fn summary_at(sim: &dyn Simulation, time: u64) -> Vec<UiText> {
    let facts = Facts { time, ..sim.facts() };
    if let Some(parts) = protocol_summary(&facts).or_else(|| transaction_summary(&facts)) {
        return parts;
    }

    let can_serve_clients = facts.clients.availability.state.can_commit;
    match facts.newest_leader().filter(|leader| leader.up) {
        Some(leader) if can_serve_clients => working_summary(leader, &facts),
        leader => outage_summary(sim, leader, &facts),
    }
}

/// The protocol's own summary of its state, if it has one. Paxos does once a value is chosen.
fn protocol_summary(facts: &Facts) -> Option<Vec<UiText>> {
    let conclusions = (facts.profile.run_results)(facts);
    if conclusions.is_empty() {
        return None;
    }
    let longest_forms = conclusions.into_iter().filter_map(|conclusion| conclusion.texts.into_iter().next());
    Some(longest_forms.chain(facts.why_no_majority()).collect())
}

/// For a cluster that serves clients: its leader, and the nodes that still consider themselves leader.
fn working_summary(leader: &NodeFacts, facts: &Facts) -> Vec<UiText> {
    let mut parts = vec![describe_leader(leader, facts)];
    for stale in facts.leaders().filter(|other| other.up && other.id != leader.id) {
        parts.push(about_role("health.still-leads", facts).with("node", stale.id));
    }
    parts
}

/// For a cluster without a working leader: who leads, what is connected, and what the next election can bring.
fn outage_summary(sim: &dyn Simulation, leader: Option<&NodeFacts>, facts: &Facts) -> Vec<UiText> {
    let has_lost_majority = facts.why_no_majority().is_some();
    let next_timeout = next_timeout(sim, facts);

    let mut parts = Vec::new();
    if let Some(leader) = leader {
        parts.push(describe_leader(leader, facts));
    } else if next_timeout.is_some() || has_lost_majority {
        parts.push(describe_vacancy(facts));
    }
    parts.extend(describe_connectivity(facts));

    if has_lost_majority {
        parts.push(UiText::plain("health.no-majority"));
    } else if let Some(Timeout { due, node }) = next_timeout {
        let has_votes = facts.profile.vote_field().is_some();
        if has_votes {
            parts.extend(predict_elections(sim, node));
        }
        let wait_ms = due.saturating_sub(facts.time);
        parts.push(UiText::plain("health.next-try").with("node", node).with("time", wait_ms));
    }
    parts
}

/// A node's election timer. The one that is due first is the least.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Timeout {
    due: u64,
    node: NodeId,
}

/// The next timeout that starts an election.
fn next_timeout(sim: &dyn Simulation, facts: &Facts) -> Option<Timeout> {
    let campaigners = facts.nodes.iter().filter(|node| trial::campaigns(sim, node.id));
    campaigners
        .filter_map(|node| trial::election_timer(node).map(|(_, due)| Timeout { due, node: node.id }))
        .min()
}

/// Says that there is no leader, and for how long.
fn describe_vacancy(facts: &Facts) -> UiText {
    let since = facts.clients.availability.leaderships().filter_map(|lead| lead.end_ms).max();
    let key = match since {
        None => "health.nobody-yet",
        Some(since) if since == facts.time => "health.nobody-any-more",
        Some(_) => "health.nobody",
    };
    about_role(key, facts).with("time", facts.time - since.unwrap_or(0))
}

/// A text that names the leading role as the protocol does.
fn about_role(key: &'static str, facts: &Facts) -> UiText {
    UiText::plain(key).with("role", leading_role(facts.profile))
}

/// The catalog key of the protocol's word for its leader.
pub(super) fn leading_role(profile: &Profile) -> &'static str {
    if profile.epoch_kind == Some(EpochKind::View) { "word.primary" } else { "word.leader" }
}

/// The largest number of nodes that one node can exchange messages with, unless that is all of them.
fn describe_connectivity(facts: &Facts) -> Option<UiText> {
    let nodes = facts.nodes.len();
    let largest_group = facts.config.node_ids().map(|node| facts.connected_to(node).len()).max()?;
    if largest_group == nodes {
        return None;
    }
    Some(UiText::plain("health.room").with("count", largest_group).with("of", nodes))
}

/// The nodes that can win an election, and who would deny the `next` candidate if it is not among them.
fn predict_elections(sim: &dyn Simulation, next: NodeId) -> Vec<UiText> {
    let trials: Vec<_> = sim.config().node_ids().map(|node| trial::run(sim, node, TrialStart::Now)).collect();
    let winners_now: NodeSet =
        trials.iter().filter(|trial| trial.last.won_term.is_some()).map(|trial| trial.node).collect();

    let (key, winners) = if winners_now.is_empty() {
        // Nodes that recently heard from a leader may deny votes for a while.
        ("health.can-win-later", winners_after_timeouts(sim))
    } else {
        ("health.can-win", winners_now)
    };
    let verdict = if winners.is_empty() {
        UiText::plain("health.nobody-now")
    } else {
        UiText::plain(key).with("names", winners)
    };

    let mut parts = vec![verdict];
    let deniers: NodeSet = trials[next.index()].first.denials.iter().map(|(voter, _)| *voter).collect();
    if !winners.contains(next) && !deniers.is_empty() {
        parts.push(UiText::plain("health.denied").with("names", deniers).with("node", next));
    }
    parts
}

/// The nodes that can win an election once the timers of the others have fired.
fn winners_after_timeouts(sim: &dyn Simulation) -> NodeSet {
    sim.config()
        .node_ids()
        .filter(|node| trial::run_after_timeouts(sim, *node).last.won_term.is_some())
        .collect()
}

/// The coordinator and the participants in doubt, if the protocol has these.
fn transaction_summary(facts: &Facts) -> Option<Vec<UiText>> {
    let fact = facts.profile.facts.iter().find(|fact| fact.signature.name == "in_doubt")?;
    let FactSource::State(read) = fact.source else { return None };
    let coordinator = facts.nodes.iter().find(|node| node.field("role") == Some("coordinator".into()))?;

    let key = if coordinator.up { "health.coordinator" } else { "health.coordinator-down" };
    let mut parts = vec![UiText::plain(key).with("node", coordinator.id)];
    let in_doubt = read(facts);
    if in_doubt.length() > 0 {
        parts.push(UiText::plain("health.in-doubt").with("names", in_doubt));
    }
    parts.extend(describe_connectivity(facts));
    Some(parts)
}

/// The running nodes that are asking for pre-votes or votes.
pub(super) fn candidates(facts: &Facts) -> NodeSet {
    let rounds = catalog::overview(&OverviewInput::new(facts)).rounds;
    let elections =
        rounds.iter().filter(|round| round.kind == RoundKind::Election && round.waiting_for.is_some());
    NodeSet::from_iter(elections.filter_map(|round| round.owner)).without(facts.paused())
}

/// The first sentences of the answer to why there is no leader. A single candidate needs none.
pub(super) fn explain_vacancy(sim: &dyn Simulation, facts: &Facts) -> Vec<UiText> {
    // With a bug, a node may win without a majority.
    if facts.first_recovery_step().is_some() && winners_after_timeouts(sim).is_empty() {
        return [UiText::plain("why.no-quorum")].into_iter().chain(facts.why_no_majority()).collect();
    }

    let candidates = candidates(facts);
    let newest_term = facts.nodes.iter().map(|node| node.epoch).max().unwrap_or(0);
    match (candidates.len(), facts.clients.availability.leaderships().last()) {
        (0, Some(last)) if last.term == newest_term && facts.down().contains(last.node) => {
            vec![UiText::plain("why.leader-down").with("node", last.node).with("term", last.term)]
        }
        (0, _) => vec![UiText::plain("why.no-candidate")],
        (1, _) => Vec::new(),
        _ => vec![UiText::plain("why.rival-candidates").with("names", candidates)],
    }
}

/// What an idle cluster is waiting for.
pub fn describe_idle(facts: &Facts) -> UiText {
    if let Some(advice) = facts.why_no_majority_with_advice() {
        return advice;
    }
    if let Some(node) = facts.nodes.iter().find(|node| node.paused) {
        return UiText::plain("health.waits-paused").with("node", node.id);
    }
    if let Some(in_flight) = facts.messages.iter().find(|in_flight| in_flight.held) {
        return UiText::plain("health.waits-held").with("message", in_flight.message.id().to_string());
    }

    let mut requests = facts.clients.newest_first().map(|(_, request)| request);
    if let Some(request) = requests.find(|request| request.is_pending()) {
        return UiText::plain("health.waits-answer").with("node", request.node);
    }
    match facts.newest_leader() {
        Some(leader) => UiText::plain("health.waits-client").with("node", leader.id),
        None => UiText::plain("health.waits-anybody"),
    }
}

/// Names the leader and counts the reachable members that follow it.
fn describe_leader(leader: &NodeFacts, facts: &Facts) -> UiText {
    if leader.paused {
        return about_role("health.leads-paused", facts).with("node", leader.id);
    }

    if let Some(ahead) = facts.superseded_by(leader) {
        return about_role("health.superseded", facts).with("node", leader.id).with("names", ahead);
    }

    let voters = Voters::of(leader, facts).all();
    let ahead = facts.nodes_in_later_epoch(leader);
    let connected = facts.connected_to(leader.id).intersection(voters);
    let in_contact = connected
        .iter()
        .filter(|&voter| voter == leader.id || (!ahead.contains(voter) && follows(voter, leader.id, facts)))
        .count();

    // A leader that nobody follows is either cut off, or so new that its first messages are still in flight.
    let key = if in_contact > 1 || voters.len() <= 1 {
        "health.leads"
    } else if has_deliverable_message(leader.id, facts) {
        "health.leads-new"
    } else {
        "health.leads-alone"
    };
    about_role(key, facts).with("node", leader.id).with("count", in_contact).with("of", voters.len())
}

/// Whether a node has heard from a leader. Where nodes do not record that, it is assumed.
fn follows(node: NodeId, leader: NodeId, facts: &Facts) -> bool {
    let records_leader = facts.profile.leader_field.is_some();
    !records_leader || facts.node(node).is_none_or(|node| node.known_leader() == Some(leader))
}

/// Whether a node has a message in flight that is not delayed and can arrive.
fn has_deliverable_message(sender: NodeId, facts: &Facts) -> bool {
    let mut sent = facts.messages.iter().filter(|in_flight| in_flight.message.from() == sender);
    sent.any(|in_flight| facts.can_arrive(in_flight))
}

/// The leader whose heartbeats can reach a follower, if there is one.
pub(super) fn heard_leader(follower: &NodeFacts, facts: &Facts) -> Option<NodeId> {
    let known = follower.known_leader().filter(|leader| *leader != follower.id)?;
    let leader = facts.leaders().find(|leader| leader.id == known && leader.epoch == follower.epoch)?;
    let sends_heartbeats = !leader.paused && leader.timers.iter().any(|(timer, _)| timer.is_heartbeat);
    (sends_heartbeats && facts.can_deliver(known, follower.id)).then_some(known)
}
