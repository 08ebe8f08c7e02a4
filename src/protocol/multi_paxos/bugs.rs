//! Injected bugs of Multi-Paxos. Those that do not depend on slots are shared with single-decree Paxos.

use super::fields::{Accepted, PROMISED, PROPOSER, SLOTS};
use super::{Disk, Out, Proposer, SlotMap, SlotProposal, SlotValue};
use crate::model::{Ballot, NodeId};
use crate::protocol::World;
use crate::protocol::paxos::bugs::{self, VALUE_IF_NONE_REPORTED};
use crate::protocol::paxos::rules::{
    ADOPT_NOTHING, FORGET_ALL, FORGET_PROMISE, OWN_VALUE, PROMISE_AS_ACCEPTED, RESTART,
};
use std::sync::Arc;

pub(super) use crate::protocol::paxos::bugs::{half_is_enough, next_ballot};

/// Applies the bugs that lose or corrupt persistent state in a crash.
pub(super) fn forget(disk: &mut Disk, out: &mut Out) {
    lose_state(disk, out);
    raise_accepted_ballots(disk, out);
}

/// `forget-promise` and `forget-all`: a crash erases state that should have been persisted.
fn lose_state(disk: &mut Disk, out: &mut Out) {
    let forgets_all = out.world.has_bug(&FORGET_ALL);
    let bug = if forgets_all { &FORGET_ALL } else { &FORGET_PROMISE };
    if disk.promised.is_none() || !out.world.has_bug(bug) {
        return;
    }

    let reason = out.because(&RESTART).with_old_value("promised", disk.promised, &PROMISED);
    reason.with_old_value("accepted", Accepted(&SlotMap::from(&*disk.accepted)), &SLOTS).violated_by(bug);

    disk.promised = None;
    if forgets_all {
        disk.accepted = Arc::default();
    }
}

/// `promise-as-accepted`: after a crash, every accepted proposal has the promised ballot.
fn raise_accepted_ballots(disk: &mut Disk, out: &mut Out) {
    if !out.world.has_bug(&PROMISE_AS_ACCEPTED) {
        return;
    }

    for (slot, (ballot, value)) in Arc::make_mut(&mut disk.accepted) {
        if let Some(reason) = bugs::raise_accepted_ballot(ballot, disk.promised, out) {
            reason.with_old_value("value", value.clone(), SLOTS.index(*slot)).reading_old(&PROMISED);
        }
    }
}

/// The ballot toward which a Promise counts: its own, unless `count-old-promise` replaces it with the current one.
pub(super) fn counted_ballot(
    proposer: Option<&Proposer>,
    from: NodeId,
    ballot: Ballot,
    out: &mut Out,
) -> Ballot {
    let awaiting_sender =
        proposer.filter(|proposer| !proposer.is_leader && !proposer.promises.contains(from));
    bugs::counted_ballot(ballot, awaiting_sender.map(|proposer| proposer.ballot), &PROPOSER, out)
}

/// `own-value`: whether a new leader treats slots with reported proposals as free.
pub(super) fn ignores_reports(world: &World) -> bool {
    world.has_bug(&OWN_VALUE)
}

/// The value that a leader proposes for a client in the next free slot. A bug that affects it is added to the last
/// reason.
pub(super) fn proposed_value(
    client_value: SlotValue,
    reported: Option<&SlotProposal>,
    out: &mut Out,
) -> SlotValue {
    // A slot with a reported proposal is taken for free only with `own-value`.
    if let Some((ballot, reported_value)) = reported {
        out.last_reason()
            .with("reported", *ballot)
            .with("value", reported_value.clone())
            .violated_by(&OWN_VALUE);
        return client_value;
    }

    // `adopt-nothing` proposes what the promises have reported, which is nothing.
    if out.world.has_bug(&ADOPT_NOTHING) {
        let nothing = SlotValue { command: Some(VALUE_IF_NONE_REPORTED.into()), ..client_value };
        out.last_reason().with("proposed", nothing.clone()).violated_by(&ADOPT_NOTHING);
        return nothing;
    }
    client_value
}
