//! Screen areas.
//!
//! synod itself uses only [`Area`] and [`MIN_SCREEN_SIZE`]. The page layout is kept for compatibility with programs that
//! use the library; the lesson runner has its own.

use crate::i18n::text_layout::wrap;

/// The screen size, in columns and rows, that every lesson page must fit.
pub const MIN_SCREEN_SIZE: (u16, u16) = (80, 24);
/// The columns reserved before a text for the marker of its newest sentence.
pub const MARK: u16 = 2;
/// The columns reserved before an option for its number.
pub const NUMBER_COLUMNS: u16 = 2;

/// A rectangle of terminal cells.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Area {
    /// The leftmost column.
    pub column: u16,
    /// The top row.
    pub row: u16,
    /// The width.
    pub columns: u16,
    /// The height.
    pub rows: u16,
}

/// The areas of a lesson page. Kept for compatibility.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PageAreas {
    /// The area of the diagram.
    pub picture: Area,
    /// The area of the text, including the marker columns.
    pub text: Area,
    /// Whether the diagram and the text are side by side.
    pub beside: bool,
}

impl PageAreas {
    /// Lays out a page on a screen of the given size.
    pub fn at((columns, rows): (u16, u16)) -> PageAreas {
        let gap = u16::from(rows >= 12);
        let (row, rows) = (1 + gap, rows.saturating_sub(2 + 2 * gap));
        if columns < MIN_SCREEN_SIZE.0 {
            let above = rows / 2;
            let text = Area { column: 0, row, columns, rows: above };
            return PageAreas {
                picture: Area { row: row + above, rows: rows - above, ..text },
                text,
                beside: false,
            };
        }
        // Long lines are hard to read, so a very wide screen has margins.
        let (column, whole) = (columns.saturating_sub(130) / 2, columns.min(130));
        let wide = (whole * 9 / 20 + 1).min(62);
        let diagram = Area { column, row, columns: whole - wide, rows };
        // With enough room, no word touches the edge.
        let columns = wide - u16::from(whole > MIN_SCREEN_SIZE.0);
        let text = Area { column: column + whole - wide, columns, ..diagram };
        PageAreas { picture: diagram, text, beside: true }
    }
}

/// The number of rows that wrapped paragraphs need, with a blank row between them.
pub fn rows<'a>(paragraphs: impl IntoIterator<Item = &'a str>, columns: u16) -> usize {
    let of_each = paragraphs.into_iter().map(|paragraph| wrap(paragraph, columns.into()).len() + 1);
    of_each.sum::<usize>().saturating_sub(1)
}

/// The number of rows by which a page and its options overflow the [`MIN_SCREEN_SIZE`] screen; 0 if they fit.
pub fn overflow_rows<'a>(
    paragraphs: impl IntoIterator<Item = &'a str>,
    options: impl IntoIterator<Item = &'a str>,
) -> usize {
    let text = PageAreas::at(MIN_SCREEN_SIZE).text;
    let columns = text.columns - MARK;
    let options: usize = options.into_iter().map(|option| rows([option], columns - NUMBER_COLUMNS)).sum();
    (rows(paragraphs, columns) + usize::from(options > 0) + options).saturating_sub(text.rows.into())
}

old_names!(diagram::areas);
