//! What a report says: the harm, the step in which the change acts, and the final state.

use super::changes::{Change, Harm, named};
use super::report;
use super::servers::{SERVER, has_python, with_server};
use crate::commands::Place;
use crate::common::program::assert_in_order;
use crate::common::tier::by_tier;

/// The text of the report on a changed server.
fn text(name: &str, steps: &str) -> String {
    let change = named(name);
    with_server(change).synod(&[&["what-if", change.protocol, "--steps", steps][..], &SERVER].concat()).out
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_wrong_balance_is_shown_with_the_step_that_causes_it() {
    if !has_python() {
        return;
    }
    let out = text("abort-applies", "1000");
    assert_in_order(
        &out,
        &["Safety    violated: n", "'s balance is ", "leave it with 100. (Correct balances)"],
    );
    assert_in_order(
        &out,
        &["format=5", "CHANGE: ", "changes its balance from 100", "the unchanged node would not"],
    );
    assert_in_order(&out, &["End ", "n1 coordinator", "balance ", "transactions: 1:abort"]);

    // The usual blocking follows the verdict on the change, without a run.
    assert_in_order(
        &out,
        &["Safety", "Progress  never stuck because of your change", "in the unchanged protocol"],
    );
    assert_eq!(out.matches("The run starts with").count(), 1, "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_crash_says_what_was_lost() {
    if has_python() {
        let out = text("balance-in-memory", "3000");
        assert_in_order(
            &out,
            &["CHANGE: n", " crashes and falls back from a balance of ", "would have that on disk"],
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_stuck_run_includes_the_step_in_which_the_change_acts() {
    if has_python() {
        let out = text("commit-on-all", "1000");
        assert!(out.starts_with("Progress  stuck"), "{out}");
        assert_in_order(
            &out,
            &["CHANGE: ", "the unchanged node would also commit up to index", "commitIndex 0"],
        );
        assert_eq!(out.matches("CHANGE").count(), 1, "{out}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_change_that_acts_late_in_a_recovery_is_still_shown() {
    if has_python() {
        let out = text("commit-loop-stops", "20000");
        assert_in_order(&out, &["CHANGE: ", "would also commit", "End "]);
        assert!(out.matches("dropped").count() <= 2, "{out}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_server_is_described_by_what_it_did() {
    if has_python() {
        let out = text("vote-of-earlier-term", "500000");
        assert_in_order(&out, &["CHANGE: n", "; the unchanged node would"]);
        assert!(!out.contains("expected") && !out.contains('{'), "{out}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn only_the_harm_is_called_violated() {
    let out = Place::new().synod(&["what-if", "paxos", "--break", "quorum-half", "--steps", "20000"]).out;
    assert_in_order(
        &out,
        &["Two different values are decided: X and Y. (Agreement)", "(note: ", "VIOLATED: Agreement."],
    );
    assert_eq!(out.matches("VIOLATED").count(), 1, "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_decision_without_a_majority_is_only_a_note() {
    if has_python() {
        let arguments = ["paxos", "--nodes", "4", "--steps", by_tier("1500", "100000")];
        let report = report(&with_server(named("half-decides")), &arguments, &SERVER);
        assert_eq!(report["safety"], "none-found");
        assert!(report["notes"].as_array().unwrap().contains(&"decided_is_chosen".into()), "{report}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn clients_retry_only_if_serials_is_set() {
    let with = |options: &[&str]| {
        report(&Place::new(), &[&["--steps", by_tier("2000", "50000")], options].concat(), &[])
    };
    let tries_retries =
        |report: &serde_json::Value| !report["not_tried"].as_array().unwrap().contains(&"retries".into());

    let off = with(&["--option", "serials=off"]);
    assert_eq!(off["guarantee"], "at_most_once");
    let script = off["script"].as_str().unwrap();
    assert_eq!(script.matches("x+=1").count(), 1, "{script}");
    assert!(off["violation"]["text"].as_str().unwrap().contains("x+=1 a total of 2 times"), "{off}");

    let on = with(&["--option", "serials=on"]);
    assert!(on["script"].is_null() && tries_retries(&on), "{on}");
    assert!(!tries_retries(&with(&[])));
}

#[test]
fn an_impossible_state_names_the_nodes_that_were_taken_as_empty() {
    let said = |script: &str| Place::new().play(script, &["--quiet"]).good();
    let single = said("cluster multi-paxos nodes=3\ngiven n1 1.1:a,-,2.1:b chosen=1\n");
    assert_in_order(&single, &["has a contradiction", "does not name n2 and n3"]);
    assert!(!single.contains("cannot occur"), "{single}");

    // No state of n3 would help here.
    let clash = said("cluster paxos nodes=3\ngiven n1 1.1:a; n2 1.1:b\n");
    assert!(clash.contains("cannot occur") && !clash.contains("does not name"), "{clash}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_change_that_alters_only_the_records_of_a_node_is_marked() {
    if !has_python() {
        return;
    }
    let edits = &[(r#""reported_value": None, "acceptances": []})"#, r#""reported_value": None})"#)];
    let change = Change { protocol: "paxos", name: "keeps-acceptances", harm: Harm::Unsafe, edits };

    let out =
        with_server(&change).synod(&[&["what-if", "paxos", "--steps", "30000"][..], &SERVER].concat()).out;
    assert_in_order(
        &out,
        &["violated", "CHANGE: ", "`acceptances` = [\"n", "unchanged node", "`acceptances` = []"],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_change_that_alters_only_the_records_of_a_raft_server_is_marked() {
    if !has_python() {
        return;
    }
    let edits = &[(
        r#"state["votes_granted"] = [me]"#,
        r#"state["votes_granted"] = sorted({me, *state["votes_granted"]})"#,
    )];
    let change = Change { protocol: "raft", name: "keeps-votes", harm: Harm::Unsafe, edits };

    let arguments = ["what-if", "raft", "--nodes", "5", "--steps", "30000"];
    let out = with_server(&change).synod(&[&arguments[..], &SERVER].concat()).out;
    assert_in_order(
        &out,
        &["violated", "CHANGE: ", "`votes_granted` = [", "unchanged node", "`votes_granted` = ["],
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn with_separate_roles_only_a_bug_fails_and_only_acceptors_are_counted() {
    let cluster = ["what-if", "paxos", "--nodes", "5", "--option", "acceptors=3", "--steps", "4000"];
    assert_in_order(&Place::new().synod(&cluster).out, &["no violation found", "never stuck"]);

    let out = Place::new().synod(&[&cluster[..], &["--bug", "own-value"]].concat()).out;
    assert_in_order(&out, &["Safety    violated", "(2 of 3)", "End ", "last round used"]);
}
