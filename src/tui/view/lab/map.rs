//! The map of the lab.

use super::record_click;
use crate::diagram::placement::Placement;
use crate::diagram::{Diagram, map};
use crate::model::MessageId;
use crate::model::overview::NodeRow;
use crate::tui::state::Lab;
use crate::tui::state::pane::{Pane, Target};
use crate::tui::view::cluster_diagram::{self, Scene};
use crate::tui::view::{Painter, to_area, to_rect};
use ratatui::layout::Rect;

/// Draws a map. With a lab, it marks the selection and records clicks.
pub fn draw(painter: &mut Painter<'_>, area: Rect, diagram: &Diagram, rows: &[NodeRow], lab: Option<&Lab>) {
    let caption = map::caption_width(rows, painter.catalog);
    let Some(seats) = map::lab_seats(to_area(area), rows.len(), caption) else { return };
    let message = match lab.and_then(Lab::current_event) {
        Some(Target::Message(id)) => Some(id.0),
        _ => None,
    };
    let seats = rows.iter().map(|row| row.id).zip(seats).collect();
    let placement = Placement { area: to_area(area), seats, ..Placement::default() };
    let captions = cluster_diagram::captions(painter, &placement, diagram, rows);
    let scene =
        Scene { node: lab.map(|lab| lab.node), message, captions: &captions, ..Scene::of_diagram(diagram) };
    let labels = cluster_diagram::draw(painter, &placement, &scene);
    for (message, label) in labels.into_iter().filter(|_| lab.is_some()) {
        record_click(painter, to_rect(label), Pane::Next, Some(Target::Message(MessageId(message))));
    }
    for (node, seat) in &placement.seats {
        match lab {
            Some(_) => record_click(painter, to_rect(*seat), Pane::Next, Some(Target::Node(*node))),
            None => painter.click(to_rect(*seat), None),
        }
    }
}
