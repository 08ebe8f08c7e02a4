//! The layout of a lesson page with the text beside the diagram.

use crate::diagram::areas::{Area, MIN_SCREEN_SIZE};
use crate::i18n::text_layout::wrap;

/// The columns reserved before a text for the marker of its newest sentence.
pub const MARK: u16 = 2;
/// The columns reserved before an option for its number.
pub const NUMBER_COLUMNS: u16 = 2;

/// The areas of a lesson page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PageAreas {
    /// The area of the diagram.
    pub picture: Area,
    /// The area of the text, including the marker columns.
    pub text: Area,
    /// Whether the diagram and the text are side by side.
    pub beside: bool,
}

/// The widest page. Long lines are hard to read, so a wider screen has margins.
const MAX_PAGE_COLUMNS: u16 = 130;
const MAX_TEXT_COLUMNS: u16 = 62;

impl PageAreas {
    /// Lays out a page on a screen of the given size.
    pub fn at((columns, screen_rows): (u16, u16)) -> PageAreas {
        let (min_columns, _) = MIN_SCREEN_SIZE;
        // The title and the footer take a row each, and an empty one if there is room.
        let margin = 1 + u16::from(screen_rows >= 12);
        let rows = screen_rows.saturating_sub(2 * margin);

        if columns < min_columns {
            let text = Area { column: 0, row: margin, columns, rows: rows / 2 };
            let picture = Area { row: margin + text.rows, rows: rows - text.rows, ..text };
            return PageAreas { picture, text, beside: false };
        }

        let page_columns = columns.min(MAX_PAGE_COLUMNS);
        let text_columns = (page_columns * 9 / 20 + 1).min(MAX_TEXT_COLUMNS);
        let left = (columns - page_columns) / 2;
        let picture = Area { column: left, row: margin, columns: page_columns - text_columns, rows };

        // With enough room, no word touches the edge.
        let right_margin = u16::from(page_columns > min_columns);
        let text = Area { column: left + picture.columns, columns: text_columns - right_margin, ..picture };
        PageAreas { picture, text, beside: true }
    }
}

/// The number of rows that wrapped paragraphs need, with a blank row between them.
pub fn rows<'a>(paragraphs: impl IntoIterator<Item = &'a str>, columns: u16) -> usize {
    let heights = paragraphs.into_iter().map(|paragraph| wrap(paragraph, columns.into()).len() + 1);
    heights.sum::<usize>().saturating_sub(1)
}

/// The number of rows by which a page and its options overflow the [`MIN_SCREEN_SIZE`] screen; 0 if they fit.
pub fn overflow_rows<'a>(
    paragraphs: impl IntoIterator<Item = &'a str>,
    options: impl IntoIterator<Item = &'a str>,
) -> usize {
    let text = PageAreas::at(MIN_SCREEN_SIZE).text;
    let columns = text.columns - MARK;
    let option_rows: usize = options.into_iter().map(|option| rows([option], columns - NUMBER_COLUMNS)).sum();
    let gap = usize::from(option_rows > 0);

    let needed = rows(paragraphs, columns) + gap + option_rows;
    needed.saturating_sub(text.rows.into())
}
