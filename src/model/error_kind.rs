//! The kinds of errors that some caller treats specially.
//!
//! A [`Diagnostic`], a refusal and a [`Reason`] are public types that identify an error only by the catalog key of its
//! message. This is the one place that reads such a key, so that a renamed message cannot silently change what happens.

use super::{Diagnostic, Reason, UiText};

/// What an error or a warning is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ErrorKind {
    ReadFailed,
    WriteFailed,
    /// There is no terminal that could show the interface.
    NoTerminal,
    ProgressDamaged,
    /// A later version has written the progress.
    ProgressTooNew,

    UnknownVerb,
    UnknownNode,
    UnknownBug,
    UnknownOption,
    /// An argument of a script command is missing, superfluous or malformed.
    BadArgument,
    /// No message is in flight on a route.
    NoMessage,
    /// The messages on a route have other types.
    NoMessageOfKind,
    /// The branch that a run is compared with has no further step.
    BranchEnded,

    /// A lesson lacks a text in one of its languages.
    MissingTranslation,
    /// A lesson lacks a part, which may be one that failed to parse.
    MissingPart,
    /// A lesson's run is valid, but too long to check.
    OverBudget,

    /// A trace ends in the middle of a line.
    PartialLine,
    LinesOutOfOrder,
    IndexesRenumbered,
    /// The fields that a trace omits were taken for zero.
    FieldsTakenForZero,

    Usage(UsageError),
    Program(ProgramError),
    Other,
}

/// What is wrong with a command line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UsageError {
    UnknownCommand,
    UnknownArgument,
    /// A file is one for another command.
    WrongFile,
    Other,
}

/// Why an external program has given no valid response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProgramError {
    NotStarted,
    Exited {
        has_message: bool,
    },
    /// It has sent entries that are not in its log.
    BeyondLog,
    Other,
}

impl ErrorKind {
    /// The kind of the error with this message.
    pub(crate) fn of(message: &UiText) -> ErrorKind {
        ErrorKind::of_key(&message.key)
    }

    fn of_key(key: &str) -> ErrorKind {
        match key {
            "error.read" => ErrorKind::ReadFailed,
            "error.write" => ErrorKind::WriteFailed,
            "error.terminal" | "error.lesson-terminal" | "error.dumb" => ErrorKind::NoTerminal,
            "kept.unreadable" => ErrorKind::ProgressDamaged,
            "kept.newer" => ErrorKind::ProgressTooNew,

            "error.verb" => ErrorKind::UnknownVerb,
            "error.node" => ErrorKind::UnknownNode,
            "error.bug" => ErrorKind::UnknownBug,
            "error.option" => ErrorKind::UnknownOption,
            "error.missing" | "error.too-much" | "error.route" | "error.number" | "error.count"
            | "error.own-link" | "error.place" | "error.two-groups" => ErrorKind::BadArgument,
            "refusal.nothing" => ErrorKind::NoMessage,
            "refusal.nothing-of-kind" => ErrorKind::NoMessageOfKind,
            "compare.ended" => ErrorKind::BranchEnded,

            "check.no-language" => ErrorKind::MissingTranslation,
            "check.claim"
            | "check.claim-unused"
            | "check.many-true"
            | "check.no-aim"
            | "check.no-so"
            | "check.no-why"
            | "check.none-true"
            | "check.other"
            | "check.silent"
            | "check.source-unused" => ErrorKind::MissingPart,
            "check.long-run" | "check.long-lesson" | "check.many-messages" => ErrorKind::OverBudget,

            "error.record-cut" => ErrorKind::PartialLine,
            "error.record-order" => ErrorKind::LinesOutOfOrder,
            "error.record-renumbered" => ErrorKind::IndexesRenumbered,
            "error.record-zero" => ErrorKind::FieldsTakenForZero,

            "usage.command" => ErrorKind::Usage(UsageError::UnknownCommand),
            "usage.argument" => ErrorKind::Usage(UsageError::UnknownArgument),
            "usage.is-script" | "usage.is-trace" | "usage.is-history" | "usage.is-progress"
            | "usage.is-lesson" => ErrorKind::Usage(UsageError::WrongFile),
            _ if key.starts_with("usage.") => ErrorKind::Usage(UsageError::Other),

            "written.no-start" => ErrorKind::Program(ProgramError::NotStarted),
            "written.ended" => ErrorKind::Program(ProgramError::Exited { has_message: true }),
            "written.ended-silently" => ErrorKind::Program(ProgramError::Exited { has_message: false }),
            "written.beyond-log" => ErrorKind::Program(ProgramError::BeyondLog),
            _ if key.starts_with("written.") => ErrorKind::Program(ProgramError::Other),

            _ => ErrorKind::Other,
        }
    }
}

impl Diagnostic {
    /// What the error is about.
    pub(crate) fn kind(&self) -> ErrorKind {
        ErrorKind::of(&self.message)
    }
}

impl Reason {
    /// Why an external program has given no valid response, if that is what the reason records.
    pub(crate) fn program_error(&self) -> Option<ProgramError> {
        match ErrorKind::of_key(self.text_name()) {
            ErrorKind::Program(error) => Some(error),
            _ => None,
        }
    }
}
