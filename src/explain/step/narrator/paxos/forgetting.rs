//! Says so if an acceptor of Paxos or Multi-Paxos acts against what it has forgotten.
//!
//! Such a step follows the rules, given what is on the acceptor's disk. Its usual wording would hide that this is where
//! a lost disk or an injected bug does its harm. The acceptor's earlier messages show what it has lost.

use crate::explain::step::context::Loss;
use crate::explain::step::{Statement, StepContext, StepDescription, Weight};
use crate::model::{AnyEnvelope, Datum, NodeId};
use crate::protocol::multi_paxos::rules as multi;
use crate::protocol::paxos::message::{ACCEPTED, PROMISE};
use crate::protocol::paxos::rules;
use crate::protocol::paxos::safety_history::paxos_record;

/// How many steps are searched for a promise, so that explaining an acceptance takes no longer as the run grows.
const MAX_STEPS: usize = 200;

/// Rewords a promise that reports nothing, and an acceptance, if the node has lost what would have changed them.
pub(super) fn explain(description: &mut StepDescription, context: &StepContext<'_>) {
    if let Some(promise) = description.action_mut(&rules::PROMISE)
        && let Some(value) = last_accepted_value(promise.node(), context)
    {
        explain_empty_promise(promise, value, context);
    }

    if let Some(promise) = description.action_mut(&multi::PROMISE)
        && *promise.argument("accepted") == Datum::Slots(Default::default())
        && let Some(accepted) = last_acceptance(promise.node(), context)
    {
        explain_empty_promise(promise, accepted.field("value").into(), context);
    }

    for rule in [&rules::ACCEPT, &rules::ACCEPT_RAISES, &multi::ACCEPT] {
        if let Some(acceptance) = description.action_mut(rule) {
            explain_broken_promise(acceptance, context);
        }
    }
}

/// The value of the highest ballot that a node has ever accepted in single-decree Paxos.
fn last_accepted_value(node: NodeId, context: &StepContext<'_>) -> Option<Datum> {
    let mut last_accepted = None;
    paxos_record(context.safety_before).accepted.for_each(|_, proposals| {
        if let Some((value, _)) = proposals.iter().find(|(_, voters)| voters.contains(node)) {
            last_accepted = Some(value.into());
        }
    });
    last_accepted
}

/// The latest Accepted that a node has sent before this step.
fn last_acceptance<'a>(node: NodeId, context: &StepContext<'a>) -> Option<&'a dyn AnyEnvelope> {
    context.sent_earlier().find(|message| message.from() == node && *message.kind() == ACCEPTED)
}

/// Says how an acceptor has lost a value that it should report.
fn explain_empty_promise(promise: &mut Statement, value: Datum, context: &StepContext<'_>) {
    let key = match context.loss_since(promise.node(), |message| *message.kind() == ACCEPTED) {
        Loss::InCrash => "rule.paxos.promise.lost-in-crash",
        Loss::WithDisk => "rule.paxos.promise.lost-with-disk",
        Loss::Otherwise => "rule.paxos.promise.lost",
    };
    promise.set("value", value).set_cause(key);
    promise.weight = Weight::Surprise;
}

/// Says so if an acceptor had promised to reject the ballot that it accepts.
fn explain_broken_promise(acceptance: &mut Statement, context: &StepContext<'_>) {
    let Datum::Ballot(ballot) = *acceptance.argument("ballot") else { return };
    let is_higher_promise = |message: &dyn AnyEnvelope| {
        *message.kind() == PROMISE
            && matches!(message.field("ballot"), Some(Datum::Ballot(promised)) if promised > ballot)
    };

    let node = acceptance.node();
    let mut recent = context.past().take(MAX_STEPS).flat_map(|(_, moment)| &moment.summary.sent);
    let Some(promise) = recent.find(|message| message.from() == node && is_higher_promise(&***message))
    else {
        return;
    };

    let key = match context.loss_since(node, is_higher_promise) {
        Loss::InCrash => "rule.paxos.accept.lost-in-crash",
        Loss::WithDisk => "rule.paxos.accept.lost-with-disk",
        Loss::Otherwise => "rule.paxos.accept.lost",
    };
    acceptance.set("earlier", promise.field("ballot")).set_cause(key);
    acceptance.weight = Weight::Surprise;
}
