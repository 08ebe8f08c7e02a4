//! Draws a menu in the lab's right column. Long items wrap.
//!
//! The description of the selected item has a fixed place below the list, so the items stay where they are.

use super::{Menu, MenuItem};
use crate::i18n::text_layout::{pad, width, wrap};
use crate::model::text::join;
use crate::tui::action::UiCommand;
use crate::tui::lab::overlay::Place;
use crate::tui::widgets::frame::has_frames;
use crate::tui::widgets::paint::{Painter, below};
use ratatui::layout::Rect;

/// The least width of the last row of a wrapped label.
const MIN_LAST_ROW: usize = 6;
/// A list of up to this many rows has none to spare.
const SHORT_LIST_ROWS: usize = 11;

impl Menu {
    /// Draws the menu, and returns the room inside its frame.
    pub fn draw(&self, painter: &mut Painter<'_>, place: Place) -> Rect {
        let catalog = painter.catalog;
        let window = place.panel;
        let name = catalog.get(self.title());
        // The corners and the blanks around the title and the field take seven columns.
        let room = usize::from(window.width).saturating_sub(width(name) + 7);
        let field = self.input.as_ref().map(|input| input.visible(room, painter.theme.glyphs.more));
        let title = field.as_ref().map_or(name.into(), |field| format!("{name} {}", field.text));

        painter.click(window, None);
        let list = painter.window(window, &title);
        let items = self.visible_items();
        if let Some(field) = field {
            painter.hit_map.cursor = Some((list.x + width(name) as u16 + 1 + field.cursor, window.y));
        }
        if has_frames(painter.buffer.area) {
            painter.pane_keys(window, &title, &keys(painter, self));
        }

        if self.selected < items.len() {
            draw_items(painter, list, &items, self.selected);
        } else {
            painter.paragraph(list, catalog.get("palette.none"), painter.theme.text);
        }
        list
    }

    /// The lowest and the highest digit that chooses an item, if there are several.
    fn digit_range(&self) -> Option<(u8, u8)> {
        let digits = self.items.iter().filter_map(|item| item.key.parse::<u8>().ok());
        let (lowest, highest) = (digits.clone().min()?, digits.max()?);
        (lowest < highest).then_some((lowest, highest))
    }
}

/// The keys for the lower border.
fn keys(painter: &Painter<'_>, menu: &Menu) -> String {
    let catalog = painter.catalog;
    let choose = if menu.input.is_none()
        && let Some((lowest, highest)) = menu.digit_range()
    {
        format!("`{lowest}-{highest}` {}", catalog.get("keys.pick"))
    } else {
        format!("`↑↓` {}  `enter` {}", catalog.get("keys.choose"), catalog.get("keys.confirm"))
    };
    format!("{choose}  `esc` {}", catalog.get("keys.close"))
}

/// Draws the list, and below it the description of the selected item.
fn draw_items(painter: &mut Painter<'_>, area: Rect, items: &[&MenuItem], selected: usize) {
    let theme = painter.theme;
    let key_width = items.iter().map(|item| width(&theme.label(item.key))).max().unwrap_or(0);
    // A label follows its key and two blanks. If any item is checked, the mark takes one more column.
    let has_checks = items.iter().any(|item| item.checked);
    let indent = key_width as u16 + if has_checks { 3 } else { 2 };

    // Between frames, a label keeps its distance from the border.
    let margin = u16::from(has_frames(painter.buffer.area));
    let columns = usize::from(area.width.saturating_sub(indent + margin));
    let labels: Vec<Vec<String>> =
        items.iter().map(|item| wrap_label(&painter.catalog.format(&item.label), columns)).collect();
    let heights: Vec<usize> = labels.iter().map(Vec::len).collect();

    let layout = MenuLayout::new(painter, area, items, heights.iter().sum());
    let shown = painter.scroll_list(&heights, selected, layout.list.height.into());
    let mut rest = layout.list;
    for index in shown.clone() {
        rest = below(rest, layout.gap);
        let rows = Rect { height: rest.height.min(heights[index] as u16), ..rest };
        rest = below(rest, rows.height);

        if index == selected {
            let bar = Rect { x: rows.x - 1, width: rows.width + 2, ..rows };
            painter.clear(bar, theme.raised.patch(theme.selected));
        }
        draw_key(painter, rows, items[index], key_width);
        let style = if items[index].disabled { theme.dim } else { theme.text };
        for (text, row) in labels[index].iter().zip(rows.rows()) {
            painter.put(row, (row.x + indent, row.y), text, style);
        }
        painter.click(rows, Some(UiCommand::Choose(index)));
    }
    painter.scroll_marks(layout.list, shown.start > 0, shown.end < items.len());

    let lines = description(painter, items[selected], area.width.into());
    for (text, row) in lines.iter().zip(layout.description.rows()) {
        painter.put(row, row.as_position(), text, theme.dim);
    }
}

/// The parts of a menu. They do not depend on which item is selected.
struct MenuLayout {
    list: Rect,
    /// The blank rows before each item.
    gap: u16,
    description: Rect,
}

impl MenuLayout {
    fn new(painter: &Painter<'_>, area: Rect, items: &[&MenuItem], label_rows: usize) -> MenuLayout {
        let height = usize::from(area.height);

        // The longest description takes the spare rows, or up to half of a full window.
        let max_rows = height.saturating_sub(label_rows).max(height.saturating_sub(1) / 2);
        let descriptions = items.iter().map(|item| description(painter, item, area.width.into()).len());
        let description_rows = descriptions.max().unwrap_or(0).min(max_rows);

        let room = height - description_rows;
        let gap = usize::from(label_rows + items.len() < room);
        let list_rows = label_rows + gap * items.len();
        // A blank row sets the description apart, unless it would cost a short list an item.
        let blank = usize::from(description_rows > 0 && (list_rows < room || room > SHORT_LIST_ROWS));

        let list = Rect { height: list_rows.min(room - blank) as u16, ..area };
        MenuLayout { list, gap: gap as u16, description: below(area, list.height + blank as u16) }
    }
}

/// Draws the key of an item, and after it the mark of a toggle that is on.
fn draw_key(painter: &mut Painter<'_>, line: Rect, item: &MenuItem, key_width: usize) {
    let theme = painter.theme;
    let key = pad(&theme.label(item.key), key_width + 1, "");
    let end = painter.put(line, (line.x, line.y), &key, theme.key);
    if item.checked {
        painter.put(line, (end, line.y), theme.glyphs.here, theme.accent);
    }
}

/// Wraps a label. If its last row would have only a very short word, the rows are made narrower.
fn wrap_label(label: &str, columns: usize) -> Vec<String> {
    let rows = wrap(label, columns);
    let has_stub = rows.len() > 1 && rows.last().is_some_and(|row| width(row) < MIN_LAST_ROW);
    if !has_stub {
        return rows;
    }
    let narrower = wrap(label, columns * 3 / 4);
    if narrower.len() == rows.len() { narrower } else { rows }
}

/// The description of an item, wrapped to this width.
fn description(painter: &Painter<'_>, item: &MenuItem, columns: usize) -> Vec<String> {
    let catalog = painter.catalog;
    let mut sentences: Vec<String> = item.description.iter().map(|text| catalog.format(text)).collect();
    if item.disabled {
        sentences.insert(0, catalog.get("palette.not-now").into());
    }

    let mut lines = wrap(&join(sentences, " "), columns);
    lines.retain(|line| !line.is_empty());
    lines
}
