//! Paxos: questions to acceptors and proposers.

use super::AnswerEffect::{Nothing, WithBugs};
use super::{Objective, PossibleAnswer, PracticeQuestion, Setting, Trap, UNSIMULATED, always};
use crate::diagram::Show;
use crate::diagram::contents::Cell;
use crate::model::overview::{Round, StateCell, Tile};
use crate::model::{Ballot, Datum, Event, NodeId, NodeSet, UiText};
use crate::practice::givens::Givens;
use crate::practice::rng::{Rng, random_node};
use crate::practice::view::{NodeView, part};
use crate::sim::cluster::InitialFields;

/// The values that clients propose.
const VALUES: [&str; 3] = ["Momo", "Kiki", "Luna"];
const PHASES: [&str; 4] = ["tracker.prepare", "tracker.promise", "tracker.propose", "tracker.decide"];

pub(super) static SETTING: Setting = Setting {
    protocol: "paxos",
    rules: &["promises", "accepts", "adopts", "counts"],
    nodes: &[3, 5],
    options: &[""],
    plants,
    random_request: |rng, sim| {
        let node = random_node(rng, sim)?;
        let is_free = sim.node(node).field("proposer") == Some(Datum::Nothing);
        is_free.then(|| Event::Request(node, VALUES[rng.below(VALUES.len())].into()))
    },
    questions: &[PREPARE, PROMISED, PROPOSE, ACCEPTED],
    names,
    sender_log,
    givens,
    hidden_rules: &[],
    harm: "'agreement' in violated or 'validity' in violated",
    immediate_harm: "",
};

const PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    about: "prepare",
    when: |_| true,
    heard: &[("heard-ballots", always)],
    objective: CHOSEN,
    answers: &[
        PossibleAnswer::new(
            "free",
            |view| is_higher(view) && accepted(view).is_none(),
            &["promise"],
            WithBugs(&["no-ballots", "report-nothing"]),
        ),
        PossibleAnswer::new(
            "report",
            |view| is_higher(view) && accepted(view).is_some(),
            &["promise-reports"],
            WithBugs(&["no-ballots"]),
        )
        .instead(|view| accepted(view).is_none().then_some(UNSIMULATED)),
        PossibleAnswer::new("higher", is_lower, &["refuse-prepare"], WithBugs(&["refuse-numbers"])),
        // An acceptor that has accepted a value must still promise.
        PossibleAnswer::new("accepted", |_| false, &[], WithBugs(&["refuse-numbers"])),
    ],
    traps: &[
        Trap::new("promises", "first-question", |view| view.own_ballot("promised").is_none()),
        Trap::new("promises", "promised-another", |view| {
            !is_lower(view) && accepted(view).is_none() && view.own_ballot("promised").is_some()
        }),
        Trap::new("promises", "promised-higher", is_lower),
        Trap::new("promises", "has-accepted", |view| !is_lower(view) && accepted(view).is_some()),
    ],
};

const PROPOSE: PracticeQuestion = PracticeQuestion {
    name: "propose",
    about: "propose",
    when: |_| true,
    heard: &[("heard-ballots", always)],
    objective: CHOSEN,
    answers: &[
        PossibleAnswer::new(
            "yes",
            |view| !is_lower(view),
            &["accept", "accept-raises-promise", "accept-again"],
            WithBugs(&["no-ballots"]),
        ),
        PossibleAnswer::new("higher", is_lower, &["refuse-propose"], WithBugs(&["refuse-numbers"])),
        // Two rules that Paxos does not have.
        PossibleAnswer::new("another", |_| false, &[], WithBugs(&["refuse-numbers"])),
        PossibleAnswer::new("unasked", |_| false, &[], WithBugs(&["refuse-numbers"])),
    ],
    traps: &[
        Trap::new("accepts", "promised-since", is_lower),
        Trap::new("accepts", "another-value", |view| {
            !is_lower(view)
                && accepted(view).is_some()
                && view.own("accepted_value") != view.message_field("value")
        }),
        Trap::new("accepts", "never-asked", |view| {
            view.own_ballot("promised") < view.message_ballot("ballot")
        }),
    ],
};

