//! The roles that a column of a table, or a field of a JSON object, can have.

/// The role of a column. Those from `Key` on are the arguments of an operation, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Column {
    /// The user has said that it means nothing.
    Ignored,
    Client,
    Start,
    End,
    /// The time from the start to the end.
    Duration,
    /// Whether a row is a call or a return, in a log that has a row for each.
    Event,
    /// The time of such a row.
    Time,
    /// The ID that a call shares with its return.
    Request,
    Operation,
    /// A word for the outcome, such as `ok` or `timeout`.
    Status,
    /// Whether the operation succeeded.
    Flag,
    /// An error message, or nothing.
    Error,
    /// Whether a read found its key.
    Found,
    /// Whether a compare-and-set found the expected value.
    Swapped,
    Key,
    Expected,
    /// The value that was written or read.
    Value,
    /// The value that was written.
    New,
    /// The value that was read.
    Read,
    /// Whatever came back: the value that was read, or a word for the outcome.
    Result,
    /// An argument without a heading, which is known by its position.
    Unnamed,
}

/// The roles as `--column` and the output name them.
const ROLES: [(Column, &str); 20] = [
    (Column::Client, "client"),
    (Column::Start, "start"),
    (Column::End, "end"),
    (Column::Duration, "duration"),
    (Column::Event, "event"),
    (Column::Time, "time"),
    (Column::Request, "request"),
    (Column::Operation, "operation"),
    (Column::Key, "key"),
    (Column::Expected, "expected"),
    (Column::Value, "value"),
    (Column::New, "new"),
    (Column::Read, "read"),
    (Column::Result, "result"),
    (Column::Status, "status"),
    (Column::Flag, "ok"),
    (Column::Error, "error"),
    (Column::Found, "found"),
    (Column::Swapped, "swapped"),
    (Column::Ignored, "ignore"),
];

impl Column {
    /// The length of an array that is indexed by role.
    pub(super) const COUNT: usize = Column::Unnamed as usize + 1;

    pub(super) fn named(name: &str) -> Option<Column> {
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
        matches!(self, Column::Status | Column::Flag | Column::Error)
    }

    /// Whether the column holds a key, a value or a result.
    pub(super) fn is_argument(self) -> bool {
        self >= Column::Key
    }

    /// Whether only one column can have this role. The user may still add columns to the key.
    pub(super) fn is_unique(self) -> bool {
        (Column::Client..=Column::Operation).contains(&self) || matches!(self, Column::Key | Column::Expected)
    }
}

/// The columns that every history needs.
pub(super) const REQUIRED: [Column; 4] = [Column::Client, Column::Start, Column::End, Column::Operation];
