//! Runs the real program as a process, with arguments and input.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::mpsc;
use std::time::Duration;

/// Longer than a run takes in the fast and the full tier.
pub const TIMEOUT: Duration = Duration::from_secs(240);

/// Without a locale in the environment, the program would ask macOS or Windows for the user's language.
pub const LOCALE: &str = "en_US.UTF-8";

/// The command that starts Python on this platform.
pub const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

#[derive(Debug)]
pub struct ProcessOutput {
    pub code: Option<i32>,
    pub out: String,
    pub err: String,
}

impl ProcessOutput {
    pub fn of(output: Output) -> ProcessOutput {
        let text = |bytes| String::from_utf8(bytes).unwrap();
        ProcessOutput { code: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
    }
}

/// The variables that change synod's mode, language, appearance or state folder. No test inherits them.
pub const VARIABLES: [&str; 16] = [
    "LANG",
    "LANGUAGE",
    "LC_ALL",
    "LC_CTYPE",
    "LC_MESSAGES",
    "TERM",
    "TMUX",
    "COLORTERM",
    "COLUMNS",
    "LINES",
    "NO_COLOR",
    "NO_MOTION",
    "RUST_BACKTRACE",
    "SYNOD_CATALOG_DIR",
    "SYNOD_REQUIRE_ARGUMENTS",
    "SYNOD_STATE_DIR",
];

/// synod, or a shell that starts it, in English and without the [`VARIABLES`]. The caller must name a state folder.
pub fn isolated_command(program: &str) -> Command {
    let mut command = Command::new(program);
    for name in VARIABLES {
        command.env_remove(name);
    }
    command.env("LANG", LOCALE);
    command
}

/// The [isolated] program in a folder, with separate state.
pub fn synod_command(state: &Path, folder: &Path) -> Command {
    let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
    command.env("SYNOD_REQUIRE_ARGUMENTS", "1");
    command.current_dir(folder).arg("--state-dir").arg(state);
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Whether a compiler or an interpreter works. macOS and Windows have stand-ins for some, which only offer to install
/// them.
pub fn is_installed(program: &str) -> bool {
    let argument = if program == "go" { "version" } else { "--version" };
    let is_installed =
        Command::new(program).arg(argument).output().is_ok_and(|output| output.status.success());
    if !is_installed {
        println!("{program} is not installed, so its test is skipped");
    }
    is_installed
}

/// Sends a signal such as `INT` to a process. A minimal system has `kill` only as a command of its shell.
#[cfg(unix)]
pub fn send_signal(name: &str, pid: u32) {
    let sent = Command::new("sh").args(["-c", &format!("kill -{name} {pid}")]).status();
    assert!(sent.unwrap().success());
}

/// A path as one word for `sh` or `cmd`.
pub fn quoted(path: &Path) -> String {
    format!("\"{}\"", path.display())
}

/// Waits for the end of a run, up to a limit.
pub fn run_to_end(command: Command, input: &str) -> ProcessOutput {
    finish_within(command, input, TIMEOUT)
}

pub fn finish_within(mut command: Command, input: &str, limit: Duration) -> ProcessOutput {
    command.stdin(Stdio::piped());
    let mut child = command.spawn().unwrap_or_else(|error| panic!("{command:?} does not start: {error}"));

    let input = input.to_string();
    let (done, ended) = mpsc::channel();
    std::thread::spawn(move || {
        // A program that reads nothing may have ended already.
        let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
        let _ = done.send(child.wait_with_output());
    });

    let output = ended.recv_timeout(limit).unwrap_or_else(|_| panic!("{command:?} does not end"));
    ProcessOutput::of(output.unwrap())
}

/// Runs the program in a language, with separate folders for its state and its files.
pub fn run(state: &Path, folder: &Path, language: &str, arguments: &[&str], input: &str) -> ProcessOutput {
    let mut command = synod_command(state, folder);
    command.args(["--lang", language]).args(arguments);
    run_to_end(command, input)
}

/// Runs the program in a language, in an empty folder.
pub fn synod(language: &str, arguments: &[&str], input: &str) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    run(&folder.path().join("state"), folder.path(), language, arguments, input)
}

/// Runs the program in English, in a folder that also keeps its state.
pub fn synod_in(folder: &Path, arguments: &[&str]) -> ProcessOutput {
    run(&folder.join("state"), folder, "en", arguments, "")
}

/// Checks that the output has these parts in this order.
pub fn assert_in_order(out: &str, parts: &[&str]) {
    let mut rest = out;
    for part in parts {
        let at = rest.find(part).unwrap_or_else(|| panic!("`{part}` does not come here:\n{rest}"));
        rest = &rest[at + part.len()..];
    }
}
