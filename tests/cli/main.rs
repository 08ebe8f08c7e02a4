//! The program itself, as a process: what it prints, what it stores, and what it does in a terminal.

#![allow(clippy::unwrap_used, clippy::print_stdout, missing_docs, reason = "tests may panic and print")]

#[allow(dead_code, reason = "each test executable uses only part of it")]
#[path = "../common/mod.rs"]
mod common;

mod appearance;
mod bad_environment;
mod commands;
mod diagram;
mod diagram_phases;
mod examples;
mod file_compat;
mod grader;
mod growth;
mod help;
mod history_assumptions;
mod history_columns;
mod history_forms;
mod history_guesses;
mod history_logs;
mod history_notations;
mod history_pitfalls;
mod history_rounding;
mod history_shapes;
mod history_stamps;
mod history_times;
mod history_verdicts;
mod homework;
mod judge;
mod judge_adapters;
mod judge_blame;
mod judge_clocks;
mod judge_doubts;
mod judge_findings;
mod judge_folders;
mod judge_guesses;
mod judge_input;
mod judge_logs;
mod judge_missing_lines;
mod judge_order;
mod judge_own_runs;
mod judge_processes;
mod learn;
mod lessons_by_keys;
mod linearizable;
mod manual;
mod measure;
mod missions;
mod mistakes;
mod moved_tasks;
mod node_names;
mod outputs;
mod page;
mod play_sentences;
mod practice;
mod printed_commands;
mod progress;
mod progress_class;
mod progress_merge;
mod progress_titles;
mod saved_runs;
mod script_notations;
mod script_status;
mod search;
mod settings;
mod slow_servers;
mod state_folder;
mod state_of_0_17;
mod state_of_0_18;
mod storage;
mod terminal;
mod terminal_restore;
mod watch;
mod what_if;
