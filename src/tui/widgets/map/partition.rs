//! A partition on the map: the line between its groups, and the size of each.
//!
//! Nodes never move. The line is straight if one fits between the cards, and otherwise keeps the same distance from the
//! cards on both sides. If the members of a group are not neighbors on the ring, the cards have letters instead.

use super::lines::{Dot, LineCanvas, LineSet, Stroke, dots_between};
use super::{Map, Seat};
use crate::diagram::contents::group_of;
use crate::model::overview::NodeTable;
use crate::model::{NodeId, NodeSet, UiText};
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;

/// The room that a straight line needs between the groups, in columns.
const MIN_GAP: f32 = 1.5;
/// The `across` of a straight border below which its line counts as horizontal.
const MIN_ACROSS: f32 = 0.01;

/// The columns that the size of a side keeps free on its left and right, if it can.
const TEXT_MARGIN: u16 = 2;

/// The groups of a partitioned network, and what separates them on the map.
pub struct Partition {
    groups: Vec<NodeSet>,
    border: Border,
}

/// How the map separates the groups.
enum Border {
    /// The second group is beyond `offset` in the direction (`across`, `down`). The unit is the dot.
    Straight { across: f32, down: f32, offset: f32 },
    /// Each dot belongs to the group of the nearest card.
    Nearest(Vec<GroupedCard>),
    /// No line can separate the groups.
    Letters,
}

/// A card with the index of its group, and its upper left and lower right dots.
struct GroupedCard {
    group: usize,
    first: Dot,
    last: Dot,
}

impl GroupedCard {
    fn squared_distance(&self, dot: Dot) -> u32 {
        let across = u32::from(dot.x.abs_diff(dot.x.clamp(self.first.x, self.last.x)));
        let down = u32::from(dot.y.abs_diff(dot.y.clamp(self.first.y, self.last.y)));
        across * across + down * down
    }
}

impl Partition {
    /// The partition into these groups; `None` if there is only one.
    pub(super) fn of(groups: &[NodeSet], seats: &[Seat]) -> Option<Partition> {
        if groups.len() < 2 {
            return None;
        }
        let mut partition = Partition { groups: groups.to_vec(), border: Border::Letters };
        if let Some(straight) = straight_border(groups, seats) {
            partition.border = straight;
        } else if partition.groups_are_neighbors(seats) {
            let cards = seats.iter().map(|seat| partition.grouped_card(seat)).collect();
            partition.border = Border::Nearest(cards);
            if partition.divides_a_group(seats) {
                partition.border = Border::Letters;
            }
        }
        Some(partition)
    }

    /// Whether the line runs between a card and the nearest one of its own group. In a flat ring, a line around one
    /// card can leave the map, and then looks like two walls between the others.
    fn divides_a_group(&self, seats: &[Seat]) -> bool {
        seats.iter().any(|seat| {
            let group = group_of(&self.groups, seat.node);
            let mates = seats
                .iter()
                .filter(|other| other.node != seat.node && group_of(&self.groups, other.node) == group);
            let paths = mates.map(|mate| dots_between(Dot::middle_of(seat.area), Dot::middle_of(mate.area)));
            paths.min_by_key(Vec::len).is_some_and(|path| self.crossing(&path, seat.node).is_some())
        })
    }

    fn grouped_card(&self, seat: &Seat) -> GroupedCard {
        let end = Dot::corner_of(Position::new(seat.area.right(), seat.area.bottom()));
        GroupedCard {
            group: group_of(&self.groups, seat.node),
            first: Dot::corner_of(seat.area.as_position()),
            last: Dot { x: end.x - 1, y: end.y - 1 },
        }
    }

    /// Whether each group is one stretch of the ring. Then a walk around the ring enters each group exactly once.
    fn groups_are_neighbors(&self, seats: &[Seat]) -> bool {
        let all_cards = seats.iter().map(|seat| seat.area).reduce(Rect::union).unwrap_or_default();
        let center = Dot::middle_of(all_cards);
        let mut ring = seats.to_vec();
        ring.sort_by(|a, b| angle(a, center).total_cmp(&angle(b, center)));

        let neighbors = ring.iter().zip(ring.iter().cycle().skip(1));
        let changes = neighbors
            .filter(|(seat, next)| group_of(&self.groups, seat.node) != group_of(&self.groups, next.node));
        changes.count() == self.groups.len()
    }

