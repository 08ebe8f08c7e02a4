//! Lessons of a teacher that have the same id: a record follows a new title, but does not pass to another lesson.

use crate::commands::Place;
use std::collections::BTreeMap;
use synod::teaching::progress::record::{LessonRecord, Progress};

const TEMPLATE: &str = include_str!("../fixtures/v0.12.0/my-own.toml");

/// The template with this title, in which the texts of the first tasks are changed.
fn lesson(title: &str, changed_texts: usize) -> String {
    let mut lesson: toml::Table = TEMPLATE.parse().unwrap();
    lesson["title"]["en"] = title.into();
    let tasks = lesson["task"].as_array_mut().unwrap();
    assert_eq!(tasks.len(), 3);

    for task in tasks.iter_mut().take(changed_texts) {
        task["text"]["en"] = format!("This is new. {}", task["text"]["en"].as_str().unwrap()).into();
    }
    lesson.to_string()
}

/// Opens a lesson, and returns the records afterward.
fn open(place: &Place, lesson: &str) -> BTreeMap<String, LessonRecord> {
    place.write("lesson.toml", lesson);
    place.synod(&["learn", "--plain", "lesson.toml"]).good();
    Progress::parse(&place.read("state/progress.toml")).unwrap().lessons
}

/// A student who has finished the lesson "Week 1", and the record of it.
fn after_week_1(has_hashes: bool) -> (Place, LessonRecord) {
    let place = Place::new();
    let mut lessons = open(&place, &lesson("Week 1", 0));
    let record = lessons.get_mut("my-own/week-1").unwrap();
    record.finished = true;
    if !has_hashes {
        record.others.remove("task_hashes").unwrap();
    }

    let record = record.clone();
    place.write("state/progress.toml", Progress { lessons, ..Progress::default() }.text());
    (place, record)
}

#[test]
fn a_lesson_with_mostly_other_texts_leaves_the_record_alone() {
    for changed_texts in [2, 3] {
        let (place, week_1) = after_week_1(true);
        let records = open(&place, &lesson("Week 2", changed_texts));
        assert_eq!(records["my-own/week-1"], week_1);
        assert!(!records["my-own/week-2"].finished);
    }
}

#[test]
fn a_record_follows_a_new_title_if_most_texts_stay_or_it_has_no_hashes() {
    for (has_hashes, changed_texts) in [(true, 0), (true, 1), (false, 3)] {
        let (place, _) = after_week_1(has_hashes);
        let records = open(&place, &lesson("Majorities", changed_texts));
        assert_eq!(Vec::from_iter(records.keys()), ["my-own/majorities"]);
        assert!(records["my-own/majorities"].finished);
    }
}

#[test]
fn a_record_follows_a_lesson_whose_texts_move_to_another_language() {
    let (place, _) = after_week_1(true);
    let mut translated: toml::Table = lesson("Majorities", 3).parse().unwrap();
    let original: toml::Table = lesson("Week 1", 0).parse().unwrap();
    translated["languages"] = vec!["en", "zh"].into();
    for index in 0..3 {
        let texts = translated["task"][index]["text"].as_table_mut().unwrap();
        texts.insert("zh".into(), original["task"][index]["text"]["en"].clone());
    }
    assert!(open(&place, &translated.to_string())["my-own/majorities"].finished);
}

#[test]
fn a_record_is_compared_with_the_texts_that_were_opened_last() {
    let (place, _) = after_week_1(true);
    open(&place, &lesson("Week 1", 3));
    let records = open(&place, &lesson("Majorities", 3));
    assert_eq!(Vec::from_iter(records.keys()), ["my-own/majorities"]);
}

#[test]
fn the_class_report_does_not_count_one_week_for_another() {
    let (place, _) = after_week_1(true);
    for (changed_texts, is_counted) in [(1, true), (2, false)] {
        place.write("lesson.toml", lesson("Week 2", changed_texts));
        let report =
            place.synod(&["progress", "state/progress.toml", "--lessons", "lesson.toml", "--json"]).good();
        assert_eq!(report.contains(r#""status": "finished""#), is_counted, "{report}");
    }
}
