//! Describes an event itself, such as a delivery or a crash, apart from what a node does about it.
//!
//! [`statement`] is the form that a description ranks with the node's actions. [`describe`] and
//! [`describe_sent_messages`] are the full sentences that come before and after those actions.
//!
//! A text is a [`UiText`]: the key of an entry in the message catalog, with named arguments. Message types are matched
//! by their names in scripts ([`MessageKind::script_name`]).

use super::sentence::{self, reference_catalog};
use super::statement::Detail;
use super::{SentenceLength, Statement, StepContext, StepDescription, Weight, nodes_where};
use crate::catalog::PROTOCOLS;
use crate::i18n::MessageCatalog;
use crate::model::store::is_unsupported_update;
use crate::model::{
    AdminCommand, AnyEnvelope, Ballot, Command, Datum, Event, Link, LinkSelection, MessageKind, NodeFacts,
    NodeNames, NodeSet, PartitionGroups, Profile, TimeRange, UiText, Violation, labels,
};
use crate::protocol::classify::{ReplyKind, is_rejection};
use crate::sim::history::MomentId;
use crate::sim::{DropCause, Step};
use crate::util::text::{grouped, join};

/// The catalog key of the noun for a reply, such as a vote or a rejection.
fn reply_noun(message: &dyn AnyEnvelope) -> Option<&'static str> {
    let (if_agrees, if_rejects) = match ReplyKind::of(message)? {
        ReplyKind::Vote => ("account.vote", "account.refusal"),
        ReplyKind::PreVote => ("account.pre-vote", "account.refusal"),
        ReplyKind::Acknowledgment => ("account.acknowledgment", "account.rejection"),
        ReplyKind::Promise => ("account.promise", "account.rejection"),
        ReplyKind::Acceptance => ("account.acceptance", "account.rejection"),
        ReplyKind::TransactionVote => ("account.yes", "account.no"),
        ReplyKind::CommitAcknowledgment => ("account.done", "account.done"),
        ReplyKind::Inquiry => ("account.inquiry", "account.inquiry"),
    };
    Some(if is_rejection(message) { if_rejects } else { if_agrees })
}

pub(crate) fn is_request(event: &Event) -> bool {
    matches!(event, Event::Request(..) | Event::Read(..) | Event::Retry(..))
}

/// The name of a violated guarantee.
pub(crate) fn guarantee_name_key(violation: &Violation) -> UiText {
    UiText::plain(format!("guarantee.{}.name", violation.guarantee))
}

/// The event of a step as a statement.
pub(super) fn statement(step: &Step) -> Statement {
    if let Some(message) = step.message.as_deref() {
        return message_statement(step, message);
    }

    let weight = match step.event {
        Event::Timeout(..) | Event::SpontaneousStep(_) => Weight::Ignored,
        Event::Crash(_) | Event::Wipe(_) | Event::Restore(..) => Weight::Loss,
        Event::Cut(_) | Event::Partition(_) | Event::InjectBug(_) => Weight::Loss,
        _ => Weight::Change,
    };
    let mut statement = Statement::new(text_of_step(step), weight);

    // A partition and the crash of a leader have wordings of their own.
    if let Event::Partition(PartitionGroups(groups)) = &step.event {
        // The picture has the sides in this order.
        let mut groups = groups.clone();
        groups.sort_by_key(|group| group.iter().next());

        if let [first, second] = groups[..] {
            statement.wording =
                UiText::plain("event.partition-in-two").with("one", first).with("other", second);
        } else if groups.len() > 2 {
            let text = UiText::plain("event.partition-in-many").with("count", groups.len());
            statement.wording = text.with("groups", step.names.text(&PartitionGroups(groups)));
        }
    }
    // A menu offers a bug by its title, and the status line shows its name.
    if let Event::InjectBug(bug) = &step.event {
        let title = format!("bug.{}.title", bug.name);
        if reference_catalog().has(&title) {
            statement.set("kind", UiText::plain(title)).set_outcome("event.break.titled");
        }
    }
    if let (Event::Crash(_), Some((before, _))) = (&step.event, &step.before_and_after)
        && before.status.leader_kind.is_some()
    {
        statement.set("role", before.status.role_key).set_outcome("event.crash.in-office");
    }
    statement
}

