//! Places the nodes of a diagram on the screen.
//!
//! All diagrams of a lesson task share one placement, so nothing jumps. The largest layout that fits is
//! chosen: a ring of large cards, a ring, one row for each node, or chips in a single row.

use super::areas::Area;
use super::contents::{Card, Cell, Diagram, Tally};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::{Activity, NOTHING, NodeId, NodeSet, text::number};

/// A point in columns and half rows. A half row is about as high as a column is wide.
pub type Point = (f32, f32);

type Seats = Vec<(NodeId, Area)>; // the area of each node, with its entries

/// The arrangement of the nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Form {
    /// A ring, which shows the messages between nodes.
    #[default]
    Ring,
    /// One row for each node, which aligns the logs.
    Rows,
    /// A single row of chips, which shows only the roles.
    Chips,
}

/// The width of a large character at scale 1, including the gap after it.
pub const LARGE_CHAR_COLUMNS: u16 = 4;
/// The width of the client icon.
pub const CLIENT_COLUMNS: u16 = 7;
const PRIORITY_CLIENTS: u16 = 2; // clients that have priority over larger cards
const MIN_REPLY_COLUMNS: u16 = 14; // minimum width of a client's reply
const CUT_OFF_COLUMNS: u16 = 10; // width of the mark before a row that is cut off
const PARTITION_GAP: f32 = 5.0; // half rows that a partition line needs
/// The scale of a card and whether a tally takes two lines, largest style first.
const CARD_STYLES: [(u16, bool); 6] = [(2, false), (2, true), (1, false), (1, true), (0, false), (0, true)];

/// The placement of nodes and clients on the screen.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Placement {
    /// The available area.
    pub area: Area,
    /// The arrangement of the nodes.
    pub form: Form,
    /// The area of each node, including its entries.
    pub seats: Seats,
    /// The areas of the clients. Empty if there is no room.
    pub clients: Vec<Area>,
    /// The scale of a card's margin and of its main number; 0 for the smallest cards.
    pub scale: u16,
    /// The width of an entry; 0 if there are no entries.
    pub entry: u16,
    /// The width of a node's role in the row layout.
    pub role: u16,
    /// The width of a node's fields in the row layout.
    pub fact: u16,
    /// The width of a tally in the row layout; 0 if there is no room.
    pub tally: u16,
    /// Whether a tally's label is on a separate line above its bar.
    pub is_split: bool,
    /// The number of leading log entries that do not fit.
    pub skip: usize,
}

/// The largest size of each card element over all nodes and diagrams.
#[derive(Default)]
struct RequiredSizes {
    role: u16,
    fact: u16,
    facts: u16,
    line: u16,
    joint_counts: u16,
    tally: u16,
    count: u16,
    big: u16,
    entry: u16,
    entries: u16,
    client: u16,
    clients: u16,
}

impl RequiredSizes {
    fn of(diagrams: &[&Diagram], catalog: &MessageCatalog) -> RequiredSizes {
        let cards = || diagrams.iter().flat_map(|diagram| &diagram.cards);
        let max_of = |of: &dyn Fn(&Card) -> usize| cards().map(of).max().unwrap_or(0) as u16;
        let clients = || diagrams.iter().flat_map(|diagram| &diagram.clients);
        RequiredSizes {
            role: max_of(&|card| width(&card.role_text(catalog))),
            fact: max_of(&|card| card.facts(catalog).iter().map(|fact| width(fact)).max().unwrap_or(0)),
            facts: max_of(&|card| card.facts(catalog).len()),
            line: max_of(&|card| width(&card.row_texts(catalog).0)),
            joint_counts: max_of(&|card| width(&card.row_texts(catalog).1)),
            tally: max_of(&|card| card.tally.map_or(0, |tally| tally.columns(catalog))),
            count: max_of(&|card| {
                let first_line =
                    |tally: Tally| width(catalog.get(tally.word)) + 1 + width(&tally.count(catalog));
                card.tally.map_or(0, |tally| first_line(tally).max(tally.of + 2))
            }),
            big: max_of(&|card| card.main_number().map_or(0, str::len)),
            entry: max_of(&|card| card.entries().iter().map(EntryLabel::columns).max().unwrap_or(0)),
            entries: max_of(&|card| card.entries().len()),
            client: clients().map(|client| width(&catalog.format(&client.command))).max().unwrap_or(0) as u16,
            clients: diagrams.iter().map(|diagram| diagram.clients.len()).max().unwrap_or(0) as u16,
        }
    }

