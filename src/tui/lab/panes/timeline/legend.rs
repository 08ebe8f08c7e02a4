//! The legend of the timeline's marks.
//!
//! The timeline has a row for each branch of the history and a mark for each step. The legend says what the marks mean,
//! such as the one for a new leader.

use crate::model::UiText;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::paint::{Painter, Wording};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;

/// The height from which the legend takes priority over a branch.
const ROOMY_ROWS: u16 = 4;

/// Draws the legend in the last row, unless the branches need it. Returns the room that is left for them.
pub fn draw(painter: &mut Painter<'_>, area: Rect, cx: PaneContext<'_>) -> Rect {
    let session = cx.run.session();
    let rows = session.history().branches().len() + session.other_runs().count();
    let has_spare_row = usize::from(area.height) > rows;
    if !has_spare_row && area.height < ROOMY_ROWS {
        return area;
    }

    let row = Rect { y: area.bottom() - 1, height: 1, ..area }.inner(SIDE_MARGINS);
    let mut legend = text(cx, Wording::Full);
    if width(&legend) > row.width.into() {
        legend = cut(&text(cx, Wording::Short), row.width.into(), cx.theme.glyphs.more);
    }
    painter.put(row, (row.x, row.y), &legend, cx.theme.dim);
    Rect { height: area.height - 1, ..area }
}

/// Explains the marks.
pub fn text(cx: PaneContext<'_>, wording: Wording) -> String {
    let glyphs = cx.theme.glyphs;
    // Each mark is paired with the name of its placeholder in the text of the catalog.
    let signs = [
        ("leads", glyphs.leader),
        ("overwritten", glyphs.overwritten),
        ("told", glyphs.yes),
        ("broken", glyphs.no),
        ("here", glyphs.here),
    ];
    let values = signs.map(|(name, sign)| (name, String::from(sign).into())).into();
    let key = if cx.run.facts().has_leaders() { "pane.about-time" } else { "pane.about-time-leaderless" };
    wording.format(&UiText::new(key, values), cx.catalog)
}
