//! Predictions about an outage are compared with what happens after it: commands end it one by one, and then the search
//! is repeated.

use crate::common::tier::by_tier;
use proptest::prelude::*;
use synod::catalog::{Setup, protocol};
use synod::explain::why::{CausalHistory, NonEvent};
use synod::model::{Event, MAX_NODES, NodeSet};
use synod::search::outlook::{OutcomeStatus, Outlook, OutlookSearch, PossibleOutcome};
use synod::search::{self, Bounds, DeadEndVerdict, Search, SearchEnd};
use synod::session::Session;

/// The state limit of a search; above it, there is no prediction.
const STATES: u64 = by_tier(3_000, 60_000);

fn read(session: &mut Session, line: &str) {
    session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
}

/// Ends every outage.
fn lift(session: &mut Session) {
    let facts = session.facts();
    facts.down().iter().for_each(|node| read(session, &format!("restart {node}")));
    facts.paused().iter().for_each(|node| read(session, &format!("resume {node}")));
    read(session, "heal");
    for flight in facts.messages.iter().filter(|flight| flight.held) {
        session.apply(&Event::Release(flight.message.id()), &mut |_| {}).unwrap();
    }
}

/// Whether the cluster makes progress with this many more requests; `None` if unknown.
fn gets_on(session: &Session, requests: u64) -> Option<bool> {
    let bounds = search::dead_end_bounds(session.setup().profile());
    let request_targets = NodeSet::full(MAX_NODES);
    let bounds = Bounds { states: Some(STATES), requests: Some(requests), request_targets, ..bounds };
    let mut search = Search::for_dead_end(session.cluster(), &bounds, 1).unwrap();
    match search.advance(u64::MAX).unwrap().end {
        Some(SearchEnd::Found) => Some(true),
        Some(SearchEnd::Exhausted) => Some(false),
        _ => None,
    }
}

fn verdict(session: &Session) -> DeadEndVerdict {
    let bounds = Bounds { states: Some(STATES), ..search::dead_end_bounds_from(session.cluster()) };
    let mut search = Search::for_dead_end(session.cluster(), &bounds, 1).unwrap();
    search.advance(u64::MAX).unwrap();
    search.dead_end_verdict()
}

fn outlook(session: &Session) -> Outlook {
    let bounds = Bounds { states: Some(STATES), ..search::outlook::outlook_bounds(session.cluster()) };
    let mut lookout = OutlookSearch::new(session.cluster(), bounds, 1);
    while lookout.advance(u64::MAX) {}
    lookout.outlook
}

/// The prospects that an outage prevents, each with the sentence that names it.
fn barred(session: &Session) -> Vec<(String, String)> {
    let (facts, mut past) = (session.facts(), CausalHistory::new(session.history()));
    let all = facts.nodes.iter().flat_map(|node| NonEvent::applicable(&facts, Some(node.id)));
    let all: Vec<NonEvent> = all.collect();
    let answers = all.into_iter().flat_map(|question| {
        let says = question.answer(&mut past, &facts).sentences;
        says.into_iter().map(move |says| (question.to_string(), says.key.to_string()))
    });
    let names = ["why-not.down", "why-not.paused", "why-not.cut"];
    answers.filter(|(_, key)| names.contains(&key.as_str())).collect()
}

/// A run that ends with failures.
fn troubled(name: &str, lines: Vec<(u8, prop::sample::Index)>) -> Session {
    let mut setup = Setup::new(protocol(name).unwrap());
    setup.config.nodes = 3;
    let mut session = Session::new(setup).unwrap();
    read(&mut session, if name == "raft" { "fire n1 election" } else { "request n1 x" });
    for (kind, which) in lines {
        let node = which.index(3) + 1;
        let line = match kind {
            0..9 => String::from("step"),
            9 | 10 => format!("request n{node} y{kind}"),
            11 => format!("crash n{node}"),
            12 => format!("pause n{node}"),
            13 => format!("cut n{node}-n{}", node % 3 + 1),
            _ => format!("hold m{}", which.index(30) + 1),
        };
        // Impossible commands are skipped.
        session.read(&line, &mut |_| {}).ok();
    }
    session
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(by_tier(1, 24)))]

    #[test]
    fn prospects_delayed_by_an_outage_happen_after_it(
        raft in any::<bool>(),
        lines in prop::collection::vec((0..16_u8, any::<prop::sample::Index>()), 4..24),
    ) {
        let mut session = troubled(if raft { "raft" } else { "paxos" }, lines);
        let (said, ahead, barred_before) = (verdict(&session), outlook(&session), barred(&session));
        // The search for a dead end and the outlook must agree.
        let can = |(what, stands): (&PossibleOutcome, &OutcomeStatus)| what.is_desirable && matches!(stands, OutcomeStatus::Reachable { .. });
        if ahead.outcomes.iter().zip(&ahead.statuses).any(can) {
            prop_assert!(matches!(said, DeadEndVerdict::CanProgress(_) | DeadEndVerdict::Unknown), "{said:?}");
        }
        let asked_during = gets_on(&session, 1);
        lift(&mut session);
        match said {
            DeadEndVerdict::StuckDuringOutage(_) => prop_assert!(gets_on(&session, 0) != Some(false)),
            DeadEndVerdict::UnavailableDuringOutage(_) => {
                prop_assert!(asked_during != Some(true) && gets_on(&session, 1) != Some(false));
            }
            DeadEndVerdict::NoPendingRequest => prop_assert!(asked_during != Some(false)),
            DeadEndVerdict::DeadEnd => prop_assert!(false, "no right protocol has a dead end"),
            DeadEndVerdict::CanProgress(_) | DeadEndVerdict::Unknown => {}
        }
        let after = outlook(&session);
        for (place, what) in ahead.outcomes.iter().enumerate() {
            let same = after.outcomes.iter().position(|other| (other.name, &other.subject) == (what.name, &what.subject));
            let now = same.map(|same| after.statuses[same]);
            match ahead.statuses[place] {
                OutcomeStatus::ReachableAfterOutage => prop_assert!(matches!(now, Some(OutcomeStatus::Reachable { .. } | OutcomeStatus::NotWithin { .. })), "{what:?}"),
                OutcomeStatus::Unreachable => prop_assert!(!matches!(now, Some(OutcomeStatus::Reachable { .. })), "{what:?}"),
                _ => {}
            }
        }
        let still = barred(&session);
        prop_assert!(still.is_empty(), "{barred_before:?} {still:?}");
    }
}
