//! An injected bug changes only the rules that it names: the lines of the pseudocode that it changes.
//!
//! Each step of a run with the bug is also taken from the same state without it. If the results differ, the correct
//! node must have reached a changed line, so no check above that line was skipped. If both nodes send the same, the
//! one with the bug must also have run the lines below. The runs are the bug's transcript and random continuations.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel, sample};
use crate::explain::pseudocode::{random_event, transcript_runs};
use crate::protocol::transcripts::folder;
use std::collections::BTreeSet;
use synod::catalog::{PROTOCOLS, protocol};
use synod::explain::pseudocode::{LineId, Pseudocode};
use synod::i18n::Language;
use synod::model::{AnyEnvelope, Event, InjectedBug, Profile};
use synod::session::Session;
use synod::sim::{Simulation, Step};

/// A line with one of these words ends its handler.
const EXITS: [&str; 7] = ["deny", "reject", "ignore", "stop", "wait", "refuse", "redirect"];

/// The step, with or without the bug, and what can be observed of its result. `None` if the event is impossible.
fn take(from: &dyn Simulation, event: &Event, bug: &'static InjectedBug, on: bool) -> Option<(Step, String)> {
    let mut sim = from.fork();
    if !on {
        sim.apply(&Event::FixBug(bug), from.time()).ok()?;
    }
    let step = sim.apply(event, from.time()).ok()?;
    let node = sim.node(step.node?);
    let fields: Vec<String> =
        from.profile().fields.iter().map(|it| node.read(it.whole()).to_string()).collect();
    let observed = format!("{fields:?} {:?} {:?} {:?}", node.timers, step.acknowledged, sent(&step));
    Some((step, observed))
}

fn sent(step: &Step) -> Vec<String> {
    let fields = |message: &dyn AnyEnvelope| {
        message.fields().iter().map(|(_, value)| value.to_string()).collect::<Vec<_>>()
    };
    step.sent.iter().map(|it| format!("{} {} {:?}", it.to(), it.kind().script_name, fields(&**it))).collect()
}

/// Whether the bug changes this step. An error says how it changes more than its lines.
fn compare(from: &dyn Simulation, event: &Event, bug: &'static InjectedBug) -> Result<bool, String> {
    let (Some((wrong, state)), Some((right, expected))) =
        (take(from, event, bug, true), take(from, event, bug, false))
    else {
        return Ok(false);
    };
    let (profile, code) = (from.profile(), Pseudocode::of(from.profile()));
    let [actual, correct] = [&wrong, &right].map(|step| code.trace(step, profile, from.config()));
    if state == expected || matches!(event, Event::Crash(_)) {
        return Ok(!actual.bugs_by_handler.is_empty());
    }
    let rules = |step: &Step| step.reasons.iter().map(|reason| reason.rule.name).collect::<Vec<_>>();
    let fail = |what: &str| Err(format!("{what}: {:?} instead of {:?}", rules(&wrong), rules(&right)));
    let changes = |id: &LineId| code.handlers[id.0].lines[id.1].change_by_bug(bug.name).is_some();
    let is_reached = |(handler, number): LineId| {
        let lines = &code.handlers[handler].lines;
        let is_exit = |at: usize| {
            let text = Language::En.catalog().fill(&code.line_key(&lines[at]), &[]);
            text.split([' ', ';', ':']).any(|word| EXITS.contains(&word))
        };
        // A line that is only added comes after the one that it belongs to.
        let end = number
            + usize::from(lines[number].change_by_bug(bug.name).is_some_and(|change| !change.removes_line));
        let has_left = correct
            .executed_lines
            .iter()
            .any(|it| it.line.0 == handler && it.line.1 < end && is_exit(it.line.1));
        (actual.ran_handler(handler) || correct.ran_handler(handler)) && !has_left
    };
    if !code.lines().any(|(id, _)| changes(&id) && is_reached(id)) {
        return fail("it acts before its line is reached");
    }
    let skipped = correct.executed_lines.iter().map(|mark| mark.line).find(|id| {
        let line = &code.handlers[id.0].lines[id.1];
        let is_named =
            code.lines().any(|(id, it)| changes(&id) && it.rules.iter().any(|it| line.has_rule(it)));
        let below = (0..id.1).any(|above| changes(&(id.0, above)));
        below && !is_named && !actual.executed_lines.iter().any(|mark| mark.line == *id)
    });
    match skipped.filter(|_| !wrong.sent.is_empty() && sent(&wrong) == sent(&right)) {
        Some(id) if !LIMITED.contains(&(bug.name, &code.handlers[id.0].lines[id.1].id)) => {
            fail("it skips a line below its own")
        }
        _ => Ok(true),
    }
}

/// Lines that may find nothing to do after the bug: a follower cannot commit entries that it did not append.
const LIMITED: [(&str, &str); 1] = [("confirm-unwritten", "follow-commit")];

/// The number of steps that the bug changed, and the ways in which it changed too much.
fn explore(
    profile: &Profile,
    bug: &'static InjectedBug,
    settings: &str,
    runs: u64,
) -> (usize, BTreeSet<String>) {
    let transcript = transcript_runs(&folder().join(profile.name).join(bug.name.replace('-', "_"))).remove(0);
    let (mut session, _) = Session::from_script(&format!("{} {settings}", transcript[0])).unwrap();
    for line in transcript[1..].iter().filter(|line| !line.starts_with("show ")) {
        let _ = session.read(line, &mut |_| {});
    }
    let path = session.history().path(session.history().cursor());
    let (mut changed, mut faults) = (0, BTreeSet::new());
    let mut check = |session: &Session, event: &Event| match compare(session.cluster(), event, bug) {
        Ok(acts) => changed += usize::from(acts),
        Err(fault) => drop(faults.insert(fault)),
    };
    for pair in [&[0], &path[..]].concat().windows(2).filter(|pair| pair[0] != pair[1]) {
        check(&session.copy_until(pair[0]), &session.history().moment(pair[1]).unwrap().event);
    }
    for seed in 0..runs {
        let mut rng = Rng(seed);
        let mut run = session.copy_until(rng.pick(&path).unwrap());
        for _ in 0..60 {
            let Some(event) = random_event(&run, &mut rng) else { continue };
            check(&run, &event);
            let _ = run.apply(&event, &mut |_| {});
        }
    }
    (changed, faults)
}

#[test]
fn every_bug_changes_only_its_own_lines() {
    let bugs = PROTOCOLS.iter().flat_map(|entry| entry.profile.bugs().map(|bug| (entry.profile, bug)));
    let faults = in_parallel(sample(bugs, 5), |(profile, bug)| {
        let (changed, faults) = explore(profile, bug, "", by_tier(1, 40));
        let never = (changed == 0).then(|| "it never acts".to_string());
        faults
            .into_iter()
            .chain(never)
            .map(|fault| format!("{} {}: {fault}\n", profile.name, bug.name))
            .collect()
    });
    let faults: Vec<String> = faults;
    assert!(faults.concat().is_empty(), "{}", faults.concat());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_format_3_the_corrected_bugs_change_more() {
    let raft = ["append-at-end", "confirm-unwritten", "lead-at-once", "leader-local-read", "replace-all"];
    for (name, bug) in raft.map(|bug| ("raft", bug)).into_iter().chain([("paxos", "lock-on-prepare")]) {
        let profile = protocol(name).unwrap().profile;
        assert!(!explore(profile, profile.bug(bug).unwrap(), "format=3", 40).1.is_empty(), "{bug}");
    }
}
