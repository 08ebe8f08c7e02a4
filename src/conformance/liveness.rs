//! Finds stuck nodes, and with its submodules also stale reads and early timeouts.
//!
//! A trace may simply end before something happens, so a node counts as stuck only if it misses several chances. When a
//! [`Duty`] falls to a node, a [`Wait`] begins, and it counts the rounds in which the node could have acted but did
//! not. For example, a leader repeats a rejected request unchanged, or does not commit an entry that a majority has
//! acknowledged repeatedly. If the node makes progress later, the finding is withdrawn.
//!
//! Synod's own Raft takes each recorded step too, and `step.applies(rule)` says whether it has followed that rule. So
//! if it has committed by majority, but the recorded commit index is unchanged, the recorded leader has missed a
//! chance.

use super::packed::PackedState;
use super::{Fields, Recording, is_election_timeout};
use crate::model::{Event, NodeId, NodeSet};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{Raft, Role, rules};
use early_timeouts::TimeoutMonitor;
use finding::{Duty, Stall};
use stale_reads::ReadMonitor;
use std::collections::BTreeMap;

mod checked_step;
mod early_timeouts;
mod finding;
mod stale_reads;

pub(super) use checked_step::CheckedStep;
pub(crate) use finding::Finding;

/// How often a follower must ignore the commit index of a heartbeat to count as stuck.
const MAX_IGNORED_COMMITS: u64 = 3;
/// After how many rounds a leader that does not commit counts as stuck.
const MAX_COMMIT_ROUNDS: u64 = 2;
/// The index of a wait whose duty is not about the log.
const NO_INDEX: u64 = 0;

/// How long a node has left a duty undone.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Wait {
    term: u64,
    /// The index that the duty is about, as in [`Stall::stuck_index`].
    index: u64,
    /// The number of the step at which the wait began.
    first_step: u64,
    first_time: u64,
    /// How often the node could have acted.
    rounds: u64,
    /// The peers that have replied in the current round.
    replied: NodeSet,
}

/// What has happened between a leader and a follower that lacks entries, in one term.
#[derive(Clone, Copy, Debug, Default)]
struct Repair {
    term: u64,
    /// Whether the leader has ever lowered `next_index`.
    has_backed_up: bool,
    /// The last index of the newest snapshot that the leader has sent.
    snapshot: u64,
    /// The `prev_log_index` that the follower has rejected last.
    rejected_index: u64,
    /// How often in a row the follower has rejected that index.
    rejections: u64,
}

impl Repair {
    fn add_rejection(&mut self, prev_log_index: u64) {
        if self.rejected_index != prev_log_index {
            self.rejected_index = prev_log_index;
            self.rejections = 0;
        }
        self.rejections += 1;
    }

    /// Whether a rejection may be a late reply to a message from before the leader went back to `next_index`.
    fn may_be_late(&self, next_index: u64) -> bool {
        // The leader has sent a snapshot that reaches up to `next_index`, and may be waiting for its reply.
        if self.snapshot + 1 >= next_index {
            return true;
        }

        // A rejection is certainly current once the follower has twice rejected the entry before `next_index`.
        let is_current = self.rejected_index + 1 == next_index && self.rejections > 1;
        self.has_backed_up && self.rejections > 0 && !is_current
    }
}

/// Follows a trace step by step and collects [`Finding`]s.
#[derive(Debug, Default)]
pub(super) struct LivenessMonitor {
    /// The duties that each node has left undone.
    waits: BTreeMap<(NodeId, Duty), Wait>,
    /// By leader and follower.
    repairs: BTreeMap<(NodeId, NodeId), Repair>,
    /// The candidates that a missing restart may have made followers before their votes arrived.
    may_have_restarted: NodeSet,
    /// The candidates for which such a restart has already been assumed once.
    excused: NodeSet,
    timeouts: TimeoutMonitor,
    reads: ReadMonitor,
    pub findings: Vec<Finding>,
}

impl LivenessMonitor {
    /// Follows the next step of the recording.
    pub fn observe(&mut self, recording: &Recording, step: &CheckedStep<'_>) {
        self.reads.observe(step, &mut self.findings);
        if step.recorded.is_from_killed_process {
            return;
        }
        self.findings.retain(|finding| !finding.is_refuted_by(step.after));

        // The node may have made progress in a missing line.
        let unsure = Fields::unsure_in(step.before) | Fields::unsure_in(step.after);
        if !unsure.is_empty() {
            self.waits.retain(|(node, _), _| *node != step.after.id);
            return;
        }

        self.watch_repair(step);
        self.watch_commit(step);
        self.watch_election(step);
        if recording.has_real_clock {
            self.findings.extend(self.timeouts.observe(step));
        }
    }

