//! The roles that a column of a table, or a field of a JSON object, can have.

/// The role of a column. Those from `Key` on are the arguments of an operation, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CellRole {
    /// The user has said that it means nothing.
    Ignored,
    Client,
    Start,
    End,
    /// The time from the start to the end.
    Duration,
    /// Whether a row is a call or a return, in a log that has a row for each.
    CallOrReturn,
    /// The time of such a row.
    Time,
    /// The ID that a call shares with its return.
    RequestId,
    Operation,
    /// A word for the outcome, such as `ok` or `timeout`.
    Status,
    /// Whether the operation succeeded.
    SuccessFlag,
    /// An error message, or nothing.
    Error,
    /// Whether a read found its key.
    KeyFound,
    /// Whether a compare-and-set found the expected value.
    CasSucceeded,
    Key,
    Expected,
    /// The value that was written or read.
    Value,
    /// The value that was written.
    WrittenValue,
    /// The value that was read.
    ReadValue,
    /// Whatever came back: the value that was read, or a word for the outcome.
    Result,
    /// An argument without a heading, which is known by its position.
    PositionalArgument,
}

/// The roles as `--column` and the output name them.
const ROLES: [(CellRole, &str); 20] = [
    (CellRole::Client, "client"),
    (CellRole::Start, "start"),
    (CellRole::End, "end"),
    (CellRole::Duration, "duration"),
    (CellRole::CallOrReturn, "event"),
    (CellRole::Time, "time"),
    (CellRole::RequestId, "request"),
    (CellRole::Operation, "operation"),
    (CellRole::Key, "key"),
    (CellRole::Expected, "expected"),
    (CellRole::Value, "value"),
    (CellRole::WrittenValue, "new"),
    (CellRole::ReadValue, "read"),
    (CellRole::Result, "result"),
    (CellRole::Status, "status"),
    (CellRole::SuccessFlag, "ok"),
    (CellRole::Error, "error"),
    (CellRole::KeyFound, "found"),
    (CellRole::CasSucceeded, "swapped"),
    (CellRole::Ignored, "ignore"),
];

impl CellRole {
    /// The length of an array that is indexed by role.
    pub(super) const COUNT: usize = CellRole::PositionalArgument as usize + 1;

    pub(super) fn named(name: &str) -> Option<CellRole> {
        ROLES.iter().find(|(_, known)| *known == name).map(|(column, _)| *column)
    }

    pub(crate) fn name(self) -> &'static str {
        ROLES.iter().find(|(column, _)| *column == self).map_or("", |(_, name)| name)
    }

    pub(crate) fn names() -> impl Iterator<Item = &'static str> {
        ROLES.iter().map(|(_, name)| *name)
    }

    /// Whether the column says how any kind of operation ended.
    pub(super) fn is_status(self) -> bool {
        matches!(self, CellRole::Status | CellRole::SuccessFlag | CellRole::Error)
    }

    /// Whether the column may hold the value of a write.
    pub(super) fn can_be_written(self) -> bool {
        matches!(self, CellRole::Value | CellRole::WrittenValue)
    }

    /// Whether the column holds a key, a value or a result.
    pub(super) fn is_argument(self) -> bool {
        self >= CellRole::Key
    }

    /// Whether only one column can have this role. The user may still add columns to the key.
    pub(super) fn is_unique(self) -> bool {
        (CellRole::Client..=CellRole::Operation).contains(&self)
            || matches!(self, CellRole::Key | CellRole::Expected)
    }
}

/// The columns that every history needs.
pub(super) const REQUIRED: [CellRole; 4] =
    [CellRole::Client, CellRole::Start, CellRole::End, CellRole::Operation];
