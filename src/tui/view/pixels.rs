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

    /// Never 0, so that one can divide by it.
    fn squared_length(self) -> f32 {
        let (across, down) = self.direction();
        (across * across + down * down).max(0.01)
    }

    /// The distance to its nearest point.
    fn distance(self, (x, y): Point) -> f32 {
        let (start_x, start_y) = self.start;
        let (across, down) = self.direction();
        let along = (((x - start_x) * across + (y - start_y) * down) / self.squared_length()).clamp(0.0, 1.0);
        let off_x = x - start_x - across * along;
        let off_y = y - start_y - down * along;
        (off_x * off_x + off_y * off_y).sqrt()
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
        let at = Position::new(u16::try_from(x).ok()?, u16::try_from(y.div_euclid(2)).ok()?);
        if !self.area.contains(at) {
            return None;
        }
        let row = usize::from(at.y - self.area.y);
        self.dots.get_mut(row * usize::from(self.area.width) + usize::from(at.x - self.area.x))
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
                dot.pixels = [color; 2];
                dot.mark = None;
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
        if !self.theme.has_pixels() {
            return self.draw_dotted(line, mark);
        }
        let (start_x, start_y) = line.start;
        let (end_x, end_y) = line.end;
        let (across, down) = line.direction();
        let reach = width + 1.0;

        // Only the pixels near the line are looked at. In a row, a flat line has more of them.
        let height = down.abs().max(0.01);
        let around = 1.0 + reach * line.squared_length().sqrt() / height;
        let top = (start_y.min(end_y) - reach).floor() as i32;
        let bottom = (start_y.max(end_y) + reach).ceil() as i32;
        for y in (top..bottom).map(|row| row as f32) {
            let middle = start_x + across * (y + 0.5 - start_y) / down.signum() / height;
            let left = (middle - around).max(start_x.min(end_x) - reach);
            let right = (middle + around).min(start_x.max(end_x) + reach);
            self.shade(((left, y), (right, y + 1.0)), color, |point| {
                (width / 2.0 + 0.5 - line.distance(point)).clamp(0.0, 1.0)
            });
        }
    }

    /// Draws a scaled bitmap of `#` and `.`, `wide` pixels wide, at a column and half row. Without half
    /// blocks, only pixels that fill whole cells are drawn.
    pub fn stamp(&mut self, at: (u16, u16), (bitmap, wide): (&str, usize), scale: usize, color: Color) {
        let has_half_blocks = self.theme.glyphs.is_unicode;
        if !has_half_blocks && scale != 2 {
            return;
        }
        let can_color = has_half_blocks || self.theme.has_backgrounds();
        let (left, top) = at;
        let top = if has_half_blocks { top } else { top / 2 * 2 };

        for (index, _) in bitmap.match_indices('#') {
            for pixel in 0..scale * scale {
                let x = i32::from(left) + (index % wide * scale + pixel % scale) as i32;
                let y = i32::from(top) + (index / wide * scale + pixel / scale) as i32;
                let Some(dot) = self.dot(x, y) else { continue };
                if can_color {
                    dot.mark = None;
                    dot.pixels[y.rem_euclid(2) as usize] = color;
                } else {
                    dot.mark = Some(('#', Style::new()));
                }
            }
        }
    }

    /// Writes the pixels to the buffer. An empty cell keeps its text color, so that unchanged cells are not sent
    /// again.
    pub fn render(&self, buffer: &mut Buffer) {
        let background = self.theme.colors.background;
        let has_backgrounds = self.theme.has_backgrounds();
        for (dot, at) in self.dots.iter().zip(self.area.positions()) {
            let [above, below] = dot.pixels;
            let cell = &mut buffer[at];
            if let Some((ch, style)) = dot.mark
                && above == below
            {
                cell.set_char(ch).set_style(style).set_bg(below);
            } else if above == below && (has_backgrounds || above == background) {
                cell.set_symbol(" ").set_bg(below);
            } else if has_backgrounds {
                cell.set_symbol("▀").set_fg(above).set_bg(below);
            } else if above == background {
                // Without background colors, a cell has only one color.
                cell.set_symbol("▄");
            } else if below == background {
                cell.set_symbol("▀");
            } else {
                cell.set_symbol("█");
            }
        }
    }
}
