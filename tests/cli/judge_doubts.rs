//! `synod judge` gives no verdict on files that may be several runs or a part of one, or whose members change. Its
//! report ends with a command that gives one.

use crate::commands::Place;
use crate::common::program::{ProcessOutput, run};
#[cfg(unix)]
use crate::common::pty::Terminal;
use crate::common::tier::Thin;
use crate::judge_blame::{THREE, Trace, follower, vote};
use serde_json::{Value, json};

/// A cluster of five shrinks to three, whose leader then commits with one follower.
const SHRINKS: &str = "cluster raft nodes=5\ntimeout n1\nsettle\nremove n5\nsettle\nremove n4\nsettle\n";
const SHRINKS_AT_ONCE: &str =
    "cluster raft nodes=5 option=joint=on\ntimeout n1\nsettle\nmembers n1,n2,n3\nsettle\n";

/// A run in which this node wins the first election with b's vote.
pub fn election(leader: &str, term: u64) -> Trace {
    Trace::new(THREE).campaign(leader, term, &["b"]).lead(&vote("b", leader, term)).clone()
}

/// The vote that makes a the leader may be in a missing line.
fn may_lack_line() -> Trace {
    Trace::new(THREE).campaign("a", 1, &["b"]).campaign("a", 2, &["c"]).lead(&vote("b", "a", 1)).clone()
}

pub fn forgets_vote(mut trace: Trace) -> Trace {
    trace.line("b", json!({"kind": "restart"}), &follower(1, None)).clone()
}

pub fn lines_of(nodes: &[&str], mut trace: Trace) -> Trace {
    trace.lines.retain(|line| line["node"].as_str().is_none_or(|node| nodes.contains(&node)));
    trace
}

fn only_restarts() -> Trace {
    let mut trace = Trace::new(THREE);
    for node in THREE {
        trace.line(node, json!({"kind": "restart"}), &json!({}));
    }
    trace
}

/// A place with these traces. Each has a later time than the one before it.
pub fn place_with(files: &[(&str, Trace)]) -> Place {
    let place = Place::new();
    for (second, (name, trace)) in (1_800_000_000_u64..).zip(files) {
        let mut trace = trace.clone();
        for (number, line) in (0..).zip(&mut trace.lines[1..]) {
            line["time"] = json!(1000 * second + number);
        }
        std::fs::create_dir_all(place.path(name).parent().unwrap()).unwrap();
        place.write(name, trace.text().join("\n"));
    }
    place
}

pub fn place_with_export(script: &str) -> Place {
    let place = Place::new();
    place.play(script, &["--quiet", "--trace", "run.jsonl"]).good();
    place
}

fn json_of(output: &ProcessOutput) -> Value {
    serde_json::from_str(&output.out).unwrap()
}

