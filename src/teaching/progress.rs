//! The learner's progress through the lessons.
//!
//! [`record`] defines what the learner has done, [`store`] saves it, and [`status`] decides what comes next.
//! `course` is the position on the route, `score` counts the answers on it, and `upgrade` moves the results of earlier
//! releases to today's lessons.

pub(crate) mod course;
mod lookup;
mod merge;
pub(crate) mod milestone;
pub mod record;
pub(crate) mod score;
pub mod status;
pub mod store;
mod upgrade;
