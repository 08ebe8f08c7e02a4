//! From what a student does in a lesson to what the class report says about it.

use crate::commands::Place;
use crate::common::tier::Thin;
use crate::missions;
use crate::progress_class::own_lesson;
use serde_json::{Value, json};
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::{Lesson, Runner, course};
use synod::teaching::progress::record::Progress;

fn with_lesson(text: &str) -> Place {
    let place = Place::new();
    place.write("own.toml", text);
    place
}

fn learn(place: &Place, task: &str, input: &str) {
    place.fed(&["learn", "own.toml", "--plain", "--task", task], input);
}

/// These fields of the only student in a report.
fn fields(place: &Place, arguments: &[&str], names: &[&str]) -> Value {
    let text = place.synod(&[&["progress", "--json"], arguments].concat()).good();
    let report: Value = serde_json::from_str(&text).unwrap();
    names.iter().map(|name| report["students"][0][name].clone()).collect()
}

fn reported(place: &Place, names: &[&str]) -> Value {
    fields(place, &["--lessons", "own.toml"], names)
}

/// The manual's lesson up to its question, with a last page to read.
fn short_lesson() -> String {
    let (start, _) = own_lesson().split_once("[[task]]\nid = \"elect\"").unwrap();
    format!("{start}[[task]]\nid = \"last\"\ntext.en = \"That is all.\"\n")
}

/// The same lesson with another question before the task with this id.
fn with_new_question(before: &str) -> String {
    let question = r#"id = "new"
        kind = "predict"
        text.en = "Is n2 up?"
        so.en = "It is."
        option = [
            { id = "yes", holds = "n2.up", text.en = "Yes." },
            { id = "no", holds = "not n2.up", text.en = "No.", why.en = "It has not crashed." },
        ]"#;
    let id = format!("id = \"{before}\"");
    short_lesson().replace(&id, &format!("{question}\n[[task]]\n{id}"))
}

#[test]
fn the_first_answer_stays_and_a_later_right_one_corrects_it() {
    for (answers, expected) in [("21", [0, 1]), ("212", [0, 1]), ("22", [0, 0]), ("12", [1, 0])].thin(3) {
        let place = with_lesson(&short_lesson());
        answers.chars().for_each(|answer| learn(&place, "who", &format!("{answer}\n")));
        assert_eq!(reported(&place, &["right", "corrected"]), json!(expected), "{answers}");
    }
}

#[test]
fn a_mission_counts_if_it_was_solved_and_not_if_its_solution_was_revealed() {
    let names = ["finished", "solved", "missions"];
    let solver = with_lesson(&missions::example());
    learn(&solver, "depose", "isolate n1\ntimeout n2\nsettle\nheal\nfire n2 heartbeat\nsettle\n");
    assert_eq!(reported(&solver, &["solved", "missions"]), json!([1, 1]));
    assert_eq!(reported(&solver, &["lessons"])[0][0]["solved_missions"], json!(["depose"]));

    let table = solver.synod(&["progress", "--lessons", "own.toml"]).good();
    assert!(table.contains("missions solved\n") && table.ends_with("1 of 1\n"), "{table}");
    assert!(solver.synod(&["progress", "--lessons", "own.toml", "--csv"]).good().ends_with(",1,1,0,0,0\n"));
    assert!(solver.synod(&["progress"]).good().contains("1 mission solved"));

    let watcher = with_lesson(&missions::example());
    learn(&watcher, "depose", &"hint\n".repeat(9));
    assert_eq!(reported(&watcher, &names), json!([1, 0, 1]));
}

#[test]
fn an_exercise_counts_if_it_was_solved_and_not_if_hints_revealed_its_solution() {
    let names = ["exercises_solved", "exercises", "hints"];
    for (input, expected) in
        [("restart n2\n", [1, 1, 0]), ("hint\nrestart n2\n", [1, 1, 1]), (&"hint\n".repeat(4), [0, 1, 1])]
            .thin(2)
    {
        let place = Place::new();
        place.synod(&["new-lesson", "own"]).good();
        learn(&place, "three", input);
        assert_eq!(reported(&place, &names), json!(expected), "{input}");

        let table = place.synod(&["progress", "--lessons", "own.toml"]).good();
        assert!(
            table.contains("exercises solved") && table.contains("hints") == (expected[2] > 0),
            "{table}"
        );
    }
}

#[test]
fn a_question_that_came_later_is_reported_apart_from_one_that_was_skipped() {
    let names = ["finished", "answered", "questions", "not_asked"];
    let place = with_lesson(&short_lesson());
    learn(&place, "last", "\n\n");
    assert_eq!(reported(&place, &names), json!([1, 0, 1, 0]));

    place.write("own.toml", with_new_question("who"));
    learn(&place, "crash", "\n");
    assert_eq!(reported(&place, &names), json!([1, 0, 1, 1]), "a second look changes nothing");
    assert!(place.synod(&["progress", "--lessons", "own.toml"]).good().contains("not asked"));

    learn(&place, "new", "1\n");
    assert_eq!(reported(&place, &names), json!([1, 1, 2, 0]));
}

#[test]
fn a_resumed_lesson_asks_only_the_new_questions_that_lie_ahead() {
    for (before, not_asked) in [("crash", 1), ("last", 0)] {
        let place = with_lesson(&short_lesson());
        learn(&place, "who", "");
        place.write("own.toml", with_new_question(before));

        let lesson = Arc::new(Lesson::parse(place.read("own.toml").as_bytes()).unwrap());
        let name = lesson.record_name();
        let (mut store, _) = Progress::open(Some(&place.path("state")));
        let mut runner = Runner::new(lesson, Language::En).unwrap();
        runner.resume(store.lesson(&name).unwrap());
        while runner.advance_without_answer().is_ok() {}
        store.save_lesson(&name, runner.progress_record());

        assert_eq!(reported(&place, &["finished", "not_asked"]), json!([1, not_asked]), "{before}");
    }
}

#[test]
fn a_perfect_student_of_an_earlier_release_stays_perfect() {
    let perfect = include_str!("../fixtures/progress/perfect-in-0.6.toml");
    let skipped =
        perfect.replace("[lessons.kill-a-leader.answers.one-back]\noption=\"old-leader\"\nright=true\n", "");
    for (file, right) in [(perfect, 13), (&skipped, 12)] {
        let place = Place::new();
        place.write("ann.toml", file);
        let figures = fields(&place, &["ann.toml", "--lessons", "course"], &["right", "questions"]);
        assert_eq!(figures, json!([right, 13]));
    }
}

#[test]
fn a_chapter_opens_at_its_first_unfinished_lesson() {
    let place = Place::new();
    let (mut store, _) = Progress::open(Some(&place.path("state")));
    for card in course::course_lessons().take(2) {
        for name in ["agree", "course"] {
            let text = place.synod(&["learn", name, "--plain"]).out;
            assert!(text.starts_with(card.title(Language::En)), "{name}: {text}");
        }
        store.update_lesson(&card.id, |record| record.finished = true);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_page_of_a_chapter_has_its_lessons() {
    let page = Place::new().synod(&["page", "agree", "--handout"]).good();
    for card in course::course_lessons() {
        let is_listed = page.contains(&format!(">{}</a>", card.title(Language::En)));
        assert_eq!(is_listed, card.chapter == "agree", "{}", card.id);
    }
}
