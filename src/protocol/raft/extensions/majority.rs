//! Counting majorities.
//!
//! While a cluster changes its members by joint consensus (§6), it has an old and a new set of voters, and every
//! decision needs a majority of each. Outside such a *joint configuration* there is one set, and each function here
//! is the plain majority of Figure 2.

use super::membership::Members;
use crate::model::{NodeId, NodeSet, PerNode, Rule};
use crate::protocol::World;
use crate::protocol::raft::commit::nth_highest;
use crate::protocol::raft::fields::LOG;
use crate::protocol::raft::{Out, Raft, rules};

/// The rules whose usual text speaks of a single majority, and their texts in a joint configuration.
static JOINT_TEXTS: [(&Rule, &str); 8] = [
    (&rules::VOTE_DENIED, "rule.raft.vote-denied-joint"),
    (&rules::VOTES_MISSING, "rule.raft.votes-missing-joint"),
    (&rules::MAJORITY_OF_VOTES, "rule.raft.majority-of-votes-joint"),
    (&rules::NO_NEW_MAJORITY, "rule.raft.no-new-majority-joint"),
    (&rules::COMMIT_BY_MAJORITY, "rule.raft.commit-by-majority-joint"),
    (&rules::TOO_FEW_WOULD_VOTE, "rule.raft.too-few-would-vote-joint"),
    (&rules::ENOUGH_WOULD_VOTE, "rule.raft.enough-would-vote-joint"),
    (&rules::QUORUM_SILENT, "rule.raft.quorum-silent-joint"),
];

impl Members {
    /// The sets of voters of which a majority must agree: one, or the old and the new one.
    pub(crate) fn voter_sets(&self) -> impl Iterator<Item = NodeSet> + use<> {
        let old_or_only = self.joint.map_or(self.voters, |joint| joint.old);
        let new = self.joint.map(|joint| joint.new);
        std::iter::once(old_or_only).chain(new)
    }

    /// Whether these servers include a majority of each set of voters.
    pub(crate) fn is_quorum(&self, servers: NodeSet) -> bool {
        self.voter_sets().all(|voters| servers.is_majority_of(voters))
    }
}

impl Raft {
    /// Whether the agreement of these servers is enough for this one to act.
    pub(crate) fn has_majority(&self, agreed: NodeSet, world: &World) -> bool {
        let mut sets = self.extensions.members.voter_sets();
        sets.all(|voters| agreed.intersection(voters).len() >= Raft::majority_of(voters, world))
    }

    /// The highest number that a majority has reached, given the number of each server, such as its matchIndex.
    pub(crate) fn reached_by_majority(&self, number_of: impl Fn(NodeId) -> u64, world: &World) -> u64 {
        // With the numbers of a set in descending order, a majority has reached the one at the size of a majority.
        let voter_sets = self.extensions.members.voter_sets();
        let reached_in_each_set = voter_sets.map(|voters| {
            let majority = Raft::majority_of(voters, world);
            nth_highest(voters.iter().map(&number_of), majority)
        });
        reached_in_each_set.min().unwrap_or(0)
    }

    /// The highest index that a majority is known to have, and the voters that have it. `known` is usually matchIndex.
    pub(crate) fn highest_on_majority(&self, known: &PerNode, world: &World) -> (u64, NodeSet) {
        let index = self.reached_by_majority(|voter| self.known_last_index(voter, known), world);
        let voters = self.extensions.members.voters.iter();
        let holders = voters.filter(|voter| self.known_last_index(*voter, known) >= index);
        (index, holders.collect())
    }

    /// The size of a majority of these voters, unless an injected bug lowers it.
    fn majority_of(voters: NodeSet, world: &World) -> usize {
        Raft::buggy_quorum(voters, world).unwrap_or(voters.majority_size())
    }

    /// In a joint configuration, makes the last reason count the servers that have agreed in both sets of voters.
    pub(crate) fn explain_joint(&self, agreed: NodeSet, out: &mut Out) {
        let Members { joint: Some(joint), entry_index: index, .. } = self.extensions.members else { return };
        let reason = out.last_reason();
        let Some((_, text)) = JOINT_TEXTS.iter().find(|(rule, _)| rule.name == reason.rule.name) else {
            return;
        };

        reason.arguments.extend(joint.name_arguments());
        reason.arguments.extend(joint.count_arguments(agreed));
        reason.with_text(text).reading_new(LOG.index(index));
    }
}
