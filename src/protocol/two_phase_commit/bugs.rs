//! Injected bugs of two-phase commit. Each replaces the correct handler for the inputs that it affects.

use super::coordinator::OpenTransaction;
use super::fields::{LOCK, TRANSACTIONS};
use super::{Disk, INQUIRE_TIMER, Message, MessageBody, Out, TransactionState, TwoPhaseCommit, rules};
use crate::model::NodeId;
use crate::protocol::Input;
use std::sync::Arc;

/// Whether a bug has handled an input, so that the correct handler must not run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Handled {
    Yes,
    No,
}

/// `forget-yes`: a crash erases a participant's yes vote.
pub(super) fn forget(disk: &mut Disk, out: &mut Out) {
    if out.world.has_bug(&rules::FORGET_YES)
        && let Some((number, _)) = disk.transaction_in_doubt()
    {
        Arc::make_mut(&mut disk.transactions).remove(&number);
        let reason = out.because(&rules::RESTART).with_old_value("transaction", number, &TRANSACTIONS);
        reason.violated_by(&rules::FORGET_YES);
    }
}

/// Lets the enabled bugs act on an input.
pub(super) fn intercept(
    server: &mut TwoPhaseCommit,
    input: &Input<TwoPhaseCommit>,
    out: &mut Out,
) -> Handled {
    match input {
        Input::Receive { from, message } => intercept_message(server, *from, message, out),
        Input::Timeout(timer, _) if **timer == INQUIRE_TIMER => abort_alone(server, out),
        Input::Timeout(..) | Input::Request(..) => Handled::No,
    }
}

fn intercept_message(server: &mut TwoPhaseCommit, from: NodeId, message: &Message, out: &mut Out) -> Handled {
    // With `tell-before-write`, a decision reaches the disk only when the next message arrives.
    if out.world.has_bug(&rules::TELL_BEFORE_WRITE) {
        server.persist(out);
    }

    match message.body {
        MessageBody::Prepare => always_vote_yes(server, message.transaction, message.balance_change, out),
        MessageBody::Yes => count_yes(server, from, message.transaction, out),
        MessageBody::No
        | MessageBody::Commit
        | MessageBody::Abort
        | MessageBody::Done
        | MessageBody::Inquire => Handled::No,
    }
}

/// `yes-always`: a participant votes yes even if its account is locked or its balance is too low.
fn always_vote_yes(server: &mut TwoPhaseCommit, number: u64, change: i64, out: &mut Out) -> Handled {
    let has_voted = server.disk.transactions.contains_key(&number);
    if !out.world.has_bug(&rules::YES_ALWAYS) || has_voted {
        return Handled::No;
    }

    let should_vote_yes = server.can_prepare(number, change, out);
    if server.transaction_in_doubt().is_some() {
        out.last_reason().violated_by_with_text(&rules::YES_ALWAYS, "locked");
    } else if !should_vote_yes {
        out.last_reason().violated_by(&rules::YES_ALWAYS);
    }
    server.vote_yes(number, change, out);
    Handled::Yes
}

/// Handles a yes vote at which a coordinator with `commit-early` or `tell-before-write` commits. Any other vote is left
/// to the correct handler, which may count it again without harm.
fn count_yes(server: &mut TwoPhaseCommit, from: NodeId, number: u64, out: &mut Out) -> Handled {
    let commits_early = out.world.has_bug(&rules::COMMIT_EARLY);
    if !commits_early && !out.world.has_bug(&rules::TELL_BEFORE_WRITE) {
        return Handled::No;
    }

    let Some(open) = server.record_yes(from, number) else { return Handled::No };
    if !commits_early && !open.is_unanimous() {
        return Handled::No;
    }

    let open = open.clone();
    commit_unsafely(server, number, open, out);
    Handled::Yes
}

/// Commits a transaction in the same steps as [`TwoPhaseCommit::handle_yes`].
fn commit_unsafely(server: &mut TwoPhaseCommit, number: u64, open: OpenTransaction, out: &mut Out) {
    // `commit-early`: votes may still be missing.
    server.close_to_commit(number, &open, out);
    if !open.is_unanimous() {
        out.last_reason().with("nodes", open.participants).violated_by(&rules::COMMIT_EARLY);
    }

    // `tell-before-write`: the commit record is only in memory, and a crash brings back the disk as it is now.
    let record = open.commit_record(&out.world.config);
    if out.has_bug(&rules::TELL_BEFORE_WRITE) {
        server.stale_disk.get_or_insert_with(|| server.disk.clone());
        server.disk.set(number, record);
    } else {
        server.persist_state(number, record, out);
    }

    server.announce_commit(number, open, out);
}

/// `abort-alone`: a participant that is in doubt aborts instead of asking the coordinator.
fn abort_alone(server: &mut TwoPhaseCommit, out: &mut Out) -> Handled {
    if !out.world.has_bug(&rules::ABORT_ALONE) {
        return Handled::No;
    }
    let Some(number) = server.transaction_in_doubt() else { return Handled::No };

    out.because(&rules::IN_DOUBT)
        .with_old_value("transaction", number, &LOCK)
        .violated_by(&rules::ABORT_ALONE);
    server.persist_state(number, TransactionState::Abort, out);
    Handled::Yes
}
