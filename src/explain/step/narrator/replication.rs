//! The steps of primary-backup and active replication: which rules matter most, and which writes are at stake.
//!
//! See [narrators](crate::explain::step::narrator) for how a statement about a write is reworded.

use super::Narrator;
use crate::explain::step::{Statement, StepContext, StepDescription, Weight, event, nodes_where};
use crate::model::{Activity, Command, Datum, Event, Log, NodeFacts, NodeSet};
use crate::protocol::active;
use crate::protocol::passive::fields::{BACKUP_ACKS, ROLE, STORE, WRITE_COUNT, WRITES};
use crate::protocol::passive::message::UPDATE;
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::passive::rules::*;

pub(super) static PASSIVE_NARRATOR: Narrator = Narrator {
    surprises: &[&TAKE_OVER, &DEPOSED, &OLD_VIEW],
    weights: &[
        (Weight::Loss, &[&DEPOSED]),
        (Weight::Success, &[&TELL, &READ]),
        (Weight::Surprise, &[&NOT_PRIMARY]),
        (Weight::Change, &[&TAKE_OVER]),
        (Weight::Bookkeeping, &[&WAIT]),
        (Weight::Ignored, &[&HEARTBEAT, &STATE_KNOWN, &OLD_VIEW, &OLD_REPLY, &BACKUP_HAS]),
    ],
    setters: &[
        (&ROLE, &[&DEPOSED, &TAKE_OVER]),
        (&WRITE_COUNT, &[&EXECUTE, &TAKE_STATE]),
        (&STORE, &[&EXECUTE, &TAKE_STATE]),
        (&BACKUP_ACKS, &[&BACKUP_HAS]),
    ],
    refine_wording: refine_passive,
    add_context: add_passive_context,
    revise_outdated: drop_earlier_acks,
    ..Narrator::PLAIN
};

pub(super) static ACTIVE_NARRATOR: Narrator = Narrator {
    position: Some("place"),
    refine_wording: refine_active,
    add_context: explain_active_restart,
    ..Narrator::PLAIN
};

fn refine_active(description: &mut StepDescription) {
    description.names_sent_messages = description.follows(&active::rules::SEND_TO_ALL);
    name_conflicting_command(description);
}

/// Names the command that another replica has applied in the same place of its order.
fn name_conflicting_command(description: &mut StepDescription) {
    let conflict = description.step.violations.iter().find(|violation| violation.guarantee == "same_order");
    let Some(conflict) = conflict.cloned() else { return };

    if let Some(execution) = description.action_mut(&active::rules::EXECUTE) {
        execution.set("other", conflict.value("other")).set("rival", conflict.value("two"));
        execution.set_cause("rule.active.execute.conflict").set_answer("rule.because.active.execute");
    }
}

/// Says so if a replica starts up for the first time, or is behind the others.
fn explain_active_restart(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some(restart) = description.action_mut(&active::rules::RESTART) else { return };
    let node = restart.node();

    // A replica that went down before anything else happened is new to the cluster.
    let events = context.past().map(|(_, moment)| &moment.event);
    let mut up_to_crash = events.skip_while(|event| **event != Event::Crash(node));
    if up_to_crash.all(|event| matches!(event, Event::Crash(_))) {
        restart.set_outcome("event.restart.first");
    }

    let applied = |replica| context.cluster_after.node(replica).log().map(|log| log.last_index());
    if context.cluster_after.config().others(node).any(|other| applied(other) > applied(node)) {
        restart.set_consequence("rule.active.restart.missed");
    }
}

