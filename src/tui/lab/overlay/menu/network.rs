//! The items of the network menu: the usual partitions, the link matrix, and slow or lossy links.
//!
//! The interesting partitions put the node that drives the cluster, such as the leader, into the minority or into the
//! majority. The minority is made of neighbors on the map's ring, so that a single line can separate the two sides.

use super::{MenuItem, assign_digits, item};
use crate::model::facts::LeaderKind;
use crate::model::{Activity, Event, LinkSelection, NodeFacts, NodeId, NodeSet, PartitionGroups, UiText};
use crate::sim::script::ScriptCommand;
use crate::tui::action::LabCommand;
use crate::tui::lab::overlay::links::isolate;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::run::network::SLOW_LATENCY;
use std::cmp::Reverse;

/// The percentage of messages that the menu's lossy network loses.
const LOSS: u8 = 20;

pub fn items(run: &LabRun, selected: NodeId) -> Vec<MenuItem> {
    let mut items = partitions(run, selected);
    if run.facts().nodes.len() > 1 {
        items.push(isolate_item(run, selected));
    }

    let groups = item("network.groups".into(), LabCommand::OpenPartitionEditor);
    items.push(groups.described("network.groups-about"));
    let links = item("network.links".into(), LabCommand::OpenLinkMatrix);
    items.push(links.described("network.links-about"));
    if run.facts().nodes.len() > 1 {
        items.extend([slow_item(run, selected), loss_item(run)]);
    }

    // Healing comes first with a digit of its own, so that all other items keep theirs.
    assign_digits(&mut items);
    if !run.is_network_healthy() {
        let heal = command_item(run, "network.heal".into(), "network.heal-about".into(), run.heal_command());
        items.insert(0, MenuItem { key: "0", ..heal });
    }
    items
}

/// Cuts all links of the selected node. The item keeps its place when they are cut already.
fn isolate_item(run: &LabRun, selected: NodeId) -> MenuItem {
    let text = |key| UiText::plain(key).with("node", selected);
    let label = text("network.isolate");
    if let Some(command) = isolate(selected.index(), run.facts()) {
        return command_item(run, label, text("network.isolate-about"), command);
    }

    let reason = text("network.isolated-already");
    MenuItem { disabled: true, ..item(label, LabCommand::Refuse(reason.clone())).described(reason) }
}

/// Slows down the links of the selected node, or restores their speed.
fn slow_item(run: &LabRun, selected: NodeId) -> MenuItem {
    let (label, about, latency) = if run.facts().is_node_slow(selected) {
        ("network.usual-speed", "network.usual-speed-about", None)
    } else {
        ("network.slow", "network.slow-about", Some(SLOW_LATENCY))
    };

    let text = |key| UiText::plain(key).with("node", selected).with("time", SLOW_LATENCY.to_string());
    let event = Event::SetLatency(LinkSelection::Node(selected), latency);
    command_item(run, text(label), text(about), event.into())
}

/// Makes the network lossy, or reliable again.
fn loss_item(run: &LabRun) -> MenuItem {
    if run.loss_percent() > 0 {
        return command_item(
            run,
            "network.no-loss".into(),
            "network.no-loss-about".into(),
            Event::SetLoss(0).into(),
        );
    }
    let label = UiText::plain("network.loss").with("percent", u64::from(LOSS));
    command_item(run, label, "network.loss-about".into(), Event::SetLoss(LOSS).into())
}

/// The item for a command. It is disabled if the lesson forbids the command.
fn command_item(run: &LabRun, label: UiText, about: UiText, command: ScriptCommand) -> MenuItem {
    match run.mode().why_forbidden(&command) {
        Some(reason) => {
            MenuItem { disabled: true, ..item(label, LabCommand::Refuse(reason)).described(about) }
        }
        None => item(label, LabCommand::Run(command)).described(about),
    }
}

/// The running node that drives the cluster: the leader, or else a coordinator, or else the node of the newest round.
fn driver(run: &LabRun) -> Option<&NodeFacts> {
    let facts = run.facts();
    let leader = if facts.holds_elections() { facts.newest_leader() } else { None };
    let coordinators =
        facts.nodes.iter().filter(|node| node.status.leader_kind == Some(LeaderKind::Coordinator));
    let round_starters =
        run.cache().overview.rounds.iter().rev().filter_map(|round| facts.node(round.owner?));

    let mut by_preference = leader.into_iter().chain(coordinators).chain(round_starters);
    by_preference.find(|node| node.up)
}

