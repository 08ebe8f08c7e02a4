//! Rewrites a command into the form that it looks like: `：Deliver N1 → N2。` becomes `deliver n1>n2`.
//!
//! A command has syntax, whose [lookalikes](crate::model::lookalike), capitals and extra spaces do not matter, and free
//! text, which is kept as it is: a client's command, a key, the name of a branch or file, or a value in a log.
//!
//! So a line is tidied in three steps. The prompt is blanked out, the verb determines which words are free text, and
//! the syntax around them is rewritten: `Slow N2 80 ~ 120 ms.` becomes `slow n2 80..120ms`. Each character keeps the
//! column at which it was typed.

use super::chars::{Char, folded, pop_spaces, starts_with, text, trim_end, trim_start, value_follows};
use super::tidy_state::{Notation, StateCommand, tidy_state};
use super::{canonical_verb, strip_comment};
use crate::model::lookalike::{Rewritten, fold_char, fold_to_ascii, is_invisible};
use crate::model::{Diagnostic, NodeNames};
use std::ops::Range;

/// The commands whose arguments are checked only when they run. They are always tidied, because they would parse even
/// if they needed it.
const CHECKED_LATER: [&str; 5] = ["given", "plant", "cluster", "show", "help"];

/// A way to type a sign or a unit, and its standard form.
#[derive(Clone, Copy)]
struct Spelling {
    typed: &'static str,
    standard: &'static str,
}

impl Spelling {
    const fn new(typed: &'static str, standard: &'static str) -> Spelling {
        Spelling { typed, standard }
    }
}

/// The signs around which spaces are removed. Each row is what may be typed, and what it becomes. The first
/// match is used, so a spelling comes before those that it begins with.
const SIGNS: [Spelling; 12] = [
    Spelling::new("<->", "-"),
    Spelling::new("-->", ">"),
    Spelling::new("->", ">"),
    Spelling::new("=>", ">"),
    Spelling::new("--", "-"),
    Spelling::new("...", ".."),
    Spelling::new("..", ".."),
    Spelling::new("=", "="),
    Spelling::new(",", ","),
    Spelling::new(">", ">"),
    Spelling::new("-", "-"),
    Spelling::new(":", ":"),
];

/// The units that may follow a number, likewise with what each becomes.
const UNITS: [Spelling; 6] = [
    Spelling::new("ms", "ms"),
    Spelling::new("s", "s"),
    Spelling::new("sec", "s"),
    Spelling::new("seconds", "s"),
    Spelling::new("毫秒", "ms"),
    Spelling::new("秒", "s"),
];

/// The sign of a range. Only the length of its typed form matters, so it also stands for `~`.
const RANGE_SIGN: Spelling = Spelling::new("-", "..");

/// The verbs that take a range of times, which may be typed as `80-120` or `80~120`.
const VERBS_WITH_RANGES: [&str; 4] = ["run", "slow", "hold", "timeouts"];

/// Parses a line as it is, or else tidied. An error refers to the line as it was typed.
pub(crate) fn parse_leniently<T>(
    line: &str,
    notation: Notation,
    names: &NodeNames,
    parse: impl Fn(&str) -> Result<T, Diagnostic>,
) -> Result<T, Diagnostic> {
    let is_always_tidied = CHECKED_LATER.contains(&canonical_verb_of(line).as_str());
    if !is_always_tidied && let Ok(parsed) = parse(line) {
        return Ok(parsed);
    }

    let tidied = tidy(line, notation, names);
    parse(&tidied.text).map_err(|error| tidied.map_error_to_original(error, line))
}

/// Returns whether a character can stand before a pasted command: a space, or the prompt.
fn is_prompt(ch: char) -> bool {
    matches!(fold_char(ch), ' ' | '\t' | ':' | '>') || is_invisible(ch)
}

/// The first word of a command, as it is meant. A verb is returned under its stored name.
pub(crate) fn canonical_verb_of(line: &str) -> String {
    let word = typed_verb(line);
    canonical_verb(&word).map_or(word, String::from)
}

/// Like [`canonical_verb_of`], but an alias stays as it is.
pub(crate) fn typed_verb(line: &str) -> String {
    let typed = line.trim_start_matches(is_prompt).split_whitespace().next().unwrap_or_default();
    fold_to_ascii(typed).to_ascii_lowercase()
}

