//! Paxos: the acceptor, then the proposer.

use super::{Level, TestSuite};
use crate::model::{Event, NodeSet, Reason};
use crate::protocol::external::violation;
use crate::protocol::paxos::{RETRY, rules};
use crate::sim::{Simulation, Step};

pub(super) static SUITE: TestSuite = TestSuite {
    protocol: "paxos",
    levels: &[
        Level { name: "promise", has: |it| it.about == "prepare" },
        Level { name: "accept", has: |it| it.about == "propose" },
        Level { name: "ask", has: |it| it.about == "request" || it.about == "retry" },
        Level { name: "choose", has: |it| it.about == "promise" },
        Level { name: "count", has: |it| it.about == "accepted" || it.about == "decide" },
    ],
    scripted_runs: &[
        include_str!("../../../assets/grader/paxos-again.synod"),
        include_str!("../../../assets/grader/paxos-even.synod"),
    ],
    check_postponed: asks_every_acceptor_in_time,
};

/// A proposer may send Prepare to a bare majority, but its retries must reach the others, since any node may be down.
fn asks_every_acceptor_in_time(sim: &mut dyn Simulation, step: &Step, _: &Step) -> Option<Reason> {
    let receivers = |step: &Step| -> NodeSet {
        step.sent.iter().filter(|sent| sent.kind().trace == "prepare").map(|sent| sent.to()).collect()
    };
    let node = step.node?;
    let config = *sim.config();

    let mut asked = receivers(step);
    for _ in 0..config.nodes {
        if asked.is_empty() || asked == NodeSet::full(config.nodes) {
            return None;
        }
        let retry = sim.apply(&Event::Fire(node, &RETRY, None), sim.time()).ok()?;
        asked = asked.iter().chain(receivers(&retry).iter()).collect();
    }
    let peer = config.all().find(|other| !asked.contains(*other))?;
    Some(violation(node, &rules::RETRY, "try.step.never-asks", &[("peer", peer.into())]))
}
