//! Renders the screen as SVG: a path for each background color, and a text element for each run of characters
//! in one style.
//!
//! Identical rows are defined once for all frames. Colors are CSS classes defined per theme, so the same
//! image can be dark on screen and light on paper.

use crate::util::text::join;
use ratatui::buffer::{Buffer, Cell, CellWidth};
use ratatui::style::{Color, Modifier};
use std::collections::BTreeMap;
use std::fmt::Write as _;

/// Width and height of a cell, in pixels.
pub const CELL_PIXELS: (u32, u32) = (CELL_WIDTH, CELL_HEIGHT);
const CELL_WIDTH: u32 = 10;
const CELL_HEIGHT: u32 = 20;
/// The font size, in pixels.
pub const FONT_SIZE: f64 = 16.6;
/// The distance of the baseline from the top of the row.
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

/// The value of one color in each theme. `None` is the terminal's own color.
type Shades<const THEMES: usize> = [Option<u32>; THEMES];

/// The distinct rows of a set of frames, each of which is drawn in every theme.
pub struct DistinctRows<const THEMES: usize> {
    background: Shades<THEMES>,
    /// The number of each distinct row, by its SVG.
    row_numbers_by_svg: BTreeMap<String, usize>,
    /// The number of the CSS class for each color.
    classes: BTreeMap<Shades<THEMES>, usize>,
    /// The last frame. Most rows are the same in the next one.
    previous: Option<Frame<THEMES>>,
}

/// A screen that was drawn once in each theme, and the numbers of its rows.
struct Frame<const THEMES: usize> {
    buffers: [Buffer; THEMES],
    row_numbers: Vec<usize>,
}

#[derive(PartialEq)]
struct TextStyle<const THEMES: usize> {
    color: Shades<THEMES>,
    modifier: Modifier,
}

/// A cell with its colors in all themes. Pictures use `▀` to give the two halves of a cell different colors.
struct ThemedCell<'a, const THEMES: usize> {
    /// The cell in the first theme. Its character and its modifiers are the same in all.
    source: &'a Cell,
    upper: Shades<THEMES>,
    lower: Shades<THEMES>,
    style: TextStyle<THEMES>,
    /// Whether there is no character to draw.
    is_blank: bool,
}

impl<'a, const THEMES: usize> ThemedCell<'a, THEMES> {
    fn new(cells: [&'a Cell; THEMES]) -> Self {
        let cell = cells[0];
        ThemedCell {
            source: cell,
            upper: cells.map(|cell| rgb(if cell.symbol() == "▀" { cell.fg } else { cell.bg })),
            lower: cells.map(|cell| rgb(cell.bg)),
            style: TextStyle { color: cells.map(|cell| rgb(cell.fg)), modifier: cell.modifier },
            is_blank: matches!(cell.symbol(), "▀" | " "),
        }
    }

    /// The color of a band, or `None` if the cell has no such band. A cell is either whole or two halves.
    fn shades(&self, band: Band) -> Option<&Shades<THEMES>> {
        let is_solid = self.upper == self.lower;
        match band {
            Band::Whole if is_solid => Some(&self.upper),
            Band::Upper if !is_solid => Some(&self.upper),
            Band::Lower if !is_solid => Some(&self.lower),
            _ => None,
        }
    }

    fn has_text_in(&self, style: &TextStyle<THEMES>) -> bool {
        !self.is_blank && self.style == *style
    }
}

/// A horizontal stripe of a row's background.
#[derive(Clone, Copy, PartialEq)]
enum Band {
    Whole,
    Upper,
    Lower,
}

/// Characters in one style that follow each other.
#[derive(Default)]
struct TextRun {
    text: String,
    /// The x coordinate of each character.
    positions: Vec<u32>,
    /// The number of cells that the run covers.
    columns: usize,
}

impl TextRun {
    /// Reads the run that begins with the character in this column.
    fn read<const THEMES: usize>(cells: &[ThemedCell<'_, THEMES>], start: usize) -> TextRun {
        let style = &cells[start].style;
        let mut run = TextRun::default();
        while let Some(cell) = cells.get(start + run.columns) {
            let column = start + run.columns;
            // A blank belongs to a run only if that continues after it.
            let next_character = if cell.is_blank { cells.get(column + 1) } else { Some(cell) };
            if !next_character.is_some_and(|cell| cell.has_text_in(style)) {
                break;
            }

            run.text.push_str(if cell.is_blank { " " } else { cell.source.symbol() });
            run.positions.push(column as u32 * CELL_WIDTH);
            run.columns += usize::from(cell.source.cell_width().max(1));
        }
        run
    }

    /// The attributes that place the run. Each wide character has its own position, as its width depends on the font.
    fn placement(&self) -> String {
        if self.columns == self.positions.len() {
            format!("x=\"{}\" textLength=\"{}\"", self.positions[0], self.columns as u32 * CELL_WIDTH)
        } else {
            format!("x=\"{}\"", join(&self.positions, " "))
        }
    }
}

impl<const THEMES: usize> DistinctRows<THEMES> {
    /// `background` is each theme's background color, which needs no path.
    pub fn new(background: [Color; THEMES]) -> Self {
        let background = background.map(rgb);
        DistinctRows {
            background,
            row_numbers_by_svg: BTreeMap::new(),
            classes: BTreeMap::new(),
            previous: None,
        }
    }

