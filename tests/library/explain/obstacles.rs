//! Small runs in which the obvious explanation is the wrong one.

use crate::common::tier::Thin;
use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::session::{Session, describe};
use synod::sim::script::LocatedText;

const COMMITTED: &str = "fire n1 election; settle; request n1 x=1; settle";
/// Slot 2 is open and slot 3 is chosen.
const GAP: &str =
    "request n1 a=1; settle; request n1 b=2; drop n1>n1; drop n1>n2; drop n1>n3; request n1 c=3; settle";

/// Runs commands in a cluster, and returns the sentences of the events followed by a view.
fn printed(cluster: &str, commands: &str, view: &str) -> String {
    let (mut run, catalog) =
        (Session::new(Setup::new(protocol("raft").unwrap())).unwrap(), Language::En.catalog());
    run.read(&format!("cluster {cluster}"), &mut |_| {}).unwrap();
    let (profile, mut events) = (run.facts().profile, String::new());
    for line in commands.split("; ") {
        run.read(line, &mut |step| events.push_str(&describe::line(0, step, profile, catalog))).unwrap();
    }
    if view.is_empty() {
        events
    } else {
        run.show(Some(&LocatedText { text: view.into(), column: 1 }), catalog).unwrap()
    }
}

/// Asserts that the parts occur in this order, and that the last text does not occur.
fn assert_explains(text: &str, parts: &[&str], never: &str) {
    let mut rest = text;
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("{part}\n{text}")).1;
    }
    assert!(!text.contains(never), "{never}\n{text}");
}

#[test]
fn a_stale_log_matters_more_than_lost_requests() {
    let commands =
        "fire n1 election; settle; cut n3 | n1,n2; request n1 x=1; settle; fire n3 election; settle; heal";
    let answer = printed("raft", commands, "why-not lead n3");
    assert_explains(&answer, &["n1 and n2 have more up-to-date logs", "n3 has an empty log"], "was lost");
}

#[test]
fn a_lease_is_a_temporary_obstacle() {
    let answer = printed("raft option=lease=on", &format!("{COMMITTED}; crash n1"), "why-not lead n2");
    assert_explains(&answer, &["n3 would not vote", "lease", "have expired, n2 can win"], "even after");
}

#[test]
fn a_commit_outlives_the_memory_of_its_leader() {
    let commands = format!("{COMMITTED}; crash n1");
    let parts = [
        "Entry 1 was committed in step 11",
        "no longer the leader",
        "n2 went on to mark entry 1 committed after receiving a new request",
    ];
    assert_explains(&printed("raft", &commands, "why-not commit n2 1"), &parts, "only 0");
    assert_explains(
        &printed("raft", &commands, "why commit n1"),
        &["down since step 15", "lost in the crash"],
        "been 0",
    );
}

#[test]
fn a_link_is_cut_since_it_was_last_up() {
    let commands = "fire n1 election; settle; cut n1 | n2,n3; request n1 x=1; settle; cut n1 | n2 | n3";
    let answer = printed("raft", commands, "why-not commit n1 1");
    assert_explains(
        &answer,
        &["Since step 10, a cut", "with all nodes and links working again"],
        "Since step 14",
    );
}

#[test]
fn an_uncommitted_change_is_not_the_configuration_of_the_cluster() {
    let commands = format!("{COMMITTED}; cut n1 | n2,n3,n4,n5; remove n5; settle; crash n1");
    let parts = ["Members: n1, n2, n3, n4, n5.", "n1 has a change that is not committed", "n1, n2, n3, n4."];
    assert_explains(&printed("raft nodes=5", &commands, "members"), &parts, "Non-members");
}

#[test]
fn configurations_are_described_in_words() {
    let events = printed("raft option=joint=on", "fire n1 election; settle; remove n3; settle", "");
    let parts = [
        "n1 is asked to remove n3",
        "a change of the members to n1 and n2",
        "first mark an entry from its own term",
        "[no-op]",
    ];
    assert_explains(&events, &parts, "n1 n2");
}

#[test]
fn a_learner_is_no_part_of_a_majority() {
    let cluster = "raft nodes=2 option=members=1 option=check_quorum=on";
    let events = printed(cluster, "fire n1 election; members n1,n2:learner; run 70ms", "");
    assert_explains(&events, &["a majority has responded recently: n1."], "recently: n1 and n2");
}

#[test]
fn the_summary_counts_from_the_current_time() {
    let summary = printed("raft", &format!("{COMMITTED}; crash n1; run 140ms"), "cluster");
    assert_explains(
        &summary,
        &["no leader for 140 ms", "n2 in 16 ms"],
        "commit_index 0  last_applied 0  votes_granted –  next_index –  match_index –  leader –",
    );
}

#[test]
fn a_gap_is_named() {
    for view in ["why answer 3", "why-not apply n1 3"] {
        let parts =
            ["n1 cannot apply slot 3 before slot 2", "No value is chosen in slot 2", "continue with `run`"];
        assert_explains(&printed("multi-paxos", GAP, view), &parts, "does not help");
    }
    assert_explains(
        &printed("multi-paxos", GAP, "why-not decide n2 2"),
        &["slot 2", "was lost"],
        "slot 3 before",
    );
    assert_explains(&printed("multi-paxos", GAP, "outlook"), &["fills a gap with a no-op"], "adopt another");
}

