//! Stale reads, found by search: `local` and `leader` allow them, `index` and `log` never within the same bounds, and
//! `lease` only if a clock runs too fast. Also a thousand elections, compared with the published formula.

use crate::common::tier::by_tier;
use std::sync::atomic::AtomicUsize;
use synod::catalog::{self, Setup};
use synod::experiments::measure::Plan;
use synod::search::{self, Bounds, Search, SearchEnd};
use synod::session::Session;

const STALE: &str = "clients|selectattr('stale')|list|length > 0";

/// A leader with one write that all servers have; then one more write, one read and one more election.
fn sought(mode: &str, options: &[&str], limits: &[(&'static str, &str)]) -> (Search, Session) {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    options.iter().for_each(|option| setup.set("option", option).unwrap());
    let mut run = Session::new(setup).unwrap();
    for line in ["fire n1 election", "settle", "request n1 x=0", "settle", "fire n1 heartbeat", "settle"] {
        run.read(line, &mut |_| {}).unwrap();
    }
    let usual = [("read", mode), ("requests", "1"), ("timeouts", "1"), ("max-term", "2")];
    (seek(&run, &[&usual[..], limits].concat()), run)
}

/// Searches for a stale read from the current state.
fn seek(run: &Session, limits: &[(&'static str, &str)]) -> Search {
    let mut bounds: Bounds = search::default_bounds_from(run.cluster());
    for (name, value) in limits {
        search::set_option(&mut bounds, name, value, run.setup().profile(), 3, run.names()).unwrap();
    }
    let mut search = Search::new(run.cluster(), STALE, &bounds, 2).unwrap();
    while search.progress().end.is_none() {
        search.advance(100_000).unwrap();
    }
    search
}

/// Plays the run that was found, and checks that the clients' answers contradict each other.
fn is_played(mode: &str, options: &[&str], limits: &[(&'static str, &str)]) -> usize {
    let (search, mut run) = sought(mode, options, limits);
    let lines = search.found_commands();
    for line in &lines {
        run.read(&line.to_string(), &mut |_| {}).unwrap();
    }
    run.read(&format!("expect {STALE}"), &mut |_| {}).unwrap();
    lines.len()
}

#[test]
fn a_read_without_a_quorum_may_be_stale() {
    // n1 writes x=1, one other server has it, and the third is asked.
    assert_eq!(is_played("local", &[], &[]), 4);
    // Another server must be elected first: the old leader does not know it, or the new one does not know what is
    // committed.
    assert!(is_played("leader", &[], &[]) > 4);
}

/// Searches from the start for a run in which no order explains all answers, and plays it.
fn shortest_violation(protocol: &str) -> Vec<String> {
    let mut setup = Setup::new(catalog::protocol(protocol).unwrap());
    setup.config.nodes = 3;
    let mut run = Session::new(setup).unwrap();
    let mut search =
        Search::new(run.cluster(), "not linearizable", &search::default_bounds_from(run.cluster()), 2)
            .unwrap();
    while search.progress().end.is_none() {
        search.advance(100_000).unwrap();
    }
    let lines: Vec<String> = search.found_commands().iter().map(ToString::to_string).collect();
    for line in lines.iter().map(String::as_str).chain(["expect not linearizable and clients|length == 2"]) {
        run.read(line, &mut |_| {}).unwrap();
    }
    lines
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_shortest_contradiction_is_found() {
    assert_eq!(shortest_violation("active"), ["request n1 x=1", "deliver n1>n1 command", "read n2 x local"]);
    // The server that completes the majority does not know it yet.
    let lines = shortest_violation("raft");
    assert!(lines.len() == 7 && lines[6] == "read n2 x local", "{lines:?}");
}

#[test]
fn responses_from_before_the_search_count() {
    let (_, mut run) = sought("local", &[], &[("requests", "0"), ("timeouts", "0")]);
    for line in ["request n1 x=1", "settle"] {
        run.read(line, &mut |_| {}).unwrap();
    }
    // Only n1 knows that the second write is committed.
    let search = seek(&run, &[("read", "local"), ("requests", "0"), ("timeouts", "0")]);
    assert_eq!(search.found_events().map(|events| events.len()), Some(1));
}

#[test]
fn what_clients_asked_for_is_found() {
    let (_, run) = sought("local", &[], &[("requests", "0"), ("timeouts", "0")]);
    let found = |until: &str| {
        let mut search =
            Search::new(run.cluster(), until, &search::default_bounds_from(run.cluster()), 1).unwrap();
        search.advance(100_000).unwrap();
        search.found_events().map(|events| events.len())
    };
    assert_eq!(found("clients|length > 1"), Some(1));
    assert_eq!(found("(clients|last).state == 'refused'"), Some(1));
    assert_eq!(found("clients[1].state == 'told' and clients[1].kind == 'write'"), Some(3));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_read_with_a_quorum_is_never_stale() {
    for mode in ["index", "log"] {
        let (search, _) = sought(mode, &[], &[]);
        assert_eq!(
            (search.progress().end, search.found_events()),
            (Some(SearchEnd::Exhausted), None),
            "{mode}"
        );
        assert!(search.progress().states > 1_000, "{mode}: {:?}", search.progress());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lease_read_is_stale_only_with_a_fast_clock() {
    let (search, _) = sought("lease", &["lease=on"], &[("timeouts", "0")]);
    assert_eq!((search.progress().end, search.found_events()), (Some(SearchEnd::Exhausted), None));
    assert!(is_played("lease", &["lease=on"], &[("timeouts", "2"), ("max-term", "3")]) > 4);
}

/// Ongaro's dissertation, chapter 9: of five servers four are up and start their timers together. Timeouts are from one
/// range, and messages take a part of it. The votes are split if three servers become candidates before the first
/// request arrives.
#[test]
fn votes_are_split_as_often_as_the_formula_says() {
    let choose = |k: i32| f64::from([1, 4, 6, 4, 1][k as usize]);
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    let runs = by_tier(200, 4_000);
    for (key, value) in [("nodes", "5"), ("option", "timeouts=1000..2000")] {
        setup.set(key, value).unwrap();
    }
    let plan = Plan::new(&setup, &["latency=10,100,200"], runs).unwrap();
    let lines = ["crash n5", "step 25"];
    let values = plan.play(&lines, "leaders_of(1)|length == 0", 2, &AtomicUsize::new(0)).unwrap();
    for ((spread, part), printed) in
        plan.distributions(&values).iter().zip([0.01, 0.1, 0.2]).zip([0.0006, 0.052, 0.181])
    {
        let formula: f64 =
            (2..=4).map(|k| choose(k) * f64::powi(part, k) * f64::powi(1.0 - part, 4 - k)).sum();
        assert!((formula - printed).abs() < 0.0005, "{formula}");
        let seen = spread.count as f64 / runs as f64;
        let deviation = (formula * (1.0 - formula) / runs as f64).sqrt();
        assert!((seen - formula).abs() < 3.0 * deviation, "{part}: {seen} {formula}");
    }
}
