//! An unknown word decides no verdict, in whichever cell of a generated log it stands.

use super::{FAILS, PASSES, UNDECIDED};
use crate::common::program::synod;
use crate::common::random::Rng;
use crate::common::tier::{by_size, in_parallel};
use Ending::{Done, Missing, Refused, Unanswered};

/// The cells of a row before its value.
const REQUEST_CELLS: usize = 5;
/// The last calls of a log, which show its fault if it has one.
const DECISIVE_CALLS: usize = 3;

#[derive(Clone, Copy, PartialEq)]
enum Ending {
    Done,
    Missing,
    Refused,
    Unanswered,
}

struct Call {
    is_read: bool,
    value: Option<usize>,
    ending: Ending,
}

fn write(value: usize, ending: Ending) -> Call {
    Call { is_read: false, value: Some(value), ending }
}

fn read(value: Option<usize>) -> Call {
    Call { is_read: true, value, ending: if value.is_some() { Done } else { Missing } }
}

/// The headings that say how a call ended, and their cells for each [`Ending`].
const STYLES: [(&str, [&str; 4]); 7] = [
    ("status", ["ok", "not found", "fail", "timeout"]),
    ("status", ["200", "404", "412", "503"]),
    ("error", ["", "no such key", "precondition failed", "connection reset"]),
    ("err", ["OK", "ErrNoKey", "compare failed", "ErrWrongLeader"]),
    ("status,error", ["ok,", "error,key not found", "fail,", "fail,context deadline exceeded"]),
    ("ok,error", ["true,", "false,not found", "false,precondition failed", "false,unavailable"]),
    ("result", ["ok", "not found", "fail", "timed out"]),
];

/// Calls to one register that follow each other.
fn calls(rng: &mut Rng, is_faulty: bool) -> Vec<Call> {
    let mut calls = Vec::new();
    let mut stored = None;
    for value in 1..6 {
        let ending = rng.one_of(&[Done, Done, Refused, Unanswered]);
        if rng.below(2) == 0 {
            calls.push(read(stored));
            continue;
        }
        calls.push(write(value, ending));
        if ending == Done || (ending == Unanswered && rng.below(2) == 0) {
            stored = Some(value);
        }
    }

    let (ending, result) = if is_faulty {
        rng.one_of(&[(Done, Some(10)), (Done, None), (Refused, Some(11))])
    } else {
        rng.one_of(&[(Done, Some(11)), (Refused, Some(10)), (Unanswered, Some(10)), (Unanswered, Some(11))])
    };
    calls.extend([write(10, Done), write(11, ending), read(result)]);
    calls
}

/// A table whose first row has the headings.
fn rows(rng: &mut Rng, is_faulty: bool) -> Vec<Vec<String>> {
    let (headings, endings) = rng.one_of(&STYLES);
    let mut lines = vec![format!("client,start,end,op,key,value,{headings}")];
    for (step, Call { is_read, value, ending }) in calls(rng, is_faulty).into_iter().enumerate() {
        let operation = if is_read { "get" } else { "put" };
        let value = value.map(|value| value.to_string()).unwrap_or_default();
        let request = format!("c{},{},{},{operation},x", rng.below(3), 2 * step, 2 * step + 1);
        lines.push(format!("{request},{value},{}", endings[ending as usize]));
    }
    lines.iter().map(|line| line.split(',').map(String::from).collect()).collect()
}

/// Puts a random word into one filled cell of a reply, or empties a status.
fn change_one_cell(rows: &mut [Vec<String>], rng: &mut Rng) {
    let first_row = if rng.below(4) == 0 { 1 } else { rows.len() - DECISIVE_CALLS };
    let mut cells = Vec::new();
    for (number, row) in rows.iter().enumerate().skip(first_row) {
        let first_of_reply = REQUEST_CELLS + usize::from(row[3] == "put");
        cells.extend((first_of_reply..row.len()).filter(|at| !row[*at].is_empty()).map(|at| (number, at)));
    }

    let (row, column) = rng.one_of(&cells);
    // Where only errors are logged, an empty cell says that there was none.
    let is_status = column > REQUEST_CELLS && rows[0][column] != "error";
    let length = if is_status && rng.below(3) == 0 { 0 } else { 5 + rng.below(5) };
    rows[row][column] = (0..length).map(|_| char::from(b'a' + rng.below(26) as u8)).collect();
}

/// The exit status for a log, and the text to show if it is wrong.
fn check(rows: &[Vec<String>]) -> (i32, String) {
    let log: String = rows.iter().map(|row| row.join(",") + "\n").collect();
    let output = synod("en", &["linearizable", "-"], &log);
    (output.code.unwrap(), log + &output.out + &output.err)
}

fn assert_no_wrong_verdict(is_faulty: bool, wrong: i32) {
    in_parallel(0..by_size(24, 200), |seed| {
        let mut rng = Rng(seed);
        let mut rows = rows(&mut rng, is_faulty);
        change_one_cell(&mut rows, &mut rng);

        let (status, text) = check(&rows);
        assert!(status != wrong && status <= UNDECIDED, "seed {seed}\n{text}");
    });
}

#[test]
fn an_unknown_word_convicts_no_correct_store() {
    assert_no_wrong_verdict(false, FAILS);
}

#[test]
fn an_unknown_word_lets_no_faulty_store_pass() {
    assert_no_wrong_verdict(true, PASSES);
}

#[test]
fn a_log_without_an_unknown_word_gets_its_verdict() {
    in_parallel(0..by_size(16, 100), |seed| {
        let is_faulty = seed % 2 == 0;
        let (status, text) = check(&rows(&mut Rng(seed), is_faulty));
        assert_eq!(status, if is_faulty { FAILS } else { PASSES }, "seed {seed}\n{text}");
    });
}
