//! A sequence diagram as a standalone SVG drawing.
//!
//! Time runs downward. An arrow slants from the row that sent its message to the row in which the message arrives or
//! is dropped. Its label is beside its head: a row has only one head, so labels cannot overlap.

use super::{Arrow, Fate, NodeEvent, Row, RowEvent, Sequence};
use crate::diagram::export::canvas::{self, Anchor, Canvas, Point, SOLID_LINE, text_width};
use crate::diagram::hue;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{MessageId, NodeId};
use std::collections::BTreeMap;

/// Sizes in pixels.
pub(crate) const ROW_HEIGHT: f32 = 28.0;
pub(crate) const MARGIN: f32 = 16.0;
pub(crate) const HEADER_HEIGHT: f32 = 48.0;
/// The least and the greatest distance between two lanes.
const MIN_PITCH: f32 = 110.0;
const MAX_PITCH: f32 = 190.0;
/// With more lanes than this, long labels do not move the lanes further apart.
const MAX_WIDE_LANES: usize = 5;
const MIN_RESULT_WIDTH: f32 = 60.0;
/// The space above and below the box with a node's name.
const NAME_MARGIN: f32 = 10.0;
/// The share of the pitch by which a message that has not arrived ends short of its receiver.
const SHORTFALL: f32 = 0.3;
/// The distance of a label from the point that it describes.
const LABEL_GAP: f32 = 12.0;
/// How far a message to its own sender swings out from the lane.
const LOOP_WIDTH: f32 = 22.0;
/// How far an arrow that crosses a lane bends upward, and the number of straight pieces in it.
const BOW_HEIGHT: f32 = 12.0;
const BOW_SEGMENTS: u8 = 8;
pub(crate) const DASHED: &str = "6 4";
const DOTTED: &str = "2 4";

/// The horizontal positions of a drawing, from left to right, and where its arrows end.
struct Layout<'a> {
    rows: &'a [Row],
    numbers_end: f32,
    first_lane: f32,
    /// The distance between two lanes.
    pitch: f32,
    results_start: f32,
    /// For each message, the rows in which a copy of it arrives, is dropped or is still in flight.
    ends: BTreeMap<MessageId, Vec<ArrowEnd>>,
}

/// The row in which an arrow ends, with the fate of its message there.
#[derive(Clone, Copy)]
struct ArrowEnd {
    row: usize,
    arrow: Arrow,
}

/// The side of its mark on which a label is.
#[derive(Clone, Copy)]
enum Side {
    Left,
    Right,
}

impl Sequence {
    /// The diagram as an SVG document.
    pub fn svg(&self, catalog: &MessageCatalog) -> String {
        let layout = Layout::new(self, catalog);
        let results_width =
            self.rows.iter().map(|row| text_width(&row.result)).fold(MIN_RESULT_WIDTH, f32::max);
        let width = layout.results_start + results_width + MARGIN;
        let height = row_middle(self.rows.len());
        let mut canvas = Canvas::new((width, height), catalog.get("sequence.title"), catalog);

        for index in (0..self.rows.len()).step_by(2) {
            let top = row_middle(index) - ROW_HEIGHT / 2.0;
            canvas.rectangle((0.0, top), (width, ROW_HEIGHT), canvas::STRIPE_COLOR, "none");
        }

        let heading_y = HEADER_HEIGHT / 2.0;
        canvas.text(
            (layout.numbers_end, heading_y),
            Anchor::End,
            catalog.get("sequence.step"),
            canvas::DIM_COLOR,
        );
        canvas.text(
            (layout.results_start, heading_y),
            Anchor::Start,
            catalog.get("sequence.result"),
            canvas::DIM_COLOR,
        );
        for (node, name) in NodeId::all(self.lane_names.len() as u8).zip(&self.lane_names) {
            let is_down: Vec<bool> = self.rows.iter().map(|row| row.down_nodes.contains(node)).collect();
            draw_lane(&mut canvas, layout.lane_x(node), name, &is_down, ROW_HEIGHT);
        }

        // Texts are drawn after all marks, so that no line runs over them.
        let mut mark_positions = Vec::new();
        for index in 0..self.rows.len() {
            mark_positions.push(layout.draw_mark(&mut canvas, index));
        }
        for (index, mark_x) in mark_positions.into_iter().enumerate() {
            layout.draw_texts(&mut canvas, index, mark_x);
        }
        canvas.finish()
    }
}

