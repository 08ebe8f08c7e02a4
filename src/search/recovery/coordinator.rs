//! The recovery of two-phase commit.
//!
//! First all nodes time out until the transactions that the outage interrupted are finished: none is open at the
//! coordinator, and no participant is *in doubt*, waiting for the outcome after a yes vote. Then a new transaction
//! has to finish in the same way.

use super::{Outcome, Recovery, TIMEOUTS_PER_TURN};
use crate::model::{Activity, NodeSet};
use crate::protocol::two_phase_commit::fields;
use crate::search::recovery::failure::StuckReason;

impl Recovery<'_> {
    /// Finishes the open transactions, and then a new one. While a participant is down, an abort finishes it too.
    pub(super) async fn with_coordinator(&mut self) -> Outcome {
        let coordinator = self.run.newest_leader(self.group);
        self.finish_transactions().await;
        if let Some(obstacle) = self.unfinished_transaction() {
            return Outcome::Stuck(obstacle);
        }

        // Without the coordinator there are no requests, so nothing waits.
        let Some(coordinator) = coordinator else { return Outcome::Undecided };
        let messages_before = self.run.messages.len();
        self.send_request(coordinator).await;

        // A transaction that never starts leaves nobody in doubt, but it is not complete either.
        let has_participants = self.run.node_ids().len() > 1;
        if has_participants && self.run.messages.len() == messages_before {
            return Outcome::Stuck(StuckReason::NoDecision);
        }
        self.finish_transactions().await;
        if let Some(obstacle) = self.unfinished_transaction() {
            return Outcome::Stuck(obstacle);
        }

        // A protocol that always aborts is safe but useless. If all nodes are up, this transaction had to commit, because
        // no account was locked and none was empty.
        let should_commit = has_participants && self.group == self.run.node_ids();
        if should_commit && !self.is_confirmed() {
            return Outcome::Stuck(StuckReason::NeedlessAbort);
        }
        Outcome::Completed
    }

    /// Lets every node time out until all transactions are finished, or a correct protocol would have finished them.
    async fn finish_transactions(&mut self) {
        let max_rounds = TIMEOUTS_PER_TURN as u64 + self.run.sim.clients().len();
        for _ in 0..max_rounds {
            if self.unfinished_transaction().is_none() {
                break;
            }
            for node in self.group.iter() {
                self.time_out(node).await;
            }
        }
    }

    /// Why some transaction is not finished, or `None` if all are.
    fn unfinished_transaction(&self) -> Option<StuckReason> {
        let mut in_doubt = NodeSet::default();
        for id in self.group.iter() {
            let node = self.run.node(id);
            let has_open_transactions = node.field(fields::OPEN.name).is_some_and(|open| open.length() > 0);
            if has_open_transactions {
                return Some(StuckReason::NoDecision);
            }
            let awaits_outcome = node.activity() == Activity::Campaigning;
            if awaits_outcome {
                in_doubt.insert(id);
            }
        }
        if in_doubt.is_empty() { None } else { Some(StuckReason::InDoubt(in_doubt)) }
    }
}
