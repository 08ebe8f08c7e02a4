//! The shortest harmful run of each injected bug: the tables of the rules must agree with the search.
//!
//! The fast tier checks the short runs. Rows with more than a million states are checked only on request:
//! `cargo test-full --test library long_rows -- --ignored`.

use crate::common::tier::{FULL, in_parallel, sample};
use std::collections::BTreeSet;
use std::time::Instant;
use synod::catalog::{PROTOCOLS, Setup, protocol};

use synod::model::{BugEffect, Event, MinimalCounterexample, NodeId, Profile};
use synod::search::{self, Bounds, DeadEndVerdict, Granularity, Search, SearchEnd, SearchProgress};
use synod::session::Session;
use synod::sim::Simulation;

/// Rows with more states than this are marked with `states any`, and checked only on request.
const FEW: u64 = 1_000_000;
const MAX_BYTES: u64 = 4_000_000_000;

fn rows() -> impl Iterator<Item = (&'static Profile, &'static MinimalCounterexample)> {
    PROTOCOLS.iter().flat_map(|entry| entry.profile.counterexamples.iter().map(|row| (entry.profile, row)))
}

fn is_long(row: &MinimalCounterexample) -> bool {
    row.bounds.contains(&("states", "any"))
}

/// The rows that this tier searches. The number of states grows exponentially with the length of the run.
fn rows_of_tier() -> impl Iterator<Item = (&'static Profile, &'static MinimalCounterexample)> {
    rows().filter(|(_, row)| !is_long(row) && (FULL || row.step_count <= 7))
}

/// The cluster of a row after its setup commands. Commands that are impossible without the bug are
/// skipped.
pub(crate) fn start(setup: &Setup, row: &MinimalCounterexample) -> Session {
    let mut session = Session::new(setup.clone()).unwrap();
    for line in row.setup_commands {
        let done = session.read(line, &mut |_| {});
        assert!(done.is_ok() || setup.injected_bugs.is_empty(), "{line}: {done:?}");
    }
    session
}

pub(crate) fn setting(profile: &'static Profile, row: &MinimalCounterexample) -> (Setup, Bounds) {
    let mut setup = Setup::new(protocol(profile.name).unwrap());
    setup.set("break", row.bug.name).unwrap();
    let mut bounds = search::default_bounds(profile);
    for (name, value) in row.bounds {
        match *name {
            "nodes" | "option" => setup.set(name, value).unwrap(),
            "grain" => {
                bounds.granularity =
                    if *value == "message" { Granularity::Message } else { Granularity::RequestAndReply }
            }
            "ask" => {
                bounds.request_targets =
                    value.split(',').map(|node| node.parse::<NodeId>().unwrap()).collect()
            }
            _ => search::set_bound(&mut bounds, name, value).unwrap(),
        }
    }
    (setup, bounds)
}

pub(crate) fn searched(
    from: &dyn Simulation,
    until: &str,
    bounds: &Bounds,
) -> (Option<Vec<Event>>, SearchProgress) {
    let mut search = Search::new(from, until, bounds, 2).unwrap();
    while search.progress().end.is_none() {
        search.advance(100_000).unwrap();
    }
    (search.found_events(), search.progress())
}

/// The state after these events.
fn after(from: &dyn Simulation, events: &[Event]) -> Box<dyn Simulation> {
    let mut sim = from.fork();
    for event in events {
        let time = sim.time();
        sim.apply(event, time).unwrap();
    }
    sim
}

fn verdict(at: &dyn Simulation) -> DeadEndVerdict {
    let bounds = Bounds { states: Some(FEW), ..search::dead_end_bounds(at.profile()) };
    let mut search = Search::for_dead_end(at, &bounds, 2).unwrap();
    while search.progress().end.is_none() {
        search.advance(100_000).unwrap();
    }
    search.dead_end_verdict()
}

