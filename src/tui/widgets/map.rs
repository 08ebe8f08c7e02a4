//! The map that goes with a node table, in the lab and on the board of a lesson.
//!
//! The map is a small picture of the cluster. Each node is a box, its *card*, which has a fixed area, its *seat*. A *spot*
//! is an area of one row in which a label could go.
//!
//! A card shows a node's state by its shape ([`cards`]). A line is drawn only while a message travels on it
//! ([`messages`]), and a partition is one more line ([`partition`]). Lines are made of Braille dots ([`lines`]). A
//! label sits on its own line, and covers no card and no other label.

use super::paint::{Painter, to_rect};
use crate::diagram::Diagram;
use crate::diagram::areas::Area;
use crate::diagram::contents::ShownMessage;
use crate::model::NodeId;
use crate::model::overview::{NodeTable, RivalStatus};
use crate::tui::action::UiCommand;
use crate::util::text_layout::width;
use lines::{Dot, LineCanvas, LineSet};
use partition::Partition;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;

pub(crate) mod cards;
mod faulty_links;
mod lines;
mod messages;
mod partition;

pub(crate) use messages::message_name;
pub(crate) use partition::{group_letter, group_size_text};

/// What a map shows.
pub struct MapScene<'a> {
    pub diagram: &'a Diagram,
    /// The roles, captions, meters and timers of the nodes.
    pub table: &'a NodeTable,
    pub messages: Vec<MovingMessage<'a>>,
    pub selected_node: Option<NodeId>,
    pub selected_message: Option<u64>,
    /// The virtual time that has passed since the last event, in milliseconds. Timers have run down by this much.
    pub elapsed_ms: f32,
    /// Whether the cards have a line for their captions. Otherwise the name is in the middle.
    pub has_captions: bool,
    /// Whether labels include the contents of their messages.
    pub shows_message_contents: bool,
    /// Whether the learner has to find each message here, so that one from a node to itself is never left out.
    pub shows_all_self_messages: bool,
    /// Whether the colors that the table gives to nodes replace those of the diagram.
    pub uses_table_colors: bool,
}

/// A message on the map.
#[derive(Clone, Copy, Debug)]
pub struct MovingMessage<'a> {
    pub message: &'a ShownMessage,
    /// How far it has come, from 0 to 1, while it moves.
    pub progress: Option<f32>,
    /// Whether it is known to be lost.
    pub is_lost: bool,
    pub(crate) rival_candidate: Option<RivalStatus>,
}

impl<'a> MovingMessage<'a> {
    pub fn at_rest(message: &'a ShownMessage) -> MovingMessage<'a> {
        MovingMessage { message, progress: None, is_lost: false, rival_candidate: None }
    }
}

/// The place of a message's label, for clicks.
pub struct MessageLabel {
    pub message: u64,
    pub area: Rect,
}

/// A node, with the area of its card.
#[derive(Clone, Copy, Debug)]
struct Seat {
    node: NodeId,
    area: Rect,
}

/// A map while it is drawn.
struct Map<'a, 'p> {
    painter: &'a mut Painter<'p>,
    scene: &'a MapScene<'a>,
    area: Rect,
    seats: Vec<Seat>,
    lines: LineCanvas,
    partition: Option<Partition>,
    /// The areas of the cards and of the labels so far, which a new label must not cover.
    occupied: Vec<Rect>,
}

/// Draws a map with the nodes in these areas, and returns the labels of the messages.
pub fn draw(
    painter: &mut Painter<'_>,
    area: Area,
    card_areas: &[(NodeId, Area)],
    scene: &MapScene<'_>,
) -> Vec<MessageLabel> {
    let area = to_rect(area).intersection(painter.buffer.area);
    let seats: Vec<Seat> =
        card_areas.iter().map(|&(node, area)| Seat { node, area: to_rect(area) }).collect();
    let mut map = Map {
        partition: Partition::of(&scene.diagram.partition_groups, &seats),
        occupied: seats.iter().map(|seat| seat.area).collect(),
        lines: LineCanvas::new(area),
        painter,
        scene,
        area,
        seats,
    };

    let links = map.links_in_use();
    map.draw_faulty_links();
    map.draw_message_lines(&links);
    map.draw_partition();
    map.lines.render(map.painter);

    for seat in &map.seats {
        let letter = map.partition.as_ref().and_then(|partition| partition.letter(seat.node));
        cards::draw(map.painter, scene, seat.node, seat.area.intersection(area), letter);
        map.painter.register_click(seat.area, Some(UiCommand::SelectNode(seat.node)));
    }

    // Where room is short, what is labeled first gets it.
    let mut labels = map.label_selected_message(&links);
    map.label_partition();
    map.label_faulty_links();
    labels.extend(map.label_other_messages(&links));

    let mut targets = map.line_cells(&links);
    targets.extend(labels);
    targets
}

impl Map<'_, '_> {
    fn seat(&self, node: NodeId) -> Option<Rect> {
        self.seats.iter().find(|seat| seat.node == node).map(|seat| seat.area)
    }

