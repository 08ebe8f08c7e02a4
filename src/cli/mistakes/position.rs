//! Where each command takes each kind of word. For example, `play` takes a script as an argument, and `search` takes
//! it after `--from`.

use super::kind::WordKind;

/// The commands that start a simulated cluster, and so share its options.
const RUN_A_CLUSTER: [&str; 6] = ["lab", "play", "diagram", "measure", "search", "what-if"];

/// A position on a command line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ArgumentPosition {
    /// A positional argument.
    Positional,
    /// The value of the option with this flag.
    ValueOfFlag(&'static str),
}

/// Where a command takes a kind of word, if it takes it at all.
pub fn position_for(command: &str, kind: WordKind) -> Option<ArgumentPosition> {
    let runs_cluster = RUN_A_CLUSTER.contains(&command);
    let position = match (kind, command) {
        (WordKind::Protocol, "new-lesson") => ArgumentPosition::ValueOfFlag("--protocol"),
        (WordKind::Protocol, "write" | "try" | "practice" | "rules" | "facts") => {
            ArgumentPosition::Positional
        }
        (WordKind::Protocol, _) if runs_cluster => ArgumentPosition::Positional,

        (WordKind::Script, "search") => ArgumentPosition::ValueOfFlag("--from"),
        (WordKind::Script, "lab" | "play" | "diagram" | "measure" | "page") => ArgumentPosition::Positional,
        (WordKind::Trace, "lab" | "play" | "diagram" | "page" | "judge") => ArgumentPosition::Positional,
        (WordKind::Lesson, "learn" | "page") => ArgumentPosition::Positional,
        (WordKind::LessonFile, "learn" | "page" | "check") => ArgumentPosition::Positional,
        (WordKind::ClientHistory, "linearizable") => ArgumentPosition::Positional,
        (WordKind::ProgressFile, "progress") => ArgumentPosition::Positional,
        (WordKind::OutputFile, "diagram" | "page") => ArgumentPosition::ValueOfFlag("-o"),

        (WordKind::ProgrammingLanguage, "write" | "trace-lines") => ArgumentPosition::Positional,
        (WordKind::ServerCommand, "try") => ArgumentPosition::Positional,
        (WordKind::ServerCommand, _) if runs_cluster => ArgumentPosition::ValueOfFlag("--server"),

        (WordKind::Expression, "search") => ArgumentPosition::ValueOfFlag("--until"),
        (WordKind::Expression, "measure") => ArgumentPosition::ValueOfFlag("--value"),
        (WordKind::Bug, _) if runs_cluster => ArgumentPosition::ValueOfFlag("--bug"),
        (WordKind::ProtocolOption, _) if runs_cluster => ArgumentPosition::ValueOfFlag("--option"),
        (WordKind::Number, _) if runs_cluster => ArgumentPosition::ValueOfFlag("--nodes"),
        _ => return None,
    };
    Some(position)
}

/// Whether a command takes a kind of word anywhere.
pub fn accepts_kind(command: &str, kind: WordKind) -> bool {
    position_for(command, kind).is_some()
}