/// The middle of a row.
fn row_middle(index: usize) -> f32 {
    HEADER_HEIGHT + ROW_HEIGHT * (index as f32 + 0.5)
}

/// The lane that a row's label is next to, and the side of it. A message's label is beyond the head of its arrow.
fn label_position(row: &Row) -> (NodeId, Side) {
    match row.event {
        RowEvent::Message(arrow) if arrow.to > arrow.from => (arrow.to, Side::Right),
        RowEvent::Message(arrow) => (arrow.to, Side::Left),
        RowEvent::Node(node, _) => (node, Side::Left),
        RowEvent::ClusterWide | RowEvent::IdleHeartbeats => (NodeId::default(), Side::Left),
    }
}

/// How far a row's label reaches from its lane at most.
fn label_reach(row: &Row) -> f32 {
    text_width(&row.label) + LOOP_WIDTH + LABEL_GAP
}

fn result_color(row: &Row) -> &'static str {
    let has_happened = row.steps.is_some();
    if has_happened { tone_color(row.tone) } else { canvas::DIM_COLOR }
}

pub(crate) fn tone_color(tone: Tone) -> &'static str {
    match tone {
        Tone::Bad => canvas::BAD_COLOR,
        Tone::Good => canvas::GOOD_COLOR,
        _ => canvas::TEXT_COLOR,
    }
}

/// For each message, the rows in which its arrows end, in order.
fn arrow_ends(rows: &[Row]) -> BTreeMap<MessageId, Vec<ArrowEnd>> {
    let mut ends: BTreeMap<MessageId, Vec<ArrowEnd>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        if let RowEvent::Message(arrow) = row.event
            && is_end(arrow.fate)
        {
            ends.entry(arrow.id).or_default().push(ArrowEnd { row: index, arrow });
        }
    }
    ends
}

