//! Texts, commands and expressions of a lesson, with their spans in its file.
//!
//! A *span* is a range of bytes. It lets the checker point at the place in the file that an error is about.

use super::markup::Text;
use crate::expr::CompiledExpr;
use crate::i18n::Language;
use crate::model::Facts;
use crate::sim::script::ScriptCommand;
use toml::Spanned;

/// A value in several languages, starting with the lesson's first language.
#[derive(Debug)]
pub struct Translated<T>(pub(super) Vec<(Language, T)>);

impl<T> Default for Translated<T> {
    fn default() -> Self {
        Translated(Vec::new())
    }
}

impl<T> Translated<T> {
    /// The value in this language, falling back to the first one. `None` if there is no value at all.
    pub fn get(&self, language: Language) -> Option<&T> {
        self.get_without_fallback(language).or_else(|| self.0.first().map(|(_, value)| value))
    }

    /// The value in this language, without a fallback.
    pub fn get_without_fallback(&self, language: Language) -> Option<&T> {
        // A lesson has one text for all levels of detail.
        let language = language.base();
        self.all().find(|(known, _)| *known == language).map(|(_, value)| value)
    }

    /// Every language with its value.
    pub fn all(&self) -> impl Iterator<Item = (Language, &T)> {
        self.0.iter().map(|(language, value)| (*language, value))
    }

    /// Whether there is no value in any language.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Translated<Prose> {
    /// Whether the text refers to the claim with this id, in any language.
    pub(super) fn cites_claim(&self, id: &str) -> bool {
        self.all().any(|(_, prose)| prose.text.refers_to_claim(id))
    }
}

/// A text with its span in the file.
#[derive(Debug)]
pub struct Prose {
    /// The parsed text.
    pub text: Text,
    /// The source text and its span.
    pub source: Spanned<String>,
}

/// A script command, with its location in the file.
#[derive(Clone, Debug)]
pub struct SpannedCommand {
    /// The parsed command.
    pub command: ScriptCommand,
    /// The source text and its span.
    pub source: Spanned<String>,
}

/// An expression with its span in the file.
#[derive(Debug)]
pub struct SpannedExpr {
    /// The compiled expression.
    pub compiled: CompiledExpr,
    /// The source text and its span.
    pub source: Spanned<String>,
}

impl SpannedExpr {
    /// Whether the expression holds in a state. False if it cannot be evaluated there.
    pub fn is_true(&self, facts: &Facts) -> bool {
        self.compiled.is_true(facts)
    }
}
