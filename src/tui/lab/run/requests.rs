//! Where a client's request goes: the one that the user sends, and those that arrive during playback.

use super::LabRun;
use crate::model::{Event, NodeFacts, NodeId, RequestStatus};
use crate::tui::lab::mode::Mode;

/// How long the automatic client waits for a confirmation before it sends its next write, in virtual milliseconds.
const PATIENCE_MS: u64 = 300;
/// The automatic client stops while this many of the last requests wait at one node.
const MAX_WAITING_WRITES: usize = 3;

/// The node that the prompt for a request offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Recipient {
    pub node: NodeId,
    /// The selected node, if it would not serve the request.
    pub selected_but_unable: Option<NodeId>,
}

/// Whether a node would take a request now.
pub(crate) fn serves_requests(node: &NodeFacts) -> bool {
    node.up && !node.paused && !(node.profile.refuses_requests)(node)
}

impl LabRun {
    /// A request with the next unused value.
    pub(crate) fn request_to(&self, node: NodeId) -> Event {
        Event::Request(node, self.next_unused_value().as_str().into())
    }

    /// The node that a well-informed client would ask: the leader, or else the first one that serves requests.
    pub(crate) fn serving_node(&self) -> Option<NodeId> {
        let leader = self.facts.newest_leader().into_iter();
        leader.chain(&self.facts.nodes).find(|node| serves_requests(node)).map(|node| node.id)
    }

    /// The selected node if it serves requests, and otherwise one that does, if there is any.
    pub fn request_recipient(&self, selected: NodeId) -> Recipient {
        // An acceptor cannot be asked at all, so it is not offered as an alternative.
        let proposers = self.facts.config.proposers();
        if !proposers.contains(selected)
            && let Some(proposer) =
                self.serving_node().or(proposers.iter().min_by_key(|node| self.facts.down().contains(*node)))
        {
            return Recipient { node: proposer, selected_but_unable: None };
        }

        // A lesson's task may be about a request that is rejected.
        if self.mode.is_exercise() || self.facts.node(selected).is_some_and(serves_requests) {
            return Recipient { node: selected, selected_but_unable: None };
        }
        Recipient { node: self.serving_node().unwrap_or(selected), selected_but_unable: Some(selected) }
    }

    /// Whether this kind of run can have automatic writes.
    pub(crate) fn takes_automatic_writes(&self) -> bool {
        !self.facts.profile.liveness.is_single_decree
            && self.mode.acts_for_user()
            && self.session.setup().recording.is_none()
    }

    /// The write that playback sends now, because the node that serves writes has nothing else to do.
    pub(crate) fn automatic_write(&self) -> Option<Event> {
        if !self.takes_automatic_writes() || self.is_replaying() {
            return None;
        }

        let server = self.serving_node()?;
        if self.facts.has_traffic(server) || self.awaits_confirmation(server) || self.has_backlog(server) {
            return None;
        }
        Some(self.request_to(server))
    }

    /// Whether the last few requests all wait at this node. More would show nothing new, and each is sent again and
    /// again.
    fn has_backlog(&self, server: NodeId) -> bool {
        let latest = self.facts.clients.newest_first().take(MAX_WAITING_WRITES);
        latest.filter(|(_, request)| request.node == server && request.is_pending()).count()
            == MAX_WAITING_WRITES
    }

    /// Whether the automatic client still waits for this node to confirm the last request. Without this wait, a node
    /// that cannot commit would collect a write in every step, and time would not advance.
    fn awaits_confirmation(&self, server: NodeId) -> bool {
        let Some((_, last)) = self.facts.clients.newest_first().next() else { return false };
        let is_confirmed = matches!(last.status, RequestStatus::Acknowledged(_));
        let is_recent = self.facts.time < last.made_at.time + PATIENCE_MS;
        let can_wait = self.session.cluster().next_event().is_some();
        last.node == server && !is_confirmed && is_recent && can_wait
    }

    pub(crate) fn note_hinted_move(&mut self, event: &Event) {
        if let Mode::Mission(_, status) = &mut self.mode {
            status.offered_move = Some((self.session.history().cursor(), event.clone()));
        }
    }

    /// The move that a hint has offered in this state.
    pub(crate) fn hinted_move(&self) -> Option<&Event> {
        let (moment, event) = self.mode.mission()?.offered_move.as_ref()?;
        (*moment == self.session.history().cursor()).then_some(event)
    }

    /// In a mission, the value that a hint has offered, or else an unused one that suits the lesson.
    pub(super) fn unused_mission_value(&self) -> Option<String> {
        match self.hinted_move() {
            Some(Event::Request(_, value)) => Some(value.to_string()),
            _ => self.unused_lesson_value(),
        }
    }

    pub(crate) fn unused_lesson_value(&self) -> Option<String> {
        let task = self.mode.task().filter(|_| self.mode.mission().is_some())?;
        task.lesson.unsent_client_value(task.index, &self.facts)
    }
}
