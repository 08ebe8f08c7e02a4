//! Checks sentences about the slots of Multi-Paxos, and about forgotten decisions, against the trace.

use super::Claim;
use super::past::get;
use synod::model::{Datum, Event, FactSource, Facts};

/// The values that are chosen in a slot.
pub fn chosen(facts: &Facts, slot: u64) -> Vec<Datum> {
    let fact = facts.profile.facts.iter().find(|fact| fact.signature.name == "chosen").unwrap();
    let FactSource::SafetyHistory(read) = fact.source else { panic!("`chosen` is an outcome") };
    let value = |item| match item {
        Datum::Record(parts) if parts[0].1 == slot.into() => Some(parts[1].1.clone()),
        _ => None,
    };
    read(&facts.safety).items().unwrap().into_iter().filter_map(value).collect()
}

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let (run, value) = (claim.run, claim.value("value"));
    let (slot, own) = (|| claim.number("slot"), |facts: &Facts, name| get(facts, claim.node("node"), name));
    let since = |holds: &dyn Fn(&Facts) -> bool| run.exactly_since(claim.number("moment"), holds);
    let decided = |facts: &Facts| match own(facts, "decided") {
        Datum::Slots(slots) => slots.into_iter().find(|(it, _)| *it == slot()).map(|(_, value)| value),
        Datum::Nothing => None,
        value => Some(value),
    };
    let about_slot = || run.sent().filter(|it| it.field("slot") == Some(slot().into()));
    let was_proposed = || {
        about_slot().any(|it| it.kind().script_name == "propose" && it.field("value") == Some(value.clone()))
    };
    let in_phase = |phase: &'static str| {
        let expected = [("phase", phase.into()), ("ballot", claim.value("ballot"))];
        since(&|facts| matches!(own(facts, "proposer"), Datum::Record(parts) if parts.starts_with(&expected)))
    };
    Some(match &*claim.text.key {
        "why-not.did-apply" => {
            since(&|facts| matches!(own(facts, "last_applied"), Datum::Number(last) if last >= slot()))
        }
        "why-not.slot-known" => since(&|facts| decided(facts) == Some(value.clone())),
        "why-not.slot-untold" => {
            decided(run.now()).is_none()
                && chosen(run.now(), slot()).contains(&value)
                && since(&|facts| !chosen(facts, slot()).is_empty())
        }
        "why-not.slot-unsent" => !about_slot().any(|it| {
            it.to() == claim.node("node") && ["accepted", "decide"].contains(&it.kind().script_name)
        }),
        "why-not.slot-open" => chosen(run.now(), slot()).is_empty(),
        "why-not.slot-lost" => was_proposed() && chosen(run.now(), slot()).contains(&claim.value("other")),
        "why-not.slot-abandoned" => was_proposed() && chosen(run.now(), slot()).is_empty(),
        "why-not.decide-forgot" => {
            let crashed =
                run.step(claim.number("moment")).is_some_and(|it| matches!(it.event, Event::Crash(_)));
            crashed && since(&|facts| decided(facts).is_none())
        }
        "why.no-slot-accepted" => own(run.now(), "accepted") == Datum::Slots(Default::default()),
        "why.no-slot-known" => own(run.now(), "decided") == Datum::Slots(Default::default()),
        "why.proposer-leads" => in_phase("lead"),
        "why.proposer-prepares" => in_phase("prepare"),
        _ => return None,
    })
}
