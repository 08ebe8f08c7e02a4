//! Fits the notice about a stalled round below the explanation.
//!
//! The notice has the hint's row, and those that the explanation leaves empty. If they are too few, the layout lends it
//! one more. Beyond that the notice gives way, and its keys stay longest.

use crate::explain::why::stall::StalledRound;
use crate::i18n::MessageCatalog;
use crate::session::describe;
use crate::tui::lab::Notice;
use crate::tui::lab::context::Context;
use crate::tui::lab::layout::LabLayout;
use crate::tui::lab::panes::explanation;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::paint::Wording;
use crate::util::text_layout::{with_plain_keys, wrap};

/// Puts the name of the round before a text about it.
pub fn with_title(stall: &StalledRound, text: String, wording: Wording, catalog: &MessageCatalog) -> String {
    if !stall.needs_title {
        return text;
    }
    let title = wording.format(&stall.title, catalog);
    catalog.fill("notice.stall", &[("title", title.into()), ("text", text.into())])
}

/// The notice with its first `count` sentences and its advice.
fn version(stall: &StalledRound, count: usize, wording: Wording, catalog: &MessageCatalog) -> String {
    let texts = stall.sentences[..count].iter().chain(&stall.key_advice);
    let text = with_plain_keys(&describe::join_sentences(texts.map(|text| wording.format(text, catalog))));
    if count == 0 { text } else { with_title(stall, text, wording, catalog) }
}

/// The notice with all its sentences.
pub fn full_text(stall: &StalledRound, catalog: &MessageCatalog) -> String {
    version(stall, stall.sentences.len(), Wording::Full, catalog)
}

/// The longest version that fits, or else the shortest.
pub fn longest_fitting_text(
    stall: &StalledRound,
    columns: usize,
    rows: usize,
    catalog: &MessageCatalog,
) -> String {
    let least = usize::from(stall.key_advice.is_empty());
    let mut text = full_text(stall, catalog);
    for count in (least..=stall.sentences.len()).rev() {
        if wrap(&text, columns).len() <= rows {
            break;
        }
        text = version(stall, count, Wording::Short, catalog);
    }
    text
}

/// The rows that the notice can have without covering the explanation; `None` if it has to cover something anyway.
pub fn free_rows(layout: &LabLayout, cx: Context<'_>) -> Option<usize> {
    if layout.hint_row.is_empty() {
        return None;
    }
    let area = layout.explanation.inner(SIDE_MARGINS);
    let used = explanation::view::height(cx.for_pane(), area.width.into());
    Some(usize::from(layout.hint_row.height) + usize::from(area.height).saturating_sub(used))
}

/// Whether there is a notice about a stall that would have to leave something out.
pub fn lacks_room(layout: &LabLayout, cx: Context<'_>) -> bool {
    let Some(Notice::Stall(stall)) = &cx.lab.notice else { return false };
    let columns = usize::from(layout.hint_row.inner(SIDE_MARGINS).width);
    let text = full_text(stall, cx.catalog);
    free_rows(layout, cx).is_some_and(|rows| wrap(&text, columns).len() > rows)
}