fn refine_passive(description: &mut StepDescription) {
    let Some((before, after)) = description.step.before_and_after.clone() else { return };

    description.refine_unsent_heartbeat(&HEARTBEAT);
    if let Some(write) = description.silent_action_mut(&EXECUTE) {
        write.set_cause("rule.passive.execute.alone").set_answer("rule.because.passive.execute");
    }

    // Another node may be the primary of a later view.
    if before.status.activity == Activity::Leading && matches!(description.step.event, Event::Crash(_)) {
        description.event.set("epoch", before.epoch).set_outcome("event.crash.in-view");
    }
    if after.status.activity == Activity::Leading
        && let Some(restart) = description.action_mut(&RESTART)
    {
        restart.set_consequence("rule.passive.restart.primary");
    }
    if let Some(update) = description.action_mut(&TAKE_STATE) {
        refine_update(update, &writes(&before), &writes(&after));
    }

    // An Ack for an earlier write is explained by itself. Otherwise it would seem to be about the write that still waits.
    let waiting_write = description.action_mut(&WAIT).map(|wait| wait.number("number"));
    if let Some(ack) = description.action_mut(&BACKUP_HAS)
        && Some(ack.number("number")) < waiting_write
    {
        // An Ack that a newer one has overtaken confirms nothing new.
        if before.read(BACKUP_ACKS.whole()) != after.read(BACKUP_ACKS.whole()) {
            ack.weight = Weight::Bookkeeping;
        }
        description.mark_minor(&[&WAIT]);
    }

    // The acknowledgment is the reply, so the reply needs no sentence of its own.
    let replies = std::mem::take(&mut description.acknowledged_commands);
    if let Some(acknowledgment) = description.action_mut(&TELL) {
        refine_acknowledgment(acknowledgment, &replies);
    }
}

/// Says which writes a backup loses by taking the primary's state, or that its writes stay the same.
fn refine_update(update: &mut Statement, old: &Log, new: &Log) {
    let lost = old.last_index() - old.common_prefix_len(new);
    if lost > 0 {
        let last_command = old.entry(old.last_index()).and_then(|entry| entry.command.clone());
        let outcome =
            if lost == 1 { "rule.passive.take-state.loses" } else { "rule.passive.take-state.loses-many" };
        update.set("count", lost).set("command", last_command);
        update.set_outcome(outcome).set_cause("rule.passive.take-state.lacks");
        update.weight = Weight::Loss;
    }
    if old == new {
        update.set_outcome("rule.passive.take-state.follows").set_cause("rule.passive.take-state.later");
    }
    update.set_answer("rule.because.passive.take-state");
}

/// Names the acknowledged write, and says how many backups the primary has waited for.
fn refine_acknowledgment(acknowledgment: &mut Statement, replies: &[Command]) {
    if let [command] = replies {
        acknowledgment.set("command", command).set_outcome("rule.passive.tell.one");
    }

    let required_acks = acknowledgment.number("count");
    let has_waited_for_all = acknowledgment.argument("count") == acknowledgment.argument("backups");
    if required_acks == 0 {
        acknowledgment.set_cause("rule.passive.tell.at-once").set_answer("rule.because.passive.tell-alone");
    } else if has_waited_for_all {
        acknowledgment.set_cause("rule.passive.tell.all").set_answer("rule.because.passive.tell-all");
    }
}

/// The writes that a node's state includes, in order.
fn writes(node: &NodeFacts) -> Log {
    node.read(WRITES.whole()).log().cloned().unwrap_or_default()
}

fn add_passive_context(description: &mut StepDescription, context: &StepContext<'_>) {
    name_silent_backups(description, context);
    if let Some(repetition) = description.action_mut(&STATE_KNOWN)
        && context.is_overtaken()
    {
        repetition.set_outcome("rule.passive.state-known.late");
    }
    if let Some(takeover) = description.action_mut(&TAKE_OVER) {
        event::explain_timeout(takeover, &UPDATE, context);
    }
}

/// Removes a primary's Acks up to the newest write of which the phase says whether that primary has answered it.
fn drop_earlier_acks(statements: &mut Vec<Statement>, _: &StepContext<'_>) {
    let answers = statements.iter().filter(|statement| statement.follows_any(&[&TELL, &WAIT]));
    let answered: Vec<_> = answers.map(|answer| (answer.node(), answer.number("number"))).collect();
    let is_covered = |ack: &Statement| {
        answered.iter().any(|(primary, number)| *primary == ack.node() && *number >= ack.number("number"))
    };
    statements.retain(|statement| !statement.follows(&BACKUP_HAS) || !is_covered(statement));
}

/// Names the backups that a waiting primary has not heard from.
fn name_silent_backups(description: &mut StepDescription, context: &StepContext<'_>) {
    let Some((_, primary)) = &description.step.before_and_after else { return };
    let Datum::PerNode(acknowledged) = primary.read(BACKUP_ACKS.whole()) else { return };
    let Some(wait) = description.action_mut(&WAIT) else { return };

    let nodes = NodeSet::full(context.cluster_after.config().nodes);
    let newest_write = wait.number("number");
    let silent = nodes_where(nodes, |node| node != wait.node() && acknowledged.get(node) < newest_write);
    wait.set("names", silent).set_cause("rule.passive.wait.missing");
}
