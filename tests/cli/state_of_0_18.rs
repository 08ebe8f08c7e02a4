//! The progress of two students with half-finished missions, and their teacher's files, as version 0.18.0 (commit
//! `746b29144`) wrote them. They must stay as they are.

use crate::commands::Place;
use crate::file_compat::{has, stored};
use serde_json::Value;

const VERSION: &str = "0.18.0";
const ANN: &str = "class/ann/progress.toml";
const BOB: &str = "class/bob/progress.toml";
/// Ann's other machine, on which she has reached the second endings.
const LAPTOP: &str = "laptop.toml";
const LESSONS: &str =
    "quorum,raft-election,raft-commit,raft-figure-8,paxos-adopt,week1.toml,two-crashes.toml";

/// The third student has handed in all three files.
fn class() -> Place {
    let place = Place::new();
    let files = [ANN, BOB, LAPTOP, "week1.toml", "two-crashes.toml"].map(|file| (file, file));
    let third =
        [("class/cat/progress.toml", ANN), ("class/cat/laptop.toml", LAPTOP), ("class/cat/shared.toml", BOB)];
    for (file, source) in files.into_iter().chain(third) {
        std::fs::create_dir_all(place.path(file).parent().unwrap()).unwrap();
        place.write(file, stored(VERSION, source));
    }
    place
}

/// Runs synod in the state folder of this progress file.
fn synod_of(file: &str, place: &Place, arguments: &[&str]) -> String {
    crate::common::program::run(place.path(file).parent().unwrap(), &place.path(""), "en", arguments, "")
        .good()
}

/// The report differs where a known lesson implies `quorum`, and where several files are merged: a right first answer
/// wins, and so do two endings.
fn assert_has_same_reports(place: &Place) {
    let assigned = stored(VERSION, "report.csv")
        .replace("new,known", "known,known")
        .replace("cat,1,7,1,", "cat,1,7,2,")
        .replace(",,1,0,1,6,", ",,0,0,2,6,");
    assert_eq!(place.synod(&["progress", "class", "--lessons", LESSONS, "--csv"]).good(), assigned);

    let begun = stored(VERSION, "report-begun.csv")
        .replace("cat,1,6,1,", "cat,1,6,2,")
        .replace(",,1,0,1,5,", ",,0,0,2,5,");
    assert_eq!(place.synod(&["progress", "class", "--csv"]).good(), begun);
}

#[test]
fn the_class_report_changes_only_where_it_was_wrong() {
    assert_has_same_reports(&class());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn missions_resume_and_a_save_keeps_every_key() {
    let place = class();
    for (file, lesson, task, wanted) in [
        (ANN, "raft-figure-8", "mid-write", "Goal 3/3"),
        (ANN, "raft-commit", "both-sides", "Goal 3/4"),
        (ANN, "week1.toml", "rolling", "Goal 3/3"),
        (ANN, "two-crashes.toml", "crash", "Goal 3/3"),
        (BOB, "paxos-adopt", "half-accepted", "You have reached one ending"),
        (BOB, "raft-figure-8", "mid-write", "earns no credit"),
    ] {
        let shown = synod_of(file, &place, &["learn", "--plain", lesson, "--task", task]);
        assert!(shown.contains(wanted), "{shown}");

        let [new, old]: [Value; 2] =
            [place.read(file), stored(VERSION, file)].map(|text| toml::from_str(&text).unwrap());
        assert!(has(&new["lessons"], &old["lessons"]), "{new:#}");
    }
    assert!(!place.read(BOB).contains("endings-mid-write"), "synod has played a move of that ending");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_endings_of_two_files_win_in_either_order() {
    for [own, other] in [[ANN, LAPTOP], [LAPTOP, ANN]] {
        let place = class();
        synod_of(BOB, &place, &["progress", "reset"]);
        for file in [own, other] {
            synod_of(BOB, &place, &["progress", "import", file]);
        }
        assert!(place.read(BOB).contains("solved-mid-write = true"));

        // Only a teacher's file tells where its first ending is.
        let shown = synod_of(BOB, &place, &["learn", "--plain", "two-crashes.toml"]);
        assert!(shown.contains("Solved!") && place.read(BOB).contains("solved-crash = true"), "{shown}");
    }
}
