//! Pixels in a terminal: a cell has two, one above the other, drawn with half blocks.
//!
//! Edges of cards are on the borders of cells, and half blocks are only for small and moving things: some terminals
//! draw them from the font, with gaps between them. Without background colors or half blocks, lines are made of
//! characters.

use crate::diagram::placement::Point;
use crate::tui::theme::{Theme, mix};
use ratatui::style::{Color, Style};
use ratatui::{buffer::Buffer, layout::Position, layout::Rect};

/// The digits and an n, each 3 pixels wide and 5 high.
const GLYPHS: &str = "####.##.##.####.#.##..#..#.######..#####..######..####..#####.##.####..#..#####..###..####\
    ####..####.#######..#..#..#..#####.#####.########.####..####......##.#.##.#";

pub fn glyph(ch: u8) -> &'static str {
    &GLYPHS[usize::from(ch.wrapping_sub(b'0')).min(10) * 15..][..15]
}

/// A line from one point to another, in pixels.
#[derive(Clone, Copy, Debug)]
pub struct Segment {
    pub start: Point,
    pub end: Point,
}

impl Segment {
    /// The point after this part of its length, from 0 to 1.
    pub fn at(self, part: f32) -> Point {
        let (across, down) = self.direction();
        (self.start.0 + across * part, self.start.1 + down * part)
    }

    pub fn direction(self) -> Point {
        (self.end.0 - self.start.0, self.end.1 - self.start.1)
    }

    /// The cells that it passes, from its start to its end: one in each column or in each row.
    pub fn cells(self) -> impl Iterator<Item = Position> {
        let (across, down) = self.direction();
        let steps = across.abs().max(down.abs() / 2.0).ceil().max(1.0) as usize;
        let point = move |step: usize| self.at(step as f32 / steps as f32);
        let mut last = None;
        let cells = (0..=steps).map(point).map(|(x, y)| Position::new(x as u16, y as u16 / 2));
        cells.filter(move |cell| last.replace(*cell) != Some(*cell))
    }
}

#[derive(Clone)]
struct CanvasCell {
    pixels: [Color; 2],
    mark: Option<(char, Style)>,
}

pub struct Canvas {
    area: Rect,
    theme: Theme,
    dots: Vec<CanvasCell>,
}

impl Canvas {
    pub fn new(area: Rect, theme: Theme) -> Canvas {
        let empty = CanvasCell { pixels: [theme.colors.background; 2], mark: None };
        Canvas { area, theme, dots: vec![empty; area.area() as usize] }
    }

    fn dot(&mut self, x: i32, y: i32) -> Option<&mut CanvasCell> {
        let (column, row) = (x - i32::from(self.area.x), y.div_euclid(2) - i32::from(self.area.y));
        let (wide, high) = (i32::from(self.area.width), i32::from(self.area.height));
        let is_on = (0..wide).contains(&column) && (0..high).contains(&row);
        is_on.then(|| &mut self.dots[(row * wide + column) as usize])
    }

    /// Colors the pixels between two corners. `rule` says how much of each is covered.
    pub fn shade(&mut self, (from, to): (Point, Point), color: Color, rule: impl Fn(Point) -> f32) {
        if !self.theme.has_pixels() {
            return;
        }
        for y in from.1.floor() as i32..to.1.ceil() as i32 {
            for x in from.0.floor() as i32..to.0.ceil() as i32 {
                let Some(dot) = self.dot(x, y) else { continue };
                let share = rule((x as f32 + 0.5, y as f32 + 0.5));
                if share > 0.0 {
                    let pixel = &mut dot.pixels[y.rem_euclid(2) as usize];
                    *pixel = mix(*pixel, color, share);
                }
            }
        }
    }

    pub fn fill(&mut self, part: Rect, color: Color) {
        for at in part.positions() {
            if let Some(dot) = self.dot(at.x.into(), i32::from(at.y) * 2) {
                (dot.pixels, dot.mark) = ([color; 2], None);
            }
        }
    }

    pub fn mark(&mut self, (x, y): Point, ch: &str, style: Style) {
        if let Some(dot) = self.dot(x.floor() as i32, y.floor() as i32) {
            dot.mark = ch.chars().next().map(|ch| (ch, style));
        }
    }

