//! Draws the menu of the featured bugs: the list, the changed handler, and the consequence.

use super::{Edit, Excerpt, protocol_name};
use crate::diagram::free_rows::FreeRows;
use crate::explain::pseudocode::Pseudocode;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::overlay::menu::{Menu, MenuItem};
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::list::List;
use crate::tui::widgets::paint::{Painter, below, split_off_top};
use crate::util::text_layout::{cut, width, wrap};
use ratatui::layout::Rect;

const MIN_LIST_ROWS: u16 = 4;
/// The rows of the handler with its title: for a replaced line alone, with its neighbors, and on a tall screen.
const MIN_CODE_ROWS: u16 = 3;
const USUAL_CODE_ROWS: u16 = 6;
const MAX_CODE_ROWS: u16 = 12;
/// The rows for the consequence and the systems that had the bug.
const MIN_DESCRIPTION_ROWS: u16 = 2;
/// The columns between the list and a handler beside it, and the least width of that handler.
const GAP_COLUMNS: u16 = 3;
const MIN_CODE_COLUMNS: u16 = 64;

/// The rows that each part wants. They do not depend on the selection.
struct Parts {
    list: u16,
    code: u16,
    description: u16,
    /// The width of the list, if the other parts have room beside it.
    list_columns: Option<u16>,
}

impl Menu {
    /// The rows that the menu wants inside its frame.
    pub(in crate::tui::lab::overlay) fn featured_rows(&self, columns: u16, cx: PaneContext<'_>) -> usize {
        let Parts { list, code, description, list_columns } =
            self.parts(&self.featured_list(cx), columns, cx);
        let change = code + 1 + description;
        usize::from(if list_columns.is_some() { list.max(change) } else { list + 1 + change })
    }

    pub(in crate::tui::lab::overlay) fn draw_featured(
        &self,
        painter: &mut Painter<'_>,
        window: Rect,
        cx: PaneContext<'_>,
    ) {
        let title = cx.catalog.get(self.title());
        let inner = painter.window(window, title);
        self.draw_tabs(painter, Rect { y: window.y, height: 1, ..inner }, width(title) as u16 + 2, cx);

        let list = self.featured_list(cx);
        let parts = self.parts(&list, inner.width, cx);
        let (list_area, change_area) = parts.divide(inner);
        let hidden = list.draw_items(painter, list_area);
        hidden.draw(painter, window);
        draw_change(painter, change_area, &self.items[self.selected], cx);
    }

    /// The items without their descriptions, which stand below the handler.
    fn featured_list(&self, cx: PaneContext<'_>) -> List {
        let mut list = self.list_of(self.items.iter(), cx);
        for (index, item) in list.items.iter_mut().enumerate() {
            item.description.clear();
            item.click = Some(self.featured_click(index));
        }
        list
    }

    fn parts(&self, list: &List, columns: u16, cx: PaneContext<'_>) -> Parts {
        let beside = columns.saturating_sub(list.width() + GAP_COLUMNS);
        let list_columns = (beside >= MIN_CODE_COLUMNS).then(|| list.width());
        let text_columns = if list_columns.is_some() { beside } else { columns };

        let mut parts =
            Parts { list: list.needed_rows(columns) as u16, code: 0, description: 0, list_columns };
        for item in &self.items {
            let code = excerpt_of(item, cx).map_or(0, |excerpt| excerpt.height());
            parts.code = parts.code.max(code);
            parts.description = parts.description.max(description_rows(item, text_columns, cx));
        }
        parts
    }

    /// Names the protocols in the upper edge, after this many columns.
    fn draw_tabs(&self, painter: &mut Painter<'_>, edge: Rect, indent: u16, cx: PaneContext<'_>) {
        let mut x = edge.x + indent;
        for entry in &self.tabs {
            let name = entry.profile.name;
            let style = if name == cx.run.facts().profile.name { cx.theme.highlight } else { cx.theme.dim };
            let tab = format!(" {} ", cx.catalog.format(&protocol_name(entry)));
            let end = painter.put(edge, (x, edge.y), &tab, style);

            let command = UiCommand::LabCommand(LabCommand::OpenBugMenuOf(name));
            painter.register_click(Rect::new(x, edge.y, end - x, 1), Some(command));
            x = end;
        }
    }
}

