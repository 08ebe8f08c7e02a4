//! Runs of the built-in exercises get the verdicts and the ticks that `exercise-verdicts.txt` lists.

use crate::common::tier::sample;
use crate::teaching::missions::open;
use synod::teaching::lesson::lesson;

const RUNS: &str = include_str!("../../../fixtures/exercise-verdicts.txt");

/// The verdict and the marks of the goals after some commands.
fn judge(place: &str, commands: &str) -> String {
    let (id, task) = place.split_once('/').unwrap();
    let mut runner = open(&lesson(id).unwrap(), task);
    let result = commands.split("; ").try_for_each(|line| runner.run_command(line, &mut |_| {}));

    let attempt = &runner.learner_run().unwrap().attempt;
    let verdict = match result.map_err(|stop| format!("{stop:?}")) {
        Err(stop) if stop.contains("lesson.not-allowed") => "refused",
        Err(stop) => return stop,
        Ok(()) if attempt.solved_after_events.is_some() => "won",
        Ok(()) if attempt.is_lost => "lost",
        Ok(()) => "open",
    };
    let marks: String =
        runner.conditions_with_status().iter().map(|(_, is_met)| if *is_met { '✓' } else { '○' }).collect();
    format!("{verdict} {marks}")
}

fn assert_verdicts(step: usize) {
    let runs = RUNS.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let mut problems = Vec::new();
    for run in sample(runs, step) {
        let (heading, commands) = run.split_once(": ").unwrap();
        let (place, expected) = heading.split_once(' ').unwrap();
        let actual = judge(place, commands);
        if actual != expected {
            problems.push(format!("{run}\n    is {actual}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_sample_of_the_listed_runs_gets_its_verdicts() {
    assert_verdicts(8);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_listed_run_gets_its_verdict() {
    assert_verdicts(1);
}
