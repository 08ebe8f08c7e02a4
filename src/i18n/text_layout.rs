//! Text on a grid: its width, and where it may be cut or wrapped.

use crate::model::text::prefix;
use unicode_linebreak::{BreakOpportunity, linebreaks};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// The width of a text in terminal columns.
pub fn width(text: &str) -> usize {
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        text.len()
    } else {
        UnicodeWidthStr::width(text)
    }
}

/// Cuts a text to `columns`, with `more` where something is missing.
pub fn cut(text: &str, columns: usize, more: &str) -> String {
    if width(text) <= columns {
        return text.into();
    }
    let kept = prefix(text, columns.saturating_sub(width(more)), |letter| letter.width().unwrap_or(0));
    if columns >= width(more) { [kept, more].concat() } else { kept.into() }
}

/// Fills a text with blanks up to `columns`, or cuts it.
pub fn pad(text: &str, columns: usize, more: &str) -> String {
    let mut text = cut(text, columns, more);
    text.push_str(&" ".repeat(columns.saturating_sub(width(&text))));
    text
}

/// Wraps a text by the rules of Unicode. A word is cut only if it is wider than a line.
pub fn wrap(text: &str, columns: usize) -> Vec<String> {
    let columns = columns.max(1);
    if width(text) <= columns && !text.contains(char::is_control) {
        return vec![text.trim_end().into()];
    }
    let (mut lines, mut line, mut start) = (Vec::new(), String::new(), 0);
    for (end, opportunity) in breaks(text) {
        let in_a_word = text[..end].ends_with('-') && text[end..].starts_with(char::is_alphanumeric);
        if in_a_word {
            continue;
        }
        let piece = &text[start..end];
        start = end;
        if width(&line) + width(piece.trim_end()) > columns && !line.is_empty() {
            lines.push(std::mem::take(&mut line));
        }
        line.push_str(piece);
        while width(line.trim_end()) > columns {
            let head = cut(&line, columns, "");
            if head.is_empty() {
                break;
            }
            line = line.split_off(head.len());
            lines.push(head);
        }
        if opportunity == BreakOpportunity::Mandatory && end < text.len() {
            lines.push(std::mem::take(&mut line));
        }
    }
    lines.push(line);
    lines.into_iter().map(|line| line.trim_end().to_string()).collect()
}

/// Where a line may end, by the rules of Unicode. Those do not distinguish opening and closing quotation marks, and
/// never break beside them; in Chinese a line may also end before an opening and after a closing one.
fn breaks(text: &str) -> Vec<(usize, BreakOpportunity)> {
    let is_chinese = |letter: char| letter >= '\u{2e80}';
    let opens = |letter: char| "“‘".contains(letter);
    let closes = |letter: char| "”’".contains(letter);
    // Punctuation that belongs to the word before it, or to the one after it.
    let (leans, leads) = ("，。、；：？！）】》」』…", "（【《「『");
    let mut found: Vec<(usize, BreakOpportunity)> = linebreaks(text).collect();
    let mut letters = text.char_indices().peekable();
    while let (Some((_, one)), Some((at, next))) = (letters.next(), letters.peek().copied()) {
        let before = opens(next) && is_chinese(one) && !leads.contains(one);
        let behind = closes(one) && is_chinese(next) && !leans.contains(next);
        if before || behind {
            let place = found.partition_point(|(end, _)| *end < at);
            if found.get(place).is_none_or(|(end, _)| *end != at) {
                found.insert(place, (at, BreakOpportunity::Allowed));
            }
        }
    }
    found
}

/// The same for text in several styles.
pub fn wrap_looks<L: Copy + PartialEq>(spans: &[(String, L)], columns: usize) -> Vec<Vec<(String, L)>> {
    let text: String = spans.iter().map(|(words, _)| words.as_str()).collect();
    let mut letters = spans.iter().flat_map(|(words, look)| words.chars().map(move |letter| (letter, *look)));
    let mut one = |line: &str| {
        let mut found: Vec<(String, L)> = Vec::new();
        let mut expected = line.chars().peekable();
        while let Some(letter) = expected.peek() {
            // A line does not include the blanks at its end.
            let Some((next, look)) = letters.next() else { break };
            if next != *letter {
                continue;
            }
            expected.next();
            match found.last_mut().filter(|(_, known)| *known == look) {
                Some((words, _)) => words.push(next),
                None => found.push((next.into(), look)),
            }
        }
        found
    };
    wrap(&text, columns).iter().map(|line| one(line)).collect()
}
