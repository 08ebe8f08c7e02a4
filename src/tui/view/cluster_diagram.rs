//! Draws a cluster with large cards (nodes, links, messages, partitions and clients), or the chart of a measurement.
//!
//! Leaders and committed entries have saturated colors. A bar marks a majority or the commit index. White
//! marks the selection. Red marks loss or error and always comes with a symbol.

use super::pixels::{Canvas, Segment};
use super::{Painter, below, to_rect, width};
use crate::diagram::animation::{AnimatedMessage, AnimationFrame};
use crate::diagram::areas::Area;
use crate::diagram::contents::ShownMessage;
use crate::diagram::placement::{Form, Placement, Point};
use crate::diagram::{Diagram, chart};
use crate::i18n::MessageCatalog;
use crate::model::{Distribution, NodeId, NodeSet};
use crate::tui::{state::UiCommand, theme::Theme};
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;

mod cards;
mod links;

const INDENT: u16 = 3; // columns before a bar
const MAX_BAR_ROWS: u16 = 3; // rows

#[derive(Clone)]
pub struct Scene<'a> {
    pub diagram: &'a Diagram,
    pub flying: Vec<(&'a AnimatedMessage, f32)>, // messages in flight, each with its progress from 0 to 1
    pub past_messages: Vec<&'a AnimatedMessage>, // lost messages, and those of which only the text is left
    pub recent_changes: Vec<(NodeId, u64)>, // new leaders and crashed nodes, and how many milliseconds ago
    pub node: Option<NodeId>,               // the selected node, if the task needs one
    pub message: Option<u64>,               // the selected message
}

impl<'a> Scene<'a> {
    pub fn of_diagram(diagram: &'a Diagram) -> Scene<'a> {
        Scene {
            diagram,
            flying: Vec::new(),
            past_messages: Vec::new(),
            recent_changes: Vec::new(),
            node: None,
            message: None,
        }
    }

    pub fn of_frame(frame: AnimationFrame<'a>) -> Scene<'a> {
        Scene {
            flying: frame.flying,
            past_messages: frame.lost,
            recent_changes: frame.news,
            ..Scene::of_diagram(frame.picture)
        }
    }

    /// Whether nothing moves or fades, so that the scene shows only its diagram.
    pub fn is_at_rest(&self) -> bool {
        self.flying.is_empty() && self.past_messages.is_empty() && self.recent_changes.is_empty()
    }

    pub(super) fn is_flying(&self, message: &ShownMessage) -> bool {
        self.flying.iter().any(|(moved, _)| moved.note.id == message.id)
    }
}

struct DiagramPainter<'a> {
    placement: &'a Placement,
    scene: &'a Scene<'a>,
    theme: Theme,
    catalog: &'static MessageCatalog,
    canvas: Canvas,
    partitions: Vec<(NodeSet, Option<links::Wall>)>,
    labels: Vec<(Position, String, Style)>, // texts over the diagram
    occupied: Vec<Area>,                    // areas with text
}

/// Draws a scene.
pub fn draw(painter: &mut Painter<'_>, placement: &Placement, scene: &Scene<'_>) {
    let area = to_rect(placement.area).intersection(painter.buffer.area);
    let (theme, catalog) = (painter.theme, painter.catalog);
    let taken =
        placement.seats.iter().map(|(_, seat)| *seat).chain(placement.clients.iter().copied()).collect();
    let mut diagram_painter = DiagramPainter {
        placement,
        scene,
        theme,
        catalog,
        canvas: Canvas::new(area, theme),
        partitions: links::partitions(placement, scene.diagram),
        labels: Vec::new(),
        occupied: taken,
    };
    diagram_painter.draw_all();
    diagram_painter.canvas.render(painter.buffer);
    for (at, text, style) in &diagram_painter.labels {
        painter.put(area, *at, text, *style);
    }
    for (node, seat) in &placement.seats {
        painter.click(to_rect(*seat), Some(UiCommand::SelectNode(*node)));
    }
}

impl DiagramPainter<'_> {
    fn draw_all(&mut self) {
        let is_ring = self.placement.form == Form::Ring;
        if is_ring {
            self.groups();
            self.links();
            self.walls();
            self.waiting_messages();
            self.moving_messages();
        }
        for card in &self.scene.diagram.cards {
            match self.placement.form {
                Form::Ring => self.card(card),
                Form::Rows => self.row(card),
                Form::Chips => self.chip(card),
            }
        }
        self.clients();
        if is_ring {
            self.link_faults();
        }
        self.message_bubbles();
    }

    fn label(&mut self, at: impl Into<Position>, text: impl Into<String>, style: Style) {
        self.labels.push((at.into(), text.into(), style));
    }

