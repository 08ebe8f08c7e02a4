//! One operation with its result, as people write it: `write x 1`, `put(x, 1)`, `get(x) -> 1`, `W(x)1`, `x.read() = 1`,
//! `Wx1` or `x := 1`.
//!
//! Every notation is first reduced to an [`OperationKind`] and a flat list of [`Argument`]s: the key, then the values,
//! then the result. [`build`] makes the operation from those.
//!
//! A *connector* is a sign such as `->`, `=` or `,`, which only separates arguments. A *token* is a word or a
//! parenthesis. A history of a single register may leave out the key, which is then empty.

use super::input::{Parsed, Problem, offset};
use super::words::{Words, is_one_of, strip_connector, text_of, value_of};
use crate::model::linearizability::operation::Action;
use crate::model::lookalike::fold_char;
use std::borrow::Cow;

pub(super) const SUCCESS: [&str; 7] = ["ok", "true", "success", "succeeded", "ack", "done", "成功"];
const FAILURE: [&str; 5] = ["fail", "failed", "failure", "false", "失败"];
/// Words that may stand before a result.
const RETURNS: [&str; 3] = ["returns", "returned", "返回"];

/// What an operation does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum OperationKind {
    Read,
    Write,
    Append,
    Cas,
    /// A write of `nil`.
    Delete,
}

/// Each kind of operation, with the words that name it in any letter case.
const NAMES: [(OperationKind, &[&str]); 5] = [
    (OperationKind::Read, &["read", "get", "r", "rd", "load", "读"]),
    (OperationKind::Write, &["write", "put", "w", "wr", "set", "store", "写"]),
    (OperationKind::Append, &["append", "追加"]),
    (
        OperationKind::Cas,
        &[
            "cas",
            "compare-and-set",
            "compare-and-swap",
            "compareAndSet",
            "compareAndSwap",
            "compare_and_set",
            "compare_and_swap",
        ],
    ),
    (OperationKind::Delete, &["delete", "del", "remove", "删除"]),
];

impl OperationKind {
    pub(super) fn all() -> impl Iterator<Item = OperationKind> {
        NAMES.iter().map(|(kind, _)| *kind)
    }

    pub(super) fn named(word: &str) -> Option<OperationKind> {
        NAMES.iter().find(|(_, names)| is_one_of(word, names)).map(|(kind, _)| *kind)
    }

    pub(crate) fn name(self) -> &'static str {
        NAMES.iter().find(|(kind, _)| *kind == self).map_or("", |(_, names)| names[0])
    }

    pub(super) fn of(action: &Action) -> OperationKind {
        match action {
            Action::Read(_) | Action::OpenRead(_) => OperationKind::Read,
            Action::Write(None) => OperationKind::Delete,
            Action::Write(Some(_)) | Action::Transaction(_) => OperationKind::Write,
            Action::Append(_) => OperationKind::Append,
            Action::Cas { .. } => OperationKind::Cas,
        }
    }

    /// The number of arguments, including the key and the result.
    pub(super) fn argument_count(self) -> usize {
        match self {
            // The key, and the result or the value.
            OperationKind::Read | OperationKind::Write | OperationKind::Append => 2,
            // The key, the expected value, the new value and the result.
            OperationKind::Cas => 4,
            OperationKind::Delete => 1,
        }
    }

    /// The number of values that the request has.
    fn sent_count(self) -> usize {
        match self {
            OperationKind::Read | OperationKind::Delete => 0,
            OperationKind::Write | OperationKind::Append => 1,
            OperationKind::Cas => 2,
        }
    }

    /// Whether a word only says that a write or an append has succeeded.
    fn is_acknowledged_by(self, word: &str) -> bool {
        matches!(self, OperationKind::Write | OperationKind::Append) && is_one_of(word, &SUCCESS)
    }

    /// The catalog key of the error that shows how to write the operation.
    pub(super) fn usage(self) -> &'static str {
        match self {
            OperationKind::Read => "linearizable.usage-read",
            OperationKind::Write => "linearizable.usage-write",
            OperationKind::Append => "linearizable.usage-append",
            OperationKind::Cas => "linearizable.usage-cas",
            OperationKind::Delete => "linearizable.usage-delete",
        }
    }
}

/// A key, a value or a result.
#[derive(Clone)]
pub(super) struct Argument<'a> {
    /// Where it is in the input.
    pub source: &'a str,
    /// Its text. It differs from `source` if it was unquoted, or is only implied.
    pub text: Cow<'a, str>,
}

