//! Sets up the terminal, and restores it on quit, errors, panics, signals and suspension.

use super::theme::ColorDepth;
use crate::model::UiText;
use crate::util::{polled, threads};
use crossterm::Command;
use crossterm::clipboard::CopyToClipboard;
use crossterm::event::{
    DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture,
};
use crossterm::style::Print;
use crossterm::terminal::{
    BeginSynchronizedUpdate, Clear, ClearType, EndSynchronizedUpdate, EnterAlternateScreen,
    LeaveAlternateScreen, disable_raw_mode, enable_raw_mode,
};
use crossterm::{cursor, execute, queue};
use ratatui::backend::{Backend, CrosstermBackend};
use ratatui::buffer::{Buffer, Cell, CellWidth};
use ratatui::layout::{Rect, Size};
use std::io::{self, IsTerminal, Stdout, Write};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Once, PoisonError};
use std::time::{Duration, Instant};

mod basic_colors;
pub(super) mod event_loop;
pub(crate) mod incoming;
pub(crate) mod process_one;

pub use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

/// Whether the program runs in a web page: it can open files there, and cannot be quit.
pub const IN_BROWSER: bool = false;

/// How long the program may take to end after a signal.
#[cfg(unix)]
const GRACE: Duration = Duration::from_millis(600);
/// How long to wait after that for the terminal to be restored.
#[cfg(unix)]
const RESTORE_TIMEOUT: Duration = Duration::from_millis(200);
/// How long to wait for a signal that may be on its way.
const SIGNAL_WAIT: Duration = Duration::from_millis(100);
/// The pause before writing again to a terminal that accepted nothing.
const RETRY_PAUSE: Duration = Duration::from_millis(2);
/// The largest window that is filled, in columns and rows. Some terminals report 65,535 of each.
const MAX_SIZE: Size = Size::new(1_000, 500);
/// The size of a terminal that does not report one, in columns and rows.
const DEFAULT_SIZE: Size = Size::new(80, 24);
/// If a frame takes longer than this to write, the connection is too slow for animations.
const SLOW_FRAME: Duration = Duration::from_millis(50);
/// If a frame of an animation has more bytes than this, the animation is skipped.
const MAX_FRAME_BYTES: usize = 16_000;

/// Asks for the position of the cursor.
const CURSOR_QUERY: &[u8] = b"\x1b[6n";

/// The maximum length of an escape sequence in bytes. Some terminals silently drop longer ones.
const MAX_BYTES: usize = 100_000;
/// The length of the OSC 52 sequence without its base64 payload.
const OSC_52_OVERHEAD: usize = "\u{1b}]52;c;\u{1b}\\".len();
/// The length of the longest text that fits. Base64 turns three bytes into four.
const MAX_TEXT: usize = (MAX_BYTES - OSC_52_OVERHEAD) / 4 * 3;

/// Standard output that waits while the terminal accepts nothing, which happens if another program has made it
/// non-blocking.
#[derive(Debug)]
pub struct RetryingStdout(pub Stdout);

impl RetryingStdout {
    fn retry<T>(&mut self, mut action: impl FnMut(&mut Stdout) -> io::Result<T>) -> io::Result<T> {
        loop {
            match action(&mut self.0) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => std::thread::sleep(RETRY_PAUSE),
                done => return done,
            }
        }
    }
}

impl Write for RetryingStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.retry(|out| out.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.retry(Write::flush)
    }
}

/// The terminal while the program uses it. Dropping it restores the terminal.
pub struct Screen {
    /// The frame that the terminal shows.
    shown: Buffer,
    /// The buffer into which the next frame is drawn.
    next: Buffer,
    cursor: Option<(u16, u16)>,
    mouse: bool,
    /// How many colors the terminal has.
    pub(super) depth: ColorDepth,
    backgrounds: basic_colors::BackgroundSupport,
    signals: Signals,
}

/// Signals received: a request to end, and whether the program was stopped or continued.
#[derive(Clone, Default)]
struct Signals {
    /// The number of the signal that asks the program to end, or 0.
    ended: Arc<AtomicUsize>,
    stopped: Arc<AtomicBool>,
    continued: Arc<AtomicBool>,
}

