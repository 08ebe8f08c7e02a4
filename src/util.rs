//! Helpers that know nothing about consensus: text, dates, a persistent map, random numbers and background work.

pub mod background;
pub(crate) mod dates;
pub(crate) mod polled;
pub(crate) mod rng;
pub mod shared_map;
pub(crate) mod source_files;
pub(crate) mod tasks;
pub mod text;
pub mod text_layout;
#[cfg(feature = "terminal")]
pub(crate) mod threads;
#[cfg(not(feature = "terminal"))]
#[path = "util/no_threads.rs"]
pub(crate) mod threads;
