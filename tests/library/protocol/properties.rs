//! Properties that hold for every schedule.
//!
//! A schedule is a list of random events, most of them deliveries: uniform choice would lose so many messages that
//! nothing is ever chosen. The program's own guarantees check it, and an independent [`ReferenceChecker`] that sees
//! only the changes of each node.

use crate::common::options::each_turned_on;
use crate::common::sessions::session;
use crate::common::tier::{FULL, by_tier};
use crate::search::reference_checker::ReferenceChecker;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{FileFailurePersistence, RngAlgorithm, TestCaseError, TestRng, TestRunner};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use synod::catalog::{self, Setup};
use synod::model::{Activity, AdminCommand, Datum, Event, Link, NodeId, NodeSet, PartitionGroups};
use synod::session::Session;
use synod::session::trace;
use synod::sim::{Step, parse};

/// The events in a schedule, and the schedules for a property.
const MOVES: usize = 300;
const CASES: u32 = by_tier(2, 64);

// ---------------------------------------------------------------------------------------------- schedules

/// The kind of an event, and a number that chooses among the possible ones.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Move {
    Deliver(u16),
    Fire(u16),
    Request(u16),
    Crash(u16),
    Restart(u16),
    Drop(u16),
    Duplicate(u16),
    Cut(u16),
    Part(u16),
    Heal,
    Members(u16),
    Compact(u16),
    Transfer(u16),
}

/// 13 of 16 events are deliveries; most of the others are requests, timeouts and restarts.
fn a_move() -> impl Strategy<Value = Move> {
    let other = prop_oneof![
        5 => any::<u16>().prop_map(Move::Fire),
        4 => any::<u16>().prop_map(Move::Request),
        2 => any::<u16>().prop_map(Move::Crash),
        4 => any::<u16>().prop_map(Move::Restart),
        2 => any::<u16>().prop_map(Move::Drop),
        2 => any::<u16>().prop_map(Move::Duplicate),
        1 => any::<u16>().prop_map(Move::Cut),
        1 => any::<u16>().prop_map(Move::Part),
        3 => Just(Move::Heal),
    ];
    prop_oneof![13 => any::<u16>().prop_map(Move::Deliver), 3 => other]
}

fn schedule() -> impl Strategy<Value = Vec<Move>> {
    vec(a_move(), MOVES)
}

/// The same with changes of members, snapshots and leadership transfers.
pub(crate) fn schedule_with_admin_commands() -> impl Strategy<Value = Vec<Move>> {
    let order = prop_oneof![
        any::<u16>().prop_map(Move::Members),
        any::<u16>().prop_map(Move::Compact),
        any::<u16>().prop_map(Move::Transfer),
    ];
    vec(prop_oneof![12 => a_move(), 1 => order], MOVES)
}

fn pick<T: Clone>(of: &[T], number: u16) -> Option<T> {
    of.get(usize::from(number) % of.len().max(1)).cloned()
}

fn node(session: &Session, number: u16) -> NodeId {
    NodeId::new(1 + (number % u16::from(session.setup().config.nodes)) as u8).unwrap()
}

fn leaders(session: &Session) -> Vec<NodeId> {
    let leads = |id: &NodeId| {
        let facts = session.cluster().node(*id);
        facts.up && facts.status.activity == Activity::Leading
    };
    session.setup().config.node_ids().filter(leads).collect()
}

/// A request to add or remove a server. One in eight asks for two changes, which must be refused.
fn members(session: &Session, number: u16) -> Option<Event> {
    let leader = pick(&leaders(session), number / 128)?;
    let Some(Datum::Nodes(mut list)) = session.cluster().node(leader).field("members") else { return None };
    for other in [number, number / 16].into_iter().take(1 + usize::from(number.is_multiple_of(8))) {
        let other = node(session, other);
        let _ = list.insert(other) || list.remove(other);
    }
    // One in three new servers is a learner first.
    let learns = pick(&session.setup().config.node_ids().collect::<Vec<_>>(), number / 32);
    let learns = learns.filter(|node| number.is_multiple_of(3) && !list.contains(*node));
    let learns = learns.map_or(String::new(), |node| format!(",{node}:learner"));
    Some(Event::Request(leader, format!("members={list}{learns}").as_str().into()))
}

