//! A running server process. Lines on its standard output that are not responses are kept as debug output.

use super::locked;
use crate::cli::report::print_error;
use crate::model::UiText;
use crate::model::text::clip;
use crate::storage::files;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Condvar, Mutex};
use std::time::{Duration, Instant};

/// The time limit for a response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);
/// The limit for the first response, which includes the start.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The limit for the first response if the command may compile the program.
const COMPILE_TIMEOUT: Duration = Duration::from_secs(90);
const COMPILERS: [&str; 7] = ["&&", ";", "go ", "cargo", "java", "npx", "make"];
/// The limits for a line and for the kept standard error, in bytes.
const MAX_LINE: usize = 1 << 20;
const MAX_STDERR_BYTES: usize = 1 << 13;
/// Requests are written together once they have this many bytes, or when a response is needed.
const BATCH_BYTES: usize = 3_000;
/// How long to wait for the last output of a program that has ended.
const EXIT_GRACE: Duration = Duration::from_millis(500);
/// How many lines of an error are shown. In Python, they are the location, the source line and the message.
const MAX_SUMMARY_LINES: usize = 3;
/// Longer lines are cut in messages, in characters.
const MAX_SHOWN_CHARS: usize = 120;

/// Whether the standard error and debug output of programs are passed on.
static FORWARD_STDERR: AtomicBool = AtomicBool::new(false);

/// Passes on the standard error of programs from now on.
pub fn show_errors() {
    FORWARD_STDERR.store(true, Ordering::Relaxed);
}

/// Whether the results of the running programs are no longer needed.
static CANCELLED: AtomicBool = AtomicBool::new(false);

/// While this is set, requests fail at once and no program starts. Setting it stops all running programs.
pub fn set_cancelled(is_cancelled: bool) {
    CANCELLED.store(is_cancelled, Ordering::SeqCst);
    if is_cancelled {
        kill_all();
    }
}

pub fn is_cancelled() -> bool {
    CANCELLED.load(Ordering::SeqCst)
}

/// Process groups to stop when this program ends.
static GROUPS: Mutex<Vec<u32>> = Mutex::new(Vec::new());

/// Stops all running programs.
pub fn kill_all() {
    for group in locked(&GROUPS).drain(..) {
        end(group);
    }
}

#[cfg(unix)]
fn end(group: u32) {
    use rustix::process::{Pid, Signal, kill_process_group};
    if let Some(group) = i32::try_from(group).ok().and_then(Pid::from_raw) {
        // It may already have ended.
        let _ = kill_process_group(group, Signal::KILL);
    }
}

/// Stops a process and all of its descendants.
#[cfg(windows)]
fn end(process: u32) {
    let mut command = Command::new("taskkill");
    command.args(["/T", "/F", "/PID", &process.to_string()]);
    // It may already have ended.
    let _ = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status();
}

/// Stops all servers on a panic or a signal. After a signal, synod exits too, unless `is_handled` returns true.
pub fn kill_on_signal(is_handled: fn(i32) -> bool) {
    let before = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        kill_all();
        before(panic);
    }));
    #[cfg(unix)]
    {
        use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
        // Without signal handling, programs still end when their input is closed.
        let Ok(mut signals) = signal_hook::iterator::Signals::new([SIGINT, SIGTERM, SIGHUP, SIGQUIT]) else {
            return;
        };
        std::thread::spawn(move || {
            for signal in signals.forever() {
                // If synod exits, the lock keeps other servers from starting in the meantime.
                let mut groups = locked(&GROUPS);
                groups.drain(..).for_each(end);
                if !is_handled(signal) {
                    // The terminal may be waiting for a key.
                    let _ = crossterm::terminal::disable_raw_mode();
                    let _ = signal_hook::low_level::emulate_default_handler(signal);
                }
            }
        });
    }
    #[cfg(not(unix))]
    let _ = is_handled;
}

