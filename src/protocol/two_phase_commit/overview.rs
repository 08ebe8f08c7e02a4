//! The overview of two-phase commit: a round and a column for each transaction.
//!
//! [`Overview`] explains the rounds and the table in which the lab shows the transactions.

use super::fields::{BALANCE, LOCK};
use super::message::{ABORT, COMMIT, PREPARE, YES};
use super::{Outcomes, TransactionState, TwoPhaseCommit, VOTE_TIMEOUT, coordinator, nodes_in_doubt, rules};
use crate::model::overview::{
    AwaitedReply, MessagePattern, MinorFact, NodeRow, NodeTable, Overview, OverviewInput, QuorumProgress,
    RoundKind, RoundMessages, StateCell, StateColumn, SummaryFact, Tally, Tile, TileShortForm, TrackedRound,
    log_grid,
};
use crate::model::{Datum, Event, Facts, MessageKind, NodeFacts, NodeId, NodeSet, UiText, Voters, labels};
use std::collections::BTreeSet;

const PHASES: [&str; 4] = ["tracker.prepare", "tracker.vote", "tracker.outcome", "tracker.done"];
const PREPARE_PHASE: usize = 0;
const VOTE_PHASE: usize = 1;
const OUTCOME_PHASE: usize = 2;

/// The number of transactions that get a round.
const MAX_ROUNDS: usize = 2;

/// Describes the current state of the coordinator and the participants.
pub(super) fn overview(source: &OverviewInput<'_>) -> Overview {
    let facts = source.facts;
    let is_down = facts.down().contains(coordinator::ID);
    let key = if is_down { "status.coordinator-down" } else { "status.coordinator" };
    let minor = if is_down { None } else { Some(MinorFact::Coordinator) };
    let mut summary = vec![SummaryFact { text: UiText::plain(key).with("node", coordinator::ID), minor }];
    let in_doubt = nodes_in_doubt(facts);
    if !in_doubt.is_empty() {
        summary.push(SummaryFact::main(UiText::plain("status.in-doubt").with("names", in_doubt)));
    }

    let mut rounds: Vec<TrackedRound> =
        shown_transactions(source).map(|number| round(number, source)).collect();
    if rounds.is_empty() {
        rounds.push(TrackedRound::new("tracker.next-transaction".into(), None, &PHASES).not_started());
    }
    Overview { summary, rounds, table: table(source) }
}

/// The numbers of the newest transactions and of the one that the screen explains, in order. A participant may be in
/// doubt about one of which the coordinator has lost its record.
fn shown_transactions(source: &OverviewInput<'_>) -> impl Iterator<Item = u64> {
    let facts = source.facts;
    let recorded = &server(coordinator::ID, facts).disk.transactions;
    let mut numbers: BTreeSet<u64> = recorded.keys().rev().take(MAX_ROUNDS).copied().collect();
    numbers.extend(
        facts.nodes.iter().filter_map(|node| node.state_as::<TwoPhaseCommit>().transaction_in_doubt()),
    );

    let mut shown: BTreeSet<u64> = numbers.into_iter().rev().take(MAX_ROUNDS).collect();
    shown.extend(source.explained_position(coordinator::ID, "transaction"));
    shown.into_iter()
}

fn server(node: NodeId, facts: &Facts) -> &TwoPhaseCommit {
    facts.nodes[node.index()].state_as()
}

/// The Yes votes that the coordinator has counted, if a transaction is open.
pub(super) fn votes(number: u64, facts: &Facts) -> Option<Tally> {
    let open = server(coordinator::ID, facts).open.get(&number)?;
    Some(tally(number, open.participants, open.yes_votes, facts))
}

fn tally(number: u64, participants: NodeSet, counted: NodeSet, facts: &Facts) -> Tally {
    let [prepare, yes] = [&PREPARE, &YES].map(|kind| MessagePattern::of(kind).with("transaction", number));
    let exchange = RoundMessages::new(coordinator::ID, prepare, yes);

    let voters = Voters::at_least(participants.len(), participants);
    Tally::new(AwaitedReply::YesVotes, exchange, voters, counted).with_quorum_rule(&rules::COMMIT, facts)
}

/// How far a transaction has come: the votes while it is open, and then the participants that know the outcome.
fn round(number: u64, source: &OverviewInput<'_>) -> TrackedRound {
    let facts = source.facts;
    let title = UiText::plain("tracker.transaction").with("index", number);
    let round = TrackedRound::new(title, Some(coordinator::ID), &PHASES)
        .with_kind(RoundKind::Transaction)
        .with_hue(number)
        .with_message_field("transaction", number)
        .with_ticket(coordinator::ticket(number));
    let participants = facts.safety.record::<Outcomes>().participants(number);

    match votes(number, facts) {
        Some(tally) => round.with_tally(VOTE_PHASE, tally, source),
        None => outcome_phase(round, number, participants, source),
    }
}

