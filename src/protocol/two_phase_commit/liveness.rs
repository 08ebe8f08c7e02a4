//! Liveness of two-phase commit: whether a transaction is open or in doubt, how the participants voted, and why a node
//! does not know an outcome.

use super::message::{ABORT, COMMIT, NO, PREPARE, YES};
use super::{Outcomes, Server, TransactionState, coordinator, fields::TRANSACTIONS};
use crate::model::why_not::route;
use crate::model::{
    AnyEnvelope, AnyInFlight, Datum, Earlier, Facts, MessageKind, NodeFacts, NodeId, NodeSet, Obstacle, Poll,
    PollAnswer, ProgressSpec, Prospect, Query, QuestionArgument, UiText, WhyNot,
};
use std::iter::once;

/// How many of the newest transactions are listed as possible outcomes.
const MAX_PROSPECTS: usize = 8;

/// What counts as progress: no transaction is open or in doubt.
pub const PURPOSE: ProgressSpec = ProgressSpec {
    gets_on: |_| String::from("n1.open|length == 0 and in_doubt|length == 0"),
    waits: |node, _| {
        let server: &Server = node.of();
        !server.open.is_empty() || server.disk.prepared().is_some()
    },
    prospects,
    queries: |_| vec![Query::new("not n1.up and in_doubt|length > 0", UiText::plain("complete.ask-doubt"))],
    asks: transfer,
    ..ProgressSpec::PLAIN
};

/// The transactions that clients request in a search, by number.
pub fn transfer(number: usize) -> String {
    format!("n2-={0} n3+={0}", 29 + number)
}

fn prospects(facts: &Facts) -> Vec<Prospect> {
    let is_committed =
        |number: u64| move |facts: &Facts| facts.nodes[0].of::<Server>().disk.has_committed(number);
    let prospect = |number: &u64| {
        let (status, names) = status(*number, facts);
        let values = vec![
            ("transaction", (*number).into()),
            ("kind", String::from(status).into()),
            ("names", names.into()),
        ];
        let committed = Prospect::new("carried", number.to_string(), values, is_committed(*number));
        Prospect { reads_nodes: true, ..committed }
    };
    facts.nodes[0].of::<Server>().disk.fates.keys().rev().take(MAX_PROSPECTS).map(prospect).collect()
}

/// How far a transaction has come, as a catalog key, and the participants that still hold a lock for it.
fn status(number: u64, facts: &Facts) -> (&'static str, NodeSet) {
    let state = |node: &NodeFacts| node.of::<Server>().state_name(number);
    let in_doubt: NodeSet =
        facts.nodes.iter().filter(|it| state(it) == Some("yes")).map(|it| it.id).collect();
    let participants = facts.ledger.of::<Outcomes>().participants(number);
    let is_unapplied = |node: &NodeId| facts.node(*node).and_then(state) != Some("commit");
    let unapplied: NodeSet = participants.iter().filter(is_unapplied).collect();
    match state(&facts.nodes[coordinator::ID.index()]) {
        Some("commit") if unapplied.is_empty() => ("outlook.applied-everywhere", unapplied),
        Some("commit") => ("outlook.not-applied", unapplied),
        Some("open") => ("outlook.undecided", in_doubt),
        _ if in_doubt.is_empty() => ("outlook.aborted-everywhere", in_doubt),
        _ => ("outlook.aborted-in-doubt", in_doubt),
    }
}

/// The votes on the coordinator's newest open transaction.
pub fn poll(node: &NodeFacts, facts: &Facts) -> Option<Poll> {
    let server: &Server = node.of();
    let (number, open) = server.open.iter().next_back()?;
    let is_about = |flight: &AnyInFlight| flight.field("transaction") == Some((*number).into());
    let comes = |kind, ends, brings| {
        facts.in_flight_status(kind, ends, is_about, brings).unwrap_or(PollAnswer::Silent)
    };
    let answer = |other: &NodeFacts| match other.of::<Server>().disk.fates.get(number) {
        _ if open.yes.contains(other.id) => PollAnswer::Yes,
        Some(TransactionState::No) => PollAnswer::No,
        Some(_) => comes(&YES, (other.id, node.id), PollAnswer::Coming),
        None => comes(&PREPARE, (node.id, other.id), PollAnswer::Asked),
    };
    let question = UiText::plain("meter.transaction").with("what", *number);
    Some(Poll { needed: open.participants.len(), ..Poll::new(node, question, facts, answer) })
}

/// The question for `why-not`: whether a node knows the outcome of a transaction.
pub static ALL: &[&WhyNot] = &[&OUTCOME];

