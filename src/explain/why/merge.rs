//! Merges texts that say the same about different nodes: "n2 is down. n3 is down." becomes "n2 and n3 are down."
//!
//! A catalog entry allows this by printing a node as a list, as in `{{ node | and }} {{ node | is | are }} down`.

use super::WhyAnswer;
use crate::explain::step::sentence::{nodes, set};
use crate::i18n::{Language, MessageCatalog};
use crate::model::{Datum, NodeId, NodeSet, UiText};
use crate::util::text::merge_by;

/// The arguments that may grow from one node to several.
const NODE_ARGUMENTS: [&str; 4] = ["node", "to", "from", "other"];

impl WhyAnswer {
    /// The answer as it is shown. A sentence that applies to several nodes appears once, where it first applied.
    pub(crate) fn with_sentences_merged(self) -> WhyAnswer {
        let sentences = merge_by(self.sentences.into_iter().map(without_contact), |earlier, text| {
            // A cause belongs to the sentence before it, which names its node.
            if catalog().is_part(&text.key) { None } else { combine(earlier, text) }
        });
        WhyAnswer { sentences: sentences.into_iter().map(reflexive).collect(), ..self }
    }
}

/// The form of a remedy that does not name the node of its request, if that is the node which reaches the goal. The
/// remedies of several nodes can then be combined.
fn without_contact(text: UiText) -> UiText {
    let is_own_request = matches!(text.argument("contact"), Datum::Node(_))
        && text.argument("contact") == text.argument("node");
    let has_node_as_subject = phrase_lists(&text, "node");
    if is_own_request && has_node_as_subject { own_form(text) } else { text }
}

/// The form of a sentence for a message from a node to itself, if it is about one and has such a form.
fn reflexive(text: UiText) -> UiText {
    let is_to_itself =
        matches!(text.argument("to"), Datum::Node(_)) && text.argument("to") == text.argument("from");
    if is_to_itself { own_form(text) } else { text }
}

/// The variant of a text whose key ends in `-own`, if the catalog has one.
fn own_form(text: UiText) -> UiText {
    let key = format!("{}-own", text.key);
    if catalog().has(&key) { text.reworded(key) } else { text }
}

/// The catalog in which texts are compared. Its detailed level prints every argument that matters.
fn catalog() -> &'static MessageCatalog {
    Language::En.with_detail(true).catalog()
}

fn have_same_entry(first: &UiText, other: &UiText) -> bool {
    catalog().get(&first.key) == catalog().get(&other.key)
}

/// A text as it is compared with others.
pub(super) fn wording(text: &UiText) -> String {
    catalog().format(text)
}

/// The wording of a text apart from the nodes that it lists. Only texts that agree in this can be combined.
pub(super) fn wording_without_nodes(text: &UiText) -> String {
    let any_node = NodeSet::from_iter([NodeId::default()]);
    let mut general = text.clone();
    for name in NODE_ARGUMENTS {
        if is_printed_as_list(text, name) {
            general = with_nodes(&general, name, any_node);
        }
    }
    wording(&general)
}

/// Whether two texts differ at most in arguments that they do not print.
fn reads_the_same(first: &UiText, other: &UiText) -> bool {
    have_same_entry(first, other) && wording(first) == wording(other)
}

/// One text that says what both say. Returns `None` if they differ in more than the nodes of one argument.
pub(super) fn combine(text: &UiText, other: &UiText) -> Option<UiText> {
    if !have_same_entry(text, other) {
        return None;
    }
    if reads_the_same(text, other) {
        return Some(text.clone());
    }

    for name in NODE_ARGUMENTS {
        if !is_printed_as_list(text, name) {
            continue;
        }
        let both = nodes(&text.arguments, name).union(nodes(&other.arguments, name));
        let combined = with_nodes(text, name, both);
        if reads_the_same(&combined, &with_nodes(other, name, both)) {
            return Some(combined);
        }
    }
    None
}

/// Whether the entry of a text, or the phrase that it embeds, has room for several nodes in this argument.
fn is_printed_as_list(text: &UiText, name: &str) -> bool {
    catalog().lists(&text.key, name) || phrase_lists(text, name)
}

/// Whether a text embeds a phrase as its argument `kind`, and that prints this argument as a list.
fn phrase_lists(text: &UiText, name: &str) -> bool {
    matches!(text.argument("kind"), Datum::Nested(phrase) if catalog().lists(&phrase.key, name))
}

/// A copy of a text with other nodes in an argument.
fn with_nodes(text: &UiText, name: &'static str, nodes: NodeSet) -> UiText {
    let mut text = text.clone();
    set(&mut text.arguments, name, nodes.into());
    text
}
