//! Updates the state in response to keys, the mouse and time.

use super::state::action::LinkChoice;
use super::state::home::{HomeItem, PRACTICE};
use super::state::lab::Notice;
use super::state::{Action, Flow, Home, Lab, Screen, State, UiCommand, binding};
use crate::i18n::Language;
use crate::model::UiText;
use crate::progress::record::Progress;
use crate::progress::status::rules_of_lesson;
use crate::progress::store::ProgressStore;
use crate::storage::journal;
use crate::tui::terminal::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use std::time::Duration;

pub mod address;
pub mod files;
pub mod home;
pub mod lab;
pub mod lesson;
pub mod overlay;
pub mod practice;
pub mod reload;
pub mod touch;

pub fn key(state: &mut State, key: KeyEvent) {
    let key = without_alt_gr(key);
    state.notice = None;
    state.clicked = None;
    let meant = as_ascii(key);
    let parsed = binding(state, meant).map(|(_, command)| command);
    if !matches!(parsed, Some(UiCommand::Quit | UiCommand::Suspend)) && interrupt_command(state) {
        return;
    }
    let controls = key.modifiers.contains(KeyModifiers::CONTROL);
    let is_typed = match state.screens.top() {
        Screen::Overlay(_) if !controls || parsed.is_none() => overlay::handle_typing(state, key),
        Screen::Home if !controls => type_into_filter(&mut state.home, key),
        _ => false,
    };
    if is_typed {
        return;
    }
    match parsed {
        Some(command) => perform(state, command),
        None => match meant.code {
            KeyCode::Char(ch) if !ch.is_ascii() && !controls => {
                notify(state, UiText::plain("input.key").with("character", ch.to_string()));
            }
            _ => lab::reject_key(state, meant),
        },
    }
}

/// Returns false if the home screen has no filter, or the key does something else.
fn type_into_filter(home: &mut Home, key: KeyEvent) -> bool {
    let is_typed = home.filter.as_mut().is_some_and(|filter| filter.handle_filter_key(key));
    if is_typed {
        home.selected = 0;
    }
    is_typed
}

/// Windows reports a character typed with AltGr, such as `|` or `@`, as Ctrl+Alt. ASCII letters and digits never
/// need AltGr, so those remain shortcuts.
fn without_alt_gr(mut key: KeyEvent) -> KeyEvent {
    let is_symbol = matches!(key.code, KeyCode::Char(ch) if !ch.is_ascii_alphanumeric());
    if is_symbol && key.modifiers.contains(KeyModifiers::CONTROL) && key.modifiers.contains(KeyModifiers::ALT)
    {
        key.modifiers = KeyModifiers::NONE;
    }
    // Some terminals report the Shift key that a symbol such as `+` needs.
    if is_symbol && key.modifiers == KeyModifiers::SHIFT {
        key.modifiers = KeyModifiers::NONE;
    }
    key
}

/// An input method turns the key `:` into `：`, and `/` into `、`. Typed text keeps these, but bindings need the key.
fn as_ascii(mut key: KeyEvent) -> KeyEvent {
    if let KeyCode::Char(ch) = &mut key.code {
        *ch = if *ch == '、' { '/' } else { crate::model::lookalike::fold_char(*ch) };
    }
    key
}

fn interrupt_command(state: &mut State) -> bool {
    state.screens.lab_mut().is_some_and(|lab| lab.stop())
}

pub fn paste(state: &mut State, text: &str) {
    match (state.screens.top(), &mut state.home.filter) {
        (Screen::Overlay(_), _) => overlay::paste(state, text),
        (Screen::Home, Some(filter)) => filter.insert(text),
        _ => {}
    }
}

/// A click performs the key whose label it hits, or selects what it hits.
pub fn mouse(state: &mut State, mouse: MouseEvent) {
    let column = mouse.column;
    let row = mouse.row;
    let wheel = match mouse.kind {
        MouseEventKind::Down(MouseButton::Left) => None,
        MouseEventKind::ScrollUp => Some((-1, KeyCode::Up)),
        MouseEventKind::ScrollDown => Some((1, KeyCode::Down)),
        _ => return,
    };
    if interrupt_command(state) {
        return;
    }
    state.notice = None;
    let before = state.clicked.take();
    match wheel {
        Some((by, _)) if matches!(state.screens.top(), Screen::Lab(_)) => {
            if let Some(pane) = state.hit_map.pane_at(column, row) {
                lab::wheel(state, pane, by);
            }
        }
        Some((_, key)) => press(state, key),
        None => {
            if let Some(command) = state.hit_map.at(column, row).cloned() {
                click(state, before, command);
            }
        }
    }
}

