//! Multi-Paxos: questions about what changes when one ballot covers a whole log. The conditions in these tables are
//! defined in [`slots`], and [`table`] shows the state that a question is about.
//!
//! [`PracticeQuestion`] explains how to read these tables about slots.

use super::AnswerEffect::{IgnoresEvent, OnlyDescribed, WithBugs};
use super::paxos::conditions::{is_above_promise, is_below_promise, is_current_ballot};
use super::{
    ClusterKind, ExtraFact, MessagePurpose, NO_OPTION, PossibleAnswer, PracticeQuestion, Trap, UNSIMULATED,
    always, is_last_request_answered,
};
use crate::model::{Datum, Event};
use crate::protocol::multi_paxos::{fields, rules};
use crate::protocol::paxos::rules as paxos_rules;
use crate::sim::Simulation;
use crate::teaching::practice::rng::{Rng, random_amount, random_expendable_node, random_leader};

mod slots;
mod table;

use slots::{
    OpenSlot, closes_gap, completes_phase_1, follows_gap, has_accepted, has_proposer, is_decided, is_next,
    is_only_next, is_outbid, is_preparing, leads, open_slot, own_proposals, slot,
};

pub(super) static CLUSTER_KIND: ClusterKind = ClusterKind {
    protocol: "multi-paxos",
    rules: &["all-slots", "stable-leader", "slot-order", "takeover"],
    cluster_sizes: &[3],
    options: &[NO_OPTION],
    initial_disks: |_, _| Vec::new(),
    random_request,
    questions: &[&PREPARE, &PROPOSE, &REQUEST, &DECIDE, &TAKEOVER],
    text_arguments: table::text_arguments,
    fill_given_state: table::fill_given_state,
    rules_unknowable_to_learner: &[&rules::REQUEST_KNOWN],
    harm_condition: "'agreement' in violated or 'same_order' in violated",
    immediate_harm_condition: None,
};

/// A deposit. About half of them go to a leader, and the others make any node compete with it.
fn random_request(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let node = match random_leader(rng, sim) {
        Some(leader) if rng.below(2) == 0 => leader,
        _ => random_expendable_node(rng, sim)?,
    };
    Some(Event::Request(node, format!("balance+={}", random_amount(rng)).into()))
}

/// What an acceptor reports in its promise.
static PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    event_kind: "prepare",
    applies_when: |view| !own_proposals(view).is_empty(),
    extra_facts: &[ExtraFact::new("heard-ballots", always)],
    purpose: SERVED,
    answers: &[
        // "Promise. I report the accepted value of every slot."
        PossibleAnswer::right_if("all", is_above_promise)
            .by_rules(&[&rules::PROMISE])
            .if_wrong(OnlyDescribed("practice.described.broken-promise")),
        // "Reject. I have promised a higher ballot."
        PossibleAnswer::right_if("higher", is_below_promise)
            .by_rules(&[&paxos_rules::REFUSE_PREPARE])
            .if_wrong(IgnoresEvent),
        // "Promise. Values are reported only for slots that Prepare names."
        PossibleAnswer::never_right("last").if_wrong(OnlyDescribed("practice.described.unreported")),
    ],
    traps: &[Trap::new("all-slots", "reports-every-slot", is_above_promise)],
};

/// Whether an acceptor accepts a proposal for a slot that is new to it.
static PROPOSE: PracticeQuestion = PracticeQuestion {
    name: "propose",
    event_kind: "propose",
    applies_when: |view| !has_accepted(view, slot(view)) && !is_decided(view, slot(view)),
    extra_facts: &[ExtraFact::new("heard-ballots", always)],
    purpose: SERVED,
    answers: &[
        // "I accept the value in this slot."
        PossibleAnswer::right_if("yes", |view| !is_below_promise(view))
            .by_rules(&[&rules::ACCEPT])
            .if_wrong(OnlyDescribed("practice.described.broken-promise")),
        // "Reject. I have promised a higher ballot."
        PossibleAnswer::right_if("higher", is_below_promise)
            .by_rules(&[&rules::REFUSE_PROPOSE])
            .if_wrong(IgnoresEvent),
        // "Reject. Every slot needs a Prepare of its own."
        PossibleAnswer::never_right("unprepared").if_wrong(IgnoresEvent),
        // "Reject. An acceptor must fill its slots in order."
        PossibleAnswer::never_right("gap").if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("all-slots", "promise-covers-slot", is_below_promise),
        Trap::new("all-slots", "accepts-after-gap", |view| !is_below_promise(view) && follows_gap(view)),
    ],
};

