//! The usual episode of a random run: a node campaigns until it leads, takes some requests and replicates them to a
//! few peers.
//!
//! The choices are biased toward the cases in which a faulty protocol breaks. Candidates are often *lagging*: they
//! lack something that is committed. Or they are *misled*: they have led before, and have since lost entries that a
//! follower acknowledged to them, so an old acknowledgment can deceive them.
//!
//! A message is referred to by its index among all messages of the run. Throughout, `since` is the index of the oldest
//! message that belongs to the current campaign or leadership.

use super::{Episode, RUN_START};
use crate::experiments::what_if::shape::log_recency;
use crate::experiments::what_if::warnings::nodes_lacking_commits;
use crate::model::{Activity, Event, Family, NodeId};
use crate::protocol::raft::raft_record;
use std::cmp::Reverse;

/// How often a node times out before it gives up its campaign.
const MAX_CAMPAIGNS: usize = 3;
/// The chance that the candidate is a node that lacks something committed, if there is one.
const LAGGING_CANDIDATE_PERCENT: usize = 40;
/// The chance that the candidate is a [misled](crate::search::recovery::run::Run::leaders_with_stale_acks) former
/// leader, if there is one.
const MISLED_CANDIDATE_PERCENT: usize = 50;
/// The chance that a candidate first asks the voters that lack something committed.
const LAGGING_VOTERS_FIRST_PERCENT: usize = 40;
/// The chance that it first asks the voters that know least.
const IGNORANT_VOTERS_FIRST_PERCENT: usize = 40;
/// The chance, before each voter, that a campaign is abandoned.
const CUT_OFF_PERCENT: usize = 4;
/// The chance that a random node times out after a lost election.
const VOTER_TIMEOUT_PERCENT: usize = 10;

/// The chance that a new leader reaches its peers in the order in which it asked for their votes.
const PARTITION_PERCENT: usize = 40;
/// The chance that the old messages of a resumed leader can still arrive.
const OLD_MESSAGES_PERCENT: usize = 50;
/// The chance that a leader with uncommitted entries of earlier terms begins without a request.
const INHERITED_ONLY_PERCENT: usize = 40;
/// The chance that a leader gets messages of earlier terms, in addition to the episode's rate of stray messages.
const REPLAY_PERCENT: usize = 20;
/// The same chance for a misled leader.
const MISLED_REPLAY_PERCENT: usize = 80;
/// The chance that a leadership ends with its first commit.
const STOP_AT_COMMIT_PERCENT: usize = 50;
/// The chance that a leader gets another request between two peers.
const FURTHER_REQUEST_PERCENT: usize = 15;
/// The chance that a leadership ends with a crash.
const FINAL_CRASH_PERCENT: usize = 10;

/// The chance that a leader sends heartbeats although a message to the peer is in flight.
const EXTRA_HEARTBEAT_PERCENT: usize = 10;
/// The chance that an exchange with a peer may take [`MAX_ROUND_TRIPS`].
const FULL_EXCHANGE_PERCENT: usize = 70;
/// The maximum number of round trips between two nodes in a row. A follower that is far behind needs several.
const MAX_ROUND_TRIPS: usize = 8;
/// The maximum number of round trips in an exchange that is cut short.
const MAX_SHORT_ROUND_TRIPS: usize = 3;

// In these tables, each pair is a count and the weight with which it is drawn.

/// How many requests a leader takes before it replicates.
const REQUEST_COUNTS: [(usize, usize); 3] = [(0, 30), (1, 48), (2, 22)];
/// The same for a Multi-Paxos leader, which has usually had a request to start its ballot.
const MULTI_PAXOS_REQUEST_COUNTS: [(usize, usize); 2] = [(0, 75), (1, 25)];
/// How many passes over its peers a leader makes at most.
const PASS_COUNTS: [(usize, usize); 3] = [(0, 20), (1, 55), (3, 25)];

/// How one election ends for its candidate.
enum Election {
    Won,
    Lost,
    /// The candidate is cut off, and does not try again.
    Abandoned,
}

/// The result of a successful campaign.
struct Victory {
    /// The index of the first message that the winner sent as leader.
    first_message: usize,
    /// Its peers, in the order in which it asked them.
    voters: Vec<NodeId>,
}

