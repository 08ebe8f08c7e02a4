//! Conventions for the source code and the message catalogs that the compiler does not check.

#![allow(clippy::unwrap_used, clippy::print_stdout, missing_docs, reason = "tests may panic and print")]

mod architecture;
mod catalog_keys;
mod chinese_terms;
mod comments;
mod computed_keys;
mod environment;
#[path = "../common/folders.rs"]
mod folders;
mod import_cycles;
mod messages;
mod names;
mod packages;
#[cfg(unix)]
mod release;
mod result_widths;
mod screen_tests;
mod source;
mod views;
mod written_tables;
