//! The actions of a Paxos node.

use super::{Actions, Weight, receivers, sends};
use crate::model::{Activity, AnyEnvelope, Datum, Event, NodeFacts, UiText};
use crate::protocol::paxos::{Paxos, Proposal};
use crate::sim::Step;

pub fn actions(before: &NodeFacts, after: &NodeFacts, step: &Step, actions: &mut Actions) {
    let old: &Paxos = before.of();
    let new: &Paxos = after.of();

    if after.field("promised") != before.field("promised") {
        actions.detail(UiText::plain("what-if.sets-promise").with("ballot", after.field("promised")));
    }
    if new.accepted() != old.accepted() {
        actions.main(match new.accepted() {
            Some(proposal) => about_proposal("what-if.accepts", proposal),
            None => UiText::plain("what-if.clears-accepted"),
        });
    }

    // Later promises no longer matter, so a correct proposer may count them or not.
    let is_asking = before.status.doing == Activity::Asks;
    if is_asking
        && new.reported() != old.reported()
        && let Some(proposal) = new.reported()
    {
        actions.detail(about_proposal("what-if.notes-report", proposal));
    }
    for acceptor in new.promisers().iter().filter(|node| is_asking && !old.promisers().contains(*node)) {
        actions.main(UiText::plain("what-if.counts-promise").with("node", acceptor));
    }

    let decided = after.field("decided").unwrap_or(Datum::Nothing);
    if decided == Datum::Nothing {
        for acceptor in new.acceptances().iter().filter(|node| !old.acceptances().contains(*node)) {
            actions.main(UiText::plain("what-if.counts-acceptance").with("node", acceptor));
        }
    } else if before.field("decided").as_ref() != Some(&decided) {
        actions.main(UiText::plain("what-if.decides").with("value", decided));
    }

    if round(after) < round(before) {
        actions.main(UiText::plain("what-if.lowers-round").with("round", round(after)));
    }
    if matches!(step.event, Event::Restart(_)) && after.status.epoch > 0 && step.sent.is_empty() {
        actions.main(UiText::plain("what-if.resumes").with("round", after.status.epoch));
    }

    for message in &step.sent {
        send(&**message, step, actions);
    }
}

/// The highest round that a node has used.
fn round(node: &NodeFacts) -> u64 {
    if let Some(Datum::Number(round)) = node.field("highest_round") { round } else { 0 }
}

fn about_proposal(key: &'static str, (ballot, value): &Proposal) -> UiText {
    UiText::plain(key).with("ballot", *ballot).with("value", value)
}

fn send(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    let about = |key| {
        UiText::plain(key).with("ballot", message.field("ballot")).with("value", message.field("value"))
    };
    let reported = message.field("accepted_value").filter(|value| *value != Datum::Nothing);

    match message.kind().trace {
        "prepare" => actions.main(about("what-if.prepares").with("nodes", receivers(step, message))),
        "promise" if reported.is_none() => actions.main(about("what-if.promises")),
        "promise" => {
            let text = about("what-if.promises-and-reports").with("reported", reported);
            actions.main(text.with("earlier", message.field("accepted_ballot")));
        }
        "accept" => {
            actions.main(about("what-if.proposes"));
            actions.add(Weight::Choice, sends("Propose", step, message));
        }
        "accepted" => actions.detail(about("what-if.confirms")),
        "decide" => actions.add(Weight::Choice, sends("Decide", step, message)),
        _ => actions.main(about("what-if.rejects-ballot")),
    }
}

/// What a crash loses. The decision is only in memory, also in the unchanged protocol.
pub fn losses(before: &NodeFacts, after: &NodeFacts, actions: &mut Actions) {
    if after.field("promised") != before.field("promised") {
        actions.main(UiText::plain("what-if.loses-promise").with("ballot", before.field("promised")));
    }

    let accepted = before.of::<Paxos>().accepted();
    if after.of::<Paxos>().accepted() != accepted
        && let Some(proposal) = accepted
    {
        actions.main(about_proposal("what-if.loses-accepted", proposal));
    }
    if round(after) < round(before) {
        actions.main(UiText::plain("what-if.loses-round").with("round", round(before)));
    }
    if before.status.doing == Activity::Knows {
        actions.add(
            Weight::Choice,
            UiText::plain("what-if.loses-decision").with("value", before.field("decided")),
        );
    }
}
