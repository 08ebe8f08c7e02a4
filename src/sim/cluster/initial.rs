//! Starts a cluster, optionally in a state that the user has described, as with `plant n1 term=7 role=leader`.
//!
//! Such a command is a list of (field, value, column) triples for each node, where the column serves to point at a
//! mistake. The persistent fields, such as `term`, are written to the disks first. Then each node boots from its
//! disk, as it would after a crash, and its volatile fields, such as `role`, are set.

use super::nodes::{Host, START_TIME};
use super::{Cluster, InitialFields};
use crate::model::{BugSet, Config, Diagnostic, NodeId, NodeNames, NodeSet, SafetyHistory};
use crate::protocol::{self, Effect, Effects, PlantError, Protocol, World};
use crate::sim::network::Network;
use std::sync::Arc;

/// The field of a `plant` command that says whether a node starts up or down.
const UP: &str = "up";

/// When a volatile field is set. Within a phase, fields are set in alphabetical order, so `commit` precedes `role`.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    First,
    /// A leader's progress, such as `next_index`, can be set only after the node has its role.
    Progress,
    /// Whether the node is up comes last, because a node that is down loses all other volatile fields.
    UpOrDown,
}

impl Phase {
    fn of(field: &str) -> Phase {
        if field == UP {
            Phase::UpOrDown
        } else if field.ends_with("_index") {
            Phase::Progress
        } else {
            Phase::First
        }
    }
}

impl<P: Protocol> Cluster<P> {
    /// Starts a cluster with these injected bugs and initial node states.
    pub fn start(
        config: Config,
        bugs: BugSet,
        initial_state: &[(NodeId, InitialFields)],
    ) -> Result<Self, Diagnostic> {
        let disks = initial_disks::<P>(&config, initial_state)?;
        let world = World {
            config,
            injected_bugs: bugs,
            live: NodeSet::full(config.nodes),
            now: START_TIME,
            has_run_begun: false,
        };
        let nodes = config.node_ids().zip(disks).map(|(id, disk)| Arc::new(Host::new(id, disk, world)));

        let mut cluster = Cluster {
            config,
            bugs,
            nodes: nodes.collect(),
            network: Network::default(),
            safety: SafetyHistory::new::<P::Record>(),
            clients: Arc::default(),
            last_rules: Vec::new(),
            step: 0,
            time: START_TIME,
            depth: 0,
            checks_guarantees: true,
            read_other_nodes: false,
            names: NodeNames::default(),
            recording: None,
            program: None,
            sandbox: None,
            adapter: P::EXTERNAL_SERVER,
        };
        for (node, fields) in initial_state {
            cluster.set_volatile_fields(*node, fields)?;
        }

        let planted_nodes: NodeSet = initial_state.iter().map(|(node, _)| *node).collect();
        for node in planted_nodes.iter() {
            cluster.check_initial_state(node, world);
        }
        cluster.record_availability();
        Ok(cluster)
    }

    /// Sets those of a node's initial fields that are not on its disk.
    fn set_volatile_fields(&mut self, node: NodeId, fields: &InitialFields) -> Result<(), Diagnostic> {
        let mut volatile: Vec<_> = fields.iter().filter(|(field, ..)| !is_persistent::<P>(field)).collect();

        volatile.sort_by_key(|(field, ..)| (Phase::of(field), field));

        for (field, value, column) in volatile {
            let result = if field == UP {
                self.set_up_or_down(node, value)
            } else {
                self.set_volatile_field(node, field, value)
            };
            result.map_err(|error| plant_diagnostic(error, node, field, value).at_column(*column))?;
        }
        Ok(())
    }

    /// Applies `up=yes` or `up=no` to a node.
    fn set_up_or_down(&mut self, id: NodeId, value: &str) -> Result<(), PlantError> {
        let world = self.world();
        let host = self.host_mut(id);
        match value {
            "yes" => host.up = true,
            "no" => {
                host.up = false;
                host.node = Arc::new(P::boot(id, host.read_disk(), &mut Effects::new(id, None, world)));
                host.disarm_timers();
            }
            _ => return Err(PlantError::BadValue("up=no")),
        }
        Ok(())
    }

    /// Sets one field of a node's volatile state. The node may arm timers or write to its disk in response.
    fn set_volatile_field(&mut self, id: NodeId, field: &str, value: &str) -> Result<(), PlantError> {
        let config = self.config;
        let mut out = Effects::new(id, None, self.world());
        let host = self.host_mut(id);
        Arc::make_mut(&mut host.node).plant_memory(field, value, &mut out)?;

        for effect in out.list {
            host.apply_timer_effect(&effect, &config, START_TIME);
            if let Effect::Persist(disk) = effect {
                host.disk = disk;
            }
        }
        Ok(())
    }

    /// Records a node's initial state in the safety history and checks the guarantees, as if a new node had reached
    /// that state in one step.
    fn check_initial_state(&mut self, id: NodeId, world: World) {
        let new_node = P::boot(id, P::Disk::default(), &mut Effects::new(id, None, world));
        let after = self.host(id).facts(&self.names);
        let is_up = true;
        let before = protocol::facts(id, is_up, after.timers.clone(), new_node.into());
        self.check_guarantees(None, &before, &after);
    }
}

/// Whether a field of a `plant` command is written to the disk.
fn is_persistent<P: Protocol>(field: &str) -> bool {
    field != UP && !P::PLANTABLE_MEMORY_FIELDS.contains(&field)
}

/// Returns the disk of each node, with the persistent fields of the initial state written to it.
fn initial_disks<P: Protocol>(
    config: &Config,
    initial_state: &[(NodeId, InitialFields)],
) -> Result<Vec<P::Disk>, Diagnostic> {
    let mut disks = vec![P::Disk::default(); usize::from(config.nodes)];
    for (node, fields) in initial_state {
        for (field, value, column) in fields {
            if is_persistent::<P>(field) {
                P::plant_disk(&mut disks, *node, field, value)
                    .map_err(|error| plant_diagnostic(error, *node, field, value).at_column(*column))?;
            }
        }
    }
    Ok(disks)
}

/// Explains to the user why a field cannot be set to this value.
fn plant_diagnostic(error: PlantError, node: NodeId, field: &str, value: &str) -> Diagnostic {
    match error {
        PlantError::UnknownField([]) => Diagnostic::from_key("error.plant-none"),
        PlantError::UnknownField(fields) => {
            Diagnostic::unknown_word("error.plant-field", field, fields.iter().copied())
        }
        PlantError::BadValue(example) => Diagnostic::about_word("error.plant-value", value)
            .with("field", field.to_string())
            .with("right", example),
        PlantError::OutsideLog { range: (low, high), entries } => Diagnostic::from_key("given.outside-log")
            .with("field", field.to_string())
            .with("node", node)
            .with("low", low)
            .with("high", high)
            .with("count", entries),
        PlantError::NotLeader => {
            Diagnostic::from_key("given.not-leader").with("field", field.to_string()).with("node", node)
        }
        PlantError::EmptySlot(slot) => {
            Diagnostic::from_key("given.empty-slot").with("node", node).with("slot", slot)
        }
        PlantError::TermBelowLog(last) => Diagnostic::from_key("error.plant-term").with("last", last),
    }
}
