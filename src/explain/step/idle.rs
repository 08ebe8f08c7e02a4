//! Recognizes heartbeats that change nothing, without a replay.
//!
//! Explanations skip such *idle* steps. The timeline keeps a summary of each step ([`Moment::summary`]), which says what
//! the step may have changed and sent, and that is enough to tell.
//!
//! [`Moment::summary`]: crate::sim::history::Moment::summary

use crate::model::{AnyEnvelope, Event};
use crate::protocol::classify::{is_acknowledgment, is_catch_up, is_heartbeat, is_rejection, is_reply};
use crate::sim::history::timeline::{ChangedFields, Timeline};

/// A round of heartbeats is a chain of three steps: the timer fires, the heartbeat arrives, and its reply arrives.
const ROUND_STEPS: usize = 3;

/// Whether a step is part of a round of heartbeats and changes nothing. A rejection counts as a change, and so do a
/// request to catch up and a message that the user drops.
pub(crate) fn is_idle_heartbeat(timeline: &Timeline<'_>, step: u64) -> bool {
    let Some(moment) = timeline.moment(step) else { return false };
    let summary = &moment.summary;
    let has_changed_state = summary.changed_fields != ChangedFields::default();
    if has_changed_state || !summary.violated_guarantees.is_empty() {
        return false;
    }

    let is_routine = match moment.event {
        Event::Timeout(..) => true,
        Event::Deliver(_) => summary.sent.iter().all(|reply| !reports_trouble(&**reply)),
        // The network has dropped the message, and not the user.
        Event::Drop(_) => moment.is_scheduled,
        _ => false,
    };
    if !is_routine || !follows_heartbeat(timeline, step) {
        return false;
    }
    timeline.message(step).is_none_or(|message| !reports_trouble(&**message))
}

fn reports_trouble(message: &dyn AnyEnvelope) -> bool {
    is_rejection(message) || is_catch_up(message)
}

/// Whether a message is a heartbeat, or acknowledges one.
pub(crate) fn belongs_to_heartbeat(message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
    if is_acknowledgment(message) { acknowledges_heartbeat(message, timeline) } else { is_heartbeat(message) }
}

pub(crate) fn acknowledges_heartbeat(message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
    is_acknowledgment(message) && answers_heartbeat(message, timeline)
}

/// Whether a message acknowledges or rejects a heartbeat.
pub(crate) fn answers_heartbeat(message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
    is_reply(message)
        && timeline.message(message.sent_in_step()).is_some_and(|request| is_heartbeat(&**request))
}

/// Whether a step is a heartbeat timer, or acts on a heartbeat or on the reply to one.
pub(super) fn follows_heartbeat(timeline: &Timeline<'_>, mut step: u64) -> bool {
    for _ in 0..ROUND_STEPS {
        if let Some(moment) = timeline.moment(step)
            && matches!(moment.event, Event::Timeout(_, timer, _) if timer.is_heartbeat)
        {
            return true;
        }

        // Go back to the step that sent this step's message.
        let Some(route) = timeline.summary(step).and_then(|mark| mark.route) else { break };
        step = route.sent_in_step;
    }
    false
}
