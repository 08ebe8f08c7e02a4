//! The lesson checker: plays a lesson and verifies everything that it claims about the cluster.
//!
//! A [playthrough](super::playthrough) plays the lesson, and each submodule then checks one aspect of it: the texts in
//! the states where they are read (`prose`), the questions and exercises (`tasks`), the `goal`, the `searches` for
//! *always* and *never*, the answer to the `exam` question, and the `page_sizes`. All errors are reported at once,
//! except those caused by other errors.
//!
//! [`cross_references`] compares lessons with each other. [`warnings`] finds texts about something that their page
//! does not show, and [`test_conclusions`] looks for solutions after which an exercise's conclusion is false.
//!
//! The checker cannot tell whether a sentence means the same as its claim. That is up to the author.

use super::format::{Lesson, ProofSearch, SpannedExpr};
use super::{file::LessonProblem, playthrough::Playthrough};
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, ErrorKind, Facts, UiText};
use crate::session::{CommandError, FailedExpectation};
use crate::util::text;
use literals::Literals;
use std::ops::Range;
use std::sync::Arc;
use toml::Spanned;

mod citations;
mod conclusions;
pub mod cross_references;
mod exam;
mod goal;
mod isolate;
mod literals;
mod mission;
mod page_sizes;
mod prose;
mod questions;
mod searches;
mod tasks;
mod unproved;
mod unshown;

pub use conclusions::{SOLUTION_VARIANTS, TestedConclusion, test_conclusions};
pub use unshown::warnings;

/// The claim that marks a sentence that needs no proof: `[[ok|…]]`.
const OK: &str = "ok";
/// The number of misconceptions in the curriculum: M01, M02 and so on.
pub const MISCONCEPTION_COUNT: u64 = 28;
/// The most errors that are reported for one lesson.
const MAX_PROBLEMS: usize = 100;

/// A completed search that proved an `[[explore]]` claim or the par of a goal.
#[derive(Clone, Debug)]
pub struct CompletedSearch {
    /// The id of the `[[explore]]`, or `None` for the search for a shorter solution to the goal.
    pub id: Option<String>,
    /// The number of states explored.
    pub states: u64,
    /// The bounds, written as options of `synod search`.
    pub bounds: String,
}

/// The result of checking a lesson.
#[derive(Clone, Debug, Default)]
pub struct CheckReport {
    /// All errors, in file order.
    pub problems: Vec<LessonProblem>,
    /// The searches that proved a claim.
    pub searches: Vec<CompletedSearch>,
}

/// Parses a file and checks the lesson, if it is playable. Unknown fields do not prevent the check.
pub fn check_file(bytes: &[u8], threads: usize) -> (Option<Arc<Lesson>>, CheckReport) {
    let (lesson, problems) = Lesson::parse_leniently(bytes);
    let lesson = lesson.map(Arc::new);
    let mut report = lesson.as_ref().map_or_else(CheckReport::default, |lesson| check(lesson, threads));
    report.problems.extend(problems);
    report.problems.sort_by_key(LessonProblem::position);
    (lesson, report)
}

/// Checks a lesson. With 0 threads no search runs, so *always* and *never* claims and the minimality of the par are not
/// checked.
pub fn check(lesson: &Arc<Lesson>, threads: usize) -> CheckReport {
    let literals = Literals::of(lesson);
    let mut checker = Checker { lesson, threads, literals, problems: Vec::new(), searches: Vec::new() };
    let unknown_strings = unknown_strings(&checker);
    check_misconceptions(&mut checker);
    check_expressions(&mut checker);

    match Playthrough::play(lesson) {
        Ok((mut playthrough, stopped)) => {
            checker.problems.extend(stopped);
            prose::check_texts(&mut checker, &playthrough);
            tasks::check_tasks(&mut checker, &playthrough);
            goal::check_goal(&mut checker, &mut playthrough);
            searches::check_searches(&mut checker, &playthrough);
            exam::check_exam(&mut checker, &playthrough);
            if playthrough.is_complete(lesson) {
                page_sizes::check_page_sizes(&mut checker, playthrough);
            }
        }
        Err(problem) => checker.problems.push(problem),
    }

    let Checker { mut problems, searches, .. } = checker;
    leave_out_invalid_tasks(&mut problems, lesson, &unknown_strings);
    problems.extend(unknown_strings);

    // If parts of the file failed to parse, do not also report them as missing or unknown.
    let has_parsed_fully = lesson.is_valid;
    if !has_parsed_fully {
        problems.retain(|problem| !is_secondary(problem));
    }
    problems.sort_by_key(LessonProblem::position);
    CheckReport { problems, searches }
}

/// Removes the errors in each task that has an invalid expression, because that task was not played as it is meant.
fn leave_out_invalid_tasks(
    problems: &mut Vec<LessonProblem>,
    lesson: &Lesson,
    unknown_strings: &[LessonProblem],
) {
    let mut invalid_lines = lesson.invalid_expressions.clone();
    invalid_lines.extend(unknown_strings.iter().map(|problem| problem.line));

    for task in &lesson.task_lines {
        if invalid_lines.iter().any(|line| task.contains(line)) {
            problems.retain(|problem| !task.contains(&problem.line));
        }
    }
}

/// Whether an error may be caused by an expression or text that failed to parse.
fn is_secondary(problem: &LessonProblem) -> bool {
    matches!(problem.diagnostic.kind(), Some(ErrorKind::MissingPart | ErrorKind::MissingTranslation))
}