/// What a proposer may propose. Only asked if it has seen no promise except its own, so that the learner knows all
/// reported values.
const PROMISED: PracticeQuestion = PracticeQuestion {
    name: "promised",
    about: "promise",
    when: |view| {
        let is_own = promises(view).iter().all(|node| node == view.me.id);
        view.node_count == 3 && is_own && accepted(view) < view.message_ballot("ballot")
    },
    heard: &[("heard-promises", is_preparing), ("heard-idle", always)],
    objective: CHOSEN,
    answers: &[
        PossibleAnswer::new(
            "wish",
            |view| completes_quorum(view) && accepted(view).is_none() && sender_accepted(view).is_none(),
            &["free-choice"],
            WithBugs(&["own-value", "quorum-half"]),
        )
        .instead(|view| (!is_current_ballot(view)).then_some(UNSIMULATED)),
        PossibleAnswer::new(
            "theirs",
            |view| completes_quorum(view) && (sender_accepted(view) > accepted(view) || is_same_value(view)),
            &["adopt-highest"],
            WithBugs(&["adopt-lowest", "quorum-half"]),
        )
        .instead(|view| (!is_current_ballot(view) || sender_accepted(view).is_none()).then_some(UNSIMULATED)),
        PossibleAnswer::new(
            "mine",
            |view| completes_quorum(view) && (accepted(view) > sender_accepted(view) || is_same_value(view)),
            &["adopt-highest"],
            WithBugs(&["adopt-lowest", "quorum-half"]),
        )
        .instead(|view| (!completes_quorum(view) || accepted(view).is_none()).then_some(UNSIMULATED)),
        PossibleAnswer::new(
            "few",
            // If the node's own Promise is still in flight, it could count that and have a majority.
            |view| is_current_ballot(view) && !completes_quorum(view) && (is_lower(view) || is_higher(view)),
            &["promises-missing"],
            Nothing,
        ),
        PossibleAnswer::new(
            "late",
            |view| !is_current_ballot(view),
            &["stale-promise", "late-promise", "no-proposer", "promise-decided"],
            Nothing,
        ),
    ],
    traps: &[
        Trap::new("adopts", "nobody-has-accepted", |view| {
            completes_quorum(view) && accepted(view).max(sender_accepted(view)).is_none()
        }),
        Trap::new("adopts", "one-has-accepted", |view| {
            completes_quorum(view) && accepted(view).is_some() != sender_accepted(view).is_some()
        }),
        Trap::new("adopts", "two-values", |view| {
            let differ = view.own("accepted_value") != view.message_field("accepted_value");
            completes_quorum(view) && accepted(view).is_some() && sender_accepted(view).is_some() && differ
        }),
        Trap::new("adopts", "promises-missing", |view| is_current_ballot(view) && !completes_quorum(view)),
        Trap::new("adopts", "late-promise", |view| !is_current_ballot(view)),
    ],
};

const ACCEPTED: PracticeQuestion = PracticeQuestion {
    name: "accepted",
    about: "accepted",
    when: |view| view.node_count == 5,
    heard: &[
        ("heard-size", has_decided),
        ("heard-first", |view| voters(view).len() == 1 && !is_counted(view)),
        ("heard-accepted", always),
    ],
    objective: CHOSEN,
    answers: &[
        PossibleAnswer::new(
            "yes",
            |view| !has_decided(view) && known_acceptors(view).len() >= view.majority(),
            &["chosen"],
            WithBugs(&["quorum-half", "count-values"]),
        ),
        PossibleAnswer::new(
            "few",
            |view| !has_decided(view) && voters(view).len() < view.majority(),
            &["accepted-missing", "same-accepted"],
            Nothing,
        ),
        PossibleAnswer::new("known", has_decided, &["accepted-known"], Nothing),
    ],
    traps: &[
        Trap::new("counts", "enough-have-accepted", |view| voters(view).len() == view.majority()),
        Trap::new("counts", "one-short-of-chosen", |view| voters(view).len() + 1 == view.majority()),
        Trap::new("counts", "chosen-before", has_decided),
    ],
};

/// A node knows the chosen value.
const CHOSEN: Objective = Objective {
    reached: |run, _, _| {
        let knows = |node| run.node(node).field("decided").is_some_and(|value| value != Datum::Nothing);
        run.config().all().any(knows)
    },
    text_key: "practice.slower.chosen",
};

/// Whether the node has promised a higher ballot than that of the message.
pub(super) fn is_lower(view: &NodeView<'_>) -> bool {
    view.own_ballot("promised") > view.message_ballot("ballot")
}

/// Whether the message's ballot is higher than the promise. An equal Prepare may be either answered or ignored.
pub(super) fn is_higher(view: &NodeView<'_>) -> bool {
    view.own_ballot("promised") < view.message_ballot("ballot")
}

fn has_decided(view: &NodeView<'_>) -> bool {
    view.own("decided") != Datum::Nothing
}

/// Whether the node and the sender have accepted the same value.
fn is_same_value(view: &NodeView<'_>) -> bool {
    accepted(view).is_some() && view.own("accepted_value") == view.message_field("accepted_value")
}

/// The ballot of the node's accepted value.
fn accepted(view: &NodeView<'_>) -> Option<Ballot> {
    view.own_ballot("accepted_ballot")
}

/// The ballot of the sender's accepted value.
fn sender_accepted(view: &NodeView<'_>) -> Option<Ballot> {
    view.message_ballot("accepted_ballot")
}

fn promises(view: &NodeView<'_>) -> NodeSet {
    view.own_nodes("promises")
}

fn is_preparing(view: &NodeView<'_>) -> bool {
    part(&view.own("proposer"), "phase") == Datum::Word("prepare")
}

/// Whether the node is collecting promises for this ballot.
pub(super) fn is_current_ballot(view: &NodeView<'_>) -> bool {
    is_preparing(view) && part(&view.own("proposer"), "ballot") == view.message_field("ballot")
}

