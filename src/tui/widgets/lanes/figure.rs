//! Lays out a whole trail for [export](crate::diagram::export::phases). Each row is drawn as in the lab, into a line of
//! cells that is then read back as symbols and texts.

use super::{LaneScene, Lanes, Retrospect};
use crate::diagram::areas::Area;
use crate::diagram::export::canvas;
use crate::diagram::export::phases::{Content, FigureRow, PhaseFigure, Piece};
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::sequence::outline::Span;
use crate::diagram::trail::shown::TrailRow;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::overview::Tone;
use crate::tui::theme::{Depth, Theme, ThemeName};
use crate::tui::widgets::paint::Painter;
use ratatui::buffer::{Buffer, Cell, CellWidth};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

/// The least distance between two lanes, and the least width of all lanes together.
const MIN_PITCH: usize = 16;
const MIN_COLUMNS: usize = 60;
/// The least room between the names of two nodes.
const NAME_GAP: usize = 6;

/// The symbols that a row of the trail can have.
const SYMBOLS: [Symbol; 17] = [
    Symbol::Blank,
    Symbol::Lane,
    Symbol::Sender,
    Symbol::SentEarlier,
    Symbol::Line,
    Symbol::Right,
    Symbol::Left,
    Symbol::ToSelf,
    Symbol::Refused,
    Symbol::Dropped,
    Symbol::Wall,
    Symbol::Client,
    Symbol::Timer,
    Symbol::Crash,
    Symbol::Restart,
    Symbol::Other,
    Symbol::Cluster,
];

/// All rows of a scene's trail.
pub(crate) fn of(scene: LaneScene<'_>, ascii: bool, catalog: &'static MessageCatalog) -> PhaseFigure {
    let scene = LaneScene { retrospect: Some(Retrospect::default()), ..scene };
    let names: Vec<String> = scene.nodes.iter().map(ToString::to_string).collect();
    let usual_pitch = MIN_PITCH.max(MIN_COLUMNS / names.len());
    let pitch = names.iter().map(|name| width(name) + NAME_GAP).fold(usual_pitch, usize::max);

    let line = Rect::new(0, 0, (pitch * names.len()) as u16, 1);
    let seat = |index: usize| Area { column: (index * pitch) as u16, row: 0, columns: pitch as u16, rows: 1 };
    let seats = scene.nodes.iter().copied().zip((0..).map(seat)).collect();

    // Symbols inherit the background's style, and texts are never dim. So a user's `●` cannot pass for a symbol.
    let mut theme = Theme::new(ThemeName::Light, Depth::True, ascii);
    theme.background = theme.background.dim();

    let mut buffer = Buffer::empty(line);
    let mut lanes = Lanes {
        painter: &mut Painter::new(&mut buffer, theme, catalog),
        scene: &scene,
        area: line,
        results: None,
        label_column: None,
        seats,
        groups: &[],
        walls: Vec::new(),
    };
    let rows = scene.trail.iter().map(|row| lanes.figure_row(row)).collect();
    PhaseFigure { names, pitch, rows, ascii }
}

impl<'a> Lanes<'a, '_> {
    fn figure_row(&mut self, row: &'a TrailRow) -> FigureRow {
        let catalog = self.painter.catalog;
        self.painter.clear(self.area, self.painter.theme.background);
        self.draw_past_row(self.area, row);
        let pieces = self.read_pieces();

        // A change of the network has its sentence across the lanes, unless that was too long.
        let result = row.current_result().map(|sentence| sentence.fitted(usize::MAX, catalog));
        let is_on_lanes = |result: &String| {
            row.arrows.is_empty() && row.marks.is_empty() && width(result) + 2 <= usize::from(self.area.width)
        };
        let mut result = result.filter(|result| !is_on_lanes(result)).unwrap_or_default();
        let mut tone = row.result.as_ref().map_or(Tone::Neutral, |sentence| sentence.tone());
        if row.has_violation {
            result = catalog.fill("sequence.with-violation", &[("text", result.into())]);
            tone = Tone::Bad;
        }

        let steps = Span { first: row.steps[0], last: row.steps[row.steps.len() - 1] };
        FigureRow { steps, down: row.down, has_arrows: !row.arrows.is_empty(), pieces, result, tone }
    }

    /// What has been drawn, from left to right.
    fn read_pieces(&self) -> Vec<Piece> {
        let mut pieces: Vec<Piece> = Vec::new();
        let mut column = 0;
        while let Some(cell) = self.painter.buffer.content.get(column) {
            let columns = column..column + usize::from(cell.cell_width().max(1));
            column = columns.end;

            let content = self.content_of(cell);
            let piece = Piece { columns, content, ink: ink_of(cell.fg, &self.painter.theme) };
            if !pieces.last_mut().is_some_and(|last| last.extend(&piece)) {
                pieces.push(piece);
            }
        }
        pieces
    }

    fn content_of(&self, cell: &Cell) -> Content {
        let symbol = SYMBOLS.into_iter().find(|symbol| cell.symbol().starts_with(self.character(*symbol)));
        match symbol {
            Some(symbol) if cell.modifier.contains(Modifier::DIM) => Content::Symbol(symbol),
            _ => Content::Text(cell.symbol().into()),
        }
    }
}

/// The color that the other exported diagrams have for a color of the screen.
fn ink_of(color: Color, theme: &Theme) -> &'static str {
    let colors = theme.colors;
    let mut rivals = colors.rivals.iter().zip(canvas::RIVALS);
    if let Some((_, ink)) = rivals.find(|(rival_color, _)| **rival_color == color) {
        return ink;
    }
    match colors.terms.iter().zip(1..).find(|(term_color, _)| **term_color == color) {
        Some((_, hue)) => canvas::ink(hue),
        None if color == colors.bad => canvas::BAD,
        None if color == colors.dim => canvas::DIM,
        None => canvas::TEXT,
    }
}