    /// Adds a screen that was drawn once in each theme. Returns the numbers of its rows, 0 for an empty one.
    pub fn add_frame(&mut self, buffers: [Buffer; THEMES]) -> Vec<usize> {
        let area = buffers[0].area;
        let previous = self.previous.take().filter(|frame| frame.buffers[0].area == area);

        let mut row_numbers = Vec::with_capacity(area.height.into());
        for y in 0..usize::from(area.height) {
            let row = cells(&buffers, y);
            row_numbers.push(match &previous {
                Some(frame) if cells(&frame.buffers, y) == row => frame.row_numbers[y],
                _ => self.row_number(row),
            });
        }

        self.previous = Some(Frame { buffers, row_numbers: row_numbers.clone() });
        row_numbers
    }

    /// Renders a row and returns its number, which is new unless the same row was seen before. An empty row has the
    /// number 0.
    fn row_number(&mut self, row: [&[Cell]; THEMES]) -> usize {
        let mut cells: Vec<_> =
            (0..row[0].len()).map(|x| ThemedCell::new(row.map(|cells| &cells[x]))).collect();
        // The cell under the right half of a wide character has no colors of its own.
        for x in 1..cells.len() {
            if cells[x - 1].source.cell_width() > 1 {
                cells[x].upper = cells[x - 1].upper;
                cells[x].lower = cells[x - 1].lower;
            }
        }

        let svg = self.background_paths(&cells) + &self.text_elements(&cells);
        if svg.is_empty() {
            return 0;
        }

        let next = self.row_numbers_by_svg.len() + 1;
        *self.row_numbers_by_svg.entry(svg).or_insert(next)
    }

    /// The number of the CSS class for a color.
    fn class(&mut self, shades: &Shades<THEMES>) -> usize {
        let next = self.classes.len();
        *self.classes.entry(*shades).or_insert(next)
    }

    /// One path for each background color, with a rectangle for each run of cells in that color.
    fn background_paths(&mut self, cells: &[ThemedCell<'_, THEMES>]) -> String {
        let mut paths: BTreeMap<usize, String> = BTreeMap::new();
        for band in [Band::Whole, Band::Upper, Band::Lower] {
            let top = if band == Band::Lower { CELL_HEIGHT / 2 } else { 0 };
            let height = if band == Band::Whole { CELL_HEIGHT } else { CELL_HEIGHT / 2 };

            let mut x = 0;
            for run in cells.chunk_by(|left, right| left.shades(band) == right.shades(band)) {
                let width = run.len() as u32 * CELL_WIDTH;
                if let Some(shades) = run[0].shades(band)
                    && *shades != self.background
                {
                    let path = paths.entry(self.class(shades)).or_default();
                    // A little higher than the row, so that there is no gap between rows.
                    let _ = write!(path, "M{x} {top}h{width}v{height}.4h-{width}");
                }
                x += width;
            }
        }
        paths.into_iter().map(|(class, path)| format!("<path class=\"c{class}\" d=\"{path}\"/>")).collect()
    }

    /// One text element for each run of characters in one style.
    fn text_elements(&mut self, cells: &[ThemedCell<'_, THEMES>]) -> String {
        let mut svg = String::new();
        let mut column = 0;
        while let Some(first) = cells.get(column) {
            if first.is_blank {
                column += 1;
                continue;
            }
            let run = TextRun::read(cells, column);
            column += run.columns;

            let class = self.class(&first.style.color);
            let bold = if first.style.modifier.contains(Modifier::BOLD) { " b" } else { "" };
            let is_crossed_out = first.style.modifier.contains(Modifier::CROSSED_OUT);
            let decoration = if is_crossed_out { " text-decoration=\"line-through\"" } else { "" };

            let placement = run.placement();
            let text = run.text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
            let _ = write!(
                svg,
                "<text class=\"c{class}{bold}\" y=\"{BASELINE}\" {placement}{decoration}>{text}</text>"
            );
        }
        svg
    }

    /// All rows, for `<use href="#r1"/>`.
    pub fn defs(&self) -> String {
        let mut rows: Vec<(&String, &usize)> = self.row_numbers_by_svg.iter().collect();
        rows.sort_by_key(|(_, number)| **number);
        rows.iter().map(|(text, number)| format!("<g id=\"r{number}\">{text}</g>\n")).collect()
    }

    /// The colors of a theme as CSS.
    pub fn theme_css(&self, theme: usize) -> String {
        let mut css = String::new();
        for (shades, class) in &self.classes {
            if let Some(Some(color)) = shades.get(theme) {
                let _ = write!(css, ".c{class}{{fill:#{color:06x}}}");
            }
        }
        css
    }
}

/// One row of a frame, in each theme.
fn cells<const THEMES: usize>(frame: &[Buffer; THEMES], row: usize) -> [&[Cell]; THEMES] {
    let columns = usize::from(frame[0].area.width);
    frame.each_ref().map(|buffer| &buffer.content[row * columns..][..columns])
}

/// The `<use>` elements that show a frame, given the numbers of its rows. Each refers to a row in
/// [`DistinctRows::defs`].
pub fn use_elements(rows: &[usize]) -> String {
    let mut svg = String::new();
    for (row, &number) in (0..).zip(rows) {
        if number > 0 {
            let _ = write!(svg, "<use href=\"#r{number}\" y=\"{}\"/>", row * CELL_HEIGHT);
        }
    }
    svg
}
