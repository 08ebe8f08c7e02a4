//! Creates the transcripts of a new injected bug from its shortest run, with and without the bug.

use crate::protocol::transcripts::folder;
use crate::search::counterexamples::{searched, setting, start};
use std::fs::write;
use synod::model::{BugEffect, MinimalCounterexample, Profile};
use synod::search;

/// Writes the commands for each bug that has no transcripts. Their results are added when they are played.
pub fn write_missing(profile: &'static Profile) {
    for bug in profile.bugs() {
        let file = folder().join(profile.name).join(bug.name.replace('-', "_"));
        if file.exists() {
            continue;
        }
        let Some(row) = profile.counterexamples_of(bug).next() else {
            panic!("{} breaks no guarantee: show in {} what it costs", bug.name, file.display());
        };
        let (cluster, lines) = run(profile, row);
        let (broken, kept) = match row.effect {
            BugEffect::Violates(id) => (format!("expect '{id}' in violated"), "expect violated == []"),
            BugEffect::DeadEnd(_) => ("show dead-end".into(), "show dead-end"),
        };
        let name = bug.name;
        write(&file, format!("# {name}\n> {cluster} break={name}\n{lines}> {broken}\n---\n")).unwrap();
        let right = format!("# {name}, but the rule is kept.\n> {cluster}\n{lines}> {kept}\n---\n");
        write(file.with_file_name(format!("{}_kept", name.replace('-', "_"))), right).unwrap();
    }
}

/// The `cluster` command without the bug, and the commands of the shortest run.
fn run(profile: &'static Profile, row: &MinimalCounterexample) -> (String, String) {
    let (mut setup, bounds) = setting(profile, row);
    let from = start(&setup, row);
    let (found, progress) = searched(from.cluster(), &row.goal_expression(), &bounds);
    let found = found.unwrap_or_else(|| panic!("{}: nothing is found: {progress:?}", row.bug.name));
    let lines = search::to_commands(from.cluster(), &found).into_iter().map(|line| line.to_string());
    let all = row.setup_commands.iter().map(ToString::to_string).chain(lines);
    setup.injected_bugs.clear();
    (setup.cluster_command(), all.map(|line| format!("> {line}\n")).collect())
}
