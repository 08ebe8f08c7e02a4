//! The text of the lesson screen: the runner's page and, in an exercise, the explanation of the last move.

use super::LessonScreen;
use crate::diagram::contents::ShownMessage;
use crate::i18n::MessageCatalog;
use crate::session::incidents;
use crate::teaching::lesson::markup::Span;
use crate::teaching::lesson::runner::Runner;
use crate::teaching::lesson::sheet::pages::total_rows;
use crate::teaching::lesson::sheet::{Click, SheetItem, TextRole};

impl LessonScreen {
    /// The text below the diagram.
    pub fn items_below_diagram(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if let Some(why) = &self.why_explanation {
            return why.items.clone();
        }

        let mut versions = self.ever_shorter_texts(catalog);
        let shortest = versions.pop().unwrap_or_default();
        versions.into_iter().find(|items| self.has_room_for(items)).unwrap_or(shortest)
    }

    /// The text of the page with each version of the last move's explanation, from the longest to the shortest.
    pub(crate) fn ever_shorter_texts(&self, catalog: &MessageCatalog) -> Vec<Vec<SheetItem>> {
        self.with_last_move(self.own_items(), catalog)
    }

    /// The text of the page, apart from a caption and from the explanation of a move.
    pub(super) fn own_items(&self) -> Vec<SheetItem> {
        match self.shown_milestone() {
            Some(milestone) => milestone.page(self.runner.next_in_course, self.runner.language),
            None => page_items(&self.runner),
        }
    }

    /// The [versions](Self::ever_shorter_texts) of a page with these items.
    pub(super) fn with_last_move(
        &self,
        items: Vec<SheetItem>,
        catalog: &MessageCatalog,
    ) -> Vec<Vec<SheetItem>> {
        let Some(explanation) = &self.last_move_explanation else { return vec![items] };

        // What has happened precedes the hint and the result.
        let follows = |item: &SheetItem| {
            matches!(item.role, TextRole::Hint | TextRole::Conclusion | TextRole::CorrectOption)
        };
        let (before, after) = items.split_at(items.iter().position(follows).unwrap_or(items.len()));
        let texts = explanation.ever_shorter_texts(catalog).into_iter();
        texts.map(|text| [before, &[SheetItem::plain(TextRole::Explanation, text)], after].concat()).collect()
    }

    /// A touch screen has no area for the text, and room for any.
    fn has_room_for(&self, items: &[SheetItem]) -> bool {
        let Some(cached) = &self.cached_layout else { return true };
        let room = usize::from(cached.layout.text_area.rows);
        room == 0 || total_rows(items, cached.layout.text_area.columns.into()) <= room
    }

    /// The messages in flight, for a screen reader or a picture that has no room for their arrows.
    pub(crate) fn in_flight_messages_as_text(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        if !self.awaits_action() || self.why_explanation.is_some() {
            return Vec::new();
        }

        let selected = self.selected_message().map(|message| message.id);
        let mut items = Vec::new();
        for message in self.selectable() {
            let mut text = message.description(catalog) + &self.term_suffix(message, catalog);
            if !message.can_arrive {
                text = catalog.fill("exercise.blocked-message", &[("message", text.into())]);
            }
            let item =
                SheetItem::plain(TextRole::Message { is_selected: selected == Some(message.id) }, text);
            items.push(item.with_key("", Click::ChooseMessage { id: message.id }));
        }
        items
    }

    /// The sender's term, if only that tells a message from another one.
    pub(crate) fn term_suffix(&self, message: &ShownMessage, catalog: &MessageCatalog) -> String {
        let mut alike = self.deliverable().filter(|other| other.label == message.label);
        match &message.term_label {
            Some((field, term)) if alike.any(|other| other.term_label != message.term_label) => {
                format!("{}{} {term}", catalog.comma(), catalog.get(&format!("field.{field}")))
            }
            _ => String::new(),
        }
    }
}

/// Adds a note to the question, or else above its options.
fn add_note_to_question(items: &mut Vec<SheetItem>, note: &str) {
    // Rows are scarce, so the note continues the question's line.
    let question = items.iter_mut().find(|item| item.role == TextRole::Important);
    if let Some(paragraph) = question.and_then(|item| item.blocks.last_mut()) {
        let space = if note.is_ascii() { " " } else { "" };
        paragraph.spans.push(Span { text: format!("{space}{note}"), ..Span::default() });
    } else if let Some(first_option) = items.iter().position(|item| item.role.is_option()) {
        items.insert(first_option, SheetItem::plain(TextRole::Explanation, note));
    }
}

/// The runner's page, with the note on a guess and the sources of a real incident.
pub fn page_items(runner: &Runner) -> Vec<SheetItem> {
    let mut items = runner.page_items();
    if let Some(note) = runner.unscored_guess_note() {
        add_note_to_question(&mut items, note);
    }

    // After a real incident, readers may want to know more about it.
    let is_incident = incidents::script(runner.lesson().id.get_ref()).is_some();
    if is_incident {
        let catalog = runner.language.catalog();
        for source in runner.sources() {
            let text = catalog.fill("learn.sources", &[("reference", String::from(source).into())]);
            items.push(SheetItem::plain(TextRole::EarlierText, text));
        }
    }
    items
}
