//! A running server process, which answers requests in the order in which they were sent.
//!
//! Each process has three threads: one writes its requests, and two collect its standard output and standard error in
//! a [`SharedOutput`]. The caller never touches a pipe, so it can give up on a program that hangs.

use super::ServerCommand;
use super::lifetime::{self, is_cancelled};
use super::output::{MAX_LINE_BYTES, SharedOutput, Stream, collect_in_background, error_summary, excerpt};
use crate::cli::report;
use crate::model::{ErrorKind, ProgramError, UiText};
use crate::storage::files;
use std::io::Write;
use std::process::{Child, ChildStdin};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant};

/// A start that takes longer than this is announced, because a server that will never respond looks the same.
const SLOW_START: Duration = Duration::from_secs(5);
/// Requests are written together once they have this many bytes, or when a response is needed.
const BATCH_BYTES: usize = 3_000;
/// How long to wait for the last output of a program that has ended.
const EXIT_GRACE: Duration = Duration::from_millis(500);
/// How often a caller that waits for a response looks for a cancellation.
const CANCEL_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A server program that is running. Dropping it stops the program.
#[derive(Debug)]
pub struct ServerProcess {
    command: ServerCommand,
    child: Child,
    /// Leads to the thread that writes the program's standard input.
    input: Sender<Vec<u8>>,
    output: Arc<SharedOutput>,
    /// Whether it has answered a request.
    has_answered: bool,
    /// The requests that have not been passed to `input` yet.
    unsent: Vec<u8>,
    /// The number of requests without a response, including the unsent ones.
    unanswered: usize,
}

impl ServerProcess {
    pub fn start(command: &ServerCommand) -> Result<ServerProcess, UiText> {
        if is_cancelled() {
            return Err(UiText::plain("written.no-answer"));
        }
        let mut child = lifetime::spawn(&command.text)
            .map_err(|error| files::io_error("written.start", &command.text, &error).message)?;

        let output = Arc::new(SharedOutput::default());
        let (input, requests) = channel();
        if let Some(stdin) = child.stdin.take()
            && let Some(stdout) = child.stdout.take()
            && let Some(stderr) = child.stderr.take()
        {
            write_in_background(stdin, requests);
            collect_in_background(stdout, Stream::Stdout, output.clone());
            collect_in_background(stderr, Stream::Stderr, output.clone());
        }

        Ok(ServerProcess {
            command: command.clone(),
            child,
            input,
            output,
            has_answered: false,
            unsent: Vec::new(),
            unanswered: 0,
        })
    }

    /// Sends a request and waits for the response.
    pub fn ask(&mut self, request: &str) -> Result<Arc<str>, UiText> {
        self.send(request)?;
        self.receive()
    }

    /// Queues a request. Responses come in the order of the requests.
    pub fn send(&mut self, request: &str) -> Result<(), UiText> {
        self.expect_no_extra_response()?;

        self.unanswered += 1;
        self.unsent.extend_from_slice(request.as_bytes());
        self.unsent.push(b'\n');
        if self.unsent.len() >= BATCH_BYTES {
            flush(&mut self.unsent, &self.input);
        }
        Ok(())
    }

    /// If all requests are answered, checks that there is no further response, and forgets the debug output so far.
    pub fn expect_no_extra_response(&self) -> Result<(), UiText> {
        // What a program prints while it starts counts as output for its first request.
        if !self.has_answered || self.unanswered > 0 {
            return Ok(());
        }

        let mut output = self.output.lock();
        if let Some(line) = output.take_response() {
            return Err(UiText::plain("written.second-line").with("line", excerpt(line.as_bytes())));
        }
        output.stderr.clear();
        output.non_response_lines.clear();
        Ok(())
    }

