//! `synod` and `synod lab`: starts the terminal UI.

use super::args::{Arguments, LabArguments};
use super::report::{self, CommandResult, Failure};
use super::{external_server, play};
use super::{is_dumb, variable as value};
use crate::catalog;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, UiText};
use crate::session::Session;
use crate::storage::settings::Settings;
use crate::storage::{files, journal};
use crate::tui::state::lab::Notice;
use crate::tui::theme::{Depth, Theme, ThemeName};
use crate::tui::{self, Ended, state::State, update};
use std::io::{self, IsTerminal};
use std::path::Path;
use std::process::ExitCode;
use std::time::{SystemTime, UNIX_EPOCH};

pub fn home(global: &Arguments, settings: Settings, catalog: &'static MessageCatalog) -> CommandResult {
    let mut state = state(global, settings, catalog)?;
    update::show_home(&mut state);
    run(state, global)
}

/// The lab from its start, from the end of a script, or from where it was left.
pub fn lab(
    arguments: &LabArguments,
    global: &Arguments,
    settings: Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    let (mut session, notice) = if arguments.last {
        journal::reopen(&settings)?
    } else {
        let (protocol, script) = play::protocol_and_script(&arguments.what)?;
        let protocol = protocol.or(script.is_none().then_some(catalog::DEFAULT_PROTOCOL));
        if !arguments.run.cluster.servers.is_empty() {
            external_server::kill_on_signal(|_| true);
        }
        let (session, notice) = play::play_silently(protocol, &arguments.run.cluster, script.as_deref())?;
        let notice = judged(&session).or(notice);
        (session, notice)
    };
    play::start_twin(&mut session, arguments.run.twin.as_deref())?;
    let is_chosen = global.words.or_else(|| settings.detail_level()).is_some();
    let mut state = state(global, settings, catalog)?;
    if session.setup().recording.is_some() && !is_chosen {
        state.language = state.language.with_detail(true);
    }
    update::lab::open_session(&mut state, session, notice.map(Notice::Info));
    run(state, global)
}

/// Whether a trace is correct, and if not, where it is wrong.
fn judged(session: &Session) -> Option<UiText> {
    let recording = session.setup().recording.as_ref()?;
    if let Some((step, key)) = recording.opens {
        let (file, line) = recording.location(step);
        let file = Path::new(file).file_name().unwrap_or(file.as_ref()).to_string_lossy();
        return Some(UiText::plain(key).with("place", format!("{file}:{line}")));
    }
    Some(UiText::plain(if recording.is_partly { "judge.lab-partly" } else { "judge.lab-right" }))
}

/// The state of the screen at the start.
pub fn state(global: &Arguments, settings: Settings, catalog: &MessageCatalog) -> Result<State, Failure> {
    if !(io::stdin().is_terminal() && io::stdout().is_terminal()) {
        return Err(Diagnostic::plain("error.terminal").into());
    }
    if is_dumb() {
        return Err(Diagnostic::plain("error.dumb").into());
    }
    let (theme, still) = (theme(global, &settings), global.no_motion || value("NO_MOTION").is_some());
    Ok(State { reduced_motion: still, today: today(), ..State::new(theme, catalog.language, settings) })
}

/// Today's date, in days since 1970.
pub(super) fn today() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs() / (24 * 60 * 60))
}

/// The colors and characters that the terminal supports and the user wants.
fn theme(global: &Arguments, settings: &Settings) -> Theme {
    let term = value("TERM").unwrap_or_default();
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"].iter().find_map(|name| value(name));
    let locale = locale.unwrap_or_default().to_lowercase();
    let (is_tmux, is_utf8) =
        (value("TMUX").is_some(), ["utf-8", "utf8"].iter().any(|name| locale.contains(name)));
    // Without a UTF-8 locale, tmux replaces non-ASCII characters with `_`. Most other terminals show them.
    let ascii = global.ascii || term == "linux" || !is_utf8 && (is_tmux || locale.contains('.'));
    let plain = global.no_color || value("NO_COLOR").is_some();
    let colors = || depth(&term, value("COLORTERM").as_deref(), term.starts_with("screen") && !is_tmux);
    let depth = if plain { Depth::None } else { colors() };
    let chosen = || settings.theme().and_then(ThemeName::find);
    Theme::new(global.theme.or_else(chosen).unwrap_or_default(), depth, ascii)
}

/// The number of colors, from the environment. GNU screen passes on the `COLORTERM` of its terminal, but shows at most
/// 256.
fn depth(term: &str, colorterm: Option<&str>, is_screen: bool) -> Depth {
    let all = ["kitty", "alacritty", "foot", "ghostty", "wezterm", "direct"];
    match colorterm {
        _ if is_screen => {
            if term.contains("256") {
                Depth::Indexed
            } else {
                Depth::Sixteen
            }
        }
        Some("truecolor" | "24bit") => Depth::True,
        // Windows sets neither variable, and all its consoles since Windows 10 support true color.
        _ if cfg!(windows) && term.is_empty() => Depth::True,
        _ if all.iter().any(|name| term.contains(name)) => Depth::True,
        _ if term.contains("256") => Depth::Indexed,
        _ => Depth::Sixteen,
    }
}

pub fn run(state: State, global: &Arguments) -> CommandResult {
    run_until(state, global, &|| false)
}

/// Like [`run`], but also ends when `should_quit` returns true.
pub fn run_until(mut state: State, global: &Arguments, should_quit: &dyn Fn() -> bool) -> CommandResult {
    let ended = tui::run_until(&mut state, global.mouse, should_quit);

    let catalog = state.language.catalog();
    if let Some(failure) = state.store.as_mut().and_then(|store| store.retry()) {
        report::notice(failure, catalog);
    }

    match ended {
        Ok(Ended::Quit) => Ok(ExitCode::SUCCESS),
        Ok(Ended::Signal(signal)) => {
            external_server::kill_all();
            std::process::exit(128 + signal)
        }
        Err(error) => Err(files::io_error("error.screen", "", &error).into()),
    }
}
