//! The levels for a Paxos server: the acceptor, then the proposer.
//!
//! One [`Level`] serves as an example: `promise` has the steps that deliver a `prepare` message.

use super::{Level, TestSuite};
use crate::model::{Event, NodeId, NodeSet, Reason};
use crate::protocol::external::violation;
use crate::protocol::paxos::{RETRY, rules};
use crate::sim::{Simulation, Step};

pub(super) static SUITE: TestSuite = TestSuite {
    protocol: "paxos",
    levels: &[
        // The acceptor.
        Level { name: "promise", covers_step: |case| case.event_kind == "prepare" },
        Level { name: "accept", covers_step: |case| case.event_kind == "propose" },
        // The proposer.
        Level { name: "ask", covers_step: |case| case.event_kind == "request" || case.event_kind == "retry" },
        Level { name: "choose", covers_step: |case| case.event_kind == "promise" },
        Level {
            name: "count",
            covers_step: |case| case.event_kind == "accepted" || case.event_kind == "decide",
        },
    ],
    // Situations that random runs may miss.
    scripted_runs: &[
        include_str!("../../../../assets/grader/paxos-again.synod"),
        include_str!("../../../../assets/grader/paxos-even.synod"),
    ],
    postponed_work_check: asks_every_acceptor_in_time,
};

/// A proposer may send Prepare to a bare majority, but its retries must reach the others, since any node may be down.
/// This fires the retry timer once for each node, and returns a violation if some acceptor is still not asked.
fn asks_every_acceptor_in_time(sim: &mut dyn Simulation, step: &Step, _expected: &Step) -> Option<Reason> {
    let node = step.node?;
    let config = *sim.config();

    let mut asked: NodeSet = prepare_receivers(step).collect();
    for _ in 0..config.nodes {
        if asked.is_empty() || asked == NodeSet::full(config.nodes) {
            return None;
        }
        let retry = sim.apply(&Event::Timeout(node, &RETRY, None), sim.time()).ok()?;
        asked = asked.iter().chain(prepare_receivers(&retry)).collect();
    }

    let never_asked = config.node_ids().find(|peer| !asked.contains(*peer))?;
    Some(violation(node, &rules::RETRY, "try.step.never-asks", &[("peer", never_asked.into())]))
}

fn prepare_receivers(step: &Step) -> impl Iterator<Item = NodeId> {
    step.sent.iter().filter(|message| message.kind().trace_name == "prepare").map(|message| message.to())
}
