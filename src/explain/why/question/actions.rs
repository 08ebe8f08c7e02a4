//! Questions about what nodes did: in the steps on the screen, recently, and to reach their current state.
//!
//! A [`QuestionCollector`] collects the questions about actions with the methods in this file. An [`ExplainedAction`]
//! is a rule that a node followed in a step, with a question and its answer, such as a refused vote. It is a *surprise*
//! if a learner is unlikely to have expected it.

use super::{AnswerPart, Question, QuestionCollector};
use crate::explain::why::action::ExplainedAction;
use crate::explain::why::causal_history::message_reference;
use crate::explain::why::merge::wording;
use crate::explain::why::{StateLocation, Subject};
use crate::model::{Datum, Event, NodeId};
use std::collections::BTreeSet;

/// An action is recent for this many steps per node, which is two rounds of requests and replies.
const RECENT_STEPS_PER_NODE: u64 = 4;
/// How many steps are searched for actions.
const MAX_STEPS: u64 = 200;
/// The rules with which a Paxos proposer picks its value, or ignores a promise because it has done so.
const VALUE_PICKING_RULES: &[&str] = &["free-choice", "adopt-highest", "late-promise"];

impl QuestionCollector<'_> {
    /// The question about the steps that the screen explains: the action that its words lead with, or else the last
    /// surprise, a new leader, or the last action.
    pub(super) fn about_screen(&mut self) -> Vec<Question> {
        // Logs that are given as the initial state, as in an exam, usually come with this question.
        if self.facts.step == 0 {
            return Vec::from_iter(self.about_winners());
        }

        let actions = self.actions_since(self.focus.first_explained_step);
        let relevance = |action: &&ExplainedAction| {
            let explained = self.explained.filter(|description| description.step.number == action.step);
            let is_outcome = explained
                .map(|description| action.reason.rule.is_among(description.main_statement().rule.as_slice()));
            (is_outcome, action.is_surprise(), action.becomes_leader())
        };
        let Some(main) = actions.iter().rev().max_by_key(relevance) else { return Vec::new() };

        // If a proposer has just picked one of two values, the question is why it did not pick the other.
        if let Some(choice) = choice_made_in(main, &self.about_other_proposals()) {
            return vec![choice.clone()];
        }

        // Other nodes may have done the same in this phase. Their reasons follow in the order of time.
        let main_part = AnswerPart::WhyAction { step: main.step, answer: main.answer.clone() };
        let timeout_part = AnswerPart::WhyTimeout { step: main.step };
        let oldest_first = actions.into_iter().rev().map(Question::from).collect();
        let mut groups = super::grouped(oldest_first);

        // If a timeout led to the main action, as it does to a new ballot, the question about that timeout stays too.
        let wanted = [main_part, timeout_part];
        groups.retain(|group| wanted.iter().any(|part| group.answer_parts.contains(part)));
        groups
    }

    /// Recent refusals, deletions and the like, unless a client has since started something new.
    pub(super) fn about_surprises(&mut self) -> Vec<Question> {
        let recent_steps = RECENT_STEPS_PER_NODE * self.facts.nodes.len() as u64;
        let last_request =
            self.facts.clients.newest_first().next().map_or(0, |(_, request)| request.made_at.step);
        let first = self.past.next_step().saturating_sub(recent_steps).max(last_request);

        let mut actions = self.actions_since(first.min(self.focus.first_explained_step));
        actions.retain(ExplainedAction::is_surprise);
        self.questions_for(actions)
    }

    /// A question for everything that nodes did in the last steps.
    pub(super) fn about_recent_actions(&mut self) -> Vec<Question> {
        let actions = self.actions_since(0);
        self.questions_for(actions)
    }

    /// Like [`QuestionCollector::about_recent_actions`], without the actions of nodes that have since crashed.
    pub(super) fn about_remembered_actions(&mut self) -> Vec<Question> {
        let mut actions = self.actions_since(0);
        actions.retain(|action| !self.has_crashed_since(action));
        self.questions_for(actions)
    }

    fn has_crashed_since(&self, action: &ExplainedAction) -> bool {
        let Datum::Node(node) = action.reason.argument("node") else { return false };
        let steps = action.step + 1..=self.past.current_step();
        let mut moments = steps.filter_map(|number| self.past.timeline.moment(number));
        moments.any(|moment| moment.event == Event::Crash(node))
    }

    /// The actions that gave a node's fields their current values, the newest first.
    pub(super) fn about_state(&mut self, node: NodeId) -> Vec<Question> {
        if self.facts.down().contains(node) {
            return Vec::new();
        }

        let next_step = self.past.next_step();
        let places = self.facts.profile.why_fields().map(|field| StateLocation::Field(node, field.whole()));
        let mut writers: Vec<u64> =
            places.filter_map(|place| self.past.unchanged_since(place, next_step)).collect();
        writers.sort_unstable();
        writers.dedup();

        // Each of those steps is represented by its last action.
        let actions =
            writers.into_iter().rev().filter_map(|number| self.past.actions(number).pop()).collect();
        self.questions_for(actions)
    }

    /// Why the selected message was sent.
    pub(super) fn about_message(&mut self) -> Option<Question> {
        let id = self.focus.selected_message?;
        let message =
            self.facts.messages.iter().map(|flight| &*flight.message).find(|message| message.id() == id)?;
        let text = message_reference(message, &self.facts.names).reworded("question.message");

        let step = message.sent_in_step();
        let part = match self.past.explain_step(step) {
            Some(cause) => AnswerPart::WhyAction { step, answer: cause.sentences },
            None => AnswerPart::Why(Subject::Moment(self.past.moment_of_step(step))),
        };
        Some(Question::new(text, part))
    }

    /// The actions from a step up to the present, the newest first.
    fn actions_since(&mut self, first: u64) -> Vec<ExplainedAction> {
        let current = self.past.current_step();
        let first = first.max(current.saturating_sub(MAX_STEPS));
        let mut actions: Vec<ExplainedAction> =
            (first..=current).flat_map(|number| self.past.actions(number)).collect();
        actions.reverse();
        actions
    }

    /// The questions for actions, which come newest first. If a node did the same thing twice, the newer action is
    /// meant. A proposer's choice between two values has a question of its own.
    fn questions_for(&self, actions: Vec<ExplainedAction>) -> Vec<Question> {
        let choices = self.about_other_proposals();

        let mut questions: Vec<Question> = Vec::new();
        let mut asked = BTreeSet::new();
        for action in actions {
            if choice_made_in(&action, &choices).is_none() && asked.insert(wording(&action.question)) {
                questions.push(action.into());
            }
        }
        questions
    }
}

/// If a proposer correctly picked its value in this action, the question among `choices` that is about that proposer.
fn choice_made_in<'a>(action: &ExplainedAction, choices: &'a [Question]) -> Option<&'a Question> {
    let reason = &action.reason;
    if reason.bug.is_some() || !VALUE_PICKING_RULES.contains(&reason.rule.name) {
        return None;
    }
    choices.iter().find(|choice| choice.text.argument("node") == reason.argument("node"))
}
