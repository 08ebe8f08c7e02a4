//! Turns the columns of a row into pixels, and finds the place of its label.
//!
//! A label of arrows stands above them, next to the node that they have in common, and on their side of every wall. That
//! of a mark stands beside it, on a side where it touches no lane and no wall.

use crate::diagram::export::canvas::{Anchor, text_width};
use crate::diagram::export::phases::{LabelTarget, Shapes};
use std::ops::Range;

/// The width of a column beside a lane or a wall, where marks stand side by side.
pub(super) const MARK_WIDTH: f32 = 15.0;
/// The distance of a label from the middle of its mark.
pub(super) const LABEL_GAP: f32 = 12.0;
/// The least distance of a label from a lane or a wall that it does not belong to.
const CLEARANCE: f32 = 4.0;
/// How far a label is above its arrow, and how far if it must also clear the marks at the arrow's ends.
const LABEL_LIFT: f32 = 10.5;
const OVERHANG_LIFT: f32 = 13.0;
/// The least distance between the middles of two labels, one above the other.
const LINE_HEIGHT: f32 = 16.0;
/// The distance from the first lane to the last that leaves room for the results on a slide.
const LANES_WIDTH: f32 = 720.0;
/// The least and the greatest usual distance between two lanes.
const MIN_PITCH: f32 = 130.0;
const MAX_PITCH: f32 = 240.0;

/// The horizontal positions of the lanes.
#[derive(Clone, Copy)]
pub(super) struct Grid {
    pub first_lane_x: f32,
    lanes: usize,
    /// The distance between two lanes, in pixels and in columns.
    pitch: f32,
    pitch_columns: usize,
}

pub(super) struct PlacedLabel<'a> {
    pub text: &'a str,
    /// The room that is kept for it. A text is narrower than that, so it moves up to its anchor.
    pub x_range: Range<f32>,
    pub anchor: Anchor,
    /// How far it is above the middle of its row.
    pub height_above_row: f32,
}

impl<'a> PlacedLabel<'a> {
    fn new(text: &'a str, x: f32, anchor: Anchor, height_above_row: f32) -> PlacedLabel<'a> {
        let width = text_width(text);
        let start = x - width * share_before(anchor);
        PlacedLabel { text, x_range: start..start + width, anchor, height_above_row }
    }

    /// The position of its anchor.
    pub fn x(&self) -> f32 {
        self.x_range.start + length(&self.x_range) * share_before(self.anchor)
    }
}

impl Grid {
    /// A grid whose first lane is at 0.
    pub fn new(lanes: usize, pitch_columns: usize, least_pitch: f32) -> Grid {
        let usual_pitch = (LANES_WIDTH / (lanes - 1).max(1) as f32).clamp(MIN_PITCH, MAX_PITCH);
        Grid { first_lane_x: 0.0, lanes, pitch: usual_pitch.max(least_pitch), pitch_columns }
    }

    pub fn lane_x(self, index: usize) -> f32 {
        self.first_lane_x + self.pitch * index as f32
    }

    /// The number of half pitches from the left edge to the lane or wall that is nearest to a column.
    fn half_pitches(self, column: u16) -> f32 {
        (2.0 * f32::from(column) / self.pitch_columns as f32).round()
    }

    /// The position of that lane or wall.
    pub fn nearest_lane_or_wall_x(self, column: u16) -> f32 {
        self.first_lane_x + (self.half_pitches(column) - 1.0) * self.pitch / 2.0
    }

    /// The position of a column that is on or beside a lane or a wall.
    pub fn column_x(self, column: u16) -> f32 {
        let offset = f32::from(column) - self.half_pitches(column) * self.pitch_columns as f32 / 2.0;
        self.nearest_lane_or_wall_x(column) + offset * MARK_WIDTH
    }

    /// The best form of a row's label that has room, or else its last one. `None` if it has no label.
    pub fn place_label(self, shapes: &Shapes) -> Option<PlacedLabel<'_>> {
        match shapes.label_target {
            LabelTarget::Arrows { left, common_end, right } => self.above_arrows(
                shapes,
                self.column_x(left)..self.column_x(right),
                self.column_x(common_end),
            ),
            LabelTarget::Node { column } => self.beside_marks(shapes, self.column_x(column)),
            LabelTarget::Cluster => {
                let middle = self.lane_x(0).midpoint(self.lane_x(self.lanes - 1));
                Some(PlacedLabel::new(shapes.label_forms.first()?, middle, Anchor::Middle, 0.0))
            }
        }
    }

