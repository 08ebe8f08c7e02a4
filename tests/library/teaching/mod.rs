//! Lessons without a screen: parsing, proofs, mistakes, and a learner's progress.

mod article;
mod authoring;
mod built_in;
mod check_reports;
mod conclusions;
pub mod course;
mod edits;
mod exercises;
mod figure_8;
mod fixed_words;
pub mod glossary;
mod index;
mod invalid_values;
mod limits;
mod minutes;
pub mod missions;
mod mutants;
mod option_lengths;
mod runner;
mod texts;
mod warnings;
