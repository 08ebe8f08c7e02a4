//! The route of the course: its length, its order, and the terms that it uses in either order.

use synod::i18n::Language;
use synod::teaching::lesson::course;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::plain_lines;

/// The route with the Raft part first, and with the Paxos part first.
pub fn both_orders() -> [Vec<&'static LessonCard>; 2] {
    [["agree", "raft", "paxos"], ["agree", "paxos", "raft"]].map(|parts| {
        parts
            .iter()
            .flat_map(|part| course::course_lessons().filter(move |card| card.chapter == *part))
            .collect()
    })
}

/// The rule with which a lesson ends.
pub fn rule(card: &LessonCard, language: &str) -> String {
    let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
    let file: toml::Table = std::fs::read_to_string(path).unwrap().parse().unwrap();
    file["rule"][language].as_str().unwrap().into()
}

/// The page that ends a lesson prints the rules as they are written, and has two rows for each.
#[test]
fn every_lesson_has_a_short_rule_without_markup() {
    for card in synod::teaching::lesson::library() {
        for rule in ["en", "zh"].map(|language| rule(card, language)) {
            assert!((10..=148).contains(&synod::util::text_layout::width(&rule)), "{}: {rule}", card.id);
            assert!(!rule.contains(['*', '[', '{', '`']), "{}: {rule}", card.id);
        }
    }
}

#[test]
fn the_route_has_at_most_fourteen_lessons_of_at_most_nine_pages() {
    assert!((10..=14).contains(&course::course_lessons().count()));
    for card in course::course_lessons() {
        assert!(card.lesson().tasks.len() <= 9, "{} has too many pages", card.id);
    }
}

#[test]
fn a_lesson_of_the_route_requires_only_earlier_ones_in_either_order() {
    for order in both_orders() {
        assert_eq!(order.len(), course::course_lessons().count());
        for (index, card) in order.iter().enumerate() {
            let is_earlier = |id: &String| order[..index].iter().any(|earlier| earlier.id == *id);
            assert!(card.requires.iter().all(is_earlier), "{} requires {:?}", card.id, card.requires);
        }
    }
}

/// The beats of a question play between the learner's answer and the verdict, whatever the answer was.
#[test]
fn no_beat_of_a_question_reads_as_praise() {
    let praise = [
        "That was",
        "That’s right",
        "Correct",
        "Exactly.",
        "Indeed",
        "Yes",
        "是对的",
        "没错",
        "果然",
        "确实",
    ];
    for card in synod::teaching::lesson::library() {
        let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
        let file: toml::Table = std::fs::read_to_string(path).unwrap().parse().unwrap();
        let tasks = file.get("task").and_then(toml::Value::as_array).into_iter().flatten();
        for beats in tasks.filter(|task| task.get("option").is_some()).filter_map(|task| task.get("beat")) {
            let text = beats.to_string();
            assert_eq!(praise.iter().find(|words| text.contains(**words)), None, "{}", card.id);
        }
    }
}

/// Each of the two balances does result from some order of deliveries.
#[test]
fn the_first_question_marks_a_balance_wrong_only_as_a_certainty() {
    let mut runner =
        super::missions::open(&synod::teaching::lesson::lesson("one-server").unwrap(), "good-year");
    for (language, certainty) in [(Language::En, "Always"), (Language::Zh, "一定")] {
        runner.language = language;
        assert!(
            runner.answer_options()[..2].iter().all(|option| plain_lines(option)[0].starts_with(certainty))
        );
    }
}
