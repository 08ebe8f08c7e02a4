//! Two-phase commit: questions to participants and the coordinator.

use super::AnswerEffect::{self, Described, Nothing, Right, WithBugs};
use super::{Objective, PossibleAnswer, PracticeQuestion, Setting, Trap, UNSIMULATED, always};
use crate::model::overview::{Round, StateCell, Tile};
use crate::model::{Datum, Event, NodeId, NodeSet, UiText, labels};
use crate::practice::givens::Givens;
use crate::practice::view::NodeView;

const PHASES: [&str; 4] = ["tracker.prepare", "tracker.vote", "tracker.outcome", "tracker.done"];

pub(super) static SETTING: Setting = VOTING;

/// Phase 2 at a participant.
pub(super) static OUTCOMES: Setting = Setting { rules: &["outcome"], questions: &[COMMIT, ABORT], ..VOTING };

const VOTING: Setting = Setting {
    protocol: "two-phase-commit",
    rules: &["prepared", "decided", "in-doubt"],
    nodes: &[3, 4],
    options: &[""],
    plants: |_, _| Vec::new(),
    random_request: |rng, _| {
        let amount = 10 * (1 + rng.below(12));
        Some(Event::Request(NodeId::FIRST, format!("n2-={amount} n3+={amount}").into()))
    },
    questions: &[PREPARE, YES, DOUBT],
    names: |view| {
        vec![
            ("yes", view.own("yes")),
            ("text", labels::command(&view.message_field("text").to_string()).into()),
        ]
    },
    sender_log: |_, _| Vec::new(),
    givens,
    hidden_rules: &[],
    harm: "'atomicity' in violated or n2.balance < 0 or n3.balance < 0",
    immediate_harm: "",
};

const PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    about: "prepare",
    when: |_| true,
    heard: &[("heard-balance", always)],
    objective: DECIDED,
    answers: &[
        PossibleAnswer::new(
            "yes",
            |view| transaction_state(view).is_none() && !is_locked(view) && !would_overdraw(view),
            &["yes"],
            WithBugs(&["yes-always"]),
        )
        .instead(|view| transaction_state(view).map(|_| UNSIMULATED)),
        PossibleAnswer::new("little", would_overdraw, &["too-little"], UNSIMULATED).instead(votes_no),
        PossibleAnswer::new("locked", |view| is_locked(view) && !is_in_doubt(view), &["locked"], UNSIMULATED)
            .instead(votes_no),
        PossibleAnswer::new("again", |view| transaction_state(view).is_some(), &["once"], Nothing),
    ],
    traps: &[
        Trap::new("prepared", "can-do-it", |view| {
            transaction_state(view).is_none() && !is_locked(view) && !would_overdraw(view)
        }),
        Trap::new("prepared", "too-little-there", |view| {
            transaction_state(view).is_none() && would_overdraw(view)
        }),
        Trap::new("prepared", "other-transaction", |view| {
            transaction_state(view).is_none() && is_locked(view)
        }),
        Trap::new("prepared", "asked-twice", |view| transaction_state(view).is_some()),
    ],
};

const YES: PracticeQuestion = PracticeQuestion {
    name: "yes",
    about: "yes",
    // The learner sees the votes of only one transaction, and not who takes part: with three nodes both others do.
    when: |view| view.own("open").length() <= 1 && view.node_count == 3,
    heard: &[
        ("heard-closed", |view| !is_open(view)),
        ("heard-first", |view| view.own_nodes("yes").is_empty()),
        ("heard-yes", always),
    ],
    objective: DECIDED,
    answers: &[
        PossibleAnswer::new(
            "commit",
            |view| is_open(view) && has_all(view),
            &["commit"],
            WithBugs(&["commit-early"]),
        ),
        PossibleAnswer::new("wait", |view| is_open(view) && !has_all(view), &["yes-missing"], Nothing),
        PossibleAnswer::new(
            "done",
            |view| transaction_state(view) == Some("commit"),
            &["tell-commit"],
            UNSIMULATED,
        ),
        PossibleAnswer::new(
            "given-up",
            |view| !is_open(view) && transaction_state(view) != Some("commit"),
            &["presume-abort"],
            UNSIMULATED,
        ),
    ],
    traps: &[
        Trap::new("decided", "all-say-yes", |view| is_open(view) && has_all(view)),
        Trap::new("decided", "one-is-missing", |view| is_open(view) && !has_all(view)),
        Trap::new("decided", "yes-after-the-end", |view| !is_open(view)),
    ],
};

/// A participant that has voted yes and heard nothing since.
const DOUBT: PracticeQuestion = PracticeQuestion {
    name: "doubt",
    about: "fire",
    when: |view| view.is("participant"),
    heard: &[("heard-doubt", always)],
    objective: DECIDED,
    answers: &[
        PossibleAnswer::new("ask", |_| true, &["in-doubt"], Right),
        // Any answer other than asking for the decision is wrong.
        PossibleAnswer::new("forget", |_| false, &[], WithBugs(&["abort-alone"])),
        PossibleAnswer::new("wait", |_| false, &[], Nothing),
    ],
    traps: &[Trap::new("in-doubt", "hears-nothing", |_| true)],
};

