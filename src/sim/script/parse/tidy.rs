//! Rewrites a command into the form that it looks like: `：Deliver N1 → N2。` becomes `deliver n1>n2`.
//!
//! A command has syntax, whose [lookalikes](crate::model::lookalike), capitals and extra spaces do not matter, and free
//! text, which is kept as it is: a client's command, a key, the name of a branch or file, or a value in a log.

use super::{stored_verb, strip_comment};
use crate::model::lookalike::{Rewritten, fold, fold_char, is_invisible, unfold};
use crate::model::{Diagnostic, NodeId};

/// A character with its column in the line as it was typed.
type Char = (char, usize);

/// The commands whose arguments are checked only when they run. Failing to parse cannot tell that they need tidying.
const CHECKED_LATER: [&str; 5] = ["given", "plant", "cluster", "show", "help"];
/// Other spellings of the signs between two nodes, and of a range.
const SIGNS: [(&str, &str); 6] =
    [("<->", "-"), ("-->", ">"), ("->", ">"), ("=>", ">"), ("--", "-"), ("...", "..")];
const UNITS: [(&str, &str); 6] =
    [("ms", "ms"), ("s", "s"), ("sec", "s"), ("seconds", "s"), ("毫秒", "ms"), ("秒", "s")];

/// Parses a line as it is, or else tidied. An error refers to the line as it was typed.
pub(crate) fn leniently<T>(
    line: &str,
    parse: impl Fn(&str) -> Result<T, Diagnostic>,
) -> Result<T, Diagnostic> {
    if !CHECKED_LATER.contains(&&*verb(line))
        && let Ok(parsed) = parse(line)
    {
        return Ok(parsed);
    }
    let tidied = tidy(line);
    parse(&tidied.text).map_err(|error| tidied.restore(error, line))
}

/// Returns whether a character can stand before a pasted command: a space, or the prompt.
fn is_prompt(ch: char) -> bool {
    matches!(fold_char(ch), ' ' | '\t' | ':' | '>') || is_invisible(ch)
}

/// The first word of a command, as it is meant. A verb is returned under its stored name.
pub(crate) fn verb(line: &str) -> String {
    let typed = line.trim_start_matches(is_prompt).split_whitespace().next().unwrap_or_default();
    let word = fold(typed).to_ascii_lowercase();
    stored_verb(&word).map_or(word, String::from)
}

fn tidy(line: &str) -> Rewritten {
    let chars: Vec<Char> = strip_comment(line).trim_end().chars().zip(1..).collect();
    // The prompt becomes spaces, so that the columns of the other words stay the same.
    let indent = chars.iter().take_while(|(ch, _)| is_prompt(*ch)).count();
    (1..=indent).map(|column| (' ', column)).chain(command(&join_verb(&chars[indent..]))).collect()
}

/// Removes the space in a verb that the screen writes as two words, such as `time out` and `go to`.
fn join_verb(chars: &[Char]) -> Vec<Char> {
    let mut joined = chars.to_vec();
    let Some(space) = chars.iter().position(|(ch, _)| ch.is_whitespace()) else { return joined };
    joined.remove(space);

    let is_verb = |chars: &[Char]| stored_verb(&verb(&text(chars))).is_some();
    if !is_verb(chars) && is_verb(&joined) { joined } else { chars.to_vec() }
}

fn command(chars: &[Char]) -> Vec<Char> {
    let words: Vec<&[Char]> =
        chars.split(|(ch, _)| ch.is_whitespace()).filter(|word| !word.is_empty()).collect();
    let name = |index: usize| words.get(index).map_or_else(String::new, |word| text(&folded(word)));
    let column = |index: usize| words.get(index).map_or(usize::MAX, |word| word[0].1);
    let verb = verb(&name(0));
    // The words from the first of these up to the second are free text.
    let (free, rest) = match (verb.as_str(), name(1).as_str()) {
        ("given" | "plant", _) => return state(chars, verb == "given"),
        ("request", _) | ("show", "compare") => (2, words.len()),
        ("run", "until") => {
            let is_limit =
                |index: &usize| name(*index) == "within" && !name(words.len() - 1).contains(['\'', '"']);
            (2, (words.len().saturating_sub(3)..words.len()).find(is_limit).unwrap_or(words.len()))
        }
        ("read", _) => (2, 3),
        ("branch" | "switch" | "save" | "save!" | "expect", _) => (1, words.len()),
        // A question may be about a value, so only the names of nodes are rewritten in it.
        ("show", "why" | "why-not") => return question(chars, column(3)),
        ("cluster", _) => {
            let trace = (1..words.len()).find(|index| text(words[*index]).starts_with("trace="));
            trace.map_or((words.len(), words.len()), |index| (index, index + 1))
        }
        _ => (words.len(), words.len()),
    };
    let position = |index: usize| chars.partition_point(|(_, own)| *own < column(index));
    let (free, rest) = (position(free), position(rest.max(free)));
    let has_ranges = ["run", "slow", "hold", "timeouts"].contains(&verb.as_str());
    let parts =
        [syntax(&chars[..free], has_ranges), chars[free..rest].to_vec(), syntax(&chars[rest..], has_ranges)];
    parts.concat()
}

