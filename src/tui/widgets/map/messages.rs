//! The messages on a map: a line for each link in use, and on it the label of its first message.
//!
//! A message that cannot arrive is faint, and its line ends with a cross at the partition. Where a label has no room,
//! an arrow on the line shows the direction. While messages move, each is a dot, and its label follows it.
//!
//! Room is short, so each label has several forms, such as `Append(t2, x=1) →` and `Append →`, and the longest one that
//! finds a spot is drawn.

use super::lines::{Dot, LineSet, Stroke};
use super::{Map, MessageLabel, MovingMessage, cells_around};
use crate::model::NodeId;
use crate::util::text::grouped;
use crate::util::text_layout::width;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use std::cmp::Reverse;

/// With more links in use than this, messages that cannot arrive get no label.
const QUIET_LINKS: usize = 2;
/// Where a label rests on its line: in the middle, or nearer to its sender if messages travel both ways.
const MIDDLE: f32 = 0.5;
const NEAR_SENDER: f32 = 0.3;

/// The messages from one node to another.
pub struct Link<'a> {
    from: NodeId,
    to: NodeId,
    /// The messages. The first one is labeled.
    flights: Vec<MovingMessage<'a>>,
    /// The way that they can travel.
    path: Vec<Dot>,
    crosses_partition: bool,
    is_selected: bool,
    prominence: Prominence,
}

/// How much of a link is drawn. Messages that cannot arrive give way to those that can.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Prominence {
    Hidden,
    LineOnly,
    /// It gets a label only where that is far from the others.
    LabelIfRoomy,
    Labeled,
}

impl Link<'_> {
    fn first(&self) -> &MovingMessage<'_> {
        &self.flights[0]
    }

    /// Whether none of the messages will arrive.
    fn is_undeliverable(&self) -> bool {
        self.flights.iter().all(|flight| !flight.message.can_arrive || flight.is_lost)
    }

    /// Whether the messages are still in flight, although none of them can arrive.
    fn is_blocked(&self) -> bool {
        self.is_undeliverable() && !self.first().is_lost
    }

    /// Whether the messages go from a node to itself.
    fn is_loop(&self) -> bool {
        self.from == self.to
    }

    /// Whether an arrow shows the direction if there is no label. A moving message shows it by its dot, and a loop has
    /// none.
    fn needs_arrow(&self) -> bool {
        let is_at_rest = self.first().progress.is_none();
        self.first().is_lost || (!self.is_undeliverable() && is_at_rest && !self.is_loop())
    }

    /// Whether its line is drawn, and ends at the partition.
    fn ends_at_partition(&self) -> bool {
        self.crosses_partition && self.is_blocked() && self.prominence != Prominence::Hidden
    }

    fn owner(&self) -> LineSet {
        LineSet::link(self.from, self.to)
    }
}

