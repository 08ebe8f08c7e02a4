//! Lets signals end synod when it is process 1, as in a container. Linux ignores a signal to that process unless it has
//! a handler.

use signal_hook::consts::{SIGINT, SIGTERM};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};

/// A shell reports this plus the number of the signal that has ended a program.
pub(crate) const SIGNAL_STATUS: i32 = 128;

/// Each signal, and whether it ends the process at once.
static ENDING: LazyLock<[(i32, Arc<AtomicBool>); 2]> =
    LazyLock::new(|| [SIGINT, SIGTERM].map(|signal| (signal, Arc::new(AtomicBool::new(true)))));

/// Makes Ctrl-C and `docker stop` end process 1 like any other.
pub(crate) fn end_on_signals() {
    if std::process::id() != 1 {
        return;
    }
    for (signal, ends) in ENDING.iter() {
        // If this fails, the signal stays ignored.
        let _ =
            signal_hook::flag::register_conditional_shutdown(*signal, SIGNAL_STATUS + signal, ends.clone());
    }
}

/// Leaves these signals to a command that handles them itself.
pub(crate) fn release_signals(signals: &[i32]) {
    for (_, ends) in ENDING.iter().filter(|(signal, _)| signals.contains(signal)) {
        ends.store(false, Ordering::SeqCst);
    }
}
