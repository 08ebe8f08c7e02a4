//! Parses the exam question of a lesson, and the answer.

use super::LessonReader;
use super::fields::{SpannedText, TextByLanguage, TomlFields};
use crate::model::rule::Rule;
use crate::model::{Diagnostic, UiText};
use crate::teaching::lesson::exam::{AnswerSentence, Exam};
use crate::teaching::lesson::format::{Prose, Translated};
use toml::Spanned;

impl LessonReader {
    /// Parses the exam table. A sentence of the answer may name one of these tasks, after which it holds.
    pub(super) fn read_exam(&mut self, exam: &mut TomlFields<'_>, task_ids: &[&str]) -> Exam {
        let table_start = exam.empty_string_at_start();
        let question = self.read_text_without_values(exam.required("question"), &table_start);
        let answer = self
            .read_tables(exam.tables("answer"), |reader, sentence| reader.read_sentence(sentence, task_ids));
        let cite = exam.optional::<Option<SpannedText>>("cite").map(Spanned::into_inner);
        Exam { question, answer, cite }
    }

    /// Parses a sentence of the answer. It needs a proof: a rule of the protocol or an expression.
    fn read_sentence(&mut self, sentence: &mut TomlFields<'_>, task_ids: &[&str]) -> AnswerSentence {
        let table_start = sentence.empty_string_at_start();
        let rule: Option<SpannedText> = sentence.optional("rule");
        let holds: Option<SpannedText> = sentence.optional("holds");
        let after: Option<SpannedText> = sentence.optional("after");
        if rule.is_none() && holds.is_none() {
            self.report(&table_start, UiText::plain("exam.unproved"));
        }

        let rules: Vec<(&str, &'static Rule)> =
            self.grammar.profile.rules.iter().map(|rule| (rule.name, *rule)).collect();
        let task_indexes: Vec<(&str, usize)> = task_ids.iter().copied().zip(0..).collect();

        AnswerSentence {
            text: self.read_text_without_values(sentence.required("text"), &table_start),
            rule: rule.and_then(|name| self.look_up(&name, &rules).map(|rule| (rule, name))),
            proving_condition: holds.and_then(|source| self.read_expression(source)),
            checked_after_task: after.and_then(|id| self.look_up(&id, &task_indexes)),
        }
    }

    /// Parses a required text that is true of every run, and so must not have placeholders.
    fn read_text_without_values(&mut self, texts: TextByLanguage, owner: &SpannedText) -> Translated<Prose> {
        let texts = self.read_required_text(texts, owner, &[]);
        for (_, prose) in texts.all() {
            if let Some(placeholder) = prose.text.placeholders.first() {
                let error = Diagnostic::from_key("exam.value");
                self.report_recoverable(|file| {
                    file.problem_in_string(&prose.source, placeholder.byte_range.start, error)
                });
            }
        }
        texts
    }
}
