//! Jepsen's histories, which Maelstrom also writes: EDN or JSON maps, or log lines such as `3 :invoke :cas [1 2]`.
//!
//! Each operation is two events of one process: `:invoke`, then `:ok` (it happened), `:fail` (it did not) or `:info`
//! (it may have). The time of an event is its position, which is what Jepsen calls its index.

use super::super::operation::{Action, History, Operation};
use super::edn::{Forms, elements, name, pair, value};
use super::{MAX_OPERATIONS, Parsed, Problem, is_number, newlines, offset};
use std::collections::{BTreeMap, BTreeSet};

const TYPES: [&str; 4] = ["invoke", "ok", "fail", "info"];
const READS: [&str; 3] = ["read", "get", "r"];
const WRITES: [&str; 3] = ["write", "put", "w"];
const NEMESIS: &str = "nemesis";
/// The loggers that print events. Jepsen's log patterns put a space, a colon or a dash between these and the message.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

/// The fields of an event, as slices of the input.
#[derive(Clone, Copy)]
struct Event<'a> {
    process: &'a str,
    kind: &'a str,
    function: &'a str,
    key: Option<&'a str>,
    value: Option<&'a str>,
}

/// An operation that was invoked, before its values are interpreted.
struct Invocation<'a> {
    event: Event<'a>,
    start: u64,
    /// The time and event of its completion.
    completion: Option<(u64, Event<'a>)>,
}

/// Matches each completion with the invocation of its process.
#[derive(Default)]
struct Pairing<'a> {
    invocations: Vec<Invocation<'a>>,
    /// The invocation that each process is waiting for.
    waiting: BTreeMap<&'a str, usize>,
    time: u64,
}

pub(super) fn read_edn(text: &str) -> Parsed<'_, History> {
    let (mut forms, mut pairing) = (Forms(text), Pairing::default());
    let mut closer = None;
    for (open, close) in [("[", "]"), ("(", ")")] {
        if closer.is_none() && forms.skip(open)? {
            closer = Some((&text[offset(text, forms.0) - 1..], close));
        }
    }
    loop {
        if let Some((_, close)) = closer
            && forms.skip(close)?
        {
            closer = None;
        }
        match (forms.next()?, closer) {
            (Some(form), _) => pairing.add(map_event(form)?)?,
            (None, Some((open, _))) => return Err(Problem { key: "linearizable.unclosed", at: open }),
            (None, None) if pairing.time == 0 => {
                return Err(Problem { key: "linearizable.empty", at: &text[..0] });
            }
            (None, None) => return pairing.finish(text),
        }
    }
}

fn map_event(form: &str) -> Parsed<'_, Event<'_>> {
    let inside = form.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'));
    let mut forms = Forms(inside.ok_or(Problem { key: "linearizable.not-a-map", at: form })?);
    let mut fields = ["process", "type", "f", "key", "value"].map(|name| (name, None));
    while let Some(key) = forms.next()? {
        let (name, field) =
            (name(key), forms.next()?.ok_or(Problem { key: "linearizable.no-value", at: key })?);
        if let Some((_, slot)) = fields.iter_mut().find(|(known, _)| *known == name) {
            *slot = Some(field);
        }
    }
    match fields.map(|(_, field)| field) {
        [Some(process), Some(kind), Some(function), key, value] => {
            Ok(Event { process, kind, function, key, value })
        }
        _ => Err(Problem { key: "linearizable.fields", at: form }),
    }
}

/// Reads `history.txt`, which has only events, or a log, in which all other lines are skipped.
pub(super) fn read_log(text: &str) -> Parsed<'_, History> {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let has_only_events = lines.clone().next().is_some_and(begins_with_process);
    // The error or value at the end of these events may continue on the next lines.
    let (mut pairing, mut may_continue) = (Pairing::default(), false);
    for line in lines {
        match message(line) {
            Some(message) => {
                let event = line_event(message)?;
                may_continue = matches!(name(event.kind), "info" | "fail");
                pairing.add(event)?;
            }
            None if has_only_events && !may_continue => {
                return Err(Problem { key: "linearizable.log-line", at: line });
            }
            None => {}
        }
    }
    pairing.finish(text)
}

pub(super) fn is_event_line(line: &str) -> bool {
    message(line.trim()).is_some()
}

/// Returns whether one of Jepsen's or Maelstrom's loggers wrote a line.
pub(super) fn is_log_line(line: &str) -> bool {
    ["INFO", "WARN"].iter().any(|level| line.contains(level))
        && ["jepsen.", "maelstrom."].iter().any(|logger| line.contains(logger))
}

