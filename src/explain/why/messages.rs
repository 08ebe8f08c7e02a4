//! Finds messages in the history, and follows them to their delivery or loss.
//!
//! Steps are numbered from 1. The timeline keeps a summary of each ([`Moment::summary`]), which lists the messages that
//! it sent, so that nothing here needs a replay.
//!
//! [`Moment::summary`]: crate::sim::history::Moment::summary

use super::{CausalHistory, WhyAnswer};
use crate::model::{AnyEnvelope, Event, MessageAction, MessageId, UiText};
use std::sync::Arc;

/// The newest matching message on the path, with the event that sent it.
pub fn newest_sent(
    past: &CausalHistory<'_>,
    is_wanted: impl Fn(&dyn AnyEnvelope) -> bool,
) -> Option<(u64, Arc<dyn AnyEnvelope>)> {
    (1..=past.current_step()).rev().find_map(|step_number| {
        let sent = &past.timeline.summary(step_number)?.sent;
        let message = sent.iter().rfind(|message| is_wanted(message.as_ref()))?;
        Some((step_number, Arc::clone(message)))
    })
}

impl CausalHistory<'_> {
    /// The steps that delivered such a message, the newest first.
    pub(super) fn deliveries(
        &self,
        is_wanted: &dyn Fn(&dyn AnyEnvelope) -> bool,
    ) -> impl Iterator<Item = u64> {
        (1..=self.current_step()).rev().filter(move |step_number| {
            let moment = self.timeline.moment(*step_number);
            moment.is_some_and(|moment| matches!(moment.event, Event::Deliver(_)))
                && self.timeline.message(*step_number).is_some_and(|message| is_wanted(&**message))
        })
    }

    pub(super) fn last_delivery(&self, is_wanted: &dyn Fn(&dyn AnyEnvelope) -> bool) -> Option<u64> {
        self.deliveries(is_wanted).next()
    }
}

/// What happened to a message.
#[derive(Clone, Copy, Debug)]
pub struct MessageFate {
    /// The number that all copies of the message share.
    pub id: MessageId,
    /// The step number of the event that sent the message.
    pub sent_step: u64,
    /// The step number of the event that delivered, dropped or held the message.
    pub end_step: Option<u64>,
    state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Arrived,
    Dropped,
    InFlight,
    Delayed,
    /// A recorded run has no event for a message that never arrives.
    Unrecorded,
}

impl MessageFate {
    /// Follows a message from its sending to the current moment. A duplicated message has arrived once any copy has,
    /// and is lost only if all copies are.
    pub fn of(id: MessageId, sent_step: u64, past: &CausalHistory<'_>) -> MessageFate {
        let mut copies = 1;
        let mut held_in = None;
        for step_number in sent_step..=past.current_step() {
            let Some(moment) = past.timeline.moment(step_number) else { continue };
            let Some((verb, message)) = moment.event.message_action() else { continue };
            if message != id {
                continue;
            }
            match verb {
                MessageAction::Deliver => {
                    return MessageFate { id, sent_step, end_step: Some(step_number), state: State::Arrived };
                }
                MessageAction::Drop if copies == 1 => {
                    return MessageFate { id, sent_step, end_step: Some(step_number), state: State::Dropped };
                }
                MessageAction::Drop => copies -= 1,
                MessageAction::Duplicate => copies += 1,
                MessageAction::Hold => held_in = Some(step_number),
                MessageAction::Release => {}
            }
        }

        // No event has ended the flight, so the present state decides.
        let mut in_flight = past.cluster().messages_in_flight();
        in_flight.retain(|copy| copy.message.id() == id);
        if in_flight.is_empty() {
            MessageFate { id, sent_step, end_step: None, state: State::Unrecorded }
        } else if in_flight.iter().all(|copy| copy.held) {
            MessageFate { id, sent_step, end_step: held_in, state: State::Delayed }
        } else {
            MessageFate { id, sent_step, end_step: None, state: State::InFlight }
        }
    }

    /// The fate of the newest message that matches a predicate.
    pub fn of_newest(
        past: &CausalHistory<'_>,
        is_wanted: impl Fn(&dyn AnyEnvelope) -> bool,
    ) -> Option<MessageFate> {
        newest_sent(past, is_wanted)
            .map(|(step_number, message)| MessageFate::of(message.id(), step_number, past))
    }

    /// Whether the message was delivered.
    pub fn arrived(&self) -> bool {
        self.state == State::Arrived
    }

    /// The event to show for the message: the one that ended its flight, otherwise the one that sent it.
    pub fn step_to_show(&self) -> u64 {
        self.end_step.unwrap_or(self.sent_step)
    }

    /// Describes the fate, with its event as evidence.
    pub fn answer(&self, past: &CausalHistory<'_>) -> WhyAnswer {
        let key = match self.state {
            State::Arrived => "why.arrived",
            State::Dropped => "why.lost",
            State::InFlight => "why.flies",
            State::Delayed => "why.held",
            State::Unrecorded => "why.undelivered",
        };
        let mut sent = past.timeline.summary(self.sent_step).into_iter().flat_map(|step| &step.sent);
        let message = sent.find(|message| message.id() == self.id);

        let text = UiText::plain(key)
            .with("message", self.id.to_string())
            .with("from", message.map(|message| message.from()))
            .with("to", message.map(|message| message.to()));
        past.answer_citing_step(text, self.step_to_show())
    }

    /// Describes the fate as an obstacle. That names the type of the message instead of its number, so that one
    /// sentence can cover a broadcast.
    pub(super) fn obstacle(&self, message: &dyn AnyEnvelope, past: &CausalHistory<'_>) -> WhyAnswer {
        let key = match self.state {
            State::Dropped => "why-not.dropped",
            State::InFlight => "why-not.in-flight",
            State::Delayed => "why-not.delayed",
            State::Arrived | State::Unrecorded => return self.answer(past),
        };
        let text = UiText::plain(key)
            .with("kind", UiText::plain(format!("why-not.name-{}", message.kind().script_name)))
            .with("message", self.id.to_string())
            .with("from", message.from())
            .with("to", message.to());
        past.answer_citing_step(text, self.step_to_show())
    }
}
