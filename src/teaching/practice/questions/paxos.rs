//! Paxos: questions to acceptors, proposers and learners. The conditions in these tables are defined in
//! [`conditions`], and [`table`] shows the state that a question is about.
//!
//! [`PracticeQuestion`] explains how to read these tables about ballots.

use super::AnswerEffect::{self, IgnoresEvent, WithBugs};
use super::{
    ClusterKind, ExtraFact, MessagePurpose, NO_OPTION, PossibleAnswer, PracticeQuestion, Trap, UNSIMULATED,
    always,
};
use crate::model::{Datum, Event, NodeId};
use crate::protocol::paxos::{fields, rules};
use crate::sim::Simulation;
use crate::sim::cluster::InitialFields;
use crate::teaching::practice::rng::{Rng, random_expendable_node};
use table::{fill_given_state, text_arguments};

pub(super) mod conditions;
mod table;

#[allow(clippy::wildcard_imports, reason = "the question tables use nearly every condition")]
use conditions::*;

/// The values that clients propose.
const VALUES: [&str; 3] = ["Momo", "Kiki", "Luna"];

pub(super) static CLUSTER_KIND: ClusterKind = ClusterKind {
    protocol: "paxos",
    rules: &["promises", "accepts", "adopts", "counts"],
    cluster_sizes: &[3, 5],
    options: &[NO_OPTION],
    initial_disks,
    random_request,
    questions: &[&PREPARE, &PROMISED, &PROPOSE, &ACCEPTED],
    text_arguments,
    fill_given_state,
    rules_unknowable_to_learner: &[],
    harm_condition: "'agreement' in violated or 'validity' in violated",
    immediate_harm_condition: None,
};

/// How an acceptor answers a Prepare (phase 1b).
static PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    event_kind: "prepare",
    applies_when: always,
    extra_facts: &[ExtraFact::new("heard-ballots", always)],
    purpose: CHOSEN,
    answers: &[
        // "Promise. I have not accepted a value."
        PossibleAnswer::right_if("free", |view| is_above_promise(view) && !has_accepted(view))
            .by_rules(&[&rules::PROMISE])
            .if_wrong(WithBugs(&[&rules::NO_BALLOTS, &rules::REPORT_NOTHING])),
        // "Promise. I report the value I have accepted."
        PossibleAnswer::right_if("report", |view| is_above_promise(view) && has_accepted(view))
            .by_rules(&[&rules::PROMISE_REPORTS])
            .if_wrong(WithBugs(&[&rules::NO_BALLOTS]))
            .if_wrong_when(|view| !has_accepted(view), UNSIMULATED),
        // "Reject. I have promised a higher ballot."
        PossibleAnswer::right_if("higher", is_below_promise)
            .by_rules(&[&rules::REFUSE_PREPARE])
            .if_wrong(WithBugs(&[&rules::REFUSE_NUMBERS])),
        // An acceptor that has accepted a value must still promise.
        // "Reject. An acceptor makes no promises after it has accepted a value."
        PossibleAnswer::never_right("accepted").if_wrong(WithBugs(&[&rules::REFUSE_NUMBERS])),
    ],
    traps: &[
        Trap::new("promises", "first-question", |view| !has_promised(view)),
        Trap::new("promises", "promised-another", has_only_promised_before),
        Trap::new("promises", "promised-higher", is_below_promise),
        Trap::new("promises", "has-accepted", |view| !is_below_promise(view) && has_accepted(view)),
    ],
};

/// Whether an acceptor accepts a proposal (phase 2b).
static PROPOSE: PracticeQuestion = PracticeQuestion {
    name: "propose",
    event_kind: "propose",
    applies_when: always,
    extra_facts: &[ExtraFact::new("heard-ballots", always)],
    purpose: CHOSEN,
    answers: &[
        // "I accept the value."
        PossibleAnswer::right_if("yes", |view| !is_below_promise(view))
            .by_rules(&[&rules::ACCEPT, &rules::ACCEPT_RAISES, &rules::ACCEPT_AGAIN])
            .if_wrong(WithBugs(&[&rules::NO_BALLOTS])),
        // "Reject. I have promised a higher ballot."
        PossibleAnswer::right_if("higher", is_below_promise)
            .by_rules(&[&rules::REFUSE_PROPOSE])
            .if_wrong(WithBugs(&[&rules::REFUSE_NUMBERS])),
        // The next two answers state rules that Paxos does not have.
        // "Reject. An acceptor never replaces an accepted value."
        PossibleAnswer::never_right("another").if_wrong(WithBugs(&[&rules::REFUSE_NUMBERS])),
        // "Reject. An acceptor accepts only a ballot that it has promised."
        PossibleAnswer::never_right("unasked").if_wrong(WithBugs(&[&rules::REFUSE_NUMBERS])),
    ],
    traps: &[
        Trap::new("accepts", "promised-since", is_below_promise),
        Trap::new("accepts", "another-value", replaces_accepted_value),
        Trap::new("accepts", "never-asked", is_above_promise),
    ],
};

/// The effect of proposing a reported value that is not the highest, or of proposing it too early.
static ADOPTS_WRONGLY: AnswerEffect = WithBugs(&[&rules::ADOPT_LOWEST, &rules::QUORUM_HALF]);

