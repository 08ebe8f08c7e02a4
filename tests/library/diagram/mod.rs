//! What a diagram shows, and where.

pub mod contents;
pub mod placement;
