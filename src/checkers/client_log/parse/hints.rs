//! What an unknown heading or status sounds like.
//!
//! A hint never changes how a file is read. It only helps to decide what the user is asked.

/// Stems in lower case, separated by spaces.
#[derive(Clone, Copy)]
pub(super) struct Hint(&'static str);

/// A shorter stem must be a whole word.
const MIN_PREFIX_LENGTH: usize = 4;

/// Headings for the start, beside which a `response_time` is the end.
pub(super) const INVOCATION: Hint = Hint("invo call sent request 调用");

/// Statuses of a read that has found nothing.
pub(super) const ABSENCE: Hint = Hint("miss absent empty enoent exist nonexist unset 不存在");
/// Statuses of a compare-and-set that has found another value.
pub(super) const MISMATCH: Hint = Hint(
    "mismatch nomatch noswap miss unchanged differ stale reject exists condition conflict cas compar version 不匹配",
);
/// Statuses of a request that the store has not accepted.
pub(super) const INVALID: Hint = Hint("invalid illegal malformed");
pub(super) const NEGATION: Hint = Hint("no not cannot never 未 不 无");
pub(super) const TROUBLE: Hint = Hint(
    "busy overload throttl limit retry again quorum denied lost drop broken eof closed down full internal partition \
     interrupt indeterminate maybe",
);
pub(super) const EFFECT: Hint = Hint(
    "stored saved updated written replaced swapped matched applied appended deleted removed hit found 已",
);

impl Hint {
    pub(super) fn fits(self, text: &str) -> bool {
        words(text).iter().any(|word| self.0.split(' ').any(|stem| has_stem(word, stem)))
    }
}

fn has_stem(word: &str, stem: &str) -> bool {
    if !stem.is_ascii() {
        word.contains(stem)
    } else if stem.len() < MIN_PREFIX_LENGTH {
        word == stem
    } else {
        word.starts_with(stem)
    }
}

/// The last word of a heading in lower case, such as `ms` in `startMs`.
pub(super) fn last_word(heading: &str) -> String {
    words(heading).pop().unwrap_or_default()
}

/// Splits `requestID` into `request` and `id`.
fn words(text: &str) -> Vec<String> {
    let letters: Vec<char> = text.chars().collect();
    let runs = letters.split(|ch| !ch.is_alphabetic());
    let words =
        runs.flat_map(|run| run.chunk_by(|left, right| !(left.is_lowercase() && right.is_uppercase())));
    words.map(|word| word.iter().map(char::to_ascii_lowercase).collect()).collect()
}
