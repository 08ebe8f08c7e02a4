//! The kinds of errors that some caller treats specially.
//!
//! The code that finds an error gives its message a kind with [`UiText::of_kind`](super::UiText::of_kind).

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
    /// It is still running, but has not responded in time. That says nothing about the response that it would give.
    TimedOut {
        /// Whether this was its first request, so that it may not even have started.
        is_at_start: bool,
    },
    /// It has sent entries that are not in its log.
    BeyondLog,
    Other,
}
