//! Differences between a run and its twin (starting with each bug's effect) and between two branches; the output for
//! both.

use crate::common::program;
use crate::common::sessions::session;
use crate::common::tier::Thin;
use crate::session::twin::{FORGOTTEN, holds, read, twin, with_twin};
use std::path::Path;
use synod::catalog;
use synod::i18n::Language;
use synod::model::AnyInFlight;
use synod::session::compare::difference::{MessagePair, pair_messages, to_sent_messages};
use synod::session::compare::{DifferenceKind, FirstDifferences, difference, text};
use synod::session::{OtherRun, Session};
use synod::sim::history::MomentId;

/// The first difference in an aspect: the line, and the values.
fn first(firsts: &FirstDifferences, session: &Session, aspect: DifferenceKind) -> Option<String> {
    let first = firsts.get(aspect)?;
    let line = &session.history().moment(first.moments.0)?.command;
    Some(format!("{line}: {}", first.difference.line(Language::En.catalog())))
}

// ---------------------------------------------------------------------------------------------- first differences

/// The transcript of an injected bug, with the bug enabled.
fn transcript(protocol: &str, bug: &str) -> Session {
    let file = format!("tests/golden/{protocol}/{}", bug.replace('-', "_"));
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    let text = std::fs::read_to_string(file).unwrap();
    let mut lines = text.lines().filter_map(|line| line.strip_prefix("> "));
    let settings: Vec<(&str, &str)> =
        lines.next().unwrap().split(' ').skip(2).map(|pair| pair.split_once('=').unwrap()).collect();
    let lines: Vec<&str> = lines.take_while(|line| !line.starts_with("cluster ")).collect();
    with_twin(protocol, &settings, "right", &lines)
}

/// The effect of each bug: the first difference in its transcript, as "with the bug | without it".
const FIRSTS: [(&str, &str, DifferenceKind, &str); 18] = [
    // P2 proposes its own Y, although it must propose X.
    ("paxos", "own-value", DifferenceKind::NodeState, "deliver n3>n2 promise: n2.proposer.value: Y | X"),
    ("paxos", "own-value", DifferenceKind::Message, "deliver n3>n2 promise: n2>n1 propose value: Y | X"),
    ("paxos", "own-value", DifferenceKind::Guarantee, "deliver n2>n3 propose: Agreement: violated | holds"),
    // n2 accepts what its promise to the higher ballot forbids. Without the bug, it refuses.
    ("paxos", "no-promise", DifferenceKind::NodeState, "deliver n1>n1 prepare: n1.promised: – | 1.n1"),
    (
        "paxos",
        "no-promise",
        DifferenceKind::Message,
        "deliver n1>n2 propose: n2>n1 accepted: ballot 1.n1  value X | –",
    ),
    ("paxos", "count-values", DifferenceKind::Outcome, "deliver n2>n2 accepted: decided: X | –"),
    ("paxos", "forget-all", DifferenceKind::NodeState, "crash n2: n2.promised: – | 1.n1"),
    ("paxos", "forget-all", DifferenceKind::Outcome, "deliver n2>n3 propose: chosen: X, Y | X"),
    (
        "paxos",
        "accept-strict",
        DifferenceKind::Message,
        "deliver n1>n1 propose: n1>n1 accepted: – | ballot 1.n1  value X",
    ),
    // n2 votes twice in term 1. Without the bug, it refuses n3.
    ("raft", "forget-vote", DifferenceKind::NodeState, "crash n2: n2.voted_for: – | n1"),
    (
        "raft",
        "forget-vote",
        DifferenceKind::Message,
        "deliver n3>n2 vote: n2>n3 vote-reply vote_granted: true | false",
    ),
    (
        "raft",
        "forget-vote",
        DifferenceKind::Guarantee,
        "deliver n3>n2 vote: One vote per term: violated | holds",
    ),
    // n2 votes for a candidate that lacks x.
    (
        "raft",
        "no-up-to-date",
        DifferenceKind::Message,
        "deliver n3>n2 vote #2: n2>n3 vote-reply vote_granted: true | false",
    ),
    (
        "raft",
        "no-up-to-date",
        DifferenceKind::Command,
        "deliver n3>n2 append #2: deliver n3>n2 append #2: performed | rejected",
    ),
    // An entry of an old term is committed by counting. Without the bug, the commit index stays 0.
    (
        "raft",
        "commit-old-term",
        DifferenceKind::NodeState,
        "deliver n3>n1 append-reply: n1.commit_index: 1 | 0",
    ),
    (
        "raft",
        "commit-own-length",
        DifferenceKind::Outcome,
        "request n1 y: committed from index 1: 1:x 1:y | –",
    ),
    (
        "raft",
        "clear-log",
        DifferenceKind::NodeState,
        "deliver n2>n1 append-reply: n1.log from index 1: – | 1:x",
    ),
    (
        "raft",
        "clear-log",
        DifferenceKind::Message,
        "deliver n3>n1 vote #2: n1>n3 vote-reply vote_granted: true | false",
    ),
];