    /// Follows the messages with which a leader brings a follower's log up to date.
    fn watch_repair(&mut self, step: &CheckedStep<'_>) {
        let node = step.after;
        for (follower, message) in &step.recorded.sent {
            if let Message::InstallSnapshot(install) = message {
                self.repair(node.id, *follower, install.term).snapshot = install.snapshot.log.last_index();
            }
        }

        if let Some((leader, Message::AppendEntries(append))) = step.received
            && (step.applies(&rules::ENTRY_MISSING) || step.applies(&rules::ENTRY_DIFFERS))
        {
            self.repair(leader, node.id, node.term()).add_rejection(append.prev_log_index());
        }

        // Whether the leader goes back shows only if the line records `next_index`.
        let has_next_index = step.recorded.state.as_ref().is_some_and(PackedState::has_next_index);
        if let Some(follower) = step.sender()
            && has_next_index
            && step.applies(&rules::BACK_UP)
        {
            self.on_rejection(follower, step);
        }
    }

    /// The repair of a follower's log in this term. One from an earlier term is forgotten.
    fn repair(&mut self, leader: NodeId, follower: NodeId, term: u64) -> &mut Repair {
        let repair = self.repairs.entry((leader, follower)).or_default();
        if repair.term != term {
            *repair = Repair { term, ..Repair::default() };
        }
        repair
    }

    /// A follower rejects entries because it lacks the one before them, so the leader must go back (§5.3).
    fn on_rejection(&mut self, follower: NodeId, step: &CheckedStep<'_>) {
        let leader = step.after;
        let old_next_index = step.before.next_index.get(follower);
        let next_index = leader.next_index.get(follower);

        let repair = self.repair(leader.id, follower, leader.term());
        repair.has_backed_up |= next_index < old_next_index;
        let could_have_backed_up = next_index > 1 && next_index == old_next_index;
        if !could_have_backed_up || repair.may_be_late(next_index) {
            return;
        }

        // A leader may ignore an old rejection if the current entry would be accepted.
        let follower_log = &step.nodes[follower.index()].state_as::<Raft>().disk.log;
        let common_prefix_len = follower_log.common_prefix_len(&leader.disk.log);
        if common_prefix_len >= next_index - 1 {
            return;
        }

        let duty = Duty::BackUp(follower);
        let wait = self.count_round(duty, next_index, step);
        if wait.rounds > 1 {
            self.report_stuck(duty, wait, step);
        }
    }

    /// Checks that the commit index of a leader or follower rises when it should.
    fn watch_commit(&mut self, step: &CheckedStep<'_>) {
        // An omitted commit index may have changed in a missing line.
        if !step.recorded.records(Fields::COMMIT) {
            return;
        }

        let node = step.after;
        let keeps_commit_index = node.commit_index == step.before.commit_index;
        if node.role == Role::Leader {
            if keeps_commit_index && step.applies(&rules::COMMIT_BY_MAJORITY) {
                self.on_majority_ack(step);
            } else if matches!(step.recorded.event, Event::Timeout(..)) {
                self.on_heartbeat(step);
            }
        } else if node.role == Role::Follower && keeps_commit_index && step.applies(&rules::FOLLOW_COMMIT) {
            self.on_ignored_commit(step);
        }
    }

    /// A follower could raise its commit index, but does not. Only a heartbeat counts as a missed chance: a follower may
    /// wait for one, and may skip entries that begin before its commit index.
    fn on_ignored_commit(&mut self, step: &CheckedStep<'_>) {
        let Some((_, Message::AppendEntries(append))) = step.received else { return };
        if !append.entries.is_empty() {
            return;
        }

        let wait = self.count_round(Duty::FollowCommit, step.after.commit_index, step);
        if wait.rounds >= MAX_IGNORED_COMMITS {
            self.report_stuck(Duty::FollowCommit, wait, step);
        }
    }

    /// A majority has an entry that the leader could commit, but it does not.
    fn on_majority_ack(&mut self, step: &CheckedStep<'_>) {
        let leader = step.after;
        let key = (leader.id, Duty::Commit);
        let ongoing_wait = self.waits.get_mut(&key).filter(|wait| is_uncommitted(wait, leader));
        let Some(wait) = ongoing_wait else {
            // Begin to wait for the entry that could be committed now.
            let members = &leader.extensions.members;
            let (index, _) = leader.highest_replicated(members.voters, &leader.match_index, members.quorum());
            self.waits.remove(&key);
            self.count_round(Duty::Commit, index, step);
            return;
        };

        // A follower that replies twice has received another message in between, so a new round has begun.
        if let Some(follower) = step.sender() {
            if wait.replied.contains(follower) {
                wait.rounds += 1;
                wait.replied = NodeSet::default();
            }
            wait.replied.insert(follower);
        }

        let wait = *wait;
        self.check_commit_delay(wait, step);
    }