fn text(chars: &[Char]) -> String {
    chars.iter().map(|(ch, _)| ch).collect()
}

/// Replaces lookalikes and capitals, except in the name that a node has in a recorded run.
fn folded(chars: &[Char]) -> Vec<Char> {
    let mut all = Vec::new();
    for word in chars.split_inclusive(|(ch, _)| ch.is_whitespace() || matches!(ch, ',' | '>' | '|')) {
        let name = text(word);
        let is_node = name
            .trim_end_matches(|ch: char| ch.is_whitespace() || ",>|".contains(ch))
            .parse::<NodeId>()
            .is_ok();
        let lowered = |(ch, column): Char| (if is_node { ch } else { ch.to_ascii_lowercase() }, column);
        all.extend(word.iter().copied().flat_map(unfold).map(lowered));
    }
    all
}

fn starts_with(chars: &[Char], prefix: &str) -> bool {
    chars.iter().map(|(ch, _)| *ch).take(prefix.chars().count()).eq(prefix.chars())
}

fn skip_spaces(chars: &[Char]) -> &[Char] {
    &chars[chars.iter().take_while(|(ch, _)| ch.is_whitespace()).count()..]
}

fn pop_spaces(chars: &mut Vec<Char>) -> bool {
    let length = chars.iter().rposition(|(ch, _)| !ch.is_whitespace()).map_or(0, |last| last + 1);
    chars.drain(length..).count() > 0
}

/// Returns whether the spaces after an `=` belong to it. In `log= term=3`, the value is empty.
fn value_follows(after: &[Char], has_space_before: bool) -> bool {
    has_space_before
        || !skip_spaces(after).iter().take_while(|(ch, _)| !ch.is_whitespace()).any(|(ch, _)| *ch == '=')
}

/// Tidies a part of a command that has no free text.
fn syntax(chars: &[Char], has_ranges: bool) -> Vec<Char> {
    let mut chars = folded(chars);
    // The end of a sentence.
    if matches!(chars[..], [.., (before, _), ('.' | ';', _)] if before != '.') {
        chars.pop();
    }
    let (mut tidied, mut rest) = (Vec::<Char>::new(), &chars[..]);
    while let [(ch, column), after @ ..] = rest {
        let last_word = tidied.iter().rev().skip_while(|(ch, _)| ch.is_whitespace());
        let follows_number = last_word.take(1).any(|(ch, _)| ch.is_ascii_digit());
        let word = text(&rest[..rest.iter().take(8).take_while(|(ch, _)| ch.is_alphabetic()).count()]);
        let unit = UNITS.into_iter().find(|(name, _)| follows_number && *name == word);
        let is_range = has_ranges
            && matches!(ch, '-' | '~')
            && skip_spaces(after).first().is_some_and(|(next, _)| next.is_ascii_digit());
        let plain = ["..", "=", ",", ">", "-", ":"].into_iter().map(|sign| (sign, sign));
        let sign = SIGNS.into_iter().chain(plain).find(|(sign, _)| starts_with(rest, sign));
        let Some((typed, meant)) = unit.or((is_range && follows_number).then_some(("-", ".."))).or(sign)
        else {
            tidied.push((*ch, *column));
            rest = after;
            continue;
        };
        // A sign right after the verb is a mistake, as in `step -1`.
        let has_argument =
            tidied.iter().rev().skip_while(|(ch, _)| ch.is_whitespace()).any(|(ch, _)| ch.is_whitespace());
        let has_space_before = has_argument && pop_spaces(&mut tidied);
        let count = typed.chars().count();
        tidied.extend(meant.chars().enumerate().map(|(index, ch)| (ch, rest[index.min(count - 1)].1)));
        rest = &rest[count..];
        if has_argument && unit.is_none() && (meant != "=" || value_follows(rest, has_space_before)) {
            rest = skip_spaces(rest);
        }
    }
    tidied
}

