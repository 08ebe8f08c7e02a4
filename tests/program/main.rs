//! The program itself, as a process: what it prints, what it keeps, and what it does in a terminal.

#![allow(
    dead_code,
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a test may fail where it stands, and uses its part of what several share"
)]

mod cli;
mod examples;
mod gaps;
mod help;
mod hostile;
mod judge;
mod kept;
mod learn;
mod lessons_by_keys;
mod logs;
mod looks;
mod measure;
mod offered;
mod older;
mod page;
mod practice;
mod program;
mod progress;
#[cfg(unix)]
mod pty;
mod restored;
mod terminal;
mod trial;
mod watch;
