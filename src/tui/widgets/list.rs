//! The list in every menu and above every prompt.
//!
//! ```text
//! ╭ Title ─────────────────────────────────────╮
//! │ Heading                                    │
//! │▸ 1  Label            detail                │
//! │  2 ◆Another label    detail               ↓│
//! │                                            │
//! │ The description of the selected item.      │
//! ╰ ↓ 3 more ──────────────────────────────────╯
//! ```
//! The description has a fixed place, so the items stay where they are while the selection moves.

use super::frame::{SIDE_MARGINS, WINDOW_FRAME};
use super::paint::{Painter, below, split_off_top, widest};
use crate::tui::action::UiCommand;
use crate::tui::theme::Theme;
use crate::util::text_layout::{cut, pad, width, wrap};
use ratatui::layout::Rect;

/// The rows for the items of a list that is filtered by typing.
pub(crate) const FILTERED_LIST_ROWS: usize = 8;
/// The least width of the last row of a wrapped label.
const MIN_LAST_ROW: usize = 6;
/// A description keeps one in this many rows of a window, even if items then scroll.
const DESCRIPTION_SHARE: usize = 4;
/// The blanks between a label and its detail.
const GAP: usize = 2;

#[derive(Default)]
pub(crate) struct ListItem {
    /// The heading above it, if it begins a group.
    pub heading: Option<String>,
    /// The key that chooses it, or nothing.
    pub key: String,
    pub is_checked: bool,
    pub is_disabled: bool,
    pub label: String,
    /// What follows in a column of its own. An item that has this is cut, and any other one is wrapped.
    pub detail: String,
    /// What the list says while the item is selected.
    pub description: String,
    pub click: Option<UiCommand>,
}

impl ListItem {
    pub fn new(label: String, click: Option<UiCommand>) -> ListItem {
        ListItem { label, click, ..ListItem::default() }
    }
}

pub(crate) struct List {
    pub items: Vec<ListItem>,
    pub selected: Option<usize>,
    /// Whether it is filtered by typing. It then asks for no more than [`FILTERED_LIST_ROWS`].
    pub is_filtered: bool,
}

/// The numbers of the items that are out of view.
#[derive(Clone, Copy, Default)]
pub(crate) struct HiddenItems {
    pub above: usize,
    pub below: usize,
}

/// Where the parts of an item begin in its row.
struct Columns {
    key: u16,
    label: u16,
    /// The width of the labels that have a detail.
    label_width: usize,
}

/// The height of a window with this many rows inside.
pub(crate) fn window_height(rows: usize) -> u16 {
    u16::try_from(rows).unwrap_or(u16::MAX).saturating_add(2 * WINDOW_FRAME.vertical)
}

/// The width inside a window.
pub(crate) fn inner_width(window_width: u16) -> u16 {
    window_width.saturating_sub(2 * WINDOW_FRAME.horizontal)
}

impl List {
    /// The rows that the items and their description want in this width.
    pub fn needed_rows(&self, columns: u16) -> usize {
        self.wanted_item_rows(columns) + self.max_description_rows(columns)
    }

    /// The width in which no label is wrapped.
    pub fn width(&self) -> u16 {
        self.columns(0).label + widest(self.items.iter().map(|item| &item.label)) as u16
    }

    /// The rows of the longest description, with the blank one above it.
    pub fn max_description_rows(&self, columns: u16) -> usize {
        let rows = self.description_rows(columns);
        rows + usize::from(rows > 0)
    }

    /// Draws the list in a window.
    pub fn draw_window(&self, painter: &mut Painter<'_>, window: Rect, title: &str) {
        let inner = painter.window(window, title);
        let hidden = self.draw(painter, inner);
        hidden.draw(painter, window);
    }

    /// Draws the items that fit, and below them the description of the selected one.
    fn draw(&self, painter: &mut Painter<'_>, area: Rect) -> HiddenItems {
        let height = usize::from(area.height);
        let wanted = self.wanted_item_rows(area.width);
        let spare = height.saturating_sub(wanted + 1).max(height / DESCRIPTION_SHARE);
        let description_rows = self.description_rows(area.width).min(spare);
        // A blank row sets the description apart, unless it would cost an item.
        let blank = usize::from(description_rows > 0 && height > wanted + description_rows);

        let item_rows = self.heights(area.width).iter().sum::<usize>().min(height - description_rows - blank);
        let hidden = self.draw_items(painter, Rect { height: item_rows as u16, ..area });
        if let Some(item) = self.selected.and_then(|index| self.items.get(index)) {
            painter.paragraph(below(area, (item_rows + blank) as u16), &item.description, painter.theme.dim);
        }
        hidden
    }

