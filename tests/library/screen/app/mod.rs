//! The screens besides the lab and the lessons, and what all screens share: themes, widgets and the browser's controls.

mod addresses;
pub mod browser;
mod earlier_runs;
pub mod fact_check;
pub mod home;
mod node_names;
mod practice;
mod shared_runs;
mod text_layout;
mod themes;
pub mod touch;
mod touch_texts;
mod tradeoffs;
mod widgets;
