//! The question for `why-not` in two-phase commit: what a node knows about the outcome of a transaction.
//!
//! The coordinator stores no aborts. So a transaction without a commit record may have been aborted, or its coordinator
//! may have crashed first. Only the history tells these apart.
//!
//! An answer lists each [`Obstacle`] that may keep the node from knowing the outcome.

use super::fields::TRANSACTIONS;
use super::message::{ABORT, COMMIT, NO, PREPARE};
use super::overview::votes;
use super::{Outcomes, TransactionState, TwoPhaseCommit, coordinator};
use crate::model::QuestionArgument::{Index, Node};
use crate::model::why_not::{TrialGoal, matches_route};
use crate::model::{
    AnyEnvelope, Datum, EarlierEvent, Facts, MessageKind, NodeFacts, NodeId, Obstacle, UiText, WhyNot,
};

/// The question, which takes a node and optionally the number of a transaction.
pub(super) static OUTCOME: WhyNot = WhyNot::new("outcome", &[Node, Index], awaited_outcomes, why_not_outcome);

/// How many of a node's newest transactions an answer about the whole node covers.
const MAX_TRANSACTIONS: usize = 3;

/// Pairs of a running node and a transaction whose outcome it is waiting for.
fn awaited_outcomes(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for server in facts.nodes.iter().filter(|node| node.up).map(NodeFacts::state_as::<TwoPhaseCommit>) {
        let prepared = server.transaction_in_doubt();
        let numbers = prepared.into_iter().chain(server.open.keys().copied());
        open.extend(numbers.map(|number| vec![server.id.into(), number.into()]));
    }
    open
}

/// Without a number, the answer covers the node's newest transactions, and the one on which it is in doubt.
fn why_not_outcome(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), ref rest @ ..] = *arguments else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::state_as::<TwoPhaseCommit>) else { return Vec::new() };
    if let [Datum::Number(number)] = *rest {
        return TransactionView { facts, server, number }.obstacles();
    }

    let mut numbers: Vec<u64> =
        server.disk.transactions.keys().rev().take(MAX_TRANSACTIONS).copied().collect();
    numbers.extend(server.transaction_in_doubt());
    numbers.sort_unstable();
    numbers.dedup();
    numbers.into_iter().flat_map(|number| TransactionView { facts, server, number }.obstacles()).collect()
}

/// One node's view of one transaction.
#[derive(Clone, Copy)]
struct TransactionView<'a> {
    facts: &'a Facts,
    server: &'a TwoPhaseCommit,
    number: u64,
}

