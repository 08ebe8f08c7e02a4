//! One operation with its result, as people write it: `write x 1`, `put(x, 1)`, `get(x) -> 1`, `W(x)1`, `x.read() = 1`, `Wx1`
//! or `x := 1`.

use super::super::operation::Action;
use super::words::{Words, is_one_of, is_space, strip_connector, strip_sign, text_of, value_of};
use super::{Parsed, Problem, offset};
use crate::model::lookalike::fold_char;
use std::borrow::Cow;

pub(super) const SUCCESS: [&str; 7] = ["ok", "true", "success", "succeeded", "ack", "done", "成功"];
const FAILURE: [&str; 5] = ["fail", "failed", "failure", "false", "失败"];
/// Words that may stand before a result.
const RETURNS: [&str; 3] = ["returns", "returned", "返回"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Read,
    Write,
    Append,
    Cas,
}

const NAMES: [(Kind, &[&str]); 4] = [
    (Kind::Read, &["read", "get", "r", "rd", "load", "读"]),
    (Kind::Write, &["write", "put", "w", "wr", "set", "store", "写"]),
    (Kind::Append, &["append", "追加"]),
    (Kind::Cas, &["cas", "compare-and-set", "compare-and-swap", "compareAndSet"]),
];

impl Kind {
    pub(super) fn named(word: &str) -> Option<Kind> {
        NAMES.iter().find(|(_, names)| is_one_of(word, names)).map(|(kind, _)| *kind)
    }

    /// The number of words that follow the name, including the key and the result.
    pub(super) fn words(self) -> usize {
        if self == Kind::Cas { 4 } else { 2 }
    }

    fn usage(self) -> &'static str {
        match self {
            Kind::Read => "linearizable.usage-read",
            Kind::Write => "linearizable.usage-write",
            Kind::Append => "linearizable.usage-append",
            Kind::Cas => "linearizable.usage-cas",
        }
    }
}

/// A key, a value or a result.
#[derive(Clone)]
pub(super) struct Argument<'a> {
    /// Where it is in the input.
    pub at: &'a str,
    pub word: Cow<'a, str>,
}

impl<'a> From<&'a str> for Argument<'a> {
    fn from(word: &'a str) -> Argument<'a> {
        Argument { at: word, word: word.into() }
    }
}

/// The key of an operation, which is empty if it has none, and what it does.
pub(super) type Call = (String, Action);

/// Makes an operation from its key, its values and its result. `end` is where a missing one is reported.
pub(super) fn build<'a>(
    kind: Kind,
    arguments: &[Argument<'a>],
    is_answered: bool,
    end: &'a str,
) -> Parsed<'a, Call> {
    let word =
        |index: usize| arguments.get(index).map(|it| &*it.word).ok_or(Problem { key: kind.usage(), at: end });
    let action = match kind {
        // The result of an operation without a reply may be omitted, and is ignored.
        Kind::Read if !is_answered => Action::Read(None),
        Kind::Read if is_one_of(word(1)?, &["?"]) => Action::OpenRead(Vec::new()),
        Kind::Read => Action::Read(value_of(word(1)?)),
        Kind::Write => Action::Write(value_of(word(1)?)),
        Kind::Append if word(1)? == "nil" => {
            return Err(Problem { key: "linearizable.append-nil", at: arguments[1].at });
        }
        Kind::Append => Action::Append(text_of(word(1)?)),
        Kind::Cas => {
            let (expected, new) = (value_of(word(1)?), value_of(word(2)?));
            let succeeded = !is_answered || is_one_of(word(3)?, &SUCCESS);
            if !succeeded && !is_one_of(word(3)?, &FAILURE) {
                return Err(Problem { key: "linearizable.cas-result", at: arguments[3].at });
            }
            Action::Cas { expected, new, succeeded }
        }
    };
    // An acknowledgment adds nothing.
    match arguments.iter().skip(kind.words()).find(|extra| !is_one_of(&extra.word, &SUCCESS)) {
        Some(extra) => Err(Problem { key: "linearizable.extra", at: extra.at }),
        None => Ok((text_of(word(0)?), action)),
    }
}

/// Reads a text that is exactly one operation.
pub(super) fn read(text: &str, is_answered: bool) -> Parsed<'_, Call> {
    let mut words = Words(text);
    let Some(kind) = Kind::named(words.require("linearizable.incomplete")?) else {
        return read_with_results(text, Vec::new(), is_answered);
    };
    let mut arguments: Vec<Argument<'_>> = Vec::new();
    while let Some(word) = words.next()? {
        arguments.push(word.into());
    }
    // Between spaces, a key or value may contain signs, as in `write a:b f(1)`. At its edge, a sign is punctuation.
    let is_sign =
        |text: &str| strip_connector(text).is_some() || text.chars().next().map(fold_char) == Some('(');
    let ends_with_sign =
        |word: &str| word.char_indices().next_back().is_some_and(|(at, _)| is_sign(&word[at..]));
    let has_punctuation = arguments.iter().skip(1).any(|argument| is_sign(argument.at))
        || arguments.first().is_some_and(|key| {
            ends_with_sign(key.at)
                || strip_connector(key.at) == Some("")
                || key.at.chars().next().map(fold_char) == Some('(')
        });
    match build(kind, &arguments, is_answered, words.0) {
        Ok(call) if !has_punctuation => Ok(call),
        spaced => read_with_results(text, Vec::new(), is_answered).or(spaced),
    }
}

