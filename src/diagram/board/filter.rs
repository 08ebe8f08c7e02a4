//! What a page leaves out of its picture, so that the rest is what its text is about.
//!
//! A *leftover* is a message in flight that the page has not sent, and that its task will not deliver or drop.

use crate::explain::step::belongs_to_heartbeat;
use crate::model::{AnyEnvelope, MessageId};
use crate::sim::history::timeline::Timeline;

/// Something that a lesson names in `hide` or `in_flight`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PicturePart {
    Cluster,
    RoundTracker,
    InFlight,
    /// The rows that name a partition and the faulty links.
    FaultyLinks,
    Bug,
    Violation,
    /// Heartbeats and their acknowledgments.
    Heartbeats,
    /// The messages whose type has this name in scripts.
    MessagesOfKind(&'static str),
}

impl PicturePart {
    /// The parts that are not messages of some type.
    pub const NAMED_PARTS: [(&'static str, PicturePart); 6] = [
        ("cluster", PicturePart::Cluster),
        ("tracker", PicturePart::RoundTracker),
        ("in-flight", PicturePart::InFlight),
        ("links", PicturePart::FaultyLinks),
        ("bug", PicturePart::Bug),
        ("violation", PicturePart::Violation),
    ];

    fn includes(self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        match self {
            PicturePart::Heartbeats => belongs_to_heartbeat(message, timeline),
            PicturePart::MessagesOfKind(kind) => message.kind().script_name == kind,
            PicturePart::Cluster
            | PicturePart::RoundTracker
            | PicturePart::InFlight
            | PicturePart::FaultyLinks
            | PicturePart::Bug
            | PicturePart::Violation => false,
        }
    }
}

/// By default, nothing is left out.
#[derive(Clone, Debug, Default)]
pub(crate) struct PictureFilter {
    pub hidden: Vec<PicturePart>,
    /// The messages that are shown in flight in any case.
    pub always_shown_in_flight: Vec<PicturePart>,
    /// The fields that the labels of messages spell out.
    pub fields_in_labels: Vec<&'static str>,
    /// Set if leftovers are left out.
    pub relevant_messages: Option<RelevantMessages>,
}

/// The messages in flight that are no leftovers.
#[derive(Clone, Debug)]
pub(crate) struct RelevantMessages {
    /// The page has sent the messages of the steps after this one.
    pub sent_after_step: u64,
    /// The messages that the task will deliver or drop, in ascending order.
    pub used_by_task: Vec<MessageId>,
}

impl PictureFilter {
    pub fn hides(&self, part: PicturePart) -> bool {
        self.hidden.contains(&part)
    }

    pub(super) fn hides_type_of(&self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        self.hidden.iter().any(|part| part.includes(message, timeline))
    }

    pub(super) fn shows_in_flight(&self, message: &dyn AnyEnvelope, timeline: &Timeline<'_>) -> bool {
        if self.always_shown_in_flight.iter().any(|part| part.includes(message, timeline)) {
            return true;
        }

        let is_leftover = self.relevant_messages.as_ref().is_some_and(|own| {
            message.sent_in_step() <= own.sent_after_step
                && own.used_by_task.binary_search(&message.id()).is_err()
        });
        !is_leftover && !self.hides(PicturePart::InFlight) && !self.hides_type_of(message, timeline)
    }
}
