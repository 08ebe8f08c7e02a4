//! Text on a grid: its width, and where it may be cut or wrapped.
//!
//! All widths are in terminal columns. A Chinese character takes two of them.

use crate::util::text::{join, longest_prefix};
use unicode_linebreak::{BreakOpportunity, linebreaks};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

const OPENING_QUOTES: &str = "“‘";
const CLOSING_QUOTES: &str = "”’";
/// Chinese punctuation that must stay on the line of the text before it.
const TRAILING_PUNCTUATION: &str = "，。、；：？！）】》」』…";
/// Chinese punctuation that must stay on the line of the text after it.
const LEADING_PUNCTUATION: &str = "（【《「『";
/// The blocks of Chinese characters and punctuation begin here.
const FIRST_CHINESE_CHAR: char = '\u{2e80}';

/// The width of a text in terminal columns.
pub fn width(text: &str) -> usize {
    // Printable ASCII is the common case, and needs no table lookup.
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        text.len()
    } else {
        UnicodeWidthStr::width(text)
    }
}

/// The parts of a text, each with whether it names a key. A catalog writes a key between backticks.
pub(crate) fn split_at_keys(text: &str) -> impl Iterator<Item = (&str, bool)> {
    text.split('`').zip([false, true].into_iter().cycle())
}

/// The width of a text on the screen, where the backticks around its keys are not drawn.
#[cfg(feature = "screen")]
pub(crate) fn width_with_keys(text: &str) -> usize {
    split_at_keys(text).map(|(part, _)| width(part)).sum()
}

/// A text for a place that does not set its keys apart.
#[cfg(feature = "screen")]
pub(crate) fn with_plain_keys(text: &str) -> String {
    split_at_keys(text).map(|(part, _)| part).collect()
}

/// Cuts a text to `columns`. If something is missing, it ends with `ellipsis`, provided that this fits.
pub fn cut(text: &str, columns: usize, ellipsis: &str) -> String {
    if width(text) <= columns {
        return text.into();
    }

    let ellipsis_width = width(ellipsis);
    let kept = longest_prefix(text, columns.saturating_sub(ellipsis_width), |ch| ch.width().unwrap_or(0));
    if ellipsis_width <= columns { [kept, ellipsis].concat() } else { kept.into() }
}

/// Fills a text with blanks up to `columns`, or cuts it.
pub fn pad(text: &str, columns: usize, ellipsis: &str) -> String {
    let mut text = cut(text, columns, ellipsis);
    let blanks = columns.saturating_sub(width(&text));
    text.push_str(&" ".repeat(blanks));
    text
}

/// Narrows the widest column that is above its minimum, again and again, until the widths add up to at most `room`.
/// Returns whether they do.
pub(crate) fn shrink_columns(widths: &mut [usize], minimums: &[usize], room: usize) -> bool {
    while widths.iter().sum::<usize>() > room {
        let shrinkable = widths.iter_mut().zip(minimums).filter(|(width, minimum)| **width > **minimum);
        let Some((widest, _)) = shrinkable.max_by_key(|(width, _)| **width) else { return false };
        *widest -= 1;
    }
    true
}

/// How the cells of a table stand in their columns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alignment {
    /// All cells begin at the left.
    Left,
    /// The first cell is a label at the left, and the others are numbers at the right.
    Numbers,
}

/// The lines of a table. The last cell of a row is not measured, so an error in place of several cells widens no column.
pub fn table(rows: &[Vec<String>], alignment: Alignment) -> Vec<String> {
    const GAP: &str = "  ";

    let mut widths = vec![0; rows.iter().map(Vec::len).max().unwrap_or(0)];
    for (_, measured) in rows.iter().filter_map(|row| row.split_last()) {
        for (column_width, cell) in widths.iter_mut().zip(measured) {
            *column_width = width(cell).max(*column_width);
        }
    }

    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).enumerate().map(|(index, (cell, column_width))| {
            let is_last = index + 1 == row.len();
            let blanks = " ".repeat(if is_last { 0 } else { column_width - width(cell) });
            if index > 0 && alignment == Alignment::Numbers {
                blanks + cell
            } else {
                format!("{cell}{blanks}")
            }
        });
        join(cells, GAP).trim_end().to_string()
    };
    rows.iter().map(line).collect()
}

