//! A case: the state of a run just before an event at the learner's node, and a question about what the node does.
//!
//! A case practices one rule, and has a *trap*: a common mistake that it invites. Its [`ClusterKind`] supplies
//! everything that depends on the protocol. Its *given state* is the table of what the node knows.
//!
//! This file has the texts of a case. The consequences of its answers are in [`wrong_answer`](super::wrong_answer).

use super::given_state::GivenState;
use super::questions::{AnswerEffect, ClusterKind, MessagePurpose, PossibleAnswer, PracticeRule};
use super::random_runs::CandidateCase;
use super::rng::{Rng, shuffle};
use super::view::NodeView;
use crate::i18n::{Language, MessageCatalog};
use crate::model::{AnyEnvelope, Datum, Diagnostic, Event, NodeFacts, NodeId, UiText};
use crate::session::Session;
use crate::session::describe::rule_source;
use crate::sim::Step;
use std::sync::Arc;

/// A question to the learner's node. Exactly one of its answers is right.
///
/// To display it, draw the sender above the learner's node, with the
/// [content](PracticeCase::message_text) of the message between them. Then show the [earlier messages](PracticeCase::earlier_messages),
/// the [question](PracticeCase::question_text) and the [answers](PracticeCase::answers).
/// [`PracticeCase::consequence_of_answer`] returns the consequence of an answer.
#[derive(Debug)]
pub struct PracticeCase {
    session: Session,
    candidate: CandidateCase,
    /// The indexes of the answers in the table, in the order shown.
    answer_order: Vec<usize>,
    /// The learner's node before the event.
    learner_node: NodeFacts,
    /// The step that the correct protocol takes.
    step: Step,
    /// The ids of the state columns that the table leaves out.
    pub(super) hidden_columns: &'static [String],
}

impl PracticeCase {
    /// Replays the run of a candidate up to its event.
    pub(crate) fn new(candidate: CandidateCase) -> Result<PracticeCase, Diagnostic> {
        let mut session = Session::new(candidate.setup.clone())?;
        for event in &candidate.earlier_events {
            session.apply(event, &mut |_| {}).map_err(Diagnostic::new)?;
        }

        let mut after = session.cluster().fork();
        let step = after.apply(&candidate.event, after.time()).map_err(Diagnostic::new)?;

        Ok(PracticeCase {
            learner_node: session.cluster().node(candidate.learner_node),
            answer_order: shuffled_answers(&candidate),
            session,
            candidate,
            step,
            hidden_columns: &[],
        })
    }

    /// A second question about the same message, if a later one in the table applies.
    pub(super) fn follow_up(&self) -> Option<PracticeCase> {
        let view = self.view();
        let current = self.candidate.question;
        let questions = self.cluster_kind().questions;
        let position = questions.iter().position(|question| question.name == current.name)?;

        for question in &questions[position + 1..] {
            if !question.applies(current.event_kind, &view) {
                continue;
            }
            let Some(correct_index) = question.right_answer(&view) else { continue };
            let Some(trap) = question.active_traps(&view, correct_index).next() else { continue };
            return PracticeCase::new(CandidateCase {
                question,
                trap,
                correct_index,
                ..self.candidate.clone()
            })
            .ok();
        }
        None
    }

    /// The run up to the case.
    pub fn run_before(&self) -> &Session {
        &self.session
    }

    /// The event of the case, usually the delivery of a message.
    pub fn event(&self) -> &Event {
        &self.candidate.event
    }

    /// The node that the learner plays.
    pub fn learner_node(&self) -> NodeId {
        self.learner_node.id
    }

    /// The message that arrives. `None` for requests and timers.
    pub fn message(&self) -> Option<&Arc<dyn AnyEnvelope>> {
        self.step.message.as_ref()
    }

    /// The rule that the case is about.
    pub fn rule(&self) -> PracticeRule {
        PracticeRule { name: self.candidate.trap.rule, protocol: self.candidate.cluster_kind.protocol }
    }

