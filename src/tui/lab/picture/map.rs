//! Turns the state of the lab into a picture of the cluster, and records the clicks on it.
//!
//! The picture is made of [lanes], unless the user has chosen the [ring](crate::tui::widgets::map).

use crate::diagram::contents::ShownMessage;
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::{Diagram, map as seating};
use crate::model::overview::{NodeTable, RivalStatus, Tile};
use crate::model::{Event, MessageId, UiText};
use crate::tui::lab::Lab;
use crate::tui::lab::context::Context;
use crate::tui::lab::layout::LaneRows;
use crate::tui::lab::panes::clients::above_cards;
use crate::tui::lab::panes::drawing::record_click;
use crate::tui::lab::panes::{Pane, Target, events};
use crate::tui::lab::playback::motion::Motion;
use crate::tui::lab::story::BugStory;
use crate::tui::widgets::lanes::{self, LaneAreas, LaneScene, NextEvent};
use crate::tui::widgets::map::{self, Flight, MapScene};
use crate::tui::widgets::paint::{Painter, to_area, to_rect};
use ratatui::layout::Rect;

/// The width of the smallest ring in which the contents of messages leave their lines visible.
const CONTENTS_WIDTH: u16 = 90;

/// Draws the ring if the user has chosen it and the area has room for it, and otherwise the lanes.
pub fn draw(painter: &mut Painter<'_>, area: Rect, rows: LaneRows, cx: Context<'_>) {
    let lab = cx.lab;
    let table = &lab.run.cache().overview.table;
    let ring = || {
        seating::lab_card_areas(
            to_area(area),
            table.rows.len(),
            seating::caption_width(&table.rows, cx.catalog),
        )
    };
    let Some(card_areas) = lab.panes.has_map().then(ring).flatten() else {
        return draw_lanes(painter, area, rows, cx);
    };

    let card_areas: Vec<_> = table.rows.iter().map(|row| row.id).zip(card_areas).collect();
    let scene = MapScene {
        has_contents: area.width >= CONTENTS_WIDTH,
        ..scene(&lab.run.cache().diagram, table, Some(lab))
    };
    let labels = map::draw(painter, to_area(area), &card_areas, &scene);
    record_clicks(painter, LaneAreas { card_areas, labels, ..LaneAreas::default() });
}

/// The rows below the cards that the last key and the messages in flight need.
pub(crate) fn least_lane_rows(lab: &Lab) -> u16 {
    let map = scene(&lab.run.cache().diagram, &lab.run.cache().overview.table, None);
    u16::try_from(lane_scene(&map, lab).least_rows()).unwrap_or(u16::MAX)
}

fn lane_scene<'a>(map: &'a MapScene<'a>, lab: &'a Lab) -> LaneScene<'a> {
    LaneScene {
        trail: &lab.run.cache().trail.rows,
        folded: &lab.run.cache().trail.folded,
        recent_after: lab.run.cache().trail.recent_after,
        background: &lab.run.cache().trail.background,
        has_results: true,
        // A learner who must pick a message needs a row for each.
        prefers_trail: !lab.run.mode.is_exercise(),
        whole_run: lab.pictured_story().map(BugStory::whole_run_view),
        loss: lab.run.loss(),
        facts: Some(lab.run.facts()),
        has_numbers: lab.panes.is_typing_command(),
        ..LaneScene::new(map)
    }
}

/// Draws the lab's clients, cards and lanes.
pub(crate) fn draw_lanes(painter: &mut Painter<'_>, area: Rect, rows: LaneRows, cx: Context<'_>) {
    let lab = cx.lab;
    let mut map = scene(&lab.run.cache().diagram, &lab.run.cache().overview.table, Some(lab));
    let next = if let Some(held) = &lab.run.cache().held_lanes {
        map.messages = held.flights(lab);
        held.timer.clone()
    } else {
        let listed = events::view::listed_events(&lab.run, &lab.selection);
        map.messages = in_listed_order(map.messages, &listed);
        next_timer(&listed, lab)
    };

    let scene = LaneScene {
        card_rows: rows.cards,
        top_margin: rows.clients,
        bottom_margin: rows.margin,
        is_shortened: rows.is_shortened,
        has_wall_between_cards: lab.shows_comparison(),
        next: next.filter(|_| !lab.selection.is_hidden),
        ..lane_scene(&map, lab)
    };
    let drawn = lanes::draw(painter, to_area(area), &scene);

    if rows.clients > 0 {
        let cards: Vec<_> =
            drawn.card_areas.iter().map(|(node, card_area)| (*node, to_rect(*card_area))).collect();
        let row = Rect { height: 1, ..area };
        above_cards::draw(painter, row, &cards, cx.for_pane());
        painter.hit_map.client_row = Some(to_area(row));
    }
    let enter_delivers = !lab.has_open_pane() && !lab.panes.is_covered() && !lab.has_offer();
    if let Some(cell) = drawn.beside_selection.filter(|_| enter_delivers) {
        // In ASCII, the names of the arrow keys take more room.
        let is_ascii = !cx.theme.glyphs.is_unicode;
        painter.hit_map.has_message_keys = painter
            .keys_if_fitting(cell, cx.catalog.get("lab.in-flight-keys"))
            || (is_ascii && painter.keys_if_fitting(cell, cx.catalog.get("lab.in-flight-keys-short")));
    }
    if let Some(row) = drawn.next {
        record_click(painter, row, Pane::InFlight, lab.selection.current_event(&lab.run));
    }
    record_clicks(painter, drawn);
}

