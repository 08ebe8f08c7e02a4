//! Places the nodes of a diagram on the screen.
//!
//! All given diagrams share one placement, so nothing jumps. The largest layout that fits is
//! chosen: a ring of large cards, a ring, one row for each node, or chips in a single row.
//!
//! A *card* is the box of a node, and its *seat* the area that it gets. It may have a *main number* in large digits, a
//! *tally* of votes, and log entries below it. A *chip* has only the name and a symbol. If the network is partitioned,
//! the cards of each *group* are placed together, with a gap between the groups for the line that separates them.

use crate::diagram::areas::Area;
use crate::diagram::contents::{Card, Diagram, Tally};
use crate::diagram::placement::{Form, Gap, Placement, Point, Projection};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::{NodeId, NodeSet};
use ring::{CardSize, place_in_ring, place_nodes, ring_order, sorted_by_group};

mod ring;

/// The width of a large character at scale 1, including the gap after it.
pub const LARGE_CHAR_COLUMNS: u16 = 4;
/// The width of the client icon.
pub const CLIENT_COLUMNS: u16 = 7;
/// The number of clients that have priority over larger cards.
const PRIORITY_CLIENTS: u16 = 2;
/// The number of places for clients along each side. A tall card can cover the first two.
const CLIENTS_PER_SIDE: u16 = 3;
/// The minimum width of a client's reply.
const MIN_REPLY_COLUMNS: u16 = 14;
/// The width of the mark before a row that is cut off.
const CUT_OFF_COLUMNS: u16 = 10;
/// The half rows that a partition line needs.
const PARTITION_GAP: f32 = 5.0;
/// A limit that every gap meets, even the negative one of groups that no straight line separates.
const ANY_GAP: f32 = f32::MIN;
/// The width of a node's name, such as `n1`.
const NAME_COLUMNS: u16 = 2;
/// The width that the symbol of a role and the blanks around it add to the role's name.
const ROLE_SYMBOL_COLUMNS: u16 = 3;
/// The width of a role that has shrunk to its symbol.
const SYMBOL_ONLY: u16 = 1;
/// The height of an area from which the ring has a free row above it.
const MIN_ROWS_FOR_MARGIN: u16 = 20;
/// The styles of cards, the largest first.
const CARD_STYLES: [CardStyle; 6] = [
    CardStyle { scale: 2, is_split: false },
    CardStyle { scale: 2, is_split: true },
    CardStyle { scale: 1, is_split: false },
    CardStyle { scale: 1, is_split: true },
    CardStyle { scale: 0, is_split: false },
    CardStyle { scale: 0, is_split: true },
];

/// How large cards are drawn; see [`Placement::scale`] and [`Placement::is_split`].
#[derive(Clone, Copy)]
struct CardStyle {
    scale: u16,
    is_split: bool,
}

/// The largest size of each card element over all nodes and diagrams.
#[derive(Default)]
struct RequiredSizes {
    role_width: u16,
    field_width: u16,
    field_count: u16,
    /// The width of all fields on one line.
    fields_line_width: u16,
    /// The width of the two counts of a joint configuration.
    joint_counts_width: u16,
    tally_width: u16,
    /// The width of a tally on two lines.
    split_tally_width: u16,
    /// The length of the main number.
    digits: u16,
    entry_width: u16,
    entry_count: u16,
    request_width: u16,
    client_count: u16,
}

/// Enlarges a size if it is smaller than `at_least`.
fn raise(size: &mut u16, at_least: usize) {
    *size = (*size).max(at_least as u16);
}

impl RequiredSizes {
    fn of(diagrams: &[&Diagram], catalog: &MessageCatalog) -> RequiredSizes {
        let mut sizes = RequiredSizes::default();
        for diagram in diagrams {
            for card in &diagram.cards {
                sizes.make_room_for(card, catalog);
            }
            for client in &diagram.clients {
                raise(&mut sizes.request_width, width(&catalog.format(&client.command)));
            }
            raise(&mut sizes.client_count, diagram.clients.len());
        }
        sizes
    }

