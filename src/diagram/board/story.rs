//! The words of a lesson's story, which let a board show who asks for what: `you: deposit $20` instead of `+20`.

use crate::i18n::{Language, MessageCatalog};
use crate::model::{Facts, NodeFacts, NodeNames, labels};
use crate::util::text::distinct;
use std::sync::Arc;

/// Stands for the stored number in [`LessonStory::value_format`].
pub(crate) const VALUE_PLACEHOLDER: &str = "{}";
/// More commands than a card has room for.
const MAX_TILES: usize = 8;

/// A short text of a lesson in each of its languages. The first is the fallback.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TranslatedPhrase(pub Vec<(Language, String)>);

impl TranslatedPhrase {
    pub fn get(&self, catalog: &MessageCatalog) -> &str {
        let wanted = catalog.language.base();
        let own = self.0.iter().find(|(language, _)| *language == wanted);
        own.or(self.0.first()).map_or("", |(_, text)| text)
    }
}

/// The `[story]` table of a lesson.
#[derive(Debug)]
pub(crate) struct LessonStory {
    /// How a stored number is written, such as `${}`.
    pub value_format: TranslatedPhrase,
    pub requests: Vec<StoryRequest>,
}

/// What a command means in the story.
#[derive(Debug)]
pub(crate) struct StoryRequest {
    /// The [label](labels::short_command) of the command, by which diagrams know it.
    pub command_label: String,
    pub client: TranslatedPhrase,
    pub text: TranslatedPhrase,
    /// Whether the command stays on the card of a node that has it.
    pub stays_on_card: bool,
}

impl LessonStory {
    /// The label of a story's request that reads a key.
    pub fn label_of_read(key: &str) -> String {
        labels::short_command(&format!("{}{key}", labels::READ_PREFIX), NodeNames::STANDARD)
    }

    pub fn request(&self, label: &str) -> Option<&StoryRequest> {
        self.requests.iter().find(|request| request.command_label == label)
    }

    /// The hue of the client that sends the command with this label.
    pub fn client_hue(&self, label: &str) -> Option<u64> {
        let client = &self.request(label)?.client;
        let clients = distinct(self.requests.iter().map(|request| &request.client));
        clients.iter().position(|other| *other == client).map(|index| index as u64 + 1)
    }

    pub fn format_value(&self, number: &str, catalog: &MessageCatalog) -> String {
        match self.value_format.get(catalog) {
            "" => number.into(),
            pattern => pattern.replace(VALUE_PLACEHOLDER, number),
        }
    }

    /// The labels of the last commands in a node's log.
    fn tiles(&self, node: &NodeFacts) -> Vec<String> {
        let Some(log) = node.log() else { return Vec::new() };
        let newest_first = (1..=log.last_index()).rev().filter_map(|index| log.entry(index)?.command_text());
        let mut tiles: Vec<String> = newest_first
            .map(|command| labels::short_command(command, NodeNames::STANDARD))
            .filter(|label| self.request(label).is_none_or(|request| request.stays_on_card))
            .take(MAX_TILES)
            .collect();
        tiles.reverse();
        tiles
    }
}

/// A story in one state of the cluster.
#[derive(Clone, Debug)]
pub(crate) struct StoryState {
    pub story: Arc<LessonStory>,
    /// The last commands of each node, in its order; `None` if the protocol keeps no commands.
    pub last_commands_by_node: Option<Vec<Vec<String>>>,
}

impl StoryState {
    pub fn of(story: &Arc<LessonStory>, facts: &Facts) -> StoryState {
        let last_commands_by_node =
            facts.profile.log_field.map(|_| facts.nodes.iter().map(|node| story.tiles(node)).collect());
        StoryState { story: story.clone(), last_commands_by_node }
    }

    /// The rows of a card for its value and its tiles.
    pub fn min_rows(&self) -> u16 {
        1 + u16::from(self.last_commands_by_node.is_some())
    }
}
