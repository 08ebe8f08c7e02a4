//! One instant on a board: a diagram, with the messages that move or have just arrived, and the selection.

use crate::diagram::animation::AnimatedMessage;
use crate::diagram::board::BoardState;
use crate::diagram::contents::ShownMessage;
use crate::diagram::{Animation, Diagram};
use crate::model::{MessageId, NodeId, NodeSet};
use crate::tui::widgets::map::MovingMessage;
use crate::tui::widgets::playback::Playback;

/// A diagram, with what moves or is selected in it.
pub(crate) struct Scene<'a> {
    pub diagram: &'a Diagram,
    /// The messages that move, each with its progress from 0 to 1.
    pub flying: Vec<(&'a AnimatedMessage, f32)>,
    /// The messages that were delivered or lost, the oldest first.
    pub past_messages: Vec<&'a AnimatedMessage>,
    /// The selected node, if the task needs one.
    pub selected_node: Option<NodeId>,
    /// The number of the selected message.
    pub selected_message: Option<u64>,
    /// The order of the messages in flight. If it is empty, they are in the order sent.
    pub message_order: Vec<MessageId>,
    /// Whether it is a frame of an animation that has not ended.
    pub is_animated: bool,
}

impl<'a> Scene<'a> {
    /// A scene in which nothing moves or is selected.
    pub fn of_diagram(diagram: &'a Diagram) -> Scene<'a> {
        Scene {
            diagram,
            flying: Vec::new(),
            past_messages: Vec::new(),
            selected_node: None,
            selected_message: None,
            message_order: Vec::new(),
            is_animated: false,
        }
    }

    /// The scene of an animation, this long after its start.
    pub fn at(animation: &'a Animation, time_ms: u64) -> Scene<'a> {
        let frame = animation.frame_at(time_ms);
        Scene {
            flying: frame.flying,
            past_messages: animation.messages_ended_by(time_ms),
            is_animated: time_ms < animation.duration_ms(),
            ..Scene::of_diagram(frame.diagram)
        }
    }

    pub fn of_playback(playback: &'a Playback) -> Scene<'a> {
        Scene::at(&playback.animation, playback.time.as_millis() as u64)
    }

    /// The messages that move, and those that wait unless the page leaves them out.
    pub(super) fn in_flight(&self, state: &BoardState) -> Vec<MovingMessage<'a>> {
        let moving = self
            .flying
            .iter()
            .map(|(moved, progress)| MovingMessage { progress: Some(*progress), ..flight(moved) });
        let mut flights: Vec<MovingMessage<'a>> =
            moving.chain(state.in_flight(self.diagram).map(MovingMessage::at_rest)).collect();

        // A moving message is in the diagram, too. The sort is stable, so the moving one stays.
        flights.sort_by_key(|flight| flight.message.id);
        flights.dedup_by_key(|flight| flight.message.id);

        flights.sort_by_key(|flight| self.message_order.iter().position(|id| id.0 == flight.message.id));
        flights
    }

    /// The lost messages and the rejections after which nothing has used their link. A ring keeps only these.
    pub(super) fn last_setbacks(&self, state: &BoardState) -> Vec<MovingMessage<'a>> {
        let mut used_links: Vec<NodeSet> =
            self.in_flight(state).iter().map(|flight| link(flight.message)).collect();
        let mut setbacks = Vec::new();
        for past in self.past_messages.iter().rev().map(|moved| flight(moved)) {
            if used_links.contains(&link(past.message)) {
                continue;
            }
            used_links.push(link(past.message));
            if past.is_lost || past.message.class.is_rejection {
                setbacks.push(past);
            }
        }
        setbacks
    }
}

fn flight(moved: &AnimatedMessage) -> MovingMessage<'_> {
    MovingMessage { is_lost: moved.lost, ..MovingMessage::at_rest(&moved.message) }
}

/// The two nodes of a message's link, in either direction.
fn link(message: &ShownMessage) -> NodeSet {
    [message.from, message.to].into_iter().collect()
}
