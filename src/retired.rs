//! Released code that synod itself no longer uses, kept for programs that use the library.
//!
//! `old_names.rs` exports each item at its released path. Nothing else may import this module.

#![cfg_attr(test, allow(dead_code, reason = "the unit-test build has no old names"))]

mod case_diagram;
pub mod describe;
pub mod items;
pub mod lessons;
pub mod message_path;
mod methods;
pub mod page_areas;
pub mod placement;
pub mod placement_test;
pub mod recap;
#[cfg(feature = "terminal")]
pub mod search_thread;
pub mod suggestions;
