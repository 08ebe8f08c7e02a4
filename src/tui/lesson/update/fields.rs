//! The `i` key at a lesson's question. It shows the fields of the messages in flight, and nothing of the answer.

use crate::explain::inspect::fields_line;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::tui::lesson::{LessonScreen, WhyExplanation};
use crate::util::text::grouped;

/// Shows the fields in place of the page's text, or hides them again. The messages of a broadcast share a line.
pub(super) fn toggle(screen: &mut LessonScreen, catalog: &MessageCatalog) {
    screen.text_page = 0;
    if screen.why_explanation.take().is_some() {
        return;
    }

    let facts = screen.runner.facts();
    let messages = facts.messages.iter().map(|flight| &*flight.message);
    let shown = messages.filter(|message| screen.deliverable().any(|shown| shown.id == message.id().0));
    let broadcasts =
        grouped(shown.map(|message| ((message.from(), message.kind(), message.fields()), message)));

    let mut items = Vec::new();
    for (_, copies) in broadcasts {
        let receivers = copies.iter().map(|message| message.to()).collect();
        items.push(SheetItem::plain(
            TextRole::Explanation,
            fields_line(copies[0], receivers, facts.profile, catalog),
        ));
    }

    // No event of the page is left to explain, so `w` closes the fields too.
    screen.why_explanation = Some(WhyExplanation {
        later_event_count: screen.runner.page_event_count(),
        items,
        is_earliest: true,
    });
}
