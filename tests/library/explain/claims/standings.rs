//! Checks the sentences that answers take from the status of a round, and those about who is a voter.

use super::Claim;
use super::past::get;
use crate::common::options;
use crate::screen::picture::overview::voter_sets;
use synod::model::{AnyEnvelope, Datum, Event, NodeId};
use synod::search::exact::ItemVerdict;

/// Whether the sentence is true; `None` if it is of another kind.
pub fn holds(claim: &Claim<'_>) -> Option<bool> {
    let run = claim.run;
    let owner = || claim.node("node");
    let each = |holds: &dyn Fn(NodeId) -> bool| claim.nodes("names").iter().all(holds);
    let lists =
        |node, field| matches!(get(run.now(), node, field), Datum::Nodes(set) if set.contains(owner()));
    let delivered = |from: NodeId, to: NodeId| {
        let deliveries = run.steps.iter().filter(|step| matches!(step.event, Event::Deliver(_)));
        deliveries.filter(move |step| step.message.as_deref().is_some_and(|it| is_between(it, from, to)))
    };
    let is_in_flight = |from, to, held| {
        run.now().messages.iter().any(|flight| is_between(&*flight.message, from, to) && flight.held == held)
    };
    let has_received = |kind: &str| {
        let has_replied = |voter: &NodeId| {
            let is_own_copy = kind == "append-reply" && *voter == owner();
            is_own_copy
                || delivered(*voter, owner())
                    .any(|step| step.message.as_ref().unwrap().kind().script_name == kind)
        };
        let voters = if kind == "append-reply" {
            voter_sets(run.node(owner()))[0]
        } else {
            options::acceptors(run.now())
        };
        claim.number("have") <= voters.iter().filter(has_replied).count() as u64
            && claim.number("needed") == voters.len() as u64 / 2 + 1
    };

    Some(match &*claim.text.key {
        "round.has-promises" => has_received("promise"),
        "round.has-acceptances" => has_received("accepted"),
        "round.has-copies" | "round.has-confirmations" | "round.has-joint" => has_received("append-reply"),
        "round.has-with-bug" => !run.now().injected_bugs.is_empty(),
        "round.request-in-flight" => each(&|voter| is_in_flight(owner(), voter, false)),
        "round.request-delayed" => each(&|voter| is_in_flight(owner(), voter, true)),
        "round.reply-in-flight" => each(&|voter| is_in_flight(voter, owner(), false)),
        "round.reply-delayed" => each(&|voter| is_in_flight(voter, owner(), true)),
        "round.refused" => each(&|voter| {
            delivered(owner(), voter).any(|step| step.sent.iter().any(|reply| is_refusal(&**reply)))
        }),
        "round.unconfirmed" => each(&|voter| delivered(owner(), voter).next().is_some()),
        "round.uncounted" => each(&|voter| delivered(voter, owner()).next().is_some()),
        "round.not-asked" => run.is_given || each(&|voter| !has_sent_whole_log(claim, voter)),
        "why-not.outside" => {
            !lists(claim.node("leader"), "members") && !lists(claim.node("leader"), "learners")
        }
        "why-not.voter-elsewhere" => each(&|other| lists(other, "members")),
        "why.still-possible" => claim.value("values").items()?.iter().all(|value| {
            // `outlook` tries to refute these verdicts.
            run.session.exact_outlook().unwrap().verdicts.iter().any(|finding| {
                let ItemVerdict::Value(found) = finding else { return false };
                Datum::from(found.value.clone().flatten()) == *value && finding.has_witness_run()
            })
        }),
        _ => return None,
    })
}

fn is_between(message: &dyn AnyEnvelope, from: NodeId, to: NodeId) -> bool {
    (message.from(), message.to()) == (from, to)
}

fn is_refusal(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    ["refuse", "no"].contains(&kind.script_name)
        || message.field(kind.outcome_field) == Some(Datum::Flag(false))
}

/// Whether a node has sent a voter a message of its current term that leaves out none of its entries.
fn has_sent_whole_log(claim: &Claim<'_>, voter: NodeId) -> bool {
    let owner = claim.run.node(claim.node("node"));
    let Some(log) = owner.log() else { return true };
    let mut sent =
        claim.run.sent().filter(|it| is_between(*it, owner.id, voter) && it.epoch() == owner.epoch);
    sent.any(|message| message.field("entries").is_some_and(|it| it.last_index() >= log.last_index()))
}
