//! Short runs in which an answer could easily be false or leave out its cause.

use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::LocatedText;

/// A view after these commands, which are separated by semicolons.
fn show(cluster: &str, commands: &str, view: &str) -> String {
    let mut session =
        Session::new(Setup::new(protocol(cluster.split(' ').next().unwrap()).unwrap())).unwrap();
    for line in format!("cluster {cluster}; {commands}").split("; ") {
        session.read(line, &mut |_| {}).unwrap();
    }
    session.show(Some(&LocatedText { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
}

#[track_caller]
fn assert_says(text: &str, present: &str, absent: &str) {
    assert!(text.contains(present) && !text.contains(absent), "{text}");
}

const LEADS: &str = "fire n1 election; settle";

#[test]
fn a_wiped_member_is_described_by_its_log() {
    let commands = format!("{LEADS}; request n1 x=1; settle; promote n3; settle; crash n2; wipe n2");
    let text = show("raft nodes=3 option=members=2", &commands, "members");
    assert_says(&text, "n2 does not have the last committed change in its log", "received");
}

#[test]
fn reads_that_disagree_about_concurrent_writes_are_not_stale() {
    let clients = |writes: [&str; 2], rest: &str| {
        let [one, other] = writes;
        let commands =
            format!("request n1 {one}; request n2 {other}; deliver n1>n1; deliver n2>n2; settle; {rest}");
        show("active nodes=2", &commands, "clients")
    };
    let text = clients(["x=1", "x=2"], "read n2 x; read n1 x");
    assert_says(&text, "got 2, but n2's client had read 1. No single order", "stale");
    let text = clients(["x=1", "x=2"], "read n1 x; request n1 x=3; read n2 x");
    assert_says(&text, "got 1, but n1's client had read 2. No single order", "stale");
    let text = clients(["x=5", "x+=1"], "read n2 x; read n1 x");
    assert_says(&text, "got 6, but n2's client had read 5. No single order", "stale");
    let text = clients(["x=1", "x=2"], "read n2 x; request n2 x=3; deliver n2>n2; read n1 x");
    assert_says(&text, "got 2, although x=3 had already been confirmed", "No single order");
    assert!(text.contains("2 (stale)"), "{text}");
}

#[test]
fn a_value_that_is_chosen_again_keeps_its_first_step() {
    let commands = "request n1 red; settle; crash n2; restart n2; request n2 blue; settle";
    assert_says(&show("paxos nodes=3", commands, "why chosen"), "red was chosen in step 9.", "recent choice");
}

#[test]
fn answers_about_an_entry_say_which_one_and_how_it_is_applied() {
    let text = show("raft nodes=3", &format!("{LEADS}; request n1 x=1; settle"), "why-not apply n2 1");
    assert!(!text.contains("slot"), "{text}");
    assert_says(&text, "n1 has not sent its new commitIndex to n2", "below");
    assert!(text.contains("Under Raft's rules, a node applies"), "{text}");
    let deposed = format!(
        "{LEADS}; cut n1 | n2,n3; request n1 x=1; settle; fire n2 election; settle; request n2 x=2; settle; heal; fire n2 heartbeat; settle"
    );
    assert_says(
        &show("raft nodes=3", &deposed, "why-not commit n1 1"),
        "n1's entry 1 is x=2",
        "entry 1 is x=1",
    );
    assert_says(
        &show("raft nodes=3", &deposed, "why-not append n3 n1"),
        "already has every entry",
        "dropped",
    );
}

#[test]
fn answers_name_the_pause_the_crash_and_the_wipe() {
    assert_says(
        &show("active nodes=2", "pause n2", "why-not restart n2"),
        "n2 is paused, not down",
        "running",
    );
    let text = show(
        "passive nodes=3 option=ack=all",
        "request n1 x=1; crash n1; restart n1; settle",
        "why-not acknowledge n1 1",
    );
    assert_says(&text, "n1 crashed in step 2, before it could reply", "stepped down");
    let accepted =
        "request n1 red; deliver n1>n1; deliver n1>n2; deliver n1>n1; deliver n2>n1; deliver n1>n2 propose";
    let text = show("paxos nodes=3", &format!("{accepted}; crash n2; wipe n2"), "why-not choose red");
    assert_says(&text, "n2's disk was wiped in step 8", "restored");
    let text =
        show("paxos nodes=3", &format!("crash n2; wipe n2; restart n2; {accepted}"), "why-not choose red");
    assert_says(&text, "Only n2 accepted red", "n2's disk was wiped in step");
}

#[test]
fn a_proposer_in_phase_one_has_no_proposal() {
    let text = show("paxos nodes=3", "request n3 blue", "why n3");
    assert_says(&text, "n3 has been collecting promises for ballot 1.n3 since step 1.", "proposal has been");
}

#[test]
fn a_run_in_which_no_time_passes_has_no_durations() {
    let text = show("raft nodes=3", &format!("{LEADS}; crash n1"), "leaders");
    assert_says(&text, "n1 led term 1 from step 4 until it crashed in step 10.", " ms");
}

#[test]
fn a_participant_names_its_missing_prepare_and_its_doubt() {
    let (cluster, request) = ("two-phase-commit nodes=3", "request n1 n2-=10 n3+=10");
    let text = show(cluster, &format!("{request}; hold n1>n2"), "why-not outcome n2 1");
    assert_says(&text, "The Prepare from n1 to n2 is being delayed", "wiped");
    let text = show(cluster, &format!("{request}; deliver n1>n2; {request}; deliver n1>n2"), "why n2");
    assert_says(
        &text,
        "n2 voted Yes on transaction 1 and has not been told",
        "transaction 2 and has not been told",
    );
    assert!(text.contains("n2 voted No on transaction 2"), "{text}");
}

#[test]
fn a_client_waits_until_its_proposer_knows_that_the_value_is_chosen() {
    let promised = "request n1 X; deliver n1>n2; deliver n1>n3; deliver n2>n1; deliver n3>n1";
    let commands = format!("{promised}; deliver n1>n2 propose; deliver n1>n3 propose");
    let text = show("paxos nodes=3", &commands, "why answer 1");
    assert_says(&text, "but n1 does not know that", "No value");
}

/// Asserts how an answer begins.
#[track_caller]
fn assert_opens(text: &str, opening: &str) {
    assert!(text.starts_with(opening), "{text}");
}

const TRANSFER: &str = "request n1 n2-=30 n3+=30";
const PREPARED: &str = "request n1 n2-=30 n3+=30; deliver n1>n2; deliver n1>n3";

#[test]
fn a_doomed_entry_is_not_a_matter_of_time() {
    let replaced = "fire n2 election; settle; request n2 y=1; settle; heal";
    let commands = format!("{LEADS}; isolate n1; request n1 x=1; settle; {replaced}");
    for view in ["why-not commit n1 1", "why answer 1"] {
        let text = show("raft nodes=3", &commands, view);
        assert_opens(&text, "n1's entry 1 can never be committed, because another entry, y=1");
        assert_says(&text, "n1 is a stale leader", "will commit");
    }

    let text = show("two-phase-commit nodes=3", &format!("{TRANSFER}; drop n1>n3"), "why answer 1");
    assert_says(&text, "n1 will abort transaction 1", "will commit");
}

#[test]
fn a_coordinator_that_crashes_has_decided_nothing() {
    let commands = format!("{PREPARED}; crash n1");
    let text = show("two-phase-commit nodes=3", &commands, "why-not outcome n2 1");
    assert_opens(&text, "n1 crashed in step 4, before it had decided transaction 1.\nOnce n1 is back");
    assert_says(&show("two-phase-commit nodes=3", &commands, "why n1"), "before it had decided", "aborted");
    assert_says(&show("two-phase-commit nodes=3", &commands, "outlook"), "once it is back", "treats");
}

#[test]
fn a_violation_in_the_trial_run_is_the_answer() {
    let split = "deliver n2>n1; deliver n3>n1; deliver n1>n2; drop n1>n3; crash n1; wipe n1";
    let commands = format!("{PREPARED}; {split}");
    let text = show("two-phase-commit nodes=3", &commands, "why-not outcome n3 1");
    assert!(text.lines().next().unwrap().contains("“Atomicity” went on to be violated"), "{text}");
    assert_says(
        &show("two-phase-commit nodes=3", &commands, "outlook"),
        "violates Atomicity",
        "any transaction",
    );
}

#[test]
fn a_wish_in_phase_one_was_never_proposed() {
    let commands = "request n1 red; request n2 blue; deliver n1>n1; deliver n2>n2; deliver n2>n3; settle";
    let text = show("paxos nodes=3", commands, "why-not choose red");
    assert_opens(&text, "Another value, blue, is already chosen.\nn1 wanted red, but did not propose it");
    assert_says(
        &show("paxos nodes=3", commands, "why proposer n1"),
        "without proposing",
        "proposal has been",
    );
}

#[test]
fn a_node_without_a_record_has_lost_it_or_takes_no_part() {
    let text = show("two-phase-commit nodes=4", TRANSFER, "why-not outcome n4 1");
    assert_opens(&text, "n4 is not part of transaction 1");
    let commands = format!("{TRANSFER}; deliver n1>n3; crash n3; restart n3");
    let text = show("two-phase-commit nodes=3 break=forget-yes", &commands, "why-not outcome n3 1");
    assert_opens(&text, "n3 lost its record of transaction 1 in step 3.");
    assert!(text.contains("bug forget-yes takes effect in step 3"), "{text}");
}

#[test]
fn a_blocked_participant_does_not_block_the_others() {
    let text = show("two-phase-commit nodes=3", &format!("{PREPARED}; cut n3 | n1,n2"), "dead-end");
    assert_says(&text, "n3 stays in doubt.\nn1 and n2 reach an outcome", "waiting");
}

#[test]
fn a_deposed_leader_is_not_said_to_answer_its_client() {
    let stale = "fire n1 election; settle; request n1 x=1; deliver n1>n2; cut n1 | n2,n3; settle; \
                 fire n2 election; settle; request n2 x=2; settle";
    let text = show("raft nodes=3", stale, "why-not commit n1 1");
    assert_says(&text, "is committed, too late to answer its client", "to commit");

    let clients = show("raft nodes=3", &format!("{stale}; heal; run 1s"), "clients");
    assert!(clients.contains("no reply"), "{clients}");
}

#[test]
fn a_follower_commits_no_further_than_a_message_checks() {
    let given = "given n1 1,3,3 leader commit=3 next_index=n2:4,n3:1 match_index=n2:3;n2 1,3,3;n3 1,2,2";
    let commands = format!("{given}; fire n1 heartbeat; deliver n1>n3");
    let text = show("raft nodes=3 option=batch=1", &commands, "why-not commit n3 2");
    assert_says(&text, "checks the log only up to index 1", "will be committed");
}

#[test]
fn the_value_that_was_chosen_last_is_named() {
    let overtaken =
        "request n1 b=2; request n1 c=3; deliver n1>n1 propose #2; deliver n1>n2 propose #2; settle";
    let text = show("multi-paxos nodes=3", &format!("request n1 a=1; settle; {overtaken}"), "why chosen");
    assert_says(&text, "most recently b=2 in step 21", "newest");
}

#[test]
fn a_step_has_its_number_on_the_current_branch() {
    let commands = format!("{LEADS}; back 9; fire n3 election; settle");
    assert_opens(&show("raft nodes=3", &commands, "why role n3"), "n3 has been the leader since step 4.\n4 ");
    assert_opens(&show("raft nodes=3", &commands, "why step 1"), "n3 timed out in step 1.");
    assert_opens(&show("raft nodes=3", &commands, "why step 2"), "2 n1");
}
