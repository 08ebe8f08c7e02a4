//! Parses `[story]`, the words with which the picture of a lesson shows its clients and its stored number.

use super::LessonReader;
use super::fields::{Fields, SpannedText, TextByLanguage};
use crate::diagram::board::story::{LessonStory, Phrase, StoryRequest, VALUE_MARK};
use crate::model::{NodeNames, UiText, labels};

impl LessonReader {
    pub(super) fn read_story(&mut self, fields: &mut Fields<'_>) -> LessonStory {
        let patterns: TextByLanguage = fields.optional("value");
        for pattern in patterns.values().filter(|pattern| !pattern.get_ref().contains(VALUE_MARK)) {
            self.report(pattern, UiText::plain("board.value-mark").with("text", String::from(VALUE_MARK)));
        }
        let value = if patterns.is_empty() {
            Phrase::default()
        } else {
            self.read_phrase(patterns, &fields.empty_string())
        };

        let requests = self.read_tables(fields.tables("request"), LessonReader::read_story_request);
        self.check_unique(requests.iter().map(|(command, _)| command));
        LessonStory { value, requests: requests.into_iter().map(|(_, request)| request).collect() }
    }

    fn read_story_request(&mut self, fields: &mut Fields<'_>) -> (SpannedText, StoryRequest) {
        let command = fields.required_string("command");
        let request = StoryRequest {
            label: labels::short_command(command.get_ref(), NodeNames::STANDARD),
            client: self.read_phrase(fields.required("client"), &command),
            text: self.read_phrase(fields.required("text"), &command),
            has_tile: fields.optional::<Option<bool>>("tile").unwrap_or(true),
        };
        (command, request)
    }

    /// Parses a required text of one line, which a picture shows as it is written.
    pub(super) fn read_phrase(&mut self, texts: TextByLanguage, owner: &SpannedText) -> Phrase {
        let texts = self.read_one_line(texts, owner);
        Phrase(
            texts.all().map(|(language, prose)| (language, prose.source.get_ref().trim().into())).collect(),
        )
    }
}