impl Screen {
    /// Takes the terminal over, optionally with the mouse.
    pub fn open(mouse: bool) -> io::Result<Screen> {
        restore_on_panic();
        *panicked() = false;
        ignore_file_size_signal();
        // With NO_COLOR, crossterm would also drop bold and reverse, so the theme handles it instead.
        crossterm::style::force_color_output(true);
        let signals = Signals::default();
        watch_signals(&signals)?;
        enter(mouse)?;
        Ok(Screen {
            shown: Buffer::default(),
            next: Buffer::default(),
            cursor: None,
            mouse,
            depth: ColorDepth::True,
            backgrounds: basic_colors::BackgroundSupport::of_terminal(),
            signals,
        })
    }

    /// Captures the mouse, or leaves it to the terminal for selecting text.
    pub(super) fn set_mouse(&mut self, mouse: bool) -> io::Result<()> {
        if self.mouse == mouse {
            return Ok(());
        }
        self.mouse = mouse;

        let mut out = RetryingStdout(io::stdout());
        if mouse { execute!(out, EnableMouseCapture) } else { execute!(out, DisableMouseCapture) }
    }

    /// Draws a frame atomically. `render` fills the buffer and returns the cursor position. Only changed
    /// cells are written, unless the terminal was resized. Returns true if the connection is too slow for
    /// animations.
    pub fn draw(
        &mut self,
        is_animating: bool,
        render: impl FnOnce(&mut Buffer) -> Option<(u16, u16)>,
    ) -> io::Result<bool> {
        let start = Instant::now();
        // Asking for the size is slow. A resize discards the frame, so the size of the last one is still right.
        let area = if self.shown.area.is_empty() { area()? } else { self.shown.area };
        let mut bytes = Vec::new();
        queue!(bytes, BeginSynchronizedUpdate)?;

        let is_resized = self.shown.area != area;
        if is_resized {
            queue!(bytes, Clear(ClearType::All))?;
            self.shown = Buffer::empty(area);
            self.next = Buffer::empty(area);
        }

        let cursor = render(&mut self.next);
        let changes = changes(&self.shown, &self.next);
        if !is_resized && changes.is_empty() && cursor == self.cursor {
            return Ok(false);
        }

        if self.depth > ColorDepth::Sixteen {
            CrosstermBackend::new(&mut bytes).draw(changes.into_iter())?;
        } else {
            basic_colors::write_cells(&mut bytes, &changes, self.backgrounds)?;
        }
        match cursor {
            Some((column, row)) => queue!(bytes, cursor::MoveTo(column, row), cursor::Show)?,
            None => queue!(bytes, cursor::Hide)?,
        }
        queue!(bytes, EndSynchronizedUpdate)?;

        self.cursor = cursor;
        std::mem::swap(&mut self.shown, &mut self.next);
        self.write_raw(&bytes)?;
        Ok(start.elapsed() > SLOW_FRAME || (is_animating && bytes.len() > MAX_FRAME_BYTES))
    }

    /// Writes bytes to the terminal as they are. No panic can restore the terminal in the middle of them.
    pub fn write_raw(&mut self, sequence: &[u8]) -> io::Result<()> {
        let _taken_over = follow_panic();
        let mut out = RetryingStdout(io::stdout());
        out.write_all(sequence)?;
        out.flush()
    }

    /// Starts the test of [`Self::has_wide_glyphs`] without waiting for its result. Call it before the first frame.
    pub(super) fn ask_for_glyph_width(&mut self) -> io::Result<()> {
        // A Windows console is asked through a system call instead.
        if cfg!(unix) {
            write_test_glyph()?;
            self.write_raw(CURSOR_QUERY)?;
        }
        Ok(())
    }

