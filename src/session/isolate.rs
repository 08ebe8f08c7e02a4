//! The command `isolate`, which cuts some nodes off from all others and keeps the earlier cuts.
//!
//! The parser knows no state, so it reads `isolate n1` as the partition `n1 | n2,n3`, which replaces all cuts. A session
//! turns that into the events that add to its cuts. Only those events are recorded, so no saved run contains `isolate`.
//! In a lesson file and in a script that names its format, it stays a partition.

use super::Session;
use crate::model::{Event, Facts, Link, NodeId, NodeSet, PartitionGroups};
use crate::sim::parse::typed_verb;
use crate::sim::script::ScriptCommand;

/// Whether a line is an `isolate` command.
pub(crate) fn is_isolate(line: &str) -> bool {
    typed_verb(line) == "isolate"
}

/// Whether a partition would heal a link that is cut now.
pub(crate) fn heals_a_cut(PartitionGroups(groups): &PartitionGroups, facts: &Facts) -> bool {
    let is_cut_within = |group: &NodeSet| {
        group.iter().any(|node| !facts.cut_links[node.index()].intersection(*group).is_empty())
    };
    groups.iter().any(is_cut_within)
}

/// The groups of nodes that reach exactly each other, in the order of their first nodes, if the links form such groups.
pub(super) fn partition_groups(nodes: NodeSet, reached: impl Fn(NodeId) -> NodeSet) -> Option<Vec<NodeSet>> {
    let forms_groups =
        nodes.iter().all(|node| reached(node).iter().all(|peer| reached(peer) == reached(node)));
    let first_nodes = nodes.iter().filter(|node| reached(*node).iter().next() == Some(*node));
    forms_groups.then(|| first_nodes.map(&reached).collect())
}

/// The command that cuts all links between some nodes and the others, and leaves the remaining links as they are.
pub(crate) fn isolation(nodes: NodeSet, facts: &Facts) -> ScriptCommand {
    let all = NodeSet::full(facts.config.nodes);
    let others = all.without(nodes);
    let side = |node| if nodes.contains(node) { nodes } else { others };
    let reached = |node: NodeId| side(node).without(facts.cut_links[node.index()]);

    // One partition is shorter than a cut for each link. It replaces all cuts, so it must list all groups.
    if let Some(groups) = partition_groups(all, reached) {
        return Event::Partition(PartitionGroups(groups)).into();
    }

    let links =
        nodes.iter().flat_map(|from| others.iter().map(move |to| Link { from, to, is_two_way: true }));
    let mut links: Vec<Link> =
        links.filter(|link| !link.directions().all(|(from, to)| facts.is_cut(from, to))).collect();

    // Without an event, a journal would record the command as it was typed. Cutting a link again changes nothing.
    if links.is_empty() {
        let mut all_links =
            all.iter().flat_map(|from| all.iter().map(move |to| Link { from, to, is_two_way: false }));
        links.extend(all_links.find(|link| facts.is_cut(link.from, link.to)));
    }
    ScriptCommand::AtEachNode(links.into_iter().map(Event::Cut).collect())
}

impl Session {
    /// If `line` is an `isolate` whose partition would heal a link, the command that keeps all cuts. Otherwise `parsed`.
    pub(super) fn keep_cuts(&self, line: &str, parsed: ScriptCommand) -> ScriptCommand {
        if let ScriptCommand::Event(Event::Partition(groups)) = &parsed
            && is_isolate(line)
            && !self.is_stored_script
            && let facts = self.facts()
            && heals_a_cut(groups, &facts)
        {
            return isolation(groups.0[0], &facts);
        }
        parsed
    }
}
