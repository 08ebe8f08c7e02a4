//! What a node did in a step, as a question and its answer: "Why did n2 refuse to vote for n1?"
//!
//! Such a pair is a [`Deed`]. Its sentences come from the [account](crate::account) of the step, and this module only
//! selects among them. A step in which an injected bug acted is explained by that bug alone.

use super::{Findings, Past};
use crate::model::rule::{RECORDED, SUSPECTED};
use crate::model::{InjectedBug, Reason, UiText};
use crate::protocol::leaders;

/// One thing that a node did.
#[derive(Clone, Debug)]
pub(crate) struct Deed {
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

impl Deed {
    /// Whether a learner is unlikely to have expected the deed.
    pub(crate) fn is_surprise(&self) -> bool {
        self.is_surprise
    }

    /// Whether the node became leader or primary.
    pub(crate) fn becomes_leader(&self) -> bool {
        leaders::makes_leader(self.reason.rule)
    }

    /// Whether the node may have acted because it heard from no leader, or its ballot had failed.
    pub(super) fn follows_timeout(&self) -> bool {
        leaders::follows_timeout(self.reason.rule)
    }

    /// The answer as a part of another one, with its step as evidence. It begins with the injected bug, if one acted.
    pub(crate) fn findings(self) -> Findings {
        let mut says = self.answer;
        if let Some(bug) = injected_bug(&self.reason) {
            let text = UiText::plain("why.bug-acted").with("name", String::from(bug.name));
            says.insert(0, text.with("moment", self.step));
        }
        Findings { says, moments: vec![self.step] }
    }
}

impl Past<'_> {
    /// What a node did in a step, in order.
    pub(crate) fn deeds(&mut self, step_number: u64) -> Vec<Deed> {
        let Some(account) = self.account(step_number) else { return Vec::new() };
        let protocol = self.present().profile().name;

        let mut deeds = Vec::new();
        for (action, reason) in account.actions.iter().zip(&account.step.reasons) {
            // Next to a broken rule, the usual reasons for the other rules may not hold.
            if account.step.is_irregular() && !action.is_bug {
                continue;
            }
            let Some(question) = action.question(protocol) else { continue };
            deeds.push(Deed {
                step: step_number,
                reason: reason.clone(),
                question,
                answer: action.answer(step_number),
                is_harmful: action.is_bug && !action.is_harmless,
                is_surprise: reason.broken.is_some() || account.is_surprise(reason.rule),
            });
        }
        deeds
    }

    /// Why a step went as it did: the answer for its last surprise, or else for its last deed.
    pub(crate) fn explain_step(&mut self, step_number: u64) -> Option<Findings> {
        // `max_by_key` returns the last among equals.
        self.deeds(step_number).into_iter().max_by_key(Deed::is_surprise).map(Deed::findings)
    }
}

/// The bug that a node followed. A recorded node that breaks a rule has no injected bug.
pub(super) fn injected_bug(reason: &Reason) -> Option<&'static InjectedBug> {
    reason.broken.filter(|bug| ![&RECORDED, &SUSPECTED].contains(bug))
}
