//! Follows a [mission](crate::teaching::lesson::mission) in the lab: ticks off its goals, says what earns no credit,
//! and undoes a miss.

use super::{MissionStage, MissionStatus};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::session::describe::join_sentences;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::Runner;
use crate::teaching::lesson::markup::Block;
use crate::teaching::lesson::mission::MissionProgress;
use crate::tui::lab::mode::{Mode, Task};
use crate::tui::lab::{Lab, Notice};
use crate::util::text_layout::width_with_keys;

/// The forms of a goal that has just replaced a missed one, from the longest.
const OTHER_ENDING: [&str; 3] =
    ["mission.other-ending", "mission.other-ending-short", "mission.other-ending-shortest"];
/// The forms of the notice after rewinding from an ending, from the longest.
const ENDING_KEPT: [&str; 2] = ["mission.ending-kept", "mission.ending-kept-short"];
/// The columns of a row that are blank at its two ends.
const MARGINS: u16 = 2;
/// The columns of the check mark before a notice.
const MARK: u16 = 2;

/// Checks the goals of the lesson's mission, if it has one, and updates what the lab shows of it. Returns whether the
/// learner has reached another goal.
pub fn update_status(lab: &mut Lab, runner: &mut Runner, columns: u16) -> bool {
    let Some(before) = runner.mission_progress().filter(|_| runner.is_mission()) else { return false };

    if before.is_before_start(lab.run.session()) {
        lab.run_command(ScriptCommand::Goto(before.start));
        lab.refuse(UiText::plain("mission.at-start"));
    }
    let (reached_before, in_order_before) = (before.reached_count(), before.goals_reached);
    let kept_before = before.goals_kept_after_undo();
    runner.check_lent_run(lab.run.session());

    let in_order = runner.mission_progress().map_or(0, |progress| progress.goals_reached);
    let status = status(runner, lab, columns);
    let has_advanced = runner.goals_reached() > reached_before;
    let was_open = lab.run.mode().mission().is_some_and(|earlier| earlier.stage == MissionStage::InProgress);

    // The lab's advice on how to end a stall may lead away from the goal.
    lab.notice.take_if(|notice| matches!(notice, Notice::Stall(_)));

    // The next move may have to be made at this very step, and no other notice may hide that.
    if has_advanced || (was_open && status.stage == MissionStage::GoalMissed) {
        lab.pause();
        lab.notice = None;
    }
    let needs_rewind = matches!(status.stage, MissionStage::GoalMissed | MissionStage::OneEndingReached)
        && runner.undo_keeps_reached_goals();
    if in_order > in_order_before && (status.stage == MissionStage::InProgress || needs_rewind) {
        let key = match (needs_rewind, status.diverted_at) {
            (true, _) => "mission.next-rewind",
            (false, Some(_)) => "mission.next-other-ending",
            (false, None) => "mission.next",
        };
        let values = [("number", in_order.into()), ("text", goal_text(runner).into())];
        lab.notice = Some(Notice::GoalReached(runner.language.catalog().fill(key, &values)));
    }

    // An autoplayed move may also have returned with a reopened run, a replay or another branch.
    let was_told = lab.run.mode().mission().is_some_and(|earlier| earlier.counts_played_move);
    let has_new_ending =
        runner.mission_progress().is_some_and(|progress| progress.goals_kept_after_undo() > kept_before);
    if status.stage != MissionStage::Solved
        && (!was_told || has_new_ending)
        && let Some(text) = runner.no_credit_notice(lab.run.session())
    {
        match &mut lab.notice {
            Some(Notice::GoalReached(news)) if !has_new_ending => {
                // A small screen cuts off the end, and the next goal is shown again anyway.
                let reached = UiText::plain("mission.reached").with("number", in_order);
                let [reached, credit] = [reached, text].map(|text| runner.language.catalog().format(&text));
                *news = join_sentences([reached, credit, status.goal_text.clone()].into_iter());
            }
            notice => *notice = Some(Notice::Hint(text)),
        }
    }

    lab.run.set_mode(Mode::Mission(Task::of(runner), status));
    has_advanced
}

