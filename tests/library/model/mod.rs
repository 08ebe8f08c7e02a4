//! The shared types: values, data structures and the check of linearizability.

pub mod data_structures;
pub mod linearizability;
pub mod lookalikes;
pub mod stored_names;
pub mod values;
