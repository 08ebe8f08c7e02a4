//! The pseudocode agrees with the protocols: it has every rule and every injected bug, and explains every step.

use crate::common::folders::paths_in;
use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use crate::protocol::transcripts::folder;
use std::collections::BTreeSet;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{AdminCommand, Event, Profile};
use synod::pseudocode::Pseudocode;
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
            code.lines().flat_map(|(_, line)| &line.changes).map(|it| &*it.bug).collect();
        assert_eq!(bugs, profile.bugs().map(|bug| bug.name).collect(), "{}", profile.name);
        let options = code.handlers.iter().map(|it| it.option()).chain(code.lines().map(|it| it.1.option()));
        for option in options.filter_map(|option| option.split('=').next()).filter(|name| !name.is_empty()) {
            assert!(profile.choices.iter().any(|known| known.name == option), "{option}");
        }
    }
}

#[test]
fn every_message_and_timer_has_one_handler() {
    for profile in profiles() {
        let messages = profile.kinds.iter().map(|kind| format!("receive {}", kind.line));
        for event in messages.chain(profile.timers.iter().map(|timer| format!("fire {}", timer.name))) {
            let handlers = Pseudocode::of(profile).handlers.iter().filter(|it| it.on.contains(&event));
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
pub fn random_event(session: &Session, numbers: &mut Numbers) -> Option<Event> {
    let (sim, facts) = (session.present(), session.facts());
    let of = |wanted: fn(&Event) -> bool| sim.enabled().into_iter().filter(wanted).collect::<Vec<_>>();
    let any = numbers.pick(&sim.config().all().collect::<Vec<_>>())?;
    let leader = numbers.pick(&facts.leaders().map(|node| node.id).collect::<Vec<_>>()).unwrap_or(any);
    let message = numbers.pick(&sim.flights()).map(|flight| flight.letter.id());
    match numbers.below(40) {
        0..24 if message.is_some() => message.map(Event::Deliver),
        24..26 => message.map(Event::Drop),
        26 => message.map(Event::Duplicate),
        27 => numbers.pick(&of(|event| matches!(event, Event::Crash(_)))),
        28..31 => numbers.pick(&of(|event| matches!(event, Event::Restart(_)))),
        31 => numbers.pick(sim.profile().reads).map(|mode| Event::Read(leader, "x".into(), mode)),
        32 if numbers.below(3) == 0 => Some(Event::Order(any, AdminCommand::Compact)),
        choice if choice % 2 == 0 => numbers.pick(&of(|event| matches!(event, Event::Fire(..)))),
        _ => {
            let command = match sim.profile().name {
                "two-phase-commit" => format!("n2-={0} n3+={0}", numbers.below(120)),
                _ => format!("x={}", sim.step()),
            };
            Some(Event::Request(leader, command.into()))
        }
    }
}

/// Checks that the pseudocode explains a step, and collects the lines that it marks.
fn check(session: &Session, step: &Step, marked: &mut BTreeSet<String>) {
    let (profile, config) = (session.present().profile(), session.present().config());
    let code = Pseudocode::of(profile);
    let trace = code.trace(step, profile, config);
    assert_eq!(trace.unexplained, [""; 0], "{}: {:?}", session.setup().line(), step.event);
    assert!(step.reasons.is_empty() || !trace.marks.is_empty() || !trace.bugs.is_empty(), "{step:?}");
    for mark in trace.marks {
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
        let values = profile.choices.iter().map(|option| {
            let word = option.words.iter().find(|word| **word != option.usual).unwrap_or(&"2");
            format!("option={}={word}", option.name)
        });
        for (seed, option) in (1..).zip(values.chain([String::new()])) {
            let (mut session, _) =
                Session::from_script(&format!("cluster {} {option}", profile.name)).unwrap();
            let mut numbers = Numbers(seed);
            for _ in 0..by_tier(100, 3_000) {
                let Some(event) = random_event(&session, &mut numbers) else { continue };
                if session.act(&event, &mut |_| {}).is_ok() {
                    check(&session, session.history().last().unwrap(), &mut BTreeSet::new());
                }
            }
        }
    }
}