    /// The group on whose side of the line a dot is; `None` without a line.
    fn side_of(&self, dot: Dot) -> Option<usize> {
        match &self.border {
            Border::Straight { across, down, offset } => {
                let is_beyond = f32::from(dot.x) * across + f32::from(dot.y) * down > *offset;
                Some(if is_beyond { 1 } else { 0 })
            }
            Border::Nearest(cards) => {
                cards.iter().min_by_key(|card| card.squared_distance(dot)).map(|card| card.group)
            }
            Border::Letters => None,
        }
    }

    /// The number of dots of a path before it crosses the line; `None` if it does not.
    pub(super) fn crossing(&self, path: &[Dot], sender: NodeId) -> Option<usize> {
        let sender_group = group_of(&self.groups, sender);
        path.iter().position(|dot| self.side_of(*dot).is_some_and(|side| side != sender_group))
    }

    /// The letter of a node's group, if no line separates the groups.
    pub(super) fn letter(&self, node: NodeId) -> Option<char> {
        match self.border {
            Border::Letters => Some(group_letter(group_of(&self.groups, node))),
            _ => None,
        }
    }

    /// The dots of the line: those whose neighbor to the right or below is on another side.
    fn line(&self, area: Rect) -> Vec<Dot> {
        let Border::Straight { across, down, offset } = self.border else { return self.line_within(area) };
        if across.abs() < MIN_ACROSS {
            let crossed_rows = area.rows().filter(|row| self.separates_corners(*row));
            return crossed_rows.flat_map(|row| self.line_within(row)).collect();
        }

        // In each row, a straight line touches only the columns between its crossings of the upper and the lower edge.
        let mut dots = Vec::new();
        for row in area.rows() {
            let [upper, lower] = [row.top(), row.bottom()].map(|y| {
                let edge = Dot::corner_of(Position::new(0, y));
                Dot { x: ((offset - f32::from(edge.y) * down) / across) as u16, ..edge }.cell().x
            });
            let touched =
                Rect { x: upper.min(lower).saturating_sub(1), width: upper.abs_diff(lower) + 3, ..row };
            dots.extend(self.line_within(touched.intersection(row)));
        }
        dots
    }

    /// Whether the corners of an area are on different sides.
    fn separates_corners(&self, area: Rect) -> bool {
        let (left, right) = (area.left(), area.right());
        let corners =
            [(left, area.top()), (right, area.top()), (left, area.bottom()), (right, area.bottom())];
        let sides = corners.map(|corner| self.side_of(Dot::corner_of(corner.into())));
        sides.iter().any(|side| *side != sides[0])
    }

    /// Searches every cell of an area for the dots of the line.
    fn line_within(&self, area: Rect) -> Vec<Dot> {
        let mut dots = Vec::new();
        let mut upper_corners = self.sides_of_corners(area, area.top());
        for y in area.top()..area.bottom() {
            let lower_corners = self.sides_of_corners(area, y + 1);
            for (index, x) in (area.left()..area.right()).enumerate() {
                // The line passes only through cells whose corners are not all on one side.
                let corners = [upper_corners[index + 1], lower_corners[index], lower_corners[index + 1]];
                if corners.iter().any(|side| *side != upper_corners[index]) {
                    self.add_dots_in(Position::new(x, y), &mut dots);
                }
            }
            upper_corners = lower_corners;
        }
        dots
    }

    /// The sides of the corners along the upper edge of a row.
    fn sides_of_corners(&self, area: Rect, y: u16) -> Vec<Option<usize>> {
        (area.left()..=area.right()).map(|x| self.side_of(Dot::corner_of(Position::new(x, y)))).collect()
    }

    fn add_dots_in(&self, cell: Position, dots: &mut Vec<Dot>) {
        let first = Dot::corner_of(cell);
        let end = Dot::corner_of(Position::new(cell.x + 1, cell.y + 1));
        for y in first.y..end.y {
            for x in first.x..end.x {
                let side = self.side_of(Dot { x, y });
                if side != self.side_of(Dot { x: x + 1, y }) || side != self.side_of(Dot { x, y: y + 1 }) {
                    // The line is two dots thick, which tells it from the line of a message.
                    dots.extend([Dot { x, y }, Dot { x: x + 1, y: y + 1 }]);
                }
            }
        }
    }

