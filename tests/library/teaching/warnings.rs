//! The checker's warnings about texts that name something that their page does not show.

use super::edits::line_of;
use crate::common::tier::sample;
use std::sync::Arc;
use synod::teaching::lesson::{Lesson, check, library};

/// A lesson of one task with these keys, whose text is in this language.
fn lesson(keys: &str, language: &str, text: &str) -> String {
    format!(
        "schema = 2\nid = 'one'\nchapter = 'raft'\norder = 1\nlevel = 'easy'\nminutes = 1\nlanguages = ['{language}']\n\
         title.{language} = 'One'\nobjective.{language} = 'One.'\n[cluster]\nprotocol = 'raft'\nshow = ['role']\n\
         [[task]]\nid = 'only'\n{keys}\ntext.{language} = '''{text}'''\n"
    )
}

fn warnings(source: &str) -> Vec<(String, usize)> {
    let warnings = check::warnings(&Arc::new(Lesson::parse(source.as_bytes()).unwrap()));
    warnings.into_iter().map(|warning| (warning.diagnostic.message.key.into_owned(), warning.line)).collect()
}

#[test]
fn a_text_about_an_absent_part_gets_a_warning_and_no_error() {
    for (keys, language, text, part) in [
        ("", "en", "Look at the last Column.", "column"),
        ("show = ['role', 'log']", "en", "The column “votedFor” is new.", "column"),
        ("show = ['role', 'log']", "zh", "请看“votedFor”一列。", "column"),
        ("show = ['role', 'log']", "en", "Watch the timers.", "timer"),
        ("", "zh", "定时器正在倒数。", "timer"),
        ("", "en", "The timeline has a bar for each client.", "timeline"),
        ("", "en", "The lab lists the messages.", "lab"),
    ] {
        let source = lesson(keys, language, text);
        assert_eq!(warnings(&source), [(format!("unshown.{part}"), line_of(&source, text))], "{text}");
        assert_eq!(check::check_file(source.as_bytes(), 0).1.problems.len(), 0, "{text}");
    }
}

/// The warnings about a question with these keys, which follows a page with `earlier_keys`.
fn question_warnings(earlier_keys: &str, keys: &str) -> Vec<String> {
    let source = format!(
        "{}[[task]]\nid = 'ask'\nkind = 'predict'\n{keys}\ntext.en = 'Will it run?'\n\
         [[task.beat]]\ndo = ['crash n1']\nsay.en = 'It stops.'\n\
         [[task.option]]\nid = 'yes'\nholds = 'n1.up'\ntext.en = 'Yes.'\nwhy.en = 'It stops.'\n\
         [[task.option]]\nid = 'no'\nholds = 'not n1.up'\ntext.en = 'No.'\n",
        lesson(earlier_keys, "en", "Look.")
    );
    warnings(&source).into_iter().map(|(key, _)| key).collect()
}

#[test]
fn a_question_that_lacks_earlier_labels_or_a_part_of_its_code_gets_a_warning() {
    let label = "label = [{ nodes = ['n1'], text = { en = 'far away' } }]";
    assert_eq!(question_warnings(label, ""), ["unshown.labels"]);
    assert!(question_warnings(label, label).is_empty());

    let crowded = "article = 'append-entries'\nshow = ['role', 'term', 'votes', 'log']\n\
                   start = ['timeout n1', 'timeout n2', 'timeout n3']";
    assert_eq!(question_warnings("", crowded), ["unshown.question"]);
    assert!(question_warnings("", "article = 'append-entries'\nhide = ['cluster']").is_empty());
}

#[test]
fn a_text_about_a_part_that_is_shown_gets_none() {
    for (keys, text) in [
        ("show = ['role', 'log']", "Look at the last column."),
        ("show = ['votes', 'log']", "The column “votedFor” is new."),
        ("", "The lines are links."),
        ("timeouts = true", "Watch the timers."),
        ("", "This is the timeline:\n\n{{ timeline() }}"),
        ("", "A label is available, and so is {{ key(\"lab\") }}."),
    ] {
        assert_eq!(warnings(&lesson(keys, "en", text)), [], "{text}");
    }
}

#[test]
fn a_map_that_does_not_fit_on_a_phone_gets_a_warning() {
    let source = lesson(
        "show = ['role', 'term', 'log', 'commit', 'store']\ntwin = []\nsides.en = ['a', 'b']",
        "en",
        "See the map.",
    )
    .replace("[cluster]", "[cluster]\nnodes = 5");
    assert_eq!(warnings(&source), [("unshown.map".into(), line_of(&source, "See the map."))]);
}

#[test]
fn built_in_lessons_have_no_warnings() {
    let has_map = library::library().iter().filter(|card| card.id == "kill-a-leader");
    for card in sample(library::library(), 12).chain(has_map) {
        let warnings: Vec<String> = check::warnings(&card.lesson()).iter().map(ToString::to_string).collect();
        assert_eq!(warnings, Vec::<String>::new(), "{}", card.id);
    }
}
