//! The messages on a map with captions: a dot for each on its link, and a label where there is room.
//!
//! A label covers nothing. It is beside its link, with a gap to cards, walls, other links and other labels. The
//! selected message is labeled first, and if there is no room beside its link, at the nearest free place.

use super::{DOT, DiagramPainter, link_bit};
use crate::diagram::areas::Area;
use crate::diagram::contents::ShownMessage;
use crate::model::MessageId;
use crate::model::text::grouped;
use crate::tui::view::pixels::Segment;
use crate::tui::view::{cut, to_rect, width};
use ratatui::layout::Position;
use ratatui::style::Style;

/// The width of the smallest map on which labels include the contents of messages.
const DETAILED_WIDTH: u16 = 48;
/// The columns from the middle of a link to its label, from the best to the worst.
const DISTANCES: [u16; 4] = [2, 3, 4, 6];
/// The width of the shortest label on a link.
const STUB_WIDTH: usize = 7;

/// A label that is looking for its place.
struct Label<'a> {
    message: &'a ShownMessage,
    /// The texts, from the longest to the shortest.
    forms: Vec<String>,
    style: Style,
    is_selected: bool,
}

fn cell(at: Position) -> Area {
    Area { column: at.x, row: at.y, columns: 1, rows: 1 }
}

impl DiagramPainter<'_> {
    /// The cells of a message's way that no card hides. For a message to its own sender, those next to the card.
    fn path(&self, message: &ShownMessage) -> Vec<Position> {
        let (Some(line), Some(card)) =
            (self.line(message.from, message.to), self.placement.card(message.from))
        else {
            return Vec::new();
        };
        let cells: Vec<Position> = if message.from == message.to {
            let sides = |row| {
                [card.column + card.columns, card.column.wrapping_sub(1)].map(|x| Position::new(x, row))
            };
            (card.row..card.row + card.rows).flat_map(sides).filter(|at| at.x < u16::MAX).collect()
        } else {
            Segment { end: line.at(self.reach(message)), ..line }.cells().collect()
        };
        cells.into_iter().filter(|at| self.is_free(&cell(*at))).collect()
    }

    /// Draws the messages of each link as a queue that leads away from their sender, as far as they fit.
    pub(super) fn message_dots(&mut self) {
        let (theme, scene) = (self.theme, self.scene);
        let waiting = scene.diagram.notes.iter().filter(|message| !scene.is_flying(message));
        let links = grouped(waiting.map(|message| ((message.from, message.to), message)));
        self.canvas.owner = DOT;
        for ((from, to), messages) in &links {
            let mut path = self.path(messages[0]);
            // The other half of the link is for the replies.
            if from != to && links.iter().any(|(link, _)| *link == (*to, *from)) {
                path.truncate(path.len().div_ceil(2));
            }
            path.retain(|at| self.canvas.owners(to_rect(cell(*at))) & DOT == 0);
            let spacing = (path.len() / (messages.len() + 1)).clamp(1, 3);
            let cells = path.iter().skip(spacing - 1).step_by(spacing);
            for (message, at) in messages.iter().rev().zip(cells) {
                let (ground, style) = match message.arrives {
                    _ if self.has_thin_links() || from == to => {
                        (theme.colors.background, theme.term_text(message.hue))
                    }
                    true => (theme.pale(message.hue), theme.on(theme.pale(message.hue))),
                    false => (theme.pale(0), theme.dim),
                };
                self.canvas.fill(to_rect(cell(*at)), ground);
                self.canvas.mark((at.x.into(), f32::from(at.y) * 2.0), theme.glyphs.changed, style.bold());
            }
        }
        self.canvas.owner = 0;
    }

    /// Labels the first message on each link, beginning with the selected one. During an animation, only the moving
    /// messages are labeled. A small map labels equal messages once, and none that cannot arrive.
    pub(super) fn message_labels(&mut self) {
        let (scene, is_small) = (self.scene, self.is_small_map());
        let is_selected =
            |message: &ShownMessage| scene.message == Some(message.id) || scene.is_flying(message);
        let mut messages: Vec<&ShownMessage> = scene.flying.iter().map(|(moved, _)| &moved.note).collect();
        if messages.is_empty() {
            messages.extend(
                scene.diagram.notes.iter().chain(scene.past_messages.iter().map(|moved| &moved.note)),
            );
        }
        messages.retain(|it| is_selected(it) || it.from != it.to && (!is_small || it.arrives));
        messages.sort_by_key(|message| (!is_selected(message), !message.arrives));
        let mut labeled = Vec::new();
        for (_, all) in grouped(messages.into_iter().map(|it| ((it.from, it.to), it))) {
            let word = self.catalog.format(&all[0].word);
            if is_small && labeled.contains(&word) {
                continue;
            }
            let label = self.label_of(all[0], &word, is_selected(all[0]));
            if let Some((spot, text)) = self.place(&label, &word) {
                self.occupied.push(spot);
                self.labeled.push((label.message.id, spot));
                self.label((spot.column, spot.row), text, label.style);
                labeled.push(word);
            }
        }
    }

    fn label_of<'a>(&self, message: &'a ShownMessage, word: &str, is_selected: bool) -> Label<'a> {
        let (theme, line) = (self.theme, self.line(message.from, message.to));
        let is_lost = self.scene.past_messages.iter().any(|moved| moved.lost && moved.note.id == message.id);
        let style = match message.arrives {
            _ if is_lost => theme.bad.bg(theme.colors.background),
            _ if is_selected => theme.highlight,
            true => theme.term_text(message.hue).bg(theme.colors.background),
            false => theme.dim.bg(theme.colors.background),
        };
        let arrow = match line {
            _ if is_lost => theme.glyphs.down,
            Some(line) if message.from != message.to => self.arrow(line),
            _ => theme.glyphs.to_self,
        };
        let is_leftward = line.is_some_and(|line| line.direction().0 < 0.0);
        let with_arrow = |text: &str| {
            let text = if is_leftward { format!("{arrow} {text}") } else { format!("{text} {arrow}") };
            if is_selected { format!(" {text} ") } else { text }
        };
        let has_contents = self.placement.area.columns >= DETAILED_WIDTH && name(word) != word;
        let mut forms: Vec<String> = has_contents.then(|| with_arrow(word)).into_iter().collect();
        forms.push(with_arrow(name(word)));
        forms.extend(is_selected.then(|| with_arrow(name(word)).trim().into()));
        forms.extend(
            self.scene.labels_on_links.then(|| with_arrow(&cut(name(word), STUB_WIDTH, theme.glyphs.more))),
        );
        Label { message, forms, style, is_selected }
    }

    /// The best place for a label, with the longest text that fits there.
    fn place(&self, label: &Label<'_>, word: &str) -> Option<(Area, String)> {
        let (message, mut path) = (label.message, self.path(label.message));
        let middle =
            *path.get(path.len() / 2).unwrap_or(&to_rect(self.placement.card(message.from)?).as_position());
        path.sort_by_key(|at| at.x.abs_diff(middle.x) + 2 * at.y.abs_diff(middle.y));
        let own = link_bit((message.from, message.to));
        for text in &label.forms {
            let columns = width(text) as u16;
            let spot = self.beside(&path, columns, own, label.is_selected);
            if let Some(spot) = spot {
                return Some((spot, text.clone()));
            }
            let padded = if label.is_selected { text.clone() } else { format!(" {text} ") };
            let mut on_link = path.iter().map(|at| self.centered(*at, width(&padded) as u16));
            if self.scene.labels_on_links
                && let Some(spot) = on_link.find(|spot| self.is_clear(spot, own | DOT))
            {
                return Some((spot, padded));
            }
        }
        if self.scene.message != Some(message.id) && !self.scene.labels_on_links {
            return None;
        }
        // Away from its link, a label names the link. The last resort is the number that the list shows.
        let route = format!("{}{}{}", message.from, self.theme.glyphs.arrow, message.to);
        let mut forms = vec![format!(" {route} {} ", name(word))];
        if self.scene.message == Some(message.id) {
            forms.extend([format!(" {} ", name(word)), name(word).into(), MessageId(message.id).to_string()]);
        }
        forms.into_iter().find_map(|text| Some((self.nearest(middle, width(&text) as u16)?, text)))
    }

    /// A row of this width that is centered on a cell, as far as the map allows.
    fn centered(&self, at: Position, columns: u16) -> Area {
        let area = self.placement.area;
        let column =
            at.x.saturating_sub(columns / 2).min((area.column + area.columns).saturating_sub(columns));
        Area { column: column.max(area.column), row: at.y, columns, rows: 1 }
    }

    /// A place next to one of these cells of a link, if possible not right above or below a card. Other links must be
    /// further away than its own.
    fn beside(&self, path: &[Position], columns: u16, own: u64, is_selected: bool) -> Option<Area> {
        let sideways = |at: Position, distance: u16| {
            let starts = [Some(at.x + distance), (at.x + 1).checked_sub(distance + columns)];
            starts.map(|column| Some((Area { column: column?, row: at.y, columns, rows: 1 }, distance - 1)))
        };
        let stacked = |at: Position| {
            let rows = [at.y.checked_sub(1), Some(at.y + 1)];
            rows.map(|y| Some((self.centered(Position::new(at.x, y?), columns), 1)))
        };
        let around = |at: &Position| {
            let at = *at;
            DISTANCES.into_iter().flat_map(move |distance| sideways(at, distance)).chain(stacked(at))
        };
        // The selected label has a margin of its own.
        let fits = |(spot, gap): &(Area, u16)| match is_selected {
            true => self.has_room(spot, *gap, own),
            false => self.has_room(spot, 1, 0) && self.has_room(spot, 2.max(*gap), own),
        };
        let touches_card = |spot: &Area| {
            let tall = Area { row: spot.row.saturating_sub(1), rows: 2 + spot.row.min(1), ..*spot };
            self.placement.seats.iter().any(|(_, seat)| seat.overlaps(&tall))
        };
        let mut spots = path.iter().flat_map(around).flatten().filter(fits).map(|(spot, _)| spot);
        let first = spots.next()?;
        let apart = std::iter::once(first).chain(spots).find(|spot| !touches_card(spot));
        apart.or((is_selected || self.scene.labels_on_links || self.is_small_map()).then_some(first))
    }

    /// The free place that is closest to a cell.
    fn nearest(&self, to: Position, columns: u16) -> Option<Area> {
        let spots = to_rect(self.placement.area).positions().map(|at| Area { columns, ..cell(at) });
        let distance = |spot: &Area| (spot.column + columns / 2).abs_diff(to.x) + 2 * spot.row.abs_diff(to.y);
        spots.filter(|spot| self.has_room(spot, 1, 0)).min_by_key(distance)
    }

    /// Whether a label would cover nothing and touch no text, and only its `own` lines are within `gap` columns.
    fn has_room(&self, spot: &Area, gap: u16, own: u64) -> bool {
        let widened = |by: u16| {
            let column = spot.column.saturating_sub(by);
            Area { column, columns: spot.column - column + spot.columns + by, ..*spot }
        };
        let is_stacked = |(_, other): &(u64, Area)| {
            other.row.abs_diff(spot.row) == 1 && Area { row: spot.row, ..*other }.overlaps(spot)
        };
        self.placement.area.contains(spot)
            && self.canvas.owners(to_rect(*spot)) == 0
            && self.canvas.owners(to_rect(widened(gap))) & !own == 0
            && !self.occupied.iter().any(|taken| taken.overlaps(&widened(1)))
            && (self.scene.labels_on_links || !self.labeled.iter().any(is_stacked))
    }
}

/// A message's name without its contents.
fn name(word: &str) -> &str {
    word.split(['(', '[', ':', '：']).next().unwrap_or_default().trim_end()
}
