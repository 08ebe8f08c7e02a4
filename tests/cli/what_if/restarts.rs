//! What a server gets back after a crash, with and without a restart handler, and how it is asked.

use super::changes::{Change, Harm, named};
use super::servers::{SERVER, has_python, with_server};
use crate::common::program::assert_in_order;

const NO_HANDLER: (&str, &str) = ("def on_restart", "def unused");
const SECOND_ROUND: &str = "cluster paxos\nrequest n1 X\nfire n1 retry\ncrash n1\nrestart n1\n";
const OPEN_AT_CRASH: &str = "cluster two-phase-commit\nrequest n1 n2-=30 n3+=30\ndeliver n1>n2 prepare\ncrash n1\nsettle\nrestart n1\nfire n2 inquire\nsettle\n";

const fn edited(protocol: &'static str, edits: &'static [(&'static str, &'static str)]) -> Change {
    Change { protocol, name: "edited", harm: Harm::Nothing, edits }
}

/// Plays a script, whose expectations must hold.
fn play(change: &Change, script: &str) -> String {
    with_server(change).play(script, &SERVER).good()
}

#[test]
fn a_server_gets_back_exactly_its_disk() {
    if !has_python() {
        return;
    }
    play(&edited("paxos", &[]), &format!("{SECOND_ROUND}expect n1.highest_round == 2\n"));
    play(named("round-in-memory"), &format!("{SECOND_ROUND}expect n1.highest_round == 0\n"));

    let committed = "cluster raft\nfire n1 election\nsettle\nrequest n1 x=1\nsettle\ncrash n1\nrestart n1\n";
    play(named("commit-index-on-disk"), &format!("{committed}expect n1.commit_index == 1\n"));
    play(
        named("vote-left-off-disk"),
        &format!("{committed}expect n1.commit_index == 0 and not n1.voted_for\n"),
    );
}

#[test]
fn a_restart_handler_changes_the_state_and_sends_messages() {
    const CAMPAIGNS: Change = edited(
        "raft",
        &[("returned.\"\"\"\n    return []", "\"\"\"\n    return on_election_timeout(me, nodes, state)")],
    );
    if has_python() {
        let script = "cluster raft\nfire n1 election\nsettle\ncrash n2\nrestart n2\nsettle\n";
        play(&CAMPAIGNS, &format!("{script}expect n2.role == 'leader' and n2.current_term == 2\n"));
    }
}

#[test]
fn the_server_decides_what_becomes_of_an_open_transaction() {
    if has_python() {
        play(
            &edited("two-phase-commit", &[]),
            &format!("{OPEN_AT_CRASH}expect n2.balance == 100 and not n2.locked\n"),
        );
        play(named("presumed-commit"), &format!("{OPEN_AT_CRASH}expect n2.balance == 70\n"));
        play(named("open-after-restart"), &format!("{OPEN_AT_CRASH}expect n2.locked\n"));
    }
}

#[test]
fn without_a_handler_synod_restarts_the_node_and_says_so() {
    const PAXOS: Change =
        edited("paxos", &[NO_HANDLER, (r#", "highest_round": state["highest_round"]}"#, "}")]);
    const TWO_PHASE: Change = edited(
        "two-phase-commit",
        &[NO_HANDLER, ("def persistent", "def unsaved"), (r#"]), "abort")"#, r#"]), "commit")"#)],
    );
    if !has_python() {
        return;
    }
    play(&PAXOS, &format!("{SECOND_ROUND}expect n1.highest_round == 2\n"));
    play(&TWO_PHASE, &format!("{OPEN_AT_CRASH}expect n2.balance == 100 and not n2.locked\n"));

    let report = |change| {
        with_server(change).synod(&[&["what-if", "paxos", "--steps", "200"][..], &SERVER].concat()).out
    };
    assert_in_order(&report(&PAXOS), &["no restart handler", "always with `highest_round`"]);
    assert!(!report(&const { edited("paxos", &[]) }).contains("restart handler"));
}

#[test]
fn a_retry_that_keeps_its_ballot_keeps_the_timer_running() {
    const RESENDS: Change = edited(
        "paxos",
        &[(r#"state["highest_round"] += 1"#, r#"state["highest_round"] += 0 if state["proposer"] else 1"#)],
    );
    if has_python() {
        let retries = "fire n3 retry\n".repeat(2);
        play(&RESENDS, &format!("cluster paxos\nrequest n3 X\n{retries}expect n3.highest_round == 1\n"));
    }
}

#[test]
fn requests_are_ascii() {
    const STRICT: Change =
        edited("raft", &[("    asked = json.loads(line)", "    asked = json.loads(line.encode('ascii'))")]);
    if has_python() {
        let out =
            play(&STRICT, "cluster raft\nfire n1 election\nsettle\nrequest n1 x=é😀\nsettle\nshow logs\n");
        assert!(out.contains("n3 1=1:x=é😀"), "{out}");
    }
}

#[test]
fn a_wrong_state_is_quoted_as_the_server_returned_it() {
    const VOTES_AGAIN: Change = edited(
        "two-phase-commit",
        &[(
            r#"if str(transaction) not in state["transactions"]:"#,
            r#"if state["transactions"].get(str(transaction)) != "yes":"#,
        )],
    );
    if has_python() {
        let first = "request n1 n2-=60 n3+=60\nduplicate n1>n2 prepare\ndeliver n1>n2 prepare\ndeliver n1>n3 prepare\n";
        let rest = "deliver n2>n1 yes\ndeliver n3>n1 yes\ndeliver n1>n2 commit\ndeliver n1>n2 prepare\n";
        let out = play(&VOTES_AGAIN, &format!("cluster two-phase-commit\n{first}{rest}"));
        assert!(out.contains(r#"`transactions.1` should be "commit" but is "no""#), "{out}");
    }
}