impl<'a> From<&'a str> for Argument<'a> {
    fn from(word: &'a str) -> Argument<'a> {
        Argument { source: word, text: word.into() }
    }
}

/// An operation without its client and its times.
pub(super) struct Call {
    /// It is empty in a history of a single register.
    pub key: String,
    pub action: Action,
}

/// Whether the client got a reply. Without one, the result may be omitted, and is ignored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reply {
    Received,
    Missing,
}

/// Makes an operation from its key, its values and its result. `end` is where a missing one is reported.
pub(super) fn build<'a>(
    kind: OperationKind,
    arguments: &[Argument<'a>],
    reply: Reply,
    end: &'a str,
) -> Parsed<'a, Call> {
    let too_few = Problem { message_key: kind.usage(), source: end };
    let (key, values) = arguments.split_first().ok_or(too_few)?;

    let mut sent = values.iter().take(kind.sent_count());
    if let Some(open) = sent.find(|value| is_one_of(&value.text, &["?"])) {
        return Err(Problem { message_key: "linearizable.open-write", source: open.source });
    }

    let action = match kind {
        OperationKind::Read => match reply {
            Reply::Received => read_with_result(values.first().ok_or(too_few)?),
            Reply::Missing => Action::Read(None),
        },
        OperationKind::Write => Action::Write(value_of(&values.first().ok_or(too_few)?.text)),
        OperationKind::Delete => Action::Write(None),
        OperationKind::Append => append_of(values.first().ok_or(too_few)?)?,
        OperationKind::Cas => {
            let [expected, new, results @ ..] = values else { return Err(too_few) };
            let succeeded = match reply {
                Reply::Received => is_cas_success(results.first().ok_or(too_few)?)?,
                Reply::Missing => true,
            };
            Action::Cas { expected: value_of(&expected.text), new: value_of(&new.text), succeeded }
        }
    };

    // Only an acknowledgment such as `ok` may follow.
    for extra in arguments.iter().skip(kind.argument_count()) {
        if !is_one_of(&extra.text, &SUCCESS) {
            return Err(Problem { message_key: "linearizable.extra", source: extra.source });
        }
    }
    Ok(Call { key: text_of(&key.text), action })
}

/// A read that returned this result. The result `?` asks which values it may return.
fn read_with_result(result: &Argument<'_>) -> Action {
    if is_one_of(&result.text, &["?"]) {
        Action::OpenRead(Vec::new())
    } else {
        Action::Read(value_of(&result.text))
    }
}

fn append_of<'a>(text: &Argument<'a>) -> Parsed<'a, Action> {
    if text.text == "nil" {
        return Err(Problem { message_key: "linearizable.append-nil", source: text.source });
    }
    Ok(Action::Append(text_of(&text.text)))
}

/// Reads the result of a compare-and-set.
fn is_cas_success<'a>(result: &Argument<'a>) -> Parsed<'a, bool> {
    cas_result(&result.text).ok_or(Problem { message_key: "linearizable.cas-result", source: result.source })
}

/// Whether a word says that a comparison has succeeded or that it has failed.
pub(super) fn cas_result(word: &str) -> Option<bool> {
    if is_one_of(word, &SUCCESS) { Some(true) } else { is_one_of(word, &FAILURE).then_some(false) }
}

/// The kind of the operation that a text names or begins with.
pub(super) fn kind_of(text: &str) -> Parsed<'_, OperationKind> {
    if let Some(kind) = OperationKind::named(text) {
        return Ok(kind);
    }
    let mut words = Words::new(text);
    let name = words.token()?.ok_or(Problem { message_key: "linearizable.incomplete", source: text })?;
    Ok(PartialCall::begin(name, &mut words)?.kind)
}

/// Reads a text that is exactly one operation.
///
/// If only spaces separate its words, a key or a value may contain signs, as in `write a:b f(1)`. In all other
/// notations, signs are punctuation.
pub(super) fn read(text: &str, reply: Reply) -> Parsed<'_, Call> {
    let mut words = Words::new(text);
    let name = words.require("linearizable.incomplete")?;
    let Some(kind) = OperationKind::named(name) else { return read_punctuated(text, Vec::new(), reply) };

    let mut arguments: Vec<Argument<'_>> = Vec::new();
    while let Some(word) = words.next()? {
        arguments.push(word.into());
    }
    let spaced = build(kind, &arguments, reply, words.rest);
    if spaced.is_ok() && !has_punctuation(&arguments) {
        return spaced;
    }

    // If the signs make no sense as punctuation, the first reading or its error counts.
    read_punctuated(text, Vec::new(), reply).or(spaced)
}

