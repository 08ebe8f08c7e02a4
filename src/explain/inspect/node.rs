//! The state of a node, divided into what survives a crash and what does not.

use super::Guide;
use crate::model::{Datum, Event, Field, NodeFacts, NodeId, UiText};
use crate::sim::Simulation;

/// The inside of a node.
#[derive(Clone, Debug)]
pub struct NodeReport {
    /// The inspected node.
    pub node: NodeId,
    /// Whether it is up. If not, its memory is gone, and only the labels of `in_memory` mean anything.
    pub is_up: bool,
    /// What it would restart with.
    pub on_disk: Vec<Variable>,
    /// Values that belong on disk, but that a faulty node has only in memory.
    pub not_persisted: Vec<Variable>,
    /// Its volatile state.
    pub in_memory: Vec<Variable>,
}

/// A part of a node's state.
#[derive(Clone, Debug, PartialEq)]
pub struct Variable {
    /// The name under which the inspector lists it.
    pub label: UiText,
    /// What the node has in it.
    pub value: Datum,
}

impl Variable {
    pub(super) fn new(label: impl Into<UiText>, value: impl Into<Datum>) -> Variable {
        Variable { label: label.into(), value: value.into() }
    }
}

impl NodeReport {
    /// Inspects a node of a cluster.
    pub fn of(id: NodeId, cluster: &dyn Simulation) -> NodeReport {
        let node = cluster.node(id);
        let guide = Guide::of(node.profile);
        let on_disk = (guide.persistent)(&rebooted(&node, cluster));

        let mut not_persisted = if node.up { (guide.persistent)(&node) } else { Vec::new() };
        not_persisted.retain(|variable| !on_disk.contains(variable));

        NodeReport { node: id, is_up: node.up, on_disk, not_persisted, in_memory: (guide.volatile)(&node) }
    }
}

/// The node after it has been rebuilt from its disk, which both a crash and a restart do.
fn rebooted(node: &NodeFacts, cluster: &dyn Simulation) -> NodeFacts {
    let event = if node.up { Event::Crash(node.id) } else { Event::Restart(node.id) };
    let mut copy = cluster.fork();
    match copy.apply(&event, copy.time()) {
        Ok(_) => copy.node(node.id),
        Err(_) => node.clone(),
    }
}

/// Reads fields of a node, each under the label with this catalog key.
pub(super) fn read(node: &NodeFacts, fields: &[(&'static str, &'static Field)]) -> Vec<Variable> {
    fields.iter().map(|(label, field)| Variable::new(*label, node.read(field.whole()))).collect()
}

/// The facts that a node stores and that pass a test, under their names in traces.
pub(super) fn stored_facts(node: &NodeFacts, is_wanted: fn(&Field) -> bool) -> Vec<Variable> {
    let fields = node.profile.fact_fields().filter(|field| !field.is_derived() && is_wanted(field));
    fields.map(|field| Variable::new(field.name, node.read(field.whole()))).collect()
}
