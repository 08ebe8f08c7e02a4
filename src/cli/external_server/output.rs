//! Collects the output of a server program, and finds the responses in it.
//!
//! A response is one line of JSON on standard output. Learners also print there to debug, so any other line is kept as
//! debug output and is not an error by itself.

use super::TimeLimits;
use super::locked;
use crate::cli::report::print_error;
use crate::model::UiText;
use crate::util::text::clip;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;
use std::io::Read;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The limit for one line of standard output.
pub const MAX_LINE_BYTES: usize = 1 << 20;
/// Only the end of standard error and of the debug output is kept.
const MAX_KEPT_BYTES: usize = 1 << 13;
const READ_BUFFER_BYTES: usize = 1 << 14;
/// How many lines of an error are shown. In Python, they are the location, the source line and the message.
const MAX_SUMMARY_LINES: usize = 3;
/// Longer lines are cut in messages.
const MAX_SHOWN_CHARS: usize = 120;

/// Whether the standard error and debug output of programs are passed on.
static FORWARD_STDERR: AtomicBool = AtomicBool::new(false);

/// Passes on the standard error and the debug output of programs from now on.
pub fn enable_stderr_forwarding() {
    FORWARD_STDERR.store(true, Ordering::Relaxed);
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Stream {
    Stdout,
    Stderr,
}

/// The output of a program, shared with the threads that read it.
#[derive(Debug, Default)]
pub struct SharedOutput {
    output: Mutex<ServerOutput>,
    changed: Condvar,
}

impl SharedOutput {
    pub fn lock(&self) -> MutexGuard<'_, ServerOutput> {
        locked(&self.output)
    }

    /// Releases the lock until more output arrives or the time is up.
    pub fn wait_for_change<'a>(
        &self,
        output: MutexGuard<'a, ServerOutput>,
        timeout: Duration,
    ) -> MutexGuard<'a, ServerOutput> {
        let (output, _) = self.changed.wait_timeout(output, timeout).unwrap_or_else(PoisonError::into_inner);
        output
    }

    /// Waits until standard error is closed or the time is up, and returns what it holds.
    pub fn wait_for_stderr(&self, timeout: Duration) -> String {
        let result = self.changed.wait_timeout_while(self.lock(), timeout, |output| !output.is_stderr_closed);
        let (output, _) = result.unwrap_or_else(PoisonError::into_inner);
        String::from_utf8_lossy(&output.stderr).into_owned()
    }
}

/// Starts a thread that collects one of a server's streams.
pub fn collect_in_background(
    mut pipe: impl Read + Send + 'static,
    stream: Stream,
    shared: Arc<SharedOutput>,
) {
    std::thread::spawn(move || {
        let mut buffer = [0; READ_BUFFER_BYTES];
        loop {
            let count = pipe.read(&mut buffer).unwrap_or(0);
            let bytes = &buffer[..count];
            if stream == Stream::Stderr && FORWARD_STDERR.load(Ordering::Relaxed) {
                print_error(&String::from_utf8_lossy(bytes));
            }

            let is_closed = shared.lock().append(stream, bytes);
            shared.changed.notify_all();
            if is_closed {
                return;
            }
        }
    });
}

/// The output of a program that has not been used yet.
#[derive(Debug, Default)]
pub struct ServerOutput {
    /// The part of standard output that has not been searched for responses.
    pub stdout: Vec<u8>,
    pub stderr: Vec<u8>,
    /// The lines of standard output that were not responses.
    pub non_response_lines: Vec<u8>,
    pub is_stdout_closed: bool,
    is_stderr_closed: bool,
}

impl ServerOutput {
    /// Adds bytes that were read from a stream, and returns whether it is closed. No bytes mean its end.
    fn append(&mut self, stream: Stream, bytes: &[u8]) -> bool {
        match stream {
            Stream::Stdout => {
                self.stdout.extend_from_slice(bytes);
                // Stop reading endless output.
                self.is_stdout_closed = bytes.is_empty() || self.stdout.len() > 2 * MAX_LINE_BYTES;
                self.is_stdout_closed
            }
            Stream::Stderr => {
                self.stderr.extend_from_slice(bytes);
                keep_only_end(&mut self.stderr);
                self.is_stderr_closed = bytes.is_empty();
                self.is_stderr_closed
            }
        }
    }

