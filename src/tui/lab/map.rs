//! Turns the state of the lab into a picture of the cluster, and records the clicks on it.
//!
//! The picture is a [ring](crate::tui::widgets::map) on a large screen, and [lanes](crate::tui::widgets::lanes) otherwise.
//! It is also used for a second run that is compared with the lab's, and then nothing in it is selected or moves.

use super::clients::above_cards;
use super::context::{Context, record_click};
use super::layout::LaneRows;
use super::pane::{Pane, Target};
use super::playback::motion::Motion;
use super::{Lab, events};
use crate::diagram::contents::ShownMessage;
use crate::diagram::{Diagram, Show, map as seating};
use crate::history::Moment;
use crate::model::overview::NodeTable;
use crate::model::{Event, MessageId};
use crate::tui::widgets::lanes::{self, Drawn, LaneScene, NextTimer};
use crate::tui::widgets::map::{self, Flight, MapScene};
use crate::tui::widgets::paint::{Painter, to_area, to_rect};
use ratatui::layout::Rect;
use std::iter::successors;

/// The width of the smallest ring in which the contents of messages leave their lines visible. The list always has them.
const CONTENTS_WIDTH: u16 = 90;

/// Draws a ring if the screen and the area have room for one, and otherwise lanes. With a lab, it marks the selection,
/// shows the motion of a playback and records clicks.
pub fn draw(painter: &mut Painter<'_>, area: Rect, diagram: &Diagram, table: &NodeTable, lab: Option<&Lab>) {
    let Painter { theme, catalog, .. } = *painter;
    let screen = painter.buffer.area;
    let count = table.rows.len();
    let ring = seating::lab_seats(to_area(area), count, seating::caption_width(&table.rows, catalog));

    if let Some(seats) = ring.filter(|_| seating::ring_fits(screen.width, screen.height)) {
        let seats: Vec<_> = table.rows.iter().map(|row| row.id).zip(seats).collect();
        let scene = MapScene { has_contents: area.width >= CONTENTS_WIDTH, ..scene(diagram, table, lab) };
        let labels = map::draw(painter, to_area(area), &seats, &scene);
        record_clicks(painter, Drawn { seats, labels, next: None });
    } else if let Some(lab) = lab {
        draw_lanes(painter, area, LaneRows::within(area, count), Context { theme, catalog, lab });
    } else {
        let card_rows = seating::card_rows_in(to_area(area), count);
        let scene = scene(diagram, table, None);
        lanes::draw(painter, to_area(area), &LaneScene { card_rows, ..LaneScene::new(&scene) });
    }

    // The picture of another run swallows clicks, since nothing in it can be selected.
    if lab.is_none() {
        painter.click(area, None);
    }
}

/// Draws the lab's clients, cards and lanes.
pub fn draw_lanes(painter: &mut Painter<'_>, area: Rect, rows: LaneRows, cx: Context<'_>) {
    let lab = cx.lab;
    let mut map = scene(&lab.cache.diagram, &lab.cache.overview.table, Some(lab));
    let (next, dropped) = if let Some(held) = &lab.cache.held_lanes {
        map.messages = held.flights(lab);
        (held.timer.clone(), Vec::new())
    } else {
        let listed = events::view::listed_events(lab);
        map.messages = in_listed_order(map.messages, &listed);
        (next_timer(&listed, lab), just_dropped(lab))
    };

    let scene = LaneScene {
        card_rows: rows.cards,
        top_margin: rows.clients,
        bottom_margin: rows.margin,
        dropped: &dropped,
        next: next.filter(|_| !lab.selection.is_hidden),
        loss: lab.loss(),
        facts: Some(&lab.facts),
        has_numbers: lab.panes.is_typing_command(),
        ..LaneScene::new(&map)
    };
    let drawn = lanes::draw(painter, to_area(area), &scene);

    if rows.clients > 0 {
        let cards: Vec<_> = drawn.seats.iter().map(|(node, seat)| (*node, to_rect(*seat))).collect();
        above_cards::draw(painter, Rect { height: 1, ..area }, &cards, cx);
    }
    if let Some(row) = drawn.next {
        record_click(painter, row, Pane::Next, lab.current_event());
    }
    record_clicks(painter, drawn);
}

fn scene<'a>(diagram: &'a Diagram, table: &'a NodeTable, lab: Option<&Lab>) -> MapScene<'a> {
    let motion = lab.and_then(Lab::motion);
    let messages = diagram.messages().iter().map(|message| Flight {
        progress: motion.and_then(|motion| motion.progress(MessageId(message.id))),
        ..Flight::at_rest(message)
    });
    let lab = lab.filter(|lab| !lab.selection.is_hidden);
    // A highlight that jumps with every event would distract from the motion.
    let selected_message = match lab.and_then(Lab::current_event) {
        Some(Target::Message(MessageId(number))) if motion.is_none() => Some(number),
        _ => None,
    };

    MapScene {
        diagram,
        table,
        messages: messages.collect(),
        selected_node: lab.map(|lab| lab.selection.node),
        selected_message,
        elapsed_ms: motion.map_or(0.0, Motion::elapsed_ms),
        has_captions: true,
        has_table_colors: true,
        has_contents: true,
        has_all_loops: lab.is_some_and(Lab::is_exercise),
    }
}