/// A request, half of the time to a leader if there is one.
fn request(session: &Session, number: u16, asked: usize) -> Event {
    let leaders = leaders(session);
    let at =
        pick(&leaders, number / 2).filter(|_| number.is_multiple_of(2)).unwrap_or(node(session, number / 2));
    Event::Request(at, format!("v{}", asked % 4).as_str().into())
}

/// The event for a random choice, if it is possible. Without messages, a delivery is replaced by a request or a
/// timeout, so that a schedule never stops.
pub(crate) fn event_of(session: &Session, what: Move, asked: usize) -> Option<Event> {
    let enabled = session.cluster().enabled_events();
    let all = |wanted: fn(&Event) -> bool| enabled.iter().filter(|event| wanted(event)).cloned().collect();
    let arrivals: Vec<Event> = all(|event| matches!(event, Event::Deliver(_) | Event::Drop(_)));
    let timers: Vec<Event> = all(|event| matches!(event, Event::Timeout(..)));
    let message = |number| {
        let flights = session.cluster().messages_in_flight();
        pick(&flights, number).map(|flight| flight.message.id())
    };
    match what {
        Move::Deliver(number) => {
            let idle = || pick(&timers, number / 4).filter(|_| number % 4 == 0);
            pick(&arrivals, number).or_else(idle).or_else(|| Some(request(session, number / 4, asked)))
        }
        Move::Fire(number) => pick(&timers, number),
        Move::Request(number) => Some(request(session, number, asked)),
        Move::Crash(number) => Some(Event::Crash(node(session, number))),
        Move::Restart(number) => {
            let down: Vec<Event> = all(|event| matches!(event, Event::Restart(_)));
            pick(&down, number)
        }
        Move::Drop(number) => message(number).map(Event::Drop),
        Move::Duplicate(number) => message(number).map(Event::Duplicate),
        Move::Cut(number) => {
            let (from, to) = (node(session, number), node(session, number / 16));
            (from != to).then_some(Event::Cut(Link::one_way(from, to)))
        }
        Move::Part(number) => {
            let (left, right): (Vec<NodeId>, Vec<NodeId>) =
                session.setup().config.node_ids().partition(|node| (number >> node.index()) & 1 == 0);
            let groups: Vec<NodeSet> =
                [left, right].into_iter().filter(|group| !group.is_empty()).map(NodeSet::from_iter).collect();
            Some(Event::Partition(PartitionGroups(groups)))
        }
        Move::Heal => Some(Event::Heal(None)),
        Move::Members(number) => members(session, number),
        Move::Compact(number) => Some(Event::Admin(node(session, number), AdminCommand::Compact)),
        Move::Transfer(number) => {
            let to = AdminCommand::TransferLeadership(node(session, number));
            pick(&leaders(session), number / 16).map(|leader| Event::Admin(leader, to))
        }
    }
}

// ---------------------------------------------------------------------------------------------- running

/// Plays a schedule to its end, or to the first error from the reference checker.
fn play(session: &mut Session, moves: &[Move]) -> (ReferenceChecker, Result<(), String>) {
    let mut witness = ReferenceChecker::new(session.setup().config.quorum());
    for (asked, what) in moves.iter().enumerate() {
        let Some(event) = event_of(session, *what, asked) else { continue };
        let mut verdict = Ok(());
        // Some events are refused, such as a request to a node that is down.
        let _ = session.apply(&event, &mut |step: &Arc<Step>| verdict = witness.see(step));
        if verdict.is_err() {
            return (witness, verdict);
        }
    }
    (witness, Ok(()))
}

