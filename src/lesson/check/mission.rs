//! Checks a [mission](crate::lesson::mission): its solution reaches the goals in order with commands that a learner may
//! use, waiting does not, and each goal fits into its row of the lab.

use super::Checker;
use crate::i18n::text_layout::width;
use crate::lesson::file::Mission;
use crate::lesson::format::{SpannedCommand, Task};
use crate::lesson::markup::{key, plain};
use crate::lesson::mission::MissionProgress;
use crate::lesson::playthrough::{Playthrough, verb_of};
use crate::model::{Facts, UiText};
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use std::sync::Arc;

/// The number of events for which the cluster is left to itself.
const IDLE_EVENTS: usize = 200;
/// The columns that an 80-column screen has for the text of a goal, after its number.
const GOAL_COLUMNS: usize = 68;

/// Checks the task with this index, if it is a mission.
pub(super) fn check_mission(checker: &mut Checker<'_>, index: usize, playthrough: &Playthrough) {
    let lesson = checker.lesson;
    let task = &lesson.tasks[index];
    let (Some(mission), Some(first_goal)) = (lesson.mission(index), task.expect.first()) else { return };
    let begin = &playthrough.played_tasks()[index].begin;
    let new_run = || playthrough.run.past(begin.moment);

    check_widths(checker, mission, &begin.facts);
    let can_be_replayed = !begin.facts.broken.is_empty() && lesson.replayed_mission(index + 1).is_some();
    if mission.is_replayed && !can_be_replayed {
        checker.report(&task.id.span(), UiText::plain("mission.no-replay"));
    }
    if first_goal.is_true(&begin.facts) {
        return checker.report_expr(first_goal, &begin.facts, UiText::plain("mission.starts-reached"));
    }

    check_solution(checker, index, mission, new_run());
    if waiting_solves(task, new_run(), take_step) || waiting_solves(task, new_run(), play_phase) {
        checker.report(&task.id.span(), UiText::plain("mission.solves-itself"));
    }
}

fn check_widths(checker: &mut Checker<'_>, mission: &Mission, facts: &Arc<Facts>) {
    for (_, prose) in mission.goals.iter().flat_map(|goal| goal.text.all()) {
        let blocks = prose.text.fill(facts, &key, &|_| None).unwrap_or_default();
        let columns = width(&plain(&blocks).join(" "));
        if columns > GOAL_COLUMNS {
            let message =
                UiText::plain("mission.goal-wide").with("count", columns).with("most", GOAL_COLUMNS);
            checker.report(&prose.written.span(), message);
        }
    }
}

/// Plays the solution as a learner would, and reports its first mistake.
fn check_solution(checker: &mut Checker<'_>, index: usize, mission: &Mission, mut run: Session) {
    let lesson = checker.lesson;
    let task = &lesson.tasks[index];
    let mut progress = MissionProgress::begin(&run);

    for SpannedCommand { line, written } in task.lines() {
        // The learner's run numbers its steps differently from the lesson's.
        if matches!(line, ScriptCommand::Goto(_)) || lesson.allows(index, line).is_err() {
            return checker
                .report(&written.span(), UiText::plain("mission.verb").with("word", verb_of(line)));
        }

        let goal = progress.reached;
        let facts_before = Arc::new(run.facts());
        if let Err(stop) = run.run(line.clone(), &mut |_| {}) {
            return checker.push(|lesson| lesson.file.stopped(written, stop));
        }
        if progress.is_before_start(&run) {
            return checker.report(&written.span(), UiText::plain("mission.back-too-far"));
        }
        progress.follow(&run, task);

        let has_reached_goal = progress.reached > goal && !matches!(line, ScriptCommand::Back(_));
        if has_reached_goal
            && let Some(missed) = &mission.goals[goal].missed
            && missed.is_true(&facts_before)
        {
            return checker.report_expr(missed, &facts_before, UiText::plain("mission.not-missed"));
        }
    }

    if let Some(unreached) = task.expect.get(progress.reached) {
        let message = UiText::plain("mission.unreached").with("number", progress.reached + 1);
        checker.report_expr(unreached, &Arc::new(run.facts()), message);
    }
}

/// Whether repeating one way of letting the cluster run reaches all goals. `advance` returns false once that is in vain.
fn waiting_solves(task: &Task, mut run: Session, advance: fn(&mut Session) -> bool) -> bool {
    let mut progress = MissionProgress::begin(&run);
    let mut can_continue = true;
    while can_continue && run.history().len() < progress.start + IDLE_EVENTS {
        let earlier = run.history().cursor();
        can_continue = advance(&mut run) && run.history().cursor() != earlier;
    }

    progress.follow(&run, task);
    progress.is_solved(task)
}

fn take_step(run: &mut Session) -> bool {
    run.run(ScriptCommand::Step(1), &mut |_| {}).is_ok()
}

fn play_phase(run: &mut Session) -> bool {
    let plan = run.plan_phase(0);
    run.play(&plan).is_ok() && plan.phase.is_some()
}