    /// The dots between two cards that no card hides, from the first card to the second.
    fn path(&self, from: NodeId, to: NodeId) -> Vec<Dot> {
        let (Some(start), Some(end)) = (self.seat(from), self.seat(to)) else { return Vec::new() };
        let mut dots = lines::dots_between(Dot::middle_of(start), Dot::middle_of(end));
        dots.retain(|dot| self.seats.iter().all(|seat| !seat.area.contains(dot.cell())));
        dots
    }

    /// Whether a text there would be on the map, and touch no card or label in its row.
    fn is_free(&self, spot: Rect) -> bool {
        let left = spot.x.saturating_sub(1);
        let widened = Rect { x: left, width: spot.right() + 1 - left, ..spot };
        self.area.intersection(spot) == spot && self.occupied.iter().all(|taken| !taken.intersects(widened))
    }

    /// Whether a text there would have no card or label right above or below it.
    fn is_roomy(&self, spot: Rect) -> bool {
        let top = spot.y.saturating_sub(1);
        let heightened = Rect { y: top, height: spot.bottom() + 1 - top, ..spot };
        self.occupied.iter().all(|taken| !taken.intersects(heightened))
    }

    /// A free place on a line, as near as possible to the first of its cells. It covers only lines of `may_cover`.
    fn spot_on(&self, cells: &[Position], text: &str, may_cover: LineSet) -> Option<Rect> {
        let columns = width(text) as u16;
        // The offsets say how far left of the line's cell the label begins. A centered label is best. One that is pushed
        // aside still has the line under one of its ends.
        let centered = [columns / 2, columns / 4, columns * 3 / 4];
        let at_ends = [0, columns.saturating_sub(1)];

        spots(cells, columns, &centered)
            .find(|spot| self.is_roomy(*spot) && self.is_clear(*spot, may_cover))
            .or_else(|| spots(cells, columns, &centered).find(|spot| self.is_clear(*spot, may_cover)))
            .or_else(|| spots(cells, columns, &at_ends).find(|spot| self.is_clear(*spot, may_cover)))
    }

    /// Whether a place is free, and a text there would cover only lines of `may_cover`.
    fn is_clear(&self, spot: Rect, may_cover: LineSet) -> bool {
        self.is_free(spot) && may_cover.includes(self.lines.lines_through(spot))
    }

    /// The free place that is closest to a cell, among those that are allowed.
    fn spot_near(&self, cell: Position, text: &str, is_allowed: impl Fn(Rect) -> bool) -> Option<Rect> {
        let columns = width(text) as u16;
        let mut rows: Vec<u16> = (self.area.top()..self.area.bottom()).collect();
        rows.sort_by_key(|y| y.abs_diff(cell.y));
        // The columns in which the text could begin, each after the distance of its middle from the cell.
        let xs = self.area.left()..=self.area.right().saturating_sub(columns);
        let mut starts: Vec<(u16, u16)> = xs.map(|x| ((x + columns / 2).abs_diff(cell.x), x)).collect();
        starts.sort();

        let mut best = None;
        let mut best_distance = u16::MAX;
        for y in rows {
            // A row is about as high as two columns are wide.
            let vertical_distance = 2 * y.abs_diff(cell.y);
            if vertical_distance >= best_distance {
                break;
            }
            for (horizontal_distance, x) in &starts {
                let distance = horizontal_distance + vertical_distance;
                if distance >= best_distance {
                    break;
                }
                let spot = Rect::new(*x, y, columns, 1);
                if is_allowed(spot) && self.is_free(spot) {
                    best = Some(spot);
                    best_distance = distance;
                }
            }
        }
        best
    }

    /// Writes a label, and keeps later ones away from it.
    fn put_label(&mut self, spot: Rect, text: &str, style: Style) {
        self.painter.clear(spot, self.painter.theme.background);
        self.painter.write(spot.as_position(), text, spot.width, style);
        self.occupied.push(spot);
    }
}

/// The places of a label that begins one of these offsets left of one of these cells.
fn spots(cells: &[Position], columns: u16, offsets: &[u16]) -> impl Iterator<Item = Rect> {
    cells.iter().flat_map(move |cell| {
        offsets.iter().map(move |offset| Rect::new(cell.x.saturating_sub(*offset), cell.y, columns, 1))
    })
}

/// The cells of a line, beginning with those nearest to this share of its length.
fn cells_around(dots: &[Dot], share: f32) -> Vec<Position> {
    let mut cells: Vec<Position> = dots.iter().map(|dot| dot.cell()).collect();
    cells.dedup();

    let wanted = (cells.len().saturating_sub(1) as f32 * share).round() as usize;
    let mut numbered: Vec<(usize, Position)> = cells.into_iter().enumerate().collect();
    numbered.sort_by_key(|(index, _)| index.abs_diff(wanted));
    numbered.into_iter().map(|(_, cell)| cell).collect()
}
