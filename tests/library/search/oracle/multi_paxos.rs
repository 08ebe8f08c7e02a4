//! Multi-Paxos written for stateright, without any code of synod.
//!
//! It uses numbers instead of names, and arrays instead of maps. A ballot is `4 * round + node`; a value is 1 for X, 2
//! for Y and 3 for the no-op; sets of nodes or values are bit masks; 0 is nothing, and slots begin at 0. The states are
//! those of synod's own model, message by message and without timers, with the history of each slot.

use stateright::{Checker, HasDiscoveries, Model, Property};

const BALLOTS: usize = 16;
const SLOTS: usize = 3;
const NOTHING: u8 = 3;

/// A ballot and a value for each slot.
type Slots = [(u8, u8); SLOTS];

/// The number of slots up to the last one in use.
fn length(slots: Slots) -> usize {
    slots.iter().rposition(|(ballot, _)| *ballot != 0).map_or(0, |last| last + 1)
}

/// The state of a node. Executed slots and waiting clients follow from it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Node {
    promised: u8,
    accepted: Slots,
    highest_round: u8,
    /// 0 without a proposer, 1 for prepare, 2 for leading.
    phase: u8,
    ballot: u8,
    promises: u8,
    slots: Slots,
    waiting: Vec<u8>,
    seen_round: u8,
    tally: [[u8; BALLOTS]; SLOTS],
    decided: Slots,
    /// For each node, how far the decisions reached when its last Learn was answered.
    answered: [usize; 4],
}

impl Node {
    /// The number of executed slots.
    fn applied(&self) -> usize {
        self.decided.iter().take_while(|(ballot, _)| *ballot != 0).count()
    }
}

/// Kind, sender, receiver, then a slot, a ballot or a number of slots, a value or a promised ballot, and the accepted
/// proposals.
type Message = (u8, u8, u8, usize, u8, u8, Slots);

const PREPARE: u8 = 1;
const PROMISE: u8 = 2;
const PROPOSE: u8 = 3;
const ACCEPTED: u8 = 4;
const DECIDE: u8 = 5;
const REFUSE_PREPARE: u8 = 6;
const REFUSE_PROPOSE: u8 = 7;
const LEARN: u8 = 8;

/// The history of a slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Past {
    votes: [[u8; 4]; BALLOTS],
    chosen: u8,
    decided: u8,
}

/// A cluster and its history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    nodes: Vec<Node>,
    /// Sorted.
    messages: Vec<Message>,
    requests: u8,
    past: [Past; SLOTS],
    told: u8,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Action {
    Deliver(Message),
    Request(u8),
}

pub struct MultiPaxos {
    pub nodes: u8,
    pub proposers: u8,
    pub requests: u8,
    pub own_value: bool,
}

fn send(state: &mut State, message: Message) {
    let place = state.messages.partition_point(|other| *other < message);
    state.messages.insert(place, message);
}

impl MultiPaxos {
    fn quorum(&self) -> u32 {
        u32::from(self.nodes) / 2 + 1
    }

    fn request(&self, state: &mut State, me: u8) {
        state.requests += 1;
        let node = &mut state.nodes[usize::from(me)];
        node.waiting.push(state.requests);
        match node.phase {
            0 => {
                let round = 1 + node.highest_round.max(node.promised / 4).max(node.seen_round);
                (node.highest_round, node.phase, node.ballot) = (round, 1, 4 * round + me);
                (node.promises, node.slots) = (0, Slots::default());
                let ballot = node.ballot;
                for to in 0..self.nodes {
                    send(state, (PREPARE, me, to, 0, ballot, 0, Slots::default()));
                }
            }
            2 => self.propose(state, me, None, state.requests),
            _ => {}
        }
    }

    /// Proposes in a slot, or in the next free one.
    fn propose(&self, state: &mut State, me: u8, slot: Option<usize>, value: u8) {
        let node = &mut state.nodes[usize::from(me)];
        let taken = |slot: &usize| node.slots[*slot].0 != 0 || node.decided[*slot].0 != 0;
        let slot = slot.unwrap_or_else(|| (0..SLOTS).rev().find(taken).map_or(0, |last| last + 1));
        let ballot = node.ballot;
        node.slots[slot] = (ballot, value);
        for to in 0..self.nodes {
            send(state, (PROPOSE, me, to, slot, ballot, value, Slots::default()));
        }
    }