fn runner(name: &'static str) -> TestRunner {
    let config = ProptestConfig {
        cases: CASES,
        max_shrink_iters: 4_000,
        failure_persistence: Some(Box::new(FileFailurePersistence::WithSource("regressions"))),
        source_file: Some(file!()),
        test_name: Some(name),
        ..ProptestConfig::default()
    };
    // With few schedules, the checks that most of them make progress would sometimes fail by chance.
    let fixed = TestRng::deterministic_rng(RngAlgorithm::XorShift);
    if FULL { TestRunner::new(config) } else { TestRunner::new_with_rng(config, fixed) }
}

/// Checks that no schedule violates a guarantee, and that most of them make progress, as the test would prove nothing
/// otherwise. Returns the number of events and the rules followed.
fn holds(
    name: &'static str,
    protocol: &'static str,
    settings: &[(&str, &str)],
    schedules: &impl Strategy<Value = Vec<Move>>,
) -> (usize, u128) {
    let (cases, useful, events, rules) = (Cell::new(0), Cell::new(0), Cell::new(0), Cell::new(0));
    let result = runner(name).run(schedules, |moves| {
        let mut session = session(protocol, settings);
        let (witness, verdict) = play(&mut session, &moves);
        verdict.map_err(TestCaseError::fail)?;
        let safety = session.facts().safety;
        rules.set(rules.get() | safety.applied_rules);
        let violations = safety.violations;
        prop_assert!(violations.is_empty(), "{violations:?}");
        cases.set(cases.get() + 1);
        useful.set(useful.get() + usize::from(witness.made_progress()));
        events.set(events.get() + session.history().len());
        Ok(())
    });
    if let Err(failure) = result {
        panic!("{protocol} {settings:?}: {failure}");
    }
    let (useful, cases) = (useful.get(), cases.get());
    assert!(2 * useful > cases, "{protocol} {settings:?}: only {useful} of {cases} got somewhere");
    (events.get(), rules.get())
}

#[test]
fn no_schedule_breaks_paxos() {
    for nodes in ["3", "5"] {
        for option in ["refusals=on", "refusals=off", "accepted_to=everyone"] {
            holds("no_schedule_breaks_paxos", "paxos", &[("nodes", nodes), ("option", option)], &schedule());
        }
    }
}

/// Like [`holds`], for the protocols that the reference checker does not know. `adapt` replaces or omits each event.
fn keeps_its_guarantees(protocol: &'static str, adapt: impl Fn(&Session, Event) -> Option<Event>) {
    let replies = Cell::new(0);
    for nodes in ["3", "5"] {
        let result = runner(protocol).run(&schedule(), |moves| {
            let mut session = session(protocol, &[("nodes", nodes)]);
            for (asked, what) in moves.iter().enumerate() {
                if let Some(event) = event_of(&session, *what, asked).and_then(|event| adapt(&session, event))
                {
                    let _ = session
                        .apply(&event, &mut |step| replies.set(replies.get() + step.acknowledged.len()));
                }
            }
            let violations = session.facts().safety.violations;
            prop_assert!(violations.is_empty(), "{violations:?}");
            Ok(())
        });
        result.unwrap_or_else(|failure| panic!("{protocol} with {nodes} nodes: {failure}"));
    }
    assert!(replies.get() > CASES as usize, "{protocol}: only {} replies", replies.get());
}

#[test]
fn no_schedule_breaks_two_phase_commit() {
    keeps_its_guarantees("two-phase-commit", |session, event| match event {
        Event::Request(..) => Some(Event::Request(node(session, 0), "n2-=30 n3+=30".into())),
        other => Some(other),
    });
}

#[test]
fn no_schedule_without_a_takeover_breaks_primary_backup() {
    keeps_its_guarantees("passive", |_, event| match event {
        Event::Timeout(_, timer, _) if timer.name == "takeover" => None,
        other => Some(other),
    });
}