    /// Columns and rows of a card at this scale, with its entries.
    fn card(&self, scale: u16, is_split: bool) -> (u16, u16) {
        let tally = if is_split { self.count } else { self.tally };
        let role = if self.role > 0 { self.role + 5 } else { 2 };
        let text_width = role.max(self.fact).max(tally);
        let lines = 1 + self.facts + if self.tally == 0 { 0 } else { 1 + u16::from(is_split) };
        let big = self.big.max(2) * LARGE_CHAR_COLUMNS * scale;
        let (columns, rows) = match scale {
            0 => (text_width, lines),
            _ if self.big == 0 => (text_width + 1 + 2 * scale, lines + 2),
            _ => (big + text_width, (2 + 2 * scale).max(lines)),
        };
        (columns.max(self.entries * (self.entry + 1)) + 3, rows + u16::from(self.entries > 0))
    }
}

impl Placement {
    /// Computes a placement that fits all the given diagrams.
    pub fn new(area: Area, diagrams: &[&Diagram], catalog: &MessageCatalog) -> Placement {
        let sizes = RequiredSizes::of(diagrams, catalog);
        let nodes = diagrams.iter().map(|diagram| diagram.cards.iter().map(|card| card.id).collect());
        let nodes: Vec<NodeId> = nodes.max_by_key(Vec::len).unwrap_or_default();
        // A node that will be partitioned is placed apart from the start.
        let apart = diagrams.iter().rev().find(|diagram| diagram.rooms.len() > 1);
        let groups = apart.map_or(Vec::new(), |diagram| diagram.rooms.clone());
        let RequiredSizes { role, fact, tally, entry, .. } = sizes;
        let mut placement = Placement { area, role, fact, tally, entry, ..Placement::default() };
        // Cards keep a distance from the edges, if there is room.
        let edge = u16::from(area.rows >= 20);
        let (row, rows) = (area.row + edge, area.rows - edge);
        let inner = Area { column: area.column + 1, row, columns: area.columns.saturating_sub(2), rows };
        let mut largest = None;
        // If no dividing line fits between the partitions, each cut link is marked instead.
        let candidates =
            [PARTITION_GAP, f32::MIN].into_iter().flat_map(|wall| CARD_STYLES.map(|card| (wall, card)));
        for (wall, (scale, is_split)) in candidates {
            (placement.scale, placement.is_split) = (scale, is_split);
            placement.seats =
                ring(inner, sizes.card(scale, is_split), &ring_order(&nodes, &groups), groups.first());
            if placement.cards_fit(scale)
                && groups.iter().skip(1).all(|group| placement.gap(*group).0 >= wall)
            {
                placement.place_clients(&sizes, &groups);
                // Client replies have priority over large cards.
                if placement.clients.len() >= sizes.clients.min(PRIORITY_CLIENTS).into() {
                    return placement;
                }
                largest.get_or_insert_with(|| placement.clone());
            }
        }
        largest.unwrap_or_else(|| {
            placement.place_in_line(&sizes, &order(&nodes, &groups), groups.len() > 1);
            placement
        })
    }

    /// Whether all cards are inside the area and none touches another.
    fn cards_fit(&self, scale: u16) -> bool {
        // Entries must not seem to belong to the card below.
        let gap = scale.max(1 + u16::from(self.entry > 0));
        let padded = |seat: &Area| Area { columns: seat.columns + 2, rows: seat.rows + gap, ..*seat };
        let is_apart = |index: usize, one: &Area| {
            self.seats[index + 1..].iter().all(|(_, other)| !padded(one).overlaps(&padded(other)))
        };
        self.seats
            .iter()
            .enumerate()
            .all(|(index, (_, seat))| self.area.contains(seat) && is_apart(index, seat))
    }

    /// Places the clients in or just below the upper corners, wherever no card is in the way.
    fn place_clients(&mut self, sizes: &RequiredSizes, groups: &[NodeSet]) {
        self.clients.clear();
        let (column, columns) = (self.area.column + 1, self.area.columns.saturating_sub(2));
        let total_width =
            if self.scale > 0 { CLIENT_COLUMNS + 1 } else { 0 } + sizes.client.max(MIN_REPLY_COLUMNS);
        let rows = if self.scale > 0 { 3 } else { 2 };
        let right = column + columns.saturating_sub(total_width);
        let seat = |(column, row)| Area { column, row: self.area.row + row, columns: total_width, rows };
        let mut corners = [(column, 0), (right, 0), (column, rows), (right, rows)].map(seat);
        // Prefer corners that no partition line crosses.
        let walls: Vec<_> = groups.iter().skip(1).map(|group| self.gap(*group)).collect();
        corners.sort_by_key(|seat| {
            walls.iter().any(|(_, direction, distance)| {
                let (middle, extent) = extent(seat, *direction);
                (middle - distance).abs() < extent
            })
        });
        for seat in corners {
            let mut taken = self.seats.iter().map(|(_, seat)| seat).chain(&self.clients);
            if self.clients.len() < sizes.clients.into() && !taken.any(|other| seat.overlaps(other)) {
                self.clients.push(seat);
            }
        }
    }

