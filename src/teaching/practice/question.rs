//! A question of either kind, with everything that is displayed about it.
//!
//! In a *case*, the learner plays one node and decides how it handles an event. A *cluster question* is about the state
//! of all nodes. Either practices one rule of a protocol, and has a *trap*: a common mistake that it invites.

use super::case::PracticeCase;
use super::given_state::GivenState;
use super::questions::PracticeRule;
use super::questions::cluster::ClusterQuestion;
use crate::i18n::{Language, MessageCatalog};
use crate::model::UiText;
use crate::session::describe;
use std::sync::Arc;

/// A question in a round or on an exam sheet. Exactly one of its answers is right.
#[derive(Clone, Debug)]
pub enum Question {
    /// The learner plays one node.
    AsOneNode(Arc<PracticeCase>),
    /// The learner sees a whole cluster, or a history of its clients.
    AboutCluster(Arc<ClusterQuestion>),
}

impl Question {
    /// The case, if the learner plays a node.
    pub fn case(&self) -> Option<&Arc<PracticeCase>> {
        match self {
            Question::AsOneNode(case) => Some(case),
            Question::AboutCluster(_) => None,
        }
    }

    /// The rule that the question is about.
    pub fn rule(&self) -> PracticeRule {
        match self {
            Question::AsOneNode(case) => case.rule(),
            Question::AboutCluster(question) => question.rule,
        }
    }

    /// The name of the mistake that the question invites.
    pub fn trap_name(&self) -> &'static str {
        match self {
            Question::AsOneNode(case) => case.trap_name(),
            Question::AboutCluster(question) => question.trap_name,
        }
    }

    /// The answers in the order shown.
    pub fn answers(&self) -> std::vec::IntoIter<UiText> {
        match self {
            Question::AsOneNode(case) => case.answers().collect::<Vec<_>>().into_iter(),
            Question::AboutCluster(question) => question.answers.clone().into_iter(),
        }
    }

    /// The index of the right answer.
    pub fn correct_index(&self) -> usize {
        match self {
            Question::AsOneNode(case) => case.correct_index(),
            Question::AboutCluster(question) => question.correct_index,
        }
    }

    /// The first line, such as “You are n2. n1 sends you a message.”
    pub(crate) fn intro(&self) -> UiText {
        match self {
            Question::AsOneNode(case) => case.intro(),
            Question::AboutCluster(question) => question.intro.clone(),
        }
    }

    /// The table or history that the question is about.
    pub(crate) fn given_state(&self) -> GivenState {
        match self {
            Question::AsOneNode(case) => case.given_state(),
            Question::AboutCluster(question) => question.given_state.clone(),
        }
    }

    /// The arriving message or request.
    pub(crate) fn message_text(&self) -> Option<UiText> {
        self.case().map(|case| case.message_text())
    }

    /// The facts that the answer depends on and that are not in the table or the message.
    pub(crate) fn extra_facts(&self) -> Vec<UiText> {
        match self {
            Question::AsOneNode(case) => case.earlier_messages().into_iter().collect(),
            Question::AboutCluster(question) => question.extra_facts.clone(),
        }
    }

    /// The question itself, such as “What do you answer?”
    pub(crate) fn question_text(&self) -> UiText {
        match self {
            Question::AsOneNode(case) => case.question_text(),
            Question::AboutCluster(question) => question.question_text.clone(),
        }
    }

    /// Why the answer is right.
    pub(crate) fn explanation(&self, catalog: &MessageCatalog) -> String {
        match self {
            Question::AsOneNode(case) => case.explanation(catalog),
            Question::AboutCluster(question) => {
                describe::join_sentences(question.explanation.iter().map(|text| catalog.format(text)))
            }
        }
    }

    /// The takeaway, in one sentence.
    pub(crate) fn takeaway(&self) -> UiText {
        UiText::plain(format!("practice.trap.{}", self.trap_name()))
    }

    /// Identifies the question and its right answer by names and numbers, so that new wording does not change it.
    #[cfg(feature = "terminal")]
    pub(crate) fn stable_id(&self) -> String {
        let mut identity = format!("{} {}", self.trap_name(), self.correct_index());
        if let Some(case) = self.case() {
            let session = case.run_before();
            let seed = session.setup().config.seed;
            let step = session.history().cursor();
            identity += &format!(" {seed} {step} {} {}", case.event(), case.right_answer().name);
        } else {
            for (_, cells) in self.given_state().rows(Language::En.catalog()) {
                identity.push(' ');
                identity.extend(cells.concat().chars().filter(char::is_ascii_digit));
            }
        }
        identity
    }

    /// A text that is equal for two questions if they look the same except for the names of nodes.
    pub(super) fn signature(&self) -> String {
        let catalog = Language::En.catalog();
        let mut text = self.given_state().lines(catalog).concat();
        for sentence in
            self.message_text().into_iter().chain(self.extra_facts()).chain([self.question_text()])
        {
            text.push_str(&catalog.format(&sentence));
        }
        without_node_numbers(&text)
    }
}

/// A case that was asked in a round, and its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AskedCase {
    /// The name of its rule.
    pub rule: &'static str,
    /// The name of its trap.
    pub trap: &'static str,
    /// Whether the first answer was right. `None` before an answer.
    pub was_correct: Option<bool>,
    /// Whether it is a second question about the message before.
    pub is_follow_up: bool,
}

/// Replaces `n1` to `n9` by `n_`.
fn without_node_numbers(text: &str) -> String {
    let mut anonymous = String::new();
    for ch in text.chars() {
        let is_node_number = ch.is_ascii_digit() && anonymous.ends_with('n');
        anonymous.push(if is_node_number { '_' } else { ch });
    }
    anonymous
}
