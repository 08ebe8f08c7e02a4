//! Decides whether a node could have reached a state through lines that are missing.
//!
//! The lines of the other nodes limit this: an election needs their votes, entries come from the log of a leader, and
//! committed entries are on a majority. Throughout this file, `before` is the node after its last line, and `assumed`
//! is the state that the missing lines would have led to.
//!
//! Each `may_` function gives the node the benefit of the doubt: it returns false only if the trace rules something
//! out.
//!
//! Two sources say what else has happened. `recording.evidence` covers the whole trace, including later lines, and the
//! safety history covers the votes, leaders and committed entries up to this step. [`Log::common_prefix_len`] is the
//! length of the prefix that two logs share.

use super::{MAX_STEPS, MissingLines};
use crate::conformance::compare::StepComparison;
use crate::conformance::evidence::Vote;
use crate::conformance::{RecordedState, TraceStep};
use crate::model::safety::epoch_node_key as term_and_node;
use crate::model::{Log, MessageId, NodeId};
use crate::protocol::raft::message::Message;
use crate::protocol::raft::{RaftRecord, Role, raft_record};

impl MissingLines<'_, '_> {
    /// Whether the node could have reached this state since its last line.
    pub(super) fn is_reachable(&self, assumed: &RecordedState) -> bool {
        assumed.term >= self.case.before.term()
            && self.may_have_vote(assumed)
            && self.may_have_role(assumed)
            && self.may_have_log(assumed)
            && self.may_have_commit_index(assumed)
            && self.may_have_peer_indexes(assumed)
    }

    pub(super) fn is_same_term(&self, assumed: &RecordedState) -> bool {
        assumed.term == self.case.before.term()
    }

    /// The votes, leaders and committed entries of all terms up to this step.
    fn history(&self) -> &RaftRecord {
        raft_record(self.past.safety)
    }

    fn stayed_leader(&self, assumed: &RecordedState) -> bool {
        self.case.before.role == Role::Leader && assumed.role == Role::Leader && self.is_same_term(assumed)
    }

    /// Whether the trace does not show what a peer did in this term.
    fn is_unknown(&self, peer: NodeId, term: u64) -> bool {
        let StepComparison { recording, step, .. } = *self.case;
        let has_no_lines = !recording.seen_nodes.contains(peer);
        let has_no_lines_yet = recording.starts_mid_run && !step.seen_nodes.contains(peer);
        // With several files, the clocks may differ, so the peer's lines of this term may come later.
        let is_behind = recording.files.len() > 1 && self.node(peer).term() < term;
        has_no_lines || has_no_lines_yet || is_behind
    }

    /// Whether a peer may have had a state that passes a test, around this step and in this term.
    fn may_have_had(&self, peer: NodeId, term: u64, test: impl Fn(&RecordedState) -> bool) -> bool {
        self.is_unknown(peer, term) || self.known_states(peer).iter().any(test)
    }

    /// A node votes once in a term: for itself, or for a candidate whose log is up-to-date.
    fn may_have_vote(&self, assumed: &RecordedState) -> bool {
        let before = self.case.before;
        if self.is_same_term(assumed) && before.disk.voted_for.is_some() {
            return assumed.vote == before.disk.voted_for;
        }

        match assumed.vote {
            None => true,
            // It votes for itself only when it starts an election, which raises its term.
            Some(id) if id == before.id => !self.is_same_term(assumed) || before.role == Role::Candidate,
            Some(peer) => self.may_have_voted_for(peer, assumed),
        }
    }

    /// Whether a peer may have asked for the node's vote, with a log that was not behind the node's.
    fn may_have_voted_for(&self, candidate: NodeId, assumed: &RecordedState) -> bool {
        let before = self.case.before;
        // If the node's log has changed too, it is not known which log it had when it voted.
        let is_log_known = before.disk.log == assumed.log;

        // If the step receives the candidate's request, that request shows its log.
        if let Some(Message::RequestVote(request)) = self.case.received
            && self.case.expected_effects.sender == Some(candidate)
            && request.term == assumed.term
        {
            return !is_log_known || !before.has_newer_log_than(request);
        }

        if self.is_unknown(candidate, assumed.term) {
            return true;
        }

        let candidate_node = self.node(candidate);
        let is_campaigning = candidate_node.term() == assumed.term && candidate_node.role != Role::Follower;
        if is_campaigning
            && is_log_known
            && before.has_newer_log_than(&candidate_node.vote_request(assumed.term))
        {
            return false;
        }
        self.may_have_campaigned(candidate, assumed.term)
    }

