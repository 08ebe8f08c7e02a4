//! Extends a run by a few random events.
//!
//! Uniformly random events rarely get far, because most of them undo each other. So the usual episode is a short
//! [`leadership`]. One node campaigns, one voter at a time, until it wins. It takes up to two [`requests`] and talks to
//! a few others, often too few to commit. Then the next episode begins, as if it had been cut off. Between these steps,
//! the [`network`] lets old messages arrive late or again, and nodes crash.
//!
//! All chances, here and in the submodules, are in percent. They and the weights were tuned on the changed servers of
//! `tests/cli/what_if/changes.rs`.

use super::plan::EventKinds;
use super::probe;
use crate::model::{Event, Family, NodeId, NodeSet};
use crate::search::recovery::run::{Run, SentMessage};
use crate::util::rng::Rng;

mod leadership;
mod network;
mod requests;

/// The index of the first message of a run. A search for messages from here on considers all of them.
const RUN_START: usize = 0;
/// The number of messages that count as recent.
const RECENT_MESSAGES: usize = 8;
/// The chance that a probe follows an episode of Paxos.
const PROBE_PERCENT: usize = 70;
/// The chance that a random delivery considers only recent messages.
const RECENT_ONLY_PERCENT: usize = 60;
/// The chance that a node restarts right after its crash.
const QUICK_RESTART_PERCENT: usize = 80;
/// The least number of events in [`Plot::RandomEvents`].
const MIN_RANDOM_EVENTS: usize = 3;
/// The greatest number of such events.
const MAX_RANDOM_EVENTS: usize = 12;

/// Plays one episode, with random choices that depend only on the seed.
pub async fn play(run: &mut Run, features: EventKinds, seed: u64) {
    let mut rng = Rng::new(seed);
    let faults = FaultRates::random(&mut rng);
    Episode { run, rng, features, faults }.play().await;
}

/// The kinds of episodes.
#[derive(Clone, Copy)]
enum Plot {
    /// A node campaigns, and leads for a while.
    NewLeader,
    /// A node that still believes that it leads gets another turn.
    OldLeader,
    /// A few independent events happen.
    RandomEvents,
    /// The messages of an earlier broadcast arrive.
    LateBroadcast,
}

/// The kinds of events in [`Plot::RandomEvents`].
#[derive(Clone, Copy)]
enum RandomEvent {
    /// A message arrives for the first time.
    FreshMessage,
    /// A message arrives, perhaps again.
    AnyMessage,
    Timer,
    Request,
    Crash,
}

/// The chances of faults. Each episode has its own, so that some episodes are calm and others are full of faults.
struct FaultRates {
    /// The chance, after each step, that an old message arrives.
    stray_message: usize,
    /// The chance, after each step, that a node crashes.
    crash: usize,
    /// The chance that a reply does not arrive.
    lost_reply: usize,
    /// The chance that a reply arrives twice.
    repeated_reply: usize,
}

impl FaultRates {
    fn random(rng: &mut Rng) -> FaultRates {
        FaultRates {
            stray_message: one_of(rng, &[0, 0, 6, 20]),
            crash: one_of(rng, &[0, 0, 0, 4, 15]),
            lost_reply: one_of(rng, &[0, 10, 35]),
            repeated_reply: one_of(rng, &[0, 0, 5, 45]),
        }
    }
}

/// Picks one of the rates. A rate that is listed twice is twice as likely.
fn one_of(rng: &mut Rng, rates: &[usize]) -> usize {
    rates[rng.below(rates.len())]
}

/// An episode in progress. Its methods are spread over the child modules.
struct Episode<'a> {
    run: &'a mut Run,
    rng: Rng,
    features: EventKinds,
    faults: FaultRates,
}

