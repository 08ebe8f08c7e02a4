//! The address that reopens the current screen, such as a lesson id or the script of a run.
//!
//! Only the home screen has the empty address, so the browser's Back button can return to it from every other screen.

use super::screens::Screen;
use super::{State, lab_host, notify, own_lesson, store};
use crate::experiments::tradeoffs::question;
use crate::model::{Diagnostic, UiText};
use crate::session::CommandError;
use crate::session::migrate::migrate;
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::{Lesson, groups, lesson, library};
use crate::teaching::practice::one_node_rules;
use crate::tui::action::UiCommand;
use crate::tui::home::navigation::{leave_lab, leave_lesson, leave_practice, leave_tradeoffs};
use crate::tui::home::{self, Section};
use crate::tui::lab::run::captions::Captions;
use crate::tui::lab::{Lab, Notice};
use crate::tui::lesson::{self as lesson_screen, LessonScreen};
use crate::tui::practice::{self, Practice};
use crate::tui::tradeoffs;
use std::sync::Arc;

/// The prefix of a run.
const LAB_PREFIX: &str = "lab=";
/// Ends the script of a run that the user has only watched, and that must not become the run to resume.
const WATCHED: &str = "\n# watched";
/// The prefix of a practice round about a whole protocol.
const ROUND_PREFIX: &str = "practice=";
/// A run that is too long for an address. It opens the last run, whichever that is.
const LAST_LAB: &str = "lab";
/// A trace from a file, which an address cannot reopen.
const TRACE: &str = "trace";
/// Takes the place of the id for [a lesson that is not built in](own_lesson).
pub const OWN_LESSON: &str = "file";
/// Follows a mission while its lab is open.
const IN_LAB: &str = "/lab";
/// Follows a task that is opened without the rest of its lesson.
pub(super) const ALONE: &str = "/alone";
/// The search on the home screen.
const FIND: &str = "find";
/// The sections of the home screen that fill it, and therefore have an address of their own.
const SCREENS: [Section; 3] = [Section::FactCheck, Section::Statements, Section::ModelAnswers];
/// The maximum script length. Longer runs can be saved as files.
const MAX_BYTES: usize = 8_000;
/// A run with this many events never fits into an address.
const MAX_EVENTS: u64 = 800;

/// The address of the current screen.
pub fn current_address(state: &State) -> String {
    match (state.screens.below_lab(), state.screens.lab()) {
        (Screen::Practice(practice), _) => match &state.paused_lesson {
            Some(lesson) if practice.lesson_cases().is_some() => lesson.id().into(),
            _ => of_practice(practice),
        },
        (Screen::Lesson(screen), _) => of_lesson(state, screen),
        (Screen::Tradeoffs(screen), _) => screen.link(),
        (_, Some(lab)) => of_lab(lab),
        (_, None) if state.home.search.is_some() => FIND.into(),
        (_, None) => state.home.section.filter(|it| SCREENS.contains(it)).map_or("", Section::name).into(),
    }
}

/// A lesson resumes from the learner's progress, so only a mission or a lone question adds its task.
fn of_lesson(state: &State, screen: &LessonScreen) -> String {
    let runner = &screen.runner;
    let id = if own_lesson::is_open(state) { OWN_LESSON } else { screen.id() };
    let mission = runner.is_mission().then(|| runner.position().task);
    let Some(task) = screen.standalone_task.or(mission) else { return id.into() };

    let suffix = if runner.lesson().mission(task).is_none() {
        ALONE
    } else if mission.is_some() && state.screens.lab().is_some() {
        IN_LAB
    } else {
        ""
    };
    format!("{id}/{}{suffix}", runner.lesson().tasks[task].id.get_ref())
}

/// The address to give to somebody else. A mission opens at its introduction, and a teacher's lesson as a whole.
pub fn to_share(state: &State) -> Result<String, Diagnostic> {
    let address = current_address(state).trim_end_matches(WATCHED).to_string();
    match address.as_str() {
        LAST_LAB => Err(Diagnostic::from_key("browser.too-long")),
        TRACE => Err(Diagnostic::from_key("browser.no-trace-link")),
        _ if own_lesson::is_open(state) => Ok(OWN_LESSON.into()),
        _ if state.screens.lesson().is_some() => Ok(address.trim_suffix(IN_LAB).into()),
        // A full stop after the link must not become a part of the last command.
        _ if address.starts_with(LAB_PREFIX) => Ok(address + "\n"),
        _ => Ok(address),
    }
}

/// Only a round about all rules of a protocol has an address of its own.
fn of_practice(practice: &Practice) -> String {
    if let Some(rule) = practice.round().and_then(|round| round.rules().first()) {
        let protocol_rules: Vec<_> = one_node_rules(rule.protocol).collect();
        if practice.is_about(&protocol_rules) {
            return format!("{ROUND_PREFIX}{}", rule.protocol);
        }
    }
    Section::Practice.name().into()
}