/// What a proposer may propose. Only asked if it has seen no promise except its own, so that the learner knows all
/// reported values.
static PROMISED: PracticeQuestion = PracticeQuestion {
    name: "promised",
    event_kind: "promise",
    applies_when: |view| view.node_count == 3 && knows_all_reports(view),
    extra_facts: &[ExtraFact::new("heard-promises", is_preparing), ExtraFact::new("heard-idle", always)],
    purpose: CHOSEN,
    answers: &[
        // "My own value. No promise reports an accepted value."
        PossibleAnswer::right_if("wish", has_free_choice)
            .by_rules(&[&rules::FREE_CHOICE])
            .if_wrong(WithBugs(&[&rules::OWN_VALUE, &rules::QUORUM_HALF]))
            .if_wrong_when(|view| !is_current_ballot(view), UNSIMULATED),
        // "The value the sender accepted. It has the highest ballot."
        PossibleAnswer::right_if("theirs", adopts_sender_value)
            .by_rules(&[&rules::ADOPT_HIGHEST])
            .if_wrong(ADOPTS_WRONGLY)
            .if_wrong_when(|view| !is_current_ballot(view) || !sender_has_accepted(view), UNSIMULATED),
        // "The value I accepted. It has the highest ballot."
        PossibleAnswer::right_if("mine", adopts_own_value)
            .by_rules(&[&rules::ADOPT_HIGHEST])
            // A bug that is injected for this step sees only the sender's report, so none can pick the node's own.
            .if_wrong(UNSIMULATED),
        // "Nothing yet. I count this Promise, but I need more."
        PossibleAnswer::right_if("few", surely_lacks_promises)
            .by_rules(&[&rules::PROMISES_MISSING])
            .if_wrong(IgnoresEvent),
        // "Nothing. I am not collecting promises for this ballot."
        PossibleAnswer::right_if("late", |view| !is_current_ballot(view))
            .by_rules(&[
                &rules::STALE_PROMISE,
                &rules::LATE_PROMISE,
                &rules::NO_PROPOSER,
                &rules::PROMISE_DECIDED,
            ])
            .if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("adopts", "nobody-has-accepted", has_free_choice),
        Trap::new("adopts", "one-has-accepted", |view| completes_quorum(view) && has_one_report(view)),
        Trap::new("adopts", "two-values", |view| completes_quorum(view) && has_different_reports(view)),
        Trap::new("adopts", "promises-missing", |view| is_current_ballot(view) && !completes_quorum(view)),
        Trap::new("adopts", "late-promise", |view| !is_current_ballot(view)),
    ],
};

/// Whether a node, in its Paxos role as a learner, knows that a value is chosen.
static ACCEPTED: PracticeQuestion = PracticeQuestion {
    name: "accepted",
    event_kind: "accepted",
    applies_when: |view| view.node_count == 5,
    extra_facts: &[
        ExtraFact::new("heard-size", has_decided),
        ExtraFact::new("heard-first", |view| confirmed_acceptors(view).len() == 1 && !is_counted(view)),
        ExtraFact::new("heard-accepted", always),
    ],
    purpose: CHOSEN,
    answers: &[
        // "I decide the value now. I know that a majority accepted this ballot."
        PossibleAnswer::right_if("yes", learns_decision)
            .by_rules(&[&rules::CHOSEN])
            .if_wrong(WithBugs(&[&rules::QUORUM_HALF, &rules::COUNT_VALUES])),
        // "I wait. I do not know that a majority accepted this ballot."
        PossibleAnswer::right_if("few", lacks_acceptances)
            .by_rules(&[&rules::ACCEPTED_MISSING, &rules::SAME_ACCEPTED])
            .if_wrong(IgnoresEvent),
        // "Nothing. I have already decided."
        PossibleAnswer::right_if("known", has_decided)
            .by_rules(&[&rules::ACCEPTED_KNOWN])
            .if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("counts", "enough-have-accepted", has_bare_majority),
        Trap::new("counts", "one-short-of-chosen", is_one_acceptance_short),
        Trap::new("counts", "chosen-before", has_decided),
    ],
};

/// A node knows the chosen value.
const CHOSEN: MessagePurpose = MessagePurpose {
    is_achieved: |sim, _, _| {
        let mut decisions =
            sim.config().node_ids().filter_map(|node| sim.node(node).field(fields::DECIDED.name));
        decisions.any(|value| value != Datum::Nothing)
    },
    delay_text_key: "practice.slower.chosen",
};

/// A request to a random node, unless that node is already proposing.
fn random_request(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let node = random_expendable_node(rng, sim)?;
    if sim.node(node).field(fields::PROPOSER.name) != Some(Datum::Nothing) {
        return None;
    }
    let value = VALUES[rng.below(VALUES.len())];
    Some(Event::Request(node, value.into()))
}

/// Random disks with different accepted values, so that none is chosen yet. Sometimes they are empty.
fn initial_disks(rng: &mut Rng, nodes: u8) -> Vec<(NodeId, InitialFields)> {
    // No text is parsed, so any column will do for error messages.
    let column = 1;
    let acceptors_with_value = rng.below(3);

    let mut disks = Vec::new();
    for node in NodeId::all(nodes).take(acceptors_with_value) {
        let value = VALUES[node.index() % VALUES.len()];
        disks.push((node, vec![("accepted".into(), format!("1.{node}:{value}"), column)]));
    }
    disks
}
