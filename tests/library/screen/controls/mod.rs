//! How the user drives the lab: keys, menus, the mouse, faults, playback and saved runs.

mod crashes;
mod elections;
mod footer;
mod given;
mod help;
mod input_method;
mod key_hints;
pub mod lab;
mod menus;
mod motion;
mod mouse;
mod network;
mod new_run;
mod palette;
mod phases;
mod playback;
mod refused_keys;
mod requests;
mod saved_runs;
mod separate_roles;
mod slow_links;
mod slow_views;
mod undo;
