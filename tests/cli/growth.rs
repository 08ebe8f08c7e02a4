//! The output of `synod play` grows no faster than the run. `benches/long_runs` measures time and memory too.

use crate::commands::Place;
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

const RAFT: &str = "cluster raft\ntimeout n1\nsettle\n";
const NEW_KEY: &str = "write n1 k{number}=1\nsettle\n";

/// A script in which `{number}` counts the repetitions, and `{node}` is n1, n2 and n3 in turn.
fn script(start: &str, repeated: &str, size: usize) -> String {
    let mut script = String::from(start);
    for index in 0..size {
        let numbered = repeated.replace("{number}", &(index + 1).to_string());
        script += &numbered.replace("{node}", &format!("n{}", index % 3 + 1));
    }
    script + "settle\n"
}

fn trace(script: &str, options: &[&str]) -> String {
    let place = Place::new();
    place.play(script, &[&["--quiet", "--trace", "trace.jsonl"], options].concat()).good();
    place.read("trace.jsonl")
}

fn longest_line(text: &str) -> usize {
    text.lines().map(str::len).max().unwrap()
}

/// Only the numbers in a line may get longer.
#[track_caller]
fn assert_lines_stay_short(start: &str, short: &str, long: &str) {
    let (short, long) = (longest_line(short), longest_line(long));
    assert!(long < short + 30, "{start}: the longest line grows from {short} to {long} bytes");
}

#[test]
fn a_compact_trace_repeats_no_growing_collection() {
    let shapes = [
        ("cluster multi-paxos\n", NEW_KEY),
        ("cluster active\n", NEW_KEY),
        ("cluster two-phase-commit\n", "write n1 n2+=1 n3+=1\nsettle\n"),
        ("cluster two-phase-commit\n", "write n1 n2+=1 n3+=1\n"),
    ];
    for (start, repeated) in shapes.thin(3) {
        let [short, long] = [10, 25].map(|size| trace(&script(start, repeated, size), &["--compact"]));
        assert_lines_stay_short(start, &short, &long);
    }
}

#[test]
fn a_sentence_counts_what_a_long_message_carries() {
    let shapes = [
        ("cluster primary-backup\n", NEW_KEY, "Update(k1=1, k10=1, k11=1 and 9 more keys)"),
        (RAFT, "write n1 k{number}=1\nsettle\ncompact n1\n", "(k1=1, k10=1, k11=1 and 9 more keys)"),
        (
            "cluster multi-paxos\n",
            "write {node} x={number}\nsettle\n",
            "x=8 from ballot 5.n2 in slot 8, x=11 from ballot 5.n2 in slot 9 and the values in 6 earlier slots.",
        ),
    ];
    for (start, repeated, expected) in shapes.thin(3) {
        let text = Place::new().play(script(start, repeated, 12), &[]).good();
        assert!(text.contains(expected), "{text}");
    }
}

/// A run with requests, crashes, lost disks and partitions.
fn random_script(protocol: &str, random: &mut Rng) -> String {
    let mut script = format!("cluster {protocol}\n");
    for number in 0..12 {
        let node = random.one_of(&["n1", "n1", "n2", "n3"]);
        let key = random.one_of(&["x", "y", "z"]);
        let command = match protocol {
            "two-phase-commit" => String::from("n2+=1 n3+=1"),
            _ => format!("{key}={}", random.one_of(&["1", "2", "random"])),
        };
        script += &format!("write {node} {command}\n").repeat(1 + number % 2);

        let fault = random.one_of(&["heal", "isolate N", "kill N\nrestart N", "kill N\nwipe N\nrestart N"]);
        let wait = random.one_of(&["3ms", "40ms", "320ms"]);
        script += &format!("run {wait}\n{}\n", fault.replace('N', node));
    }
    script
}

/// Applies the changed items of a field as the reference describes it.
fn apply_changes(name: &str, field: &mut Value, changes: &Map<String, Value>) {
    let Value::Array(items) = field else {
        return changes.iter().for_each(|(key, value)| field[key] = value.clone());
    };

    let number_of = |index: usize, item: &Value| match name {
        "executed" => index as u64 + 1,
        "open" => item.as_u64().unwrap(),
        _ => item.as_str().unwrap().split_once(':').unwrap().0.parse().unwrap(),
    };
    let mut by_number: BTreeMap<u64, Value> =
        items.iter().enumerate().map(|(index, item)| (number_of(index, item), item.clone())).collect();
    for (number, change) in changes {
        let number = number.parse().unwrap();
        match change {
            Value::Bool(false) => by_number.remove(&number),
            Value::Bool(true) => by_number.insert(number, number.into()),
            item => by_number.insert(number, item.clone()),
        };
    }
    *items = by_number.into_values().collect();
}

/// Replaces the states in a compact step with whole ones. `states` has those of the earlier steps.
fn expand(step: &mut Value, states: &mut BTreeMap<String, Value>, full_step: &Value) {
    for (node, state) in step["states"].as_object_mut().unwrap() {
        let known =
            states.entry(node.clone()).or_insert_with(|| empty_collections(&full_step["states"][node]));
        let mut fields = state.as_object().unwrap().clone();
        for (name, changes) in
            fields.remove("changes").iter().flat_map(|changes| changes.as_object().unwrap())
        {
            apply_changes(name, &mut known[name], changes.as_object().unwrap());
        }
        known.as_object_mut().unwrap().extend(fields);
        *state = known.clone();
    }
}

/// A state with the same fields, whose lists and objects are empty.
fn empty_collections(state: &Value) -> Value {
    let mut state = state.clone();
    for field in state.as_object_mut().unwrap().values_mut() {
        match field {
            Value::Array(items) => items.clear(),
            Value::Object(pairs) => pairs.clear(),
            _ => {}
        }
    }
    state
}

#[test]
fn the_changes_in_a_compact_trace_add_up_to_the_whole_states() {
    let mut random = Rng(1);
    for protocol in ["multi-paxos", "passive", "active", "two-phase-commit"].repeat(by_tier(1, 30)).thin(4) {
        let script = random_script(protocol, &mut random);
        let (full, compact) = (trace(&script, &[]), trace(&script, &["--compact"]));
        assert!(compact.contains("\"changes\""), "{script}");
        assert_eq!(compact.lines().count(), full.lines().count());

        let mut states = BTreeMap::new();
        for (full_line, compact_line) in full.lines().zip(compact.lines()).skip(1) {
            let full_step: Value = serde_json::from_str(full_line).unwrap();
            let mut step: Value = serde_json::from_str(compact_line).unwrap();
            expand(&mut step, &mut states, &full_step);
            assert_eq!(step, full_step, "{script}");
        }
    }
}

#[test]
fn a_restarted_raft_node_gets_the_same_store_from_a_long_log_each_time() {
    let writes = script(RAFT, "write n1 x+={number}\n", 300);
    let restart = "kill n3\nrestart n3\nwrite n1 y+=1\nsettle\nrun 60ms\nexpect n3.store == n1.store\n";
    let end = "expect n3.store.x == 45150 and n3.store.y == 3\n";
    Place::new().play(writes + &restart.repeat(3) + end, &["--quiet"]).good();
}