/// Whether some words have a sign where it must be punctuation, as in `read x: 1`, `read x ->1` or `write (x, 1)`.
fn has_punctuation(arguments: &[Argument<'_>]) -> bool {
    let [key, values @ ..] = arguments else { return false };
    let key_is_connector = strip_connector(key.source) == Some("");
    let last_char_of_key = key.source.char_indices().next_back().map_or("", |(at, _)| &key.source[at..]);

    key_is_connector
        || begins_with_parenthesis(key.source)
        || begins_with_sign(last_char_of_key)
        || values.iter().any(|value| begins_with_sign(value.source))
}

fn begins_with_sign(text: &str) -> bool {
    strip_connector(text).is_some() || begins_with_parenthesis(text)
}

fn begins_with_parenthesis(text: &str) -> bool {
    text.chars().next().map(fold_char) == Some('(')
}

/// Reads one operation in which signs are punctuation. In a table, other cells may hold its `last_arguments`.
pub(super) fn read_punctuated<'a>(
    text: &'a str,
    last_arguments: Vec<Argument<'a>>,
    reply: Reply,
) -> Parsed<'a, Call> {
    let mut words = Words::new(text);
    let name = words.token()?.ok_or(Problem { message_key: "linearizable.incomplete", source: text })?;
    let call = read_after_name(name, &mut words, last_arguments, reply)?;

    match words.token()? {
        Some(extra) => Err(Problem { message_key: "linearizable.extra", source: extra }),
        None => Ok(call),
    }
}

/// Reads the next operation of a line on which more may follow.
pub(super) fn read_next<'a>(words: &mut Words<'a>) -> Parsed<'a, Option<Call>> {
    let Some(name) = words.token()? else { return Ok(None) };
    read_after_name(name, words, Vec::new(), Reply::Received).map(Some)
}

/// Reads the rest of an operation whose first token is `name`.
fn read_after_name<'a>(
    name: &'a str,
    words: &mut Words<'a>,
    last_arguments: Vec<Argument<'a>>,
    reply: Reply,
) -> Parsed<'a, Call> {
    let mut call = PartialCall::begin(name, words)?;
    call.read_parentheses(words)?;
    call.read_remaining_arguments(words)?;

    // An acknowledgment is not an argument, whether it is in another cell or in the text.
    let kind = call.kind;
    call.arguments
        .extend(last_arguments.into_iter().filter(|argument| !kind.is_acknowledged_by(&argument.text)));
    words.skip(&SUCCESS)?;

    if call.omits_key() || call.has_only_value() {
        let empty_key = Argument { source: name, text: "".into() };
        call.arguments.insert(0, empty_key);
    }
    build(kind, &call.arguments, reply, words.rest)
}

/// An operation that is being read. Its arguments may be attached to its name, in parentheses, and after them, like the
/// key, the values and the result in `x.cas(1, 2) ok`.
struct PartialCall<'a> {
    name: &'a str,
    kind: OperationKind,
    arguments: Vec<Argument<'a>>,
    has_parentheses: bool,
    /// How many of the arguments were attached to the name.
    count_in_name: usize,
    /// How many were in parentheses.
    count_in_parentheses: usize,
}

impl<'a> PartialCall<'a> {
    /// Interprets the first token of an operation, and skips any opening parenthesis after it.
    fn begin(name: &'a str, words: &mut Words<'a>) -> Parsed<'a, PartialCall<'a>> {
        let is_assignment = words.is_at_sign(&[":=", "<-"]);
        let has_parentheses = words.skip(&["("])?;

        // Before `:=`, even `r` and `w` are keys.
        let is_short_key = is_assignment && name.len() <= 1;
        let (kind, arguments) = if !is_short_key && let Some(parts) = split_name(name, has_parentheses) {
            parts
        } else if is_assignment && !has_parentheses {
            (OperationKind::Write, vec![name.into()])
        } else {
            return Err(Problem { message_key: "linearizable.operation", source: name });
        };

        let count_in_name = arguments.len();
        Ok(PartialCall { name, kind, arguments, has_parentheses, count_in_name, count_in_parentheses: 0 })
    }

