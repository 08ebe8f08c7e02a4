//! Multi-Paxos: questions about what changes when one ballot covers a whole log.

use super::AnswerEffect::{Described, Nothing, WithBugs};
use super::paxos::{is_current_ballot, is_higher, is_lower};
use super::{Objective, PossibleAnswer, PracticeQuestion, Setting, Trap, UNSIMULATED, always};
use crate::model::{Datum, Event};
use crate::practice::rng::{leader, random_node};

mod slots;

use slots::{OpenSlot, accepted, completes_phase_1, is_decided, is_next, leads, open_slot, phase, slot};

pub(super) static SETTING: Setting = Setting {
    protocol: "multi-paxos",
    rules: &["all-slots", "stable-leader", "slot-order", "takeover"],
    nodes: &[3],
    options: &[""],
    plants: |_, _| Vec::new(),
    random_request: |rng, sim| {
        let node = leader(rng, sim).filter(|_| rng.below(2) == 0).or_else(|| random_node(rng, sim))?;
        Some(Event::Request(node, format!("balance+={}", 10 * (1 + rng.below(9))).into()))
    },
    questions: &[PREPARE, PROPOSE, REQUEST, DECIDE, TAKEOVER],
    names: slots::names,
    sender_log: |_, _| Vec::new(),
    givens: slots::givens,
    hidden_rules: &["request-known"],
    harm: "'agreement' in violated or 'same_order' in violated",
    immediate_harm: "",
};

const PREPARE: PracticeQuestion = PracticeQuestion {
    name: "prepare",
    about: "prepare",
    when: |view| !accepted(&view.own("accepted")).is_empty(),
    heard: &[("heard-ballots", always)],
    objective: SERVED,
    answers: &[
        PossibleAnswer::new("all", is_higher, &["promise"], Described("practice.described.broken-promise")),
        PossibleAnswer::new("higher", is_lower, &["refuse-prepare"], Nothing),
        PossibleAnswer::new("last", |_| false, &[], Described("practice.described.unreported")),
    ],
    traps: &[Trap::new("all-slots", "reports-every-slot", is_higher)],
};

const PROPOSE: PracticeQuestion = PracticeQuestion {
    name: "propose",
    about: "propose",
    when: |view| !accepted(&view.own("accepted")).contains_key(&slot(view)) && !is_decided(view, slot(view)),
    heard: &[("heard-ballots", always)],
    objective: SERVED,
    answers: &[
        PossibleAnswer::new(
            "yes",
            |view| !is_lower(view),
            &["accept"],
            Described("practice.described.broken-promise"),
        ),
        PossibleAnswer::new("higher", is_lower, &["refuse-propose"], Nothing),
        PossibleAnswer::new("unprepared", |_| false, &[], Nothing),
        PossibleAnswer::new("gap", |_| false, &[], Nothing),
    ],
    traps: &[
        Trap::new("all-slots", "promise-covers-slot", is_lower),
        Trap::new("all-slots", "accepts-after-gap", |view| {
            let accepted = accepted(&view.own("accepted"));
            !is_lower(view) && (1..slot(view)).any(|it| !accepted.contains_key(&it) && !is_decided(view, it))
        }),
    ],
};

const REQUEST: PracticeQuestion = PracticeQuestion {
    name: "request",
    about: "request",
    // A proposer that has promised a higher ballot itself might as well give up.
    when: |view| phase(view).is_none_or(|(_, ballot)| view.own_ballot("promised") <= Some(ballot)),
    heard: &[
        ("heard-leads", leads),
        ("heard-prepares", |view| phase(view).is_some()),
        ("heard-idle", always),
    ],
    objective: SERVED,
    answers: &[
        PossibleAnswer::new("propose", leads, &["free-choice"], Described("practice.described.no-phase-1")),
        PossibleAnswer::new("prepare", |view| phase(view).is_none(), &["new-ballot"], UNSIMULATED)
            .instead(|view| leads(view).then_some(Described("practice.described.extra-round"))),
        PossibleAnswer::new(
            "wait",
            |view| phase(view).is_some() && !leads(view),
            &["request-waits"],
            Nothing,
        ),
    ],
    traps: &[
        Trap::new("stable-leader", "skips-phase-1", leads),
        Trap::new("stable-leader", "needs-phase-1", |view| !leads(view)),
    ],
};

const DECIDE: PracticeQuestion = PracticeQuestion {
    name: "decide",
    about: "decide",
    when: |view| !is_decided(view, slot(view)),
    heard: &[],
    objective: SERVED,
    answers: &[
        PossibleAnswer::new(
            "one",
            |view| is_next(view) && !is_decided(view, slot(view) + 1),
            &["execute"],
            UNSIMULATED,
        )
        .instead(|view| (!is_next(view)).then_some(Described("practice.described.out-of-order"))),
        PossibleAnswer::new(
            "more",
            |view| is_next(view) && is_decided(view, slot(view) + 1),
            &["execute"],
            Described("practice.described.out-of-order"),
        ),
        PossibleAnswer::new("none", |view| !is_next(view), &["hole"], Nothing),
    ],
    traps: &[
        Trap::new("slot-order", "next-slot", |view| is_next(view) && !is_decided(view, slot(view) + 1)),
        Trap::new("slot-order", "gap-closes", |view| is_next(view) && is_decided(view, slot(view) + 1)),
        Trap::new("slot-order", "gap-blocks", |view| !is_next(view)),
    ],
};

/// What a new leader proposes in a slot that it does not know to be decided.
const TAKEOVER: PracticeQuestion = PracticeQuestion {
    name: "takeover",
    about: "promise",
    when: |view| is_current_ballot(view) && completes_phase_1(view) && open_slot(view).is_some(),
    heard: &[("heard-promises", always)],
    objective: SERVED,
    answers: &[
        PossibleAnswer::new(
            "mine",
            |view| open_slot(view).is_some_and(|open| open.mine > open.theirs),
            &["adopt-highest"],
            UNSIMULATED,
        ),
        PossibleAnswer::new(
            "theirs",
            |view| open_slot(view).is_some_and(|open| open.theirs > open.mine),
            &["adopt-highest"],
            UNSIMULATED,
        ),
        PossibleAnswer::new(
            "free",
            |view| open_slot(view).is_some_and(OpenSlot::is_gap),
            &["fill-hole"],
            WithBugs(&["own-value"]),
        ),
        PossibleAnswer::new("skip", |_| false, &[], Described("practice.described.open-slot")),
    ],
    traps: &[
        Trap::new("takeover", "reported-slot", |view| open_slot(view).is_some_and(|open| !open.is_gap())),
        Trap::new("takeover", "unreported-slot", |view| open_slot(view).is_some_and(OpenSlot::is_gap)),
    ],
};

/// Every running node has applied as much as any other, and the last client has its answer.
const SERVED: Objective = Objective {
    reached: |run, _, _| {
        let up = run.config().all().map(|node| run.node(node)).filter(|node| node.up);
        let applied: Vec<Option<Datum>> = up.map(|node| node.field("last_applied")).collect();
        let is_told = run.clients().newest().next().is_some_and(|(_, request)| request.reply().is_some());
        is_told && applied.windows(2).all(|pair| pair[0] == pair[1])
    },
    text_key: "practice.slower.applied",
};
