//! `synod linearizable` on random logs in which a column that decides the verdict has a name that synod cannot know.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, in_parallel};
use crate::history_notations::check;
use serde_json::{Map, Value, json};

const UNDECIDED: i32 = 3;
const CALL_COUNT: usize = 12;
/// Names that harnesses use. Some of them are harmless in other logs.
const NAMES: [&str; 16] = [
    "id",
    "index",
    "uuid",
    "seq",
    "request_id",
    "level",
    "note",
    "doc",
    "tenant",
    "http",
    "prev",
    "server_reply",
    "node_key",
    "time_slot",
    "is_leader",
    "标签",
];

/// What the column holds.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Meaning {
    Key,
    PartOfKey,
    Status,
    PreviousValue,
}

struct Call {
    is_write: bool,
    value: Option<usize>,
    /// Its cell in the column.
    cell: Value,
}

/// The calls to a store, one after the other. If it `is_faulty`, only the column shows that.
fn calls(meaning: Meaning, is_faulty: bool, rng: &mut Rng) -> Vec<Call> {
    let has_keys = matches!(meaning, Meaning::Key | Meaning::PartOfKey);
    let mut store = [None; 2];
    let mut calls = Vec::new();
    for number in 0..CALL_COUNT {
        // The first calls fill both keys, and the last two are a write and a read.
        let is_last_write = number == CALL_COUNT - 2;
        let is_write = number < 2 || is_last_write || (number < CALL_COUNT - 2 && rng.below(2) == 0);
        let key = match number {
            _ if !has_keys => 0,
            0 | 1 => number,
            _ if number >= CALL_COUNT - 2 => number % 2,
            _ => rng.below(2),
        };
        let has_failed = meaning == Meaning::Status && is_last_write;

        let cell = match meaning {
            Meaning::Key | Meaning::PartOfKey => json!(["red", "blue"][key]),
            Meaning::Status => json!(if has_failed { "fail" } else { "ok" }),
            Meaning::PreviousValue if is_last_write && is_faulty => json!(CALL_COUNT),
            Meaning::PreviousValue => json!(store[key].filter(|_| is_write)),
        };
        if is_write && !has_failed {
            store[key] = Some(number);
        }

        let is_misread = is_faulty && number == CALL_COUNT - 1;
        let read = if is_misread { Some(number - 1) } else { store[key] };
        let value = if is_write { Some(number) } else { read };
        calls.push(Call { is_write, value, cell });
    }
    calls
}

type Row = Map<String, Value>;

fn rows(calls: &[Call], meaning: Meaning, name: &str) -> Vec<Row> {
    let mut rows = Vec::new();
    for (number, call) in calls.iter().enumerate() {
        let operation = if call.is_write { "write" } else { "read" };
        let mut row =
            json!({"client": number % 2, "start": 2 * number, "end": 2 * number + 1, "op": operation});
        if meaning != Meaning::Key {
            row["key"] = json!("x");
        }
        row["value"] = json!(call.value);
        row[name] = call.cell.clone();
        rows.push(row.as_object().unwrap().clone());
    }
    rows
}

/// A row for each call, and one for its return.
fn as_events(rows: &[Row]) -> Vec<Row> {
    let mut events = Vec::new();
    for row in rows {
        for (event, time) in [("call", "start"), ("return", "end")] {
            let mut cells = row.clone();
            cells.retain(|name, _| name != "start" && name != "end");
            cells.extend([("time".into(), row[time].clone()), ("event".into(), json!(event))]);
            events.push(cells);
        }
    }
    events
}

/// A cell without quotes. No value is `nil`.
fn word(cell: &Value) -> String {
    cell.to_string().replace('"', "").replace("null", "nil")
}

fn lines(rows: &[Row], line: impl Fn(&Row) -> String) -> String {
    rows.iter().map(|row| line(row) + "\n").collect()
}

fn table(rows: &[Row]) -> String {
    let header = rows[0].keys().cloned().collect::<Vec<_>>().join(",");
    header + "\n" + &lines(rows, |row| row.values().map(word).collect::<Vec<_>>().join(","))
}

fn jepsen(rows: &[Row], name: &str) -> String {
    lines(rows, |row| {
        let [client, operation, value, cell] = ["client", "op", "value", name].map(|name| word(&row[name]));
        let event = |kind| {
            format!("{{:process {client}, :type :{kind}, :f :{operation}, :value {value}, :{name} {cell}}}")
        };
        event("invoke") + "\n" + &event("ok")
    })
}

fn random_name(rng: &mut Rng) -> String {
    if rng.below(2) == 0 {
        return rng.one_of(&NAMES).into();
    }
    (0..5 + rng.below(5)).map(|_| char::from(b'a' + rng.below(26) as u8)).collect()
}

fn assert_no_wrong_verdict(seed: u64) {
    let mut rng = Rng(seed);
    let meaning = rng.one_of(&[Meaning::Key, Meaning::PartOfKey, Meaning::Status, Meaning::PreviousValue]);
    let is_faulty = rng.below(2) == 0;
    let name = random_name(&mut rng);
    let rows = rows(&calls(meaning, is_faulty, &mut rng), meaning, &name);

    let log = match rng.below(5) {
        0 => lines(&rows, |row| json!(row).to_string()),
        1 => lines(&rows, |row| row.iter().map(|(name, cell)| format!("{name}={} ", word(cell))).collect()),
        2 => jepsen(&rows, &name),
        // There, the column would pair the calls with their returns.
        3 if name != "request_id" => table(&as_events(&rows)),
        _ => table(&rows),
    };
    let truth = Some(i32::from(is_faulty));
    let output = check(log.as_bytes(), &[]);
    assert!([truth, Some(UNDECIDED)].contains(&output.code), "seed {seed}: {meaning:?}\n{log}\n{output:?}");

    // With its role, the column shows that the log is what it is meant to be.
    let role = match meaning {
        Meaning::Key | Meaning::PartOfKey => "key",
        Meaning::Status => "status",
        Meaning::PreviousValue => return,
    };
    let column = format!("--column={name}={role}");
    let told = check(
        table(&rows).as_bytes(),
        &[&column, "--initial=nil", "--accept=unwritten-values", "--accept=empty-results"],
    );
    assert_eq!(told.code, truth, "seed {seed}: {meaning:?}\n{}\n{told:?}", table(&rows));
}

#[test]
fn a_meaningful_column_under_any_name_leads_to_no_wrong_verdict() {
    in_parallel((0..by_tier(24, 3000)).thin(4), assert_no_wrong_verdict);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn more_meaningful_columns_lead_to_no_wrong_verdict() {
    in_parallel(3000..3200, assert_no_wrong_verdict);
}
