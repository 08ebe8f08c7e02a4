//! Expressions that would run forever, fill the memory or overflow the stack are refused or answered at once, wherever
//! expressions are allowed; so are similar commands.

use crate::common::program::isolated_command;
use crate::common::stopwatch::Stopwatch;
use crate::common::tier::{Thin, is_in_time, sample};
use std::process::Output;
use std::time::{Duration, Instant};
use synod::catalog::{self, Setup};
use synod::expr::{MAX_BYTES, MAX_TOKENS};
use synod::i18n::Language;
use synod::search::{self, Search};
use synod::session::complete::complete;
use synod::session::{CommandError, Session};

/// The most processor time for any of them.
const AT_ONCE: Duration = Duration::from_secs(1);
/// The longest time to prove a lesson with three of them, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The memory limit of the program in kilobytes, including the stacks of its threads.
const MEMORY: &str = "1000000";

/// The maximum length of an error message, which may quote the input and its context.
const MAX_CHARS: usize = 2 * MAX_BYTES + 400;

/// Something nested this deep.
fn nested(open: &str, inside: &str, close: &str, depth: usize) -> String {
    open.repeat(depth) + inside + &close.repeat(depth)
}

/// Too long, too many tokens, or nested too deep.
fn large() -> Vec<String> {
    let mut all = vec![
        format!("'{}'", "a".repeat(MAX_BYTES - 1)),
        format!("'{}' == 'b'", "字".repeat(MAX_BYTES)),
        " ".repeat(MAX_BYTES) + "n1",
        format!("'{}' == 'b'", "a".repeat(MAX_BYTES - 9)),
        format!("1{}", " + 1".repeat(MAX_TOKENS / 2)),
        format!("1{}", "+1".repeat(MAX_TOKENS / 2 - 1)),
        "9".repeat(MAX_BYTES),
        format!("{}.{}", "9".repeat(900), "9".repeat(900)),
    ];
    for depth in [90, MAX_TOKENS, 900] {
        all.extend([
            nested("(", "1", ")", depth),
            nested("[", "1", "]", depth),
            nested("{'a':", "1", "}", depth / 2),
            nested("not (", "1 < 2", ")", depth / 2),
            "not ".repeat(depth) + "true",
            "-".repeat(depth) + "1",
            "- ".repeat(depth) + "1",
            format!("n1{}", "|list".repeat(depth)),
            format!("n1{}", ".log".repeat(depth)),
            format!("n1{}", "[0]".repeat(depth)),
            format!("1{}", " < 1".repeat(depth)),
            format!("1{}", " * 1".repeat(depth)),
            format!("2{}", " ** 9".repeat(depth)),
            format!("1{}", " if 1 else 1".repeat(depth / 2)),
            format!("'a'{}", " ~ 'a'".repeat(depth)),
            format!("1{}", " in [1]".repeat(depth / 2)),
            nested("ballot(", "'1.n1'", ")", depth / 2),
            nested("availability(9, ", "0.5", ")", depth / 4),
            nested("[1]|map('first', ", "1", ")", depth / 4),
            "(".repeat(depth),
            "]".repeat(depth),
        ]);
    }
    all
}

