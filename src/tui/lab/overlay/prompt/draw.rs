//! Draws the prompt in the last row, and above it the suggestions, an error or the pasted lines. A client's request is
//! edited above the card of its node.
//!
//! ```text
//! ╭ Command ─────────────────────────────────────╮
//! │▸ crash   a suggestion, with its description  │
//! │  cut     another one                         │
//! ╰──────────────────────────────────────────────╯
//! :c                          the keys of the prompt
//! ```

use super::{Prompt, SuggestionText};
use crate::model::UiText;
use crate::tui::action::UiCommand;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::list::{List, ListItem, inner_width, window_height};
use crate::tui::widgets::paint::{Painter, below, to_rect, wrapped_lines};
use crate::tui::widgets::touch::capitalized;
use crate::util::text_layout::{pad, width};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The least width of the field for a request.
const MIN_FIELD_WIDTH: usize = 8;
/// The space between two keys in the hint at the right.
const HINT_GAP: &str = "   ";

/// What stands above the input.
enum Above {
    /// A note or an error.
    Remark(Vec<Line<'static>>),
    /// The pasted lines, or the suggestions.
    List(List),
}

impl Prompt {
    /// The rows that the prompt wants above its input, on a screen of this width.
    pub(in crate::tui::lab::overlay) fn height(&self, screen_width: u16, cx: PaneContext<'_>) -> u16 {
        match self.above(screen_width, cx) {
            Above::Remark(lines) => lines.len() as u16,
            Above::List(list) if list.items.is_empty() => 0,
            Above::List(list) => window_height(list.needed_rows(inner_width(screen_width))),
        }
    }

    /// Draws what stands in the window above the prompt, the input, and the prompt's keys.
    pub(in crate::tui::lab::overlay) fn draw(
        &self,
        painter: &mut Painter<'_>,
        window: Rect,
        cx: PaneContext<'_>,
    ) {
        let screen = painter.buffer.area;
        let last_row = screen.bottom() - 1;
        match self.above(screen.width, cx) {
            _ if window.is_empty() => {}
            Above::Remark(lines) => {
                let area = below(window, window.height.saturating_sub(lines.len() as u16));
                painter.clear(area, cx.theme.window_background);
                painter.lines(area.inner(SIDE_MARGINS), &lines);
            }
            Above::List(list) => {
                let title = cx.catalog.get(if self.is_search() { "keys.search" } else { "keys.line" });
                list.draw_window(painter, window, &capitalized(title));
            }
        }

        painter.clear(Rect { y: last_row, height: 1, ..screen }, cx.theme.window_background);
        let card = self
            .request
            .and_then(|route| painter.hit_map.cards.iter().find(|(node, _)| *node == route.node()));
        let input_end = match card.zip(painter.hit_map.client_row) {
            Some((&(_, card), row)) => {
                self.draw_above_card(painter, to_rect(row), to_rect(card));
                0
            }
            None => self.draw_input(painter, last_row),
        };
        self.draw_keys(painter, last_row, input_end);
    }

    fn above(&self, screen_width: u16, cx: PaneContext<'_>) -> Above {
        let PaneContext { theme, catalog, .. } = cx;
        let columns = usize::from(screen_width) - 2;
        if let Some(note) = self.note() {
            return Above::Remark(wrapped_lines(&catalog.format(&note), columns, theme.warn));
        }
        if let Some(error) = &self.error {
            let text = format!("{} {}", theme.glyphs.no, catalog.diagnostic(error));
            return Above::Remark(wrapped_lines(&text, columns, theme.bad));
        }
        if self.pasted.is_empty() {
            return Above::List(self.suggestions(cx));
        }

        // The last line is selected, which scrolls the list to its end.
        let items = self.pasted.iter().map(|line| ListItem::new(format!(":{line}"), None));
        Above::List(List {
            items: items.collect(),
            selected: Some(self.pasted.len() - 1),
            is_filtered: false,
        })
    }

