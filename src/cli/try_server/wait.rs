//! Watches the server's files and the keyboard.

use crate::cli::external_server;
use crate::storage::files::{self, WriteTime};
use crate::tui::terminal::enter_raw_mode;
use crate::tui::terminal::incoming::{Incoming, Reader};
use crossterm::event::{Event, KeyCode, KeyEvent, KeyModifiers};
use crossterm::terminal::{Clear, ClearType, disable_raw_mode};
use crossterm::{cursor, execute};
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::Duration;

/// The time between two checks of the files.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The files in a command, as they were when the watch began.
pub struct WatchedFiles {
    files: Vec<WatchedFile>,
}

struct WatchedFile {
    path: PathBuf,
    /// The time of the last write, and the size.
    stamp: (WriteTime, u64),
}

impl WatchedFile {
    fn is_text(&self) -> bool {
        std::fs::read(&self.path).is_ok_and(|bytes| !bytes.contains(&0))
    }
}

impl WatchedFiles {
    /// Watches the source files that a command names, or its other files, such as an executable, if it names none.
    pub fn of(command: &str) -> WatchedFiles {
        let mut files = Vec::new();
        for path in input_words(command).into_iter().map(PathBuf::from) {
            if let Some(stamp) = files::stamp(&path) {
                files.push(WatchedFile { path, stamp });
            }
        }

        let (sources, others): (Vec<_>, Vec<_>) = files.into_iter().partition(WatchedFile::is_text);
        WatchedFiles { files: if sources.is_empty() { others } else { sources } }
    }

    /// Whether a file was saved since. An editor may remove the file while it saves.
    pub fn have_changed(&self) -> bool {
        self.files.iter().any(|file| files::stamp(&file.path).is_some_and(|stamp| stamp != file.stamp))
    }

    /// Runs `work`, and cancels the server's requests as soon as a file is saved. Returns `None` in that case.
    pub fn run_until_file_changes<T>(&self, work: impl FnOnce() -> T) -> Option<T> {
        // Nothing is sent. The channel only tells the watching thread that the work has ended or panicked.
        let (sender, receiver) = channel::<()>();
        let result = std::thread::scope(|scope| {
            scope.spawn(move || self.cancel_on_change(&receiver));

            let _dropped_after_work = sender;
            work()
        });

        let was_saved = external_server::is_cancelled();
        external_server::allow_starts();
        if was_saved { None } else { Some(result) }
    }

    /// Watches the files until the channel is closed.
    fn cancel_on_change(&self, channel: &Receiver<()>) {
        while channel.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            if self.have_changed() {
                external_server::cancel_all();
            }
        }
    }
}

/// The words of a shell command, except for the files that it redirects output to. A quoted string counts both as one
/// word, since it may be a path, and as a command of its own.
fn input_words(command: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut follows_redirection = false;
    for (index, part) in command.split(['"', '\'']).enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted && !follows_redirection {
            words.push(part);
        }
        for word in part.split([' ', ';', '&', '|', '=']).filter(|word| !word.is_empty()) {
            if !follows_redirection {
                words.push(word);
            }
            follows_redirection = word.ends_with('>');
        }
    }
    words
}

pub enum UserAction {
    /// Test the program again.
    Retest,
    /// Show the consequences of a response.
    OpenLab,
    /// Print the shell command that sends the failing request again.
    ShowRequest,
    Quit,
}

pub fn clear_screen() {
    let _ = execute!(std::io::stdout(), Clear(ClearType::All), cursor::MoveTo(0, 0));
}

/// Waits until a file is saved or a key is pressed.
pub fn next_action(files: &WatchedFiles) -> UserAction {
    if enter_raw_mode().is_err() {
        return UserAction::Quit;
    }
    let action = poll_until_action(files);
    let _ = disable_raw_mode();
    action
}

fn poll_until_action(files: &WatchedFiles) -> UserAction {
    let mut reader = Reader::new(false, false);
    loop {
        if files.have_changed() {
            return UserAction::Retest;
        }

        let Ok(incoming) = reader.next(POLL_INTERVAL) else { return UserAction::Quit };
        let Some(Incoming::Input(Event::Key(key))) = incoming else { continue };
        if let Some(action) = action_of(key) {
            return action;
        }
    }
}

fn action_of(key: KeyEvent) -> Option<UserAction> {
    match key.code {
        KeyCode::Char('c' | 'd') if key.modifiers.contains(KeyModifiers::CONTROL) => Some(UserAction::Quit),
        KeyCode::Char('q') | KeyCode::Esc => Some(UserAction::Quit),
        KeyCode::Char('f') => Some(UserAction::OpenLab),
        KeyCode::Char('e') => Some(UserAction::ShowRequest),
        KeyCode::Enter => Some(UserAction::Retest),
        _ => None,
    }
}
