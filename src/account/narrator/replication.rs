//! The steps of primary-backup and active replication: which rules matter most, and which writes are at stake.

use super::Narrator;
use crate::account::{Account, Weight};
use crate::model::{Activity, Datum, Log, NodeFacts, NodeSet};
use crate::protocol::active;
use crate::protocol::passive::fields::{HEARD, WRITES};
#[allow(clippy::wildcard_imports, reason = "a narrator names most rules of its protocol")]
use crate::protocol::passive::rules::*;

pub(super) static PASSIVE_NARRATOR: Narrator = Narrator {
    weights: &[
        (Weight::Loss, &[&DEPOSED]),
        (Weight::Success, &[&TELL, &READ]),
        (Weight::Surprise, &[&NOT_PRIMARY]),
        (Weight::Tally, &[&WAIT]),
        (Weight::Ignored, &[&HEARTBEAT, &STATE_KNOWN, &OLD_VIEW, &OLD_REPLY, &BACKUP_HAS]),
    ],
    refine: refine_passive,
    place: |account, scene| name_silent_backups(account, scene.cluster.config().nodes),
    ..Narrator::PLAIN
};

pub(super) static ACTIVE_NARRATOR: Narrator = Narrator {
    refine: |account| account.names_sent_messages = account.follows(&active::rules::SEND_TO_ALL),
    ..Narrator::PLAIN
};

fn refine_passive(account: &mut Account) {
    let Some((before, after)) = account.step.change.clone() else { return };

    if after.status.doing == Activity::Leads
        && let Some(restart) = account.action(&RESTART)
    {
        restart.so("rule.passive.restart.primary");
    }

    let old = writes(&before);
    let lost = old.last_index() - old.common(&writes(&after));
    if lost > 0
        && let Some(update) = account.action(&TAKE_STATE)
    {
        let command = old.entry(old.last_index()).and_then(|entry| entry.command.clone());
        update.with("count", lost).with("command", command).because("rule.passive.take-state.lacks");
        update.told_as(if lost == 1 {
            "rule.passive.take-state.loses"
        } else {
            "rule.passive.take-state.loses-many"
        });
        update.weight = Weight::Loss;
    }

    if old == writes(&after)
        && let Some(update) = account.action(&TAKE_STATE)
    {
        update.told_as("rule.passive.take-state.follows").because("rule.passive.take-state.later");
    }

    // The acknowledgment is the reply.
    let replies = std::mem::take(&mut account.replies);
    if let Some(acknowledgment) = account.action(&TELL) {
        if let [command] = replies.as_slice() {
            acknowledgment.with("command", command).told_as("rule.passive.tell.one");
        }
        if acknowledgment.number("count") == 0 {
            acknowledgment.because("rule.passive.tell.at-once");
        } else if acknowledgment.value("count") == acknowledgment.value("backups") {
            acknowledgment.because("rule.passive.tell.all");
        }
    }
}

fn writes(node: &NodeFacts) -> Log {
    node.read(WRITES.whole()).log().cloned().unwrap_or_default()
}

/// Names the backups that a waiting primary has not heard from.
fn name_silent_backups(account: &mut Account, nodes: u8) {
    let heard = account.step.change.as_ref().map(|(_, after)| after.read(HEARD.whole()));
    let (Some(wait), Some(Datum::PerNode(heard))) = (account.action(&WAIT), heard) else { return };

    let is_silent = |node| node != wait.node() && heard.get(node) < wait.number("number");
    let silent = crate::account::those(NodeSet::full(nodes), is_silent);
    wait.with("names", silent).because("rule.passive.wait.missing");
}
