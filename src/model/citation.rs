//! Where a [rule](super::Rule) comes from, and where an [injected bug](super::InjectedBug) has been seen.
//!
//! Titles and numbers are the same in every language, and the catalog has the words between them. Both types are
//! serialized in English.

use super::{Datum, UiText};
use serde::Serialize;

/// The place in the literature that states a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(into = "String")]
pub struct Citation {
    /// What begins every citation of the protocol, such as `Raft `. It may be empty.
    prefix: &'static str,
    /// A section, a figure or another work.
    place: &'static str,
    form: Form,
}

/// What a [`Citation`] says about its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    Plain,
    Phase(&'static str),
    AndPhase(&'static str),
    Instead,
}

impl Citation {
    /// Cites a place: "Raft §5.2".
    pub const fn new(prefix: &'static str, place: &'static str) -> Citation {
        Citation { prefix, place, form: Form::Plain }
    }

    /// Cites a phase within the place: "§2.2, phase 1(a)".
    #[must_use]
    pub const fn phase(self, phase: &'static str) -> Citation {
        Citation { form: Form::Phase(phase), ..self }
    }

    /// Cites a phase besides the place: "§2.2, P2c and phase 2(a)".
    #[must_use]
    pub const fn and_phase(self, phase: &'static str) -> Citation {
        Citation { form: Form::AndPhase(phase), ..self }
    }

    /// Cites the place for a rule that the paper lacks: "Raft omits this; see Figure 13".
    #[must_use]
    pub const fn instead(self) -> Citation {
        Citation { form: Form::Instead, ..self }
    }

    /// The citation before it is translated.
    pub(crate) fn text(self) -> UiText {
        let place = [self.prefix, self.place].concat();
        match self.form {
            Form::Plain => UiText::plain("why.source").with("place", place),
            Form::Phase(phase) => {
                UiText::plain("why.source-phase").with("place", place).with("phase", String::from(phase))
            }
            Form::AndPhase(phase) => {
                UiText::plain("why.source-and-phase").with("place", place).with("phase", String::from(phase))
            }
            Form::Instead => UiText::plain("why.source-omits")
                .with("paper", String::from(self.prefix.trim_end()))
                .with("place", String::from(self.place)),
        }
    }
}

/// A program, a report or a text that contains a bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(into = "String")]
pub enum BugSource {
    /// The tutorial whose claims the fact-check judges.
    Tutorial {
        /// Where it has the bug.
        section: &'static str,
    },
    /// Any other, by its name.
    Named(&'static str),
}

impl BugSource {
    /// The source as an argument of a text.
    pub(crate) fn to_datum(self) -> Datum {
        match self {
            BugSource::Tutorial { section } => {
                UiText::plain("word.chinese-article").with("section", String::from(section)).into()
            }
            BugSource::Named(name) => String::from(name).into(),
        }
    }
}
