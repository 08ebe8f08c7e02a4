//! Injected bugs that lose persistent state in a crash.
//!
//! A node persists everything as usual. These bugs then remove from its disk what a faulty server would have kept only
//! in memory.

use crate::model::Datum;
use crate::protocol::raft::fields::{LOG, TERM, VOTE};
use crate::protocol::raft::{Disk, Out, rules};

/// Applies the enabled bugs to the disk of a server that has crashed.
pub(crate) fn lose_state(disk: &mut Disk, out: &mut Out) {
    let world = out.world;
    if world.has_bug(&rules::FORGET_VOTE) {
        forget_vote(disk, out);
    }
    if world.has_bug(&rules::FORGET_SUFFIX) {
        forget_last_entry(disk, out);
    }
    if world.has_bug(&rules::FORGET_TERM) {
        forget_term(disk, out);
    }
}

/// `forget-vote`: votedFor is lost.
fn forget_vote(disk: &mut Disk, out: &mut Out) {
    let Some(vote) = disk.voted_for.take() else { return };
    let reason = out.because(&rules::RESTART).violated_by(&rules::FORGET_VOTE);
    reason.with("term", disk.current_term).with_old_value("vote", vote, &VOTE);
}

/// `forget-suffix`: the last entry is lost, unless the snapshot covers it.
fn forget_last_entry(disk: &mut Disk, out: &mut Out) {
    // The bugs are applied at the crash and again at the restart, but only one entry may be lost.
    let last = disk.log.last_index();
    if disk.lost_last_entry || last <= disk.snapshot_index() {
        return;
    }

    let entry = Datum::from(disk.log.entry(last));
    let reason =
        out.because(&rules::RESTART).violated_by(&rules::FORGET_SUFFIX).with("term", disk.current_term);
    reason.with("index", last).with_old_value("entry", entry, LOG.index(last));

    disk.log.truncate(last - 1);
    disk.lost_last_entry = true;
}

/// `forget-term`: currentTerm and votedFor are lost.
fn forget_term(disk: &mut Disk, out: &mut Out) {
    if disk.current_term == 0 {
        return;
    }

    let reason = out.because(&rules::RESTART).violated_by(&rules::FORGET_TERM);
    reason.with_old_value("term", disk.current_term, &TERM).with_old_value("vote", disk.voted_for, &VOTE);

    disk.current_term = 0;
    disk.voted_for = None;
}
