//! Test support: edits the state of three nodes directly, to show that each guarantee can be violated.

use super::{Effects, Protocol, World};
use crate::model::{BugSet, Change, Config, Event, NodeId, NodeSet, SafetyHistory, Violation, safety::judge};

/// A node with this disk, in a default cluster of three.
pub(crate) fn reboot<P: Protocol>(id: NodeId, disk: &P::Durable) -> P {
    let (config, broken, live) = (Config::default(), BugSet::default(), NodeSet::full(3));
    let world = World { config, broken, live, now: 0, begun: false };
    P::boot(id, disk.clone(), &mut Effects::new(id, None, world))
}

/// The guarantees that break by these steps: `n1 leads=1 log=1:a; n1 down`. The protocol defines what each word does.
pub(crate) fn breaks<P: Protocol>(steps: &str, change: fn(&mut P, &str, &str)) -> Vec<&'static str> {
    let mut nodes: Vec<(NodeId, bool, P)> =
        NodeId::all(3).map(|id| (id, true, reboot(id, &P::Durable::default()))).collect();
    let mut history = SafetyHistory::new::<P::Record>();
    for value in ["X", "Y"] {
        history.record_request(&value.into());
    }
    let facts = |(id, up, node): &(NodeId, bool, P)| super::facts(*id, *up, Vec::new(), node.clone().into());
    for step in steps.split("; ") {
        let (name, words) = step.split_once(' ').unwrap();
        let index = name.parse::<NodeId>().unwrap().index();
        let before = facts(&nodes[index]);
        for word in words.split(' ') {
            let (word, value) = word.split_once('=').unwrap_or((word, ""));
            nodes[index].1 = word != "down";
            change(&mut nodes[index].2, word, value);
        }
        let after = facts(&nodes[index]);
        let others = || nodes.iter().filter(|(id, ..)| *id != after.id).map(facts).collect();
        let event = Event::Restart(after.id);
        let change =
            Change { event: Some(&event), quorum: 2, before: &before, after: &after, others: &others };
        (P::PROFILE.record)(&mut history, &change);
        judge(P::PROFILE.guarantees, &change, &mut history, 1);
    }
    history.violations.iter().map(|violation: &Violation| violation.guarantee).collect()
}

/// Checks that exactly the last step breaks the guarantee.
pub(crate) fn assert_only_last_step_violates<P: Protocol>(
    broken: &[(&str, &str)],
    change: fn(&mut P, &str, &str),
) {
    for (guarantee, steps) in broken {
        let (before, _) = steps.rsplit_once("; ").unwrap();
        assert!(!breaks(before, change).contains(guarantee), "{guarantee}: {before}");
        assert!(breaks(steps, change).contains(guarantee), "{guarantee}: {steps}");
    }
}