impl Parts {
    /// The area of the list, and that of the handler with the description.
    fn divide(&self, mut area: Rect) -> (Rect, Rect) {
        if let Some(width) = self.list_columns {
            let x = area.x + width + GAP_COLUMNS;
            return (Rect { width, ..area }, Rect { x, width: area.right() - x, ..area });
        }

        let rows = area.height.saturating_sub(MIN_CODE_ROWS + MIN_DESCRIPTION_ROWS).max(MIN_LIST_ROWS);
        let list = split_off_top(&mut area, rows.min(self.list));
        let gap = u16::from(area.height > self.code + self.description);
        (list, below(area, gap))
    }
}

/// Draws what the bug of an item changes, and below that its description.
fn draw_change(painter: &mut Painter<'_>, mut area: Rect, item: &MenuItem, cx: PaneContext<'_>) {
    if let Some(excerpt) = excerpt_of(item, cx) {
        let wanted_words = description_rows(item, area.width, cx);
        let mut free = FreeRows::new(area.height);
        let mut words = free.take(wanted_words.min(MIN_DESCRIPTION_ROWS));
        let mut code = free.take(excerpt.height().min(USUAL_CODE_ROWS));
        free.grow(&mut words, wanted_words);
        let gap = free.take(1);
        free.grow(&mut code, excerpt.height());

        // A title alone would say nothing.
        if code > 1 {
            excerpt.draw(painter, split_off_top(&mut area, code), Pseudocode::of(cx.run.facts().profile));
            area = below(area, gap);
        }
    }

    for (text, style) in item.description.iter().zip([cx.theme.strong, cx.theme.dim]) {
        let text = cx.catalog.format(text);
        painter.paragraph(area, &text, style);
        area = below(area, wrap(&text, area.width.into()).len() as u16);
    }
}

fn description_rows(item: &MenuItem, columns: u16, cx: PaneContext<'_>) -> u16 {
    let texts = item.description.iter().map(|text| cx.catalog.format(text));
    texts.map(|text| wrap(&text, columns.into()).len() as u16).sum()
}

/// The changed handler, if the item is a bug.
fn excerpt_of(item: &MenuItem, cx: PaneContext<'_>) -> Option<Excerpt> {
    Excerpt::of(item.featured_bug()?, cx.run, cx.catalog)
}

impl Excerpt {
    /// The rows that it wants, with its title.
    fn height(&self) -> u16 {
        (self.lines.len() as u16 + 1).min(MAX_CODE_ROWS)
    }

    /// Draws the title of the handler, and the lines that are closest to a change.
    fn draw(&self, painter: &mut Painter<'_>, area: Rect, code: &Pseudocode) {
        let (theme, catalog) = (painter.theme, painter.catalog);
        let title = catalog.get(&code.handler_key(self.handler)).to_string();
        let source = Some(self.handler.cite.clone()).filter(|cite| !cite.is_empty());
        let body = painter.section(area, &title, source.as_slice());

        let room = usize::from(body.height);
        let is_changed = |(edit, _): &(Edit, String)| *edit != Edit::Kept;
        let first = self.lines.iter().position(is_changed).unwrap_or(0);
        let last = self.lines.iter().rposition(is_changed).unwrap_or(0);
        let context_above = room.saturating_sub(last + 1 - first).div_ceil(2);
        let top = first.saturating_sub(context_above).min(self.lines.len().saturating_sub(room));
        painter.scroll_marks(body, top > first, last >= top + room);

        for ((edit, text), row) in self.lines[top..].iter().zip(body.rows()) {
            let (style, remark, remark_style) = match edit {
                Edit::Kept => (theme.text, "", theme.text),
                Edit::Removed => (theme.alert_tag(), catalog.get("failure.removed"), theme.bad.not_bold()),
                Edit::Added => (theme.warn.bold(), catalog.get("failure.added"), theme.warn),
            };
            let text = format!("{} ", cut(text, usize::from(row.width) - 2, theme.glyphs.more));
            let x = painter.put(row, (row.x + 2, row.y), &text, style) + 2;
            if x + width(remark) as u16 <= row.right() {
                painter.put(row, (x, row.y), remark, remark_style);
            }
        }
    }
}