    /// Whether the middle of a place is on a group's side of the line. Without a line, every place is.
    fn is_on_side(&self, spot: Rect, group: usize) -> bool {
        self.side_of(Dot::middle_of(spot)).is_none_or(|side| side == group)
    }
}

/// The direction of a card from the center of the ring, in radians.
fn angle(seat: &Seat, center: Dot) -> f32 {
    let middle = Dot::middle_of(seat.area);
    (f32::from(middle.y) - f32::from(center.y)).atan2(f32::from(middle.x) - f32::from(center.x))
}

/// A straight line through the widest gap between two groups, if their cards leave room for one.
fn straight_border(groups: &[NodeSet], seats: &[Seat]) -> Option<Border> {
    let [_, second] = groups else { return None };

    // Of the directions all around the circle, the first one with the widest gap is kept.
    let mut border = None;
    let mut widest = f32::MIN;
    for degrees in (0..360).step_by(2) {
        let (across, down) = (degrees as f32).to_radians().sin_cos();
        let (start, end) = gap_along(seats, *second, (across, down));
        if end - start > widest {
            widest = end - start;
            // A column is two dots wide, so the sum is the middle of the gap in dots.
            border = Some(Border::Straight { across, down, offset: start + end });
        }
    }
    border.filter(|_| widest >= MIN_GAP)
}

/// The gap in one direction: where the other cards end, and where those of the group begin. The unit is the column, and
/// a row is as high as two of those.
fn gap_along(seats: &[Seat], group: NodeSet, (across, down): (f32, f32)) -> (f32, f32) {
    let mut end_of_others = f32::MIN;
    let mut start_of_group = f32::MAX;
    for Seat { node, area } in seats {
        let (left, right) = (f32::from(area.left()), f32::from(area.right()));
        let (top, bottom) = (2.0 * f32::from(area.top()), 2.0 * f32::from(area.bottom()));
        let center = ((left + right) * across + (top + bottom) * down) / 2.0;
        let half_width = ((right - left) * across.abs() + (bottom - top) * down.abs()) / 2.0;

        if group.contains(*node) {
            start_of_group = start_of_group.min(center - half_width);
        } else {
            end_of_others = end_of_others.max(center + half_width);
        }
    }
    (end_of_others, start_of_group)
}

/// The name of the group with this index.
pub fn group_letter(group: usize) -> char {
    char::from(b'A' + group as u8)
}

/// How much free room the size of a group has around it. Each level includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Clearance {
    /// It covers no line that is drawn now.
    OffLines,
    /// It keeps its distance from cards, labels and the line of the partition.
    Apart,
    /// It covers no link on which a message could travel later.
    OffEveryLink,
}

impl Map<'_, '_> {
    pub(super) fn draw_partition(&mut self) {
        let Some(partition) = &self.partition else { return };
        let style = self.painter.theme.bad.not_bold();
        let stroke = Stroke { line_id: LineSet::PARTITION, style, is_dotted: false, ascii: 'x' };
        self.lines.draw(&partition.line(self.area), stroke);
    }

    /// Says how large each side is, and names the line.
    pub(super) fn label_partition(&mut self) {
        // The partition is taken out for a moment, because writing a label borrows the whole map.
        let Some(partition) = self.partition.take() else { return };
        let every_link = self.every_link();
        for group in 0..partition.groups.len() {
            self.label_side(&partition, group, &every_link);
        }
        self.label_line(&every_link);
        self.partition = Some(partition);
    }

    /// Names the line near the center of the map, if possible where no message will ever pass.
    fn label_line(&mut self, every_link: &LineCanvas) {
        let text = format!(" {} ", self.painter.catalog.get("map.partition"));
        let center = Dot::middle_of(self.area).cell();

        let spot = self
            .spot_near(center, &text, |spot| self.is_on_line(spot) && every_link.is_empty(spot))
            .or_else(|| self.spot_near(center, &text, |spot| self.is_on_line(spot)));
        if let Some(spot) = spot {
            self.put_label(spot, &text, self.painter.theme.alert_tag());
        }
    }

