//! The sequence diagram of a run: a lane for each node and a row for each event.
//!
//! [`outline`] decides which steps share a row, and [`Row::of`] describes a row with the texts of [`label`] and
//! [`result`]. The lab draws the rows that are visible. [`text`], [`svg`] and [`mermaid`] write a whole [`Sequence`].

use super::hue;
use crate::explain::step::{SentenceLength, StepDescriber};
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{Activity, AnyEnvelope, AnyInFlight, Event, Facts, MessageId, NodeId, NodeSet, UiText};
use crate::sim::Step;
use crate::sim::history::History;
use crate::sim::history::timeline::Timeline;
use outline::{RowOutline, StepRange};
use std::ops::RangeInclusive;

pub(crate) mod label;
pub(crate) mod lanes;
pub(crate) mod mermaid;
pub(crate) mod outline;
pub(crate) mod result;
pub(crate) mod svg;
pub(crate) mod text;

/// A run, or a part of one.
#[derive(Clone, Debug)]
pub(crate) struct Sequence {
    /// The names of the lanes.
    pub lane_names: Vec<String>,
    /// The events in order, followed by the messages that are still in flight.
    pub rows: Vec<Row>,
}

/// One event, several that belong together, or a message in flight.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    /// `None` for what has not happened yet.
    pub steps: Option<StepRange>,
    pub event: RowEvent,
    /// The nodes that are down after the row.
    pub down_nodes: NodeSet,
    /// The color of the ballot or term, or 0.
    pub hue: u64,
    /// The message, request or timer.
    pub label: String,
    /// What happened, or what the message is waiting for.
    pub result: String,
    /// The result for a column that is too narrow for it, if it has a shorter form.
    #[cfg_attr(not(feature = "screen"), allow(dead_code, reason = "only the lab has narrow columns"))]
    pub short_result: Option<String>,
    pub tone: Tone,
}

/// What a row draws on the lanes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum RowEvent {
    Message(Arrow),
    Node(NodeId, NodeEvent),
    /// A change that concerns no single node, such as a partition.
    ClusterWide,
    /// Heartbeats that change nothing.
    IdleHeartbeats,
}

/// A message from one lane to another.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Arrow {
    pub id: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    /// The step that sent the message.
    pub sent_step: u64,
    pub fate: Fate,
}

/// What happens to a message in a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Delivered,
    /// Delivered right after a delay, or after its sender has crashed.
    DeliveredLate,
    Dropped,
    Delayed,
    Released,
    Duplicated,
    InFlight,
}

/// An event on a single lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeEvent {
    Client,
    Timer,
    Crash,
    Restart,
    Other,
}

impl Sequence {
    /// These steps of the path to the current one, and the messages in flight after them.
    pub fn of_steps(history: &History, steps: RangeInclusive<u64>, catalog: &MessageCatalog) -> Sequence {
        let timeline = Timeline::of(history);
        let last = timeline.current_step_number().min(*steps.end());

        let mut describer = StepDescriber::new(history);
        let outline = RowOutline::of(&timeline, *steps.start()..=last);
        let mut rows: Vec<Row> =
            outline.step_ranges().iter().filter_map(|span| Row::of(*span, &mut describer, catalog)).collect();

        // Messages in flight follow in the order in which they are due, and delayed ones come last.
        let (sim, _) = history.replay(timeline.moment_id(last).unwrap_or(0));
        let facts = sim.facts();
        let mut flights: Vec<&AnyInFlight> = facts.messages.iter().collect();
        flights.sort_by_key(|flight| (flight.held, flight.due));
        rows.extend(flights.into_iter().map(|flight| Row::in_flight(flight, &facts, catalog)));

        Sequence { lane_names: facts.nodes.iter().map(|node| node.name().into()).collect(), rows }
    }
}

