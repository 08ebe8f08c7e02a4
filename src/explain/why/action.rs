//! What a node did in a step, as a question and its answer: "Why did n2 refuse to vote for n1?"
//!
//! Such a pair is an [`ExplainedAction`]. Its sentences come from the
//! [description](crate::explain::step) of the step, and this module only selects among them. A step in
//! which an injected bug acted is explained by that bug alone.

use super::{CausalHistory, WhyAnswer};
use crate::model::rule::{RECORDED_VIOLATION, SUSPECTED_VIOLATION};
use crate::model::{InjectedBug, Reason, UiText};
use crate::protocol::leaders;

/// One thing that a node did.
#[derive(Clone, Debug)]
pub(crate) struct ExplainedAction {
    /// The step number.
    pub(crate) step: u64,
    /// The rule that the node followed or broke, with the values that it compared.
    pub(crate) reason: Reason,
    pub(crate) question: UiText,
    pub(crate) answer: Vec<UiText>,
    /// Whether an injected bug acted in a way that can lead to a violation.
    pub(super) is_harmful: bool,
    is_surprise: bool,
}

impl ExplainedAction {
    /// Whether a learner is unlikely to have expected the action.
    pub(crate) fn is_surprise(&self) -> bool {
        self.is_surprise
    }

    /// Whether the node became leader or primary.
    pub(crate) fn becomes_leader(&self) -> bool {
        leaders::makes_leader(self.reason.rule)
    }

    /// Whether the node may have acted because it heard from no leader, or its ballot had failed.
    pub(super) fn follows_timeout(&self) -> bool {
        leaders::is_timeout_rule(self.reason.rule)
    }

    /// The answer as a part of another one, with its step as evidence. It begins with the injected bug, if one acted.
    pub(crate) fn into_answer(self) -> WhyAnswer {
        let mut sentences = self.answer;
        if let Some(bug) = injected_bug(&self.reason) {
            let text = UiText::plain("why.bug-acted").with("name", String::from(bug.name));
            sentences.insert(0, text.with("moment", self.step));
        }
        WhyAnswer { sentences, evidence_steps: vec![self.step] }
    }
}

impl CausalHistory<'_> {
    /// What a node did in a step, in order.
    pub(crate) fn actions(&mut self, step_number: u64) -> Vec<ExplainedAction> {
        let Some(description) = self.description(step_number) else { return Vec::new() };
        let protocol = self.cluster().profile().name;

        let mut actions = Vec::new();
        for (action, reason) in description.actions.iter().zip(&description.step.reasons) {
            // Next to a broken rule, the usual reasons for the other rules may not hold.
            if description.step.breaks_rule() && !action.is_caused_by_bug {
                continue;
            }
            let Some(question) = action.why_question(protocol) else { continue };
            actions.push(ExplainedAction {
                step: step_number,
                reason: reason.clone(),
                question,
                answer: action.why_answer(step_number),
                is_harmful: action.is_caused_by_bug && !action.is_bug_harmless,
                is_surprise: reason.bug.is_some() || description.is_surprise(reason.rule),
            });
        }
        actions
    }

    /// Why a step went as it did: the answer for its last surprise, or else for its last action.
    pub(crate) fn explain_step(&mut self, step_number: u64) -> Option<WhyAnswer> {
        // `max_by_key` returns the last among equals.
        self.actions(step_number)
            .into_iter()
            .max_by_key(ExplainedAction::is_surprise)
            .map(ExplainedAction::into_answer)
    }
}

/// The bug that a node followed. A recorded node that breaks a rule has no injected bug.
pub(super) fn injected_bug(reason: &Reason) -> Option<&'static InjectedBug> {
    reason.bug.filter(|bug| ![&RECORDED_VIOLATION, &SUSPECTED_VIOLATION].contains(bug))
}