    /// Places the nodes in rows, or as chips in a single row.
    fn place_in_line(&mut self, sizes: &RequiredSizes, order: &[NodeId], has_partition: bool) {
        let (count, area) = (order.len().max(1) as u16, self.area);
        (self.scale, self.is_split, self.fact) = (0, false, sizes.line);
        self.tally = self.tally.max(sizes.joint_counts);
        self.form = if area.rows >= count { Form::Rows } else { Form::Chips };
        // If space is short, drop the tallies first, then shrink roles to symbols, then drop the fields and
        // the oldest entries.
        let log = sizes.entries * (self.entry + 1);
        let head = |placement: &Placement| {
            placement.header_width() + 1 + placement.tally + u16::from(placement.tally > 0)
        };
        let is_full = |placement: &Placement| head(placement) + log > area.columns;
        let mark = if has_partition { CUT_OFF_COLUMNS } else { 0 };
        if head(self) + log + mark > area.columns {
            self.tally = 0;
        }
        if is_full(self) {
            self.role = self.role.min(1);
        }
        if is_full(self) && head(self) + 2 * (self.entry + 1) > area.columns {
            self.fact = 0;
        }
        if self.entry > 0 {
            let group = area.columns.saturating_sub(head(self)) / (self.entry + 1);
            self.skip = sizes.entries.saturating_sub(group.max(1)).into();
        }
        let wall = u16::from(has_partition && area.rows > count);
        let step = if area.rows >= count * 2 + wall { 2 } else { 1 };
        let columns = (head(self) + log).min(area.columns);
        let left = ((area.columns - columns) / 2).max(mark.min(area.columns - columns));
        let top = area.rows.saturating_sub(count * step + wall) / 2;
        let chip = area.columns / count;
        let is_vertical = self.form == Form::Rows;
        let row = Area { column: area.column + left, row: area.row + top, columns, rows: 1 };
        let first = Area { columns: chip.saturating_sub(1), rows: area.rows.min(1), ..area };
        self.seats = place_nodes(order, |index| match is_vertical {
            true => Area { row: row.row + index * step, ..row },
            false => Area { column: first.column + index * chip, ..first },
        });
    }

