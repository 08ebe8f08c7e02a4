//! What the inspector shows is checked against what then happens, in random runs with and without injected bugs.

use super::runs::{Run, seeds};
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::harness::theme;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{AnyInFlight, Datum, Event, NodeFacts, NodeId};
use synod::session::Session;
use synod::sim::Step;
use synod::storage::journal::Journal;
use synod::tui::lab::Lab;
use synod::tui::lab::context::Context;
use synod::tui::lab::panes::Pane;
use synod::tui::lab::panes::inspector::{CheckResult, MessageReport, NodeReport};
use synod::tui::lab::view::screen_reader_lines;

/// Calls `check` at a few moments of random runs. Some runs have a bug from the start, and every bug is also injected
/// into a run of its own.
fn at_random_moments(mut check: impl FnMut(&mut Session, &mut Rng)) {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        let unchanged = seeds(by_tier(3, 40)).map(|seed| (seed, None));
        let bugs: Vec<_> = profile.bugs().map(Some).collect();
        let with_bug = (0..).zip(bugs.repeat(by_tier(1, 3)));

        for (seed, bug) in unchanged.chain(with_bug).thin(3) {
            let mut random = Rng(seed);
            let mut session = Run::random(profile.name, seed, &mut random).session;
            let moments = session.history().len() + 1;

            for _ in 0..by_tier(2, 5) {
                run(&mut session, &format!("goto {}", random.below(moments)));
                if let Some(bug) = bug {
                    // The run may have this bug already.
                    session.apply(&Event::InjectBug(bug), &mut |_| {}).ok();
                }
                check(&mut session, &mut random);
            }
        }
    }
}

fn run(session: &mut Session, line: &str) {
    session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}\n{}", session.script()));
}

/// The receiver's new state, its rules and its messages.
fn effects(step: &Step) -> String {
    let (_, after) = step.before_and_after.as_ref().unwrap();
    let state: Vec<_> = after.fields().collect();
    let rules: Vec<_> = step.reasons.iter().map(|reason| (reason.rule.name, reason.bug)).collect();
    let sent: Vec<_> =
        step.sent.iter().map(|sent| (sent.to(), sent.kind().script_name, sent.fields())).collect();
    format!("{state:?} {rules:?} {sent:?} {:?}", step.acknowledged)
}

/// Whether the reply of a step grants the request, if the step has answered one.
fn is_granted(step: &Step) -> Option<bool> {
    let request = step.message.as_ref()?.kind().script_name;
    let reply = step.sent.first()?;
    match (request, reply.kind().script_name) {
        ("vote", "vote-reply") => Some(reply.field("vote_granted")?.is_truthy()),
        ("append", "append-reply") => Some(reply.field("success")?.is_truthy()),
        ("prepare" | "propose", answer) => Some(!["refuse", "no"].contains(&answer)),
        _ => None,
    }
}

/// A correct node grants a request exactly if the inspector marks no check as failed.
fn check_marks(report: &MessageReport, step: &Step, script: &str) {
    let results = report.fields.iter().filter_map(|field| field.comparison.as_ref()?.result.as_ref());
    let marks: Vec<CheckResult> = results.map(|(mark, _)| *mark).collect();
    let Some(is_granted) = is_granted(step) else { return };

    if marks.contains(&CheckResult::Fails) {
        assert!(!is_granted, "{:?}\n{script}", report.fields);
    } else if marks.contains(&CheckResult::Passes) {
        assert!(is_granted, "{:?}\n{script}", report.fields);
    }
}

/// Everything that the lab says about the last step.
fn full_explanation(session: &Session) -> String {
    let mut lab = Lab::new(session.copy_until(session.history().cursor()), Journal::default());
    // A run opens at its latest news, which an idle heartbeat is not.
    for line in ["back 1", "forward 1"] {
        lab.run_text(line.into(), Language::En.catalog());
    }
    lab.focus(Pane::Explanation);
    screen_reader_lines(Context { theme: theme(), catalog: Language::En.catalog(), lab: &lab }).join(" ")
}

