//! The simulator: its history, its random draws and a lossy network.

pub mod history;
pub mod loss;
pub mod random_draws;
