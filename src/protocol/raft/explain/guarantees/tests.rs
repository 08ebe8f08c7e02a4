//! Tests that each guarantee of Raft can break. Part of the library, as it changes private state.

use super::super::planting::parse_log;
use super::{Raft, Role};
use crate::protocol::test_support::{assert_only_last_step_violates, reboot, violated_guarantees};

/// Pairs of a guarantee and a script whose last step violates it. [`edit`] defines the words of a script.
const BROKEN: &[(&str, &str)] = &[
    ("election_safety", "n1 leads=1; n2 leads=2; n1 follows=1; n3 leads=1"),
    ("leader_append_only", "n1 leads=1 log=1:a; n1 log=1:a,1:b; n1 log=1:a,1:c"),
    // Only a leader that stays leader of the same term must keep its entries.
    (
        "leader_append_only",
        "n1 follows=1 log=1:a,1:b; n1 leads=1 log=1:a; n1 follows=1 log=; n1 leads=1 log=1:a; n1 leads=2 log=; \
         n1 log=2:b; n1 log=",
    ),
    ("log_matching", "n1 log=1:a,2:b; n2 log=1:a,3:c; n3 log=1:a,2:z"),
    ("log_matching", "n1 log=1:a,2:b; n2 log=1:x,2:b"),
    ("leader_completeness", "n1 leads=1 log=1:a; n1 commit=1; n2 leads=2 log=1:a,2:b; n3 leads=3 log="),
    ("leader_completeness", "n2 leads=2; n1 leads=1 log=1:a; n1 commit=1"),
    // The lowest term in which it was committed counts, in any order.
    (
        "leader_completeness",
        "n1 follows=3 log=1:a; n1 commit=1; n2 follows=1 log=1:a; n2 commit=1; n3 leads=2 log=",
    ),
    ("state_machine_safety", "n1 log=1:a,1:b; n1 commit=2; n2 log=1:a,2:c; n2 commit=1; n2 commit=2"),
    ("durability", "n1 leads=1 log=1:a,1:b; n1 commit=1; n2 leads=2 log=1:a,2:c; n3 leads=3 log=2:c"),
    ("durability", "n2 leads=2 log=; n1 leads=1 log=1:a; n1 commit=1"),
    // A leader that empties its log breaks it when it leads again.
    ("durability", "n1 leads=1 log=1:a; n1 commit=1; n1 log=; n1 leads=2 log="),
    // Also a leader of the same term: when all disks are lost, terms begin again.
    ("durability", "n1 leads=1 log=1:a; n1 commit=1; n2 leads=1 log=1:b"),
    ("one_vote_per_term", "n2 follows=1 vote=n1; n2 vote=; n2 vote=n1; n2 follows=2 vote=n3; n2 vote=n2"),
    ("terms_never_fall", "n1 follows=3; n1 follows=2"),
    // After a crash the commit index begins again.
    ("commits_never_fall", "n1 log=1:a,1:b; n1 commit=2; n1 down; n1 up; n1 commit=2; n1 commit=1"),
];

/// Applies one edit of a script to a server. Any other word, such as `down` or `up`, restarts it.
fn edit(raft: &mut Raft, word: &str, value: &str) {
    match word {
        "leads" | "follows" => {
            raft.role = if word == "leads" { Role::Leader } else { Role::Follower };
            raft.disk.current_term = value.parse().unwrap();
        }
        "vote" => raft.disk.voted_for = value.parse().ok(),
        "log" => raft.disk.log = parse_log(value).unwrap(),
        "commit" => {
            let index = value.parse().unwrap();
            if index > raft.commit_index {
                raft.disk.log.slice(raft.commit_index, index).append_to(&mut raft.applied);
            }
            raft.commit_index = index;
        }
        _ => *raft = reboot(raft.id, &raft.disk),
    }
}

#[test]
fn each_guarantee_is_broken_by_the_last_step_and_by_none_before() {
    assert_only_last_step_violates(BROKEN, edit);
}

#[test]
fn an_unconfirmed_entry_may_be_lost() {
    let steps = "n1 leads=2 log=1:a; n1 commit=1; n2 leads=3 log=";
    assert_eq!(violated_guarantees(steps, edit), ["leader_completeness"]);
}