/// Checks that `synod judge` with these arguments is undecided in both languages, and that the command at the end of
/// the report adds these options and exits with this status. Returns the English report.
#[track_caller]
pub fn assert_confirmed(place: &Place, arguments: &[&str], options: &str, status: i32) -> String {
    let arguments = [&["judge"], arguments].concat();
    let [english, _] = ["en", "zh"].map(|language| {
        let output = run(&place.path("state"), &place.path(""), language, &arguments, "");
        assert_eq!(output.code, Some(3), "{output:?}");

        let command = output.out.lines().last().unwrap();
        assert!(command.ends_with(&format!(" {} {options}", arguments.join(" "))), "{output:?}");
        #[cfg(unix)]
        {
            let mut shell = crate::common::program::isolated_command("sh");
            let script = format!("synod() {{ \"$0\" \"$@\"; }}; {command}");
            shell.args(["-c", &script, env!("CARGO_BIN_EXE_synod")]).current_dir(place.path(""));
            let confirmed = ProcessOutput::of(shell.output().unwrap());
            assert_eq!(confirmed.code, Some(status), "{confirmed:?}");
        }
        output.out
    });

    // The JSON of a folder is an array.
    let report = json_of(&place.synod(&[&arguments[..], &["--json"]].concat()));
    let report = report.get(0).unwrap_or(&report);
    let confirm: Vec<&str> = report["confirm"].as_array().unwrap().iter().flat_map(Value::as_str).collect();
    let confirmed = place.synod(&[&arguments[..], &["--json"], &confirm].concat());
    let verdict = json_of(&confirmed);
    assert_eq!(report["verdict"], "incomplete");
    assert_eq!(report["plain_verdict"], verdict.get(0).unwrap_or(&verdict)["verdict"]);
    assert_eq!(confirmed.code, Some(status));
    english
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn files_that_fail_only_as_one_run_are_undecided() {
    for (leader, term) in [("a", 1), ("c", 1), ("c", 2)].thin(3) {
        let place = place_with(&[("1", election("a", term)), ("2", election(leader, term))]);
        let report = assert_confirmed(&place, &["1", "2"], "--accept runs", 0);
        assert!(report.starts_with("Undecided") && report.contains("`--accept one-run`"), "{report}");

        // A Raft that persists nothing writes the same files.
        let as_one_run = place.synod(&["judge", "1", "2", "--accept", "one-run"]);
        assert!(as_one_run.code == Some(1) && as_one_run.out.starts_with("2:"), "{as_one_run:?}");
        assert!(!as_one_run.out.contains("synod lab"), "the lab opens separate runs: {as_one_run:?}");
    }
}

#[test]
fn a_run_may_begin_with_elections_that_no_other_node_hears_of() {
    let mut late = Trace::new(THREE);
    late.campaign("c", 1, &[]).campaign("c", 2, &[]).campaign("c", 3, &["b"]).lead(&vote("b", "c", 3));
    let place = place_with(&[("1", late.clone()), ("2", late)]);
    assert_confirmed(&place, &["1", "2"], "--accept runs", 0);
}

#[test]
fn a_run_may_go_on_in_further_files_and_have_other_nodes() {
    let mut rest = election("a", 1);
    rest.line("a", json!({"kind": "restart"}), &follower(1, Some("a"))).lines.drain(1..4);
    let mut larger = Trace::new(&["a", "b", "c", "d"]);
    larger
        .campaign("a", 1, &["b", "c"])
        .deliver(&vote("b", "a", 1), &json!({}), &[])
        .lead(&vote("c", "a", 1));

    let place = place_with(&[("1", election("a", 1)), ("1b", rest), ("2", larger)]);
    assert_confirmed(&place, &["1", "1b", "2"], "--accept runs", 0);
    assert!(place.synod(&["judge", "1", "1b", "2", "--accept=runs"]).good().starts_with("Checked 2 runs"));
}

#[test]
fn files_that_fail_either_way_are_blamed_for_what_is_wrong_either_way() {
    let place = place_with(&[("1", election("a", 1)), ("2", forgets_vote(election("c", 1)))]);
    let output = place.synod(&["judge", "1", "2", "--json"]);
    let report = json_of(&output);
    assert_eq!((output.code, &report["wrong"]["line"]), (Some(1), &json!(5)), "{output:?}");
    assert_eq!((&report["plain_verdict"], &report["confirm"]), (&Value::Null, &Value::Null));
}

#[test]
fn one_node_that_begins_empty_does_not_begin_a_run() {
    let mut forgets = only_restarts();
    forgets.lines.truncate(2);
    let place = place_with(&[("1", election("a", 1)), ("2", forgets)]);
    assert_eq!(place.synod(&["judge", "1", "2", "--accept", "runs"]).code, Some(1));
}

#[test]
fn a_pass_needs_steps_of_a_majority_and_of_every_sender() {
    let place = place_with(&[("a", lines_of(&["a"], election("a", 1)))]);
    let report = assert_confirmed(&place, &["a"], "--accept missing-nodes", 0);
    assert!(report.contains("no steps of b and c"), "{report}");

    let mut without_voter = lines_of(&["a"], election("a", 1));
    without_voter.line("c", json!({"kind": "restart"}), &json!({}));
    let report =
        assert_confirmed(&place_with(&[("ac", without_voter)]), &["ac"], "--accept missing-nodes", 0);
    assert!(report.contains("no steps of b."), "{report}");

    // A node that stays silent needs none.
    place_with(&[("ab", election("a", 1))]).synod(&["judge", "ab"]).good();
}

#[test]
fn a_crash_that_a_harness_logs_is_no_step_of_the_node() {
    let mut trace = lines_of(&["a"], election("a", 1));
    trace.lines.extend(["b", "c"].map(|node| json!({"kind": "crash", "node": node})));
    assert_confirmed(&place_with(&[("a", trace)]), &["a"], "--accept missing-nodes", 0);
}

#[test]
fn a_pass_needs_a_leader_or_an_entry() {
    assert_confirmed(&place_with(&[("idle", only_restarts())]), &["idle"], "--accept no-leader", 0);

    let mut with_entry = only_restarts();
    with_entry.lines[1]["states"]["a"]["current_term"] = json!(1);
    with_entry.lines[1]["states"]["a"]["log"] = json!([{"term": 1, "command": "x=1"}]);
    place_with(&[("stored", with_entry)]).synod(&["judge", "stored"]).good();
}

#[test]
fn a_wrong_step_needs_no_other_node() {
    let place = place_with(&[("b", lines_of(&["b"], forgets_vote(election("a", 1))))]);
    assert_eq!(place.synod(&["judge", "b"]).code, Some(1));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn one_command_settles_all_doubts() {
    let mut idle = only_restarts();
    idle.lines.truncate(2);
    let place = place_with(&[("1", election("a", 1)), ("2", only_restarts()), ("idle", idle)]);
    assert_confirmed(&place, &["1", "2"], "--accept runs --accept no-leader", 0);
    assert_confirmed(&place, &["idle"], "--accept missing-nodes --accept no-leader", 0);

    let place = place_with(&[("1", election("a", 1)), ("2", may_lack_line())]);
    assert_confirmed(&place, &["2"], "--strict", 1);
    assert_confirmed(&place, &["1", "2"], "--strict --accept runs", 1);
}

#[test]
fn a_folder_gets_one_command_for_all_its_traces() {
    let place = place_with(&[
        ("class/ann/traces/1.jsonl", election("a", 1)),
        ("class/ann/traces/2.jsonl", election("c", 1)),
    ]);
    assert_confirmed(&place, &["class"], "--accept runs", 0);

    let place = place_with(&[
        ("class/ann/t.jsonl", only_restarts()),
        ("class/bob/t.jsonl", lines_of(&["a"], election("a", 1))),
    ]);
    let report = place.synod(&["judge", "class"]).out;
    assert!(report.ends_with(" judge class --accept missing-nodes --accept no-leader\n"), "{report}");
    place.synod(&["judge", "class", "--accept", "missing-nodes,no-leader"]).good();
}

#[test]
fn unknown_and_contradictory_confirmations_are_refused() {
    let place = place_with(&[("class/ann/t.jsonl", election("a", 1))]);
    for path in ["class", "class/ann/t.jsonl"] {
        assert!(place.synod(&["judge", path, "--accept", "run"]).refused().contains("runs"));
        assert!(place.synod(&["judge", path, "--accept", "runs,one-run"]).refused().contains("one-run"));
    }
}

#[test]
fn a_change_of_members_convicts_nobody() {
    for script in [SHRINKS, SHRINKS_AT_ONCE].thin(2) {
        let place = place_with_export(script);
        assert_confirmed(&place, &["run.jsonl"], "--accept members", 0);
        assert_eq!(place.synod(&["judge", "--strict", "run.jsonl"]).code, Some(3));

        let report = place.synod(&["judge", "run.jsonl", "--accept", "members"]).good();
        assert!(report.contains("some checks were skipped") && report.contains("members change"), "{report}");
    }
}

/// a becomes the leader of five nodes with one vote besides its own. Each state lists these members.
fn leads_with_two_votes(members: &[&str]) -> Place {
    let mut trace = Trace::new(&["a", "b", "c", "d", "e"]);
    for node in ["a", "b", "c", "d", "e"] {
        trace.line(node, json!({"kind": "restart"}), &json!({"members": members}));
    }
    trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1));
    place_with(&[("run", trace.numbered(|index| index))])
}

