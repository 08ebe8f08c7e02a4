//! Parses what a lesson leaves out of its picture, and the labels that it adds to the cards.

use super::LessonReader;
use super::fields::{SpannedText, TomlFields};
use crate::catalog::PROTOCOLS;
use crate::diagram::board::filter::PicturePart;
use crate::diagram::board::labels::CardLabel;
use crate::diagram::board::story::VALUE_PLACEHOLDER;
use crate::expr::CompiledExpr;
use crate::model::{NodeId, UiText};
use crate::teaching::lesson::format::PictureSpec;
use crate::util::text::distinct;
use std::sync::Arc;
use toml::Spanned;

/// Stands for each of a label's nodes in its expressions.
const OWN_NODE: &str = "node.";

impl LessonReader {
    /// Parses the keys that `[cluster]` has for all tasks, and a task for itself.
    pub(super) fn read_picture(&mut self, fields: &mut TomlFields<'_>) -> PictureSpec {
        let labels = self.read_tables(fields.tables("label"), LessonReader::read_label);
        PictureSpec {
            hidden: self.read_parts(fields.optional("hide"), &PicturePart::NAMED_PARTS),
            always_shown_in_flight: self.read_parts(fields.optional("in_flight"), &[]),
            fields_in_labels: self.read_message_fields(fields.optional("message_fields")),
            earlier_trail_rows: fields.optional("trail"),
            card_labels: labels.into_iter().flatten().collect(),
        }
    }

    /// Parses names of these areas and of types of messages. A twin may have those of another protocol.
    fn read_parts(
        &mut self,
        names: Vec<SpannedText>,
        areas: &[(&'static str, PicturePart)],
    ) -> Vec<PicturePart> {
        let profiles = [self.grammar.profile].into_iter().chain(PROTOCOLS.iter().map(|entry| entry.profile));
        let kinds = distinct(profiles.flat_map(|profile| profile.message_kinds).map(|kind| kind.script_name));

        let mut known = areas.to_vec();
        known.push(("heartbeats", PicturePart::Heartbeats));
        known.extend(kinds.into_iter().map(|kind| (kind, PicturePart::MessagesOfKind(kind))));
        names.iter().filter_map(|name| self.look_up(name, &known)).collect()
    }

    fn read_message_fields(&mut self, names: Vec<SpannedText>) -> Vec<&'static str> {
        let known: Vec<_> =
            self.grammar.profile.message_fields.iter().map(|field| (field.name, field.name)).collect();
        names.iter().filter_map(|name| self.look_up(name, &known)).collect()
    }

    fn read_label(&mut self, fields: &mut TomlFields<'_>) -> Vec<Arc<CardLabel>> {
        let text = self.read_phrase(fields.required("text"), &fields.empty_string_at_start());
        let value: Option<SpannedText> = fields.optional("value");
        let when: Option<SpannedText> = fields.optional("when");
        let is_for_twin = fields.optional("twin");

        if let Some(value) = &value
            && text.0.iter().any(|(_, text)| !text.contains(VALUE_PLACEHOLDER))
        {
            self.report(
                value,
                UiText::plain("board.value-mark").with("text", String::from(VALUE_PLACEHOLDER)),
            );
        }

        let mut labels = Vec::new();
        for node in self.read_nodes(fields.required("nodes")).iter() {
            let value = value.as_ref().and_then(|source| self.read_expression_about(node, source));
            let when = when.as_ref().and_then(|source| self.read_expression_about(node, source));
            labels.push(Arc::new(CardLabel {
                node,
                text: text.clone(),
                value,
                shown_when: when,
                is_for_twin,
            }));
        }
        labels
    }

    fn read_expression_about(&mut self, node: NodeId, source: &SpannedText) -> Option<CompiledExpr> {
        // With the same length, an error keeps its column.
        let name = format!("{:>1$}", format!("{node}."), OWN_NODE.len());
        let source = Spanned::new(source.span(), source.get_ref().replace(OWN_NODE, &name));
        self.read_expression(source).map(|expression| expression.compiled)
    }
}
