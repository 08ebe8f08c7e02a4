//! Draws the prompt in the last row, and above it the suggestions, an error or the pasted lines. A client's request is
//! edited above the card of its node.
//!
//! ```text
//! ▸crash    a suggestion, with its description
//!  cut      another one
//! :c                       the keys of the prompt
//! ```

use super::{Prompt, SuggestionText};
use crate::i18n::text_layout::{cut, pad, width};
use crate::model::UiText;
use crate::session::describe;
use crate::tui::action::UiCommand;
use crate::tui::lab::overlay::Place;
use crate::tui::widgets::frame::has_frames;
use crate::tui::widgets::paint::{Painter, to_rect, wrapped_lines};
use ratatui::layout::{Rect, Size};
use ratatui::text::Line;
use std::ops::Range;

/// The largest number of completions that are shown at once.
const MAX_SUGGESTIONS: usize = 8;
/// The largest number of suggested searches that are shown at once.
const MAX_SEARCHES: usize = 12;
/// If fewer rows than this are free above the logs, the suggested searches cover the logs.
const MIN_SEARCH_ROWS: u16 = 3;
/// The least width of the field for a request.
const MIN_FIELD_WIDTH: usize = 8;
/// The space between two keys in the hint at the right.
const HINT_GAP: &str = "   ";

impl Prompt {
    /// Draws the list above the prompt, the input, and the prompt's keys.
    pub fn draw(&self, painter: &mut Painter<'_>, place: Place) {
        let screen = painter.buffer.area;
        let last_row = screen.bottom() - 1;

        // The list of searches is a menu, so it ends above the logs.
        let free_rows = place.rows_above_table(screen);
        if self.offers_ready_searches() && free_rows >= MIN_SEARCH_ROWS {
            self.draw_list(painter, free_rows + 1, Size::new(screen.width, free_rows));
        } else {
            self.draw_list(painter, last_row, Size::new(screen.width, screen.height.saturating_sub(3)));
        }

        painter.clear(Rect { y: last_row, height: 1, ..screen }, painter.theme.raised);
        let card = self
            .request
            .and_then(|route| painter.hit_map.cards.iter().find(|(node, _)| *node == route.node()));
        let input_end = match card {
            Some(&(_, card)) => {
                self.draw_above_card(painter, to_rect(card));
                0
            }
            None => self.draw_input(painter, last_row),
        };
        self.draw_keys(painter, last_row, input_end);
    }

    /// Draws the lines that belong above the prompt, so that they end just above the row `bottom`.
    fn draw_list(&self, painter: &mut Painter<'_>, bottom: u16, room: Size) {
        let heights = vec![1; self.completion.choices.len()];
        let shown = painter.scroll_list(&heights, self.selected.unwrap_or(0), self.suggestion_rows(room));
        let lines = self.lines_above(painter, room, shown.clone());
        let height = lines.len() as u16;
        let window = Rect { y: bottom - height, height, ..painter.buffer.area };
        painter.clear(window, painter.theme.raised);
        painter.lines(window, &lines);

        if self.error.is_none() && self.pasted.is_empty() {
            // The suggestions are the last lines, so they are matched with the rows from below.
            for (index, y) in shown.rev().zip((window.y..bottom).rev()) {
                painter.click(Rect { y, height: 1, ..window }, Some(UiCommand::SelectIndex(index)));
            }
        }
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
        painter.hit_map.cursor = Some((start + visible.cursor, y));
        end
    }

