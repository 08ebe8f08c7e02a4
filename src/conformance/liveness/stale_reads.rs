//! Finds stale reads. A read must include everything that was committed when it was requested (§8).

use super::checked_step::CheckedStep;
use super::finding::Finding;
use crate::conformance::Fields;
use crate::protocol::raft::{raft_record, rules};
use std::collections::BTreeMap;

/// Watches each read from its request to its answer.
#[derive(Debug, Default)]
pub(super) struct ReadMonitor {
    /// For the key of each unanswered read, the last index that was committed anywhere at its request.
    committed_at_request: BTreeMap<String, u64>,
}

impl ReadMonitor {
    /// Follows one step, and adds a finding for each stale read that it answers.
    pub fn observe(&mut self, step: &CheckedStep<'_>, findings: &mut Vec<Finding>) {
        let Some(reads) = &step.recorded.reads else { return };
        if let Some(read) = &reads.requested {
            let committed = raft_record(step.history).longest_applied.last_index();
            self.committed_at_request.insert(read.clone(), committed);
        }

        // If the trace omits a step, the node's real commit index may be higher than the one that is known here. The
        // read can then not be called stale.
        let is_commit_known =
            !step.recorded.is_unchecked && !Fields::unsure_in(step.after).contains(Fields::COMMIT);
        for read in &reads.answered {
            let Some(committed) = self.committed_at_request.remove(read) else { continue };
            if is_commit_known && committed > step.after.commit_index {
                findings.push(stale_read(read, committed, step));
            }
        }
    }
}

/// The finding about a read that this step answers although its node has not committed up to `committed`.
fn stale_read(read: &str, committed: u64, step: &CheckedStep<'_>) -> Finding {
    let server = step.after;
    let message_values = vec![
        ("node", server.id.into()),
        ("index", server.commit_index.into()),
        ("committed", committed.into()),
        ("request", String::from(read).into()),
    ];
    Finding {
        rule: &rules::READ_AFTER_ROUND,
        key: "judge.read",
        node: server.id,
        message_values,
        stuck_since_step: step.number,
        step: step.number,
        stall: None,
    }
}
