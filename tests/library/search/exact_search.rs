//! Checks exact verdicts against the message-level search, a plain search over logs, and random runs.

use crate::common::random::Rng;
use crate::common::sessions::session_from_script;
use crate::common::tier::by_tier;
use std::collections::BTreeSet;
use synod::model::{Activity, Datum, Event, FactSource, Facts};
use synod::protocol::raft::raft_record;
use synod::search::exact::{ExactOutlook, ItemVerdict, ValueVerdict, acceptors, logs};
use synod::search::outlook::{OutcomeStatus, OutlookSearch, outlook_bounds};
use synod::search::{self, Bounds};
use synod::session::Session;
use synod::sim::Simulation;

type Logs = Vec<Vec<u64>>;

/// The log after an AppendEntries with this prefix.
fn copy(prefix: &[u64], log: &mut Vec<u64>) {
    if !log.starts_with(prefix) {
        *log = prefix.to_vec();
    }
}

/// Logs that Raft can produce: in each term, an electable node appends entries and copies some prefixes.
fn random_logs(nodes: usize, terms: u64, random: &mut Rng) -> Logs {
    let mut all = vec![Vec::new(); nodes];
    for term in 1..=terms {
        let leader = random.pick(&logs::electable(&all).iter().collect::<Vec<_>>()).unwrap().index();
        all[leader].extend(vec![term; random.below(3)]);
        for _ in 0..random.below(nodes / 2 + 2) {
            let prefix = all[leader][..random.below(all[leader].len() + 1)].to_vec();
            copy(&prefix, &mut all[random.below(nodes)]);
        }
    }
    all
}

fn given(all: &Logs, options: &str) -> Session {
    let node = |(place, log): (usize, &Vec<u64>)| {
        format!("n{} {}", place + 1, log.iter().map(u64::to_string).collect::<Vec<_>>().join(","))
    };
    let nodes: Vec<String> = all.iter().enumerate().map(node).collect();
    session_from_script(&format!(
        "cluster raft nodes={} option=batch=1 {options}\ngiven {}",
        all.len(),
        nodes.join("; ")
    ))
}

