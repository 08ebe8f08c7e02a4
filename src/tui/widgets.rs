//! What several screens draw with: the painter, frames, text, and the parts of the picture of a cluster.

pub(crate) mod board;
pub(crate) mod chart;
pub(crate) mod clients;
pub mod frame;
pub mod hit_map;
pub mod input;
pub(crate) mod lanes;
pub(crate) mod list;
pub(crate) mod map;
pub mod node_table;
pub mod paint;
pub mod playback;
pub(crate) mod sheet;
pub mod torn;
pub mod touch;
pub mod tracker;
