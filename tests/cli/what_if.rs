//! `synod what-if`: its output, its exit status, and the runs that it reports.

use crate::commands::Place;
use crate::common::program::assert_in_order;
use crate::common::tier::{Thin, by_tier, in_parallel};
use serde_json::Value;

mod bugs;
mod changes;
mod dead_ends;
mod reports;
mod restarts;
mod servers;

/// Runs `what-if --json`, and checks the exit status and every run in the report. `server` is empty or `--server` with
/// its command.
fn report(place: &Place, arguments: &[&str], server: &[&str]) -> Value {
    let output = place.synod(&[&["what-if", "--json"], arguments, server].concat());
    assert!(output.err.is_empty(), "{arguments:?}: {output:?}");
    let report: Value = serde_json::from_str(&output.out).unwrap();
    let is_found = report["safety"] == "violated" || report["progress"] == "stuck";
    let is_complete =
        report["finished"] == true && report["ignores_timer_bug"] == false && report["progress_runs"] != 0;
    let status = if is_found || is_complete { is_found.into() } else { 3 };
    assert_eq!((output.code, report["script"].is_string()), (Some(status), is_found), "{report}");
    let replays = |script: String| {
        let played = place.play(&script, &[&["--quiet"], server].concat());
        assert_eq!(played.code, Some(0), "{arguments:?}: {played:?}\n{script}");
    };
    if let Some(script) = report["violation"]["script"].as_str() {
        let guarantee = report["guarantee"].as_str().unwrap();
        replays(format!("{script}{}", expectations(report["protocol"].as_str().unwrap(), guarantee)));
    }
    if let Some(script) = report["stuck"]["script"].as_str() {
        let down = report["stuck"]["down"].as_array().unwrap().len();
        replays(format!("{script}expect down|length == {down} and 2 * {down} <= nodes|length\n"));
    }
    report
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn finding_nothing_is_no_pass_if_something_was_not_checked() {
    for (options, status, said) in [
        ("--steps 200", 0, "never stuck"),
        ("--steps 200 --bug old-heartbeat", 3, "unknown: this search ignores the clock"),
        ("--steps 10", 3, "Progress  not checked"),
    ] {
        let arguments: Vec<&str> = ["what-if", "raft"].into_iter().chain(options.split(' ')).collect();
        let output = Place::new().synod(&arguments);
        assert!(output.code == Some(status) && output.out.contains(said), "{options}: {output:?}");
    }
}

#[cfg(unix)]
#[test]
fn a_report_fits_the_terminal_and_loses_no_word() {
    use crate::common::pty::{Terminal, folder};

    let folder = folder();
    let script = r#"stty cols 80; "$0" --state-dir . what-if raft --bug forget-vote --steps 5000"#;
    let mut terminal = Terminal::of("sh", folder.path(), &["-c", script, env!("CARGO_BIN_EXE_synod")], &[]);
    terminal.wait_for("Watch it");

    let report = terminal.text();
    assert!(report.lines().all(|line| line.trim_end().chars().count() <= 80), "{report}");
    let words: Vec<&str> = report.split_whitespace().filter(|word| !["│", "┆"].contains(word)).collect();
    assert!(
        words.join(" ").contains("VIOLATED: Election Safety. n1 becomes the leader of term 1"),
        "{report}"
    );
}

/// Script lines that check the end of a violating run without the help of what-if.
fn expectations(protocol: &str, guarantee: &str) -> String {
    let claim = match (protocol, guarantee) {
        (_, "linearizability") => "linearizable == false".into(),
        ("paxos", "agreement") => "decided|length == 2".into(),
        // The simulator counts a majority's acceptance or a missing record, so it may see these some steps earlier.
        (_, "agreement" | "validity" | "atomicity") => return format!("expect '{guarantee}' in violated\n"),
        // The simulator has no such guarantees. The tests of reports check their values.
        (_, "balances" | "at_most_once") | ("two-phase-commit", "durability") => return String::new(),
        _ => format!("'{guarantee}' in violated"),
    };
    format!("expect {claim}\nback\nexpect not ({claim})\n")
}

/// The two verdicts of a report, with `also` after one that the unchanged protocol has too.
fn verdicts(report: &Value) -> [String; 2] {
    [("safety", "violation"), ("progress", "stuck")].map(|(verdict, run)| {
        let also = if report[run]["baseline"] == true { " also" } else { "" };
        format!("{}{also}", report[verdict].as_str().unwrap())
    })
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_is_shown_as_a_diagram_and_saved() {
    let place = Place::new();
    let output =
        place.synod(&["what-if", "raft", "--break", "forget-vote", "--steps", "5000", "-o", "my run.synod"]);
    assert_eq!((output.code, output.err.as_str()), (Some(1), ""), "{output:?}");
    assert_in_order(
        &output.out,
        &["Safety    violated: Term 1 has more than one leader", "(Election Safety)", "RequestVote"],
    );
    assert!(output.out.contains("Progress  never stuck in 100 runs (not a proof)"), "{}", output.out);
    assert_in_order(&output.out, &["Not tried real timers, one-way links", "synod lab 'my run.synod'"]);
    place.play(place.read("my run.synod") + "expect 'election_safety' in violated\n", &[]).good();
}

#[test]
fn a_stuck_run_names_the_nodes_that_are_down() {
    let output = Place::new().synod(&["what-if", "passive", "--steps", "1000"]);
    assert_eq!(output.code, Some(1), "{output:?}");
    assert_in_order(&output.out, &["Progress  stuck with n", " down: ", "add -o run.synod"]);
}

#[test]
fn without_a_finding_no_file_is_written_and_nothing_is_called_safe() {
    let place = Place::new();
    let out = place.synod(&["what-if", "--steps", "2000", "--nodes", "3", "-o", "run.synod"]).good();
    assert_in_order(
        &out,
        &["Safety    no violation found in ", "(not a proof)", "snapshots", "sizes other than 3"],
    );
    assert!(!place.names().iter().any(|name| name.contains("synod")), "{:?}", place.names());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_same_seed_gives_the_same_report() {
    let place = Place::new();
    let with_seed =
        |seed| report(&place, &["--break", "no-up-to-date", "--steps", "4000", "--seed", seed], &[]);
    let (one, other) = (with_seed("7"), with_seed("8"));
    assert_eq!(one, with_seed("7"));
    assert_ne!(one["steps"], other["steps"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_search_that_runs_out_of_time_says_so() {
    let output = Place::new().synod(&["what-if", "--steps", "99999999999", "--seconds", "1"]);
    assert_eq!(output.code, Some(3), "{output:?}");
    assert_in_order(&output.out, &["The search stopped early, after ", "not checked"]);
}

#[test]
fn bad_arguments_are_refused_at_once() {
    let place = Place::new();
    for (arguments, part) in [
        (&["rafft"][..], "`raft`"),
        (&["--break", "forget-vot"], "forget-vote"),
        (&["--steps", "0"], "--steps"),
        (&["--seconds", "-1"], "--seconds"),
        (&["--timeout", "5"], "use `--seconds`"),
        (&["-o", "no/such/folder"], "no/such/folder"),
        (&["active", "--server", "true"], "not supported"),
    ]
    .thin(3)
    {
        let error = place.synod(&[&["what-if"], arguments].concat()).refused();
        assert!(error.contains(part), "{arguments:?}: {error}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn some_designs_fail_without_any_change() {
    let cases: [(&[&str], [&str; 2]); 6] = [
        (&["active"], ["violated also", "none-found"]),
        (&["passive"], ["none-found", "stuck also"]),
        (&["passive", "--option", "ack=majority"], ["violated also", "none-found"]),
        (&["raft", "--option", "witnesses=1", "--nodes", "3"], ["none-found", "stuck also"]),
        (&["two-phase-commit"], ["none-found", "stuck also"]),
        (&["two-phase-commit", "--break", "commit-early"], ["violated", "stuck also"]),
    ];
    in_parallel(cases, |(arguments, expected)| {
        let report = report(&Place::new(), &[arguments, &["--steps", "8000"]].concat(), &[]);
        assert_eq!(verdicts(&report), expected, "{arguments:?}");
        assert_eq!(report["baseline"], !arguments.contains(&"--break"), "{arguments:?}");
    });
    let out = Place::new().synod(&["what-if", "active", "--steps", "1000"]).out;
    assert!(out.contains("in the unchanged protocol"), "{out}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn unchanged_protocols_report_nothing() {
    let options =
        ["leader_noop=on", "batch=1", "timeouts=equal", "prevote=on", "check_quorum=on", "lease=on"];
    let options = options.into_iter().chain(["serials=on", "members=3", "joint=on"]);
    let all = ["prevote=on", "check_quorum=on", "lease=on", "leader_noop=on", "batch=1", "joint=on"];
    let cases = options.map(|option| ("raft", vec![option])).chain([
        ("raft", all.to_vec()),
        ("raft", vec![]),
        ("paxos", vec![]),
        ("paxos", vec!["refusals=off"]),
        ("paxos", vec!["accepted_to=everyone"]),
        ("multi-paxos", vec![]),
    ]);
    let seeds = by_tier(1, 3);
    in_parallel(
        cases.flat_map(|case| (1..=seeds).map(move |seed| (case.clone(), seed))).thin(4),
        |((protocol, options), seed)| {
            let seed = seed.to_string();
            let mut arguments = vec![protocol, "--steps", by_tier("1000", "25000"), "--seed", &seed];
            arguments.extend(options.iter().flat_map(|option| ["--option", option]));
            let report = report(&Place::new(), &arguments, &[]);
            assert!(
                report["script"].is_null() && report["notes"] == serde_json::json!([]),
                "{arguments:?}: {report}"
            );
            assert_eq!(report["progress_runs"], by_tier(20, 500), "{arguments:?}");
        },
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn clusters_of_any_size_are_searched() {
    let protocols = ["raft", "paxos", "multi-paxos", "passive", "active", "two-phase-commit"];
    in_parallel(
        protocols.into_iter().flat_map(|protocol| ["1", "2", "9"].map(|nodes| (protocol, nodes))),
        |(protocol, nodes)| {
            let report =
                report(&Place::new(), &[protocol, "--nodes", nodes, "--steps", by_tier("300", "3000")], &[]);
            assert!(
                report["script"].is_null() || !protocol.contains("paxos") && protocol != "raft",
                "{report}"
            );
        },
    );
}
