//! The questions that the lab offers about the present state, and their answers.
//!
//! [`offered`] picks the few that matter most, and [`all`] lists the rest as well, for a search by words. A question is
//! listed only while its premise is true. The same question about several nodes is listed once.
//!
//! An *action* is a rule that a node followed in a step, such as refusing a vote. The answer to a question is a list of
//! [`AnswerPart`]s, so that the costly ones are computed only when it is asked.

use super::action::ExplainedAction;
use super::{CausalHistory, NonEvent, Subject, WhyAnswer, merge};
use crate::explain::step::StepDescription;
use crate::explain::step::event::guarantee_name_key;
use crate::model::{Facts, MessageId, NodeId, UiText};
use crate::sim::history::History;

mod actions;
mod chosen;
mod entries;
mod leaders;
mod stuck;

/// The number of questions that are offered.
pub const MAX_OFFERED: usize = 5;
/// How many questions of one kind are offered, so that other kinds have room.
const MAX_OF_ONE_KIND: usize = 2;

/// A question with a true premise.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The question as it is offered.
    pub text: UiText,
    /// The parts of the answer, in order.
    pub answer_parts: Vec<AnswerPart>,
}

/// A part of an answer. Those that take time are computed only when the question is asked.
#[derive(Clone, Debug, PartialEq)]
pub enum AnswerPart {
    /// A sentence that is already known.
    Sentence(UiText),
    /// Why a node did something in a step.
    WhyAction {
        /// The step number.
        step: u64,
        /// The sentences that give the reason.
        answer: Vec<UiText>,
    },
    /// The answer to `why`.
    Why(Subject),
    /// The answer to `why-not`.
    WhyNot(NonEvent),
    /// Which nodes can win an election with their logs.
    ElectableNodes,
    /// Why a node timed out before it began to campaign in the step with this number.
    WhyTimeout { step: u64 },
}

/// What the user is looking at.
#[derive(Clone, Copy, Debug)]
pub struct ScreenContext {
    /// The first step that the explanation on the screen covers. It ends with the current step.
    pub first_explained_step: u64,
    /// The selected node.
    pub selected_node: NodeId,
    /// The selected message.
    pub selected_message: Option<MessageId>,
}

impl Question {
    fn new(text: UiText, part: AnswerPart) -> Question {
        Question { text, answer_parts: vec![part] }
    }

    /// Adds the parts of another question's answer that this one lacks.
    fn add_parts_of(&mut self, other: Question) {
        let new_parts: Vec<AnswerPart> =
            other.answer_parts.into_iter().filter(|part| !self.answer_parts.contains(part)).collect();
        self.answer_parts.extend(new_parts);

        // Actions come last, in the order of time.
        self.answer_parts.sort_by_key(|part| match part {
            AnswerPart::WhyAction { step, .. } | AnswerPart::WhyTimeout { step } => *step,
            _ => 0,
        });
    }

    /// The answer as it is shown.
    pub fn answer(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> WhyAnswer {
        let answers = self.answer_parts.iter().map(|part| part.answer(past, facts));
        answers.fold(WhyAnswer::default(), WhyAnswer::followed_by).with_sentences_merged()
    }
}

impl AnswerPart {
    /// The sentences of this part, with their evidence.
    pub fn answer(&self, past: &mut CausalHistory<'_>, facts: &Facts) -> WhyAnswer {
        match self {
            AnswerPart::Sentence(text) => WhyAnswer::new(text.clone()),
            AnswerPart::WhyAction { step, answer } => {
                WhyAnswer { sentences: answer.clone(), evidence_steps: vec![*step] }
            }
            AnswerPart::Why(subject) => {
                subject.answer(past, facts).unwrap_or_else(|error| WhyAnswer::new(error.message))
            }
            AnswerPart::WhyNot(non_event) => non_event.answer_without_forecast(past, facts),
            AnswerPart::ElectableNodes => leaders::winners(past, facts),
            AnswerPart::WhyTimeout { step } => past.explain_campaign(*step).unwrap_or_default(),
        }
    }
}

impl From<ExplainedAction> for Question {
    fn from(action: ExplainedAction) -> Question {
        let silence = action.follows_timeout().then_some(AnswerPart::WhyTimeout { step: action.step });
        let mut question = Question::new(
            action.question,
            AnswerPart::WhyAction { step: action.step, answer: action.answer },
        );
        question.answer_parts.extend(silence);
        question
    }
}

/// The most relevant questions, at most [`MAX_OFFERED`].
pub fn offered(history: &History, facts: &Facts, focus: ScreenContext) -> Vec<Question> {
    QuestionCollector::new(history, facts, focus, None).offered()
}

/// Every question, the most relevant first.
pub fn all(history: &History, facts: &Facts, focus: ScreenContext) -> Vec<Question> {
    QuestionCollector::new(history, facts, focus, None).all()
}

/// The state from which questions are collected. Each `about_…` method returns the questions of one kind.
///
/// These are the questions that the lab can offer now. A [`Question`] has its wording and the [`AnswerPart`]s of its
/// answer, most of which are computed only when it is asked.
pub(crate) struct QuestionCollector<'a> {
    past: CausalHistory<'a>,
    facts: &'a Facts,
    focus: ScreenContext,
    /// The step that the words on the screen lead with.
    explained: Option<&'a StepDescription>,
    /// What has not happened, although a node is waiting for it.
    open: Vec<NonEvent>,
}

