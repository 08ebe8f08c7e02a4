//! Where each command takes each kind of word. For example, `play` takes a script as an argument, and `search` takes
//! it after `--from`.

use super::kind::Kind;

/// The commands that start a simulated cluster, and so share its options.
const RUN_A_CLUSTER: [&str; 6] = ["lab", "play", "diagram", "measure", "search", "what-if"];

/// A position on a command line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ArgumentPosition {
    /// A positional argument.
    Argument,
    /// The value of the option with this flag.
    After(&'static str),
}

/// Where a command takes a kind of word, if it takes it at all.
pub fn slot_for(command: &str, kind: Kind) -> Option<ArgumentPosition> {
    let runs_cluster = RUN_A_CLUSTER.contains(&command);
    let slot = match (kind, command) {
        (Kind::Protocol, "new-lesson") => ArgumentPosition::After("--protocol"),
        (Kind::Protocol, "write" | "try" | "practice" | "rules" | "facts") => ArgumentPosition::Argument,
        (Kind::Protocol, _) if runs_cluster => ArgumentPosition::Argument,

        (Kind::Script, "search") => ArgumentPosition::After("--from"),
        (Kind::Script, "lab" | "play" | "diagram" | "measure" | "page") => ArgumentPosition::Argument,
        (Kind::Trace, "lab" | "play" | "diagram" | "page" | "judge") => ArgumentPosition::Argument,
        (Kind::Lesson, "learn" | "page") => ArgumentPosition::Argument,
        (Kind::LessonFile, "learn" | "page" | "check") => ArgumentPosition::Argument,
        (Kind::History, "linearizable") => ArgumentPosition::Argument,
        (Kind::Progress, "progress") => ArgumentPosition::Argument,
        (Kind::Output, "diagram" | "page") => ArgumentPosition::After("-o"),

        (Kind::Language, "write" | "trace-lines") => ArgumentPosition::Argument,
        (Kind::Server, "try") => ArgumentPosition::Argument,
        (Kind::Server, _) if runs_cluster => ArgumentPosition::After("--server"),

        (Kind::Expression, "search") => ArgumentPosition::After("--until"),
        (Kind::Expression, "measure") => ArgumentPosition::After("--value"),
        (Kind::Bug, _) if runs_cluster => ArgumentPosition::After("--bug"),
        (Kind::Setting, _) if runs_cluster => ArgumentPosition::After("--option"),
        (Kind::Number, _) if runs_cluster => ArgumentPosition::After("--nodes"),
        _ => return None,
    };
    Some(slot)
}

/// Whether a command takes a kind of word anywhere.
pub fn takes(command: &str, kind: Kind) -> bool {
    slot_for(command, kind).is_some()
}
