//! The handlers for injected bugs agree with those of Figure 2 wherever no bug applies.

use crate::model::{AdminCommand, BugSet, Config, NodeId, NodeSet};
use crate::protocol::raft::{self, Disk, Message, Raft, Role, rules};
use crate::protocol::{Effect, Effects, Input, Protocol, World};
use proptest::prelude::{Just, ProptestConfig, Strategy, any, prop_oneof, proptest};

const NODES: u8 = 3;

/// One step of a random schedule.
#[derive(Clone, Copy, Debug)]
enum Action {
    FireTimer,
    Request,
    Compact,
    DropMessage,
    /// Delivers a message, and leaves a copy in the network.
    DuplicateMessage,
    DeliverMessage,
}

/// Most actions deliver a message, so that runs make progress.
fn action() -> impl Strategy<Value = Action> {
    prop_oneof![
        1 => Just(Action::FireTimer),
        3 => Just(Action::Request),
        1 => Just(Action::Compact),
        1 => Just(Action::DropMessage),
        1 => Just(Action::DuplicateMessage),
        9 => Just(Action::DeliverMessage),
    ]
}

#[derive(Clone)]
struct InFlight {
    from: NodeId,
    to: NodeId,
    message: Message,
}

/// A cluster in which each step runs through both sets of handlers.
struct Cluster {
    world: World,
    nodes: Vec<Raft>,
    network: Vec<InFlight>,
}

impl Cluster {
    fn new(config: Config) -> Cluster {
        let world = World {
            config,
            injected_bugs: BugSet::default(),
            live: NodeSet::full(NODES),
            now: 0,
            has_run_begun: false,
        };
        let nodes =
            NodeId::all(NODES).map(|id| Raft::boot(id, Disk::default(), &mut Effects::new(id, None, world)));
        Cluster { world, nodes: nodes.collect(), network: Vec::new() }
    }

    /// Performs the action with this number at a node, or on the message that `pick` selects.
    fn perform(&mut self, action: Action, number: u64, id: NodeId, pick: usize) {
        match action {
            Action::FireTimer => self.fire_timer(id),
            Action::Request => self.step(id, Input::Request(format!("x={number}").into(), number)),
            Action::Compact => {
                let mut out = Effects::new(id, None, self.world);
                self.nodes[id.index()].handle_admin(AdminCommand::Compact, &mut out).unwrap();
            }
            // The remaining actions need a message.
            _ if self.network.is_empty() => self.fire_timer(id),
            Action::DropMessage => {
                self.take_message(pick);
            }
            Action::DuplicateMessage => {
                let flight = self.take_message(pick);
                self.network.push(flight.clone());
                self.deliver(flight);
            }
            Action::DeliverMessage => {
                let flight = self.take_message(pick);
                self.deliver(flight);
            }
        }
    }

    fn fire_timer(&mut self, id: NodeId) {
        let is_leader = self.nodes[id.index()].role == Role::Leader;
        let timer = if is_leader { &raft::HEARTBEAT } else { &raft::ELECTION };
        self.step(id, Input::Timeout(timer, None));
    }

    fn take_message(&mut self, pick: usize) -> InFlight {
        self.network.remove(pick % self.network.len())
    }

    fn deliver(&mut self, InFlight { from, to, message }: InFlight) {
        self.step(to, Input::Receive { from, message });
    }

    /// Runs one input through both sets of handlers, compares the results, and sends the messages.
    fn step(&mut self, id: NodeId, input: Input<Raft>) {
        // This bug selects the other handlers, but acts only in a crash.
        let mut injected_bugs = BugSet::default();
        injected_bugs.set(&rules::FORGET_VOTE, true);

        let node = &mut self.nodes[id.index()];
        let mut buggy_node = node.clone();
        let mut expected = Effects::new(id, None, self.world);
        let mut actual = Effects::new(id, None, World { injected_bugs, ..self.world });
        node.step(input.clone(), &mut expected);
        buggy_node.step(input, &mut actual);

        assert_eq!(*node, buggy_node);
        assert_eq!(format!("{:?}", expected.list), format!("{:?}", actual.list));

        for effect in expected.list {
            if let Effect::Send { to, message } = effect {
                self.network.push(InFlight { from: id, to, message });
            }
        }
    }
}

/// Runs this many random schedules, each with random options.
fn compare_paths(cases: u32) {
    let schedules = proptest::collection::vec((action(), 1..=NODES, 0..6_usize), 150);
    proptest!(ProptestConfig::with_cases(cases), |(enabled in any::<[bool; 5]>(), schedule in schedules)| {
        let mut config = Config::default();
        let options = [&raft::PREVOTE, &raft::CHECK_QUORUM, &raft::LEASE, &raft::LEADER_NOOP, &raft::SERIALS];
        for (option, is_on) in options.into_iter().zip(enabled) {
            option.set(&mut config, if is_on { "on" } else { "off" }).unwrap();
        }

        let mut cluster = Cluster::new(config);
        for (number, (action, node, pick)) in (1..).zip(schedule) {
            cluster.perform(action, number, NodeId::new(node).unwrap(), pick);
        }
    });
}

#[test]
fn both_paths_have_the_same_effects() {
    compare_paths(24);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn both_paths_have_the_same_effects_in_many_runs() {
    compare_paths(256);
}
