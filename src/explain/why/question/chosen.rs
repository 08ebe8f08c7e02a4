//! Questions about the values of Paxos: which is chosen, which a proposer picked, and what becomes of the others.
//!
//! A [`QuestionCollector`] collects the questions about values with the methods in this file.

use super::{AnswerPart, Question, QuestionCollector};
use crate::explain::why::subject::chosen_values_reader;
use crate::explain::why::{NonEvent, Subject};
use crate::model::{Command, Datum, NodeSet, UiText};
use crate::protocol::classify;
use crate::search::exact::acceptors::ValueStatus;
use crate::search::exact::{ExactOutlook, ItemVerdict, VerdictReason};

impl QuestionCollector<'_> {
    /// Why the chosen values are chosen, if there are any.
    pub(super) fn about_chosen(&self) -> Option<Question> {
        let facts = self.facts;
        let read_chosen = chosen_values_reader(facts.profile)?;
        let values = read_chosen(&facts.safety);
        if values.length() == 0 {
            return None;
        }

        let choosing_event = AnswerPart::Why(Subject::ChosenValues);
        if !facts.profile.liveness.is_single_decree {
            return Some(Question::new(UiText::plain("question.chosen-slots"), choosing_event));
        }

        // Each conclusion of Paxos names a chosen value with its ballot and its majority.
        let mut answer_parts = Vec::new();
        for conclusion in (facts.profile.run_results)(facts) {
            let longest_form = conclusion.texts.into_iter().next();
            if let Some(text) = longest_form {
                answer_parts.push(AnswerPart::Sentence(text.reworded("why.majority-accepted")));
            }
        }
        answer_parts.push(choosing_event);
        Some(Question { text: UiText::plain("question.chosen").with("values", values), answer_parts })
    }

    /// Why a proposer proposed one value and not another.
    pub(super) fn about_other_proposals(&self) -> Vec<Question> {
        self.open_named("propose").map(|non_event| self.why_not(non_event)).collect()
    }

    /// For each accepted value that has a rival or has lost its client: why it is not chosen, and whether it can be.
    pub(super) fn about_rival_values(&self) -> Vec<Question> {
        let facts = self.facts;
        let Some(read_chosen) = chosen_values_reader(facts.profile) else { return Vec::new() };
        let Some(chosen) = read_chosen(&facts.safety).items() else { return Vec::new() };

        let mut questions = Vec::new();
        for value in facts.safety.requested() {
            let datum = Datum::from(&value);
            let acceptors = self.acceptors_of(&datum);
            if acceptors.is_empty() || chosen.contains(&datum) || self.is_unopposed(&value) {
                continue;
            }

            let text = UiText::plain("question.accepted-only").with("value", &value).with("names", acceptors);
            if let Some(choose) = NonEvent::named("choose", vec![datum], facts) {
                questions.push(Question::new(text, AnswerPart::WhyNot(choose)));
            }
            if chosen.is_empty() {
                questions.extend(self.about_chances(&value));
            }
        }
        questions
    }

    /// The nodes whose last accepted proposal has this value.
    fn acceptors_of(&self, value: &Datum) -> NodeSet {
        let acceptors =
            self.facts.nodes.iter().filter(|node| classify::accepted_value(node).as_ref() == Some(value));
        acceptors.map(|node| node.id).collect()
    }

    /// Whether a value is the only one that was requested, and its client is still waiting.
    fn is_unopposed(&self, value: &Command) -> bool {
        let mut requests = self.facts.clients.newest_first();
        let has_client = requests.any(|(_, request)| request.is_pending() && request.command == *value);
        has_client && self.facts.safety.requested().len() == 1
    }

    /// Names the values that can still be chosen, if there are several and the [`ExactOutlook`] applies.
    pub(super) fn open_race(&self) -> Option<UiText> {
        if !self.facts.profile.liveness.is_single_decree {
            return None;
        }

        let outlook = ExactOutlook::of(self.past.cluster()).ok()?;
        let possible = outlook.verdicts.into_iter().filter_map(|finding| match finding {
            ItemVerdict::Value(found) if found.status == ValueStatus::Possible => found.value.flatten(),
            _ => None,
        });
        let values: Vec<Datum> = possible.map(Datum::from).collect();
        if values.len() > 1 { Some(UiText::plain("why.still-possible").with("values", values)) } else { None }
    }

    /// Whether a value can still be chosen. The [`ExactOutlook`] derives that from the state of the acceptors, without a
    /// search, but it does not apply to every run.
    fn about_chances(&self, value: &Command) -> Option<Question> {
        let outlook = ExactOutlook::of(self.past.cluster()).ok()?;
        let grounds = outlook.verdicts.iter().find_map(|finding| match finding {
            ItemVerdict::Value(found) if found.value == Some(Some(value.clone())) => Some(&found.reason),
            _ => None,
        })?;

        let answer = match grounds {
            VerdictReason::HighestInMajority(_, majority) => {
                UiText::plain("why.chance-adopted").with("names", *majority)
            }
            VerdictReason::EmptyMajority(majority) => {
                UiText::plain("why.chance-open").with("names", *majority)
            }
            VerdictReason::BallotInProgress => UiText::plain("why.chance-in-progress"),
            VerdictReason::EveryMajorityForcesOther => UiText::plain("why.chance-none"),
            VerdictReason::Accepted(..)
            | VerdictReason::MarkedChosenAtStart
            | VerdictReason::OtherChosen(_) => return None,
        };
        let text = UiText::plain("question.chance").with("value", value);
        Some(Question::new(text, AnswerPart::Sentence(answer.with("value", value))))
    }
}
