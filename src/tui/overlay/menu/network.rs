//! The items of the network menu: the usual partitions, and the ways to the link matrix.

use super::{MenuItem, item};
use crate::model::{Activity, Event, Groups, NodeId, NodeSet, UiText};
use crate::sim::script::ScriptCommand;
use crate::tui::overlay::links::isolate;
use crate::tui::state::action::{Action, LinkChoice};
use crate::tui::state::lab::Lab;

pub fn items(lab: &Lab) -> Vec<MenuItem> {
    let heal = (!lab.is_network_whole()).then(|| {
        command_item(lab, "network.heal".into(), "network.heal-about".into(), Event::Heal(None).into())
    });
    let alone = isolate(lab.node.index(), &lab.facts).map(|command| {
        let [label, about] = ["network.isolate", "network.isolate-about"].map(UiText::plain);
        command_item(lab, label.with("node", lab.node), about.with("node", lab.node), command)
    });
    let groups = Action::InMatrix(Box::new(Action::Link(LinkChoice::Groups)));
    let editors = [
        MenuItem {
            description: vec!["network.groups-about".into()],
            ..item("network.groups".into(), groups)
        },
        MenuItem {
            description: vec!["network.links-about".into()],
            ..item("network.links".into(), Action::Links)
        },
    ];
    heal.into_iter().chain(partitions(lab)).chain(alone).chain(editors).collect()
}

fn command_item(lab: &Lab, label: UiText, about: UiText, command: ScriptCommand) -> MenuItem {
    let forbidden = lab.forbidden(&command);
    let disabled = forbidden.is_some();
    let action = forbidden.map_or(Action::Run(command), Action::Refuse);
    MenuItem { disabled, description: vec![about], ..item(label, action) }
}

/// The node that drives the cluster, and the catalog key of its role. Without one, the selected node.
fn driver(lab: &Lab) -> (NodeId, &'static str) {
    let in_round = lab.overview.rounds.iter().rev().filter_map(|round| lab.facts.node(round.node?));
    let leader = lab.facts.newest_leader().filter(|_| lab.facts.has_leaders());
    let in_office = lab.facts.nodes.iter().filter(|node| node.status.word == "word.coordinator");
    let Some(node) = leader.into_iter().chain(in_office).chain(in_round).find(|node| node.up) else {
        return (lab.node, "network.node");
    };
    let role = match (node.status.word, node.status.doing) {
        ("word.coordinator", _) => "network.coordinator",
        ("word.primary", _) => "network.primary",
        ("word.candidate", _) => "network.candidate",
        (_, Activity::Leads) if !lab.facts.profile.purpose.one => "network.leader",
        (_, Activity::Asks | Activity::Leads) => "network.proposer",
        _ => "network.node",
    };
    (node.id, role)
}

/// Two partitions into a minority and a majority of the voters, with the driver on either side.
fn partitions(lab: &Lab) -> Vec<MenuItem> {
    let (all, (node, role)): (NodeSet, _) = (lab.facts.config.all().collect(), driver(lab));
    let voters = lab.session.members().unwrap_or(all);
    let minority = voters.len().saturating_sub(1) / 2;
    if minority == 0 {
        return Vec::new();
    }
    // Nodes that are up come first, so that a majority can work.
    let mut others: Vec<NodeId> = voters.iter().filter(|other| *other != node).collect();
    others.sort_by_key(|other| lab.facts.down().contains(*other));
    let companions = minority - usize::from(voters.contains(node));
    let side = |(key, small): (&'static str, NodeSet)| {
        let large: NodeSet = all.iter().filter(|other| !small.contains(*other)).collect();
        let about = UiText::plain("network.sides").with("minority", small).with("majority", large);
        let label = UiText::plain(key).with("kind", String::from(role)).with("node", node);
        command_item(lab, label, about, Event::Partition(Groups(vec![small, large])).into())
    };
    let last = |count: usize| others.iter().rev().take(count).copied();
    let sides = [
        ("network.minority", last(companions).chain([node]).collect()),
        ("network.majority", last(minority).collect()),
    ];
    sides.map(side).into()
}