/// Tidies a line, and removes its comment.
fn tidy(line: &str, notation: Notation, names: &NodeNames) -> Rewritten {
    let line = strip_comment(line).trim_end();
    let chars: Vec<Char> = line.chars().zip(1..).map(|(ch, column)| Char { ch, column }).collect();

    // The prompt becomes spaces, so that the columns of the other words stay the same.
    let prompt_length = chars.iter().take_while(|typed| is_prompt(typed.ch)).count();
    let (prompt, command) = chars.split_at(prompt_length);

    let mut tidied: Vec<Char> = prompt.iter().map(|typed| typed.replaced_by(' ')).collect();
    tidied.extend(tidy_command(&join_verb(command), notation, names));
    tidied.into_iter().map(|Char { ch, column }| (ch, column)).collect()
}

/// Removes the space in a verb that the screen writes as two words, such as `time out` and `go to`.
fn join_verb(chars: &[Char]) -> Vec<Char> {
    if !starts_with_verb(chars)
        && let Some(space) = chars.iter().position(Char::is_space)
    {
        let mut joined = chars.to_vec();
        joined.remove(space);
        if starts_with_verb(&joined) {
            return joined;
        }
    }
    chars.to_vec()
}

fn starts_with_verb(chars: &[Char]) -> bool {
    canonical_verb(&canonical_verb_of(&text(chars))).is_some()
}

/// Tidies a command that has no prompt before it.
fn tidy_command(chars: &[Char], notation: Notation, names: &NodeNames) -> Vec<Char> {
    let words: Vec<&[Char]> = chars.split(Char::is_space).filter(|word| !word.is_empty()).collect();
    let verb = canonical_verb_of(&folded_word(&words, 0));
    let first_argument = folded_word(&words, 1);

    match (verb.as_str(), first_argument.as_str()) {
        ("given", _) => return tidy_state(chars, StateCommand::Given(notation), names),
        ("plant", _) => return tidy_state(chars, StateCommand::Plant, names),
        ("show", "why" | "why-not") => {
            // In `show why-not propose n1 red`, the verb, the pane and the question come before any value.
            const FIRST_VALUE: usize = 3;
            return tidy_question(chars, word_column(&words, FIRST_VALUE), names);
        }
        _ => {}
    }

    // Tidy what comes before and after the free text, and copy that as it is.
    let free_words = free_text_words(&verb, &first_argument, &words);
    let start_column = word_column(&words, free_words.start);
    let end_column = word_column(&words, free_words.end).max(start_column);
    let start = chars.partition_point(|typed| typed.column < start_column);
    let end = chars.partition_point(|typed| typed.column < end_column);

    let mut tidied = tidy_syntax(&chars[..start], &verb, names);
    tidied.extend_from_slice(&chars[start..end]);
    tidied.extend(tidy_syntax(&chars[end..], &verb, names));
    tidied
}

/// Returns the indexes of the words of a command that are free text. The verb has index 0.
fn free_text_words(verb: &str, first_argument: &str, words: &[&[Char]]) -> Range<usize> {
    let end = words.len();
    let none = end..end;

    // Verbs have their stored names here: `write` is `request`.
    match (verb, first_argument) {
        // Everything after the first argument, as in `write n1 x=1`.
        ("request", _) | ("show", "compare") => 2..end,
        // The expression in `run until EXPR within 500`.
        ("run", "until") => 2..limit_start(words).unwrap_or(end),
        // The key in `read n1 x local`.
        ("read", _) => 2..3,
        // All arguments.
        ("branch" | "switch" | "save" | "save!" | "expect", _) => 1..end,
        // The file name in `trace=FILE`.
        ("cluster", _) => match (1..end).find(|&index| starts_with(words[index], "trace=")) {
            Some(index) => index..index + 1,
            None => none,
        },
        _ => none,
    }
}

/// Returns the index of the word `within` that begins the limit of `run until`, if there is one.
fn limit_start(words: &[&[Char]]) -> Option<usize> {
    /// As in `within 200 ms`.
    const MAX_LIMIT_WORDS: usize = 3;

    let ends_in_string = folded_word(words, words.len() - 1).contains(['\'', '"']);
    if ends_in_string {
        return None;
    }
    (words.len().saturating_sub(MAX_LIMIT_WORDS)..words.len())
        .find(|&index| folded_word(words, index) == "within")
}

/// Returns a word without lookalikes and capitals, or an empty string if there are too few words.
fn folded_word(words: &[&[Char]], index: usize) -> String {
    words.get(index).map_or_default(|word| text(&folded(word, NodeNames::STANDARD)))
}

/// Returns the column at which a word begins, or one beyond the line if there are too few words.
fn word_column(words: &[&[Char]], index: usize) -> usize {
    words.get(index).map_or(usize::MAX, |word| word[0].column)
}

