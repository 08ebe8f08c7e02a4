//! The [trail](crate::diagram::trail) of a run as a figure, for `synod diagram --phases`.
//!
//! The lab's lanes have already placed each row's symbols and labels in columns. This file prints them as text, and
//! [`svg`] draws them as shapes.

use super::spelling::{ascii_punctuation, padded};
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::sequence::outline::Span;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::NodeSet;
use crate::model::overview::Tone;
use crate::model::text::{join, plain};
use std::collections::BTreeMap;
use std::ops::Range;

mod svg;

pub(crate) struct PhaseFigure {
    /// The names of the lanes.
    pub names: Vec<String>,
    /// The columns that each node has. Its lane is in their middle.
    pub pitch: usize,
    pub rows: Vec<FigureRow>,
    /// Whether the text has ASCII in place of line characters.
    pub ascii: bool,
}

pub(crate) struct FigureRow {
    /// Its first step and its last. Those in between may belong to other rows.
    pub steps: Span,
    pub down: NodeSet,
    pub has_arrows: bool,
    /// The contents of all columns, from left to right.
    pub pieces: Vec<Piece>,
    pub result: String,
    pub tone: Tone,
}

/// A text, or a symbol that fills its columns.
pub(crate) struct Piece {
    pub columns: Range<usize>,
    pub content: Content,
    /// Its color on a [canvas](super::canvas).
    pub ink: &'static str,
}

pub(crate) enum Content {
    Symbol(Symbol),
    Text(String),
}

impl Piece {
    /// Appends the next piece if that continues this text or line. Returns whether it does.
    pub fn extend(&mut self, next: &Piece) -> bool {
        match (&mut self.content, &next.content) {
            (Content::Text(text), Content::Text(more)) if self.ink == next.ink => text.push_str(more),
            (Content::Symbol(symbol), Content::Symbol(other))
                if symbol == other && matches!(other, Symbol::Blank | Symbol::Line | Symbol::Cluster) => {}
            _ => return false,
        }
        self.columns.end = next.columns.end;
        true
    }

    fn symbol(&self) -> Option<Symbol> {
        if let Content::Symbol(symbol) = self.content { Some(symbol) } else { None }
    }

    fn text(&self, ascii: bool) -> String {
        match &self.content {
            Content::Symbol(symbol) => symbol.character(ascii).to_string().repeat(self.columns.len()),
            Content::Text(text) => text.clone(),
        }
    }
}

impl PhaseFigure {
    /// The figure with its headings and its legend. Every line ends with a line break.
    pub fn text(&self, catalog: &MessageCatalog) -> String {
        let heading = catalog.get("sequence.step");
        let number_width =
            self.rows.iter().map(|row| width(&row.steps.label())).fold(width(heading), usize::max);
        let line = |number: &str, lanes: &str, result: &str| {
            let indent = " ".repeat(number_width - width(number));
            let line = format!("{indent}{number} {lanes} {}", plain(result));
            let line = if self.ascii { ascii_punctuation(&line) } else { line };
            format!("{}\n", line.trim_end())
        };

        let above_lane =
            |name: &String| padded(&(" ".repeat(self.pitch / 2 - width(name) / 2) + name), self.pitch);
        let names: String = self.names.iter().map(above_lane).collect();
        let mut text = line(heading, &names, catalog.get("sequence.result"));
        for row in &self.rows {
            let lanes: String = row.pieces.iter().map(|piece| piece.text(self.ascii)).collect();
            text += &line(&row.steps.label(), &lanes, &row.result);
        }

        let legend = self.legend();
        if !legend.is_empty() {
            let entries = legend
                .iter()
                .map(|(symbol, key)| format!("{} {}", symbol.character(self.ascii), catalog.get(key)));
            text += &line("", &join(entries, "   "), "");
        }
        text
    }

    /// The symbols in the rows that need an explanation, each with its catalog key.
    fn legend(&self) -> BTreeMap<Symbol, &'static str> {
        let symbols = self.rows.iter().flat_map(|row| &row.pieces).filter_map(Piece::symbol);
        symbols.filter_map(|symbol| Some((symbol, symbol.meaning()?))).collect()
    }
}
