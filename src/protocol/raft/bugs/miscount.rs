//! Injected bugs in how a leader finds the highest entry that a majority has (§5.3, §5.4.2).
//!
//! Each bug changes one part of the rule, so they can be combined:
//!
//! | Bug | Mistake |
//! |---|---|
//! | `count-learners` | Learners are counted like voters. |
//! | `majority-of-live` | A majority of the servers that are up is enough. |
//! | `length-confirm-1`, `length-confirm-3` | Reported log lengths are used instead of matchIndex. |
//! | `commit-old-term` | The entry may be from an earlier term. |

use super::log_lengths::LengthReports;
use crate::model::NodeSet;
use crate::protocol::World;
use crate::protocol::raft::{Out, Raft, rules};

impl Raft {
    /// Whether one of these bugs changes the rule by which this leader commits.
    pub(super) fn miscounts_replicas(&self, world: &World) -> bool {
        let members = &self.extensions.members;
        let has_wrong_majority = if members.joint.is_some() {
            world.has_bug(&rules::MAJORITY_OF_LIVE)
        } else {
            self.counted_servers(world) != members.voters || self.quorum(world) != members.quorum()
        };

        has_wrong_majority
            || LengthReports::enabled(world).is_some()
            || world.has_bug(&rules::COMMIT_OLD_TERM)
    }

    /// Commits by the changed rule, and names the bug that made a difference.
    pub(super) fn commit_by_miscount(&mut self, out: &mut Out) {
        let (index, holders) = self.count_replicas(&out.world);
        let (may_commit, rule) = self.may_commit(index);

        // However the replicas were counted, only `commit-old-term` commits an entry of an earlier term.
        let is_of_earlier_term = index > self.commit_index && !may_commit;
        if is_of_earlier_term {
            self.explain_commit(rule, index, holders, out);
            if out.has_bug(&rules::COMMIT_OLD_TERM) {
                self.buggy_commit_and_apply(index, out);
            }
            return;
        }

        if let Some(reports) = LengthReports::enabled(&out.world) {
            self.explain_commit(&rules::COMMIT_BY_MAJORITY, index, holders, out);
            let text = if may_commit { "explanation" } else { "waits" };
            self.blame_log_lengths(reports, text, out);
        } else {
            self.explain_commit(rule, index, holders, out);
            if may_commit {
                self.blame_missing_majority(holders, out);
            }
        }

        if may_commit {
            self.buggy_commit_and_apply(index, out);
        }
    }

    /// The highest index that this leader believes a majority to have, and the servers that it has counted for it.
    fn count_replicas(&self, world: &World) -> (u64, NodeSet) {
        let counts_lengths = LengthReports::enabled(world).is_some();
        let last_indexes = if counts_lengths { &self.bugs.log_lengths } else { &self.match_index };

        // `count-learners` has no effect in a joint configuration.
        if self.extensions.members.joint.is_some() {
            return self.highest_on_majority(last_indexes, world);
        }
        self.highest_replicated(self.counted_servers(world), last_indexes, self.quorum(world))
    }

    /// The servers whose copies of an entry count: the voters and, with `count-learners`, the learners.
    fn counted_servers(&self, world: &World) -> NodeSet {
        let members = &self.extensions.members;
        if world.has_bug(&rules::COUNT_LEARNERS) {
            members.voters.iter().chain(members.learners.iter()).collect()
        } else {
            members.voters
        }
    }

    /// Adds to the last reason that the leader has counted log lengths. `text` names the catalog entry of the bug.
    fn blame_log_lengths(&self, reports: LengthReports, text: &'static str, out: &mut Out) {
        let reason =
            out.last_reason().with("lengths", self.bugs.log_lengths).with("least", reports.min_length);
        reason.violated_by_with_text(reports.bug, text);
    }

    /// If the holders of a committed entry are no real majority, adds the bug behind that to the last reason.
    fn blame_missing_majority(&self, holders: NodeSet, out: &mut Out) {
        let members = &self.extensions.members;
        let voting_holders = holders.intersection(members.voters).len();
        let includes_learners = voting_holders < holders.len();

        if includes_learners && voting_holders < members.quorum() {
            out.last_reason()
                .with("learners", holders.intersection(members.learners))
                .violated_by(&rules::COUNT_LEARNERS);
        } else if !members.is_quorum(holders) {
            let quorum = self.quorum(&out.world);
            out.last_reason()
                .with("quorum", quorum)
                .violated_by_with_text(&rules::MAJORITY_OF_LIVE, "commits");
        }
    }
}