#[test]
fn the_first_difference_is_the_effect_of_the_bug() {
    for (protocol, bug, aspect, expected) in FIRSTS {
        let session = transcript(protocol, bug);
        let firsts = twin(&session).first_differences(session.history().cursor());
        assert_eq!(first(firsts, &session, aspect).as_deref(), Some(expected), "{bug}");
    }
}

#[test]
fn the_correct_twin_of_every_bug_differs_and_violates_nothing() {
    for entry in catalog::PROTOCOLS {
        for bug in entry.profile.bugs().thin(3) {
            let session = transcript(entry.profile.name, bug.name);
            let cursor = session.history().cursor();
            let earliest = twin(&session).first_differences(cursor).earliest().map(|first| first.moments.0);
            // A twin repeats the commands at the same times, so a bug that only costs time may make no difference.
            // This one shows a difference before any message arrives.
            let only_time =
                entry.profile.counterexamples_of(bug).next().is_none() || bug.name == "refuse-numbers";
            assert!(only_time || earliest.is_some_and(|moment| moment <= cursor), "{}", bug.name);
            assert_eq!(twin(&session).history().cluster().safety().violations.len(), 0, "{}", bug.name);
        }
    }
}

#[test]
fn two_bugs_appear_side_by_side() {
    // In the article a voter never writes its vote to disk, so a crash makes no difference.
    let settings = [("nodes", "3"), ("break", "forget-vote")];
    let mut session = with_twin("raft", &settings, "forget-vote,article-request-vote", &FORGOTTEN);
    assert!(holds(&session, "broken == ['article-request-vote'] and violated == ['one_vote_per_term']"));
    assert!(twin(&session).first_differences(session.history().cursor()).earliest().is_none());
    // Without a crash only the voter of the article votes twice.
    read(&mut session, &["goto 3", "fire n3 election", "deliver n3>n2 vote"]);
    assert!(holds(&session, "violated == ['one_vote_per_term']"));
    let firsts = twin(&session).first_differences(session.history().cursor());
    let fact = first(firsts, &session, DifferenceKind::NodeState);
    assert_eq!(fact.as_deref(), Some("deliver n3>n2 vote: n2.voted_for: n1 | n3"));
}

// ---------------------------------------------------------------------------------------------- new differences

#[test]
fn new_differences_are_reported_once_per_event() {
    let mut session = with_twin("raft", &[("nodes", "3"), ("break", "forget-vote")], "right", &[]);
    assert!(session.take_differences().is_empty());
    read(&mut session, &FORGOTTEN);
    let said = |session: &mut Session| -> Vec<(MomentId, String)> {
        let news = session.take_differences();
        news.iter()
            .map(|news| (news.moment, text::describe_differences(news, Language::En.catalog())))
            .collect()
    };
    let told = [
        (4, "In the twin run: n2.voted_for: n1 (this run: –)."),
        (
            7,
            "In the twin run: One vote per term: holds (this run: violated); n2>n3 vote-reply vote_granted: false (this run: true).",
        ),
    ];
    // The vote for n3 replaces the forgotten one for n1, so the difference is another one.
    let fact = "In the twin run: One vote per term: holds (this run: violated); n2.voted_for: n1 (this run: n3); n2>n3 vote-reply vote_granted: false (this run: true).";
    let expected = [(told[0].0, String::from(told[0].1)), (told[1].0, String::from(fact))];
    assert_eq!(said(&mut session), expected);
    read(&mut session, &["deliver n2>n3 vote-reply", "deliver n3>n1 append", "back 2", "forward 2"]);
    let later = said(&mut session);
    assert_eq!(later.len(), 2, "{later:?}");
    assert!(
        later[1].1.starts_with("The twin run cannot execute this command: No `append` message from n3 to n1"),
        "{later:?}"
    );
}

// ---------------------------------------------------------------------------------------------- branches

/// A branch `other` in which n2 is down, beside one in which n1's X is chosen.
const BRANCHES: [&str; 10] = [
    "request n1 X",
    "deliver n1>n1 prepare",
    "deliver n1>n2 prepare",
    "branch other",
    "deliver n1>n1 promise",
    "crash n2",
    "switch main",
    "deliver n1>n1 promise",
    "deliver n2>n1 promise",
    "settle",
];

