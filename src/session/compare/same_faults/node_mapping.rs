//! Translates an outside event of the main run into the one that means the same in the twin.
//!
//! The two runs may elect different leaders, and killing the leader of one must not kill a mere follower in the other. So
//! each node of the main run has a *stand-in* in the twin. Two stand-ins are exchanged only while no fault tells them
//! apart. Both runs therefore always have the same faults but for the names, and each repair finds its fault.

use super::leader_of;
use crate::model::{
    AdminCommand, Event, Facts, Link, LinkSelection, MAX_NODES, NodeId, NodeSet, PartitionGroups, ReadMode,
    UiText, labels,
};
use crate::sim::{Refusal, Simulation};

/// The stand-in of each node, by its index. `None` is the node of the same name.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NodeMapping([Option<NodeId>; MAX_NODES as usize]);

impl NodeMapping {
    /// The event for the twin. `main_leader` is the leader before the event, and `main` the cluster after it.
    pub fn translate(
        &mut self,
        event: &Event,
        main: &dyn Simulation,
        main_leader: Option<NodeId>,
        twin: &Facts,
    ) -> Result<Event, Refusal> {
        for node in twin.config.node_ids() {
            self.assign(node, node, event, twin);
        }

        let translated = match event {
            Event::Request(node, command) => {
                let is_understood = labels::describe_configuration(command.as_str()).is_none()
                    || main.profile() == twin.profile;
                is_understood.then(|| Event::Request(self.recipient(*node, main, twin), command.clone()))
            }
            Event::Read(node, key, mode) if *mode != ReadMode::Local => {
                let modes = twin.profile.read_modes;
                let mode = modes.iter().find(|known| *known == mode).or(modes.first());
                mode.map(|mode| Event::Read(self.recipient(*node, main, twin), key.clone(), *mode))
            }
            Event::Retry(number, node) => request_number(*number, main, twin)
                .map(|number| Event::Retry(number, self.recipient(*node, main, twin))),
            _ => {
                self.match_leaders(main_leader, event, twin);
                self.rename(event)
            }
        };
        translated.ok_or_else(|| UiText::plain("versus.no-equivalent"))
    }

    /// The stand-ins that a fault would have now. Messages between them correspond to those of the main run.
    pub fn for_messages(
        mut self,
        main_leader: Option<NodeId>,
        event: &Event,
        twin: &dyn Simulation,
    ) -> NodeMapping {
        let Some(stand_in) = main_leader.map(|leader| self.counterpart_of(leader)) else { return self };

        // This is asked at every step, and the facts are needed only if another node leads.
        let terms = twin.clients().availability.state.leaders;
        if twin.config().node_ids().any(|node| node != stand_in && terms.get(node) > 0) {
            self.match_leaders(main_leader, event, &twin.facts());
        }
        self
    }

    /// Makes the twin's leader the stand-in of the main run's, if that is possible.
    fn match_leaders(&mut self, main_leader: Option<NodeId>, event: &Event, twin: &Facts) {
        if let Some((leader, twin_leader)) = main_leader.zip(leader_of(twin)) {
            self.assign(leader, twin_leader, event, twin);
        }
    }

    pub fn counterpart_of(self, node: NodeId) -> NodeId {
        self.0[node.index()].unwrap_or(node)
    }

    /// Whether each of these nodes is the stand-in of exactly one of them.
    pub fn is_permutation_of(self, nodes: NodeSet) -> bool {
        nodes.iter().map(|node| self.counterpart_of(node)).collect::<NodeSet>() == nodes
    }