    /// The combined width of a node's name, role and fields in the row layout.
    pub fn header_width(&self) -> u16 {
        4 + match self.role {
            0 => 0,
            1 => 2,
            role => role + 3,
        } + if self.fact > 0 { self.fact + 1 } else { 0 }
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

    /// Finds the widest gap between a partition and the other nodes. Returns its width, its normal direction,
    /// and the offset of its center line in that direction.
    pub fn gap(&self, group: NodeSet) -> (f32, Point, f32) {
        let between = |(across, down): Point| {
            let (mut last, mut first) = (f32::MIN, f32::MAX);
            for (node, seat) in &self.seats {
                let (distance, extent) = extent(seat, (across, down));
                match group.contains(*node) {
                    true => first = first.min(distance - extent),
                    false => last = last.max(distance + extent),
                }
            }
            (first - last, (across, down), (first + last) / 2.0)
        };
        let directions = (0..180).map(|angle| between((angle as f32 * 2.0).to_radians().sin_cos()));
        directions.fold(
            (f32::MIN, (0.0, 0.0), 0.0),
            |best, direction| if direction.0 > best.0 { direction } else { best },
        )
    }
}

/// Projects an area onto a direction. Returns the position of its center and its half width.
fn extent(part: &Area, (across, down): Point) -> (f32, f32) {
    let ((left, top), (right, bottom)) = part.corners();
    let distance = (left + right) * across + (top + bottom) * down;
    (distance / 2.0, ((right - left) * across.abs() + (bottom - top) * down.abs()) / 2.0)
}

/// Orders the nodes around a ring so that each partition is contiguous, keeping the given order if possible.
pub(super) fn ring_order(nodes: &[NodeId], groups: &[NodeSet]) -> Vec<NodeId> {
    let next = || nodes.iter().zip(nodes.iter().cycle().skip(1));
    let is_contiguous =
        |group: &NodeSet| next().filter(|(a, b)| group.contains(**a) != group.contains(**b)).count() <= 2;
    if groups.iter().all(is_contiguous) { nodes.to_vec() } else { order(nodes, groups) }
}

fn order(nodes: &[NodeId], groups: &[NodeSet]) -> Vec<NodeId> {
    let group = |node: &NodeId| groups.iter().position(|group| group.contains(*node)).unwrap_or(0);
    let mut order = nodes.to_vec();
    order.sort_by_key(|node| (group(node), node.index()));
    order
}

fn place_nodes(order: &[NodeId], seat: impl Fn(u16) -> Area) -> Seats {
    let mut seats: Vec<_> = (0..).zip(order).map(|(index, node)| (*node, seat(index))).collect();
    seats.sort_by_key(|(node, _)| node.index());
    seats
}

/// Places cards in a ring, clockwise from the top; two cards go side by side. The given partition is moved
/// away from the other nodes.
fn ring(area: Area, (columns, rows): (u16, u16), order: &[NodeId], group: Option<&NodeSet>) -> Seats {
    let count = order.len();
    let first = if count == 2 { -0.25 } else { 0.0 };
    let angle = |index: u16| (f32::from(index) / count as f32 + first) * std::f32::consts::TAU;
    let min = if count < 3 { 1.0 } else { 0.0 };
    let lowest = (0..count as u16).map(|index| -angle(index).cos()).fold(min, f32::max);
    let total_width = area.columns.min((area.rows * 9 / 2).max(columns * 7 / 2));
    let free = (area.columns.saturating_sub(columns), area.rows.saturating_sub(rows));
    let is_in = |index: u16| group.is_some_and(|group| group.contains(order[usize::from(index)]));
    let side: f32 = (0..count as u16).filter(|index| is_in(*index)).map(|index| angle(index).sin()).sum();
    place_nodes(order, |index| {
        let (across, down) = if count == 1 { (0.0, 0.0) } else { (angle(index).sin(), -angle(index).cos()) };
        // Leave room for the partition line.
        let gap = group.map_or(0.0, |_| if is_in(index) == (side >= 0.0) { 4.0 } else { -4.0 });
        let x = f32::from(free.0) / 2.0 + across * f32::from(total_width.saturating_sub(columns)) / 2.0 + gap;
        let y = f32::from(free.1) * (1.0 + down) / (1.0 + lowest);
        let column = area.column + x.clamp(0.0, f32::from(free.0)).round() as u16;
        Area { column, row: area.row + y.round() as u16, columns, rows }
    })
}

/// A log entry as it is drawn: a prefix such as `t2` or `1.n3`, and a colored text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryLabel {
    /// The term or ballot; empty before the lesson introduces it.
    pub head: String,
    /// The command or value.
    pub text: String,
    /// The [hue](super::hue) of the entry.
    pub hue: u64,
    /// Whether the entry is known to be committed.
    pub done: bool,
}

impl EntryLabel {
    fn of(cell: &Cell) -> EntryLabel {
        let (head, text) = cell.text.split_once(':').unwrap_or(("", &cell.text));
        let head = if head.parse::<u64>().is_ok() { format!("t{head}") } else { head.into() };
        EntryLabel { head, text: text.into(), hue: cell.hue, done: cell.done }
    }

    /// The width of the label.
    pub fn columns(&self) -> usize {
        width(&self.head) + width(&self.text) + 2
    }
}

impl Diagram {
    /// The legend for newly introduced fields, which are given by name.
    pub fn key(&self, new: impl Iterator<Item = &'static str>, catalog: &MessageCatalog) -> Vec<String> {
        let labels: Vec<EntryLabel> = self.cards.iter().flat_map(Card::entries).collect();
        let line = |word: &str| {
            let label = labels.iter().find(|label| match word {
                "commit" | "decided" => label.done,
                _ => !label.head.is_empty() && !label.text.is_empty(),
            })?;
            let values = [("head", label.head.clone().into()), ("text", label.text.clone().into())];
            let term = label.head.trim_start_matches('t').to_string();
            let key = format!("diagram.key-{word}");
            catalog.has(&key).then(|| catalog.fill(&key, &[&values[..], &[("term", term.into())]].concat()))
        };
        new.filter_map(line).collect()
    }
}

