//! Random histories, right and wrong, written as many different test harnesses would log them.
//!
//! Each must get the verdict of its plain form. A form with a name that synod cannot know may instead get a message that
//! names the option to add, and must get that verdict with the option.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::history_notations::{check, report};
use serde_json::{Value, json};

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Read,
    Write,
    Cas,
    Delete,
}

#[derive(Clone, Copy, PartialEq)]
enum Ending {
    Done,
    /// A read found no value.
    Missing,
    /// A compare-and-set found another value.
    Refused,
    Failed,
    Unknown,
}

struct Operation {
    client: usize,
    start: usize,
    end: usize,
    kind: Kind,
    key: &'static str,
    expected: Option<usize>,
    /// What it wrote or read.
    value: Option<usize>,
    ending: Ending,
}

/// Operations on a store, which may lose writes and invent results.
fn random_history(random: &mut Rng) -> Vec<Operation> {
    use Kind::{Cas, Delete, Read, Write};

    let is_faulty = random.below(3) > 0;
    let mut store = [None; 2];
    let mut history = Vec::new();
    for number in 0..5 + random.below(8) {
        // Every history begins with a completed write and a completed read.
        let is_opening = number < 2;
        let kind =
            if is_opening { [Write, Read][number] } else { random.one_of(&[Read, Read, Write, Cas, Delete]) };
        let slot = if is_opening { 0 } else { random.below(2) };
        if is_faulty && !is_opening && random.below(3) == 0 {
            store[slot] = random.one_of(&[None, Some(0), Some(2)]);
        }

        let expected = if kind == Cas { random.one_of(&[store[slot], Some(0)]) } else { None };
        let value = match kind {
            Read => store[slot],
            Write | Cas => Some(number),
            Delete => None,
        };
        let is_refused = kind == Cas && expected != store[slot];
        let ending = match random.below(8) {
            0 if !is_opening => Ending::Failed,
            1 if !is_opening => Ending::Unknown,
            _ if is_refused => Ending::Refused,
            _ if kind == Read && value.is_none() => Ending::Missing,
            _ => Ending::Done,
        };
        if ending == Ending::Done || (ending == Ending::Unknown && !is_refused && random.below(2) == 0) {
            store[slot] = value;
        }

        let start = 4 * number + random.below(4);
        let end = 4 * number + 4 + random.below(4);
        history.push(Operation {
            client: number % 3,
            start,
            end,
            kind,
            key: ["x", "y"][slot],
            expected,
            value,
            ending,
        });
    }
    history
}

/// One line for each operation that may have had an effect, without any status.
fn plain_form(history: &[Operation]) -> String {
    let word = |value: Option<usize>| value.map_or("nil".into(), |value| value.to_string());
    let mut text = String::new();
    for operation in history.iter().filter(|operation| operation.ending != Ending::Failed) {
        let Operation { client, start, key, ending, .. } = *operation;
        let value = word(operation.value);
        let result = if ending == Ending::Refused { "fail" } else { "ok" };
        let call = match operation.kind {
            Kind::Read => format!("read {key} {value}"),
            Kind::Write | Kind::Delete => format!("write {key} {value}"),
            Kind::Cas => format!("cas {key} {} {value} {result}", word(operation.expected)),
        };
        let end = if ending == Ending::Unknown { "?".into() } else { operation.end.to_string() };
        text += &format!("c{client} {start} {end} {call}\n");
    }
    text
}

/// A heading, and its word for each [`Ending`]. If `Done` and `Refused` share one, another column tells them apart.
const STATUSES: [(&str, [&str; 5]); 7] = [
    ("status", ["ok", "ok", "ok", "fail", "timeout"]),
    ("Status Code", ["200", "404", "412", "fail", "503"]),
    ("http_status", ["200 OK", "404 Not Found", "412 Precondition Failed", "FAIL", "502 Bad Gateway"]),
    ("outcome", ["SUCCESS", "NOT_FOUND", "SUCCESS", "FAILURE", "DEADLINE_EXCEEDED"]),
    ("error", ["", "key not found", "compare failed", "fail", "leader not found (n2, retrying"]),
    ("Err", ["OK", "ErrNoKey", "OK", "fail", "ErrWrongLeader"]),
    ("ok", ["true", "true", "true", "fail", "false"]),
];

