//! Compares the checker with trying every order, and tests its limits and its timeline.

use super::parse::ClientHistory;
use super::reads::possible_read_values;
use crate::model::linearizability::budget::{Budget, Limit};
use crate::model::linearizability::check::{FailingPrefix, Verdict, check_within};
use crate::model::linearizability::operation::{Action, Initial, Operation};
use crate::model::linearizability::timeline::timeline;
use crate::util::rng::Rng;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

const RUNS: usize = if cfg!(full_tests) { 50_000 } else { 1_000 };

type Store = BTreeMap<String, Option<String>>;
/// Whether one operation must come before another.
type Before = fn(&Operation, &Operation) -> bool;

/// The order that linearizability must respect.
fn in_real_time(first: &Operation, second: &Operation) -> bool {
    first.end.is_some_and(|end| end < second.start) || in_client_order(first, second)
}

/// The order that sequential consistency must respect.
fn in_client_order(first: &Operation, second: &Operation) -> bool {
    let has_same_times = first.start == second.start && first.end == second.end;
    first.client == second.client
        && first.end.is_some_and(|end| end <= second.start)
        && (!has_same_times || first.line < second.line)
}

fn parse(text: &str) -> Result<Vec<Operation>, super::parse::ParseError> {
    super::parse::parse(text, &Default::default()).map(|history| history.operations)
}

fn check(history: &[Operation], is_expired: &dyn Fn() -> bool) -> Verdict {
    crate::model::linearizability::check::check(history, &Initial::default(), is_expired)
}

fn sequential_order(
    history: &[Operation],
    is_expired: &dyn Fn() -> bool,
) -> Result<Option<Vec<usize>>, Limit> {
    crate::model::linearizability::sequential::sequential_order(history, &Initial::default(), is_expired)
}

/// Executes an operation on a single store, and returns whether it gives the recorded result.
fn execute(store: &mut Store, operation: &Operation) -> bool {
    let value = store.entry(operation.key.clone()).or_default();
    let holds = |seen: &Option<String>| value == seen || (value.is_none() && seen.as_deref() == Some(""));
    let (is_right, new) = match &operation.action {
        Action::Read(seen) => (holds(seen), value.clone()),
        Action::Write(new) => (true, new.clone()),
        Action::Append(text) => (true, Some(value.clone().unwrap_or_default() + text)),
        Action::Cas { expected, new, succeeded } if holds(expected) => (*succeeded, new.clone()),
        Action::Cas { succeeded, .. } => (!succeeded, value.clone()),
        Action::OpenRead(_) | Action::Transaction(_) => unreachable!("random histories have neither"),
    };
    *value = new;
    is_right || operation.end.is_none()
}

/// Tries every order of the answered operations and any of the unanswered ones.
fn has_order(remaining: &[&Operation], store: &Store, before: Before) -> bool {
    if remaining.iter().all(|operation| operation.end.is_none()) {
        return true;
    }

    for index in 0..remaining.len() {
        let mut rest = remaining.to_vec();
        let first = rest.remove(index);
        if rest.iter().any(|other| before(other, first)) {
            continue;
        }

        let mut store = store.clone();
        if execute(&mut store, first) && has_order(&rest, &store, before) {
            return true;
        }
    }
    false
}

fn is_valid(history: &[Operation], before: Before) -> bool {
    has_order(&history.iter().collect::<Vec<_>>(), &Store::new(), before)
}

fn assert_valid_order(history: &[Operation], order: &[usize], before: Before) {
    let mut store = Store::new();
    for (position, index) in order.iter().enumerate() {
        assert!(execute(&mut store, &history[*index]), "{order:?} {history:#?}");
        let is_misplaced = |later: &usize| later == index || before(&history[*later], &history[*index]);
        assert!(!order[position + 1..].iter().any(is_misplaced), "{order:?} {history:#?}");
    }
    assert!((0..history.len()).all(|index| history[index].end.is_none() || order.contains(&index)));
}