impl<'a> Map<'a, '_> {
    /// The links with messages, the most important first.
    pub(super) fn links_in_use(&self) -> Vec<Link<'a>> {
        let selected = self.scene.selected_message;
        let mut flights = self.scene.messages.clone();
        flights.retain(|flight| self.seat(flight.message.from).is_some());
        // On each link, the label goes to the selected message, or else to one that moves, or else to one that can
        // arrive.
        flights.sort_by_key(|flight| {
            let is_selected = Some(flight.message.id) == selected;
            (Reverse(is_selected), Reverse(flight.progress.is_some()), Reverse(flight.message.can_arrive))
        });

        let by_link =
            grouped(flights.into_iter().map(|flight| ((flight.message.from, flight.message.to), flight)));
        let groups = &self.scene.diagram.partition_groups;
        let mut links = Vec::new();
        for ((from, to), flights) in by_link {
            let is_selected = Some(flights[0].message.id) == selected;
            let path = self.path(from, to);
            let crosses_partition = !groups.iter().any(|group| group.contains(from) && group.contains(to));
            let prominence = Prominence::Labeled;
            let mut link = Link { from, to, flights, path, crosses_partition, is_selected, prominence };
            if link.is_undeliverable() {
                link.path.truncate(self.dots_before_loss(&link));
            }
            links.push(link);
        }

        // The selected link comes first. Undeliverable links come last, and before them those from a node to itself.
        links.sort_by_key(|link| (Reverse(link.is_selected), link.is_undeliverable(), link.is_loop()));
        for index in 0..links.len() {
            links[index].prominence = prominence(&links[index], &links);
        }
        links
    }

    /// The number of dots that messages travel if they do not arrive: up to the partition, or two thirds of the way if
    /// they are dropped, or else all the way.
    fn dots_before_loss(&self, link: &Link<'_>) -> usize {
        let is_receiver_up = self.scene.diagram.card(link.to).is_some_and(|card| card.up);
        if link.crosses_partition {
            let crossing =
                self.partition.as_ref().and_then(|partition| partition.crossing(&link.path, link.from));
            crossing.unwrap_or(link.path.len() / 2)
        } else if link.first().is_lost && is_receiver_up {
            link.path.len() * 2 / 3
        } else {
            link.path.len()
        }
    }

    pub(super) fn draw_message_lines(&mut self, links: &[Link<'_>]) {
        let theme = self.painter.theme;
        // Where lines cross, the last one gives the cell its color.
        for link in links.iter().rev().filter(|link| link.prominence != Prominence::Hidden) {
            let is_faint = link.is_undeliverable();
            let is_dotted = is_faint && !theme.has_backgrounds();
            let style = if link.ends_at_partition() {
                theme.faint
            } else if is_faint {
                theme.border
            } else {
                theme.candidate_text(link.first().message.hue, link.first().rival_candidate)
            };
            self.lines.draw(&link.path, Stroke { line_id: link.owner(), style, is_dotted, ascii: '.' });
        }
    }

    /// The arrow that points from one card to another.
    pub(super) fn arrow(&self, from: NodeId, to: NodeId) -> &'static str {
        let theme = self.painter.theme;
        if from == to {
            return theme.glyphs.to_self;
        }
        let start = self.middle(from);
        let end = self.middle(to);
        theme.arrow(f32::from(end.x) - f32::from(start.x), f32::from(end.y) - f32::from(start.y))
    }

    fn middle(&self, node: NodeId) -> Dot {
        Dot::middle_of(self.seat(node).unwrap_or_default())
    }

    /// The cells of the lines, each of which stands for the labeled message of its link. The most important come last.
    pub(super) fn line_cells(&self, links: &[Link<'_>]) -> Vec<MessageLabel> {
        let mut areas = Vec::new();
        for link in links.iter().rev().filter(|link| !link.is_undeliverable()) {
            let mut cells: Vec<Position> = link.path.iter().map(|dot| dot.cell()).collect();
            cells.dedup();
            cells.retain(|cell| self.is_uncovered(*cell));

            let message = link.first().message.id;
            areas.extend(
                cells.iter().map(|cell| MessageLabel { message, area: Rect::new(cell.x, cell.y, 1, 1) }),
            );
        }
        areas
    }

    /// Labels the selected message, in the best of three ways that has room.
    pub(super) fn label_selected_message(&mut self, links: &[Link<'_>]) -> Vec<MessageLabel> {
        let Some(link) = links.iter().find(|link| link.is_selected) else { return Vec::new() };
        let cells = self.label_cells(link, links);
        let near = cells.first().copied().unwrap_or(self.middle(link.from).cell());

        // Off its line, the label of a blocked message would seem to have got through.
        let label = if link.is_blocked() {
            let is_repeated = false;
            self.try_label(link, &cells, is_repeated)
        } else {
            self.label_on_line(link, &cells)
                .or_else(|| self.label_beside_line(link, near))
                .or_else(|| self.label_with_arrow(link, &cells, near))
        };
        Vec::from_iter(label)
    }

    /// Puts the label of the selected message on its line, if necessary over other lines too.
    fn label_on_line(&mut self, link: &Link<'_>, cells: &[Position]) -> Option<MessageLabel> {
        let forms = self.label_forms(link);
        for may_cover in [link.owner(), LineSet::ALL] {
            for text in &forms {
                if let Some(spot) = self.spot_on(cells, text, may_cover) {
                    return Some(self.put_message(link, spot, text));
                }
            }
        }
        None
    }

    /// Puts the label on empty cells near its line. There it has to name the sender and the receiver.
    fn label_beside_line(&mut self, link: &Link<'_>, near: Position) -> Option<MessageLabel> {
        let label = self.painter.catalog.format(&link.first().message.label);
        let arrow = self.painter.theme.glyphs.arrow;
        let text = format!(
            " {} {} ",
            self.painter.catalog.names().join([link.from, link.to], arrow),
            message_name(&label)
        );
        let spot = self.spot_near(near, &text, |spot| {
            // Farther away, the label would seem to belong to another link.
            spot.y.abs_diff(near.y) <= 1 && self.lines.is_empty(spot)
        })?;
        Some(self.put_message(link, spot, &text))
    }

    /// The last resort is a highlighted arrow.
    fn label_with_arrow(
        &mut self,
        link: &Link<'_>,
        cells: &[Position],
        near: Position,
    ) -> Option<MessageLabel> {
        let arrow = self.arrow(link.from, link.to);
        let on_line = self.spot_on(cells, arrow, LineSet::ALL);
        let spot = on_line.or_else(|| self.spot_near(near, arrow, |_| true))?;
        Some(self.put_message(link, spot, arrow))
    }

    /// Labels the first message of each other link if there is room, and marks the moving ones.
    pub(super) fn label_other_messages(&mut self, links: &[Link<'_>]) -> Vec<MessageLabel> {
        let mut labels = Vec::new();
        let mut unlabeled = Vec::new();
        let selected = links.iter().filter(|link| link.is_selected);
        let mut labeled_texts: Vec<_> = selected.map(|link| &link.first().message.label).collect();

        for link in links.iter().filter(|link| !link.is_selected) {
            let text = &link.first().message.label;
            let cells = self.label_cells(link, links);
            let is_repeated = labeled_texts.contains(&text) && !self.scene.shows_all_self_messages;

            if let Some(label) = self.try_label(link, &cells, is_repeated) {
                labels.push(label);
                labeled_texts.push(text);
            } else if link.needs_arrow() {
                unlabeled.push((link, cells));
            }
        }

        // Arrows and dots come last, so that they take no room from a label.
        for (link, cells) in unlabeled {
            self.put_sign(link, &cells, self.arrow(link.from, link.to));
        }
        for link in links {
            self.mark_blocked_end(link);
            self.mark_moving(link);
        }
        labels
    }

    /// Labels a link if that does not crowd the map. A loop gets no label that only repeats another one.
    fn try_label(&mut self, link: &Link<'_>, cells: &[Position], is_repeated: bool) -> Option<MessageLabel> {
        let must_be_roomy = match link.prominence {
            Prominence::Hidden | Prominence::LineOnly => return None,
            Prominence::LabelIfRoomy => true,
            Prominence::Labeled => false,
        };
        if (is_repeated || must_be_roomy) && link.is_loop() {
            return None;
        }

        for text in self.label_forms(link) {
            let spot = if link.ends_at_partition() {
                self.spot_before_partition(link, cells, &text)
            } else {
                self.spot_on(cells, &text, link.owner()).filter(|spot| !must_be_roomy || self.is_roomy(*spot))
            };
            if let Some(spot) = spot {
                return Some(self.put_message(link, spot, &text));
            }
        }
        None
    }

    /// A place on a line that ends at the partition, which leaves its end visible.
    fn spot_before_partition(&self, link: &Link<'_>, cells: &[Position], text: &str) -> Option<Rect> {
        let end = link.path.last()?.cell();
        let other_rows: Vec<Position> = cells.iter().copied().filter(|cell| cell.y != end.y).collect();
        self.spot_on(&other_rows, text, link.owner())
    }

    /// The cells for the label of a link, the best first. A message to its own sender is next to the card.
    fn label_cells(&self, link: &Link<'_>, links: &[Link<'_>]) -> Vec<Position> {
        if link.is_loop() {
            return self.cells_at_card(link.from);
        }
        let has_replies = links.iter().any(|other| other.from == link.to && other.to == link.from);
        let at_rest = if has_replies { NEAR_SENDER } else { MIDDLE };
        cells_around(&link.path, link.first().progress.unwrap_or(at_rest))
    }

    /// The cells above and below a card. The side that faces away from the other cards comes first.
    fn cells_at_card(&self, node: NodeId) -> Vec<Position> {
        let card = self.seat(node).unwrap_or_default();
        let mut rows = vec![card.bottom()];
        rows.extend(card.y.checked_sub(1));
        if self.middle(node).y <= Dot::middle_of(self.area).y {
            rows.reverse();
        }

        let mut columns: Vec<u16> = (card.x..card.right()).collect();
        columns.sort_by_key(|x| x.abs_diff(card.x + card.width / 2));
        rows.iter().flat_map(|y| columns.iter().map(|x| Position::new(*x, *y))).collect()
    }

    /// The texts for the label of a link, from the longest to the shortest.
    fn label_forms(&self, link: &Link<'_>) -> Vec<String> {
        let text = self.painter.catalog.format(&link.first().message.label);
        let name = message_name(&text);
        let count = self.count_text(link);

        let mut forms = Vec::new();
        if name != text && self.shows_contents(link, &text) {
            forms.push(format!(" {} ", self.with_sign(link, &format!("{text}{count}"))));
        }
        if let Some(gist) = self.gist(link) {
            forms.push(format!(" {} ", self.with_sign(link, &gist)));
        }
        if !count.is_empty() {
            forms.push(format!(" {} ", self.with_sign(link, &format!("{name}{count}"))));
        }
        let bare = self.with_sign(link, name);
        forms.extend([format!(" {bare} "), bare]);
        forms
    }

    /// The name of a link's only message with the value that it carries, such as `Propose Y`, if the catalog has that
    /// form.
    fn gist(&self, link: &Link<'_>) -> Option<String> {
        let is_wanted = link.flights.len() == 1 && !link.is_undeliverable();
        if is_wanted { self.painter.catalog.variant(&link.first().message.label, "gist") } else { None }
    }

    /// Whether the label of a link may have this text, which includes the contents of its first message.
    fn shows_contents(&self, link: &Link<'_>, text: &str) -> bool {
        let is_wanted = self.scene.shows_message_contents && (link.is_selected || link.flights.len() == 1);
        // A long label would hide its line.
        let has_room = width(text) <= usize::from(self.area.width) / 3;
        is_wanted && has_room && !link.is_undeliverable()
    }

    /// A text with the link's arrow, or with the sign of a loss, on the side that faces the receiver.
    fn with_sign(&self, link: &Link<'_>, text: &str) -> String {
        let sign = if link.first().is_lost {
            self.painter.theme.glyphs.down
        } else {
            self.arrow(link.from, link.to)
        };
        let is_leftward = self.middle(link.to).x < self.middle(link.from).x;
        if is_leftward { format!("{sign} {text}") } else { format!("{text} {sign}") }
    }

    /// Says how many messages share a label. A count after a name could be read as the message's value, so it is spelled
    /// out.
    fn count_text(&self, link: &Link<'_>) -> String {
        match link.flights.len() {
            1 => String::new(),
            count => self.painter.catalog.fill("map.more-messages", &[("count", (count - 1).into())]),
        }
    }

    /// Writes the label of a link's first message.
    fn put_message(&mut self, link: &Link<'_>, spot: Rect, text: &str) -> MessageLabel {
        let theme = self.painter.theme;
        let style = if !link.is_selected {
            self.message_style(link.first()).bg(theme.colors.raised)
        } else if link.is_undeliverable() {
            theme.dim.patch(theme.selected).not_bold()
        } else {
            theme.highlight
        };
        self.put_label(spot, text, style);
        MessageLabel { message: link.first().message.id, area: spot }
    }

    /// The style of a message's label or dot.
    fn message_style(&self, flight: &MovingMessage<'_>) -> Style {
        let theme = self.painter.theme;
        if flight.is_lost {
            theme.bad.not_bold()
        } else if flight.message.can_arrive {
            theme.candidate_text(flight.message.hue, flight.rival_candidate)
        } else {
            theme.dim
        }
    }

    /// Puts a sign into the first of these cells that has no text.
    fn put_sign(&mut self, link: &Link<'_>, cells: &[Position], sign: &str) {
        let flight = link.first();
        let sign = if flight.is_lost { self.painter.theme.glyphs.down } else { sign };
        if let Some(cell) = cells.iter().find(|cell| self.is_uncovered(**cell)) {
            self.put_label(Rect::new(cell.x, cell.y, 1, 1), sign, self.message_style(flight).bold());
        }
    }

    /// Puts a cross where the partition stops a link's messages. Without it, their line would look like a part of that
    /// one.
    fn mark_blocked_end(&mut self, link: &Link<'_>) {
        if link.ends_at_partition()
            && let Some(end) = link.path.last().map(|dot| dot.cell())
            && self.is_uncovered(end)
        {
            let theme = self.painter.theme;
            self.put_label(Rect::new(end.x, end.y, 1, 1), theme.glyphs.no, theme.bad);
        }
    }

    /// Draws a dot for each moving message, unless its label is there.
    fn mark_moving(&mut self, link: &Link<'_>) {
        let Some(last) = link.path.len().checked_sub(1) else { return };
        for flight in &link.flights {
            let Some(progress) = flight.progress else { continue };
            let cell = link.path[(last as f32 * progress.clamp(0.0, 1.0)).round() as usize].cell();
            if self.is_uncovered(cell) {
                let style = self.message_style(flight).bold();
                self.painter.write(cell, self.painter.theme.glyphs.moving, 1, style);
            }
        }
    }

    /// Whether a cell is on the map, and no card or label covers it.
    fn is_uncovered(&self, cell: Position) -> bool {
        self.area.contains(cell) && self.occupied.iter().all(|taken| !taken.contains(cell))
    }
}

/// Decides how much of a link to draw, so that it does not distract from the messages that move or can arrive.
fn prominence(link: &Link<'_>, links: &[Link<'_>]) -> Prominence {
    if link.is_selected {
        return if link.is_blocked() { Prominence::LabelIfRoomy } else { Prominence::Labeled };
    }
    let others_move = links.iter().any(|other| other.first().progress.is_some());
    let is_left_behind = link.first().progress.is_none() && others_move;
    if !link.is_blocked() {
        return if is_left_behind { Prominence::LineOnly } else { Prominence::Labeled };
    }

    // If other messages of the same sender can arrive, the line shows which part of a broadcast is lost.
    let deliverable = links.iter().filter(|other| !other.is_undeliverable());
    let is_part_of_broadcast = deliverable.clone().any(|other| other.from == link.from);
    if !is_part_of_broadcast && deliverable.count() > QUIET_LINKS {
        Prominence::Hidden
    } else if is_left_behind || links.len() > QUIET_LINKS {
        Prominence::LineOnly
    } else {
        Prominence::LabelIfRoomy
    }
}

/// A message's name without its contents.
pub fn message_name(text: &str) -> &str {
    text.split(['(', '[', ':', '：']).next().unwrap_or_default().trim_end()
}
