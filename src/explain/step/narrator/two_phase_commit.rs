//! The steps of two-phase commit: which rules matter most, and what survives a crash.
//!
//! See [narrators](crate::explain::step::narrator) for how a statement about a transaction is reworded.

use super::Narrator;
use crate::explain::step::{StepContext, StepDescription, Weight};
use crate::protocol::classify::is_rejection;
use crate::protocol::two_phase_commit::TwoPhaseCommit;
use crate::protocol::two_phase_commit::fields::DECISION;
use crate::protocol::two_phase_commit::message::INQUIRE;
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::two_phase_commit::rules::*;

pub(super) static NARRATOR: Narrator = Narrator {
    surprises: &[&LOCKED, &TOO_LITTLE, &ABORT, &PRESUME_ABORT],
    weights: &[
        // A single No decides the transaction.
        (Weight::Loss, &[&LOCKED, &TOO_LITTLE, &ABORT, &UNDO]),
        (Weight::Success, &[&COMMIT, &DO]),
        (Weight::Surprise, &[&NOT_COORDINATOR, &NO_TRANSACTION]),
        (Weight::Bookkeeping, &[&YES_MISSING, &DONE]),
        (Weight::Ignored, &[&ONCE]),
    ],
    position: Some("transaction"),
    refine_wording: refine,
    add_context,
    ..Narrator::PLAIN
};

fn refine(description: &mut StepDescription) {
    refine_repeated_no(description);
    refine_restart(description);
}

/// A repeated request is said to be ignored, except that a participant repeats its No.
fn refine_repeated_no(description: &mut StepDescription) {
    let says_no = description.step.sent.iter().any(|message| is_rejection(&**message));
    if says_no && let Some(repeated) = description.action_mut(&ONCE) {
        repeated
            .set_outcome("rule.two-phase-commit.once.repeats-no")
            .set_cause("rule.two-phase-commit.once.seen");
    }
}

/// Explains a restart by what the node finds on its disk: a decision, or a transaction that it has prepared.
fn refine_restart(description: &mut StepDescription) {
    let decision = description.step.before_and_after.as_ref().map(|(_, after)| after.read(DECISION.whole()));
    if decision.is_some_and(|decision| decision.is_truthy())
        && let Some(restart) = description.action_mut(&RESTART)
    {
        restart.set_cause("rule.two-phase-commit.restart.committed");
    }

    let Some((_, after)) = StepDescription::states::<TwoPhaseCommit>(&description.step) else { return };
    let prepared = after.transaction_in_doubt();
    let is_participant = !after.is_coordinator();
    let Some(restart) = description.action_mut(&RESTART) else { return };
    if let Some(transaction) = prepared {
        restart.set("transaction", transaction).set_cause("rule.two-phase-commit.restart.in-doubt");
    } else if is_participant {
        restart.set_cause("rule.two-phase-commit.restart.idle");
    }
}

fn add_context(description: &mut StepDescription, context: &StepContext<'_>) {
    explain_yes_vote(description, context);
    explain_undecided_transactions(description, context);
    explain_unpersisted_commit(description, context);
    explain_repeated_inquiry(description, context);
}

/// Says so if the coordinator has lost a commit in its crash.
fn explain_unpersisted_commit(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(restart) = description.action_mut(&RESTART) else { return };
    if context.has_bug(&TELL_BEFORE_WRITE) != Some(true) {
        return;
    }
    let Some(before) = context.before_crash(restart.node()) else { return };
    let after = context.cluster_after.node(restart.node());

    if let Some(transaction) = before.state_as::<TwoPhaseCommit>().commit_missing_in(after.state_as()) {
        restart.set("transaction", transaction).set_cause("rule.two-phase-commit.restart.unpersisted");
    }
}

/// Says so if a participant has asked for this outcome before.
fn explain_repeated_inquiry(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(inquiry) = description.action_mut(&IN_DOUBT) else { return };
    let last_about_it = context.sent_earlier().find(|message| {
        message.from() == inquiry.node()
            && message.field("transaction").as_ref() == Some(inquiry.argument("transaction"))
    });

    if last_about_it.is_some_and(|message| *message.kind() == INQUIRE) {
        inquiry.set_outcome("rule.two-phase-commit.in-doubt.again");
    }
}

/// Says whether a yes vote survives a crash, unless the injected bugs are secret.
fn explain_yes_vote(description: &mut StepDescription, context: &StepContext<'_>) {
    if let Some(vote) = description.action_mut(&YES)
        && let Some(forgets) = context.has_bug(&FORGET_YES)
    {
        if forgets {
            vote.set_consequence("rule.two-phase-commit.yes.volatile");
        } else {
            vote.set_consequence("rule.two-phase-commit.yes.persisted");
            vote.set_answer("rule.because.two-phase-commit.yes");
        }
    }
}

/// Says that a restarted coordinator will never commit the transaction that was open at its crash, nor any other of which
/// it has recorded only the beginning.
fn explain_undecided_transactions(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(restart) = description.action_mut(&RESTART) else { return };
    let newest = context
        .before_crash(restart.node())
        .and_then(|node| node.state_as::<TwoPhaseCommit>().newest_open_transaction());
    if let Some(transaction) = newest {
        restart.set("transaction", transaction).set_cause("rule.two-phase-commit.restart.undecided");
    }

    if context
        .cluster_after
        .node(restart.node())
        .state_as::<TwoPhaseCommit>()
        .undecided_transactions()
        .any(|number| Some(number) != newest)
    {
        restart.set_consequence("rule.two-phase-commit.restart.presumes");
    }
}
