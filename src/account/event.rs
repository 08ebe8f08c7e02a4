//! Describes an event itself, such as a delivery or a crash, apart from what a node does about it.
//!
//! [`statement`] is the form that an account ranks with the node's actions. [`describe`] and [`sent`] are the full
//! sentences that come before and after those actions.
//!
//! A text is a [`UiText`]: the key of an entry in the message catalog, with named arguments. Message types are
//! matched by their names in scripts (`line`).

use super::sentence::{self, reference_catalog};
use super::statement::Detail;
use super::{Account, Form, Scene, Statement, Weight, nodes_where};
use crate::catalog::PROTOCOLS;
use crate::history::MomentId;
use crate::i18n::MessageCatalog;
use crate::model::store::is_unsupported_update;
use crate::model::text::{grouped, join};
use crate::model::{
    AdminCommand, AnyEnvelope, Ballot, Command, Datum, Ends, Event, Groups, Link, MessageKind, NodeFacts,
    NodeSet, Profile, TimeRange, UiText, Violation, labels,
};
use crate::protocol::news::{Reply, is_rejection};
use crate::sim::Step;

/// Why a dropped message could not have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    ReceiverDown,
    LinkDown,
    LossyNetwork,
}

impl Obstacle {
    /// The obstacle in a step, or `None` if its message could have arrived.
    pub fn of(step: &Step) -> Option<Obstacle> {
        Some(match &*step.lost.as_ref()?.key {
            crate::sim::RECEIVER_DOWN => Obstacle::ReceiverDown,
            crate::sim::RANDOM_LOSS => Obstacle::LossyNetwork,
            _ => Obstacle::LinkDown,
        })
    }
}

/// The catalog key of the noun for a reply, such as a vote or a rejection.
fn reply_noun(message: &dyn AnyEnvelope) -> Option<&'static str> {
    let (if_agrees, if_rejects) = match Reply::of(message)? {
        Reply::Vote => ("account.vote", "account.refusal"),
        Reply::PreVote => ("account.pre-vote", "account.refusal"),
        Reply::Acknowledgment => ("account.acknowledgment", "account.rejection"),
        Reply::Promise => ("account.promise", "account.rejection"),
        Reply::Acceptance => ("account.acceptance", "account.rejection"),
        Reply::TransactionVote => ("account.yes", "account.no"),
        Reply::Done => ("account.done", "account.done"),
        Reply::Inquiry => ("account.inquiry", "account.inquiry"),
    };
    Some(if is_rejection(message) { if_rejects } else { if_agrees })
}

pub(super) fn is_request(event: &Event) -> bool {
    matches!(event, Event::Request(..) | Event::Read(..) | Event::Again(..))
}

/// The catalog key of the name of a violated guarantee.
pub(crate) fn guarantee(violation: &Violation) -> String {
    format!("guarantee.{}.name", violation.guarantee)
}

/// The event of a step as a statement.
pub(super) fn statement(step: &Step) -> Statement {
    if let Some(message) = step.message() {
        return message_statement(step, message);
    }

    let weight = match step.event {
        Event::Fire(..) | Event::Turn(_) => Weight::Ignored,
        Event::Crash(_) | Event::Wipe(_) | Event::Restore(..) => Weight::Loss,
        Event::Cut(_) | Event::Partition(_) | Event::Break(_) => Weight::Loss,
        _ => Weight::Change,
    };
    let mut statement = Statement::new(text_of_step(step), weight);

    // A partition and the crash of a leader have wordings of their own.
    if let Event::Partition(Groups(groups)) = &step.event {
        // The picture has the sides in this order.
        let mut groups = groups.clone();
        groups.sort_by_key(|group| group.iter().next());

        if let [first, second] = groups[..] {
            statement.wording =
                UiText::plain("event.partition-in-two").with("one", first).with("other", second);
        } else if groups.len() > 2 {
            let text = UiText::plain("event.partition-in-many").with("count", groups.len());
            statement.wording = text.with("groups", Groups(groups).to_string());
        }
    }
    // A menu offers a bug by its title, and the status line shows its name.
    if let Event::Break(bug) = &step.event {
        let title = format!("bug.{}.title", bug.name);
        if reference_catalog().has(&title) {
            statement.set("kind", title).set_outcome("event.break.titled");
        }
    }
    if let (Event::Crash(_), Some((before, _))) = (&step.event, &step.change)
        && before.status.office().is_some()
    {
        statement.set("role", before.status.word).set_outcome("event.crash.in-office");
    }
    statement
}

