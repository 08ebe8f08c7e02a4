//! Translates an outside event of the main run into the one that means the same in the twin.
//!
//! The two runs may elect different leaders, and killing the leader of one must not kill a mere follower in the other. So
//! each node of the main run has a *stand-in* in the twin. Two stand-ins are exchanged only while no fault tells them
//! apart. Both runs therefore always have the same faults but for the names, and each repair finds its fault.

use super::leader_of;
use crate::model::{
    AdminCommand, Ends, Event, Facts, Groups, Link, MAX_NODES, NodeId, NodeSet, UiText, labels,
};
use crate::sim::{Refusal, Simulation};

/// The read mode that any node serves from its own state.
const LOCAL_READ: &str = "local";

/// The stand-in of each node, by its index. `None` is the node of the same name.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Roles([Option<NodeId>; MAX_NODES as usize]);

impl Roles {
    /// The event for the twin. `main_leader` is the leader before the event, and `main` the cluster after it.
    pub fn translate(
        &mut self,
        event: &Event,
        main: &dyn Simulation,
        main_leader: Option<NodeId>,
        twin: &Facts,
    ) -> Result<Event, Refusal> {
        for node in twin.config.all() {
            self.assign(node, node, event, twin);
        }

        let translated = match event {
            Event::Request(node, command) => {
                let is_understood =
                    labels::configuration(command).is_none() || main.profile() == twin.profile;
                is_understood.then(|| Event::Request(self.recipient(*node, main, twin), command.clone()))
            }
            Event::Read(node, key, mode) if *mode != LOCAL_READ => {
                let modes = twin.profile.reads;
                let mode = modes.iter().find(|known| *known == mode).or(modes.first());
                mode.map(|mode| Event::Read(self.recipient(*node, main, twin), key.clone(), mode))
            }
            Event::Again(number, node) => request_number(*number, main, twin)
                .map(|number| Event::Again(number, self.recipient(*node, main, twin))),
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
    ) -> Roles {
        let Some(stand_in) = main_leader.map(|leader| self.stand_in(leader)) else { return self };

        // This is asked at every step, and the facts are needed only if another node leads.
        let terms = twin.clients().service.state.leaders;
        if twin.config().all().any(|node| node != stand_in && terms.get(node) > 0) {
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

    pub fn stand_in(self, node: NodeId) -> NodeId {
        self.0[node.index()].unwrap_or(node)
    }

    /// Whether each of these nodes is the stand-in of exactly one of them.
    pub fn is_permutation_of(self, nodes: NodeSet) -> bool {
        nodes.iter().map(|node| self.stand_in(node)).collect::<NodeSet>() == nodes
    }

    /// Gives a node another stand-in, unless a fault that outlasts the event tells that one from the present one.
    fn assign(&mut self, node: NodeId, wanted: NodeId, event: &Event, twin: &Facts) {
        let present = self.stand_in(node);
        if present == wanted || !twin.arrives(present, present) || !twin.arrives(wanted, wanted) {
            return;
        }

        let exchanged = |id| match id {
            id if id == present => wanted,
            id if id == wanted => present,
            id => id,
        };
        let replaces_cuts = matches!(event, Event::Partition(_));
        let faults_of = |from, to| {
            let latency = twin.slow.iter().find(|(link, _)| *link == (from, to)).map(|(_, range)| *range);
            (twin.is_cut(from, to) && !replaces_cuts, latency)
        };

        let mut links = Ends::Node(present).directions(twin.config.nodes);
        if links.all(|(from, to)| faults_of(from, to) == faults_of(exchanged(from), exchanged(to))) {
            for id in twin.config.all() {
                self.0[id.index()] = Some(exchanged(self.stand_in(id)));
            }
        }
    }

    /// The stand-in or, if only that would refuse the request, a leader that it can reach.
    fn recipient(self, node: NodeId, main: &dyn Simulation, twin: &Facts) -> NodeId {
        let stand_in = self.stand_in(node);
        let serves = twin.node(stand_in).is_some_and(|node| !(twin.profile.refuses)(node));
        if serves || (main.profile().refuses)(&main.node(node)) {
            return stand_in;
        }
        let reachable = twin.leaders().filter(|leader| !leader.paused && !twin.is_cut(stand_in, leader.id));
        reachable.max_by_key(|leader| leader.epoch).map_or(stand_in, |leader| leader.id)
    }

    /// The same event with stand-ins. `None` if it carries a part of the main run's state, such as a backup.
    fn rename(self, event: &Event) -> Option<Event> {
        let link = |link: &Link| Link { from: self.stand_in(link.from), to: self.stand_in(link.to), ..*link };
        let group = |group: &NodeSet| group.iter().map(|node| self.stand_in(node)).collect();

        Some(match event {
            Event::Read(node, key, mode) => Event::Read(self.stand_in(*node), key.clone(), mode),
            Event::Crash(node) => Event::Crash(self.stand_in(*node)),
            Event::Restart(node) => Event::Restart(self.stand_in(*node)),
            Event::Wipe(node) => Event::Wipe(self.stand_in(*node)),
            Event::Pause(node) => Event::Pause(self.stand_in(*node)),
            Event::Resume(node) => Event::Resume(self.stand_in(*node)),
            Event::Timeouts(node, range) => Event::Timeouts(self.stand_in(*node), *range),
            Event::Order(node, command) => {
                let command = match command {
                    AdminCommand::Transfer(heir) => AdminCommand::Transfer(self.stand_in(*heir)),
                    AdminCommand::Force(members) => AdminCommand::Force(group(members)),
                    AdminCommand::Compact | AdminCommand::Ballot(_) => *command,
                };
                Event::Order(self.stand_in(*node), command)
            }
            Event::Cut(cut) => Event::Cut(link(cut)),
            Event::Partition(Groups(groups)) => Event::Partition(Groups(groups.iter().map(group).collect())),
            Event::Heal(healed) => Event::Heal(healed.as_ref().map(link)),
            Event::Slow(Ends::Link(slowed), range) => Event::Slow(Ends::Link(link(slowed)), *range),
            Event::Slow(Ends::Node(node), range) => Event::Slow(Ends::Node(self.stand_in(*node)), *range),
            Event::Loss(_) | Event::Break(_) | Event::Mend(_) => event.clone(),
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