/// Unread output of a program.
#[derive(Debug, Default)]
struct ServerOutput {
    out: Vec<u8>,
    errors: Vec<u8>,
    /// The lines of standard output that were not responses.
    printed: Vec<u8>,
    /// Whether standard output and standard error are closed.
    ended: [bool; 2],
}

impl ServerOutput {
    /// Removes complete lines from the unread output until one of them ends with a response, and returns that response.
    fn take_response(&mut self) -> Option<String> {
        let mut read = 0;
        let mut response = None;
        for line in self.out.split_inclusive(|byte| *byte == b'\n').take_while(|line| line.ends_with(b"\n")) {
            read += line.len();
            let line = String::from_utf8_lossy(line);
            let (printed, found) = split_response(line.trim_start_matches('\u{feff}').trim_end());
            if !printed.is_empty() {
                let printed = format!("{printed}\n");
                if FORWARD_STDERR.load(Ordering::Relaxed) {
                    print_error(&printed);
                }
                self.printed.extend(printed.bytes());
            }
            response = found.map(String::from);
            if response.is_some() {
                break;
            }
        }
        self.out.drain(..read);
        self.printed.drain(..self.printed.len().saturating_sub(MAX_STDERR_BYTES));
        response
    }
}

/// Splits a line into debug output and a response. It has both if a debug print did not end its line.
fn split_response(line: &str) -> (&str, Option<&str>) {
    let is_response = |text: &str| match serde_json::from_str::<Option<BTreeMap<String, IgnoredAny>>>(text) {
        Ok(None) => true,
        // An object with `me` is a request that the program printed.
        Ok(Some(fields)) => {
            let has = |name: &str| fields.contains_key(name);
            fields.is_empty() || (has("state") || has("sent") || has("disk")) && !has("me")
        }
        Err(_) => false,
    };
    if is_response(line) {
        return ("", Some(line.trim_start()));
    }
    let starts = [line.rfind("{\"state\""), line.rfind("{\"sent\"")];
    match starts.into_iter().flatten().find(|start| is_response(&line[*start..])) {
        Some(start) => (&line[..start], Some(line[start..].trim_start())),
        None => (line, None),
    }
}

#[derive(Debug)]
pub struct ServerProcess {
    child: Child,
    requests: Sender<Vec<u8>>,
    output: Arc<(Mutex<ServerOutput>, Condvar)>,
    /// The time limit for the next response.
    timeout: Duration,
    command: String,
    /// Whether it has answered a request.
    has_answered: bool,
    /// The requests that are not written yet, and how many have no response yet.
    unsent: Vec<u8>,
    unanswered: usize,
}

impl ServerProcess {
    pub fn start(command: &str) -> Result<ServerProcess, UiText> {
        if is_cancelled() {
            return Err(UiText::plain("written.no-answer"));
        }
        let mut shell = shell(command);
        // Python would otherwise iterate over sets in a different order in each run.
        shell.env("PYTHONHASHSEED", std::env::var_os("PYTHONHASHSEED").unwrap_or_else(|| "0".into()));
        shell.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());

        // The lock makes a signal wait until the new process is in the list.
        let mut groups = locked(&GROUPS);
        let mut child =
            shell.spawn().map_err(|error| files::io_error("written.start", command, &error).what)?;
        groups.push(child.id());
        drop(groups);

        let output = Arc::<(Mutex<ServerOutput>, Condvar)>::default();
        let (requests, asked) = channel::<Vec<u8>>();
        if let (Some(mut stdin), Some(out), Some(errors)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        {
            // A separate thread, because a program that does not read its input would block this one.
            std::thread::spawn(move || asked.iter().all(|request| stdin.write_all(&request).is_ok()));
            listen(out, output.clone(), 0);
            listen(errors, output.clone(), 1);
        }

        let compiles = COMPILERS.iter().any(|word| command.contains(word));
        Ok(ServerProcess {
            child,
            requests,
            output,
            timeout: if compiles { COMPILE_TIMEOUT } else { STARTUP_TIMEOUT },
            has_answered: false,
            unsent: Vec::new(),
            unanswered: 0,
            command: command.into(),
        })
    }

