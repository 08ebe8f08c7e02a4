//! Stretches the bars of a timeline to the width of the page.
//!
//! A timeline is a table with a label and a bar for each request of a client. Stretched by a factor of 2, the bar `·├●┤`
//! becomes `··├─●─┤`.

use super::table::COLUMN_GAP;
use crate::teaching::lesson::markup::{Block, Span};
use crate::util::text_layout::width;

/// The largest factor by which a timeline is stretched.
const MAX_STRETCH: usize = 4;

/// The blocks, with their timeline as wide as fits into this many columns.
pub(super) fn stretched(blocks: &[Block], columns: usize) -> Vec<Block> {
    let mut label_width = 0;
    let mut bar_width = 1;
    for block in blocks.iter().filter(|block| is_bar(block)) {
        if let [label, bar] = block.cells()[..] {
            label_width = label_width.max(cell_width(label));
            bar_width = bar_width.max(cell_width(bar));
        }
    }
    let room = columns.saturating_sub(label_width + COLUMN_GAP);
    let factor = (room / bar_width).clamp(1, MAX_STRETCH);

    let mut blocks = blocks.to_vec();
    for block in blocks.iter_mut().filter(|block| is_bar(block)) {
        if let Some(bar) = block.spans.last_mut() {
            bar.text = bar.text.chars().map(|ch| widened(ch, factor)).collect();
        }
    }
    blocks
}

fn cell_width(cell: &[Span]) -> usize {
    cell.iter().map(|span| width(&span.text)).sum()
}

/// Whether a block is a row of a timeline: a label and a bar.
fn is_bar(block: &Block) -> bool {
    let [_label, [bar]] = block.cells()[..] else { return false };
    bar.style.code && bar.text.trim_start_matches('·').starts_with('├')
}

/// A character of a bar, padded to `factor` columns with the line that continues it. The end of a bar is not padded.
fn widened(ch: char, factor: usize) -> String {
    let line = match ch {
        '·' => "·",
        '╌' => "╌",
        '├' | '─' | '●' => "─",
        _ => "",
    };
    format!("{ch}{}", line.repeat(factor - 1))
}
