//! A run as its steps and the fields of its nodes, with a second opinion on majorities, reach and the future.

use super::super::committed;
use super::super::future::{self, Freedom};
use crate::common::options;
use crate::common::random::Rng;
use synod::model::{Activity, AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, NodeSet, RequestStatus};
use synod::protocol::raft::raft_record;
use synod::sim::history::History;
use synod::sim::{Simulation, Step};

/// The run up to the current moment.
pub struct Raw {
    pub start: Facts,
    pub steps: Vec<Step>,
    /// The steps in which a node has rejected a new request at once.
    pub rejections: Vec<u64>,
    pub now: Facts,
    pub cluster: Box<dyn Simulation>,
    /// The events that are recorded after the current moment.
    pub ahead: Vec<Event>,
    pub branch: String,
}

impl Raw {
    pub fn of(history: &History) -> Raw {
        let mut cluster = history.initial_cluster();
        let start = cluster.facts();
        let moments = history.path(history.cursor()).into_iter().map(|id| history.moment(id).unwrap());

        let mut steps = Vec::new();
        let mut rejections = Vec::new();
        for moment in moments {
            let step = cluster.apply(&moment.event, moment.time).unwrap();
            let new_request =
                cluster.clients().newest_first().next().filter(|(_, it)| it.made_at.step == step.number);
            if new_request.is_some_and(|(_, it)| matches!(it.status, RequestStatus::Refused(_))) {
                rejections.push(step.number);
            }
            steps.push(step);
        }

        let ahead = history
            .future_moments()
            .into_iter()
            .map(|id| history.moment(id).unwrap().event.clone())
            .collect();
        Raw {
            start,
            steps,
            rejections,
            now: cluster.facts(),
            cluster,
            ahead,
            branch: history.branch().name.clone(),
        }
    }

    pub fn node(&self, node: NodeId) -> &NodeFacts {
        &self.now.nodes[node.index()]
    }

    pub fn those(&self, test: impl Fn(&NodeFacts) -> bool) -> NodeSet {
        self.now.nodes.iter().filter(|node| test(node)).map(|node| node.id).collect()
    }

    pub fn sent(&self) -> impl DoubleEndedIterator<Item = &dyn AnyEnvelope> {
        self.steps.iter().flat_map(|step| &step.sent).map(|message| &**message)
    }

    /// The messages that a node has received since its last crash.
    pub fn remembered_by(&self, node: NodeId) -> impl Iterator<Item = &dyn AnyEnvelope> {
        let since_crash = self.steps.iter().rev().take_while(move |step| step.event != Event::Crash(node));
        since_crash.filter(move |step| step.node == Some(node)).filter_map(|step| step.message.as_deref())
    }

    /// Every state that any node has been in.
    pub fn node_states(&self) -> impl Iterator<Item = &NodeFacts> {
        let later =
            self.steps.iter().filter_map(|step| step.before_and_after.as_ref().map(|(_, after)| after));
        self.start.nodes.iter().chain(later)
    }

    /// For each value, the acceptors that have ever stored it with this ballot. Single-decree Paxos has no `slot`.
    pub fn acceptors(&self, ballot: &Datum, slot: &Datum) -> Vec<(String, NodeSet)> {
        let mut by_value: Vec<(String, NodeSet)> = Vec::new();
        for node in self.node_states() {
            let Some((_, value)) = accepted(node, slot).filter(|(stored, _)| stored == ballot) else {
                continue;
            };
            match by_value.iter_mut().find(|(known, _)| *known == value) {
                Some((_, nodes)) => drop(nodes.insert(node.id)),
                None => by_value.push((value, NodeSet::from_iter([node.id]))),
            }
        }
        by_value
    }

    /// The most acceptors that one value has had in a ballot.
    pub fn acceptances(&self, ballot: &Datum, slot: &Datum) -> usize {
        self.acceptors(ballot, slot).iter().map(|(_, nodes)| nodes.len()).max().unwrap_or(0)
    }

