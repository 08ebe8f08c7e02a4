//! The right part of the node table: log entries, ballots or transactions as colored tiles, their totals, and
//! remarks on the nodes.

use super::{NARROW, TableAreas, TableView};
use crate::i18n::text_layout::{cut, pad, width};
use crate::model::overview::{GridColumn, NodeRow, Tile};
use crate::tui::view::Painter;
use ratatui::layout::Rect;
use ratatui::style::Color;

/// The width beyond which state columns get all further room.
pub(super) const AMPLE_WIDTH: usize = 76;
/// The maximum width of a tile.
const MAX_TILE_WIDTH: usize = 26;

/// A column as it is drawn.
struct Placed<'a> {
    column: &'a GridColumn,
    heading: String,
    width: usize,
}

/// Draws the grid to the right of column `left`, and adds its parts to `areas`.
pub(super) fn draw(
    view: &TableView<'_>,
    painter: &mut Painter<'_>,
    (area, left): (Rect, u16),
    rows: &[(&NodeRow, Rect)],
    mut areas: TableAreas,
) -> TableAreas {
    let (theme, grid, gap) = (painter.theme, &view.table.grid, u16::from(area.width >= NARROW));
    let room = area.right().saturating_sub(left).into();
    let [full, short] = [false, true].map(|short| window(view, painter, (room, gap.into()), short));
    let columns = if short.len() > full.len() { short } else { full };
    let top = Rect { height: view.headings.into(), ..area };
    let heading = view.table.columns.len();
    let totals_row =
        Some(top.bottom() + view.body_height(rows.len())).filter(|row| view.totals && *row < area.bottom());
    // Where the next column starts, and where its total may start.
    let (mut x, mut after_total) = (left, left);
    for (index, placed) in columns.iter().enumerate() {
        let part = Rect { x, width: placed.width as u16, ..area }.intersection(area);
        let style = if view.heading == Some(heading) { theme.highlight } else { theme.dim };
        painter.put(part.intersection(top), (x + 1, area.y), &placed.heading, style);
        areas.headings.push((heading, Rect { height: 1, ..part }));
        for (row, line) in rows {
            let cell = Rect { y: line.y, height: 1, ..part };
            if let Some(tile) = &placed.column.tiles[row.id.index()] {
                draw_tile(view, painter, cell, tile);
                areas.tiles.push((row.id, placed.column.position, cell));
            } else if placed.column.removed.contains(row.id) {
                painter.put(cell, (x + 1, line.y), theme.glyphs.nothing, theme.changed);
            }
        }
        if let Some(((text, tone), row)) = placed.column.total.as_ref().zip(totals_row) {
            // The last total may be wider than its column.
            let (start, end) =
                (x.max(after_total), if index + 1 == columns.len() { area } else { part }.right());
            let room = end.saturating_sub(start);
            let text = painter.fitting(text, room.into());
            // Without a gap between the columns, a total that fills its column must leave one.
            let inset = u16::from(start == x && width(&text) + usize::from(1 - gap) < room.into());
            after_total = painter.put(area, (start + inset, row), &text, theme.tone(*tone)) + 1;
        }
        x = part.right() + gap;
    }
    if let Some((label, row)) = grid.totals.as_ref().zip(totals_row) {
        let label = painter.catalog.format(label);
        if let Some(x) = left.checked_sub(width(&label) as u16 + 1).filter(|x| *x >= area.x) {
            painter.put(area, (x, row), &label, theme.dim);
        }
    }
    // An ellipsis shows that the grid continues out of view.
    let position = |placed: Option<&Placed<'_>>| placed.map(|placed| placed.column.position);
    if position(columns.first()) > grid.columns.first().map(|column| column.position) {
        painter.put(top, (left, area.y), theme.glyphs.more, theme.strong);
    }
    if position(columns.last()).is_some_and(|last| last < grid.len) {
        painter.put(top, (x.min(area.right()) - 1, area.y), theme.glyphs.more, theme.strong);
    }
    if view.remarks {
        draw_remarks(painter, (area, x), rows);
    }
    areas
}

fn draw_remarks(painter: &mut Painter<'_>, (area, x): (Rect, u16), rows: &[(&NodeRow, Rect)]) {
    let theme = painter.theme;
    for (row, line) in rows {
        let room = usize::from(area.right().saturating_sub(x + 2));
        let mut forms = row.remark.iter().map(|form| painter.catalog.format(form));
        if let Some(remark) = forms.find(|form| width(form) <= room) {
            painter.put(*line, (x, line.y), &format!("{} {remark}", theme.glyphs.pointer), theme.dim);
        }
    }
}