#[test]
fn no_schedule_without_faults_or_concurrent_requests_breaks_active_replication() {
    keeps_its_guarantees("active", |session, event| match event {
        Event::Request(..) if session.cluster().messages_in_flight().is_empty() => Some(event),
        Event::Deliver(_) => Some(event),
        _ => None,
    });
}

#[test]
fn no_schedule_breaks_paxos_with_separate_roles() {
    for (nodes, acceptors) in [("5", "acceptors=3"), ("7", "acceptors=4")] {
        for option in ["refusals=off", "accepted_to=everyone"] {
            let settings = [("nodes", nodes), ("option", acceptors), ("option", option)];
            holds("no_schedule_breaks_paxos_with_separate_roles", "paxos", &settings, &schedule());
        }
    }
}

#[test]
fn no_schedule_breaks_multi_paxos() {
    for nodes in ["3", "5"] {
        holds("no_schedule_breaks_multi_paxos", "multi-paxos", &[("nodes", nodes)], &schedule());
    }
}

#[test]
fn no_schedule_breaks_multi_paxos_with_elections() {
    for nodes in ["3", "5"] {
        let settings = [("nodes", nodes), ("option", "elections=on")];
        holds("no_schedule_breaks_multi_paxos_with_elections", "multi-paxos", &settings, &schedule());
    }
}

#[test]
fn no_schedule_breaks_raft() {
    for nodes in ["3", "5"] {
        // These two need retries and changes of members, which other tests have.
        for option in &each_turned_on(&["leader_noop=off"], "raft", &["serials", "joint"]) {
            let option = option.as_str();
            let both = ("option", if option == "check_quorum=on" { "prevote=on" } else { "batch=2" });
            holds(
                "no_schedule_breaks_raft",
                "raft",
                &[("nodes", nodes), ("option", option), both],
                &schedule(),
            );
        }
    }
}

#[test]
fn no_schedule_breaks_raft_while_members_change_and_logs_are_compacted() {
    // Joint consensus has its own tests.
    let settings = each_turned_on(&["batch=1", "witnesses=1"], "raft", &["joint"]);
    let (name, mut events, mut rules) = ("no_schedule_breaks_raft_at_work", 0, 0);
    for (option, members) in settings.iter().zip(["members=3", "members=2", "members=5"].iter().cycle()) {
        let settings = [("nodes", "5"), ("option", *members), ("option", option.as_str())];
        let (more, followed) = holds(name, "raft", &settings, &schedule_with_admin_commands());
        (events, rules) = (events + more, rules | followed);
    }
    let known = catalog::protocol("raft").unwrap().profile.rules;
    for name in ["change-members", "change-waits", "leader-removed", "take-snapshot", "load", "called"] {
        let place = known.iter().position(|rule| rule.name == name).unwrap();
        assert!(!FULL || rules & (1 << place) != 0, "no schedule reaches {name}");
    }
    assert!(events > by_tier(3_000, 100_000), "only {events} events");
}

// ---------------------------------------------------------------------------------------------- injected bugs

/// The guarantees that a fixed set of schedules violates, and how often the reference checker reports an error.
fn broken_by(protocol: &str, bug: Option<&str>) -> (BTreeSet<&'static str>, usize) {
    let (mut found, mut objections) = (BTreeSet::new(), 0);
    for seed in 1..=by_tier(12, 64) {
        let rng = TestRng::from_seed(RngAlgorithm::XorShift, &[seed; 16]);
        let mut runner = TestRunner::new_with_rng(ProptestConfig::default(), rng);
        let moves = schedule().new_tree(&mut runner).unwrap().current();
        let mut session = session(protocol, &[("nodes", "3")]);
        if let Some(name) = bug {
            session.read(&format!("break {name}"), &mut |_| {}).unwrap();
        }
        let (_, verdict) = play(&mut session, &moves);
        objections += usize::from(verdict.is_err());
        found.extend(session.cluster().safety().violations.iter().map(|violation| violation.guarantee));
    }
    (found, objections)
}