    /// Whether a peer may have stood for election in this term.
    fn may_have_campaigned(&self, peer: NodeId, term: u64) -> bool {
        let StepComparison { received, expected_effects, .. } = *self.case;
        if expected_effects.sender == Some(peer) && received.is_some_and(|message| message.term() == term) {
            return true;
        }

        for state in self.known_states(peer) {
            let voted_for_itself = state.term == term && state.vote == Some(peer);
            if voted_for_itself || state.term > term {
                return true;
            }
        }

        let cast_votes = self.history().votes.get(term_and_node(term, peer));
        cast_votes.is_some_and(|votes| !votes.is_empty())
    }

    /// Whether the votes of a majority could have reached the node, in a term without another leader.
    pub(super) fn may_be_elected(&self, term: u64) -> bool {
        let StepComparison { before, expected_effects, .. } = *self.case;
        let leaders = self.history().leaders.get(term);
        if leaders.is_some_and(|leaders| leaders.iter().any(|leader| leader != before.id)) {
            return false;
        }

        let peer_votes = self.peers().filter(|voter| self.may_have_vote_of(*voter, term)).count();
        1 + peer_votes >= before.quorum(&expected_effects.world)
    }

    /// Whether the node may have received the vote of a peer in this term.
    fn may_have_vote_of(&self, voter: NodeId, term: u64) -> bool {
        let StepComparison { before, received, expected_effects, recording, step_number, .. } = *self.case;
        let had_vote = before.term() == term && before.votes_granted.contains(voter);
        let receives_vote = expected_effects.sender == Some(voter)
            && matches!(received, Some(Message::VoteReply { term: reply_term, vote_granted: true }) if *reply_term == term);
        if had_vote || receives_vote {
            return true;
        }

        let vote = Vote { term, voter, candidate: before.id };
        if !recording.evidence.may_have_arrived(vote, step_number) {
            return false;
        }

        let cast_votes = self.history().votes.get(term_and_node(term, voter));
        if cast_votes.is_some_and(|votes| votes.contains(before.id)) {
            return true;
        }
        self.may_have_had(voter, term, |state| {
            let has_voted = state.term == term && state.vote == Some(before.id);
            let has_moved_on = self.looks_ahead && state.term > term;
            has_voted || has_moved_on
        })
    }

    /// Whether a missing line may have ended the node's last known candidacy with a win in this term.
    pub(super) fn may_have_won(&self, term: u64) -> bool {
        let before = self.case.before;
        before.disk.voted_for == Some(before.id) && before.term() == term && self.may_be_elected(term)
    }

    /// A node becomes a candidate only in a new term, and a leader only by an election.
    fn may_have_role(&self, assumed: &RecordedState) -> bool {
        let old_role = self.case.before.role;
        let is_same_term = self.is_same_term(assumed);
        match assumed.role {
            Role::Follower => true,
            Role::Candidate => !is_same_term || old_role == Role::Candidate,
            Role::Leader if is_same_term && old_role == Role::Follower => false,
            Role::Leader => self.stayed_leader(assumed) || self.may_be_elected(assumed.term),
        }
    }

    /// A leader only appends entries of its term. Any other node keeps its committed entries, and changes the rest only
    /// for a leader.
    fn may_have_log(&self, assumed: &RecordedState) -> bool {
        let before = self.case.before;
        let old_last_index = before.disk.log.last_index();
        let log = &assumed.log;
        let last_index = log.last_index();
        let last_common = before.disk.log.common_prefix_len(log);

        if self.stayed_leader(assumed) {
            let mut new_indexes = last_common + 1..=last_index;
            return last_common == old_last_index
                && new_indexes.all(|index| log.term_at(index) == Some(assumed.term));
        }

        let terms_never_fall =
            (last_common.max(1)..last_index).all(|index| log.term_at(index) <= log.term_at(index + 1));
        let keeps_committed = last_common >= before.commit_index.min(old_last_index);
        if !terms_never_fall || !keeps_committed {
            return false;
        }

        let has_new_entries = last_common < last_index;
        let has_lost_entries = last_common < old_last_index;
        if has_new_entries {
            self.is_from_a_leader(assumed)
        } else if has_lost_entries {
            self.may_have_deleted(last_common + 1, assumed.term)
        } else {
            true
        }
    }

