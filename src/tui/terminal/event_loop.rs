//! The event loop: reads terminal events, updates the state and redraws it.
//!
//! The loop sleeps until there is input or a *tick* is due. A tick tells the state how much time has passed, so that it
//! can advance animations and searches. A frame is drawn only after input, or after a tick that has changed something.

use super::incoming::{BACKGROUND_QUERY, Incoming, Reader};
use super::{SIGNAL_WAIT, Screen, follow_panic, is_closed};
use crate::tui::app::{LoopRequest, State, update, view};
use crate::tui::lesson::reload;
use crate::tui::theme;
use crossterm::event::{Event, KeyCode, KeyEvent, KeyModifiers};
use std::io;
use std::time::{Duration, Instant};

/// The longest sleep, so that signals are noticed.
const MAX_SLEEP: Duration = Duration::from_millis(250);
/// While input keeps coming, a frame is drawn this often.
const MAX_TIME_WITHOUT_FRAME: Duration = Duration::from_millis(50);
/// The number of SIGHUP. A closed terminal counts as that signal, even if a launcher has caught it.
const HANGUP: i32 = 1;
/// The key that writes the whole screen again. The state never sees it, so it interrupts nothing.
const REDRAW_KEY: KeyEvent = KeyEvent::new(KeyCode::Char('l'), KeyModifiers::CONTROL);

/// Why [`run`] returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExitReason {
    /// The user quit.
    Quit,
    /// The process received the signal with this number.
    Signal(i32),
}

/// Runs the interface until the user quits or a signal arrives. `mouse` enables mouse capture. The terminal
/// is always restored.
///
/// # Errors
///
/// Returns an error if the terminal cannot be read or written.
pub fn run(state: &mut State, mouse: bool) -> io::Result<ExitReason> {
    run_until(state, mouse, &|| false)
}

/// Like [`run`], but also quits soon after `should_quit` returns true.
pub(crate) fn run_until(
    state: &mut State,
    mouse: bool,
    should_quit: &dyn Fn() -> bool,
) -> io::Result<ExitReason> {
    let mut screen = Screen::open(mouse)?;
    screen.depth = state.theme.depth;
    state.is_mouse_on = mouse;

    let result = event_loop(state, &mut screen, should_quit);
    result.or_else(|error| {
        // A closing terminal first rejects output, and then sends a signal.
        std::thread::sleep(SIGNAL_WAIT);
        screen.termination_signal().or(is_closed().then_some(HANGUP)).map(ExitReason::Signal).ok_or(error)
    })
}

/// Asks the terminal about those of its properties that the user has not set. The answers arrive with the input.
fn query_terminal(state: &State, screen: &mut Screen) -> io::Result<Reader> {
    if state.detects_theme {
        screen.write_raw(BACKGROUND_QUERY)?;
    }
    let needs_glyph_width = state.theme.glyphs.is_unicode;
    if needs_glyph_width {
        screen.ask_for_glyph_width()?;
    }
    Ok(Reader::new(state.detects_theme, needs_glyph_width))
}

/// Draws, sleeps until there is input or a tick is due, and updates the state, until something ends the program.
fn event_loop(
    state: &mut State,
    screen: &mut Screen,
    should_quit: &dyn Fn() -> bool,
) -> io::Result<ExitReason> {
    let mut reader = query_terminal(state, screen)?;
    let mut last_tick = Instant::now();
    let mut must_redraw = true;
    // Whether only time has passed. Such frames are skipped if the terminal cannot keep up.
    let mut is_animating = false;

    loop {
        // If another thread has panicked, this call unwinds. Otherwise it returns a lock, which is not needed here.
        drop(follow_panic());
        if let Some(signal) = screen.termination_signal() {
            return Ok(ExitReason::Signal(signal));
        }
        if should_quit() {
            return Ok(ExitReason::Quit);
        }

        must_redraw |= screen.handle_job_control()?;
        must_redraw |= reload::poll(state);
        if must_redraw {
            let is_too_slow = draw(state, screen, is_animating)?;
            is_animating = false;
            // If the connection is too slow for animations, the rest is skipped and its end is drawn.
            must_redraw = if is_too_slow { update::skip_animations(state) } else { false };
        }

        // Sleep until there is input or the next tick is due.
        reader.reports_motion = state.hit_map.has_menu();
        let tick_interval = update::time_to_next_tick(state);
        if let Some(first) = reader.next(sleep_time(tick_interval, last_tick))? {
            tick(state, &mut last_tick);
            must_redraw = true;
            if let Some(ended) = process_waiting(state, screen, &mut reader, first)? {
                reader.discard_query_replies();
                return Ok(ended);
            }
        } else if tick_interval.is_none_or(|interval| last_tick.elapsed() >= interval) {
            let has_changed = tick(state, &mut last_tick);
            must_redraw |= has_changed;
            is_animating = has_changed;
        }
    }
}

