//! Describes a step of a Paxos node as actions, by comparing its state before and after.
//!
//! An [`Action`] is a phrase such as "accepts X in ballot 2.n1".
//!
//! [`Action`]: crate::experiments::what_if::actions::Action

use super::{Actions, receivers, sends};
use crate::model::{Activity, AnyEnvelope, Datum, Event, NodeFacts, UiText};
use crate::protocol::paxos::{Paxos, Proposal, fields};
use crate::sim::Step;

/// Adds what the node did in each of its roles, and the messages that it sent.
pub fn describe_step(before: &NodeFacts, after: &NodeFacts, step: &Step, actions: &mut Actions) {
    describe_acceptor(before, after, actions);

    // Promises after phase 1 no longer matter, so a correct proposer may count them or not.
    let was_in_phase_1 = before.activity() == Activity::Campaigning;
    if was_in_phase_1 {
        describe_phase_1(before.state_as(), after.state_as(), actions);
    }
    describe_learner(before, after, actions);

    if highest_round(after) < highest_round(before) {
        actions.add_main(UiText::plain("what-if.lowers-round").with("round", highest_round(after)));
    }

    // A proposer that has a round after a restart, without having sent Prepare, is using an old one.
    let resumes_old_round =
        matches!(step.event, Event::Restart(_)) && after.status.epoch > 0 && step.sent.is_empty();
    if resumes_old_round {
        actions.add_main(UiText::plain("what-if.resumes").with("round", after.status.epoch));
    }

    for message in &step.sent {
        describe_message(&**message, step, actions);
    }
}

fn describe_acceptor(before: &NodeFacts, after: &NodeFacts, actions: &mut Actions) {
    let promised = after.field(fields::PROMISED.name);
    if promised != before.field(fields::PROMISED.name) {
        actions.add_detail(UiText::plain("what-if.sets-promise").with("ballot", promised));
    }

    let accepted = after.state_as::<Paxos>().accepted();
    if accepted != before.state_as::<Paxos>().accepted() {
        let text = match accepted {
            Some(proposal) => about_proposal("what-if.accepts", proposal),
            None => UiText::plain("what-if.clears-accepted"),
        };
        actions.add_main(text);
    }
}

/// Adds the promises that a proposer has counted, and a new highest report among them.
fn describe_phase_1(before: &Paxos, after: &Paxos, actions: &mut Actions) {
    if after.highest_reported() != before.highest_reported()
        && let Some(proposal) = after.highest_reported()
    {
        actions.add_detail(about_proposal("what-if.notes-report", proposal));
    }

    for acceptor in after.promisers().iter() {
        if !before.promisers().contains(acceptor) {
            actions.add_main(UiText::plain("what-if.counts-promise").with("node", acceptor));
        }
    }
}

/// Adds the acceptances that a node without a decision has counted, or else its new decision.
fn describe_learner(before: &NodeFacts, after: &NodeFacts, actions: &mut Actions) {
    let decided = after.field(fields::DECIDED.name).unwrap_or(Datum::Nothing);
    if decided == Datum::Nothing {
        let already_counted = before.state_as::<Paxos>().acceptances();
        for acceptor in after.state_as::<Paxos>().acceptances().iter() {
            if !already_counted.contains(acceptor) {
                actions.add_main(UiText::plain("what-if.counts-acceptance").with("node", acceptor));
            }
        }
    } else if before.field(fields::DECIDED.name).as_ref() != Some(&decided) {
        actions.add_main(UiText::plain("what-if.decides").with("value", decided));
    }
}

fn describe_message(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    match message.kind().trace_name {
        "prepare" => {
            let text = about_message("what-if.prepares", message);
            actions.add_main(text.with("nodes", receivers(step, message)));
        }
        "promise" => actions.add_main(promise_text(message)),
        "accept" => {
            actions.add_main(about_message("what-if.proposes", message));
            actions.add_choice(sends("Propose", step, message));
        }
        "accepted" => actions.add_detail(about_message("what-if.confirms", message)),
        "decide" => actions.add_choice(sends("Decide", step, message)),
        // The only other message is the rejection of a ballot.
        _ => actions.add_main(about_message("what-if.rejects-ballot", message)),
    }
}

fn promise_text(promise: &dyn AnyEnvelope) -> UiText {
    match promise.field("accepted_value") {
        None | Some(Datum::Nothing) => about_message("what-if.promises", promise),
        Some(reported) => about_message("what-if.promises-and-reports", promise)
            .with("reported", reported)
            .with("earlier", promise.field("accepted_ballot")),
    }
}

/// Adds the state that a crash loses.
pub fn describe_crash(before: &NodeFacts, after: &NodeFacts, actions: &mut Actions) {
    if after.field(fields::PROMISED.name) != before.field(fields::PROMISED.name) {
        actions.add_main(
            UiText::plain("what-if.loses-promise").with("ballot", before.field(fields::PROMISED.name)),
        );
    }

    let accepted = before.state_as::<Paxos>().accepted();
    if after.state_as::<Paxos>().accepted() != accepted
        && let Some(proposal) = accepted
    {
        actions.add_main(about_proposal("what-if.loses-accepted", proposal));
    }

    if highest_round(after) < highest_round(before) {
        actions.add_main(UiText::plain("what-if.loses-round").with("round", highest_round(before)));
    }

    // The unchanged protocol also keeps the decision only in memory.
    if before.activity() == Activity::Decided {
        actions.add_choice(
            UiText::plain("what-if.loses-decision").with("value", before.field(fields::DECIDED.name)),
        );
    }
}

/// The highest round that a node has used.
fn highest_round(node: &NodeFacts) -> u64 {
    match node.field(fields::ROUND.name) {
        Some(Datum::Number(round)) => round,
        _ => 0,
    }
}

fn about_proposal(key: &'static str, (ballot, value): &Proposal) -> UiText {
    UiText::plain(key).with("ballot", *ballot).with("value", value)
}

fn about_message(key: &'static str, message: &dyn AnyEnvelope) -> UiText {
    UiText::plain(key).with("ballot", message.field("ballot")).with("value", message.field("value"))
}