    /// Waits for the response to the oldest unanswered request.
    pub fn receive(&mut self) -> Result<Arc<str>, UiText> {
        let mut output = self.output.lock();
        let start = Instant::now();
        let is_at_start = !self.has_answered;
        let limit = if is_at_start { self.command.limits.start } else { self.command.limits.response };
        let mut announcer = self.command.slow_start_notice_catalog.filter(|_| is_at_start);
        loop {
            if let Some(response) = output.take_response() {
                self.has_answered = true;
                self.unanswered = self.unanswered.saturating_sub(1);
                return Ok(response.into());
            }
            flush(&mut self.unsent, &self.input);

            if output.stdout.len() > MAX_LINE_BYTES {
                return Err(UiText::plain("written.long-line").with("line", excerpt(&output.stdout)));
            }
            if output.is_stdout_closed {
                let not_json = output.not_json_error();
                drop(output);
                return Err(self.exit_error(not_json));
            }

            let remaining = limit.saturating_sub(start.elapsed());
            if remaining.is_zero() || is_cancelled() {
                let kind = ErrorKind::Program(ProgramError::TimedOut { is_at_start });
                return Err(output.timeout_error(limit).of_kind(kind));
            }
            if let Some(catalog) = announcer.take_if(|_| start.elapsed() >= SLOW_START) {
                let problem = output.timeout_error(SLOW_START);
                let text = UiText::plain("written.slow-start").with("problem", problem);
                report::print_notice(&text.with("seconds", limit.as_secs()), catalog);
            }
            output = self.output.wait_for_change(output, remaining.min(CANCEL_POLL_INTERVAL));
        }
    }

    /// The error for a program that has ended. Its own error message is preferred to `not_json`.
    fn exit_error(&self, not_json: Option<UiText>) -> UiText {
        let Some(summary) = error_summary(&self.output.wait_for_stderr(EXIT_GRACE)) else {
            return not_json.unwrap_or_else(|| {
                UiText::plain("written.ended-silently")
                    .of_kind(ErrorKind::Program(ProgramError::Exited { has_message: false }))
            });
        };

        // The first request may be to blame, so see what the program does without one.
        let is_startup_error =
            !self.has_answered && error_without_requests(&self.command).is_some_and(|error| error == summary);
        let (key, error) = if is_startup_error {
            ("written.no-start", ProgramError::NotStarted)
        } else {
            ("written.ended", ProgramError::Exited { has_message: true })
        };
        UiText::plain(key).of_kind(ErrorKind::Program(error)).with("words", summary)
    }

    /// Closes the server's input, and returns its standard error once it exits or the time is up.
    fn shut_down(mut self, timeout: Duration) -> String {
        // Dropping the sender ends the thread that owns the input.
        let (disconnected, _) = channel();
        self.input = disconnected;
        self.output.wait_for_stderr(timeout)
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        lifetime::kill(&mut self.child);
    }
}

/// Starts the thread that writes the requests. A program that does not read its input blocks only that thread.
fn write_in_background(mut stdin: ChildStdin, requests: Receiver<Vec<u8>>) {
    std::thread::spawn(move || {
        for bytes in requests {
            if stdin.write_all(&bytes).is_err() {
                break;
            }
        }
    });
}

/// Passes the unsent requests to the writing thread.
fn flush(unsent: &mut Vec<u8>, input: &Sender<Vec<u8>>) {
    if !unsent.is_empty() {
        // If the program is gone, the caller finds out when it waits for the response.
        let _ = input.send(std::mem::take(unsent));
    }
}

/// Starts a program and closes its input at once. Returns the summary of its error, if it prints one.
fn error_without_requests(command: &ServerCommand) -> Option<String> {
    let process = ServerProcess::start(command).ok()?;
    error_summary(&process.shut_down(command.limits.start))
}

/// What a program prints, apart from its response, when it gets only this request.
pub fn debug_output(command: &ServerCommand, request: &str) -> String {
    let Ok(mut process) = ServerProcess::start(command) else { return String::new() };
    let _ = process.ask(request);

    let shared = process.output.clone();
    let stderr = process.shut_down(EXIT_GRACE);

    // Looking for another response moves the lines after the first one to the debug output.
    let mut output = shared.lock();
    output.take_response();
    String::from_utf8_lossy(&output.non_response_lines).into_owned() + &stderr
}
