//! Explains why a value is what it is, what it led to, and why an event did not happen.
//!
//! Each piece of node state, such as a vote or a log entry, has a [`StateLocation`]. Events *write* places, and each
//! [`Reason`](crate::model::rule::Reason) lists the places that its rule *read*. The causes of an event are
//! therefore the last writers of those places and the sender of its message. [`CausalHistory`] finds them by walking
//! backward, using the [`ChangedFields`](crate::sim::history::timeline::ChangedFields) stored with each moment.
//!
//! `why` asks about a [`Subject`], and `why-not` asks about a [`NonEvent`]. The answer is an event, or the
//! facts that prevented one, and it begins with what matters most. Each protocol defines its own questions. No outcome
//! is assumed, so injected bugs are explained in the same way as correct rules. `question` picks what the lab offers.
//!
//! A statement about the past names its step, and a prediction comes from running the real nodes on a copy of the
//! cluster, as does the remedy that `why-not` names. A property test tries to refute both kinds in random runs.
//!
//! The scheduler's choices and the random durations of timers are not explained.

mod action;
mod attempt;
pub mod causal_history;
mod causes;
pub(crate) mod client;
mod command;
mod culprit;
mod earlier;
mod faults;
pub(crate) mod given;
mod grant;
pub mod health;
mod inquiry;
mod merge;
mod messages;
pub mod non_event;
mod obstacle;
#[doc(hidden)]
pub mod question;
mod remedy;
mod silence;
#[cfg(feature = "screen")]
pub(crate) mod stall;
mod standing;
mod state;
pub mod subject;
mod trial;

pub use causal_history::{CausalHistory, CausalLink};
pub use non_event::NonEvent;
pub use subject::Subject;

use crate::i18n::Language;
use crate::model::{
    ABSENT_TEXT, Datum, Event, Field, FieldPart, InjectedBug, NodeFacts, NodeId, Profile, Selector, Storage,
    UiText,
};
use crate::protocol::classify;
use crate::sim::history::Moment;

/// The answer to a question, with its evidence.
#[derive(Clone, Debug, Default)]
pub struct WhyAnswer {
    /// The sentences of the answer.
    pub sentences: Vec<UiText>,
    /// The step numbers of the supporting events, most important first. 0 is the start.
    pub evidence_steps: Vec<u64>,
}

impl WhyAnswer {
    /// An answer with one sentence and no evidence.
    pub fn new(text: UiText) -> WhyAnswer {
        WhyAnswer { sentences: vec![text], evidence_steps: Vec::new() }
    }

    /// Adds the event of a step as evidence, unless it is already listed.
    fn with_evidence(mut self, step_number: u64) -> WhyAnswer {
        if !self.evidence_steps.contains(&step_number) {
            self.evidence_steps.push(step_number);
        }
        self
    }

    fn has_sentences(&self) -> bool {
        !self.sentences.is_empty()
    }

    fn add_sentence(&mut self, sentence: UiText) {
        self.sentences.push(sentence);
    }

    fn add_sentences(&mut self, sentences: impl IntoIterator<Item = UiText>) {
        self.sentences.extend(sentences);
    }

    /// Adds several supporting events.
    pub fn with_evidence_from(self, numbers: impl IntoIterator<Item = u64>) -> WhyAnswer {
        numbers.into_iter().fold(self, WhyAnswer::with_evidence)
    }

    /// Appends a sentence.
    pub fn with_sentence(mut self, text: UiText) -> WhyAnswer {
        self.add_sentence(text);
        self
    }

    /// Appends the sentences and evidence of another answer.
    pub fn followed_by(mut self, other: WhyAnswer) -> WhyAnswer {
        self.add_sentences(other.sentences);
        self.with_evidence_from(other.evidence_steps)
    }
}

/// A location in the cluster's state that events read and write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StateLocation {
    /// A field of a node, or part of one.
    Field(NodeId, FieldPart),
    /// Whether a node is running.
    Up(NodeId),
    /// The link from one node to another.
    Link(NodeId, NodeId),
    /// Whether a bug is injected.
    Bug(&'static InjectedBug),
}

impl StateLocation {
    /// Whether an event may have written this location, judged without replaying it.
    pub fn may_be_written(self, moment: &Moment, profile: &Profile) -> bool {
        // Each moment keeps a summary of its step: the node that took it, and what may have changed there.
        let acting_node = moment.summary.node;
        let changes = &moment.summary.changed_fields;

        match self {
            StateLocation::Field(node, part) => {
                // A node may accept a value for a slot that it knows to be decided, which leaves its log the same.
                let has_slots = profile.message_fields.iter().any(|field| field.name == "slot");
                let part = if has_slots { part.field.whole() } else { part };
                acting_node == Some(node) && changes.may_change(part, profile)
            }
            StateLocation::Up(node) => match moment.event {
                Event::Pause(stopped) | Event::Resume(stopped) => stopped == node,
                _ => acting_node == Some(node) && changes.has_run_state_changed,
            },
            StateLocation::Link(from, to) => match &moment.event {
                Event::Cut(link) | Event::Heal(Some(link)) => {
                    link.directions().any(|direction| direction == (from, to))
                }
                event => matches!(event, Event::Partition(_) | Event::Heal(None)),
            },
            StateLocation::Bug(rule) => {
                matches!(&moment.event, Event::InjectBug(bug) | Event::FixBug(bug) if *bug == rule)
            }
        }
    }

