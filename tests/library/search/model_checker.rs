//! The search finds shortest runs that can be played, misses nothing within its bounds, and does not depend on threads
//! or slices.

use crate::common::tier::sample;
use crate::search::oracle::{self, Relation};
use synod::catalog::{self, Setup};
use synod::model::NodeId;
use synod::search::{self, Bounds, Granularity, Search, SearchEnd, SearchProgress};
use synod::session::Session;

const VIOLATED: &str = "violated|length > 0";
/// The same without symmetry reduction.
const PLAINLY: &str = "violated|length > 0 and nodes|length > 0";

fn setup(protocol: &str, broken: &[&str]) -> Setup {
    let mut setup = Setup::new(catalog::protocol(protocol).unwrap());
    broken.iter().for_each(|name| setup.set("break", name).unwrap());
    setup
}

fn bounds(setup: &Setup, rows: &[(&str, &str)]) -> Bounds {
    let mut bounds = search::default_bounds(setup.profile());
    rows.iter().for_each(|(name, value)| search::set_bound(&mut bounds, name, value).unwrap());
    bounds
}

/// Runs a search to completion, in slices of this size.
fn run(setup: &Setup, until: &str, bounds: &Bounds, threads: usize, slice: u64) -> (Search, SearchProgress) {
    let sim = setup.start().unwrap();
    let mut search = Search::new(&*sim, until, bounds, threads).unwrap();
    while search.progress().end.is_none() {
        search.advance(slice).unwrap();
    }
    let progress = search.progress();
    (search, progress)
}

