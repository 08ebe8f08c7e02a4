//! The keys that every screen shares: moving in a list, the way back, the help, text fields and unbound keys.

mod common_keys;
pub mod contexts;
pub mod help_pages;
mod labels;
mod looking_around;
mod selection;
mod steady;
mod text_fields;
mod way_back;