/// Short expressions with a large result.
fn growing() -> Vec<String> {
    let grown = |start: &str, step: &str, end: &str| {
        let most = (MAX_TOKENS / 2, MAX_BYTES - start.len() - end.len());
        let steps = (1..most.0).rev().find(|steps| {
            steps * step.len() < most.1 && {
                let tokens = synod::expr::tokens(step).len();
                steps * tokens < MAX_TOKENS - 30
            }
        });
        format!("{start}{}{end}", step.repeat(steps.unwrap()))
    };
    let letters = format!("'{}'|list", "a".repeat(900));
    let mut all = vec![
        grown("'aa'", "|list|string", " == 'b'"),
        grown("'aa'", "|list|upper", ""),
        grown("'aa'", "|join('aaaaaaaaaaaaaaaaaaaaaaaaaaaaa')", "|length > 3"),
        grown("'aa'|list", "|map('string')|map('list')", "|length"),
        grown("'aa'|list", "|map('join', 'aaaaaaaaaaaaaaaa')", "|list"),
        grown("[1,2,3]", "|zip([1,2,3])|list", ""),
        grown("'ab'", "|list|map('list')|list|string", "|length"),
        grown("'ab'", "|list|join|list|title", "|length"),
        grown("nodes", "|list|string|list|string", "|length > 3"),
        format!("{letters}|select('in', {letters})|list|length"),
        format!("{letters}|map('join', '{}')|list|length", "b".repeat(900)),
        format!("{letters}|map('map', 'string')|list"),
        format!("{letters}|map('map', 'map', 'string')|list"),
        format!("{letters}|map(('batch'), 1)|list"),
        format!("{letters}|map('re' ~ 'place', 'a', 'bbbb')|list"),
        format!("{letters}|map('__list')|list"),
        format!("'{}'|replace('a', 'aaaaaaaaa')", "a".repeat(900)),
    ];
    let (mut tilde, mut plus) = (String::from("'aa'"), String::from("['aa']"));
    for _ in 0..30 {
        tilde = format!("({tilde}|list ~ '')");
        plus = format!("({plus}|string|list + ['a'])");
    }
    all.extend([tilde, plus]);
    all
}

/// Features of other template languages that do not exist here.
const FOREIGN: &[&str] = &[
    "range(1000000000)|list",
    "range(1000000)|list|length > 1",
    "'a' * 1000000000",
    "1000000000 * 'a'",
    "[1] * 1000000000",
    "n1.log * 1000000000",
    "9 ** 9 ** 9 ** 9",
    "9 ** 999999999",
    "-9 ** -999999999",
    "99999999999 * 99999999999 * 99999999999 * 99999999999 > 1",
    "170141183460469231731687303715884105727 + 170141183460469231731687303715884105727",
    "(-170141183460469231731687303715884105727 - 1)|abs > 1",
    "(-170141183460469231731687303715884105727 - 1) // -1 > 1",
    "(-170141183460469231731687303715884105727 - 1) % -1 == 0",
    "-(-9223372036854775807 - 1) > 1",
    "1 // 0",
    "1 % 0",
    "1 / 0 > 1",
    "1.5|round(-2147483648)",
    "1.5|round(2147483647) > 1",
    "1e308 * 10 > 1",
    "'abc'[::0]",
    "'abc'[::-9223372036854775808]",
    "[1, 2, 3][::-9223372036854775807 - 1]",
    "[1, 2, 3][-9223372036854775808:9223372036854775807]",
    "'abc'[9223372036854775807:]",
    "[1][9223372036854775808]",
    "[1][-9223372036854775808]",
    "n1.log[::-1]",
    "'%1000000000d'|format(1)",
    "'a'|center(1000000000)",
    "'a'|indent(1000000000)",
    "[1]|batch(1000000000)|list",
    "[1]|slice(1000000000)|list",
    "n1|tojson(indent=1000000000)",
    "n1|pprint",
    "lipsum(1000000)",
    "cycler(1, 2)",
    "namespace(a=1)",
    "dict(a=1)",
    "debug()",
    "self",
    "loop",
    "super()",
    "n1.__class__.__mro__",
    "''.__class__",
    "__eq(1, 1)",
    "__times('a', 1000000000)",
    "n1|__join",
    "{% for a in range(1000000) %}{% for b in range(1000000) %}x{% endfor %}{% endfor %}",
    "{% macro f() %}{{ f() }}{% endmacro %}{{ f() }}",
    "{% include 'expect' %}",
    "{% import 'a' as b %}",
    "{{ {{ 1 }} }}",
    "{# a comment",
    "1 }} {{ 2",
    "%}",
    "'unterminated",
    "\"unterminated",
    "'escaped\\'",
    "'\\u0000'",
    "'\\ud800'",
    "'\\x'",
    "\u{0}",
    "n1\u{0}",
    "'\u{0}' in 'a'",
    "\u{feff}n1",
    "n\u{661}",
    "ｎ1",
    "\u{202e}n1",
    "'👩‍👩‍👧‍👦'|reverse == 'a'",
    "'ﬃ'|upper|lower == 'ffi'",
    "é",
    "´n1`",
    "$(sleep 9)",
    "`sleep 9`",
    "; sleep 9",
    "../../etc/passwd",
    "",
    " ",
    ".",
    "|",
    "n1|",
    "n1.",
    "==",
    "is",
    "n1 is",
    "n1 is not",
    "not",
    "and",
    "(",
    ")",
    "[",
    "{",
    "ballot(",
    "ballot()",
    "ballot(1)",
    "ballot('99999999999999999999.n1')",
    "availability",
    "availability(",
    "availability()",
    "availability(5)",
    "availability(5, 0.01, 1)",
    "availability(0, 0.5)",
    "availability(10, 0.5)",
    "availability(-1, 0.5)",
    "availability(2.5, 0.5)",
    "availability(99999999999999999999999, 0.5)",
    "availability(5, -0.01)",
    "availability(5, 1.01)",
    "availability(5, 1e308 * 10)",
    "availability(5, 1e308 * 10 - 1e308 * 10)",
    "availability('5', 'a')",
    "availability(nodes, n1)",
    "availability(none, none)",
    "availability.a.b",
    "moved",
    "moved()",
    "moved(3, 4)",
    "moved(3, 4, ring)",
    "moved(3, 4, 'rings')",
    "moved(0, 4, 'ring')",
    "moved(3, 101, 'modulo')",
    "moved(3.5, 4, 'modulo')",
    "moved(-3, 4, 'modulo')",
    "moved(99999999999999999999999, 4, 'ring')",
    "moved(n1, none, nodes)",
    "leaders_of(-1)",
    "leaders_of(99999999999999999999999)",
    "leaders_of('a')",
    "leaders_of()",
    "n1.log|map(attribute='a.b.c.d')",
    "n1.log|map(attribute='99999999999999999999')|list",
    "n1.log|sort(attribute='term', reverse=true, case_sensitive=1)|list",
    "n1.log|groupby('term')|list",
    "n1.log|map('no such filter')",
    "n1.log|selectattr('term', 'no such test')|list",
    "n1.log|default(n1.log, true)|list|list",
];