/// Every log that can ever win, without any reduction.
fn winners(start: &Logs) -> BTreeSet<Vec<u64>> {
    let (mut seen, mut open, mut winners) = (BTreeSet::new(), vec![start.clone()], BTreeSet::new());
    while let Some(all) = open.pop() {
        for leader in logs::electable(&all).iter().map(|node| &all[node.index()]) {
            winners.insert(leader.clone());
            for (length, follower) in
                (1..=leader.len()).flat_map(|it| (0..all.len()).map(move |node| (it, node)))
            {
                let mut next = all.clone();
                copy(&leader[..length], &mut next[follower]);
                next.sort();
                if seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
    }
    winners
}

#[test]
fn the_reduced_search_agrees_with_trying_every_copy() {
    for seed in 0..by_tier(25, 3_000) {
        let all = random_logs([3, 4, 5, 5][seed as usize % 4], by_tier(4, 6), &mut Rng(seed));
        let winners = winners(&all);
        for entry in
            logs::entry_verdicts(&all).unwrap_or_else(|| panic!("{all:?}: {:?}", logs::contradiction(&all)))
        {
            let has_it = |log: &Vec<u64>| log.get(entry.index as usize - 1) == Some(&entry.term);
            let expected = match (winners.iter().all(has_it), winners.iter().any(has_it)) {
                (true, _) => logs::EntryStatus::Safe,
                (_, true) => logs::EntryStatus::AtRisk,
                _ => logs::EntryStatus::Doomed,
            };
            assert_eq!(entry.status, expected, "{all:?}: {entry:?}");
        }
    }
}

/// Whether a value is chosen, or for "a new value" one that has no verdict of its own.
pub fn is_chosen(found: &ValueVerdict, outlook: &ExactOutlook, facts: &Facts) -> bool {
    let fact = facts.profile.facts.iter().find(|fact| fact.signature.name == "chosen").unwrap();
    let FactSource::SafetyHistory(read) = fact.source else { panic!("`chosen` is an outcome") };
    read(&facts.safety).items().unwrap().into_iter().any(|item| {
        let (slot, value) = match item {
            Datum::Record(parts) => (parts[0].1.clone(), parts[1].1.clone()),
            value => (Datum::Nothing, value),
        };
        let is_same = |other: &ValueVerdict| {
            Datum::from(other.slot) == slot && other.value.clone().map(Datum::from) == Some(value.clone())
        };
        let is_listed =
            outlook.verdicts.iter().any(|it| matches!(it, ItemVerdict::Value(other) if is_same(other)));
        is_same(found) || found.value.is_none() && Datum::from(found.slot) == slot && !is_listed
    })
}

/// Whether an entry is in no log, or a value is chosen.
pub fn has_happened(finding: &ItemVerdict, outlook: &ExactOutlook, facts: &Facts) -> bool {
    match finding {
        ItemVerdict::Entry(entry) => {
            facts.nodes.iter().all(|node| node.log().unwrap().term_at(entry.index) != Some(entry.term))
        }
        ItemVerdict::Value(value) => is_chosen(value, outlook, facts),
    }
}

/// Whether the run of a finding exists, violates nothing, and ends as promised.
pub fn replays(finding: &ItemVerdict, outlook: &ExactOutlook) -> bool {
    let (mut sim, time) = (outlook.cluster.fork(), outlook.cluster.time());
    outlook.witness_run(finding).is_some_and(|events| {
        events.iter().all(|event| sim.apply(event, time).is_ok_and(|step| step.violations.is_empty()))
            && has_happened(finding, outlook, &sim.facts())
    })
}

#[test]
fn every_entry_that_is_not_safe_is_lost_in_its_run() {
    let options = ["", "option=prevote=on", "option=lease=on", "option=leader_noop=on", ""];
    for seed in 0..by_tier(10, 3_000) {
        let all = random_logs(3 + seed as usize % 7, by_tier(5, 9), &mut Rng(seed));
        let session = given(&all, options[seed as usize % options.len()]);
        let outlook = session.exact_outlook().unwrap_or_else(|why| panic!("{why:?}\n{}", session.script()));
        for finding in outlook.verdicts.iter().filter(|finding| finding.has_witness_run()) {
            assert!(replays(finding, &outlook), "{finding:?}\n{}", session.script());
        }
    }
}

/// For each outcome that the message-level search decides: its name, its subject and whether it is reachable.
fn searched(sim: &dyn Simulation, more: &[(&str, &str)]) -> Vec<(&'static str, String, bool)> {
    let mut bounds = Bounds { states: Some(by_tier(400, 100_000)), ..outlook_bounds(sim) };
    more.iter().for_each(|(name, value)| search::set_bound(&mut bounds, name, value).unwrap());
    let mut search = OutlookSearch::new(sim, bounds, 1);
    while search.advance(u64::MAX) {}
    let all = search.outlook.outcomes.iter().zip(&search.outlook.statuses);
    let decided = all.filter(|(_, status)| !matches!(status, OutcomeStatus::NotWithin { .. }));
    decided.map(|(it, status)| (it.name, it.subject.clone(), *status != OutcomeStatus::Unreachable)).collect()
}

#[test]
fn the_message_level_search_reaches_the_same_verdicts_for_entries() {
    let mut compared = 0;
    for seed in 0..by_tier(3, 60) {
        let session = given(&random_logs(3, 3, &mut Rng(seed)), "");
        let outlook = session.exact_outlook().unwrap();
        // A node that is behind needs one term to catch up and one to win.
        let max_term = session.facts().nodes.iter().map(|node| node.epoch).max().unwrap() + 1;
        for (name, about, is_reachable) in searched(session.cluster(), &[("max-term", &max_term.to_string())])
        {
            let is_meant =
                |entry: &logs::EntryVerdict| about.starts_with(&format!("{}  {}:", entry.index, entry.term));
            let found =
                outlook.verdicts.iter().find(|it| matches!(it, ItemVerdict::Entry(entry) if is_meant(entry)));
            let Some(ItemVerdict::Entry(entry)) = found else { panic!("no verdict for {about}") };
            let expected = match name {
                "committed" => entry.status != logs::EntryStatus::Doomed,
                "lost" => entry.status != logs::EntryStatus::Safe,
                _ => entry.status == logs::EntryStatus::Safe,
            };
            assert_eq!(is_reachable, expected, "{name} {about}\n{}", session.script());
            compared += 1;
        }
    }
    assert!(compared >= by_tier(3, 150), "{compared}");
}

#[test]
fn the_message_level_search_reaches_the_same_verdicts_for_values() {
    let mut compared = 0;
    for seed in 0..by_tier(3, 60) {
        let mut random = Rng(seed);
        let node = |node: usize| match random.below(3) {
            0 => format!("n{node}"),
            round => format!("n{node} {round}.{node}:v{node}"),
        };
        let nodes: Vec<String> = (1..=3).map(node).collect();
        let session = session_from_script(&format!("cluster paxos nodes=3\ngiven {}", nodes.join("; ")));
        let outlook = session.exact_outlook().unwrap();
        // The proposer with the highest promise outbids all others at once.
        let facts = session.facts();
        let highest = facts
            .nodes
            .iter()
            .max_by_key(|node| node.field("promised").unwrap().to_string().replace('–', ""));
        let mut sim = session.cluster().fork();
        sim.apply(&Event::Request(highest.unwrap().id, "fresh".into()), 0).unwrap();
        let reachable = searched(&*sim, &[("timeouts", "0"), ("drops", "0"), ("states", "20000")]);
        for finding in &outlook.verdicts {
            let ItemVerdict::Value(found) = finding else { panic!("{finding:?}") };
            let name = found.value.clone().flatten().unwrap_or_else(|| "fresh".into());
            let is_reachable =
                |name: &str| reachable.iter().find(|(_, about, _)| about == name).map(|it| it.2);
            // A free proposer can be asked for any value.
            let Some((own, free)) = is_reachable(name.as_str()).zip(is_reachable("fresh")) else { continue };
            assert_eq!(
                own || free,
                found.status == acceptors::ValueStatus::Possible,
                "{name}\n{}",
                session.script()
            );
            compared += 1;
        }
    }
    assert!(compared >= by_tier(3, 150), "{compared}");
}

/// A random event, from a network that leaves many messages in flight for a long time.
fn random_event(sim: &dyn Simulation, number: usize, random: &mut Rng) -> Option<Event> {
    let facts = sim.facts();
    let leaders: Vec<_> = facts.nodes.iter().filter(|it| it.status.activity == Activity::Leading).collect();
    let node = random.pick(&facts.config.node_ids().collect::<Vec<_>>())?;
    let of_kind = |is: fn(&Event) -> bool| sim.enabled_events().into_iter().filter(is).collect::<Vec<_>>();
    let messages = of_kind(|event| event.message().is_some());
    let events = match random.below(40) {
        0..3 => of_kind(|event| matches!(event, Event::Timeout(..))),
        3..6 => {
            vec![Event::Request(random.pick(&leaders).map_or(node, |it| it.id), format!("v{number}").into())]
        }
        6 => vec![Event::Crash(node)],
        7..10 => of_kind(|event| matches!(event, Event::Restart(_))),
        10..14 => messages.iter().filter_map(Event::message).map(Event::Drop).collect(),
        14..18 => messages,
        _ => messages.into_iter().rev().take(facts.nodes.len()).collect(),
    };
    random.pick(&events)
}

/// Whether a later outlook, and the state that it describes, keep what a finding promised.
fn is_kept(finding: &ItemVerdict, before: &ExactOutlook, after: &ExactOutlook) -> bool {
    let facts = after.cluster.facts();
    match finding {
        ItemVerdict::Entry(entry) if entry.status != logs::EntryStatus::AtRisk => {
            let later = after.verdicts.iter().find_map(|it| match it {
                ItemVerdict::Entry(later) if (later.index, later.term) == (entry.index, entry.term) => {
                    Some(later.status)
                }
                _ => None,
            });
            let is_committed =
                raft_record(&facts.safety).longest_applied.term_at(entry.index) == Some(entry.term);
            later.unwrap_or(logs::EntryStatus::Doomed) == entry.status
                && (entry.status == logs::EntryStatus::Safe || !is_committed)
        }
        ItemVerdict::Value(found) if found.status == acceptors::ValueStatus::Impossible => {
            let revived = |later: &ItemVerdict| {
                matches!(later, ItemVerdict::Value(later)
                    if (later.slot, &later.value) == (found.slot, &found.value) && later.status != found.status)
            };
            !is_chosen(found, before, &facts) && !after.verdicts.iter().any(revived)
        }
        _ => true,
    }
}

/// No step may undo "safe", "doomed" or "impossible", and the other verdicts must have their runs.
fn walk(protocol: &str, options: &[&str], seeds: u64) {
    let mut replayed = 0;
    for seed in 0..seeds {
        let (nodes, options) = ([3, 3, 5, 4][seed as usize % 4], options[seed as usize % options.len()]);
        let mut session = session_from_script(&format!("cluster {protocol} nodes={nodes} {options}"));
        let (mut random, mut before) = (Rng(seed), session.exact_outlook().unwrap());
        for number in 0..by_tier(70, 200) {
            let Some(event) = random_event(session.cluster(), number, &mut random) else { continue };
            session.apply(&event, &mut |_| {}).ok();
            let after = session.exact_outlook().unwrap_or_else(|why| panic!("{why:?}\n{}", session.script()));
            for finding in &before.verdicts {
                assert!(is_kept(finding, &before, &after), "{finding:?}\n{}", session.script());
            }
            for finding in
                after.verdicts.iter().filter(|it| it.has_witness_run() && number % by_tier(23, 5) == 0)
            {
                assert!(replays(finding, &after), "{finding:?}\n{}", session.script());
                replayed += 1;
            }
            before = after;
        }
    }
    assert!(replayed > 0);
}

#[test]
fn verdicts_of_entries_hold_in_random_runs() {
    let options = ["", "", "option=prevote=on", "option=leader_noop=on", "option=check_quorum=on"];
    walk(
        "raft",
        &options.map(|it| format!("option=batch=1 {it}")).each_ref().map(String::as_str),
        by_tier(4, 600),
    );
}

#[test]
fn verdicts_of_values_hold_in_random_runs() {
    walk("paxos", &["", "option=refusals=off", "option=accepted_to=everyone"], by_tier(3, 300));
}

#[test]
fn verdicts_of_values_hold_with_separate_roles() {
    walk("paxos", &["nodes=5 option=acceptors=3", "nodes=7 option=acceptors=4"], by_tier(2, 40));
}

#[test]
fn verdicts_of_slots_hold_in_random_runs() {
    walk("multi-paxos", &[""], by_tier(2, 100));
}
