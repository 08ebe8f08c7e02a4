//! Every number in the class report equals a count that the students have kept themselves.

use super::{HOMEWORK, Homework, Notebook, OWN_FILE, Student};
use crate::common::program::run;
use crate::common::tier::by_tier;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;
use synod::teaching::lesson::format::TaskKind;

type Counts = BTreeMap<String, u64>;

/// The numbers among the fields of an object. A number that the report gains later is among them.
fn numbers(object: &Value) -> Counts {
    let fields = object.as_object().unwrap().iter();
    fields.filter_map(|(name, value)| Some((name.clone(), value.as_u64()?))).collect()
}

fn count_tasks(homework: &Homework, kind: TaskKind) -> usize {
    homework.lesson.tasks.iter().filter(|task| task.kind == kind).count()
}

fn lesson_counts(homework: &Homework, notebook: &Notebook) -> Counts {
    let scored = notebook.answers.iter().filter(|(task, _)| !homework.guesses.contains(&task.as_str()));
    numbers(&json!({
        "right": scored.clone().filter(|(_, answer)| answer.is_right).count(),
        "corrected": scored.clone().filter(|(_, answer)| answer.is_corrected).count(),
        "answered": scored.count(),
        "questions": count_tasks(homework, TaskKind::Predict) - homework.guesses.len(),
        "not_asked": 0,
        "solved": usize::from(notebook.has_solved_mission),
        "missions": 1,
        "exercises_solved": notebook.exercises.len(),
        "exercises": count_tasks(homework, TaskKind::Exercise) - 1,
        "hints": notebook.hints.values().sum::<usize>(),
    }))
}

fn check_student(row: &Value, student: &Student) {
    let finished = student.notebooks.iter().filter(|notebook| notebook.is_finished).count();
    let mut total = numbers(&json!({ "finished": finished, "assigned": HOMEWORK.len() }));

    for (lesson, (homework, notebook)) in HOMEWORK.iter().zip(&student.notebooks).enumerate() {
        let status = match notebook {
            Notebook { is_finished: true, .. } => "finished",
            Notebook { is_begun: true, .. } => "begun",
            _ => "new",
        };
        let counts = lesson_counts(homework, notebook);
        let reported = &row["lessons"][lesson];
        assert_eq!(
            (numbers(reported), &reported["status"]),
            (counts.clone(), &json!(status)),
            "{}",
            student.log
        );

        for (name, count) in counts {
            *total.entry(name).or_default() += count;
        }
    }
    assert_eq!(numbers(row), total, "{}", student.log);
}

/// The numbers of each question that somebody has missed, by its id.
fn missed_questions(class: &[Student]) -> BTreeMap<String, Counts> {
    let mut verdicts: BTreeMap<String, Vec<bool>> = BTreeMap::new();
    for (task, answer) in class.iter().flat_map(|student| &student.notebooks).flat_map(|it| &it.answers) {
        verdicts.entry(task.clone()).or_default().push(answer.is_right);
    }

    verdicts.retain(|_, verdicts| verdicts.contains(&false));
    let counts = verdicts.into_iter().map(|(task, verdicts)| {
        let wrong = verdicts.iter().filter(|is_right| !**is_right).count();
        (task, numbers(&json!({ "wrong": wrong, "answered": verdicts.len() })))
    });
    counts.collect()
}

fn report(folder: &Path, options: &[&str]) -> Value {
    let arguments = [&["progress", "class", "--json"], options].concat();
    serde_json::from_str(&run(&folder.join("teacher"), folder, "en", &arguments, "").out).unwrap()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_class_report_equals_the_counts_of_seeded_students() {
    let folder = tempfile::tempdir().unwrap();
    let mut class = Vec::new();
    for number in 0..by_tier(10, 100) {
        let mut student = Student::new(&folder.path().join(format!("class/{number:03}")), 100 + number);
        student.study(1 + number as usize % 6);
        class.push(student);
    }

    // Without its file, a lesson has the tasks that some student has done. In this class, those are all.
    for options in [&["--lessons", &format!("raft-commit,{OWN_FILE}")][..], &[]] {
        let report = report(folder.path(), options);
        for (number, student) in class.iter().enumerate() {
            check_student(&report["students"][number], student);
        }

        let missed = report["missed"].as_array().unwrap().iter();
        let missed = missed.map(|question| (question["task"].as_str().unwrap().into(), numbers(question)));
        assert_eq!(BTreeMap::from_iter(missed), missed_questions(&class));

        for (lesson, homework) in HOMEWORK.iter().enumerate() {
            let mut tasks = lesson_counts(homework, &Notebook::default());
            tasks.retain(|name, _| ["questions", "missions", "exercises"].contains(&name.as_str()));
            assert_eq!(numbers(&report["lessons"][lesson]), tasks);
        }
    }

    // A link can assign the mission alone.
    let report = report(folder.path(), &["--lessons", "raft-commit/both-sides"]);
    for (number, student) in class.iter().enumerate() {
        let Notebook { has_solved_mission, hints, .. } = &student.notebooks[0];
        let solved = usize::from(*has_solved_mission);
        let mut counts = numbers(&report["students"][number]);
        counts.retain(|_, count| *count > 0);

        let hints = hints.get("both-sides");
        let mut expected = numbers(
            &json!({ "assigned": 1, "missions": 1, "finished": solved, "solved": solved, "hints": hints }),
        );
        expected.retain(|_, count| *count > 0);
        assert_eq!(counts, expected, "{}", student.log);
    }
}