/// Plays the run that was found, and returns its number of events.
fn played(setup: &Setup, search: &Search) -> usize {
    let found = search.found_events().unwrap();
    let mut session = Session::new(setup.clone()).unwrap();
    for line in search::to_commands(session.cluster().fork().as_ref(), &found) {
        session.read(&line.to_string(), &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
    }
    session.read(&format!("expect {}", search.goal_text()), &mut |_| {}).unwrap();
    assert_eq!(session.history().len(), found.len());
    found.len()
}

/// The results that must not depend on threads and slices.
fn same(progress: SearchProgress) -> SearchProgress {
    SearchProgress { bytes: 0, ..progress }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_run_of_two_phase_commit_within_the_bounds_is_all_or_nothing() {
    let setup = setup("two-phase-commit", &[]);
    let late = bounds(&setup, &[("requests", "2"), ("crashes", "1"), ("drops", "any"), ("late", "1")]);
    let copies =
        bounds(&setup, &[("requests", "1"), ("crashes", "1"), ("duplicates", "1"), ("timeouts", "1")]);
    for bounds in [late, Bounds { granularity: Granularity::Message, ..copies }] {
        let (search, progress) = run(&setup, VIOLATED, &bounds, 2, 50_000);
        assert!(
            search.found_events().is_none() && progress.end == Some(SearchEnd::Exhausted),
            "{progress:?}"
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn own_value_breaks_agreement_by_the_shortest_run() {
    let setup = setup("paxos", &["own-value"]);
    let bounds = bounds(&setup, &[("drops", "any")]);
    let (search, progress) = run(&setup, "'agreement' in violated", &bounds, 1, 50_000);
    assert_eq!((played(&setup, &search), progress.depth, progress.end), (14, 14, Some(SearchEnd::Found)));
    // The same commands violate nothing in the correct protocol.
    let lines = search::to_commands(&*setup.start().unwrap(), &search.found_events().unwrap());
    let mut right = setup;
    right.injected_bugs.clear();
    let mut session = Session::new(right).unwrap();
    lines.into_iter().for_each(|line| drop(session.run(line, &mut |_| {}).unwrap()));
    assert!(session.cluster().safety().violations.is_empty());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_commit_old_term_loses_a_committed_entry_in_the_shortest_run() {
    // The first five of its twenty-two events.
    let setup = self::setup("raft", &["commit-old-term"]);
    let mut session = Session::new(setup.clone()).unwrap();
    for line in [
        "fire n1 election",
        "deliver n1>n2 vote",
        "deliver n2>n1 vote-reply",
        "request n1 X",
        "fire n2 election",
    ] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let nodes = NodeId::all(2).collect();
    let bounds =
        Bounds { request_targets: nodes, ..self::bounds(&setup, &[("max-term", "4"), ("requests", "1")]) };
    let until = "'leader_completeness' in violated";
    let mut search = Search::new(session.cluster(), until, &bounds, 2).unwrap();
    while search.advance(50_000).unwrap().end.is_none() {}
    let found = search.found_events().unwrap();
    let lines = search::to_commands(session.cluster(), &found);
    let right = self::setup("raft", &[]);
    let script = session.script();
    let mut twin = Session::new(right).unwrap();
    script.lines().skip(1).for_each(|line| drop(twin.read(line, &mut |_| {}).unwrap()));
    for line in &lines {
        session.read(&line.to_string(), &mut |_| {}).unwrap();
        drop(twin.read(&line.to_string(), &mut |_| {}));
    }
    session.read(&format!("expect {until}"), &mut |_| {}).unwrap();
    assert_eq!(session.history().len(), 22);
    assert!(twin.cluster().safety().violations.is_empty());
}

#[test]
fn a_vote_counts_in_the_term_that_its_node_comes_back_to() {
    // With `forget-term`, n2 votes for n1 in terms 1 and 2, and after a crash for n3 in term 1.
    let mut session = Session::new(setup("raft", &["forget-term"])).unwrap();
    for line in [
        "fire n1 election",
        "deliver n1>n2 vote",
        "fire n3 election",
        "fire n1 election",
        "drop n1>n3 vote",
        "drop n1>n3 vote",
        "drop n3>n1 vote",
    ] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let rows = [("timeouts", "0"), ("requests", "0"), ("crashes", "1"), ("max-term", "2")];
    let bounds = bounds(session.setup(), &rows);
    let until = "'one_vote_per_term' in violated and n1.role == 'leader' and n2.current_term == 1";
    let mut search = Search::new(session.cluster(), until, &bounds, 1).unwrap();
    while search.advance(10_000).unwrap().end.is_none() {}
    let found = search.found_events().unwrap();
    for line in search::to_commands(session.cluster(), &found) {
        session.read(&line.to_string(), &mut |_| {}).unwrap();
    }
    session.read(&format!("expect {until}"), &mut |_| {}).unwrap();
}

#[test]
fn clients_send_meaningful_requests() {
    for (protocol, until, line, row) in [
        ("passive", "n1.number == 1", "request n1 X", ("max-view", "2")),
        ("multi-paxos", "n1.proposer", "request n1 X", ("max-round", "1")),
        ("two-phase-commit", "n1.open|length > 0", "request n1 n2-=30 n3+=30", ("timeouts", "0")),
    ] {
        let setup = setup(protocol, &[]);
        let mut bounds = bounds(&setup, &[]);
        search::set_option(&mut bounds, row.0, row.1, setup.profile(), 3, setup.names()).unwrap();
        let (search, _) = run(&setup, until, &bounds, 1, 50_000);
        let found = search.found_commands().iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(found, [line]);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_an_exhaustive_search_finds_no_violation_in_the_correct_protocols() {
    let cases = [
        ("paxos", vec![("max-round", "1")]),
        ("paxos", vec![("max-round", "1"), ("crashes", "1")]),
        ("multi-paxos", vec![("max-round", "1")]),
        ("raft", vec![("max-term", "2")]),
        ("raft", vec![("max-term", "2"), ("requests", "1"), ("crashes", "1"), ("heartbeats", "1")]),
    ];
    for (protocol, rows) in sample(cases, 3) {
        let setup = setup(protocol, &[]);
        let (_, progress) = run(&setup, VIOLATED, &bounds(&setup, &rows), 2, 50_000);
        assert_eq!(progress.end, Some(SearchEnd::Exhausted), "{protocol} {rows:?}");
        assert!(progress.states > 500, "{protocol} {rows:?}: {progress:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_threads_and_slices_change_nothing() {
    let broken = setup("paxos", &["own-value"]);
    let right = setup("raft", &[]);
    let cases = [
        (&broken, "'agreement' in violated", bounds(&broken, &[])),
        (&broken, "n2.promised == '2.n2' and chosen|length == 1", bounds(&broken, &[])),
        (&right, VIOLATED, bounds(&right, &[("max-term", "2"), ("drops", "any")])),
        (&right, VIOLATED, bounds(&right, &[("states", "30000"), ("drops", "any")])),
        (&right, "'commit-by-majority' in last_rules and sent > 7", bounds(&right, &[("max-term", "2")])),
    ];
    for (setup, until, bounds) in cases {
        let (one, progress) = run(setup, until, &bounds, 1, u64::MAX);
        for (threads, slice) in [(2, u64::MAX), (2, 5_000), (3, 777), (1, 1_000)] {
            let (other, again) = run(setup, until, &bounds, threads, slice);
            assert_eq!(same(progress), same(again), "{until}, {threads} threads, slices of {slice}");
            assert_eq!(
                one.found_events(),
                other.found_events(),
                "{until}, {threads} threads, slices of {slice}"
            );
        }
    }
}

/// Two nodes that both get requests.
fn relation(broken: &[&str], requests: usize) -> Relation {
    let mut setup = setup("paxos", broken);
    setup.config.nodes = 2;
    Relation { setup, asked: NodeId::all(2).collect(), requests, timeouts: 0, crashes: 0, guarantee: None }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_stateright_finds_the_same_shortest_run_for_a_raft_bug() {
    for (broken, guarantee, crashes) in [
        ("article-request-vote", "one_vote_per_term", 0),
        ("article-request-vote", "election_safety", 0),
        ("random-leader", "election_safety", 0),
        ("forget-vote", "one_vote_per_term", 1),
        ("forget-term", "one_vote_per_term", 1),
    ] {
        let setup = setup("raft", &[broken]);
        let relation = Relation {
            setup: setup.clone(),
            asked: Vec::new(),
            requests: 0,
            timeouts: 1,
            crashes,
            guarantee: Some(guarantee),
        };
        let crashes = crashes.to_string();
        let rows = [("timeouts", "1"), ("max-term", "any"), ("requests", "0"), ("crashes", crashes.as_str())];
        let bounds = Bounds { granularity: Granularity::Message, ..bounds(&setup, &rows) };
        let until = format!("'{guarantee}' in violated");
        let (search, _) = run(&setup, &until, &bounds, 1, u64::MAX);
        let verdict = oracle::check(relation);
        assert!(verdict.shortest.is_some(), "{broken}, {guarantee}");
        assert_eq!(search.found_events().map(|found| found.len()), verdict.shortest, "{broken}, {guarantee}");
    }
}

#[test]
fn stateright_sees_the_same_states_and_the_same_shortest_run() {
    for (broken, requests) in sample([(&[][..], 1), (&[], 2), (&["own-value"], 2)], 3) {
        let relation = relation(broken, requests);
        let setup = relation.setup.clone();
        let requests = requests.to_string();
        let rows = [("timeouts", "0"), ("max-round", "any"), ("requests", requests.as_str())];
        let bounds = Bounds { granularity: Granularity::Message, ..bounds(&setup, &rows) };
        let (search, progress) = run(&setup, PLAINLY, &bounds, 1, u64::MAX);
        let verdict = oracle::check(relation);
        assert_eq!(search.found_events().map(|found| found.len()), verdict.shortest, "{broken:?}");
        if verdict.shortest.is_none() {
            assert_eq!(progress.states, verdict.states as u64, "{broken:?}, {requests} requests");
            assert_eq!(progress.end, Some(SearchEnd::Exhausted));
        } else {
            played(&setup, &search);
        }
    }
}

#[test]
fn stateright_sees_the_same_in_a_paxos_that_shares_no_code_with_this_one() {
    for (nodes, requests, own_value) in sample([(2, 2, false), (3, 1, false), (2, 2, true), (3, 2, true)], 2)
    {
        let mut setup = setup("paxos", if own_value { &["own-value"] } else { &[] });
        setup.config.nodes = nodes;
        let model = oracle::paxos::Paxos { nodes, proposers: 2, requests, own_value };
        let count = requests.to_string();
        let rows = [("timeouts", "0"), ("max-round", "any"), ("requests", count.as_str())];
        let bounds = Bounds { granularity: Granularity::Message, ..bounds(&setup, &rows) };
        let (search, progress) = run(&setup, PLAINLY, &bounds, 2, 100_000);
        let verdict = model.check();
        assert_eq!(
            search.found_events().map(|found| found.len()),
            verdict.shortest,
            "{nodes} nodes, {requests} requests"
        );
        if !own_value {
            assert_eq!(progress.states, verdict.states as u64, "{nodes} nodes, {requests} requests");
        }
    }
}

#[test]
fn stateright_sees_the_same_in_a_multi_paxos_that_shares_no_code_with_this_one() {
    // Two commands need two slots.
    for (nodes, proposers, own_value) in sample([(2, 1, false), (2, 2, false), (2, 2, true)], 3) {
        let mut setup = setup("multi-paxos", if own_value { &["own-value"] } else { &[] });
        setup.config.nodes = nodes;
        let model = oracle::multi_paxos::MultiPaxos { nodes, proposers, requests: 2, own_value };
        let rows = [("timeouts", "0"), ("max-round", "any"), ("requests", "2")];
        let request_targets = NodeId::all(proposers).collect();
        let bounds = Bounds { granularity: Granularity::Message, request_targets, ..bounds(&setup, &rows) };
        let (search, progress) = run(&setup, "'agreement' in violated", &bounds, 2, 100_000);
        let verdict = model.check();
        println!("{nodes} {proposers} {own_value}: {verdict:?}");
        assert_eq!(search.found_events().map(|found| found.len()), verdict.shortest, "{proposers} proposers");
        if !own_value {
            assert_eq!(progress.states, verdict.states as u64, "{proposers} proposers");
        }
    }
}

#[test]
fn the_exchange_grain_finds_no_shorter_run_than_the_message_grain() {
    let setup = setup("raft", &[]);
    for until in ["leaders|length == 1", "committed|length == 1", "told|length == 1"] {
        let exchange = bounds(&setup, &[("drops", "any")]);
        let message = Bounds { granularity: Granularity::Message, ..exchange };
        let (by_exchange, by_message) =
            (run(&setup, until, &exchange, 1, 10_000).0, run(&setup, until, &message, 1, 10_000).0);
        assert!(played(&setup, &by_message) <= played(&setup, &by_exchange), "{until}");
    }
}

#[test]
fn late_messages_are_bounded() {
    // Two leaders at the same time: n1 never learns about term 2. Its old request arriving late changes nothing.
    let setup = setup("raft", &[]);
    let until = "'stale-vote' in rules and leaders|length == 1";
    let late = |late: &str| {
        bounds(&setup, &[("late", late), ("drops", "any"), ("max-term", "2"), ("requests", "0")])
    };
    let (without, _) = run(&setup, until, &late("0"), 1, 10_000);
    let (with, _) = run(&setup, until, &late("1"), 1, 10_000);
    let with = played(&setup, &with);
    assert!(without.found_events().is_none_or(|found| found.len() >= with));
}

#[test]
fn messages_in_flight_are_what_the_search_says() {
    for (protocol, until) in
        [("raft", "messages|length == 1 and leaders|length == 1"), ("paxos", "messages|length == 2")]
    {
        let setup = setup(protocol, &[]);
        let sim = setup.start().unwrap();
        let mut search = Search::new(&*sim, until, &bounds(&setup, &[]), 1).unwrap();
        search.advance(u64::MAX).unwrap();
        let mut session = Session::new(setup).unwrap();
        for event in search.found_events().unwrap() {
            session.apply(&event, &mut |_| {}).unwrap();
        }
        session.read(&format!("expect {until}"), &mut |_| {}).unwrap();
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn bounds_are_respected() {
    let setup = setup("raft", &[]);
    let end = |rows: &[(&str, &str)], until: &str| run(&setup, until, &bounds(&setup, rows), 1, 10_000).1;
    assert_eq!(end(&[("depth", "3")], VIOLATED).end, Some(SearchEnd::DepthLimit));
    let few = end(&[("states", "500")], VIOLATED);
    assert_eq!((few.end, few.states), (Some(SearchEnd::StateLimit), 500));
    for (rows, until) in [
        (vec![("max-term", "1")], "n1.current_term == 2"),
        (vec![("timeouts", "0")], "n1.current_term == 1"),
        (vec![("requests", "1"), ("max-term", "1")], "n1.log|length == 2"),
        (vec![("crashes", "0"), ("max-term", "1")], "down|length == 1"),
        (vec![("crashes", "1"), ("max-term", "1"), ("requests", "0")], "down|length == 2"),
        (vec![("heartbeats", "0"), ("max-term", "1")], "'heartbeat' in rules"),
    ] {
        assert_eq!(end(&rows, until).end, Some(SearchEnd::Exhausted), "{rows:?}");
    }
    assert_eq!(
        end(&[("heartbeats", "1"), ("max-term", "1")], "'heartbeat' in rules").end,
        Some(SearchEnd::Found)
    );
    assert_eq!(end(&[("crashes", "2"), ("max-term", "1")], "down|length == 2").end, Some(SearchEnd::Found));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_unspecified_bounds_are_widened() {
    let from = setup("raft", &[]).start().unwrap();
    for (until, events) in [("down|length == 1", 1), ("'heartbeat' in rules", 4), ("n1.current_term == 4", 4)]
    {
        let mut search = Search::begin(&*from, &search::parse(until, &*from).unwrap(), 2).unwrap();
        while search.advance(100_000).unwrap().end.is_none() {}
        assert_eq!(search.found_events().map(|found| found.len()), Some(events), "{until}");
    }
}

#[test]
fn dueling_proposers_are_not_a_dead_end() {
    let mut session = Session::new(setup("paxos", &[])).unwrap();
    for line in [
        "request n1 X",
        "request n2 Y",
        "deliver n1>n1 prepare",
        "deliver n1>n3 prepare",
        "deliver n2>n2 prepare",
    ] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let bounds = search::dead_end_bounds(session.setup().profile());
    let mut search = Search::for_dead_end(session.cluster(), &bounds, 1).unwrap();
    search.advance(u64::MAX).unwrap();
    assert!(search.found_events().is_some());
    for line in ["crash n1", "crash n2"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let mut search = Search::for_dead_end(session.cluster(), &bounds, 1).unwrap();
    search.advance(u64::MAX).unwrap();
    assert_eq!((search.found_events(), search.progress().end), (None, Some(SearchEnd::Exhausted)));
}

/// The number of nodes, the injected bug, and the bounds.
type Setting<'a> = (&'a str, &'a str, &'a [(&'a str, &'a str)]);

/// An expression about single nodes switches symmetry reduction off; the result must be the same.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_symmetry_reduction_changes_no_result() {
    let one_round = [("timeouts", "0"), ("max-round", "1")];
    let paxos: &[Setting<'_>] = &[
        ("3", "", &[("requests", "1"), ("drops", "any"), ("timeouts", "1")]),
        ("3", "own-value", &[("drops", "any"), ("timeouts", "0")]),
        ("3", "own-value", &one_round),
        ("3", "adopt-if-majority", &one_round),
        ("3", "no-ballots", &[("timeouts", "0"), ("grain", "message")]),
        ("3", "no-promise", &[("timeouts", "0"), ("late", "1")]),
        ("3", "forget-all", &[("drops", "any"), ("timeouts", "0"), ("crashes", "1")]),
        ("4", "quorum-half", &one_round),
        ("4", "", &[("requests", "1"), ("timeouts", "1")]),
    ];
    let raft: &[Setting<'_>] = &[
        ("3", "", &[("requests", "1"), ("max-term", "2"), ("crashes", "1")]),
        ("3", "forget-vote", &[("crashes", "1")]),
        ("3", "clear-log", &[("drops", "any")]),
        ("3", "commit-own-length", &[("drops", "any")]),
    ];
    for (protocol, rows) in [("paxos", paxos), ("raft", raft)] {
        for (nodes, broken, rows) in rows {
            let mut setup =
                setup(protocol, if broken.is_empty() { &[] } else { std::slice::from_ref(broken) });
            setup.set("nodes", nodes).unwrap();
            let (grains, rows): (Vec<_>, Vec<_>) =
                rows.iter().copied().partition(|(name, _)| *name == "grain");
            let granularity =
                if grains.is_empty() { Granularity::RequestAndReply } else { Granularity::Message };
            let bounds = Bounds { granularity, ..bounds(&setup, &rows) };
            let (found, alike) = run(&setup, VIOLATED, &bounds, 2, 50_000);
            let (plainly, plain) = run(&setup, PLAINLY, &bounds, 2, 50_000);
            let events = |search: &Search| search.found_events().map(|found| found.len());
            println!("{protocol} {nodes} {broken}: {} states for {}", alike.states, plain.states);
            assert_eq!((alike.end, events(&found)), (plain.end, events(&plainly)), "{protocol} {broken}");
            assert!(alike.states <= plain.states);
        }
    }
}

#[test]
fn with_elections_the_first_bounds_for_a_bug_allow_a_ballot_to_start() {
    let mut setup = setup("multi-paxos", &["forget-promise"]);
    setup.set("option", "elections=on").unwrap();
    let first = synod::search::bounds_to_try(&*setup.start().unwrap(), "violated")[0];
    assert_eq!((first.timeouts, first.crashes), (None, Some(1)));
}
