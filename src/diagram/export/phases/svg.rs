//! The [figure of a trail](super) as a standalone SVG drawing. Its arrows are unbroken, with their labels above them.

use super::{Content, FigureRow, PhaseFigure, Piece};
use crate::diagram::export::canvas::{self, Anchor, Canvas, Point, SOLID, text_width};
use crate::diagram::sequence::NodeEvent;
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::sequence::svg::{
    DASHED, HEADER_HEIGHT, MARGIN, ROW_HEIGHT, draw_lane, draw_node_event, row_middle, tone_color,
};
use crate::i18n::MessageCatalog;
use crate::model::NodeId;
use std::ops::Range;

/// The width of a column in pixels. Those next to a lane are wider, because marks stand side by side there.
const LETTER_WIDTH: f32 = 7.0;
const MARK_WIDTH: f32 = 15.0;
/// The number of wide columns on each side of a lane.
const MARK_COLUMNS: usize = 2;
/// How far a label is above its arrow.
const LABEL_LIFT: f32 = 11.5;

/// The positions of the columns in pixels.
struct Grid {
    pitch: usize,
    /// The left edge of each column, and the right edge of the last.
    edges: Vec<f32>,
}

impl PhaseFigure {
    /// The figure as an SVG document.
    pub fn svg(&self, catalog: &MessageCatalog) -> String {
        let [step, result] = ["sequence.step", "sequence.result"].map(|key| catalog.get(key));
        let numbers = self.rows.iter().map(|row| text_width(&row.steps.label()));
        let numbers_end = MARGIN + numbers.fold(text_width(step), f32::max);
        let grid = Grid::new(numbers_end, self.pitch, self.names.len());
        let results_start = grid.edges[grid.edges.len() - 1];
        let results_width =
            self.rows.iter().map(|row| text_width(&row.result)).fold(text_width(result), f32::max);

        let legend = self.legend();
        let entry_width = |key: &str| MARK_WIDTH + text_width(catalog.get(key)) + MARGIN;
        let legend_end = grid.lane(0) + legend.values().map(|key| entry_width(key)).sum::<f32>();
        let legend_y = row_middle(self.rows.len()) + MARGIN / 2.0;

        let size = (legend_end.max(results_start + results_width + MARGIN), legend_y + MARGIN);
        let mut canvas = Canvas::new(size, catalog.get("sequence.title"), catalog);
        canvas.text((numbers_end, HEADER_HEIGHT / 2.0), Anchor::End, step, canvas::DIM);
        canvas.text((results_start, HEADER_HEIGHT / 2.0), Anchor::Start, result, canvas::DIM);
        for (node, name) in NodeId::all(self.names.len() as u8).zip(&self.names) {
            let is_down: Vec<bool> = self.rows.iter().map(|row| row.down.contains(node)).collect();
            draw_lane(&mut canvas, grid.lane(node.index()), name, &is_down);
        }

        for (index, row) in self.rows.iter().enumerate() {
            let y = row_middle(index);
            canvas.text((numbers_end, y), Anchor::End, &row.steps.label(), canvas::DIM);
            grid.draw_row(&mut canvas, row, y);
            canvas.text((results_start, y), Anchor::Start, &row.result, tone_color(row.tone));
        }

        let mut x = grid.lane(0);
        for (symbol, key) in legend {
            draw_symbol(&mut canvas, (x, legend_y), symbol, canvas::DIM);
            canvas.text((x + MARK_WIDTH, legend_y), Anchor::Start, catalog.get(key), canvas::DIM);
            x += entry_width(key);
        }
        canvas.finish()
    }
}

impl Grid {
    fn new(left: f32, pitch: usize, lanes: usize) -> Grid {
        let mut edges = vec![left];
        for column in 0..pitch * lanes {
            let is_wide = (column % pitch).abs_diff(pitch / 2) <= MARK_COLUMNS;
            edges.push(edges[column] + if is_wide { MARK_WIDTH } else { LETTER_WIDTH });
        }
        Grid { pitch, edges }
    }

    fn middle(&self, columns: &Range<usize>) -> f32 {
        self.edges[columns.start].midpoint(self.edges[columns.end])
    }

    fn lane(&self, index: usize) -> f32 {
        let column = index * self.pitch + self.pitch / 2;
        self.middle(&(column..column + 1))
    }

    /// Where a piece is drawn. Unlike in a cell, two arrowheads can meet on a lane.
    fn x_of(&self, piece: &Piece) -> f32 {
        match piece.symbol() {
            Some(Symbol::Left | Symbol::Right) => self.lane(piece.columns.start / self.pitch),
            _ => self.middle(&piece.columns),
        }
    }