    /// Gives a node another stand-in, unless a fault that outlasts the event tells that one from the present one.
    fn assign(&mut self, node: NodeId, wanted: NodeId, event: &Event, twin: &Facts) {
        let present = self.counterpart_of(node);
        if present == wanted || !twin.can_deliver(present, present) || !twin.can_deliver(wanted, wanted) {
            return;
        }

        let exchanged = |id| match id {
            id if id == present => wanted,
            id if id == wanted => present,
            id => id,
        };
        let replaces_cuts = matches!(event, Event::Partition(_));
        let faults_of = |from, to| {
            let latency =
                twin.slow_links.iter().find(|(link, _)| *link == (from, to)).map(|(_, range)| *range);
            (twin.is_cut(from, to) && !replaces_cuts, latency)
        };

        let mut links = LinkSelection::Node(present).directions(twin.config.nodes);
        if links.all(|(from, to)| faults_of(from, to) == faults_of(exchanged(from), exchanged(to))) {
            for id in twin.config.node_ids() {
                self.0[id.index()] = Some(exchanged(self.counterpart_of(id)));
            }
        }
    }

    /// The stand-in or, if only that would refuse the request, a leader that it can reach.
    fn recipient(self, node: NodeId, main: &dyn Simulation, twin: &Facts) -> NodeId {
        let stand_in = self.counterpart_of(node);
        let serves = twin.node(stand_in).is_some_and(|node| !(twin.profile.refuses_requests)(node));
        if serves || (main.profile().refuses_requests)(&main.node(node)) {
            return stand_in;
        }
        let reachable = twin.leaders().filter(|leader| !leader.paused && !twin.is_cut(stand_in, leader.id));
        reachable.max_by_key(|leader| leader.epoch).map_or(stand_in, |leader| leader.id)
    }

    /// The same event with stand-ins. `None` if it carries a part of the main run's state, such as a backup.
    fn rename(self, event: &Event) -> Option<Event> {
        let link = |link: &Link| Link {
            from: self.counterpart_of(link.from),
            to: self.counterpart_of(link.to),
            ..*link
        };
        let group = |group: &NodeSet| group.iter().map(|node| self.counterpart_of(node)).collect();

        Some(match event {
            Event::Read(node, key, mode) => Event::Read(self.counterpart_of(*node), key.clone(), *mode),
            Event::Crash(node) => Event::Crash(self.counterpart_of(*node)),
            Event::Restart(node) => Event::Restart(self.counterpart_of(*node)),
            Event::Wipe(node) => Event::Wipe(self.counterpart_of(*node)),
            Event::Pause(node) => Event::Pause(self.counterpart_of(*node)),
            Event::Resume(node) => Event::Resume(self.counterpart_of(*node)),
            Event::SetTimeouts(node, range) => Event::SetTimeouts(self.counterpart_of(*node), *range),
            Event::Admin(node, command) => {
                let command = match command {
                    AdminCommand::TransferLeadership(transferee) => {
                        AdminCommand::TransferLeadership(self.counterpart_of(*transferee))
                    }
                    AdminCommand::ForceMembers(members) => AdminCommand::ForceMembers(group(members)),
                    AdminCommand::Compact | AdminCommand::SetNextRound(_) => *command,
                };
                Event::Admin(self.counterpart_of(*node), command)
            }
            Event::Cut(cut) => Event::Cut(link(cut)),
            Event::Partition(PartitionGroups(groups)) => {
                Event::Partition(PartitionGroups(groups.iter().map(group).collect()))
            }
            Event::Heal(healed) => Event::Heal(healed.as_ref().map(link)),
            Event::SetLatency(LinkSelection::Link(slowed), range) => {
                Event::SetLatency(LinkSelection::Link(link(slowed)), *range)
            }
            Event::SetLatency(LinkSelection::Node(node), range) => {
                Event::SetLatency(LinkSelection::Node(self.counterpart_of(*node)), *range)
            }
            Event::SetLoss(_) | Event::InjectBug(_) | Event::FixBug(_) => event.clone(),
            _ => return None,
        })
    }
}

/// The twin's number of a request, from 1. It is lower if an earlier request could not be copied.
fn request_number(main_number: u64, main: &dyn Simulation, twin: &Facts) -> Option<u64> {
    let command = &main.clients().get(main_number - 1)?.command;
    (1..=main_number)
        .rfind(|number| twin.clients.get(number - 1).is_some_and(|request| request.command == *command))
}