    /// Draws the items that fit, scrolled to the selected one. It uses the free column on each side of the area.
    pub fn draw_items(&self, painter: &mut Painter<'_>, area: Rect) -> HiddenItems {
        let columns = self.columns(area.width);
        let heights = self.heights(area.width);
        let shown = painter.visible_list_range(&heights, self.selected.unwrap_or(0), area.height.into());

        let mut rest = area;
        for index in shown.clone() {
            let item = &self.items[index];
            let mut rows = split_off_top(&mut rest, heights[index] as u16);
            if let Some(heading) = item.heading.as_ref().filter(|_| rows.height > 1) {
                painter.paragraph(split_off_top(&mut rows, 1), heading, painter.theme.dim);
            }
            draw_item(painter, rows, item, &columns, self.selected == Some(index));
        }

        let hidden = HiddenItems { above: shown.start, below: self.items.len() - shown.end };
        painter.scroll_marks(area, hidden.above > 0, hidden.below > 0);
        hidden
    }

    fn wanted_item_rows(&self, columns: u16) -> usize {
        let all = self.heights(columns).iter().sum();
        if self.is_filtered { FILTERED_LIST_ROWS.min(all) } else { all }
    }

    fn description_rows(&self, columns: u16) -> usize {
        let described = self.items.iter().filter(|item| !item.description.is_empty());
        described.map(|item| wrap(&item.description, columns.into()).len()).max().unwrap_or(0)
    }

    /// The rows of each item, with its heading.
    fn heights(&self, width: u16) -> Vec<usize> {
        let room = width.saturating_sub(self.columns(width).label);
        let label_rows = |item: &ListItem| {
            if item.detail.is_empty() { wrap_label(&item.label, room.into()).len() } else { 1 }
        };
        self.items.iter().map(|item| usize::from(item.heading.is_some()) + label_rows(item)).collect()
    }

    fn columns(&self, list_width: u16) -> Columns {
        // Items are indented under their headings. A label follows its key, a blank, and the place of a check mark.
        let key = u16::from(self.items.iter().any(|item| item.heading.is_some()));
        let key_width = widest(self.items.iter().map(|item| &item.key)) as u16;
        let has_checks = self.items.iter().any(|item| item.is_checked);
        let label = key + key_width + if key_width > 0 { 2 } else { 1 } + u16::from(has_checks);

        // A very long label pushes only its own detail to the right.
        let detailed = self.items.iter().filter(|item| !item.detail.is_empty());
        let label_width = widest(detailed.map(|item| &item.label)).min(usize::from(list_width) * 2 / 3);
        Columns { key, label, label_width }
    }
}

impl HiddenItems {
    pub fn count(self) -> usize {
        self.above + self.below
    }

    /// An arrow for each side on which items are out of view.
    pub fn arrows(self, theme: Theme) -> String {
        let (up, down) = theme.glyphs.scroll;
        let above = if self.above > 0 { up } else { "" };
        let below = if self.below > 0 { down } else { "" };
        format!("{above}{below}")
    }

    /// Says between two blanks how many items are out of view, and on which side. `None` if there are none.
    pub fn label(self, painter: &Painter<'_>) -> Option<String> {
        if self.count() == 0 {
            return None;
        }
        let count = painter.catalog.fill("lanes.hidden", &[("count", self.count().into())]);
        Some(format!(" {} {count} ", self.arrows(painter.theme)))
    }

    /// Writes the label into the lower edge of a window.
    pub fn draw(self, painter: &mut Painter<'_>, window: Rect) {
        let Some(label) = self.label(painter) else { return };
        let edge = Rect { y: window.bottom() - 1, height: 1, ..window }.inner(SIDE_MARGINS);
        painter.write(edge.as_position(), &label, edge.width, painter.theme.strong);
    }
}

fn draw_item(painter: &mut Painter<'_>, rows: Rect, item: &ListItem, columns: &Columns, is_selected: bool) {
    let theme = painter.theme;
    if is_selected {
        let bar = Rect { x: rows.x - 1, width: rows.width + 2, ..rows };
        painter.clear(bar, theme.window_background.patch(theme.selected));
        painter.put(bar, bar.as_position(), theme.glyphs.selected, theme.text);
    }
    painter.register_click(rows, item.click.clone());

    painter.put(rows, (rows.x + columns.key, rows.y), &item.key, theme.key);
    if item.is_checked {
        painter.put(rows, (rows.x + columns.label - 2, rows.y), theme.glyphs.here, theme.accent);
    }

    let style = if item.is_disabled { theme.dim } else { theme.text };
    let room = Rect { x: rows.x + columns.label, width: rows.width.saturating_sub(columns.label), ..rows };
    if item.detail.is_empty() {
        painter.paragraph(room, &wrap_label(&item.label, room.width.into()).join("\n"), style);
    } else {
        let label = pad(&item.label, columns.label_width.max(width(&item.label)) + GAP, "");
        let line = cut(&(label + &item.detail), room.width.into(), theme.glyphs.more);
        painter.put(room, room.as_position(), &line, style);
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
