//! Puts the messages in flight and the next timer into rows.
//!
//! [Like messages](grouping) share a row if room is short. In the lab, those that are beside the point always do:
//! heartbeats among other messages, the replies to them, and messages to a node that is down.

use super::folding::{Folding, fold};
use super::{Arrow, Fate, MessageGroup, Row};
use crate::diagram::contents::{ShownMessage, grouping};
use crate::model::NodeSet;
use crate::tui::widgets::lanes::LaneScene;
use crate::tui::widgets::map::Flight;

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
                is_background: scene.background.binary_search(&message.id).is_ok(),
                rival: flight.rival,
                likeness: grouping_key,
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
        if rows.len() <= room || self.scene.has_numbers {
            return rows;
        }
        fold(self.unfolded_rows(Density::Shared), self.down, Folding::All)
    }

    /// Whether the messages that are beside the point take as few rows as possible.
    fn is_compact(&self) -> bool {
        self.scene.prefers_trail && !self.scene.has_numbers
    }

    fn unfolded_rows(&self, density: Density) -> Vec<Row<'a>> {
        let mut rows = Vec::new();
        // For each row of like messages, its index among those.
        let mut indexes = vec![None; self.arrows.len()];
        let mut timer = self.scene.next.as_ref();

        for (position, &arrow) in self.arrows.iter().enumerate() {
            rows.extend(timer.take_if(|timer| timer.position == position).map(Row::Timer));

            let is_minor = arrow.message.is_minor(self.scene.background, self.down);
            let shares = density == Density::Shared || (is_minor && self.is_compact());
            let index =
                if shares { *indexes[arrow.likeness.row].get_or_insert(rows.len()) } else { rows.len() };
            match rows.get_mut(index) {
                Some(Row::Messages(group)) => group.arrows.push(arrow),
                _ => rows.push(Row::Messages(MessageGroup::new(vec![arrow]))),
            }
        }
        rows.extend(timer.map(Row::Timer));
        rows
    }
}

fn fate_of(flight: &Flight<'_>, scene: &LaneScene<'_>, down: NodeSet) -> Fate {
    let ShownMessage { from, to, arrives, .. } = *flight.message;
    if arrives && !flight.is_lost {
        return Fate::Arrives;
    }

    let diagram = scene.map.diagram;
    let crosses_partition = diagram.groups.iter().any(|group| group.contains(from) != group.contains(to));
    let is_cut = crosses_partition || diagram.cuts.contains(&(from, to));
    if flight.is_lost || is_cut || down.contains(to) { Fate::Blocked } else { Fate::Waits }
}
