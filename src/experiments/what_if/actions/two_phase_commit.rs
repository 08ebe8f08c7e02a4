//! Describes a step of a coordinator or participant as actions, by comparing its state before and after.
//!
//! An [`Action`] is a phrase such as "votes yes".
//!
//! [`Action`]: crate::experiments::what_if::actions::Action

use super::{Actions, Weight, receivers, sends};
use crate::model::{AnyEnvelope, UiText};
use crate::protocol::two_phase_commit::TwoPhaseCommit;
use crate::sim::Step;
use std::collections::BTreeMap;
use strum::EnumString;

/// What a node has recorded about a transaction, by its name in the JSON state of an external server.
#[derive(Clone, Copy, PartialEq, EnumString)]
enum Record {
    /// The coordinator is collecting votes.
    #[strum(serialize = "open")]
    Open,
    #[strum(serialize = "yes")]
    VotedYes,
    #[strum(serialize = "no")]
    VotedNo,
    #[strum(serialize = "commit")]
    Committed,
    #[strum(serialize = "abort")]
    Aborted,
}

/// A node's records, by the number of their transaction.
fn records(node: &TwoPhaseCommit) -> BTreeMap<u64, Record> {
    node.transaction_states()
        .into_iter()
        .map(|(transaction, name)| {
            (transaction, name.parse().expect("a server's state is checked when it is read"))
        })
        .collect()
}

/// Adds the changes to the node's state, and the messages that it sent.
pub fn describe_step(before: &TwoPhaseCommit, after: &TwoPhaseCommit, step: &Step, actions: &mut Actions) {
    describe_records(before, after, actions);
    describe_account(before, after, actions);
    describe_counted_votes(before, after, actions);

    for message in &step.sent {
        describe_message(&**message, step, actions);
    }
}

/// Adds the records of transactions that were written or deleted.
fn describe_records(before: &TwoPhaseCommit, after: &TwoPhaseCommit, actions: &mut Actions) {
    let old_records = records(before);
    let new_records = records(after);

    for (transaction, record) in &new_records {
        if old_records.get(transaction) == Some(record) {
            continue;
        }
        let (key, weight) = match record {
            Record::Committed => ("what-if.commits-transaction", Weight::Main),
            Record::Aborted => ("what-if.aborts-transaction", Weight::Main),
            Record::Open => ("what-if.opens-transaction", Weight::Detail),
            Record::VotedYes => ("what-if.records-yes", Weight::Detail),
            Record::VotedNo => ("what-if.records-no", Weight::Detail),
        };
        actions.add(weight, UiText::plain(key).with("transaction", *transaction));
    }

    for transaction in old_records.keys() {
        if !new_records.contains_key(transaction) {
            actions.add_main(UiText::plain("what-if.deletes-record").with("transaction", *transaction));
        }
    }
}

/// Adds the changes to a participant's balance and lock.
fn describe_account(before: &TwoPhaseCommit, after: &TwoPhaseCommit, actions: &mut Actions) {
    if after.balance() != before.balance() {
        actions.add_main(about_balance("what-if.sets-balance", before, after));
    }

    if after.locking_transaction() != before.locking_transaction() {
        let key = if after.locking_transaction().is_some() { "what-if.locks" } else { "what-if.unlocks" };
        actions.add_detail(UiText::plain(key).with("transaction", after.locking_transaction()));
    }
}

/// Adds the yes votes that the coordinator has counted in this step.
fn describe_counted_votes(before: &TwoPhaseCommit, after: &TwoPhaseCommit, actions: &mut Actions) {
    for transaction in records(after).into_keys() {
        let already_counted = before.yes_votes(transaction);
        for voter in after.yes_votes(transaction).iter() {
            if !already_counted.contains(voter) {
                actions.add_main(UiText::plain("what-if.counts-yes").with("node", voter));
            }
        }
    }
}

fn describe_message(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    match message.kind().trace_name {
        "prepare" => actions.add_main(sends("Prepare", step, message)),
        "yes" => actions.add_main(about_message("what-if.votes-yes", step, message)),
        "no" => actions.add_main(about_message("what-if.votes-no", step, message)),
        "commit" => actions.add_main(about_message("what-if.tells-commit", step, message)),
        "abort" => actions.add_main(about_message("what-if.tells-abort", step, message)),
        "inquire" => actions.add_main(about_message("what-if.inquires", step, message)),
        "done" => actions.add_choice(sends("Done", step, message)),
        kind => unreachable!("two-phase commit has no message {kind}"),
    }
}

/// Adds the state that a crash loses.
pub fn describe_crash(before: &TwoPhaseCommit, after: &TwoPhaseCommit, actions: &mut Actions) {
    let kept_records = records(after);
    for (transaction, record) in records(before) {
        // With presumed abort, the coordinator may change or lose the record of any transaction that has not committed.
        let is_optional = before.is_coordinator() && record != Record::Committed;
        let is_kept = kept_records.get(&transaction).is_some_and(|kept| *kept == record || is_optional);
        if is_kept {
            continue;
        }

        let key = match record {
            Record::Committed => "what-if.loses-commit",
            Record::VotedYes => "what-if.loses-yes",
            Record::Open | Record::VotedNo | Record::Aborted => "what-if.loses-record",
        };
        let weight = if is_optional { Weight::ImplementationChoice } else { Weight::Main };
        actions.add(weight, UiText::plain(key).with("transaction", transaction));
    }

    if after.balance() != before.balance() {
        actions.add_main(about_balance("what-if.loses-balance", before, after));
    }
}

fn about_balance(key: &'static str, before: &TwoPhaseCommit, after: &TwoPhaseCommit) -> UiText {
    UiText::plain(key).with("old", before.balance()).with("new", after.balance())
}

fn about_message(key: &'static str, step: &Step, message: &dyn AnyEnvelope) -> UiText {
    UiText::plain(key)
        .with("transaction", message.field("transaction"))
        .with("nodes", receivers(step, message))
}
