//! The leader's side of a membership change (Ongaro's dissertation, §4.1 and §4.2).
//!
//! A request first goes into a queue. At the end of each step, the leader begins the oldest one if no earlier change is
//! still uncommitted. It appends the new configuration, which takes effect at once, and replicates it like any entry.

use super::{ChangeRequest, Members};
use crate::model::{Command, NodeSet, Ticket};
use crate::protocol::World;
use crate::protocol::raft::extensions::client_sessions::NO_SERIAL;
use crate::protocol::raft::extensions::configuration::{
    Configuration, configuration_of, uses_joint_consensus,
};
use crate::protocol::raft::fields::{COMMIT, LEARNERS, MEMBERS, ROLE};
use crate::protocol::raft::{INITIAL_MEMBERS, Out, Raft, Role, rules};

impl Raft {
    /// Queues a command that changes the members, or rejects an invalid one. Returns false for any other command.
    pub(crate) fn queue_change(&mut self, command: &Command, number: u64, out: &mut Out) -> bool {
        if out.world.config.option_number(&INITIAL_MEMBERS).is_none() || !command.is_change_of_members() {
            return false;
        }

        // A client may not ask for a joint configuration, which only a leader writes.
        let is_valid =
            configuration_of(command, &out.world).is_some_and(|requested| requested.joint.is_none());
        if !is_valid {
            out.because(&rules::NO_LIST).reading_new(&ROLE).with("command", command);
            return true;
        }

        out.accept_request(Ticket::default());
        self.extensions.members.pending.push(ChangeRequest { command: command.clone(), number });
        if !self.may_change(&out.world) {
            self.explain_waiting_change(command, out);
        }
        true
    }

    /// Says what a change is waiting for: a leadership transfer, an earlier change, or else the leader's first commit.
    fn explain_waiting_change(&self, command: &Command, out: &mut Out) {
        let has_passed_barrier = self.has_passed_barrier(&out.world);

        let reason = out.because(&rules::CHANGE_WAITS).reading_new(&ROLE).with("command", command);
        reason.with("index", self.extensions.members.entry_index).with("term", self.term());
        reason.with_new_value("commit", self.commit_index, &COMMIT);
        if self.extensions.transfer.transferee.is_some() {
            reason.with_text("rule.raft.change-waits-transfer");
        } else if has_passed_barrier {
            reason.with_text("rule.raft.change-waits-earlier");
        }
    }

    /// A leader changes nothing before it has committed an entry of its own term, unless an injected bug lets it.
    fn has_passed_barrier(&self, world: &World) -> bool {
        self.has_committed_own_term() || world.has_bug(&rules::RECONFIG_NO_BARRIER)
    }

    /// Whether this leader may begin a change now.
    fn may_change(&self, world: &World) -> bool {
        let members = &self.extensions.members;
        let is_last_change_complete = self.commit_index >= members.entry_index && members.joint.is_none();
        let is_transferring = self.extensions.transfer.transferee.is_some();
        self.has_passed_barrier(world) && is_last_change_complete && !is_transferring
    }

    /// Whether a change is waiting for the first committed entry of the leader's term, so that a no-op is needed.
    pub(crate) fn change_needs_noop(&self, world: &World) -> bool {
        let Members { voters, entry_index: index, pending, .. } = &self.extensions.members;
        if !pending.is_empty() && !self.has_passed_barrier(world) {
            return true;
        }

        // An inherited change cannot wait for a client's command if the leader must act once it is committed: by stepping
        // down because it is removed, or by taking the next step of joint consensus.
        let is_uncommitted = self.commit_index < *index;
        let is_removed = !voters.contains(self.id) && world.config.format.commits_own_removal();
        is_uncommitted && (is_removed || uses_joint_consensus(world))
    }

    /// Appends every configuration that is due. One that is committed at once allows the next.
    pub(super) fn continue_changes(&mut self, out: &mut Out) {
        while self.role == Role::Leader {
            let has_left_joint = self.maybe_leave_joint(out);
            if !has_left_joint {
                let Some(request) = self.take_due_change(&out.world) else { return };
                self.begin_change(request, out);
            }
        }
    }

    /// Removes the oldest request from the queue, if this leader may begin it now.
    fn take_due_change(&mut self, world: &World) -> Option<ChangeRequest> {
        let Members { voters, pending, .. } = &self.extensions.members;
        // A leader outside C_new steps down as soon as C_new is committed (§6).
        let steps_down = !voters.contains(self.id) && uses_joint_consensus(world);
        if pending.is_empty() || steps_down || !self.may_change(world) {
            return None;
        }
        Some(self.extensions.members.pending.remove(0))
    }

