//! Raft's steps: which rules matter most, and which ones go without saying.
//!
//! [`election`], [`log`] and [`reads`] choose the wordings that name the votes, entries and nodes which decided a step.

use super::Narrator;
use crate::explain::step::{Impact, StepContext, StepDescription, Weight};
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::raft::rules::*;
use crate::protocol::raft::{PROFILE, Raft, fields};

mod election;
mod log;
mod reads;

#[rustfmt::skip]
pub(super) static NARRATOR: Narrator = Narrator {
    surprises: &[
        &STALE_VOTE, &ONE_VOTE, &UP_TO_DATE, &OUTSIDE_CANDIDATE, &LEASE_HOLDS, &LEADS_ITSELF, &HEARS_LEADER,
        &WOULD_REFUSE, &STEP_DOWN, &QUORUM_SILENT, &STALE_APPEND, &ENTRY_MISSING, &ENTRY_DIFFERS,
        &DELETE_CONFLICT, &BACK_UP, &COMMIT_OWN_TERM,
    ],
    weights: &[
        (Weight::Loss, &[&DELETE_CONFLICT, &COMMITTED_DELETED, &QUORUM_SILENT, &FORCE_MEMBERS]),
        (Weight::Success, &[
            &MAJORITY_OF_VOTES, &ENOUGH_WOULD_VOTE, &COMMIT_BY_MAJORITY, &READ_AT_ONCE, &READ_FROM_LOG,
            &READ_AFTER_ROUND, &READ_BY_LEASE,
        ]),
        (Weight::Surprise, &[
            &NOT_LEADER, &NO_LEADER, &ONE_AT_A_TIME, &NO_LIST, &HANDING_OVER, &WITNESS_HAS_NO_DATA,
        ]),
        (Weight::Change, &[&STEP_DOWN, &BACK_UP]),
        (Weight::Bookkeeping, &[&VOTE_DENIED, &VOTES_MISSING, &TOO_FEW_WOULD_VOTE, &MATCH, &SEND_THE_REST]),
        (Weight::Ignored, &[
            &TWO_RPCS, &STALE_REPLY, &STALE_REFUSAL, &NOT_CANDIDATE, &SAME_VOTE, &HEARTBEAT, &RIVAL_LEADER,
            &NOTHING_NEW, &ALREADY_THERE, &NOT_LEADING, &MATCH_KNOWN, &NO_NEW_MAJORITY, &ASKS_NO_MORE,
            &QUORUM_ANSWERS, &OLD_SNAPSHOT, &COVERED, &CALLED_LATE, &CALLED_IN_VAIN, &LEADER_SILENT, &REMOVED,
            &WITNESS_WAITS, &SEND_SNAPSHOT,
        ]),
    ],
    setters: &[
        (&fields::ROLE, &[
            &STEP_DOWN, &ELECTION_TIMEOUT, &CALLED, &MAJORITY_OF_VOTES, &CANDIDATE_YIELDS, &QUORUM_SILENT,
            &LEADER_REMOVED,
        ]),
        (&fields::TERM, &[&NEWER_TERM, &STEP_DOWN, &ELECTION_TIMEOUT, &CALLED]),
        (&fields::VOTE, &[&NEWER_TERM, &STEP_DOWN, &ELECTION_TIMEOUT, &CALLED, &GRANT_VOTE]),
        (&fields::VOTES, &[&ELECTION_TIMEOUT, &CALLED, &VOTES_MISSING, &MAJORITY_OF_VOTES]),
        (&fields::LOG, &[
            &LEADER_NOOP, &APPEND_REQUEST, &READ_AS_ENTRY, &DELETE_CONFLICT, &APPEND_ENTRIES, &TAKE_SNAPSHOT,
            &CHANGE_MEMBERS, &CHANGE_LEARNERS, &ENTER_JOINT, &LEAVE_JOINT,
        ]),
        (&fields::MEMBERS, &[&APPEND_ENTRIES, &TAKE_SNAPSHOT, &CHANGE_MEMBERS, &ENTER_JOINT, &LEAVE_JOINT]),
        (&fields::COMMIT, &[&COMMIT_BY_MAJORITY, &FOLLOW_COMMIT, &TAKE_SNAPSHOT, &SNAPSHOT_FITS]),
        (&fields::STORE, &[&COMMIT_BY_MAJORITY, &FOLLOW_COMMIT, &TAKE_SNAPSHOT, &SNAPSHOT_FITS]),
        (&fields::NEXT, &[&MAJORITY_OF_VOTES, &MATCH, &BACK_UP]),
        (&fields::MATCH, &[&MAJORITY_OF_VOTES, &MATCH]),
        (&fields::LEADER, &[&MAJORITY_OF_VOTES, &CANDIDATE_YIELDS]),
        (&fields::ANSWERED, &[&MAJORITY_OF_VOTES, &MATCH, &MATCH_KNOWN]),
    ],
    position: Some("last"),
    refine_wording: refine,
    add_context,
    revise_outdated: log::update,
    relate_statements: election::conclude,
};

/// Chooses the wordings that follow from the step alone, and lowers the actions that others outweigh.
fn refine(description: &mut StepDescription) {
    let step = description.step.clone();
    let Some((before, after)) = StepDescription::states::<Raft>(&step) else { return };

    election::refine(description, before);
    log::refine(description, before, after);
    reads::refine(description);

    // CheckQuorum notes who has replied, which does not make news of a reply that has none.
    let mut changed = PROFILE.fields.iter().filter(|field| (field.differs)(before, after));
    if description.follows(&MATCH_KNOWN) && changed.all(|field| **field == fields::ANSWERED) {
        description.impact = Impact::RedundantAck;
        description.mark_minor(&[&QUORUM_ANSWERS]);
    }

    // These rules only say that nothing changed, so they are left out if the node did anything else.
    for rule in [&NO_NEW_MAJORITY, &NOTHING_NEW, &ALREADY_THERE, &COVERED, &MATCH_KNOWN] {
        if description.main_actions().any(|action| !action.follows(rule)) {
            description.mark_minor(&[rule]);
        }
    }

    // A new term or commit index is mere bookkeeping if the step has also changed something else.
    for rule in [&NEWER_TERM, &FOLLOW_COMMIT] {
        if description.main_actions().any(|action| !action.follows(rule) && action.weight >= Weight::Change) {
            description.set_weight(&[rule], Weight::Bookkeeping);
        }
    }
}

fn add_context(description: &mut StepDescription, context: &StepContext<'_>) {
    election::add_context(description, context);
    log::add_context(description, context);
    reads::explain_unused_lease(description, context);
}
