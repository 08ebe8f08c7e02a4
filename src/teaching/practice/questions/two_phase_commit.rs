//! Two-phase commit: questions to participants and the coordinator. The tables come first, and then the conditions that
//! they use. In these runs, n1 coordinates transfers from the account of n2 to that of n3.
//!
//! [`PracticeQuestion`] explains how to read these tables about transactions.

use super::AnswerEffect::{self, IgnoresEvent, OnlyDescribed, SameAsCorrect, WithBugs};
use super::{
    ClusterKind, ExtraFact, MessagePurpose, NO_OPTION, PossibleAnswer, PracticeQuestion, Trap, UNSIMULATED,
    always,
};
use crate::model::overview::{StateCell, Tile};
use crate::model::{Datum, Event, NodeId, NodeNames, NodeSet, UiText, labels};
use crate::protocol::two_phase_commit::{fields, rules};
use crate::sim::Simulation;
use crate::teaching::practice::given_state::{GivenState, round_in_phase};
use crate::teaching::practice::rng::Rng;
use crate::teaching::practice::view::NodeView;
use strum::EnumString;

const PHASES: [&str; 4] = ["tracker.prepare", "tracker.vote", "tracker.outcome", "tracker.done"];

/// The cluster for the questions about phase 1 and the coordinator's decision.
pub(super) static CLUSTER_KIND: ClusterKind = VOTING;

/// The same cluster, for the questions about phase 2 at a participant.
pub(super) static OUTCOMES: ClusterKind =
    ClusterKind { rules: &["outcome"], questions: &[&COMMIT, &ABORT], ..VOTING };

/// A constant, so that both kinds of cluster above can be built from it.
const VOTING: ClusterKind = ClusterKind {
    protocol: "two-phase-commit",
    rules: &["prepared", "decided", "in-doubt"],
    cluster_sizes: &[3, 4],
    options: &[NO_OPTION],
    initial_disks: |_, _| Vec::new(),
    random_request: random_transfer,
    questions: &[&PREPARE, &YES, &DOUBT],
    text_arguments,
    fill_given_state,
    rules_unknowable_to_learner: &[],
    harm_condition: "'atomicity' in violated or n2.balance < 0 or n3.balance < 0",
    immediate_harm_condition: None,
};

/// The effect of a no vote from a participant that should vote yes.
const NEEDLESS_ABORT: AnswerEffect = OnlyDescribed("practice.described.needless-abort");

/// How a participant votes.
static PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    event_kind: "prepare",
    applies_when: always,
    extra_facts: &[ExtraFact::new("heard-balance", always)],
    purpose: DECIDED,
    answers: &[
        // "Yes. I lock my account now and wait for the decision."
        PossibleAnswer::right_if("yes", can_vote_yes)
            .by_rules(&[&rules::YES])
            .if_wrong(WithBugs(&[&rules::YES_ALWAYS]))
            .if_wrong_when(has_record, UNSIMULATED),
        // "No. My balance is too low."
        PossibleAnswer::right_if("little", would_overdraw)
            .by_rules(&[&rules::TOO_LITTLE])
            .if_wrong(UNSIMULATED)
            .if_wrong_when(can_vote_yes, NEEDLESS_ABORT),
        // "No. Another transaction has locked my account."
        PossibleAnswer::right_if("locked", |view| is_locked(view) && !is_in_doubt(view))
            .by_rules(&[&rules::LOCKED])
            .if_wrong(UNSIMULATED)
            .if_wrong_when(can_vote_yes, NEEDLESS_ABORT),
        // "The same as before. This is a repeated request."
        PossibleAnswer::right_if("again", has_record).by_rules(&[&rules::ONCE]).if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("prepared", "can-do-it", can_vote_yes),
        Trap::new("prepared", "too-little-there", |view| !has_record(view) && would_overdraw(view)),
        Trap::new("prepared", "other-transaction", |view| !has_record(view) && is_locked(view)),
        Trap::new("prepared", "asked-twice", has_record),
    ],
};

