//! How much is left to happen in a cluster, which decides how far the twin catches up.

use crate::model::{Activity, Datum, Facts, NodeFacts, Voters};
use crate::protocol::classify;
use crate::sim::Simulation;

/// How little is left to happen in a cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RemainingWork {
    Busy,
    /// No message is in transit.
    Quiet,
    /// Nor will a timer cause more than idle heartbeats.
    Steady,
}

impl RemainingWork {
    pub fn of(cluster: &dyn Simulation) -> RemainingWork {
        if cluster.oldest_message_event().is_some() {
            return RemainingWork::Busy;
        }
        let facts = cluster.facts();
        let mut running = facts.nodes.iter().filter(|node| node.up && !node.paused);
        if running.all(|node| is_steady(node, &facts)) { RemainingWork::Steady } else { RemainingWork::Quiet }
    }
}

/// Whether a node will neither time out nor learn anything from a heartbeat.
fn is_steady(node: &NodeFacts, facts: &Facts) -> bool {
    let sends_heartbeats = |node: &NodeFacts| node.timers.iter().any(|(timer, _)| timer.is_heartbeat);

    let mut is_timer_reset = false;
    for leader in facts.leaders().filter(|leader| sends_heartbeats(leader) && !leader.paused) {
        if leader.id == node.id {
            let has_quorum = Voters::of(node, facts).is_quorum(facts.connected_to(node.id));
            if has_quorum && awaits_acknowledgments(node) {
                return false;
            }
            is_timer_reset |= has_quorum;
        } else if facts.can_deliver(leader.id, node.id) {
            if node.activity() != Activity::Following || is_behind(node, leader) {
                return false;
            }
            is_timer_reset = true;
        }
    }
    is_timer_reset || node.timers.iter().all(|(timer, _)| timer.is_heartbeat)
}

/// Whether the next heartbeat changes a node, or is rejected by it.
fn is_behind(node: &NodeFacts, leader: &NodeFacts) -> bool {
    classify::is_out_of_sync(node, leader).unwrap_or_else(|| {
        // Heartbeats leave a deposed leader's surplus entries alone, and its higher commit index too.
        let lacks_commit =
            matches!(leader.commit_progress(), Datum::Number(index) if !node.knows_committed(index));
        let log_end = |node: &NodeFacts| node.log().map(|log| log.last_index());
        node.epoch != leader.epoch || lacks_commit || log_end(node) < log_end(leader)
    })
}

/// Whether a leader has an entry that the replies to its next heartbeat can commit. In Raft, that must be one of its
/// own term.
fn awaits_acknowledgments(leader: &NodeFacts) -> bool {
    classify::has_open_slots(leader).unwrap_or_else(|| {
        leader
            .log()
            .is_some_and(|log| log.last_term() == leader.epoch && !leader.knows_committed(log.last_index()))
    })
}
