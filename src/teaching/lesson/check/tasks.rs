//! Checks the played tasks: exactly one option is true, an exercise needs an action from the learner, every change to
//! the diagram is explained, and each executable tutorial excerpt is executed.
//!
//! A *task* is something to read, to predict or to do. It consists of *beats*, each a few commands with a sentence that
//! explains them. Playing the lesson gives a *played state*, which is the state of the cluster, after each beat.

use super::Checker;
use super::mission::check_mission;
use crate::diagram::Diagram;
use crate::model::{AnyEnvelope, Datum, Diagnostic, ErrorKind, Event, Facts, MessageId, UiText};
use crate::sim::Simulation;
use crate::sim::history::HistoryReader;
use crate::teaching::lesson::article::Excerpt;
use crate::teaching::lesson::format::{AnswerOption, Task, TaskKind};
use crate::teaching::lesson::playthrough::{PlayedTask, Playthrough};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The maximum number of deliveries used to test whether the step key alone solves an exercise.
const MAX_DELIVERED: usize = 500;

/// The order in which the step key delivers messages.
#[derive(Clone, Copy, PartialEq)]
enum DeliveryOrder {
    OldestFirst,
    /// Replies to the previous delivery go first, as they do on screen.
    RepliesFirst,
}

pub(super) fn check_tasks(checker: &mut Checker<'_>, playthrough: &Playthrough) {
    for (index, (task, played)) in checker.lesson.tasks.iter().zip(&playthrough.played_tasks).enumerate() {
        if task.kind != TaskKind::Read && task.conclusion.is_empty() {
            checker.report(&task.id.span(), UiText::plain("check.no-so").of_kind(ErrorKind::MissingPart));
        }

        // If the run ended early, the task has no result.
        if played.has_all_beats_of(task) {
            match task.kind {
                TaskKind::Predict => check_prediction(checker, task, played),
                TaskKind::Exercise if checker.lesson.is_mission(index) => {
                    check_mission(checker, index, playthrough)
                }
                TaskKind::Exercise => check_exercise(checker, index, played, playthrough),
                TaskKind::Read => {}
            }
        }
        if task.goal.is_none() {
            check_unexplained_change(checker, index, task, played);
        }
    }

    if playthrough.played_tasks.len() == checker.lesson.tasks.len() {
        check_excerpts(checker, playthrough);
    }
}

/// Exactly one option is true, and the others explain why they are not.
fn check_prediction(checker: &mut Checker<'_>, task: &Task, played: &PlayedTask) {
    let facts = &played.end_state().facts;
    let mut right = Vec::new();
    let mut wrong = Vec::new();
    for option in &task.options {
        match checker.holds(&option.correct_when, facts) {
            Some(true) => right.push(option),
            Some(false) => wrong.push(option),
            None => {}
        }
    }
    // An option that cannot be evaluated has been reported.
    if right.len() + wrong.len() < task.options.len() {
        return;
    }

    match right[..] {
        [] => checker.report(
            &task.id.span(),
            UiText::plain("check.none-true").of_kind(ErrorKind::MissingPart).with("right", ids(&wrong)),
        ),
        [correct] => {
            if !correct.why_wrong.is_empty() {
                let error = Diagnostic::about_word("check.why-true", correct.id.get_ref());
                checker.report_inside(&correct.id, 0, error);
            }
            for option in wrong.iter().filter(|option| option.why_wrong.is_empty()) {
                checker.report_inside(
                    &option.id,
                    0,
                    Diagnostic::about_word("check.no-why", option.id.get_ref())
                        .of_kind(ErrorKind::MissingPart),
                );
            }
        }
        [.., last] => {
            let message =
                UiText::plain("check.many-true").of_kind(ErrorKind::MissingPart).with("right", ids(&right));
            checker.report_expr(&last.correct_when, facts, message);
        }
    }
}

fn ids(options: &[&AnswerOption]) -> Datum {
    Datum::texts(options.iter().map(|option| option.id.get_ref()))
}

/// Checks an exercise: its condition is false at the start, its solution reaches it, and merely delivering messages
/// does not.
fn check_exercise(checker: &mut Checker<'_>, index: usize, played: &PlayedTask, playthrough: &Playthrough) {
    let lesson = checker.lesson;
    let task = &lesson.tasks[index];
    let Some(first_condition) = task.win_conditions.first() else { return };
    let descriptions = &task.condition_texts;
    if descriptions.is_empty() {
        checker.report(&task.id.span(), UiText::plain("check.no-aim").of_kind(ErrorKind::MissingPart));
    }

    let starts_solved = task.is_solved_in(&played.start_state.facts);
    // A goal has checks of its own for these mistakes.
    if task.goal.is_none() {
        if starts_solved {
            return checker.report_expr(
                first_condition,
                &played.start_state.facts,
                UiText::plain("check.act-done"),
            );
        }
        for condition in task.win_conditions.iter() {
            if checker.holds(condition, &played.end_state().facts) == Some(false) {
                return checker.report_expr(
                    condition,
                    &played.end_state().facts,
                    UiText::plain("check.expect-false"),
                );
            }
        }
        check_avoid(checker, index, played, playthrough);
        check_allow(checker, index);
    }

    let start = playthrough.run.history().cluster_at(played.start_state.moment);
    let orders = [DeliveryOrder::OldestFirst, DeliveryOrder::RepliesFirst];
    if !starts_solved && orders.into_iter().any(|order| step_key_solves(task, start.fork(), order)) {
        checker.report(&task.id.span(), UiText::plain("check.act-by-space"));
    }
}