/// What the network did with a message.
fn message_statement(step: &Step, message: &dyn AnyEnvelope) -> Statement {
    let (key, weight) = match (&step.event, step.drop_cause) {
        (Event::Drop(_), None) if message.from() == message.to() => ("account.dropped-own", Weight::Change),
        (Event::Drop(_), None) => ("account.dropped", Weight::Change),
        (Event::Drop(_), Some(DropCause::LossyNetwork)) => ("account.lost-at-random", Weight::Surprise),
        (Event::Drop(_), Some(DropCause::LinkDown)) => ("account.cut-off", Weight::Ignored),
        (Event::Drop(_), Some(DropCause::ReceiverDown)) if message.from() != message.to() => {
            ("account.undeliverable", Weight::Ignored)
        }
        // The node sent the message to itself, and then went down.
        (Event::Drop(_), Some(DropCause::ReceiverDown)) => match message.kind().script_name {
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
    let mut statement = Statement::new(UiText::new(key, sentence_values(message, &step.names)), weight);

    if let Some(noun) = reply_noun(message) {
        statement.set("kind", UiText::plain(noun));
    }
    statement
}

/// Blames the cut for a message whose receiver is also down. The message meets the cut first.
pub(super) fn explain_loss(description: &mut StepDescription, context: &StepContext<'_>) {
    if context.step.drop_cause == Some(DropCause::ReceiverDown)
        && let Some(message) = context.step.message.as_deref()
        && context.cluster_after.facts().is_cut(message.from(), message.to())
    {
        description.event.wording.key = "account.cut-off".into();
    }
}

/// Rewords a `heal` of all links if no link has been cut or slowed since the previous one.
pub(super) fn explain_heal(description: &mut StepDescription, context: &StepContext<'_>) {
    if description.step.event != Event::Heal(None) {
        return;
    }

    let events = context.past().map(|(_, moment)| &moment.event);
    let mut since_last_heal = events.take_while(|event| **event != Event::Heal(None));
    let was_damaged = since_last_heal.any(|event| {
        matches!(event, Event::Cut(_) | Event::Partition(_) | Event::SetLatency(..) | Event::SetLoss(_))
    });
    if !was_damaged {
        description.event.set_outcome("event.heal.idle");
        description.event.cause = Detail::Omitted;
    }
}

/// Names the slow link, if a node has timed out while its leader's message of this type was on one.
pub(super) fn explain_timeout(action: &mut Statement, heartbeat: &MessageKind, context: &StepContext<'_>) {
    let (Event::Timeout(node, ..), Some((before, _))) = (&context.step.event, &context.step.before_and_after)
    else {
        return;
    };
    let facts = context.cluster_after.facts();

    for flight in facts.messages.iter().filter(|flight| !flight.held) {
        let message = &*flight.message;
        let leader = message.from();
        let is_awaited =
            message.kind() == heartbeat && message.to() == *node && message.epoch() >= before.epoch;

        let time = flight.due.saturating_sub(flight.sent_at);
        let is_slowed =
            facts.slow_links.iter().any(|(link, latency)| *link == (leader, *node) && time >= latency.0);
        if is_awaited && is_slowed && !facts.is_cut(leader, *node) {
            action.set("from", leader).set("time", time).set_cause("event.slow.timed-out");
            return;
        }
    }
}

/// Makes the cause of a restart say what the node has lost since its crash.
pub(super) fn explain_restart(description: &mut StepDescription, context: &StepContext<'_>) {
    let Event::Restart(node) = description.step.event else { return };
    // The first action that breaks no rule is the restart itself.
    let Some(restart) = description.actions.iter_mut().find(|action| action.weight < Weight::Bug) else {
        return;
    };

    let latest_loss = context.past().find(|(_, moment)| {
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
            if let Some(bug) = bug_at(id, context) {
                restart.cause = Detail::Other(bug.outcome(SentenceLength::Full));
            }
        }
    }
}

/// What an injected bug did in the step that led to a moment.
fn bug_at(moment: MomentId, context: &StepContext<'_>) -> Option<Statement> {
    let step = context.history.step_to(moment)?;
    StepDescription::of_step_alone(&step).actions.into_iter().find(|action| action.is_caused_by_bug)
}

/// Describes the event of a step without its reasons.
pub(crate) fn describe(step: &Step, catalog: &MessageCatalog) -> String {
    with_remarks(&text_with_message(step, catalog), step, catalog)
}

/// Like [`describe`], [without the id](without_message_id) of the step's message.
#[cfg(feature = "terminal")]
pub(crate) fn describe_without_message_id(step: &Step, catalog: &MessageCatalog) -> String {
    with_remarks(&without_message_id(text_with_message(step, catalog)), step, catalog)
}

/// The [`text`] of an event for a reader who cannot look its message up, as on paper or in a report about a trace.
pub(crate) fn without_message_id(mut event: UiText) -> UiText {
    sentence::set(&mut event.arguments, "message", Datum::Nothing);
    event
}

/// The text of a step's event, with its message if it has one.
fn text_with_message(step: &Step, catalog: &MessageCatalog) -> UiText {
    match step.message.as_deref() {
        Some(message) => text(&step.event, Some(message), catalog),
        None => text_of_step(step),
    }
}

/// Formats the text of a step's event, and adds why its message is lost or its command has no effect.
fn with_remarks(event: &UiText, step: &Step, catalog: &MessageCatalog) -> String {
    let mut description = catalog.format(event);
    description.extend(step.describe_drop().map(|cause| catalog.format(&cause)));

    // Warn about a command that looks like an update, but that the store does not support.
    if let (Event::Request(_, command), Some((_, after))) = (&step.event, &step.before_and_after)
        && after.profile.fact_fields().any(|field| field.name == "store")
        && is_unsupported_update(command.as_str())
    {
        description.push_str(catalog.get("event.strange"));
    }
    description
}

/// Like [`text`], for an event without a message. A change of members names only the nodes that join or leave.
fn text_of_step(step: &Step) -> UiText {
    if let Event::Request(_, command) = &step.event
        && let Some((before, _)) = &step.before_and_after
        && let Some(change) = change_of_members(command, before)
    {
        return change;
    }
    text(&step.event, None, &reference_catalog().with_names(&step.names))
}

/// The text for a request that only adds voters, or only removes some.
fn change_of_members(command: &Command, node: &NodeFacts) -> Option<UiText> {
    let requested = labels::describe_configuration(command.as_str())?.arguments;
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
        Event::Timeout(_, timer, _) => usual.with("timer", timer.name),
        Event::Request(_, command) => usual.with("command", command).reworded(request_key(command.as_str())),
        Event::Read(_, key, mode) => usual.with("key", key).with("mode", *mode),
        Event::Retry(number, _) => usual.with("number", *number),
        Event::Restore(_, backup) => usual.with("moment", backup.step),
        Event::Admin(_, AdminCommand::TransferLeadership(to)) => usual.with("other", *to),
        Event::Admin(_, AdminCommand::ForceMembers(members)) => usual.with("members", *members),
        Event::Admin(node, AdminCommand::SetNextRound(round)) => {
            usual.with("ballot", Ballot { round: *round, proposer: *node })
        }
        Event::Cut(link) => about_link(if link.is_two_way { "event.cut-both" } else { "event.cut" }, *link),
        Event::Partition(groups) => {
            UiText::plain("event.partition").with("groups", catalog.names().text(groups))
        }
        Event::Heal(Some(link)) => {
            about_link(if link.is_two_way { "event.heal-link-both" } else { "event.heal-link" }, *link)
        }
        Event::SetLatency(ends, delay) => about_delay(*ends, *delay),
        Event::SetLoss(0) => UiText::plain("event.loss-no-more"),
        Event::SetLoss(percent) => usual.with("percent", u64::from(*percent)),
        Event::SetTimeouts(_, Some(span)) => usual.with("time", range_in_prose(*span)),
        Event::SetTimeouts(node, None) => UiText::plain("event.timeouts-usual").with("node", *node),
        Event::InjectBug(bug) | Event::FixBug(bug) => usual.with("name", String::from(bug.name)),
        Event::Deliver(_) => with_article(with_message(usual, message, catalog.names()), catalog),
        _ => with_message(usual, message, catalog.names()),
    }
}

/// Replaces the arguments of a text with those that describe a message, if there is one.
fn with_message(text: UiText, message: Option<&dyn AnyEnvelope>, names: &NodeNames) -> UiText {
    match message {
        Some(message) => UiText { arguments: sentence_values(message, names), ..text },
        None => text,
    }
}

fn request_key(command: &str) -> &'static str {
    if labels::describe_configuration(command).is_some() {
        "event.request-members"
    } else if labels::describe_transfer(command).is_some() {
        "event.request-transfer"
    } else {
        "event.request"
    }
}