fn press(state: &mut State, code: KeyCode) {
    if let Some((_, command)) = binding(state, code.into()) {
        perform(state, command);
    }
}

/// Performs a click. In the lab, the second click on the same thing opens it, like `enter`.
fn click(state: &mut State, before: Option<UiCommand>, command: UiCommand) {
    let opens = matches!(
        command,
        UiCommand::Action(Action::Select(_, Some(_)) | Action::Link(LinkChoice::Link { .. }))
            | UiCommand::SelectIndex(_)
    );
    if before.as_ref() == Some(&command) && opens && state.screens.lab().is_some() {
        return press(state, KeyCode::Enter);
    }
    if command != UiCommand::Help {
        // Clicked keys act on the screen below the help.
        state.screens.close_help();
    }
    perform(state, command.clone());
    state.clicked = Some(command);
}

pub fn perform(state: &mut State, command: UiCommand) {
    match command {
        UiCommand::Quit => state.flow = Flow::Quit,
        UiCommand::Suspend => state.flow = Flow::Suspend,
        UiCommand::ChooseFile => state.flow = Flow::ChooseFile,
        UiCommand::ExportProgress => files::export_progress(state),
        UiCommand::Help => {
            // If not all keys fit, the next press shows the rest.
            let (shown, below) = state.hit_map.text_rows;
            match state.screens.help() {
                Some(_) if below == 0 => _ = state.screens.close_help(),
                Some(first) => state.screens.open(Screen::Help(first + shown)),
                None => state.screens.open(Screen::Help(0)),
            }
        }
        UiCommand::Close if state.screens.close_help() => {}
        UiCommand::Language => {
            set_language(state, next_language(state));
            state.settings.remember(state.language);
            let news = state.settings.take_warning();
            if let Some(news) = news {
                notify(state, news);
            }
        }
        UiCommand::ToggleDetail => {
            let with_detail = !state.language.is_detailed();
            set_language(state, state.language.with_detail(with_detail));
            state.settings.remember_detail_level(with_detail);
            let text = state.settings.take_warning().unwrap_or_else(|| UiText::plain("notice.words"));
            notify(state, text);
        }
        UiCommand::Theme => {
            state.theme = state.theme.next();
            let name = state.theme.name.name();
            state.settings.remember_theme(name);
            let text =
                state.settings.take_warning().unwrap_or_else(|| UiText::plain(format!("theme.{name}")));
            notify(state, text);
        }
        UiCommand::Action(Action::Lesson(id)) => address::open(state, id),
        UiCommand::Action(action) => lab::perform(state, action),
        other => perform_on_screen(state, other),
    }
}

/// Performs a command whose meaning depends on the screen.
fn perform_on_screen(state: &mut State, command: UiCommand) {
    match (state.screens.below_help(), command) {
        (Screen::Overlay(_) | Screen::Lab(_), UiCommand::Close) => lab::close(state),
        (Screen::Overlay(_), command) => overlay::choose(state, &command),
        (Screen::Lab(_), _) => {}
        (Screen::Lesson(screen), UiCommand::Practice) => {
            let rules = rules_of_lesson(screen.id());
            practice::open(state, rules, false);
        }
        (Screen::Lesson(_), UiCommand::Lab) => lab::open_from_lesson(state),
        (Screen::Lesson(_), UiCommand::NextLesson) => lesson::open_next(state),
        (Screen::Lesson(_), command) => lesson::perform(state, command),
        (_, UiCommand::Practice) => practice::open(state, Vec::new(), false),
        (Screen::Practice(_), command) => practice::perform(state, &command),
        (Screen::Home | Screen::Help(_), command) => home::perform(state, &command),
    }
}

/// Advances by the elapsed real time. Returns true if the screen must be redrawn.
pub fn tick(state: &mut State, time: Duration) -> bool {
    let catalog = state.catalog();
    let is_covered = !matches!(state.screens.top(), Screen::Lab(_));
    let reduced_motion = state.reduced_motion;
    match state.screens.full_mut() {
        Some(Screen::Lab(lab)) => {
            lab.clock.is_still = reduced_motion;
            // An overlay pauses the simulation, but not searches.
            let passed = if is_covered { lab.poll_background(time) } else { lab.tick(time) };
            lab.run_pending(catalog);
            passed
        }
        Some(Screen::Lesson(_)) => lesson::tick(state, time),
        Some(Screen::Practice(practice)) => {
            practice::tick(practice, time, state.reduced_motion, &mut state.notice)
        }
        _ => home::tick(&mut state.home, time, state.reduced_motion),
    }
}