    /// The run after all faults end and exactly the `wanted` messages arrive, which is the best case for their round.
    pub fn favoring(&self, wanted: impl Fn(&dyn AnyEnvelope) -> bool) -> Raw {
        let mut cluster = self.cluster.fork();
        let mut steps = self.steps.clone();
        for event in repairs(&self.now) {
            steps.extend(future::apply(&mut *cluster, &event));
        }

        while let Some(flight) =
            cluster.messages_in_flight().into_iter().find(|flight| wanted(&*flight.message))
        {
            let id = flight.message.id();
            let event = if flight.held { Event::Release(id) } else { Event::Deliver(id) };
            steps.push(future::apply(&mut *cluster, &event).unwrap());
        }
        Raw {
            start: self.start.clone(),
            steps,
            rejections: self.rejections.clone(),
            now: cluster.facts(),
            cluster,
            ahead: Vec::new(),
            branch: String::new(),
        }
    }

    pub fn is_committed(&self, node: &NodeFacts, index: u64) -> bool {
        committed::is_committed(&node.log().unwrap(), index, self.node_states(), &self.now)
    }

    /// Whether a node's entry is not committed, and no random continuation commits it.
    pub fn is_doomed(&self, node: &NodeFacts, index: u64) -> bool {
        if index == 0 || self.is_committed(node, index) {
            return false;
        }

        let committed = &raft_record(&self.now.safety).longest_applied;
        let is_displaced = committed.common_prefix_len(&node.log().unwrap()) < committed.last_index();
        is_displaced
            || future::always(&*self.cluster, Freedom::Everything, &mut Rng(index), |facts| {
                Some(!is_applied(node, index, facts))
            })
    }
}

/// A field of a node, including those that expressions cannot read.
pub fn field(node: &NodeFacts, name: &str) -> Datum {
    let found = node.profile.fields.iter().find(|field| field.name == name);
    found.map_or(Datum::Nothing, |field| node.read(field.whole()))
}

/// A part of a record.
pub fn part(record: &Datum, name: &str) -> Datum {
    let Datum::Record(parts) = record else { return Datum::Nothing };
    parts.iter().find(|(known, _)| *known == name).map_or(Datum::Nothing, |(_, value)| value.clone())
}

pub fn nodes_in(value: &Datum) -> NodeSet {
    if let Datum::Nodes(nodes) = value { *nodes } else { NodeSet::default() }
}

/// A number that a node keeps for a peer, such as its matchIndex.
pub fn peer_number(node: &NodeFacts, name: &str, peer: NodeId) -> u64 {
    if let Datum::PerNode(numbers) = field(node, name) { numbers.get(peer) } else { 0 }
}

/// The ballot and the value that an acceptor stores.
pub fn accepted(node: &NodeFacts, slot: &Datum) -> Option<(Datum, String)> {
    let Datum::Number(slot) = slot else {
        return Some((field(node, "accepted_ballot"), field(node, "accepted_value").to_string()));
    };
    let Datum::Slots(slots) = field(node, "accepted") else { return None };
    let (_, proposal) = slots.iter().find(|(number, _)| number == slot)?;
    Some((part(proposal, "ballot"), part(proposal, "value").to_string()))
}

pub fn last_index(node: &NodeFacts) -> u64 {
    node.log().unwrap().last_index()
}

/// The length of the prefix that two logs share.
pub fn common(one: &NodeFacts, other: &NodeFacts) -> u64 {
    one.log().unwrap().common_prefix_len(&other.log().unwrap())
}

/// Whether any node has applied the entry that this node has at an index.
fn is_applied(node: &NodeFacts, index: u64, facts: &Facts) -> bool {
    raft_record(&facts.safety).longest_applied.common_prefix_len(&node.log().unwrap()) >= index
}

