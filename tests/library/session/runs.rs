//! Several runs in one session.

use crate::common::sessions::session_after;
use synod::session::Session;

#[test]
fn a_new_cluster_starts_a_run_and_keeps_the_previous_one() {
    let mut session =
        session_after("raft", &[], &["fire n1 election", "settle", "cluster nodes=5", "fire n5 election"]);
    assert_eq!((session.setup().config.nodes, session.history().len()), (5, 1));
    let script = session.script();
    let (again, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none() && again.script() == script, "{stop:?}\n{script}\n{}", again.script());
    assert!(Session::is_saved_run(&script));
    session.read("switch run-1", &mut |_| {}).unwrap();
    assert_eq!((session.setup().config.nodes, session.facts().leaders().count()), (3, 1));
    let script = session.script();
    let (again, _) = Session::from_script(&script).unwrap();
    assert!(again.script() == script && again.setup().config.nodes == 3 && Session::is_saved_run(&script));
    assert!(session.read("branch run-2", &mut |_| {}).is_err(), "the name is taken");
}

#[test]
fn empty_runs_are_not_kept() {
    let session =
        session_after("raft", &[], &["cluster paxos", "cluster raft nodes=4", "reset", "start over"]);
    assert_eq!((session.other_runs().count(), session.setup().config.nodes), (0, 4));
}

#[test]
fn runs_are_kept_up_to_a_limit_and_more_are_refused() {
    let mut session = session_after("raft", &[], &[]);
    let stop = (0..100).find_map(|_| {
        session.read("step", &mut |_| {}).unwrap();
        session.read("reset", &mut |_| {}).err()
    });
    assert!(stop.is_some() && session.history().len() == 1, "the present run stays");
}

fn log(session: &Session, node: usize) -> String {
    let log = session.facts().nodes[node].log().unwrap();
    (1..=log.last_index()).map(|index| log.entry(index).unwrap().to_string()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_run_begins_with_the_logs_of_an_exam_paper() {
    let mut session = session_after("raft", &[], &["given n1 1,1,2 term=3 vote=n2; n2 1,1; n5 1 1 2 down"]);
    assert_eq!((log(&session, 0), log(&session, 1)), ("1:1a 1:2a 2:3b".into(), "1:1a 1:2a".into()));
    assert_eq!(log(&session, 4), log(&session, 0), "equal entries are equal");
    let facts = session.facts();
    assert_eq!((facts.nodes.len(), facts.nodes[4].up, facts.nodes[0].epoch), (5, false, 3));
    // n2 gets no vote from n1, whose log is newer.
    for line in ["fire n2 election", "fire n2 election", "deliver n2>n1 vote #2"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let facts = session.facts();
    assert_eq!(facts.messages.last().unwrap().field("vote_granted"), Some(false.into()));
    // After an event, `given` begins another run and keeps this one.
    session.read("given n1 1,2 leader commit=1; n2 1", &mut |_| {}).unwrap();
    let facts = session.facts();
    assert_eq!((facts.leaders().count(), log(&session, 4), session.history().len()), (1, "".into(), 0));
    assert!(facts.nodes[0].knows_committed(1) && !facts.nodes[0].knows_committed(2));
    session.read("run 200ms", &mut |_| {}).unwrap();
    assert_eq!(log(&session, 2), log(&session, 0), "the leader goes on from there");
    let script = session.script();
    let (again, stop) = Session::from_script(&script).unwrap();
    assert!(
        stop.is_none() && again.script() == script && Session::is_saved_run(&script),
        "{stop:?}\n{script}"
    );
}

#[test]
fn invalid_logs_are_refused_at_the_wrong_word() {
    let mut session = session_after("raft", &[], &["fire n1 election"]);
    for (line, column) in [
        ("given n1 2,1", 10),
        ("given n1 1,x", 10),
        ("given n12 1", 7),
        ("given", 0),
        ("given n1 1 commit=2", 12),
    ] {
        match session.read(line, &mut |_| {}) {
            Err(synod::session::CommandError::Invalid(error)) => {
                assert_eq!(error.column.unwrap_or(0), column, "{line} {error:?}");
            }
            other => panic!("{line}: {other:?}"),
        }
    }
    assert_eq!(session.history().len(), 1, "the run stays as it was");
}

#[test]
fn commands_of_operators_change_the_members() {
    let mut session = session_after(
        "raft",
        &[],
        &["fire n1 election", "settle", "request n1 x", "settle", "crash n3", "back 1"],
    );
    let before = (log(&session, 0), session.history().len(), session.history().branches().len());
    session.read("add n4", &mut |_| {}).unwrap();
    assert_eq!((log(&session, 0), session.history().len(), session.history().branches().len()), before);
    let members = |session: &Session| session.facts().nodes[0].field("members").unwrap().to_string();
    assert_eq!((session.facts().nodes.len(), members(&session)), (4, "n1, n2, n3".into()));
    for (line, after) in [
        ("promote n4", "n1, n2, n3, n4"),
        ("remove n3", "n1, n2, n4"),
        ("members n1, n2", "n1, n2"),
        ("members members=n1,n2,n3", "n1, n2, n3"),
        ("members n1,n2,n3,n4:learner", "n1, n2, n3"),
        ("promote n4", "n1, n2, n3, n4"),
        ("force n4 n1, n2, n3, n4", "n1, n2, n3, n4"),
        ("snapshot n1", "n1, n2, n3, n4"),
    ] {
        session.read(if line.starts_with("force") { "crash n4" } else { "settle" }, &mut |_| {}).unwrap();
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
        session.read("settle", &mut |_| {}).unwrap();
        assert_eq!(members(&session), after, "{line}");
    }
    for line in ["add n4", "add n7", "promote n4", "set n2 prevote=off"] {
        assert!(session.read(line, &mut |_| {}).is_err(), "{line}");
    }
    for line in ["cluster option=members=n1,n2,n3", "cluster paxos", "reset"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    assert!(session.read("add n5", &mut |_| {}).is_err(), "Paxos has no list of members");
}

#[test]
fn the_leader_of_a_term_was_elected_by_a_majority() {
    let paper = "n1 1,2,4; n2 1,2; n3 1,2; n4 1; n5 1,3";
    let papers = [paper.into(), paper.replace("4;", "4 leader;"), paper.replace(",4;", ";")];
    for given in papers.map(|paper| format!("given {paper}")) {
        let mut session = session_after("raft", &[], &["cluster nodes=5", &given, "crash n1"]);
        for line in ["fire n5 election", "settle", "fire n3 election", "settle", "fire n2 election", "settle"]
        {
            session.read(line, &mut |_| {}).unwrap();
            assert!(session.facts().safety.violations.is_empty(), "{given}: {line}");
        }
        assert!(session.facts().leaders().all(|leader| leader.epoch > 4), "{given}");
    }
    let session = session_after("raft", &[], &["given n1 1,4 leader; n2 1 term=1; n3 1 term=1"]);
    assert_eq!(session.given_contradiction().unwrap().key, "given.votes");
}

#[test]
fn another_number_of_servers_has_all_of_them_as_members() {
    let session = session_after("raft", &[], &["fire n1 election", "settle", "add n4", "cluster nodes=5"]);
    assert_eq!(session.members().unwrap().len(), 5);
}
