//! Progress files, `--task` and class reports that name tasks of earlier releases, some of which have moved.

use crate::common::program::{ProcessOutput, run};
use std::path::Path;
use synod::teaching::lesson::library;
use synod::teaching::progress::record::Progress;

/// Files that the release wrote, when `raft-replicate` still included `raft-commit`.
const BEGUN: &str = include_str!("../fixtures/progress/unsplit-begun.toml");
const FINISHED: &str = include_str!("../fixtures/progress/unsplit-finished.toml");
const RELEASED_TASKS: &str = include_str!("../fixtures/progress/released-tasks.txt");
const RELEASED_OUTAGES: &str = include_str!("../fixtures/progress/released-outages.txt");

fn synod(folder: &Path, arguments: &[&str]) -> ProcessOutput {
    run(folder, folder, "en", arguments, "")
}

/// The id of each released version of a lesson, and the ids of its tasks.
fn released_lessons() -> impl Iterator<Item = (&'static str, &'static str)> {
    RELEASED_TASKS.lines().skip(1).map(|line| line.split_once(' ').unwrap())
}

#[test]
fn every_finished_lesson_of_every_release_stays_finished_and_keeps_its_answers() {
    for (id, tasks) in released_lessons() {
        let mut old = Progress::default();
        let record = old.lessons.entry(id.into()).or_default();
        record.task = Some("end".into());
        record.finished = true;
        tasks.split(' ').for_each(|task| record.set_answer(task, "a", true));

        let progress = Progress::parse(&old.to_toml()).unwrap();
        let statuses = library().iter().zip(progress.statuses());
        let finished = statuses.filter(|(_, status)| status.name() == "finished");
        let finished: Vec<&str> = finished.map(|(card, _)| card.id.as_str()).collect();
        let expected = if id == "raft-replicate" { vec![id, "raft-commit"] } else { vec![id] };
        assert_eq!(finished, expected);

        // The pages of the split lesson were merged. Its questions have their own test.
        if expected == [id] {
            assert_eq!(progress.lessons[id].answers, old.lessons[id].answers, "{id}");
        }
    }
}

#[test]
fn a_finished_lesson_that_was_split_leaves_both_halves_finished_with_their_answers() {
    let progress = Progress::parse(FINISHED).unwrap();
    let [first, second] = ["raft-replicate", "raft-commit"].map(|id| &progress.lessons[id]);
    assert!(first.finished && second.finished);
    assert!(first.answers.keys().eq(["who-adds"]) && first.hints.keys().eq(["thief"]));
    assert!(second.answers.keys().eq(["lost-answer"]) && !second.answers["lost-answer"].right);
    assert_eq!(Progress::parse(&progress.to_toml()), Ok(progress));
}

#[test]
fn a_position_in_the_second_half_resumes_there() {
    let progress = Progress::parse(BEGUN).unwrap();
    assert_eq!(progress.next_lesson().unwrap().id, "raft-commit");
    assert_eq!(progress.lessons["raft-commit"].task.as_deref(), Some("lost-answer"));
    assert!(progress.lessons["raft-replicate"].finished && !progress.lessons["raft-commit"].finished);
    assert_eq!(Progress::parse(&progress.to_toml()), Ok(progress));
}

#[test]
fn finishing_the_first_half_today_leaves_the_second_to_do() {
    let folder = tempfile::tempdir().unwrap();
    let arguments = ["learn", "raft-replicate", "--plain", "--task", "phases"];
    run(folder.path(), folder.path(), "en", &arguments, "hint\nhint\n");
    let progress = Progress::read_from(Some(folder.path())).0;
    assert!(progress.lessons["raft-replicate"].finished && !progress.lessons.contains_key("raft-commit"));
}

#[test]
fn every_position_of_every_release_resumes_at_a_task_and_in_the_same_order() {
    for (id, tasks) in released_lessons() {
        let old = synod::teaching::lesson::lesson(id).unwrap();
        let place = |task: &str| {
            let file = BEGUN
                .replace("raft-replicate", id)
                .replace("task = \"lost-answer\"", &format!("task = \"{task}\""));
            let progress = Progress::parse(&file).unwrap();
            let card = progress.next_lesson().unwrap();
            let resumed = progress.lessons[&card.id].task.as_ref().unwrap();
            assert!(
                old.task_index(task).is_none() || (card.id == id && resumed == task),
                "{id}/{task} resumes elsewhere"
            );
            let index =
                if card.id == id { old.task_index(resumed) } else { card.lesson().task_index(resumed) };
            let lesson = library().iter().position(|known| known.id == card.id);
            (lesson, index.unwrap_or_else(|| panic!("{id}/{task} is lost")))
        };
        assert!(tasks.split(' ').map(place).is_sorted(), "{id}");
    }
}

#[test]
fn every_released_outage_keeps_its_pages_and_the_place_of_its_question() {
    for line in RELEASED_OUTAGES.lines().skip(1) {
        let (name, pages) = line.split_once(' ').unwrap();
        let outage = synod::teaching::lesson::lesson(name).unwrap();
        for page in pages.split(' ') {
            let index = outage.task_index(page.trim_end_matches('?'));
            let is_question = index.map(|index| !outage.tasks[index].options.is_empty());
            assert_eq!(is_question, Some(page.ends_with('?')), "{name}/{page}");
        }
    }
}

#[test]
fn the_answer_to_a_removed_question_keeps_its_name() {
    let file = FINISHED.replace("raft-replicate", "quorum").replace("lost-answer", "last-three");
    let answers = &Progress::parse(&file).unwrap().lessons["quorum"].answers;
    assert!(answers.contains_key("last-three") && !answers.contains_key("guarantees"), "{answers:?}");
}

#[test]
fn an_old_task_opens_in_its_new_lesson() {
    let folder = tempfile::tempdir().unwrap();
    let out = synod(folder.path(), &["learn", "raft-replicate", "--plain", "--task", "columns"]).out;
    assert!(out.starts_with("Lost replies and crashed followers") && out.contains("votedFor"), "{out}");
}

#[test]
fn imports_and_class_reports_use_the_present_names() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("ada.toml"), FINISHED).unwrap();
    let json = r#"{"lessons": {"raft-replicate": {"finished": true, "answers": {"lost-answer": {"option": "done", "right": false}}}}}"#;
    std::fs::write(folder.path().join("ben.json"), json).unwrap();
    let csv = synod(folder.path(), &["progress", "--csv", "ada.toml", "ben.json"]).out;
    for row in [
        "ada,raft-commit,true,,0,lost-answer,counted,false",
        "ben,raft-commit,true,,0,lost-answer,done,false",
    ] {
        assert!(csv.contains(row), "{csv}");
    }
    synod(folder.path(), &["progress", "take", "ada.toml"]);
    assert!(Progress::read_from(Some(folder.path())).0.lessons["raft-commit"].finished);
    synod(folder.path(), &["progress", "reset", "raft-commit"]);
    assert!(!Progress::read_from(Some(folder.path())).0.lessons.contains_key("raft-commit"));
}