impl Episode<'_> {
    async fn play(&mut self) {
        let plot = self.choose_plot();
        let old_leader = self.rng.pick(&self.run.leaders()).copied();

        match plot {
            Plot::NewLeader => self.new_leadership().await,
            Plot::OldLeader => match old_leader {
                Some(leader) => self.resume_leadership(leader).await,
                None if self.has_elections() => self.new_leadership().await,
                None => self.random_events().await,
            },
            Plot::RandomEvents => self.random_events().await,
            Plot::LateBroadcast => self.late_broadcast().await,
        }

        if self.run.family == Family::Paxos && self.rng.chance(PROBE_PERCENT) {
            probe::extend_with_late_messages(self.run).await;
        }
    }

    fn choose_plot(&mut self) -> Plot {
        if self.has_elections() {
            self.choose([
                (Plot::NewLeader, 64),
                (Plot::OldLeader, 20),
                (Plot::RandomEvents, 8),
                (Plot::LateBroadcast, 8),
            ])
        } else {
            self.choose([(Plot::OldLeader, 45), (Plot::RandomEvents, 45), (Plot::LateBroadcast, 10)])
        }
    }

    fn has_elections(&self) -> bool {
        !matches!(self.run.family, Family::TwoPhaseCommit | Family::Leaderless)
    }

    /// Plays a few independent events. They reach states that the orderly plots never do.
    async fn random_events(&mut self) {
        let count = MIN_RANDOM_EVENTS + self.rng.below(MAX_RANDOM_EVENTS - MIN_RANDOM_EVENTS + 1);
        for _ in 0..count {
            self.random_event().await;
        }
    }

    async fn random_event(&mut self) {
        let node = self.random_node();
        let event = self.choose([
            (RandomEvent::FreshMessage, 55),
            (RandomEvent::AnyMessage, 12),
            (RandomEvent::Timer, 15),
            (RandomEvent::Request, 10),
            (RandomEvent::Crash, 8),
        ]);

        match event {
            RandomEvent::FreshMessage => {
                let in_flight = self.find_messages(RUN_START, |message| message.is_in_flight);
                self.deliver_one_of(&in_flight).await;
            }
            RandomEvent::AnyMessage => {
                let messages = self.messages_since(RUN_START);
                self.deliver_one_of(&messages).await;
            }
            RandomEvent::Timer => {
                if let Some((timer, _)) = self.rng.pick(&self.run.node(node).timers).copied() {
                    self.run.fire(node, timer).await;
                }
            }
            // Any proposer takes requests.
            RandomEvent::Request if self.run.family == Family::Paxos => self.send_request(node).await,
            RandomEvent::Request => {
                let leader = self.run.newest_leader(self.run.node_ids());
                self.send_request(leader.unwrap_or(node)).await;
            }
            RandomEvent::Crash => self.crash(node).await,
        }
    }

    /// Delivers one of these messages, usually a recent one.
    async fn deliver_one_of(&mut self, messages: &[usize]) {
        let only_recent = self.rng.chance(RECENT_ONLY_PERCENT);
        let first = if only_recent { messages.len().saturating_sub(RECENT_MESSAGES) } else { 0 };
        if let Some(message) = self.rng.pick(&messages[first..]) {
            self.run.deliver(*message).await;
        }
    }

    /// Crashes a node, and usually restarts it at once: to the others, a node that is down is only silent.
    async fn crash(&mut self, node: NodeId) {
        self.run.apply(Event::Crash(node)).await;
        if self.rng.chance(QUICK_RESTART_PERCENT) {
            self.run.apply(Event::Restart(node)).await;
        }
    }

    /// Picks one of the options, with a probability in proportion to its weight.
    fn choose<T: Copy, const N: usize>(&mut self, options: [(T, usize); N]) -> T {
        let weights = options.map(|(_, weight)| weight);
        let (option, _) = options[self.rng.weighted_index(&weights)];
        option
    }

    fn random_node(&mut self) -> NodeId {
        self.random_node_of(self.run.node_ids())
    }

    fn random_node_of(&mut self, nodes: NodeSet) -> NodeId {
        let index = self.rng.below(nodes.len().max(1));
        nodes.iter().nth(index).unwrap_or(NodeId::FIRST)
    }

    /// The nodes that a node sends messages to, in a random order. In Paxos, these are the acceptors.
    fn shuffled_peers(&mut self, node: NodeId) -> Vec<NodeId> {
        let mut peers = self.run.sim.config().acceptors();
        if !self.run.family.has_proposers() {
            peers.remove(node);
        }
        self.rng.shuffled(peers.iter())
    }

    /// The indexes of all messages from the index `since` on.
    fn messages_since(&self, since: usize) -> Vec<usize> {
        (since..self.run.messages.len()).collect()
    }

    /// The indexes of the matching messages from the index `since` on.
    fn find_messages(&self, since: usize, matches: impl Fn(&SentMessage) -> bool) -> Vec<usize> {
        (since..self.run.messages.len()).filter(|index| matches(&self.run.messages[*index])).collect()
    }
}