#[test]
fn slots_are_described_one_by_one_and_a_no_op_is_named() {
    let commands = format!("{GAP}; crash n1; request n2 d=4; settle");
    for (view, part) in [
        ("", "that a no-op is chosen in slot 2"),
        ("why chosen", "a=1, a no-op, c=3 and d=4 are chosen"),
        ("why n2", "that slot 2 holds a no-op"),
        ("why n2", "has acted as the leader with ballot 2.n2"),
        ("why-not choose b=2", "b=2 was proposed for slot 2, where a no-op was chosen"),
        ("clients", "confirmed (slot 4)"),
        ("leaders", "n2 has acted as the leader with ballot 2.n2"),
    ]
    .thin(3)
    {
        assert_explains(&printed("multi-paxos", &commands, view), &[part], " –");
    }
    assert_explains(
        &printed("raft", &format!("{COMMITTED}; read n2 y local"), ""),
        &["y has no value"],
        " –",
    );
}

#[test]
fn a_committed_transaction_may_not_be_applied() {
    let votes = "deliver n1>n2; deliver n1>n3; deliver n2>n1; deliver n3>n1";
    let commands = format!("request n1 n2-=30 n3+=30; {votes}; drop n1>n3; crash n1; settle");
    assert_explains(
        &printed("two-phase-commit", &commands, "outlook"),
        &["It is not applied on n3"],
        "complete",
    );
    let aborted = printed("two-phase-commit", "request n1 n2-=300 n3+=300; settle", "outlook");
    assert_explains(&aborted, &["as aborted, and no participant holds a lock"], "complete");
}

#[test]
fn a_leadership_ends_when_the_leader_learns_of_its_successor() {
    let commands = "pause n1; fire n2 takeover; run 100ms; resume n1; settle";
    let parts = ["until it stepped down in step 10 (0 to 100 ms)", "n2 had begun view 2 in step 2, at 0 ms"];
    assert_explains(&printed("passive", commands, "leaders"), &parts, "crashes");
    let restarted = printed("passive", &format!("{commands}; crash n2; run 30ms; restart n2"), "why n2");
    assert_explains(
        &restarted,
        &["the primary since step 19", "in view 2 since step 2"],
        "primary since step 2",
    );
}

#[test]
fn a_majority_does_not_show_that_a_leader_commits() {
    let commands = "fire n1 election; settle; request n1 a; run 200ms";
    let text = printed("raft break=commit-never", commands, "leaders");
    assert_explains(&text, &["n1 has had entry 1 for 200 ms"], "unable to commit");
}

#[test]
fn a_wipe_is_named_where_it_explains_a_loss() {
    let wipe = "crash n2; wipe n2; restart n2";
    let answer = printed("raft", &format!("{COMMITTED}; {wipe}"), "why-not append n2 n1");
    assert_explains(&answer, &["n2's disk was wiped in step"], "already has");
    for protocol in ["paxos", "multi-paxos"] {
        let answer = printed(protocol, &format!("request n1 a; settle; {wipe}"), "why");
        assert_explains(&answer, &["remembers nothing"], "its promise");
    }
}

#[test]
fn a_pending_write_names_the_backup_that_has_not_confirmed_it() {
    let answer = printed("passive", "crash n3; request n1 x=1; settle", "why answer 1");
    assert_explains(
        &answer,
        &["lacks a confirmation from n3", "n3 has been down", "n1 went on to acknowledge write 1"],
        "from n2",
    );
}

#[test]
fn an_abandoned_request_shows_the_event_that_ended_it() {
    let answer = printed("passive", "request n1 x=1; step 1; crash n1; run 40ms", "why answer 1");
    assert_explains(
        &answer,
        &["before it could reply.\n3 n1 crashes", "1 A client sends n1"],
        "not answered",
    );
}

#[test]
fn a_learner_without_a_majority_names_every_node_that_is_down() {
    let chosen = "request n1 X; deliver n1>n1; deliver n1>n2; deliver n1>n1; deliver n2>n1; deliver n1>n1; deliver n1>n2";
    let answer = printed("paxos nodes=3", &format!("{chosen}; crash n1; crash n2"), "why-not decide n3");
    assert_explains(&answer, &["n3 has not been sent a Decide", "n1", "n2", "down"], "n3 has been down");
}

#[test]
fn a_replica_that_never_got_its_own_copy_has_abandoned_nothing() {
    let answer = printed("active", "request n1 x=1; request n2 x=2; drop n2>n2; settle", "why answer 2");
    assert_explains(&answer, &["its own copy", "dropped"], "stopped tracking");
}

#[test]
fn a_violation_names_every_lost_disk() {
    let wiped =
        "crash n1; crash n2; crash n3; wipe n3; wipe n2; restart n2; restart n3; fire n3 election; settle";
    let answer = printed("raft", &format!("{COMMITTED}; {wiped}"), "why durability");
    assert_explains(&answer, &["n2's disk was wiped", "n3's disk was wiped"], "n1's disk");
}

#[test]
fn a_cluster_that_is_down_has_no_count_of_connected_nodes() {
    let answer = printed("raft", &format!("{COMMITTED}; crash n1; crash n2; crash n3"), "dead-end");
    assert_explains(&answer, &["none of them is running"], "at most 0");
}
