//! Tests that a correct program is never blamed for an incomplete trace, in any of the forms that a trace can have.

use crate::common::tier::{by_tier, in_parallel, sample};
use crate::judge::{own, setup, student, written};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;
use synod::checkers::judge::verdict;
use synod::i18n::Language;

/// The verdict and the report of a trace with one run.
pub fn verdict_of(lines: &[impl AsRef<str>]) -> (&'static str, String) {
    let text = lines.iter().map(AsRef::as_ref).collect::<Vec<_>>().join("\n");
    let (verdict, report) = verdict::judge_text("run", &text, Language::En.catalog()).unwrap().remove(0);
    (verdict, report.join("\n"))
}

/// What a trace leaves out on purpose.
#[derive(Clone, Copy, Debug)]
enum Form {
    Complete,
    NoSends,
    ChangedFields,
    ChangedFieldsNoSends,
    NewEntries,
    /// As the adapters write it: no step numbers, message ids or crashes, and nothing about the network.
    Adapter,
}

const FORMS: [Form; 6] = [
    Form::Complete,
    Form::NoSends,
    Form::ChangedFields,
    Form::ChangedFieldsNoSends,
    Form::NewEntries,
    Form::Adapter,
];

impl Form {
    fn apply(self, trace: &str) -> Vec<String> {
        let mut states = BTreeMap::new();
        let convert = |line: &str| {
            let mut line: Map<String, Value> = serde_json::from_str(line).unwrap();
            if matches!(self, Form::NoSends | Form::ChangedFieldsNoSends) {
                line.remove("sent");
            }
            if matches!(self, Form::Adapter) {
                line.remove("step");
                for (name, value) in &mut line {
                    let messages = match (name.as_str(), value) {
                        ("sent", Value::Array(all)) => all.iter_mut().collect(),
                        ("message", one) => vec![one],
                        _ => Vec::new(),
                    };
                    messages
                        .into_iter()
                        .filter_map(Value::as_object_mut)
                        .for_each(|it| drop(it.remove("id")));
                }
            }
            for (node, state) in line.get_mut("states").and_then(Value::as_object_mut).into_iter().flatten() {
                if let Some(old) = states.insert(node.clone(), state.clone()) {
                    self.shorten(state, &old);
                }
            }
            Value::Object(line).to_string()
        };
        let is_unseen = |line: &str| {
            ["crash", "drop", "duplicate"].iter().any(|kind| line.contains(&format!(r#""kind":"{kind}""#)))
        };
        trace
            .lines()
            .filter(|line| !(matches!(self, Form::Adapter) && is_unseen(line)))
            .map(convert)
            .collect()
    }

    fn shorten(self, state: &mut Value, old: &Value) {
        match self {
            Form::ChangedFields | Form::ChangedFieldsNoSends => {
                state.as_object_mut().unwrap().retain(|name, value| old[name] != *value);
            }
            Form::NewEntries if state["snapshot"] == old["snapshot"] => {
                let (log, old) = (state["log"].as_array().unwrap(), old["log"].as_array().unwrap());
                let same = log.iter().zip(old).take_while(|(new, old)| new == old).count();
                let from = state["snapshot"]["index"].as_u64().unwrap_or(0) + same as u64 + 1;
                (state["log"], state["log_from"]) = (json!(log[same..]), json!(from));
            }
            _ => {}
        }
    }
}

/// A correct run with elections, log repair, crashes and duplicated messages. Even seeds use the small example Raft,
/// whose lines have no numbers. Odd seeds use synod's own, which adds snapshots and reads.
fn correct_run(seed: u64, steps: usize) -> String {
    if seed.is_multiple_of(2) {
        let mut run = student::Run::new("", seed);
        while run.lines.len() <= steps {
            run.step();
        }
        return run.lines.join("\n");
    }
    let options = ["leader_noop=on", "leader_noop=off", "batch=1", "prevote=on", "check_quorum=on"];
    let mut setup = setup(options[seed as usize / 2 % options.len()], &[]);
    setup.config.nodes = if seed.is_multiple_of(3) { 5 } else { 3 };
    written(&setup, &own(&setup, seed, steps).0)
}

/// Seeded runs of both kinds. `JUDGED_SEEDS=100 cargo test-full --test cli judge_missing` tries more of them.
fn seeded_runs() -> Vec<String> {
    let seeds = std::env::var("JUDGED_SEEDS").map_or(by_tier(2, 6), |count| count.parse().unwrap());
    // Each of these runs has a rare situation, such as a state that is lost before any line shows it.
    let hard = by_tier::<&[u64]>(&[], &[13, 15, 37, 49, 81, 83, 107, 124, 138, 185, 189, 191, 211, 259, 289])
        .iter()
        .copied()
        .filter(|seed| *seed > seeds);
    (1..=seeds).chain(hard).map(|seed| correct_run(seed, by_tier(30, 160))).collect()
}

/// Correct runs of three nodes without PreVote or CheckQuorum.
fn basic_runs() -> Vec<String> {
    let students = (1..4).map(|seed| {
        let mut run = student::Run::new("", seed);
        (0..160).for_each(|_| run.step());
        run.lines.join("\n")
    });
    let options = ["leader_noop=on", "leader_noop=off", "batch=1"];
    let own = (1..6).zip(options.iter().cycle()).map(|(seed, option)| {
        let setup = setup(option, &[]);
        written(&setup, &own(&setup, seed, 160).0)
    });
    students.chain(own).collect()
}

/// Judges the incomplete traces that `cut` makes of each run and form. At most `per_thousand` may be blamed.
fn assert_rarely_blamed(
    per_thousand: usize,
    (runs, forms): (Vec<String>, &[Form]),
    cut: impl Fn(&[String]) -> Vec<(String, Vec<&str>)> + Sync,
) {
    let cases = (1..=runs.len()).flat_map(|number| forms.iter().map(move |form| (number, *form)));
    let results = in_parallel(cases, |(number, form)| {
        let lines = form.apply(&runs[number - 1]);
        let (verdict, report) = verdict_of(&lines);
        assert!(["right", "partly"].contains(&verdict), "run {number}, {form:?}:\n{report}");
        let judge = |(what, lines): (String, Vec<&str>)| {
            let (verdict, report) = verdict_of(&lines);
            let is_blamed = ["wrong", "no-progress"].contains(&verdict);
            is_blamed.then(|| format!("run {number}, {form:?}, {what}\n{report}"))
        };
        cut(&lines).into_iter().map(judge).collect::<Vec<_>>()
    });
    let tried: usize = results.iter().map(Vec::len).sum();
    let blamed: Vec<String> = results.into_iter().flatten().flatten().collect();
    assert!(
        tried > 0 && blamed.len() * 1000 <= per_thousand * tried,
        "{} of {tried}:\n{}",
        blamed.len(),
        blamed.join("\n\n")
    );
}

/// The header, and the lines that are not removed.
fn without(lines: &[String], is_removed: impl Fn(usize) -> bool) -> Vec<&str> {
    let kept = lines.iter().enumerate().filter(|(index, _)| *index == 0 || !is_removed(*index));
    kept.map(|(_, line)| line.as_str()).collect()
}

#[test]
fn any_single_line_may_be_missing() {
    assert_rarely_blamed(0, (seeded_runs(), &FORMS), |lines| {
        let cut = |index: usize| {
            (format!("without line {}: {}", index + 1, lines[index]), without(lines, |other| other == index))
        };
        sample(1..lines.len(), 15).map(cut).collect()
    });
}

/// Later lines show what the missing one changed, so a trace that ends soon after it is the harder case.
#[test]
fn a_line_may_be_missing_shortly_before_the_end() {
    assert_rarely_blamed(0, (seeded_runs(), &FORMS), |lines| {
        let cut = |index: usize| {
            let end = index + 2 + index % 11;
            let what = format!("up to line {end}, without line {}: {}", index + 1, lines[index]);
            (what, without(lines, |other| other == index || other >= end))
        };
        sample(1..lines.len(), 10).map(cut).collect()
    });
}

#[test]
fn a_trace_may_begin_late() {
    assert_rarely_blamed(0, (seeded_runs(), &[Form::Complete]), |lines| {
        let cut = |first: usize| (format!("from line {first}"), without(lines, |index| index < first));
        (2..lines.len()).step_by(3).map(cut).collect()
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn several_lines_may_be_missing_together() {
    // The lines of the other nodes are the evidence for what is possible, and here some of them are missing too.
    assert_rarely_blamed(10, (basic_runs(), &[Form::Complete]), |lines| {
        let cut = |first: usize| {
            (
                format!("without 4 lines from {}", first + 1),
                without(lines, |index| (first..first + 4).contains(&index)),
            )
        };
        (1..lines.len()).step_by(5).map(cut).collect()
    });
}

#[test]
fn a_call_may_be_forgotten() {
    let kinds = [
        r#""timer":"election""#,
        r#""timer":"heartbeat""#,
        r#""kind":"client_request""#,
        r#""kind":"crash""#,
        r#""kind":"restart""#,
    ];
    assert_rarely_blamed(0, (seeded_runs(), &[Form::Complete]), |lines| {
        let cut =
            |kind: &&str| (format!("without {kind}"), without(lines, |index| lines[index].contains(kind)));
        kinds.iter().map(cut).collect()
    });
}