impl Card {
    /// The role of the node; empty if it is not shown.
    pub fn role_text(&self, catalog: &MessageCatalog) -> String {
        let key = match self.status.map(|status| status.doing) {
            _ if !self.up => "role.down",
            _ if self.paused => "picture.paused",
            // Protocols have different names for a candidate and a leader.
            Some(activity @ (Activity::Asks | Activity::Leads)) => {
                let base = if activity == Activity::Asks { "diagram.asks" } else { "diagram.leads" };
                let role = self.status.and_then(|status| status.word.rsplit_once('.')).unwrap_or_default().1;
                return catalog.get(&format!("{base}-{role}")).into();
            }
            Some(Activity::Knows) => "diagram.knows",
            _ => self.status.map_or("", |status| status.word),
        };
        if key.is_empty() {
            return String::new();
        }
        catalog.get(key).into()
    }

    /// The node's other fields, one line each.
    pub fn facts(&self, catalog: &MessageCatalog) -> Vec<String> {
        let lines = self.lines.iter().filter(|line| !line.value.is_empty() && line.value != NOTHING);
        let text_width = lines.map(|line| {
            let key = format!("diagram.{}", line.word);
            match line.bare {
                true if Some(line.value.as_str()) == self.main_number() => format!("= {}", line.value),
                true => line.value.clone(),
                false if catalog.has(&key) => {
                    // A count is written as `yes/all`.
                    let (yes, all) = line.value.split_once('/').unwrap_or_default();
                    let values = [("value", &*line.value), ("yes", yes), ("all", all)];
                    catalog.fill(&key, &values.map(|(name, text)| (name, text.to_string().into())))
                }
                false => format!("{} {}", catalog.get(&format!("field.{}", line.word)), line.value),
            }
        });
        text_width.collect()
    }

    /// The fields on one line, and apart from them the two counts of a joint configuration, which replace the tally.
    pub(crate) fn row_texts(&self, catalog: &MessageCatalog) -> (String, String) {
        let facts = self.facts(catalog);
        let counts = self.lines.iter().filter(|line| line.is_joint_count()).count();
        let (fields, counts) = facts.split_at(facts.len() - counts);
        (fields.join(" "), counts.join("  "))
    }

    /// The node's main number, if it has one, to be drawn large.
    pub fn main_number(&self) -> Option<&str> {
        let is_number = |text: &&str| text.len() < 5 && number(text).is_some();
        self.lines.iter().filter(|line| line.bare).map(|line| line.value.as_str()).find(is_number)
    }

    /// The node's entries. A decided value that equals the previous entry marks that entry instead of being
    /// repeated.
    pub fn entries(&self) -> Vec<EntryLabel> {
        let mut labels: Vec<EntryLabel> = Vec::new();
        for label in self.row.iter().map(EntryLabel::of) {
            let has_same_text = |last: &&mut EntryLabel| !last.head.is_empty() && last.text == label.text;
            match labels.last_mut().filter(|last| label.head.is_empty() && has_same_text(last)) {
                Some(last) => last.done = true,
                None => labels.push(label),
            }
        }
        labels
    }
}

impl Tally {
    /// The width of the tally with its label.
    pub fn columns(&self, catalog: &MessageCatalog) -> usize {
        width(catalog.get(self.word)) + self.of + 3 + width(&self.count(catalog))
    }

    /// The count, as the tracker and the table write it where room is short.
    pub(crate) fn count(&self, catalog: &MessageCatalog) -> String {
        catalog.fill("tracker.count-short", &[("have", self.yes.into()), ("all", self.of.into())])
    }
}

impl Area {
    /// Whether the areas overlap.
    pub fn overlaps(&self, other: &Area) -> bool {
        self.column < other.column + other.columns
            && other.column < self.column + self.columns
            && self.row < other.row + other.rows
            && other.row < self.row + self.rows
    }

    /// Whether this area contains the other.
    pub fn contains(&self, other: &Area) -> bool {
        self.column <= other.column
            && self.row <= other.row
            && other.column + other.columns <= self.column + self.columns
            && other.row + other.rows <= self.row + self.rows
    }

    /// The upper left and lower right corners.
    pub fn corners(&self) -> (Point, Point) {
        let point = |column: u16, row: u16| (f32::from(column), f32::from(row) * 2.0);
        (point(self.column, self.row), point(self.column + self.columns, self.row + self.rows))
    }
}

old_names!(diagram::placement);
