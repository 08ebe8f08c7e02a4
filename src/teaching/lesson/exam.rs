//! The exam question at the end of a lesson, with a model answer.
//!
//! Learners try the question before they read the answer. Each sentence states a rule that the lesson exercised or a
//! fact about its run. Sentences contain no computed values, so they can be displayed without playing the lesson.

use super::markup::Block;
use super::spanned::{Prose, SpannedExpr, Translated};
use crate::i18n::Language;
use crate::model::rule::Rule;
use toml::Spanned;

#[derive(Debug)]
pub(crate) struct Exam {
    pub question: Translated<Prose>,
    pub answer: Vec<AnswerSentence>,
    /// Where to read more, such as `Raft §5.4.2`; the same in every language.
    pub cite: Option<String>,
}

/// A sentence of the answer, and its proof.
#[derive(Debug)]
pub(crate) struct AnswerSentence {
    pub text: Translated<Prose>,
    /// The rule that it states, and where the file names it.
    pub rule: Option<(&'static Rule, Spanned<String>)>,
    /// An expression that must hold.
    pub proving_condition: Option<SpannedExpr>,
    /// The index of the task after which it is evaluated, or `None` for the last task.
    pub checked_after_task: Option<usize>,
}

impl Exam {
    pub fn question(&self, language: Language) -> Vec<Block> {
        blocks(&self.question, language)
    }

    /// The model answer as a bulleted list.
    pub fn answer(&self, language: Language) -> Vec<Block> {
        let sentences = self.answer.iter().flat_map(|sentence| sentence.to_text(language));
        sentences.map(|block| Block { depth: 1, bullet: Some("-".into()), ..block }).collect()
    }
}

impl AnswerSentence {
    pub fn to_text(&self, language: Language) -> Vec<Block> {
        blocks(&self.text, language)
    }
}

/// The blocks of a text that has no computed values.
fn blocks(text: &Translated<Prose>, language: Language) -> Vec<Block> {
    text.get(language).map_or_default(|prose| prose.text.blocks().to_vec())
}