    fn receive(&self, state: &mut State, (kind, from, me, slot, ballot, value, accepted): Message) {
        let node = &mut state.nodes[usize::from(me)];
        let refused = if kind >= REFUSE_PREPARE && kind != LEARN { value } else { 0 };
        if kind != LEARN {
            node.seen_round = node.seen_round.max(ballot / 4).max(refused / 4);
        }
        match kind {
            PREPARE | PROPOSE if node.promised > ballot => {
                let kind = if kind == PREPARE { REFUSE_PREPARE } else { REFUSE_PROPOSE };
                let promised = node.promised;
                send(state, (kind, me, from, slot, ballot, promised, Slots::default()));
            }
            PREPARE => {
                node.promised = ballot;
                let accepted = node.accepted;
                send(state, (PROMISE, me, from, 0, ballot, 0, accepted));
            }
            PROPOSE => {
                (node.promised, node.accepted[slot]) = (ballot, (ballot, value));
                let past = &mut state.past[slot];
                let votes = &mut past.votes[usize::from(ballot)][usize::from(value)];
                *votes |= 1 << me;
                if votes.count_ones() >= self.quorum() {
                    past.chosen |= 1 << value;
                }
                send(state, (ACCEPTED, me, from, slot, ballot, value, Slots::default()));
            }
            PROMISE if node.phase == 1 && node.ballot == ballot => self.promise(state, me, from, accepted),
            ACCEPTED if node.decided[slot].0 == 0 => {
                let voters = &mut node.tally[slot][usize::from(ballot)];
                *voters |= 1 << from;
                if voters.count_ones() >= self.quorum() {
                    decide(state, me, slot, (ballot, value));
                    for to in (0..self.nodes).filter(|to| *to != me) {
                        send(state, (DECIDE, me, to, slot, ballot, value, Slots::default()));
                    }
                }
            }
            DECIDE if node.decided[slot].0 == 0 => {
                decide(state, me, slot, (ballot, value));
                let applied = state.nodes[usize::from(me)].applied();
                let decided = state.nodes[usize::from(me)].decided;
                if applied <= slot && length(decided) == slot + 1 {
                    let known = decided.map(|(ballot, _)| (ballot.min(1), 0));
                    send(state, (LEARN, me, from, applied, 0, 0, known));
                }
            }
            REFUSE_PREPARE | REFUSE_PROPOSE if node.phase == 2 && node.ballot == ballot => {
                (node.phase, node.ballot, node.promises, node.slots) = (0, 0, 0, Slots::default());
            }
            LEARN if length(accepted) > node.answered[usize::from(from)] => {
                let decided = node.decided;
                node.answered[usize::from(from)] = length(decided);
                for (slot, (ballot, value)) in decided.into_iter().enumerate().skip(slot) {
                    if ballot != 0 && accepted[slot].0 == 0 {
                        send(state, (DECIDE, me, from, slot, ballot, value, Slots::default()));
                    }
                }
            }
            _ => {}
        }
    }

    fn promise(&self, state: &mut State, me: u8, from: u8, accepted: Slots) {
        let node = &mut state.nodes[usize::from(me)];
        node.promises |= 1 << from;
        for (slot, proposal) in accepted.into_iter().enumerate() {
            if node.decided[slot].0 == 0 && proposal.0 > node.slots[slot].0 {
                node.slots[slot] = proposal;
            }
        }
        if node.promises.count_ones() < self.quorum() {
            return;
        }
        node.phase = 2;
        let (reported, decided) = (std::mem::take(&mut node.slots), node.decided);
        let is_taken = |slot: &usize| decided[*slot].0 != 0 || (reported[*slot].0 != 0 && !self.own_value);
        let last = (0..SLOTS).rev().find(is_taken).map_or(0, |last| last + 1);
        for slot in (0..last).filter(|slot| decided[*slot].0 == 0) {
            let (ballot, value) = reported[slot];
            self.propose(state, me, Some(slot), if ballot == 0 { NOTHING } else { value });
        }
        for value in state.nodes[usize::from(me)].waiting.clone() {
            let node = &state.nodes[usize::from(me)];
            let mut known = node.slots.iter().chain(&node.decided);
            if !known.any(|(ballot, other)| *ballot != 0 && *other == value) {
                self.propose(state, me, None, value);
            }
        }
    }

    /// Searches all states on one thread, so that the first result is the shortest.
    pub fn check(self) -> super::Verdict {
        let checker = self.checker().threads(1).finish_when(HasDiscoveries::AnyFailures).spawn_bfs().join();
        let path = checker.discovery("agreement");
        super::Verdict {
            states: checker.unique_state_count(),
            shortest: path.map(|path| path.into_actions().len()),
        }
    }
}

/// A node learns the value of a slot, and answers the clients whose commands are now executed.
fn decide(state: &mut State, me: u8, slot: usize, decision: (u8, u8)) {
    let node = &mut state.nodes[usize::from(me)];
    (node.decided[slot], node.tally[slot], node.slots[slot]) = (decision, [0; BALLOTS], (0, 0));
    state.past[slot].decided |= 1 << decision.1;
    for (_, value) in &node.decided[..node.applied()] {
        if let Some(place) = node.waiting.iter().position(|waits| waits == value) {
            node.waiting.remove(place);
            state.told |= 1 << value;
        }
    }
}

impl Model for MultiPaxos {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let nodes = vec![Node::default(); usize::from(self.nodes)];
        vec![State { nodes, messages: Vec::new(), requests: 0, past: [Past::default(); SLOTS], told: 0 }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        actions.extend(state.messages.iter().map(|message| Action::Deliver(*message)));
        if state.requests < self.requests {
            actions.extend((0..self.proposers).map(Action::Request));
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match action {
            Action::Deliver(message) => {
                let place = state.messages.iter().position(|other| *other == message)?;
                state.messages.remove(place);
                self.receive(&mut state, message);
            }
            Action::Request(node) => self.request(&mut state, node),
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<MultiPaxos>> {
        let agree = |_: &MultiPaxos, state: &State| {
            state.past.iter().all(|past| past.chosen.count_ones() < 2 && past.decided.count_ones() < 2)
        };
        vec![Property::always("agreement", agree)]
    }
}