pub fn leads(node: &NodeFacts) -> bool {
    node.status.activity == Activity::Leading
}

pub fn is_running(node: &NodeFacts) -> bool {
    node.up && !node.paused
}

pub fn is_cut(from: &NodeFacts, to: &NodeFacts, facts: &Facts) -> bool {
    facts.cut_links[from.id.index()].contains(to.id)
}

/// Whether a request and its reply can both travel between two nodes.
pub fn are_connected(one: &NodeFacts, other: &NodeFacts, facts: &Facts) -> bool {
    is_running(one) && is_running(other) && !is_cut(one, other, facts) && !is_cut(other, one, facts)
}

pub fn has_cuts(facts: &Facts) -> bool {
    facts.cut_links.iter().any(|cut| !cut.is_empty())
}

/// The sets of voters of which a node needs a majority each.
pub fn voter_sets(node: &NodeFacts, facts: &Facts) -> Vec<NodeSet> {
    match (field(node, "joint"), field(node, "members")) {
        (joint @ Datum::Record(_), _) => vec![nodes_in(&part(&joint, "old")), nodes_in(&part(&joint, "new"))],
        (_, Datum::Nodes(members)) => vec![members],
        _ => vec![options::acceptors(facts)],
    }
}

/// Whether the nodes that pass a test are a majority for this node.
pub fn is_majority(node: &NodeFacts, facts: &Facts, test: impl Fn(&NodeFacts) -> bool) -> bool {
    voter_sets(node, facts).iter().all(|voters| {
        let passing = voters.iter().filter(|voter| test(&facts.nodes[voter.index()]));
        2 * passing.count() > voters.len()
    })
}

/// Whether some node that may lead is connected to a majority.
pub fn has_majority(facts: &Facts) -> bool {
    facts.nodes.iter().any(|node| {
        let is_voter = voter_sets(node, facts).iter().any(|voters| voters.contains(node.id));
        let is_active = matches!(node.status.activity, Activity::Leading | Activity::Campaigning);
        let end = |node: &NodeFacts| node.log().map(|log| (log.last_term(), log.last_index()));
        let has_newer_members =
            |other: &NodeFacts| end(other) > end(node) && voter_sets(other, facts) != voter_sets(node, facts);
        let has_separate_roles = options::acceptors(facts).len() < facts.nodes.len();
        let may_start = if has_separate_roles { !is_voter } else { is_voter };
        (may_start || is_active)
            && is_majority(node, facts, |other| {
                are_connected(node, other, facts) && !has_newer_members(other)
            })
    })
}

/// The events that each end one fault.
fn repairs(facts: &Facts) -> Vec<Event> {
    let mut events: Vec<Event> = facts.down().iter().map(Event::Restart).collect();
    events.extend(facts.paused().iter().map(Event::Resume));
    events.extend(has_cuts(facts).then_some(Event::Heal(None)));
    events
}

/// A copy of a cluster after an event, if that is possible.
pub fn after(cluster: &dyn Simulation, event: &Event) -> Box<dyn Simulation> {
    let mut copy = cluster.fork();
    future::apply(&mut *copy, event);
    copy
}

/// The fewest repairs that give a cluster a connected majority, if any do.
pub fn repairs_needed(cluster: &dyn Simulation) -> Option<usize> {
    let mut clusters = vec![cluster.fork()];
    let mut count = 0;
    while !clusters.is_empty() {
        let mut next = Vec::new();
        for cluster in &clusters {
            let facts = cluster.facts();
            if has_majority(&facts) {
                return Some(count);
            }
            next.extend(repairs(&facts).iter().map(|event| after(&**cluster, event)));
        }
        clusters = next;
        count += 1;
    }
    None
}

/// Whether a field of a message holds the command that the screen shows with this label.
pub fn carries(message: &dyn AnyEnvelope, field: &str, label: &Datum) -> bool {
    message.field(field).is_some_and(|command| command.to_string() == label.to_string())
}
