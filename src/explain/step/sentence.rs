//! A sentence of a description before it is translated.
//!
//! Two sentences that differ only in a node can be merged: "n2 votes for n1" and "n3 votes for n1" become "n2 and n3
//! vote for n1". This is possible if the catalog entry prints that argument as a list.
//!
//! A *wording* is an entry in the message catalog, and its *arguments* are the named values that fill it.

use super::Weight;
use crate::i18n::{Adjustment, Language, MessageCatalog};
use crate::model::overview::Tone;
use crate::model::{Datum, NodeSet, UiText};
use std::borrow::Cow;

#[cfg(feature = "screen")]
mod shorten;

/// What may be appended to a clause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Addition {
    Bug,
    Reply,
    BriefReply,
}

impl Addition {
    /// The catalog key of its wording, which gets the clause as the argument `text`.
    fn key(self) -> &'static str {
        match self {
            Addition::Bug => "account.bug",
            Addition::Reply => "account.replies.addition",
            Addition::BriefReply => "account.replies.brief-addition",
        }
    }
}

/// A sentence, or a clause that a full stop makes one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Sentence {
    pub text: UiText,
    pub weight: Weight,
    /// Whether the wording has no full stop of its own.
    pub(super) is_clause: bool,
    pub(super) addition: Option<Addition>,
    /// Whether it is about several steps, so that the details of the first would mislead.
    pub(super) is_shared: bool,
}

/// The argument in which two sentences differ, with the nodes of both.
#[derive(Clone, Copy)]
pub(super) struct SharedSubject {
    pub argument: &'static str,
    pub nodes: NodeSet,
}

impl Sentence {
    /// A sentence whose wording has no full stop.
    pub fn clause_of(text: UiText, weight: Weight) -> Sentence {
        Sentence { text, weight, is_clause: true, addition: None, is_shared: false }
    }

    /// A sentence whose wording has its own full stop.
    pub(super) fn complete(text: UiText) -> Sentence {
        Sentence { is_clause: false, ..Sentence::clause_of(text, Weight::Change) }
    }

    /// The text with its full stop. It is empty if the wording consists of detail that is not shown.
    pub fn render(&self, catalog: &MessageCatalog) -> String {
        let text = self.clause(catalog);
        if self.is_clause { text + catalog.full_stop() } else { text }
    }

    /// The text for a list or a table.
    pub fn clause(&self, catalog: &MessageCatalog) -> String {
        self.with_addition(self.catalog(catalog).format(&self.text), catalog)
    }

    /// The clause without its subject, if it begins with the acting node.
    pub fn without_subject(&self, catalog: &MessageCatalog) -> Option<String> {
        let predicate = self.catalog(catalog).format_after("node", &self.text)?;
        Some(self.with_addition(predicate, catalog))
    }

