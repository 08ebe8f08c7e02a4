//! The purpose of each protocol: prospects, suggested searches, and open work.

use crate::protocol::questions::check;
use synod::catalog::{Setup, protocol};
use synod::session::Session;

/// The possible outcomes of a state, each with whether it already holds.
fn prospects(session: &Session) -> String {
    let facts = session.facts();
    let outcomes = (facts.profile.liveness.possible_outcomes)(&facts).into_iter();
    let said = outcomes.map(|one| format!("{} {}: {}", one.name, one.subject, (one.predicate)(&facts)));
    said.collect::<Vec<_>>().join(", ")
}

/// The suggested searches.
fn queries(session: &Session) -> String {
    let facts = session.facts();
    let queries = (facts.profile.liveness.suggested_searches)(&facts).into_iter();
    queries.map(|query| query.goal).collect::<Vec<_>>().join("; ")
}

/// The nodes that wait for progress, and the finished requests.
fn work(session: &Session) -> String {
    let (facts, mut said) = (session.facts(), Vec::new());
    let liveness = &facts.profile.liveness;
    said.extend(
        facts
            .nodes
            .iter()
            .filter(|node| (liveness.is_waiting)(node, &facts))
            .map(|node| format!("{} waits", node.id)),
    );
    let done =
        facts.clients.newest_first().filter(|(_, request)| (liveness.was_executed)(request, &facts.safety));
    said.extend(done.map(|(number, _)| format!("{number} is done")));
    said.join(", ")
}

#[test]
fn entries_can_be_committed_and_lost() {
    check(
        "cluster raft nodes=3 seed=1",
        prospects,
        &[
            ("fire n1 election", ""),
            ("deliver n1>n2 vote", ""),
            ("deliver n2>n1 vote-reply", ""),
            ("request n1 x", "committed 1  1:x: false, lost 1  1:x: false"),
            ("fire n3 election", "committed 1  1:x: false, lost 1  1:x: false"),
            ("fire n3 election", "committed 1  1:x: false, lost 1  1:x: false"),
            ("deliver n3>n2 vote #2", "committed 1  1:x: false, lost 1  1:x: false"),
            ("deliver n2>n3 vote-reply", "committed 1  1:x: false, lost 1  1:x: false"),
            (
                "request n3 y",
                "committed 1  1:x: false, lost 1  1:x: false, committed 1  2:y: false, lost 1  2:y: false",
            ),
            (
                "deliver n3>n2 append #2",
                "committed 1  1:x: false, lost 1  1:x: false, committed 1  2:y: false, lost 1  2:y: false",
            ),
            (
                "deliver n2>n3 append-reply",
                "committed 1  1:x: false, lost 1  1:x: true, committed 1  2:y: true, safe 1  2:y: true",
            ),
        ],
    );
    check(
        "cluster two-phase-commit nodes=3 seed=1",
        prospects,
        &[("request n1 n2-=30 n3+=30", "carried 1: false"), ("settle", "carried 1: true")],
    );
}

#[test]
fn a_value_or_a_command_can_be_chosen() {
    check(
        "cluster paxos nodes=3 seed=1",
        prospects,
        &[("request n1 X", "chosen X: false"), ("settle", "chosen X: true")],
    );
    check(
        "cluster multi-paxos nodes=3 seed=1",
        prospects,
        &[
            ("request n1 x=1", "chosen x=1: false"),
            ("settle", "chosen x=1: true"),
            ("request n1 y=1", "chosen x=1: true, chosen y=1: false"),
        ],
    );
}

#[test]
fn an_entry_is_lost_once_no_log_has_it() {
    let mut session = Session::new(Setup::new(protocol("raft").unwrap())).unwrap();
    let mut play = |lines: &str| {
        lines.split("; ").for_each(|line| drop(session.read(line, &mut |_| {}).unwrap()));
        session.facts()
    };
    let facts =
        play("fire n1 election; deliver n1>n2 vote; deliver n2>n1 vote-reply; request n1 x; request n1 y");
    let outcomes = (facts.profile.liveness.possible_outcomes)(&facts);
    let lost = |facts| {
        let lost = outcomes.iter().filter(|one| one.name == "lost");
        lost.map(|one| (one.predicate)(facts)).collect::<Vec<_>>()
    };
    assert_eq!(lost(&facts), [false, false]);
    assert!(
        outcomes.iter().all(|one| one.is_desirable == (one.name == "committed")),
        "nobody wants to lose them"
    );
    let facts = play("fire n3 election; fire n3 election; deliver n3>n2 vote #2; deliver n2>n3 vote-reply");
    assert_eq!(lost(&facts), [false, false], "n1 has them still");
    // Nothing is committed yet, neither these entries nor their replacements.
    assert_eq!(lost(&play("request n3 z; deliver n3>n1 append #2")), [true, true]);
}

#[test]
fn a_search_is_offered_for_conditions_that_do_not_hold_yet() {
    let told = "nodes|selectattr('decided', 'none')|list|length == 0";
    check(
        "cluster paxos nodes=3 seed=1",
        queries,
        &[
            ("request n1 X", &format!("chosen|length > 0; 'X' in chosen; {told}")),
            ("request n2 it's", &format!("chosen|length > 0; 'X' in chosen; {told}")),
        ],
    );
    check(
        "cluster raft nodes=3 seed=1",
        queries,
        &[
            ("fire n1 election", "leaders|length > 0; committed|length > 0; leaders|length > 1"),
            ("settle", "committed|length > 0; leaders|length > 1"),
        ],
    );
}

#[test]
fn a_search_is_offered_for_what_each_protocol_is_about() {
    check(
        "cluster multi-paxos nodes=3 seed=1",
        queries,
        &[("request n1 x=1", "chosen|length > 0"), ("settle", "chosen|length > 1")],
    );
    check("cluster passive nodes=3 seed=1", queries, &[("settle", "primaries|length > 1")]);
    check(
        "cluster two-phase-commit nodes=3 seed=1",
        queries,
        &[("settle", "not n1.up and in_doubt|length > 0")],
    );
}

#[test]
fn work_is_done_once_it_is_chosen_or_committed() {
    let steps = [("request n1 x=1", "n1 waits"), ("settle", "0 is done")];
    check("cluster multi-paxos nodes=3 seed=1", work, &steps);
    check("cluster passive nodes=3 seed=1", work, &steps);
    check(
        "cluster two-phase-commit nodes=3 seed=1",
        work,
        &[("request n1 n2-=1", "n1 waits"), ("deliver n1>n2", "n1 waits, n2 waits"), ("settle", "")],
    );
    check("cluster paxos nodes=3 seed=1", work, &steps);
    check(
        "cluster raft nodes=3 seed=1",
        work,
        &[&[("fire n1 election", ""), ("settle", "")], &steps[..]].concat(),
    );
}
