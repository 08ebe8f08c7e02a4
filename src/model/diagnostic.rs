//! The error type for invalid user input.
//!
//! An error is built in steps. The code that finds it names the problem and perhaps a correction, and the parser that
//! called that code adds the column with [`Diagnostic::at_column`].

use super::{Datum, ErrorKind, UiText};

/// An error in user input, such as a command, a name or a file.
///
/// Its `Display` implementation gives the English message, without the column.
#[derive(Clone, Debug)]
pub struct Diagnostic {
    /// What is wrong, as untranslated text.
    pub message: UiText,
    /// The column of the error, from 1, if known.
    pub column: Option<usize>,
    /// The suggested correction, if there is one.
    pub suggestion: Option<Box<str>>,
}

impl Diagnostic {
    /// Creates an error with this message.
    pub fn new(message: UiText) -> Diagnostic {
        Diagnostic { message, column: None, suggestion: None }
    }

    /// Creates an error from a catalog key.
    pub fn from_key(key: &'static str) -> Diagnostic {
        Diagnostic::new(UiText::plain(key))
    }

    /// Creates an error about a word, which becomes the argument `word`.
    pub fn about_word(key: &'static str, word: &str) -> Diagnostic {
        Diagnostic::from_key(key).with("word", String::from(word))
    }

    /// Creates an error about an unknown word. It lists the valid words and suggests the closest.
    pub fn unknown_word<'a>(
        key: &'static str,
        word: &str,
        candidates: impl IntoIterator<Item = &'a str>,
    ) -> Diagnostic {
        let candidates: Vec<&str> = candidates.into_iter().collect();
        Diagnostic::about_word(key, word)
            .with("right", Datum::texts(&candidates))
            .suggest_nearest(word, candidates)
    }

    /// Says what the error is about.
    pub(crate) fn of_kind(self, kind: ErrorKind) -> Diagnostic {
        Diagnostic { message: self.message.of_kind(kind), ..self }
    }

    /// Whether the error is of this kind.
    pub(crate) fn is(&self, kind: ErrorKind) -> bool {
        self.kind() == Some(kind)
    }

    /// What the error is about, if some caller treats it specially.
    pub(crate) fn kind(&self) -> Option<ErrorKind> {
        self.message.error_kind
    }

    /// Adds an argument to the message.
    pub fn with(mut self, name: &'static str, value: impl Into<Datum>) -> Diagnostic {
        self.message.arguments.push((name, value.into()));
        self
    }

    /// Sets the column.
    pub fn at_column(mut self, column: usize) -> Diagnostic {
        self.column = Some(column);
        self
    }

    /// Suggests the valid word that is closest to the input, if one is close enough.
    pub fn suggest_nearest<'a>(
        mut self,
        input: &str,
        candidates: impl IntoIterator<Item = &'a str>,
    ) -> Diagnostic {
        self.suggestion = crate::util::text::nearest(input, candidates).map(Box::from);
        self
    }

    /// Suggests the closest valid word, or lists all of them if none is close.
    pub fn suggest_or_list(self, input: &str, candidates: &[&str]) -> Diagnostic {
        let error = self.suggest_nearest(input, candidates.iter().copied());
        if error.suggestion.is_some() { error } else { error.list_valid(candidates) }
    }

    /// Lists all valid words after the message.
    pub fn list_valid(self, candidates: &[&str]) -> Diagnostic {
        self.with("all", Datum::texts(candidates))
    }
}