#[test]
fn two_branches_first_differ_where_their_commands_do() {
    let mut session = session("paxos", &[("nodes", "3")]);
    read(&mut session, &BRANCHES);
    session.compare(Some(OtherRun::Branch { index: 1 })).unwrap();
    let told = |aspect| first(twin(&session).first_differences(session.history().cursor()), &session, aspect);
    // The first event is the same in both.
    assert_eq!(
        told(DifferenceKind::Command).unwrap(),
        "deliver n2>n1 promise: command: deliver n2>n1 promise | crash n2"
    );
    assert_eq!(
        told(DifferenceKind::NodeState).unwrap(),
        "deliver n2>n1 promise: n1.proposer.phase: propose | prepare"
    );
    assert_eq!(
        told(DifferenceKind::Message).unwrap(),
        "deliver n2>n1 promise: n1>n1 propose: ballot 1.n1  value X | –"
    );
    let both = twin(&session);
    assert_eq!(both.first_differences(7).get(DifferenceKind::Command).unwrap().moments, (7, 5));
    // The other branch has ended there.
    assert!(both.refusal(7).is_none() && both.refusal(8).is_some());
    let ends = difference::cluster_differences(&session.facts(), &both.facts());
    let ends: Vec<String> = ends.iter().map(|known| known.line(Language::En.catalog())).collect();
    for end in ["chosen: X | –", "decided: X | –", "client responses, starting with response 1: X | –"]
    {
        assert!(ends.iter().any(|known| known == end), "{ends:?}");
    }
}

#[test]
fn switching_branches_swaps_the_compared_runs() {
    let mut session = session("raft", &[("nodes", "3")]);
    read(&mut session, &["step 2", "branch other", "switch main"]);
    session.compare(Some(OtherRun::Branch { index: 1 })).unwrap();
    read(&mut session, &["step 3"]);
    let position = |session: &Session| {
        let both = twin(session);
        let names = both.names(session.history(), Language::En.catalog());
        (names, both.facts().step, both.first_differences(session.history().cursor()).earliest().is_some())
    };
    let main = [String::from("main"), String::from("other")];
    assert_eq!(position(&session), (main.clone(), 2, false));
    read(&mut session, &["switch other", "crash n2"]);
    let other = [main[1].clone(), main[0].clone()];
    assert_eq!(position(&session), (other, 3, true));
    read(&mut session, &["switch main"]);
    assert_eq!(position(&session), (main.clone(), 3, true));
    read(&mut session, &["back 3"]);
    assert_eq!(position(&session), (main, 2, false));
}

#[test]
fn nested_branches_differ_from_their_fork_on() {
    let mut session = session("raft", &[]);
    let lines = ["step 6", "goto 4", "branch b", "step 2", "branch c", "crash n1", "goto 2", "branch d"];
    read(&mut session, &lines);
    read(&mut session, &["crash n2", "switch c", "back 2", "branch e", "crash n3"]);
    let fork = |one, other| session.history().fork_point(one, other);
    assert_eq!([fork(0, 1), fork(0, 2), fork(1, 2), fork(2, 3), fork(1, 3), fork(2, 4)], [4, 4, 8, 2, 2, 7]);
    for (one, other) in [(0, 1), (1, 2), (2, 3), (2, 4), (3, 4)] {
        assert_eq!(fork(one, other), fork(other, one));
        assert_eq!(fork(one, one), session.history().branches()[one].tip);
    }
}

// ---------------------------------------------------------------------------------------------- the command line

/// The exit status and the output of `synod play`.
fn played(arguments: &[&str], script: &str) -> (Option<i32>, String) {
    let state = tempfile::tempdir().unwrap();
    let done = program::run(state.path(), Path::new("."), "en", &[&["play"], arguments].concat(), script);
    (done.code, done.out + &done.err)
}

#[test]
fn play_reports_each_event_where_the_twin_diverges() {
    let script = FORGOTTEN.join("\n") + "\nshow twin\n";
    let (code, said) = played(&["raft", "--nodes", "3", "--twin", "forget-vote"], &script);
    assert_eq!(code, Some(0), "{said}");
    let twin: Vec<&str> = said.lines().filter(|line| line.contains("In the twin run: ")).collect();
    assert_eq!(twin.len(), 2, "{said}");
    assert_eq!(twin[0], "                In the twin run: n2.voted_for: – (this run: n1).");
    let shown: Vec<&str> = said.lines().skip_while(|line| !line.starts_with("this run: ")).collect();
    let expected = [
        "this run: no injected bugs",
        "twin run: injected bug: forget-vote",
        "Differences at this step (this run | twin run):",
        "  n2.voted_for: n1 | n3",
        "  n2>n3 vote-reply vote_granted: false | true",
        "  One vote per term: holds | violated",
        "States first differ after step 3, at `crash n2`: n2.voted_for: n1 | –",
        "Messages first differ after step 6, at `deliver n3>n2 vote`: n2>n3 vote-reply vote_granted: false | true",
        "Guarantees first differ after step 6, at `deliver n3>n2 vote`: One vote per term: holds | violated",
    ];
    assert_eq!(shown, expected);
    let (_, quiet) = played(&["raft", "--nodes", "3", "--twin", "forget-vote", "--quiet"], &script);
    assert_eq!(quiet.lines().collect::<Vec<_>>(), expected);
}