    /// Whether the node may have deleted its entries from an index on, without appending others, up to this term.
    ///
    /// Some implementations delete conflicting entries first and append the new ones later. That needs a leader with
    /// another entry at the index, and the index must not lie beyond the entries of the current message.
    fn may_have_deleted(&self, index: u64, term: u64) -> bool {
        let StepComparison { before, received, .. } = *self.case;
        if matches!(received, Some(Message::AppendEntries(append)) if append.entries.last_index() < index) {
            return false;
        }

        let deleted_term = before.disk.log.term_at(index);
        let is_conflicting_leader = |state: &RecordedState| {
            let has_led = state.role == Role::Leader && (before.term()..=term).contains(&state.term);
            let entry_term = state.log.term_at(index);
            has_led && entry_term.is_some() && entry_term != deleted_term
        };
        self.peers().any(|peer| self.may_have_had(peer, term, is_conflicting_leader))
    }

    /// Whether the last entries of a log come from a leader, or from the node itself.
    fn is_from_a_leader(&self, assumed: &RecordedState) -> bool {
        // A leader has appended the entries of its term itself, so only those before them need a source.
        let mut last_foreign = assumed.log.last_index();
        while assumed.role == Role::Leader
            && last_foreign > 0
            && assumed.log.term_at(last_foreign) == Some(assumed.term)
        {
            last_foreign -= 1;
        }
        let term = assumed.log.term_at(last_foreign).unwrap_or(0);
        let has_entries = |log: &Log| log.common_prefix_len(&assumed.log) >= last_foreign;

        let receives_entries = match self.case.received {
            Some(Message::AppendEntries(append)) => has_entries(append.entries.log()),
            Some(Message::InstallSnapshot(install)) => has_entries(&install.snapshot.log),
            _ => false,
        };
        receives_entries
            || has_entries(&self.case.before.disk.log)
            || self.may_have_won(term)
            || self.may_have_lost_entries_of(term)
            || self.peers().any(|peer| self.may_have_had(peer, term, |state| has_entries(&state.log)))
    }

    /// Whether the leader of a term may have lost its entries since, so that no log shows them.
    fn may_have_lost_entries_of(&self, term: u64) -> bool {
        let Some(leaders) = self.history().leaders.get(term) else { return false };
        leaders.iter().any(|leader| leader == self.id() || self.node(leader).term() > term)
    }

    /// The commit index falls only in a restart, and rises only to an entry that is committed.
    fn may_have_commit_index(&self, assumed: &RecordedState) -> bool {
        let StepComparison { before, expected_effects, .. } = *self.case;
        let RecordedState { commit, term, role, ref log, .. } = *assumed;
        if commit < before.commit_index {
            return self.may_have_restarted(assumed);
        }
        if commit == before.commit_index {
            return true;
        }

        // A leader commits only entries of its own term (§5.4.2).
        if self.stayed_leader(assumed) && log.term_at(commit) != Some(term) {
            return false;
        }
        // Any node may have learned of an entry that is known to be committed.
        if self.history().longest_applied.common_prefix_len(log) >= commit {
            return true;
        }

        // Otherwise, a leader needs a majority with the entry, and a follower needs a peer that has committed it.
        let holds_entry = |state: &RecordedState| state.log.common_prefix_len(log) >= commit;
        if role == Role::Leader {
            let holders = self.peers().filter(|peer| self.may_have_had(*peer, term, holds_entry)).count();
            if 1 + holders >= before.quorum(&expected_effects.world) {
                return true;
            }
        }
        let has_committed = |state: &RecordedState| holds_entry(state) && state.commit >= commit;
        self.peers().any(|peer| self.may_have_had(peer, term, has_committed))
    }

    /// Whether a missing restart may have reset the commit index.
    fn may_have_restarted(&self, assumed: &RecordedState) -> bool {
        let StepComparison { before, received, recording, step, .. } = *self.case;
        // If crashes are recorded too, two lines would have to be missing.
        if recording.has_crashes || assumed.role == Role::Leader {
            return false;
        }
        if recording.has_restarts {
            return true;
        }

        // If restarts are never recorded, the step must look like the first one of a restarted node.
        match received {
            Some(Message::AppendEntries(append)) => append.leader_commit >= before.commit_index,
            _ => assumed.commit <= step.snapshot,
        }
    }

    /// Whether the `nextIndex` and `matchIndex` of a leader are possible for every peer.
    fn may_have_peer_indexes(&self, assumed: &RecordedState) -> bool {
        assumed.role != Role::Leader || self.peers().all(|peer| self.may_have_indexes_for(peer, assumed))
    }

