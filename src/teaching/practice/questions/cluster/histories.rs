//! The question of whether a history of reads and writes is linearizable.

use super::{Draft, text};
use crate::model::linearizability::check::{Verdict, check};
use crate::model::linearizability::operation::{Action, Initial, Operation};
use crate::model::linearizability::sequential::sequential_order;
use crate::model::{Datum, UiText};
use crate::teaching::practice::given_state::GivenState;
use crate::teaching::practice::rng::{Rng, shuffle};

/// Each operation has a client of its own, so that the client names it.
const CLIENTS: [&str; 5] = ["A", "B", "C", "D", "E"];
const WRITES: usize = 2;
/// The maximum number of operations that are in progress at the same time.
const MAX_CONCURRENT: usize = 3;

/// Two writes and three reads of one key, in the order of their starts. No two times are equal.
fn random_history(rng: &mut Rng) -> Vec<Operation> {
    // The first operation is always a write.
    let mut is_write: Vec<bool> = (0..CLIENTS.len()).map(|index| index < WRITES).collect();
    shuffle(rng, &mut is_write[1..]);

    let mut history: Vec<Operation> = Vec::new();
    let mut in_progress = Vec::new();
    let mut writes_started = 0;

    // At each time, one operation starts or ends. The more are in progress, the likelier it is that one ends.
    for time in 0..2 * CLIENTS.len() as u64 {
        let next = history.len();
        let starts_next = next < CLIENTS.len() && rng.below(MAX_CONCURRENT) >= in_progress.len();
        if starts_next {
            let action = if is_write[next] {
                writes_started += 1;
                Action::Write(value_of_write(writes_started))
            } else {
                Action::Read(value_of_write(rng.below(WRITES + 1)))
            };
            history.push(Operation::new(CLIENTS[next], time, None, "x", action));
            in_progress.push(next);
        } else {
            let ended = in_progress.remove(rng.below(in_progress.len()));
            history[ended].end = Some(time);
        }
    }
    history
}

/// The value after the write with this number. Before the first write, the key has none.
fn value_of_write(number: usize) -> Option<String> {
    if number == 0 { None } else { Some(number.to_string()) }
}

/// A question about a random history. Returns `None` if its answer would be obvious.
pub(super) fn draft(rng: &mut Rng) -> Option<Draft> {
    let history = random_history(rng);
    match check(&history, &Initial::default(), &never_cancel) {
        // If the order of the starts works, there is nothing to find.
        Verdict::Linearizable(order) if !works_in_start_order(&history) => {
            let clients = Datum::texts(order.iter().map(|index| &history[*index].client));
            let why = text("valid-order").with("list", clients);
            Some(yes_or_no(history, "overlap-allows", text("linearizable"), why))
        }
        // The history should fail only because of real time.
        Verdict::NotLinearizable(prefix) if is_sequentially_consistent(&history) => {
            let read = prefix.blamed();
            let why =
                text("no-order").with("client", read.client.to_string()).with("operation", read.label());
            Some(yes_or_no(history, "real-time-forbids", text("not-linearizable"), why))
        }
        _ => None,
    }
}

fn yes_or_no(history: Vec<Operation>, trap: &'static str, right: UiText, why: UiText) -> Draft {
    let other_answers = vec![text("linearizable"), text("not-linearizable")];
    Draft {
        trap,
        given_state: GivenState { history, ..GivenState::default() },
        right,
        other_answers,
        why: vec![why],
    }
}

/// Whether the history would be linearizable if each operation took effect at its start.
fn works_in_start_order(history: &[Operation]) -> bool {
    let mut instantaneous = history.to_vec();
    for operation in &mut instantaneous {
        operation.end = Some(operation.start);
    }
    matches!(check(&instantaneous, &Initial::default(), &never_cancel), Verdict::Linearizable(_))
}

fn is_sequentially_consistent(history: &[Operation]) -> bool {
    matches!(sequential_order(history, &Initial::default(), &never_cancel), Ok(Some(_)))
}

/// These histories are so short that a check never has to be canceled.
fn never_cancel() -> bool {
    false
}