    /// Adds a label with a background and reserves its area.
    fn tag(&mut self, at: impl Into<Position>, word: &str, style: Style) {
        let at = at.into();
        self.occupied.push(Area { column: at.x, row: at.y, columns: width(word) as u16 + 2, rows: 1 });
        self.label(at, format!(" {word} "), style);
    }

    /// Adds a tag at the first free position along a link, starting at the fraction `from`.
    fn tag_along(&mut self, link: (NodeId, NodeId), from: f32, word: &str, style: Style) {
        let Some(line) = self.line(link.0, link.1) else { return };
        let (area, columns) = (self.placement.area, width(word) as u16 + 2);
        let area_at = |step: i32| {
            let at = line.at((from + step as f32 * 0.02).min(1.0));
            let column = (at.0 as u16).saturating_sub(columns / 2).max(area.column);
            let column = column.min((area.column + area.columns).saturating_sub(columns));
            Area { column, row: at.1 as u16 / 2, columns, rows: 1 }
        };
        if let Some(spot) = (0..40).map(area_at).find(|part| self.is_free(part)) {
            self.tag((spot.column, spot.row), word, style);
        }
    }

    fn is_free(&self, part: &Area) -> bool {
        self.placement.area.contains(part) && self.occupied.iter().all(|taken| !taken.overlaps(part))
    }

    fn line(&self, from: NodeId, to: NodeId) -> Option<Segment> {
        Some(Segment { start: self.placement.middle(from)?, end: self.placement.middle(to)? })
    }

    fn arrow(&self, line: Segment) -> &'static str {
        let (right, down) = line.direction();
        self.theme.arrow(right, down)
    }
}

/// The distance of a point from an area; negative inside.
fn signed_distance(part: Area, (x, y): Point) -> f32 {
    let ((left, top), (right, low)) = part.corners();
    let off = |at: f32, from: f32, to: f32| (at - (from + to) / 2.0).abs() - (to - from) / 2.0;
    let (across, down) = (off(x, left, right), off(y, top, low));
    across.max(0.0).hypot(down.max(0.0)) + across.max(down).min(0.0)
}

pub fn chart_rows(spreads: &[Distribution]) -> usize {
    spreads.len() + if spreads.iter().all(|spread| spread.is_flag) { 0 } else { 3 }
}

/// Draws a measurement: a bar for each choice with its numbers, and a legend below. If there is room, the bars are
/// higher, with space between them, and centered.
pub fn draw_chart(painter: &mut Painter<'_>, area: Rect, spreads: &[Distribution]) {
    let (theme, glyphs, start) = (painter.theme, painter.theme.glyphs, area.x + INDENT);
    let text =
        |spread| (chart::name(spread, painter.catalog), painter.catalog.format(&chart::bar_label(spread)));
    let text: Vec<(&str, String)> = spreads.iter().map(text).collect();
    let names = text.iter().map(|(name, _)| width(name)).max().unwrap_or(0);
    let widest = text.iter().map(|(_, numbers)| width(numbers)).max().unwrap_or(0);
    let taken = usize::from(INDENT) + names + widest + 5;
    let bars = chart::bars(spreads, usize::from(area.width).saturating_sub(taken));
    let legend = chart::legend(spreads, (glyphs.full, glyphs.empty), painter.catalog);
    let (count, min) = (spreads.len().max(1) as u16, chart_rows(spreads) as u16);
    let each = 1 + (area.height.saturating_sub(min) / count).min(MAX_BAR_ROWS);
    let high = each.saturating_sub(1).max(1);
    let area = below(area, area.height.saturating_sub(min + (each - 1) * count) / 2);
    for (index, ((name, numbers), (solid, light))) in (0..).zip(text.iter().zip(bars)) {
        let light = (light, glyphs.empty, theme.on(theme.colors.card));
        let middle = area.y + index * each + (high - 1) / 2;
        painter.put(area, (start, middle), name, theme.text);
        for row in (0..high).map(|row| area.y + index * each + row) {
            let mut column = start + names as u16 + 2 * u16::from(names > 0);
            for (columns, sign, background) in [(solid, glyphs.full, theme.highlight), light] {
                // With background colors a bar is a filled area.
                let sign = if theme.has_backgrounds() { " " } else { sign };
                column = painter.put(area, (column, row), &sign.repeat(columns), background);
            }
            if row == middle {
                column += u16::from(solid + light.0 > 0);
                painter.put(area, (column, row), numbers, theme.strong);
            }
        }
    }
    // On a low screen the legend follows at once.
    let gap = u16::from(area.height >= min);
    for (line, row) in legend.iter().zip(below(area, count * each + gap).rows()) {
        painter.put(row, (start, row.y), line, theme.dim);
    }
}
