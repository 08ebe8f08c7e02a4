//! A mistaken command line or script command gets the one that was meant.

use crate::commands::Place;
use crate::common::program::{PYTHON, isolated_command};
use crate::common::tier::{Thin, in_parallel};
use crate::help::{arguments, readers_folder};

/// What is typed after `synod`, and the command that the error offers.
const REPAIRS: &[(&str, &str)] = &[
    ("raft", "lab raft"),
    ("2PC", "lab two-phase-commit"),
    ("run.synod", "lab run.synod"),
    ("run.jsonl", "judge run.jsonl"),
    ("operations.txt", "linearizable operations.txt"),
    ("raft.py", "try \"python3 raft.py\""),
    ("quorum", "learn quorum"),
    ("raft lab", "lab raft"),
    ("run paxos", "lab paxos"),
    ("run run.synod", "play run.synod"),
    ("start", "lab"),
    ("list", "lessons"),
    ("version", "--version"),
    ("resume", "lab --last"),
    ("bugs", "help bugs"),
    ("kill n1", "help kill"),
    ("import progress.toml", "progress import progress.toml"),
    ("test raft.py", "try \"python3 raft.py\""),
    ("--nodes 5", "lab --nodes 5"),
    ("lab raft 5", "lab raft --nodes 5"),
    ("lab raft nodes=5", "lab raft --nodes 5"),
    ("lab -n 5 raft", "lab raft --nodes 5"),
    ("lab -nodes 5", "lab --nodes 5"),
    ("lab --protocol paxos", "lab paxos"),
    ("lab --paxos", "lab paxos"),
    ("lab raft --prevote", "lab raft --option prevote=on"),
    ("lab raft forget-vote", "lab raft --bug forget-vote"),
    ("lab quorum", "learn quorum"),
    ("lab raft --until true", "search raft --until true"),
    ("play run", "play run.synod"),
    ("play rnu.synod", "play run.synod"),
    ("play run.synod raft", "play raft run.synod"),
    ("play run.synod --verbose", "play run.synod --detail"),
    ("play raft.py", "try \"python3 raft.py\""),
    ("play my-lesson.toml", "learn my-lesson.toml"),
    ("diagram run.synod run.svg", "diagram run.synod -o run.svg"),
    ("write raft", "write python raft"),
    ("write raft go", "write go raft"),
    ("write js paxos", "write javascript paxos"),
    ("write paxos --lang go", "write go paxos"),
    ("try python3 raft.py", "try \"python3 raft.py\""),
    ("try raft \"python3 raft.py\"", "try \"python3 raft.py\" raft"),
    ("what-if raft --server python3 raft.py", "what-if raft --server \"python3 raft.py\""),
    ("what-if raft.py", "what-if --server \"python3 raft.py\""),
    ("what-if paxos --bug forget-vote", "what-if raft --bug forget-vote"),
    ("what-if --bug own-value", "what-if paxos --bug own-value"),
    ("what-if raft --time-limit 5", "what-if raft --seconds 5"),
    ("search --bug own-value", "search paxos --bug own-value"),
    ("search raft \"leaders|length > 1\"", "search raft --until \"leaders|length > 1\""),
    ("search run.synod", "search --from run.synod"),
    ("check run.jsonl", "judge run.jsonl"),
    ("check run.synod", "play run.synod"),
    ("check operations.txt", "linearizable operations.txt"),
    ("judge run.synod", "play run.synod"),
    ("judge raft run.jsonl", "judge run.jsonl"),
    ("learn figure8", "learn raft-figure-8"),
    ("learn leader election", "learn kill-a-leader"),
    ("learn run.synod", "play run.synod"),
    ("new-lesson mine paxos", "new-lesson mine --protocol paxos"),
    ("help quorum", "learn quorum"),
    ("lab multi paxos", "lab multi-paxos"),
    ("what if raft", "what-if raft"),
    ("progress --reset", "progress reset"),
    ("learn --list", "lessons"),
    ("diagram run.synod --svg", "diagram run.synod --format svg"),
    #[cfg(unix)] // Windows runs a script by its name
    ("try raft.py", "try \"python3 raft.py\""),
    ("try --server \"python3 raft.py\"", "try \"python3 raft.py\""),
    ("try paxos --program=raft.py", "try \"python3 raft.py\" paxos"),
    ("play --from run.synod", "play run.synod"),
    ("judge run.jsonl --compact", "judge run.jsonl"),
    ("lab raft --prevote=on", "lab raft --option prevote=on"),
];