/// Wraps a text by the rules of Unicode. A word is cut only if it is wider than a line.
pub fn wrap(text: &str, columns: usize) -> Vec<String> {
    let columns = columns.max(1);
    if width(text) <= columns && !text.contains(char::is_control) {
        return vec![text.trim_end().into()];
    }

    let mut lines = Vec::new();
    let mut line = String::new();
    let mut word_start = 0;
    for (word_end, opportunity) in break_opportunities(text) {
        if is_after_inner_hyphen(text, word_end) {
            continue;
        }
        let word = &text[word_start..word_end];
        word_start = word_end;

        let fits = width(&line) + width(word.trim_end()) <= columns;
        if !fits && !line.is_empty() {
            lines.push(std::mem::take(&mut line));
        }
        line.push_str(word);
        split_overlong(&mut line, columns, &mut lines);

        if opportunity == BreakOpportunity::Mandatory && word_end < text.len() {
            lines.push(std::mem::take(&mut line));
        }
    }
    lines.push(line);

    lines.into_iter().map(|line| line.trim_end().to_string()).collect()
}

/// Whether a byte position follows the hyphen of a name such as `what-if`, which should stay on one line.
fn is_after_inner_hyphen(text: &str, position: usize) -> bool {
    text[..position].ends_with('-') && text[position..].starts_with(char::is_alphanumeric)
}

/// Moves full lines from the start of `line` to `lines`, until the rest fits.
fn split_overlong(line: &mut String, columns: usize, lines: &mut Vec<String>) {
    while width(line.trim_end()) > columns {
        let head = cut(line, columns, "");
        if head.is_empty() {
            // A single character is wider than the line.
            break;
        }
        *line = line.split_off(head.len());
        lines.push(head);
    }
}

/// The byte positions at which a line may end, in ascending order.
fn break_opportunities(text: &str) -> Vec<(usize, BreakOpportunity)> {
    let mut breaks: Vec<(usize, BreakOpportunity)> = linebreaks(text).collect();

    for (before, (position, after)) in text.chars().zip(text.char_indices().skip(1)) {
        if !may_break_beside_quote(before, after) {
            continue;
        }
        // Insert the position in order, unless it is there already.
        if let Err(index) = breaks.binary_search_by_key(&position, |(end, _)| *end) {
            breaks.insert(index, (position, BreakOpportunity::Allowed));
        }
    }
    breaks
}

/// The rules of Unicode do not distinguish opening and closing quotation marks, and never break beside them. In
/// Chinese, a line may end before an opening and after a closing one.
fn may_break_beside_quote(before: char, after: char) -> bool {
    let opens_quote = before >= FIRST_CHINESE_CHAR
        && OPENING_QUOTES.contains(after)
        && !LEADING_PUNCTUATION.contains(before);
    let closes_quote = after >= FIRST_CHINESE_CHAR
        && CLOSING_QUOTES.contains(before)
        && !TRAILING_PUNCTUATION.contains(after);
    opens_quote || closes_quote
}

/// Like [`wrap`], for spans of text that each have a style.
pub fn wrap_styled<L: Copy + PartialEq>(spans: &[(String, L)], columns: usize) -> Vec<Vec<(String, L)>> {
    let text: String = spans.iter().map(|(text, _)| text.as_str()).collect();
    let mut styled_chars = spans.iter().flat_map(|(text, style)| text.chars().map(move |ch| (ch, *style)));
    wrap(&text, columns).iter().map(|line| restore_styles(line, &mut styled_chars)).collect()
}

/// Splits a wrapped line into spans. `styled_chars` yields the characters of the original text with their styles.
fn restore_styles<L: Copy + PartialEq>(
    line: &str,
    styled_chars: &mut impl Iterator<Item = (char, L)>,
) -> Vec<(String, L)> {
    let mut spans: Vec<(String, L)> = Vec::new();
    for ch in line.chars() {
        // This skips the blanks that wrapping has removed from the end of the previous line.
        let Some((_, style)) = styled_chars.find(|(original, _)| *original == ch) else { break };
        match spans.last_mut() {
            Some((text, last_style)) if *last_style == style => text.push(ch),
            _ => spans.push((ch.into(), style)),
        }
    }
    spans
}