/// Says that some links have this delay from now on, or their usual one.
fn about_delay(ends: LinkSelection, delay: Option<TimeRange>) -> UiText {
    let text = match (ends, delay) {
        (LinkSelection::Node(node), Some(_)) => UiText::plain("event.slow-node").with("node", node),
        (LinkSelection::Node(node), None) => UiText::plain("event.usual-speed-node").with("node", node),
        (LinkSelection::Link(link), Some(_)) if link.is_two_way => about_link("event.slow-both", link),
        (LinkSelection::Link(link), None) if link.is_two_way => about_link("event.usual-speed-both", link),
        (LinkSelection::Link(link), Some(_)) => about_link("event.slow", link),
        (LinkSelection::Link(link), None) => about_link("event.usual-speed", link),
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
    let mut profiles = PROTOCOLS
        .iter()
        .map(|entry| entry.profile)
        .filter(|profile| !(has_slot && profile.liveness.is_single_decree));
    profiles.find(|profile| profile.message_kinds.iter().any(|listed| std::ptr::eq(*listed, message.kind())))
}

/// Refers to a message by its sender, label, receiver and number.
pub fn message_reference(message: &dyn AnyEnvelope, names: &NodeNames) -> UiText {
    let label = match built_in_profile(message) {
        Some(profile) => {
            labels::message_label(message, profile, false, &|value| labels::value_in_sentence(value, names))
        }
        None => UiText::plain(message.kind().script_name),
    };

    let mut text = UiText::plain("why.message")
        .with("from", message.from())
        .with("to", message.to())
        .with("kind", UiText::plain(label.key))
        .with("message", message.id().to_string());
    text.arguments.extend(label.arguments);
    text
}

/// The values that describe a message in a full sentence, where some labels have a longer form.
fn sentence_values(message: &dyn AnyEnvelope, names: &NodeNames) -> Vec<(&'static str, Datum)> {
    let mut values = message_reference(message, names).arguments;
    if built_in_profile(message).is_some() {
        for label in nested_texts(&mut values) {
            label.key = format!("{}-whole", label.key).into();
        }
    }
    values.extend(message.field("entries").map(|entries| ("all", entries)));
    values
}

/// Gives a message's label an indefinite article if it is a common noun, as in "a heartbeat".
fn with_article(mut text: UiText, catalog: &MessageCatalog) -> UiText {
    for label in nested_texts(&mut text.arguments) {
        let key = format!("{}-indefinite", label.key);
        if catalog.has(&key) {
            label.key = key.into();
        }
    }
    text
}

/// The texts among the values that describe a message. Its label is the only one.
fn nested_texts<'a>(values: &'a mut [(&'static str, Datum)]) -> impl Iterator<Item = &'a mut UiText> {
    values.iter_mut().filter_map(|(_, value)| match value {
        Datum::Nested(text) => Some(&mut **text),
        _ => None,
    })
}

/// The messages that a node sends in a step, each once, with its receivers.
pub(crate) fn describe_sent_messages(step: &Step, catalog: &MessageCatalog) -> Option<String> {
    if step.sent.is_empty() {
        return None;
    }

    let mut labels_and_receivers = Vec::new();
    for message in &step.sent {
        let text = UiText::new("event.sent", sentence_values(&**message, &step.names));
        labels_and_receivers.push((catalog.format(&with_article(text, catalog)), message.to()));
    }

    let mut phrases = Vec::new();
    for (label, receivers) in grouped(labels_and_receivers) {
        let names = NodeSet::from_iter(receivers);
        phrases.push(catalog.fill("event.sent-to", &[("what", label.into()), ("names", names.into())]));
    }

    let messages = join(phrases, &catalog.comma());
    Some(catalog.fill("event.sends", &[("node", step.node.into()), ("messages", messages.into())]))
}