/// What is typed after `synod`, and a part of the error.
const HINTS: &[(&str, &str)] = &[
    ("serach raft", "Did you mean `search`?"),
    ("lab --node 5", "Did you mean `--nodes`?"),
    ("try \"python3 raft.py\" --server \"python3 b.py\"", "`synod try` has the options"),
    ("lab --frobnicate", "`synod lab` has the options --nodes, --seed, --bug,"),
    ("what-if raft --break forget_votes", "`synod help bugs` lists them. Did you mean `forget-vote`?"),
    ("what-if paxos --break forget-vote", "`forget-vote` is a bug of raft, not of paxos."),
    ("lab paxos --option prevote=on", "`prevote` is an option of raft, not of paxos."),
    ("diagram run.synod -o run.png", "SVG (.svg), Mermaid (.mmd) or text (.txt). Did you mean `run.svg`?"),
    ("check run.jsonl", "`run.jsonl` is a trace, which `synod check` does not read."),
    (
        "check raft",
        "lesson files (.toml) and folders of them. To check the protocol, use `synod what-if raft`.",
    ),
    ("lab paxos --bug zzzzz", "lists them. Examples: `"),
    ("learn election", "Matching lessons: "),
    ("measure run.synod", "For example: synod measure run.synod --value time"),
    ("lab zab", "one of these protocols: paxos, raft,"),
    ("lab --bug", "--bug: Inject a bug"),
    ("judge", "For example: synod judge run.jsonl"),
];

/// A line of a Raft script, and a part of its error.
const SCRIPT_HINTS: &[(&str, &str)] = &[
    ("stop n1", "Did you mean `kill`?"),
    ("put x 1", "Did you mean `write`? Examples: `write n1 x=1`"),
    ("print leader", "Did you mean `show`? Examples: `show`"),
    ("show leader", "Did you mean `leaders`?"),
    ("sleep 5s", "Did you mean `run 5s`?\n"),
    ("wait 200ms", "Did you mean `run 200ms`?\n"),
    ("pause 5s", "Did you mean `run 5s`?\n"),
    ("sleep n1", "Did you mean `pause`? Examples: `pause n1`"),
    ("lag 200ms", "Did you mean `slow`?"),
    ("kill 2", "Did you mean `n2`?"),
    ("kill node3", "Did you mean `n3`?"),
    ("kill n1 n2", "kill n1,n2"),
    ("n1 kill", "Did you mean `kill n1`?"),
    ("write x=1", "write leader x=1"),
    ("x=1", "Did you mean `write n1 x=1`?"),
    ("deliver n1 n2", "deliver n1>n2"),
    ("partition n1 n2,n3", "`partition n1,n2 | n3`"),
    ("partition n1,n2 n3", "`partition n1,n2 | n3`"),
    ("partition 1,2 3", "Did you mean `n1`? Examples: `partition n1,n2 | n3`"),
    ("partition n1,n2 | n2,n3", "`partition n1,n2 | n3`"),
    ("heal n1>n1", "Examples: `heal`"),
    ("inject zzzzz", "lists them. Examples: `"),
    ("partition n1", "`partition n1 | n2,n3`"),
    ("expect n1.log.length == 0", "`leaders|length`"),
    ("logs", "Did you mean `show logs`?"),
    ("why n2", "Did you mean `show why n2`?"),
    ("paxos", "Did you mean `cluster paxos`?"),
    ("nodes=5", "Did you mean `cluster nodes=5`?"),
    ("prevote=on", "Did you mean `cluster option=prevote=on`?"),
    ("cluster prevote=on", "Did you mean `option=prevote=on`?"),
    ("cluster raft 5", "nodes=3"),
    ("forget-vote", "Did you mean `inject forget-vote`?"),
    ("inject own-value", "is a bug of paxos, not of raft"),
    ("n1.term == 0", "Did you mean `expect n1.term == 0`?"),
    ("expect n1.role == leader", "put it in quotes: `'leader'`"),
    ("expect term == 1", "Did you mean `n1.term`?"),
    ("expect n1.commit == 0", "Did you mean `commitIndex`?"),
    ("expect len(leaders) == 1", "`leaders|length`"),
    ("expect n1.up && n2.up", "Did you mean `and`?"),
    ("expect n1.up || n2.up", "Did you mean `or`?"),
    ("expect !n1.up", "Did you mean `not`?"),
    ("show safety and progress", "synod what-if"),
];