/// What the network did with a message.
fn message_statement(step: &Step, message: &dyn AnyEnvelope) -> Statement {
    let (key, weight) = match (&step.event, Obstacle::of(step)) {
        (Event::Drop(_), None) if message.from() == message.to() => ("account.dropped-own", Weight::Change),
        (Event::Drop(_), None) => ("account.dropped", Weight::Change),
        (Event::Drop(_), Some(Obstacle::LossyNetwork)) => ("account.lost-at-random", Weight::Surprise),
        (Event::Drop(_), Some(Obstacle::LinkDown)) => ("account.cut-off", Weight::Ignored),
        (Event::Drop(_), Some(Obstacle::ReceiverDown)) if message.from() != message.to() => {
            ("account.undeliverable", Weight::Ignored)
        }
        // The node sent the message to itself, and then went down.
        (Event::Drop(_), Some(Obstacle::ReceiverDown)) => match message.kind().line {
            "propose" => ("account.own-proposal", Weight::Ignored),
            "command" => ("account.own-command", Weight::Ignored),
            _ => ("account.own-message", Weight::Ignored),
        },
        (Event::Duplicate(_), _) => ("account.duplicated", Weight::Change),
        (Event::Hold(_), _) => ("account.delayed", Weight::Change),
        (Event::Release(_), _) => ("account.released", Weight::Change),
        // The remaining event with a message is its delivery.
        _ => ("account.arrives", Weight::Ignored),
    };
    let mut statement = Statement::new(UiText { key: key.into(), values: sentence_values(message) }, weight);

    if let Some(noun) = reply_noun(message) {
        statement.set("kind", String::from(noun));
    }
    statement
}

/// Blames the cut for a message whose receiver is also down. The message meets the cut first.
pub(super) fn explain_loss(account: &mut Account, scene: &Scene<'_>) {
    if Obstacle::of(scene.step) == Some(Obstacle::ReceiverDown)
        && let Some(message) = scene.step.message()
        && scene.cluster.facts().is_cut(message.from(), message.to())
    {
        account.event.wording.key = "account.cut-off".into();
    }
}

/// Rewords a `heal` of all links if no link has been cut or slowed since the previous one.
pub(super) fn explain_heal(account: &mut Account, scene: &Scene<'_>) {
    if account.step.event != Event::Heal(None) {
        return;
    }

    let events = scene.past().map(|(_, moment)| &moment.event);
    let mut since_last_heal = events.take_while(|event| **event != Event::Heal(None));
    let was_damaged = since_last_heal
        .any(|event| matches!(event, Event::Cut(_) | Event::Partition(_) | Event::Slow(..) | Event::Loss(_)));
    if !was_damaged {
        account.event.set_outcome("event.heal.idle");
        account.event.cause = Detail::Omitted;
    }
}

/// Names the slow link, if a node has timed out while its leader's message of this type was on one.
pub(super) fn explain_timeout(action: &mut Statement, heartbeat: &MessageKind, scene: &Scene<'_>) {
    let (Event::Fire(node, ..), Some((before, _))) = (&scene.step.event, &scene.step.change) else { return };
    let facts = scene.cluster.facts();

    for flight in facts.messages.iter().filter(|flight| !flight.held) {
        let message = flight.message();
        let leader = message.from();
        let is_awaited =
            message.kind() == heartbeat && message.to() == *node && message.epoch() >= before.epoch;

        let time = flight.due.saturating_sub(flight.sent);
        let is_slowed =
            facts.slow.iter().any(|(link, latency)| *link == (leader, *node) && time >= latency.0);
        if is_awaited && is_slowed && !facts.is_cut(leader, *node) {
            action.set("from", leader).set("time", time).set_cause("event.slow.timed-out");
            return;
        }
    }
}

/// Makes the cause of a restart say what the node has lost since its crash.
pub(super) fn explain_restart(account: &mut Account, scene: &Scene<'_>) {
    let Event::Restart(node) = account.step.event else { return };
    // The first action that breaks no rule is the restart itself.
    let Some(restart) = account.actions.iter_mut().find(|action| action.weight < Weight::Bug) else { return };

    let latest_loss = scene.past().find(|(_, moment)| {
        let is_loss = matches!(moment.event, Event::Crash(_) | Event::Wipe(_) | Event::Restore(..));
        is_loss && moment.event.node() == Some(node)
    });
    let Some((id, moment)) = latest_loss else {
        // The node was down from the beginning.
        restart.set_outcome("event.restart.first");
        return;
    };

    match moment.event {
        Event::Wipe(_) => restart.cause = Detail::Case("event.restart.wiped"),
        Event::Restore(..) => restart.cause = Detail::Case("event.restart.restored"),
        _ => {
            // After an ordinary crash, the usual cause is right. Only a bug loses more.
            if let Some(bug) = bug_at(id, scene) {
                restart.cause = Detail::Other(bug.outcome(Form::Full));
            }
        }
    }
}