    fn make_room_for(&mut self, card: &Card, catalog: &MessageCatalog) {
        raise(&mut self.role_width, width(&card.role_text(catalog)));
        raise(&mut self.digits, card.main_number().map_or(0, str::len));

        let fields = card.facts(catalog);
        raise(&mut self.field_count, fields.len());
        for field in &fields {
            raise(&mut self.field_width, width(field));
        }
        let (fields_line, joint_counts) = card.row_texts(catalog);
        raise(&mut self.fields_line_width, width(&fields_line));
        raise(&mut self.joint_counts_width, width(&joint_counts));

        if let Some(tally) = card.tally {
            let label_width = width(catalog.get(tally.word)) + 1 + width(&tally.count(catalog));
            let bar_width = tally.of + 2;
            raise(&mut self.tally_width, tally.columns(catalog));
            raise(&mut self.split_tally_width, label_width.max(bar_width));
        }

        let entries = card.entries();
        raise(&mut self.entry_count, entries.len());
        for entry in &entries {
            raise(&mut self.entry_width, entry.columns());
        }
    }

    /// The width of all entries, each with a gap.
    fn log_width(&self) -> u16 {
        self.entry_count * (self.entry_width + 1)
    }

    /// The size of a card with its entries, which are in a row below it.
    fn card_size(&self, style: CardStyle) -> CardSize {
        let text = self.text_size(style);
        let scale = style.scale;
        let body = if scale == 0 {
            text
        } else if self.digits == 0 {
            // Without a main number, a larger card only has margins.
            CardSize { columns: text.columns + 1 + 2 * scale, rows: text.rows + 2 }
        } else {
            let number_width = self.digits.max(2) * LARGE_CHAR_COLUMNS * scale;
            CardSize { columns: number_width + text.columns, rows: text.rows.max(2 + 2 * scale) }
        };

        let entry_rows = u16::from(self.entry_count > 0);
        CardSize { columns: body.columns.max(self.log_width()) + 3, rows: body.rows + entry_rows }
    }

    /// The size of the text on a card: a title with the node's name and role, its fields, and its tally.
    fn text_size(&self, style: CardStyle) -> CardSize {
        let title_width = if self.role_width > 0 {
            NAME_COLUMNS + ROLE_SYMBOL_COLUMNS + self.role_width
        } else {
            NAME_COLUMNS
        };
        let tally_width = if style.is_split { self.split_tally_width } else { self.tally_width };
        let tally_rows = if self.tally_width == 0 { 0 } else { 1 + u16::from(style.is_split) };
        CardSize {
            columns: title_width.max(self.field_width).max(tally_width),
            rows: 1 + self.field_count + tally_rows,
        }
    }
}

impl Gap {
    /// Whether the center line runs through an area.
    fn crosses(&self, area: &Area) -> bool {
        let projection = Projection::of(area, self.normal);
        (projection.center - self.offset).abs() < projection.half_width
    }
}

impl Placement {
    /// Computes a placement that fits all the given diagrams.
    pub fn new(area: Area, diagrams: &[&Diagram], catalog: &MessageCatalog) -> Placement {
        let sizes = RequiredSizes::of(diagrams, catalog);
        let node_lists = diagrams.iter().map(|diagram| diagram.cards.iter().map(|card| card.id).collect());
        let nodes: Vec<NodeId> = node_lists.max_by_key(Vec::len).unwrap_or_default();
        let groups = last_partition(diagrams);

        let mut placement = Placement {
            area,
            role: sizes.role_width,
            fact: sizes.field_width,
            tally: sizes.tally_width,
            entry: sizes.entry_width,
            ..Placement::default()
        };
        if let Some(ring) = placement.best_ring(&sizes, &ring_order(&nodes, groups), groups) {
            return ring;
        }
        placement.place_in_line(&sizes, &sorted_by_group(&nodes, groups), groups.len() > 1);
        placement
    }

    /// The ring with the largest cards that leaves room for the clients, or else the largest that fits at all.
    fn best_ring(&self, sizes: &RequiredSizes, order: &[NodeId], groups: &[NodeSet]) -> Option<Placement> {
        let wanted_clients = usize::from(sizes.client_count.min(PRIORITY_CLIENTS));
        let mut largest = None;

        // If no dividing line fits between the partitions, any gap will do, and each cut link is marked instead.
        for min_gap in [PARTITION_GAP, ANY_GAP] {
            for style in CARD_STYLES {
                let seats = place_in_ring(self.ring_area(), sizes.card_size(style), order, groups.first());
                let mut ring =
                    Placement { scale: style.scale, is_split: style.is_split, seats, ..self.clone() };
                if !ring.cards_fit() || !ring.separates(groups, min_gap) {
                    continue;
                }

                ring.place_clients(sizes, groups);
                if ring.clients.len() >= wanted_clients {
                    return Some(ring);
                }
                if largest.is_none() {
                    largest = Some(ring);
                }
            }
        }
        largest
    }

