//! Runs every `synod …` command that the program prints: in its lists, its help, its messages and its lessons.

#![cfg(unix)]

use crate::common::folders::paths_in;
use crate::common::program::synod_in;
use crate::common::tier::in_parallel;
use std::collections::BTreeSet;
use std::path::Path;
use synod::i18n::Language;

const SCRIPT: &str = "cluster raft\nfire n1 election\nsettle\n";
/// A server that leaves every step to synod.
const SERVER: &str = "while read -r line; do echo null; done";

/// The commands in a text. One in backticks may have any second word; in other places, that must be a subcommand, and
/// the command must not follow a word.
fn commands_in(text: &str, subcommands: &[String]) -> Vec<String> {
    let command = |(at, _): (usize, &str)| {
        let (before, line) = (&text[..at], text[at..].lines().next()?);
        if before.ends_with('`') {
            return Some(text[at..].split('`').next()?.replace('\n', " "));
        }
        if before.ends_with('(') && line.starts_with("synod search") {
            return line.strip_suffix(')').map(String::from);
        }
        let is_start = ["  ", ": ", "：", "→ ", "<code>"].iter().any(|start| before.ends_with(start));
        let command =
            ["  ", " →", " (", "（", "</code>"].iter().try_fold(line, |line, end| line.split(end).next())?;
        let is_known = subcommands.iter().any(|name| command.split(' ').nth(1) == Some(name));
        let is_usage = before.rsplit("\n\n").next()?.starts_with("Usage: ");
        (is_start && is_known && !is_usage).then(|| command.into())
    };
    text.match_indices("synod ").filter_map(command).collect()
}

/// Everything that the program may print about its own commands, except the examples that `help` runs.
fn printed_texts(folder: &Path) -> Vec<String> {
    let lists = [&["lessons"][..], &["rules"], &["facts"], &["progress"], &["page", "--revise"]];
    let mut texts: Vec<String> = lists.iter().map(|arguments| synod_in(folder, arguments).out).collect();
    // The catalogs have the hints, the errors, the help topics and the endings of lessons.
    for catalog in Language::all().map(|language| language.with_detail(true).catalog()) {
        texts.extend(catalog.all().map(|(_, text)| text.into()));
    }
    let chapters = paths_in("lessons").into_iter().filter(|path| path.is_dir());
    let files = chapters.flat_map(paths_in);
    let lessons = files.filter_map(|file| std::fs::read_to_string(file).ok());
    texts.extend(
        lessons.map(|text| text.lines().filter(|line| !line.starts_with('#')).collect::<Vec<_>>().join("\n")),
    );
    texts
}

/// Splits a command as a shell would, without its redirection, and fills in its placeholders.
fn arguments(command: &str) -> Vec<String> {
    let command = command.split(" > ").next().unwrap().replace("{{ ", "").replace(" }}", "");
    let parts = command.split('"').enumerate();
    let words = parts.flat_map(
        |(index, part)| if index % 2 == 1 { vec![part] } else { part.split_whitespace().collect() },
    );
    let words: Vec<&str> = words.skip(1).collect();
    let fill = |word: &&str| {
        match (words[0], *word) {
            ("learn" | "check", "FILE" | "file" | "LESSON.toml") => "own.toml",
            ("learn", "name") => "own.toml",
            ("lab" | "play", "name") => "run.synod",
            ("learn", "LESSON" | "lesson") => "golf-vanished",
            ("learn", "task") => "goal",
            ("judge" | "lab", "FILE" | "file") => "run.jsonl",
            ("linearizable", "FILE" | "file") => "history.txt",
            ("progress", "file") => "progress.toml",
            (_, "FILE" | "file") if !words.contains(&"SCRIPT") => "run.synod",
            (_, "SCRIPT") => "run.synod",
            ("what-if", "protocol" | "word") => "raft",
            (_, "DIR") => "traces",
            (_, "ID") => "another",
            ("help", "WORD" | "name") => "traces",
            ("help", "NAME") => "forget-vote",
            (_, "COMMAND" | "command") => SERVER,
            (_, word) => word,
        }
        .to_string()
    };
    let mut arguments: Vec<String> = words.iter().map(fill).collect();
    match words[..] {
        ["COMMAND" | "name"] => arguments = vec!["--help".into()],
        // A subcommand that needs an argument is also mentioned without one.
        [
            "check" | "play" | "judge" | "try" | "write" | "trace-lines" | "linearizable" | "search"
            | "measure",
        ] => {
            arguments.push("--help".into());
        }
        // `counterexamples` runs these searches to their ends.
        ["search", ..] => match arguments.iter().position(|word| word == "--states") {
            Some(at) => arguments[at + 1] = "200".into(),
            None => arguments.extend(["--states".into(), "200".into()]),
        },
        ["what-if", ..] => arguments.extend(["--steps", "200"].map(String::from)),
        ["try", ..] => arguments.extend(["--once", "--states", "200"].map(String::from)),
        _ => {}
    }
    arguments
}

