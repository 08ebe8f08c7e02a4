//! Checks the goal of a lesson, which is its final exercise.
//!
//! The goal has a condition to `reach`, and perhaps one to `avoid`; an attempt that meets the latter is *spoiled*. Both
//! must be false at the start. The author's solution must reach the goal in exactly *par* events, which is the length
//! that learners are asked to match, and none of the solutions that the author lists as wrong may reach it.

use super::{Checker, CompletedSearch};
use crate::model::{Diagnostic, Event, UiText};
use crate::search::{self, Bounds, Granularity, Search};
use crate::sim::Simulation;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::explore::{MAX_STATES, SLICE};
use crate::teaching::lesson::format::{Goal, SpannedCommand, Task};
use crate::teaching::lesson::playthrough::Playthrough;

/// Tests the goal, if the playthrough reached it.
pub(super) fn check_goal(checker: &mut Checker<'_>, playthrough: &mut Playthrough) {
    let lesson = checker.lesson;
    let Some(goal) = lesson.goal() else { return };
    let Some((task, played)) = playthrough.last_task(lesson) else { return };

    let facts = played.start_state.facts.clone();
    if checker.holds(&goal.win_condition, &facts) == Some(true) {
        return checker.report_expr(&goal.win_condition, &facts, UiText::plain("check.goal-done"));
    }
    if let Some(avoid) = &task.losing_condition
        && checker.holds(avoid, &facts) == Some(true)
    {
        return checker.report_expr(avoid, &facts, UiText::plain("check.avoid-done"));
    }

    if let Some(events) = check_solution(checker, task, goal, playthrough) {
        check_par(checker, task, goal, playthrough, events);
    }
    for commands in &goal.wrong_solutions {
        check_wrong_solution(checker, commands, playthrough);
    }
}

/// Checks that commands which the author lists as a wrong solution can be played, and do not reach the goal.
fn check_wrong_solution(
    checker: &mut Checker<'_>,
    commands: &[SpannedCommand],
    playthrough: &mut Playthrough,
) {
    match playthrough.try_solution(checker.lesson, commands) {
        Ok((_, attempt)) => {
            if let (Some(events), Some(first)) = (attempt.solved_after_events, commands.first()) {
                let error = Diagnostic::from_key("check.wrong-reaches").with("count", events);
                checker.report_inside(&first.source, 0, error);
            }
        }
        Err(problem) => checker.push(|_| problem),
    }
}

/// Checks that the author's solution reaches the goal, and returns the number of events that it needs.
fn check_solution(
    checker: &mut Checker<'_>,
    task: &Task,
    goal: &Goal,
    playthrough: &mut Playthrough,
) -> Option<u64> {
    let (run, attempt) = match playthrough.try_solution(checker.lesson, task.commands()) {
        Ok(tried) => tried,
        Err(problem) => {
            // Do not report a failing command twice.
            if checker.problems.iter().all(|known| known.line != problem.line) {
                checker.push(|_| problem);
            }
            return None;
        }
    };

    if attempt.solved_after_events.is_none() {
        let (expr, key) = match &task.losing_condition {
            Some(avoid) if attempt.is_lost => (avoid, "check.solution-spoiled"),
            _ => (&goal.win_condition, "check.solution-fails"),
        };
        checker.report_expr(expr, &run.facts(), UiText::plain(key));
    }
    attempt.solved_after_events
}

/// Checks that the par is the number of `events` in the solution and, if the goal claims so, that none is shorter.
fn check_par(checker: &mut Checker<'_>, task: &Task, goal: &Goal, playthrough: &Playthrough, events: u64) {
    let Some(par) = &goal.par_events else {
        let error = Diagnostic::from_key("check.par-missing").with("count", events);
        return checker.report_inside(&goal.win_condition.source, 0, error);
    };
    if *par.get_ref() != events {
        let message = UiText::plain("check.par").with("word", *par.get_ref()).with("count", events);
        return checker.report(&par.span(), message);
    }

    if goal.must_prove_par
        && checker.runs_searches()
        && let Some(played) = playthrough.played_tasks.last()
    {
        let start = playthrough.run.history().cluster_at(played.start_state.moment);
        match prove_minimal(&*start, task, goal, events, checker.threads) {
            Ok(search) => checker.searches.push(search),
            Err(message) => checker.report(&par.span(), message),
        }
    }
}

/// Searches for the shortest solution, which must have `par` events. The search ignores the goal's `avoid` condition, so
/// its result is a lower bound.
fn prove_minimal(
    start: &dyn Simulation,
    task: &Task,
    goal: &Goal,
    par: u64,
    threads: usize,
) -> Result<CompletedSearch, UiText> {
    let inconclusive = UiText::plain("check.par-proven").with("count", par).with("states", MAX_STATES);
    let bounds = bounds_for_solution(start, task, par);
    let Ok(search) = search_to_end(start, goal.win_condition.compiled.text(), &bounds, threads) else {
        return Err(inconclusive);
    };
    let Some(shortest) = search.found_events() else { return Err(inconclusive) };

    let events = shortest.len() as u64;
    if events != par {
        return Err(UiText::plain("check.par-shorter").with("word", par).with("count", events));
    }
    Ok(CompletedSearch { id: None, states: search.progress().states, bounds: search.bounds_as_options() })
}

fn search_to_end(
    from: &dyn Simulation,
    query: &str,
    bounds: &Bounds,
    threads: usize,
) -> Result<Search, Diagnostic> {
    let mut search = Search::new(from, query, bounds, threads)?;
    while search.advance(SLICE)?.end.is_none() {}
    Ok(search)
}

/// Bounds for runs of up to `events` events at message granularity. They allow as many requests as the solution (at the
/// nodes that it or a default search uses), as many crashes (at least one), any timeouts, and two heartbeats.
fn bounds_for_solution(from: &dyn Simulation, task: &Task, events: u64) -> Bounds {
    let defaults = search::move_requests_to_proposers(search::default_bounds(from.profile()), from.config());

    let mut requested_nodes = defaults.request_targets;
    let mut requests: u64 = 0;
    let mut crashes: u64 = 0;
    for command in task.commands() {
        match command.command {
            ScriptCommand::Event(Event::Request(node, _)) => {
                requested_nodes.insert(node);
                requests += 1;
            }
            ScriptCommand::Event(Event::Crash(_)) => crashes += 1,
            _ => {}
        }
    }

    Bounds {
        granularity: Granularity::Message,
        request_targets: requested_nodes,
        requests: Some(requests.min(Bounds::MAX_COUNT)),
        crashes: Some(crashes.clamp(1, Bounds::MAX_COUNT)),
        heartbeats: Some(2),
        timeouts: None,
        // There is no limit on terms or rounds.
        max_epoch: None,
        depth: Some(events),
        states: Some(MAX_STATES),
        ..defaults
    }
}