/// Whether this promise completes a majority.
fn completes_quorum(view: &NodeView<'_>) -> bool {
    let others = promises(view).iter().filter(|node| Some(*node) != view.from()).count();
    is_current_ballot(view) && others + 1 >= view.majority()
}

/// The nodes whose Accepted for this ballot the learner has received, including the sender.
fn voters(view: &NodeView<'_>) -> NodeSet {
    counted(view).iter().chain(view.from()).collect()
}

/// The voters, and the node itself if it has accepted this ballot. Its own Accepted may still be in flight: if that
/// makes the difference, both answers hold and the case is not used.
fn known_acceptors(view: &NodeView<'_>) -> NodeSet {
    let has_accepted = accepted(view) == view.message_ballot("ballot");
    voters(view).iter().chain(has_accepted.then_some(view.me.id)).collect()
}

fn is_counted(view: &NodeView<'_>) -> bool {
    view.from().is_some_and(|from| counted(view).contains(from))
}

/// The nodes whose Accepted for this ballot arrived before this message.
fn counted(view: &NodeView<'_>) -> NodeSet {
    let key = view.message_ballot("ballot").map_or(0, Ballot::key);
    let heard = view.me.profile.fields.iter().copied().find(|field| field.name == "heard");
    let has = |node: &NodeId| {
        let part = heard.and_then(|field| field.nodes_in([*node].into_iter().collect(), key).next());
        part.is_some_and(|part| view.me.read(part) == Datum::Flag(true))
    };
    NodeId::all(view.node_count as u8).filter(has).collect()
}

fn names(view: &NodeView<'_>) -> Vec<(&'static str, Datum)> {
    let proposer = view.own("proposer");
    vec![
        ("wish", part(&proposer, "wish")),
        ("own_ballot", part(&proposer, "ballot")),
        (
            "promises",
            if promises(view).is_empty() {
                Datum::Word("practice.table.none")
            } else {
                promises(view).into()
            },
        ),
        ("servers", (view.node_count as u64).into()),
        ("others", counted(view).into()),
    ]
}

/// The node's state, and a column for each ballot that it or the message knows of.
fn givens(view: &NodeView<'_>, givens: &mut Givens) {
    let (me, promised) = (view.me.id, view.own_ballot("promised"));
    givens.set_cell("promise", me, StateCell::new(promised).hue(promised.map_or(0, Ballot::hue)));
    let proposal = |ballot: Ballot| {
        let text = UiText::plain("table.proposal").with("value", view.own("accepted_value"));
        StateCell::of_text(text.with("ballot", ballot)).hue(ballot.hue())
    };
    givens.set_cell("accepted", me, accepted(view).map_or(StateCell::new(Datum::Nothing), proposal));
    if view.kind() == "accepted" {
        givens.set_cell("decided", me, StateCell::new(view.own("decided")));
    }
    let (Some(sender), Some(ballot)) = (view.from(), view.message_ballot("ballot")) else { return };
    if givens.only_persistent {
        return;
    }
    let mut set = |node, ballot: Option<Ballot>, key, value: Datum| {
        let Some(ballot) = ballot else { return };
        let tile = Tile::new(UiText::plain(key).with("value", value), ballot.hue());
        givens.set_tile(ballot.key(), UiText::plain("table.ballot").with("ballot", ballot), node, Some(tile));
    };
    let (sent, phase) = match view.kind() {
        "prepare" => ("tracker.prepare", 0),
        "promise" => ("table.promised", 1),
        "propose" => ("tracker.propose-value", 2),
        _ => ("table.accepted-value", 2),
    };
    set(me, promised, "table.promised", Datum::Nothing);
    set(me, accepted(view), "table.accepted-value", view.own("accepted_value"));
    set(sender, Some(ballot), sent, view.message_field("value"));
    set(sender, sender_accepted(view), "table.accepted-value", view.message_field("accepted_value"));
    let title = UiText::plain("tracker.ballot").with("ballot", ballot);
    givens.round = Some(Round::new(title, None, &PHASES).at(phase, None));
}

/// The accepted value in the message.
fn sender_log(view: &NodeView<'_>, show: &Show) -> Vec<Cell> {
    let Some(ballot) = sender_accepted(view) else { return Vec::new() };
    let text = format!("{ballot}:{}", show.brief(&view.message_field("accepted_value")));
    vec![Cell { text, done: false, hue: ballot.hue() }]
}

/// Random disks with different accepted values, so that none is chosen yet. Sometimes they are empty.
fn plants(rng: &mut Rng, nodes: u8) -> Vec<(NodeId, InitialFields)> {
    let mut planted = Vec::new();
    for node in NodeId::all(nodes).take(rng.below(3)) {
        let value = VALUES[node.index() % VALUES.len()];
        planted.push((node, vec![("accepted".into(), format!("1.{node}:{value}"), 1)]));
    }
    planted
}
