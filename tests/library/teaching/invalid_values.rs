//! What the checker says about an invalid expression, and about a value of the wrong type.

use crate::teaching::edits::{BASE, changed};
use synod::i18n::Language;
use synod::teaching::lesson::check::check_file;
use synod::teaching::lesson::file::LessonProblem;

const MISSION: &str = include_str!("../../fixtures/mission.toml");
/// The keys of a task or a goal whose values are expressions.
const EXPRESSION_KEYS: [&str; 7] = ["expect", "reach", "holds", "avoid", "claims.", "when", "missed"];

fn problems(lesson: &str) -> Vec<LessonProblem> {
    check_file(lesson.as_bytes(), 0).1.problems
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_typo_in_any_expression_is_the_only_error() {
    let mut typos = 0;
    for lesson in [BASE, MISSION] {
        assert!(problems(lesson).is_empty(), "{:?}", problems(lesson));

        let lines: Vec<&str> = lesson.lines().collect();
        for (index, line) in lines.iter().enumerate() {
            if !EXPRESSION_KEYS.iter().any(|key| line.starts_with(key)) {
                continue;
            }
            for typo in ["n1.comitIndex == 0", "n1.role == 'leeder'"] {
                let with_typo = line.replacen('"', &format!("\"{typo} and "), 1);
                let edited = [&lines[..index], &[&with_typo], &lines[index + 1..]].concat().join("\n");

                let found = problems(&edited);
                assert!(found.len() == 1 && found[0].line == index + 1, "{with_typo}: {found:?}");
                typos += 1;
            }
        }
    }
    assert!(typos > 20);
}

#[test]
fn a_typo_hides_no_error_of_another_task() {
    let lesson = changed("\"not n1.up\"", "\"not n1.upp\"").replacen("par = 3", "par = 4", 1);
    assert_eq!(problems(&lesson).len(), 2);
}

#[test]
fn a_value_of_the_wrong_type_is_explained_without_the_words_of_the_parser() {
    let mut errors = 0;
    for line in MISSION.lines() {
        let Some((key, _)) = line.split_once(" = ") else { continue };
        for value in ["\"1,000\"", "-1", "1.5", "true", "[1]", "{ a = 1 }", "99999999999999999999"] {
            let lesson = MISSION.replacen(line, &format!("{key} = {value}"), 1);
            let (_, found) = synod::teaching::lesson::Lesson::parse_leniently(lesson.as_bytes());
            for problem in found {
                let message = Language::Zh.catalog().diagnostic(&problem.diagnostic);
                assert!(!message.contains("expected"), "{key} = {value}: {message}");
                errors += 1;
            }
        }
    }
    assert!(errors > 100);

    for (valid, invalid, message) in [
        ("schema = 2", "schema = \"2\"", "Expected a whole number"),
        ("order = 2", "order = -2", "Expected a whole number"),
        ("order = 2", "order = 99_999_999_999", "This number is too large"),
        ("level = \"easy\"", "level = 1", "Expected a string"),
    ] {
        let found = problems(&changed(valid, invalid));
        assert!(found[0].to_string().contains(message), "{invalid}: {found:?}");
    }
}
