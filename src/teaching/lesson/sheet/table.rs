//! Fits a table in a lesson's text to the width of the page.
//!
//! The widest columns shrink first, and their cells wrap. If that is not enough without breaking a word, the table is
//! written as a list.

use super::wrap::{StyledLine, wrap_spans};
use crate::teaching::lesson::markup::{Block, FIRST_CJK_CHAR, Span, Style};
use crate::util::text_layout::{shrink_columns, width};

/// The blanks between two columns of a table.
pub(super) const COLUMN_GAP: usize = 2;

/// The column widths of the table among these blocks, or `None` if it cannot fit into `room` without breaking a word.
pub(super) fn column_widths(blocks: &[Block], room: usize) -> Option<Vec<usize>> {
    let mut widths = widest_cells(blocks, width);
    let minimums = widest_cells(blocks, longest_word_width);
    let gaps = COLUMN_GAP * widths.len().saturating_sub(1);
    shrink_columns(&mut widths, &minimums, room.saturating_sub(gaps)).then_some(widths)
}

/// The largest measure of a cell in each column, but at least 1.
fn widest_cells(blocks: &[Block], measure: fn(&str) -> usize) -> Vec<usize> {
    let mut widths = Vec::new();
    for cells in blocks.iter().map(Block::cells) {
        widths.resize(widths.len().max(cells.len()), 1);
        for (widest, cell) in widths.iter_mut().zip(cells) {
            *widest = measure(&Span::concat(cell)).max(*widest);
        }
    }
    widths
}

/// Chinese characters do not count as words, because a line can break between any two of them.
fn longest_word_width(text: &str) -> usize {
    let words = text.split(|ch: char| ch == ' ' || ch >= FIRST_CJK_CHAR);
    words.map(width).max().unwrap_or(0)
}

/// Wraps a table row into screen rows.
pub(super) fn wrap_row(row: &Block, column_widths: &[usize]) -> Vec<StyledLine> {
    let cells = row.cells().into_iter().zip(column_widths);
    let wrapped_cells: Vec<Vec<StyledLine>> =
        cells.map(|(cell, columns)| wrap_spans(cell, *columns)).collect();
    let height = wrapped_cells.iter().map(Vec::len).max().unwrap_or(0);

    let mut lines = vec![Vec::new(); height];
    for (index, line) in lines.iter_mut().enumerate() {
        for (cell, column_width) in wrapped_cells.iter().zip(column_widths) {
            let cell_line = cell.get(index).cloned().unwrap_or_default();
            let text_width: usize = cell_line.iter().map(|(text, _)| width(text)).sum();
            let padding = column_width.saturating_sub(text_width) + COLUMN_GAP;

            line.extend(cell_line);
            line.push((" ".repeat(padding), Style::default()));
        }
        // The last cell needs no padding.
        line.pop();
    }
    lines
}

/// Turns each table row into its first cell in bold, followed by a list of the other cells with their headings.
pub(super) fn as_list(blocks: &[Block]) -> Vec<Block> {
    let mut list = Vec::new();
    // The first row of the current table, or nothing outside of a table.
    let mut headings = Vec::new();

    for block in blocks {
        if !block.is_table_row() {
            list.push(block.clone());
            headings.clear();
        } else if headings.is_empty() {
            headings = block.cells();
        } else {
            list.extend(row_as_list(&block.cells(), &headings));
        }
    }
    list
}

fn row_as_list(cells: &[&[Span]], headings: &[&[Span]]) -> Vec<Block> {
    let mut title = cells[0].to_vec();
    for span in &mut title {
        span.style.strong = true;
    }
    let mut blocks = vec![Block::of_spans(title)];

    for (heading, cell) in headings.iter().zip(cells).skip(1) {
        let mut spans = heading.to_vec();
        for span in &mut spans {
            span.style.strong = false;
        }
        spans.push(Span::plain(": "));
        spans.extend_from_slice(cell);
        blocks.push(Block { depth: 1, bullet: Some("-".into()), spans });
    }
    blocks
}