/// The address of the current screen, which replaces the one that the page has `shown`. If the run has just become too
/// long for an address, the lab says so.
pub fn update_shown_address(state: &mut State, shown: Option<&str>) -> String {
    let address = current_address(state);
    if address == LAST_LAB
        && shown.is_some_and(|shown| shown != LAST_LAB)
        && let Some(lab) = state.screens.lab_mut()
    {
        lab.notice = Some(Notice::Info("browser.too-long".into()));
    }
    address
}

/// The address of a lab holds the script of [the branch on the screen](crate::tui::lab::run::link), if that is short
/// enough. Others may read it, so it has nothing else.
fn of_lab(lab: &Lab) -> String {
    let session = lab.run.session();
    if session.setup().recording.is_some() {
        return TRACE.into();
    }
    let end = lab.run.taken_back().link_end(session);
    // Exporting a long run would be slow.
    if session.history().depth(end) >= MAX_EVENTS {
        return LAST_LAB.into();
    }
    let script = session.script_of_path(end);
    let captions = lab.run.phases().captions.as_ref();
    let captions = captions.map_or_default(|captions| captions.to_comments_on(&session.history().path(end)));

    // A link without captions is better than none.
    let fitting = [format!("{script}{captions}"), script].into_iter().find(|text| text.len() <= MAX_BYTES);
    let is_watched = lab.run.is_nonempty() && lab.run.own_run() != Some(session.run_name());
    let suffix = if is_watched { WATCHED } else { "" };
    fitting.map_or(LAST_LAB.into(), |text| format!("{LAB_PREFIX}{}{suffix}", text.trim_end()))
}

/// Opens an address. An invalid one opens the home screen with a message.
pub fn open(state: &mut State, address: &str) {
    let address = without_full_stop(address);
    if current_address(state) == address {
        return;
    }
    close_all_screens(state);
    if let Err(error) = open_from_home(state, address) {
        state.notice = Some(error.message);
    }
}

/// An address without the full stop of the sentence that its link ended. A script keeps one that ends a value or a
/// caption.
pub fn without_full_stop(address: &str) -> &str {
    let Some(shorter) = address.strip_suffix(['.', '。']) else { return address };
    let script = address.strip_prefix(LAB_PREFIX).filter(|_| !shorter.ends_with(WATCHED));
    if script.is_some_and(runs_to_its_end) { address } else { shorter }
}

fn runs_to_its_end(script: &str) -> bool {
    let (script, _) = migrate(script);
    Captions::of_script(&script).is_ok_and(|(_, stop, _)| stop.is_none())
}

/// Opens an address while nothing else is open.
fn open_from_home(state: &mut State, address: &str) -> Result<(), Diagnostic> {
    if let Some(script) = address.strip_prefix(LAB_PREFIX) {
        return open_linked_run(state, script);
    }
    if let Some(protocol) = address.strip_prefix(ROUND_PREFIX) {
        open_round(state, protocol);
        return Ok(());
    }
    if let Some(question) = address.split('/').next().and_then(question) {
        return tradeoffs::update::open_link(state, question, address);
    }

    if let Some(section) = SCREENS.into_iter().chain([Section::Practice]).find(|it| it.name() == address) {
        state.home.open_section(section);
        return Ok(());
    }

    match address {
        FIND => home::update::perform(state, &UiCommand::StartSearch),
        LAST_LAB => open_last_run(state),
        TRACE => return Err(Diagnostic::from_key("browser.no-trace")),
        "" => {}
        _ => return open_lesson(state, address),
    }
    Ok(())
}

/// Opens the script of a link. If only its last line is wrong, and has no end, the likely cause is the link.
fn open_linked_run(state: &mut State, script: &str) -> Result<(), Diagnostic> {
    let (whole_lines, last_line) = script.rsplit_once('\n').unwrap_or(("", script));
    let may_be_cut_off = || !last_line.is_empty() && (whole_lines.is_empty() || runs_to_its_end(whole_lines));
    let cut_off = Diagnostic::about_word("browser.run-cut-off", last_line);

    if let Err(error) = open_script(state, script) {
        return Err(if may_be_cut_off() { cut_off } else { error });
    }
    let Some(lab) = state.screens.lab_mut() else { return Ok(()) };
    if script.ends_with(WATCHED) {
        lab.run.set_brought_run(None);
    }
    if matches!(lab.notice, Some(Notice::CommandFailed(CommandError::Invalid(_)))) && may_be_cut_off() {
        lab.refuse(cut_off);
    }
    Ok(())
}

/// Unless this tab has just left that run, it may be another one than the address stood for.
fn open_last_run(state: &mut State) {
    let is_own = state.previous_lab.is_some();
    lab_host::resume(state);
    if let Some(lab) = state.screens.lab_mut().filter(|_| !is_own) {
        lab.notice.get_or_insert_with(|| Notice::Info("browser.last-run".into()));
    }
}