/// Creates the files that commands mention.
fn prepare(folder: &Path) {
    let write = |name: &str, text: &str| std::fs::write(folder.join(name), text).unwrap();
    write("run.synod", SCRIPT);
    write("history.txt", "A 0 1 write x 1\n");
    write("progress.toml", include_str!("../fixtures/progress/take-other.toml"));
    assert_eq!(synod_in(folder, &["new-lesson", "own"]).code, Some(0));
    assert_eq!(synod_in(folder, &["play", "run.synod", "--trace", "run.jsonl"]).code, Some(0));
    let trace = std::fs::read_to_string(folder.join("run.jsonl")).unwrap();
    std::fs::create_dir_all(folder.join("traces/student")).unwrap();
    write("traces/student/run.jsonl", &trace);
    let (header, steps) = trace.split_once('\n').unwrap();
    for (index, node) in ["n1", "n2", "n3"].into_iter().enumerate() {
        let is_own = |line: &&str| serde_json::from_str::<serde_json::Value>(line).unwrap()["node"] == node;
        let lines: Vec<&str> = [header].into_iter().chain(steps.lines().filter(is_own)).collect();
        write(&format!("{index}.log"), &lines.join("\n"));
    }
}

#[test]
fn commands_are_found_in_every_form_in_which_they_are_printed() {
    let text = "a → synod practice raft → b. Run `synod lessons`, or run: synod write go (or rust)\n\
        3 steps (synod search raft --until \"f(x)\")\n  synod check FILE   reports errors; synod checks it";
    let known = ["practice", "write", "check"].map(String::from);
    let search = "synod search raft --until \"f(x)\"";
    assert_eq!(
        commands_in(text, &known),
        ["synod practice raft", "synod lessons", "synod write go", search, "synod check FILE"]
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_printed_command_runs() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, subcommands) = (folder.path(), crate::help::commands(&crate::commands::Place::new()));
    prepare(folder);
    let texts = printed_texts(folder);
    let commands: BTreeSet<String> = texts.iter().flat_map(|text| commands_in(text, &subcommands)).collect();
    assert!(commands.len() > 100 && commands.contains("synod practice raft"), "{commands:#?}");
    let needs_terminal =
        ["error.terminal", "error.lesson-terminal"].map(|key| Language::En.catalog().get(key));
    let results = in_parallel(commands, |command| {
        let arguments = arguments(&command);
        let done = synod_in(folder, &arguments.iter().map(String::as_str).collect::<Vec<_>>());
        // Status 1 and 3 are verdicts. An interactive command gets as far as it can without a user.
        let lacks_server = done.out.contains("Your server failed to start");
        let ran = matches!(done.code, Some(0 | 1 | 3))
            || lacks_server
            || needs_terminal.iter().any(|text| done.err.contains(text));
        (!ran).then(|| format!("{command}: {}", done.err))
    });
    let refused: Vec<String> = results.into_iter().flatten().collect();
    assert!(refused.is_empty(), "{}", refused.join(""));
}
