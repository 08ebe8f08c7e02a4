//! What a page leaves out of its picture, so that the rest is what its text is about.
//!
//! A *leftover* is a message in flight that the page has not sent, and that its task will not deliver or drop.

use crate::explain::step::belongs_to_heartbeat;
use crate::model::{AnyEnvelope, MessageId};
use crate::sim::history::timeline::Timeline;

/// Something that a lesson names in `hide` or `in_flight`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Cluster,
    Tracker,
    InFlight,
    /// The rows that name a partition and the faulty links.
    Links,
    Bug,
    Violation,
    /// Heartbeats and their acknowledgments.
    Heartbeats,
    /// The messages whose type has this name in scripts.
    Messages(&'static str),
}

impl Part {
    /// The parts that are not messages of some type.
    pub const AREAS: [(&'static str, Part); 6] = [
        ("cluster", Part::Cluster),
        ("tracker", Part::Tracker),
        ("in-flight", Part::InFlight),
        ("links", Part::Links),
        ("bug", Part::Bug),
        ("violation", Part::Violation),
    ];

    fn includes(self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        match self {
            Part::Heartbeats => belongs_to_heartbeat(message, timeline),
            Part::Messages(kind) => message.kind().script_name == kind,
            Part::Cluster | Part::Tracker | Part::InFlight | Part::Links | Part::Bug | Part::Violation => {
                false
            }
        }
    }
}

/// By default, nothing is left out.
#[derive(Clone, Debug, Default)]
pub(crate) struct Focus {
    pub hidden: Vec<Part>,
    /// The messages that are shown in flight in any case.
    pub in_flight: Vec<Part>,
    /// The fields that the labels of messages spell out.
    pub message_fields: Vec<&'static str>,
    /// Set if leftovers are left out.
    pub own_messages: Option<OwnMessages>,
}

/// The messages in flight that are no leftovers.
#[derive(Clone, Debug)]
pub(crate) struct OwnMessages {
    /// The page has sent the messages of the steps after this one.
    pub sent_after: u64,
    /// The messages that the task will deliver or drop, in ascending order.
    pub awaited: Vec<MessageId>,
}

impl Focus {
    pub fn hides(&self, part: Part) -> bool {
        self.hidden.contains(&part)
    }

    pub(super) fn hides_type_of(&self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        self.hidden.iter().any(|part| part.includes(message, timeline))
    }

    pub(super) fn shows_in_flight(&self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        if self.in_flight.iter().any(|part| part.includes(message, timeline)) {
            return true;
        }

        let is_leftover = self.own_messages.as_ref().is_some_and(|own| {
            message.sent_in_step() <= own.sent_after && own.awaited.binary_search(&message.id()).is_err()
        });
        !is_leftover && !self.hides(Part::InFlight) && !self.hides_type_of(message, timeline)
    }
}