    /// Removes complete lines from standard output until one of them ends with a response, and returns that response.
    pub fn take_response(&mut self) -> Option<String> {
        let lines = self.stdout.split_inclusive(|byte| *byte == b'\n');
        let complete_lines = lines.take_while(|line| line.ends_with(b"\n"));

        let mut consumed = 0;
        let mut response = None;
        for line in complete_lines {
            consumed += line.len();
            let line = String::from_utf8_lossy(line);
            let (debug_text, found) = split_response(line.trim_start_matches('\u{feff}').trim_end());
            if !debug_text.is_empty() {
                add_debug_line(&mut self.non_response_lines, debug_text);
            }
            if let Some(found) = found {
                response = Some(String::from(found));
                break;
            }
        }

        self.stdout.drain(..consumed);
        keep_only_end(&mut self.non_response_lines);
        response
    }

    /// The error for a program that printed a line which is not a response, if it did.
    pub fn not_json_error(&self) -> Option<UiText> {
        let debug = String::from_utf8_lossy(&self.non_response_lines);
        let last_line = debug.lines().last()?;
        Some(UiText::plain("written.no-json").with("line", excerpt(last_line.as_bytes())))
    }

    /// The error for a program that is still running, but has not responded in time.
    pub fn timeout_error(&self, timeout: Duration) -> UiText {
        let error = if self.stdout.is_empty() {
            self.not_json_error().unwrap_or_else(|| UiText::plain("written.hangs"))
        } else {
            UiText::plain("written.half-line").with("line", excerpt(&self.stdout))
        };
        error.with("seconds", timeout.as_secs()).with("longer", TimeLimits::longer_than(timeout))
    }
}

fn add_debug_line(debug: &mut Vec<u8>, text: &str) {
    let line = format!("{text}\n");
    if FORWARD_STDERR.load(Ordering::Relaxed) {
        print_error(&line);
    }
    debug.extend(line.bytes());
}

fn keep_only_end(bytes: &mut Vec<u8>) {
    bytes.drain(..bytes.len().saturating_sub(MAX_KEPT_BYTES));
}

/// Splits a line into debug output and a response. It has both if a debug print did not end its line.
fn split_response(line: &str) -> (&str, Option<&str>) {
    if is_response(line) {
        return ("", Some(line.trim_start()));
    }

    for opening in ["{\"state\"", "{\"sent\""] {
        if let Some(start) = line.rfind(opening)
            && is_response(&line[start..])
        {
            return (&line[..start], Some(line[start..].trim_start()));
        }
    }
    (line, None)
}

/// Whether a text is `null`, an empty object, or an object with a field of a response.
fn is_response(text: &str) -> bool {
    let Ok(object) = serde_json::from_str::<Option<BTreeMap<String, IgnoredAny>>>(text) else { return false };
    let Some(fields) = object else { return true };

    // An object with `me` is a request that the program printed.
    let has_response_field = ["state", "sent", "disk"].iter().any(|name| fields.contains_key(*name));
    fields.is_empty() || (has_response_field && !fields.contains_key("me"))
}

/// The first line of some output, short enough for a message.
pub fn excerpt(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    clip(text.lines().next().unwrap_or_default(), MAX_SHOWN_CHARS).into()
}

/// The most useful lines of standard error: the last one that names an error, with the location around it.
pub fn error_summary(stderr: &str) -> Option<String> {
    let lines: Vec<&str> =
        stderr.lines().map(str::trim).filter(|line| !is_blank_or_underline(line)).collect();
    let last_line = lines.len().checked_sub(1)?;
    let error_line = lines.iter().rposition(|line| names_error(line)).unwrap_or(last_line);

    let start = (error_line + 1).saturating_sub(MAX_SUMMARY_LINES);
    let end = lines.len().min(start + MAX_SUMMARY_LINES);
    Some(lines[start..end].join(" / "))
}

/// Whether a line is empty, or only underlines the source code in the line above it.
fn is_blank_or_underline(line: &str) -> bool {
    line.chars().all(|ch| "^~ ".contains(ch))
}

fn names_error(line: &str) -> bool {
    let line = line.to_lowercase();
    ["error", "exception", "panicked", "panic:"].iter().any(|word| line.contains(word))
}
