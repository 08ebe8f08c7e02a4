//! File access and stored data: settings, and the journals of the lab.
//!
//! This is the only module below the front ends that touches files. Without the `terminal` feature, [`files`]
//! keeps them in memory.

pub(crate) mod comments;
pub mod files;
pub mod journal;
pub(crate) mod lines;
pub mod settings;