fn status(runner: &Runner, lab: &Lab, columns: u16) -> MissionStatus {
    let current = runner.goal_index();
    let goals = runner.task().win_conditions.len();
    let why = runner.why_mission_is_lost(lab.run.facts());
    let (stage, key) = if current == goals {
        (
            MissionStage::Solved,
            if runner.has_autoplayed_ending() { "mission.solved-played" } else { "mission.solved" },
        )
    } else if why.is_some() && runner.mission_progress().is_some_and(MissionProgress::is_past_ending) {
        (MissionStage::OneEndingReached, "mission.ended")
    } else if why.is_some() {
        (MissionStage::GoalMissed, "mission.missed")
    } else {
        (MissionStage::InProgress, "mission.goal")
    };

    let cursor = lab.run.session().history().cursor();
    let is_diverted = runner.mission_progress().is_some_and(|progress| progress.goals_reached != current);
    let diverted_earlier = lab.run.mode().mission().and_then(|earlier| earlier.diverted_at);
    let diverted_at = is_diverted.then(|| diverted_earlier.unwrap_or(cursor));

    let catalog = runner.language.catalog();
    let goal_text = if stage == MissionStage::InProgress && diverted_at == Some(cursor) {
        let [.., shortest] = OTHER_ENDING;
        let fitting = fitting_form(&OTHER_ENDING, columns.saturating_sub(MARGINS), runner);
        fitting.unwrap_or_else(|| catalog.format(&about_goal(shortest, runner)))
    } else {
        catalog.format(&about_goal(key, runner).with("why", why.unwrap_or_default()))
    };
    let is_at_start = runner.mission_progress().is_some_and(|progress| progress.start == cursor);
    MissionStatus {
        goal_text,
        stage,
        is_at_start,
        counts_played_move: runner.would_win_without_credit(lab.run.session()),
        starts_afresh: runner.rewind_clears_autoplay(lab.run.session()),
        diverted_at,
        offered_move: lab.run.mode().mission().and_then(|earlier| earlier.offered_move.clone()),
    }
}

/// After a rewind, says that the reached ending is kept, unless the lab already says that it earns no credit. The
/// notice covers the goal, so it is left out where it cannot repeat that.
pub(crate) fn announce_kept_ending(runner: &Runner, lab: &mut Lab, columns: u16) {
    let has_ending = runner.mission_progress().is_some_and(|progress| progress.goals_kept_after_undo() > 0);
    if runner.undo_reopens_goals() && has_ending && !runner.has_autoplayed_ending() {
        let text = fitting_form(&ENDING_KEPT, columns.saturating_sub(MARGINS + MARK), runner);
        lab.notice = text.map(Notice::GoalReached).or(lab.notice.take());
    }
}

/// The first of these texts about the current goal that fits into one row. A second row would be taken from the
/// explanation.
fn fitting_form(keys: &[&'static str], room: u16, runner: &Runner) -> Option<String> {
    let mut texts = keys.iter().map(|key| runner.language.catalog().format(&about_goal(key, runner)));
    texts.find(|text| width_with_keys(text) <= room.into())
}

fn about_goal(key: &'static str, runner: &Runner) -> UiText {
    UiText::plain(key)
        .with("number", runner.goal_index() + 1)
        .with("count", runner.task().win_conditions.len())
        .with("text", goal_text(runner))
}

fn goal_text(runner: &Runner) -> String {
    runner
        .conditions_with_status()
        .get(runner.goal_index())
        .map_or_default(|(blocks, _)| with_backticks(blocks))
}

/// A text of the lesson in the notation of the lab's hints, which have their keys between backticks.
pub(super) fn with_backticks(blocks: &[Block]) -> String {
    let mut paragraphs = Vec::new();
    for block in blocks {
        let spans = block.spans.iter().map(|span| {
            // The lab is open already, so the key that opens it is left out.
            let key = span.text.trim_prefix("tab ");
            if span.style.is_key_name { format!("`{key}`") } else { span.text.clone() }
        });
        paragraphs.push(spans.collect::<String>());
    }
    paragraphs.join(" ")
}

/// Plays a phase. If there is none, the goal takes the place of the lab's advice on what to try.
pub(crate) fn play_phase(lab: &mut Lab, catalog: &MessageCatalog) {
    let before = lab.run.cache().moment;
    lab.play_phase();
    lab.notice.take_if(|notice| matches!(notice, Notice::Info(_) | Notice::Hint(_)));

    if lab.run.cache().moment == before
        && !lab.shows_refusal()
        && let Some(mission) =
            lab.run.mode().mission().filter(|mission| mission.stage == MissionStage::InProgress)
    {
        let text = catalog.fill("mission.idle", &[("text", mission.goal_text.clone().into())]);
        lab.notice = Some(Notice::GoalHint(text));
    }
}

/// Undoes the last key. From a missed goal, goes back until it is open again, unless that key accepted an offer.
pub(crate) fn undo(lab: &mut Lab, runner: &mut Runner) {
    let played_moves = runner.mission_progress().map_or(&[][..], |progress| &progress.autoplayed_moves);
    let was_played = lab.run.last_intervention().is_some_and(|moment| played_moves.contains(&moment));
    if was_played || runner.why_mission_is_lost(lab.run.facts()).is_none() {
        return lab.undo();
    }

    while runner.why_mission_is_lost(lab.run.facts()).is_some() && lab.run.has_key_to_undo() {
        lab.undo();
        // The key may have changed the branch, and with it the past of the goal.
        if runner.undo_reopens_goals() {
            runner.check_lent_run(lab.run.session());
        }
    }

    // The mistake was made before the lab was opened.
    if let Some(progress) =
        runner.mission_progress().filter(|progress| progress.met_losing_condition(lab.run.facts()).is_some())
    {
        lab.branch_off_at(progress.last_winnable_moment(lab.run.session()));
    }

    // The goal is open again, and a notice would describe only one of the keys.
    lab.notice.take_if(|notice| matches!(notice, Notice::Info(_)));
}