/// Opens a round about a protocol, or the practice menu if the protocol has no rules to practice.
fn open_round(state: &mut State, protocol: &str) {
    let protocol_rules: Vec<_> = one_node_rules(protocol).collect();
    if protocol_rules.is_empty() {
        state.home.open_section(Section::Practice);
    } else {
        practice::update::open_round(state, protocol_rules);
    }
}

/// Closes everything.
pub(crate) fn close_all_screens(state: &mut State) {
    state.screens.close_help();
    state.paused_lesson = None;
    let lab = lab_host::close_lab(state);
    if state.screens.lesson().is_some() {
        lab_host::return_run_to_lesson(state, lab);
        leave_lesson(state);
    } else if state.screens.practice().is_some() {
        leave_practice(state);
    } else if state.screens.tradeoffs().is_some() {
        leave_tradeoffs(state);
    } else if lab.is_some() {
        leave_lab(state, lab);
    }

    // A search may be open over a section, so it can take more than one step to reach the empty address.
    while !current_address(state).is_empty() {
        home::update::perform(state, &UiCommand::Close);
    }
}

/// Opens a lesson or the next one of a group, optionally at the place given after a slash.
pub(super) fn open_lesson(state: &mut State, address: &str) -> Result<(), Diagnostic> {
    let (id, place) = address.split_once('/').unwrap_or((address, ""));
    if id == OWN_LESSON {
        let lesson = own_lesson::read_stored(state)?;
        return open_own(state, lesson, place);
    }

    let lesson = match groups::lesson_ids(id) {
        Some(ids) => lesson(store(state).progress().first_unfinished_among(&ids))?,
        None => lesson(id).map_err(|_| Diagnostic::about_word("browser.unknown-link", id))?,
    };
    open_place(state, lesson, place).map_err(|fault| fault.diagnostic)
}

/// Opens the lesson of a link, at a place as in an address. If the lesson is invalid, nothing is stored.
pub fn open_lesson_link(state: &mut State, bytes: &[u8], place: &str) -> Result<(), Diagnostic> {
    let lesson = own_lesson::read(state, bytes)?;
    own_lesson::check_id(&lesson)?;
    open_own(state, lesson, place)
}

/// Opens a lesson that is not built in, and stores it once it has run.
pub(super) fn open_own(state: &mut State, lesson: Lesson, place: &str) -> Result<(), Diagnostic> {
    let lesson = Arc::new(lesson);
    close_all_screens(state);
    open_place(state, lesson.clone(), place).map_err(|fault| own_lesson::describe_problem(state, &fault))?;
    own_lesson::store(state, lesson)
}

/// Opens a lesson at a task, which may have a suffix. A mission opens alone unless the learner has stopped at it, so that
/// it never moves their place in the course.
fn open_place(state: &mut State, lesson: Arc<Lesson>, place: &str) -> Result<(), LessonProblem> {
    let (task_id, suffix) = place.split_at(place.find('/').unwrap_or(place.len()));
    let (lesson, task) = library::locate_task(lesson, task_id);
    let Some(task) = task else {
        lesson_screen::update::open(state, lesson, None)?;
        if !task_id.is_empty() {
            state.notice = Some(UiText::plain("browser.no-mission").with("name", task_id.to_string()));
        }
        return Ok(());
    };

    let task_id = lesson.tasks[task].id.get_ref().clone();
    let is_mission = lesson.mission(task).is_some();
    if suffix == ALONE || (is_mission && !has_stopped_at(state, &lesson, &task_id)) {
        lesson_screen::update::open_standalone_task(state, lesson, &task_id);
    } else {
        lesson_screen::update::open(state, lesson, Some(task))?;
    }

    if is_mission && suffix == IN_LAB {
        lab_host::open_from_lesson(state);
    }
    if is_mission && suffix != ALONE && starts_won_mission_again(state, &task_id) {
        notify(state, "browser.mission-won".into());
    }
    Ok(())
}

/// Whether the open lesson shows a mission as unsolved that the learner has won before.
fn starts_won_mission_again(state: &mut State, task_id: &str) -> bool {
    let Some(screen) = state.screens.lesson().filter(|screen| screen.awaits_mission()) else { return false };
    let name = screen.runner.lesson().record_name();
    store(state).lesson(&name).is_some_and(|record| record.solved_missions().any(|won| won == task_id))
}

fn has_stopped_at(state: &mut State, lesson: &Lesson, task_id: &str) -> bool {
    let name = lesson.record_name();
    store(state).lesson(&name).is_some_and(|record| record.task.as_deref() == Some(task_id))
}

/// Runs a script and opens the result in the lab. If a command fails, the lab opens there and says why.
pub(super) fn open_script(state: &mut State, script: &str) -> Result<(), Diagnostic> {
    let (script, notice) = migrate(script);
    let (session, stop, captions) = Captions::of_script(&script)?;

    // A lesson below the lab would take this run for its own.
    close_all_screens(state);
    lab_host::open_session(state, session, stop.map(Notice::CommandFailed).or(notice.map(Notice::Info)));
    if let Some(lab) = state.screens.lab_mut() {
        lab.show_captions(captions);
    }
    Ok(())
}
