//! Finds the comment at the end of a command.
//!
//! A comment starts with a `#` that follows whitespace. There are two exceptions: a `#` inside quotes, as in
//! `expect x == 'a #b'`, and the ordinal of a message, as in `deliver n1>n2 vote #2`.

use crate::model::MessageAction;

/// Removes the comment from a line whose verb has this stored name.
pub(super) fn without_comment<'a>(line: &'a str, verb: &str) -> &'a str {
    let takes_ordinal = verb == "show" || MessageAction::from_name(verb).is_some();

    let mut previous = ' ';
    let mut open_quote = None;
    for (offset, ch) in line.char_indices() {
        let rest = &line[offset + ch.len_utf8()..];

        if let Some(quote) = open_quote {
            if ch == quote {
                open_quote = None;
            }
        } else if opens_quote(previous, ch, rest) {
            open_quote = Some(ch);
        } else if ch == '#' && previous.is_whitespace() {
            let is_ordinal = takes_ordinal && rest.starts_with(|next: char| next.is_ascii_digit());
            if !is_ordinal {
                return &line[..offset];
            }
        }
        previous = ch;
    }
    line
}

/// Whether `ch` opens a quotation. An apostrophe within a word does not, and neither does a mark that is never closed.
fn opens_quote(previous: char, ch: char, rest: &str) -> bool {
    matches!(ch, '\'' | '"') && !previous.is_alphanumeric() && rest.contains(ch)
}
