//! The adapters give a verdict when each node has its own process, which is killed and restarted.
//!
//! The example Raft supplies the steps. A node's process passes each of its steps to the adapter, and answers with a line.

use crate::commands::Place;
use crate::common::program::{PYTHON, is_installed};
use crate::judge_guesses::{as_in_figure_2, correct_run, faulty_run};
use crate::judge_logs::trace::Trace;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdout, Command, Stdio};

const NODES: [&str; 3] = ["s0", "s1", "s2"];

/// One life of a node.
trait Node {
    fn write(&mut self, kind: &str, node: &str, step: &Value);
}

impl Node for Trace<File> {
    fn write(&mut self, kind: &str, node: &str, step: &Value) {
        let sent = step["sent"].as_array().unwrap();
        self.line(kind, node, step["states"][node].clone(), step.get("message").cloned(), sent);
    }
}

struct Process {
    child: Child,
    answers: BufReader<ChildStdout>,
}

impl Node for Process {
    fn write(&mut self, kind: &str, node: &str, step: &Value) {
        let (state, message, sent) = (&step["states"][node], &step["message"], &step["sent"]);
        let line = format!("{kind}\t{state}\t{message}\t{sent}\n");
        self.child.stdin.as_mut().unwrap().write_all(line.as_bytes()).unwrap();
        assert!(self.answers.read_line(&mut String::new()).unwrap() > 0, "the process has ended");
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Traces a correct run and then one that forgets a vote in the same folder. `start` gets a node, and whether it restarts.
fn assert_verdicts<N: Node>(place: &Place, start: impl Fn(&str, bool) -> N) {
    let has_restart = |run: &Vec<Value>| run.iter().any(|step| step["kind"] == "restart");
    let correct = (1..).map(correct_run).find(has_restart).unwrap();

    for (run, status) in [(correct, 0), (faulty_run("persist-late"), 1)] {
        let mut nodes = BTreeMap::from(NODES.map(|node| (node, start(node, false))));
        for step in &as_in_figure_2(&run)[1..] {
            let (kind, node) = (step["kind"].as_str().unwrap(), step["node"].as_str().unwrap());
            let node = NODES.into_iter().find(|name| *name == node).unwrap();
            if kind == "crash" {
                // The example logs what is left on the disk, which a real node shows only when it restarts.
                nodes.remove(node);
                nodes.entry(node).or_insert_with(|| start(node, true)).write(
                    "restart",
                    node,
                    &as_restart(step),
                );
            } else if kind != "restart" {
                nodes.get_mut(node).unwrap().write(kind, node, step);
            }
        }

        let output = place.synod(&["judge", "s0.jsonl", "s1.jsonl", "s2.jsonl"]);
        assert_eq!(output.code, Some(status), "{output:?}");
    }
}

fn as_restart(crash: &Value) -> Value {
    let mut step = crash.clone();
    step["states"].as_object_mut().unwrap().values_mut().for_each(|state| state["up"] = true.into());
    step
}

/// A place with an adapter and the program that uses it, each with the name of its file.
fn place_with(language: &str, adapter: &str, (name, text): (&str, &str)) -> Place {
    let place = Place::new();
    place.write(adapter, place.synod(&["trace-lines", language]).good());
    place.write(name, text);
    place
}

fn assert_verdicts_of_processes(place: &Place, program: &str, argument: &str) {
    assert_verdicts(place, |node, is_restart| {
        let mut command = Command::new(program);
        command.args([argument, node, &is_restart.to_string()]).current_dir(place.path(""));
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut answers = BufReader::new(child.stdout.take().unwrap());
        // The first line says that the file is open.
        answers.read_line(&mut String::new()).unwrap();
        Process { child, answers }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn rust_appends_only_after_a_restart() {
    let place = Place::new();
    assert_verdicts(&place, |node, is_restart| {
        Trace::open(place.path(&format!("{node}.jsonl")), &NODES, is_restart).unwrap()
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn python_appends_only_after_a_restart() {
    if is_installed(PYTHON) {
        let place =
            place_with("python", "adapter.py", ("node.py", include_str!("../fixtures/tracers/node.py")));
        assert_verdicts_of_processes(&place, PYTHON, "node.py");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn javascript_appends_only_after_a_restart() {
    if is_installed("node") {
        let place =
            place_with("javascript", "trace.js", ("node.js", include_str!("../fixtures/tracers/node.js")));
        assert_verdicts_of_processes(&place, "node", "node.js");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn java_appends_only_after_a_restart() {
    if is_installed("javac") {
        let place =
            place_with("java", "Trace.java", ("Node.java", include_str!("../fixtures/tracers/Node.java")));
        let compiled =
            Command::new("javac").args(["Trace.java", "Node.java"]).current_dir(place.path("")).status();
        assert!(compiled.unwrap().success());
        assert_verdicts_of_processes(&place, "java", "Node");
    }
}