/// Without a lab, nothing is selected or moves.
pub(crate) fn scene<'a>(diagram: &'a Diagram, table: &'a NodeTable, lab: Option<&Lab>) -> MapScene<'a> {
    let motion = lab.and_then(Lab::motion);
    let messages = diagram.messages.iter().map(|message| Flight {
        progress: motion.and_then(|motion| motion.progress(MessageId(message.id))),
        rival: lab.and_then(|lab| rival_of(message, lab)),
        ..Flight::at_rest(message)
    });
    let lab = lab.filter(|lab| !lab.selection.is_hidden);
    // A highlight that jumps with every event would distract from the motion.
    let selected_message = match lab.and_then(|lab| lab.selection.current_event(&lab.run)) {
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
        has_all_loops: lab.is_some_and(|lab| lab.run.mode.is_exercise()),
    }
}

fn rival_of(message: &ShownMessage, lab: &Lab) -> Option<RivalStatus> {
    lab.run.cache().trail.rivals_in_flight.get(&MessageId(message.id)).copied()
}

fn record_clicks(painter: &mut Painter<'_>, drawn: LaneAreas) {
    for label in drawn.labels {
        record_click(painter, label.area, Pane::InFlight, Some(Target::Message(MessageId(label.message))));
    }
    for (node, card_area) in drawn.card_areas {
        painter.hit_map.cards.push((node, card_area));
        record_click(painter, to_rect(card_area), Pane::InFlight, Some(Target::Node(node)));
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

/// The timer among the listed events or, if there are none, the request that `→` will send.
fn next_timer(listed: &[Target], lab: &Lab) -> Option<NextEvent> {
    // After going back, `→` plays the recorded step, whatever is due.
    let recorded = lab
        .run
        .recorded_events()
        .next()
        .filter(|_| lab.selection.event.is_none() && !lab.run.mode.is_exercise());
    let has_messages = listed.iter().any(|target| matches!(target, Target::Message(_)));
    let request = match recorded {
        Some(event) if !has_messages => Some(event.clone()),
        _ => lab.run.opening_request(lab.selection.node).filter(|_| listed.is_empty()),
    };
    if let Some(Event::Request(node, command)) = request {
        let text = UiText::plain("sequence.request")
            .with("text", Tile::named_label(Some(&command), &lab.run.facts().names));
        return Some(NextEvent { node, symbol: Symbol::Client, text, position: 0 });
    }
    if recorded.is_some_and(|event| !matches!(event, Event::Timeout(..))) {
        return None;
    }

    listed.iter().enumerate().find_map(|(position, target)| {
        let Target::Timer(node, _) = *target else { return None };
        Some(NextEvent {
            node,
            symbol: Symbol::Timer,
            text: events::view::describe_timer(&lab.run, *target)?,
            position,
        })
    })
}

/// The rows of the lanes at the start of a transition. They stay until it ends, or each arrival would move the others.
#[derive(Clone, Debug)]
pub(crate) struct HeldLanes {
    messages: Vec<ShownMessage>,
    timer: Option<NextEvent>,
    /// The messages that the transition drops.
    lost: Vec<MessageId>,
}

impl HeldLanes {
    pub(crate) fn of(lab: &Lab, lost: Vec<MessageId>) -> HeldLanes {
        let listed = events::view::listed_events(&lab.run, &lab.selection);
        let flights = lab.run.cache().diagram.messages.iter().map(Flight::at_rest).collect();
        let messages =
            in_listed_order(flights, &listed).iter().map(|flight| flight.message.clone()).collect();
        HeldLanes { messages, timer: next_timer(&listed, lab), lost }
    }

    pub(crate) fn has(&self, id: MessageId) -> bool {
        self.messages.iter().any(|message| MessageId(message.id) == id)
    }

    /// A message that is no longer in flight rests at the end of its arrow.
    fn flights(&self, lab: &Lab) -> Vec<Flight<'_>> {
        let flights = self.messages.iter().map(|message| {
            let id = MessageId(message.id);
            let has_ended = lab.run.in_flight(id).is_none();
            let progress =
                if has_ended { Some(1.0) } else { lab.motion().and_then(|motion| motion.progress(id)) };
            Flight {
                message,
                progress,
                rival: rival_of(message, lab),
                is_lost: has_ended && self.lost.contains(&id),
            }
        });
        flights.collect()
    }
}