    /// Describes the location and its value.
    pub fn text(self, node_facts: Option<&NodeFacts>) -> UiText {
        self.sentence(Phrasing::Label, node_facts)
    }

    /// A sentence about the location.
    fn sentence(self, phrasing: Phrasing, node_facts: Option<&NodeFacts>) -> UiText {
        match self {
            StateLocation::Link(from, to) => UiText::plain("why.link").with("from", from).with("to", to),
            StateLocation::Bug(bug) => UiText::plain("why.rule").with("name", String::from(bug.name)),
            StateLocation::Up(node) => UiText::plain("why.up").with("node", node),
            StateLocation::Field(node, part) => field_sentence(node, part, phrasing, node_facts),
        }
    }
}

/// How a sentence presents the value of a place.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phrasing {
    /// It names the value, as the label of a causal link.
    Label,
    /// It says since which event the place has had the value.
    SinceEvent,
    /// It says that the place has had the value since the start of the run.
    SinceStart,
}

/// A sentence about a part of a node's state. Without the node's facts, it has no value.
fn field_sentence(node: NodeId, part: FieldPart, phrasing: Phrasing, facts: Option<&NodeFacts>) -> UiText {
    // A whole log is described by its length.
    let value = match facts.map_or(Datum::Nothing, |facts| value_of(facts, part)) {
        log @ Datum::Entries(_) => log.last_index().into(),
        value => value,
    };

    if facts.is_some_and(|facts| is_compacted(facts, part)) {
        let key = if phrasing == Phrasing::Label { "why.log-at-snapshot" } else { "why.log-at-snapshot-is" };
        return field_text(node, part, "").with("value", value).reworded(key);
    }

    // The phase of a Paxos proposer has sentences of its own.
    if phrasing == Phrasing::SinceEvent
        && let Some(sentence) = facts.and_then(|facts| classify::proposer_phase(facts, part.field, &value))
    {
        return sentence;
    }

    field_text(node, part, key_suffix(phrasing, part.selector, &value)).with("value", value)
}

/// The end of the catalog key that words a value in this phrasing. An empty value has wordings of its own.
fn key_suffix(phrasing: Phrasing, selector: Selector, value: &Datum) -> &'static str {
    let is_empty = is_empty(value);
    match (phrasing, selector) {
        (Phrasing::Label | Phrasing::SinceStart, Selector::Index(_)) if is_empty => "-gone",
        (Phrasing::SinceStart, Selector::All) if is_empty => "-none",
        (Phrasing::SinceEvent, Selector::All | Selector::Index(_)) if is_empty => "-cleared",
        (Phrasing::Label, _) => "",
        (Phrasing::SinceEvent, _) => "-is",
        (Phrasing::SinceStart, _) => "-start",
    }
}

/// Whether a value has nothing to print.
fn is_empty(value: &Datum) -> bool {
    [ABSENT_TEXT, ""].contains(&value.to_string().as_str())
}

/// Whether a field holds a role that a node takes on, and does not have while it is down.
fn is_role(field: &Field) -> bool {
    let is_derived = field.storage == Storage::Derived;
    field.why_name == "role" && !is_derived
}

/// Whether a part is a log entry that a snapshot has replaced.
fn is_compacted(node: &NodeFacts, part: FieldPart) -> bool {
    node.profile.log_field == Some(part.field)
        && matches!(part.selector, Selector::Index(index) if index <= node.snapshot_index())
}

/// The value of a part. A log entry keeps its value when a snapshot replaces it.
fn value_of(node: &NodeFacts, part: FieldPart) -> Datum {
    match part.selector {
        Selector::Index(index) if is_compacted(node, part) => {
            node.log().and_then(|log| log.entry(index).map(Datum::from)).into()
        }
        _ => node.read(part),
    }
}

/// The catalog entry about a part of a node's state. Its key is `why.<field><selector><suffix>` if the field has such
/// an entry, and otherwise the general `why.field<selector><suffix>`.
fn field_text(node: NodeId, part: FieldPart, suffix: &str) -> UiText {
    let (selector_suffix, selector_argument) = match part.selector {
        Selector::All => ("", None),
        Selector::Node(other) | Selector::NodeInEpoch(other, _) => ("-of", Some(("other", other.into()))),
        Selector::Index(index) => ("-at", Some(("index", index.into()))),
    };
    let why_name = part.field.why_name;
    let field = if why_name.is_empty() { part.field.name } else { why_name };

    let mut key = format!("why.{field}{selector_suffix}{suffix}");
    if !Language::default().catalog().has(&key) {
        key = format!("why.field{selector_suffix}{suffix}");
    }

    let mut text = UiText::plain(key).with("node", node).with("field", Datum::Keyword(field));
    text.arguments.extend(selector_argument);
    text
}
