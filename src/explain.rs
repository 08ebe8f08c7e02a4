//! Says what happened in a run, and why.
//!
//! [`step`] describes what a step or a phase did. [`why`] answers questions about causes, and about what did not happen.
//! [`pseudocode`] finds the lines that a step ran, and `inspect` compares a message with the state of its receiver.

#[cfg(feature = "screen")]
pub(crate) mod inspect;
pub mod pseudocode;
pub(crate) mod step;
pub mod why;