#[test]
fn own_value_breaks_agreement_and_nothing_else() {
    assert_eq!(broken_by("paxos", None), (BTreeSet::new(), 0));
    let (found, objections) = broken_by("paxos", Some("own-value"));
    assert_eq!(found, BTreeSet::from(["agreement"]));
    assert!(objections > 0, "the witness overlooks it");
}

#[test]
fn commit_old_term_leaves_elections_and_logs_alone() {
    assert_eq!(broken_by("raft", None), (BTreeSet::new(), 0));
    let (found, _) = broken_by("raft", Some("commit-old-term"));
    for guarantee in ["election_safety", "one_vote_per_term", "log_matching", "terms_never_fall"] {
        assert!(!found.contains(guarantee), "{guarantee}");
    }
}

// ---------------------------------------------------------------------------------------------- replaying

/// An event, or a command that moves through the history.
#[derive(Clone, Copy, Debug)]
enum Walk {
    Act(Move),
    Hold(u16),
    Release(u16),
    Schedule(u8),
    Wait(u8),
    Back(u8),
    Forward(u8),
    Goto(u16),
    Branch(u8),
    Switch(u8),
    Break(bool),
    Other(u8),
}

/// Commands that are valid in any run.
const OTHER: &[&str] = &[
    "slow n2 80..120ms",
    "slow n1>n3 0..1s",
    "slow n2",
    "run 0..20ms",
    "pause n2",
    "resume n2",
    "wipe n3",
    "restore n3 0",
    "restore n1 3",
    "read n1 x local",
    "again 1 n2",
];

fn walk() -> impl Strategy<Value = Vec<Walk>> {
    let step = prop_oneof![
        24 => a_move().prop_map(Walk::Act),
        2 => any::<u16>().prop_map(Walk::Hold),
        1 => any::<u16>().prop_map(Walk::Release),
        4 => (1..6_u8).prop_map(Walk::Schedule),
        2 => any::<u8>().prop_map(Walk::Wait),
        2 => (0..40_u8).prop_map(Walk::Back),
        1 => (1..9_u8).prop_map(Walk::Forward),
        1 => any::<u16>().prop_map(Walk::Goto),
        1 => any::<u8>().prop_map(Walk::Branch),
        1 => any::<u8>().prop_map(Walk::Switch),
        1 => any::<bool>().prop_map(Walk::Break),
        3 => any::<u8>().prop_map(Walk::Other),
    ];
    vec(step, 1..MOVES)
}

/// Rejected commands change nothing.
fn wander(session: &mut Session, walk: &[Walk]) {
    let bug = if session.setup().profile().name == "paxos" { "own-value" } else { "commit-old-term" };
    for (asked, step) in walk.iter().enumerate() {
        let flights = session.cluster().messages_in_flight();
        let message = |number| pick(&flights, number).map(|flight| flight.message.id());
        let event = match step {
            Walk::Act(what) => event_of(session, *what, asked),
            Walk::Hold(number) => message(*number).map(Event::Hold),
            Walk::Release(number) => message(*number).map(Event::Release),
            _ => None,
        };
        if let Some(event) = event {
            let _ = session.apply(&event, &mut |_| {});
            continue;
        }
        let line = match step {
            Walk::Act(_) | Walk::Hold(_) | Walk::Release(_) => continue,
            Walk::Schedule(events) => format!("step {events}"),
            Walk::Wait(milliseconds) => format!("run {}ms", 1 + u16::from(*milliseconds) / 4),
            Walk::Back(moments) => format!("back {}", 1 + moments),
            Walk::Forward(moments) => format!("forward {moments}"),
            Walk::Goto(moment) => format!("goto {}", usize::from(*moment) % (session.history().len() + 1)),
            Walk::Branch(number) => format!("branch twig-{number}"),
            Walk::Switch(number) => {
                let branches = session.history().branches();
                format!("switch {}", branches[usize::from(*number) % branches.len()].name)
            }
            Walk::Other(number) => OTHER[usize::from(*number) % OTHER.len()].into(),
            Walk::Break(on) => format!("{} {bug}", if *on { "break" } else { "mend" }),
        };
        let _ = session.read(&line, &mut |_| {});
    }
}

