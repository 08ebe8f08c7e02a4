//! `synod measure`: the same script many times, and the distribution of a value.

use crate::commands::Place;
use crate::common::tier::Thin;
use serde_json::Value;
use std::sync::atomic::AtomicUsize;
use synod::catalog::{Setup, protocol};
use synod::experiments::measure::{MeasureError, Plan, Values};

/// A write, and the time until its client gets the response.
const WRITE: &str = "cluster passive nodes=3 seed=1\nrequest n1 x=1\nrun 100ms\n";

fn measured(script: &str, arguments: &[&str]) -> crate::common::program::ProcessOutput {
    let place = Place::new();
    place.write("script", script);
    place.synod(&[&["measure", "script"], arguments].concat())
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_choice_has_its_numbers_and_its_bar() {
    let done = measured(WRITE, &["--value", "clients[0].latency", "--vary", "option=ack=none,majority,all"]);
    assert_eq!(done.code, Some(0), "{}", done.err);
    let row = |name: &str| {
        let line = done.out.lines().find(|line| line.starts_with(name)).unwrap();
        let numbers: Vec<u64> = line.split_whitespace().filter_map(|word| word.parse().ok()).collect();
        (numbers, line.matches('▮').count())
    };
    let ((none, no_bar), (majority, short), (all, long)) = (row("none"), row("majority"), row("all"));
    assert_eq!((none, no_bar), (vec![1000, 0, 0, 0, 0], 0));
    // A message takes 5 to 15 ms, so a round trip takes 10 to 30 ms.
    assert!(majority[1] >= 10 && all[4] <= 30 && majority[2] < all[2], "{majority:?} {all:?}");
    assert!(0 < short && short < long);
}

#[test]
fn the_legend_says_how_many_runs_have_a_value() {
    let lossy = WRITE.replace("request", "loss 60%\nrequest");
    let arguments = ["--value", "clients[0].latency", "--runs", "20"];
    let csv = measured(&lossy, &[&arguments[..], &["--csv"]].concat()).out;
    let count = csv.lines().skip(1).filter(|row| !row.ends_with(',')).count();
    assert!((2..20).contains(&count), "{csv}");

    let text = measured(&lossy, &arguments).out;
    assert!(
        text.contains(&format!("{count} of 20 runs have a value")) && !text.contains("99 of 100"),
        "{text}"
    );
    assert!(!measured(WRITE, &arguments).out.contains("have a value"));
}

#[test]
fn a_value_that_no_run_has_is_missing_and_not_false() {
    let unanswered = WRITE.replace("run 100ms\n", "");
    let output = |value, format: &[&str]| {
        measured(&unanswered, &[&["--value", value, "--runs", "2"], format].concat()).good()
    };

    assert_eq!(output("clients[0].latency", &["--csv"]), "seed,value\n1,\n2,\n");
    let table = output("clients[0].latency", &[]);
    assert!(table.contains("0 of 2 runs have a value") && !table.contains("half"), "{table}");

    assert_eq!(output("time > 0", &["--csv"]), "seed,value\n1,false\n2,false\n");
}

#[test]
fn each_run_has_its_own_leader() {
    let failover = "run until leaders|length == 1\nkill leader\nrun until leaders|length == 1\n";
    for cluster in ["raft", "multi-paxos option=elections=on"] {
        let script = format!("cluster {cluster}\n{failover}");
        let done = measured(&script, &["--value", "n1.up", "--runs", "12", "--csv"]);
        assert!(done.out.contains("true") && done.out.contains("false"), "{}{}", done.out, done.err);
    }
}

#[test]
fn programs_get_the_value_of_every_run() {
    let arguments = ["--value", "clients[0].latency > 20", "--runs", "50", "--vary", "nodes=3,5"];
    let json: Value =
        serde_json::from_str(&measured(WRITE, &[&arguments[..], &["--json"]].concat()).out).unwrap();
    let csv = measured(WRITE, &[&arguments[..], &["--csv"]].concat()).out;
    assert_eq!(csv.lines().next(), Some("nodes,seed,value"));
    let rows: Vec<Vec<&str>> = csv.lines().skip(1).map(|line| line.split(',').collect()).collect();
    assert_eq!((rows.len(), &rows[50][..2]), (100, &["5", "1"][..]));
    let choices = json["choices"].as_array().unwrap();
    let values = choices.iter().flat_map(|choice| choice["values"].as_array().unwrap());
    let written: Vec<String> = values.map(Value::to_string).collect();
    assert!(written.iter().zip(&rows).all(|(value, row)| value == row[2]));
    let yes = rows[..50].iter().filter(|row| row[2] == "true").count();
    assert_eq!(choices[0]["count"], yes);
}

#[test]
fn a_condition_is_measured_in_percent() {
    let table = measured(WRITE, &["--value", "clients[0].latency > 20", "--runs", "50"]).good();
    let cells: Vec<&str> = table.lines().last().unwrap().split_whitespace().collect();
    let share = cells.iter().position(|cell| cell.ends_with('%')).unwrap();

    let count: u64 = cells[share - 1].parse().unwrap();
    assert!((1..50).contains(&count) && cells[share] == format!("{}%", 2 * count), "{table}");
}

#[test]
fn an_invalid_measurement_is_rejected_with_a_reason() {
    for (script, arguments, said) in [
        (WRITE, &["--value", "clients"][..], "Cannot measure `clients`"),
        (WRITE, &["--value", "clientz"], "Did you mean `clients`?"),
        (WRITE, &["--value", "time", "--runs", "0"], "between 1 and"),
        (WRITE, &["--value", "time", "--runs", "many"], "not a valid number of runs"),
        (WRITE, &["--value", "time", "--vary", "option=ack=some"], "`some`"),
        (WRITE, &["--value", "time", "--vary", "colour=red"], "`colour`"),
        ("cluster raft\ncrash n5\n", &["--value", "time", "--vary", "nodes=5,3"], "script:2:7: "),
        ("cluster raft\nexpect leaders|length == 1\n", &["--value", "time"], "`--seed 1` stopped"),
    ]
    .thin(3)
    {
        let done = measured(script, arguments);
        assert!(done.code != Some(0) && done.err.contains(said), "{arguments:?}: {}", done.err);
        assert!(done.out.is_empty());
    }
}

/// Only some seeds elect a leader this early.
const EARLY_ELECTION: &str = "cluster raft\nrun 200ms\n";

#[test]
fn unfinished_runs_are_counted_and_left_out() {
    let csv = measured(EARLY_ELECTION, &["--value", "leaders|length == 1", "--runs", "12", "--csv"]).good();
    let leaderless: Vec<&str> = csv.lines().filter_map(|row| row.strip_suffix(",false")).collect();
    let finished = (12 - leaderless.len()).to_string();

    for (command, code) in [("expect leaders|length == 1", 1), ("kill leader", 2)] {
        let script = format!("{EARLY_ELECTION}{command}\n");
        let done = measured(&script, &["--value", "time > 0", "--runs", "12"]);
        let cells: Vec<&str> = done.out.lines().nth(3).unwrap().split_whitespace().collect();
        assert_eq!((done.code, &cells[..2]), (Some(code), &[&finished, "100%"][..]), "{done:?}");

        let count = format!("{} of 12 runs did not finish", leaderless.len());
        let first = format!("`--seed {}` stopped", leaderless[0]);
        assert!(done.err.contains(&count) && done.err.contains(&first), "{done:?}");
    }
}

#[test]
fn an_unfinished_run_has_no_value_even_if_a_whole_row_is_unfinished() {
    let script = "cluster raft\nexpect nodes|length == 5\n";
    let arguments = ["--value", "n1.up", "--runs", "2", "--vary", "nodes=3,5"];
    let output = |format: &[&str]| measured(script, &[&arguments[..], format].concat()).out;

    assert_eq!(output(&["--csv"]), "nodes,seed,value\n3,1,\n3,2,\n5,1,true\n5,2,true\n");
    assert!(!output(&[]).contains("NaN") && output(&[]).contains("100%"));

    let json: Value = serde_json::from_str(&output(&["--json"])).unwrap();
    let [three, five] = [0, 1].map(|row| &json["choices"][row]);
    assert!(three["unfinished"] == 2 && three["values"][0].is_null() && five["unfinished"] == 0, "{json}");
}

fn play(lines: &[&str], threads: usize) -> Result<Values, MeasureError> {
    let setup = Setup::new(protocol("raft").unwrap());
    let plan = Plan::new(&setup, &["nodes=3,5", "option=timeouts=random,150..155"], 40).unwrap();
    plan.play(lines, "time", threads, &AtomicUsize::new(0))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn threads_change_neither_values_nor_the_first_error() {
    let lines = ["run until leaders|length == 1"];
    let values = play(&lines, 1).unwrap();
    assert_eq!(values.all.len(), 160);
    assert_eq!(play(&lines, 4).unwrap(), values);
    let stopped = |threads| play(&["", "run 200ms", "expect leaders|length == 1"], threads).unwrap_err();
    let first = stopped(1);
    assert_eq!((first.line, first.seed), (Some(2), Some(2)));
    assert!((0..5).all(|_| stopped(4).seed == first.seed));
}

#[test]
fn a_run_ends_at_its_bound() {
    let setup = Setup::new(protocol("raft").unwrap());
    let plan = Plan { max_events: 50, ..Plan::new(&setup, &[], 2).unwrap() };
    let stopped = |lines: &[&str]| plan.play(lines, "step", 1, &AtomicUsize::new(0)).err();
    assert!(stopped(&["step 50"]).is_none() && stopped(&["step 40", "step 11"]).is_some());
    assert!(stopped(&["step 50", "crash n1"]).is_some());
}

#[test]
fn each_seed_loses_other_messages() {
    let script = "cluster raft nodes=2\nloss 50%\ntimeout n1\nsettle\n";
    let done = measured(script, &["--value", "leaders|length", "--runs", "200", "--csv"]);

    // Both the request and the vote must arrive, which happens in a quarter of the runs.
    let elected = done.out.lines().filter(|line| line.ends_with(",1")).count();
    assert!((30..=70).contains(&elected), "{elected}: {}", done.err);
}

#[test]
fn a_run_that_stops_early_is_named_by_its_settings_and_its_seed() {
    let script = "cluster paxos\npropose n1 plum\nrun until chosen within 300\n";
    let line = "measure - --value time --runs 5 --vary latency=5..15,400..500 --vary nodes=3,5";
    let error = crate::common::program::synod("en", &Vec::from_iter(line.split(' ')), script).err;
    assert!(error.contains("`latency=400..500 nodes=3` and `--seed 1`"), "{error}");
}

#[test]
fn a_value_that_is_no_number_is_reported_although_other_runs_stop_early() {
    // With most seeds, there is no leader yet.
    for seed in ["1", "2", "3"] {
        let arguments = ["--value", "n1.role", "--runs", "30", "--seed", seed];
        let done = measured("cluster raft\nrun 190ms\nkill leader\n", &arguments);
        assert!(done.err.contains("must be a number") && !done.err.contains("leader"), "{}", done.err);
    }
}
