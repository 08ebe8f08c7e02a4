//! The diagrams, pages and printed steps of a trace have the trace's own node names.

use crate::common::program::synod_in;

const RUN: &str = "cluster raft nodes=3 seed=1
    fire n1 election
    settle
    write n1 x=1
    settle
    isolate n1
    kill n2
    fire n3 election
    settle";

const EXPORTS: [&str; 11] = [
    "diagram run.jsonl",
    "diagram run.jsonl --format svg",
    "diagram run.jsonl --format mermaid",
    "diagram run.jsonl --logs",
    "diagram run.jsonl --logs --format svg",
    "diagram run.jsonl --logs --format mermaid",
    "diagram run.jsonl --phases --logs",
    "diagram run.jsonl --phases --logs --format svg",
    "page run.synod",
    "page run.jsonl",
    "play run.synod",
];

/// The part of a line that follows the IDs.
fn shown_by_mermaid(line: &str) -> &str {
    line.split_once(": ").or_else(|| line.split_once(" as ")).map_or(line, |(_, shown)| shown)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_export_of_a_trace_has_a_standard_name() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    std::fs::write(path("recorded.synod"), RUN).unwrap();
    synod_in(folder.path(), &["play", "recorded.synod", "--trace", "run.jsonl"]);

    let trace = std::fs::read_to_string(path("run.jsonl")).unwrap();
    std::fs::write(path("run.jsonl"), trace.replace("n1", "ash").replace("n2", "elm").replace("n3", "oak"))
        .unwrap();
    let script =
        "cluster raft trace=run.jsonl format=5\nstep 12\n# It crashes.\nkill elm\nshow why ash\nshow logs\n";
    std::fs::write(path("run.synod"), script).unwrap();

    for command in EXPORTS {
        let output = synod_in(folder.path(), &Vec::from_iter(command.split(' ')));
        // Mermaid refers to a participant by an ID, and shows only its name.
        let is_mermaid = command.ends_with("mermaid");
        let lines = output.out.lines().map(|line| if is_mermaid { shown_by_mermaid(line) } else { line });
        let text = Vec::from_iter(lines).join("\n");

        let words = Vec::from_iter(text.split(|ch: char| !ch.is_ascii_alphanumeric()));
        assert!(words.contains(&"ash"), "{command}: {output:?}");
        assert!(!words.iter().any(|word| ["n1", "n2", "n3"].contains(word)), "{command}: {}", output.out);
    }
}
