//! Specific states in which an explanation could easily be wrong or incomplete.

use synod::catalog::{Setup, protocol};
use synod::i18n::MessageCatalog;
use synod::search::{self, Search};
use synod::session::{Outcome, Session};

/// Plays commands that are separated by semicolons. The first is a `cluster` command without its verb.
pub fn play(script: &str) -> Session {
    let mut session = Session::new(Setup::new(protocol("raft").unwrap())).unwrap();
    run(&mut session, &format!("cluster {script}"));
    session
}

pub fn run(session: &mut Session, script: &str) {
    for line in script.split(';') {
        session.read(line.trim(), &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
}

/// The output of a command, with each sentence as its key and arguments.
pub fn output(session: &mut Session, command: &str) -> String {
    let Outcome::Show(view) = session.read(command, &mut |_| {}).unwrap() else { panic!("{command}") };
    session.show(view.as_ref(), &MessageCatalog::from_entries("")).unwrap()
}

/// Asserts that the output of `show` has all these parts, and returns it.
#[track_caller]
pub fn shows(session: &mut Session, view: &str, parts: &[&str]) -> String {
    let text = output(session, &format!("show {view}"));
    assert!(parts.iter().all(|part| text.contains(part)), "{parts:?} in\n{text}");
    text
}

/// The sentences of an answer, without the steps that follow them.
fn sentences(answer: &str) -> Vec<&str> {
    answer.lines().take_while(|line| !line.starts_with(|ch: char| ch.is_ascii_digit())).collect()
}

const ELECTED: &str = "raft nodes=3; fire n2 election; settle";

#[test]
fn a_removed_node_that_is_elected_commits_its_removal_and_steps_down() {
    for before_crash in ["settle", "drop n2>n1 append"] {
        let mut session = play(&format!(
            "raft nodes=2; fire n2 election; settle; request n2 k=1; settle; remove n2; {before_crash}"
        ));
        run(&mut session, "crash n2; restart n2; fire n2 election; settle");
        run(&mut session, "expect n2.role == 'follower' and n2.commit_index == 3");
        run(&mut session, "run 1s; expect n1.role == 'leader'");
    }
}

#[test]
fn a_leader_that_is_a_majority_by_itself_answers_reads_at_once() {
    play("raft nodes=1; fire n1 election; read n1 k; expect clients[0].state == 'told'");
    let mut session =
        play("raft nodes=2; fire n1 election; settle; request n1 k=5; settle; crash n2; read n1 k");
    run(&mut session, "expect clients[1].state == 'waiting'; remove n2; expect clients[1].answer == 5");
}

#[test]
fn the_members_come_from_the_newest_configuration_and_not_the_highest_term() {
    let mut session =
        play(&format!("{ELECTED}; remove n1; settle; fire n1 election; fire n1 election; settle"));
    let expected = [
        "show.voters nodes=n2, n3\n",
        "non-members nodes=n1\n",
        "older-members kind=show.plain-list members=n1, n2, n3 learners=– nodes=n1",
    ];
    shows(&mut session, "members", &expected);
}

#[test]
fn a_predicted_denial_has_the_reason_of_the_real_node() {
    let mut behind = play("raft nodes=3; crash n1; fire n2 election; settle; restart n1");
    shows(
        &mut behind,
        "why-not lead n1",
        &[
            "votes-short",
            "rule.raft.one-vote-own.cause node=n2",
            "rule.raft.one-vote.cause node=n3",
            "wins-later node=n1 term=2",
        ],
    );
    run(&mut behind, "fire n1 election; settle; fire n1 election; settle; expect n1.role == 'leader'");
}

#[test]
fn an_answer_to_an_earlier_heartbeat_is_not_reported_for_an_entry() {
    let mut session = play(&format!("{ELECTED}; crash n1,n3; request n2 k=1; run 120ms"));
    let answer =
        shows(&mut session, "why-not commit n2 1", &["why-not.down node=n1", "why-not.down node=n3"]);
    assert!(!answer.contains("did-append"), "{answer}");
}

#[test]
fn answers_know_about_snapshots() {
    let mut session = play(&format!("{ELECTED}; crash n1; request n2 k=1; settle; compact n2; restart n1"));
    run(&mut session, "fire n2 heartbeat");
    shows(&mut session, "why-not commit n1 1", &["needs-snapshot", "in-flight kind=why-not.name-snapshot"]);
    run(&mut session, "deliver n2>n1 snapshot");
    let arrival = format!("moment={}", session.history().cursor());
    let answer = shows(&mut session, "why entry n1 1", &["why.log-at-snapshot-is", "value=1:k=1"]);
    assert!(sentences(&answer)[0].ends_with(&arrival), "{answer}");
}

#[test]
fn the_health_summary_uses_the_roles_of_its_protocol() {
    let mut session = play("two-phase-commit nodes=3; request n1 n2-=5 n3+=5; deliver n1>n2; crash n1");
    let summary = shows(&mut session, "cluster", &["health.coordinator-down", "health.in-doubt names=n2"]);
    assert!(!summary.contains("health.nobody") && !summary.contains("next-try"), "{summary}");
    let summary = shows(&mut play("passive nodes=3; crash n1"), "cluster", &["role=word.primary"]);
    assert!(!summary.contains("can-win"), "{summary}");
}

#[test]
fn an_abort_names_the_participant_that_voted_no_and_its_reason() {
    let mut session =
        play("two-phase-commit nodes=3; request n1 n3-=101 n2+=101; deliver n1>n3; deliver n3>n1; settle");
    shows(
        &mut session,
        "clients",
        &["rule.two-phase-commit.abort-after-no", "voter=n3", "too-little node=n3"],
    );
    shows(&mut session, "why decision n1", &["because.two-phase-commit.abort-after-no node=n1", "moment=3"]);
    shows(&mut session, "why answer 1", &["request-rejected number=1 node=n1 moment=3"]);
    shows(&mut session, "why-not outcome n2 2", &["no-transaction"]);
}

#[test]
fn an_abort_that_overtakes_its_prepare_is_for_an_unknown_transaction() {
    let mut session =
        play("two-phase-commit nodes=3; request n1 n2-=5 n3+=5; fire n1 patience; deliver n1>n2 abort");
    shows(&mut session, "why", &["rule.two-phase-commit.once-unknown.outcome node=n2"]);
}

#[test]
fn a_learner_is_called_a_learner() {
    let mut session = play(&format!("{ELECTED}; members n2,n3,n1:learner; settle"));
    let members = shows(&mut session, "members", &["show.learners nodes=n1"]);
    assert!(!members.contains("non-members"), "{members}");
    shows(&mut session, "why-not lead n1", &["why-not.learner-pending"]);
    run(&mut session, "fire n2 heartbeat; settle");
    shows(&mut session, "why-not lead n1", &["why-not.learner node=n1"]);
}

#[test]
fn arithmetic_without_a_number_changes_nothing_and_gets_a_warning() {
    for command in ["k+=two", "k-=1 please", "k*=", "k+=99999999999999999999"] {
        let mut session =
            play(&format!("raft nodes=1; fire n1 election; request n1 k=7; request n1 {command}"));
        shows(&mut session, "why", &["event.strange"]);
        run(&mut session, "expect n1.store.k == 7");
    }
    let transfer = shows(&mut play("two-phase-commit nodes=3; request n1 n2-=5 n3+=5"), "why", &[]);
    assert!(!transfer.contains("event.strange"), "{transfer}");
}

#[test]
fn a_chain_of_causes_gives_the_rule_for_the_message_that_it_follows() {
    let mut session =
        play("multi-paxos nodes=3; request n3 p=1; settle; request n3 q=2; deliver n3>n1; drop n3>n2");
    run(&mut session, "drop n3>n3; drop n1>n3; request n2 r=3; settle");
    for (slot, rule, other) in [(2, "adopt-highest", "free-choice"), (3, "free-choice", "adopt-highest")] {
        let answer = shows(&mut session, &format!("why entry n2 {slot}"), &[]);
        let cause = answer.lines().skip_while(|line| !line.starts_with("why.back")).nth(1).unwrap();
        assert!(cause.contains(rule) && !cause.contains(other), "{cause}");
    }
}

#[test]
fn acceptances_with_another_ballot_are_mentioned() {
    let mut session = play("paxos nodes=3; plant n1 accepted=1.n1:tea; plant n2 accepted=2.n2:tea");
    shows(
        &mut session,
        "why-not choose tea",
        &["few-known", "other-ballot value=tea ballot=1.n1 node=n1 voters=n1"],
    );
}

#[test]
fn a_search_that_was_stopped_does_not_report_that_nothing_exists() {
    let session = play("raft nodes=3");
    let bounds = search::default_bounds_from(session.cluster());
    let mut search = Search::new(session.cluster(), "violated|length > 0", &bounds, 1).unwrap();
    assert_eq!(search.advance(1).unwrap().end, None);
    let answer = search.report().result_sentence(&MessageCatalog::from_entries(""));
    assert!(answer.starts_with("search.incomplete"), "{answer}");
}