    /// A line of characters. A flat one has them in every other column.
    fn draw_dotted(&mut self, line: Segment, (mark, style): (&str, Style)) {
        let (across, down) = line.direction();
        let is_sparse = across.abs() > down.abs();
        for at in line.cells() {
            let Some(dot) = self.dot(at.x.into(), i32::from(at.y) * 2) else { continue };
            if !is_sparse || at.x % 2 == 0 {
                dot.mark = mark.chars().next().map(|ch| (ch, style));
            }
        }
    }

    /// A line, at most two pixels wide, or made of characters.
    pub fn draw_line(&mut self, line: Segment, width: f32, color: Color, mark: (&str, Style)) {
        let (Segment { start: from, end: to }, way) = (line, line.direction());
        if !self.theme.has_pixels() {
            return self.draw_dotted(line, mark);
        }
        let (length, reach) = ((way.0 * way.0 + way.1 * way.1).max(0.01), width + 1.0);
        let min = (from.0.min(to.0) - reach, from.1.min(to.1) - reach);
        let max = (from.0.max(to.0) + reach, from.1.max(to.1) + reach);
        let share = |(x, y): Point| {
            let far = (((x - from.0) * way.0 + (y - from.1) * way.1) / length).clamp(0.0, 1.0);
            let (across, down) = (x - from.0 - way.0 * far, y - from.1 - way.1 * far);
            (width / 2.0 + 0.5 - (across * across + down * down).sqrt()).clamp(0.0, 1.0)
        };
        // Only the pixels near the line.
        let (steep, rows) = (way.1.abs().max(0.01), min.1.floor() as i32..max.1.ceil() as i32);
        for y in rows.map(|row| row as f32) {
            let middle = from.0 + way.0 * (y + 0.5 - from.1) / way.1.signum() / steep;
            let around = 1.0 + reach * length.sqrt() / steep;
            let (left, right) = ((middle - around).max(min.0), (middle + around).min(max.0));
            self.shade(((left, y), (right, y + 1.0)), color, share);
        }
    }

    /// Draws a scaled bitmap of `#` and `.`, `wide` pixels wide, at a column and half row. Without half
    /// blocks, only pixels that fill whole cells are drawn.
    pub fn stamp(&mut self, at: (u16, u16), (bitmap, wide): (&str, usize), scale: usize, color: Color) {
        let (is_fine, has_backgrounds) = (self.theme.glyphs.is_unicode, self.theme.has_backgrounds());
        let top = if is_fine { at.1 } else { at.1 / 2 * 2 };
        for (index, _) in bitmap.bytes().enumerate().filter(|(_, dot)| *dot == b'#') {
            for pixel in (0..scale * scale).filter(|_| is_fine || scale == 2) {
                let x = i32::from(at.0) + (index % wide * scale + pixel % scale) as i32;
                let y = i32::from(top) + (index / wide * scale + pixel / scale) as i32;
                let Some(dot) = self.dot(x, y) else { continue };
                dot.mark = (!is_fine && !has_backgrounds).then_some(('#', Style::new()));
                if is_fine || has_backgrounds {
                    dot.pixels[y.rem_euclid(2) as usize] = color;
                }
            }
        }
    }

    /// Writes the pixels to the buffer. An empty cell keeps its text color, so that unchanged cells are not sent
    /// again.
    pub fn render(&self, buffer: &mut Buffer) {
        let (background, has_backgrounds) = (self.theme.colors.background, self.theme.has_backgrounds());
        for (dot, at) in self.dots.iter().zip(self.area.positions()) {
            let ([above, below], cell) = (dot.pixels, &mut buffer[at]);
            match dot.mark {
                Some((ch, style)) if above == below => cell.set_char(ch).set_style(style).set_bg(below),
                _ if above == below && (has_backgrounds || above == background) => {
                    cell.set_symbol(" ").set_bg(below)
                }
                // Of the two colors in a cell, one is the background; without background colors there is only one.
                _ if has_backgrounds => cell.set_symbol("▀").set_fg(above).set_bg(below),
                _ if above == background => cell.set_symbol("▄"),
                _ if below == background => cell.set_symbol("▀"),
                _ => cell.set_symbol("█"),
            };
        }
    }
}