/// Checks that the solution of an exercise keeps to its `allow` list, if it has one.
fn check_allow(checker: &mut Checker<'_>, index: usize) {
    let lesson = checker.lesson;
    if lesson.tasks[index].allowed_verbs.is_empty() {
        return;
    }
    for command in lesson.tasks[index].commands() {
        if let Err(refusal) = lesson.check_allowed(index, &command.command) {
            checker.report(&command.source.span(), refusal);
        }
    }
}

/// Checks that an exercise's `avoid` condition holds neither at its start nor before its solution has solved it.
fn check_avoid(checker: &mut Checker<'_>, index: usize, played: &PlayedTask, playthrough: &Playthrough) {
    let lesson = checker.lesson;
    let Some(avoid) = &lesson.tasks[index].losing_condition else { return };
    if checker.holds(avoid, &played.start_state.facts) == Some(true) {
        return checker.report_expr(avoid, &played.start_state.facts, UiText::plain("check.avoid-done"));
    }

    let history = playthrough.run.history();
    let (fork, path) = history.path_between(played.start_state.moment, played.end_state().moment);
    let mut reader = HistoryReader::new(history, fork);
    for moment in path {
        reader.move_to(history, moment);
        let facts = reader.cluster().facts();
        if avoid.is_true(&facts) {
            return checker.report_expr(avoid, &facts, UiText::plain("check.solution-spoiled"));
        }
        if lesson.tasks[index].is_solved_in(&facts) {
            return;
        }
    }
}

/// Whether the step key alone solves the task, by delivering one message after another.
fn step_key_solves(task: &Task, mut run: Box<dyn Simulation>, order: DeliveryOrder) -> bool {
    let mut replies: Vec<Arc<dyn AnyEnvelope>> = Vec::new();
    for _ in 0..MAX_DELIVERED {
        let facts = run.facts();
        if task.is_spoiled_in(&facts) {
            return false;
        }
        if task.is_solved_in(&facts) {
            return true;
        }

        let Some(message) = next_deliverable(&replies, &facts) else { return false };
        let Ok(step) = run.apply(&Event::Deliver(message), run.time()) else { return false };
        if order == DeliveryOrder::RepliesFirst {
            replies = step.sent;
        }
    }
    false
}

/// The first of the replies that can arrive, or else the oldest message in flight that can.
fn next_deliverable(replies: &[Arc<dyn AnyEnvelope>], facts: &Facts) -> Option<MessageId> {
    for reply in replies {
        if facts.can_deliver(reply.from(), reply.to()) {
            return Some(reply.id());
        }
    }
    for flight in &facts.messages {
        let message = &*flight.message;
        if !flight.held && facts.can_deliver(message.from(), message.to()) {
            return Some(message.id());
        }
    }
    None
}

/// A beat without a sentence must not change the diagram.
fn check_unexplained_change(checker: &mut Checker<'_>, task_index: usize, task: &Task, played: &PlayedTask) {
    let show = checker.lesson.visibility(task_index);
    for (index, (beat, played_state)) in task.beats.iter().zip(&played.after_beats).enumerate() {
        let Some(first_command) = beat.commands.first() else { continue };
        if !beat.explanation.is_empty() {
            continue;
        }

        let before = Diagram::of(&played.state_before_beat(index).facts, show);
        if !Diagram::of(&played_state.facts, show).same_state_as(&before) {
            checker.report(
                &first_command.source.span(),
                UiText::plain("check.silent").of_kind(ErrorKind::MissingPart),
            );
        }
    }
}

/// Checks that the run executes a line of each executable excerpt. Otherwise nothing in it would ever be highlighted.
fn check_excerpts(checker: &mut Checker<'_>, playthrough: &Playthrough) {
    let lesson = checker.lesson;
    let quotes = lesson.tasks.iter().filter_map(|task| task.excerpt.as_ref()).chain(&lesson.excerpt);
    let mut seen = BTreeSet::new();
    for quote in quotes {
        let is_first_use = seen.insert(quote.excerpt.name);
        if is_first_use && quote.excerpt.is_executed_by_bug() && !is_executed(quote.excerpt, playthrough) {
            let error = Diagnostic::about_word("check.article-unmarked", quote.excerpt.name);
            checker.report_inside(&quote.spanned_name, 0, error);
        }
    }
}

fn is_executed(excerpt: &Excerpt, playthrough: &Playthrough) -> bool {
    let history = playthrough.run.history();
    let mut reader = HistoryReader::new(history, 0);
    for moment in 1..=history.len() {
        let Some(step) = reader.move_to(history, moment) else { continue };
        let enabled_bugs = reader.cluster().facts().injected_bugs;
        if !excerpt.executed_lines(&step.reasons, &enabled_bugs).is_empty() {
            return true;
        }
    }
    false
}
