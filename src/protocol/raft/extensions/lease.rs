//! Leader leases (Ongaro's dissertation, §6.4.1): reads that rely on clocks instead of a round of messages.
//!
//! With `lease=on`, a node that has heard from a leader rejects all candidates until its own election timer fires. So
//! for the minimum election timeout after a successful round was *sent*, no other node can be elected, and the leader
//! can answer reads alone. This holds only if all clocks run at the same speed.

use crate::model::{NodeId, TimeRange};
use crate::protocol::World;
use crate::protocol::raft::fields::{LEASE_ACTIVE, ROLE};
use crate::protocol::raft::{ELECTION_TIMEOUTS, LEASE, Message, Out, Raft, rules};

/// The lower end of the default range of election timeouts, in milliseconds.
const DEFAULT_MIN_TIMEOUT_MS: u64 = 150;

/// A round of AppendEntries. Once a majority has answered it, the lease counts from the time when it was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct SentRound {
    number: u64,
    sent_at_ms: u64,
}

impl SentRound {
    /// When a lease that counts from this round ends.
    fn lease_expiry(self, world: &World) -> u64 {
        self.sent_at_ms + min_election_timeout(world)
    }
}

/// The shortest election timeout, which is also the length of a lease.
fn min_election_timeout(world: &World) -> u64 {
    world.config.option_range(&ELECTION_TIMEOUTS).map_or(DEFAULT_MIN_TIMEOUT_MS, |TimeRange(low, _)| low)
}

impl Raft {
    /// Whether the lease is valid. It counts only once an entry of the leader's own term is committed.
    pub(crate) fn has_lease(&self, world: &World) -> bool {
        let unexpired =
            world.config.option_is(&LEASE, "on") && world.now < self.extensions.rounds.lease_expiry;
        unexpired && self.has_committed_own_term() && !self.extensions.transfer.may_be_elected
    }

    /// Records when a round of AppendEntries is sent.
    pub(crate) fn start_round(&mut self, world: &World) {
        if !world.config.option_is(&LEASE, "on") {
            return;
        }

        let rounds = &mut self.extensions.rounds;
        rounds.last += 1;
        // Rounds that could only extend an expired lease are not needed.
        rounds.sent.retain(|round| round.lease_expiry(world) > world.now);
        rounds.sent.push(SentRound { number: rounds.last, sent_at_ms: world.now });
        self.renew_lease(world);
    }

    /// Extends the lease from the last round that a majority has answered.
    pub(crate) fn renew_lease(&mut self, world: &World) {
        let confirmed = self.confirmed_round(world);
        let rounds = &mut self.extensions.rounds;
        let Some(newest_confirmed) = rounds.sent.iter().rfind(|round| round.number <= confirmed) else {
            return;
        };

        rounds.lease_expiry = newest_confirmed.lease_expiry(world);
        rounds.sent.retain(|round| round.number > confirmed);
    }

    /// Rejects a candidate, whatever its term, while a leader may hold a lease: this node is the leader, or it has
    /// heard from one or restarted since its election timer last fired. Returns whether it did.
    pub(crate) fn rejects_during_lease(&self, from: NodeId, message: &Message, out: &mut Out) -> bool {
        let Message::RequestVote(request) = message else { return false };
        // A leader that asks for an election gives up its lease.
        let is_transfer = request.is_transfer;
        if is_transfer || !self.has_leader_contact() || !out.world.config.option_is(&LEASE, "on") {
            return false;
        }

        out.because(&rules::LEASE_HOLDS).reading_new(&ROLE).reading_new(&LEASE_ACTIVE);
        out.send(from, Message::VoteDisregarded { term: self.term(), candidate_term: request.term });
        true
    }
}
