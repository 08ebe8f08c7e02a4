//! Experiments over many runs.

pub mod tradeoffs;
