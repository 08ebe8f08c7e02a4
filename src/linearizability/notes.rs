//! How a file was read, as far as its verdict depends on that, and what the reader could not settle.

use super::parse::{Column, ColumnOverride, Kind, Outcome, Override, StatusOverride};
use std::collections::{BTreeMap, BTreeSet};

/// Every interpretation that the output reports.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ReadingNotes {
    /// The headings or field names in the file's order, each with its role. One that is not known has none.
    pub columns: Vec<(String, Option<Column>)>,
    /// The columns that were not read, although they are not empty.
    pub ignored_columns: BTreeSet<String>,
    /// The columns that may hold results which the check does not use, such as the previous value of a write.
    pub unchecked_columns: Vec<String>,
    /// How often each status occurs.
    pub statuses: BTreeMap<Status, usize>,
    /// A status such as `false` that has left the outcome of a compare-and-set unknown, but may mean a refusal.
    pub possible_refusal: Option<String>,
    /// The column that the results of reads were taken from, unless its role makes that obvious.
    pub reads_from: Option<String>,
    /// The results that were read as `nil`.
    pub nil_words: BTreeSet<String>,
    /// Whether the times were dates. They are now seconds since the first start.
    pub has_dates: bool,
    pub rivals: Vec<Rival>,
    pub doubt: Option<Doubt>,
}

impl ReadingNotes {
    /// Whether a status says how some operation ended.
    pub(crate) fn has_outcomes(&self) -> bool {
        !self.statuses.is_empty()
    }

    pub(super) fn has_role(&self, heading: &str, role: Column) -> bool {
        self.columns.iter().any(|(known, column)| known == heading && *column == Some(role))
    }

    pub(super) fn is_in_column(&self, status: &Status, role: Column) -> bool {
        status.column.as_ref().is_some_and(|heading| self.has_role(heading, role))
    }

    /// Whether a status is in a column for errors, where any text is expected.
    pub(crate) fn is_error_text(&self, status: &Status) -> bool {
        self.is_in_column(status, Column::Error)
    }

    pub(super) fn count(&mut self, status: Status) {
        *self.statuses.entry(status).or_default() += 1;
    }
}

/// A word that says how an operation ended, and what it was taken to mean.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Status {
    /// `None` if the word follows the operation, or replaces its result.
    pub column: Option<String>,
    pub outcome: Outcome,
    pub word: String,
}

/// Another way to read a column or a status, which the contents of the file make plausible.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rival {
    /// The option that selects this reading.
    pub accept: Override,
    /// The option that rules it out.
    pub reject: Override,
    challenges: Challenges,
}

/// The verdicts that a rival can put in doubt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Challenges {
    /// It only adds constraints, so a violation stands.
    Pass,
    /// It only removes constraints, or is plausible only if it explains every result.
    Violation,
    Both,
}

impl Rival {
    pub(super) fn column(heading: &str, role: Column, otherwise: Column, challenges: Challenges) -> Rival {
        let option = |column| Override::Column(ColumnOverride { heading: heading.into(), column });
        Rival { accept: option(role), reject: option(otherwise), challenges }
    }

    /// An unknown status may be this answer, in one kind of operation or in all.
    pub(super) fn answer(kind: Option<Kind>, word: &str, answer: Outcome) -> Rival {
        let option = |outcome| Override::Status(StatusOverride { kind, word: word.into(), outcome });
        Rival { accept: option(answer), reject: option(Outcome::Error), challenges: Challenges::Pass }
    }

    /// An empty status may be an error in this kind of operation.
    pub(super) fn silent_error(kind: Kind) -> Rival {
        let option =
            |outcome| Override::Status(StatusOverride { kind: Some(kind), word: String::new(), outcome });
        Rival {
            accept: option(Outcome::Error),
            reject: option(Outcome::Succeeded),
            challenges: Challenges::Violation,
        }
    }

    pub(super) fn can_change(&self, passes: bool) -> bool {
        match self.challenges {
            Challenges::Pass => passes,
            Challenges::Violation => !passes,
            Challenges::Both => true,
        }
    }
}

/// Why there is no verdict, whatever any [`Rival`] gives: nothing is left to check, or no option can repair the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// This unknown word is why no write, or no read, counts as completed.
    UnknownStatus(String),
    /// These columns of times have different units.
    MixedUnits(String, String),
    /// A read has returned a value that was written only in another spelling.
    Spelling { read: String, written: String },
    /// No read has a result, while these columns are ignored.
    NoResults(Vec<String>),
}

impl Doubt {
    /// Whether a violation stands anyway. An unknown outcome allows everything that any other one does.
    pub(crate) fn spares_violations(&self) -> bool {
        matches!(self, Doubt::UnknownStatus(_))
    }
}
