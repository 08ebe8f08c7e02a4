//! The conclusions of exercises, goals and missions are true however the learner has won.

use super::edits::line_of;
use crate::common::tier::{by_tier, in_parallel};
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::check::{self, SOLUTION_VARIANTS, test_conclusions};
use synod::teaching::lesson::file::LessonProblem;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{Lesson, Runner, library};

const HEAD: &str = "schema = 2\nid = 'one'\nchapter = 'raft'\norder = 1\nlevel = 'easy'\nminutes = 1\nlanguages = ['en']\n\
                    title.en = 'One'\nobjective.en = 'One.'\n[cluster]\nprotocol = 'raft'\nshow = ['role']\n";
/// Enough variants for the small lessons of these tests.
const FEW: usize = 100;

/// A lesson whose goal is to elect any leader, with these further keys.
fn election(keys: &str) -> String {
    format!(
        "{HEAD}[goal]\nreach = 'leaders|length == 1'\ntext.en = 'Elect a leader.'\naim.en = ['A node leads.']\npar = 3\n\
         solution = ['timeout n1', 'deliver n1>n2', 'deliver n2>n1']\n{keys}\n"
    )
}

/// The warnings about a lesson, which must have no errors.
fn warnings(source: &str, variants: usize) -> Vec<LessonProblem> {
    let (lesson, report) = check::check_file(source.as_bytes(), 0);
    assert_eq!(report.problems.iter().map(ToString::to_string).collect::<Vec<_>>(), [""; 0]);
    test_conclusions(&lesson.unwrap(), variants).into_iter().flat_map(|tested| tested.warnings).collect()
}

/// Types the commands of a warning as a learner, who must win with them while the conclusion is false.
fn assert_wins_falsely(source: &str, warning: &LessonProblem) {
    let mut runner = Runner::new(Arc::new(Lesson::parse(source.as_bytes()).unwrap()), Language::En).unwrap();
    if let Some(goal) = runner.lesson().task_index("goal") {
        runner.go_to(goal);
    }
    for command in &warning.evidence {
        assert!(runner.run_command(command, &mut |_| {}).is_ok(), "{command} in {:?}", warning.evidence);
    }
    assert!(runner.advance().is_ok() && runner.shows_authors_solution(), "{:?}", warning.evidence);
}

#[test]
fn a_claim_that_fits_only_the_authors_solution_gets_a_warning_with_a_short_run() {
    let source = election("so.en = '[[first|n1 leads.]]'\nclaims.first = \"n1.role == 'leader'\"");
    let [warning] = &warnings(&source, FEW)[..] else { panic!("expected one warning") };

    assert_eq!(warning.line, line_of(&source, "claims.first"));
    assert_eq!(warning.evidence.iter().filter(|line| !line.starts_with('#')).count(), 3, "{warning:?}");
    assert_wins_falsely(&source, warning);
}

#[test]
fn a_value_that_another_solution_lacks_gets_a_warning() {
    let source = election("so.en = 'The vote went to {{ n2.voted_for }}.'");
    let [warning] = &warnings(&source, FEW)[..] else { panic!("expected one warning") };
    assert_eq!(warning.diagnostic.message.key, "check.conclusion-value");
    assert_eq!(warning.line, line_of(&source, "so.en"));
}

#[test]
fn the_search_keeps_to_the_rules_of_the_goal() {
    for (rule, expected) in [("", 1), ("allow = ['fire', 'deliver']", 0), ("avoid = 'down|length > 0'", 0)] {
        let source =
            election(&format!("so.en = '[[up|All are up.]]'\nclaims.up = 'down|length == 0'\n{rule}"));
        assert_eq!(warnings(&source, FEW).len(), expected, "{rule}");
    }
}