fn reread(script: &str) -> Session {
    let mut lines = script.lines();
    let first =
        parse::parse_cluster(lines.next().unwrap()).unwrap().expect("a script begins with its cluster");
    let mut setup = Setup::new(catalog::protocol(&first.protocol.as_ref().unwrap().0).unwrap());
    setup.apply_command(&first).unwrap();
    let mut session = Session::new(setup).unwrap();
    for line in lines {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("`{line}`: {stop:?}\n{script}"));
    }
    session
}

/// The branches by name, each with its start and its end.
fn branches(session: &Session) -> BTreeMap<&str, (usize, usize)> {
    session
        .history()
        .branches()
        .iter()
        .map(|branch| (branch.name.as_str(), (branch.fork_point, branch.tip)))
        .collect()
}

fn same(one: &Session, other: &Session) -> Result<(), TestCaseError> {
    let (left, right) = (one.history(), other.history());
    prop_assert_eq!(left.len(), right.len());
    prop_assert_eq!(left.cursor(), right.cursor());
    prop_assert_eq!(&left.branch().name, &right.branch().name);
    prop_assert_eq!(branches(one), branches(other));
    prop_assert_eq!(one.cluster().fingerprint(), other.cluster().fingerprint());
    prop_assert_eq!(one.cluster().time(), other.cluster().time());
    prop_assert_eq!(one.cluster().step_count(), other.cluster().step_count());
    for branch in left.branches() {
        prop_assert_eq!(trace::trace(left, branch.tip), trace::trace(right, branch.tip), "{}", branch.name);
    }
    prop_assert_eq!(trace::trace(left, left.cursor()), trace::trace(right, right.cursor()));
    Ok(())
}

/// Checks that a saved run replays to the same states and saves as the same script, and that undo and redo lead to
/// the same cluster.
fn replays(name: &'static str, protocol: &'static str, plants: &[&str]) {
    let sizes = prop_oneof![Just("3"), Just("5")];
    let result =
        runner(name).run(&(sizes, any::<u16>(), any::<bool>(), walk()), |(nodes, seed, planted, walk)| {
            let mut session = session(protocol, &[("nodes", nodes), ("seed", &seed.to_string())]);
            for plant in plants.iter().filter(|_| planted) {
                session.read(plant, &mut |_| {}).unwrap();
            }
            wander(&mut session, &walk);
            let script = session.script();
            let again = reread(&script);
            same(&session, &again)?;
            prop_assert_eq!(&script, &again.script());

            let (here, time) = (session.cluster().fingerprint(), session.cluster().time());
            let depth = session.cluster().step_count();
            for distance in
                [1, depth / 2, depth].into_iter().filter(|distance| (1..=depth).contains(distance))
            {
                session.read(&format!("back {distance}"), &mut |_| {}).unwrap();
                prop_assert_eq!(session.cluster().step_count(), depth - distance);
                session.read(&format!("forward {distance}"), &mut |_| {}).unwrap();
                prop_assert_eq!((session.cluster().fingerprint(), session.cluster().time()), (here, time));
            }
            same(&session, &again)
        });
    if let Err(failure) = result {
        panic!("{protocol}: {failure}");
    }
}

#[test]
fn a_saved_paxos_run_makes_the_same_states() {
    replays(
        "a_saved_paxos_run_makes_the_same_states",
        "paxos",
        &["plant n1 promised=2.n3 accepted=1.n1:A", "plant n2 accepted=2.n3:B"],
    );
}

#[test]
fn a_saved_raft_run_makes_the_same_states() {
    replays(
        "a_saved_raft_run_makes_the_same_states",
        "raft",
        &["plant n1 term=3 vote=n2 log=1:a,1:b", "plant n2 term=2 log=1:a,2:c"],
    );
}
