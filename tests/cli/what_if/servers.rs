//! What-if with a learner's server: changed ones, and ones that do not respond as they should.

use super::changes::{CHANGES, Change, Harm};
use super::{report, verdicts};
use crate::commands::Place;
#[cfg(unix)]
use crate::common::program::{ProcessOutput, send_signal};
use crate::common::tier::{by_tier, in_parallel};
#[cfg(unix)]
use std::process::Command;
#[cfg(unix)]
use std::time::{Duration, Instant};

pub fn has_python() -> bool {
    crate::common::program::is_installed(crate::common::program::PYTHON)
}

/// A folder with a changed copy of the solved server, as `server.py`.
pub fn with_server(change: &Change) -> Place {
    let place = Place::new();
    place.synod(&["write", "python", change.protocol, "--solved"]).good();
    let solved = place.read(&format!("{}.py", change.protocol.replace('-', "_")));
    place.write("server.py", change.apply(&solved));
    place
}

pub const SERVER: [&str; 2] =
    ["--server", if cfg!(windows) { "python server.py" } else { "python3 server.py" }];

fn check(change: &Change) {
    // The search for a violation ends when it finds one, so only the others need a smaller budget.
    let steps = by_tier("1000", if change.harm == Harm::Unsafe { "500000" } else { "50000" });
    let report = report(&with_server(change), &[change.protocol, "--steps", steps], &SERVER);
    let [safety, progress] = verdicts(&report);
    let harm = match (&*safety, &*progress) {
        ("violated", _) => Harm::Unsafe,
        (_, "stuck") => Harm::Stuck,
        _ => Harm::Nothing,
    };
    assert_eq!(harm, change.harm, "{}: {report}", change.name);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_changed_server_gets_the_right_verdict() {
    let is_quick = |change: &&Change| {
        ["commit-on-all", "one-entry-per-request", "half-decides", "overdraft", "always-no"]
            .contains(&change.name)
    };
    let is_tested = |change: &&Change| by_tier(is_quick(change), true);
    in_parallel(CHANGES.iter().filter(is_tested).filter(|_| has_python()), check);
}

/// A Raft server that records its process id, and runs `fault` before each election of term 3.
fn with_fault(fault: &str) -> Place {
    let place = with_server(&Change { protocol: "raft", name: "unchanged", harm: Harm::Nothing, edits: &[] });
    let start = "    state[\"current_term\"] += 1\n";
    let text = place
        .read("server.py")
        .replace(start, &format!("{start}    if state[\"current_term\"] == 3:\n        {fault}\n"));
    let record = "import os, random, time\nprint(os.getpid(), file=open('pids', 'a'))\nimport json";
    place.write("server.py", text.replacen("import json", record, 1));
    place
}

/// Whether a process exists and is not a zombie. A minimal Linux has no `ps`, and macOS has no `/proc`.
#[cfg(unix)]
fn is_running(pid: &str) -> bool {
    let state = if cfg!(target_os = "linux") {
        let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
        stat.rsplit_once(") ").map_or("", |(_, after_name)| after_name).into()
    } else {
        ProcessOutput::of(Command::new("ps").args(["-o", "stat=", "-p", pid]).output().unwrap()).out
    };
    !state.is_empty() && !state.starts_with('Z')
}

#[cfg(unix)]
fn assert_no_server_is_left(place: &Place) {
    let start = Instant::now();
    while place.read("pids").lines().any(is_running) {
        assert!(start.elapsed() < Duration::from_secs(20), "a server is still running");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[test]
#[cfg(unix)]
fn a_server_that_crashes_or_prints_nonsense_is_an_error() {
    let cases = [
        ("1 / 0", "ZeroDivisionError"),
        ("os._exit(0)", "exited without a response"),
        ("state['role'] = 'king'; return []", "is not a valid value for `role`"),
        ("return [{'type': 'hello', 'to': 'n2'}]", "`hello` is not a valid message type"),
    ];
    in_parallel(cases.into_iter().filter(|_| has_python()), |(fault, part)| {
        let place = with_fault(fault);
        let output = place.synod(&[&["what-if"][..], &SERVER].concat());
        assert!(output.out.is_empty(), "{output:?}");
        let error = output.refused();
        // The request to repeat is the one that failed, although later ones were in flight.
        assert!(
            error.contains(part) && error.contains(r#""current_term":2"#) && error.contains("election"),
            "{error}"
        );
        assert_no_server_is_left(&place);
    });
}

#[test]
#[cfg(unix)]
fn a_server_that_hangs_leaves_the_verdict_undecided() {
    if !has_python() {
        return;
    }
    let place = with_fault("time.sleep(600)");
    let output = place.synod(&[&["what-if", "--json"][..], &SERVER].concat());
    assert_eq!(output.code, Some(3), "{output:?}");
    assert!(output.out.contains(r#""finished":false"#), "{output:?}");
    // The request to repeat is the one that failed, although later ones were in flight.
    for part in ["did not respond within 2 seconds", r#""current_term":2"#, "election", "`--timeout 90`"] {
        assert!(output.err.contains(part), "{part}: {output:?}");
    }
    assert_no_server_is_left(&place);
}

#[test]
fn the_command_for_the_lab_repeats_the_server_and_its_time_limit() {
    if !has_python() {
        return;
    }
    let edits = &[("is_current and is_free and is_up_to_date", "is_current")];
    let place = with_server(&Change { protocol: "raft", name: "always-votes", harm: Harm::Unsafe, edits });
    let options = ["what-if", "--nodes", "3", "--steps", "300", "--timeout", "70"];
    let output = place.synod(&[&options[..], &SERVER].concat());
    let command = format!("synod lab run.synod --server '{}' --timeout 70\n", SERVER[1]);
    assert!(output.out.ends_with(&command), "{output:?}");
}

#[test]
fn a_server_that_leaves_every_step_to_synod_is_not_passed() {
    if !has_python() {
        return;
    }
    let place = Place::new();
    place.write("server.py", "import sys\nfor _ in sys.stdin:\n    print('null', flush=True)\n");
    let output = place.synod(&[&["what-if", "--steps", "200"][..], &SERVER].concat());
    assert_eq!(output.code, Some(3), "{output:?}");
    assert!(
        output.out.contains("leaves every step to synod") && !output.out.contains("no violation"),
        "{output:?}"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn nonsense_in_place_of_one_response_is_blamed_on_its_request() {
    if has_python() {
        let place = with_fault("globals()['is_garbled'] = True");
        let garble = "import json\nis_garbled, dumps = False, json.dumps\n\
            def garbled(value):\n    global is_garbled\n    text = 'oops' if is_garbled else dumps(value)\n    \
            is_garbled = False\n    return text\njson.dumps = garbled";
        place.write("server.py", place.read("server.py").replacen("import json", garble, 1));
        let error = place.synod(&[&["what-if"][..], &SERVER].concat()).err;
        assert!(error.contains("`oops`") && error.contains(r#""current_term":2"#), "{error}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_counts_although_the_server_crashes_later() {
    if !has_python() {
        return;
    }
    // The server grants every vote, and crashes once the violation is reported.
    let edits = &[
        ("is_current and is_free and is_up_to_date", "is_current"),
        (
            "    asked = json.loads(line)",
            "    assert not open('report').read()\n    asked = json.loads(line)",
        ),
    ];
    let place = with_server(&Change { protocol: "raft", name: "crashes-later", harm: Harm::Unsafe, edits });
    let report = std::fs::File::create(place.path("report")).unwrap();
    let output = place.bare().arg("what-if").args(SERVER).stdout(report).output().unwrap();

    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert!(String::from_utf8_lossy(&output.stderr).contains("AssertionError"), "{output:?}");
    assert!(place.read("report").contains("violated"));
}

#[test]
fn a_failure_that_a_server_does_not_repeat_is_not_reported() {
    if has_python() {
        let place = with_fault(
            "state['votes_granted'] = [me]; state['log'] = [{'term': 9, 'index': 1, 'command': str(random.random())}]; state['commit_index'] = 1; return []",
        );
        let error = place.synod(&[&["what-if"][..], &SERVER].concat()).refused();
        assert!(error.contains("different responses to the same request"), "{error}");
    }
}

#[test]
#[cfg(unix)]
fn ctrl_c_reports_what_is_known() {
    if !has_python() {
        return;
    }
    let place = with_fault("open('searching', 'w')");
    let mut command = place.bare();
    let child =
        command.args(["--lang", "en", "what-if", "--steps", "99999999999"]).args(SERVER).spawn().unwrap();
    let start = Instant::now();
    while !place.path("searching").exists() && start.elapsed() < Duration::from_secs(60) {
        std::thread::sleep(Duration::from_millis(20));
    }
    send_signal("INT", child.id());
    let output = ProcessOutput::of(child.wait_with_output().unwrap());
    assert_eq!((output.code, output.err.as_str()), (Some(130), ""), "{output:?}");
    assert!(
        output.out.contains("no violation found in") && output.out.contains("stopped early"),
        "{}",
        output.out
    );
    assert_no_server_is_left(&place);
}

#[test]
#[cfg(unix)]
fn nothing_counts_as_checked_before_the_first_response() {
    if !has_python() {
        return;
    }
    let place = Place::new();
    place.write("server.py", "import time\nopen('started', 'w')\ntime.sleep(600)");
    // With `&&`, the first response may take 90 seconds.
    let arguments = ["--lang", "en", "what-if", "--server", "true && python3 server.py"];
    let child = place.bare().args(arguments).spawn().unwrap();

    let start = Instant::now();
    while !place.path("started").exists() && start.elapsed() < Duration::from_secs(60) {
        std::thread::sleep(Duration::from_millis(20));
    }
    send_signal("INT", child.id());

    let output = ProcessOutput::of(child.wait_with_output().unwrap());
    assert!(output.out.starts_with("Safety    not checked\nProgress  not checked"), "{output:?}");
}