const CLOCKS: [fn(usize) -> Value; 10] = [
    |time| json!(time),
    |time| json!(1_769_882_991_000_000_000 + time as u64),
    |time| json!(1_769_882_991.0 + time as f64 / 977.0),
    // Python's `clock() - t0`, from microseconds to minutes.
    |time| json!(1.907_348_632_812_5e-6 * 1.41_f64.powi(time as i32)),
    |time| json!(format!("2026-01-31 18:09:{time:02}.1+00")),
    |time| json!(format!("2026-01-31T{}:09:{time:02}+0{}:00", 10 + time % 3, time % 3)),
    |time| json!(format!("2026-01-31 18:09:51.{time:06}")),
    |time| json!(format!("20260131T1809{time:02}Z")),
    |time| json!(format!("2026-W05-6T18:{time:02}+0100")),
    |time| json!(format!("18:09:{time:02}.5")),
];

/// A log under construction. A name with a dot is that of a nested field.
struct Log<'a> {
    history: &'a [Operation],
    columns: Vec<(String, Vec<Value>)>,
    /// The options that explain the names which synod cannot know.
    options: Vec<&'static str>,
    /// Whether calls and returns have separate rows.
    has_events: bool,
}

impl<'a> Log<'a> {
    fn random(history: &'a [Operation], random: &mut Rng) -> Log<'a> {
        let mut log =
            Log { history, columns: Vec::new(), options: Vec::new(), has_events: random.below(4) == 0 };
        log.add_client_and_times(random);
        log.add_arguments(random);
        log.add_status(random);

        for (name, value) in [
            ("note", json!("slow (retry")),
            ("op_id", json!(7)),
            ("response_time", json!(100)),
            ("call_id", json!(0)),
            ("result_time", json!(3)),
            ("node", Value::Null),
        ] {
            let could_be_end = name == "response_time" && !log.columns.iter().any(|(name, _)| name == "end");
            if random.below(3) == 0 && !could_be_end {
                log.add(name, |_| value.clone());
            }
        }
        if random.below(2) == 0 {
            log.add("server", |it| json!(format!("n{}", it.start % 3)));
            log.add("ticket", |it| json!(format!("t{}", it.start)));
        }
        // As a part of the key, each of these would explain some stale reads.
        for name in ["pod", "url", "log_index"] {
            if random.below(2) == 0 {
                log.add(name, |it| json!(100 + it.value.unwrap_or(50)));
            }
        }
        log.columns.sort_by_cached_key(|_| random.below(1000));
        log
    }

    fn add(&mut self, name: &str, cell: impl Fn(&Operation) -> Value) {
        self.columns.push((name.into(), self.history.iter().map(cell).collect()));
    }

    /// Decides whether to use a name that needs this option.
    fn dares(&mut self, option: [&'static str; 2], random: &mut Rng) -> bool {
        let dares = random.below(6) == 0;
        if dares {
            self.options.extend(option);
        }
        dares
    }

    fn add_client_and_times(&mut self, random: &mut Rng) {
        self.add(
            random.one_of(&["client", "ClientId", "thread", "worker", "threadName", "conn", "客户端"]),
            |it| json!(it.client),
        );
        if self.has_events {
            return;
        }
        if self.dares(["--column", "response_ms=duration"], random) {
            self.add("start", |it| json!(it.start));
            return self.add("response_ms", |it| json!(it.end - it.start));
        }
        if random.below(5) == 0 {
            let (start, duration, factor) =
                random.one_of(&[("start", "latency", 1), ("start_ms", "took_us", 1000)]);
            self.add(start, |it| json!(it.start));
            return self.add(duration, |it| json!(factor * (it.end - it.start)));
        }

        let names = [
            ("start", "end"),
            ("Call", "Return"),
            ("invoked_at", "completed_at"),
            ("t_start", "t_end"),
            ("called_at", "returned_at"),
            ("startNanos", "endNanos"),
        ];
        let (start, end) = random.one_of(&names);
        let clock = random.one_of(&CLOCKS);
        let omits_end = random.below(2) == 0;
        self.add(start, |it| clock(it.start));
        self.add(
            end,
            |it| if omits_end && it.ending == Ending::Unknown { Value::Null } else { clock(it.end) },
        );
    }

    fn add_arguments(&mut self, random: &mut Rng) {
        let [operation, mut key, expected, written, mut read] = random.one_of(&[
            ["op", "key", "expected", "value", "value"],
            ["operation", "Key", "old", "new", "result"],
            ["type", "k", "old_value", "value", "response"],
            ["method", "register", "expected", "input", "output"],
            ["op", "key", "expected", "value", "output.value"],
            ["input.op", "input.key", "input.expected", "input.value", "output.value"],
            ["f", "request.key", "request.old", "request.value", "response.value"],
        ]);
        if written == "value" && self.dares(["--column", "answer=read"], random) {
            read = "answer";
        } else if written == "value" && self.dares(["--column", "reply.body.data=read"], random) {
            read = "reply.body.data";
        }
        if self.dares(["--column", "name=key"], random) {
            key = "name";
        }

        let names =
            random.one_of(&[["read", "write", "cas", "delete"], ["GET", "PUT", "CompareAndSwap", "DEL"]]);
        let prefix = random.one_of(&[None, Some("v"), Some("a, (b ")]);
        let stores_objects = random.below(4) == 0;
        let cell = |value: Option<usize>| match prefix {
            _ if stores_objects => json!(value.map(|value| json!({"n": value}))),
            Some(prefix) => json!(value.map(|value| format!("{prefix}{value}"))),
            None => json!(value),
        };
        let unused = random.one_of(&[Value::Null, json!("")]);
        let unused_expected = random.one_of(&[Value::Null, cell(Some(0))]);

        self.add(operation, |it| json!(names[it.kind as usize]));
        self.add_key(key, random);
        self.add(
            expected,
            |it| if it.kind == Kind::Cas { cell(it.expected) } else { unused_expected.clone() },
        );
        self.add(written, |it| {
            if it.kind != Kind::Read || read == written { cell(it.value) } else { unused.clone() }
        });
        if read != written {
            self.add(read, |it| match it.kind {
                Kind::Read => cell(it.value),
                Kind::Delete if it.ending == Ending::Done => json!(1),
                _ => unused.clone(),
            });
        }
    }

    /// The keys may differ only in a second column.
    fn add_key(&mut self, heading: &str, random: &mut Rng) {
        if self.dares(["--column", "bucket=key"], random) {
            self.add("bucket", |it| json!(it.key));
            self.add(heading, |_| json!("k"));
        } else {
            self.add(heading, |it| json!(it.key));
        }
    }

    fn add_status(&mut self, random: &mut Rng) {
        let (name, words) = if self.dares(["--status", "fine=ok"], random) {
            ("status", ["fine", "fine", "fine", "fail", "timeout"])
        } else if self.dares(["--status", "{}=ok"], random) {
            ("error", ["{}", "{}", "{}", "fail", "timeout"])
        } else if self.dares(["--status", "absent=not-found"], random) {
            ("status", ["ok", "absent", "ok", "fail", "timeout"])
        } else if self.dares(["--status", "mismatch=refused"], random) {
            ("status", ["ok", "ok", "mismatch", "fail", "timeout"])
        } else {
            random.one_of(&STATUSES)
        };
        let has_word_for_cas = name == "status" && self.dares(["--status", "exchanged=ok"], random);
        self.add(name, |it| match words[it.ending as usize] {
            _ if has_word_for_cas && it.kind == Kind::Cas && it.ending == Ending::Done => json!("exchanged"),
            "{}" => json!({}),
            word => json!(word),
        });

        // Without a word for success, only this column shows that a compare-and-set has a result.
        let success = words[Ending::Done as usize];
        if success == words[Ending::Refused as usize] || success.is_empty() {
            self.add("swapped", |it| json!(it.kind == Kind::Cas && it.ending == Ending::Done));
        }
    }

    fn rows(&self) -> Vec<Row<'_>> {
        let row = |index: usize| {
            self.columns.iter().map(move |(name, cells)| (name.as_str(), cells[index].clone()))
        };
        if !self.has_events {
            return (0..self.history.len()).map(|index| row(index).collect()).collect();
        }

        let mut events = Vec::new();
        for (index, operation) in self.history.iter().enumerate() {
            let mut call: Row<'_> = row(index).collect();
            for (name, cell) in &mut call {
                let is_outcome = STATUSES.iter().any(|(heading, _)| heading == name);
                let is_result =
                    ["value", "result", "response", "output"].iter().any(|end| name.ends_with(end));
                if is_outcome || (is_result && operation.kind == Kind::Read) {
                    *cell = Value::Null;
                }
            }
            events.push((operation.start, "call", call));
            if operation.ending != Ending::Unknown || index % 2 == 0 {
                events.push((operation.end, "return", row(index).collect()));
            }
        }
        events.sort_by_key(|(time, ..)| *time);
        events
            .into_iter()
            .map(|(time, phase, row)| [vec![("ts", json!(time)), ("phase", json!(phase))], row].concat())
            .collect()
    }
}

/// The cells of a row with their headings.
type Row<'a> = Vec<(&'a str, Value)>;