/// The operations that have started by the end of `last`. Each keeps its reply only if that, as a time and a line,
/// passes a test.
fn cut_off(
    history: &[Operation],
    last: &Operation,
    is_included: impl Fn((u64, usize)) -> bool,
) -> Vec<Operation> {
    let mut operations = history.to_vec();
    operations.retain(|operation| Some(operation.start) <= last.end);
    for operation in &mut operations {
        operation.end = operation.end.filter(|end| is_included((*end, operation.line)));
    }
    operations
}

/// Asserts that the prefix fails, that it is the key's history up to its last reply, and that no shorter one fails.
fn assert_shortest(history: &[Operation], prefix: &FailingPrefix) {
    let last = prefix.blamed();
    let last_reply = (last.end.unwrap(), last.line);

    let mut expected = cut_off(history, last, |reply| reply <= last_reply);
    expected.retain(|operation| prefix.has_all_keys || operation.key == last.key);
    expected.sort_by_key(|operation| operation.start);
    assert_eq!(prefix.operations, expected);
    assert!(prefix.is_shortest && !is_valid(&expected, in_real_time), "{history:#?}");
    for key in ["x", "y"] {
        let mut shorter = cut_off(history, last, |reply| reply < last_reply);
        shorter.retain(|operation| prefix.has_all_keys || operation.key == key);
        assert!(is_valid(&shorter, in_real_time), "{history:#?}");
    }
}

fn choose<'a>(rng: &mut Rng, words: &[&'a str]) -> &'a str {
    rng.pick(words).unwrap()
}

fn random_value(rng: &mut Rng) -> Option<String> {
    match choose(rng, &["1", "1", "2", "2", "3", "12", "", "nil"]) {
        "nil" => None,
        text => Some(text.into()),
    }
}

/// Runs random operations on a single store, blurs their times, and then corrupts some results and drops some replies.
fn random_history(rng: &mut Rng, count: u64, corrupt_one_in: usize) -> Vec<Operation> {
    let kinds = 2 + rng.below(3);
    let keys = 1 + rng.below(2);
    let blur = 1 + rng.below(6);
    let mut store = Store::new();
    let mut history = Vec::new();
    for time in 0..count {
        let key = choose(rng, &["x", "y"][..keys]);
        let is_corrupt = rng.below(corrupt_one_in) == 0;
        // Half of the corrupt results are the initial value, which is stale but often sequentially consistent.
        let mut corrupt = random_value(rng);
        if corrupt.is_some() && rng.below(2) != 0 {
            corrupt = None;
        }
        let seen = if is_corrupt { corrupt } else { store.get(key).cloned().flatten() };

        let action = match rng.below(kinds) {
            0 => Action::Read(seen),
            1 => Action::Write(random_value(rng)),
            2 => Action::Append(choose(rng, &["1", "2", "12", ""]).into()),
            _ => Action::Cas {
                expected: if rng.below(2) == 0 { seen } else { random_value(rng) },
                new: random_value(rng),
                succeeded: true,
            },
        };
        let start = 10 + time - rng.below(blur) as u64;
        let end = 10 + time + rng.below(blur) as u64;
        let mut operation = Operation::new(choose(rng, &["A", "B", "C"]), start, Some(end), key, action);
        let is_right = execute(&mut store, &operation);
        if let Action::Cas { succeeded, .. } = &mut operation.action {
            *succeeded = is_right != is_corrupt;
        }

        let is_reply_lost = rng.below(5) == 0;
        if is_reply_lost {
            operation.end = None;
        }
        history.push(Operation { line: time as usize, ..operation });
    }
    history
}

/// Blurred times may contradict a client's own order, unless each client has only one operation.
fn with_own_clients(history: Vec<Operation>) -> Vec<Operation> {
    history
        .into_iter()
        .map(|operation| Operation { client: operation.line.to_string(), ..operation })
        .collect()
}