    /// Whether a leader could know this about a peer's log. Its knowledge never decreases, and is never wrong.
    fn may_have_indexes_for(&self, peer: NodeId, assumed: &RecordedState) -> bool {
        // A missing rejection and the one in this step may each have lowered `next_index` by one.
        const MAX_BACK_UPS: u64 = 2;

        let before = self.case.before;
        let old_match_index = if self.stayed_leader(assumed) { before.match_index.get(peer) } else { 0 };
        let match_index = assumed.match_index.as_ref().map_or(old_match_index, |indexes| indexes.get(peer));
        if match_index < old_match_index {
            return false;
        }

        if match_index > old_match_index {
            // A peer that is now in a later term may have had the entries, and lost them again.
            let may_have_acknowledged = self.may_have_had(peer, assumed.term, |state| {
                state.log.common_prefix_len(&assumed.log) >= match_index || state.term > assumed.term
            });
            if !may_have_acknowledged {
                return false;
            }
        }

        let Some(next_indexes) = &assumed.next_index else { return true };
        let next_index = next_indexes.get(peer);
        next_index > match_index || next_index + MAX_BACK_UPS >= before.next_index.get(peer)
    }

    /// Whether a message exists that would have raised the commit index or a match index to its assumed value.
    ///
    /// A faulty node could reach a correct index by luck, so being reachable is not enough if nothing else has changed.
    pub(super) fn has_supporting_message(&self, assumed: &RecordedState) -> bool {
        let StepComparison { before, recording, .. } = *self.case;
        let has_other_changes =
            assumed.log != before.disk.log || assumed.term != before.term() || assumed.role != before.role;
        if has_other_changes {
            return true;
        }

        let acknowledging_peer = self.peer_with_higher_match_index(assumed);
        let has_raised_index = acknowledging_peer.is_some() || assumed.commit > before.commit_index;
        if !has_raised_index {
            return true;
        }

        // The message can only be looked for if the trace records what is sent.
        let (earlier, _) = self.nearby_steps();
        if recording.has_unrecorded_sends || earlier.iter().rev().all(|step| step.sent.is_empty()) {
            return true;
        }
        self.has_undelivered(|message| self.justifies(message, assumed, acknowledging_peer))
    }

    /// The steps before this one, and those from this one on, each limited to [`MAX_STEPS`].
    fn nearby_steps(&self) -> (&[TraceStep], &[TraceStep]) {
        let (earlier, later) = self.case.recording.steps.split_at(self.case.step_number - 1);
        (&earlier[earlier.len().saturating_sub(MAX_STEPS)..], &later[..later.len().min(MAX_STEPS)])
    }

    /// Whether a message that passes a test was sent to the node before this step, and no line ever delivers it. The
    /// missing line may then be its delivery.
    fn has_undelivered(&self, test: impl Fn(&Message) -> bool) -> bool {
        let recording = self.case.recording;
        let (earlier, later) = self.nearby_steps();

        // Equal messages without ids cannot be told apart, so the copy that is left over may also be a later one.
        for step in earlier.iter().rev().chain(later) {
            for (id, sent) in (step.first_message_id..).zip(&step.sent) {
                let (to, message) = sent;
                if *to == self.id()
                    && test(message)
                    && recording.evidence.is_undelivered(MessageId(id))
                    && was_sent_in(earlier, step.node, sent)
                {
                    return true;
                }
            }
        }
        false
    }

    /// A peer whose match index is higher in the assumed state than before.
    fn peer_with_higher_match_index(&self, assumed: &RecordedState) -> Option<NodeId> {
        let StepComparison { before, expected_effects, .. } = *self.case;
        let match_index = assumed.match_index.as_ref()?;
        let risen = self.peers().filter(|peer| match_index.get(*peer) > before.match_index.get(*peer));
        // The step's own message may be what raises the index of its sender, so any other peer comes first.
        risen.min_by_key(|peer| expected_effects.sender == Some(*peer))
    }

    /// Whether a message would raise the match index of the `acknowledging_peer`, or without one the commit index.
    fn justifies(
        &self,
        message: &Message,
        assumed: &RecordedState,
        acknowledging_peer: Option<NodeId>,
    ) -> bool {
        match (message, acknowledging_peer) {
            (Message::AppendReply(reply), Some(peer)) => {
                reply.success && reply.match_index > self.case.before.match_index.get(peer)
            }
            (Message::AppendReply(_), None) => assumed.role == Role::Leader,
            (Message::AppendEntries(append), None) => {
                append.leader_commit.min(append.entries.last_index()) >= assumed.commit
            }
            (Message::InstallSnapshot(install), None) => install.snapshot.log.last_index() >= assumed.commit,
            _ => false,
        }
    }
}

/// Whether one of the steps is a step of the `sender` that sends this message to this receiver.
fn was_sent_in(steps: &[TraceStep], sender: Option<NodeId>, sent: &(NodeId, Message)) -> bool {
    steps.iter().rev().any(|step| step.node == sender && step.sent.contains(sent))
}
