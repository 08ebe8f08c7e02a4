//! Thin lines of Braille dots, of which a cell has two across and four down. In ASCII, a line has a character for each
//! cell.
//!
//! Each cell remembers whose lines pass through it, so that a label can keep off the lines of others.

use crate::model::NodeId;
use crate::tui::widgets::paint::Painter;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;

const DOTS_ACROSS: u16 = 2;
const DOTS_DOWN: u16 = 4;
/// The Braille pattern without dots, and the bit of each dot by its row and column.
const BLANK: u32 = 0x2800;
const BITS: [[u8; 2]; 4] = [[0x01, 0x08], [0x02, 0x10], [0x04, 0x20], [0x40, 0x80]];

/// A position on the screen, in dots. They are as far apart across as down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Dot {
    pub x: u16,
    pub y: u16,
}

impl Dot {
    pub fn corner_of(cell: Position) -> Dot {
        Dot { x: cell.x * DOTS_ACROSS, y: cell.y * DOTS_DOWN }
    }

    pub fn middle_of(area: Rect) -> Dot {
        Dot { x: (area.x + area.right()) * DOTS_ACROSS / 2, y: (area.y + area.bottom()) * DOTS_DOWN / 2 }
    }

    pub fn cell(self) -> Position {
        Position::new(self.x / DOTS_ACROSS, self.y / DOTS_DOWN)
    }
}

/// The dots of a straight line. They are the same in both directions.
pub fn dots_between(start: Dot, end: Dot) -> Vec<Dot> {
    if end < start {
        let mut dots = dots_between(end, start);
        dots.reverse();
        return dots;
    }

    let steps = start.x.abs_diff(end.x).max(start.y.abs_diff(end.y)).max(1);
    let mut dots = Vec::with_capacity(usize::from(steps) + 1);
    for step in 0..=steps {
        let share = f32::from(step) / f32::from(steps);
        dots.push(Dot { x: blend(start.x, end.x, share), y: blend(start.y, end.y, share) });
    }
    dots
}

/// The coordinate at this share of the way from one to another.
fn blend(from: u16, to: u16, share: f32) -> u16 {
    let exact = f32::from(from) + (f32::from(to) - f32::from(from)) * share;
    // This runs for every dot, and `round` is a library call on many processors.
    (exact + 0.5) as u16
}

/// A set of lines, as bits: one for each link between two nodes, and the highest for the partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineSet(u64);

impl LineSet {
    pub const NONE: LineSet = LineSet(0);
    pub const ALL: LineSet = LineSet(u64::MAX);
    pub const PARTITION: LineSet = LineSet(1 << 63);

    /// The link between two nodes, in either direction.
    pub fn link(from: NodeId, to: NodeId) -> LineSet {
        let low = from.index().min(to.index());
        let high = from.index().max(to.index());
        // The pairs are numbered row by row in a triangle.
        LineSet(1 << (high * (high + 1) / 2 + low))
    }

    fn union(self, others: LineSet) -> LineSet {
        LineSet(self.0 | others.0)
    }

    /// Whether every line of `others` is in this set.
    pub fn includes(self, others: LineSet) -> bool {
        others.0 & !self.0 == 0
    }
}

/// How a line is drawn.
#[derive(Clone, Copy, Debug)]
pub struct Stroke {
    pub line_id: LineSet,
    pub style: Style,
    /// Whether every other dot is left out, which looks faint without colors too.
    pub is_dotted: bool,
    /// The character that the line is made of without Unicode.
    pub ascii: char,
}

#[derive(Clone, Copy, Default)]
struct LineCell {
    /// The bits of the Braille pattern.
    dots: u8,
    owners: LineSet,
    /// The index of the last stroke that has a dot here.
    stroke: u16,
}

/// The lines in an area.
pub struct LineCanvas {
    area: Rect,
    cells: Vec<LineCell>,
    strokes: Vec<Stroke>,
}

impl LineCanvas {
    pub fn new(area: Rect) -> LineCanvas {
        LineCanvas { area, cells: vec![LineCell::default(); area.area() as usize], strokes: Vec::new() }
    }

    fn index_of(&self, cell: Position) -> usize {
        usize::from(cell.y - self.area.y) * usize::from(self.area.width) + usize::from(cell.x - self.area.x)
    }

    /// Adds a line. A sparse one owns the cells of the dots that it leaves out, too.
    pub fn draw(&mut self, dots: &[Dot], stroke: Stroke) {
        let stroke_index = self.strokes.len() as u16;
        self.strokes.push(stroke);
        for (step, dot) in dots.iter().enumerate() {
            if !self.area.contains(dot.cell()) {
                continue;
            }
            let index = self.index_of(dot.cell());
            let cell = &mut self.cells[index];
            cell.owners = cell.owners.union(stroke.line_id);
            if !stroke.is_dotted || step % 2 == 0 {
                cell.dots |= BITS[usize::from(dot.y % DOTS_DOWN)][usize::from(dot.x % DOTS_ACROSS)];
                cell.stroke = stroke_index;
            }
        }
    }

    /// The lines that pass through a part of one row.
    pub fn lines_through(&self, part: Rect) -> LineSet {
        self.cells_in(part).iter().map(|cell| cell.owners).fold(LineSet::NONE, LineSet::union)
    }

    /// Whether no line passes through a part of one row.
    pub fn is_empty(&self, part: Rect) -> bool {
        self.cells_in(part).iter().all(|cell| cell.owners == LineSet::NONE)
    }

    fn cells_in(&self, part: Rect) -> &[LineCell] {
        let part = part.intersection(self.area);
        if part.is_empty() {
            return &[];
        }
        &self.cells[self.index_of(part.as_position())..][..part.width.into()]
    }

    /// Writes the lines over an empty area.
    pub fn render(&self, painter: &mut Painter<'_>) {
        painter.clear(self.area, painter.theme.background);
        for (cell, at) in self.cells.iter().zip(self.area.positions()).filter(|(cell, _)| cell.dots != 0) {
            let stroke = self.strokes[usize::from(cell.stroke)];
            let braille = char::from_u32(BLANK + u32::from(cell.dots)).unwrap_or(stroke.ascii);
            let symbol = if painter.theme.glyphs.is_unicode { braille } else { stroke.ascii };
            painter.buffer[at].set_char(symbol).set_style(stroke.style);
        }
    }
}