/// The columns around the focus that fit into `room`, with the full or the short texts of their tiles.
fn window<'a>(
    view: &TableView<'a>,
    painter: &Painter<'_>,
    (room, gap): (usize, usize),
    short: bool,
) -> Vec<Placed<'a>> {
    let (grid, catalog) = (&view.table.grid, painter.catalog);
    let place = |column: &'a GridColumn| {
        let tiles = column.tiles.iter().flatten().map(|tile| width(&tile_text(view, painter, tile, short)));
        // Room for the commit mark is reserved, so that a commit does not move the columns.
        let is_log = column.tiles.iter().flatten().any(|tile| !tile.prefix.is_empty() || tile.committed);
        let heading = catalog.format(&column.heading);
        let widest = tiles.max().unwrap_or(0) + if is_log && view.commits { 2 } else { 0 };
        let width = (widest.max(width(&heading)) + 2).max(view.tile_width.into());
        Placed { column, width: width.min(MAX_TILE_WIDTH).min(room), heading }
    };
    let focus = grid.columns.partition_point(|column| column.position <= grid.focus).saturating_sub(1);
    let (before, after) = grid.columns.split_at(focus.min(grid.columns.len()));
    let (mut before, mut after) =
        (before.iter().rev().map(place).peekable(), after.iter().map(place).peekable());
    let (mut shown, mut free) = (Vec::new(), room + gap);
    // The focus comes first, then one predecessor for context, then whatever else fits.
    let context = if view.ends_at_focus { usize::MAX } else { 1 };
    for (is_after, count) in [(true, 1), (false, context), (true, usize::MAX), (false, usize::MAX)] {
        for _ in 0..count {
            let fits = |placed: &Placed<'_>| placed.width + gap <= free;
            let Some(placed) = (if is_after { after.next_if(fits) } else { before.next_if(fits) }) else {
                break;
            };
            free -= placed.width + gap;
            shown.insert(if is_after { shown.len() } else { 0 }, placed);
        }
    }
    shown
}

fn tile_text(view: &TableView<'_>, painter: &Painter<'_>, tile: &Tile, short: bool) -> String {
    let text = painter.catalog.format_as(&tile.text, short);
    if view.prefixes && !tile.prefix.is_empty() { format!("{} {text}", tile.prefix) } else { text }
}

fn draw_tile(view: &TableView<'_>, painter: &mut Painter<'_>, cell: Rect, tile: &Tile) {
    let theme = painter.theme;
    let mark = if tile.committed && view.commits { format!(" {}", theme.glyphs.yes) } else { String::new() };
    let room = usize::from(cell.width).saturating_sub(2 + width(&mark));
    let text = Some(tile_text(view, painter, tile, false)).filter(|text| width(text) <= room);
    let text = text.unwrap_or_else(|| cut(&tile_text(view, painter, tile, true), room, theme.glyphs.more));
    let is_strong = tile.strong && (view.commits || !tile.committed);
    let style = theme.entry_style(tile.hue, is_strong);
    let style = if is_strong { style.bold() } else { style };
    painter.put(cell, (cell.x, cell.y), &format!(" {}{mark} ", pad(&text, room, "")), style);
    if let Some(color) = style.bg.filter(|_| view.row_height > 1 && theme.has_pixels()) {
        extend_tile(painter, cell, color);
    }
    if tile.changed {
        painter.put(cell, (cell.x + 1, cell.y), &text, style.bold().underlined());
    }
}

/// Extends a tile by half a row at the top and at the bottom. The tile above it may already have half of that row.
fn extend_tile(painter: &mut Painter<'_>, cell: Rect, color: Color) {
    for x in cell.left()..cell.right() {
        if let Some(above) = painter.buffer.cell_mut((x, cell.y.saturating_sub(1))) {
            if above.symbol() == "▀" {
                above.set_bg(color)
            } else {
                above.set_symbol("▄").set_fg(color)
            };
        }
        if let Some(below) = painter.buffer.cell_mut((x, cell.y + 1)) {
            below.set_symbol("▀").set_fg(color);
        }
    }
}
