//! Starts server programs, and makes sure that none of them outlives synod.
//!
//! A server's command runs in a shell, which may start other processes, such as a compiler. Each shell therefore gets
//! its own process group, and a global list of these groups lets any thread stop them all: on exit, on a signal or a
//! panic, or when their results are no longer needed.

use super::locked;
use std::process::{Child, Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

/// The process groups of the running servers. The id of a group is that of its shell.
static GROUPS: Mutex<Vec<u32>> = Mutex::new(Vec::new());

/// Whether the results of the running programs are no longer needed.
static CANCELLED: AtomicBool = AtomicBool::new(false);

/// Runs a command in a shell, with pipes for all three standard streams.
pub fn spawn(command: &str) -> std::io::Result<Child> {
    let mut shell = shell(command);
    // Python would otherwise iterate over sets in a different order in each run.
    shell.env("PYTHONHASHSEED", std::env::var_os("PYTHONHASHSEED").unwrap_or_else(|| "0".into()));
    // On Windows, it would also write to a pipe in the encoding of the locale.
    shell.env("PYTHONIOENCODING", std::env::var_os("PYTHONIOENCODING").unwrap_or_else(|| "utf-8".into()));
    shell.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());

    // The lock makes a signal wait until the new process is in the list.
    let mut groups = locked(&GROUPS);
    let child = shell.spawn()?;
    groups.push(child.id());
    Ok(child)
}

/// Stops a program that [`spawn`] has started, with all its descendants.
pub fn kill(child: &mut Child) {
    let id = child.id();
    locked(&GROUPS).retain(|group| *group != id);
    kill_group(id);

    let _ = child.kill();
    let _ = child.wait();
}

/// Stops all running programs.
pub fn kill_all() {
    for group in locked(&GROUPS).drain(..) {
        kill_group(group);
    }
}

/// Stops all running programs. Until [`allow_starts`] is called, requests fail at once and no program starts.
pub fn cancel_all() {
    CANCELLED.store(true, Ordering::SeqCst);
    kill_all();
}

/// Lets programs start again after [`cancel_all`].
pub fn allow_starts() {
    CANCELLED.store(false, Ordering::SeqCst);
}

pub fn is_cancelled() -> bool {
    CANCELLED.load(Ordering::SeqCst)
}

/// The signals to which a command reacts by itself. Any other signal ends synod once the servers are stopped.
#[derive(Clone, Copy)]
#[cfg_attr(not(unix), allow(dead_code))]
pub enum HandledSignals {
    None,
    CtrlC,
    All,
    /// All of them, but only while this flag is set.
    AllWhile(&'static AtomicBool),
}

#[cfg(unix)]
impl HandledSignals {
    fn contains(self, signal: i32) -> bool {
        match self {
            HandledSignals::None => false,
            HandledSignals::CtrlC => signal == signal_hook::consts::SIGINT,
            HandledSignals::All => true,
            HandledSignals::AllWhile(flag) => flag.load(Ordering::Relaxed),
        }
    }
}

/// Stops all servers on a panic or a signal from now on.
pub fn kill_on_signal(handled: HandledSignals) {
    let previous_hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        kill_all();
        previous_hook(panic);
    }));

    cfg_select! {
        unix => watch_signals(handled),
        _ => _ = handled,
    }
}

/// Starts the thread that stops the servers when a signal arrives.
#[cfg(unix)]
fn watch_signals(handled: HandledSignals) {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
    // Without signal handling, programs still end when their input is closed.
    let Ok(mut signals) = signal_hook::iterator::Signals::new([SIGINT, SIGTERM, SIGHUP, SIGQUIT]) else {
        return;
    };

    std::thread::spawn(move || {
        for signal in signals.forever() {
            // If synod exits, the lock keeps other servers from starting in the meantime.
            let mut groups = locked(&GROUPS);
            groups.drain(..).for_each(kill_group);

            if !handled.contains(signal) {
                // The terminal may be waiting for a key.
                let _ = crossterm::terminal::disable_raw_mode();
                let _ = signal_hook::low_level::emulate_default_handler(signal);
            }
        }
    });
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

#[cfg(unix)]
fn kill_group(group: u32) {
    use rustix::process::{Pid, Signal, kill_process_group};
    if let Some(group) = i32::try_from(group).ok().and_then(Pid::from_raw) {
        // It may already have ended.
        let _ = kill_process_group(group, Signal::KILL);
    }
}

/// Stops a process and all of its descendants.
#[cfg(windows)]
fn kill_group(process: u32) {
    let mut command = Command::new("taskkill");
    command.args(["/T", "/F", "/PID", &process.to_string()]);
    // It may already have ended.
    let _ = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status();
}
