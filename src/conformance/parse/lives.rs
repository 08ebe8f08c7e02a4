//! Notes where a node may have begun, restarted or voted otherwise than its lines suggest.

use super::guesses::Guess;
use super::messages::Route;
use super::reader::{EarlyMessages, ReportedState, TraceReader};
use super::runs::fits_new_cluster;
use super::steps::NodeLine;
use crate::conformance::{Fields, RecordedState, is_crash_or_restart};
use crate::model::{Event, NodeId};
use crate::protocol::raft::{Message, Role};

impl TraceReader {
    /// Notes where the life of a node may be other than its lines suggest. `new` is the state that the line reports.
    pub(super) fn note_life(&mut self, line: &NodeLine<'_>, event: &Event, new: Option<&ReportedState>) {
        let id = line.node;
        if is_crash_or_restart(event) {
            self.lives.restarted.insert(id);
        }
        // A harness may log crashes and restarts, but it does not know the term.
        let Some(new) = new.filter(|new| !new.omitted_fields.contains(Fields::TERM)) else { return };
        if matches!(event, Event::Crash(_)) {
            return;
        }

        if self.lives.restarted.contains(id) {
            if !self.lives.with_own_line.contains(id)
                && let Some(early) = self.lives.early_messages.get_mut(&id)
            {
                let is_later = self.recording.files.len() == 1 || self.now > early.first_time;
                early.restart = Some((line.location, is_later));
            }
            if new.omitted_fields == Fields::VOTE && new.state.vote.is_some() {
                self.audit.guess(Guess::KeptVote, line.location);
            }
        } else if self.begins_again(line, event, &new.state) {
            // One node may have lost its disk, but two look like a new run.
            self.lives.begun_again.insert(id);
            if self.lives.begun_again.len() > 1 {
                self.audit.guess(Guess::OneRun, line.location);
            }
        }
        self.lives.restarted.remove(id);
        self.lives.with_own_line.insert(id);
    }

    /// Notes the arrival of a message whose sending is not recorded.
    pub(super) fn note_unrecorded_send(&mut self, Route { from, to }: Route, message: &Message) {
        if self.lives.with_own_line.contains(from) {
            return;
        }
        let vote = match message {
            Message::RequestVote(_) => Some(from),
            Message::VoteReply { vote_granted: true, .. } => Some(to),
            _ => None,
        };
        let none_yet = EarlyMessages { first_time: self.now, ..EarlyMessages::default() };
        self.lives.early_messages.entry(from).or_insert(none_yet).votes.insert((message.term(), vote));
    }

    /// Notes the nodes that have sent messages before the restart in their first line. Where no times show the order,
    /// a message came before if the node's lines lack its term or its vote.
    pub(super) fn note_late_starts(&mut self) {
        for (&node, early) in &self.lives.early_messages {
            let is_in_lines = |&(term, vote): &(u64, Option<NodeId>)| {
                let facts = self.recording.evidence.term(term, node);
                facts.is_some_and(|facts| vote.is_none_or(|candidate| facts.voted_for.contains(candidate)))
            };
            if let Some((location, is_later)) = early.restart
                && (is_later || !early.votes.iter().all(is_in_lines))
            {
                self.audit.guess(Guess::LateStart, location);
            }
        }
    }

    /// Whether a line could be a node's first in a new cluster, but cannot follow the node's last state.
    fn begins_again(&self, line: &NodeLine<'_>, event: &Event, new: &RecordedState) -> bool {
        if line.is_by_operator() || !fits_new_cluster(event, Some(new), line.row) {
            return false;
        }
        let old = &self.nodes[line.node.index()].state;
        let has_lost_state = new.log.last_index() < old.log.last_index() || new.term < old.term;

        // After a run that has ended in its first term, only the same election shows that another one begins.
        let campaigns = matches!(event, Event::Timeout(..)) && new.role == Role::Candidate;
        let votes_again = !self.lives.begun_again.is_empty() && old.vote.is_some() && new.vote != old.vote;
        has_lost_state || (new.term == old.term && (campaigns || votes_again))
    }

    /// Reads a state that lacks only the vote as one without a vote, if it has a new term. Some encoders omit `null`.
    pub(super) fn clear_omitted_vote(&self, line: &NodeLine<'_>, new: &mut ReportedState) {
        let old = &self.nodes[line.node.index()].state;
        if new.omitted_fields != Fields::VOTE || new.state.term <= old.term || old.vote.is_none() {
            return;
        }

        // The field may also be omitted because the node votes for the same candidate again.
        let request = line.row.message.iter().find(|message| message.last_log_term.get().is_some());
        let candidate = request.and_then(|request| self.node_id(request.sender()).ok());
        let denies = line.row.sent_messages().any(|reply| !reply.vote_granted.is_set());
        if new.state.role == Role::Follower && (candidate != old.vote || denies) {
            new.state.vote = None;
            new.omitted_fields = Fields::empty();
        }
    }
}