impl<'a> Layout<'a> {
    fn new(sequence: &'a Sequence, catalog: &MessageCatalog) -> Layout<'a> {
        let Sequence { lane_names, rows } = sequence;
        let number_widths = rows.iter().map(|row| text_width(&row.step_label()));
        let numbers_end = MARGIN + number_widths.fold(text_width(catalog.get("sequence.step")), f32::max);

        // The lanes are as far apart as the labels need, within limits, and always far enough for the names.
        let name_width = lane_names.iter().map(|name| text_width(name) + 2.0 * MARGIN).fold(0.0, f32::max);
        let pitch_for_labels = rows.iter().map(label_reach).fold(MIN_PITCH, f32::max);
        let max_pitch = if lane_names.len() > MAX_WIDE_LANES { MIN_PITCH } else { MAX_PITCH };
        let pitch = pitch_for_labels.min(max_pitch).max(name_width + MARGIN);

        // Find how far the names and labels reach to the left and to the right of the first lane.
        let last_lane = pitch * (lane_names.len() - 1) as f32;
        let mut left_reach = name_width / 2.0;
        let mut right_reach = last_lane + name_width / 2.0;
        for row in rows {
            let (node, side) = label_position(row);
            let lane = pitch * node.index() as f32;
            match side {
                Side::Left => left_reach = left_reach.max(label_reach(row) - lane),
                Side::Right => right_reach = right_reach.max(label_reach(row) + lane),
            }
        }

        let first_lane = numbers_end + MARGIN + left_reach;
        let results_start = first_lane + right_reach + MARGIN;
        Layout { rows, numbers_end, first_lane, pitch, results_start, ends: arrow_ends(rows) }
    }

    fn lane_x(&self, node: NodeId) -> f32 {
        self.first_lane + self.pitch * node.index() as f32
    }

    /// Draws the event of a row. Returns the x of the point that its label describes.
    fn draw_mark(&self, canvas: &mut Canvas, index: usize) -> f32 {
        let row = &self.rows[index];
        let (node, _) = label_position(row);
        let x = self.lane_x(node);
        let y = row_middle(index);
        let across_lanes = [(self.first_lane - LABEL_GAP / 2.0, y), (self.results_start - MARGIN, y)];

        match row.event {
            RowEvent::Message(arrow) => return self.draw_message(canvas, index, arrow),
            RowEvent::Node(_, event) => draw_node_event(canvas, (x, y), event, canvas::line_color(row.hue)),
            RowEvent::ClusterWide => canvas.line(&across_lanes, canvas::TEXT_COLOR, DASHED),
            RowEvent::IdleHeartbeats => canvas.line(&across_lanes, canvas::LANE_COLOR, DOTTED),
        }
        x
    }

    /// Draws the step number, the label and the result of a row.
    fn draw_texts(&self, canvas: &mut Canvas, index: usize, mark_x: f32) {
        let row = &self.rows[index];
        let y = row_middle(index);
        let (label_x, anchor) = match label_position(row) {
            (_, Side::Left) => (mark_x - LABEL_GAP, Anchor::End),
            (_, Side::Right) => (mark_x + LABEL_GAP, Anchor::Start),
        };

        canvas.text((self.numbers_end, y), Anchor::End, &row.step_label(), canvas::DIM_COLOR);
        canvas.outlined_text((label_x, y), anchor, &row.label, canvas::line_color(row.hue));
        canvas.text((self.results_start, y), Anchor::Start, &row.result, result_color(row));
    }

    /// Draws an arrow, or a mark on the arrow that a later row draws. Returns the x of the head or the mark.
    fn draw_message(&self, canvas: &mut Canvas, index: usize, arrow: Arrow) -> f32 {
        let color = canvas::line_color(self.rows[index].hue);
        let y = row_middle(index);
        let end = self.end_of(index, arrow);
        let path = self.path(end);

        if end.row == index {
            match arrow.fate {
                Fate::Delivered | Fate::Dropped => canvas.line(&path, color, SOLID_LINE),
                Fate::InFlight => canvas.line(&path, canvas::LANE_COLOR, DOTTED),
                _ => canvas.line(&path, color, DASHED),
            }
        }

        // The last piece of the path gives the head its direction.
        let tail @ (tail_x, _) = path[path.len() - 2];
        let head @ (head_x, _) = path[path.len() - 1];
        let is_loop = arrow.from == arrow.to;
        let x_in_row = if is_loop { tail_x } else { x_at(&path, y) };
        match arrow.fate {
            Fate::Delivered | Fate::DeliveredLate => canvas.arrowhead(tail, head, color, color),
            Fate::InFlight => canvas.arrowhead(tail, head, canvas::BACKGROUND_COLOR, color),
            Fate::Dropped => canvas.cross(head, 5.0, canvas::BAD_COLOR),
            Fate::Delayed | Fate::Released | Fate::Duplicated => {
                canvas.circle((x_in_row, y), 4.0, canvas::BACKGROUND_COLOR, color);
            }
        }
        if is_end(arrow.fate) && !is_loop { head_x } else { x_in_row }
    }

    /// Where the arrow of a row's message ends: in the first row from this one on that ends it, or else in this one.
    fn end_of(&self, index: usize, arrow: Arrow) -> ArrowEnd {
        let mut ends = self.ends.get(&arrow.id).into_iter().flatten();
        ends.find(|end| end.row >= index).copied().unwrap_or(ArrowEnd { row: index, arrow })
    }

    /// The point at which a message was sent. One from before the first row enters at the top.
    fn start_of(&self, arrow: Arrow) -> Point {
        let row =
            self.rows.partition_point(|row| row.steps.is_some_and(|steps| steps.last < arrow.sent_step));
        let is_shown = self.rows[row].steps.is_some_and(|steps| steps.first <= arrow.sent_step);
        (self.lane_x(arrow.from), if is_shown { row_middle(row) } else { HEADER_HEIGHT })
    }

    /// The corners of a message's path to the row in which it ends.
    fn path(&self, ArrowEnd { row, arrow }: ArrowEnd) -> Vec<Point> {
        let start @ (start_x, start_y) = self.start_of(arrow);
        let receiver_x = self.lane_x(arrow.to);
        let end_y = row_middle(row);
        let arrives = matches!(arrow.fate, Fate::Delivered | Fate::DeliveredLate);

        if arrow.from == arrow.to {
            let loop_x = receiver_x - LOOP_WIDTH;
            let end_x = if arrives { receiver_x } else { loop_x };
            let bend = ROW_HEIGHT / 3.0;
            return vec![start, (loop_x, start_y + bend), (loop_x, end_y - bend), (end_x, end_y)];
        }

        let shortfall = if arrives { 0.0 } else { self.pitch * SHORTFALL };
        let end = (receiver_x - shortfall * (receiver_x - start_x).signum(), end_y);
        let are_neighbors = arrow.from.index().abs_diff(arrow.to.index()) == 1;
        if are_neighbors { vec![start, end] } else { bowed_path(start, end) }
    }
}

/// A node's name, and its line, which is dotted in the rows in which the node is down.
pub(crate) fn draw_lane(canvas: &mut Canvas, x: f32, name: &str, is_down: &[bool], row_height: f32) {
    // The line has one piece for each stretch of rows in which the node stays up or down. A piece ends in the
    // middle of the row with the next crash or restart.
    let mut top = HEADER_HEIGHT - NAME_MARGIN;
    let mut next_row = 0;
    for stretch in is_down.chunk_by(|row, next| row == next) {
        next_row += stretch.len();
        let is_last = next_row == is_down.len();
        let bottom = HEADER_HEIGHT + row_height * (next_row as f32 + if is_last { 0.0 } else { 0.5 });
        let dashes = if stretch[0] { DOTTED } else { SOLID_LINE };
        canvas.line(&[(x, top), (x, bottom)], canvas::LANE_COLOR, dashes);
        top = bottom;
    }

    let half_width = text_width(name) / 2.0 + MARGIN;
    let size = (2.0 * half_width, HEADER_HEIGHT - 2.0 * NAME_MARGIN);
    canvas.rectangle(
        (x - half_width, NAME_MARGIN),
        size,
        canvas::background_color(hue::NONE),
        canvas::LANE_COLOR,
    );
    canvas.text((x, HEADER_HEIGHT / 2.0), Anchor::Middle, name, canvas::TEXT_COLOR);
}

/// A parabola that bends upward. A straight line across a lane could run through the head of a shorter arrow, as if
/// that node passed the message on.
fn bowed_path((start_x, start_y): Point, (end_x, end_y): Point) -> Vec<Point> {
    let height = BOW_HEIGHT.min((end_y - start_y) / 4.0);

    let mut corners = Vec::new();
    for segment in 0..=BOW_SEGMENTS {
        let share = f32::from(segment) / f32::from(BOW_SEGMENTS);
        let lift = 4.0 * height * share * (1.0 - share);
        corners.push((start_x + (end_x - start_x) * share, start_y + (end_y - start_y) * share - lift));
    }
    corners
}

/// Where a downward path is at this height.
fn x_at(path: &[Point], y: f32) -> f32 {
    let index = path.partition_point(|(_, corner_y)| *corner_y < y).clamp(1, path.len() - 1);
    let (upper_x, upper_y) = path[index - 1];
    let (lower_x, lower_y) = path[index];
    upper_x + (lower_x - upper_x) * (y - upper_y) / (lower_y - upper_y).max(0.1)
}

/// Whether the arrow of a message ends in a row with this fate.
fn is_end(fate: Fate) -> bool {
    !matches!(fate, Fate::Delayed | Fate::Released | Fate::Duplicated)
}

/// Draws a diamond for a client, a clock for a timer, a crossed circle for a crash, a dot for a restart, or a square.
pub(crate) fn draw_node_event(canvas: &mut Canvas, (x, y): Point, event: NodeEvent, color: &str) {
    match event {
        NodeEvent::Client => {
            canvas.polygon(&[(x, y - 7.0), (x + 7.0, y), (x, y + 7.0), (x - 7.0, y)], color, color);
        }
        NodeEvent::Timer => {
            canvas.circle((x, y), 7.0, canvas::BACKGROUND_COLOR, color);
            canvas.line(&[(x, y - 5.0), (x, y), (x + 4.0, y)], color, SOLID_LINE);
        }
        NodeEvent::Crash => {
            canvas.circle((x, y), 8.0, canvas::BACKGROUND_COLOR, canvas::BAD_COLOR);
            canvas.cross((x, y), 5.0, canvas::BAD_COLOR);
        }
        NodeEvent::Restart => canvas.circle((x, y), 6.0, canvas::GOOD_COLOR, canvas::GOOD_COLOR),
        NodeEvent::Other => canvas.rectangle((x - 5.0, y - 5.0), (10.0, 10.0), color, color),
    }
}
