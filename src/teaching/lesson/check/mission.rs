//! Checks a [mission](crate::teaching::lesson::mission): its solution reaches the goals in order with commands that a
//! learner may use, waiting does not, and each goal fits into its row of the lab.

use super::Checker;
use crate::model::{Facts, UiText};
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::format::Mission;
use crate::teaching::lesson::format::{Prose, SpannedCommand, Translated};
use crate::teaching::lesson::markup::{key_of_action, plain_lines};
use crate::teaching::lesson::mission::MissionProgress;
use crate::teaching::lesson::playthrough::{Playthrough, verb_of};
use crate::util::text_layout::width;

/// The number of events for which the cluster is left to itself.
const IDLE_EVENTS: usize = 200;
/// The columns that an 80-column screen has for the text of a goal, after its number.
const GOAL_COLUMNS: usize = 68;
/// The columns that it has for the reason of a miss, before the way back.
const MISS_COLUMNS: usize = 50;

/// Checks the task with this index, if it is a mission.
pub(super) fn check_mission(checker: &mut Checker<'_>, index: usize, playthrough: &Playthrough) {
    let lesson = checker.lesson;
    let task = &lesson.tasks[index];
    let (Some(mission), Some(first_goal)) = (lesson.mission(index), task.win_conditions.first()) else {
        return;
    };
    let begin = &playthrough.played_tasks[index].start_state;
    let new_run = || playthrough.run.copy_until(begin.moment);

    check_widths(checker, mission, &begin.facts);
    let can_be_replayed =
        !begin.facts.injected_bugs.is_empty() && lesson.replayed_mission(index + 1).is_some();
    if mission.is_replayed_without_bugs && !can_be_replayed {
        checker.report(&task.id.span(), UiText::plain("mission.no-replay"));
    }

    let Some(mut progress) = MissionProgress::begin(lesson, index, &new_run()) else { return };
    progress.check_up_to(begin.facts.step, |_| Facts::clone(&begin.facts));
    if progress.goals_reached > 0 {
        return checker.report_expr(first_goal, &begin.facts, UiText::plain("mission.starts-reached"));
    }

    check_solution(checker, index, progress.clone(), new_run());
    if waiting_solves(progress.clone(), new_run(), take_step)
        || waiting_solves(progress, new_run(), play_phase)
    {
        checker.report(&task.id.span(), UiText::plain("mission.solves-itself"));
    }
}

fn check_widths(checker: &mut Checker<'_>, mission: &Mission, facts: &Facts) {
    for goal in &mission.goals {
        check_width(checker, &goal.text, GOAL_COLUMNS, facts);
        for miss in &goal.losing_conditions {
            check_width(checker, &miss.why, MISS_COLUMNS, facts);
        }
    }
}

fn check_width(checker: &mut Checker<'_>, text: &Translated<Prose>, most: usize, facts: &Facts) {
    for (_, prose) in text.all() {
        let blocks = prose.text.fill(facts, &key_of_action, &|_| None).unwrap_or_default();
        let columns = width(&plain_lines(&blocks).join(" "));
        if columns > most {
            let message = UiText::plain("mission.goal-wide").with("count", columns).with("most", most);
            checker.report(&prose.source.span(), message);
        }
    }
}

/// Plays the solution as a learner would, and reports its first mistake.
fn check_solution(checker: &mut Checker<'_>, index: usize, mut progress: MissionProgress, mut run: Session) {
    let lesson = checker.lesson;
    let task = &lesson.tasks[index];

    for SpannedCommand { command, source } in task.commands() {
        // The learner's run numbers its steps differently from the lesson's.
        if matches!(command, ScriptCommand::Goto(_)) || lesson.check_allowed(index, command).is_err() {
            return checker
                .report(&source.span(), UiText::plain("mission.verb").with("word", verb_of(command)));
        }

        let earlier = progress.clone();
        let facts_before = run.facts();
        if let Err(stop) = run.run(command.clone(), &mut |_| {}) {
            return checker.push(|lesson| lesson.file.stopped(source, stop));
        }
        if progress.is_before_start(&run) {
            return checker.report(&source.span(), UiText::plain("mission.back-too-far"));
        }
        progress.update_to(&run);

        let has_reached_goal =
            progress.goals_reached > earlier.goals_reached && !matches!(command, ScriptCommand::Back(_));
        if has_reached_goal && let Some(miss) = earlier.met_losing_condition(&facts_before) {
            return checker.report_expr(&miss.when, &facts_before, UiText::plain("mission.not-missed"));
        }
    }

    if let Some(unreached) = task.win_conditions.get(progress.goals_reached) {
        let message = UiText::plain("mission.unreached").with("number", progress.goals_reached + 1);
        checker.report_expr(unreached, &run.facts(), message);
    }
}

/// Whether repeating one way of letting the cluster run reaches all goals. `advance` returns false once that is in vain.
fn waiting_solves(
    mut progress: MissionProgress,
    mut run: Session,
    advance: fn(&mut Session) -> bool,
) -> bool {
    let mut can_continue = true;
    while can_continue && run.history().len() < progress.start + IDLE_EVENTS {
        let earlier = run.history().cursor();
        can_continue = advance(&mut run) && run.history().cursor() != earlier;
    }

    progress.update_to(&run);
    progress.is_solved()
}

fn take_step(run: &mut Session) -> bool {
    run.run(ScriptCommand::Step(1), &mut |_| {}).is_ok()
}

fn play_phase(run: &mut Session) -> bool {
    let plan = run.plan_phase(0);
    run.apply_plan(&plan).is_ok() && plan.phase_start.is_some()
}
