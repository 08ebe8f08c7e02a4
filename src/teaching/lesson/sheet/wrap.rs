//! Wraps styled text into lines.

use crate::teaching::lesson::markup::{Block, Span, Style};
use crate::util::text_layout::{width, wrap_styled};

/// The pieces of text in one row of the screen, each with its style.
pub(super) type StyledLine = Vec<(String, Style)>;

/// Wraps a paragraph, or a list item with its text indented past the bullet.
pub(super) fn wrap_paragraph(block: &Block, columns: usize) -> Vec<StyledLine> {
    let Some(bullet) = &block.bullet else { return wrap_spans(&block.spans, columns) };

    let indent = width(bullet) + 1;
    let mut lines = wrap_spans(&block.spans, columns.saturating_sub(indent));
    for (index, line) in lines.iter_mut().enumerate() {
        let prefix = if index == 0 { format!("{bullet} ") } else { " ".repeat(indent) };
        line.insert(0, (prefix, Style::default()));
    }
    lines
}

pub(super) fn wrap_spans(spans: &[Span], columns: usize) -> Vec<StyledLine> {
    let unwrapped: StyledLine = spans.iter().map(|span| (span.text.clone(), span.style)).collect();
    wrap_styled(&unwrapped, columns)
}