/// What an injected bug did in the step that led to a moment.
fn bug_at(moment: MomentId, scene: &Scene<'_>) -> Option<Statement> {
    let step = scene.history.step_to(moment)?;
    Account::without_run(&step).actions.into_iter().find(|action| action.is_bug)
}

/// Describes the event of a step without its reasons.
pub(crate) fn describe(step: &Step, catalog: &MessageCatalog) -> String {
    let event = match step.message() {
        Some(message) => text(&step.event, Some(message), catalog),
        None => text_of_step(step),
    };
    let mut description = catalog.format(&event);
    description.extend(step.lost.iter().map(|lost| catalog.format(lost)));

    // Warn about a command that looks like an update, but that the store does not support.
    if let (Event::Request(_, command), Some((_, after))) = (&step.event, &step.change)
        && after.profile.node_facts().any(|field| field.name == "store")
        && is_unsupported_update(command)
    {
        description.push_str(catalog.get("event.strange"));
    }
    description
}

/// Like [`text`], for an event without a message. A change of members names only the nodes that join or leave.
fn text_of_step(step: &Step) -> UiText {
    if let Event::Request(_, command) = &step.event
        && let Some((before, _)) = &step.change
        && let Some(change) = change_of_members(command, before)
    {
        return change;
    }
    text(&step.event, None, reference_catalog())
}

/// The text for a request that only adds voters, or only removes some.
fn change_of_members(command: &Command, node: &NodeFacts) -> Option<UiText> {
    let requested = labels::configuration(command)?.values;
    let Datum::Nodes(old_voters) = node.field("members")? else { return None };
    let Datum::Nodes(old_learners) = node.field("learners")? else { return None };
    let new_voters = sentence::nodes(&requested, "voters");
    let new_learners = sentence::nodes(&requested, "learners");
    if new_voters.is_empty() || new_learners != old_learners {
        return None;
    }

    let added = nodes_where(new_voters, |voter| !old_voters.contains(voter));
    let removed = nodes_where(old_voters, |voter| !new_voters.contains(voter));
    let text = if !added.is_empty() && removed.is_empty() {
        UiText::plain("event.request-add").with("names", added)
    } else if added.is_empty() && !removed.is_empty() {
        UiText::plain("event.request-remove").with("names", removed)
    } else {
        return None;
    };
    Some(text.with("node", node.id))
}

/// The text of an event, with its message.
pub(crate) fn text(event: &Event, message: Option<&dyn AnyEnvelope>, catalog: &MessageCatalog) -> UiText {
    // Most events have the catalog key of their script command, such as `event.crash`.
    let line = event.to_string();
    let verb = line.split(' ').next().unwrap_or_default();
    let usual = UiText::plain(format!("event.{verb}")).with("node", event.node());

    match event {
        Event::Fire(_, timer, _) => usual.with("timer", timer.name),
        Event::Request(_, command) => {
            UiText { key: request_key(command).into(), ..usual.with("command", command) }
        }
        Event::Read(_, key, mode) => usual.with("key", key).with("mode", *mode),
        Event::Again(number, _) => usual.with("number", *number),
        Event::Restore(_, backup) => usual.with("moment", backup.moment),
        Event::Order(_, AdminCommand::Transfer(to)) => usual.with("other", *to),
        Event::Order(_, AdminCommand::Force(members)) => usual.with("members", *members),
        Event::Order(node, AdminCommand::Ballot(round)) => {
            usual.with("ballot", Ballot { round: *round, proposer: *node })
        }
        Event::Cut(link) => about_link(if link.both { "event.cut-both" } else { "event.cut" }, *link),
        Event::Partition(groups) => UiText::plain("event.partition").with("groups", groups.to_string()),
        Event::Heal(Some(link)) => {
            about_link(if link.both { "event.heal-link-both" } else { "event.heal-link" }, *link)
        }
        Event::Slow(ends, delay) => about_delay(*ends, *delay),
        Event::Loss(0) => UiText::plain("event.loss-no-more"),
        Event::Loss(percent) => usual.with("percent", u64::from(*percent)),
        Event::Timeouts(_, Some(span)) => usual.with("time", range_in_prose(*span)),
        Event::Timeouts(node, None) => UiText::plain("event.timeouts-usual").with("node", *node),
        Event::Break(bug) | Event::Mend(bug) => usual.with("name", String::from(bug.name)),
        Event::Deliver(_) => with_article(with_message(usual, message), catalog),
        _ => with_message(usual, message),
    }
}

