//! Checks the model answer to a lesson's exam question: the run follows or violates every rule that the answer cites,
//! and its statements about the run are true.

use super::Checker;
use crate::model::{Diagnostic, UiText};
use crate::sim::history::HistoryReader;
use crate::teaching::lesson::exam::AnswerSentence;
use crate::teaching::lesson::playthrough::Playthrough;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The number of sentences in an answer, few enough to remember in an exam.
const SENTENCES: RangeInclusive<usize> = 3..=5;

pub(super) fn check_exam(checker: &mut Checker<'_>, playthrough: &Playthrough) {
    let Some(exam) = &checker.lesson.exam else { return };
    if !SENTENCES.contains(&exam.answer.len()) {
        let question_span = exam.question.all().next().map_or(0..0, |(_, prose)| prose.source.span());
        checker.report(&question_span, UiText::plain("exam.count").with("count", exam.answer.len()));
    }

    let played_rules = played_rules(playthrough);
    for sentence in &exam.answer {
        check_rule(checker, sentence, &played_rules);
        check_statement(checker, sentence, playthrough);
    }
}

/// Checks that the rule which a sentence cites occurs in the run.
fn check_rule(checker: &mut Checker<'_>, sentence: &AnswerSentence, played_rules: &BTreeSet<&'static str>) {
    let Some((rule, written)) = &sentence.rule else { return };
    if !played_rules.contains(rule.name) {
        let error = Diagnostic::unknown_word("exam.unplayed", rule.name, played_rules.iter().copied());
        checker.report_inside(written, 0, error);
    }
}

/// Checks that the expression of a sentence holds after its task, if the run got there.
fn check_statement(checker: &mut Checker<'_>, sentence: &AnswerSentence, playthrough: &Playthrough) {
    let Some(expr) = &sentence.proving_condition else { return };
    let last_task = checker.lesson.tasks.len() - 1;
    let Some(played) = playthrough.played_tasks.get(sentence.checked_after_task.unwrap_or(last_task)) else {
        return;
    };

    let facts = &played.end_state().facts;
    if checker.holds(expr, facts) == Some(false) {
        checker.report_expr(expr, facts, UiText::plain("exam.false"));
    }
}

/// The names of all rules that a node follows or violates in the run.
fn played_rules(playthrough: &Playthrough) -> BTreeSet<&'static str> {
    let history = playthrough.run.history();
    let mut reader = HistoryReader::new(history, 0);

    let steps = (1..=history.len()).filter_map(|id| reader.move_to(history, id));
    let reasons = steps.flat_map(|step| step.reasons).filter(|reason| !reason.is_redacted());
    reasons.map(|reason| reason.rule.name).collect()
}