/// The part of a line that describes an event.
fn message(line: &str) -> Option<&str> {
    if begins_with_process(line) {
        return Some(line);
    }
    let (_, rest) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    let rest = rest.strip_prefix(':').unwrap_or(rest).trim_start();
    Some(rest.strip_prefix('-').unwrap_or(rest).trim_start()).filter(|rest| begins_with_process(rest))
}

/// Returns whether the text begins with a process and a keyword.
fn begins_with_process(text: &str) -> bool {
    let mut words = text.split_ascii_whitespace();
    words.next().is_some_and(|word| is_number(word) || name(word) == NEMESIS)
        && words.next().is_some_and(|word| word.starts_with(':'))
}

/// Reads the process, type, function and value. An error text may follow them, and need not be EDN.
fn line_event(message: &str) -> Parsed<'_, Event<'_>> {
    let mut forms = Forms(message);
    let mut require = || forms.next()?.ok_or(Problem { key: "linearizable.log-line", at: message });
    let (process, kind, function) = (require()?, require()?, require()?);
    let is_needed = name(process) != NEMESIS && matches!(kind, ":invoke" | ":ok");
    Ok(Event { process, kind, function, key: None, value: is_needed.then(require).transpose()? })
}

impl<'a> Pairing<'a> {
    fn add(&mut self, event: Event<'a>) -> Parsed<'a, ()> {
        let (Event { process, kind, function, .. }, time) = (event, self.time);
        self.time += 1;
        if name(process) == NEMESIS {
            return Ok(());
        } else if !TYPES.contains(&name(kind)) {
            return Err(Problem { key: "linearizable.type", at: kind });
        } else if name(kind) != "invoke" {
            let index = self
                .waiting
                .remove(process)
                .ok_or(Problem { key: "linearizable.not-invoked", at: process })?;
            if self.invocations[index].event.function != function {
                return Err(Problem { key: "linearizable.mismatch", at: function });
            }
            self.invocations[index].completion = Some((time, event));
            return Ok(());
        } else if ![&READS, &WRITES, &["append", "cas", "txn"]]
            .iter()
            .any(|known| known.contains(&name(function)))
        {
            return Err(Problem { key: "linearizable.function", at: function });
        } else if self.waiting.insert(process, self.invocations.len()).is_some() {
            return Err(Problem { key: "linearizable.still-waiting", at: process });
        } else if self.invocations.len() == MAX_OPERATIONS {
            return Err(Problem { key: "linearizable.too-long", at: process });
        }
        self.invocations.push(Invocation { event, start: time, completion: None });
        Ok(())
    }

    /// Returns whether values are `[key value]` pairs. Reads show this best, because otherwise they have no argument.
    fn has_pairs(&self) -> bool {
        let events = || {
            self.invocations
                .iter()
                .map(|invocation| invocation.event)
                .filter(|event| name(event.function) != "txn")
        };
        let is_read = |event: &Event<'_>| READS.contains(&name(event.function));
        let is_pair = |event: Event<'_>| {
            event
                .value
                .and_then(pair)
                .is_some_and(|(_, value)| name(event.function) != "cas" || pair(value).is_some())
        };
        if events().any(|event| is_read(&event)) {
            events().filter(is_read).any(is_pair)
        } else {
            events().all(is_pair)
        }
    }

