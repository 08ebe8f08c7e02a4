//! Rounds that the user sets with the `ballot` command, to follow an exercise.
//!
//! Safety requires only that a proposer never uses a ballot twice. So a given round must be above the node's own
//! rounds, but may be below one that it has promised or seen.

use super::{Out, Paxos, rules};
use crate::model::{Ballot, UiText};
use crate::protocol::Protocol;

impl Paxos {
    /// Sets the round of the next ballot. It is kept in memory.
    pub(super) fn set_next_round(&mut self, round: u64) -> Result<(), UiText> {
        let used = self.epoch();
        if round <= used {
            return Err(UiText::plain("refusal.round-used")
                .with("node", self.id)
                .with("round", round)
                .with("used", used));
        }
        self.forced_round = Some(round);
        Ok(())
    }

    /// Returns the ballot with the given round, if there is one, and marks that round as used.
    pub(super) fn take_given_ballot(&mut self, out: &mut Out) -> Option<Ballot> {
        let ballot = Ballot { round: self.forced_round.take()?, proposer: self.id };
        out.because(&rules::GIVEN_BALLOT).with("ballot", ballot);
        self.disk.highest_round = ballot.round;
        Some(ballot)
    }
}