#[test]
fn a_state_may_list_its_members() {
    assert_confirmed(&leads_with_two_votes(&["a", "b", "c"]), &["run"], "--accept members", 0);
    assert_eq!(leads_with_two_votes(&["e", "d", "c", "b", "a"]).synod(&["judge", "run"]).code, Some(1));
}

#[test]
fn a_constant_list_of_members_that_names_no_node_is_no_change() {
    assert_eq!(leads_with_two_votes(&["1", "2", "3", "4", "5"]).synod(&["judge", "run"]).code, Some(1));
}

#[test]
fn a_part_of_a_trace_is_not_skipped_because_other_output_precedes_it() {
    let place = place_with(&[("class/dee/test/1.log", election("a", 1))]);
    place.write("class/dee/test/2.log", format!("starting\n{}", election("b", 1).text()[1..].join("\n")));
    assert_eq!(place.synod(&["judge", "class"]).code, Some(2));
}

#[test]
fn a_change_of_members_excuses_only_what_depends_on_them() {
    let script = format!("{SHRINKS}inject forget-vote\nkill n2\nrestart n2\n");
    let report = json_of(&place_with_export(&script).synod(&["judge", "--json", "run.jsonl"]));
    let rules: Vec<&Value> =
        report["all_wrong"].as_array().unwrap().iter().map(|step| &step["rule"]).collect();
    assert_eq!(rules, ["restart"]);

    // Before the change, the majority is known.
    let script = "cluster raft nodes=5 bug=lead-at-once\ntimeout n1\nsettle\nremove n5\nsettle\n";
    assert_eq!(place_with_export(script).synod(&["judge", "run.jsonl"]).code, Some(1));
}