impl TransactionView<'_> {
    /// A sentence about this node and this transaction.
    fn sentence(self, key: &'static str) -> UiText {
        UiText::plain(key).with("node", self.server.id).with("transaction", self.number)
    }

    /// The last event in which the name of the transaction's state at the node came to satisfy a condition.
    fn became(self, is_wanted: impl Fn(Option<&str>) -> bool + 'static) -> EarlierEvent {
        let number = self.number;
        let has_wanted_state =
            move |node: &NodeFacts| is_wanted(node.state_as::<TwoPhaseCommit>().state_name(number));
        EarlierEvent::BecameTrue(self.server.id, TRANSACTIONS.whole(), Box::new(has_wanted_state))
    }

    /// The event that gave the transaction its current state at the node.
    fn last_change(self) -> EarlierEvent {
        let current = self.server.state_name(self.number);
        self.became(move |state| state == current)
    }

    /// The answer, which depends on the node's record of the transaction.
    fn obstacles(self) -> Vec<Obstacle> {
        let Some(state) = self.server.state_of(self.number) else { return self.unrecorded() };
        match state {
            TransactionState::Begun if self.server.open.contains_key(&self.number) => self.undecided(),
            TransactionState::Begun => self.uncommitted(),
            TransactionState::VotedYes(_) => self.in_doubt(),
            TransactionState::Commit | TransactionState::Committing(_) => {
                vec![self.outcome("why-not.did-commit")]
            }
            TransactionState::VotedNo => {
                vec![self.outcome("why-not.did-refuse"), Obstacle::EarlierAction(self.last_change())]
            }
            TransactionState::Abort => {
                vec![self.outcome("why-not.did-abort"), Obstacle::EarlierAction(self.last_change())]
            }
        }
    }

    /// States an outcome that the node knows, with the event in which it was reached.
    fn outcome(self, key: &'static str) -> Obstacle {
        Obstacle::TextAtEvent(self.sentence(key), self.last_change())
    }

    /// The node takes no part in the transaction, has lost its record, or has not heard of it.
    fn unrecorded(self) -> Vec<Obstacle> {
        let node = self.server.id;
        let participants = self.facts.safety.record::<Outcomes>().participants(self.number);
        if !participants.is_empty() && !participants.contains(node) && !self.server.is_coordinator() {
            return vec![Obstacle::Text(self.sentence("why-not.no-participant").with("names", participants))];
        }

        let lost = Obstacle::TextIfEvent(self.sentence("why-not.record-lost"), self.last_change());
        let unheard = Obstacle::Text(self.sentence("why-not.no-transaction"));
        vec![
            Obstacle::FirstOf(vec![vec![lost], vec![unheard]]),
            Obstacle::EarlierAction(self.last_change()),
            Obstacle::LostDisk(node),
            self.undelivered(&PREPARE, coordinator::ID, node),
        ]
    }

    /// The coordinator is still collecting votes.
    fn undecided(self) -> Vec<Obstacle> {
        let Some(tally) = votes(self.number, self.facts) else { return Vec::new() };
        let missing = tally.uncounted_voters();
        let nodes = missing.nodes;

        let summary = self.sentence("why-not.yes-missing").with("nodes", nodes);
        let mut obstacles = vec![Obstacle::Text(summary), Obstacle::AwaitedVoters(missing)];
        // A single No would end the wait too.
        obstacles.extend(nodes.iter().map(|participant| self.undelivered(&NO, participant, coordinator::ID)));
        obstacles.extend([Obstacle::DownOrPaused(coordinator::ID), self.trial()]);
        obstacles
    }

    /// The coordinator has begun the transaction, but has neither a commit record nor open votes.
    fn uncommitted(self) -> Vec<Obstacle> {
        // Either a crash has erased a commit that was not persisted, or the transaction was aborted.
        let commit_lost = self.became(|state| state != Some("commit"));
        let mut obstacles = vec![Obstacle::FirstOf(vec![
            vec![Obstacle::TextIfEvent(self.sentence("why-not.commit-lost"), commit_lost)],
            vec![Obstacle::EarlierAction(self.last_change())],
            vec![self.outcome("why-not.did-abort")],
        ])];
        if self.facts.down().contains(self.server.id) {
            obstacles.push(Obstacle::Text(self.sentence("why-not.presumes-abort")));
        }
        obstacles
    }

    /// What the coordinator has decided, and why the participant has not heard of it.
    fn in_doubt(self) -> Vec<Obstacle> {
        let TransactionView { facts, number, .. } = self;
        let node = self.server.id;
        let coordinator: &TwoPhaseCommit = facts.nodes[coordinator::ID.index()].state_as();
        let is_decision = move |message: &dyn AnyEnvelope| {
            [COMMIT.script_name, ABORT.script_name].contains(&message.kind().script_name)
                && message.to() == node
                && message.field("transaction") == Some(number.into())
        };

        let mut obstacles =
            vec![Obstacle::OtherQuestion(&OUTCOME, vec![coordinator::ID.into(), number.into()])];
        obstacles.push(Obstacle::Undelivered(Box::new(is_decision)));

        // The coordinator's own answer already says if it is down without a decision.
        let is_down = facts.down().contains(coordinator::ID);
        let is_aborted = coordinator.state_name(number) == Some("abort");
        if !(is_down && is_aborted) {
            obstacles.push(Obstacle::Disconnected(coordinator::ID, node));
        }
        if is_aborted && !is_down {
            let at_coordinator = TransactionView { server: coordinator, ..self };
            obstacles.push(Obstacle::Text(at_coordinator.sentence("why-not.answers-abort")));
        }
        obstacles.extend([Obstacle::Text(self.sentence("why-not.in-doubt")), self.trial()]);
        obstacles
    }

    /// Runs a copy of the cluster to see whether the node commits or aborts.
    fn trial(self) -> Obstacle {
        Obstacle::LosableTrialRun {
            contact: coordinator::ID,
            goal: self.goal("commit", "why-not.then-commits-transaction"),
            loss: self.goal("abort", "why-not.then-aborts"),
        }
    }

    /// The goal that the transaction reaches a state at the node. `key` names the sentence that reports it.
    fn goal(self, state: &'static str, key: &'static str) -> TrialGoal {
        let node = self.server.id;
        let number = self.number;
        let sentence = self.sentence(key);
        Box::new(move |after, _| {
            let is_reached =
                after.id == node && after.state_as::<TwoPhaseCommit>().state_name(number) == Some(state);
            if is_reached { Some(sentence.clone()) } else { None }
        })
    }

    /// What holds up the newest such message about the transaction.
    fn undelivered(self, kind: &'static MessageKind, from: NodeId, to: NodeId) -> Obstacle {
        let is_on_route = matches_route(kind, from, to);
        let number = Datum::from(self.number);
        Obstacle::Undelivered(Box::new(move |message| {
            is_on_route(message) && message.field("transaction").as_ref() == Some(&number)
        }))
    }
}
