//! Injected bugs: versions of the handlers that go wrong in the ways listed in [`mod@rules`].
//!
//! A node runs [`step`] while any bug is enabled. The handlers here share their helpers with the correct ones, and a
//! test checks that both behave the same when no bug is enabled. A new bug is a row in [`mod@rules`], a branch in the
//! file of its role, and its messages.

use super::fields::{ACCEPTED, PROMISED};
use super::{Disk, Message, Out, Paxos, rules};
use crate::model::{Ballot, BugSet, NodeSet, Reason};
use crate::protocol::{Effects, Input, Protocol, World};

mod acceptor;
mod learner;
mod proposer;
#[cfg(test)]
mod tests;

pub(crate) use proposer::{VALUE_IF_NONE_REPORTED, counted_ballot, next_ballot};

/// Whether a bug is enabled, or one that has since been fixed has left reports that [`step`] must clear.
pub(super) fn are_active(node: &Paxos, world: &World) -> bool {
    world.injected_bugs != BugSet::default() || !node.reports.is_empty()
}

/// Handles one input with the enabled bugs.
pub(super) fn step(node: &mut Paxos, input: Input<Paxos>, out: &mut Out) {
    match input {
        Input::Request(value, _) => node.buggy_request(value, out),
        Input::Timeout(..) => node.buggy_retry_timeout(out),
        Input::Receive { from, message } => match message {
            Message::Prepare(ballot) => node.buggy_prepare(from, ballot, out),
            Message::Promise(ballot, accepted) => node.buggy_promise(from, ballot, accepted, out),
            Message::Propose(ballot, value) => node.buggy_propose(from, (ballot, value), out),
            Message::Accepted(ballot, value) => node.buggy_accepted(from, (ballot, value), out),
            Message::Decide(..) | Message::Refuse { .. } => {
                node.dispatch(Input::Receive { from, message }, out)
            }
        },
    }
}

/// Applies the bugs that lose or corrupt persistent state in a crash.
pub(super) fn forget(disk: &mut Disk, out: &mut Out) {
    lose_state(disk, out);

    let Some((ballot, value)) = &mut disk.accepted else { return };
    if let Some(reason) = raise_accepted_ballot(ballot, disk.promised, out) {
        reason.with_old_value("value", &*value, &ACCEPTED).reading_old(&PROMISED);
    }
}

/// `promise-as-accepted`: replaces the ballot of an accepted proposal with a higher promised one. Returns the reason
/// if it did.
pub(crate) fn raise_accepted_ballot<'a, P: Protocol>(
    ballot: &mut Ballot,
    promised: Option<Ballot>,
    out: &'a mut Effects<P>,
) -> Option<&'a mut Reason> {
    let promised = promised?;
    if promised <= *ballot || !out.world.has_bug(&rules::PROMISE_AS_ACCEPTED) {
        return None;
    }

    let old_ballot = std::mem::replace(ballot, promised);
    let reason = out.because(&rules::RESTART).violated_by(&rules::PROMISE_AS_ACCEPTED);
    Some(reason.with("ballot", old_ballot).with("promised", promised))
}

/// `forget-promise` and `forget-all`: a crash erases state that should have been persisted.
fn lose_state(disk: &mut Disk, out: &mut Out) {
    let has_promised = disk.promised.is_some();
    let has_accepted = disk.accepted.is_some();
    let bug = if out.world.has_bug(&rules::FORGET_ALL) && (has_promised || has_accepted) {
        &rules::FORGET_ALL
    } else if out.world.has_bug(&rules::FORGET_PROMISE) && has_promised {
        &rules::FORGET_PROMISE
    } else {
        return;
    };

    let reason = out.because(&rules::RESTART).with_old_value("promised", disk.promised, &PROMISED);
    reason.with_old_value("accepted", disk.accepted.as_ref(), &ACCEPTED).violated_by(bug);

    disk.promised = None;
    if *bug == rules::FORGET_ALL {
        disk.accepted = None;
    }
}

/// `quorum-half`: whether these voters pass for a majority although they are none. If so, the bug is added to the last
/// reason.
pub(crate) fn half_is_enough<P: Protocol>(voters: NodeSet, out: &mut Effects<P>) -> bool {
    let world = out.world;
    let is_majority = voters.len() >= world.config.quorum();
    if is_majority || voters.len() < quorum(&world) {
        return false;
    }

    let reason = out.last_reason();
    reason.with("voters", voters).with("nodes", world.config.acceptors().len());
    reason.with("rule", reason.rule.name);
    if reason.rule.name == rules::ACCEPTED_MISSING.name {
        reason.violated_by_with_text(&rules::QUORUM_HALF, "decides");
    } else {
        reason.violated_by(&rules::QUORUM_HALF);
    }
    true
}

/// The number of nodes that count as a quorum, which `quorum-half` lowers.
fn quorum(world: &World) -> usize {
    let half = world.config.acceptors().len() / 2;
    if world.has_bug(&rules::QUORUM_HALF) { half.max(1) } else { world.config.quorum() }
}
