//! Checks the answers to `why answer` and `why chosen` against the trace.

use super::{Claim, Question};
use synod::explain::why::Subject;
use synod::model::{Datum, Event, FactSource, Facts, RequestStatus};

/// The chosen values, without their slots.
pub fn chosen(facts: &Facts) -> Vec<Datum> {
    let fact = facts.profile.facts.iter().find(|fact| fact.signature.name == "chosen").unwrap();
    let FactSource::SafetyHistory(read) = fact.source else { panic!("`chosen` is an outcome") };
    let value = |item| if let Datum::Record(parts) = item { parts[1].1.clone() } else { item };
    read(&facts.safety).items().unwrap().into_iter().map(value).collect()
}

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let (run, key) = (claim.run, &*claim.text.key);
    if key == "why.chosen" {
        let now = chosen(run.now());
        let is_listed = claim.value("values") == Datum::List(now.clone());
        let count = |facts: &Facts| chosen(facts).iter().filter(|it| **it == claim.value("value")).count();
        let moment = claim.number("moment") as usize;
        let is_last = moment == 0 || count(&run.states[moment - 1]) < count(run.now());
        return Some(
            is_listed && is_last && run.exactly_since(claim.number("moment"), |facts| chosen(facts) == now),
        );
    }
    if key == "why.request-abandoned" || key == "why-not.abandoned-crash" {
        let moment = claim.number("moment") as usize;
        let request = |at: usize| run.states[at].clients.get(claim.number("number") - 1);
        let is_crash = run.steps[moment - 1].event == Event::Crash(claim.node("node"));
        let was_pending = request(moment - 1).is_none_or(|it| matches!(it.status, RequestStatus::Pending));
        let is_abandoned = matches!(request(moment)?.status, RequestStatus::Unknown);
        return Some(was_pending && is_abandoned && is_crash == key.ends_with("crash"));
    }
    let Question::Why(Subject::ClientReply { request: number }) = claim.question else { return None };
    let is = |facts: &Facts, kind: fn(&RequestStatus) -> bool| {
        facts.clients.get(number - 1).is_some_and(|it| kind(&it.status))
    };
    let is_at_node = || run.now().clients.get(number - 1).is_some_and(|it| it.node == claim.node("node"));
    let happened = |kind: fn(&RequestStatus) -> bool| {
        let moment = claim.number("moment");
        run.step(moment).is_some_and(|step| step.node == Some(claim.node("node")))
            && run.exactly_since(moment, |facts| is(facts, kind))
    };
    Some(match key {
        "why.no-request" => *number > claim.number("count") && run.now().clients.get(number - 1).is_none(),
        "why.request-answered" => happened(|answer| matches!(answer, RequestStatus::Acknowledged(_))),
        "why.request-rejected" => happened(|answer| matches!(answer, RequestStatus::Refused(_))),
        "why.request-pending" => {
            is_at_node() && is(run.now(), |answer| matches!(answer, RequestStatus::Pending))
        }
        _ => return None,
    })
}
