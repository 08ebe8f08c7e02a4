//! The map that goes with a node table: small cards with given captions, and labels on the messages in flight.

use super::{StagePainter, signed_distance};
use crate::diagram::Diagram;
use crate::diagram::areas::Area;
use crate::diagram::contents::{Card, ShownMessage};
use crate::diagram::map::USUAL_CAPTION;
use crate::diagram::placement::Placement;
use crate::model::Activity;
use crate::model::overview::NodeRow;
use crate::model::text::grouped;
use crate::tui::view::pixels::Segment;
use crate::tui::view::{Painter, cut, pad, to_rect, width};

/// Where along its link a label is tried, from the best position to the worst.
const POSITIONS: [f32; 9] = [0.5, 0.45, 0.55, 0.4, 0.6, 0.33, 0.67, 0.26, 0.74];
/// The width of the smallest map on which labels include the contents of messages.
const DETAILED_WIDTH: u16 = 48;
/// The height of the smallest map on which equal messages each get a label. More nodes need more.
const ROOMY_ROWS: usize = 11;
/// How far a label may be moved off its link, in columns and rows.
const OFFSETS: [(i16, i16); 10] =
    [(0, 0), (1, 0), (-1, 0), (0, -1), (0, 1), (-4, 0), (4, 0), (-8, 0), (8, 0), (0, -2)];

/// The two lines of each card. If a card is too narrow for a role, all roles are shown as symbols.
pub fn captions(
    painter: &Painter<'_>,
    stage: &Placement,
    diagram: &Diagram,
    rows: &[NodeRow],
) -> Vec<[String; 2]> {
    let (catalog, glyphs) = (painter.catalog, painter.theme.glyphs);
    let has_words = stage.seats.iter().all(|(_, seat)| seat.columns >= USUAL_CAPTION);
    let caption = |card: &Card| {
        let row = rows.iter().find(|row| row.id == card.id)?;
        let symbol =
            glyphs.role(card.up, card.paused, card.status.map_or(Activity::Rests, |status| status.doing));
        let role = if has_words { catalog.format(&row.role) } else { symbol.unwrap_or_default().into() };
        Some([format!("{} {role}", row.id), row.caption.iter().map(|text| catalog.format(text)).collect()])
    };
    diagram.cards.iter().map(|card| caption(card).unwrap_or_default()).collect()
}

