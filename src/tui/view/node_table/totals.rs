//! The row below the grid: how far each entry or ballot is from a majority.
//!
//! Neighboring columns with the same total share it if it is too long for one of them. A line then shows how far it
//! reaches.

use crate::i18n::text_layout::width;
use crate::model::UiText;
use crate::model::overview::{Grid, GridColumn, Tone};
use crate::tui::view::Painter;
use ratatui::layout::Rect;

/// A total, and the columns that it is about.
struct Span<'a> {
    text: &'a UiText,
    tone: Tone,
    left: u16,
    right: u16,
    is_shared: bool,
}

/// Draws the totals of the given columns, and their label before them.
pub(super) fn draw(
    painter: &mut Painter<'_>,
    row: Rect,
    grid: &Grid,
    columns: &[(&GridColumn, Rect)],
    is_brief: bool,
) {
    let (theme, catalog) = (painter.theme, painter.catalog);
    let label = grid.totals.as_ref().map(|label| catalog.format(label)).unwrap_or_default();
    let mut spans = spans(painter, columns);
    let mut first = columns.first().map_or(row.right(), |(_, part)| part.x);
    // The last total may run on to the right, unless it would seem to be about a later column.
    let last_column = columns.last().map_or(0, |(_, part)| part.right());
    let limit =
        spans.last().map(|span| span.right).filter(|right| *right < last_column).unwrap_or(row.right());
    // A total that stands alone may also use the room to its left.
    if let [only] = &mut spans[..]
        && let Some(left) = limit.checked_sub(width(&catalog.format(only.text)) as u16 + 1)
        && left < only.left
        && usize::from(left.saturating_sub(row.x)) > width(&label)
    {
        (only.left, first) = (left, first.min(left));
    }
    if let Some(x) = first.checked_sub(width(&label) as u16 + 1).filter(|x| *x >= row.x) {
        painter.put(row, (x, row.y), &label, theme.dim);
    }
    // Where the next total may start.
    let mut free = first;
    for (index, span) in spans.iter().enumerate() {
        let start = (span.left + u16::from(is_brief)).max(free);
        let end = if index + 1 == spans.len() { limit } else { span.right };
        let room = usize::from(end.saturating_sub(start));
        let (x, text) = if is_brief && width(&catalog.format_as(span.text, true)) > room {
            // The marks already show what is committed. A count reaches into the next columns.
            let text = catalog.format_as(span.text, true);
            let x = start.min(row.right().saturating_sub(width(&text) as u16));
            if span.tone == Tone::Good || start >= span.right || x < free {
                continue;
            }
            (x, text)
        } else {
            let text = painter.fitting(span.text, room);
            (start + u16::from(!is_brief && start == span.left && width(&text) + 1 < room), text)
        };
        free = painter.put(row, (x, row.y), &text, theme.tone(span.tone)) + 1;
        if span.is_shared {
            let line =
                theme.glyphs.line.repeat(span.right.saturating_sub(free + u16::from(!is_brief)).into());
            painter.put(row, (free, row.y), &line, theme.tone(span.tone));
        }
    }
}

fn spans<'a>(painter: &Painter<'_>, columns: &[(&'a GridColumn, Rect)]) -> Vec<Span<'a>> {
    let mut spans: Vec<Span<'a>> = Vec::new();
    let mut previous = None;
    for (column, part) in columns {
        let is_repeated = previous.replace(&column.total) == Some(&column.total);
        let Some((text, tone)) = &column.total else { continue };
        let is_long =
            |last: &&mut Span<'_>| last.is_shared || width(&painter.catalog.format(text)) > part.width.into();
        match spans.last_mut().filter(|last| is_repeated && is_long(last)) {
            Some(last) => (last.right, last.is_shared) = (part.right(), true),
            None => {
                spans.push(Span { text, tone: *tone, left: part.x, right: part.right(), is_shared: false })
            }
        }
    }
    spans
}
