//! Builds a run in which a Raft entry is lost.
//!
//! The [search over logs](super::log_search) has found a node that can win an election without the entry, and the
//! [`LogChange`]s that must come first. A move only says whose log changes, and how. Here each becomes the timeouts,
//! requests and deliveries with which real nodes make that change. Then the node is elected, and overwrites every copy.

use super::driver::RunBuilder;
use super::logs::EntryVerdict;
use super::raft::has_entry;
use super::winners::{LogChange, MoveKind};
use crate::model::{AnyEnvelope, Datum, Event, MessageKind, NodeId};
use crate::protocol::raft::message::{APPEND, PREVOTE, SNAPSHOT, VOTE, VOTE_REPLY};
use crate::protocol::raft::{self, ELECTION, HEARTBEAT, Raft, Role};
use crate::sim::Simulation;

/// The command of the entries that the run appends.
const COMMAND: &str = "new";
/// How often a node campaigns before the run is given up. It may lose one election just to learn the newest term.
const MAX_ELECTIONS: usize = 3;
/// To repair one entry, a leader takes at most one step back and one forward, and needs a heartbeat for each.
const STEPS_PER_ENTRY: u64 = 4;
/// The steps of replication that are allowed whatever the length of the log.
const SPARE_STEPS: u64 = 8;

/// A run after which no log has the entry.
pub(super) fn lose(from: &dyn Simulation, entry: &EntryVerdict) -> Option<Vec<Event>> {
    let threat = entry.threat.as_ref()?;
    let mut driver = RunBuilder::new(from)?;

    for next_move in &threat.log_changes {
        driver.play_move(next_move)?;
    }
    driver.elect(threat.node)?;

    for follower in from.config().node_ids() {
        driver.overwrite(entry, threat.node, follower)?;
    }
    Some(driver.events)
}

impl RunBuilder {
    /// A copy of a node's state.
    fn raft(&self, node: NodeId) -> Raft {
        self.sim.node(node).state_as::<Raft>().clone()
    }

    fn leads(&self, node: NodeId) -> bool {
        self.raft(node).role == Role::Leader
    }

    /// Plays the events that make one change to a log.
    fn play_move(&mut self, next_move: &LogChange) -> Option<()> {
        let LogChange { leader, changed_node: follower, new_last_index, .. } = *next_move;
        match next_move.kind() {
            MoveKind::Deliver(message) => self.apply(Event::Deliver(message)),
            MoveKind::Append { term } => {
                self.finish_election(leader, term)?;
                self.append(leader)
            }
            MoveKind::Replicate { term } => {
                self.finish_election(leader, term)?;
                self.replicate_up_to(new_last_index, leader, follower)
            }
            MoveKind::ReplicateInNewTerm => {
                self.elect(leader)?;
                self.replicate_up_to(new_last_index, leader, follower)
            }
        }
    }

    /// Lets a leader that lacks an entry remove it from a follower's log, if it is there.
    fn overwrite(&mut self, entry: &EntryVerdict, leader: NodeId, follower: NodeId) -> Option<()> {
        let follower_state = self.raft(follower);
        if !has_entry(&follower_state, entry) {
            return Some(());
        }

        // Only a conflict deletes entries, so the leader needs an entry that the follower lacks.
        let leader_log = self.raft(leader).disk.log;
        if leader_log.common_prefix_len(&follower_state.disk.log) == leader_log.last_index() {
            self.append(leader)?;
        }
        self.replicate_until(leader, follower, |state| !has_entry(state, entry))
    }

    /// The other nodes that would vote for a node, judging by their logs.
    fn supporters(&self, candidate: NodeId) -> Vec<NodeId> {
        // The term of the request plays no part in comparing logs.
        let request = self.raft(candidate).vote_request(0);
        self.sim
            .config()
            .others(candidate)
            .filter(|node| !self.raft(*node).has_newer_log_than(&request))
            .collect()
    }

    /// Lets a candidate win the election that it has begun, unless it is already leader.
    fn finish_election(&mut self, candidate: NodeId, term: u64) -> Option<()> {
        let supporters = self.supporters(candidate);
        for voter in self.sim.config().others(candidate) {
            if self.leads(candidate) {
                break;
            }

            // The vote may be in flight already.
            let vote = self.find_message(voter, candidate, &[&VOTE_REPLY], |reply| grants_vote(reply, term));
            if let Some(vote) = vote {
                self.apply(Event::Deliver(vote.id()))?;
                continue;
            }

            // Otherwise the request is delivered, but only if the voter's log and term allow a vote.
            let may_vote = supporters.contains(&voter) && self.raft(voter).term() <= term;
            let request = self.find_message(candidate, voter, &[&VOTE], |request| request.epoch() == term);
            if may_vote && let Some(request) = request {
                self.round_trip(&*request)?;
            }
        }
        if self.leads(candidate) { Some(()) } else { None }
    }

    /// Makes a node the leader of the newest term.
    fn elect(&mut self, node: NodeId) -> Option<()> {
        if self.leads(node) {
            let is_up_to_date = self.node_in_later_term(node).is_none();
            if is_up_to_date {
                return Some(());
            }
            // A leader of an old term has to step down before it can campaign.
            self.reboot(node)?;
        }

        let voters = self.choose_voters(node);
        let config = *self.sim.config();
        if config.option_is(&raft::PREVOTE, "on") || config.option_is(&raft::LEASE, "on") {
            for voter in &voters {
                self.forget_leader(*voter)?;
            }
        }

        for _ in 0..MAX_ELECTIONS {
            self.hold_election(node, &voters)?;
            if self.leads(node) {
                return Some(());
            }
        }
        None
    }

