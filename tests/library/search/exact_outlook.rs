//! `show outlook` and `given` on the states of exam questions.

use crate::common::sessions::session_from_script;
use synod::i18n::Language;
use synod::model::{NodeId, NodeSet};
use synod::search::exact::{ItemVerdict, NoExactOutlook, logs};
use synod::session::Session;
use synod::sim::script::LocatedText;

const FIGURE_7: &str = "cluster raft nodes=7; given n1 1,1,1,4,4,5,5,6,6,6;n2 1,1,1,4,4,5,5,6,6;n3 1,1,1,4;\
    n4 1,1,1,4,4,5,5,6,6,6,6;n5 1,1,1,4,4,5,5,6,6,6,7,7;n6 1,1,1,4,4,4,4;n7 1,1,1,2,2,2,3,3,3,3,3";

/// Runs commands that are separated by a semicolon and a space.
fn run(commands: &str) -> Session {
    session_from_script(&commands.replace("; ", "\n"))
}

fn show(session: &Session, view: &str) -> String {
    session.show(Some(&LocatedText { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
}

/// The rows of the outlook without their reasons.
fn rows(commands: &str) -> Vec<String> {
    let text = show(&run(commands), "outlook");
    text.lines()
        .filter(|line| line.contains(": "))
        .map(|line| line.split("  ").next().unwrap().into())
        .collect()
}

fn warning(commands: &str) -> Option<String> {
    run(commands).given_contradiction().map(|text| Language::En.catalog().format(&text))
}

#[test]
fn an_entry_on_a_majority_is_at_risk_in_figure_8() {
    let text = show(&run("cluster raft nodes=5; given n1 1,2,4;n2 1,2;n3 1,2;n4 1;n5 1,3"), "outlook");
    let expected = [
        "index 1, term 1: safe",
        "index 2, term 2: at risk    n5 can win with votes from n2, n3 and n4, then overwrite it",
        "index 2, term 3: at risk    n1 can win with votes from n2, n3, n4 and n5, then overwrite it",
        "index 3, term 4: at risk    n2 can win with votes from n3 and n4, then overwrite it",
    ];
    assert_eq!(text.lines().take(3).collect::<Vec<_>>(), expected[..3]);
    assert_eq!(text.lines().nth(3), Some(expected[3]));
}

#[test]
fn figure_7_has_all_three_verdicts() {
    let rows = rows(FIGURE_7);
    let with = |verdict: &str| rows.iter().filter(|row| row.ends_with(verdict)).cloned().collect::<Vec<_>>();
    let risky = ["index 10, term 6", "index 11, term 6", "index 11, term 7", "index 12, term 7"];
    assert_eq!(with("at risk"), risky.map(|entry| format!("{entry}: at risk")));
    assert_eq!((with("safe").len(), with("doomed").len()), (9, 10));
}

#[test]
fn a_node_may_win_only_after_another_has_truncated_a_log() {
    let terms = [vec![1, 1], vec![4, 5, 5], vec![1, 3, 3], vec![], vec![4, 4]];
    let n1 = NodeId::FIRST;
    assert!(!logs::electable(&terms).contains(n1));
    assert_eq!(logs::voters(&terms, n1).to_string(), "n1,n4");
    let entries = logs::entry_verdicts(&terms).unwrap();
    let own = entries.iter().find(|entry| (entry.index, entry.term) == (2, 1)).unwrap();
    assert_eq!(own.status, logs::EntryStatus::AtRisk, "n1 can win later, so it is not doomed");
    assert_eq!(logs::electable(&[vec![], vec![], vec![]]), NodeSet::full(3));
}

#[test]
fn a_deposed_leader_that_is_still_running_puts_an_entry_at_risk() {
    let logs = "given n1 1,2 term=4 vote=n1;n2 1,2 term=4 vote=n1;n3 1,2 term=4 vote=n1;n4 1 term=3 vote=n5;n5 1 term=3";
    assert_eq!(rows(&format!("cluster raft nodes=5; {logs}"))[1], "index 2, term 2: safe");
    let session = run(&format!("cluster raft nodes=5; {logs} leader"));
    let text = show(&session, "outlook");
    assert!(
        text.contains("index 2, term 2: at risk    if n5, as leader of term 3, appends an entry, n5 can"),
        "{text}"
    );
    let outlook = session.exact_outlook().unwrap();
    assert!(outlook.witness_run(&outlook.verdicts[1]).is_some());
}

#[test]
fn the_safe_start_of_a_long_log_takes_one_row() {
    let log = ["1"; 100].join(",");
    let rows = rows(&format!("cluster raft nodes=3; given n1 {log},1;n2 {log}"));
    assert_eq!((rows.len(), &*rows[0]), (22, "indexes 1 to 80: safe"));
    assert_eq!(rows[20..], ["index 100, term 1: safe", "index 101, term 1: at risk"]);
}

#[test]
fn a_value_that_one_acceptor_holds_stays_possible_without_its_proposer() {
    let accepted = "cluster paxos nodes=3; request n1 red; deliver n1>n1; deliver n1>n2; deliver n1>n1; deliver n2>n1; \
        deliver n1>n1; drop n1>n2; drop n1>n3 prepare; drop n1>n3 propose; crash n1";
    for end in ["", "; restart n1"] {
        assert_eq!(rows(&format!("{accepted}{end}")), ["red: possible", "a new value: possible"]);
    }
    let chosen = rows(&format!("{accepted}; restart n1; request n2 blue; settle"));
    assert_eq!(chosen, ["blue: impossible", "red: chosen", "a new value: impossible"]);
}

#[test]
fn paxos_takes_ballots_as_exam_papers_write_them() {
    let expected = ["blue: impossible", "green: possible", "red: possible", "a new value: impossible"];
    assert_eq!(
        rows("cluster paxos nodes=3; given n1 accepted=5.1:red promised=6.2;n2 3.2:green;n3 1.n3:blue"),
        expected
    );
    run("cluster paxos nodes=3; given n1 5.1:red promised 6.2; expect n1.promised == ballot('6.n2')");
}

#[test]
fn multi_paxos_has_verdicts_for_each_slot() {
    let given = "cluster multi-paxos nodes=3; given n1 1.1:a,1.1:b,1.1:c;n2 1.1:a - - 2.2:d;n3 -,-,-,2.2:d";
    let expected = [
        "slot 1, a: chosen",
        "slot 1, a new command: impossible",
        "slot 2, b: possible",
        "slot 2, no-op: possible",
        "slot 2, a new command: impossible",
    ];
    assert_eq!(rows(given)[..5], expected);
    let session = run(&format!(
        "{given}; crash n1; request n3 e; settle; expect violated == [] and n3.last_applied == 5"
    ));
    assert_eq!(run(&session.script()).script(), session.script());
}

#[test]
fn a_leader_starts_with_the_given_next_index_and_match_index() {
    let given = "cluster raft nodes=3; given n1 1,1,2 leader next_index=n2:3,n3:1 match_index=n2:2;n2 1,1";
    let mut session = run(&format!("{given}; fire n1 heartbeat"));
    let sent =
        session.facts().messages.iter().map(|it| it.field("prev_log_index").unwrap()).collect::<Vec<_>>();
    assert_eq!(sent, [2_u64.into(), 0_u64.into()]);
    session.read("expect n1.match_index['n2'] == 2 and n1.match_index['n3'] == 0", &mut |_| {}).unwrap();
    assert_eq!(run(&session.script()).script(), session.script());
    let wrong = [
        "next_index=1",
        "leader next_index=0",
        "leader next_index=n2:3",
        "leader match_index=n1:1",
        "leader match_index=n4:1",
    ];
    for fields in wrong {
        assert!(session.read(&format!("given n1 1 {fields}"), &mut |_| {}).is_err(), "{fields}");
    }
}

#[test]
fn an_entry_that_a_given_state_has_committed_is_not_called_doomed() {
    for given in ["n1 1 commit=1;n2 2;n3 2", "n1 1,1 commit=2;n2 1,2;n3 1,2"] {
        let session = run(&format!("cluster raft nodes=3; given {given}"));
        assert_eq!(session.exact_outlook().err(), Some(NoExactOutlook::State), "{given}");
    }
}

#[test]
fn a_state_that_cannot_occur_is_explained_and_still_runs() {
    for (protocol, given, reason) in [
        ("raft", "n1 1,1,2;n2 1,2;n3 1", "cannot begin at index 3 on n1 and at index 2 on n2"),
        ("raft", "n1 1,3;n2 2,3", "term 3 at index 2, but their logs differ at index 1"),
        ("raft", "n1 1:a;n2 1:b", "term 1 at index 1, but their logs differ at index 1"),
        ("raft", "n1 1;n2 2;n3 3", "term 3 cannot have won its election: at least 2 nodes"),
        ("raft", "n1 1,4 leader;n2 1 term=1;n3 1 term=1", "The leader of term 4 needed 2 votes"),
        ("raft", "n1 1 term=1 leader;n2 1,1", "n2 has an entry of term 1 that n1"),
        ("raft", "n1 1,1 term=1 leader match_index=n2:2;n2 1 term=1", "match only up to index 1"),
        ("raft", "n1 1,1 commit=2;n2 1;n3", "n1 has marked entry 2 committed, but n2 can still win"),
        (
            "paxos",
            "n1 1.1:red;n2 1.1:red;n3 2.3:blue",
            "red was chosen with ballot 1.n1, so the higher ballot 2.n3",
        ),
        ("paxos", "n1 1.1:red;n2 1.1:blue", "carries both red and blue"),
        ("multi-paxos", "n1 -,1.1:a;n2 -,1.1:a;n3 -,2.3:no-op", "In slot 2, a was chosen"),
    ] {
        let commands = format!("cluster {protocol} nodes=3; given {given}; request n1 x; settle");
        let said = warning(&commands).unwrap_or_default();
        assert!(said.contains(reason), "{given}: {said}");
        let session = run(&commands);
        assert!(show(&session, "guarantees").starts_with("This initial state cannot occur"), "{given}");

        // The logs are consistent if only a commit index is wrong.
        let inexact = (!given.contains("commit")).then_some(NoExactOutlook::State);
        assert_eq!(session.exact_outlook().err(), inexact, "{given}");
    }
    for given in ["n1 1,2;n2 1,2;n3 1,3", "n1 1,2 term=2 vote=n2;n2 1,2 term=2 vote=n2;n3 1 term=2 vote=n2"] {
        assert_eq!(warning(&format!("cluster raft nodes=3; given {given}")), None, "{given}");
    }
    assert_eq!(warning(FIGURE_7), None);
}

#[test]
fn bugs_lost_disks_and_membership_changes_fall_back_to_the_bounded_search() {
    let committed = "fire n1 election; settle; request n1 x; settle";
    for (commands, why) in [
        (format!("cluster raft break=forget-vote; {committed}"), NoExactOutlook::Bugs),
        (format!("cluster raft; break forget-vote; {committed}; fix forget-vote"), NoExactOutlook::Bugs),
        (format!("cluster raft; {committed}; crash n2; wipe n2"), NoExactOutlook::LostDisk),
        (format!("cluster raft; {committed}; remove n3"), NoExactOutlook::Members),
        (String::from("cluster raft; plant n1 log=1:a"), NoExactOutlook::State),
        (String::from("cluster two-phase-commit"), NoExactOutlook::Protocol),
    ] {
        assert_eq!(run(&commands).exact_outlook().err(), Some(why), "{commands}");
    }
    let text = show(&run("cluster paxos break=own-value; request n1 X; settle"), "outlook");
    assert!(text.contains("in any run within these search bounds: timeouts: 1"), "{text}");
    assert!(text.contains("so this outlook comes from a bounded search"), "{text}");
    let outlook = run(&format!("cluster raft; {committed}; crash n1; cut n2-n3")).exact_outlook().unwrap();
    assert!(
        matches!(&outlook.verdicts[..], [ItemVerdict::Entry(entry)] if entry.status == logs::EntryStatus::Safe)
    );
}