    /// The catalog to render with. A sentence about several steps leaves out the details.
    fn catalog<'a>(&self, catalog: &'a MessageCatalog) -> Cow<'a, MessageCatalog> {
        if self.is_shared { Cow::Owned(catalog.without_detail()) } else { Cow::Borrowed(catalog) }
    }

    fn with_addition(&self, text: String, catalog: &MessageCatalog) -> String {
        match self.addition {
            Some(addition) => catalog.fill(addition.key(), &[("text", text.into())]),
            None => text,
        }
    }

    /// Whether another clause can be appended to the wording.
    pub(super) fn can_take_addition(&self) -> bool {
        self.is_clause && self.addition.is_none()
    }

    /// Appends that the node replies to the client.
    pub(super) fn mention_reply(&mut self) {
        self.addition = Some(Addition::Reply);
    }

    /// Appends that the node replies, in a form for narrow columns. That makes the sentence good news.
    pub(super) fn mention_reply_briefly(&mut self) {
        self.addition = Some(Addition::BriefReply);
        self.weight = self.weight.max(Weight::Success);
    }

    /// Takes back the remark that an injected bug has acted.
    pub fn remove_bug_remark(&mut self) {
        self.addition.take_if(|addition| *addition == Addition::Bug);
    }

    /// The sentence without its remark about a reply or a bug.
    #[must_use]
    pub fn without_remark(self) -> Sentence {
        Sentence { addition: None, ..self }
    }

    /// The form of a cause that names its node, and so can follow a sentence about several. Few causes have one.
    pub(super) fn naming_its_node(mut self) -> Option<Sentence> {
        self.text.key = format!("{}-named", self.text.key).into();
        reference_catalog().has(&self.text.key).then_some(self)
    }

    /// Whether the wording prints this command.
    pub(super) fn names_command(&self, command: &Datum) -> bool {
        let mut arguments = self.text.arguments.iter();
        command.is_truthy()
            && arguments
                .any(|(name, value)| value == command && reference_catalog().prints(&self.text.key, name))
    }

    /// The nodes that act in it.
    #[cfg(feature = "screen")]
    pub fn acting_nodes(&self) -> NodeSet {
        nodes(&self.text.arguments, "node")
    }

    /// Whether it is good or bad news.
    pub fn tone(&self) -> Tone {
        match self.weight {
            Weight::Ignored | Weight::Bookkeeping | Weight::Change => Tone::Neutral,
            Weight::Surprise => Tone::Pending,
            Weight::Success => Tone::Good,
            Weight::Loss | Weight::Bug => Tone::Bad,
        }
    }

    /// What it says, apart from detail and whatever the language of the screen.
    pub(super) fn meaning(&self) -> String {
        self.clause(reference_catalog())
    }

    pub fn says_the_same(&self, other: &Sentence) -> bool {
        self == other || self.meaning() == other.meaning()
    }

    /// Whether the wording prints this argument, alone or as a list.
    pub fn prints_argument(&self, argument: &str) -> bool {
        let catalog = reference_catalog();
        catalog.prints(&self.text.key, argument) || catalog.lists(&self.text.key, argument)
    }

    /// Whether the wording has a list of nodes, to which others can be added.
    pub(super) fn can_be_shared(&self) -> bool {
        !adjustable_nodes(&self.text, Adjustment::Extend, reference_catalog()).is_empty()
    }

    /// One sentence about the nodes of both, if the two differ only in their nodes.
    pub fn merged_with(&self, other: &Sentence) -> Option<Sentence> {
        // That addition has no plural.
        if self.addition == Some(Addition::BriefReply) {
            return None;
        }
        let subject = self.shared_subject(other)?;
        Some(Sentence { is_shared: true, ..self.about(subject) })
    }

    /// Finds the one argument in which two sentences name different nodes, if they are otherwise the same.
    pub(super) fn shared_subject(&self, other: &Sentence) -> Option<SharedSubject> {
        for argument in adjustable_nodes(&self.text, Adjustment::Extend, reference_catalog()) {
            let ours = nodes(&self.text.arguments, argument);
            let theirs = nodes(&other.text.arguments, argument);

            let subject = SharedSubject { argument, nodes: ours.union(theirs) };
            if self.about(subject).says_the_same(&other.about(subject)) {
                return Some(subject);
            }
        }
        None
    }

    /// The same sentence about other nodes.
    pub(super) fn about(&self, subject: SharedSubject) -> Sentence {
        let mut sentence = self.clone();
        set(&mut sentence.text.arguments, subject.argument, subject.nodes.into());
        sentence
    }
}

/// The arguments with nodes for which a text's entry allows this change.
fn adjustable_nodes(text: &UiText, adjustment: Adjustment, catalog: &MessageCatalog) -> Vec<&'static str> {
    let names = catalog.adjustable(&text.key, adjustment).into_iter();
    let arguments = names.filter_map(|name| text.arguments.iter().find(|(known, _)| *known == name));
    arguments.filter(|(_, value)| has_nodes(value)).map(|(name, _)| *name).collect()
}

/// Whether a value is a node or a set of nodes.
fn has_nodes(value: &Datum) -> bool {
    matches!(value, Datum::Node(_) | Datum::Nodes(_))
}

/// The catalog that decides which parts a wording has and what they mention. All languages agree on that.
pub(super) fn reference_catalog() -> &'static MessageCatalog {
    Language::En.catalog()
}

/// The named arguments of a wording.
pub(super) type Values = Vec<(&'static str, Datum)>;

/// The argument with this name, or [`Datum::Nothing`].
pub(super) fn value<'a>(values: &'a Values, name: &str) -> &'a Datum {
    values.iter().find(|(key, _)| *key == name).map_or(&Datum::Nothing, |(_, value)| value)
}

/// The node or the nodes in an argument.
pub(crate) fn nodes(values: &Values, name: &str) -> NodeSet {
    nodes_in(value(values, name))
}

/// The node or the nodes in a value.
pub(super) fn nodes_in(value: &Datum) -> NodeSet {
    match value {
        Datum::Node(node) => [*node].into_iter().collect(),
        Datum::Nodes(nodes) => *nodes,
        _ => NodeSet::default(),
    }
}

/// Adds an argument, or replaces the one with the same name.
pub(crate) fn set(values: &mut Values, name: &'static str, value: Datum) {
    values.retain(|(key, _)| *key != name);
    values.push((name, value));
}
