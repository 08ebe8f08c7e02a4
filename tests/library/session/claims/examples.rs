//! Short runs in which an answer could easily be false or leave out its cause.

use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::Placed;

/// A view after these commands, which are separated by semicolons.
fn show(cluster: &str, commands: &str, view: &str) -> String {
    let mut session =
        Session::new(Setup::new(protocol(cluster.split(' ').next().unwrap()).unwrap())).unwrap();
    for line in format!("cluster {cluster}; {commands}").split("; ") {
        session.read(line, &mut |_| {}).unwrap();
    }
    session.show(Some(&Placed { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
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
    assert_says(
        &show("paxos nodes=3", commands, "why chosen"),
        "It was first chosen in step 9.",
        "recent choice",
    );
}

#[test]
fn answers_about_an_entry_say_which_one_and_how_it_is_applied() {
    let text = show("raft nodes=3", &format!("{LEADS}; request n1 x=1; settle"), "why-not apply n2 1");
    assert_says(&text, "n2's is only 0", "below");
    assert!(text.starts_with("Under Raft's rules, a node applies"), "{text}");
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
    assert_says(&text, "n1 crashed in step 2 and lost its pending requests", "stepped down");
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
    assert_says(&text, "n1 was the leader of term 1 only briefly, at 0 ms.", "or 0 ms");
}

#[test]
fn a_participant_names_its_missing_prepare_and_its_doubt() {
    let (cluster, request) = ("two-phase-commit nodes=3", "request n1 n2-=10 n3+=10");
    let text = show(cluster, &format!("{request}; hold n1>n2"), "why-not outcome n2 1");
    assert_says(&text, "m1 from n1 to n2 has been delayed since step 2", "wiped");
    let text = show(cluster, &format!("{request}; deliver n1>n2; {request}; deliver n1>n2"), "why n2");
    assert_says(&text, "n2 voted Yes on transaction 1 and is in doubt", "transaction 2 and is in doubt");
    assert!(text.contains("n2 voted No on transaction 2"), "{text}");
}

#[test]
fn a_client_waits_until_its_proposer_knows_that_the_value_is_chosen() {
    let promised = "request n1 X; deliver n1>n2; deliver n1>n3; deliver n2>n1; deliver n3>n1";
    let commands = format!("{promised}; deliver n1>n2 propose; deliver n1>n3 propose");
    let text = show("paxos nodes=3", &commands, "why answer 1");
    assert_says(&text, "but n1 does not know that", "No value");
}
