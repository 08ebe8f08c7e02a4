//! The output of commands, and their errors.

use super::is_dumb;
use crate::i18n::MessageCatalog;
use crate::model::text::{clip, join, plain, plain_json};
use crate::model::{Diagnostic, UiText};
use crate::session::{Stop, describe};
use crate::storage::files;
use crate::tui::terminal::RetryingStdout;
use std::fmt::Display;
use std::io::{BufWriter, ErrorKind, IsTerminal, Write};
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Progress is shown only after this time.
const PROGRESS_DELAY: Duration = Duration::from_millis(500);
/// Longer errors are cut, in characters.
const MAX_CHARS: usize = 2_000;

/// The error that ends a command.
#[derive(Debug)]
pub struct Failure {
    /// The file and line number.
    pub place: Option<Box<(String, usize)>>,
    pub stop: Stop,
    /// A second line of explanation, such as the cluster's state after a failed expectation.
    pub health: String,
}

pub type CommandResult = Result<ExitCode, Failure>;

impl From<Diagnostic> for Failure {
    fn from(error: Diagnostic) -> Failure {
        Failure { place: None, stop: error.into(), health: String::new() }
    }
}

impl Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.place.as_deref().map_or(Ok(()), |(file, line)| write!(f, "{file}:{line}: "))?;
        self.stop.fmt(f)
    }
}

impl std::error::Error for Failure {}

impl Failure {
    /// An error in a line of a script.
    pub fn at(file: &str, line: usize, stop: Stop) -> Failure {
        Failure { place: Some(Box::new((file.into(), line))), stop, health: String::new() }
    }

    /// Prints the error to standard error in one or two lines. Returns the exit status.
    pub fn end(&self, catalog: &MessageCatalog) -> ExitCode {
        let (column, max, status) = match &self.stop {
            Stop::Trouble(error) => (error.column.unwrap_or(1), MAX_CHARS, ExitCode::from(2)),
            Stop::False(_) => (1, usize::MAX, ExitCode::FAILURE),
        };
        let location = match self.place.as_deref() {
            Some((file, line)) => format!("{}:{line}:{column}: ", plain(file)),
            None => String::from("synod: "),
        };
        let health = if self.health.is_empty() { String::new() } else { format!("  {}\n", self.health) };
        let text = describe::stop(&self.stop, catalog);
        print_error(&escaped(&format!("{location}{}\n{health}", clip(&text, max))));
        status
    }
}

/// Prints a warning to standard error.
pub fn notice(text: &UiText, catalog: &MessageCatalog) {
    print_error(&format!("synod: {}\n", plain(&catalog.format(text))));
}

/// Whether standard error is a terminal that interprets escape codes. On Windows, this turns them on.
pub fn stderr_takes_escape_codes() -> bool {
    #[cfg(windows)]
    if !crossterm::ansi_support::supports_ansi() {
        return false;
    }
    std::io::stderr().is_terminal() && !is_dumb()
}

/// Writes to standard error. A closed one is ignored.
pub fn print_error(text: &str) {
    let _ = std::io::stderr().lock().write_all(text.as_bytes());
}

/// Writes to standard output. If it is closed, the command ends quietly.
pub fn print(text: impl AsRef<[u8]>) -> CommandResult {
    let mut out = Output::new();
    out.write(text.as_ref());
    out.end()
}

/// Like [`print()`], for JSON text.
pub fn print_json(text: &str) -> CommandResult {
    print(&*plain_json(text))
}

/// Escapes control characters other than line breaks.
fn escaped(text: &str) -> String {
    join(text.split('\n').map(plain), "\n")
}

/// Standard output for longer commands. It escapes control characters, and ignores output after the reader has closed
/// it.
pub struct Output {
    out: BufWriter<RetryingStdout>,
    /// The error that closed it.
    closed: Option<std::io::Error>,
}

impl Output {
    pub fn new() -> Output {
        Output { out: BufWriter::new(RetryingStdout(std::io::stdout())), closed: None }
    }

    /// Writes lines with escaped control characters.
    pub fn put(&mut self, text: &str) {
        self.write(escaped(text).as_bytes());
    }

    pub fn line(&mut self, text: impl Display) {
        self.put(&format!("{text}\n"));
    }

    /// Writes JSON text and a line break. Control characters are escaped as JSON does it, so the value is unchanged.
    pub fn json(&mut self, text: &str) {
        self.write(format!("{}\n", plain_json(text.trim_end())).as_bytes());
    }

    fn write(&mut self, bytes: &[u8]) {
        let written = self.out.write_all(bytes);
        self.closed = self.closed.take().or(written.err());
    }

    pub fn flush(&mut self) {
        let flushed = self.out.flush();
        self.closed = self.closed.take().or(flushed.err());
    }

    pub fn is_closed(&self) -> bool {
        self.closed.is_some()
    }

    /// Returns an error unless the output was complete or closed by its reader.
    pub fn end(mut self) -> CommandResult {
        self.flush();
        match self.closed {
            Some(error) if error.kind() != ErrorKind::BrokenPipe => {
                Err(files::io_error("error.write", "standard output", &error).into())
            }
            _ => Ok(ExitCode::SUCCESS),
        }
    }
}

/// A progress line on a terminal. It appears if the work takes long, and is erased at the end.
pub struct ProgressLine {
    begun: Instant,
    /// The current text. `None` if standard error cannot show and erase it.
    shown: Option<String>,
}

impl ProgressLine {
    pub fn begin() -> ProgressLine {
        let shown = if stderr_takes_escape_codes() { Some(String::new()) } else { None };
        ProgressLine { begun: Instant::now(), shown }
    }

    pub fn is_visible(&self) -> bool {
        self.shown.is_some()
    }

    pub fn update(&mut self, text: &str) {
        if self.begun.elapsed() > PROGRESS_DELAY {
            self.write(text);
        }
    }

    fn write(&mut self, text: &str) {
        if let Some(shown) = self.shown.as_mut().filter(|shown| *shown != text) {
            *shown = text.into();
            print_error(&format!("\r\u{1b}[K{text}"));
        }
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        self.write("");
    }
}