    /// Just enough supporters to form a majority with the candidate.
    fn choose_voters(&self, candidate: NodeId) -> Vec<NodeId> {
        let mut voters = self.supporters(candidate);
        // Those that have heard from a leader come last, because they may have to time out first.
        voters.sort_by_key(|voter| self.raft(*voter).has_leader_contact());
        voters.truncate(self.sim.config().quorum() - 1);
        voters
    }

    /// A node in the newest term, unless this node is in that term itself.
    fn node_in_later_term(&self, node: NodeId) -> Option<NodeId> {
        let newest = self.sim.config().node_ids().max_by_key(|other| self.raft(*other).term())?;
        if self.raft(newest).term() > self.raft(node).term() { Some(newest) } else { None }
    }

    /// Lets a node time out and ask these voters.
    fn hold_election(&mut self, candidate: NodeId, voters: &[NodeId]) -> Option<()> {
        let step_before = self.sim.step_count();
        let node_ahead = self.node_in_later_term(candidate);
        self.apply(Event::Timeout(candidate, &ELECTION, None))?;

        // If the timeout has not taken the candidate past the newest term, it first asks a node in that term. A
        // rejection tells it the term, so that its next election can succeed.
        let mut asked = voters.to_vec();
        if let Some(node) = node_ahead
            && self.raft(node).term() >= self.raft(candidate).term()
        {
            asked.insert(0, node);
        }

        // There are no PreVote requests unless that option is on.
        for &voter in &asked {
            self.ask(candidate, voter, &PREVOTE, step_before)?;
        }
        for &voter in &asked {
            if self.raft(candidate).role == Role::Candidate {
                self.ask(candidate, voter, &VOTE, step_before)?;
            }
        }
        Some(())
    }

    /// Delivers a request and its reply, if the candidate has sent one of this kind after the given step.
    fn ask(&mut self, candidate: NodeId, voter: NodeId, kind: &MessageKind, after_step: u64) -> Option<()> {
        match self.find_message(candidate, voter, &[kind], |request| request.sent_in_step() > after_step) {
            Some(request) => self.round_trip(&*request),
            None => Some(()),
        }
    }

    /// With PreVote or leases, a node refuses to vote until its own election timer has fired.
    fn forget_leader(&mut self, node: NodeId) -> Option<()> {
        if self.leads(node) {
            self.reboot(node)?;
        }
        if self.raft(node).has_leader_contact() {
            self.apply(Event::Timeout(node, &ELECTION, None))?;
        }
        Some(())
    }

    /// Lets a client's request add an entry to the leader's log.
    fn append(&mut self, leader: NodeId) -> Option<()> {
        // A leader refuses requests until its transfer of leadership has timed out.
        if self.raft(leader).extensions.transfer.transferee.is_some() {
            self.apply(Event::Timeout(leader, &ELECTION, None))?;
        }
        self.apply(Event::Request(leader, COMMAND.into()))
    }

    /// Gives a follower the leader's log up to an index.
    fn replicate_up_to(&mut self, index: u64, leader: NodeId, follower: NodeId) -> Option<()> {
        let leader_log = self.raft(leader).disk.log;
        self.replicate_until(leader, follower, |state| state.disk.log.common_prefix_len(&leader_log) >= index)
    }

    /// Exchanges AppendEntries and replies until `is_done` holds for the follower.
    fn replicate_until(
        &mut self,
        leader: NodeId,
        follower: NodeId,
        is_done: impl Fn(&Raft) -> bool,
    ) -> Option<()> {
        let term = self.raft(leader).term();
        let last_index = self.raft(leader).last_index();
        let max_steps = STEPS_PER_ENTRY * last_index + SPARE_STEPS;

        // The last reply stays in flight, so that the leader learns no more than it must.
        let mut pending_reply = None;
        for _ in 0..max_steps {
            if is_done(&self.raft(follower)) {
                return Some(());
            }
            if let Some(reply) = pending_reply.take() {
                self.apply(reply)?;
            }

            // An old request that stops short of nextIndex gets no further. A heartbeat sends a new one.
            let next_index = self.raft(leader).next_index.get(follower);
            let has_nothing_to_send = next_index > last_index;
            let request = self.find_message(leader, follower, &[&APPEND, &SNAPSHOT], |request| {
                request.epoch() == term && (has_nothing_to_send || reaches_index(request, next_index))
            });
            match request {
                Some(request) => pending_reply = self.deliver(&*request),
                None => self.apply(Event::Timeout(leader, &HEARTBEAT, None))?,
            }
        }
        None
    }
}

fn grants_vote(reply: &dyn AnyEnvelope, term: u64) -> bool {
    reply.epoch() == term && reply.field("vote_granted") == Some(Datum::Flag(true))
}

/// Whether a request is a snapshot, or has entries up to this index or beyond.
fn reaches_index(request: &dyn AnyEnvelope, index: u64) -> bool {
    request.field("entries").is_none_or(|entries| entries.length() > 0 && entries.last_index() >= index)
}