    fn above_arrows(self, shapes: &Shapes, line: Range<f32>, hub: f32) -> Option<PlacedLabel<'_>> {
        let (room_left, room_right) = (hub - line.start - LABEL_GAP, line.end - hub - LABEL_GAP);
        let between_walls = free_range(&line, self.walls(shapes));

        // An arrow to the nearest wall is too short for most labels, so its label may be twice as long.
        let room = length(&line).max(self.pitch - 2.0 * MARK_WIDTH);
        let text = fitting_form(shapes, room.min(length(&between_walls)))?;
        let width = text_width(text);
        if width <= room_right {
            return Some(PlacedLabel::new(text, hub + LABEL_GAP, Anchor::Start, LABEL_LIFT));
        }
        if width <= room_left {
            return Some(PlacedLabel::new(text, hub - LABEL_GAP, Anchor::End, LABEL_LIFT));
        }

        let middle = line.start.midpoint(line.end);
        let x = middle.min(between_walls.end - width / 2.0).max(between_walls.start + width / 2.0);
        Some(PlacedLabel::new(text, x, Anchor::Middle, OVERHANG_LIFT))
    }

    fn beside_marks(self, shapes: &Shapes, lane: f32) -> Option<PlacedLabel<'_>> {
        let marks = shapes.symbols.keys().map(|column| self.column_x(*column));
        let taken = marks.clone().fold(lane, f32::min) - LABEL_GAP..marks.fold(lane, f32::max) + LABEL_GAP;
        let lanes = (0..self.lanes).map(|index| self.lane_x(index));
        let free = free_range(&taken, lanes.chain(self.walls(shapes)));
        let (room_left, room_right) = (taken.start - free.start, free.end - taken.end);

        // The margins have any amount of room, but a label there makes the drawing wider.
        let text = fitting_form(shapes, room_left.max(room_right).min(2.0 * self.pitch))?;
        let goes_right = if text_width(text) <= room_left.min(room_right) {
            room_right.is_finite() || room_left.is_infinite()
        } else {
            room_right >= room_left
        };
        let (x, anchor) = if goes_right { (taken.end, Anchor::Start) } else { (taken.start, Anchor::End) };
        Some(PlacedLabel::new(text, x, anchor, 0.0))
    }

    fn walls(self, shapes: &Shapes) -> impl Iterator<Item = f32> {
        shapes.partition_wall_columns.iter().map(move |wall| self.column_x(*wall))
    }
}

/// Raises each label that would touch the one in the next row, as one beside a mark does above that of an arrow.
pub(super) fn separate_labels(labels: &mut [Option<PlacedLabel<'_>>], row_height: f32) {
    for row in (1..labels.len()).rev() {
        if let [Some(upper), Some(lower)] = &mut labels[row - 1..=row]
            && upper.x_range.start < lower.x_range.end
            && lower.x_range.start < upper.x_range.end
        {
            upper.height_above_row =
                upper.height_above_row.max(lower.height_above_row + LINE_HEIGHT - row_height);
        }
    }
}

fn fitting_form(shapes: &Shapes, room: f32) -> Option<&str> {
    let fitting = shapes.label_forms.iter().find(|form| text_width(form) <= room);
    fitting.or(shapes.label_forms.last()).map(String::as_str)
}

/// Widens a range up to the nearest of these lines on each side. Without one, it is endless there.
fn free_range(range: &Range<f32>, lines: impl Iterator<Item = f32>) -> Range<f32> {
    let mut free = f32::NEG_INFINITY..f32::INFINITY;
    for line in lines {
        if line <= range.start {
            free.start = free.start.max(line + CLEARANCE);
        } else if line >= range.end {
            free.end = free.end.min(line - CLEARANCE);
        }
    }
    free
}

fn length(range: &Range<f32>) -> f32 {
    range.end - range.start
}

/// The share of a text's width that is to the left of its anchor.
fn share_before(anchor: Anchor) -> f32 {
    match anchor {
        Anchor::Start => 0.0,
        Anchor::Middle => 0.5,
        Anchor::End => 1.0,
    }
}