impl<'a> QuestionCollector<'a> {
    pub fn new(
        history: &'a History,
        facts: &'a Facts,
        focus: ScreenContext,
        explained: Option<&'a StepDescription>,
    ) -> QuestionCollector<'a> {
        let mut past = CausalHistory::new(history);
        let open = stuck::open_questions(&mut past, facts);
        QuestionCollector { past, facts, focus, explained, open }
    }

    pub fn offered(mut self) -> Vec<Question> {
        let mut questions = self.likely_questions();
        // When nothing is open and the last step was no node's doing, the latest actions are what there is to ask about.
        if questions.is_empty() {
            questions = grouped(self.about_remembered_actions());
        }
        questions.truncate(MAX_OFFERED);
        questions
    }

    pub fn all(mut self) -> Vec<Question> {
        let mut questions = self.likely_questions();

        let mut others = self.about_violations();
        let clients = self.about_clients();
        others.extend(clients.waiting);
        others.extend(clients.abandoned);
        others.extend(self.about_orphaned_entry());
        others.extend(self.open.iter().map(|non_event| self.why_not(non_event)));
        others.extend(self.about_recent_actions());
        others.extend(self.about_rival_values());
        others.extend(self.about_elections());
        others.extend(self.about_message());
        for node in self.facts.config.node_ids() {
            others.extend(self.about_state(node));
            others.extend(self.about_rejection(node));
        }
        questions.extend(others);
        grouped(questions)
    }

    /// The questions that a learner is likely to have, in order: what is on the screen, what is stuck, surprises, what
    /// has been achieved, and the selected node.
    fn likely_questions(&mut self) -> Vec<Question> {
        let clients = self.about_clients();
        let kinds = [
            self.about_violations(),
            self.about_screen(),
            Vec::from_iter(self.about_missing_leader()),
            Vec::from_iter(self.about_deaf_leader()),
            Vec::from_iter(self.about_orphaned_entry()),
            clients.waiting,
            self.about_doubt(),
            self.about_stale_leaders(),
            Vec::from_iter(self.about_old_entries()),
            self.about_other_proposals(),
            self.about_rival_values(),
            clients.abandoned,
            self.about_surprises(),
            Vec::from_iter(self.about_winners()),
            Vec::from_iter(self.about_chosen()),
            Vec::from_iter(self.about_leader()),
            Vec::from_iter(self.about_lag(self.focus.selected_node)),
            Vec::from_iter(self.about_state(self.focus.selected_node).into_iter().next()),
        ];

        let mut questions = Vec::new();
        for kind in kinds {
            let max_len = questions.len() + MAX_OF_ONE_KIND;
            questions.extend(kind);
            questions = grouped(questions);
            questions.truncate(max_len);
        }
        questions
    }

    /// Asks why something has not happened.
    fn why_not(&self, non_event: &NonEvent) -> Question {
        Question::new(non_event.question_text(&self.facts.names), AnswerPart::WhyNot(non_event.clone()))
    }

    /// A question for each guarantee that is violated, the newest first.
    fn about_violations(&self) -> Vec<Question> {
        let mut questions = Vec::new();
        for violation in self.facts.safety.violations.iter().rev() {
            let text = UiText::plain("question.violation").with("kind", guarantee_name_key(violation));
            questions.push(Question::new(text, AnswerPart::Why(Subject::Violation(violation.guarantee))));
        }
        questions
    }
}

/// Joins the questions that differ only in their nodes. A joined question keeps the position of its first one.
fn grouped(questions: Vec<Question>) -> Vec<Question> {
    let mut groups = Vec::new();
    for question in questions {
        join_or_push(&mut groups, question);
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

/// Each group is stored with its wording without nodes, because trying to combine every pair is slow.
fn join_or_push(groups: &mut Vec<(String, Question)>, question: Question) {
    let wording = merge::wording_without_nodes(&question.text);
    for (_, group) in groups.iter_mut().filter(|(other, _)| *other == wording) {
        if let Some(text) = merge::combine(&group.text, &question.text) {
            group.text = text;
            group.add_parts_of(question);
            return;
        }
    }
    groups.push((wording, question));
}