/// Tidies `show why …`. The words from this column on may be values.
fn question(chars: &[Char], values_from: usize) -> Vec<Char> {
    let tidy_word = |word: &[Char]| {
        let plain = folded(word);
        let is_syntax = text(&plain)
            .trim()
            .split(['>', '-', '.'])
            .any(|part| part.parse::<NodeId>().is_ok() || part.parse::<u64>().is_ok());
        if word[0].1 < values_from || is_syntax { plain } else { word.to_vec() }
    };
    let chars = if let [sentence @ .., ('。', _)] = chars { sentence } else { chars };
    chars.split_inclusive(|(ch, _)| ch.is_whitespace()).flat_map(tidy_word).collect()
}

/// Tidies `given` or `plant`, in which a value follows each colon.
fn state(chars: &[Char], is_given: bool) -> Vec<Char> {
    let (mut tidied, mut rest) = (Vec::<Char>::new(), chars);
    while let [first, after @ ..] = rest {
        rest = after;
        let next = skip_spaces(after);
        let upcoming = || text(&folded(&next[..next.len().min(3)]));
        match fold_char(first.0) {
            ':' => {
                pop_spaces(&mut tidied);
                let word = tidied
                    .rsplit(|(ch, _)| ch.is_whitespace() || *ch == ';')
                    .next()
                    .map(text)
                    .unwrap_or_default();
                if word.replace('s', "n").parse::<NodeId>().is_ok() {
                    tidied.push((' ', first.1));
                    continue;
                }
                tidied.push((':', first.1));
                let value;
                (value, rest) = next.split_at(value_length(next, first.0 != ':', is_given));
                let is_lookalike = first.0 != ':' && fold(&text(value)).is_ascii();
                tidied.extend(
                    value.iter().flat_map(|ch| if is_lookalike { unfold(*ch).collect() } else { vec![*ch] }),
                );
            }
            '=' => {
                let has_space_before = pop_spaces(&mut tidied);
                tidied.push(('=', first.1));
                rest = if value_follows(after, has_space_before) { next } else { after };
            }
            ',' => {
                pop_spaces(&mut tidied);
                // A comma before a word separates two fields, unless the word is a node, as in `n2:3, n3:1`.
                let upcoming = upcoming();
                let is_field = upcoming.starts_with(char::is_alphabetic)
                    && !upcoming.ends_with(':')
                    && !(first.0 == ',' && is_more_text(after));
                tidied.push((if is_field { ' ' } else { ',' }, first.1));
                rest = next;
            }
            '[' | '(' if tidied.last().is_some_and(|(ch, _)| ch.is_alphanumeric()) => {
                tidied.push((' ', first.1))
            }
            '[' | ']' | '(' | ')' => {}
            '.' if next.is_empty() => {}
            _ => tidied.extend(unfold(*first).map(|(ch, column)| (ch.to_ascii_lowercase(), column))),
        }
    }
    tidied
}

/// Returns whether the text after a comma continues a value, as in `5.1:a,b`.
fn is_more_text(after: &[Char]) -> bool {
    let mut word = after
        .iter()
        .map(|(ch, _)| *ch)
        .take_while(|ch| !ch.is_whitespace() && !",;".contains(*ch))
        .peekable();
    word.peek().is_some_and(|first| first.is_alphabetic())
        && word.all(|ch| !matches!(fold_char(ch), ':' | '='))
}

/// The length of the value at the start. A lookalike of a comma or a semicolon ends it only if the colon was a lookalike
/// too, or if `given` clearly continues after it, because Chinese text has these signs.
fn value_length(chars: &[Char], follows_lookalike: bool, is_given: bool) -> usize {
    let ends = |index: &usize| {
        let (ch, next) = (chars[*index].0, skip_spaces(&chars[index + 1..]));
        let upcoming = || text(&folded(&next[..next.len().min(2)]));
        let is_sign = |continues: bool| ch.is_ascii() || follows_lookalike || is_given && continues;
        match fold_char(ch) {
            ',' if ch == ',' && is_more_text(&chars[index + 1..]) => false,
            ',' => is_sign(upcoming().starts_with(|next: char| next.is_ascii_digit() || next == '-')),
            ';' => {
                (is_given || !ch.is_ascii())
                    && is_sign(next.is_empty() || upcoming().replace('s', "n").parse::<NodeId>().is_ok())
            }
            '.' => !ch.is_ascii() && is_given && next.is_empty(),
            _ => ch.is_whitespace(),
        }
    };
    (0..chars.len()).find(ends).unwrap_or(chars.len())
}
