//! Draws the menu of the featured bugs over the whole lab: the list, the changed handler, and the consequence.

use super::{Edit, Excerpt, protocol_name};
use crate::diagram::free_rows::FreeRows;
use crate::i18n::text_layout::{cut, width};
use crate::pseudocode::Pseudocode;
use crate::tui::action::{Action, UiCommand};
use crate::tui::lab::Lab;
use crate::tui::lab::overlay::menu::Menu;
use crate::tui::widgets::frame::SIDES;
use crate::tui::widgets::paint::{Painter, below, shortened};
use ratatui::layout::Rect;

const MAX_WIDTH: u16 = 100;
const MIN_LIST_ROWS: u16 = 4;
/// The rows of the handler with its title: for a replaced line alone, with its neighbors, and on a tall screen.
const MIN_CODE_ROWS: u16 = 3;
const USUAL_CODE_ROWS: u16 = 6;
const MAX_CODE_ROWS: u16 = 12;
/// The rows for the consequence and the systems that had the bug.
const MIN_DESCRIPTION_ROWS: u16 = 2;

impl Menu {
    /// Returns the room that the menu has used.
    pub(in crate::tui::lab::overlay) fn draw_featured(&self, painter: &mut Painter<'_>, lab: &Lab) -> Rect {
        let screen = painter.buffer.area;
        let window = Rect { height: screen.height - 1, ..screen };
        painter.clear(screen, painter.theme.background);
        painter.click(screen, None);
        let area = Rect { width: window.width.min(MAX_WIDTH), ..window }.inner(SIDES);
        self.draw_title(painter, area, lab);

        let heights: Vec<usize> =
            self.items.iter().map(|item| 1 + usize::from(item.heading.is_some())).collect();
        let mut free = FreeRows::new(area.height - 1 - MIN_DESCRIPTION_ROWS);
        let mut list = free.take(MIN_LIST_ROWS);
        let mut code = free.take(MIN_CODE_ROWS);
        list += free.take((heights.iter().sum::<usize>() as u16).saturating_sub(list));
        code += free.take(USUAL_CODE_ROWS - code);
        let gap = free.take(2) / 2;
        code += free.take(MAX_CODE_ROWS - code);

        self.draw_list(painter, Rect { height: list, ..below(area, 1) }, &heights);
        let mut rest = below(area, 1 + list + gap);
        if let Some(excerpt) = self.selected_bug().and_then(|bug| Excerpt::of(bug, lab, painter.catalog)) {
            let height = code.min(excerpt.lines.len() as u16 + 1);
            excerpt.draw(painter, Rect { height, ..rest }, Pseudocode::of(lab.facts.profile));
            rest = below(rest, height + gap);
        }
        self.draw_description(painter, rest);
        window
    }

    fn draw_title(&self, painter: &mut Painter<'_>, area: Rect, lab: &Lab) {
        let (theme, catalog) = (painter.theme, painter.catalog);
        let mut x = painter.put(area, area.as_position(), catalog.get(self.title()), theme.strong) + 3;
        for entry in &self.tabs {
            let name = entry.profile.name;
            let style = if name == lab.facts.profile.name { theme.highlight } else { theme.dim };
            let end = painter.put(
                area,
                (x, area.y),
                &format!(" {} ", catalog.format(&protocol_name(entry))),
                style,
            );
            let command = UiCommand::Action(Action::BreakRuleOf(name));
            painter.click(Rect::new(x, area.y, end.saturating_sub(x), 1), Some(command));
            x = end + 1;
        }
    }

    fn draw_list(&self, painter: &mut Painter<'_>, area: Rect, heights: &[usize]) {
        let (theme, catalog) = (painter.theme, painter.catalog);
        let shown = painter.scroll_list(heights, self.selected, area.height.into());
        let mut rows = area.rows();
        for index in shown.clone() {
            let item = &self.items[index];
            if let Some(heading) = item.heading
                && let Some(row) = rows.next()
            {
                painter.put(row, row.as_position(), catalog.get(heading), theme.dim);
            }

            let Some(row) = rows.next() else { break };
            let style = |usual| if index == self.selected { theme.highlight } else { usual };
            painter.clear(row, style(theme.background));
            painter.put(row, (row.x + 1, row.y), item.key, style(theme.key));
            if item.checked {
                painter.put(row, (row.x + 2, row.y), theme.glyphs.here, style(theme.accent));
            }
            painter.put(row, (row.x + 4, row.y), &catalog.format(&item.label), style(theme.text));
            painter.click(row, Some(UiCommand::Choose(index)));
        }
        painter.scroll_marks(area, shown.start > 0, shown.end < self.items.len());
    }

    fn draw_description(&self, painter: &mut Painter<'_>, mut area: Rect) {
        let theme = painter.theme;
        for (text, style) in self.items[self.selected].description.iter().zip([theme.strong, theme.dim]) {
            let max_rows = usize::from(area.height.max(1));
            let lines =
                shortened(&painter.catalog.format(text), area.width.into(), max_rows, theme.glyphs.more);
            for (line, row) in lines.iter().zip(area.rows()) {
                painter.put(row, row.as_position(), line, style);
            }
            area = below(area, lines.len() as u16);
        }
    }
}

impl Excerpt {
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

        for ((edit, text), row) in self.lines[top..].iter().zip(body.rows()) {
            let (style, remark, remark_style) = match edit {
                Edit::Kept => (theme.text, "", theme.text),
                Edit::Removed => (theme.alert(), catalog.get("failure.removed"), theme.bad.not_bold()),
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