    /// Sends a request and waits for the response.
    pub fn ask(&mut self, request: &str) -> Result<Arc<str>, UiText> {
        self.send(request)?;
        self.receive()
    }

    /// Queues a request. Responses come in the order of the requests.
    pub fn send(&mut self, request: &str) -> Result<(), UiText> {
        self.expect_silence()?;
        self.unanswered += 1;
        self.unsent.extend_from_slice(request.as_bytes());
        self.unsent.push(b'\n');
        if self.unsent.len() >= BATCH_BYTES {
            // If the program is gone, there will be no response.
            let _ = self.requests.send(std::mem::take(&mut self.unsent));
        }
        Ok(())
    }

    /// Checks that there is no response without a request, and forgets the debug output so far.
    pub fn expect_silence(&self) -> Result<(), UiText> {
        // Output from before the first request belongs to it.
        if self.has_answered && self.unanswered == 0 {
            let mut output = locked(&self.output.0);
            if let Some(line) = output.take_response() {
                return Err(UiText::plain("written.second-line").with("line", shown(line.as_bytes())));
            }
            output.errors.clear();
            output.printed.clear();
        }
        Ok(())
    }

    /// Waits for the response to the oldest unanswered request.
    pub fn receive(&mut self) -> Result<Arc<str>, UiText> {
        let (mutex, condvar) = &*self.output;
        let mut output = locked(mutex);
        let begun = Instant::now();
        loop {
            if let Some(response) = output.take_response() {
                self.timeout = RESPONSE_TIMEOUT;
                self.has_answered = true;
                self.unanswered = self.unanswered.saturating_sub(1);
                return Ok(response.into());
            }
            if !self.unsent.is_empty() {
                let _ = self.requests.send(std::mem::take(&mut self.unsent));
            }
            if output.out.len() > MAX_LINE {
                return Err(UiText::plain("written.long-line").with("line", shown(&output.out)));
            }
            let left = self.timeout.saturating_sub(begun.elapsed());
            if output.ended[0] || left.is_zero() || is_cancelled() {
                break;
            }
            output =
                condvar.wait_timeout(output, left.min(EXIT_GRACE)).unwrap_or_else(|held| held.into_inner()).0;
        }

        let last_printed =
            String::from_utf8_lossy(&output.printed).lines().last().map(|line| shown(line.as_bytes()));
        let no_response = last_printed.map(|line| UiText::plain("written.no-json").with("line", line));
        if !output.ended[0] {
            if let Some(why) = no_response.filter(|_| output.out.is_empty()) {
                return Err(why);
            }
            let key = if output.out.is_empty() { "written.hangs" } else { "written.half-line" };
            let seconds = self.timeout.as_secs();
            return Err(UiText::plain(key).with("seconds", seconds).with("line", shown(&output.out)));
        }

        let is_open = |output: &mut ServerOutput| !output.ended[1];
        let last = condvar.wait_timeout_while(output, EXIT_GRACE, is_open);
        let output = last.unwrap_or_else(|held| held.into_inner()).0;
        let summary = error_summary(&String::from_utf8_lossy(&output.errors));
        drop(output);
        Err(match summary {
            Some(summary) if !self.has_answered && fails_on_startup(&self.command, &summary) => {
                UiText::plain("written.no-start").with("words", summary)
            }
            Some(summary) => UiText::plain("written.ended").with("words", summary),
            None => no_response.unwrap_or_else(|| UiText::plain("written.ended-silently")),
        })
    }
}

/// What a program prints, apart from its response, when it gets only this request.
pub fn debug_output(command: &str, request: &str) -> String {
    let Ok(mut running) = ServerProcess::start(command) else { return String::new() };
    let _ = running.ask(request);
    let output = running.output.clone();
    let errors = running.last_errors(EXIT_GRACE);
    let mut output = locked(&output.0);
    output.take_response();
    String::from_utf8_lossy(&output.printed).into_owned() + &errors
}

