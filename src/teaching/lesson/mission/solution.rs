//! The author's solution of a mission, as scripts that can be tried in a learner's cluster.
//!
//! The learner may have another leader than the author, or have killed other nodes. So each command of a [`Solution`]
//! comes with the [`NodesByRole`] of the state before it, by which the author's nodes are paired with the learner's.

use crate::model::{Event, NodeFacts, NodeId, NodeSet, PartitionGroups};
use crate::session::Session;
use crate::sim::Simulation;
use crate::sim::history::{History, HistoryReader, MomentId};
use crate::sim::script::{MessageSelector, ScriptCommand};
use crate::teaching::lesson::format::Task;
use std::collections::BTreeMap;

pub(super) type Script = Vec<ScriptCommand>;

/// The nodes in the order of their roles: from those that are down or behind, to the newest leader.
#[derive(Clone)]
pub(super) struct NodesByRole(Vec<NodeId>);

impl NodesByRole {
    pub fn of_learner(sim: &dyn Simulation) -> NodesByRole {
        NodesByRole::with_victims(sim, NodeSet::default())
    }

    /// Among equal nodes, the `victims` that the author kills come first, where the learner has those that are down.
    fn with_victims(sim: &dyn Simulation, victims: NodeSet) -> NodesByRole {
        let rank = |node: &NodeFacts| {
            let last_index = node.log().map(|log| log.last_index());
            (node.activity() as u8, node.epoch, last_index, !victims.contains(node.id))
        };

        let mut nodes = sim.facts().nodes;
        nodes.sort_by_cached_key(rank);
        NodesByRole(nodes.iter().map(|node| node.id).collect())
    }

    /// The node that has the same place in another order.
    fn counterpart(&self, node: NodeId, other: &NodesByRole) -> NodeId {
        let place = self.0.iter().position(|own| *own == node);
        place.and_then(|place| other.0.get(place)).copied().unwrap_or(node)
    }
}

/// The commands from the start of the mission to one ending.
#[derive(Clone, Default)]
pub(super) struct Solution {
    pub script: Script,
    /// The nodes in the order of their roles before each command.
    roles: Vec<NodesByRole>,
}

impl Solution {
    /// One solution for each ending, which is where the author goes back. `run` is at the start of the mission.
    pub fn one_per_ending(task: &Task, mut run: Session) -> Vec<Solution> {
        let start = run.history().cursor();
        let mut endings = Vec::new();
        let mut settled = BTreeMap::new();

        for command in task.commands() {
            let before = run.history().cursor();
            if run.run(command.command.clone(), &mut |_| {}).is_err() {
                break;
            }

            let after = run.history().cursor();
            let (fork, path) = run.history().path_between(before, after);
            if fork != before {
                endings.push(before);
            } else if command.command == ScriptCommand::Settle {
                settled.extend(path.into_iter().map(|moment| (moment, after)));
            }
        }

        let history = run.history();
        endings.push(history.cursor());
        endings.into_iter().map(|ending| Solution::between(history, start, ending, &settled)).collect()
    }

    /// For each step of a `settle`, `settled` has the last one.
    fn between(
        history: &History,
        start: MomentId,
        ending: MomentId,
        settled: &BTreeMap<MomentId, MomentId>,
    ) -> Solution {
        let (_, path) = history.path_between(start, ending);
        let events = path.iter().filter_map(|id| history.moment(*id)).map(|moment| &moment.event);
        let victims =
            events.filter(|event| matches!(event, Event::Crash(_))).filter_map(Event::node).collect();

        let mut solution = Solution::default();
        let mut reader = HistoryReader::new(history, start);
        for id in path {
            let Some(moment) = history.moment(id) else { continue };
            let is_settled = settled.get(&id).is_some_and(|last| history.is_ancestor(*last, ending));
            let command = if is_settled { ScriptCommand::Settle } else { moment.command.clone() };
            solution.push(command, || NodesByRole::with_victims(reader.cluster(), victims));
            reader.move_to(history, id);
        }
        solution.push(ScriptCommand::Settle, || NodesByRole::with_victims(reader.cluster(), victims));
        solution
    }

    /// Adds a command, unless it would repeat a `settle`.
    fn push(&mut self, command: ScriptCommand, roles: impl FnOnce() -> NodesByRole) {
        if command != ScriptCommand::Settle || self.script.last() != Some(&command) {
            self.script.push(command);
            self.roles.push(roles());
        }
    }

    /// A solution in which all messages arrive wherever this one delivers or drops some. `None` if it never does.
    pub fn with_all_messages_delivered(&self) -> Option<Solution> {
        if !self.script.iter().any(|command| matches!(command, ScriptCommand::Message(..))) {
            return None;
        }

        let mut solution = Solution::default();
        for (command, roles) in self.script.iter().zip(&self.roles) {
            solution.push(all_arriving(command), || roles.clone());
        }
        Some(solution)
    }

    /// The solution twice in a row.
    pub fn repeated_twice(&self) -> Solution {
        Solution { script: [self.script.as_slice(); 2].concat(), roles: [self.roles.as_slice(); 2].concat() }
    }

    /// The commands from this index on, with the learner's nodes in the roles of the author's.
    pub fn suffix_for_learner_nodes(&self, first: usize, learner: &NodesByRole) -> Script {
        let mut suffix = self.script[first..].to_vec();
        for command in &mut suffix {
            rename_nodes(command, |node| self.roles[first].counterpart(node, learner));
        }
        suffix
    }
}

/// `settle` in place of a command that delivers or drops a message.
pub(super) fn all_arriving(command: &ScriptCommand) -> ScriptCommand {
    match command {
        ScriptCommand::Message(..) => ScriptCommand::Settle,
        other => other.clone(),
    }
}

/// A rarer command keeps its nodes. That cannot lead to a wrong hint, because a way counts only if it is seen to win.
fn rename_nodes(command: &mut ScriptCommand, rename: impl Fn(NodeId) -> NodeId) {
    match command {
        ScriptCommand::Message(_, MessageSelector::Route { from, to, .. }) => {
            (*from, *to) = (rename(*from), rename(*to));
        }
        ScriptCommand::Event(Event::Cut(link) | Event::Heal(Some(link))) => {
            (link.from, link.to) = (rename(link.from), rename(link.to));
        }
        ScriptCommand::Event(Event::Partition(PartitionGroups(sides))) => {
            for side in sides {
                *side = side.iter().map(&rename).collect();
            }
        }
        ScriptCommand::Event(
            Event::Timeout(node, ..)
            | Event::Request(node, _)
            | Event::Read(node, ..)
            | Event::Crash(node)
            | Event::Restart(node)
            | Event::Pause(node)
            | Event::Resume(node),
        ) => *node = rename(*node),
        _ => {}
    }
}