impl Row {
    /// Describes the steps of a row. Returns `None` if they are not on the current branch.
    pub fn of(span: StepRange, describer: &mut StepDescriber<'_>, catalog: &MessageCatalog) -> Option<Row> {
        // The fields of messages and the compared values do not fit into a row.
        let catalog = &catalog.without_detail();
        let history = describer.history;
        let timeline = Timeline::of(history);
        let activities = timeline.activities(span.last);
        let nodes = history.cluster().config().node_ids();
        let down_nodes: NodeSet = nodes.filter(|node| activities[node.index()] == Activity::Down).collect();

        if span.is_folded_heartbeats(&timeline) {
            return Some(Row::of_heartbeats(span, down_nodes, &timeline, catalog));
        }

        let description = describer.describe(timeline.moment_id(span.last)?)?;
        let step = &description.step;
        let event = RowEvent::of(step, span, down_nodes);

        let voters = history.cluster().config().acceptors().len() as u8;
        let mut result = result::step_result_text(&description, voters, SentenceLength::Brief, catalog);
        let short = result::step_result_text(&description, voters, SentenceLength::Short, catalog);
        let short_result = if short == result { None } else { Some(short) };
        if let RowEvent::Message(Arrow { fate: Fate::DeliveredLate, from, .. }) = event {
            result = catalog.format(&UiText::plain("sequence.late").with("from", from).with("text", result));
        }

        // A timer or a request has the color of the messages that it causes.
        let message = step.message.as_deref().or(step.sent.first().map(|sent| &**sent));
        Some(Row {
            steps: Some(span),
            event,
            down_nodes,
            hue: message.map_or(hue::NONE, label::hue),
            label: label::of_step(step, catalog),
            result,
            short_result,
            tone: result::tone(&description),
        })
    }

    /// The one row for several steps of heartbeats.
    fn of_heartbeats(
        span: StepRange,
        down_nodes: NodeSet,
        timeline: &Timeline<'_>,
        catalog: &MessageCatalog,
    ) -> Row {
        Row {
            steps: Some(span),
            event: RowEvent::IdleHeartbeats,
            down_nodes,
            hue: hue::NONE,
            label: catalog.get("sequence.heartbeats").into(),
            result: result::of_fold(span, timeline, catalog),
            short_result: None,
            tone: Tone::Neutral,
        }
    }

    /// A message that has not arrived yet.
    pub fn in_flight(flight: &AnyInFlight, facts: &Facts, catalog: &MessageCatalog) -> Row {
        let catalog = &catalog.without_detail();
        let message = &*flight.message;
        let event = RowEvent::Message(Arrow::of(message, Fate::InFlight));
        let row = Row::pending(event, result::in_flight(flight, facts, catalog), facts);
        Row { hue: label::hue(message), label: label::of_message(message, catalog), ..row }
    }

    /// An event that has not happened yet.
    pub fn pending(event: RowEvent, text: String, facts: &Facts) -> Row {
        Row {
            steps: None,
            event,
            down_nodes: facts.down(),
            hue: hue::NONE,
            label: String::new(),
            result: text,
            short_result: None,
            tone: Tone::Neutral,
        }
    }

    /// The step number, or the first and the last.
    pub fn step_label(&self) -> String {
        self.steps.map_or_default(StepRange::label)
    }
}

impl StepRange {
    /// `7`, or `7–10`.
    pub fn label(self) -> String {
        let StepRange { first, last } = self;
        if first < last { format!("{first}–{last}") } else { first.to_string() }
    }
}

impl Arrow {
    fn of(message: &dyn AnyEnvelope, fate: Fate) -> Arrow {
        Arrow {
            id: message.id(),
            from: message.from(),
            to: message.to(),
            sent_step: message.sent_in_step(),
            fate,
        }
    }
}

impl RowEvent {
    /// What the last step of a row draws on the lanes.
    fn of(step: &Step, row: StepRange, down: NodeSet) -> RowEvent {
        let Some(message) = step.message.as_deref() else {
            return match step.event.node() {
                Some(node) => RowEvent::Node(node, NodeEvent::of(&step.event)),
                None => RowEvent::ClusterWide,
            };
        };

        // A delivery shares its row only with the release of its delayed message.
        let was_delayed = row.first < row.last;
        let fate = match step.event {
            Event::Drop(_) => Fate::Dropped,
            Event::Hold(_) => Fate::Delayed,
            Event::Release(_) => Fate::Released,
            Event::Duplicate(_) => Fate::Duplicated,
            _ if was_delayed || down.contains(message.from()) => Fate::DeliveredLate,
            _ => Fate::Delivered,
        };
        RowEvent::Message(Arrow::of(message, fate))
    }
}

impl NodeEvent {
    pub fn of(event: &Event) -> NodeEvent {
        match event {
            Event::Request(..) | Event::Read(..) | Event::Retry(..) => NodeEvent::Client,
            Event::Timeout(..) => NodeEvent::Timer,
            Event::Crash(_) => NodeEvent::Crash,
            Event::Restart(_) => NodeEvent::Restart,
            _ => NodeEvent::Other,
        }
    }
}
