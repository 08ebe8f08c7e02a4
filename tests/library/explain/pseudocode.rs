//! The pseudocode agrees with the protocols: it has every rule and every injected bug, and explains every step.

use crate::common::folders::paths_in;
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::protocol::transcripts::folder;
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::explain::pseudocode::Pseudocode;
use synod::i18n::Language;
use synod::model::{AdminCommand, Event, Profile};
use synod::session::Session;
use synod::sim::Step;

fn profiles() -> impl Iterator<Item = &'static Profile> {
    PROTOCOLS.iter().map(|entry| entry.profile)
}

#[test]
fn every_rule_and_every_bug_belongs_to_a_line_and_lines_name_nothing_else() {
    for profile in profiles() {
        let code = Pseudocode::of(profile);
        let rules: BTreeSet<&str> = code.lines().flat_map(|(_, line)| &line.rules).map(|it| &**it).collect();
        assert_eq!(rules, profile.rules.iter().map(|rule| rule.name).collect(), "{}", profile.name);
        let bugs: BTreeSet<&str> =
            code.lines().flat_map(|(_, line)| &line.bug_changes).map(|it| &*it.bug).collect();
        assert_eq!(bugs, profile.bugs().map(|bug| bug.name).collect(), "{}", profile.name);
        let options = code
            .handlers
            .iter()
            .map(|it| it.option.as_str())
            .chain(code.lines().map(|it| it.1.option.as_str()));
        for option in options.filter_map(|option| option.split('=').next()).filter(|name| !name.is_empty()) {
            assert!(profile.options.iter().any(|known| known.name == option), "{option}");
        }
    }
}

#[test]
fn every_message_and_timer_has_one_handler() {
    for profile in profiles() {
        let messages = profile.message_kinds.iter().map(|kind| format!("receive {}", kind.script_name));
        for event in messages.chain(profile.timers.iter().map(|timer| format!("fire {}", timer.name))) {
            let handlers = Pseudocode::of(profile).handlers.iter().filter(|it| it.events.contains(&event));
            assert_eq!(handlers.count(), 1, "{}: {event}", profile.name);
        }
    }
}

/// The commands of a golden transcript, one list for each of its clusters.
pub fn transcript_runs(file: &std::path::Path) -> Vec<Vec<String>> {
    let mut runs: Vec<Vec<String>> = Vec::new();
    for line in std::fs::read_to_string(file).unwrap().lines().filter_map(|line| line.strip_prefix("> ")) {
        if line.starts_with("cluster ") {
            runs.push(Vec::new());
        }
        runs.last_mut().into_iter().for_each(|run| run.push(line.into()));
    }
    runs
}

/// A random event: mostly deliveries, in any order, and now and then a fault, a request, a read or a snapshot.
pub fn random_event(session: &Session, rng: &mut Rng) -> Option<Event> {
    let (sim, facts) = (session.cluster(), session.facts());
    let of = |wanted: fn(&Event) -> bool| sim.enabled_events().into_iter().filter(wanted).collect::<Vec<_>>();
    let any = rng.pick(&sim.config().node_ids().collect::<Vec<_>>())?;
    let leader = rng.pick(&facts.leaders().map(|node| node.id).collect::<Vec<_>>()).unwrap_or(any);
    let message = rng.pick(&sim.messages_in_flight()).map(|flight| flight.message.id());
    match rng.below(40) {
        0..24 if message.is_some() => message.map(Event::Deliver),
        24..26 => message.map(Event::Drop),
        26 => message.map(Event::Duplicate),
        27 => rng.pick(&of(|event| matches!(event, Event::Crash(_)))),
        28..31 => rng.pick(&of(|event| matches!(event, Event::Restart(_)))),
        31 => rng.pick(sim.profile().read_modes).map(|mode| Event::Read(leader, "x".into(), mode)),
        32 if rng.below(3) == 0 => Some(Event::Admin(any, AdminCommand::Compact)),
        choice if choice % 2 == 0 => rng.pick(&of(|event| matches!(event, Event::Timeout(..)))),
        _ => {
            let command = match sim.profile().name {
                "two-phase-commit" => format!("n2-={0} n3+={0}", rng.below(120)),
                _ => format!("x={}", sim.step_count()),
            };
            Some(Event::Request(leader, command.into()))
        }
    }
}

/// Checks that the pseudocode explains a step, and collects the lines that it marks.
fn check(session: &Session, step: &Step, marked: &mut BTreeSet<String>) {
    let (profile, config) = (session.cluster().profile(), session.cluster().config());
    let code = Pseudocode::of(profile);
    let trace = code.trace(step, profile, config);
    assert_eq!(trace.rules_without_line, [""; 0], "{}: {:?}", session.setup().cluster_command(), step.event);
    assert!(
        step.reasons.is_empty() || !trace.executed_lines.is_empty() || !trace.bugs_by_handler.is_empty(),
        "{step:?}"
    );
    for mark in trace.executed_lines {
        let line = &code.handlers[mark.line.0].lines[mark.line.1];
        marked.insert(code.line_key(line));
        let note = code.note_key(line);
        let names = Language::En.catalog().get(&note).split("{{ ").skip(1);
        // The lab looks up the commands of a range in the node's log; a test of the screen checks that.
        let has = |name| mark.values.iter().any(|it| it.0 == if name == "commands" { "range" } else { name });
        if names.filter_map(|it| it.split(' ').next()).all(has) {
            marked.insert(note);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_transcripts_are_explained_and_mark_every_line_with_its_note() {
    for profile in profiles() {
        let mut marked = BTreeSet::new();
        let files = paths_in(folder().join(profile.name));
        for run in files.iter().flat_map(|file| transcript_runs(file)) {
            let Ok((mut session, _)) = Session::from_script(&run[0]) else { continue };
            for line in run[1..].iter().filter(|line| !line.starts_with("show ")) {
                let mut steps = Vec::new();
                let _ = session.read(line, &mut |step| steps.push(step.clone()));
                steps.iter().for_each(|step| check(&session, step, &mut marked));
            }
        }
        let code = Pseudocode::of(profile);
        let keys = code.lines().flat_map(|(_, line)| [code.line_key(line), code.note_key(line)]);
        let missed: Vec<_> =
            keys.filter(|key| Language::En.catalog().has(key) && !marked.contains(key)).collect();
        assert_eq!(missed, [""; 0]);
    }
}

#[test]
fn random_runs_are_explained_with_each_option() {
    for profile in profiles() {
        let values = profile.options.iter().map(|option| {
            let word = option.keywords.iter().find(|word| **word != option.default_value).unwrap_or(&"2");
            format!("option={}={word}", option.name)
        });
        for (seed, option) in (1..).zip(values.chain([String::new()])) {
            let (mut session, _) =
                Session::from_script(&format!("cluster {} {option}", profile.name)).unwrap();
            let mut rng = Rng(seed);
            for _ in 0..by_tier(100, 3_000) {
                let Some(event) = random_event(&session, &mut rng) else { continue };
                if session.apply(&event, &mut |_| {}).is_ok() {
                    check(&session, session.history().last_step().unwrap(), &mut BTreeSet::new());
                }
            }
        }
    }
}