/// What the coordinator does with a yes vote.
static YES: PracticeQuestion = PracticeQuestion {
    name: "yes",
    event_kind: "yes",
    // The learner sees the votes on only one transaction, and cannot see which nodes take part in it. Among three
    // nodes, both others do.
    applies_when: |view| view.own_field(&fields::OPEN).length() <= 1 && view.node_count == 3,
    extra_facts: &[
        ExtraFact::new("heard-closed", |view| !is_open(view)),
        ExtraFact::new("heard-first", |view| view.own_nodes(&fields::YES).is_empty()),
        ExtraFact::new("heard-yes", always),
    ],
    purpose: DECIDED,
    answers: &[
        // "Everyone voted yes. I persist the decision and send Commit."
        PossibleAnswer::right_if("commit", |view| is_open(view) && has_all_votes(view))
            .by_rules(&[&rules::COMMIT])
            .if_wrong(WithBugs(&[&rules::COMMIT_EARLY])),
        // "I wait. Some participants have not voted."
        PossibleAnswer::right_if("wait", |view| is_open(view) && !has_all_votes(view))
            .by_rules(&[&rules::YES_MISSING])
            .if_wrong(IgnoresEvent),
        // "I reply Commit. The transaction has already committed."
        PossibleAnswer::right_if("done", is_committed).by_rules(&[&rules::TELL_COMMIT]).if_wrong(UNSIMULATED),
        // "I reply Abort. The transaction has already aborted."
        PossibleAnswer::right_if("given-up", |view| !is_open(view) && !is_committed(view))
            .by_rules(&[&rules::PRESUME_ABORT])
            .if_wrong(UNSIMULATED),
    ],
    traps: &[
        Trap::new("decided", "all-say-yes", |view| is_open(view) && has_all_votes(view)),
        Trap::new("decided", "one-is-missing", |view| is_open(view) && !has_all_votes(view)),
        Trap::new("decided", "yes-after-the-end", |view| !is_open(view)),
    ],
};

/// A participant that has voted yes and heard nothing since.
static DOUBT: PracticeQuestion = PracticeQuestion {
    name: "doubt",
    event_kind: "fire",
    applies_when: |view| view.has_role("participant"),
    extra_facts: &[ExtraFact::new("heard-doubt", always)],
    purpose: DECIDED,
    answers: &[
        // "I ask for the decision and keep my account locked."
        PossibleAnswer::right_if("ask", always).by_rules(&[&rules::IN_DOUBT]).if_wrong(SameAsCorrect),
        // Any answer other than asking for the decision is wrong.
        // "I abort and unlock my account."
        PossibleAnswer::never_right("forget").if_wrong(WithBugs(&[&rules::ABORT_ALONE])),
        // "Nothing. I wait to be told."
        PossibleAnswer::never_right("wait").if_wrong(IgnoresEvent),
    ],
    traps: &[Trap::new("in-doubt", "hears-nothing", always)],
};

/// What a participant does when it is told to commit.
static COMMIT: PracticeQuestion = PracticeQuestion {
    name: "outcome",
    event_kind: "commit",
    applies_when: |view| view.has_role("participant"),
    extra_facts: &[],
    purpose: DECIDED,
    answers: &[
        // "I apply the change and unlock the account."
        PossibleAnswer::right_if("apply", |view| is_in_doubt(view) && view.message_kind() == "commit")
            .by_rules(&[&rules::DO])
            .if_wrong(OnlyDescribed("practice.described.applies-wrongly")),
        // "I discard the change and unlock the account."
        PossibleAnswer::right_if("discard", |view| is_in_doubt(view) && view.message_kind() == "abort")
            .by_rules(&[&rules::UNDO])
            .if_wrong(UNSIMULATED)
            .if_wrong_when(is_in_doubt, OnlyDescribed("practice.described.discards-wrongly")),
        // "Nothing. I am not waiting for this transaction's outcome."
        PossibleAnswer::right_if("same", |view| !is_in_doubt(view))
            .by_rules(&[&rules::ONCE])
            .if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("outcome", "told-to-commit", is_in_doubt),
        Trap::new("outcome", "told-again", |view| !is_in_doubt(view)),
    ],
};

/// The same question when it is told to abort.
static ABORT: PracticeQuestion = PracticeQuestion {
    event_kind: "abort",
    traps: &[Trap::new("outcome", "told-to-abort", is_in_doubt)],
    ..COMMIT
};

/// No participant is in doubt.
const DECIDED: MessagePurpose = MessagePurpose {
    is_achieved: |sim, _, _| {
        let has_open_transaction =
            sim.node(NodeId::FIRST).field(fields::OPEN.name).is_some_and(|open| open.length() > 0);
        let has_lock = sim
            .config()
            .node_ids()
            .any(|node| sim.node(node).field(fields::LOCKED.name) == Some(Datum::Flag(true)));
        !has_open_transaction && !has_lock
    },
    delay_text_key: "practice.slower.decided",
};

/// A transfer of 10 to 120.
fn random_transfer(rng: &mut Rng, _: &dyn Simulation) -> Option<Event> {
    let amount = 10 * (1 + rng.below(12));
    Some(Event::Request(NodeId::FIRST, format!("n2-={amount} n3+={amount}").into()))
}

/// What a node has recorded about a transaction.
#[derive(Clone, Copy, PartialEq, EnumString)]
enum TransactionState {
    /// The coordinator is collecting votes.
    #[strum(serialize = "open")]
    Open,
    #[strum(serialize = "yes")]
    VotedYes,
    #[strum(serialize = "no")]
    VotedNo,
    #[strum(serialize = "commit")]
    Committed,
    #[strum(serialize = "abort")]
    Aborted,
}

