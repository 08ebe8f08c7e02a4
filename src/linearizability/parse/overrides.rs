//! What the user says about a file's columns and statuses. It takes precedence over all built-in names.

use super::call::Kind;
use super::columns::Column;
use super::outcome::Outcome;

/// The values of `--column` and `--status`. Of two that apply, the later one counts.
#[derive(Clone, Default)]
pub(crate) struct Overrides {
    pub columns: Vec<ColumnOverride>,
    pub statuses: Vec<StatusOverride>,
}

/// One of these options.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Override {
    Column(ColumnOverride),
    Status(StatusOverride),
}

/// `NAME=ROLE`
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ColumnOverride {
    pub heading: String,
    pub column: Column,
}

impl ColumnOverride {
    pub(crate) fn parse(text: &str) -> Option<ColumnOverride> {
        let (heading, role) = text.rsplit_once('=')?;
        Some(ColumnOverride { heading: heading.trim().into(), column: Column::named(role.trim())? })
    }

    pub(crate) fn applies_to(&self, heading: &str) -> bool {
        self.heading.eq_ignore_ascii_case(heading)
    }
}

/// `WORD=MEANING`, or for one kind of operation `cas:WORD=MEANING`
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StatusOverride {
    pub kind: Option<Kind>,
    pub word: String,
    pub outcome: Outcome,
}

impl StatusOverride {
    pub(crate) fn parse(text: &str) -> Option<StatusOverride> {
        let (subject, meaning) = text.rsplit_once('=')?;
        let outcome = Outcome::of_meaning(meaning.trim())?;

        // A colon may also belong to the word, as in `error: reset`.
        let (kind, word) = match subject.split_once(':') {
            Some((name, word)) if Kind::named(name).is_some() => (Kind::named(name), word),
            _ => (None, subject),
        };
        Some(StatusOverride { kind, word: word.trim().into(), outcome })
    }
}

impl Overrides {
    pub(in crate::linearizability) fn with(&self, options: impl Iterator<Item = Override>) -> Overrides {
        let mut overrides = self.clone();
        for option in options {
            match option {
                Override::Column(column) => overrides.columns.push(column),
                Override::Status(status) => overrides.statuses.push(status),
            }
        }
        overrides
    }

    /// Whether the column or the status that an option is about already has a meaning.
    pub(in crate::linearizability) fn settles(&self, option: &Override) -> bool {
        match option {
            Override::Column(column) => self.column(&column.heading).is_some(),
            Override::Status(status) => [status.kind, None]
                .into_iter()
                .any(|kind| self.outcome_in_scope(&status.word, kind).is_some()),
        }
    }

    /// A role that only one column can have, but that several were given.
    pub(crate) fn contested_role(&self) -> Option<Column> {
        let effective =
            || self.columns.iter().filter(|given| self.column(&given.heading) == Some(given.column));
        let mut unique = effective().filter(|given| given.column.is_unique() && given.column != Column::Key);
        let contested = unique.find(|given| {
            effective().any(|other| other.column == given.column && !other.applies_to(&given.heading))
        })?;
        Some(contested.column)
    }

    pub(super) fn column(&self, heading: &str) -> Option<Column> {
        self.columns.iter().rfind(|given| given.applies_to(heading)).map(|given| given.column)
    }

    /// What a word means for this kind of operation. A meaning for just that kind wins over one for all.
    pub(in crate::linearizability) fn outcome(&self, word: &str, kind: Kind) -> Option<Outcome> {
        self.outcome_in_scope(word, Some(kind)).or_else(|| self.outcome_in_scope(word, None))
    }

    pub(in crate::linearizability) fn outcome_in_scope(
        &self,
        word: &str,
        kind: Option<Kind>,
    ) -> Option<Outcome> {
        let applies = |given: &&StatusOverride| given.kind == kind && given.word.eq_ignore_ascii_case(word);
        self.statuses.iter().rfind(applies).map(|given| given.outcome)
    }
}
