//! Parses `[story]`, the words with which the picture of a lesson shows its clients and its stored number.

use super::LessonReader;
use super::fields::{SpannedText, TextByLanguage, TomlFields};
use crate::diagram::board::story::{LessonStory, StoryRequest, TranslatedPhrase, VALUE_PLACEHOLDER};
use crate::model::{NodeNames, UiText, labels};

impl LessonReader {
    pub(super) fn read_story(&mut self, fields: &mut TomlFields<'_>) -> LessonStory {
        let patterns: TextByLanguage = fields.optional("value");
        for pattern in patterns.values().filter(|pattern| !pattern.get_ref().contains(VALUE_PLACEHOLDER)) {
            self.report(
                pattern,
                UiText::plain("board.value-mark").with("text", String::from(VALUE_PLACEHOLDER)),
            );
        }
        let value_format = if patterns.is_empty() {
            TranslatedPhrase::default()
        } else {
            self.read_phrase(patterns, &fields.empty_string_at_start())
        };

        let requests = self.read_tables(fields.tables("request"), LessonReader::read_story_request);
        self.check_unique(requests.iter().map(|(command, _)| command));
        LessonStory { value_format, requests: requests.into_iter().map(|(_, request)| request).collect() }
    }

    fn read_story_request(&mut self, fields: &mut TomlFields<'_>) -> (SpannedText, StoryRequest) {
        let command = fields.required_string("command");
        let request = StoryRequest {
            command_label: labels::short_command(command.get_ref(), NodeNames::STANDARD),
            client: self.read_phrase(fields.required("client"), &command),
            text: self.read_phrase(fields.required("text"), &command),
            stays_on_card: fields.optional::<Option<bool>>("tile").unwrap_or(true),
        };
        (command, request)
    }

    /// Parses a required text of one line, which a picture shows as it is written.
    pub(super) fn read_phrase(&mut self, texts: TextByLanguage, owner: &SpannedText) -> TranslatedPhrase {
        let texts = self.read_one_line(texts, owner);
        TranslatedPhrase(
            texts.all().map(|(language, prose)| (language, prose.source.get_ref().trim().into())).collect(),
        )
    }
}
