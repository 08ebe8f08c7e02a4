//! The geometry of a ring of cards, and the order of the nodes around it.
//!
//! A *card* is the box of a node. The cards are spread evenly over a circle, which is then stretched to fill the area.
//! In a partitioned network, each *group* of connected nodes gets one stretch of the ring, and the two sides move
//! apart.

use crate::diagram::areas::Area;
use crate::diagram::contents::group_of;
use crate::model::{NodeId, NodeSet};
use std::f32::consts::TAU;

/// How many columns the two sides of a partition each move away from its line.
const PARTITION_SHIFT: f32 = 4.0;

/// The area of each node, including its entries.
pub(super) type Seats = Vec<(NodeId, Area)>;

/// The size of a card, including its entries.
#[derive(Clone, Copy)]
pub(super) struct CardSize {
    pub columns: u16,
    pub rows: u16,
}

/// Orders the nodes around a ring so that each partition is contiguous, keeping the given order if possible.
pub(super) fn ring_order(nodes: &[NodeId], groups: &[NodeSet]) -> Vec<NodeId> {
    if groups.iter().all(|group| is_contiguous(*group, nodes)) {
        nodes.to_vec()
    } else {
        sorted_by_group(nodes, groups)
    }
}

/// Whether a group is one stretch of a ring, so that at most two pairs of neighbors cross its boundary.
fn is_contiguous(group: NodeSet, ring: &[NodeId]) -> bool {
    let neighbors = ring.iter().zip(ring.iter().cycle().skip(1));
    let crossings = neighbors.filter(|(node, next)| group.contains(**node) != group.contains(**next));
    crossings.count() <= 2
}

/// Sorts the nodes by their group, and then by their number.
pub(super) fn sorted_by_group(nodes: &[NodeId], groups: &[NodeSet]) -> Vec<NodeId> {
    let mut sorted = nodes.to_vec();
    sorted.sort_by_key(|node| (group_of(groups, *node), node.index()));
    sorted
}

/// Gives each node the area for its position in `order`. The result is sorted by node.
pub(super) fn place_nodes(order: &[NodeId], area_at: impl Fn(u16) -> Area) -> Seats {
    let mut seats: Vec<_> = (0..).zip(order).map(|(position, node)| (*node, area_at(position))).collect();
    seats.sort_by_key(|(node, _)| node.index());
    seats
}

/// Places cards in a ring, clockwise from the top. The nodes of `partition` are moved away from the others.
pub(super) fn place_in_ring(
    area: Area,
    card: CardSize,
    order: &[NodeId],
    partition: Option<&NodeSet>,
) -> Seats {
    let count = order.len();
    let angles = angles(count);

    // On a circle of radius 1, the lowest card is this far below the center. It is placed at the bottom of the area.
    // One or two cards use the whole circle instead, which centers them.
    let min_depth = if count < 3 { 1.0 } else { 0.0 };
    let depth = angles.iter().map(|angle| -angle.cos()).fold(min_depth, f32::max);

    // A very flat ring is hard to read, so its width is limited by its height, as long as three cards fit side by side.
    let ring_width = area.columns.min((area.rows * 9 / 2).max(card.columns * 7 / 2));
    let diameter = f32::from(ring_width.saturating_sub(card.columns));
    let free_columns = f32::from(area.columns.saturating_sub(card.columns));
    let free_rows = f32::from(area.rows.saturating_sub(card.rows));
    let right_side = partition.map(|group| nodes_moving_right(*group, order, &angles));

    place_nodes(order, |position| {
        let position = usize::from(position);
        let angle = angles[position];
        let across = if count == 1 { 0.0 } else { angle.sin() };
        let up = if count == 1 { 0.0 } else { angle.cos() };
        let shift = match right_side {
            Some(nodes) if nodes.contains(order[position]) => PARTITION_SHIFT,
            Some(_) => -PARTITION_SHIFT,
            None => 0.0,
        };

        let x = free_columns / 2.0 + across * diameter / 2.0 + shift;
        let y = free_rows * (1.0 - up) / (1.0 + depth);
        let column = area.column + x.clamp(0.0, free_columns).round() as u16;
        Area { column, row: area.row + y.round() as u16, columns: card.columns, rows: card.rows }
    })
}

/// The angle of each position in radians, clockwise from the top. Two cards are turned so that they are side by side.
fn angles(count: usize) -> Vec<f32> {
    let first_turn = if count == 2 { -0.25 } else { 0.0 };
    (0..count).map(|position| (position as f32 / count as f32 + first_turn) * TAU).collect()
}

/// The side of a partition that is further to the right: the group, or all other nodes.
fn nodes_moving_right(group: NodeSet, order: &[NodeId], angles: &[f32]) -> NodeSet {
    let members = order.iter().zip(angles).filter(|(node, _)| group.contains(**node));
    let is_group_right = members.map(|(_, angle)| angle.sin()).sum::<f32>() >= 0.0;
    order.iter().copied().filter(|node| group.contains(*node) == is_group_right).collect()
}
