//! Draws what a [story](crate::diagram::board::story) adds to a row of cards.
//!
//! ```text
//!  you: deposit $20
//!         ▼ confirmed
//! ╭ n1 ───────────╮
//! │     $240      │
//! │               │
//! │  +20   ×2     │
//! ╰───────────────╯
//! ```

use super::notes::Reply;
use crate::diagram::Diagram;
use crate::diagram::board::cards;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::board::notes::BoardNotes;
use crate::diagram::board::story::LessonStory;
use crate::diagram::board::story::StoryState;
use crate::diagram::contents::{Card, Client};
use crate::model::ABSENT_TEXT;
use crate::model::{Datum, Request};
use crate::tui::widgets::paint::{Painter, to_rect};
use crate::util::text_layout::{cut, width};
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;

/// Draws the clients above the cards, and the value and the commands inside each card.
pub(super) fn draw(painter: &mut Painter<'_>, layout: &BoardLayout, diagram: &Diagram, notes: &BoardNotes) {
    let Some(state) = &notes.story else { return };
    for &(node, card_area) in &layout.card_areas {
        let card_area = to_rect(card_area);
        if let Some(client) = diagram.clients.iter().find(|client| client.node == node) {
            let above = Rect { y: layout.clients.row, height: layout.clients.rows, ..card_area };
            draw_client(painter, above, client, state, notes);
        }
        if let Some(card) = diagram.card(node) {
            let labels = cards::node_label_lines(notes, node, card_area.width, painter.catalog);
            let inside = Rect {
                height: own_rows(card_area.height, labels.len(), state),
                ..card_area.inner(Margin::new(1, 1))
            };
            draw_inside(painter, inside, card, state);
        }
    }
}

/// Whether the stored number is all that a card has to show, so that the story draws its inside.
pub(super) fn fills(card: &Card) -> bool {
    let [line] = &card.lines[..] else { return false };
    line.hides_label && (card.main_number().is_some() || line.value.is_empty() || line.value == ABSENT_TEXT)
}

/// The rows inside a card that the value and the tiles take. The lines of its labels follow them.
pub(super) fn own_rows(card_rows: u16, label_lines: usize, state: &StoryState) -> u16 {
    let inside = card_rows.saturating_sub(cards::EDGE_ROWS);
    let wanted = if state.last_commands_by_node.is_some() { inside } else { inside.div_ceil(2) };
    // The last line can stand in the lower edge.
    let beside_labels = (inside + 1).saturating_sub(label_lines as u16);
    wanted.min(beside_labels.max(state.min_rows()))
}

fn draw_client(
    painter: &mut Painter<'_>,
    area: Rect,
    client: &Client,
    state: &StoryState,
    notes: &BoardNotes,
) {
    let Painter { theme, catalog, .. } = *painter;
    let room = usize::from(area.width);
    let command = catalog.format(&client.command);
    let read = notes.request_at(client.node).filter(|request| request.read_mode.is_some());
    let label =
        read.map_or_else(|| command.clone(), |read| LessonStory::label_of_read(read.command.as_str()));
    let request = state.story.request(&label);
    // Without tiles, colors stand for terms.
    let color = theme.term_text(
        state.story.client_hue(&label).filter(|_| state.last_commands_by_node.is_some()).unwrap_or(0),
    );

    let mut text = request.map(|request| request.text.get(catalog).to_string());
    if let (Some(text), Some(reply)) = (&mut text, read.and_then(Request::reply)) {
        let value = match &reply.result.value {
            Datum::Nothing => catalog.get("board.no-data").into(),
            value => state.story.format_value(&value.to_string(), catalog),
        };
        *text = format!("{text} {value}");
    }
    let text = cut(&text.filter(|text| width(text) <= room).unwrap_or(command), room, theme.glyphs.more);

    let name = request.map_or(catalog.get("diagram.client"), |request| request.client.get(catalog));
    let mut name = catalog.fill("board.caller", &[("name", String::from(name).into())]);
    // A Chinese colon includes its blank.
    if name.ends_with(':') {
        name.push(' ');
    }
    if width(&name) + width(&text) > room {
        name.clear();
    }
    let x = painter.put(area, (centered(area, width(&name) + width(&text)), area.y), &name, color.bold());
    painter.put(area, (x, area.y), &text, theme.text);

    let Reply { text: status, style, .. } = super::notes::reply(painter, client, notes);
    let reply = format!(" {status}");
    let indent = (room / 2).min(room.saturating_sub(width(&reply) + 1)) as u16;
    let arrow = if theme.glyphs.is_unicode { "▼" } else { "v" };
    let x = painter.put(area, (area.x + indent, area.y + 1), arrow, color);
    painter.put(area, (x, area.y + 1), &reply, style);
}

fn draw_inside(painter: &mut Painter<'_>, area: Rect, card: &Card, state: &StoryState) {
    if area.is_empty() || !fills(card) {
        return;
    }
    let Painter { theme, catalog, .. } = *painter;
    let tiles = state.last_commands_by_node.as_ref().and_then(|tiles| tiles.get(card.id.index()));

    // The text keeps the colors of its card, which may be filled.
    let (value, style) = match card.main_number() {
        Some(number) => (state.story.format_value(number, catalog), Style::new().bold()),
        None => (catalog.get("board.no-data").into(), Style::new()),
    };
    let y = if tiles.is_some() { area.y + (area.height - 1) / 2 } else { area.bottom() - 1 };
    painter.put(area, (centered(area, width(&value)), y), &value, if card.up { style } else { theme.dim });

    if let Some(tiles) = tiles
        && area.height > 1
    {
        draw_tiles(painter, Rect { y: area.bottom() - 1, height: 1, ..area }, tiles, card, state);
    }
}

/// Draws as many of the last commands as fit.
fn draw_tiles(painter: &mut Painter<'_>, row: Rect, mut tiles: &[String], card: &Card, state: &StoryState) {
    let theme = painter.theme;
    let mut x = row.x + 1;
    // A tile has a blank on each side, and a gap after it.
    while let [_, rest @ ..] = tiles
        && tiles.iter().map(|tile| width(tile) + 3).sum::<usize>() > (row.right() + 1 - x).into()
    {
        tiles = rest;
        x = painter.put(row, row.as_position(), theme.glyphs.more, theme.dim);
    }
    for tile in tiles {
        let hue = state.story.client_hue(tile).unwrap_or(0);
        let has_color_of_card =
            card.is_leader() && theme.term_background(hue) == theme.term_background(card.hue);
        let style = theme.entry_style(hue, !has_color_of_card).bold();
        x = painter.put(row, (x, row.y), &format!(" {tile} "), style) + 1;
    }
}

fn centered(area: Rect, columns: usize) -> u16 {
    area.x + area.width.saturating_sub(columns as u16).div_ceil(2)
}
