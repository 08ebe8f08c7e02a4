//! The rules for a step whose input is unknown. They hold between any two consecutive states of a running node.
//!
//! The [specification](crate::conformance::spec) explains how to read a rule about two states.

use super::requirements::{CONFLICT, ELECTION, MAJORITY, NEWER_TERM, ONE_VOTE, OWN_TERM};
use super::{Breach, Deviation, Step, Verdict, commit, replication, require};
use crate::conformance::Fields;
use crate::protocol::raft::Role;

/// The term never falls.
pub(super) fn term(step: &Step<'_>) -> Verdict {
    let actual = step.after.term;
    let old = step.before.term();
    require(actual >= old, || Breach::new(&NEWER_TERM, "term").comparing(actual, old).about(Fields::TERM))
}

/// A vote stays the same during a term, and a candidate or leader has voted for no other node.
pub(super) fn vote(step: &Step<'_>) -> Verdict {
    let Step { before, after, .. } = *step;
    let old_vote = if step.is_new_term() { None } else { before.disk.voted_for };
    let (requirement, expected) = if let Some(old_vote) = old_vote {
        (&ONE_VOTE, old_vote)
    } else if after.vote.is_some() && after.role != Role::Follower {
        (&ELECTION, before.id)
    } else {
        return Ok(());
    };

    require(after.vote == Some(expected), || {
        let breach = Breach::new(requirement, "vote").comparing(after.vote, expected);
        breach.with("term", after.term).about(Fields::VOTE)
    })
}

/// A candidate needs a majority to become leader.
pub(super) fn role(step: &Step<'_>) -> Verdict {
    let Step { before, after, observed, .. } = *step;
    let becomes_leader = step.was(Role::Candidate) && after.role == Role::Leader;
    if !becomes_leader || !observed.knows_all_votes {
        return Ok(());
    }

    let votes = after.votes.unwrap_or_else(|| step.votes());
    require(step.is_majority(votes), || {
        Breach::new(&MAJORITY, "role").comparing(after.role.name(), before.role.name()).about(Fields::ROLE)
    })
}

/// A leader only appends, and no node deletes a committed entry.
pub(super) fn log(step: &Step<'_>) -> Verdict {
    let old = &step.before.disk.log;
    if step.stays_leader() {
        return replication::leader_log(step);
    }

    let committed = step.before.commit_index.min(old.last_index());
    let common_prefix_len = old.common_prefix_len(&step.after.log);
    require(common_prefix_len >= committed, || step.log_breach(&CONFLICT, old))
}

/// commitIndex never falls, and a leader raises it by its own rule.
pub(super) fn commit_index(step: &Step<'_>) -> Verdict {
    commit::never_falls(step)?;
    let actual = step.after.commit;
    let old = step.before.commit_index;
    if actual == old || !step.stays_leader() || !step.knows(Fields::LOG) {
        return Ok(());
    }
    if step.observed.knows_acknowledgments {
        return commit::leader_commit(step);
    }

    // Without the acknowledgments, only the term of the entry can be checked (§5.4.2).
    let is_from_earlier_term = step.after.log.term_at(actual).is_some_and(|term| term < step.after.term);
    require(!is_from_earlier_term || step.permits(Deviation::CommitsOnAll), || {
        Breach::new(&OWN_TERM, "counts-old-term").comparing(actual, old)
    })
}
