//! Renders the screen as SVG: a path for each background color, and a text element for each run of characters
//! in one style.
//!
//! Identical rows are defined once for all frames. Colors are CSS classes defined per theme, so the same
//! image can be dark on screen and light on paper.

use crate::model::text::join;
use ratatui::buffer::{Buffer, Cell, CellWidth};
use ratatui::style::{Color, Modifier};
use std::collections::BTreeMap;
use std::fmt::Write as _;

/// Width and height of a cell, in pixels.
pub const CELL: (u32, u32) = (10, 20);
/// The font size, and the distance of the baseline from the top of the row.
pub const SIZE: f64 = 16.6;
const BASELINE: u32 = 15;
/// Monospaced fonts, also for Chinese.
pub const FONTS: &str = "DejaVu Sans Mono, Menlo, Consolas, Noto Sans Mono CJK SC, monospace";

/// A color in SVG; `None` for the terminal's own.
pub fn color(color: Color) -> Option<String> {
    rgb(color).map(|rgb| format!("#{rgb:06x}"))
}

fn rgb(color: Color) -> Option<u32> {
    let Color::Rgb(red, green, blue) = color else { return None };
    Some(u32::from_be_bytes([0, red, green, blue]))
}

type Shades<const THEMES: usize> = [Option<u32>; THEMES]; // a color in each theme

/// The distinct rows of a set of frames, each of which is drawn in every theme.
pub struct Rows<const THEMES: usize> {
    background: Shades<THEMES>,
    row_ids: BTreeMap<String, usize>,
    classes: BTreeMap<Shades<THEMES>, usize>,
    /// The last frame, with the numbers of its rows. Most rows are the same in the next one.
    previous: Option<([Buffer; THEMES], Vec<usize>)>,
}

struct Pixels<'a, const THEMES: usize> {
    pixels: [Shades<THEMES>; 2],
    cell: &'a Cell,
    style: (Shades<THEMES>, Modifier),
    is_blank: bool,
    is_solid: bool,
}

impl<const THEMES: usize> Rows<THEMES> {
    /// `background` is each theme's background color, which needs no path.
    pub fn new(background: [Color; THEMES]) -> Self {
        let background = background.map(rgb);
        Rows { background, row_ids: BTreeMap::new(), classes: BTreeMap::new(), previous: None }
    }

    /// Adds a screen that was drawn once in each theme. Returns the numbers of its rows, 0 for an empty one.
    pub fn add(&mut self, painted: [Buffer; THEMES]) -> Vec<usize> {
        let previous = self.previous.take().filter(|(frame, _)| frame[0].area == painted[0].area);
        let number = |row: usize| match &previous {
            Some((frame, numbers)) if cells(frame, row) == cells(&painted, row) => numbers[row],
            _ => self.row(cells(&painted, row)),
        };
        let numbers: Vec<usize> = (0..painted[0].area.height.into()).map(number).collect();
        self.previous = Some((painted, numbers.clone()));
        numbers
    }

    fn row(&mut self, cells: [&[Cell]; THEMES]) -> usize {
        let dot = |column: usize| {
            let (mut above, mut below, mut text) = ([None; THEMES], [None; THEMES], [None; THEMES]);
            for (theme, row) in cells.iter().enumerate() {
                let cell = &row[column];
                (below[theme], text[theme]) = (rgb(cell.bg), rgb(cell.fg));
                above[theme] = if cell.symbol() == "▀" { text[theme] } else { below[theme] };
            }
            let cell = &cells[0][column];
            let (is_blank, is_solid) = (matches!(cell.symbol(), "▀" | " "), above == below);
            Pixels { pixels: [above, below], cell, style: (text, cell.modifier), is_blank, is_solid }
        };
        let dots: Vec<_> = (0..cells[0].len()).map(dot).collect();
        let text = self.background_paths(&dots) + &self.text_elements(&dots);
        let next = self.row_ids.len() + 1;
        if text.is_empty() { 0 } else { *self.row_ids.entry(text).or_insert(next) }
    }

    fn class(&mut self, shades: &Shades<THEMES>) -> usize {
        let next = self.classes.len();
        *self.classes.entry(*shades).or_insert(next)
    }