/// Replaces the arguments of a text with those that describe a message, if there is one.
fn with_message(text: UiText, message: Option<&dyn AnyEnvelope>) -> UiText {
    match message {
        Some(message) => UiText { values: sentence_values(message), ..text },
        None => text,
    }
}

fn request_key(command: &str) -> &'static str {
    if labels::configuration(command).is_some() {
        "event.request-members"
    } else if labels::transfer(command).is_some() {
        "event.request-transfer"
    } else {
        "event.request"
    }
}

/// Says that some links have this delay from now on, or their usual one.
fn about_delay(ends: Ends, delay: Option<TimeRange>) -> UiText {
    let text = match (ends, delay) {
        (Ends::Node(node), Some(_)) => UiText::plain("event.slow-node").with("node", node),
        (Ends::Node(node), None) => UiText::plain("event.usual-speed-node").with("node", node),
        (Ends::Link(link), Some(_)) if link.both => about_link("event.slow-both", link),
        (Ends::Link(link), None) if link.both => about_link("event.usual-speed-both", link),
        (Ends::Link(link), Some(_)) => about_link("event.slow", link),
        (Ends::Link(link), None) => about_link("event.usual-speed", link),
    };
    text.with("time", delay.map(range_in_prose))
}

/// A range as a sentence has it: `80–120`.
fn range_in_prose(range: TimeRange) -> String {
    range.to_string().replace("..", "–")
}

fn about_link(key: &'static str, link: Link) -> UiText {
    UiText::plain(key).with("from", link.from).with("to", link.to)
}

/// The built-in protocol that a message belongs to. Multi-Paxos shares the types of Paxos, and adds a slot.
fn built_in_profile(message: &dyn AnyEnvelope) -> Option<&'static Profile> {
    let has_slot = message.field("slot").is_some();
    let mut profiles =
        PROTOCOLS.iter().map(|entry| entry.profile).filter(|profile| !(has_slot && profile.purpose.one));
    profiles.find(|profile| profile.kinds.iter().any(|listed| std::ptr::eq(*listed, message.kind())))
}

/// Refers to a message by its sender, label, receiver and number.
pub fn about_message(message: &dyn AnyEnvelope) -> UiText {
    let label = match built_in_profile(message) {
        Some(profile) => labels::message(message, profile, false, &labels::in_sentence),
        None => UiText::plain(message.kind().line),
    };

    let mut text = UiText::plain("why.message")
        .with("from", message.from())
        .with("to", message.to())
        .with("kind", label.key.into_owned())
        .with("message", message.id().to_string());
    text.values.extend(label.values);
    text
}

/// The values that describe a message in a full sentence, where some labels have a longer form.
fn sentence_values(message: &dyn AnyEnvelope) -> Vec<(&'static str, Datum)> {
    let mut values = about_message(message).values;
    for (name, value) in &mut values {
        // For a built-in protocol, `kind` is the catalog key of the label, whose longer form ends in `-whole`.
        if *name == "kind" && built_in_profile(message).is_some() {
            *value = format!("{value}-whole").into();
        }
    }
    values.extend(message.field("entries").map(|entries| ("all", entries)));
    values
}

/// Gives a message's label an indefinite article if it is a common noun, as in "a heartbeat".
fn with_article(mut text: UiText, catalog: &MessageCatalog) -> UiText {
    for (_, value) in text.values.iter_mut().filter(|(name, _)| *name == "kind") {
        let key = format!("{value}-indefinite");
        if catalog.has(&key) {
            *value = key.into();
        }
    }
    text
}

/// The messages that a node sends in a step, each once, with its receivers.
pub(crate) fn sent(step: &Step, catalog: &MessageCatalog) -> Option<String> {
    if step.sent.is_empty() {
        return None;
    }

    let mut labels_and_receivers = Vec::new();
    for message in &step.sent {
        let text = UiText { key: "event.sent".into(), values: sentence_values(&**message) };
        labels_and_receivers.push((catalog.format(&with_article(text, catalog)), message.to()));
    }

    let mut phrases = Vec::new();
    for (label, receivers) in grouped(labels_and_receivers) {
        let names = NodeSet::from_iter(receivers);
        phrases.push(catalog.fill("event.sent-to", &[("what", label.into()), ("names", names.into())]));
    }

    // The phrases are not passed as a list argument, because the commas inside a label must stay as they are.
    let messages = join(phrases, &catalog.comma());
    Some(catalog.fill("event.sends", &[("node", step.node.into()), ("messages", messages.into())]))
}