fn all() -> Vec<String> {
    let foreign = FOREIGN.iter().map(|text| String::from(*text));
    large().into_iter().chain(growing()).chain(foreign).collect()
}

fn session(protocol: &str) -> Session {
    let mut session = Session::new(Setup::new(catalog::protocol(protocol).unwrap())).unwrap();
    let lines = match protocol {
        "raft" => ["fire n1 election", "settle", "request n1 X", "settle"],
        _ => ["request n1 X", "settle", "request n2 Y", "crash n3"],
    };
    lines.iter().for_each(|line| drop(session.read(line, &mut |_| {}).unwrap()));
    session
}

/// A short form for error messages.
fn brief(text: &str) -> String {
    text.chars().take(120).collect()
}

/// Runs it, and returns what is wrong with its time or its message, which must be one or two lines.
fn timed(text: &str, place: &str, act: impl FnOnce() -> Option<String>) -> Option<String> {
    let stopwatch = Stopwatch::start();
    let said = act();
    let took = stopwatch.used();
    let fits = |said: &String| !said.is_empty() && said.lines().count() <= 2;
    let wrong = !is_in_time(took, AT_ONCE) || !said.as_ref().is_none_or(fits);
    wrong.then(|| format!("{place}, {took:?}, {}: {said:?}", brief(text)))
}

fn none_is_wrong(wrong: &[String]) {
    assert!(wrong.is_empty(), "{} are wrong:\n{}", wrong.len(), wrong.join("\n"));
}