/// Reads one operation, in which signs are punctuation. Other cells of a table may hold its last arguments.
pub(super) fn read_with_results<'a>(
    text: &'a str,
    results: Vec<Argument<'a>>,
    is_answered: bool,
) -> Parsed<'a, Call> {
    let mut words = Words(text);
    let name = words.token()?.ok_or(Problem { key: "linearizable.incomplete", at: text })?;
    let call = after_name(name, &mut words, results, is_answered)?;
    words.token()?.map_or(Ok(call), |extra| Err(Problem { key: "linearizable.extra", at: extra }))
}

/// Reads the next operation of a line on which more may follow.
pub(super) fn next<'a>(words: &mut Words<'a>) -> Parsed<'a, Option<Call>> {
    words.token()?.map(|name| after_name(name, words, Vec::new(), true)).transpose()
}

fn after_name<'a>(
    name: &'a str,
    words: &mut Words<'a>,
    results: Vec<Argument<'a>>,
    is_answered: bool,
) -> Parsed<'a, Call> {
    let assigns =
        [":=", "<-"].iter().any(|sign| strip_sign(words.0.trim_start_matches(is_space), sign).is_some());
    let has_parentheses = words.skip("(")?;
    // Before `:=`, even `r` and `w` are keys.
    let known = split_name(name, has_parentheses).filter(|_| !assigns || name.len() > 1);
    let (kind, mut arguments) = known
        .or_else(|| (assigns && !has_parentheses).then(|| (Kind::Write, vec![name.into()])))
        .ok_or(Problem { key: "linearizable.operation", at: name })?;
    let named = arguments.len();
    while has_parentheses && !words.skip(")")? {
        arguments.push(words.token()?.ok_or(Problem { key: "linearizable.unclosed-call", at: name })?.into());
    }
    let inside = arguments.len() - named;
    let is_acknowledgment =
        |word: &str| matches!(kind, Kind::Write | Kind::Append) && is_one_of(word, &SUCCESS);
    let is_value = |token: &str, mut rest: Words<'a>| {
        let begins_call = is_one_of(token, &["(", ")"]) || rest.skip("(").unwrap_or(false);
        !(begins_call || has_parentheses && is_acknowledgment(token))
    };
    // Without a key, the parentheses hold only what the client sends: `write(1)`, `read()`, `cas(1, 2)`.
    let lacks_key = has_parentheses && named == 0 && inside == if kind == Kind::Cas { 2 } else { 0 };
    while arguments.len() + usize::from(lacks_key) < kind.words() {
        words.token_if(|token, _| is_one_of(token, &RETURNS))?;
        let Some(token) = words.token_if(is_value)? else { break };
        arguments.push(token.into());
    }
    arguments.extend(results.into_iter().filter(|result| !is_acknowledgment(&result.word)));
    // A lone argument is a value in `write(a)` and `R(1)`, but `R(x)` lacks its result.
    let is_value_alone =
        |only: &Argument<'_>| kind != Kind::Read || only.word.starts_with(|ch: char| ch.is_ascii_digit());
    if lacks_key || (named, inside, arguments.len()) == (0, 1, 1) && is_value_alone(&arguments[0]) {
        arguments.insert(0, Argument { at: name, word: "".into() });
    }
    words.token_if(|token, _| is_one_of(token, &SUCCESS))?;
    build(kind, &arguments, is_answered, words.0)
}

/// Splits a name from what is attached to it: the key in `x.read`, the process in `W1(x)`, or both key and value in `Wx1`.
fn split_name(name: &str, has_parentheses: bool) -> Option<(Kind, Vec<Argument<'_>>)> {
    if let Some(kind) = Kind::named(name) {
        return Some((kind, Vec::new()));
    } else if let Some((key, method)) = name.rsplit_once('.').filter(|_| has_parentheses) {
        return Some((Kind::named(method)?, vec![key.into()]));
    } else if has_parentheses {
        return Some((
            Kind::named(name.trim_end_matches(|ch: char| ch == '_' || ch.is_numeric()))?,
            Vec::new(),
        ));
    }
    let (letter, rest) = name.split_at(name.chars().next()?.len_utf8());
    let first = rest.chars().next().filter(|first| first.is_alphabetic())?;
    let value = rest.trim_start_matches(char::is_alphabetic);
    // In `Wxa` the key is one letter. With more letters and no number, the word is not an operation.
    let key = if value.is_empty() && rest.chars().count() == 2 {
        &rest[..first.len_utf8()]
    } else {
        &rest[..offset(rest, value)]
    };
    let value = &rest[key.len()..];
    let arguments = [key, value].into_iter().filter(|word| !word.is_empty()).map(Argument::from).collect();
    Some((Kind::named(letter)?, arguments)).filter(|_| !value.is_empty() || key.len() == first.len_utf8())
}
