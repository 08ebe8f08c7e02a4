//! Puts the messages in flight and the next timer into rows.
//!
//! [Like messages](grouping) share a row if room is short. In the lab, those that are beside the point always do:
//! heartbeats among other messages, the replies to them, and messages to a node that is down.

use super::folding::{Folding, fold};
use super::{Arrow, ArrowFate, MessageGroup, Row};
use crate::diagram::contents::{ShownMessage, grouping};
use crate::model::NodeSet;
use crate::tui::widgets::lanes::LaneScene;
use crate::tui::widgets::map::MovingMessage;

/// Whether like messages in flight share a row.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Density {
    Separate,
    Shared,
}

/// The messages in flight of a scene, each with its grouping key.
pub(super) struct InFlight<'a> {
    scene: &'a LaneScene<'a>,
    arrows: Vec<Arrow<'a>>,
    down: NodeSet,
}

impl<'a> InFlight<'a> {
    pub fn of(scene: &'a LaneScene<'a>) -> InFlight<'a> {
        let flights = &scene.map.messages;
        let down = scene.down();
        let fates: Vec<_> =
            flights.iter().map(|flight| (flight.message, fate_of(flight, scene, down))).collect();
        // The copies of a duplicated message have one number, and only the first is marked.
        let selected =
            flights.iter().position(|flight| Some(flight.message.id) == scene.map.selected_message);

        let mut arrows = Vec::with_capacity(flights.len());
        for (position, grouping_key) in grouping::of_messages(&fates).into_iter().enumerate() {
            let flight = &flights[position];
            let (message, fate) = fates[position];
            arrows.push(Arrow {
                message,
                progress: flight.progress,
                fate,
                is_sent_earlier: false,
                is_selected: selected == Some(position),
                is_background: scene.background_message_ids.binary_search(&message.id).is_ok(),
                rival_candidate: flight.rival_candidate,
                grouping_key,
            });
        }
        InFlight { scene, arrows, down }
    }

    /// The rows in the order of their first events.
    pub fn rows(&self, density: Density) -> Vec<Row<'a>> {
        let rows = self.unfolded_rows(density);
        if self.is_compact() { fold(rows, self.down, Folding::Futile) } else { rows }
    }

    /// The rows in this density, or else closer together until they fit into `room` rows.
    pub fn fitting_rows(&self, density: Density, room: usize) -> Vec<Row<'a>> {
        let mut rows = self.rows(density);
        if rows.len() > room && density == Density::Separate {
            rows = self.rows(Density::Shared);
        }
        // A typed command needs the number of each message.
        if rows.len() <= room || self.scene.shows_message_ids {
            return rows;
        }
        fold(self.unfolded_rows(Density::Shared), self.down, Folding::All)
    }

    /// Whether the messages that are beside the point take as few rows as possible.
    fn is_compact(&self) -> bool {
        self.scene.compacts_pending_for_trail && !self.scene.shows_message_ids
    }

    fn unfolded_rows(&self, density: Density) -> Vec<Row<'a>> {
        let mut rows = Vec::new();
        // For each row of like messages, its index among those.
        let mut indexes = vec![None; self.arrows.len()];
        let mut timer = self.scene.next_event.as_ref();

        for (position, &arrow) in self.arrows.iter().enumerate() {
            rows.extend(timer.take_if(|timer| timer.messages_before == position).map(Row::Timer));

            let is_minor = arrow.message.is_background(self.scene.background_message_ids, self.down);
            let shares = density == Density::Shared || (is_minor && self.is_compact());
            let index = if shares {
                *indexes[arrow.grouping_key.row_class].get_or_insert(rows.len())
            } else {
                rows.len()
            };
            match rows.get_mut(index) {
                Some(Row::Messages(group)) => group.arrows.push(arrow),
                _ => rows.push(Row::Messages(MessageGroup::new(vec![arrow]))),
            }
        }
        rows.extend(timer.map(Row::Timer));
        rows
    }
}

fn fate_of(flight: &MovingMessage<'_>, scene: &LaneScene<'_>, down: NodeSet) -> ArrowFate {
    let ShownMessage { from, to, can_arrive, .. } = *flight.message;
    if can_arrive && !flight.is_lost {
        return ArrowFate::Arrives;
    }

    let diagram = scene.map.diagram;
    let crosses_partition =
        diagram.partition_groups.iter().any(|group| group.contains(from) != group.contains(to));
    let is_cut = crosses_partition || diagram.cut_links.contains(&(from, to));
    if flight.is_lost || is_cut || down.contains(to) { ArrowFate::Blocked } else { ArrowFate::Waits }
}