    /// Whether the terminal shows symbols and arrows two columns wide, as some do for Chinese users. It writes one and
    /// asks for the position of the cursor. That blocks for two seconds if the terminal does not answer.
    pub(super) fn has_wide_glyphs(&mut self) -> io::Result<bool> {
        write_test_glyph()?;
        let is_wide = cursor::position().is_ok_and(|(column, row)| column == 2 && row == 0);

        // The next frame has to overwrite the test. A narrow character has changed only the first cell, so it is enough
        // to record a character there that no frame has.
        if !is_wide && let Some(cell) = self.shown.content.first_mut() {
            cell.set_char('\0');
        } else {
            self.invalidate();
        }
        Ok(is_wide)
    }

    /// The signal that requests the end, if there was one.
    pub fn termination_signal(&self) -> Option<i32> {
        i32::try_from(self.signals.ended.load(Ordering::Relaxed)).ok().filter(|signal| *signal != 0)
    }

    /// Suspends on SIGTSTP. After an unexpected SIGCONT, sets the terminal up again, because other programs
    /// have used it. Returns true if everything must be redrawn.
    pub fn handle_job_control(&mut self) -> io::Result<bool> {
        if self.signals.stopped.swap(false, Ordering::Relaxed) {
            self.suspend()?;
        } else if self.signals.continued.swap(false, Ordering::Relaxed) {
            self.reenter()?;
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Restores the terminal, stops until the shell continues the program, and takes the terminal over again. It does
    /// nothing if no shell could continue the program.
    #[cfg(unix)]
    pub fn suspend(&mut self) -> io::Result<()> {
        use rustix::process::{Signal, kill_current_process_group};

        if !is_job_of_shell() {
            return Ok(());
        }
        leave();

        // In raw mode, the terminal does not signal the job. The shell may be waiting for a script that started us.
        kill_current_process_group(Signal::TSTP)?;
        // This process catches SIGTSTP, and only unsafe code could restore the default action.
        signal_hook::low_level::emulate_default_handler(signal_hook::consts::SIGTSTP)?;
        self.signals.stopped.store(false, Ordering::Relaxed);
        self.reenter()
    }

    #[cfg(not(unix))]
    pub fn suspend(&mut self) -> io::Result<()> {
        Ok(())
    }

    /// Discards the current frame, so that everything is redrawn.
    pub fn invalidate(&mut self) {
        self.shown = Buffer::default();
        self.next = Buffer::default();
    }

    /// Sets the terminal up again, after another program has used it. Fails if a signal has requested the end.
    fn reenter(&mut self) -> io::Result<()> {
        // A shell continues a stopped job in the background to kill it. Taking the terminal would stop it again.
        // The signal may be handled on another thread, a moment later.
        #[cfg(unix)]
        if is_in_background() {
            std::thread::sleep(SIGNAL_WAIT);
        }
        if self.termination_signal().is_some() {
            return Err(io::ErrorKind::Interrupted.into());
        }

        leave();
        enter(self.mouse)?;
        self.invalidate();
        self.signals.continued.store(false, Ordering::Relaxed);
        Ok(())
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        leave();
    }
}

/// A shell with job control gives each job its own process group. Under `ssh -t`, the program stays in the group of the
/// session's leader. The system ignores SIGTSTP there, but signal-hook emulates that signal with SIGSTOP.
#[cfg(unix)]
fn is_job_of_shell() -> bool {
    use rustix::process::{getpgrp, getsid};
    getsid(None).is_ok_and(|leader| leader != getpgrp())
}

#[cfg(unix)]
fn is_in_background() -> bool {
    rustix::termios::tcgetpgrp(io::stdin()).is_ok_and(|foreground| foreground != rustix::process::getpgrp())
}

/// Whether the terminal has gone away. SIGHUP may never arrive, and crossterm takes the end of the input for a pause.
fn is_closed() -> bool {
    !io::stdin().is_terminal() && !io::stdout().is_terminal()
}

/// Writes a character of ambiguous width. A line would not do, because a Windows console keeps box drawing narrow.
fn write_test_glyph() -> io::Result<()> {
    execute!(RetryingStdout(io::stdout()), cursor::MoveTo(0, 0), Print("…"))
}

/// The cells to write for the next frame, each with its column and row. Some terminals keep the right half of a wide
/// character if only its left cell is overwritten, so both are written.
fn changes<'a>(shown: &Buffer, next: &'a Buffer) -> Vec<(u16, u16, &'a Cell)> {
    let columns = usize::from(next.area.width).max(1);
    let rows = shown.content.chunks(columns).zip(next.content.chunks(columns));

    let mut changes = Vec::new();
    for (y, (old_row, new_row)) in (0..).zip(rows).filter(|(_, (old_row, new_row))| old_row != new_row) {
        // Whether this cell was, and is, the right half of a wide character.
        let mut was_right_half = false;
        let mut is_right_half = false;
        for (x, (old, new)) in (0..).zip(old_row.iter().zip(new_row)) {
            let is_unchanged = old == new;
            if !is_right_half && (was_right_half || !is_unchanged) {
                changes.push((x, y, new));
            }

            let new_is_wide = is_wide(new);
            let old_is_wide = if is_unchanged { new_is_wide } else { is_wide(old) };
            was_right_half = old_is_wide && !was_right_half;
            is_right_half = new_is_wide && !is_right_half;
        }
    }
    changes
}

fn is_wide(cell: &Cell) -> bool {
    // Characters of one or two bytes are narrow.
    cell.symbol().len() > 2 && cell.cell_width() > 1
}

/// The size of the terminal, in columns and rows.
pub fn size() -> io::Result<(u16, u16)> {
    // A serial console may report 0.
    let (columns, rows) = crossterm::terminal::size()?;
    let columns = if columns == 0 { DEFAULT_SIZE.width } else { columns };
    let rows = if rows == 0 { DEFAULT_SIZE.height } else { rows };
    Ok((columns, rows))
}

/// Returns a function that tells whether this time has passed.
pub(super) fn until(duration: Duration) -> impl FnMut() -> bool {
    let start = Instant::now();
    let mut is_counted_down = polled::countdown(duration.as_millis() as u64);
    move || if threads::is_deterministic() { is_counted_down() } else { start.elapsed() >= duration }
}

fn area() -> io::Result<Rect> {
    let (columns, rows) = size()?;
    Ok(Rect::new(0, 0, columns.min(MAX_SIZE.width), rows.min(MAX_SIZE.height)))
}

/// Whether the program has taken the terminal over.
static ACTIVE: AtomicBool = AtomicBool::new(false);

/// Whether a thread has panicked since then. It is locked while a frame or the message of a panic is written.
static PANICKED: Mutex<bool> = Mutex::new(false);

fn panicked() -> MutexGuard<'static, bool> {
    PANICKED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Ends this thread too if another one has panicked, because that has restored the terminal. Otherwise the terminal
/// stays taken over while the guard lives.
pub(super) fn follow_panic() -> MutexGuard<'static, bool> {
    let panicked = panicked();
    if *panicked {
        // The first panic has printed its message.
        std::panic::resume_unwind(Box::new("a background thread panicked"));
    }
    panicked
}