    /// The area without the margins that a ring keeps from its edges.
    fn ring_area(&self) -> Area {
        let area = self.area;
        let top_margin = u16::from(area.rows >= MIN_ROWS_FOR_MARGIN);
        Area {
            column: area.column + 1,
            row: area.row + top_margin,
            columns: area.columns.saturating_sub(2),
            rows: area.rows - top_margin,
        }
    }

    /// Whether every group but the first is at least this far from the other nodes.
    fn separates(&self, groups: &[NodeSet], min_gap: f32) -> bool {
        groups.iter().skip(1).all(|group| self.widest_gap(*group).width >= min_gap)
    }

    /// Whether all cards are inside the area and none touches another.
    fn cards_fit(&self) -> bool {
        for (index, (_, seat)) in self.seats.iter().enumerate() {
            let padded = self.with_spacing(seat);
            let touches_another =
                self.seats[index + 1..].iter().any(|(_, other)| padded.overlaps(&self.with_spacing(other)));
            if touches_another || !self.area.contains(seat) {
                return false;
            }
        }
        true
    }

    /// A card with the free space that it needs to its right and below it.
    fn with_spacing(&self, seat: &Area) -> Area {
        // Entries must not seem to belong to the card below, so they need a second free row.
        let free_rows = self.scale.max(1 + u16::from(self.entry > 0));
        Area { columns: seat.columns + 2, rows: seat.rows + free_rows, ..*seat }
    }

    /// Places the clients wherever no card is in the way.
    fn place_clients(&mut self, sizes: &RequiredSizes, groups: &[NodeSet]) {
        // Prefer the corners that no partition line crosses.
        let gaps: Vec<Gap> = groups.iter().skip(1).map(|group| self.widest_gap(*group)).collect();
        let mut corners = self.client_corners(sizes);
        corners.sort_by_key(|corner| gaps.iter().any(|gap| gap.crosses(corner)));

        for corner in corners {
            let mut taken = self.seats.iter().map(|(_, seat)| seat).chain(&self.clients);
            let is_free = !taken.any(|other| corner.overlaps(other));
            if is_free && self.clients.len() < sizes.client_count.into() {
                self.clients.push(corner);
            }
        }
    }

    /// The areas that a client can have: the two upper corners, and then those below them.
    fn client_corners(&self, sizes: &RequiredSizes) -> Vec<Area> {
        let has_icon = self.scale > 0;
        let icon_columns = if has_icon { CLIENT_COLUMNS + 1 } else { 0 };
        let columns = icon_columns + sizes.request_width.max(MIN_REPLY_COLUMNS);
        let rows = if has_icon { 3 } else { 2 };

        let left = Area { column: self.area.column + 1, row: self.area.row, columns, rows };
        let right = Area { column: left.column + self.area.columns.saturating_sub(2 + columns), ..left };
        let tops = (0..CLIENTS_PER_SIDE).map(|index| self.area.row + index * rows);
        let corners = tops.flat_map(|row| [Area { row, ..left }, Area { row, ..right }]);
        corners.filter(|corner| self.area.contains(corner)).collect()
    }

    /// Places the nodes in rows, or as chips in a single row.
    fn place_in_line(&mut self, sizes: &RequiredSizes, order: &[NodeId], has_partition: bool) {
        let count = order.len().max(1) as u16;
        let area = self.area;
        self.fact = sizes.fields_line_width;
        self.tally = self.tally.max(sizes.joint_counts_width);
        self.form = if area.rows >= count { Form::Rows } else { Form::Chips };

        let mark_width = if has_partition { CUT_OFF_COLUMNS } else { 0 };
        self.shorten_rows(sizes, mark_width);

        if self.form == Form::Chips {
            let pitch = area.columns / count;
            let first = Area { columns: pitch.saturating_sub(1), rows: area.rows.min(1), ..area };
            self.seats = place_nodes(order, |index| Area { column: first.column + index * pitch, ..first });
            return;
        }

        // If there is room, a partition gets a spare row, and the nodes get a free row between them.
        let partition_rows = u16::from(has_partition && area.rows > count);
        let pitch = if area.rows >= count * 2 + partition_rows { 2 } else { 1 };
        let top = area.rows.saturating_sub(count * pitch + partition_rows) / 2;

        // The rows are centered, unless the mark before them needs more room.
        let columns = (self.width_before_log() + sizes.log_width()).min(area.columns);
        let free_columns = area.columns - columns;
        let left = (free_columns / 2).max(mark_width.min(free_columns));

        let first = Area { column: area.column + left, row: area.row + top, columns, rows: 1 };
        self.seats = place_nodes(order, |index| Area { row: first.row + index * pitch, ..first });
    }