    /// The name of the mistake that the case invites. [`PracticeCase::takeaway`] explains it.
    pub fn trap_name(&self) -> &'static str {
        self.candidate.trap.name
    }

    /// The content of the message, as its sender would say it.
    pub fn message_text(&self) -> UiText {
        let Some(message) = &self.step.message else {
            let event = self.event().to_string();
            let verb = event.split(' ').next().unwrap_or_default();
            return self.ui_text(&format!("message-{verb}"));
        };

        // Some kinds of messages have one sentence for success and one for failure.
        let kind = message.kind();
        let script_name = kind.script_name;
        let outcome_field = kind.outcome_field;
        let mut key = format!("message-{script_name}");
        if let Some(outcome) = message.field(outcome_field) {
            let is_positive = match outcome {
                Datum::Entries(entries) => !entries.is_empty(),
                other => other.is_truthy(),
            };
            key.push_str(if is_positive { "-yes" } else { "-no" });
        }

        // A message about index 0 has its own sentence, because there is no such entry.
        let arguments = (self.cluster_kind().text_arguments)(&self.view());
        let is_about_index_zero = arguments.contains(&("first", Datum::Flag(true)));
        if is_about_index_zero {
            key.push_str("-first");
        }
        self.ui_text(&key)
    }

    /// Earlier messages and other facts, if they matter for the answer.
    pub fn earlier_messages(&self) -> Option<UiText> {
        let view = self.view();
        let fact = self.candidate.question.extra_facts.iter().find(|fact| (fact.applies_when)(&view))?;
        Some(self.ui_text(fact.name))
    }

    /// Who the learner is, and who sends the message.
    pub(crate) fn intro(&self) -> UiText {
        let key = if self.step.message.is_some() { "practice.you" } else { "practice.you-asked" };
        UiText::plain(key).with("node", self.learner_node()).with("from", self.view().sender())
    }

    /// The table with the sender above the learner's node.
    pub(crate) fn given_state(&self) -> GivenState {
        let view = self.view();
        let mut given_state = GivenState::default();
        (self.cluster_kind().fill_given_state)(&view, &mut given_state);
        given_state.table.columns.retain(|column| !self.hidden_columns.iter().any(|id| id == column.id));

        // The sender gets a row only if the message reveals something about it.
        if let Some(sender) = view.sender()
            && given_state.has_cells_of(sender)
        {
            given_state.add_row(sender);
            given_state.legend.push(UiText::plain("practice.table.sender").with("from", sender));
        }
        given_state.add_row(self.learner_node());
        given_state
    }

    /// The node's persistent state after the right step, as one line.
    pub(crate) fn persistent_state_after(&self, catalog: &MessageCatalog) -> String {
        let node = self.step.before_and_after.as_ref().map_or(&self.learner_node, |(_, after)| after);
        let mut given_state = GivenState { only_persistent: true, ..GivenState::default() };
        (self.cluster_kind().fill_given_state)(&NodeView { node, ..self.view() }, &mut given_state);
        given_state.line(self.learner_node(), catalog)
    }

    /// The question, such as “What do you answer?”
    pub fn question_text(&self) -> UiText {
        self.ui_text(self.candidate.question.name)
    }

    /// The answers in the order shown. A question always has the same ones, in random order.
    pub fn answers(&self) -> impl Iterator<Item = UiText> {
        self.answer_order.iter().map(move |index| {
            let answer = &self.candidate.question.answers[*index];
            self.ui_text(&format!("{}-{}", self.question_name(), answer.name))
        })
    }

    /// The index of the right answer.
    pub fn correct_index(&self) -> usize {
        self.answer_order.iter().position(|index| *index == self.candidate.correct_index).unwrap_or_default()
    }

    /// Why the answer is right, in a sentence or two, with the section of the paper.
    pub fn explanation(&self, catalog: &MessageCatalog) -> String {
        let right = self.right_answer();
        let reasons = &self.step.reasons;

        // The node's reasons may be about another question, so some answers have an explanation of their own.
        let explanation = self.ui_text(&format!("why-{}-{}", self.question_name(), right.name));
        if catalog.has(&explanation.key) {
            let sentence = catalog.format(&explanation);
            let decisive = reasons.iter().find(|reason| reason.rule.is_among(right.rules));
            return match decisive.or(reasons.last()) {
                Some(reason) => format!("{sentence} [{}]", rule_source(reason.rule, catalog)),
                None => sentence,
            };
        }

        // Otherwise, the node's own reasons explain it. If the answer names rules, only their reasons are given.
        let mut sentences = Vec::new();
        for reason in reasons {
            if right.rules.is_empty() || reason.rule.is_among(right.rules) {
                let sentence = catalog.reason(self.cluster_kind().protocol, reason);
                sentences.push(format!("{sentence} [{}]", rule_source(reason.rule, catalog)));
            }
        }
        sentences.join(" ")
    }

    /// Two lines of a trace for other programs: the state of the node, and the right step.
    pub fn trace_lines(&self) -> [serde_json::Value; 2] {
        crate::session::trace::single_step_trace(self.session.cluster(), &self.step)
    }

    /// The takeaway of the case, in one sentence.
    pub fn takeaway(&self) -> UiText {
        UiText::plain(format!("practice.trap.{}", self.trap_name()))
    }

    /// The takeaway for a learner who chose the wrong answer with this index.
    pub fn takeaway_for_wrong_answer(&self, index: usize) -> UiText {
        let right = self.right_answer().name;
        let wrong = self.answer_at(index).name;
        let prefix = format!("practice.{}.keep-{}", self.cluster_kind().protocol, self.question_name());

        // The most specific sentence that the catalog has is used.
        for key in [format!("{prefix}-{right}-{wrong}"), format!("{prefix}-{wrong}")] {
            if Language::En.catalog().has(&key) {
                return UiText::plain(key);
            }
        }
        self.takeaway()
    }

    pub(super) fn objective(&self) -> &'static MessagePurpose {
        &self.candidate.question.purpose
    }

    pub(super) fn question_name(&self) -> &'static str {
        self.candidate.question.name
    }

    pub(crate) fn cluster_kind(&self) -> &'static ClusterKind {
        self.candidate.cluster_kind
    }

    /// The answer that is shown at this index, or the last one if the index is too large.
    pub(super) fn answer_at(&self, index: usize) -> &'static PossibleAnswer {
        let index = index.min(self.answer_order.len() - 1);
        &self.candidate.question.answers[self.answer_order[index]]
    }

    pub(super) fn right_answer(&self) -> &'static PossibleAnswer {
        self.answer_at(self.correct_index())
    }

    /// What the node does if it gives the answer with this index.
    pub(super) fn effect_of(&self, index: usize) -> AnswerEffect {
        if index == self.correct_index() {
            AnswerEffect::SameAsCorrect
        } else {
            self.answer_at(index).effect_if_wrong_in(&self.view())
        }
    }

    /// The index of an answer by its name.
    pub(super) fn index_of(&self, name: &str) -> Option<usize> {
        (0..self.answer_order.len()).find(|index| self.answer_at(*index).name == name)
    }

    /// The text of this answer in another case of the same question.
    pub fn same_answer_in(&self, other: &PracticeCase, index: usize) -> Option<UiText> {
        self.same_answer_index_in(other, index).and_then(|index| other.answers().nth(index))
    }

    /// The index of this answer in another case of the same question.
    pub(crate) fn same_answer_index_in(&self, other: &PracticeCase, index: usize) -> Option<usize> {
        other.index_of(self.answer_at(index).name)
    }

    pub(crate) fn view(&self) -> NodeView<'_> {
        let node_count = usize::from(self.session.setup().config.nodes);
        NodeView {
            node: &self.learner_node,
            event: self.event(),
            message: self.step.message.as_deref(),
            node_count,
        }
    }

    /// A catalog message with all values of this case as arguments.
    fn ui_text(&self, name: &str) -> UiText {
        let view = self.view();
        let mut text = UiText::plain(format!("practice.{}.{name}", self.cluster_kind().protocol));
        text.arguments = vec![("node", self.learner_node.id.into())];
        if let Some(sender) = view.sender() {
            text.arguments.push(("from", sender.into()));
        }

        // The cluster's arguments come first, because some are shorter forms of the message's fields.
        text.arguments.extend((self.cluster_kind().text_arguments)(&view));
        if let Some(message) = &self.step.message {
            text.arguments.extend(message.fields());
        }
        text
    }
}

/// Shuffles the answers. The order depends only on the run.
fn shuffled_answers(candidate: &CandidateCase) -> Vec<usize> {
    let mut rng = Rng::new(candidate.setup.config.seed ^ candidate.earlier_events.len() as u64);
    let mut answer_order: Vec<usize> = (0..candidate.question.answers.len()).collect();
    shuffle(&mut rng, &mut answer_order);
    answer_order
}

#[cfg(test)]
mod tests;