/// Makes a write beyond the limit on file sizes fail as on a full disk, instead of ending the process.
pub(crate) fn ignore_file_size_signal() {
    // If this fails, the signal ends the process as usual.
    #[cfg(unix)]
    let _ = signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default());
}

/// Takes the terminal over. If that fails halfway, the terminal is restored.
fn enter(mouse: bool) -> io::Result<()> {
    enter_raw_mode()?;
    ACTIVE.store(true, Ordering::Relaxed);
    enable_modes(mouse).inspect_err(|_| leave())
}

/// Prepares the terminal for an [`incoming::Reader`].
pub(crate) fn enter_raw_mode() -> io::Result<()> {
    enable_raw_mode()?;
    #[cfg(unix)]
    never_block_on_reads().inspect_err(|_| drop(disable_raw_mode()))?;
    Ok(())
}

/// Makes a read return at once if there is no input. After bytes that it cannot parse, crossterm reads again whatever
/// its timeout, which would freeze the screen until the next key. Leaving raw mode undoes this.
#[cfg(unix)]
fn never_block_on_reads() -> io::Result<()> {
    use rustix::termios::{OptionalActions, SpecialCodeIndex, isatty, tcgetattr, tcsetattr};

    let input = io::stdin();
    if isatty(&input) {
        let mut settings = tcgetattr(&input)?;
        settings.special_codes[SpecialCodeIndex::VMIN] = 0;
        settings.special_codes[SpecialCodeIndex::VTIME] = 0;
        tcsetattr(&input, OptionalActions::Now, &settings)?;
    }
    Ok(())
}