    /// Appends a new configuration, if it differs from the present one by at most one server. With `joint=on`, any
    /// change of the voters begins with a joint configuration instead.
    fn begin_change(&mut self, request: ChangeRequest, out: &mut Out) {
        let world = out.world;
        let old_voters = self.extensions.members.voters;
        let new = configuration_of(&request.command, &world).unwrap_or_default();
        let changed_voters = world
            .config
            .node_ids()
            .filter(|node| old_voters.contains(*node) != new.voters.contains(*node))
            .count();

        // 1. Reject a change of several servers, unless joint consensus makes it safe. `direct-reconfig` makes it anyway.
        let skips_joint = changed_voters > 1 && world.has_bug(&rules::DIRECT_RECONFIG);
        let is_joint = changed_voters > 0 && uses_joint_consensus(&world) && !skips_joint;
        if changed_voters > 1 && !is_joint {
            let reason =
                out.because(&rules::ONE_AT_A_TIME).reading_new(&ROLE).with("command", &request.command);
            reason.with_old_value("members", old_voters, &MEMBERS).with("count", changed_voters);
            if !out.has_bug(&rules::DIRECT_RECONFIG) {
                return out.resolve_request(request.number, None);
            }
        }

        // Only an injected bug gets here without a committed entry of this term.
        if !self.has_committed_own_term() {
            let reason = out.because(&rules::CHANGE_WAITS).reading_new(&ROLE).with("term", self.term());
            reason.violated_by(&rules::RECONFIG_NO_BARRIER);
        }

        // 2. Append and replicate the joint configuration, or the new one.
        if is_joint {
            self.enter_joint(request, out);
        } else {
            self.change_directly(request, new, out);
        }
    }

    /// Appends and replicates the requested configuration `new`, without a joint one in between.
    fn change_directly(&mut self, request: ChangeRequest, new: Configuration, out: &mut Out) {
        let Members { voters: old_voters, learners: old_learners, .. } = self.extensions.members;
        let entry = self.append_configuration(request.command, out);

        // A request that changes nothing is explained like a change of the voters.
        let changes_learners = new.learners != old_learners;
        if new.voters != old_voters || !changes_learners {
            let reason = out.because(&rules::CHANGE_MEMBERS).reading_new(&ROLE).with("members", new.voters);
            reason.with("index", entry.index).with("quorum", self.extensions.members.quorum());
            reason.with_old_value("before", old_voters, &MEMBERS);
        }
        if changes_learners {
            let reason =
                out.because(&rules::CHANGE_LEARNERS).reading_new(&ROLE).with("learners", new.learners);
            reason.with("index", entry.index).with_old_value("before", old_learners, &LEARNERS);
        }

        out.resolve_request(request.number, Some(entry));
        self.replicate_configuration(out);
    }

    /// Appends a configuration, which takes effect at once. The ticket holds the term and index of its entry.
    pub(crate) fn append_configuration(&mut self, command: Command, out: &mut Out) -> Ticket {
        let old_peers: NodeSet = self.peers().collect();
        let entry = self.append_to_log(Some(command), NO_SERIAL, out);
        self.reload_configuration(&out.world);

        // Forget the progress of removed servers.
        let Members { voters, learners, .. } = self.extensions.members;
        let members: NodeSet = voters.iter().chain(learners.iter()).collect();
        self.next_index.retain(members);
        self.match_index.retain(members);
        self.sent_index.retain(members);

        // A new server is first sent this entry, and the leader backs up from there.
        for peer in self.peers().filter(|peer| !old_peers.contains(*peer)) {
            self.reset_progress(peer, entry.index);
        }
        entry
    }

    /// Sends out the configuration that was just appended, and counts the majorities again with it.
    pub(crate) fn replicate_configuration(&mut self, out: &mut Out) {
        self.broadcast_entries(out);
        self.advance_commit(out);

        // The nodes that have answered a read's round may be a majority now.
        if out.world.config.format.confirms_reads_without_reply() {
            self.answer_reads(out);
        }
    }

    /// A leader that has removed itself steps down once that change is committed (§4.2.2).
    pub(super) fn step_down_if_removed(&mut self, out: &mut Out) {
        let Members { voters, entry_index: index, .. } = self.extensions.members;
        if self.role != Role::Leader || voters.contains(self.id) {
            return;
        }
        let is_early = self.commit_index < index;
        if is_early && !out.world.has_bug(&rules::STEP_DOWN_EARLY) {
            return;
        }

        let reason = out.because(&rules::LEADER_REMOVED).reading_old(&ROLE).with("index", index);
        reason.with_new_value("members", voters, &MEMBERS).with("term", self.term());
        if is_early {
            reason.violated_by(&rules::STEP_DOWN_EARLY);
        }

        self.become_follower(out);
        self.forget_leader(&out.world);
    }
}
