//! Draws everything between the nodes: links, partitions (as walls), quorums, messages and clients.

use super::{DiagramPainter, signed_distance};
use crate::diagram::Diagram;
use crate::diagram::animation::AnimatedMessage;
use crate::diagram::areas::Area;
use crate::diagram::contents::{Card, ShownMessage};
use crate::diagram::placement::{CLIENT_COLUMNS, Form, Placement, Point};
use crate::model::text::grouped;
use crate::model::{NodeId, NodeSet};
use crate::tui::view::pixels::Segment;
use crate::tui::view::{cut, to_rect, width};
use ratatui::style::Color;

const LABEL_POSITION: f32 = 0.26; // the position of a text along its message's path
const SELECTED_LABEL_POSITION: f32 = 0.45; // the same for the selected message
const MIN_WALL_GAP: f32 = 2.0; // minimum pixels between nodes for a wall
const MAX_CUT_MARKS: usize = 6; // marks for one partition; more would hide the nodes
const PERSON: &str = concat!("..###..", "..###..", ".......", ".#####.", "#######"); // seven pixels wide

/// A line: its direction, and its distance in that direction.
pub(super) type Wall = (Point, f32);

/// The signed distance of a point from a wall.
fn wall_distance(((across, down), far): Wall, (x, y): Point) -> f32 {
    x * across + y * down - far
}

/// The walls between groups: the nodes behind each, and its position; `None` for groups that overlap.
pub(super) fn partitions(placement: &Placement, diagram: &Diagram) -> Vec<(NodeSet, Option<Wall>)> {
    let wall = |room: &NodeSet| {
        let (gap, way, far) = placement.gap(*room);
        (*room, (gap >= MIN_WALL_GAP).then_some((way, far)))
    };
    diagram.rooms.iter().skip(1).map(wall).collect()
}

