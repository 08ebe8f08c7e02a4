//! Parses the texts of a lesson. In the file, each is a table with one entry for each language, as in `say.en = "…"`.

use super::LessonReader;
use super::fields::{ListByLanguage, SpannedText, TextByLanguage, TomlFields};
use super::values::EXPRESSIONS;
use crate::model::UiText;
use crate::teaching::lesson::format::{CitedSource, Prose, Translated};
use crate::teaching::lesson::markup::Text;
use std::collections::BTreeMap;

impl LessonReader {
    /// Parses a text that may be missing.
    pub(super) fn read_text(&mut self, texts: TextByLanguage) -> Translated<Prose> {
        self.read_translated(texts, |reader, text| reader.read_prose(text, &[]))
    }

    /// Parses a required text, which may use the numbers of a search with these names. If it is missing, the error
    /// points at `owner`.
    pub(super) fn read_required_text(
        &mut self,
        texts: TextByLanguage,
        owner: &SpannedText,
        number_names: &[&str],
    ) -> Translated<Prose> {
        if texts.is_empty() {
            self.report(owner, UiText::plain("lesson.no-text"));
        }
        self.read_translated(texts, |reader, text| reader.read_prose(text, number_names))
    }

    /// Parses a required text that must fit on one line.
    pub(super) fn read_one_line(&mut self, texts: TextByLanguage, owner: &SpannedText) -> Translated<Prose> {
        let translated = self.read_required_text(texts, owner, &[]);
        for (_, prose) in translated.all() {
            if prose.text.source().trim().contains('\n') {
                self.report(&prose.source, UiText::plain("lesson.one-line"));
            }
        }
        translated
    }

    /// Parses a list of texts in each language, such as the hints of a task.
    pub(super) fn read_text_list(&mut self, lists: ListByLanguage) -> Translated<Vec<Prose>> {
        self.read_translated(lists, |reader, texts| {
            Some(texts.into_iter().filter_map(|text| reader.read_prose(text, &[])).collect())
        })
    }

    /// Parses the descriptions of an exercise's conditions: one sentence for each, in every language.
    pub(super) fn read_aims(
        &mut self,
        lists: ListByLanguage,
        conditions: &[String],
    ) -> Translated<Vec<Prose>> {
        for (code, texts) in lists.iter().filter(|(_, texts)| texts.len() != conditions.len()) {
            let message = UiText::plain("lesson.aim-count")
                .with("language", code.get_ref().clone())
                .with("count", texts.len())
                .with("most", conditions.len())
                .with("right", conditions.join("; "));
            self.report_recoverable(|file| file.error_at(&code.span(), message));
        }
        self.read_text_list(lists)
    }

    /// Parses a source. A single string is used for every language.
    pub(super) fn read_source(&mut self, source: &mut TomlFields<'_>) -> CitedSource {
        let id = source.required_string("id");
        let reference = if source.has_table("ref") {
            self.read_translated(source.required("ref"), |_, text| Some(text))
        } else {
            let text = source.required_string("ref");
            Translated(self.languages.iter().map(|language| (*language, text.clone())).collect())
        };
        if reference.all().all(|(_, text)| text.get_ref().is_empty()) {
            self.report_recoverable(|file| file.error_at(&id.span(), UiText::plain("lesson.no-text")));
        }
        CitedSource { id, reference }
    }

    /// Parses the markup of a text in one language.
    fn read_prose(&mut self, source: SpannedText, number_names: &[&str]) -> Option<Prose> {
        let placeholders = source.get_ref().matches("{{").count();
        let is_within_limit = self.count_toward(EXPRESSIONS, placeholders, source.span().start);
        if !is_within_limit {
            return None;
        }

        let result = Text::parse(source.get_ref(), &self.grammar, number_names);
        let text = self.ok_or_recover(&source, result)?;
        Some(Prose { text, source })
    }

    /// Parses the value of each language with `read`, and sorts the results in the order of the lesson's languages.
    fn read_translated<T, R>(
        &mut self,
        by_language: BTreeMap<SpannedText, T>,
        mut read: impl FnMut(&mut LessonReader, T) -> Option<R>,
    ) -> Translated<R> {
        let known: Vec<_> = self.languages.iter().map(|language| (language.code(), *language)).collect();

        let mut values = Vec::new();
        for (code, source) in by_language {
            let Some(language) = self.look_up(&code, &known) else { continue };
            let Some(value) = read(self, source) else { continue };
            values.push((language, value));
        }

        values.sort_by_key(|(language, _)| self.languages.iter().position(|known| known == language));
        Translated(values)
    }
}