#[test]
fn invalid_comparisons_explain_the_valid_ones() {
    for (arguments, script, expected) in [
        (&["paxos", "--twin", "own-valu"][..], "", "Did you mean `own-value`?"),
        (&["paxos", "--twin", "own-value,rihgt"], "", "Did you mean `right`?"),
        (&["paxos"], "show twin\n", "There is no twin run"),
        (&["paxos"], "show compare\n", "There is only one branch"),
        (&["paxos"], "branch one\nshow compare mian\n", "Did you mean `main`?"),
        (&["paxos"], "branch one\nbranch two\nshow compare\n", "Specify a branch: main, one."),
        (&["paxos"], "show twni\n", "Did you mean `twin`?"),
    ]
    .thin(3)
    {
        let (code, said) = played(arguments, script);
        assert!(code == Some(2) && said.contains(expected), "{arguments:?} {script:?}: {code:?} {said}");
    }
}

#[test]
fn show_compare_prints_where_two_branches_differ() {
    let script = BRANCHES.join("\n");
    for last in ["show compare", "show compare other"] {
        let (code, said) = played(&["paxos", "--nodes", "3", "--quiet"], &format!("{script}\n{last}\n"));
        assert_eq!(code, Some(0), "{said}");
        let lines: Vec<&str> = said.lines().collect();
        assert_eq!(lines[..2], ["main: no injected bugs", "other: no injected bugs"]);
        assert_eq!(lines[2], "The other branch ends before this step.");
        assert!(lines.contains(&"  client responses, starting with response 1: X | –"), "{said}");
        let first = "The runs diverge after step 6: deliver n2>n1 promise | crash n2";
        assert!(lines.contains(&first), "{said}");
    }
}

// ---------------------------------------------------------------------------------------------- messages

/// The messages in flight after these commands.
fn flights(lines: &[&str]) -> Vec<AnyInFlight> {
    let mut session = session("paxos", &[]);
    read(&mut session, lines);
    session.facts().messages
}

fn paired(here: &[AnyInFlight], there: &[AnyInFlight]) -> Vec<MessagePair> {
    pair_messages(&to_sent_messages(here), &to_sent_messages(there))
}

fn pair(in_main: Option<usize>, in_other: Option<usize>, is_identical: bool) -> MessagePair {
    MessagePair { in_main, in_other, is_identical }
}

#[test]
fn the_same_messages_appear_beside_each_other_and_others_alone() {
    let here = flights(&["request n1 X"]);
    let there = flights(&["request n1 X", "drop n1>n1 prepare", "request n2 Y"]);
    let found = paired(&here, &there);
    let (mine, both) = (pair(Some(0), None, false), |place| pair(Some(place), Some(place - 1), true));
    let only = |place| pair(None, Some(place), false);
    assert_eq!(found, [mine, both(1), both(2), only(2), only(3), only(4)]);
}

#[test]
fn equal_contents_have_priority_over_age() {
    let hold = ["request n1 X", "duplicate n1>n2 prepare", "hold n1>n2 prepare"];
    let (here, there) = (flights(&hold), flights(&["request n1 X"]));
    let of_n2 = |flights: &[AnyInFlight]| -> Vec<AnyInFlight> {
        flights.iter().filter(|flight| flight.message.to().to_string() == "n2").cloned().collect()
    };
    // The held one has other contents, wherever it is in the list.
    let (mut here, there) = (of_n2(&here), of_n2(&there));
    here.sort_by_key(|flight| !flight.held);
    assert_eq!(paired(&here, &there), [pair(Some(0), None, false), pair(Some(1), Some(0), true)]);
    here.reverse();
    assert_eq!(paired(&here, &there), [pair(Some(0), Some(0), true), pair(Some(1), None, false)]);
}

#[test]
fn messages_on_one_link_are_paired_despite_other_contents() {
    let (held, free) = (flights(&["request n1 X", "hold n1>n3 prepare"]), flights(&["request n1 X"]));
    assert_eq!(paired(&held, &free)[2], pair(Some(2), Some(2), false));
    assert!(paired(&held, &held).iter().all(|pair| pair.is_identical));
}