impl DiagramPainter<'_> {
    /// Links. Those of a candidate or leader have its color, and the others are idle. Links across a wall are
    /// missing.
    pub(super) fn links(&mut self) {
        let theme = self.theme;
        let diagram = self.scene.diagram;
        let running: Vec<&Card> = diagram.cards.iter().filter(|card| card.up).collect();
        for (index, first) in running.iter().enumerate() {
            for other in &running[index + 1..] {
                let hears =
                    diagram.rooms.iter().any(|room| room.contains(first.id) && room.contains(other.id));
                let Some(line) = self.line(first.id, other.id) else { continue };
                if !hears {
                    continue;
                }

                let has_head = [first, other].iter().any(|card| card.is_leader() || card.tally.is_some());
                let hue = if first.hue == other.hue && has_head { first.hue } else { 0 };
                self.canvas.draw_line(line, 1.0, theme.pale(hue), (theme.glyphs.wait, theme.faint));
            }
        }
    }

    /// Shades each quorum as an area. A node in two quorums lies in both.
    pub(super) fn groups(&mut self) {
        let bars = &self.scene.diagram.bars;
        for bar in bars.iter().filter(|bar| !bar.who.is_empty()) {
            let with = bar.who.iter().filter(|(_, with)| *with == Some(true)).map(|(node, _)| *node);
            let corners: Vec<Point> = with.filter_map(|node| self.placement.middle(node)).collect();
            let hue = self.scene.diagram.card(bar.node).map_or(0, |card| card.hue);
            let side = |turn: i32| {
                let way = (turn as f32 * 3.0).to_radians().sin_cos();
                (way, corners.iter().map(|at| wall_distance((way, 0.0), *at)).fold(f32::MIN, f32::max))
            };
            let sides: Vec<Wall> = (0..120).map(side).collect();
            self.canvas.shade(self.placement.area.corners(), self.theme.pale(hue), |at| {
                let is_stripe = (at.0 + at.1) % 4.0 < 1.0;
                f32::from(is_stripe && sides.iter().all(|side| wall_distance(*side, at) < 0.0))
            });
        }
    }

    pub(super) fn until_wall(&self, from: NodeId, to: NodeId) -> Option<f32> {
        let line = self.line(from, to)?;
        let crossed = |(room, wall): &(NodeSet, Option<Wall>)| {
            let wall = wall.filter(|_| room.contains(from) != room.contains(to))?;
            Some(
                wall_distance(wall, line.start)
                    / (wall_distance(wall, line.start) - wall_distance(wall, line.end)),
            )
        };
        self.partitions.iter().filter_map(crossed).reduce(f32::min)
    }

    /// A zigzag with a text. Without a wall, the shortest cut links have a mark, near the smaller group.
    pub(super) fn walls(&mut self) {
        let theme = self.theme;
        let mut walls = Vec::new();
        let mut cuts = Vec::new();
        for (group, wall) in self.partitions.clone() {
            match wall {
                Some(wall) => walls.push(self.zigzag(wall)),
                None => cuts.extend(self.cut_links(group)),
            }
        }

        let word = format!("{} {}", theme.glyphs.down, self.catalog.get("diagram.cut"));
        let columns = width(&word) as u16 + 2;
        for cells in walls {
            let mut tags = cells.into_iter().map(|(column, row)| Area {
                column: column.saturating_sub(columns / 2),
                row,
                columns,
                rows: 1,
            });
            if let Some(tag) = tags.find(|tag| self.is_free(tag)) {
                self.tag((tag.column, tag.row), &word, theme.on(theme.colors.lost));
            }
        }
        for link in cuts {
            self.tag_along(link, 0.3, theme.glyphs.down, theme.on(theme.colors.lost));
        }
    }

    /// The shortest links between a group and the other running nodes, each from the smaller side.
    fn cut_links(&self, group: NodeSet) -> Vec<(NodeId, NodeId)> {
        let nodes = self.placement.seats.iter().map(|(node, _)| *node);
        let others: Vec<NodeId> = nodes.filter(|node| !group.contains(*node)).collect();
        let is_smaller = group.len() <= others.len();
        let is_up = |node: NodeId| self.scene.diagram.card(node).is_some_and(|card| card.up);

        let mut links = Vec::new();
        for member in group.iter().filter(|node| is_up(*node)) {
            for other in others.iter().copied().filter(|node| is_up(*node)) {
                links.push(if is_smaller { (member, other) } else { (other, member) });
            }
        }
        if links.len() > MAX_CUT_MARKS {
            links.sort_by(|one, other| self.length(*one).total_cmp(&self.length(*other)));
            links.truncate(MAX_CUT_MARKS);
        }
        links
    }

    fn length(&self, (from, to): (NodeId, NodeId)) -> f32 {
        let (across, down) = self.line(from, to).map_or((0.0, 0.0), Segment::direction);
        across.hypot(down)
    }

    /// Draws a wall, and returns its cells.
    fn zigzag(&mut self, wall: Wall) -> Vec<(u16, u16)> {
        let (theme, area, (across, down)) = (self.theme, self.placement.area, wall.0);
        let tooth =
            |(x, y): Point| (((x * down - y * across) / 10.0).rem_euclid(1.0) - 0.5).abs() * 6.0 - 1.5;
        let is_client =
            |at: Point| self.placement.clients.iter().any(|client| signed_distance(*client, at) < 0.0);
        self.canvas.shade(area.corners(), theme.colors.lost, |at| {
            f32::from((wall_distance(wall, at) + tooth(at)).abs() < 1.0 && !is_client(at))
        });
        let middle = |(column, row): (u16, u16)| (f32::from(column) + 0.5, f32::from(row) * 2.0 + 1.0);
        let cells = to_rect(area).positions().map(|at| (at.x, at.y));
        let on: Vec<(u16, u16)> = cells.filter(|at| wall_distance(wall, middle(*at)).abs() <= 1.0).collect();
        if !theme.has_pixels() {
            let signs = if theme.glyphs.is_unicode { ["╱", "╲"] } else { ["/", "\\"] };
            for at in &on {
                self.canvas.mark(middle(*at), signs[usize::from(at.1 % 2)], theme.bad);
            }
        }
        on
    }

    /// Links that are cut in one direction, or slow.
    pub(super) fn link_faults(&mut self) {
        let (theme, diagram) = (self.theme, self.scene.diagram);
        for (links, sign, word, background) in [
            (&diagram.cuts, theme.glyphs.down, "diagram.cut", theme.colors.lost),
            (&diagram.slow, theme.glyphs.held, "diagram.slow", theme.colors.card),
        ] {
            for (from, to) in links {
                let is_both = links.contains(&(*to, *from));
                let Some(line) = self.line(*from, *to).filter(|_| !is_both || from < to) else { continue };
                let mut text = format!("{sign} {}", self.catalog.get(word));
                if !is_both {
                    text = format!("{text} {}", self.arrow(line));
                }
                self.tag_along((*from, *to), 0.5, &text, theme.on(background));
            }
        }
    }

    /// White corners around the selection.
    pub(super) fn corners(&mut self, area: Area) {
        let ((left, top), (right, low)) = area.corners();
        let far = |at: f32, from: f32, to: f32| (at - (from + to) / 2.0).abs() > (to - from) / 2.0 - 4.0;
        let around = ((left - 1.0, top - 1.0), (right + 1.0, low + 1.0));
        self.canvas.shade(around, self.theme.colors.text, |(x, y)| {
            f32::from(signed_distance(area, (x, y)) > 0.0 && far(x, left, right) && far(y, top, low))
        });
    }

    pub(super) fn rays(&mut self, area: Area, color: Color) {
        let ((left, top), (right, low)) = area.corners();
        for (across, down) in (0..16).map(|turn| (turn as f32 * 22.5).to_radians().sin_cos()) {
            let [near, far] = [2.5, 5.0].map(|more| {
                let (wide, high) = ((right - left) / 2.0 + more, (low - top) / 2.0 + more);
                ((left + right) / 2.0 + across * wide, (top + low) / 2.0 + down * high)
            });
            if signed_distance(self.placement.area, far) < 0.0 {
                self.canvas.draw_line(
                    Segment { start: near, end: far },
                    0.6,
                    color,
                    ("*", self.theme.strong),
                );
            }
        }
    }

    /// Clients with their requests and answers.
    pub(super) fn clients(&mut self) {
        let (theme, catalog) = (self.theme, self.catalog);
        let inset = if self.placement.scale > 0 { CLIENT_COLUMNS + 1 } else { 0 };
        for (client, seat) in self.scene.diagram.clients.iter().zip(&self.placement.clients) {
            if inset > 0 {
                self.canvas.stamp(
                    (seat.column, seat.row * 2),
                    (PERSON, CLIENT_COLUMNS.into()),
                    1,
                    theme.pixel_color(),
                );
            }
            let message =
                [(catalog.format(&client.command), theme.strong), (client.status(catalog), theme.dim)];
            for ((text, style), row) in message.into_iter().zip(seat.row..) {
                let room = usize::from(seat.columns.saturating_sub(inset));
                self.label((seat.column + inset, row), cut(&text, room, theme.glyphs.more), style);
            }
        }
    }

    pub(super) fn dot(&mut self, (x, y): Point, hue: u64) {
        let color = if hue > 0 { self.theme.hue(hue) } else { self.theme.colors.text };
        let at = (x.floor(), y.floor());
        self.canvas.shade((at, (at.0 + 2.0, at.1 + 2.0)), color, |_| 1.0);
        if !self.theme.has_pixels() {
            self.canvas.mark(at, self.theme.glyphs.changed, self.theme.term_text(hue));
        }
    }

    /// Messages wait in front of their senders. The selected one shows its path.
    pub(super) fn waiting_messages(&mut self) {
        let (theme, messages) = (self.theme, &self.scene.diagram.notes);
        for (index, message) in
            messages.iter().enumerate().filter(|(_, message)| !self.scene.is_flying(message))
        {
            let Some(line) = self.line(message.from, message.to) else { continue };
            if self.scene.message == Some(message.id) {
                self.canvas.draw_line(line, 1.2, theme.colors.text, (theme.glyphs.changed, theme.strong));
                continue;
            }
            let same = |other: &&ShownMessage| (other.from, other.to) == (message.from, message.to);
            let before = messages[..index].iter().filter(same).count() as f32;
            let card = self.placement.card(message.from).unwrap_or_default();
            let at = if message.from == message.to {
                // A message to the node itself is on its upper edge.
                let ((_, top), (right, _)) = card.corners();
                (right - 4.0 - 3.0 * before, top - 2.0)
            } else {
                // Other nodes may be in the way, and messages that already wait there.
                let mut way = (0..100).map(|step| line.at(step as f32 / 100.0));
                way.find(|at| signed_distance(card, *at) > 1.5 + 4.0 * before).unwrap_or(line.at(0.5))
            };
            self.dot(at, message.hue);
            // Keep labels off this position.
            let (column, row) = (at.0 as u16, at.1 as u16 / 2);
            self.occupied.push(Area { column, row, columns: 2, rows: 1 + at.1 as u16 % 2 });
        }
    }

    /// Messages in flight leave from behind their sender and enter behind their receiver, or end at a wall.
    pub(super) fn moving_messages(&mut self) {
        let lost = self.scene.past_messages.iter().filter(|moved| moved.lost).map(|moved| (*moved, f32::MAX));
        for (moved, far) in self.scene.flying.iter().copied().chain(lost) {
            let Some(line) = self.line(moved.note.from, moved.note.to) else { continue };
            let last = self.end(moved, line);
            if far < last {
                self.dot(line.at(far), moved.note.hue);
            } else {
                let (x, y) = line.at(last);
                self.label((x as u16, y as u16 / 2), self.theme.glyphs.down, self.theme.bad);
            }
        }
    }

    /// Where a message ends: at the wall, at a node that is down, half-way if it is lost, or at its receiver.
    fn end(&self, moved: &AnimatedMessage, line: Segment) -> f32 {
        let to = moved.note.to;
        let far = match self.scene.diagram.card(to) {
            _ if !moved.lost => return 2.0,
            Some(card) if !card.up => {
                let card = self.placement.card(to).unwrap_or_default();
                let mut way = (0..50).map(|step| step as f32 / 50.0);
                way.find(|far| signed_distance(card, line.at(*far)) < 1.5)
            }
            _ => self.until_wall(moved.note.from, to),
        };
        far.unwrap_or(0.5)
    }

    /// Labels the selected message, or all messages if none is selected. Identical messages from one node
    /// share a label.
    pub(super) fn message_bubbles(&mut self) {
        let (scene, catalog) = (self.scene, self.catalog);
        let flying = scene.flying.iter().map(|(moved, _)| &moved.note);
        let waiting = scene.diagram.notes.iter().filter(|message| !scene.is_flying(message));
        let all: Vec<&ShownMessage> = match scene.message {
            Some(id) => scene.diagram.notes.iter().filter(|message| message.id == id).collect(),
            None if !scene.flying.is_empty() => flying.collect(),
            None => waiting.chain(scene.past_messages.iter().map(|moved| &moved.note)).collect(),
        };
        let text = all.into_iter().map(|message| ((message.from, catalog.format(&message.word)), message));
        for (_, messages) in grouped(text) {
            self.bubble(messages[0], messages.len() > 1);
        }
    }

    fn bubble(&mut self, message: &ShownMessage, to_many: bool) {
        let word = self.catalog.format(&message.word);
        let Some(card) = self.placement.card(message.from) else { return };
        let (area, now, glyphs) = (self.placement.area, self.theme.highlight, self.theme.glyphs);
        if self.placement.form != Form::Ring {
            let to = if to_many { String::from(glyphs.more) } else { message.to.to_string() };
            let text = format!("{word} {} {to}", glyphs.arrow);
            let left = area.column + area.columns - (width(&text) as u16 + 2).min(area.columns);
            let has_room = self.placement.form == Form::Rows && left > card.column + card.columns;
            if has_room && self.scene.message.is_none() {
                self.tag((left, card.row), &text, now);
            }
        } else if to_many || message.from == message.to {
            let columns = width(&word) as u16 + 2;
            let column = card.column + card.columns.saturating_sub(columns) / 2;
            let is_low = card.row > area.row + area.rows / 2;
            let seat = self.placement.node_area(message.from).unwrap_or(card);
            let is_above = is_low || message.from == message.to && card.row > area.row;
            let row = if is_above { card.row.saturating_sub(1) } else { seat.row + seat.rows };
            let row = row.max(area.row);
            let beside = |by: i16| Area { column: column.saturating_add_signed(by), row, columns, rows: 1 };
            let mut near = (0..card.columns as i16).flat_map(|by| [beside(by), beside(-by)]);
            let free = near.find(|part| self.is_free(part)).unwrap_or(beside(0));
            self.tag((free.column, row), &word, now);
        } else if let Some(line) = self.line(message.from, message.to) {
            let from =
                if self.scene.message == Some(message.id) { SELECTED_LABEL_POSITION } else { LABEL_POSITION };
            self.tag_along((message.from, message.to), from, &format!("{word} {}", self.arrow(line)), now);
        }
    }
}