/// Inspects a message and delivers it. Returns the step, unless the message cannot arrive.
fn check_delivery(session: &mut Session, flight: &AnyInFlight) -> Option<Step> {
    let report = MessageReport::of(flight, session.history());
    let prediction = report.prediction.as_ref().unwrap();
    let id = flight.message.id();

    if flight.held {
        run(session, &format!("release {id}"));
    }
    let has_arrived = session.apply(&Event::Deliver(id), &mut |_| {}).is_ok();
    let script = session.script();
    assert_eq!(has_arrived, prediction.step().is_some(), "{id}\n{script}");

    let announced = prediction.step()?;
    let step = Step::clone(session.history().last_step().unwrap());
    assert_eq!(effects(announced), effects(&step), "{script}");
    if session.facts().injected_bugs.is_empty() {
        check_marks(&report, &step, &script);
    }

    // Opening a lab is slow, so the wording is compared only for a sample, and wherever a bug has acted.
    if !step.number.is_multiple_of(8) && step.reasons.iter().all(|reason| reason.bug.is_none()) {
        return Some(step);
    }
    let told = full_explanation(session);
    let headline = prediction.headline(Language::En.catalog());
    let outcome = headline.trim_start_matches("If it arrives now: ").trim_end_matches('.');
    assert!(told.contains(outcome.trim_end_matches(" (injected bug)")), "{headline}\n{told}\n{script}");
    Some(step)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_receiver_does_what_the_inspector_has_announced() {
    let mut steps = Vec::new();
    at_random_moments(|session, random| {
        for _ in 0..3 {
            let Some(flight) = random.pick(&session.facts().messages) else { return };
            steps.extend(check_delivery(session, &flight));
        }
    });

    assert!(steps.iter().any(|step| is_granted(step) == Some(false)));
    assert!(steps.iter().flat_map(|step| &step.reasons).any(|reason| reason.bug.is_some()));
}

/// Whether a value is one of a node's own fields. Two-phase commit lists its records in other words.
fn holds(node: &NodeFacts, value: &Datum) -> bool {
    if let (Datum::Slots(records), Some(Datum::List(states))) = (value, node.field("transactions")) {
        let names = records.iter().map(|(number, record)| {
            let state = record.to_string().replace("inspect.no-commit-record", "abort");
            format!("{number}:{}", state.trim_start_matches("phrase.state-"))
        });
        return names.eq(states.iter().map(Datum::to_string));
    }
    node.profile.fields.iter().any(|field| field.is_on_disk() && node.read(field.whole()) == *value)
}

/// Inspects a node, kills it and restarts it. Returns whether it had a value that it should have saved.
fn check_restart(session: &mut Session, node: NodeId) -> bool {
    let before = NodeReport::of(node, session.cluster());
    let bugs = session.facts().injected_bugs;
    assert!(before.not_persisted.is_empty() || !bugs.is_empty(), "{before:?}\n{}", session.script());

    if before.is_up {
        run(session, &format!("crash {node}"));
    }
    let down = NodeReport::of(node, session.cluster());
    assert!(!down.is_up);
    assert_eq!(down.on_disk, before.on_disk, "{}", session.script());

    run(session, &format!("restart {node}"));
    let restarted = session.cluster().node(node);
    for variable in &before.on_disk {
        assert!(holds(&restarted, &variable.value), "{variable:?}\n{}", session.script());
    }

    // Without the bugs, the inspector shows as on disk what the node has now.
    for bug in bugs {
        session.apply(&Event::FixBug(bug), &mut |_| {}).unwrap();
    }
    assert_eq!(NodeReport::of(node, session.cluster()).on_disk, before.on_disk, "{}", session.script());
    !before.not_persisted.is_empty()
}

#[test]
fn what_the_inspector_shows_as_on_disk_survives_a_restart() {
    let mut has_seen_loss = false;
    at_random_moments(|session, random| {
        let node = random.one_of(&session.facts().nodes).id;
        has_seen_loss |= check_restart(session, node);
    });
    assert!(has_seen_loss);
}