fn table(rows: &[Row<'_>], before_header: &str, delimiter: &str) -> String {
    let headings: Vec<&str> = rows[0].iter().map(|(name, _)| *name).collect();
    let mut lines = vec![format!("{before_header}{}", headings.join(delimiter))];
    for row in rows {
        let cells = row.iter().map(|(_, cell)| match cell {
            Value::Null => String::new(),
            Value::String(text) if !text.contains(delimiter) => text.clone(),
            other => other.to_string(),
        });
        lines.push(cells.collect::<Vec<_>>().join(delimiter));
    }
    lines.join("\n")
}

fn json_objects(rows: &[Row<'_>], omits_null: bool, is_wrapped: bool) -> String {
    let mut objects = Vec::new();
    for row in rows {
        let mut object = json!({});
        for (name, cell) in row.iter().filter(|(_, cell)| !(omits_null && cell.is_null())) {
            // Two programs may write to one log.
            let name = if *name == "client" && objects.len() % 2 == 1 { "client_id" } else { name };
            let field = name.split('.').fold(&mut object, |outer, part| &mut outer[part]);
            *field = cell.clone();
        }
        objects.push(object);
    }
    if is_wrapped {
        return format!("{:#}", json!({"nodes": [{"id": 1}], "history": objects}));
    }
    objects.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}

fn name_value_lines(rows: &[Row<'_>]) -> String {
    let mut text = String::new();
    for row in rows {
        text += "INFO";
        for (name, cell) in row {
            let value = if cell.is_null() { String::new() } else { cell.to_string() };
            text += &format!(" {}={value}", name.replace(' ', "_"));
        }
        text += "\n";
    }
    text
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_form_gets_the_verdict_of_the_plain_one_or_names_the_ambiguity() {
    // The plain form means these, and synod would ask about them.
    let settled = ["--initial=nil", "--status=FAILURE=fail"];
    let check = |log: &[u8], options: &[&str]| check(log, &[options, &settled].concat());
    let mut verdicts = Vec::new();
    for seed in (0..by_tier(8, 600)).thin(4) {
        let mut random = Rng(seed);
        let history = random_history(&mut random);
        let plain = plain_form(&history);
        let verdict = check(plain.as_bytes(), &[]).code;
        verdicts.push(verdict);

        let log = Log::random(&history, &mut random);
        // A reader cannot know a field that no object has.
        let lacks_expected = history.iter().all(|operation| operation.expected.is_none());
        let omits_null = random.below(2) == 0 && !lacks_expected;

        let rows = log.rows();
        for text in [
            table(&rows, random.one_of(&["", "# "]), random.one_of(&[",", ";", "\t"])),
            json_objects(&rows, omits_null, random.below(2) == 0),
            name_value_lines(&rows),
        ] {
            // The extra columns mean nothing, and the deletes' counts and the objects are what they seem.
            let first = report(&text, &[&log.options, &settled[..]].concat());
            let confirmations = first["confirm"].as_array().into_iter().flatten().filter_map(Value::as_str);
            let is_true =
                |option: &&str| option.starts_with("--accept") || option.ends_with(":false=unknown");
            let accepted: Vec<&str> = confirmations.filter(is_true).collect();
            let output = check(text.as_bytes(), &[&log.options[..], &accepted].concat());
            assert_eq!(output.code, verdict, "seed {seed}\n{plain}\n{text}\n{output:?}");

            if log.options.is_empty() {
                continue;
            }
            let output = check(text.as_bytes(), &[]);
            let message = format!("{output:?}");
            let asks =
                matches!(output.code, Some(2 | 3)) && log.options.iter().any(|word| message.contains(word));
            let doubts = output.code == Some(3) && message.contains("--accept");
            assert!(asks || doubts || output.code == verdict, "seed {seed}\n{text}\n{output:?}");
        }
    }

    assert!(verdicts.contains(&Some(0)) && verdicts.contains(&Some(1)), "{verdicts:?}");
}