/// Tidies a part of a command that has no free text.
fn tidy_syntax(chars: &[Char], verb: &str, names: &NodeNames) -> Vec<Char> {
    let chars = folded(chars, names);
    let mut rest = without_final_punctuation(&chars);
    let mut tidied: Vec<Char> = Vec::new();

    while let Some((&first, after)) = rest.split_first() {
        let follows_number = trim_end(&tidied).last().is_some_and(|last| last.ch.is_ascii_digit());

        if follows_number && let Some(unit) = leading_unit(rest) {
            rest = append_unit(unit, rest, &mut tidied);
        } else if follows_number && VERBS_WITH_RANGES.contains(&verb) && starts_with_range_sign(rest) {
            rest = append_sign(RANGE_SIGN, rest, &mut tidied);
        } else if let Some(sign) = leading_sign(rest) {
            rest = append_sign(sign, rest, &mut tidied);
        } else {
            tidied.push(first);
            rest = after;
        }
    }
    tidied
}

/// Appends the unit at the start of `chars` to its number: `200 ms` becomes `200ms`. Returns the text after it.
fn append_unit<'a>(unit: Spelling, chars: &'a [Char], tidied: &mut Vec<Char>) -> &'a [Char] {
    if has_argument(tidied) {
        pop_spaces(tidied);
    }
    append_standard_form(unit, chars, tidied)
}

/// Appends the sign at the start of `chars`, without the spaces around it: `n1 -> n2` becomes `n1>n2`. Returns the text
/// after it.
fn append_sign<'a>(sign: Spelling, chars: &'a [Char], tidied: &mut Vec<Char>) -> &'a [Char] {
    // A sign is not attached to the verb, as in the mistake `step -1`.
    if !has_argument(tidied) {
        return append_standard_form(sign, chars, tidied);
    }

    let had_space_before = pop_spaces(tidied);
    let after = append_standard_form(sign, chars, tidied);

    let has_empty_value = sign.standard == "=" && !value_follows(after, had_space_before);
    if has_empty_value { after } else { trim_start(after) }
}

/// Appends the standard form of the spelling at the start of `chars`. Returns the text after it.
fn append_standard_form<'a>(spelling: Spelling, chars: &'a [Char], tidied: &mut Vec<Char>) -> &'a [Char] {
    let (typed, after) = chars.split_at(spelling.typed.chars().count());

    // The standard form takes the columns of what was typed. If it is longer, the last column is repeated.
    for (index, ch) in spelling.standard.chars().enumerate() {
        tidied.push(typed[index.min(typed.len() - 1)].replaced_by(ch));
    }
    after
}

/// Whether the text so far has more than one word.
fn has_argument(tidied: &[Char]) -> bool {
    trim_end(tidied).iter().any(Char::is_space)
}

/// Removes a period or a semicolon that ends a sentence. The second period of `..` is kept.
fn without_final_punctuation(chars: &[Char]) -> &[Char] {
    match chars {
        [.., previous, last] if matches!(last.ch, '.' | ';') && previous.ch != '.' => {
            &chars[..chars.len() - 1]
        }
        _ => chars,
    }
}

/// Returns the unit that is the first word of a text, if any.
fn leading_unit(chars: &[Char]) -> Option<Spelling> {
    let length = chars.iter().take_while(|typed| typed.ch.is_alphabetic()).count();
    let word = text(&chars[..length]);
    UNITS.into_iter().find(|unit| unit.typed == word)
}

/// Returns the sign at the start of a text, if any.
fn leading_sign(chars: &[Char]) -> Option<Spelling> {
    SIGNS.into_iter().find(|sign| starts_with(chars, sign.typed))
}

/// Whether a text starts with `-` or `~`, followed by a number.
fn starts_with_range_sign(chars: &[Char]) -> bool {
    let Some((first, after)) = chars.split_first() else { return false };
    matches!(first.ch, '-' | '~') && trim_start(after).first().is_some_and(|next| next.ch.is_ascii_digit())
}

/// Tidies `show why …`. The words from `values_column` on may be a client's value, so of those, only the ones that
/// contain a node or a number are rewritten.
fn tidy_question(chars: &[Char], values_column: usize, names: &NodeNames) -> Vec<Char> {
    let chars = match chars {
        [sentence @ .., last] if last.ch == '。' => sentence,
        _ => chars,
    };

    let mut tidied = Vec::new();
    for word in chars.split_inclusive(Char::is_space) {
        let folded = folded(word, names);
        if word[0].column < values_column || has_node_or_number(&text(&folded), names) {
            tidied.extend(folded);
        } else {
            tidied.extend_from_slice(word);
        }
    }
    tidied
}

/// Whether any part of a word such as `n1>n2` or `2.n3` is a node or a number.
fn has_node_or_number(word: &str, names: &NodeNames) -> bool {
    let mut parts = word.trim().split(['>', '-', '.']);
    parts.any(|part| names.parse(part).is_some() || part.parse::<u64>().is_ok())
}
