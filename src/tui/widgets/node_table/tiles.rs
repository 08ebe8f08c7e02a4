//! Draws one tile of the grid: a log entry, a ballot or a transaction of one node, in the color of its term.

use super::TableView;
use crate::i18n::MessageCatalog;
use crate::model::overview::{Tile, TileShortForm};
use crate::tui::widgets::paint::{Painter, Wording};
use crate::util::text_layout::{cut, pad, width};
use ratatui::layout::Rect;

/// The blank on each side of a tile's text.
pub(super) const PADDING: usize = 2;
/// The width of a tile's mark, with the blank before it.
pub(super) const MARK_WIDTH: usize = 2;
/// The width to which a command is cut in a shrunken tile.
const SHRUNKEN_VALUE_WIDTH: usize = 6;

/// How much a tile says.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TileForm {
    /// The term and the command, such as `t2 x=1 ✓`.
    Whole(Wording),
    /// Only the term, such as `t2✓`. The first cell of its column is a gap.
    Shrunken,
    /// Like `Shrunken`, but only the command, such as `x=1✓`.
    ShrunkenToValue,
}

impl TileForm {
    pub fn is_shrunken(self) -> bool {
        matches!(self, TileForm::Shrunken | TileForm::ShrunkenToValue)
    }

    /// The screen column of the mark of a tile in this cell.
    pub fn mark_column(self, cell: Rect) -> u16 {
        let from_right = if self.is_shrunken() { 1 } else { 2 };
        cell.right().saturating_sub(from_right).max(cell.x)
    }
}

/// The text of a tile, without its mark.
pub(super) fn text(tile: &Tile, form: TileForm, catalog: &MessageCatalog) -> String {
    match form {
        TileForm::Whole(wording) if tile.epoch_label.is_empty() => wording.format(&tile.text, catalog),
        TileForm::Whole(wording) => format!("{} {}", tile.epoch_label, wording.format(&tile.text, catalog)),
        TileForm::Shrunken
            if tile.epoch_label.is_empty() || matches!(tile.short_form, TileShortForm::Letter(_)) =>
        {
            tile.short_form.to_string()
        }
        TileForm::Shrunken => tile.epoch_label.clone(),
        TileForm::ShrunkenToValue => {
            cut(&Wording::Short.format(&tile.text, catalog), SHRUNKEN_VALUE_WIDTH, "…")
        }
    }
}

/// Draws a tile and its mark.
pub(super) fn draw(view: &TableView<'_>, painter: &mut Painter<'_>, cell: Rect, tile: &Tile, form: TileForm) {
    let theme = painter.theme;
    let is_committed = tile.committed && view.marks_committed;
    let has_mark = is_committed || tile.is_doomed;
    let mark_width = if has_mark && !form.is_shrunken() { MARK_WIDTH } else { 0 };
    let room = usize::from(cell.width).saturating_sub(PADDING + mark_width);

    let mut label = text(tile, form, painter.catalog);
    if width(&label) > room {
        label = cut(&text(tile, TileForm::Whole(Wording::Short), painter.catalog), room, theme.glyphs.more);
    }

    // A view that hides commits must not give them away by their color.
    let style = if tile.is_rejection {
        theme.bad.not_bold()
    } else if tile.is_saturated && (view.marks_committed || !tile.committed) {
        theme.entry_style(tile.hue, true).bold()
    } else {
        theme.entry_style(tile.hue, false)
    };

    if !form.is_shrunken() {
        painter.put(cell, (cell.x, cell.y), " ", style);
    }
    painter.put(cell, (cell.x + 1, cell.y), &pad(&label, cell.width.into(), ""), style);
    if tile.changed {
        painter.put(cell, (cell.x + 1, cell.y), &label, view.changed_style(style));
    }

    let mark_at = (form.mark_column(cell), cell.y);
    if tile.is_doomed {
        painter.put(cell, mark_at, theme.glyphs.no, theme.alert_tag());
    } else if is_committed {
        painter.put(cell, mark_at, theme.glyphs.yes, style);
    }
}