/// Repeats the search of a row.
fn check(profile: &'static Profile, row: &MinimalCounterexample) {
    let (name, until) = (row.bug.name, row.goal_expression());
    let (setup, bounds) = setting(profile, row);
    let (begun, from) = (Instant::now(), start(&setup, row));
    let (found, progress) = searched(from.cluster(), &until, &bounds);
    println!("{name} {until}: {progress:?} {:?}", begun.elapsed());
    let found = found.unwrap_or_else(|| panic!("{name}: {until} is not reached"));
    assert_eq!(found.len(), row.step_count as usize, "{name}: {until}");
    assert_eq!(is_long(row), progress.states > FEW, "{name}, {until}: {} states", progress.states);
    assert!(progress.bytes < MAX_BYTES && progress.end == Some(SearchEnd::Found), "{name}: {progress:?}");
    let mut right = setup.clone();
    right.injected_bugs.clear();
    if matches!(row.effect, BugEffect::DeadEnd(_)) {
        let is_dead =
            |verdict| matches!(verdict, DeadEndVerdict::DeadEnd | DeadEndVerdict::StuckDuringOutage(_));
        let at = |found: &[Event]| verdict(&*after(from.cluster(), found));
        assert!(is_dead(at(&found)), "{name}");
        assert!(!is_dead(at(&found[..found.len() - 1])), "{name}, an event sooner");
        let kept = after(start(&right, row).cluster(), &found);
        assert!(matches!(verdict(&*kept), DeadEndVerdict::CanProgress(_)), "{name}, kept");
    } else {
        let mut session = start(&right, row);
        for line in search::to_commands(from.cluster(), &found) {
            // Commands that are impossible without the bug are skipped.
            let _ = session.run(line, &mut |_| {});
        }
        assert!(session.cluster().safety().violations.is_empty(), "{name}, kept");
    }
}

#[test]
fn each_bug_that_does_harm_has_a_row_with_a_guarantee_of_its_protocol() {
    let harms: BTreeSet<&str> = rows().map(|(_, row)| row.bug.name).collect();
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        let all: BTreeSet<&str> = profile.bugs().map(|bug| bug.name).collect();
        let in_table: BTreeSet<&str> = profile.counterexamples.iter().map(|row| row.bug.name).collect();
        assert_eq!(all.intersection(&harms).copied().collect::<BTreeSet<_>>(), in_table);
        let guarantees: Vec<&str> = profile.guarantees.iter().map(|guarantee| guarantee.id).collect();
        for row in profile.counterexamples {
            if let BugEffect::Violates(id) = row.effect {
                assert!(guarantees.contains(&id), "{id}");
            }
        }
    }
}

#[test]
fn the_search_finds_the_shortest_rows_of_the_table() {
    let shortest = rows_of_tier().filter(|(_, row)| row.step_count <= 3);
    let checked = in_parallel(shortest, |(profile, row)| check(profile, row));
    assert!(!checked.is_empty(), "no row was checked");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_search_finds_what_the_table_says() {
    let checked = in_parallel(sample(rows_of_tier(), 3), |(profile, row)| check(profile, row));
    assert!(!checked.is_empty(), "no row was checked");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_search_for_any_violation_needs_no_bounds() {
    let violations = rows_of_tier().filter(|(_, row)| matches!(row.effect, BugEffect::Violates(_)));
    in_parallel(sample(violations, 3), |(profile, row)| {
        let (setup, _) = setting(profile, row);
        let from = start(&setup, row);
        let asked = search::parse(&row.goal_expression(), from.cluster()).unwrap();
        let mut search = Search::begin(from.cluster(), &asked, 2).unwrap();
        while search.advance(100_000).unwrap().end.is_none() {}
        let found = search.found_events().map(|found| found.len());
        assert_eq!(found, Some(row.step_count as usize), "{}: {}", row.bug.name, row.goal_expression());
    });
}

#[test]
#[ignore = "up to a minute each: cargo test-full --test library long_rows -- --ignored"]
fn heavy_the_search_finds_what_the_table_says_in_the_long_rows() {
    for (profile, row) in rows().filter(|(_, row)| is_long(row)) {
        check(profile, row);
    }
}