static OUTCOME: WhyNot =
    WhyNot::new("outcome", &[QuestionArgument::Node, QuestionArgument::Index], unknown, outcome);

/// Pairs of a node and a transaction whose outcome it does not know.
fn unknown(facts: &Facts) -> Vec<Vec<Datum>> {
    let waits = |node: &NodeFacts| {
        let server: &Server = node.of();
        let prepared = server.disk.prepared().map(|(number, _)| number);
        let numbers = prepared.into_iter().chain(server.open.keys().copied());
        numbers.map(|number| vec![node.id.into(), number.into()]).collect::<Vec<_>>()
    };
    facts.nodes.iter().flat_map(waits).collect()
}

/// What a node knows about a transaction, and why it does not know the outcome. Without a number, this covers the
/// transaction on which it is in doubt and its newest one.
fn outcome(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), ref rest @ ..] = *asked else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::of::<Server>) else { return Vec::new() };
    let [Datum::Number(number)] = *rest else {
        let mut numbers = Vec::from_iter(server.disk.prepared().map(|(number, _)| number));
        numbers.extend(server.disk.fates.keys().next_back());
        numbers.dedup();
        return numbers
            .into_iter()
            .flat_map(|number| outcome(facts, &[node.into(), number.into()]))
            .collect();
    };
    let sentence = |key: &'static str| UiText::plain(key).with("node", node).with("transaction", number);
    let result = sentence("why-not.then-outcome");
    let knows = move |it: &NodeFacts| !matches!(it.of::<Server>().state_name(number), Some("open" | "yes"));
    let trial = Obstacle::Trial(
        coordinator::ID,
        Box::new(move |after, _| (after.id == node && knows(after)).then(|| result.clone())),
    );
    if let Some(open) = server.open.get(&number) {
        let missing: NodeSet = open.participants.iter().filter(|other| !open.yes.contains(*other)).collect();
        let apart =
            missing.iter().flat_map(|other| [missing_vote(other, number), Obstacle::Apart(node, other)]);
        return once(Obstacle::Says(sentence("why-not.yes-missing").with("nodes", missing)))
            .chain(apart)
            .chain([trial])
            .collect();
    }
    let key = match server.disk.fates.get(&number) {
        None => {
            let prepare = undelivered(&PREPARE, coordinator::ID, node, number);
            return vec![
                Obstacle::Says(sentence("why-not.no-transaction")),
                Obstacle::LostDisk(node),
                prepare,
            ];
        }
        Some(TransactionState::Yes(_)) => {
            return in_doubt(sentence("why-not.in-doubt"), node, number).into_iter().chain([trial]).collect();
        }
        Some(TransactionState::Commit | TransactionState::Committing(_)) => "why-not.did-commit",
        Some(TransactionState::No) => "why-not.did-refuse",
        Some(TransactionState::Begun | TransactionState::Abort) => "why-not.did-abort",
    };
    let state = server.state_name(number);
    let is_so = move |node: &NodeFacts| node.of::<Server>().state_name(number) == state;
    vec![Obstacle::At(sentence(key), Earlier::Became(node, TRANSACTIONS.whole(), Box::new(is_so)))]
}

/// What became of a participant's vote or, before that, of the request for it.
fn missing_vote(participant: NodeId, number: u64) -> Obstacle {
    let ways = [
        (&YES, participant, coordinator::ID),
        (&NO, participant, coordinator::ID),
        (&PREPARE, coordinator::ID, participant),
    ];
    Obstacle::First(ways.map(|(kind, from, to)| vec![undelivered(kind, from, to, number)]).into())
}

/// The fate of the newest such message about a transaction, unless it arrived.
fn undelivered(kind: &'static MessageKind, from: NodeId, to: NodeId, number: u64) -> Obstacle {
    let is_route = route(kind, from, to);
    Obstacle::Missing(Box::new(move |it| is_route(it) && it.field("transaction") == Some(number.into())))
}

/// What the coordinator has decided, and why a participant has not heard of it.
fn in_doubt(sentence: UiText, node: NodeId, number: u64) -> Vec<Obstacle> {
    let tells = move |envelope: &dyn AnyEnvelope| {
        let is_decision = [COMMIT.line, ABORT.line].contains(&envelope.kind().line);
        is_decision && envelope.to() == node && envelope.field("transaction") == Some(number.into())
    };
    vec![
        Obstacle::Says(sentence.with("coordinator", coordinator::ID)),
        Obstacle::Apart(node, coordinator::ID),
        Obstacle::Because(&OUTCOME, vec![coordinator::ID.into(), number.into()]),
        Obstacle::Message(Box::new(tells)),
    ]
}