/// How long to wait for input, if the state wants a tick this long after the last one.
fn sleep_time(tick_interval: Option<Duration>, last_tick: Instant) -> Duration {
    let Some(interval) = tick_interval else { return MAX_SLEEP };
    interval.saturating_sub(last_tick.elapsed()).min(MAX_SLEEP)
}

/// Handles `first` and what is waiting behind it, until a frame is due. Returns why the loop ends, if it does.
fn process_waiting(
    state: &mut State,
    screen: &mut Screen,
    reader: &mut Reader,
    first: Incoming,
) -> io::Result<Option<ExitReason>> {
    let start = Instant::now();
    let mut next = Some(first);

    while let Some(incoming) = next {
        match incoming {
            Incoming::Input(event) => {
                if let Some(ended) = process_input(state, screen, &event)? {
                    return Ok(Some(ended));
                }
            }
            Incoming::BackgroundColor(color) => {
                if state.detects_theme {
                    state.theme = state.theme.for_background(color);
                }
            }
            Incoming::AnswersQueries => {
                if screen.has_wide_glyphs()? {
                    state.theme.glyphs = &theme::ASCII;
                }
                reader.note_cursor_reported();
            }
        }

        let is_frame_due = start.elapsed() >= MAX_TIME_WITHOUT_FRAME;
        next = if is_frame_due { None } else { reader.next(Duration::ZERO)? };
    }
    Ok(None)
}

/// Advances the state by the time since the last tick. Returns true if the screen must be redrawn.
fn tick(state: &mut State, last_tick: &mut Instant) -> bool {
    let previous = std::mem::replace(last_tick, Instant::now());
    update::tick(state, previous.elapsed())
}

/// Handles an event, and does what the state then asks of the terminal. Returns why the loop ends, if it does.
fn process_input(state: &mut State, screen: &mut Screen, event: &Event) -> io::Result<Option<ExitReason>> {
    // The terminal may have lost its contents, even if it has its old size again.
    let asks_for_redraw = matches!(event, Event::Key(key) if *key == REDRAW_KEY);
    if asks_for_redraw || matches!(event, Event::Resize(..)) {
        screen.invalidate();
    }
    if !asks_for_redraw {
        handle(state, event);
    }
    screen.set_mouse(state.is_mouse_on)?;

    match std::mem::take(&mut state.loop_request) {
        LoopRequest::Continue | LoopRequest::ChooseFile | LoopRequest::ShareLink => {}
        LoopRequest::Quit => return Ok(Some(ExitReason::Quit)),
        LoopRequest::Suspend => screen.suspend()?,
        LoopRequest::SendClipboardPayload(sequence) => screen.write_raw(sequence.as_bytes())?,
    }
    Ok(None)
}

/// Draws the state. Returns true if that took too long for one frame of an animation.
fn draw(state: &mut State, screen: &mut Screen, is_animating: bool) -> io::Result<bool> {
    screen.draw(is_animating, |buffer| {
        view::render(state, buffer);
        state.hit_map.text_cursor
    })
}

/// Passes a terminal event on to the state.
fn handle(state: &mut State, event: &Event) {
    match event {
        // Some terminals send ^H for backspace.
        Event::Key(KeyEvent { code: KeyCode::Char('h'), modifiers: KeyModifiers::CONTROL, .. }) => {
            update::key(state, KeyCode::Backspace.into());
        }
        Event::Key(key) => update::key(state, *key),
        Event::Paste(text) => update::paste(state, text),
        Event::Mouse(mouse) => update::mouse(state, *mouse),
        // Text is wrapped again, so its rows change.
        Event::Resize(..) => {
            if let Some(screen) = state.screens.lesson_mut() {
                screen.text_page = 0;
            }
        }
        _ => {}
    }
}
