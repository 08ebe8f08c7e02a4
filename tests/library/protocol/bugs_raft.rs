//! Injected Raft bugs on random schedules: none panics, and each can be replayed. Their transcripts show which
//! guarantee they violate.

use crate::common::sessions::session;
use crate::common::tier::{by_tier, in_parallel, sample};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::TestRunner;
use std::collections::BTreeSet;
use synod::catalog;
use synod::model::{AdminCommand, Event, InjectedBug};
use synod::search::{self, Search, SearchEnd};
use synod::session::Session;
use synod::session::trace;

const MOVES: usize = 200;
const CASES: u32 = by_tier(1, 24);

fn bugs() -> impl Iterator<Item = &'static InjectedBug> {
    catalog::protocol("raft").unwrap().profile.bugs()
}

/// Random choices, two numbers for each event.
fn schedule() -> impl Strategy<Value = Vec<(u8, u16)>> {
    vec((any::<u8>(), any::<u16>()), MOVES)
}

fn pick<T: Clone>(of: &[T], number: u16) -> Option<T> {
    of.get(usize::from(number) % of.len().max(1)).cloned()
}

/// The event for such a choice: five of eight are deliveries.
fn event(session: &Session, (what, number): (u8, u16), asked: usize, forces: bool) -> Option<Event> {
    let enabled = session.cluster().enabled_events();
    let of = |wanted: fn(&Event) -> bool| {
        let fitting: Vec<Event> = enabled.iter().filter(|event| wanted(event)).cloned().collect();
        pick(&fitting, number)
    };
    let message = || pick(&session.cluster().messages_in_flight(), number).map(|flight| flight.message.id());
    let fire = || of(|event| matches!(event, Event::Timeout(..)));
    match what % 32 {
        0..20 => of(|event| matches!(event, Event::Deliver(_) | Event::Drop(_))).or_else(fire),
        20..23 => fire(),
        23..27 => {
            let facts = session.facts();
            let leaders: Vec<_> = facts.leaders().map(|node| node.id).collect();
            pick(&leaders, number).map(|node| Event::Request(node, format!("v{asked}").as_str().into()))
        }
        27 => message().map(Event::Drop),
        28 => message().map(Event::Duplicate),
        29 => of(|event| matches!(event, Event::Crash(_))),
        // Bypasses Raft, so committed entries may be lost.
        30 if forces && number % 4 == 0 => {
            let down = session.facts().down();
            let one = pick(&down.iter().collect::<Vec<_>>(), number / 4)?;
            Some(Event::Admin(one, AdminCommand::ForceMembers([one].into_iter().collect())))
        }
        _ => of(|event| matches!(event, Event::Restart(_))),
    }
}

#[test]
fn a_log_that_doubles_with_every_message_reaches_a_limit() {
    let mut run = session("raft", &[("nodes", "3")]);
    // No answer reaches the leader any more, so nothing is committed.
    let first = ["fire n1 election", "settle", "cut n2>n1", "cut n3>n1", "request n1 x", "settle"];
    let doubles = ["fire n1 heartbeat", "settle"].repeat(14);
    for line in [&first[..], &["break article-append"], &doubles].concat() {
        run.read(line, &mut |_| {}).unwrap();
    }
    run.read("expect n1.log|length == 1 and n2.log|length == 512", &mut |_| {}).unwrap();
}

fn play(session: &mut Session, moves: &[(u8, u16)], forces: bool) {
    for (asked, what) in moves.iter().enumerate() {
        if let Some(event) = event(session, *what, asked, forces) {
            let _ = session.apply(&event, &mut |_| {});
        }
    }
}

/// Replays a saved run.
fn reread(script: &str, cluster: &[(&str, &str)]) -> Session {
    let mut session = session("raft", cluster);
    for line in script.lines().skip(1) {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("`{line}`: {stop:?}\n{script}"));
    }
    session
}