impl StagePainter<'_> {
    pub(super) fn draw_captioned(&mut self) {
        let scene = self.scene;
        // The mesh of unused links would hide the few that matter.
        let is_busy = !scene.diagram.notes.is_empty() || scene.diagram.cards.iter().any(Card::is_leader);
        self.links(!is_busy);
        self.used_links();
        self.walls();
        self.moving_messages();
        for (card, caption) in scene.diagram.cards.iter().zip(scene.captions) {
            self.captioned_card(card, caption);
        }
        self.link_faults();
        self.message_labels();
    }

    /// Whether this is a map beside a table that has room only for the essentials.
    pub(super) fn is_small_map(&self) -> bool {
        let roomy = ROOMY_ROWS.max(2 * self.stage.seats.len() + 1);
        !self.scene.captions.is_empty() && usize::from(self.stage.area.rows) < roomy
    }

    /// Draws each link with a message in flight in the message's color, and the selected one brightly.
    fn used_links(&mut self) {
        let (theme, scene) = (self.theme, self.scene);
        let is_selected = |message: &&ShownMessage| scene.message == Some(message.id);
        let links = grouped(scene.diagram.notes.iter().map(|message| ((message.from, message.to), message)));
        for message in links.iter().map(|(_, all)| all[0]).chain(scene.diagram.notes.iter().find(is_selected))
        {
            let is_shown = message.arrives || is_selected(&message) || !self.is_small_map();
            let Some(line) = self.line(message.from, message.to).filter(|_| is_shown) else { continue };
            let line =
                Segment { end: line.at(self.until_wall(message.from, message.to).unwrap_or(1.0)), ..line };
            let (color, mark) = match message.arrives {
                true if is_selected(&message) => {
                    (theme.hue(message.hue), (theme.glyphs.changed, theme.strong))
                }
                true => (theme.pale(message.hue), (theme.glyphs.wait, theme.faint)),
                false => (theme.pale(0), (theme.glyphs.wait, theme.faint)),
            };
            self.canvas.draw_line(line, 1.0, color, mark);
        }
    }

    fn captioned_card(&mut self, card: &Card, caption: &[String; 2]) {
        let (theme, Some(area)) = (self.theme, self.stage.card(card.id)) else { return };
        let ground = if card.up { self.background(card) } else { theme.colors.raised };
        if card.is_leader() {
            self.glow(area, ground, 1.0 + f32::from(area.rows));
        }
        self.canvas.fill(to_rect(area), ground);
        let style = match card.up {
            false => theme.dim,
            true if !theme.has_backgrounds() && card.is_leader() => theme.highlight,
            true => theme.on(ground),
        };
        let room = usize::from(area.columns).saturating_sub(2);
        let (left, right) = if theme.has_backgrounds() { (" ", " ") } else { ("[", "]") };
        let top = area.row + area.rows.saturating_sub(1) / 2;
        for (text, row) in caption.iter().zip(top..area.row + area.rows) {
            let is_name = row == top;
            let left = if is_name && self.scene.node == Some(card.id) { theme.glyphs.selected } else { left };
            let text = format!("{left}{}{right}", pad(text, room, theme.glyphs.more));
            self.label((area.column, row), text, if is_name { style.bold() } else { style });
        }
    }

    /// Labels the first message on each link, beginning with the selected one. During an animation, only the moving
    /// messages are labeled. A message whose label finds no room becomes a dot. On a small map, so does a repeated one,
    /// and one that cannot arrive is left out.
    fn message_labels(&mut self) {
        let (theme, scene) = (self.theme, self.scene);
        let is_selected =
            |message: &ShownMessage| scene.message == Some(message.id) || scene.is_flying(message);
        let mut messages: Vec<&ShownMessage> = scene.flying.iter().map(|(moved, _)| &moved.note).collect();
        if messages.is_empty() {
            messages.extend(
                scene.diagram.notes.iter().chain(scene.past_messages.iter().map(|moved| &moved.note)),
            );
        }
        messages.sort_by_key(|message| (!is_selected(message), !message.arrives));
        let is_small = self.is_small_map();
        messages.retain(|message| !is_small || message.arrives || is_selected(message));
        let mut labeled = Vec::new();
        for ((from, to), all) in grouped(messages.into_iter().map(|it| ((it.from, it.to), it))) {
            let (message, Some(line)) = (all[0], self.line(from, to)) else { continue };
            let word = self.catalog.format(&message.word);
            if from == to {
                is_selected(message).then(|| self.own_label(message, &word));
                continue;
            }
            let is_lost = scene.past_messages.iter().any(|moved| moved.lost && moved.note.id == message.id);
            let style = match message.arrives {
                _ if is_lost => theme.bad.bg(theme.colors.background),
                _ if is_selected(message) => theme.highlight,
                true => theme.term_text(message.hue).bg(theme.colors.background),
                false => theme.dim.bg(theme.colors.background),
            };
            let more = match all.len() - 1 {
                0 => String::new(),
                count => format!(" {}", self.catalog.fill("stage.more-messages", &[("count", count.into())])),
            };
            let name = word.split(['(', '[', ':', '：']).next().unwrap_or_default().trim_end();
            let arrow = if is_lost { theme.glyphs.down } else { self.arrow(line) };
            let is_leftward = line.direction().0 < 0.0;
            let with_arrow = |text: String| {
                if is_leftward { format!("{arrow} {text}") } else { format!("{text} {arrow}") }
            };
            let forms =
                [format!("{word}{more}"), name.into(), cut(name, 7, theme.glyphs.more)].map(with_arrow);
            let first = usize::from(self.stage.area.columns < DETAILED_WIDTH);
            let is_repeated = is_small && labeled.contains(&word);
            let mut forms = forms[first..].iter().filter(|_| !is_repeated);
            match forms.find_map(|text| Some((self.free_spot(line, text)?, text))) {
                Some((spot, text)) => {
                    self.tag((spot.column, spot.row), text, style);
                    labeled.push(word);
                }
                None if is_lost || scene.is_flying(message) => {}
                None => self.dot_outside_sender(message, line),
            }
        }
    }

    /// The best free area for a label on or next to a link.
    fn free_spot(&self, line: Segment, text: &str) -> Option<Area> {
        let (area, columns) = (self.stage.area, width(text) as u16 + 2);
        let spot = |(right, down): (i16, i16), position: f32| {
            let (x, y) = line.at(position);
            let column = (x as u16).saturating_add_signed(right).saturating_sub(columns / 2).max(area.column);
            let column = column.min((area.column + area.columns).saturating_sub(columns));
            Area { column, row: (y as u16 / 2).saturating_add_signed(down), columns, rows: 1 }
        };
        let spots = OFFSETS.into_iter().flat_map(|offset| POSITIONS.map(|position| spot(offset, position)));
        spots.into_iter().find(|spot| self.is_free(spot))
    }

    /// Labels a message that a node sends to itself, above or below its card.
    fn own_label(&mut self, message: &ShownMessage, word: &str) {
        let Some(card) = self.stage.card(message.from) else { return };
        let text = format!("{word} {}", self.theme.glyphs.to_self);
        let (area, columns) = (self.stage.area, width(&text) as u16 + 2);
        let column = (card.column + card.columns / 2).saturating_sub(columns / 2).max(area.column);
        let column = column.min((area.column + area.columns).saturating_sub(columns));
        let spots = [card.row.saturating_sub(1), card.row + card.rows].map(|row| Area {
            column,
            row,
            columns,
            rows: 1,
        });
        if let Some(spot) = spots.into_iter().find(|spot| self.is_free(spot)) {
            self.tag((spot.column, spot.row), &text, self.theme.highlight);
        }
    }

    fn dot_outside_sender(&mut self, message: &ShownMessage, line: Segment) {
        let is_outside =
            |at: &(f32, f32)| self.stage.seats.iter().all(|(_, seat)| signed_distance(*seat, *at) > 2.0);
        if let Some(at) = (0..50).map(|step| line.at(step as f32 / 50.0)).find(is_outside) {
            self.dot(at, message.hue);
        }
    }
}
