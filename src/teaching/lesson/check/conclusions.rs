//! Tests the conclusion of each exercise, goal and mission on other solutions than the author's.
//!
//! A learner reads the same conclusion however they have won. So this [varies](variation) the solution at random,
//! [plays](game) each variant, and evaluates the conclusion at the moment at which a variant wins. A variant that wins
//! in a new state is varied in turn. The seed is fixed and the budget counts moves, so every machine finds the same.
//!
//! The search samples, and proves nothing. Its findings are only warnings, because a learner whose run contradicts a
//! claim is shown the author's run instead.

use crate::expr::CompiledExpr;
use crate::model::{ABSENT_TEXT, Diagnostic, Facts};
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::format::{Lesson, Task, TaskKind};
use crate::teaching::lesson::markup::PlaceholderContent;
use crate::teaching::lesson::playthrough::Playthrough;
use crate::util::rng::Rng;
use game::{Move, ReplayableTask, Win};
use std::collections::BTreeSet;
use toml::Spanned;

mod game;
mod variation;

/// The number of variants of each solution that `synod check` tries.
pub const SOLUTION_VARIANTS: usize = 1_000;
/// The moves that a variant may take on average. A long solution therefore gets fewer variants.
const MOVES_PER_VARIANT: usize = 40;
/// A lesson with more exercises than this divides their budget among all.
const EXERCISES_WITH_FULL_BUDGET: usize = 4;
/// The moves by which shortening the runs of warnings may exceed the budget.
const SHORTENING_MOVES: usize = 5_000;
/// How often a variant starts from the author's solution rather than from one that was found, in percent.
const FROM_AUTHOR_PERCENT: usize = 50;
const SEED: u64 = 1;

/// What the search has found out about the conclusion of one task.
#[derive(Clone, Debug)]
pub struct TestedConclusion {
    /// The id of the task.
    pub task: String,
    /// The number of solutions found that end in different states, not counting the author's.
    pub other_solutions: usize,
    /// One warning for each claim or value that fails in a solution.
    pub warnings: Vec<LessonProblem>,
}

/// Tries up to this many variants of the solution of each task whose conclusion has a claim or a value.
pub fn test_conclusions(lesson: &Lesson, variants: usize) -> Vec<TestedConclusion> {
    let has_statements = |task: &Task| task.kind == TaskKind::Exercise && !statements(task).is_empty();
    let exercises = lesson.tasks.iter().filter(|task| has_statements(task)).count();
    if exercises == 0 {
        return Vec::new();
    }

    let Ok((playthrough, None)) = Playthrough::play(lesson) else { return Vec::new() };
    let share = variants.min(variants.saturating_mul(EXERCISES_WITH_FULL_BUDGET) / exercises);
    let tasks = lesson.tasks.iter().enumerate().filter(|(_, task)| has_statements(task));
    tasks.map(|(index, _)| search(&ReplayableTask::new(lesson, index, &playthrough), share)).collect()
}

fn search(game: &ReplayableTask<'_>, variants: usize) -> TestedConclusion {
    let budget = variants.saturating_mul(MOVES_PER_VARIANT);
    let mut rng = Rng::new(SEED);
    let mut unrefuted = statements(game.task);
    let mut warnings = Vec::new();
    let mut end_states = BTreeSet::new();
    let mut solutions: Vec<Vec<Move>> = Vec::new();

    for _ in 0..=variants {
        // The author's own solution goes first, because it may win before its last command.
        let script = match rng.pick(&solutions) {
            None => game.solution.clone(),
            Some(_) if rng.chance(FROM_AUTHOR_PERCENT) => variation::vary(&game.solution, game, &mut rng),
            Some(found) => variation::vary(found, game, &mut rng),
        };

        if let Some(win) = game.play_until_solved(&script) {
            for refuted in unrefuted.extract_if(.., |statement| statement.fails_in(&win.facts)) {
                let shortest = shortened(game, win.clone(), &refuted, budget);
                warnings.push(refuted.warning(game.lesson, &shortest));
            }
            if end_states.insert(win.fingerprint) {
                solutions.push(win.moves);
            }
        }
        if unrefuted.is_empty() || game.moves_played() > budget {
            break;
        }
    }

    warnings.sort_by_key(LessonProblem::position);
    let other_solutions = solutions.len().saturating_sub(1);
    TestedConclusion { task: game.task.id.get_ref().clone(), other_solutions, warnings }
}

/// Leaves out the moves that a run needs neither to win nor to refute the statement.
fn shortened(game: &ReplayableTask<'_>, mut win: Win, statement: &Statement<'_>, budget: usize) -> Win {
    let limit = budget.saturating_add(SHORTENING_MOVES);
    let mut index = 0;
    let mut failures_in_a_row = 0;

    while failures_in_a_row < win.moves.len() && game.moves_played() < limit {
        index %= win.moves.len();
        let mut script = win.moves.clone();
        script.remove(index);

        if let Some(shorter) =
            game.play_until_solved(&script).filter(|shorter| statement.fails_in(&shorter.facts))
        {
            win = shorter;
            failures_in_a_row = 0;
        } else {
            index += 1;
            failures_in_a_row += 1;
        }
    }
    win
}

/// Something that a conclusion says about the run.
struct Statement<'a> {
    /// The id of a claim, which must hold. Without one, this is an inserted value, which must exist.
    claim: Option<&'a str>,
    expression: &'a CompiledExpr,
    /// The string in the file that has the expression, and the byte of it at which the expression begins.
    written: &'a Spanned<String>,
    offset: usize,
}

/// The claims and values of a task's conclusion. All languages have the same.
fn statements(task: &Task) -> Vec<Statement<'_>> {
    let mut found = Vec::new();
    for (id, expr) in task.claims.iter().filter(|(id, _)| task.conclusion.cites_claim(id.get_ref())) {
        let claim = Some(id.get_ref().as_str());
        found.push(Statement { claim, expression: &expr.compiled, written: &expr.source, offset: 0 });
    }

    if let Some((_, prose)) = task.conclusion.all().next() {
        for placeholder in &prose.text.placeholders {
            let PlaceholderContent::Value(expression) = &placeholder.content else { continue };
            found.push(Statement {
                claim: None,
                expression,
                written: &prose.source,
                offset: placeholder.byte_range.start,
            });
        }
    }

    found.retain(Statement::is_about_learners_run);
    found
}

impl Statement<'_> {
    /// Only the lesson's own run has a twin and measurements.
    fn is_about_learners_run(&self) -> bool {
        let names = self.expression.names();
        !names.contains("twin") && !names.contains("measured")
    }

    fn fails_in(&self, facts: &Facts) -> bool {
        match self.claim {
            Some(_) => !self.expression.holds(facts).unwrap_or(false),
            None => self.expression.value(facts).ok().is_none_or(|value| value == ABSENT_TEXT),
        }
    }

    /// The warning, with the commands of the run and the values that the expression has after them.
    fn warning(&self, lesson: &Lesson, win: &Win) -> LessonProblem {
        let message = match self.claim {
            Some(id) => Diagnostic::about_word("check.conclusion-false", id),
            None => Diagnostic::about_word("check.conclusion-value", self.expression.text().trim()),
        };

        let mut evidence = win.commands();
        let values = self.expression.reasons(&win.facts);
        evidence.extend(values.iter().map(|(part, value)| format!("# {part} = {value}")));
        LessonProblem { evidence, ..lesson.file.problem_in_string(self.written, self.offset, message) }
    }
}
