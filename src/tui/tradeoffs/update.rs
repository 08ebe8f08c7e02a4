//! Handles commands and elapsed time in a trade-off, and the ways to and from the home screen, the lab and a lesson.

use super::Tradeoffs;
use super::command::Command;
use crate::experiments::tradeoffs::Question;
use crate::model::Diagnostic;
use crate::tui::action::UiCommand;
use crate::tui::app::State;
use crate::tui::app::screens::Screen;
use crate::tui::home::navigation::leave_tradeoffs;
use crate::tui::lab::mode::Mode;
use crate::tui::lab::{Lab, Notice};
use std::time::Duration;

/// Opens a question as the user left it.
pub fn open(state: &mut State, question: &'static Question) {
    let mut screen = Tradeoffs::new(question);
    match state.settings.tradeoff(&question.id).map(|link| question.read_link(link)) {
        Some(Ok(edited)) => screen.perform(Command::SetExperiment(Box::new(edited))),
        Some(Err(_)) => state.notice = Some("tradeoffs.edits-damaged".into()),
        None => {}
    }
    state.screens.open(Screen::Tradeoffs(Box::new(screen)));
}

/// Opens the experiment of a link. The user's own one stays saved, and undoing leads to it.
pub(crate) fn open_link(
    state: &mut State,
    question: &'static Question,
    link: &str,
) -> Result<(), Diagnostic> {
    let experiment = question.read_link(link)?;
    open(state, question);
    if let Some(screen) = state.screens.tradeoffs_mut() {
        screen.perform(Command::SetExperiment(Box::new(experiment)));
    }
    Ok(())
}

/// Goes from a lesson to its trade-off. If the lesson was opened from there, the changes are still in place.
pub(crate) fn open_from_lesson(state: &mut State) {
    let Some(lesson) = state.screens.lesson_mut() else { return };
    if let Some(paused) = lesson.paused_tradeoffs.take() {
        state.screens.open(Screen::Tradeoffs(paused));
    } else if let Some(question) = lesson.tradeoff() {
        state.paused_lesson = state.screens.close_lesson();
        open(state, question);
    }
}

pub(crate) fn perform(state: &mut State, command: UiCommand) {
    let catalog = state.catalog();
    let Some(screen) = state.screens.tradeoffs_mut() else { return };
    let was_growing = screen.growth.take().is_some();
    screen.wants_lab = command == UiCommand::OpenLab;

    match command {
        UiCommand::Tradeoff(command) => perform_and_save(state, command),
        UiCommand::OpenIndex(index) => {
            if let Some(entry) =
                screen.open_menu(catalog).and_then(|menu| menu.entries.into_iter().nth(index))
            {
                perform_and_save(state, entry.command);
            }
        }
        UiCommand::ScrollDown if was_growing => {}
        UiCommand::ScrollDown if state.hit_map.has_more_text() => screen.page += 1,
        UiCommand::ScrollDown => state.notice = Some("notice.all-shown".into()),
        UiCommand::OpenLab => open_lab_if_ready(state),
        UiCommand::OpenSelected => open_lesson(state),
        UiCommand::Close if screen.menu.is_some() => screen.menu = None,
        UiCommand::Close => leave_tradeoffs(state),
        _ => {}
    }
}

fn perform_and_save(state: &mut State, command: Command) {
    let Some(screen) = state.screens.tradeoffs_mut() else { return };
    let is_edit = matches!(command, Command::SetExperiment(_) | Command::Undo);
    screen.perform(command);

    if is_edit {
        state.settings.remember_tradeoff(&screen.question.id, &screen.link());
        state.notice = state.settings.take_warning();
    }
}

/// Returns true if the screen must be redrawn.
pub(crate) fn tick(state: &mut State, time: Duration) -> bool {
    let Some(screen) = state.screens.tradeoffs_mut() else { return false };
    if state.reduced_motion {
        screen.finish_chart_animation();
    }

    let must_redraw = screen.tick(time);
    open_lab_if_ready(state);
    must_redraw
}

fn open_lab_if_ready(state: &mut State) {
    let Some(screen) = state.screens.tradeoffs_mut() else { return };
    let Some(session) = screen.take_run_for_lab() else { return };
    let design = &screen.experiment.designs[screen.design];
    let why_lost =
        screen.at_cursor().and_then(|moment| moment.run.lost_write_question(moment.lost_write()?, design));

    let mut lab = Lab::with_side_journal(session, &state.settings);
    if let Some(question) = why_lost {
        lab.run.offer_question(question);
    }
    lab.run.set_mode(Mode::FromTradeoffChart);
    lab.notice = Some(Notice::Info("tradeoffs.lab-keys".into()));
    state.screens.open(Screen::Lab(Box::new(lab)));
}

fn open_lesson(state: &mut State) {
    let Some(screen) = state.screens.close_tradeoffs() else { return };
    crate::tui::lesson::update::open_by_id(state, &screen.question.lesson);

    match state.screens.lesson_mut() {
        Some(lesson) => {
            lesson.runner.next_in_course = None;
            lesson.paused_tradeoffs = Some(screen);
        }
        None => state.screens.open(Screen::Tradeoffs(screen)),
    }
}
