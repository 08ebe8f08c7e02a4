//! The history: readers, and summaries of events.

use crate::common::sessions::session_after;
use synod::catalog::{self, Setup};
use synod::model::{Activity, FieldPart};
use synod::protocol::raft::PROFILE;
use synod::protocol::raft::fields::{LOG, NEXT, ROLE, TERM, VOTE, VOTES};
use synod::session::Session;
use synod::session::trace::trace;
use synod::sim::history::HistoryReader;
use synod::sim::history::timeline::Timeline;

const THREE_NODES: &[(&str, &str)] = &[("nodes", "3")];

// ---------------------------------------------------------------------------------------------- readers

#[test]
fn a_reader_sees_past_states_and_changes_nothing() {
    let mut session = Session::new(Setup::new(catalog::protocol("raft").unwrap())).unwrap();
    let mut seen = vec![(session.cluster().fingerprint(), 0)];
    for line in ["step 70", "goto 40", "branch other", "step 5"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    for id in 1..=session.history().len() {
        let (sim, steps) = session.history().replay(id);
        seen.push((sim.fingerprint(), steps.last().unwrap().1.number));
    }
    let cursor = session.history().cursor();
    let mut reader = HistoryReader::new(session.history(), 0);
    for id in (0..seen.len()).chain([3, 74, 0, 71, 72, 41]) {
        let step = reader.move_to(session.history(), id);
        assert_eq!((reader.cluster().fingerprint(), step.map_or(0, |step| step.number)), seen[id], "{id}");
    }
    assert_eq!(session.history().cursor(), cursor);
}

#[test]
fn a_branchs_own_states_are_found_by_depth() {
    let lines = ["step 3", "goto 1", "branch other", "step", "switch main", "step", "switch other", "step"];
    let session = session_after("raft", THREE_NODES, &lines);
    let history = session.history();
    let own = |branch| (0..=5).map(|depth| history.moment_created_on(branch, depth)).collect::<Vec<_>>();
    assert_eq!(own(0), [None, Some(1), Some(2), Some(3), Some(5), None]);
    assert_eq!(own(1), [None, None, Some(4), Some(6), None, None]);
    assert_eq!(own(2), [None; 6]);
    assert_eq!((history.depth(0), history.depth(6), history.branch_of(1)), (0, 3, 0));
    assert_eq!(history.branches()[history.branch_index()].name, "other");
}

// ---------------------------------------------------------------------------------------------- what events leave behind

#[test]
fn an_event_records_the_changed_fields() {
    let mut session = Session::new(Setup::new(catalog::protocol("raft").unwrap())).unwrap();
    let lines = ["fire n1 election", "deliver n1>n2 vote", "deliver n2>n1 vote-reply", "request n1 x"];
    for line in lines {
        session.read(line, &mut |_| {}).unwrap();
    }
    session.read("request n1 y", &mut |_| {}).unwrap();
    session.read("crash n1", &mut |_| {}).unwrap();
    let trail = Timeline::of(session.history());
    let touch = |number: u64| trail.summary(number).unwrap().changed_fields;
    let has = |number: u64, part: FieldPart| touch(number).may_change(part, &PROFILE);
    for field in [&TERM, &VOTE, &ROLE, &VOTES] {
        assert!(has(1, field.whole()), "{}", field.name);
    }
    assert!(!has(1, LOG.whole()) && !touch(1).has_run_state_changed && !has(1, LOG.index(1)));
    assert!(has(3, ROLE.whole()) && has(3, NEXT.whole()) && !has(3, TERM.whole()));
    assert!(has(4, LOG.whole()) && has(4, LOG.index(1)) && !has(4, LOG.index(7)));
    assert!(has(5, LOG.index(2)) && !has(5, LOG.index(1)));
    assert!(touch(6).has_run_state_changed && has(6, ROLE.whole()) && !has(6, TERM.whole()));
}

#[test]
fn a_timeline_follows_the_branches_to_the_newest_state() {
    let session = session_after(
        "raft",
        THREE_NODES,
        &["step 6", "goto 3", "branch other", "step 3", "goto 7", "branch third", "step 1"],
    );
    let ids = |session: &Session| {
        let trail = Timeline::of(session.history());
        (0..=trail.last_step_number()).map(|number| trail.moment_id(number).unwrap()).collect::<Vec<_>>()
    };
    assert_eq!(ids(&session), [0, 1, 2, 3, 7, 10]);
    let trail = Timeline::of(session.history());
    assert_eq!((trail.current_step_number(), trail.last_step_number(), trail.moment_id(6)), (5, 5, None));
    assert_eq!(
        (trail.step_number_of(7), trail.step_number_of(4), trail.step_number_of(0)),
        (Some(4), None, Some(0))
    );
    let mut session = session;
    session.read("goto 5", &mut |_| {}).unwrap();
    assert_eq!(ids(&session), [0, 1, 2, 3, 4, 5, 6]);
}

#[test]
fn a_timeline_mark_records_node_activity_and_the_path_of_its_message() {
    let session = session_after(
        "raft",
        THREE_NODES,
        &["fire n2 election", "settle", "crash n2", "restart n2", "fire n1 election"],
    );
    let trail = Timeline::of(session.history());
    let was = |number| trail.activities(number)[1];
    let last = trail.last_step_number();
    assert_eq!((was(0), was(1)), (Activity::Following, Activity::Campaigning));
    assert_eq!(
        (was(last - 3), was(last - 2), was(last - 1)),
        (Activity::Leading, Activity::Down, Activity::Following)
    );
    assert!(last > 7, "{last}");
    for number in 2..=last - 3 {
        let (mark, message) = (trail.summary(number).unwrap(), trail.message(number).unwrap());
        let route = mark.route.unwrap();
        assert_eq!(
            (route.from, route.to, route.sent_in_step),
            (message.from(), message.to(), message.sent_in_step())
        );
        assert!(
            trail.summary(route.sent_in_step).unwrap().node == Some(route.from)
                && route.sent_in_step < number
        );
    }
}

/// The names in a part of a trace line, in order.
fn names(line: &str, way: &str) -> Vec<String> {
    let line: serde_json::Value = serde_json::from_str(line).unwrap();
    let part = line.pointer(way).and_then(|part| part.as_object());
    part.into_iter().flatten().map(|(name, _)| name.clone()).collect()
}

#[test]
fn a_trace_says_what_was_planted_and_what_each_node_keeps() {
    let lines = ["plant n2 term=3", "fire n1 election", "deliver n1>n3 vote", "deliver n3>n1 vote-reply"];
    let run = session_after("raft", THREE_NODES, &lines);
    let text = trace(run.history(), run.history().cursor());
    let (first, last) = (text.lines().next().unwrap(), text.lines().last().unwrap());
    assert_eq!(names(first, "/initial"), ["n2"], "the others are as usual");
    assert!(!names(first, "/options").contains(&"members".into()), "nobody may join");
    let kept = ["up", "role", "current_term", "voted_for", "log", "commit_index", "last_applied"];
    let leads = ["votes_granted", "next_index", "match_index", "leader"];
    assert_eq!(names(last, "/states/n1"), [&kept[..], &leads].concat());
}

#[test]
fn a_trace_names_a_snapshot_where_there_is_one() {
    let run = session_after(
        "raft",
        THREE_NODES,
        &["fire n1 election", "settle", "request n1 x=1", "settle", "compact n1"],
    );
    let text = trace(run.history(), run.history().cursor());
    assert!(names(text.lines().last().unwrap(), "/states/n1").contains(&"snapshot".into()));
}
