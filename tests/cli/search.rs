//! `synod search`: its output is a script, and its exit status reports the result.

use crate::common::program::synod_in;

const VIOLATED: &str = "violated|length > 0";

#[test]
fn what_the_command_prints_is_a_script() {
    let folder = tempfile::tempdir().unwrap();
    let until = "leaders|length == 1 and told|length == 1";
    let found = synod_in(folder.path(), &["search", "raft", "--until", until, "--nodes", "3"]);
    assert_eq!((found.code, found.err), (Some(0), String::new()));
    let script = found.out;
    assert!(script.starts_with("cluster raft nodes=3 seed=1 format=5\n"), "{script}");
    assert!(script.contains("\n# Found a run of 6 events.\n# depth 6, "), "{script}");
    std::fs::write(folder.path().join("s"), format!("{script}expect {until}\n")).unwrap();
    let played = synod_in(folder.path(), &["play", "s", "--quiet"]);
    assert_eq!((played.code, played.err), (Some(0), String::new()));
    let on = synod_in(folder.path(), &["search", "--from", "s", "--until", "committed|length == 2"]);
    let script = on.out;
    assert!(on.code == Some(0) && script.contains("request n1 Y\n"), "{script}");
    std::fs::write(folder.path().join("t"), format!("{script}expect committed|length == 2\n")).unwrap();
    assert_eq!(synod_in(folder.path(), &["play", "t", "--quiet"]).code, Some(0));
}

#[test]
fn no_result_exits_with_1_and_invalid_input_with_2() {
    let folder = tempfile::tempdir().unwrap();
    let none = synod_in(folder.path(), &["search", "paxos", "--until", VIOLATED, "--max-round", "1"]);
    let said = none.out;
    assert_eq!(none.code, Some(1), "{said}");
    for part in ["# No run found with --grain exchange --requests 2", "--max-round 1", "# finished"] {
        assert!(said.contains(part), "{said}");
    }
    for (arguments, part) in [
        (&["--until", "violatd|length > 0"][..], "`violated`"),
        (&["--until", VIOLATED, "--requests", "17"], "0 … 15"),
        (&["--until", VIOLATED, "--timeouts", "ayn"], "`any`"),
        (&["--until", VIOLATED, "--grain", "mesage"], "`message`"),
        (&["--until", VIOLATED, "--ask", "n4"], "n1 to n3"),
        (&["--until", VIOLATED, "--max-term", "2"], "--max-term"),
        (&["--until", VIOLATED, "--crahses", "2"], "--crashes"),
    ] {
        let wrong = synod_in(folder.path(), &[&["search", "paxos"], arguments].concat());
        let said = wrong.err;
        assert_eq!(wrong.code, Some(2), "{arguments:?}: {said}");
        assert!(said.contains(part) && said.lines().count() <= 2, "{arguments:?}: {said}");
    }
}

#[test]
fn the_summary_names_what_was_not_tried() {
    let folder = tempfile::tempdir().unwrap();
    let untried = |protocol: &str, bounds: &[&str]| {
        let arguments = [&["search", protocol, "--until", VIOLATED, "--depth", "2"], bounds].concat();
        let said = synod_in(folder.path(), &arguments).out;
        said.split_once("Not tried: ").map_or(said.clone(), |(_, kinds)| kinds.trim().into())
    };
    let raft = untried("raft", &["--break", "forget-vote", "--requests", "1"]);
    for kind in ["crashes", "dropped replies", "late messages", "taking snapshots", "changing the members"] {
        assert!(raft.contains(kind), "{kind}: {raft}");
    }
    assert_eq!(untried("paxos", &["--crashes", "1", "--drops", "any", "--late", "1"]), "duplicates.");
}

#[test]
fn a_fact_that_is_derived_from_the_nodes_gets_the_shortest_run() {
    let folder = tempfile::tempdir().unwrap();
    let search = |until| synod_in(folder.path(), &["search", "2pc", "--until", until]).out;
    for until in ["in_doubt|length == 2", "in_doubt|length == 2 and n1.up"] {
        assert!(search(until).contains("# Found a run of 4 events."), "{until}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_search_that_reaches_its_time_limit_says_so() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = ["search", "raft", "--until", "leaders|length == 6", "--nodes", "5", "--seconds", "1"];
    let stopped = synod_in(folder.path(), &arguments);
    assert!(stopped.code == Some(3) && stopped.out.contains("reached the time limit"), "{stopped:?}");
}
