//! What a learner works through: [`lesson`]s, generated [`practice`] questions, and the record of their [`progress`].

pub mod lesson;
pub mod practice;
pub mod progress;