/// The state of the message's transaction at this node, if it has a record of it.
fn transaction_state(view: &NodeView<'_>) -> Option<TransactionState> {
    let wanted = view.message_number("transaction");
    for record in view.own_field(&fields::TRANSACTIONS).items()? {
        if let Datum::Transaction { number, state } = record
            && number == wanted
        {
            return state.parse().ok();
        }
    }
    None
}

fn has_record(view: &NodeView<'_>) -> bool {
    transaction_state(view).is_some()
}

/// Whether the node has voted yes on this transaction and does not know the outcome.
fn is_in_doubt(view: &NodeView<'_>) -> bool {
    transaction_state(view) == Some(TransactionState::VotedYes)
}

fn can_vote_yes(view: &NodeView<'_>) -> bool {
    !has_record(view) && !is_locked(view) && !would_overdraw(view)
}

fn is_open(view: &NodeView<'_>) -> bool {
    transaction_state(view) == Some(TransactionState::Open)
}

fn is_committed(view: &NodeView<'_>) -> bool {
    transaction_state(view) == Some(TransactionState::Committed)
}

fn is_locked(view: &NodeView<'_>) -> bool {
    view.own_field(&fields::LOCKED) == Datum::Flag(true)
}

/// Whether the balance would become negative.
fn would_overdraw(view: &NodeView<'_>) -> bool {
    let text = view.message_field("text").to_string();
    let withdrawal = text.strip_prefix("balance-=").and_then(|amount| amount.parse::<u64>().ok());
    withdrawal.is_some_and(|amount| amount > view.own_number(&fields::AMOUNT))
}

/// Whether both participants have voted yes, counting this message.
fn has_all_votes(view: &NodeView<'_>) -> bool {
    let yes_votes: NodeSet = view.own_nodes(&fields::YES).iter().chain(view.sender()).collect();
    yes_votes.len() == 2
}

/// Arguments for the catalog messages about two-phase commit.
fn text_arguments(view: &NodeView<'_>) -> Vec<(&'static str, Datum)> {
    let change = labels::short_command(&view.message_field("text").to_string(), NodeNames::STANDARD);
    vec![("yes", view.own_field(&fields::YES)), ("text", change.into())]
}

/// Shows the node's account, and its record of the message's transaction.
fn fill_given_state(view: &NodeView<'_>, given_state: &mut GivenState) {
    let me = view.node.id;
    given_state.set_cell("role", me, StateCell::new(view.own_field(&fields::ROLE)));
    if view.has_role("participant") {
        given_state.set_cell("balance", me, StateCell::new(view.own_field(&fields::AMOUNT)));
        given_state.set_cell("locked", me, StateCell::new(locked_change(view)));
    }
    let Some(sender) = view.sender() else { return };

    let record_key = record_key(view, given_state);
    let (message_key, phase) = match view.message_kind() {
        "prepare" => ("tracker.prepare", "tracker.prepare"),
        "yes" => ("table.voted-yes", "tracker.vote"),
        "commit" => ("tracker.commit", "tracker.outcome"),
        // The only other message that a question is about is Abort.
        _ => ("tracker.abort", "tracker.outcome"),
    };

    let transaction = view.message_number("transaction");
    for (node, key) in [(me, record_key), (sender, message_key)] {
        let heading = UiText::plain("table.transaction").with("index", transaction);
        given_state.set_tile(transaction, heading, node, Some(Tile::new(key.into(), transaction)));
    }

    let title = UiText::plain("tracker.transaction").with("index", transaction);
    given_state.round = Some(round_in_phase(title, &PHASES, phase));
}

/// The catalog key for the node's record of the message's transaction.
fn record_key(view: &NodeView<'_>, given_state: &GivenState) -> &'static str {
    match transaction_state(view) {
        // The coordinator persists only that a transaction has begun, and that it has committed.
        Some(TransactionState::Open | TransactionState::Aborted)
            if given_state.only_persistent && !view.has_role("participant") =>
        {
            "practice.table.begun"
        }
        Some(TransactionState::Open) => "table.open",
        Some(TransactionState::VotedYes) => "table.voted-yes",
        Some(TransactionState::VotedNo) => "table.voted-no",
        Some(TransactionState::Committed) => "table.committed",
        Some(TransactionState::Aborted) => "table.aborted",
        None => "practice.table.no-record",
    }
}

/// The change for which a participant has locked its account, or nothing.
fn locked_change(view: &NodeView<'_>) -> Datum {
    match view.node.read(fields::LOCK.whole()) {
        Datum::Command(change) => labels::short_command(change.as_str(), NodeNames::STANDARD).into(),
        _ => Datum::Nothing,
    }
}