const COMMIT: PracticeQuestion = PracticeQuestion {
    name: "outcome",
    about: "commit",
    when: |view| view.is("participant"),
    heard: &[],
    objective: DECIDED,
    answers: &[
        PossibleAnswer::new(
            "apply",
            |view| is_in_doubt(view) && view.kind() == "commit",
            &["do"],
            Described("practice.described.applies-wrongly"),
        ),
        PossibleAnswer::new(
            "discard",
            |view| is_in_doubt(view) && view.kind() == "abort",
            &["undo"],
            UNSIMULATED,
        )
        .instead(|view| is_in_doubt(view).then_some(Described("practice.described.discards-wrongly"))),
        PossibleAnswer::new("same", |view| !is_in_doubt(view), &["once"], Nothing),
    ],
    traps: &[
        Trap::new("outcome", "told-to-commit", is_in_doubt),
        Trap::new("outcome", "told-again", |view| !is_in_doubt(view)),
    ],
};

const ABORT: PracticeQuestion = PracticeQuestion {
    about: "abort",
    traps: &[Trap::new("outcome", "told-to-abort", is_in_doubt)],
    ..COMMIT
};

/// No participant is in doubt.
const DECIDED: Objective = Objective {
    reached: |run, _, _| {
        let is_locked = |node| run.node(node).field("locked") == Some(Datum::Flag(true));
        let is_open = run.node(NodeId::FIRST).field("open").is_some_and(|open| open.length() > 0);
        !is_open && !run.config().all().any(is_locked)
    },
    text_key: "practice.slower.decided",
};

/// The state of the transaction at this node.
fn transaction_state(view: &NodeView<'_>) -> Option<&'static str> {
    let number = format!("{}:", view.message_number("transaction"));
    let states =
        view.own("transactions").items()?.into_iter().map(|transaction_state| transaction_state.to_string());
    let transaction_state = states
        .filter_map(|transaction_state| transaction_state.strip_prefix(&number).map(String::from))
        .next()?;
    ["open", "abort", "yes", "no", "commit"].into_iter().find(|known| *known == transaction_state)
}

/// Whether the node has voted yes on this transaction and does not know the outcome.
fn is_in_doubt(view: &NodeView<'_>) -> bool {
    transaction_state(view) == Some("yes")
}

/// The effect of a no vote from a participant that should vote yes.
fn votes_no(view: &NodeView<'_>) -> Option<AnswerEffect> {
    let can_commit = transaction_state(view).is_none() && !is_locked(view) && !would_overdraw(view);
    can_commit.then_some(Described("practice.described.needless-abort"))
}

/// The node's account, and its record of the message's transaction.
fn givens(view: &NodeView<'_>, givens: &mut Givens) {
    let (me, number) = (view.me.id, view.message_number("transaction"));
    givens.set_cell("role", me, StateCell::new(view.own("role")));
    if view.is("participant") {
        let lock = view.me.profile.fields.iter().find(|field| field.name == "lock");
        let lock = match lock.map(|field| view.me.read(field.whole())) {
            Some(Datum::Text(change)) => labels::command(&change).into(),
            _ => Datum::Nothing,
        };
        givens.set_cell("balance", me, StateCell::new(view.own("balance")));
        givens.set_cell("locked", me, StateCell::new(lock));
    }
    let Some(sender) = view.from() else { return };
    let state = match transaction_state(view) {
        // The coordinator persists only that a transaction has begun, and that it has committed.
        Some("open" | "abort") if givens.only_persistent && !view.is("participant") => "practice.table.begun",
        Some("open") => "table.open",
        Some("yes") => "table.voted-yes",
        Some("no") => "table.voted-no",
        Some("commit") => "table.committed",
        Some(_) => "table.aborted",
        None => "practice.table.no-record",
    };
    let (sent, phase) = match view.kind() {
        "prepare" => ("tracker.prepare", 0),
        "yes" => ("table.voted-yes", 1),
        "commit" => ("tracker.commit", 2),
        _ => ("tracker.abort", 2),
    };
    for (node, key) in [(me, state), (sender, sent)] {
        let heading = UiText::plain("table.transaction").with("index", number);
        givens.set_tile(number, heading, node, Some(Tile::new(key.into(), number)));
    }
    let title = UiText::plain("tracker.transaction").with("index", number);
    givens.round = Some(Round::new(title, None, &PHASES).at(phase, None));
}

fn is_open(view: &NodeView<'_>) -> bool {
    transaction_state(view) == Some("open")
}

fn is_locked(view: &NodeView<'_>) -> bool {
    view.own("locked") == Datum::Flag(true)
}

/// Whether the balance would become negative.
fn would_overdraw(view: &NodeView<'_>) -> bool {
    let text = view.message_field("text").to_string();
    let lowers = text.strip_prefix("balance-=").and_then(|amount| amount.parse::<u64>().ok());
    lowers.is_some_and(|amount| amount > view.own_number("balance"))
}

/// Whether this is the last missing yes.
fn has_all(view: &NodeView<'_>) -> bool {
    let yes: NodeSet = view.own_nodes("yes").iter().chain(view.from()).collect();
    yes.len() == 2
}
