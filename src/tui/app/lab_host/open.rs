//! Opens a lab with a new run or a given one, and resumes the last one.

use super::{close_lab, perform};
use crate::catalog::{self, ProtocolEntry, Setup};
use crate::model::Diagnostic;
use crate::session::Session;
use crate::storage::journal::{self, Journal, ReopenedRun};
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::app::State;
use crate::tui::app::screens::Screen;
use crate::tui::home::{DEFAULT_LAB_NODES, DEFAULT_LAB_SEED, FEATURED_LABS};
use crate::tui::lab::run::link::TakenBack;
use crate::tui::lab::{Lab, Notice};

/// The commands that bring a new cluster to its first leader.
const FIRST_ELECTION: [&str; 2] = ["run until leaders|length == 1", "settle"];

/// A new run with the cluster size and the seed of the home screen's labs.
fn home_session(entry: &'static ProtocolEntry) -> Result<Session, Diagnostic> {
    let mut setup = Setup::new(entry);
    setup.config.nodes = DEFAULT_LAB_NODES;
    setup.config.seed = DEFAULT_LAB_SEED;
    setup.separate_roles();
    Session::new(setup)
}

/// Opens a new run of a protocol.
pub fn open(state: &mut State, entry: &'static ProtocolEntry) {
    match home_session(entry) {
        Ok(session) => open_session(state, session, None),
        Err(error) => state.notice = Some(error.message),
    }
}

/// Opens a lab with the choice of a rule to break. If the protocol elects a leader, it has done so.
pub fn open_with_bug_menu(state: &mut State, protocol: &str) {
    let mut session = match catalog::protocol(protocol).and_then(home_session) {
        Ok(session) => session,
        Err(error) => {
            state.notice = Some(error.message);
            return;
        }
    };
    let opening: &[&str] = if session.facts().has_leaders() { &FIRST_ELECTION } else { &[] };
    let election = opening.iter().try_for_each(|line| session.read(line, &mut |_| {}).map(drop));

    // `tab` leads here from the lab of the other protocol, in which the user may have worked.
    if let Some(lab) = close_lab(state).filter(|lab| lab.run.is_worth_resuming()) {
        state.previous_lab = Some(lab);
    }
    open_session(state, session, election.err().map(Notice::CommandFailed));
    if let Some(lab) = state.screens.lab_mut() {
        lab.run.set_brought_run(None);
        lab.bug_menu_protocols = bug_menu_protocols();
    }
    perform(state, LabCommand::Menu(MenuKind::FeaturedBugs));
}

/// The protocols whose rules *Break a rule* offers.
pub(crate) fn bug_menu_protocols() -> Vec<&'static ProtocolEntry> {
    FEATURED_LABS.into_iter().rev().flat_map(catalog::protocol).collect()
}

/// Opens the prompt of the last lab, or else of a new one, so that `:open FILE` also works on the home screen.
pub fn open_with_prompt(state: &mut State) {
    if state.home.has_previous_lab {
        resume(state);
    }
    if state.screens.lab().is_none()
        && let Ok(entry) = catalog::protocol(catalog::DEFAULT_PROTOCOL)
    {
        open(state, entry);
    }
    perform(state, LabCommand::OpenPrompt { prefix: ":".into(), text: String::new() });
}

/// Opens a lab whose commands are journaled, with an optional notice.
pub fn open_session(state: &mut State, session: Session, notice: Option<Notice>) {
    let journal = Journal::start(&state.settings, &session.script_with_blank_runs());
    open_with_journal(state, session, journal, notice);
}

/// Opens a lab with a run that was restored from a journal.
pub(crate) fn continue_run(state: &mut State, run: ReopenedRun) {
    open_with_journal(state, run.session, run.journal, run.warning.map(Notice::Info));
    if let Some(lab) = state.screens.lab_mut() {
        lab.run.restore_taken_back(TakenBack::all_ahead(lab.run.session()));
    }
}

pub(crate) fn open_with_journal(
    state: &mut State,
    session: Session,
    journal: Journal,
    notice: Option<Notice>,
) {
    let mut lab = Lab::new(session, journal);
    lab.notice = notice;
    if !lab.run.is_nonempty() {
        lab.run.set_brought_run(None);
    }
    state.screens.open(Screen::Lab(Box::new(lab)));
    restore_views(state);
}

/// Reopens the lab that was left last, or else the run in the journal.
pub fn resume(state: &mut State) {
    if let Some(lab) = state.previous_lab.take() {
        return state.screens.open(Screen::Lab(lab));
    }
    match journal::reopen_last(&state.settings) {
        Ok(run) => continue_run(state, run),
        Err(error) => state.notice = Some(error.message),
    }
}

/// Shows the timeline and the map if they were shown last time.
pub(super) fn restore_views(state: &mut State) {
    if let Some(lab) = state.screens.lab_mut() {
        lab.panes.has_timeline = state.settings.shows_timeline();
        lab.panes.has_map = state.settings.shows_map();
    }
}