fn said(stop: &CommandError) -> String {
    let words = Language::En.catalog();
    match stop {
        CommandError::Invalid(error) => words.format(&error.message),
        CommandError::ExpectationFailed(failed_expectation) => words.format(&failed_expectation.message),
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn commands_and_searches_fail_or_finish_at_once() {
    let mut wrong = Vec::new();
    for protocol in ["raft", "paxos"] {
        let start = session(protocol);
        let bounds = search::Bounds { states: Some(50), ..search::default_bounds(start.setup().profile()) };
        for text in sample(all(), 16) {
            for line in [
                format!("expect {text}"),
                format!("run until {text} within 2"),
                format!("run until n1 within {text}"),
                format!("show {text}"),
                format!("break {text}"),
                format!("mend {text}"),
                format!("branch {text}"),
                format!("plant n1 {text}"),
                format!("deliver {text}"),
                format!("step {text}"),
                text.clone(),
            ] {
                let mut session = session(protocol);
                let read = || session.read(&line, &mut |_| {}).err().map(|stop| said(&stop));
                wrong.extend(timed(&line, "a line", read));
            }
            wrong.extend(timed(&text, "a search", || {
                let search = Search::new(start.cluster(), &text, &bounds, 1);
                let end = search.and_then(|mut search| search.advance(u64::MAX));
                end.err().map(|error| Language::En.catalog().format(&error.message))
            }));
            let line = format!("expect {text}");
            wrong.extend(timed(&line, "a completion", || {
                drop(complete(&start, &line, line.len()));
                None
            }));
        }
    }
    none_is_wrong(&wrong);
}

/// The program with little memory, where a shell can limit it.
fn synod(folder: &tempfile::TempDir, arguments: &[&str]) -> (Output, Duration) {
    let start = Instant::now();
    let program = env!("CARGO_BIN_EXE_synod");
    let mut command = isolated_command(if cfg!(unix) { "sh" } else { program });
    if cfg!(unix) {
        let limited = format!("ulimit -v {MEMORY} 2>/dev/null; exec \"$@\"");
        command.args(["-c", &limited, "sh", program]);
    }
    command.current_dir(folder.path()).args(["--lang", "en", "--state-dir", "state"]).args(arguments);
    (command.output().unwrap(), start.elapsed())
}

/// What is wrong with the end of a run: the exit status, the time, or the length of the output.
fn ended(text: &str, place: &str, (done, took): (Output, Duration), lines: usize) -> Option<String> {
    let said = String::from_utf8_lossy(&done.stderr);
    let ends = matches!(done.status.code(), Some(0..=3)) && took < TIMEOUT;
    let short = said.lines().all(|line| line.chars().count() <= MAX_CHARS);
    let fits = said.lines().count() <= lines && short && !said.contains("panicked");
    (!ends || !fits).then(|| {
        let said: String = said.chars().take(400).collect();
        format!("{place}, {took:?}, {:?}, {}: {said}", done.status.code(), brief(text))
    })
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_program_stays_within_memory_and_exits_properly() {
    let (folder, mut wrong) = (tempfile::tempdir().unwrap(), Vec::new());
    for text in sample(all(), 16).thin(2) {
        std::fs::write(folder.path().join("s"), format!("cluster raft\nexpect {text}\n")).unwrap();
        wrong.extend(ended(&text, "play", synod(&folder, &["play", "s", "--quiet"]), 3));
        if !text.contains('\0') {
            let until = format!("--until={text}");
            let arguments = ["search", "raft", "--states", "50", &until];
            wrong.extend(ended(&text, "search", synod(&folder, &arguments), 2));
        }
    }
    none_is_wrong(&wrong);
}

/// A lesson with this text in an answer, a claim and a sentence.
fn lesson(text: &str) -> String {
    let quoted = serde_json::to_string(text).unwrap();
    let mut lesson = String::from(include_str!("../../../lessons/paxos/paxos-four-messages.toml"));
    for (old, new) in [
        ("holds = \"chosen|length == 0\"", format!("holds = {quoted}")),
        (
            "all = \"nodes|selectattr('promised', 'eq', n4.proposer.ballot)|list|length == 3\"",
            format!("all = {quoted}"),
        ),
        ("{{ n4.proposer.ballot.round }}.n4]]", format!("{{{{ {text} }}}}.n4]]")),
    ] {
        assert!(lesson.contains(old), "{old}");
        lesson = lesson.replacen(old, &new, 1);
    }
    lesson
}

#[test]
fn lessons_reject_oversized_expressions_with_file_and_line() {
    let (folder, mut wrong) = (tempfile::tempdir().unwrap(), Vec::new());
    // A selection, as a proof plays the whole lesson.
    for text in sample(growing().into_iter().step_by(4).chain(all().into_iter().step_by(16)), 12).thin(2) {
        std::fs::write(folder.path().join("l.toml"), lesson(&text)).unwrap();
        wrong.extend(ended(&text, "check", synod(&folder, &["check", "l.toml"]), 100));
    }
    none_is_wrong(&wrong);
}
