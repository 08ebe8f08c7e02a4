//! A seed and options give the same questions and answers as in synod 0.7.0 and 0.8.0.
//!
//! `tests/fixtures/v0.7.0/exams.txt` has commands, each with an outline of every question that this release printed for
//! it. Never regenerate it, because teachers have printed such exams. An outline has names and numbers, but no wording.
//! The release printed no fingerprints. They come from a later build whose pages were otherwise the same, byte for
//! byte.

use super::shown::{Shown, between, of_sheet};
use super::{exam_and_key, practice};
use crate::common::program::synod;
use crate::common::tier::in_parallel;
use serde_json::Value;
use std::collections::BTreeSet;

const RELEASED: &str = include_str!("../../fixtures/v0.7.0/exams.txt");
/// The values that Paxos proposes.
const VALUES: [&str; 4] = ["Kiki", "Luna", "Momo", "Toto"];

struct Exam {
    /// The arguments of `synod practice`, beginning with the topic.
    arguments: Vec<&'static str>,
    outlines: Vec<&'static str>,
}

/// The last exam comes first, so that a sample leaves out Raft's, which is slow unoptimized.
fn released_exams() -> impl Iterator<Item = Exam> {
    RELEASED.rsplit("$ synod practice ").filter(|block| !block.is_empty()).map(|block| {
        let mut lines = block.lines();
        Exam { arguments: lines.next().unwrap().split(' ').collect(), outlines: lines.collect() }
    })
}

/// The numbers, terms, nodes and values in a text, sorted.
fn data(text: &str) -> String {
    let words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
    let is_data = |word: &&str| word.contains(|ch: char| ch.is_ascii_digit()) || VALUES.contains(word);
    let mut data: Vec<&str> = words.filter(is_data).collect();
    data.sort_unstable();
    data.join(" ")
}

fn outline(shown: &Shown, answer: &str) -> String {
    let rows = shown.rows.iter().map(|(name, cells)| format!("{name}({})", data(&cells.join(" "))));
    format!("{} answer({})", rows.collect::<Vec<_>>().join(" "), data(answer))
}

/// JSON also names the trap, the position of the right answer, the run and the step.
fn outline_of_json(line: &str) -> String {
    let json: Value = serde_json::from_str(line).unwrap();
    let answers = json["answers"].as_array().unwrap();
    let right = answers.iter().position(|answer| answer["right"] == true).unwrap();
    let shown = outline(&Shown::of_json(&json), answers[right]["says"].as_str().unwrap());

    let (start, step) = (&json["trace"][0], &json["trace"][1]);
    let run = format!("{} {} {}", start["seed"], step["message"]["id"], step["rules"]);
    format!("{} {right}/{} {run} {shown}", json["trap"], answers.len())
}

impl Exam {
    fn assert_unchanged(self) {
        let mut outlines = Vec::new();
        if self.arguments.contains(&"--json") {
            outlines.extend(practice(&self.arguments).out.lines().map(outline_of_json));
        } else {
            let (printed, key) = exam_and_key(&self.arguments);
            outlines.push(format!("fingerprint {}", fingerprint(&format!("{printed}{key}"))));
            outlines.extend(of_sheet(&printed, &key).iter().map(|(shown, key)| outline(shown, key)));
        }
        assert_eq!(outlines, self.outlines, "{:?}", self.arguments);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn some_exams_of_each_format_are_those_of_the_release() {
    for (format, step) in [("--json", 9), ("--sheet", 13)] {
        let exams = released_exams().filter(|exam| exam.arguments.contains(&format));
        in_parallel(exams.step_by(step), Exam::assert_unchanged);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn all_exams_are_those_of_the_release() {
    in_parallel(released_exams(), Exam::assert_unchanged);
}

#[test]
fn every_rule_and_protocol_has_released_exams() {
    for format in ["--json", "--sheet"] {
        let exams = released_exams().filter(|exam| exam.arguments.contains(&format));
        let topics: BTreeSet<&str> = exams.map(|exam| exam.arguments[0]).collect();
        for rule in synod::teaching::practice::all_rules("") {
            assert!(topics.contains(rule.name) && topics.contains(rule.protocol), "{format}: {rule:?}");
        }
    }
}

/// The fingerprint of a page, which must be the same wherever it appears, and follow the version.
fn fingerprint(page: &str) -> String {
    let labels = between(page, "<p class=\"edition dim\">", "</p>");
    let fingerprint = labels[0].rsplit(' ').next().unwrap();
    for label in &labels {
        assert!(label.contains(env!("CARGO_PKG_VERSION")) && label.ends_with(fingerprint), "{labels:?}");
    }
    fingerprint.into()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn exams_have_the_fingerprints_that_0_8_printed() {
    in_parallel(include_str!("../../fixtures/v0.8.0/exams.txt").lines(), |line| {
        let (arguments, printed) = line.split_once(": ").unwrap();
        let arguments: Vec<&str> = arguments.split(' ').collect();
        assert_eq!(fingerprint(&practice(&arguments).out), printed, "{line}");
    });
}

#[test]
fn an_exam_and_its_key_name_the_version_and_a_fingerprint_of_the_questions() {
    let command = ["practice", "--sheet", "2", "electable"];
    let place = crate::commands::Place::new();
    let exam = place.synod(&[&command[..], &["--seed", "1", "--key", "key.html"]].concat()).out;
    assert_eq!(fingerprint(&exam), fingerprint(&place.read("key.html")));

    let with =
        |language, options: &[&str]| fingerprint(&synod(language, &[&command, options].concat(), "").out);
    assert_eq!(fingerprint(&exam), with("zh", &["--seed", "1", "--title", "Quiz", "--detail"]));
    assert_ne!(fingerprint(&exam), with("en", &["--seed", "2"]));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_exam_about_the_course_stays_the_same_and_has_no_optional_topic() {
    assert_eq!(fingerprint(&practice(&["course", "--sheet", "8", "--seed", "2"]).out), "9256a507");

    let questions = practice(&["--about", "course", "--json", "--count", "13"]).out;
    for protocol in ["raft", "paxos", "multi-paxos"] {
        assert!(questions.contains(&format!("\"protocol\":\"{protocol}\"")), "{protocol}");
    }
    for rule in ["members", "reads", "prepared"] {
        assert!(!questions.contains(&format!("\"rule\":\"{rule}\"")), "{rule}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_topics_of_an_exam_get_equal_shares_in_any_order() {
    for topics in ["raft,paxos", "paxos,raft", "votes,paxos"] {
        for (count, seed) in [(6, "1"), (5, "2")] {
            let exam = practice(&["--about", topics, "--sheet", &count.to_string(), "--seed", seed]).out;
            let share = |protocol: &str| exam.matches(&format!(">{protocol} · ")).count();

            // The page has each question in both languages.
            let [raft, paxos] = [share("Raft") / 2, share("Paxos") / 2];
            assert!(
                raft + paxos == count && raft.abs_diff(paxos) <= 1,
                "{topics} {seed}: {raft} and {paxos}"
            );
        }
    }
}
