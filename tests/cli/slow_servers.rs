//! A server that does not respond in time gets no verdict from any command, and `--timeout` settles it.

use crate::commands::Place;
use crate::common::program::{PYTHON, is_installed};
use crate::common::tier::in_parallel;
use serde_json::Value;

/// A folder with a correct Raft server in `raft.py`, after `old` in its text is replaced with `new`.
fn with_server(old: &str, new: &str) -> Place {
    let place = Place::new();
    place.synod(&["write", "python", "raft", "--solved"]).good();
    let solved = place.read("raft.py");
    assert!(solved.contains(old));
    place.write("raft.py", solved.replacen(old, new, 1));
    place
}

fn starting_in(seconds: u32) -> Place {
    with_server("import json", &format!("import time\ntime.sleep({seconds})\nimport json"))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_command_gives_a_verdict_on_a_server_that_has_not_responded() {
    if !is_installed(PYTHON) {
        return;
    }
    let server = format!("{PYTHON} raft.py");
    let commands: [&[&str]; 6] = [
        &["try", "--once"],
        &["what-if", "--server"],
        &["search", "raft", "--server"],
        &["play", "run.synod", "--server"],
        &["diagram", "run.synod", "--server"],
        &["measure", "run.synod", "--runs", "2", "--value", "leaders|length", "--server"],
    ];
    in_parallel(commands, |command| {
        let place = starting_in(600);
        place.write("run.synod", "cluster raft\ntimeout n1\nsettle\nexpect leaders|length == 1\n");
        let output = place.synod(&[command, &[&server, "--timeout", "1"]].concat());

        let said = format!("{}{}", output.out, output.err);
        assert_eq!(output.code, Some(3), "{command:?}: {said}");
        assert!(said.contains("`--timeout 90`") && !said.contains("on_request_vote"), "{command:?}: {said}");
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_slow_start_is_announced_and_passes_whatever_the_command_is_called() {
    if !is_installed(PYTHON) {
        return;
    }
    let output = starting_in(6).synod(&["try", "--steps", "200", &format!("{PYTHON} raft.py")]);
    assert_eq!(output.code, Some(0), "{output:?}");
    assert!(output.err.contains("waits for up to 90 seconds"), "{output:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_slow_response_is_undecided_until_the_advised_limit_is_given() {
    if !is_installed(PYTHON) {
        return;
    }
    let election = "    state[\"current_term\"] += 1\n";
    let sleep_once = "    import time\n    time.sleep(globals().pop('delay', 0))\n";
    let place = with_server(election, &format!("{sleep_once}{election}"));
    place.write("raft.py", place.read("raft.py").replacen("import json", "delay = 3\nimport json", 1));
    let server = format!("{PYTHON} raft.py");
    let arguments = ["try", "--json", "--steps", "200", &server];

    let output = place.synod(&arguments);
    let report: Value = serde_json::from_str(&output.out).unwrap();
    let results: Vec<_> = report["levels"].as_array().unwrap().iter().map(|level| &level["result"]).collect();
    assert_eq!(output.code, Some(3), "{report}");
    assert!(results.iter().any(|result| *result == "undecided"), "{report}");
    assert!(results.iter().all(|result| *result != "failed"), "{report}");
    assert!(report["explanation"].as_str().unwrap().contains("`--timeout 90`"), "{report}");

    let output = place.synod(&[&arguments[..], &["--timeout", "90"]].concat());
    assert_eq!(output.code, Some(0), "{output:?}");
}