/// Skips all animations. Returns true if there was one, so that its end is still to be drawn.
pub fn skip_animations(state: &mut State) -> bool {
    let before = wake_in(state);
    if let Some(screen) = state.screens.lesson_mut() {
        screen.playback = None;
    }
    home::stop_animation(&mut state.home);
    wake_in(state) != before
}

/// The time until the next `tick` is needed.
pub fn wake_in(state: &State) -> Option<Duration> {
    match (state.screens.full(), state.screens.top()) {
        (_, Screen::Lab(lab)) => lab.wake_in(),
        (Screen::Lab(lab), _) => lab.next_poll_in(),
        (Screen::Lesson(screen), _) => lesson::wake_in(screen),
        (Screen::Practice(practice), _) => practice::wake_in(practice),
        _ => home::wake_in(&state.home),
    }
}

fn set_language(state: &mut State, language: Language) {
    state.language = language;
    if let Some(screen) = state.screens.lesson_mut() {
        screen.runner.language = language;
        screen.why = None;
    }
}

/// The next language among those of the program and the open lesson.
fn next_language(state: &State) -> Language {
    let lesson =
        state.screens.lesson().into_iter().flat_map(|screen| screen.runner.lesson().languages.clone());
    let all: Vec<Language> =
        Language::all().chain(lesson.filter(|language| !language.has_catalog())).collect();
    let with_detail = state.language.is_detailed();
    let plain = state.language.with_detail(false);
    let here = all.iter().position(|language| *language == plain);
    here.and_then(|here| all.get(here + 1)).copied().unwrap_or_default().with_detail(with_detail)
}

/// Shows a message in the lab or in the footer.
fn notify(state: &mut State, text: UiText) {
    match state.screens.lab_mut() {
        Some(lab) => lab.notice = Some(Notice::Info(text)),
        None => state.notice = Some(text),
    }
}

/// The progress in lessons, loaded when it is first needed, which may produce a message.
fn store(state: &mut State) -> &mut ProgressStore {
    let State { store, settings, notice: text, .. } = state;
    store.get_or_insert_with(|| {
        let (store, news) = Progress::open(settings.folder());
        *text = news.or(text.take());
        store
    })
}

/// Goes from the lab to the home screen. If the lab has a run, the item that resumes it is selected.
fn leave_lab(state: &mut State, lab: Option<Box<Lab>>) {
    // A lab in which nothing has happened does not replace the last one.
    let has_run = lab.as_ref().is_some_and(|lab| {
        let session = &lab.session;
        !session.history().is_empty()
            || !session.setup().plants.is_empty()
            || session.other_runs().count() > 0
    });
    if has_run {
        state.previous_lab = lab;
    }

    let before = std::mem::take(&mut state.home);
    show_home(state);
    if has_run {
        home::select(state, |item| matches!(item, HomeItem::PreviousLab));
    } else {
        return_to_list(state, &before);
    }
}

/// Shows the list from which a screen was opened, with the same selection. Returns false if that was the main list.
fn return_to_list(state: &mut State, before: &Home) -> bool {
    // A screen from the command line has no list behind it, and so no statuses.
    if before.statuses.is_empty() || before.filter.is_some() || before.course_page().is_some() {
        return false;
    }
    state.home.open = before.open;
    state.home.rules_of = before.rules_of;
    let last = state.home.items(state.language).len().saturating_sub(1);
    state.home.selected = before.selected.min(last);
    before.open.is_some()
}

/// Goes from practice to the home screen, with practice selected.
fn leave_practice(state: &mut State) {
    state.screens.close_practice();
    show_home(state);
    home::select(state, |item| matches!(item, HomeItem::Section(PRACTICE)));
}

pub fn show_home(state: &mut State) {
    let has_previous_lab = state.previous_lab.is_some() || journal::last(&state.settings).is_some();
    let today = state.today;
    state.home = Home { has_previous_lab, needs_animation: true, ..Home::of(store(state).progress(), today) };

    // A learner who comes back most likely wants to go on with the course.
    if !state.home.is_new() {
        select_course(state);
    }
}

fn select_course(state: &mut State) {
    home::select(state, |item| !matches!(item, HomeItem::PreviousLab));
}

/// Goes from a lesson to the list that it was opened from, or else to the course.
fn go_home(state: &mut State) {
    state.screens.close_lesson();
    let before = std::mem::take(&mut state.home);
    show_home(state);
    if !return_to_list(state, &before) {
        select_course(state);
    }
}
