//! An option that writes a file replaces only what is known to be safe to replace.

use crate::commands::{ELECTION, Place};
use crate::common::program::{ProcessOutput, run};
use crate::common::tier::Thin;
use crate::help::arguments;
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Trace,
    Text,
    Svg,
    Page,
    Mermaid,
    Key,
    Script,
}

/// Every option that writes a file, at the end of a command line that is quick and does write it.
const OUTPUTS: [(&str, Kind); 8] = [
    ("play in.synod --trace", Kind::Trace),
    ("diagram in.synod --format text --output", Kind::Text),
    ("diagram in.synod --format svg --output", Kind::Svg),
    ("diagram in.synod --format mermaid --output", Kind::Mermaid),
    ("page in.synod --output", Kind::Page),
    ("practice --sheet 1 electable --seed 1 --key key.html --output", Kind::Page),
    ("practice --sheet 1 electable --seed 1 --key", Kind::Key),
    ("what-if --bug lead-at-once --nodes 3 --steps 200 --output", Kind::Script),
];
const WORK: &str = "The user's work.";

fn with_script() -> Place {
    let place = Place::new();
    place.write("in.synod", ELECTION);
    place
}

fn write_to(place: &Place, line: &str, file: &str, language: &str) -> ProcessOutput {
    let words = arguments(line);
    let words: Vec<&str> = words.iter().map(String::as_str).chain([file]).collect();
    run(&place.path("state"), &place.path(""), language, &words, "")
}

/// Whether a command replaces a file with these contents. If not, it must refuse it before anything is done.
fn replaces(line: &str, file: &str, contents: &str) -> bool {
    let place = with_script();
    place.write(file, contents);
    let names = place.names();

    let done = write_to(&place, line, file, "en");
    if done.code != Some(2) {
        assert!(!place.read(file).is_empty() && place.read(file) != WORK, "{line} {file}: {done:?}");
        return true;
    }
    assert_eq!(
        (done.out.as_str(), place.read(file).as_str(), place.names()),
        ("", contents, names),
        "{line}"
    );
    let refusal = done.refused();
    assert!(refusal.contains(file) && refusal.contains("Delete it or choose another name"), "{refusal}");
    false
}

/// What a command writes to a new file.
fn output_of(line: &str) -> String {
    let place = with_script();
    write_to(&place, line, "new", "en");
    place.read("new")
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
    assert_eq!(options, BTreeSet::from(OUTPUTS.map(|(line, _)| ends(line))));
}

#[test]
fn the_users_file_is_refused_whatever_its_name() {
    for (line, _) in OUTPUTS.thin(3) {
        for file in ["history.txt", "a.svg", "a.html", "a.mmd", "run.jsonl", "Makefile"] {
            assert!(!replaces(line, file, WORK), "{line} {file}");
        }
    }

    let place = with_script();
    place.write("a.toml", WORK);
    assert!(write_to(&place, OUTPUTS[0].0, "a.toml", "zh").refused().contains("删除"));
}

#[test]
fn a_drawing_that_was_printed_is_replaced() {
    let printed = with_script().synod(&["diagram", "in.synod", "--phases", "--format", "svg"]).good();
    assert!(replaces(OUTPUTS[2].0, "a.svg", &printed));
}

#[test]
fn an_empty_file_is_replaced() {
    for (line, _) in OUTPUTS.thin(3) {
        assert!(replaces(line, "empty.py", ""), "{line}");
    }
}

#[test]
fn another_text_is_refused_with_the_way_to_replace_it() {
    let place = with_script();
    let line = "diagram in.synod --output";
    write_to(&place, line, "run.txt", "en").good();
    write_to(&place, line, "run.txt", "en").good();
    for language in ["en", "zh"] {
        let refusal = write_to(&place, "diagram in.synod --phases --output", "run.txt", language).refused();
        assert!(refusal.contains("`>`"), "{refusal}");
    }
}

#[test]
fn a_page_of_version_0_18_is_replaced_although_it_has_no_checksum() {
    let page = "<!DOCTYPE html>\n<meta name=\"generator\" content=\"synod\">\n";
    assert!(replaces("page in.synod --output", "old.html", page));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn marked_output_is_replaced_only_by_its_own_kind() {
    for (earlier_line, earlier) in OUTPUTS {
        let contents = output_of(earlier_line);
        for (line, kind) in OUTPUTS {
            let is_safe = kind == earlier;
            assert_eq!(replaces(line, "old", &contents), is_safe, "{earlier_line}, then {line}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_page_of_any_name_can_be_written_again() {
    let line = "page in.synod --output";
    let page = output_of(line);
    assert!(replaces(line, "page.htm", &page));
    assert!(!replaces(line, "page.htm", "<!DOCTYPE html>\n<title>Notes on synod</title>"));
    assert!(!replaces(line, "notes.md", &format!("{WORK}\n{page}")));
}

#[test]
fn output_that_the_user_has_edited_is_kept() {
    for (line, _) in OUTPUTS.iter().filter(|(_, kind)| *kind != Kind::Trace).thin(3) {
        let contents = output_of(line);
        let edits =
            [format!("{WORK}\n{contents}"), contents.replacen("n1", "n1 ", 1), format!("{contents}{WORK}\n")];
        for edited in edits {
            assert!(!replaces(line, "notes", &edited), "{edited}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_key_is_replaced_only_by_the_key_of_the_same_exam() {
    let key = output_of("practice --sheet 1 electable --seed 2 --key");
    for (line, _) in OUTPUTS.thin(3) {
        assert!(!replaces(line, "exam-key.html", &key), "{line}");
    }
    assert!(!replaces("page in.synod --output", "exam-key.htm", &key));
    assert!(!replaces("practice --sheet 2 electable --seed 2 --key", "exam-key.html", &key));
    assert!(replaces("practice --sheet 1 electable --seed 2 --title Quiz --key", "exam-key.html", &key));
}

#[test]
#[cfg(unix)]
fn a_link_is_judged_by_its_target_and_a_device_is_written() {
    let place = with_script();
    place.write("raft.py", WORK);
    std::os::unix::fs::symlink("raft.py", place.path("out.html")).unwrap();
    for (line, _) in OUTPUTS.thin(3) {
        assert!(write_to(&place, line, "out.html", "en").refused().contains("raft.py"), "{line}");
        assert_ne!(write_to(&place, line, "/dev/null", "en").code, Some(2), "{line}");
    }
    assert_eq!(place.read("raft.py"), WORK);
}