    fn suggestions(&self, cx: PaneContext<'_>) -> List {
        let description = if self.offers_ready_searches() { cx.catalog.get("prompt.search") } else { "" };
        let mut items = Vec::new();
        for (index, choice) in self.completion.suggestions.iter().enumerate() {
            let SuggestionText { name, note } = SuggestionText::of(choice, cx.catalog);
            let item = ListItem::new(name, Some(UiCommand::SelectIndex(index)));
            items.push(ListItem { detail: note, description: description.into(), ..item });
        }
        List { items, selected: self.selected, is_filtered: true }
    }

    /// Draws the prefix and the input, and places the cursor. Returns the column after the text.
    fn draw_input(&self, painter: &mut Painter<'_>, y: u16) -> u16 {
        let theme = painter.theme;
        let screen = painter.buffer.area;
        let start = painter.put(screen, (0, y), &self.prefix, theme.strong);
        let visible = self.input.visible(screen.width.saturating_sub(start).into(), theme.glyphs.more);

        let style =
            if self.input.is_placeholder() { theme.strong.patch(theme.selected) } else { theme.strong };
        let end = painter.put(screen, (start, y), &visible.text, style);
        painter.hit_map.text_cursor = Some((start + visible.cursor, y));
        end
    }

    /// Replaces the row of the clients by a highlighted field above a card, and places the cursor.
    fn draw_above_card(&self, painter: &mut Painter<'_>, row: Rect, card: Rect) {
        let theme = painter.theme;
        let label = &format!("{} ", painter.catalog.get("lanes.client"));
        let text = self.input.text();

        // The pointer and the blanks around the field take five columns.
        let max_width = usize::from(row.width).saturating_sub(width(label) + 7);
        let field_width = (width(&text) + 1).max(MIN_FIELD_WIDTH).min(max_width);
        let visible = self.input.visible(field_width, theme.glyphs.more);
        let field = format!(" {}", pad(&visible.text, field_width, ""));

        let columns = (width(label) + field_width + 5) as u16;
        let fits_right = card.x + columns <= row.right();
        let x = if fits_right { card.x } else { card.right().saturating_sub(columns).max(row.x) };
        painter.clear(row, theme.background);

        let (pointer_x, label_x) = if fits_right { (x + 1, x + 3) } else { (x + columns - 2, x + 1) };
        painter.put(row, (pointer_x, row.y), theme.glyphs.client, theme.key);
        let field_x = painter.put(row, (label_x, row.y), label, theme.key);
        // Without colors, a highlighted field would merge with the leader's card.
        let style = if theme.has_backgrounds() { theme.highlight } else { theme.strong.underlined() };
        painter.put(row, (field_x, row.y), &field, style);
        painter.hit_map.text_cursor = Some((field_x + 1 + visible.cursor, row.y));
    }

    /// Names the prompt's keys at the right of the input, if that leaves room for them.
    fn draw_keys(&self, painter: &mut Painter<'_>, y: u16, input_end: u16) {
        let theme = painter.theme;
        let screen = painter.buffer.area;
        let keys = painter.catalog.format(&self.key_hint());
        let hint = theme.spell_arrows(&keys);
        let is_alone = input_end == 0;
        let start = if is_alone { 1 } else { screen.right().saturating_sub(width(&hint) as u16 + 1) };
        if !is_alone && start <= input_end + 1 {
            return;
        }

        // Each hint ends with the key that submits and the one that cancels. Both can be clicked.
        let mut end = painter.put(screen, (start, y), &hint, if is_alone { theme.key } else { theme.dim });
        for (key, command) in hint.rsplit(HINT_GAP).zip([UiCommand::Close, UiCommand::OpenSelected]) {
            let columns = width(key) as u16;
            painter.register_click(Rect::new(end.saturating_sub(columns), y, columns, 1), Some(command));
            end = end.saturating_sub(columns + HINT_GAP.len() as u16);
        }
    }

    /// The keys that are named at the right.
    fn key_hint(&self) -> UiText {
        if let Some(other) = self.alternative() {
            UiText::plain("prompt.hint-other").with("node", other)
        } else if self.request.is_some() {
            "prompt.hint-send".into()
        } else if self.offers_ready_searches() {
            "prompt.hint-search".into()
        } else if self.completion.suggestions.is_empty() {
            "prompt.hint".into()
        } else {
            "prompt.hint-tab".into()
        }
    }
}