    fn finish(self, text: &'a str) -> Parsed<'a, History> {
        let has_pairs = self.has_pairs();
        let (mut history, mut line, mut counted) = (History::default(), 1, 0);
        for invocation in &self.invocations {
            let position = offset(text, invocation.event.process);
            line += newlines(&text[counted..position]);
            counted = position;
            if invocation.completion.is_some_and(|(_, event)| name(event.kind) == "fail") {
                history.failed += 1;
            } else {
                history.operations.push(Operation { line, ..invocation.operation(has_pairs)? });
            }
        }
        decode(&mut history.operations);
        Ok(history)
    }
}

/// Replaces the forms in the operations with their text. If the history has both `4` and `"4"`, the string keeps its
/// quotes, so that they stay different. Appending turns every value of a key into a string.
fn decode(operations: &mut [Operation]) {
    let is_append = |operation: &&Operation| matches!(operation.action, Action::Append(_));
    let appended: BTreeSet<String> = operations.iter().filter(is_append).map(|it| it.key.clone()).collect();
    let (mut keys, mut values) = (Vec::new(), Vec::new());
    for Operation { key, action, .. } in operations {
        let is_text = appended.contains(key);
        collect_forms(action, is_text, &mut keys, &mut values);
        keys.push(key);
    }
    for forms in [keys, values] {
        let is_string = |form: &str| form.starts_with('"');
        let has_strings = forms.iter().any(|form| is_string(form));
        let others = forms.iter().filter(|form| has_strings && !is_string(form));
        let others: BTreeSet<String> = others.filter_map(|form| value(form)).collect();
        for form in forms {
            let Some(text) = value(form) else { continue };
            let keeps_quotes =
                is_string(form) && (others.contains(&text) || !others.is_empty() && is_string(&text));
            *form = if keeps_quotes { format!("\"{text}\"") } else { text };
        }
    }
}

/// Adds the forms of an action to the lists. If the key holds only text, they are decoded at once.
fn collect_forms<'a>(
    action: &'a mut Action,
    is_text: bool,
    keys: &mut Vec<&'a mut String>,
    values: &mut Vec<&'a mut String>,
) {
    let forms = match action {
        Action::Read(form) | Action::Write(form) => [form.as_mut(), None],
        Action::Append(form) => [Some(form), None],
        Action::Cas { expected, new, .. } => [expected.as_mut(), new.as_mut()],
        Action::OpenRead(_) => [None, None],
        Action::Transaction(steps) => {
            for (key, step) in steps {
                keys.push(key);
                collect_forms(step, false, keys, values);
            }
            return;
        }
    };
    for form in forms.into_iter().flatten() {
        if is_text { *form = value(form).unwrap_or_default() } else { values.push(form) }
    }
}

/// A form that is still to be [decoded](decode), or `None` for `nil`.
fn undecoded(form: &str) -> Option<String> {
    (form != "nil").then(|| form.into())
}

/// Reads the steps of a transaction, such as `[[:r :x 1] [:w :y 2]]`.
fn transaction(form: &str) -> Parsed<'_, Action> {
    let step = |form: &str| match elements(form)?.collect::<Vec<_>>()[..] {
        [function, key, value] if READS.contains(&name(function)) => {
            Some((key.into(), Action::Read(undecoded(value))))
        }
        [function, key, value] if WRITES.contains(&name(function)) => {
            Some((key.into(), Action::Write(undecoded(value))))
        }
        _ => None,
    };
    let steps = elements(form).ok_or(Problem { key: "linearizable.transaction", at: form })?;
    let steps = steps.map(|form| step(form).ok_or(Problem { key: "linearizable.transaction", at: form }));
    Ok(Action::Transaction(steps.collect::<Parsed<'_, _>>()?))
}

impl<'a> Invocation<'a> {
    fn operation(&self, has_pairs: bool) -> Parsed<'a, Operation> {
        let (reply, function) =
            (self.completion.filter(|(_, event)| name(event.kind) == "ok"), name(self.event.function));
        let (key, argument) = self.event.key_and_value(has_pairs && function != "txn")?;
        let required = argument.ok_or(Problem { key: "linearizable.no-value", at: self.event.function });
        let action = match (function, reply) {
            _ if WRITES.contains(&function) => Action::Write(undecoded(required?)),
            ("append", _) => {
                let form = required?;
                Action::Append(undecoded(form).ok_or(Problem { key: "linearizable.append-nil", at: form })?)
            }
            ("cas", _) => {
                let form = required?;
                let (expected, new) = pair(form).ok_or(Problem { key: "linearizable.cas-pair", at: form })?;
                Action::Cas { expected: undecoded(expected), new: undecoded(new), succeeded: true }
            }
            ("txn", _) => transaction(reply.and_then(|(_, event)| event.value).map_or(required, Ok)?)?,
            (_, Some((_, event))) => match event.key_and_value(has_pairs)? {
                (Some(other), _) if Some(value(other)) != key.map(value) => {
                    return Err(Problem { key: "linearizable.mismatch", at: other });
                }
                (_, result) => Action::Read(result.and_then(undecoded)),
            },
            (_, None) => Action::Read(None),
        };
        let client = value(self.event.process).unwrap_or_else(|| self.event.process.into());
        let key = key.unwrap_or_default().into();
        let end = reply.map(|(time, _)| time);
        Ok(Operation { client, start: self.start, end, key, action, line: 0, decimals: [0; 2] })
    }
}

impl<'a> Event<'a> {
    fn key_and_value(&self, has_pairs: bool) -> Parsed<'a, (Option<&'a str>, Option<&'a str>)> {
        if self.key.is_some() || !has_pairs {
            return Ok((self.key, self.value));
        }
        let form = self.value.ok_or(Problem { key: "linearizable.no-value", at: self.function })?;
        let (key, value) = pair(form).ok_or(Problem { key: "linearizable.key-pair", at: form })?;
        Ok((Some(key), Some(value)))
    }
}