    /// Whether the line of the partition passes through the middle of a place, and no other line touches it.
    fn is_on_line(&self, spot: Rect) -> bool {
        let middle = Rect { x: spot.x + spot.width / 2, width: 1, ..spot };
        self.lines.lines_through(middle) == LineSet::PARTITION
            && self.lines.lines_through(spot) == LineSet::PARTITION
    }

    /// The lines that a message could travel on. A label that keeps off them need not move when messages come and go.
    fn every_link(&self) -> LineCanvas {
        let mut lines = LineCanvas::new(self.area);
        for (index, seat) in self.seats.iter().enumerate() {
            for other in &self.seats[..index] {
                let line_id = LineSet::link(seat.node, other.node);
                let stroke = Stroke { line_id, style: Style::new(), is_dotted: false, ascii: ' ' };
                lines.draw(&self.path(seat.node, other.node), stroke);
            }
        }
        lines
    }

    /// Writes the size of a group near its cards, at the least crowded place where it fits.
    fn label_side(&mut self, partition: &Partition, group: usize, every_link: &LineCanvas) {
        let members = partition.groups[group];
        let Some(size) = group_size_text(self.scene.table, self.seats.len(), members) else { return };
        let cards = members.iter().filter_map(|node| self.seat(node));
        let center = self.outer_part(cards.reduce(Rect::union).unwrap_or(self.area));

        for text in self.side_labels(partition, group, &size) {
            for clearance in [Clearance::OffEveryLink, Clearance::Apart, Clearance::OffLines] {
                let spot = self.spot_near(center, &text, |spot| {
                    partition.is_on_side(spot, group) && self.has_clearance(spot, clearance, every_link)
                });
                if let Some(spot) = spot {
                    return self.put_label(spot, &text, self.painter.theme.dim);
                }
            }
        }
    }

    /// The ways to write the size of a group, the most informative first. Without a line, the label may stand next to
    /// another group's card, so it has the group's letter and, if there is room, its nodes.
    fn side_labels(&self, partition: &Partition, group: usize, size: &UiText) -> Vec<String> {
        let sizes = self.painter.both_forms(size);
        if !matches!(partition.border, Border::Letters) {
            return sizes.into();
        }

        let letter = group_letter(group);
        let nodes = self.painter.catalog.names().join(partition.groups[group].iter(), " ");
        let with_nodes = sizes.iter().map(|size| format!("{letter} ({nodes}) = {size}"));
        let without_nodes = sizes.iter().map(|size| format!("{letter} = {size}"));
        with_nodes.chain(without_nodes).collect()
    }

    /// A cell in the outer part of a group's area. In the middle of the map, its label would seem to be about a message.
    fn outer_part(&self, group: Rect) -> Position {
        let middle = Dot::middle_of(group).cell();
        let is_left = middle.x < Dot::middle_of(self.area).cell().x;
        Position::new(
            if is_left { group.left() + group.width / 5 } else { group.right() - group.width / 5 },
            middle.y,
        )
    }

    fn has_clearance(&self, spot: Rect, clearance: Clearance, every_link: &LineCanvas) -> bool {
        if clearance >= Clearance::OffEveryLink && !every_link.is_empty(spot) {
            return false;
        }
        self.lines.is_empty(spot) && (clearance < Clearance::Apart || self.is_apart(spot))
    }

    /// Whether a text there would be close to no card or label, nor to the line of the partition.
    fn is_apart(&self, spot: Rect) -> bool {
        let left = spot.x.saturating_sub(TEXT_MARGIN);
        let widened = Rect { x: left, width: spot.right() + TEXT_MARGIN - left, ..spot };
        self.is_roomy(widened) && !self.touches_partition(spot)
    }

    /// Whether the line of the partition passes right above or below a place.
    fn touches_partition(&self, spot: Rect) -> bool {
        let rows_around = [spot.y.saturating_sub(1), spot.y + 1].map(|y| Rect { y, ..spot });
        rows_around.iter().any(|row| self.lines.lines_through(*row).includes(LineSet::PARTITION))
    }
}

/// "minority: 2 of 5". There is no such text if the map leaves out some nodes.
pub fn group_size_text(table: &NodeTable, shown_nodes: usize, group: NodeSet) -> Option<UiText> {
    table.describe_partition_side(group).filter(|_| table.rows.len() == shown_nodes)
}
