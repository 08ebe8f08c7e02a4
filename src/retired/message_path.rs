//! Tracks messages through part of a run: where each was sent, delayed and duplicated, and how it ended.
//!
//! Only that part and a margin around it are read. Messages that were already in flight come from a
//! *keyframe*, one of the copies of the cluster that the history keeps at regular intervals.

use crate::history::timeline::Timeline;
use crate::model::{AnyEnvelope, AnyInFlight, Event, MessageId, Verb};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The number of events before and after the range that are searched for the ends of messages. Beyond that,
/// lines are drawn straight down.
const MARGIN: u64 = 128;

/// How a message ended. Events are identified by their step number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageEnd {
    /// Delivered by this event.
    Arrived(u64),
    /// Dropped by this event.
    Lost(u64),
    /// Still in flight after this event.
    Open(u64),
}

impl MessageEnd {
    /// The event up to which the message is drawn.
    pub fn number(self) -> u64 {
        match self {
            MessageEnd::Arrived(number) | MessageEnd::Lost(number) | MessageEnd::Open(number) => number,
        }
    }
}

/// The path of a message or of a duplicate. Duplicates are indistinguishable, so the one that stays in flight
/// longest counts as the newest.
#[derive(Clone, Debug)]
pub struct MessagePath {
    /// The message.
    pub letter: Arc<dyn AnyEnvelope>,
    /// The event that sent or duplicated the message.
    pub start: u64,
    /// Whether this is a duplicate.
    pub copy: bool,
    /// The events that held, released or duplicated the message in flight.
    pub stops: Vec<(u64, Verb)>,
    /// How the message ended.
    pub end: MessageEnd,
}

impl MessagePath {
    /// Returns the message, for a caller that keeps it.
    pub(crate) fn shared_message(&self) -> Arc<dyn AnyEnvelope> {
        Arc::clone(&self.letter)
    }

    /// Whether the message was being held when it was last seen.
    pub fn is_held(&self) -> bool {
        let mut verbs = self.stops.iter().map(|(_, verb)| *verb);
        verbs.rfind(|&verb| verb != Verb::Duplicate) == Some(Verb::Hold)
    }
}

/// Tracks the messages in flight during a scan of the run.
#[derive(Debug, Default)]
struct PathTracker {
    paths: Vec<MessagePath>,
    /// For each message, the indexes in `paths` of its copies that are still in flight.
    open: BTreeMap<MessageId, Vec<usize>>,
    /// The last event scanned. A message that has not ended by then is still in flight.
    until: u64,
}

impl PathTracker {
    /// Starts the path of a message at this step, and returns it.
    fn start_path(&mut self, message: Arc<dyn AnyEnvelope>, start: u64) -> &mut MessagePath {
        let index = self.paths.len();
        self.open.entry(message.id()).or_default().push(index);

        let end = MessageEnd::Open(self.until);
        self.paths.push(MessagePath { letter: message, start, copy: false, stops: Vec::new(), end });
        &mut self.paths[index]
    }

    /// Starts the path of a message that is already in flight when the scan begins.
    fn add_in_flight(&mut self, flight: &AnyInFlight) {
        let start = flight.message().step();
        let is_duplicate = self.open.contains_key(&flight.message().id());

        let path = self.start_path(flight.shared_message(), start);
        path.copy = is_duplicate;
        if flight.held {
            path.stops.push((start, Verb::Hold));
        }
    }

    /// The copy of a message that a verb acts on. A held copy is dropped only after all other copies have ended.
    fn find_target(&self, verb: Verb, id: MessageId) -> Option<usize> {
        let copies = self.open.get(&id)?;
        let held = copies.iter().copied().find(|&index| self.paths[index].is_held());
        let unheld = copies.iter().copied().find(|&index| !self.paths[index].is_held());

        match verb {
            Verb::Release => held,
            Verb::Drop => unheld.or(held),
            Verb::Deliver | Verb::Duplicate | Verb::Hold => unheld,
        }
    }

    /// Applies the event of this step to the path of its message, if it has one.
    fn apply(&mut self, event: &Event, step: u64) {
        let Some((verb, id)) = event.on_message() else { return };
        let Some(index) = self.find_target(verb, id) else { return };

        match verb {
            Verb::Deliver => self.end_path(id, index, MessageEnd::Arrived(step)),
            Verb::Drop => self.end_path(id, index, MessageEnd::Lost(step)),
            Verb::Hold | Verb::Release => self.paths[index].stops.push((step, verb)),
            Verb::Duplicate => {
                self.paths[index].stops.push((step, verb));
                let message = self.paths[index].shared_message();
                self.start_path(message, step).copy = true;
            }
        }
    }

    fn end_path(&mut self, id: MessageId, index: usize, end: MessageEnd) {
        self.paths[index].end = end;
        self.open.entry(id).or_default().retain(|&copy| copy != index);
    }
}

/// The paths of all messages that were in flight between two events, in the order sent.
pub fn message_paths(timeline: &Timeline<'_>, first: u64, last: u64) -> Vec<MessagePath> {
    let (keyframe_step, in_flight) = timeline.keyframe_flights(first.saturating_sub(MARGIN));
    let until = last.saturating_add(MARGIN).min(timeline.last());

    let mut tracker = PathTracker { until, ..PathTracker::default() };
    for flight in &in_flight {
        tracker.add_in_flight(flight);
    }

    for step in keyframe_step + 1..=until {
        let Some(moment) = timeline.moment(step) else { break };
        tracker.apply(&moment.event, step);

        // After the range, only the ends of earlier messages matter.
        if step > last {
            continue;
        }
        for message in &moment.summary().sent {
            // In a recorded run, a message may first appear in the event that delivers it.
            if moment.event.message() != Some(message.id()) {
                tracker.start_path(message.clone(), step);
            }
        }
    }

    tracker.paths.retain(|path| path.end.number() >= first && path.start <= last);
    tracker.paths
}

old_names!(history::message_path);
