//! What the panes, the picture and the overlays share while they are drawn.

use super::scroll::Scroll;
use super::{Pane, Panes, Target};
use crate::i18n::MessageCatalog;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use crate::tui::theme::Theme;
use crate::tui::widgets::hit_map::ShownPane;
use crate::tui::widgets::paint::{Painter, TextRow, to_area};
use crate::util::text_layout::split_at_keys;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// What a pane reads while it is drawn, besides its own state.
#[derive(Clone, Copy, Debug)]
pub struct PaneContext<'a> {
    pub theme: Theme,
    /// The texts, with the names of the run's nodes.
    pub catalog: &'a MessageCatalog,
    pub run: &'a LabRun,
    pub selection: &'a Selection,
    pub panes: &'a Panes,
}

/// Splits a text into spans. A word in backticks is a key.
pub(crate) fn spans_with_styled_keys(text: &str, style: Style, theme: Theme) -> Vec<(String, Style)> {
    let to_span =
        |(part, is_key)| (theme.spell_arrows(part).into_owned(), if is_key { theme.key } else { style });
    split_at_keys(text).map(to_span).collect()
}

/// Records a pane for scrolling.
pub(crate) fn register_scrollable_pane(painter: &mut Painter<'_>, area: Rect, pane: Pane, max_scroll: usize) {
    painter.hit_map.panes.push(ShownPane { pane, area: to_area(area), max_scroll });
}

/// Records what a click selects.
pub(crate) fn register_click(painter: &mut Painter<'_>, area: Rect, pane: Pane, target: Option<Target>) {
    painter.register_click(area, Some(UiCommand::LabCommand(LabCommand::Select(pane, target))));
}

/// Draws the rows that fit, from the scrolled position on. Returns how far the pane can be scrolled.
pub(crate) fn draw_scrolled(
    painter: &mut Painter<'_>,
    area: Rect,
    pane: Pane,
    scroll: Scroll,
    cx: PaneContext<'_>,
    rows: Vec<TextRow>,
) -> usize {
    let room = usize::from(area.height);
    let max_scroll = rows.len().saturating_sub(room);

    // The selected row, which is the highlighted one, must be visible.
    let selected = rows.iter().rposition(|(_, line)| line.style == cx.theme.highlight);
    let min_scroll = selected.map_or(0, |row| (row + 1).saturating_sub(room));
    let first = scroll.rows().max(min_scroll).min(max_scroll);

    for ((target, line), row) in rows.iter().skip(first).zip(area.rows()) {
        painter.lines(row, [line]);
        if target.is_some() {
            register_click(painter, row, pane, *target);
        }
    }
    painter.scroll_marks(area, first > 0, first < max_scroll);
    max_scroll
}
