//! Lessons: files that explain a run step by step, and the learner's progress through one.
//!
//! [`read`] parses a file into a [`Lesson`], or reports every error with its line and column. [`markup`] is the markup
//! language of lesson texts, and [`article`] has the tutorial excerpts that some lessons execute. [`playthrough`] plays
//! a lesson once to compute the facts that its texts and questions refer to; a [`Runner`] leads a learner through the
//! result. [`solver`] tells whether an exercise can still be solved, and [`check`] verifies the lesson's claims.
//! [`library()`] lists the built-in lessons, [`course`] is the route through them, [`from_script`] turns incident
//! scripts into lessons, and [`template`] generates starter templates.

pub mod article;
pub(crate) mod cards;
pub mod check;
pub mod course;
pub(crate) mod exam;
pub mod explore;
pub mod file;
pub mod format;
pub mod from_script;
pub(crate) mod groups;
pub(crate) mod index;
mod key_names;
pub mod library;
pub mod markup;
pub(crate) mod measured;
mod migrate;
pub(crate) mod mission;
mod offered;
pub mod playthrough;
pub mod read;
pub mod record;
pub mod runner;
pub mod sheet;
pub(crate) mod solver;
mod spanned;
mod task_hashes;
pub mod template;
pub(crate) mod tracks;

pub use format::Lesson;
pub use library::{lesson, library};
pub use runner::{LessonPosition, Page, Runner};
