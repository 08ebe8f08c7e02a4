//! No option that writes a file replaces a script, a lesson or a server with output of another kind.

use crate::commands::{ELECTION, Place};
use crate::common::program::run;
use crate::help::arguments;
use std::collections::BTreeSet;

/// Every option that writes a file, at the end of a command line that is quick and does write it.
const OUTPUTS: [&str; 6] = [
    "play in.synod --trace",
    "diagram in.synod --output",
    "page in.synod --output",
    "practice --sheet 1 electable --seed 1 --output",
    "practice --sheet 1 electable --seed 1 --key",
    "what-if --bug lead-at-once --nodes 3 --steps 200 --output",
];
const WORK: &str = "The user's work.";

fn with_script() -> Place {
    let place = Place::new();
    place.write("in.synod", ELECTION);
    place
}

fn write_to(place: &Place, line: &str, file: &str, language: &str) -> crate::common::program::ProcessOutput {
    let words = arguments(line);
    let words: Vec<&str> = words.iter().map(String::as_str).chain([file]).collect();
    run(&place.path("state"), &place.path(""), language, &words, "")
}

#[test]
fn every_option_that_takes_a_path_is_tested_here() {
    // The completions for fish have a line for each option, in which `-F` marks a path.
    let completions = Place::new().synod(&["completions", "fish"]).good();
    let mut options = BTreeSet::new();
    for line in completions.lines().filter(|line| line.ends_with(" -F")) {
        let word_after = |start: &str| line.split_once(start)?.1.split([' ', '"', ';']).next();
        let option = word_after(" -l ").unwrap();
        if option != "state-dir" {
            options.insert(format!("{} --{option}", word_after("using_subcommand ").unwrap()));
        }
    }

    let ends =
        |line: &str| format!("{} {}", line.split(' ').next().unwrap(), line.rsplit(' ').next().unwrap());
    assert_eq!(options, BTreeSet::from(OUTPUTS.map(ends)));
}

#[test]
fn the_users_work_is_refused_before_anything_is_done() {
    let files =
        [("a.synod", "en"), ("a.toml", "zh"), ("raft.py", "en"), ("Raft.JAVA", "zh"), ("raft.c", "en")];
    for line in OUTPUTS {
        let place = with_script();
        for (file, language) in files {
            if line.starts_with("what-if") && file == "a.synod" {
                continue;
            }
            place.write(file, WORK);
            let before = place.names();

            let done = write_to(&place, line, file, language);
            assert_eq!((done.out.as_str(), place.read(file).as_str()), ("", WORK), "{line} {file}");
            assert!(done.refused().contains(file), "{line} {file}");
            assert_eq!(place.names(), before, "{line} {file}");
        }
    }
}

#[test]
#[cfg(unix)]
fn a_link_is_judged_by_its_target_too() {
    let place = with_script();
    place.write("raft.py", WORK);
    std::os::unix::fs::symlink("raft.py", place.path("out")).unwrap();
    for line in OUTPUTS {
        assert!(write_to(&place, line, "out", "en").refused().contains("raft.py"), "{line}");
    }
    assert_eq!(place.read("raft.py"), WORK);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn any_other_file_is_overwritten_and_any_new_name_is_accepted() {
    for line in OUTPUTS {
        let place = with_script();
        let old = if line.starts_with("what-if") { "old.synod" } else { "old.txt" };
        place.write(old, WORK);

        for file in [old, "new.toml"] {
            let done = write_to(&place, line, file, "en");
            assert!(done.code != Some(2) && place.read(file) != WORK, "{line} {file}: {done:?}");
        }
    }
}