#[test]
fn an_earlier_goal_of_a_mission_need_not_hold_at_its_end() {
    let source = format!(
        "{HEAD}[[task]]\nid = 'both'\nkind = 'mission'\ntitle.en = 'Both'\ntext.en = 'Go.'\n\
         so.en = '[[elected|There has been a leader.]]'\nclaims.elected = 'led|length > 0'\n\
         [[task.goal]]\nreach = 'leaders|length > 0'\ntext.en = 'Elect a leader.'\n\
         [[task.goal]]\nreach = 'down|length > 0'\ntext.en = 'Kill a node.'\n\
         [[task.beat]]\ndo = ['timeout n1', 'settle', 'kill n1']\nsay.en = 'Done.'\n"
    );
    let [warning] = &warnings(&source, SOLUTION_VARIANTS)[..] else { panic!("expected one warning") };

    assert!(warning.evidence.iter().any(|command| command.starts_with("back")), "{warning:?}");
    assert_wins_falsely(&source, warning);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_goal_that_adds_two_logs_together_is_won_without_a_majority() {
    let sound = include_str!("../../../lessons/challenges/golf-figure-8.toml");
    let reach = sound.lines().find(|line| line.starts_with("reach = ")).unwrap();
    // One of the lesson's wrong solutions would give the run away.
    let wrong_solutions = &sound[sound.find("wrong = [").unwrap()..sound.find("[[goal.beat]]").unwrap()];
    let source = sound.replace(wrong_solutions, "").replace(
        reach,
        "reach = \"(n1.log + n3.log)|map(attribute='command')|list == ['balance+=50', 'balance+=50'] \
         and n2.role == 'leader' and n2.log|map(attribute='command')|list == ['balance+=20'] \
         and n2.current_term > n1.current_term\"",
    );

    let warnings = warnings(&source, SOLUTION_VARIANTS);
    let warning = warnings.iter().find(|warning| warning.line == line_of(&source, "majority = "));
    assert_wins_falsely(&source, warning.expect("the search finds the false win"));
}

#[test]
fn no_built_in_lesson_is_won_while_its_conclusion_is_false() {
    let variants = by_tier(5, SOLUTION_VARIANTS);
    let reports = in_parallel(library::library(), |card| {
        let mut report = String::new();
        for tested in test_conclusions(&card.lesson(), variants) {
            for warning in &tested.warnings {
                report += &format!("{} {warning}\n  {}\n", card.id, warning.evidence.join("; "));
            }
            if variants >= SOLUTION_VARIANTS && tested.other_solutions == 0 {
                report += &format!("{} {}: no other solution was tested\n", card.id, tested.task);
            }
        }
        report
    });
    assert!(reports.iter().all(String::is_empty), "{}", reports.concat());
}

/// A text with each `[[id|words]]` replaced by what `replace` makes of its id and words.
fn replace_marks(text: &str, replace: impl Fn(&str, &str) -> String) -> String {
    let mut parts = text.split("[[");
    let mut result = parts.next().unwrap().to_string();
    for part in parts {
        let (mark, rest) = part.rsplit_once("]]").unwrap();
        let (id, words) = mark.split_once('|').unwrap_or((mark, ""));
        result += &replace(id, words);
        result += rest;
    }
    result
}

/// The sentences of a text, except for questions.
fn statements(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive(['.', '!', '?']).filter(|sentence| !sentence.ends_with('?')).map(str::trim)
}

/// The parts of a conclusion that have no mark, or that name something in the run without a claim.
fn unchecked_parts(text: &str) -> Vec<String> {
    const CITATION: &str = "§";
    const PARTICULARS: [&str; 9] = ["n1", "n2", "n3", "n4", "n5", "$", "Momo", "Kiki", "Toto"];
    let punctuation = |words: &str| words.matches(['.', '!', '?']).collect::<String>();

    let unmarked =
        replace_marks(
            text,
            |id, words| if id.starts_with("src:") { CITATION.into() } else { punctuation(words) },
        );
    let lacks_mark = |part: &&str| part.contains(char::is_alphabetic) && !part.contains(CITATION);
    let mut parts: Vec<String> = statements(&unmarked).filter(lacks_mark).map(String::from).collect();

    let unclaimed =
        replace_marks(text, |id, words| if id == "ok" { words.into() } else { punctuation(words) });
    let particular = statements(&unclaimed).filter(|part| PARTICULARS.iter().any(|name| part.contains(name)));
    parts.extend(particular.map(String::from));
    parts
}

#[test]
fn an_unmarked_clause_and_an_exempted_node_count_as_unchecked() {
    assert_eq!(unchecked_parts("[[a|It survived]], but is not committed."), [", but is not committed."]);
    assert_eq!(unchecked_parts("[[a|It is lost.]] [[ok|n2 leads.]]"), ["n2 leads."]);
    assert_eq!(
        unchecked_parts("[[a|n1 leads.]] [[ok|Terms grow.]] Logs match [[src:raft]]. Is n2 up?"),
        [""; 0]
    );
}

/// The checker makes the other languages cite the same claims as the English text.
#[test]
fn every_statement_in_a_built_in_conclusion_is_a_claim_or_marked_as_general() {
    let mut unchecked = Vec::new();
    for card in library::library() {
        for task in card.lesson().tasks.iter().filter(|task| task.kind == TaskKind::Exercise) {
            let parts = unchecked_parts(task.conclusion.get(Language::En).unwrap().text.source());
            unchecked.extend(parts.iter().map(|part| format!("{} {}: {part}", card.id, task.id.get_ref())));
        }
    }
    assert!(
        unchecked.is_empty(),
        "use [[claim|…]], or [[ok|…]] for a general rule:\n{}",
        unchecked.join("\n")
    );
}