    /// Reads the arguments up to the closing parenthesis, if one was opened.
    fn read_parentheses(&mut self, words: &mut Words<'a>) -> Parsed<'a, ()> {
        if !self.has_parentheses {
            return Ok(());
        }
        loop {
            let is_closed = words.skip(&[")"])?;
            if is_closed {
                return Ok(());
            }

            let argument = words
                .token()?
                .ok_or(Problem { message_key: "linearizable.unclosed-call", source: self.name })?;
            self.arguments.push(argument.into());
            self.count_in_parentheses += 1;
        }
    }

    /// Reads arguments until there are enough, or until the next operation begins.
    fn read_remaining_arguments(&mut self, words: &mut Words<'a>) -> Parsed<'a, ()> {
        let expected_count = self.kind.argument_count() - usize::from(self.omits_key());
        while self.arguments.len() < expected_count {
            words.skip(&RETURNS)?;
            let Some(argument) = words.token_if(|token, rest| self.is_argument(token, rest))? else { break };
            self.arguments.push(argument.into());
        }
        Ok(())
    }

    /// Whether a token after the name and the parentheses is another argument, given the `rest` of the line.
    fn is_argument(&self, token: &str, rest: Words<'_>) -> bool {
        // In `W(1) ok`, the last word is not the value.
        let is_acknowledgment = self.has_parentheses && self.kind.is_acknowledged_by(token);
        !is_acknowledgment && !belongs_to_other_call(token, rest)
    }

    /// Whether the parentheses have no room for a key, as in `read()` and `cas(1, 2)`.
    fn omits_key(&self) -> bool {
        let count_without_key = if self.kind == OperationKind::Cas { 2 } else { 0 };
        self.has_parentheses && self.count_in_name == 0 && self.count_in_parentheses == count_without_key
    }

    /// Whether the only argument is a value, as in `write(a)` and `R(1)`. In `R(x)`, it is a key that lacks its result.
    fn has_only_value(&self) -> bool {
        let [argument] = &self.arguments[..] else { return false };
        let is_numeric = argument.text.starts_with(|ch: char| ch.is_ascii_digit());
        self.count_in_parentheses == 1
            && self.kind != OperationKind::Delete
            && (self.kind != OperationKind::Read || is_numeric)
    }
}

/// Whether a token is a parenthesis, or a name that one follows.
fn belongs_to_other_call(token: &str, mut rest: Words<'_>) -> bool {
    is_one_of(token, &["(", ")"]) || rest.skip(&["("]).unwrap_or(false)
}

/// Splits a name from what is attached to it: the key in `x.read`, the process in `W1(x)`, or both key and value in
/// `Wx1`.
fn split_name(name: &str, has_parentheses: bool) -> Option<(OperationKind, Vec<Argument<'_>>)> {
    if let Some(kind) = OperationKind::named(name) {
        return Some((kind, Vec::new()));
    }
    if !has_parentheses {
        return split_compact(name);
    }
    if let Some((key, method)) = name.rsplit_once('.') {
        return Some((OperationKind::named(method)?, vec![key.into()]));
    }

    let without_process = name.trim_end_matches(|ch: char| ch == '_' || ch.is_numeric());
    Some((OperationKind::named(without_process)?, Vec::new()))
}

/// Splits a word such as `Wx1` into its kind, its key and, if it has one, its value.
fn split_compact(word: &str) -> Option<(OperationKind, Vec<Argument<'_>>)> {
    let (initial, rest) = word.split_at(word.chars().next()?.len_utf8());
    let kind = OperationKind::named(initial)?;
    let first_letter = rest.chars().next().filter(|first| first.is_alphabetic())?;

    // The key is all letters before a number, as in `Wfoo1`. Without a number, the key and any value are one letter
    // each, as in `Wxa`, so a longer word is not an operation.
    let after_letters = rest.trim_start_matches(char::is_alphabetic);
    let key_length = if !after_letters.is_empty() {
        offset(rest, after_letters)
    } else if rest.chars().count() <= 2 {
        first_letter.len_utf8()
    } else {
        return None;
    };

    let (key, value) = rest.split_at(key_length);
    let mut arguments = vec![key.into()];
    if !value.is_empty() {
        arguments.push(value.into());
    }
    Some((kind, arguments))
}