/// The catalog key of a node's role in the menu.
fn role_key(node: &NodeFacts, run: &LabRun) -> &'static str {
    let decides_one_value = run.facts().profile.liveness.is_single_decree;
    let role_name = node.status.role_key;
    match (role_name, node.status.activity) {
        ("word.coordinator", _) => "network.coordinator",
        ("word.primary", _) => "network.primary",
        ("word.candidate", _) => "network.candidate",
        (_, Activity::Leading) if !decides_one_value => "network.leader",
        (_, Activity::Campaigning | Activity::Leading) => "network.proposer",
        _ => "network.node",
    }
}

/// Two partitions into a minority and a majority of the voters, with the driver on either side.
fn partitions(run: &LabRun, selected: NodeId) -> Vec<MenuItem> {
    let nodes: NodeSet = run.facts().config.node_ids().collect();
    let voters = run.session().members().unwrap_or(run.facts().config.acceptors());
    let minority_size = voters.len().saturating_sub(voters.majority_size());
    if minority_size == 0 {
        return Vec::new();
    }

    // Without a driver, the selected node takes its place.
    let driver = driver(run);
    let node = driver.map_or(selected, |driver| driver.id);
    let role = driver.map_or("network.node", |driver| role_key(driver, run));

    // Nodes that are down go into the minority, or else it shrinks, so that the majority can work.
    let running: NodeSet =
        run.facts().nodes.iter().filter(|node| node.up && !node.paused).map(|node| node.id).collect();
    let leaves_too_few = |arc: NodeSet| !running.without(arc).is_majority_of(voters);
    let mut arcs: Vec<NodeSet> =
        (0..=minority_size).flat_map(|size| ring_arcs(run, node, voters, size)).collect();
    arcs.sort_by_key(|arc| {
        let sizes = (arc.intersection(voters).len(), arc.without(running).len());
        (leaves_too_few(*arc), Reverse(sizes), walls(*arc, nodes))
    });
    // A separate proposer leaves its rivals on the other side, where they can still get a value chosen.
    let rivals = nodes.without(run.facts().config.acceptors());
    let with_driver = arcs
        .iter()
        .filter(|arc| arc.contains(node))
        .min_by_key(|arc| (leaves_too_few(**arc), arc.intersection(rivals).len()));
    let without_driver = arcs.iter().find(|arc| !arc.contains(node));

    let mut items = Vec::new();
    for (key, minority) in [("network.minority", with_driver), ("network.majority", without_driver)] {
        let Some(&minority) = minority else { continue };
        let majority: NodeSet = nodes.iter().filter(|other| !minority.contains(*other)).collect();
        let about = UiText::plain("network.sides").with("minority", minority).with("majority", majority);
        let label = UiText::plain(key).with("kind", UiText::plain(role)).with("node", node);
        let partition = Event::Partition(PartitionGroups(vec![minority, majority]));
        items.push(command_item(run, label, about, partition.into()));
    }
    items
}

/// The number of walls that separate a group from the other nodes, if all stand in a row.
fn walls(group: NodeSet, nodes: NodeSet) -> usize {
    let neighbors = nodes.iter().zip(nodes.iter().skip(1));
    neighbors.filter(|(left, right)| group.contains(*left) != group.contains(*right)).count()
}

/// The stretches of the ring that have `size` voters. They begin at `first`, and then at each earlier node.
fn ring_arcs(run: &LabRun, first: NodeId, voters: NodeSet, size: usize) -> Vec<NodeSet> {
    let mut ring: Vec<NodeId> = run.facts().config.node_ids().collect();
    ring.rotate_left(first.index());

    let mut arcs = Vec::new();
    for _ in 0..ring.len() {
        let mut arc = NodeSet::default();
        for node in &ring {
            arc.insert(*node);
            if arc.intersection(voters).len() == size {
                arcs.push(arc);
            }
        }
        ring.rotate_right(1);
    }
    arcs
}