/// The guarantees that are violated in some of the schedules.
fn broken_by(cluster: &[(&str, &str)]) -> BTreeSet<&'static str> {
    let forces = cluster.contains(&("option", "members=3"));
    let found = std::cell::RefCell::new(BTreeSet::new());
    let config = ProptestConfig { cases: CASES, failure_persistence: None, ..ProptestConfig::default() };
    let rng =
        proptest::test_runner::TestRng::from_seed(proptest::test_runner::RngAlgorithm::ChaCha, &[7; 32]);
    let result = TestRunner::new_with_rng(config, rng).run(&schedule(), |moves| {
        let mut session = session("raft", cluster);
        play(&mut session, &moves, forces);
        let again = reread(&session.script(), cluster);
        let (one, two) = (session.history(), again.history());
        prop_assert_eq!(one.len(), two.len());
        prop_assert_eq!(session.cluster().fingerprint(), again.cluster().fingerprint());
        prop_assert_eq!(trace::trace(one, one.cursor()), trace::trace(two, two.cursor()));
        let violations = &session.cluster().safety().violations;
        found.borrow_mut().extend(violations.iter().map(|violation| violation.guarantee));
        Ok(())
    });
    if let Err(failure) = result {
        panic!("{cluster:?}: {failure}");
    }
    found.into_inner()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_injected_bug_never_panics_and_its_runs_replay() {
    in_parallel(sample(bugs(), 4), |bug| {
        for &nodes in by_tier(&["3"][..], &["1", "3", "5"]) {
            let found = broken_by(&[("nodes", nodes), ("break", bug.name)]);
            println!("{} nodes={nodes}: {found:?}", bug.name);
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_forced_configuration_never_panics_and_its_runs_replay() {
    let found = broken_by(&[("nodes", "5"), ("option", "members=3")]);
    assert!(found.contains("durability"), "nothing was lost: {found:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn all_bugs_together_never_panic() {
    let all: Vec<&str> = bugs().map(|bug| bug.name).collect();
    for options in ["leader_noop=on", "batch=1"] {
        broken_by(&[("break", &all.join(",")), ("option", options)]);
        broken_by(&[("break", &all[1..].join(",")), ("option", options)]);
    }
    for pair in sample(all.windows(2), 8) {
        broken_by(&[("break", &pair.join(",")), ("option", "leader_noop=on")]);
    }
}

#[test]
fn without_an_injected_bug_the_same_schedules_break_nothing_and_make_progress() {
    assert_eq!(broken_by(&[("nodes", "3")]), BTreeSet::new());
    assert_eq!(broken_by(&[("nodes", "5"), ("option", "batch=1")]), BTreeSet::new());
    let mut session = session("raft", &[]);
    session.read("run until committed|length == 0 and leaders|length == 1", &mut |_| {}).unwrap();
    assert!(session.cluster().facts().leaders().all(|node| node.field("role") == Some("leader".into())));
}

#[test]
fn no_two_bugs_share_a_bit_or_a_name() {
    for entry in catalog::PROTOCOLS {
        let all: Vec<&InjectedBug> = entry.profile.bugs().collect();
        let bits: BTreeSet<u8> = all.iter().map(|bug| bug.bit).collect();
        let names: BTreeSet<&str> = all.iter().map(|bug| bug.name).collect();
        assert_eq!((bits.len(), names.len()), (all.len(), all.len()), "{}", entry.profile.name);
    }
}

#[test]
fn the_schedule_names_a_node_if_an_injected_bug_leaves_the_choice() {
    let mut session = session("raft", &[("break", "random-leader")]);
    session.read("run until leaders|length > 0 within 20", &mut |_| {}).unwrap();
    session.read("step 40", &mut |_| {}).unwrap();
    let again = reread(&session.script(), &[("break", "random-leader")]);
    assert_eq!(session.cluster().fingerprint(), again.cluster().fingerprint());
}

/// Tries every run in which all messages arrive, one client writes, and no timer fires.
#[test]
fn a_transfer_fails_only_if_the_leader_keeps_serving() {
    for (cluster, end) in
        [(&[("break", "transfer-keeps-serving")][..], SearchEnd::Found), (&[], SearchEnd::Exhausted)]
    {
        let mut session = session("raft", cluster);
        for line in ["fire n1 election", "settle", "transfer n1>n2"] {
            session.read(line, &mut |_| {}).unwrap();
        }
        let mut bounds = search::default_bounds(session.setup().profile());
        for (name, value) in [("requests", "1"), ("timeouts", "0"), ("drops", "0")] {
            search::set_bound(&mut bounds, name, value).unwrap();
        }
        let until = "leaders == [] and messages == []";
        let mut search = Search::new(session.cluster(), until, &bounds, 2).unwrap();
        while search.progress().end.is_none() {
            search.advance(100_000).unwrap();
        }
        assert_eq!(search.progress().end, Some(end), "{cluster:?}");
    }
}

#[test]
fn a_pending_change_is_lost_with_its_leader() {
    let mut session = session("raft", &[("nodes", "4"), ("option", "members=3")]);
    for line in [
        "fire n1 election",
        "settle",
        "request n1 members=n1,n2,n3,n4",
        // The empty entry that it waits for reaches no other server.
        "drop n1>n2 append",
        "drop n1>n3 append",
        "fire n2 election",
        "settle",
        "expect n2.role == 'leader' and clients[0].state == 'unknown'",
        "fire n1 election",
        "settle",
        "request n1 x=1",
        "settle",
        "expect n1.role == 'leader' and n1.commit_index == 2 and n1.members|length == 3",
    ] {
        session.read(line, &mut |_| {}).unwrap();
    }
}