#[test]
fn what_raft_expects_is_said_once() {
    // Without the entries that name the members, the last commit lacks a majority.
    let place = place_with_export(SHRINKS);
    place.write("run.jsonl", place.read("run.jsonl").replace("members=", "x="));

    let report = place.synod(&["judge", "run.jsonl"]).out;
    assert_eq!(report.matches("marks nothing new committed").count(), 1, "{report}");
}

#[test]
fn a_saved_run_replays_its_files_as_one_run() {
    let place = place_with(&[("1", election("a", 1)), ("2", election("c", 1))]);
    let script = "cluster raft nodes=3 trace=1,2 format=5\nstep 6\nexpect 'election_safety' in violated\n";
    place.play(script, &["--quiet"]).good();
}

#[test]
fn a_change_of_members_does_not_change_which_run_is_replayed() {
    let place = place_with_export(SHRINKS);
    place.write(
        "runs",
        place_with_export("cluster raft\ntimeout n1\nsettle\n").read("run.jsonl") + &place.read("run.jsonl"),
    );
    place
        .play("cluster raft trace=runs format=5\nstep 37\nexpect n5.current_term == 1\n", &["--quiet"])
        .good();
}

#[test]
fn a_replay_blames_no_step_that_the_judge_does_not() {
    let place = place_with_export(SHRINKS);
    place.write("fixed.jsonl", place.read("run.jsonl").replace("members=", "x="));
    assert!(place.synod(&["play", "fixed.jsonl"]).out.contains("expected 2, got 3"));
    assert!(!place.synod(&["play", "run.jsonl"]).out.contains("expected 2, got 3"));
}

#[cfg(unix)]
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_lab_has_the_same_doubts() {
    let place = place_with(&[
        ("1", election("a", 1)),
        ("2", election("c", 1)),
        ("a", lines_of(&["a"], election("a", 1))),
        ("idle", only_restarts()),
        ("wrong", forgets_vote(election("c", 1))),
    ]);
    place.play(SHRINKS, &["--quiet", "--trace", "shrinks"]).good();

    for (files, notice) in [
        (&["1", "2"][..], "Undecided: these files may be separate runs"),
        (&["a"], "Undecided: the trace lacks the steps of some nodes"),
        (&["idle"], "Undecided: no node becomes leader"),
        (&["shrinks"], "Undecided: the members change"),
        (&["1", "wrong"], "The first step that Raft does not allow is at wrong:5"),
    ] {
        let mut terminal = Terminal::start(&place.path(""), &[&["--lang", "en", "lab"], files].concat(), &[]);
        terminal.wait_for(notice);
        terminal.quit();
    }
}