    /// If space is short, drops the tallies first, then shrinks roles to symbols, then drops the fields and the oldest
    /// entries. `mark_width` is the width of the mark before a row that is cut off.
    fn shorten_rows(&mut self, sizes: &RequiredSizes, mark_width: u16) {
        let available = self.area.columns;
        let entry_pitch = self.entry + 1;
        let log_width = sizes.log_width();

        if self.width_before_log() + log_width + mark_width > available {
            self.tally = 0;
        }
        if self.width_before_log() + log_width > available {
            self.role = self.role.min(SYMBOL_ONLY);
        }
        // Two entries are worth more than the fields.
        if self.width_before_log() + log_width.min(2 * entry_pitch) > available {
            self.fact = 0;
        }
        if self.entry > 0 {
            let fitting_entries = available.saturating_sub(self.width_before_log()) / entry_pitch;
            self.skip = sizes.entry_count.saturating_sub(fitting_entries.max(1)).into();
        }
    }

    /// The width of a row's header and tally, each with a gap.
    fn width_before_log(&self) -> u16 {
        self.header_width() + 1 + self.tally + u16::from(self.tally > 0)
    }

    /// The combined width of a node's name, role and fields in the row layout.
    pub fn header_width(&self) -> u16 {
        let role = match self.role {
            0 => 0,
            SYMBOL_ONLY => SYMBOL_ONLY + 1,
            name_width => name_width + ROLE_SYMBOL_COLUMNS,
        };
        let fields = if self.fact > 0 { self.fact + 1 } else { 0 };
        let name_with_blanks = NAME_COLUMNS + 2;
        name_with_blanks + role + fields
    }

    /// The area of a node, including its entries.
    pub fn node_area(&self, node: NodeId) -> Option<Area> {
        self.seats.iter().find(|(id, _)| *id == node).map(|(_, seat)| *seat)
    }

    /// The card of a node without the row for its entries.
    pub fn card(&self, node: NodeId) -> Option<Area> {
        let below = u16::from(self.entry > 0 && self.form == Form::Ring);
        self.node_area(node).map(|seat| Area { rows: seat.rows.saturating_sub(below), ..seat })
    }

    /// The center of a node's card.
    pub fn middle(&self, node: NodeId) -> Option<Point> {
        let ((left, top), (right, bottom)) = self.card(node)?.corners();
        Some((((left + right) / 2.0).floor() + 0.5, ((top + bottom) / 2.0).floor() + 0.5))
    }
}

/// The groups of the last partition in these diagrams, if there is one. Its nodes are placed apart from the start.
fn last_partition<'a>(diagrams: &[&'a Diagram]) -> &'a [NodeSet] {
    match diagrams.iter().copied().rfind(|diagram| diagram.groups().len() > 1) {
        Some(diagram) => diagram.groups(),
        None => &[],
    }
}

impl Card {
    /// The fields on one line, and apart from them the two counts of a joint configuration, which replace the tally.
    fn row_texts(&self, catalog: &MessageCatalog) -> (String, String) {
        let facts = self.facts(catalog);
        // The counts are the last lines of the card.
        let count_lines = self.lines.iter().filter(|line| line.is_joint_count()).count();
        let (fields, counts) = facts.split_at(facts.len() - count_lines);
        (fields.join(" "), counts.join("  "))
    }
}

impl Tally {
    /// The width of the tally with its label.
    pub fn columns(&self, catalog: &MessageCatalog) -> usize {
        width(catalog.get(self.word)) + self.of + 3 + width(&self.count(catalog))
    }

    /// The count, as the tracker and the table write it where room is short.
    fn count(&self, catalog: &MessageCatalog) -> String {
        catalog.fill("tracker.count-short", &[("have", self.yes.into()), ("all", self.of.into())])
    }
}
