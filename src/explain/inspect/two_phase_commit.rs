//! Two-phase commit in the inspector.

use super::message::{Comparison, number, renamed};
use super::node::read;
use super::{Guide, Variable};
use crate::model::{AnyEnvelope, Datum, NodeFacts, UiText};
use crate::protocol::two_phase_commit::fields::{AMOUNT, LOCK, OPEN, YES};
use crate::protocol::two_phase_commit::message::parse_balance_command;
use crate::protocol::two_phase_commit::{TransactionState, TwoPhaseCommit};

pub(super) static GUIDE: Guide =
    Guide { fields: |message| renamed(message, &[("text", "change")]), compare, persistent, volatile };

fn persistent(node: &NodeFacts) -> Vec<Variable> {
    let server: &TwoPhaseCommit = node.state_as();
    let mut variables = Vec::new();
    if !server.is_coordinator() {
        variables = read(node, &[("field.balance", &AMOUNT), ("inspect.name.prepared-change", &LOCK)]);
    }

    let records = server.records().map(|(number, state)| (number, record_name(state)));
    variables.push(Variable::new("field.transactions", Datum::Slots(records.collect())));
    variables
}

fn volatile(node: &NodeFacts) -> Vec<Variable> {
    if !node.state_as::<TwoPhaseCommit>().is_coordinator() {
        return Vec::new();
    }
    read(node, &[("inspect.name.open", &OPEN), ("field.yes", &YES)])
}

/// The coordinator writes no abort record, so its disk cannot tell an open transaction from an aborted one.
fn record_name(state: TransactionState) -> Datum {
    Datum::Keyword(match state {
        TransactionState::Begun => "inspect.no-commit-record",
        TransactionState::VotedYes(_) => "phrase.state-yes",
        TransactionState::VotedNo => "phrase.state-no",
        TransactionState::Commit | TransactionState::Committing(_) => "phrase.state-commit",
        TransactionState::Abort => "phrase.state-abort",
    })
}

fn compare(field: &str, message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let transaction = number(message, "transaction")?;
    let record = receiver.state_as::<TwoPhaseCommit>().state_of(transaction);

    match (field, record) {
        ("transaction", Some(TransactionState::Begun)) => {
            let is_open = receiver.read(OPEN.whole()).items()?.contains(&transaction.into());
            let state = if is_open { "phrase.state-open" } else { "phrase.state-abort" };
            Some(Comparison::with("inspect.name.record", state))
        }
        ("transaction", _) => Some(Comparison::with("inspect.name.record", record.map(record_name))),
        // A participant that has voted repeats its vote without looking at the change.
        ("change", None) => compare_change(message, receiver),
        _ => None,
    }
}

fn compare_change(prepare: &dyn AnyEnvelope, participant: &NodeFacts) -> Option<Comparison> {
    let change = parse_balance_command(&prepare.field("text")?.to_string())?;
    let server: &TwoPhaseCommit = participant.state_as();
    let own = Comparison::with("field.balance", server.balance());

    if let Some(other) = server.transaction_in_doubt() {
        return Some(own.fails(UiText::plain("inspect.check.locked").with("transaction", other)));
    }
    Some(match server.balance().checked_add(change) {
        Some(0..) => own.passes("inspect.check.affordable"),
        Some(_) => own.fails("inspect.check.overdrawn"),
        None => own.fails("inspect.check.overflow"),
    })
}