/// Whether a node needs phase 1 for a client's request.
static REQUEST: PracticeQuestion = PracticeQuestion {
    name: "request",
    event_kind: "request",
    // A proposer that has promised a higher ballot itself might as well give up.
    applies_when: |view| !is_outbid(view),
    extra_facts: &[
        ExtraFact::new("heard-leads", leads),
        ExtraFact::new("heard-prepares", has_proposer),
        ExtraFact::new("heard-idle", always),
    ],
    purpose: SERVED,
    answers: &[
        // "I send Propose for the next free slot at once."
        PossibleAnswer::right_if("propose", leads)
            .by_rules(&[&paxos_rules::FREE_CHOICE])
            .if_wrong(OnlyDescribed("practice.described.no-phase-1")),
        // "I start phase 1 with a new ballot."
        PossibleAnswer::right_if("prepare", |view| !has_proposer(view))
            .by_rules(&[&paxos_rules::NEW_BALLOT])
            .if_wrong(UNSIMULATED)
            .if_wrong_when(leads, OnlyDescribed("practice.described.extra-round")),
        // "I keep the request until my current phase 1 completes."
        PossibleAnswer::right_if("wait", is_preparing)
            .by_rules(&[&rules::REQUEST_WAITS])
            .if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("stable-leader", "skips-phase-1", leads),
        Trap::new("stable-leader", "needs-phase-1", |view| !leads(view)),
    ],
};

/// How many commands a node applies when it learns a decision.
static DECIDE: PracticeQuestion = PracticeQuestion {
    name: "decide",
    event_kind: "decide",
    applies_when: |view| !is_decided(view, slot(view)),
    extra_facts: &[],
    purpose: SERVED,
    answers: &[
        // "Only this slot."
        PossibleAnswer::right_if("one", is_only_next)
            .by_rules(&[&rules::EXECUTE])
            .if_wrong(UNSIMULATED)
            .if_wrong_when(|view| !is_next(view), OnlyDescribed("practice.described.out-of-order")),
        // "This slot, then at least one later slot."
        PossibleAnswer::right_if("more", closes_gap)
            .by_rules(&[&rules::EXECUTE])
            .if_wrong(OnlyDescribed("practice.described.out-of-order")),
        // "None. I do not know the decision for an earlier slot."
        PossibleAnswer::right_if("none", |view| !is_next(view))
            .by_rules(&[&rules::HOLE])
            .if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("slot-order", "next-slot", is_only_next),
        Trap::new("slot-order", "gap-closes", closes_gap),
        Trap::new("slot-order", "gap-blocks", |view| !is_next(view)),
    ],
};

/// What a new leader proposes in a slot that it does not know to be decided.
static TAKEOVER: PracticeQuestion = PracticeQuestion {
    name: "takeover",
    event_kind: "promise",
    applies_when: |view| is_current_ballot(view) && completes_phase_1(view) && open_slot(view).is_some(),
    extra_facts: &[ExtraFact::new("heard-promises", always)],
    purpose: SERVED,
    answers: &[
        // "The value I accepted there. It has the highest ballot."
        PossibleAnswer::right_if("mine", |view| {
            open_slot(view).is_some_and(|open| open.own_ballot > open.reported_ballot)
        })
        .by_rules(&[&rules::ADOPT_HIGHEST])
        .if_wrong(UNSIMULATED),
        // "The value the sender accepted there. It has the highest ballot."
        PossibleAnswer::right_if("theirs", |view| {
            open_slot(view).is_some_and(|open| open.reported_ballot > open.own_ballot)
        })
        .by_rules(&[&rules::ADOPT_HIGHEST])
        .if_wrong(UNSIMULATED),
        // "A value of my choice, such as a no-op."
        PossibleAnswer::right_if("free", |view| open_slot(view).is_some_and(OpenSlot::is_gap))
            .by_rules(&[&rules::FILL_HOLE])
            .if_wrong(WithBugs(&[&paxos_rules::OWN_VALUE])),
        // "Nothing. A new leader uses only new slots."
        PossibleAnswer::never_right("skip").if_wrong(OnlyDescribed("practice.described.open-slot")),
    ],
    traps: &[
        Trap::new("takeover", "reported-slot", |view| open_slot(view).is_some_and(|open| !open.is_gap())),
        Trap::new("takeover", "unreported-slot", |view| open_slot(view).is_some_and(OpenSlot::is_gap)),
    ],
};

/// Every running node has applied as much as any other, and the last client has its answer.
const SERVED: MessagePurpose = MessagePurpose {
    is_achieved: |sim, _, _| {
        let up = sim.config().node_ids().map(|node| sim.node(node)).filter(|node| node.up);
        let last_applied: Vec<Option<Datum>> = up.map(|node| node.field(fields::APPLIED.name)).collect();
        is_last_request_answered(sim) && last_applied.array_windows().all(|[a, b]| a == b)
    },
    delay_text_key: "practice.slower.applied",
};
