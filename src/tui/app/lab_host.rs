//! The app's side of the lab, which knows no other screen. This passes commands to it, and carries out each
//! [`LabOutcome`].

use super::screens::{Screen, Screens};
use super::{LoopRequest, State};
use crate::i18n::Language;
use crate::tui::action::{FormChoice, LabCommand, LinkChoice, UiCommand};
use crate::tui::home::navigation::leave_lab;
use crate::tui::lab::outcome::{ClosedByEsc, LabOutcome};
use crate::tui::lab::overlay::Overlay;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::update::Surroundings;
use crate::tui::lab::{Lab, Notice};
use crate::tui::lesson;

pub(crate) use open::{bug_menu_protocols, continue_run, open_with_journal};
pub use open::{open, open_session, open_with_bug_menu, open_with_prompt, resume};
pub use task::open_from_lesson;
pub(crate) use task::{poll_goal_hint, return_run_to_lesson, update_mission};

mod open;
mod task;

/// Performs a command in the open lab.
pub fn perform(state: &mut State, command: LabCommand) {
    let Some((lab, runner)) = state.screens.lab_and_runner() else { return };
    let earlier_view = if state.reduced_motion { None } else { lab.view_before_animated_command(&command) };
    let outcome =
        lab.perform(command, Surroundings { language: state.language, hit_map: &state.hit_map, runner });
    match outcome {
        LabOutcome::Done => {}
        LabOutcome::RanCommand => close_group_editor(&mut state.screens),
        LabOutcome::OpenOverlay(overlay) => state.screens.open(Screen::Overlay(overlay)),
        LabOutcome::CloseOverlay => {
            state.screens.close_overlay();
        }
        LabOutcome::ChooseInLinkMatrix(choice) => choose_in_matrix(&mut state.screens, choice),
        LabOutcome::ChooseInForm(choice) => choose_in_form(&mut state.screens, choice, state.language),
        LabOutcome::SendClipboardPayload(payload) => {
            state.loop_request = LoopRequest::SendClipboardPayload(payload)
        }
        LabOutcome::SaveViewSettings => remember_views(state),
        LabOutcome::UndoRewind => task::undo_rewind(state),

        // These end the action by themselves.
        LabOutcome::PerformInOverlay(overlay, command) => {
            state.screens.open(Screen::Overlay(overlay));
            return perform(state, command);
        }
        LabOutcome::Leave => return leave(state),
        LabOutcome::PerformOnLessonPage(command) => {
            leave(state);
            return lesson::update::perform(state, command);
        }
        LabOutcome::ShowGoalHint => return task::show_goal_hint(state),
        LabOutcome::RewindMission => return task::rewind_mission(state),
        LabOutcome::OpenBugMenuOf(protocol) => return open_with_bug_menu(state, protocol),
    }

    after_action(state);
    if let Some((lab, view)) = state.screens.lab_mut().zip(earlier_view) {
        lab.start_transition(view);
    }
}

/// Performs what a script command has requested, such as opening an overlay, and checks the task's conditions.
pub fn after_action(state: &mut State) {
    let Some(lab) = state.screens.lab_mut() else { return };
    if let Some(action) = lab.finish_action(state.language) {
        perform(state, action);
    }
    task::check_task(state);
}

/// Turns the mouse wheel over a pane.
pub fn scroll_pane(state: &mut State, pane: Pane, by: isize) {
    if let Some(lab) = state.screens.lab_mut() {
        lab.scroll_pane(pane, by, &state.hit_map);
    }
    after_action(state);
}

/// Closes the innermost window or a command's error, and finally the lab, which keeps its state.
pub fn close(state: &mut State) {
    let had_overlay = state.screens.close_overlay();
    let Some(lab) = state.screens.lab_mut() else { return };
    if had_overlay {
        lab.notice = None;
        return;
    }

    match lab.escape() {
        ClosedByEsc::Timeline => remember_views(state),
        ClosedByEsc::Lab => leave(state),
        ClosedByEsc::Other => {}
    }
}

/// Closes the lab. One that can be resumed is left at the user's own run.
pub(super) fn close_lab(state: &mut State) -> Option<Box<Lab>> {
    let mut lab = state.screens.close_lab()?;
    if state.is_home() {
        lab.return_to_own_run();
    }
    Some(lab)
}

/// Returns to the screen below the lab. During the learner's turn, the lesson gets its run back.
fn leave(state: &mut State) {
    let lab = close_lab(state);
    if matches!(state.screens.top(), Screen::Practice(_) | Screen::Tradeoffs(_)) {
        return;
    }
    if state.screens.lesson().is_none() {
        return leave_lab(state, lab);
    }
    return_run_to_lesson(state, lab);

    // The lab has already said that the mission is solved, so its conclusion comes next.
    if state.screens.lesson().is_some_and(|screen| screen.runner.is_mission() && screen.is_task_solved()) {
        lesson::update::perform(state, UiCommand::Continue);
    }
}

/// Stores whether the timeline and the map are shown, and reports settings that cannot be written.
fn remember_views(state: &mut State) {
    let Some(lab) = state.screens.lab_mut() else { return };
    state.settings.remember_views(lab.panes.has_timeline, lab.panes.has_map);
    if let Some(warning) = state.settings.take_warning() {
        lab.notice = Some(Notice::Info(warning));
    }
}

/// After a partition, returns to where the group editor was opened: the lab or the link matrix.
fn close_group_editor(screens: &mut Screens) {
    let Some(Overlay::Links(links)) = screens.overlay_mut() else { return };
    if links.is_partition_editor_only {
        screens.close_overlay();
    } else {
        links.close_partition_editor();
    }
}

/// Passes a choice on to the link matrix, if it is open.
fn choose_in_matrix(screens: &mut Screens, choice: LinkChoice) {
    if let Some((lab, Overlay::Links(links))) = screens.lab_and_overlay() {
        links.choose(choice, lab.run.facts().nodes.len());
    }
}

/// Passes a choice on to the log form, if it is open. The form may answer with the script that starts a run.
fn choose_in_form(screens: &mut Screens, choice: FormChoice, language: Language) {
    let Some((lab, Overlay::Form(form))) = screens.lab_and_overlay() else { return };
    let Some(script) = form.choose(choice, lab.run.session()) else { return };
    match form.misplaced_row_error() {
        Some(error) => lab.refuse(error),
        None => lab.run_script(&script, &lab.catalog(language)),
    }

    // After an error, the form stays open and shows it.
    if !lab.shows_refusal() {
        screens.close_overlay();
    }
}
