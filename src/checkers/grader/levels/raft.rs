//! The eleven levels for a Raft server, from votes to late messages.
//!
//! One [`Level`] serves as an example: `conflict` has the steps that deliver an `append` message and in which the
//! node `follows` one of the [`CONFLICT_RULES`].

use super::{Level, TestSuite};
use crate::conformance::spec::Breach;
use crate::conformance::spec::requirements::{COMMIT, MAJORITY};
use crate::model::{Datum, Event, NodeFacts, NodeId, Reason, Rule, Timer};
use crate::protocol::raft::{ELECTION, HEARTBEAT, Raft, Role, rules};
use crate::sim::{Simulation, Step};
use crate::teaching::practice::ObservedStep;

/// The rules for entries at an index that the follower already has.
const CONFLICT_RULES: &[&Rule] = &[&rules::DELETE_CONFLICT, &rules::ALREADY_THERE];
/// The rules by which a leader decides whether to commit.
const COMMIT_RULES: &[&Rule] = &[&rules::COMMIT_BY_MAJORITY, &rules::COMMIT_OWN_TERM];
/// The rules for messages that arrive late or twice.
const LATE_RULES: &[&Rule] = &[
    &rules::STALE_VOTE,
    &rules::STALE_APPEND,
    &rules::STALE_REPLY,
    &rules::NOT_CANDIDATE,
    &rules::SAME_VOTE,
    &rules::NOT_LEADING,
    &rules::MATCH_KNOWN,
    &rules::VOTE_AGAIN,
    &rules::ALREADY_THERE,
];

pub(super) static SUITE: TestSuite = TestSuite {
    protocol: "raft",
    levels: &[
        // The follower.
        Level { name: "votes", covers_step: |case| case.event_kind == "vote" && !logs_matter(case) },
        Level { name: "newer-log", covers_step: |case| case.event_kind == "vote" && logs_matter(case) },
        Level {
            name: "entries",
            covers_step: |case| {
                case.event_kind == "append" && !tests_follower_commit(case) && !case.follows(CONFLICT_RULES)
            },
        },
        Level {
            name: "conflict",
            covers_step: |case| {
                case.event_kind == "append" && !tests_follower_commit(case) && case.follows(CONFLICT_RULES)
            },
        },
        Level {
            name: "follow",
            covers_step: |case| case.event_kind == "append" && tests_follower_commit(case),
        },
        // The candidate.
        Level {
            name: "election",
            covers_step: |case| case.event_kind == "election" || case.event_kind == "vote-reply",
        },
        // The leader.
        Level { name: "heartbeat", covers_step: |case| case.event_kind == "heartbeat" },
        Level { name: "requests", covers_step: |case| case.event_kind == "request" },
        Level {
            name: "answers",
            covers_step: |case| case.event_kind == "append-reply" && !case.follows(COMMIT_RULES),
        },
        Level {
            name: "commit",
            covers_step: |case| case.event_kind == "append-reply" && case.follows(COMMIT_RULES),
        },
        // Every role.
        Level { name: "late", covers_step: |case| case.follows(LATE_RULES) },
    ],
    // Situations that random runs may miss.
    scripted_runs: &[
        include_str!("../../../../assets/grader/raft-tail.synod"),
        include_str!("../../../../assets/grader/raft-again.synod"),
        include_str!("../../../../assets/grader/raft-votes.synod"),
        include_str!("../../../../assets/grader/raft-logs.synod"),
        include_str!("../../../../assets/grader/raft-leader.synod"),
        include_str!("../../../../assets/grader/raft-commit.synod"),
        include_str!("../../../../assets/grader/raft-even.synod"),
        include_str!("../../../../assets/grader/raft-higher.synod"),
        include_str!("../../../../assets/grader/raft-overlap.synod"),
        include_str!("../../../../assets/grader/raft-last-differs.synod"),
        include_str!("../../../../assets/grader/raft-late-vote.synod"),
    ],
    postponed_work_check: catches_up_by_next_timeout,
};

/// The specification lets a node lead or commit late, but it must do so by its next timeout. `step` is the
/// server's step, `sim` the cluster after it, and `expected` synod's step. Returns why the server is wrong, if it is.
fn catches_up_by_next_timeout(sim: &mut dyn Simulation, step: &Step, expected: &Step) -> Option<Reason> {
    let (before, after) = step.before_and_after.as_ref()?;
    let (_, expected) = expected.before_and_after.as_ref()?;
    let [before, after, expected] = [before, after, expected].map(NodeFacts::state_as::<Raft>);

    let postponed_leading = after.role == Role::Candidate && expected.role == Role::Leader;
    if postponed_leading && after_timeout(sim, after.id, &ELECTION)?.role != Role::Leader {
        let breach = Breach::new(&MAJORITY, "try.step.never-leads").with("votes", after.votes_granted);
        return Some(breach.marked_as_undone_work().into_reason(after.id, None));
    }

    // Committing only some of the entries counts as progress.
    let least_commit_index = expected.commit_index.min(before.commit_index + 1);
    let postponed_commit = after.role == Role::Leader && after.commit_index < least_commit_index;
    if postponed_commit && after_timeout(sim, after.id, &HEARTBEAT)?.commit_index == after.commit_index {
        let breach = Breach::new(&COMMIT, "try.step.never-commits")
            .comparing(after.commit_index, expected.commit_index);
        return Some(breach.marked_as_undone_work().into_reason(after.id, None));
    }
    None
}

/// Fires a node's timer, and returns the node afterward.
fn after_timeout(sim: &mut dyn Simulation, node: NodeId, timer: &'static Timer) -> Option<Raft> {
    sim.apply(&Event::Timeout(node, timer, None), sim.time()).ok()?;
    Some(sim.node(node).state_as::<Raft>().clone())
}

/// Whether the event tests a follower's commitIndex.
fn tests_follower_commit(case: &ObservedStep<'_>) -> bool {
    case.follows(&[&rules::FOLLOW_COMMIT]) || case.practices("commit")
}

/// Whether the candidate's log is shorter or older, so that a wrong comparison can be noticed.
fn logs_matter(case: &ObservedStep<'_>) -> bool {
    let step = case.step;
    let voter_log = step.before_and_after.as_ref().and_then(|(before, _)| before.log()).unwrap_or_default();

    let is_shorter = message_number(step, "last_log_index") < voter_log.last_index();
    let is_older = message_number(step, "last_log_term") < voter_log.last_term();
    is_shorter || is_older
}

/// A numeric field of the message that a step handled, or 0 if there is none.
fn message_number(step: &Step, field: &str) -> u64 {
    match step.message.as_deref().and_then(|message| message.field(field)) {
        Some(Datum::Number(number)) => number,
        _ => 0,
    }
}