/// The error of a line, in English and without the options that tests usually add.
fn error(place: &Place, line: &str) -> String {
    let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
    command.args(arguments(line)).current_dir(place.path("")).env("LC_ALL", "C");
    let output = command.env("SYNOD_STATE_DIR", place.path("state")).output().unwrap();
    crate::common::program::ProcessOutput::of(output).refused()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mistaken_command_line_gets_the_one_that_was_meant() {
    let place = readers_folder();
    let files = place.names();

    let repairs = REPAIRS.iter().map(|(typed, meant)| (*typed, format!("\n  Try: synod {meant}\n")));
    let hints = HINTS.iter().map(|(typed, part)| (*typed, part.to_string()));
    let results = in_parallel(repairs.chain(hints).collect::<Vec<_>>(), |(typed, expected)| {
        let said = error(&place, &typed.replace("python3", PYTHON));
        if said.contains(&expected.replace("python3", PYTHON)) {
            String::new()
        } else {
            format!("{typed}: {said}")
        }
    });

    assert_eq!(results.concat(), "");
    assert_eq!(place.names(), files);
}

#[test]
fn a_line_whose_words_fit_gets_no_other_command() {
    let place = readers_folder();
    place.write("broken.synod", "cluster raft\nfrobnicate\n");
    place.write("damaged.toml", "schema = [");

    for line in [
        "play broken.synod",
        "play absent.synod",
        "lab 2pc",
        "lab raft --json",
        "progress damaged.toml",
        "practice raft 10",
        "xyzzy",
        "test paxos",
        "progress raft",
        "linearizable raft",
    ]
    .thin(3)
    {
        let said = error(&place, line);
        assert!(!said.contains("Try:") && !said.contains("Did you mean"), "{line}: {said}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mistaken_script_command_gets_the_one_that_was_meant() {
    let place = Place::new();
    let results = in_parallel(SCRIPT_HINTS.to_vec(), |(line, expected)| {
        let said = place.fed(&["play", "raft"], line).refused();
        if said.contains(expected) { String::new() } else { format!("{line}: {said}") }
    });
    assert_eq!(results.concat(), "");
}

#[test]
fn a_script_without_a_protocol_is_shown_a_first_line() {
    let place = Place::new();
    place.write("bare.synod", "kill n1\n");

    let said = error(&place, "play bare.synod");
    assert!(said.contains("`cluster raft nodes=3`") && !said.contains("trace"), "{said}");
}

#[test]
fn a_search_without_a_condition_looks_for_a_violation() {
    let place = Place::new();
    let script = place.synod(&["search", "raft", "--bug", "forget-vote"]).good();
    place.play(script + "expect violated|length > 0\n", &[]).good();
}

#[test]
fn a_rebuilt_line_is_offered_only_if_it_parses() {
    let place = Place::new();
    for line in ["Raft elects a leader.", "paxos is hard", "n1 kill the leader"] {
        let said = place.fed(&["play", "raft"], line).refused();
        assert!(said.contains("Unknown command") && !said.contains("Did you mean"), "{line}: {said}");
    }
}

#[test]
fn the_typed_verb_decides_what_is_suggested() {
    let place = Place::new();
    for (typed, meant) in [
        ("lesson 1", "learn one-server"),
        ("learn 2", "learn one-decides"),
        ("check paxos --nodes 3", "search paxos --nodes 3"),
        ("verify raft", "search raft"),
        ("explain quorum", "lessons quorum"),
        ("explain split brain", "lessons split brain"),
    ] {
        let said = error(&place, typed);
        assert!(said.ends_with(&format!("Try: synod {meant}\n")), "{typed}: {said}");
        assert!(!said.contains("synod check"), "{typed}: {said}");
    }
}

#[test]
fn a_command_without_options_says_so() {
    for command in ["help", "man"] {
        let said = error(&Place::new(), &format!("{command} --json"));
        assert!(said.contains(&format!("`synod {command}` has no options of its own.")), "{said}");
    }
}

#[test]
fn a_new_lesson_may_be_named_by_its_file() {
    let place = Place::new();
    place.synod(&["new-lesson", "mine.toml"]).good();
    assert!(place.read("mine.toml").contains("id = \"mine\""));
    assert!(error(&place, "new-lesson mine").contains("mine.toml"));
}

#[test]
fn a_lesson_that_contains_a_trace_is_checked_as_a_lesson() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/lessons/work/judge-a-raft.toml");
    Place::new().synod(&["check", file]).good();
}

#[test]
fn without_a_terminal_no_command_that_needs_one_is_suggested() {
    for arguments in [&[][..], &["lab"], &["learn", "agree"]] {
        let said = Place::new().synod(arguments).refused();
        assert!(said.contains("needs a terminal") && !said.contains("Try:"), "{said}");
    }
}

#[test]
fn a_wrong_line_in_place_of_the_cluster_command_is_named() {
    let place = Place::new();
    for (script, line, word) in [
        ("// my run\ncluster paxos\npropose n1 tea\n", 1, "`//`"),
        ("# my run\n\nclustr paxos\n", 3, "`clustr`"),
        ("kill n1\ncluster raft\n", 1, "`kill`"),
    ]
    .thin(3)
    {
        place.write("run.synod", script);
        for command in ["play", "diagram", "page"] {
            let error = place.synod(&[command, "run.synod"]).refused();
            assert!(error.starts_with(&format!("run.synod:{line}:")) && error.contains(word), "{error}");
        }

        let error = synod::session::Session::from_script(script).err().unwrap().to_string();
        assert!(error.contains(word), "{error}");
    }
}
