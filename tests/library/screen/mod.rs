//! The screen without a terminal: keys and clicks in, frames out.
//!
//! A test belongs in the folder of its subject. The files beside the folders drive the screen, or test all of it.

pub mod app;
pub mod controls;
pub mod course;
pub mod keys;
pub mod panes;
pub mod picture;
pub mod words;

mod determinism;
pub mod driver;
pub mod harness;
mod monkey;
mod setups;
mod snapshots;
pub mod walk;