/// The round of a transaction that the coordinator has closed. It lasts until all participants have finished, and is
/// blocked while one of them needs a coordinator that is down.
fn outcome_phase(
    mut round: TrackedRound,
    number: u64,
    participants: NodeSet,
    source: &OverviewInput<'_>,
) -> TrackedRound {
    let facts = source.facts;
    let commits = server(coordinator::ID, facts).disk.has_committed(number);
    // If the coordinator has lost a commit, the phase keeps the name of both outcomes.
    if commits {
        round.phases[OUTCOME_PHASE] = "tracker.commit".into();
        round = round.with_passed_phase(VOTE_PHASE, tally(number, participants, NodeSet::default(), facts));
    } else if !facts.safety.record::<Outcomes>().is_decided(number) {
        round.phases[OUTCOME_PHASE] = "tracker.abort".into();
        // A narrow tracker shows only the last phase, which must not read like a success.
        round.phases[OUTCOME_PHASE + 1] = "tracker.aborted".into();
    }

    let unfinished: NodeSet = participants.iter().filter(|node| !is_finished(*node, number, facts)).collect();
    let count = QuorumProgress::new(
        "tracker.count-finished",
        participants.without(unfinished).len(),
        participants.len(),
    );
    round = round.at_phase(OUTCOME_PHASE, Some(count));
    if let Some((label, sentence)) = disagreement(commits, number, participants, facts) {
        return round.stuck_with_sentence(label, sentence);
    }
    if unfinished.is_empty() {
        return round.done();
    }

    let decisions = [&COMMIT, &ABORT].map(|kind| MessagePattern::of(kind).with("transaction", number));
    round = round.with_uninformed_nodes(
        decisions.into(),
        unfinished,
        UiText::plain("round.no-outcome").with("index", number),
    );
    if facts.nodes[coordinator::ID.index()].up {
        return round;
    }

    let uninformed: NodeSet =
        participants.iter().filter(|node| is_uninformed(*node, number, facts)).collect();

    if !commits && !uninformed.is_empty() && !has_aborted(number, participants, source) {
        let has_vote = participants.iter().any(|node| server(node, facts).state_of(number).is_some());
        round = round.at_phase(if has_vote { VOTE_PHASE } else { PREPARE_PHASE }, None);
    }
    mark_if_blocked(round, number, uninformed, facts)
}

/// Whether the coordinator aborted a transaction before its last crash. An abort is not persisted, so this shows only
/// in its messages, in their effects, or in a restart, which presumes it.
fn has_aborted(number: u64, participants: NodeSet, source: &OverviewInput<'_>) -> bool {
    let facts = source.facts;
    let abort = MessagePattern::of(&ABORT).with("transaction", number);
    let request = number.checked_sub(1).and_then(|index| facts.clients.get(index));
    let age = request.map_or(0, |request| facts.step.saturating_sub(request.made_at.step));
    let mut later_steps = source.recent_steps.iter().rev().take(age as usize);

    participants.iter().any(|node| has_state(node, number, TransactionState::Abort, facts))
        || source.recent_messages.iter().any(|message| abort.matches(&**message))
        || later_steps.any(|step| step.event == Event::Restart(coordinator::ID))
}

/// Marks a round as stuck if participants have voted Yes and can only ask the coordinator, which is down.
fn mark_if_blocked(round: TrackedRound, number: u64, uninformed: NodeSet, facts: &Facts) -> TrackedRound {
    // A participant that has not voted yet may still vote No.
    let blocked: NodeSet =
        uninformed.iter().filter(|node| server(*node, facts).state_of(number).is_some()).collect();
    if blocked.is_empty() || facts.injected_bugs.contains(&&rules::ABORT_ALONE) {
        return round;
    }
    round.stuck_with_sentence(
        "tracker.blocked",
        UiText::plain("round.blocked").with("names", blocked).with("index", number),
    )
}

/// Names the participants that have finished a transaction with another outcome than the coordinator's. Returns the
/// catalog key of a label, and a sentence.
fn disagreement(
    commits: bool,
    number: u64,
    participants: NodeSet,
    facts: &Facts,
) -> Option<(&'static str, UiText)> {
    let finished = participants.iter().filter(|node| is_finished(*node, number, facts));
    let (committed, others): (Vec<NodeId>, Vec<NodeId>) =
        finished.partition(|node| has_state(*node, number, TransactionState::Commit, facts));

    let (label, key, names) = if !commits && !committed.is_empty() {
        ("tracker.committed-anyway", "round.committed-anyway", committed)
    } else if facts.safety.record::<Outcomes>().is_decided(number) && !others.is_empty() {
        ("tracker.not-committed", "round.not-committed", others)
    } else {
        return None;
    };
    let names = NodeSet::from_iter(names);
    Some((label, UiText::plain(key).with("names", names).with("index", number)))
}

