//! What synod says about a step, and its answers to questions.

pub mod claims;
pub mod explanations;
pub mod obstacles;
pub mod pseudocode;
pub mod steps;
pub mod why;
