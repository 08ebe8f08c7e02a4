//! Test support: edits the state of three nodes directly, to show that each guarantee can be violated.
//!
//! A script is a list of steps such as `n1 leads=1 log=1:a; n1 down`. Each step names a node and the edits to make to
//! it. The test of each protocol defines what an edit does.

use super::{Effects, Protocol, World};
use crate::model::safety::check_guarantees;
use crate::model::{BugSet, Config, Event, NodeChange, NodeFacts, NodeId, NodeSet, SafetyHistory};

const CLUSTER_SIZE: u8 = 3;
const QUORUM: usize = 2;

/// Applies an edit to a node, given the name and the value of the edit.
type Edit<P> = fn(&mut P, &str, &str);

struct TestNode<P> {
    id: NodeId,
    up: bool,
    state: P,
}

impl<P: Protocol> TestNode<P> {
    fn new(id: NodeId) -> TestNode<P> {
        TestNode { id, up: true, state: reboot(id, &P::Disk::default()) }
    }

    fn facts(&self) -> NodeFacts {
        super::facts(self.id, self.up, Vec::new(), self.state.clone().into())
    }

    /// Applies edits such as `leads=1 log=1:a`. The node is up afterward, unless the last edit is `down`.
    fn apply(&mut self, edits: &str, edit: Edit<P>) {
        for word in edits.split(' ') {
            let (name, value) = word.split_once('=').unwrap_or((word, ""));
            self.up = name != "down";
            edit(&mut self.state, name, value);
        }
    }
}

/// Starts a node with this disk, in a default cluster of three.
pub(crate) fn reboot<P: Protocol>(id: NodeId, disk: &P::Disk) -> P {
    let world = World {
        config: Config::default(),
        injected_bugs: BugSet::default(),
        live: NodeSet::full(CLUSTER_SIZE),
        now: 0,
        has_run_begun: false,
    };
    P::boot(id, disk.clone(), &mut Effects::new(id, None, world))
}

/// Runs a script and returns the names of the guarantees that it violates. Clients have requested X and Y.
pub(crate) fn violated_guarantees<P: Protocol>(script: &str, edit: Edit<P>) -> Vec<&'static str> {
    let mut nodes: Vec<TestNode<P>> = NodeId::all(CLUSTER_SIZE).map(TestNode::new).collect();
    let mut history = SafetyHistory::new::<P::Record>();
    for value in ["X", "Y"] {
        history.record_request(&value.into());
    }

    for step in script.split("; ") {
        let (name, edits) = step.split_once(' ').unwrap();
        let id: NodeId = name.parse().unwrap();

        let node = &mut nodes[id.index()];
        let before = node.facts();
        node.apply(edits, edit);
        let after = node.facts();

        let others = || nodes.iter().filter(|other| other.id != id).map(TestNode::facts).collect();
        let event = Event::Restart(id);
        let change = NodeChange {
            event: Some(&event),
            quorum: QUORUM,
            before: &before,
            after: &after,
            others: &others,
            are_others_simultaneous: true,
        };
        (P::PROFILE.record_change)(&mut history, &change);
        check_guarantees(P::PROFILE.guarantees, &change, &mut history, 1);
    }

    history.violations.iter().map(|violation| violation.guarantee).collect()
}

/// For each pair of a guarantee and a script, checks that the last step violates the guarantee and no earlier one does.
pub(crate) fn assert_only_last_step_violates<P: Protocol>(cases: &[(&str, &str)], edit: Edit<P>) {
    for (guarantee, script) in cases {
        let (earlier_steps, _) = script.rsplit_once("; ").unwrap();
        assert!(
            !violated_guarantees(earlier_steps, edit).contains(guarantee),
            "{guarantee}: {earlier_steps}"
        );
        assert!(violated_guarantees(script, edit).contains(guarantee), "{guarantee}: {script}");
    }
}
