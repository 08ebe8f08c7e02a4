//! No verdict of `synod judge` rests on a field that it does not know, a line that it has skipped, or another guess.

use crate::commands::Place;
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, in_parallel};
use crate::judge::{judge, own, setup, student, written};
use crate::judge_blame::{THREE, Trace, append, follower, message, request_vote, vote};
use crate::judge_doubts::{
    assert_confirmed, election, forgets_vote, lines_of, place_with, place_with_export,
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const PASSES: i32 = 0;
const FAILS: i32 = 1;
const UNDECIDED: i32 = 3;

fn parsed<'a>(lines: impl IntoIterator<Item = &'a str>) -> Vec<Value> {
    lines.into_iter().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn text_of(lines: &[Value]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

fn status(text: String) -> i32 {
    judge(&[("run", text)], &[]).code.unwrap()
}

/// A run of the example Raft, whose network loses, repeats and reorders messages.
pub fn correct_run(seed: u64) -> Vec<Value> {
    let mut run = student::Run::new("", seed);
    (0..300).for_each(|_| run.step());
    parsed(run.lines.iter().map(String::as_str))
}

/// The first short run of the example Raft that shows a mistake. It ends two lines later.
pub fn faulty_run(mistake: &str) -> Vec<Value> {
    let runs = (1..).filter_map(|seed| {
        let mut run = student::Run::new(mistake, seed);
        while !run.acted && run.lines.len() < 150 {
            run.step();
        }
        let (has_acted, end) = (run.acted, run.lines.len() + 2);
        while run.lines.len() < end {
            run.step();
        }
        has_acted.then(|| parsed(run.lines.iter().map(String::as_str)))
    });
    // Before a mistake does harm, a missing line may explain it too, so few runs may be convicted.
    runs.take(300).find(|lines| status(text_of(lines)) == FAILS).expect(mistake)
}

/// Runs, each with its true status. The exported ones have snapshots and options.
fn runs() -> Vec<(Vec<Value>, i32)> {
    let mut runs = Vec::new();
    for seed in 1..=by_tier(1, 5) {
        let setup = setup("prevote=on", &[]);
        runs.push((parsed(written(&setup, &own(&setup, seed, 100).0).lines()), PASSES));
        runs.push((correct_run(seed), PASSES));
    }
    let script = "cluster raft\ntimeout n1\nsettle\nwrite n1 x=1\nsettle\ncompact n1\nwrite n1 x=2\nsettle\n";
    let compact = Place::new();
    compact.play(script, &["--quiet", "--compact", "--trace", "run"]).good();
    runs.push((parsed(compact.read("run").lines()), PASSES));

    let mistakes = student::MISTAKES.iter().skip(1).step_by(by_tier(4, 1));
    runs.extend(mistakes.map(|(mistake, _)| (faulty_run(mistake), FAILS)));
    runs
}

/// Gives every field the name that `rename` returns, or removes it.
fn renamed(value: &Value, rename: &mut impl FnMut(&str) -> Option<String>) -> Value {
    match value {
        Value::Array(items) => items.iter().map(|item| renamed(item, rename)).collect(),
        Value::Object(fields) => {
            fields.iter().filter_map(|(name, value)| Some((rename(name)?, renamed(value, rename)))).collect()
        }
        scalar => scalar.clone(),
    }
}

/// The trace with another name for a field, or without the field.
fn with_name(lines: &[Value], old: &str, new: Option<&str>) -> String {
    let mut rename = |name: &str| if name == old { new.map(String::from) } else { Some(name.into()) };
    text_of(&Vec::from_iter(lines.iter().map(|line| renamed(line, &mut rename))))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn renaming_a_field_gives_no_wrong_verdict() {
    in_parallel(runs().into_iter().zip(1..), |((lines, truth), seed)| {
        assert_eq!(status(text_of(&lines)), truth, "run {seed} is unchanged");
        let mut names = BTreeSet::new();
        renamed(&lines.clone().into(), &mut |name| {
            names.insert(name.to_string());
            Some(name.into())
        });

        // The keys of a map by node are no fields.
        let nodes = lines[0]["nodes"].as_array().unwrap();
        names.retain(|name| !nodes.iter().any(|node| node == name));

        let mut rng = Rng(seed);
        for name in names.iter().thin(4) {
            let word: String = (0..7).map(|_| char::from(rng.one_of(b"bcdfgkmpqvwxz"))).collect();
            let found = status(with_name(&lines, name, Some(&word)));
            let is_wrong = match truth {
                PASSES => found == FAILS,
                _ => found == PASSES && status(with_name(&lines, name, None)) != PASSES,
            };
            assert!(!is_wrong, "run {seed} has the status {found} with `{word}` for `{name}`");
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn cutting_a_line_off_gives_no_wrong_verdict() {
    in_parallel(runs().into_iter().zip(1..), |((lines, truth), seed)| {
        let mut rng = Rng(seed);
        // A faulty run has its mistake near the end.
        let last_but_one = lines.len() - 2;
        let anywhere = (0..by_tier(4, 40)).map(|_| 1 + rng.below(last_but_one));
        for (cut, prefix) in
            (last_but_one - 2..=last_but_one).chain(anywhere).zip(["", "raft: "].iter().cycle())
        {
            let mut texts: Vec<String> = lines.iter().map(|line| format!("{prefix}{line}")).collect();
            let end_of_name = texts[cut].find("\":").unwrap() + 1;
            texts[cut].truncate(end_of_name);

            let found = status(texts.join("\n"));
            assert!(
                [truth, UNDECIDED].contains(&found),
                "run {seed} has the status {found} without line {cut}"
            );
        }
    });
}

/// The run with only the fields of Figure 2 in its messages.
pub fn as_in_figure_2(lines: &[Value]) -> Vec<Value> {
    let mut lines = lines.to_vec();
    for line in &mut lines[1..] {
        let fields = line.as_object_mut().unwrap();
        fields.remove("timers");
        for name in ["message", "sent"] {
            let Some(messages) = fields.get_mut(name) else { continue };
            *messages =
                renamed(messages, &mut |name| (!["id", "match_index"].contains(&name)).then(|| name.into()));
        }
    }
    lines
}

#[test]
fn replies_without_an_index_may_arrive_in_any_order() {
    for seed in (1..=by_tier(6, 90)).thin(3) {
        assert_eq!(status(text_of(&as_in_figure_2(&correct_run(seed)))), PASSES, "{seed}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_clock_that_is_ahead_convicts_nobody() {
    for (seed, has_sends) in (1..=by_tier(2, 20)).flat_map(|seed| [(seed, false), (seed, true)]) {
        let lines = as_in_figure_2(&correct_run(seed));
        for ahead in ["s0", "s1", "s2"] {
            let files = ["s0", "s1", "s2"].map(|node| {
                let mut own = vec![lines[0].clone()];
                for (number, line) in (0..).zip(&lines).filter(|(_, line)| line["node"] == node) {
                    let skew = if node == ahead { 40.0 } else { 0.0 };
                    let mut line = line.clone();
                    line["time"] =
                        json!(1.8e12 + line["time"].as_f64().unwrap() + f64::from(number) / 1e3 + skew);
                    if !has_sends {
                        line["sent"] = json!([]);
                    }
                    own.push(line);
                }
                (node, text_of(&own))
            });
            let output = judge(&files, &[]);
            assert!(matches!(output.code, Some(PASSES | UNDECIDED)), "{seed}, {ahead}: {output:?}");
        }
    }
}

/// a leads, and has committed an entry with b's help. They store these two commands.
fn replicates(of_leader: &Value, of_follower: &Value) -> Trace {
    let [own, sent] = [of_leader, of_follower].map(|command| json!([{"term": 1, "command": command}]));
    let reply = message("append_entries_response", "b", "a", 1, &json!({"success": true}));
    let mut trace = election("a", 1);
    trace
        .line("a", json!({"kind": "client_request"}), &json!({"log": own}))
        .deliver(&append("a", "b", 1, &sent), &json!({"log": sent}), &[])
        .deliver(&reply, &json!({"commit_index": 1}), &[]);
    trace
}

fn status_of(trace: &Trace) -> i32 {
    status(trace.text().join("\n"))
}

#[track_caller]
fn assert_doubt(trace: &Trace, options: &str, confirmed_status: i32) -> String {
    assert_confirmed(&place_with(&[("run", trace.clone())]), &["run"], options, confirmed_status)
}

#[test]
fn commands_are_equal_if_their_values_are() {
    let put = json!({"op": "put", "client_id": 1, "args": {"key": "x", "old": null}});
    assert_eq!(
        status_of(&replicates(&put, &json!({"Args": {"Key": "x"}, "ClientId": 1, "Op": "put"}))),
        PASSES
    );
    assert_eq!(status_of(&replicates(&json!({"Get": "x"}), &json!({"Delete": "x"}))), FAILS);
    assert_eq!(status_of(&replicates(&json!({"键": "x"}), &json!({"值": "x"}))), FAILS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_beside_an_unknown_field_is_undecided() {
    let mut faulty = forgets_vote(replicates(&json!("x"), &json!("x")));
    faulty.lines[0]["options"] = json!({});
    faulty.lines[4]["states"]["a"]["snapshot"] = json!({"index": 0});
    let places = [
        (0, ""),
        (0, "/options"),
        (1, ""),
        (1, "/states/a"),
        (4, "/states/a/log/0"),
        (4, "/states/a/snapshot"),
        (2, "/sent/0"),
    ];
    for (line, pointer) in places.thin(3) {
        let with_field = |name: &str| {
            let mut trace = faulty.clone();
            trace.lines[line].pointer_mut(pointer).unwrap()[name] = json!(1);
            trace
        };
        let report = assert_doubt(&with_field("group"), "--accept group", FAILS);
        assert!(
            report.contains(&format!("run:{}: synod does not read the field group", line + 1)),
            "{report}"
        );
        assert_eq!(status_of(&with_field("HostName")), FAILS, "{pointer}");
    }

    faulty.lines[1..].iter_mut().for_each(|line| line["group"] = json!(1));
    assert_eq!(status_of(&faulty), FAILS);
    faulty.lines[1]["a,b"] = json!(1);
    faulty.lines[1]["runs"] = json!(1);
    assert_doubt(&faulty, "--accept a_b --accept field.runs", FAILS);
}

#[test]
fn a_field_can_be_accepted_only_if_some_trace_has_it() {
    let mut tagged = election("a", 1);
    tagged.lines[1]["tag"] = json!(1);
    let place = place_with(&[("class/ann/t.jsonl", tagged), ("class/bob/t.jsonl", election("a", 1))]);
    place.synod(&["judge", "class", "--accept", "tag"]).good();
    assert!(place.synod(&["judge", "class", "--accept", "tags"]).refused().contains("`tag`"));
    place.synod(&["judge", "class/bob/t.jsonl", "--accept", "tag"]).refused();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_pass_beside_a_skipped_step_is_undecided() {
    let lines = election("a", 1).text();
    let with_line = |line: &str| [&lines[..2], &[line.into()], &lines[2..]].concat().join("\n");
    let place = Place::new();
    place.write("run", with_line(r#"raft: {"time": 1"#));
    assert_confirmed(&place, &["run"], "--accept skipped-lines", PASSES);

    assert_eq!(status(with_line(r#"[n1] votes: {"n1", "n2"}"#)), PASSES);
    for step in [&format!("INFO {} (raft.go:7)", lines[1]), r#"{"kind": "crash", "server": "c"}"#] {
        assert_eq!(status(with_line(step)), UNDECIDED, "{step}");
    }
    for other_output in [r#"got {"op": "put"} from a client"#, r#"{"level": "info"}"#, "{1 2 true}"] {
        assert_eq!(status(with_line(other_output)), PASSES, "{other_output}");
    }
    assert_eq!(status(lines.join("\n") + "\nraft: {\"time\": 1"), PASSES);
}

#[test]
fn a_pass_is_undecided_if_a_restart_may_have_emptied_a_file() {
    let mut emptied = Trace::new(THREE);
    emptied.line("b", json!({"kind": "restart"}), &json!({}));
    let place = place_with(&[("a", lines_of(&["a"], election("a", 1))), ("b", emptied.clone())]);
    assert_confirmed(&place, &["a", "b"], "--accept late-start", PASSES);

    // Without times, the vote is early only if its sender's lines do not show it.
    emptied.deliver(&append("a", "b", 1, &json!([])), &follower(1, None), &[]);
    let mut whole = emptied.clone();
    whole.lines.truncate(2);
    whole.deliver(&request_vote("a", "b", 1), &follower(1, Some("a")), &[]);
    for (voter, expected) in [(emptied, UNDECIDED), (whole, PASSES)] {
        let files = [("a", lines_of(&["a"], election("a", 1))), ("b", voter)];
        assert_eq!(
            judge(&files.map(|(name, trace)| (name, trace.text().join("\n"))), &[]).code,
            Some(expected)
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_is_undecided_if_two_nodes_begin_again() {
    for (mut first, leader) in [(replicates(&json!("x"), &json!("x")), "a"), (election("c", 1), "c")] {
        let voter = if leader == "a" { "b" } else { "a" };
        let mut second = Trace::new(THREE);
        second.campaign("b", 1, &[leader]).campaign(leader, 2, &[voter]).lead(&vote(voter, leader, 2));
        first.lines.extend(second.lines.drain(1..));
        assert_doubt(&first, "--accept one-run", FAILS);
    }

    // Nodes that restart have not begun a new run.
    let mut forgetful = election("a", 1);
    for node in ["a", "b"] {
        forgetful.lines.push(json!({"kind": "restart", "node": node}));
    }
    forgetful.lines.extend(election("a", 1).lines.drain(1..));
    assert_eq!(judge(&[("run", forgetful.text().join("\n"))], &["--strict"]).code, Some(FAILS));
}

/// The trace as an encoder writes it that omits `null`.
fn without_nulls(mut trace: Trace) -> Trace {
    for states in trace.lines.iter_mut().filter_map(|line| line.get_mut("states")?.as_object_mut()) {
        states
            .values_mut()
            .for_each(|state| state.as_object_mut().unwrap().retain(|_, value| !value.is_null()));
    }
    trace
}

#[test]
fn an_omitted_vote_is_none_in_a_new_term_and_doubtful_at_a_restart() {
    let strictly = |trace: &Trace| judge(&[("run", trace.text().join("\n"))], &["--strict"]).code;
    let mut trace = election("a", 1);
    trace
        .line("c", json!({"kind": "restart"}), &follower(1, None))
        .campaign("c", 2, &["b"])
        .lead(&vote("b", "c", 2));
    trace.deliver(&append("c", "a", 2, &json!([])), &follower(2, None), &[]);
    assert_eq!(strictly(&without_nulls(trace)), Some(PASSES));

    // A vote for the same candidate has not changed, and may be omitted too.
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b"]).campaign("a", 2, &[]);
    trace
        .deliver(&request_vote("a", "b", 2), &follower(2, None), &[vote("b", "a", 2)])
        .lead(&vote("b", "a", 2));
    assert_eq!(strictly(&without_nulls(trace)), Some(PASSES));

    assert_doubt(&without_nulls(forgets_vote(election("a", 1))), "--accept kept-vote", PASSES);
}

#[test]
fn a_first_entry_without_an_index_may_stand_for_the_snapshot() {
    let mut trace = replicates(&json!("x"), &json!("x"));
    let compacted = json!({"snapshot": {"index": 1, "term": 1}, "log": [{"term": 1, "command": null}]});
    trace.line("a", json!({"kind": "compact"}), &compacted);
    let mut faulty = forgets_vote(trace);
    assert_doubt(&faulty, "--accept no-placeholder", FAILS);

    faulty.lines[7]["states"]["a"]["log"][0]["index"] = json!(1);
    assert_eq!(status_of(&faulty), FAILS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_violation_that_another_clock_would_explain_is_undecided() {
    let mut trace = replicates(&json!("x"), &json!("x"));
    // b stores the entry after a has got the reply.
    trace.lines.swap(5, 6);
    let judged_by_node = |trace: &Trace| {
        let place = Place::new();
        for node in ["a", "b"] {
            let mut timed = trace.numbered(|index| index);
            for line in &mut timed.lines[1..] {
                let number = line.as_object_mut().unwrap().remove("step").unwrap();
                line["time"] = json!(1_800_000_000_000 + number.as_u64().unwrap());
            }
            place.write(node, lines_of(&[node], timed).text().join("\n"));
        }
        place
    };
    assert_confirmed(&judged_by_node(&trace), &["a", "b", "--strict"], "--accept clocks", FAILS);

    // No clock explains an entry that b never stores.
    trace.lines.pop();
    assert_eq!(judged_by_node(&trace).synod(&["judge", "a", "b", "--strict"]).code, Some(FAILS));
}

#[test]
fn only_a_list_of_nodes_changes_the_members() {
    let script = "cluster raft\ntimeout n1\nsettle\nwrite n1 members=42\nwrite n1 members=ann,bob\nsettle\n";
    assert!(place_with_export(script).synod(&["judge", "run.jsonl"]).good().starts_with("Right"));

    let changes = replicates(&json!("members=a,b"), &json!("members=a,b"));
    assert!(place_with(&[("run", changes)]).synod(&["judge", "run"]).good().contains("members change"));
}

#[test]
fn a_student_with_an_empty_folder_is_unreadable() {
    let place = place_with(&[("class/ann/t.jsonl", election("a", 1))]);
    std::fs::create_dir(place.path("class/dora")).unwrap();

    let table = place.synod(&["judge", "class"]);
    assert!(table.code == Some(2) && table.out.ends_with("\ndora  unreadable\n"), "{table:?}");
    let rows: Value = serde_json::from_str(&place.synod(&["judge", "class", "--json"]).out).unwrap();
    assert_eq!((&rows[1]["student"], &rows[1]["verdict"]), (&json!("dora"), &json!("unread")));
}