    fn background_paths(&mut self, dots: &[Pixels<'_, THEMES>]) -> String {
        let half = CELL.1 / 2;
        let mut paths: BTreeMap<usize, String> = BTreeMap::new();
        for (of, top, high) in [(0, 0, CELL.1), (0, 0, half), (1, half, half)] {
            let mut x = 0;
            let same =
                |left: &Pixels<'_, THEMES>, right: &Pixels<'_, THEMES>| left.pixels[of] == right.pixels[of];
            for run in dots.chunk_by(|left, right| same(left, right) && left.is_solid == right.is_solid) {
                let (shades, wide) = (&run[0].pixels[of], run.len() as u32 * CELL.0);
                if run[0].is_solid == (high > half) && *shades != self.background {
                    let path = paths.entry(self.class(shades)).or_default();
                    // A little higher than the row, so that there is no gap between rows.
                    let _ = write!(path, "M{x} {top}h{wide}v{high}.4h-{wide}");
                }
                x += wide;
            }
        }
        let path = |(class, path): (usize, String)| format!("<path class=\"c{class}\" d=\"{path}\"/>");
        paths.into_iter().map(path).collect()
    }

    fn text_elements(&mut self, dots: &[Pixels<'_, THEMES>]) -> String {
        let (mut svg, mut column) = (String::new(), 0);
        while column < dots.len() {
            let first = &dots[column];
            if first.is_blank {
                column += 1;
                continue;
            }
            let (mut text, mut positions) = (String::new(), Vec::new());
            while let Some(dot) = dots.get(column).filter(|dot| dot.is_blank || dot.style == first.style) {
                // A blank belongs to a run only if that continues after it.
                let continues = |next: &Pixels<'_, THEMES>| !next.is_blank && next.style == first.style;
                if dot.is_blank && !dots.get(column + 1).is_some_and(continues) {
                    break;
                }
                text.push_str(if dot.is_blank { " " } else { dot.cell.symbol() });
                positions.push(column as u32 * CELL.0);
                column += usize::from(dot.cell.cell_width().max(1));
            }
            // Each wide character has its own position, as its width depends on the font.
            let columns = column as u32 - positions[0] / CELL.0;
            let x_attribute = match columns as usize == positions.len() {
                true => format!("{}\" textLength=\"{}", positions[0], columns * CELL.0),
                false => join(positions, " "),
            };
            let bold = if first.style.1.contains(Modifier::BOLD) { " b" } else { "" };
            let is_crossed_out = first.style.1.contains(Modifier::CROSSED_OUT);
            let line = if is_crossed_out { " text-decoration=\"line-through\"" } else { "" };
            let class = self.class(&first.style.0);
            let text = text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
            let _ = write!(
                svg,
                "<text class=\"c{class}{bold}\" y=\"{BASELINE}\" x=\"{x_attribute}\"{line}>{text}</text>"
            );
        }
        svg
    }

    /// All rows, for `<use href="#r1"/>`.
    pub fn defs(&self) -> String {
        let mut rows: Vec<(&String, &usize)> = self.row_ids.iter().collect();
        rows.sort_by_key(|(_, number)| **number);
        rows.iter().map(|(text, number)| format!("<g id=\"r{number}\">{text}</g>\n")).collect()
    }

    /// The colors of a theme as CSS.
    pub fn colors(&self, theme: usize) -> String {
        let rule = |(shades, class): (&Shades<THEMES>, &usize)| {
            Some(format!(".c{class}{{fill:#{:06x}}}", shades.get(theme)?.as_ref()?))
        };
        self.classes.iter().filter_map(rule).collect()
    }
}

/// One row of a frame, in each theme.
fn cells<const THEMES: usize>(frame: &[Buffer; THEMES], row: usize) -> [&[Cell]; THEMES] {
    let columns = usize::from(frame[0].area.width);
    frame.each_ref().map(|buffer| &buffer.content[row * columns..][..columns])
}

pub fn uses(rows: &[usize]) -> String {
    let rows = rows.iter().zip(0..).filter(|(number, _)| **number > 0);
    rows.map(|(number, row)| format!("<use href=\"#r{number}\" y=\"{}\"/>", row * CELL.1)).collect()
}