fn has_state(node: NodeId, number: u64, state: TransactionState, facts: &Facts) -> bool {
    server(node, facts).state_of(number) == Some(state)
}

/// Whether a participant is done with a closed transaction: it is not in doubt, and no late Prepare can make it so.
fn is_finished(node: NodeId, number: u64, facts: &Facts) -> bool {
    match server(node, facts).state_of(number) {
        Some(state) => !matches!(state, TransactionState::VotedYes(_)),
        None => !is_in_flight(&PREPARE, node, number, facts),
    }
}

/// Whether a participant has not finished, and no decision that is in flight is sure to finish it.
fn is_uninformed(node: NodeId, number: u64, facts: &Facts) -> bool {
    if is_finished(node, number, facts) {
        return false;
    }
    let has_voted = server(node, facts).state_of(number).is_some();
    // With a bug, the coordinator may have sent another decision than the one on its disk.
    let will_be_told = [&COMMIT, &ABORT].iter().any(|decision| is_in_flight(decision, node, number, facts));
    !has_voted || !will_be_told
}

/// Whether a message of this type about a transaction is in flight to a node.
fn is_in_flight(kind: &MessageKind, to: NodeId, number: u64, facts: &Facts) -> bool {
    facts.messages.iter().any(|flight| {
        let message = &*flight.message;
        message.kind() == kind && message.to() == to && flight.field("transaction") == Some(number.into())
    })
}

/// A participant's card has its balance and its lock.
fn row(node: &NodeFacts) -> NodeRow {
    let server = node.state_as::<TwoPhaseCommit>();
    let row = NodeRow::new(node);
    if server.is_coordinator() {
        return row;
    }

    let balance = StateCell::of_text(UiText::plain("map.balance").with("value", server.disk.balance));
    let lock = match node.read(LOCK.whole()) {
        Datum::Command(change) => {
            UiText::plain("map.locked").with("value", labels::short_command(change.as_str(), &node.names))
        }
        _ => UiText::plain("map.no-lock"),
    };
    row.with_card_lines(vec![
        balance,
        StateCell::of_text(lock).with_hue(server.transaction_in_doubt().unwrap_or(0)),
    ])
}

/// The state of a transaction at a node. A transaction has its own color, unless it will not commit.
fn tile(node: &NodeFacts, number: u64) -> Option<Tile> {
    const NO_HUE: u64 = 0;
    let server = node.state_as::<TwoPhaseCommit>();
    let state = server.state_name(number)?;
    let (key, letter) = match state {
        "open" => ("table.open", '?'),
        "yes" => ("table.voted-yes", 'Y'),
        "no" => ("table.voted-no", 'N'),
        "commit" => ("table.committed", 'C'),
        "abort" => ("table.aborted", 'A'),
        other => unreachable!("a transaction has no state {other}"),
    };

    // An abort is not persisted, so the disk of a crashed coordinator does not say whether it had decided.
    let is_presumed = !node.up && server.state_of(number) == Some(TransactionState::Begun);
    let key = if is_presumed { "table.presumed-abort" } else { key };

    let committed = state == "commit";
    let hue = if matches!(state, "no" | "abort") { NO_HUE } else { number };
    Some(Tile {
        is_saturated: committed,
        committed,
        short_form: TileShortForm::Letter(letter),
        ..Tile::new(key.into(), hue)
    })
}

/// The change for which a participant has locked its account.
fn lock_cell(node: &NodeFacts) -> StateCell {
    match node.read(LOCK.whole()) {
        Datum::Command(change) => StateCell::new(labels::short_command(change.as_str(), &node.names)),
        other => StateCell::new(other),
    }
}

fn table(source: &OverviewInput<'_>) -> NodeTable {
    let facts = source.facts;
    let last_numbers = facts
        .nodes
        .iter()
        .filter_map(|node| node.state_as::<TwoPhaseCommit>().disk.transactions.keys().next_back());
    let len = last_numbers.max().copied().unwrap_or(0);
    let anchor = len;

    // The numbers are priorities: if space is short, the columns with the lowest ones stay.
    let balance = StateColumn::of_field(&BALANCE, 1, facts);
    let columns = vec![
        StateColumn::role(facts).with_min_width("coordinator".len()),
        StateColumn { description: "table.about-balance".into(), ..balance },
        StateColumn::new("locked", ["field.locked", "table.about-locked"], 2, facts, lock_cell),
        StateColumn::timer(&VOTE_TIMEOUT, "table.vote-timeout", 3, facts),
    ];

    NodeTable {
        title: "table.transactions".into(),
        legend: "table.legend-transactions".into(),
        rows: facts.nodes.iter().map(row).collect(),
        columns,
        grid: log_grid(source, "table.transaction", (len, anchor), tile),
        ..NodeTable::default()
    }
}