/// Whether the server fails on startup: given no request at all, it exits with the same error.
fn fails_on_startup(command: &str, summary: &str) -> bool {
    let Ok(running) = ServerProcess::start(command) else { return false };
    let timeout = running.timeout;
    error_summary(&running.last_errors(timeout)).is_some_and(|text| text == summary)
}

impl ServerProcess {
    /// Closes the server's input and returns its standard error once it exits.
    fn last_errors(mut self, timeout: Duration) -> String {
        self.requests = channel().0;
        let (mutex, condvar) = &*self.output;
        let is_open = |output: &mut ServerOutput| !output.ended[1];
        let output = condvar.wait_timeout_while(locked(mutex), timeout, is_open);
        let output = output.unwrap_or_else(|held| held.into_inner()).0;
        String::from_utf8_lossy(&output.errors).into_owned()
    }
}

impl Drop for ServerProcess {
    fn drop(&mut self) {
        let id = self.child.id();
        locked(&GROUPS).retain(|group| *group != id);
        end(id);
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// A shell in its own process group, so that all its child processes can be stopped.
#[cfg(unix)]
fn shell(command: &str) -> Command {
    use std::os::unix::process::CommandExt;
    let mut shell = Command::new("/bin/sh");
    shell.arg("-c").arg(command).process_group(0);
    shell
}

/// With `/S`, `cmd` removes the outer quotes and runs the rest unchanged. It does not understand the escapes that
/// [`Command::arg`] would add.
#[cfg(windows)]
fn shell(command: &str) -> Command {
    use std::os::windows::process::CommandExt;
    let mut shell = Command::new("cmd");
    shell.args(["/S", "/C"]).raw_arg(format!("\"{command}\""));
    shell
}

/// Collects a server's standard output (`index` 0) or standard error (1).
fn listen(mut from: impl Read + Send + 'static, output: Arc<(Mutex<ServerOutput>, Condvar)>, index: usize) {
    std::thread::spawn(move || {
        let mut bytes = [0; 1 << 14];
        loop {
            let count = from.read(&mut bytes).unwrap_or(0);
            if index == 1 && FORWARD_STDERR.load(Ordering::Relaxed) {
                print_error(&String::from_utf8_lossy(&bytes[..count]));
            }
            let (mutex, condvar) = &*output;
            let mut output = locked(mutex);
            let buffer = if index == 0 { &mut output.out } else { &mut output.errors };
            buffer.extend_from_slice(&bytes[..count]);
            let surplus = if index == 0 { 0 } else { buffer.len().saturating_sub(MAX_STDERR_BYTES) };
            buffer.drain(..surplus);
            // Stops reading endless output.
            let is_over = count == 0 || buffer.len() > 2 * MAX_LINE;
            output.ended[index] = is_over;
            condvar.notify_all();
            if is_over {
                return;
            }
        }
    });
}

fn shown(bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(bytes);
    clip(text.lines().next().unwrap_or_default(), MAX_SHOWN_CHARS).into()
}

/// The most useful lines of standard error: the last one that names an error, with the location around it.
fn error_summary(errors: &str) -> Option<String> {
    let is_mark = |line: &str| line.chars().all(|ch| "^~ ".contains(ch));
    let lines: Vec<&str> = errors.lines().map(str::trim).filter(|line| !is_mark(line)).collect();
    let names = |line: &&str| {
        let line = line.to_lowercase();
        ["error", "exception", "panicked", "panic:"].iter().any(|word| line.contains(word))
    };
    let text = lines.iter().rposition(names).or(lines.len().checked_sub(1))?;
    let first = (text + 1).saturating_sub(MAX_SUMMARY_LINES);
    let last = lines.len().min(first + MAX_SUMMARY_LINES);
    Some(lines[first..last].join(" / "))
}
