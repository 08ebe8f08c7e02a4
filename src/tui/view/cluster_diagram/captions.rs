//! The map that goes with a node table: small cards with given captions, and the links between them.

use super::DiagramPainter;
use crate::diagram::Diagram;
use crate::diagram::contents::{Card, ShownMessage};
use crate::diagram::map::USUAL_CAPTION;
use crate::diagram::placement::Placement;
use crate::model::overview::NodeRow;
use crate::model::text::grouped;
use crate::model::{Activity, UiText};
use crate::tui::view::{Painter, pad, to_rect, width};

/// The height of the smallest map on which equal messages each get a label. More nodes need more.
const ROOMY_ROWS: usize = 11;
/// With more nodes than this, only the links in use are drawn, thinly.
const MAX_MESHED_NODES: usize = 5;

/// The two lines of each card. A card with one line has the node's summary in place of its role. If a card is too narrow
/// for a role, all roles are shown as symbols.
pub fn captions(
    painter: &Painter<'_>,
    placement: &Placement,
    diagram: &Diagram,
    rows: &[NodeRow],
) -> Vec<[String; 2]> {
    let (catalog, glyphs) = (painter.catalog, painter.theme.glyphs);
    let has_words = placement.seats.iter().all(|(_, seat)| seat.columns >= USUAL_CAPTION);
    let caption = |card: &Card| {
        let (row, seat) = (rows.iter().find(|row| row.id == card.id)?, placement.card(card.id)?);
        let (name, room) = (row.id.to_string(), usize::from(seat.columns).saturating_sub(2));
        let symbol =
            glyphs.role(card.up, card.paused, card.status.map_or(Activity::Rests, |status| status.doing));
        let fitting = |text: &UiText| painter.fitting(text, room.saturating_sub(width(&name) + 1));
        let role = match row.summary.as_ref().filter(|_| seat.rows == 1) {
            _ if !has_words => symbol.unwrap_or_default().into(),
            Some(summary) => fitting(summary),
            None => catalog.format(&row.role),
        };
        let second = row.caption.iter().filter(|_| seat.rows > 1).map(|text| painter.fitting(text, room));
        Some([format!("{name} {role}"), second.collect()])
    };
    diagram.cards.iter().map(|card| caption(card).unwrap_or_default()).collect()
}

impl DiagramPainter<'_> {
    pub(super) fn draw_captioned(&mut self) {
        let (scene, theme) = (self.scene, self.theme);
        // The mesh of unused links would hide the few that matter.
        let is_busy = !scene.diagram.notes.is_empty() || scene.diagram.cards.iter().any(Card::is_leader);
        if self.placement.seats.len() <= MAX_MESHED_NODES {
            self.links(!is_busy);
        }
        // The mark of a faulty link must not float in the air.
        for link in scene.diagram.cuts.iter().chain(&scene.diagram.slow) {
            self.link(*link, 1.0, theme.pale(0), theme.faint);
        }
        self.used_links();
        self.walls();
        self.moving_messages();
        for (card, caption) in scene.diagram.cards.iter().zip(scene.captions) {
            self.captioned_card(card, caption);
        }
        self.link_faults();
        self.message_dots();
        self.message_labels();
    }

    /// Whether links are made of characters.
    pub(super) fn has_thin_links(&self) -> bool {
        !self.theme.has_pixels()
            || !self.scene.captions.is_empty() && self.placement.seats.len() > MAX_MESHED_NODES
    }

    /// Whether this is a map beside a table that has room only for the essentials.
    pub(super) fn is_small_map(&self) -> bool {
        let roomy = ROOMY_ROWS.max(2 * self.placement.seats.len() + 1);
        !self.scene.captions.is_empty() && usize::from(self.placement.area.rows) < roomy
    }

    /// Draws each link with a message in flight in the message's color, and the selected one brightly.
    fn used_links(&mut self) {
        let (theme, scene) = (self.theme, self.scene);
        let is_selected = |message: &&ShownMessage| scene.message == Some(message.id);
        let links = grouped(scene.diagram.notes.iter().map(|message| ((message.from, message.to), message)));
        let flying = scene
            .flying
            .iter()
            .map(|(moved, _)| &moved.note)
            .filter(|_| scene.diagram.cards.len() > MAX_MESHED_NODES);
        let selected = scene.diagram.notes.iter().find(is_selected);
        for message in links.iter().map(|(_, all)| all[0]).chain(flying).chain(selected) {
            let (color, style) = match message.arrives {
                true if is_selected(&message) => (theme.hue(message.hue), theme.strong),
                true => (theme.pale(message.hue), theme.term(message.hue)),
                false => (theme.pale(0), theme.faint),
            };
            if message.from != message.to {
                self.link((message.from, message.to), self.reach(message), color, style);
            }
        }
    }

    /// The share of its link that a message can travel.
    pub(super) fn reach(&self, message: &ShownMessage) -> f32 {
        let wall = (!message.arrives).then(|| self.until_wall(message.from, message.to));
        wall.flatten().unwrap_or(1.0)
    }

    fn captioned_card(&mut self, card: &Card, caption: &[String; 2]) {
        let (theme, Some(area)) = (self.theme, self.placement.card(card.id)) else { return };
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
}
