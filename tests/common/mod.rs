//! Helpers shared by the `library` and `cli` test executables.

pub mod folders;
pub mod options;
pub mod program;
#[cfg(unix)]
pub mod pty;
pub mod random;
pub mod seeds;
pub mod sessions;
pub mod stopwatch;
pub mod tier;
