//! Merging two records keeps the better of each result, in any order, for built-in and own lessons alike.

use super::{HOMEWORK, Homework, Student};
use crate::common::tier::by_tier;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use synod::i18n::Language;
use synod::teaching::lesson::Runner;
use synod::teaching::progress::record::Progress;
use toml::{Table, Value};

/// The keys that the students must have produced, so that the rule of each was put to the test.
const EXPECTED_KEYS: [&str; 9] = [
    "task",
    "finished",
    "best",
    "hints",
    "answers",
    "offered",
    "exercise-stop",
    "solved-rolling",
    "mission-rolling",
];

/// A student's record of a lesson as it is stored, with every key that it has.
fn record(progress: &Progress, homework: &Homework) -> Table {
    let record = progress.lessons.get(&homework.lesson.record_name()).cloned().unwrap_or_default();
    let mut table = Table::try_from(record).unwrap();
    if let Some(Value::Array(ids)) = table.get_mut("offered") {
        ids.sort_by_key(Value::to_string);
    }
    // An import begins a new play.
    for (_, mission) in table.iter_mut().filter(|(key, _)| key.starts_with("mission-")) {
        mission["play"] = 0.into();
    }
    table
}

fn merged(receiver: &Progress, giver: &Progress) -> Progress {
    let mut merged = receiver.clone();
    merged.merge(giver.clone());
    merged
}

/// Merges two tables by a rule for the keys that both have.
fn merge_tables(first: &Table, second: &Table, better: impl Fn(&str, &Value, &Value) -> Value) -> Table {
    let mut merged = second.clone();
    for (key, value) in first {
        let value = second.get(key).map_or(value.clone(), |other| better(key, value, other));
        merged.insert(key.clone(), value);
    }
    merged
}

fn table(value: &Value) -> &Table {
    value.as_table().unwrap()
}

fn largest_by<K: Ord>(values: [&Value; 2], key: impl Fn(&Value) -> K) -> Value {
    values.into_iter().max_by_key(|value| key(value)).unwrap().clone()
}

/// A right first answer wins. Of two wrong ones, that with the earlier id stays, and is corrected if either was.
fn first_answer(one: &Value, other: &Value) -> Value {
    let kept =
        largest_by([one, other], |answer| (answer["right"].as_bool(), Reverse(answer["option"].to_string())));
    let mut answer = table(&kept).clone();
    if kept["right"] == false.into() && [one, other].iter().any(|answer| answer.get("corrected").is_some()) {
        answer.insert("corrected".into(), true.into());
    }
    answer.into()
}

/// The record that merging must give. It fails on a key that has no rule here, so that no new field is forgotten.
fn expected(homework: &Homework, first: &Table, second: &Table, actual: &Table) -> Table {
    let position = |task: &Value| homework.lesson.task_index(task.as_str().unwrap()).unwrap_or(usize::MAX);
    let mut record = merge_tables(first, second, |key, one, other| match key.split('-').next().unwrap() {
        "task" => largest_by([one, other], position),
        "finished" | "known" | "solved" | "exercise" => largest_by([one, other], Value::as_bool),
        "best" => largest_by([one, other], |events| -events.as_integer().unwrap()),
        "hints" => {
            merge_tables(table(one), table(other), |_, a, b| largest_by([a, b], Value::as_integer)).into()
        }
        "answers" => merge_tables(table(one), table(other), |_, a, b| first_answer(a, b)).into(),
        "offered" => {
            let ids = [one, other].into_iter().flat_map(|ids| ids.as_array().unwrap());
            Vec::from_iter(ids.filter_map(Value::as_str).collect::<BTreeSet<_>>()).into()
        }
        // These describe the lesson, which is the same in both copies.
        "task_hashes" | "task_order" => {
            assert_eq!(one, other);
            one.clone()
        }
        // The goals and the moves belong together. The resumed lesson shows whether they are the better ones.
        "mission" => largest_by([one, other], |mission| *mission == actual[key]),
        _ => panic!("say here which `{key}` is the better one"),
    });

    // A lesson that was finished in one copy owes no answers to what only the other one was offered.
    if first["finished"] != second["finished"] {
        let finished = if first["finished"].as_bool().unwrap() { first } else { second };
        record.insert("offered".into(), finished["offered"].clone());
    }
    record
}

/// The number of goals with which the mission resumes.
fn resumed_goals(progress: &Progress, homework: &Homework) -> usize {
    let mut runner = Runner::new(homework.lesson.clone(), Language::En).unwrap();
    runner.resume(&progress.lessons[&homework.lesson.record_name()]);
    runner.go_to(homework.mission_index());
    runner.conditions_with_status().iter().filter(|(_, is_reached)| *is_reached).count()
}

/// Checks the merge of two profiles in both orders, and returns the keys that both had.
fn check_merge(one: &Student, other: &Student) -> Vec<String> {
    let story = format!("{}\n\nand{}", one.log, other.log);
    let copies = [one.progress(), other.progress()];
    let results = [merged(&copies[0], &copies[1]), merged(&copies[1], &copies[0])];

    let mut shared_keys = Vec::new();
    for (lesson, homework) in HOMEWORK.iter().enumerate() {
        let [a, b] = copies.each_ref().map(|copy| record(copy, homework));
        let [mut ab, mut ba] = results.each_ref().map(|result| record(result, homework));
        assert_eq!(ab, expected(homework, &a, &b, &ab), "{story}");
        assert_eq!(ba, expected(homework, &b, &a, &ba), "{story}");

        // Of two bookmarks with as many goals, the receiver's stays.
        for record in [&mut ab, &mut ba] {
            record.remove(&format!("mission-{}", homework.mission));
        }
        assert_eq!(ab, ba, "{story}");

        let own_goals = one.notebooks[lesson].open_goals.max(other.notebooks[lesson].open_goals);
        if own_goals > 0 {
            assert_eq!(resumed_goals(&results[0], homework), own_goals, "{story}");
        }
        shared_keys.extend(a.keys().filter(|key| b.contains_key(*key)).cloned());
    }

    for copy in &copies {
        assert_eq!(merged(&results[0], copy), results[0], "a second import changes nothing: {story}");
    }
    shared_keys
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn merging_the_profiles_of_seeded_students_keeps_the_better_of_each_result() {
    let folder = tempfile::tempdir().unwrap();
    let mut profiles = Vec::new();
    for seed in 0..by_tier(10, 60) {
        let mut student = Student::new(&folder.path().join(seed.to_string()), seed);
        student.study(1 + seed as usize % 5);
        profiles.push(student);
    }

    let mut shared_keys = BTreeSet::new();
    for (index, one) in profiles.iter().enumerate() {
        for other in &profiles[..index] {
            shared_keys.extend(check_merge(one, other));
        }
    }
    assert!(EXPECTED_KEYS.iter().all(|key| shared_keys.contains(*key)), "{shared_keys:?}");
}