/// Collects the errors and the completed searches while a lesson is checked.
struct Checker<'a> {
    lesson: &'a Arc<Lesson>,
    /// The number of threads for a search. With 0, searches are skipped.
    threads: usize,
    literals: Literals,
    problems: Vec<LessonProblem>,
    searches: Vec<CompletedSearch>,
}

impl Checker<'_> {
    fn runs_searches(&self) -> bool {
        self.threads > 0
    }

    /// Adds an error, up to a limit.
    fn push(&mut self, problem: impl FnOnce(&Lesson) -> LessonProblem) {
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(problem(self.lesson));
        }
    }

    fn report(&mut self, span: &Range<usize>, message: UiText) {
        self.push(|lesson| lesson.file.error_at(span, message));
    }

    /// Reports an error inside a TOML string, at or after this byte of its value.
    fn report_inside(&mut self, string: &Spanned<String>, byte: usize, error: Diagnostic) {
        self.push(|lesson| lesson.file.problem_in_string(string, byte, error));
    }

    /// Reports an error about an expression, with the values of its subexpressions in this state.
    fn report_expr(&mut self, expr: &SpannedExpr, facts: &Facts, message: UiText) {
        let stop = CommandError::ExpectationFailed(FailedExpectation {
            message,
            subexpressions: expr.compiled.reasons(facts),
        });
        self.push(|lesson| lesson.file.stopped(&expr.source, stop));
    }

    /// Evaluates an expression in a state. If evaluation fails, reports the error and returns `None`.
    fn holds(&mut self, expr: &SpannedExpr, facts: &Facts) -> Option<bool> {
        match expr.compiled.holds(facts) {
            Ok(holds) => Some(holds),
            Err(error) => {
                self.report_inside(&expr.source, 0, error);
                None
            }
        }
    }
}

/// Whether an expression depends on the run. `ballot` is a function that only builds a constant.
fn depends_on_run(compiled: &CompiledExpr) -> bool {
    compiled.names().iter().any(|name| name != "ballot")
}

/// Checks that the lesson and its options name only misconceptions that the curriculum has.
fn check_misconceptions(checker: &mut Checker<'_>) {
    let lesson = checker.lesson;
    let options = lesson.tasks.iter().flat_map(|task| &task.options);
    let of_options = options.filter_map(|option| option.misconception.as_ref());
    for id in lesson.misconceptions.iter().chain(of_options) {
        if !is_misconception(id.get_ref()) {
            let error = Diagnostic::about_word("check.misconception", id.get_ref());
            checker.report_inside(id, 0, error.with("right", format!("M{MISCONCEPTION_COUNT:02}")));
        }
    }
}

/// The errors about expressions with a string that no fact can equal.
fn unknown_strings(checker: &Checker<'_>) -> Vec<LessonProblem> {
    let problems = expressions(checker.lesson).into_iter().filter_map(|expr| {
        let error = checker.literals.unknown_string(&expr.compiled)?;
        Some(checker.lesson.file.problem_in_string(&expr.source, 0, error))
    });
    problems.take(MAX_PROBLEMS).collect()
}

/// Finds the other mistakes in expressions that show without playing the lesson.
fn check_expressions(checker: &mut Checker<'_>) {
    let lesson = checker.lesson;
    for expr in expressions(lesson) {
        let compiled = &expr.compiled;
        let source = &expr.source;
        if !depends_on_run(compiled) {
            checker.report_inside(source, 0, Diagnostic::from_key("check.asks-nothing"));
        }
        if lesson.setup.config.hides_bugs && compiled.names().contains("broken") {
            checker.report_inside(source, 0, Diagnostic::from_key("check.secret-asked"));
        }
    }
}

/// Whether an id names a misconception of the curriculum, as `M07` does.
fn is_misconception(id: &str) -> bool {
    let Some(digits) = id.strip_prefix('M') else { return false };
    digits.len() == 2
        && text::parse_number(digits).is_some_and(|number| (1..=MISCONCEPTION_COUNT).contains(&number))
}

/// All expressions of the lesson outside of texts.
fn expressions(lesson: &Lesson) -> Vec<&SpannedExpr> {
    let mut found = Vec::new();
    for task in &lesson.tasks {
        let claims = task.beats.iter().flat_map(|beat| &beat.claims).chain(&task.claims);
        found.extend(claims.map(|(_, expr)| expr));
        // The conditions of a goal are parts of its `reach`.
        if task.goal.is_none() {
            found.extend(task.win_conditions.iter());
        }
        found.extend(task.options.iter().map(|option| &option.correct_when));
    }

    let missions = (0..lesson.tasks.len()).filter_map(|task| lesson.mission(task));
    found.extend(
        missions
            .flat_map(|mission| &mission.goals)
            .flat_map(|goal| &goal.losing_conditions)
            .map(|miss| &miss.when),
    );
    found.extend(lesson.measurements().map(|measure| &measure.value));
    if let Some(goal) = lesson.goal() {
        found.push(&goal.win_condition);
    }
    found.extend(lesson.tasks.iter().filter_map(|task| task.losing_condition.as_ref()));
    found.extend(lesson.proof_searches.iter().filter_map(ProofSearch::expression));
    if let Some(exam) = &lesson.exam {
        found.extend(exam.answer.iter().filter_map(|sentence| sentence.proving_condition.as_ref()));
    }
    found
}
