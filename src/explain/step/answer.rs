//! A statement as a question and its answer: "Why did n2 refuse to vote for n1?"
//!
//! A rule is worth a question if the catalog has one in `rule.asked.<protocol>`. The answer is the statement's cause in
//! the past tense, from `rule.because.<protocol>`, so that it stays true however the run continues. If a narrator has
//! found a cause that has no such entry, the answer names the step and quotes its description. An answer therefore never
//! gives another cause than the description does.

use super::sentence::reference_catalog;
use super::statement::Detail;
use super::{Sentence, SentenceLength, Statement};
use crate::model::UiText;

impl Statement {
    /// The question why the node did this, if it is worth one.
    pub fn why_question(&self, protocol: &str) -> Option<UiText> {
        if self.is_caused_by_bug {
            let name = String::from(self.bug?.name);
            return Some(UiText::plain("question.bug").with("name", name).with("node", self.node()));
        }

        let key = match self.question {
            Some(key) => String::from(key),
            None => format!("rule.asked.{protocol}.{}", self.rule?.name),
        };
        if reference_catalog().has(&key) { Some(self.sentence(key).text) } else { None }
    }

    /// Why the node did this, for a reader who looks back at the step with this number.
    pub fn why_answer(&self, step: u64) -> Vec<UiText> {
        let sentences = match self.past_tense() {
            Some(key) => vec![self.sentence(key).text],
            None => self.retelling(),
        };
        sentences.into_iter().map(|text| text.with("moment", step)).collect()
    }

    /// The catalog key of the cause in the past tense, if there is one.
    fn past_tense(&self) -> Option<String> {
        if let Some(key) = self.answer {
            return Some(key.into());
        }
        let is_usual = matches!((&self.cause, &self.consequence), (Detail::Usual, Detail::Usual));
        if is_usual { reference_catalog().past_tense(&self.wording.key) } else { None }
    }

    /// The statement as whole sentences, for an answer about a step that would happen.
    pub fn hypothetical_sentences(&self) -> Vec<UiText> {
        self.quotation("why.quoted", self.consequence())
    }

    /// The statement as whole sentences about an earlier step. Its usual consequence is no part of the reason.
    fn retelling(&self) -> Vec<UiText> {
        // An answer about a bug has already named the step.
        let frame = if self.is_caused_by_bug { "why.quoted" } else { "why.in-step" };
        let is_particular = !matches!(self.consequence, Detail::Usual);
        self.quotation(frame, self.consequence().filter(|_| is_particular))
    }

    /// The outcome inside the sentence with the key `frame`, the cause, and a consequence.
    fn quotation(&self, frame: &'static str, consequence: Option<Sentence>) -> Vec<UiText> {
        let outcome = self.outcome(SentenceLength::Full);
        if !outcome.is_clause {
            return vec![outcome.text];
        }

        let mut texts = vec![self.sentence(frame).text.with("clause", UiText::plain(outcome.text.key))];
        texts.extend(self.cause().into_iter().chain(consequence).map(|sentence| sentence.text));
        // A sentence may consist of optional detail.
        texts.retain(|text| !reference_catalog().get(&text.key).is_empty());
        texts
    }
}