fn record_clicks(painter: &mut Painter<'_>, drawn: Drawn) {
    for label in drawn.labels {
        record_click(painter, label.area, Pane::Next, Some(Target::Message(MessageId(label.message))));
    }
    for (node, seat) in drawn.seats {
        painter.hit_map.cards.push((node, seat));
        record_click(painter, to_rect(seat), Pane::Next, Some(Target::Node(node)));
    }
}

/// Puts messages into the order in which the arrow keys visit them.
fn in_listed_order<'a>(mut flights: Vec<Flight<'a>>, listed: &[Target]) -> Vec<Flight<'a>> {
    // The copies of a duplicated message have one number. As in the list, those that can arrive come first.
    flights.sort_by_key(|flight| (flight.message.id, !flight.message.arrives));
    let mut copies_taken = vec![0; flights.len()];

    let ordered = listed.iter().filter_map(|target| {
        let Target::Message(MessageId(number)) = target else { return None };
        let first_copy = flights.partition_point(|flight| flight.message.id < *number);
        let taken = copies_taken.get_mut(first_copy)?;
        let flight = flights.get(first_copy + *taken).copied();
        *taken += 1;
        flight
    });
    ordered.collect()
}

/// The timer among the listed events.
fn next_timer(listed: &[Target], lab: &Lab) -> Option<NextTimer> {
    listed.iter().enumerate().find_map(|(position, target)| {
        let Target::Timer(node, _) = *target else { return None };
        Some(NextTimer { node, text: events::view::describe_timer(lab, *target)?, position })
    })
}

/// The rows of the lanes at the start of a transition. They stay until it ends, or each arrival would move the others.
#[derive(Clone, Debug)]
pub(super) struct HeldLanes {
    messages: Vec<ShownMessage>,
    timer: Option<NextTimer>,
    /// The messages that the transition drops.
    lost: Vec<MessageId>,
}

impl HeldLanes {
    pub(super) fn of(lab: &Lab, lost: Vec<MessageId>) -> HeldLanes {
        let listed = events::view::listed_events(lab);
        let flights = lab.cache.diagram.messages().iter().map(Flight::at_rest).collect();
        let messages =
            in_listed_order(flights, &listed).iter().map(|flight| flight.message.clone()).collect();
        HeldLanes { messages, timer: next_timer(&listed, lab), lost }
    }

    pub(super) fn event_count(&self) -> usize {
        self.messages.len() + usize::from(self.timer.is_some())
    }

    pub(super) fn has(&self, id: MessageId) -> bool {
        self.messages.iter().any(|message| MessageId(message.id) == id)
    }

    /// A message that is no longer in flight rests at the end of its arrow.
    fn flights(&self, lab: &Lab) -> Vec<Flight<'_>> {
        let flights = self.messages.iter().map(|message| {
            let id = MessageId(message.id);
            let has_ended = lab.in_flight(id).is_none();
            let progress =
                if has_ended { Some(1.0) } else { lab.motion().and_then(|motion| motion.progress(id)) };
            Flight { message, progress, is_lost: has_ended && self.lost.contains(&id) }
        });
        flights.collect()
    }
}

/// The messages that the last key has dropped. Those that could not arrive were marked before, and are left out if the
/// key has done anything else.
fn just_dropped(lab: &Lab) -> Vec<ShownMessage> {
    let history = lab.session.history();
    let newest_first = successors(history.moment(lab.cache.moment), |step| history.moment(step.parent));
    let is_drop = |step: &&Moment| matches!(step.event, Event::Drop(_));
    let steps = match lab.explained_phase() {
        Some(phase) => phase.steps.len(),
        None => newest_first.clone().take_while(|step| is_drop(step) && !step.scheduled).count().max(1),
    };

    let drops: Vec<&Moment> = newest_first.take(steps).filter(is_drop).collect();
    let messages = drops.iter().filter_map(|step| lab.cache.recent_messages.find(step.event.message()?));
    let notable =
        messages.filter(|message| drops.len() == steps || lab.facts.arrives(message.from(), message.to()));

    // Without the log among the fields, entries are labeled as they are in flight.
    let show = || Show { fields: Vec::new(), ..Show::all(lab.facts.profile, lab.facts.config.nodes) };
    notable.map(|message| ShownMessage::of(message, &lab.facts, &show())).collect()
}
