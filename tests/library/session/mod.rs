//! A run and questions about it: expressions, suggestions, causes and effects, twins and branches.

mod clients;
mod compare;
mod completion;
mod given;
mod given_lines;
mod given_logs;
mod guarantees;
mod isolate;
mod notations;
mod runs;
mod screen_words;
mod separate_roles;
mod short_commands;
mod twin;