#[test]
fn verdicts_orders_and_prefixes_agree_with_trying_every_order() {
    let mut rng = Rng::new(1);
    // How many histories meet none, one and both of the consistency conditions.
    let mut counts = [0; 3];
    for _ in 0..RUNS {
        let count = 2 + rng.below(if cfg!(full_tests) { 7 } else { 5 }) as u64;
        let mut history = random_history(&mut rng, count, 3);
        // With a coarse clock, many operations start when another one ends.
        let tick = 1 + (rng.below(2) * rng.below(8)) as u64;
        for operation in &mut history {
            operation.start /= tick;
            operation.end = operation.end.map(|end| end / tick);
        }

        let verdict = check(&history, &|| false);
        match &verdict {
            Verdict::Linearizable(order) => assert_valid_order(&history, order, in_real_time),
            Verdict::NotLinearizable(prefix) => {
                assert!(!is_valid(&history, in_real_time), "{history:#?}");
                assert_shortest(&history, prefix);
            }
            Verdict::Undecided(limit) => panic!("{limit:?} {history:#?}"),
        }

        let sequential = sequential_order(&history, &|| false).unwrap();
        match &sequential {
            Some(order) => assert_valid_order(&history, order, in_client_order),
            None => assert!(!is_valid(&history, in_client_order), "{history:#?}"),
        }

        let is_linearizable = matches!(verdict, Verdict::Linearizable(_));
        let conditions_met = usize::from(sequential.is_some()) + usize::from(is_linearizable);
        counts[conditions_met] += 1;
    }
    assert!(counts.iter().all(|count| *count > RUNS / 100), "{counts:?}");
}

#[test]
fn long_histories_of_a_single_store_get_a_valid_order() {
    let mut rng = Rng::new(2);
    for _ in 0..RUNS / 100 {
        let history = with_own_clients(random_history(&mut rng, 120, usize::MAX));
        let Verdict::Linearizable(order) = check(&history, &|| false) else { panic!("{history:#?}") };
        assert_valid_order(&history, &order, in_real_time);
    }
}

/// Adds the values that the operation on this line finds in any valid order of the rest.
fn collect_values(rest: &[&Operation], store: &Store, line: usize, found: &mut BTreeSet<Option<String>>) {
    for index in 0..rest.len() {
        let mut rest = rest.to_vec();
        let mut store = store.clone();
        let first = rest.remove(index);
        if rest.iter().any(|other| in_real_time(other, first)) {
            continue;
        }

        if first.line == line {
            if has_order(&rest, &store, in_real_time) {
                found.insert(store.get(&first.key).cloned().flatten());
            }
        } else if execute(&mut store, first) {
            collect_values(&rest, &store, line, found);
        }
    }
}

#[test]
fn an_open_read_may_return_exactly_the_values_of_all_valid_orders() {
    let mut rng = Rng::new(4);
    let mut with_choice = 0;
    for _ in 0..RUNS / 5 {
        let mut operations = random_history(&mut rng, 5, usize::MAX);
        let start = 10 + rng.below(8) as u64;
        operations.push(Operation {
            line: 5,
            ..Operation::new("A", start, Some(start + 2), "x", Action::OpenRead(Vec::new()))
        });
        let mut expected = BTreeSet::new();
        collect_values(&operations.iter().collect::<Vec<_>>(), &Store::new(), 5, &mut expected);
        let find_order = |operations: &[Operation]| match check(operations, &|| false) {
            Verdict::Linearizable(order) => Ok(Some(order)),
            _ => Ok(None),
        };
        let history = ClientHistory { operations, ..ClientHistory::default() };
        let order = find_order(&history.operations).unwrap();
        let values = order.map(|order| {
            possible_read_values(&history, &order, &find_order, &|| false).remove(0).possible_values
        });
        assert_eq!(BTreeSet::from_iter(values.unwrap_or_default()), expected, "{history:#?}");
        with_choice += usize::from(expected.len() > 1);
    }
    assert!(with_choice > RUNS / 50, "{with_choice}");
}

#[test]
fn sequential_consistency_is_not_decided_key_by_key() {
    let history = parse("A 0 1 write x 1\nA 2 3 read y nil\nB 4 5 write y 1\nB 6 7 read x nil").unwrap();
    assert_eq!(sequential_order(&history, &|| false), Ok(None));
    for key in ["x", "y"] {
        let part: Vec<Operation> = history.iter().filter(|operation| operation.key == key).cloned().collect();
        assert!(sequential_order(&part, &|| false).unwrap().is_some());
    }
}

