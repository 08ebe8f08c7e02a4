//! Moments at which the usual sentence of a rule would mislead.

use crate::screen::harness::{app, lab, press, screen, session};
use synod::i18n::Language;

/// The leader n1 is cut off with x=2 in slot 2, and n2 has just learned that x=3 is chosen there.
pub const OVERTAKEN: &str =
    "request n1 x=1; settle; isolate n1; request n1 x=2; step 4; request n2 x=3; step 10";

/// The explanation after a script and some keys.
fn explanation(protocol: &str, script: &str, keys: &str) -> String {
    let lines: Vec<&str> = script.split("; ").collect();
    let mut app = app(session(protocol, &[], &lines), Language::En);
    press(&mut app, keys);
    let texts = lab(&app).explanation_texts();
    texts.iter().map(|text| Language::En.catalog().format(text)).collect::<Vec<_>>().join(" / ")
}

#[test]
fn a_command_that_lost_its_slot_is_not_said_to_be_resent() {
    let text =
        explanation("multi-paxos", &format!("{OVERTAKEN}; heal; deliver n2>n1 decide; fire n1 retry"), "");
    assert!(text.starts_with("n1 proposes x=2 in slot 3") && text.contains("has taken the slot"), "{text}");
    assert!(!text.contains("resends"), "{text}");
}

#[test]
fn a_leader_that_steps_down_no_longer_counts_acceptances() {
    let text = explanation("multi-paxos", &format!("{OVERTAKEN}; step 2; heal; step 4"), "→");
    assert!(text.starts_with("n1 steps down") && !text.contains("needs 1 more"), "{text}");
}

#[test]
fn a_different_order_is_explained_by_the_other_command() {
    let script = "request n1 x=1; request n2 x=2; deliver n2>n1; deliver n1>n2";
    let text = explanation("active", script, "");
    assert!(text.contains("but n1 applied x=2 as command 1. / This violates"), "{text}");
}

#[test]
fn a_reply_is_not_attached_to_the_earlier_slot_that_held_it_up() {
    let mut app = app(session("multi-paxos", &[], &[]), Language::En);
    press(&mut app, "→→→→→→c\r kk2c\r→→→→→1r1c\r→→→→→→→→w3");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("n1 learns that x=3 is chosen in slot 2."), "{seen}");
}

#[test]
fn a_bug_that_skips_the_disk_changes_the_line_that_persists() {
    let mut app =
        app(session("paxos", &["forget-promise"], &["request n1 X", "deliver n1>n2"]), Language::En);
    press(&mut app, "a");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("promised ← ballot, in memory only"), "{seen}");
}

#[test]
fn a_check_that_a_bug_removes_is_not_said_to_pass() {
    let committed = "fire n1 election; settle; request n1 x=1; settle; fire n1 heartbeat; settle";
    let script: Vec<&str> = committed.split("; ").chain(["request n1 x=2", "deliver n1>n2"]).collect();
    let mut app = app(session("raft", &["append-at-end"], &script), Language::En);
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("append-at-end makes no difference") && !seen.contains("check passes"), "{seen}");

    press(&mut app, "w1");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("append-at-end replaced the usual check"), "{seen}");
}

#[test]
fn a_split_vote_names_every_candidate() {
    let text = explanation("raft", "fire n1 election; fire n2 election; fire n3 election", "→→");
    assert!(text.starts_with("n1, n2 and n3 cannot win term 1"), "{text}");
}

#[test]
fn a_transaction_with_two_outcomes_is_not_done() {
    let voted =
        ["request n1 n2-=30 n3+=30", "deliver n1>n2", "deliver n1>n3", "deliver n2>n1", "deliver n3>n1"];
    let cases = [
        ("tell-before-write", ["deliver n1>n2", "crash n1", "restart n1"], "n2 committed it"),
        ("forget-yes", ["crash n2", "restart n2", "settle"], "n2 cannot commit it"),
    ];
    for (bug, ending, expected) in cases {
        let mut app = app(session("two-phase-commit", &[bug], &[&voted[..], &ending].concat()), Language::En);
        let seen = screen(&mut app, (250, 45));
        assert!(seen.contains(expected), "{seen}");
    }
}