    fn draw_row(&self, canvas: &mut Canvas, row: &FigureRow, y: f32) {
        let shaft = self.draw_shaft(canvas, row, y).unwrap_or_default();
        for (index, piece) in row.pieces.iter().enumerate() {
            let x = self.x_of(piece);
            match &piece.content {
                Content::Text(text) if shaft.contains(&x) => {
                    canvas.label((x, y - LABEL_LIFT), Anchor::Middle, text.trim(), piece.ink);
                }
                Content::Text(text) => {
                    let (x, anchor) = self.beside_mark(&row.pieces, index);
                    canvas.label((x, y), anchor, text.trim(), piece.ink);
                }
                Content::Symbol(Symbol::Cluster) => {
                    let ends = [piece.columns.start, piece.columns.end].map(|column| (self.edges[column], y));
                    canvas.line(&ends, canvas::DIM, DASHED);
                }
                Content::Symbol(symbol) => draw_symbol(canvas, (x, y), *symbol, piece.ink),
            }
        }
    }

    /// A text is narrower than its columns, so it moves up to the mark that it describes.
    fn beside_mark(&self, pieces: &[Piece], index: usize) -> (f32, Anchor) {
        let is_mark = |piece: &Piece| {
            !matches!(
                piece.symbol(),
                None | Some(Symbol::Blank | Symbol::Lane | Symbol::Wall | Symbol::Cluster)
            )
        };
        let columns = &pieces[index].columns;
        if pieces[..index].last().is_some_and(is_mark) {
            (self.edges[columns.start] + LETTER_WIDTH, Anchor::Start)
        } else if pieces.get(index + 1).is_some_and(is_mark) {
            (self.edges[columns.end] - LETTER_WIDTH, Anchor::End)
        } else {
            (self.middle(columns), Anchor::Middle)
        }
    }

    /// Draws the line that the arrows of a row share, and returns its extent.
    fn draw_shaft(&self, canvas: &mut Canvas, row: &FigureRow, y: f32) -> Option<Range<f32>> {
        let is_on_shaft = |symbol| {
            !matches!(symbol, Symbol::Blank | Symbol::Lane | Symbol::Wall | Symbol::Refused | Symbol::ToSelf)
        };
        let mut parts =
            row.pieces.iter().filter(|piece| row.has_arrows && piece.symbol().is_some_and(is_on_shaft));

        // A loss or a crash is red whatever the color of the messages.
        let ink =
            parts.clone().find(|piece| !matches!(piece.symbol(), Some(Symbol::Dropped | Symbol::Crash)))?.ink;
        let extent = self.x_of(parts.next()?)..self.x_of(parts.next_back()?);
        canvas.line(&[(extent.start, y), (extent.end, y)], ink, SOLID);
        Some(extent)
    }
}

fn draw_symbol(canvas: &mut Canvas, at @ (x, y): Point, symbol: Symbol, ink: &str) {
    match symbol {
        Symbol::Sender => canvas.circle(at, 3.5, ink, ink),
        Symbol::SentEarlier => canvas.circle(at, 4.0, canvas::PAPER, ink),
        Symbol::Right => canvas.arrowhead((x - 1.0, y), at, ink, ink),
        Symbol::Left => canvas.arrowhead((x + 1.0, y), at, ink, ink),
        Symbol::ToSelf => {
            canvas.circle(at, 5.0, canvas::PAPER, ink);
            canvas.polygon(&[(x - 3.0, y - 5.0), (x + 2.0, y - 8.0), (x + 2.0, y - 2.0)], ink, ink);
        }
        // The disc sets a refusal apart from a loss.
        Symbol::Refused => {
            canvas.circle(at, 5.5, canvas::BAD, canvas::BAD);
            canvas.cross(at, 2.8, canvas::PAPER);
        }
        Symbol::Dropped => canvas.cross(at, 5.0, canvas::BAD),
        Symbol::Wall => canvas.rectangle((x - 1.0, y - ROW_HEIGHT / 2.0), (2.0, ROW_HEIGHT), ink, ink),
        Symbol::Client => draw_node_event(canvas, at, NodeEvent::Client, ink),
        Symbol::Timer => draw_node_event(canvas, at, NodeEvent::Timer, ink),
        Symbol::Crash => draw_node_event(canvas, at, NodeEvent::Crash, ink),
        Symbol::Restart => draw_node_event(canvas, at, NodeEvent::Restart, ink),
        Symbol::Other => draw_node_event(canvas, at, NodeEvent::Other, ink),
        // Lanes and shafts are drawn whole.
        _ => {}
    }
}