impl Episode<'_> {
    /// A node campaigns, and leads for a while if it wins.
    pub(super) async fn new_leadership(&mut self) {
        let candidate = self.choose_candidate();
        let Some(victory) = self.campaign(candidate).await else { return };

        // In a partition, the nodes that a leader reaches are those that elected it.
        let is_partitioned = self.rng.chance(PARTITION_PERCENT);
        let peers = if is_partitioned { victory.voters } else { self.shuffled_peers(candidate) };
        self.lead(candidate, &peers, victory.first_message).await;
    }

    /// A leader that was cut off gets another turn.
    pub(super) async fn resume_leadership(&mut self, leader: NodeId) {
        // A Paxos proposer sends nothing new, so only its old messages can arrive.
        let uses_old_messages = self.run.family == Family::Paxos || self.rng.chance(OLD_MESSAGES_PERCENT);
        let since = if uses_old_messages { RUN_START } else { self.run.messages.len() };

        let peers = self.shuffled_peers(leader);
        self.lead(leader, &peers, since).await;
    }

    /// Picks a random node, preferring those whose leadership is most likely to violate a guarantee.
    fn choose_candidate(&mut self) -> NodeId {
        let mut candidates = self.run.sim.config().proposers();
        let behind = nodes_lacking_commits(self.run).intersection(candidates);
        if !behind.is_empty() && self.rng.chance(LAGGING_CANDIDATE_PERCENT) {
            candidates = behind;
        }
        let misled = self.run.leaders_with_stale_acks();
        if !misled.is_empty() && self.rng.chance(MISLED_CANDIDATE_PERCENT) {
            candidates = misled;
        }

        self.random_node_of(candidates)
    }

    /// Tries to make a node the leader.
    async fn campaign(&mut self, candidate: NodeId) -> Option<Victory> {
        for _ in 0..MAX_CAMPAIGNS {
            let since = self.run.messages.len();
            self.start_campaign(candidate).await;
            self.disturb(candidate, candidate).await;

            let voters = self.order_voters(candidate);
            match self.ask_voters(candidate, &voters, since).await {
                Election::Won => {
                    let first_message = self.start_of_last_broadcast(candidate, since).unwrap_or(since);
                    return Some(Victory { first_message, voters });
                }
                Election::Abandoned => return None,
                Election::Lost => {}
            }

            // A voter that still hears from a leader may refuse until its own timer fires.
            if self.rng.chance(VOTER_TIMEOUT_PERCENT) {
                let voter = self.random_node();
                self.time_out(voter).await;
            }
        }
        None
    }

    /// Lets a candidate hear from one voter after another, until it wins or learns of a later term.
    async fn ask_voters(&mut self, candidate: NodeId, voters: &[NodeId], since: usize) -> Election {
        // With PreVote, each voter is asked twice.
        for voter in voters.iter().chain(voters) {
            if self.run.leads(candidate) {
                return Election::Won;
            }
            if self.rng.chance(CUT_OFF_PERCENT) {
                return Election::Abandoned;
            }

            let Some(request) = self.message_in_flight(candidate, *voter, since) else { continue };
            let old_epoch = self.run.node(candidate).epoch;
            self.round_trip(request).await;

            let node = self.run.node(candidate);
            let has_stepped_down = node.epoch > old_epoch && node.activity() == Activity::Following;
            if has_stepped_down {
                return Election::Lost;
            }
        }
        if self.run.leads(candidate) { Election::Won } else { Election::Lost }
    }

    /// Makes a node send its first requests for votes or promises.
    async fn start_campaign(&mut self, node: NodeId) {
        // Only a restart makes a leader, or a node that knows the decision, campaign again.
        let activity = self.run.node(node).activity();
        let is_leader = activity == Activity::Leading && self.run.family != Family::Paxos;
        let must_restart = is_leader || activity == Activity::Decided;
        let is_busy = activity != Activity::Following;
        if must_restart || (is_busy && self.rng.chance(self.faults.crash)) {
            self.run.apply(Event::Crash(node)).await;
        }
        // This does nothing if the node is up.
        self.run.apply(Event::Restart(node)).await;

        // An idle proposer has no timer, and starts a ballot only for a request.
        let has_timed_out = self.time_out(node).await;
        if !has_timed_out && self.run.family.has_proposers() {
            self.send_write(node).await;
        }
    }

    /// Fires the timer with which a node waits for others. Returns whether it fired.
    async fn time_out(&mut self, node: NodeId) -> bool {
        let Some(timer) = self.run.timeout_timer(node) else { return false };
        // An injected bug may let the timeout name another node.
        let choices = self.run.sim.timeout_choices(timer);
        let choice = if choices.is_empty() { None } else { Some(self.random_node_of(choices)) };
        self.run.apply(Event::Timeout(node, timer, choice)).await
    }

    /// The order in which a candidate asks its peers. Those that know least often come first, because safety rests on
    /// the one node that two majorities share.
    fn order_voters(&mut self, candidate: NodeId) -> Vec<NodeId> {
        let mut voters = self.shuffled_peers(candidate);
        if self.rng.chance(LAGGING_VOTERS_FIRST_PERCENT) {
            let behind = nodes_lacking_commits(self.run);
            voters.sort_by_key(|voter| Reverse(behind.contains(*voter)));
        }
        if self.rng.chance(IGNORANT_VOTERS_FIRST_PERCENT) {
            voters.sort_by_cached_key(|voter| log_recency(self.run, *voter));
        }
        voters
    }

    /// The index of the first message that a node sent in the last step in which it sent any.
    fn start_of_last_broadcast(&self, node: NodeId, since: usize) -> Option<usize> {
        let last = *self.find_messages(since, |message| message.from == node).last()?;
        let cause = self.run.messages[last].sending_event_index;
        self.find_messages(since, |message| message.sending_event_index == cause).first().copied()
    }

    /// A leader takes requests, and then replicates to its peers in turn.
    async fn lead(&mut self, leader: NodeId, peers: &[NodeId], since: usize) {
        for _ in 0..self.choose_request_count(leader) {
            self.send_request(leader).await;
        }

        let is_misled = self.run.leaders_with_stale_acks().contains(leader);
        let replay_percent = if is_misled { MISLED_REPLAY_PERCENT } else { REPLAY_PERCENT };
        if self.rng.chance(self.faults.stray_message + replay_percent) {
            self.replay_old_messages(leader).await;
        }

        self.replicate_in_turn(leader, peers, since).await;

        if self.rng.chance(FINAL_CRASH_PERCENT) {
            self.crash(leader).await;
        }
    }

    /// A leader turns to one peer after another, and sometimes gets a request in between.
    async fn replicate_in_turn(&mut self, leader: NodeId, peers: &[NodeId], since: usize) {
        let turns = self.choose_turn_count(peers.len());
        let stops_at_commit = self.rng.chance(STOP_AT_COMMIT_PERCENT);
        let commits_before = self.commit_count();

        for peer in peers.iter().cycle().take(turns) {
            self.replicate(leader, *peer, since).await;
            if (stops_at_commit && self.commit_count() > commits_before) || self.run.is_violated() {
                break;
            }

            let takes_requests = self.run.family != Family::Paxos && self.run.leads(leader);
            if takes_requests && self.rng.chance(FURTHER_REQUEST_PERCENT) {
                self.send_request(leader).await;
            }
        }
    }

    /// How many requests a leader takes before it replicates.
    fn choose_request_count(&mut self, leader: NodeId) -> usize {
        // Entries of earlier terms are the hardest to commit safely, and a new entry would commit them too.
        if self.has_inherited_entries(leader) && self.rng.chance(INHERITED_ONLY_PERCENT) {
            return 0;
        }

        match self.run.family {
            Family::Paxos => 0,
            Family::MultiPaxos => self.choose(MULTI_PAXOS_REQUEST_COUNTS),
            Family::Raft | Family::PrimaryBackup | Family::TwoPhaseCommit | Family::Leaderless => {
                self.choose(REQUEST_COUNTS)
            }
        }
    }

    /// How often a leader turns to its next peer: never, in up to one pass over its peers, or in up to three.
    fn choose_turn_count(&mut self, peer_count: usize) -> usize {
        let max_passes = self.choose(PASS_COUNTS);
        if max_passes == 0 {
            return 0;
        }
        1 + self.rng.below(max_passes * peer_count.max(1))
    }

    /// Whether a Raft leader's log ends with an entry of an earlier term that is not committed.
    fn has_inherited_entries(&self, leader: NodeId) -> bool {
        let Some(raft) = self.run.raft(leader) else { return false };
        raft.disk.log.last_term() < raft.term() && raft.last_index() > self.commit_count()
    }

    /// A number that grows whenever something is committed.
    fn commit_count(&self) -> u64 {
        let history = self.run.sim.safety();
        match self.run.family {
            Family::Raft => raft_record(history).longest_applied.last_index(),
            _ => history.acknowledged.last_index(),
        }
    }

    /// Plays one or more round trips between a leader and a peer.
    async fn replicate(&mut self, leader: NodeId, peer: NodeId, mut since: usize) {
        let is_quiet = self.message_in_flight(leader, peer, since).is_none();
        if let Some(timer) = self.run.heartbeat_timer(leader)
            && (is_quiet || self.rng.chance(EXTRA_HEARTBEAT_PERCENT))
        {
            self.run.fire(leader, timer).await;
        }

        let is_full_exchange = self.rng.chance(FULL_EXCHANGE_PERCENT);
        let round_trips =
            if is_full_exchange { MAX_ROUND_TRIPS } else { 1 + self.rng.below(MAX_SHORT_ROUND_TRIPS) };
        for _ in 0..round_trips {
            let Some(request) = self.message_in_flight(leader, peer, since) else { return };
            // The next round trip takes only a request that this one has led to.
            since = self.run.messages.len();
            self.round_trip(request).await;

            // The Decide messages of Paxos stay in flight, because a node that knows the decision proposes no more.
            if self.run.node(leader).activity() == Activity::Decided {
                return;
            }
        }
    }
}