fn enable_modes(mouse: bool) -> io::Result<()> {
    let mut out = RetryingStdout(io::stdout());
    execute!(out, EnterAlternateScreen, cursor::Hide)?;
    // crossterm does not read bracketed paste on Windows.
    if !cfg!(windows) {
        execute!(out, EnableBracketedPaste)?;
    }
    if mouse {
        execute!(out, EnableMouseCapture)?;
    }
    Ok(())
}

/// Restores the terminal once: a second time would move the cursor onto the message of a panic. Errors are ignored, as
/// the terminal may be closed.
fn leave() {
    let mut out = RetryingStdout(io::stdout());
    let _ = execute!(out, EndSynchronizedUpdate);
    if ACTIVE.swap(false, Ordering::Relaxed) {
        // On Windows this fails unless the mouse was captured, which must not skip the other commands.
        let _ = execute!(out, DisableMouseCapture);
        let _ = execute!(out, DisableBracketedPaste);
        let _ = execute!(out, LeaveAlternateScreen, cursor::Show);
        let _ = disable_raw_mode();
    }
    let _ = out.flush();
}

/// Installs a hook that restores the terminal before the message of a panic is printed.
fn restore_on_panic() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let previous_hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            let mut panicked = panicked();
            leave();
            previous_hook(panic);
            *panicked = true;
        }));
    });
}

/// Records signals for the event loop. The loop can hang, because a write blocks if nobody reads the output.
/// In that case the program exits here. Nothing is lost, because
/// commands and progress are saved as they happen.
#[cfg(unix)]
fn watch_signals(received: &Signals) -> io::Result<()> {
    use signal_hook::consts::signal::{
        SIGALRM, SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGUSR1, SIGUSR2, SIGXCPU,
    };
    let ending = [SIGTERM, SIGHUP, SIGINT, SIGQUIT, SIGALRM, SIGUSR1, SIGUSR2, SIGXCPU];
    let mut signals = signal_hook::iterator::Signals::new(ending)?;
    process_one::release_signals(&ending);
    for signal in ending {
        signal_hook::flag::register_usize(signal, received.ended.clone(), signal as usize)?;
    }
    std::thread::spawn(move || {
        if let Some(signal) = signals.forever().next() {
            std::thread::sleep(GRACE);
            // This works without output, which the terminal may not accept.
            let _ = disable_raw_mode();
            std::thread::spawn(leave);
            std::thread::sleep(RESTORE_TIMEOUT);
            std::process::exit(process_one::SIGNAL_STATUS + signal);
        }
    });
    signal_hook::flag::register(SIGCONT, received.continued.clone())?;
    signal_hook::flag::register(SIGTSTP, received.stopped.clone()).map(|_| ())
}

#[cfg(not(unix))]
fn watch_signals(_: &Signals) -> io::Result<()> {
    Ok(())
}

/// The sequence that copies a text to the clipboard of the terminal, or why that is impossible. OSC 52 also works over
/// ssh.
///
/// tmux passes it on if `set-clipboard` is `on`, but not with its default, `external`; a passthrough would need an
/// option, too. Terminals that do not know or allow OSC 52 ignore it, and there is never an answer.
pub fn clipboard_payload(text: &str) -> Result<String, UiText> {
    if text.len() > MAX_TEXT {
        let message = UiText::plain("notice.copy-large").with("size", text.len().div_ceil(1000));
        return Err(message.with("most", MAX_TEXT / 1000));
    }
    let mut sequence = String::new();
    // Writing to a string cannot fail.
    let _ = CopyToClipboard::to_clipboard_from(text).write_ansi(&mut sequence);
    Ok(sequence)
}
