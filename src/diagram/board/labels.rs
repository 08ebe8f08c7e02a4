//! The lines that a lesson adds to the cards, for what no field shows: whose account a node has, or how long its lease lasts.

use super::story::{TranslatedPhrase, VALUE_PLACEHOLDER};
use crate::expr::CompiledExpr;
use crate::model::{Facts, NodeId};

/// A `[[task.label]]`, for one of its nodes.
#[derive(Debug)]
pub(crate) struct CardLabel {
    pub node: NodeId,
    pub text: TranslatedPhrase,
    /// What takes the place of the [`VALUE_PLACEHOLDER`] in the text.
    pub value: Option<CompiledExpr>,
    /// The condition under which the label is shown.
    pub shown_when: Option<CompiledExpr>,
    /// Whether it is on a card of the twin, whose facts its expressions then read.
    pub is_for_twin: bool,
}

impl CardLabel {
    /// The text in a state; `None` if the condition is false there, or if the value cannot be evaluated.
    pub fn text_in(&self, facts: &Facts) -> Option<TranslatedPhrase> {
        if let Some(condition) = &self.shown_when
            && !condition.holds(facts).ok()?
        {
            return None;
        }

        let Some(value) = &self.value else { return Some(self.text.clone()) };
        let value = value.value(facts).ok()?;
        let texts =
            self.text.0.iter().map(|(language, text)| (*language, text.replace(VALUE_PLACEHOLDER, &value)));
        Some(TranslatedPhrase(texts.collect()))
    }
}