/// Concurrent writes and reads of many values, then two reads that disagree. Every subset of the writes is a state.
fn hard_history(more: &str) -> Vec<Operation> {
    let pairs = (0..40).map(|value| format!("A 0 1 write x {value}\nB 0 1 read x {value}\n"));
    parse(&(pairs.collect::<String>() + "C 2 3 read x 1\nC 4 5 read x 2\n" + more)).unwrap()
}

#[test]
fn a_hard_history_is_undecided_as_soon_as_a_limit_is_reached() {
    let polls = Cell::new(0);
    let is_expired = || polls.replace(polls.get() + 1) >= 3;
    assert_eq!(check(&hard_history(""), &is_expired), Verdict::Undecided(Limit::Time));
    assert_eq!(polls.get(), 4);
    let mut budget = Budget::new(0, &|| false);
    budget.max_bytes = 50_000;
    assert_eq!(
        check_within(&hard_history(""), &Initial::default(), &mut budget),
        Verdict::Undecided(Limit::Memory)
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hard_key_does_not_hide_a_violation_in_another() {
    let verdict = check(&hard_history("D 6 7 read y 1"), &|| false);
    assert!(
        matches!(&verdict, Verdict::NotLinearizable(prefix) if prefix.operations[0].key == "y"),
        "{verdict:?}"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn many_lost_replies_do_not_hide_an_impossible_read() {
    // Each read can be explained by either of two unanswered operations, which makes 2^40 combinations.
    let round = |value: u64| {
        let next = value + 1;
        let time = 2 * value;
        format!("A {time} ? write x {next}\nB {time} ? cas x {value} {next}\nC {time} {time} read x {next}\n")
    };
    let text = (0..40).map(round).collect::<String>() + "C 100 101 read x nil";
    let Verdict::NotLinearizable(prefix) = check(&parse(&text).unwrap(), &|| false) else { panic!() };
    assert_eq!((prefix.blamed().line, prefix.is_shortest), (121, true));
}

#[test]
fn the_timeline_marks_the_order_and_unanswered_operations() {
    let history =
        parse("A 0 4 write x 1\nB 2 6 read x 1\nC 4 ? write x 3\n张三 7 7 cas x 1 \"a b\" ok").unwrap();
    let expected = [
        "                         0     2     4     6     7",
        "A    write x 1           ├─────●─────┤",
        "B    read x → 1                ├─────●─────┤",
        "C    write x 3                       ├╌╌╌╌╌╌╌╌╌╌╌╌╌?",
        "张三 cas x 1 \"a b\" → ok                          │",
    ];
    let lines = timeline(&history, &[0, 1], 80);
    assert_eq!(lines, expected);
}

#[test]
fn bars_share_a_column_exactly_if_their_operations_are_concurrent() {
    let mut rng = Rng::new(3);
    for width in [0, 40, 80].repeat(20) {
        let history = with_own_clients(random_history(&mut rng, 6, usize::MAX));
        let Verdict::Linearizable(order) = check(&history, &|| false) else { panic!("{history:#?}") };
        let lines = timeline(&history, &order, width);
        assert!(width == 0 || lines.iter().all(|line| line.chars().count() <= width), "{lines:#?}");
        let column =
            |index: usize, symbols: &str| lines[index + 1].chars().position(|ch| symbols.contains(ch));
        for (first_row, first) in history.iter().enumerate() {
            for (second_row, second) in history.iter().enumerate() {
                let is_left = Some(lines[first_row + 1].chars().count()) <= column(second_row, "├│●");
                let is_earlier = first.end.is_some_and(|end| end < second.start);
                assert_eq!(is_left, is_earlier, "{lines:#?}");
            }
        }
        let dots: Vec<usize> = order.iter().map(|index| column(*index, "●").unwrap()).collect();
        assert!(dots.is_sorted(), "{lines:#?}");
    }
}
