//! Rewrites an expression into the form that it looks like: `N1.role ＝＝ ‘leader’` becomes `n1.role == 'leader'`.
//!
//! Input methods and word processors produce such characters. Each character of the result remembers its original
//! column, so that an error can point into the text as it was typed.

use crate::model::lookalike::{Rewritten, fold_char, fold_keeping_column};

/// The period that a Chinese input method puts at the end of a sentence.
const CHINESE_PERIOD: char = '。';

/// A character with its column in the original text.
type Located = (char, usize);

/// Replaces lookalikes and capitals outside strings. Curly quotes delimit a string, too.
pub(super) fn tidy(text: &str) -> Rewritten {
    let chars: Vec<Located> = text.chars().zip(1..).collect();
    let mut tidied = Vec::new();
    let mut rest = &chars[..];

    while let Some((&(ch, column), tail)) = rest.split_first() {
        rest = tail;
        if ch == CHINESE_PERIOD && rest.is_empty() {
            break;
        }

        if matches!(fold_char(ch), '\'' | '"') {
            rest = copy_string((ch, column), rest, &mut tidied);
        } else {
            let replacement = fold_keeping_column((ch, column));
            tidied.extend(replacement.map(|(ch, column)| (ch.to_ascii_lowercase(), column)));
        }
    }
    tidied.into_iter().collect()
}

/// Copies a string with its content unchanged and its quotes in ASCII. Returns the text after the string.
fn copy_string<'a>(
    (opening, column): Located,
    rest: &'a [Located],
    tidied: &mut Vec<Located>,
) -> &'a [Located] {
    let quote = fold_char(opening);
    tidied.push((quote, column));

    let Some(end) = find_closing_quote(opening, rest) else {
        tidied.extend(rest);
        return &[];
    };
    let (_, closing_column) = rest[end];
    tidied.extend(&rest[..end]);
    tidied.push((quote, closing_column));
    &rest[end + 1..]
}

/// The index of the quote that ends a string.
fn find_closing_quote(opening: char, rest: &[Located]) -> Option<usize> {
    // A string in ASCII quotes may contain curly ones.
    if opening.is_ascii()
        && let Some(end) = rest.iter().position(|(ch, _)| *ch == opening)
    {
        return Some(end);
    }

    let quote = fold_char(opening);
    rest.iter().position(|(ch, _)| fold_char(*ch) == quote)
}