    /// Draws the request as a highlighted field in the row above a card, and places the cursor.
    fn draw_above_card(&self, painter: &mut Painter<'_>, card: Rect) {
        let theme = painter.theme;
        let screen = painter.buffer.area;
        let label = &format!("{} ", painter.catalog.get("lanes.client"));
        let text = self.input.text();

        // The pointer and the blanks around the field take five columns.
        let max_width = usize::from(screen.width).saturating_sub(width(label) + 7);
        let field_width = (width(&text) + 1).max(MIN_FIELD_WIDTH).min(max_width);
        let visible = self.input.visible(field_width, theme.glyphs.more);
        let field = format!(" {}", pad(&visible.text, field_width, ""));

        let columns = (width(label) + field_width + 5) as u16;
        let fits_right = card.x + columns <= screen.right();
        let x = if fits_right { card.x } else { card.right().saturating_sub(columns) };
        let row = Rect::new(x, card.y.saturating_sub(1), columns, 1);
        // Beside a ring, the row belongs to other things too.
        let is_own_row =
            painter.hit_map.cards.iter().all(|(_, other)| other.row == card.y) && !has_frames(screen);
        painter.clear(
            if is_own_row { Rect { x: screen.x, width: screen.width, ..row } } else { row },
            theme.background,
        );

        let (pointer_x, label_x) = if fits_right { (x + 1, x + 3) } else { (row.right() - 2, x + 1) };
        painter.put(row, (pointer_x, row.y), theme.glyphs.client, theme.key);
        let field_x = painter.put(row, (label_x, row.y), label, theme.key);
        painter.put(row, (field_x, row.y), &field, theme.highlight);
        painter.hit_map.cursor = Some((field_x + 1 + visible.cursor, row.y));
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
        for (key, command) in hint.rsplit(HINT_GAP).zip([UiCommand::Close, UiCommand::Open]) {
            let columns = width(key) as u16;
            painter.click(Rect::new(end.saturating_sub(columns), y, columns, 1), Some(command));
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
        } else if self.completion.choices.is_empty() {
            "prompt.hint".into()
        } else {
            "prompt.hint-tab".into()
        }
    }

    /// The rows above the prompt: an error, the pasted lines, or the suggestions.
    fn lines_above(&self, painter: &Painter<'_>, room: Size, range: Range<usize>) -> Vec<Line<'static>> {
        let theme = painter.theme;
        let columns = usize::from(room.width);
        if let Some(note) = self.note() {
            return wrapped_lines(&painter.catalog.format(&note), columns, theme.warn);
        }
        let mut above = match &self.error {
            Some(error) => {
                let text = format!("{} {}", theme.glyphs.no, describe::diagnostic(error, painter.catalog));
                wrapped_lines(&text, columns, theme.bad)
            }
            None if self.pasted.is_empty() => self.suggestions(painter, room, range),
            None => self.pasted.iter().map(|line| Line::styled(format!(":{line}"), theme.text)).collect(),
        };
        // If there are too many lines, the last ones are shown.
        above.split_off(above.len().saturating_sub(room.height.into()))
    }

    /// The number of rows for suggestions.
    fn suggestion_rows(&self, room: Size) -> usize {
        let max = if self.offers_ready_searches() { MAX_SEARCHES } else { MAX_SUGGESTIONS };
        max.min(room.height.into())
    }

    /// A line for each visible suggestion, with the notes aligned.
    fn suggestions(&self, painter: &Painter<'_>, room: Size, range: Range<usize>) -> Vec<Line<'static>> {
        let theme = painter.theme;
        let ellipsis = theme.glyphs.more;
        let columns = usize::from(room.width);

        let choices = &self.completion.choices[range.clone()];
        let texts: Vec<_> =
            choices.iter().map(|choice| SuggestionText::of(choice, painter.catalog)).collect();

        let mut lines = Vec::new();
        if self.offers_ready_searches() && texts.len() < self.suggestion_rows(room) {
            let heading = theme.spell_arrows(painter.catalog.get("prompt.search"));
            lines.push(Line::styled(cut(&format!(" {heading}"), columns, ellipsis), theme.dim));
        }

        // A very long name pushes only its own note to the right.
        let longest_name = texts.iter().map(|text| width(&text.name)).max().unwrap_or(0);
        let name_width = longest_name.min(columns * 2 / 3);
        for (index, SuggestionText { name, note }) in range.zip(&texts) {
            let is_selected = self.selected == Some(index);
            let mark = if is_selected { theme.glyphs.selected } else { " " };
            let style = if is_selected { theme.highlight } else { theme.text };

            let text = format!("{mark}{}  {note}", pad(name, name_width.max(width(name)), ellipsis));
            lines.push(Line::styled(cut(&text, columns, ellipsis), style));
        }
        lines
    }
}
