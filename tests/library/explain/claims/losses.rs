//! Checks sentences about restarts, lost disks, given states and unacknowledged writes against the trace.

use super::past::get;
use super::runs::Run;
use super::{Claim, slots};
use synod::model::{Datum, Event, Facts, NodeId, RequestStatus, UiText};

/// The sentences that say what a node did in a step.
const ACTIONS: [&str; 8] = [
    "why.vote-is",
    "why.promise-is",
    "why.accepted-at-is",
    "why.executed-at-is",
    "why-not.voted-itself",
    "why-not.did-commit",
    "why-not.did-refuse",
    "why-not.did-abort",
];

/// Whether a node did what a sentence says that it did, rather than finding it on its disk.
pub fn names_an_action(claim: &Claim<'_>) -> bool {
    let acts = |event: &Event| {
        matches!(event, Event::Deliver(_) | Event::Timeout(..) | Event::Request(..) | Event::Admin(..))
    };
    !ACTIONS.contains(&&*claim.text.key)
        || claim.run.step(claim.number("moment")).is_none_or(|step| acts(&step.event))
}

/// Whether a client waits for a node to acknowledge a write.
pub fn is_pending(facts: &Facts, node: NodeId, write: u64) -> bool {
    let mut requests = facts.clients.newest_first().map(|(_, request)| request);
    requests
        .any(|it| matches!(it.status, RequestStatus::Pending) && (it.node, it.ticket.index) == (node, write))
}

/// The values that the acceptors held in the initial state, for one slot of a log.
fn initial_values(run: &Run, slot: Option<u64>) -> Vec<Datum> {
    let value = |node: NodeId| match (slot, get(&run.states[0], node, "accepted")) {
        (Some(slot), Datum::Slots(slots)) => slots.into_iter().find_map(|(own, proposal)| match proposal {
            Datum::Record(parts) if own == slot => Some(parts[1].1.clone()),
            _ => None,
        }),
        _ => Some(get(&run.states[0], node, "accepted_value")).filter(|value| *value != Datum::Nothing),
    };
    run.now().config.node_ids().filter_map(value).collect()
}

/// Whether a majority began with the same value, which may then have been chosen before the run.
fn has_majority(run: &Run, slot: Option<u64>) -> bool {
    let values = initial_values(run, slot);
    values
        .iter()
        .any(|value| values.iter().filter(|other| *other == value).count() >= run.now().config.quorum())
}

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let (run, now) = (claim.run, claim.run.now());
    let (node, event) = (|| claim.node("node"), || &run.step(claim.number("moment")).unwrap().event);
    let log = |name| run.node(claim.node(name)).log().unwrap();
    Some(match &*claim.text.key {
        "why-not.wiped" => *event() == Event::Wipe(node()),
        "why-not.restored" => matches!(event(), Event::Restore(own, _) if *own == node()),
        "why-not.has-log" => {
            log("from").entries().into_iter().all(|(index, entry)| log("node").entry(index) == Some(&entry))
        }
        "why-not.no-proposal" => match get(now, node(), "proposer") {
            Datum::Record(parts) => parts[0].1 != "propose".into() || parts[2].1 != claim.value("value"),
            _ => true,
        },
        "why-not.not-pending" => !is_pending(now, node(), claim.number("index")),
        "why-not.acks-missing" => {
            let has_acknowledged = |backup: NodeId| {
                let delivered = run.steps.iter().rev().take_while(|step| step.event != Event::Crash(node()));
                let delivered = delivered.filter(|step| matches!(step.event, Event::Deliver(_)));
                delivered.filter_map(|step| step.message.as_deref()).any(|it| {
                    (it.from(), it.to(), it.kind().script_name, it.epoch()) == (backup, node(), "update-reply", run.node(node()).epoch)
                        && matches!(it.field("number"), Some(Datum::Number(number)) if number >= claim.number("index"))
                })
            };
            let confirmed = now.config.others(node()).filter(|it| has_acknowledged(*it)).count() as u64;
            is_pending(now, node(), claim.number("index"))
                && confirmed < claim.number("count")
                && now
                    .config
                    .others(node())
                    .all(|it| claim.nodes("nodes").contains(it) != has_acknowledged(it))
        }
        "why-not.later-view" => {
            run.node(claim.node("other")).epoch == claim.number("view")
                && run.node(node()).epoch < claim.number("view")
        }
        "health.leads-paused" => run.node(node()).paused && now.leaders().any(|leader| leader.id == node()),
        "given.chosen-unknown" => {
            has_majority(run, None) || (1..=3).any(|slot| has_majority(run, Some(slot)))
        }
        "given.slot-unknown" => {
            has_majority(run, Some(claim.number("slot")))
                && slots::chosen(now, claim.number("slot")).is_empty()
        }
        _ => return None,
    })
}

/// An answer about entries or a record that a node lacks must name the wipe of its disk.
pub fn check_wipe_is_named(run: &Run, word: &str, values: &[Datum], sentences: &[UiText]) {
    let has = |key: &str| sentences.iter().any(|text| text.key == key);
    let Some(Datum::Node(node)) = values.first() else { return };
    let lacks = match word {
        "append" => values[0] != values[1] && !has("why-not.has-log"),
        "outcome" => ["why-not.no-transaction", "why-not.record-lost"].contains(&&*sentences[0].key),
        _ => false,
    };
    if lacks && run.steps.iter().any(|step| step.event == Event::Wipe(*node)) {
        assert!(has("why-not.wiped") || has("why-not.restored"), "{sentences:?}\n{}", run.session.script());
    }
}

/// What an answer must not deny about the time before a given state. Returns the name of each check with its result.
pub fn check_answer(run: &Run, sentences: &[UiText]) -> Vec<(&'static str, bool)> {
    let mut checks = Vec::new();
    // In these runs, a majority that begins with one value has the highest ballots.
    for text in sentences.iter().filter(|_| run.is_given) {
        let slot = text.arguments.iter().find_map(|(name, value)| match value {
            Datum::Number(slot) if *name == "slot" => Some(*slot),
            _ => None,
        });
        if ["why-not.nothing-chosen", "why-not.slot-open", "why-not.slot-abandoned"].contains(&&*text.key) {
            checks.push(("an earlier choice is not denied", !has_majority(run, slot)));
        }
    }
    checks
}