    /// The leader sends heartbeats. That is another round if it has still not committed what a majority had before.
    fn on_heartbeat(&mut self, step: &CheckedStep<'_>) {
        let key = (step.after.id, Duty::Commit);
        let Some(wait) = self.waits.get_mut(&key) else { return };
        if !is_uncommitted(wait, step.after) {
            self.waits.remove(&key);
            return;
        }

        wait.rounds += 1;
        let wait = *wait;
        self.check_commit_delay(wait, step);
    }

    /// Reports a leader that has had enough rounds to commit.
    fn check_commit_delay(&mut self, wait: Wait, step: &CheckedStep<'_>) {
        // Some implementations commit in a separate loop. With times in the trace, that loop gets a whole interval.
        let has_time_passed = step.recorded.time > wait.first_time;
        let max_rounds = if has_time_passed { MAX_COMMIT_ROUNDS + 1 } else { MAX_COMMIT_ROUNDS };
        if wait.rounds >= max_rounds && step.after.commit_index < wait.index {
            self.report_stuck(Duty::Commit, wait, step);
        }
    }

    /// Checks that a candidate with the votes of a majority does not start another election.
    fn watch_election(&mut self, step: &CheckedStep<'_>) {
        if step.after.role == Role::Candidate
            && let Some((voter, Message::VoteReply { term, vote_granted: true })) = step.received
            && *term == step.after.term()
        {
            self.on_vote(voter, step);
        }
        if step.before.role == Role::Candidate && is_election_timeout(&step.recorded.event) {
            self.on_new_election(step);
        }
    }

    /// A node receives a vote, and is still a candidate afterward.
    fn on_vote(&mut self, voter: NodeId, step: &CheckedStep<'_>) {
        let candidate = step.after;
        let key = (candidate.id, Duty::BecomeLeader);
        let mut wait = match self.waits.get(&key) {
            Some(wait) if wait.term == candidate.term() => *wait,
            _ => self.count_round(Duty::BecomeLeader, NO_INDEX, step),
        };
        wait.replied.insert(voter);
        self.waits.insert(key, wait);

        // If the line omits the role, the node may no longer be a candidate.
        if step.recorded.may_follow_missing_line && !step.recorded.records(Fields::ROLE) {
            self.may_have_restarted.insert(candidate.id);
        } else {
            self.may_have_restarted.remove(candidate.id);
        }
    }

    /// A candidate's election timer fires.
    fn on_new_election(&mut self, step: &CheckedStep<'_>) {
        let candidate = step.before;
        let Some(&wait) = self.waits.get(&(candidate.id, Duty::BecomeLeader)) else { return };

        // The candidate has its own vote too.
        let votes = wait.replied.len() + 1;
        if wait.term != candidate.term() || votes < candidate.extensions.members.quorum() {
            return;
        }

        // A missing restart may explain one lost election, but not two.
        if self.may_have_restarted.contains(candidate.id) && !self.excused.contains(candidate.id) {
            self.excused.insert(candidate.id);
            return;
        }
        self.report_stuck(Duty::BecomeLeader, wait, step);
    }

    /// Counts a round in which the step's node has left a duty undone. Another term or index begins a new wait.
    fn count_round(&mut self, duty: Duty, index: u64, step: &CheckedStep<'_>) -> Wait {
        let term = step.after.term();
        let new_wait = Wait {
            term,
            index,
            first_step: step.number,
            first_time: step.recorded.time,
            rounds: 0,
            replied: NodeSet::default(),
        };

        let wait = self.waits.entry((step.after.id, duty)).or_insert(new_wait);
        if wait.term != term || wait.index != index {
            *wait = new_wait;
        }
        wait.rounds += 1;
        *wait
    }

    /// Adds the finding that the step's node is stuck, unless there already is one about this duty.
    fn report_stuck(&mut self, duty: Duty, wait: Wait, step: &CheckedStep<'_>) {
        let node = step.after.id;
        let findings_of_node = self.findings.iter().filter(|finding| finding.node == node);
        if findings_of_node.filter_map(|finding| finding.stall).any(|stall| stall.duty == duty) {
            return;
        }

        let mut message_values =
            vec![("node", node.into()), ("term", wait.term.into()), ("index", wait.index.into())];
        if let Duty::BackUp(follower) = duty {
            message_values.push(("peer", follower.into()));
        }
        self.findings.push(Finding {
            rule: duty.rule(),
            key: duty.message_key(),
            node,
            message_values,
            stuck_since_step: wait.first_step,
            step: step.number,
            stall: Some(Stall { duty, term: wait.term, stuck_index: wait.index }),
        });
    }
}

/// Whether a leader is still in the term of a wait, and has not committed the entry that it is about.
fn is_uncommitted(wait: &Wait, leader: &Raft) -> bool {
    wait.term == leader.term() && wait.index > leader.commit_index
}
