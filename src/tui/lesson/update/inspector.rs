//! The `i` key in an exercise. It shows the lab's inspector in place of the page's text, until the next move.

use crate::explain::inspect::{Inspection, MessageReport, NodeReport};
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::tui::lab::panes::inspector::inspection_lines;
use crate::tui::lesson::{LessonScreen, WhyExplanation};

pub(super) fn toggle(screen: &mut LessonScreen) {
    let was_open = screen.is_inspecting;
    screen.close_explanation();
    screen.is_inspecting = !was_open;
}

/// Turns an open inspector to the message or the node that was selected last.
pub(super) fn follow_selection(screen: &mut LessonScreen, catalog: &MessageCatalog) {
    let Some(turn) = screen.runner.learner_run().filter(|_| screen.is_inspecting) else { return };
    let facts = turn.facts();
    let selected =
        screen.selected_message().filter(|_| screen.awaits_action() && !screen.was_node_selected_last);
    let flight =
        selected.and_then(|shown| facts.messages.iter().find(|flight| flight.message.id().0 == shown.id));
    let inspection = match flight {
        Some(flight) => Inspection::Message(MessageReport::of(flight, turn.run.history())),
        None => Inspection::Node(NodeReport::of(screen.selected_node, turn.run.cluster())),
    };

    let mut lines = inspection_lines(&inspection, catalog).into_iter();
    let title = lines.next().map(|title| SheetItem::plain(TextRole::Conclusion, title));
    let items =
        title.into_iter().chain(lines.map(|line| SheetItem::plain(TextRole::Explanation, line))).collect();
    screen.why_explanation = Some(WhyExplanation { later_event_count: 0, items, is_earliest: true });
}
