//! CheckQuorum (Ongaro's dissertation, §6.2): a leader that cannot reach a majority steps down.
//!
//! A leader that can send but not receive prevents elections and commits nothing. With `check_quorum=on`, its
//! [`QUORUM_TIMER`] timer restarts only when a majority, including itself, has answered a message sent since the last
//! restart. A delayed reply does not prove that its sender still hears from the leader.

use crate::model::{NodeId, NodeSet};
use crate::protocol::raft::fields::{ANSWERED, ROLE};
use crate::protocol::raft::{CHECK_QUORUM, Out, QUORUM_TIMER, Raft, rules};

impl Raft {
    /// Counts a follower's reply, and restarts the timer once a majority has replied.
    pub(super) fn record_quorum_reply(&mut self, from: NodeId, round: u64, out: &mut Out) {
        if round < self.extensions.rounds.quorum_check_start
            || !out.world.config.option_is(&CHECK_QUORUM, "on")
        {
            return;
        }

        self.extensions.recently_answered.insert(from);
        let answered = self.extensions.recently_answered.intersection(self.extensions.members.voters);
        if self.has_majority(answered, &out.world) {
            out.because(&rules::QUORUM_ANSWERS)
                .reading_new(&ROLE)
                .with_old_value("answered", answered, &ANSWERED);
            self.restart_quorum_timer(out);
        }
    }

    /// Starts a new period, in which the leader has so far heard only from itself.
    pub(crate) fn restart_quorum_timer(&mut self, out: &mut Out) {
        if out.world.config.option_is(&CHECK_QUORUM, "on") {
            self.extensions.recently_answered = [self.id].into_iter().collect();
            self.extensions.rounds.last += 1;
            self.extensions.rounds.quorum_check_start = self.extensions.rounds.last;
            out.arm(&QUORUM_TIMER);
        }
    }

    /// The quorum timer fired: the leader steps down in its term and keeps its vote, unless it is a majority by itself.
    pub(crate) fn on_check_quorum_timeout(&mut self, out: &mut Out) {
        let answered = self.extensions.recently_answered.intersection(self.extensions.members.voters);
        let quorum = self.quorum(&out.world);
        let lost_quorum = !self.has_majority(answered, &out.world);

        let reason = out.because(if lost_quorum { &rules::QUORUM_SILENT } else { &rules::QUORUM_ANSWERS });
        reason.reading_old(&ROLE).with_old_value("answered", answered, &ANSWERED);
        if lost_quorum {
            reason.with("count", answered.len()).with("quorum", quorum).with("term", self.term());
            self.explain_joint(answered, out);
            self.become_follower(out);
            self.forget_leader(&out.world);
            self.extensions.recently_answered = NodeSet::default();
        } else {
            self.restart_quorum_timer(out);
        }
    }
}
