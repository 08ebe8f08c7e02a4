//! What the inspector looks at: the message or the node that was selected last.

use super::{Pane, Target};
use crate::model::{Event, Facts};
use crate::sim::history::MomentId;
use crate::tui::lab::Lab;
use std::sync::Arc;

pub(crate) mod view;

pub(crate) use view::text::lines as inspection_lines;

pub use crate::explain::inspect::{Inspection, Mark, MessageReport, NodeReport};

/// The state of the inspector. [`Panes`](crate::tui::lab::panes::Panes) says whether it is open.
#[derive(Debug, Default)]
pub struct Inspector {
    /// The step at which a node was selected, unless a message has been selected since.
    node_selected_at: Option<MomentId>,
    /// Whether a lesson's question is waiting below the lab, so that a message shows only its fields.
    hides_answers: bool,
    /// The last report, so that the frames of an animation need not make it again.
    cached: Option<Cached>,
}

#[derive(Debug)]
struct Cached {
    facts: Arc<Facts>,
    target: Target,
    inspection: Arc<Inspection>,
}

impl Inspector {
    /// Turns to the node that the user has selected at this step.
    pub(crate) fn follow_node(&mut self, moment: MomentId) {
        self.node_selected_at = Some(moment);
    }

    pub(crate) fn follow_message(&mut self) {
        self.node_selected_at = None;
    }

    pub(crate) fn follows_node(&self) -> bool {
        self.node_selected_at.is_some()
    }

    /// From now on, shows only the fields of a message, and not what its receiver will do.
    pub(crate) fn hide_answers(&mut self) {
        self.hides_answers = true;
    }
}

impl Lab {
    /// The inside of the selected message or node.
    pub fn inspection(&self) -> Arc<Inspection> {
        self.inspection_of(self.inspected())
    }

    /// The inside of a message in flight or of a node.
    pub(crate) fn inspection_of(&self, target: Target) -> Arc<Inspection> {
        match &self.inspector.cached {
            Some(known) if known.target == target && Arc::ptr_eq(&known.facts, self.run.facts()) => {
                known.inspection.clone()
            }
            _ => Arc::new(self.inspect(target)),
        }
    }

    /// Keeps the current report for the coming frames.
    pub(crate) fn cache_inspection(&mut self) {
        let target = self.inspected();
        let inspection = self.inspection_of(target);
        self.inspector.cached = Some(Cached { facts: self.run.facts().clone(), target, inspection });
    }

    /// A timer that the user has selected stands for its node.
    pub(crate) fn inspected(&self) -> Target {
        if self.inspector.node_selected_at.is_some() {
            return Target::Node(self.selection.node);
        }
        if let Some(Target::Timer(node, _)) = self.selection.event {
            return Target::Node(node);
        }
        self.selected_message()
            .map_or(Target::Node(self.selection.node), |flight| Target::Message(flight.message.id()))
    }

    fn inspect(&self, target: Target) -> Inspection {
        if let Target::Message(id) = target
            && let Some(flight) = self.run.in_flight(id)
        {
            let mut report = MessageReport::of(flight, self.run.session().history());
            if self.inspector.hides_answers {
                report.keep_only_fields();
            }
            return Inspection::Message(report);
        }

        let node = if let Target::Node(node) = target { node } else { self.selection.node };
        Inspection::Node(NodeReport::of(node, self.run.session().cluster()))
    }

    /// Whether the user has opened the inspector, and no other pane has taken its place.
    pub(crate) fn is_inspecting(&self) -> bool {
        let panes = &self.panes;
        panes.has_inspector()
            && panes.side().is_none()
            && panes.focus() != Pane::Explanation
            && !panes.has_sequence()
    }

    /// Whether the user has just selected, killed or restarted the selected node.
    pub(crate) fn is_node_of_interest(&self) -> bool {
        let last_event = self.run.session().history().last_step().map(|step| &step.event);
        let was_rebooted = matches!(last_event, Some(Event::Crash(node) | Event::Restart(node)) if *node == self.selection.node);

        match self.inspector.node_selected_at {
            Some(moment) => was_rebooted || moment == self.run.cache().moment,
            None => was_rebooted && self.selection.event.is_none(),
        }
    }

    /// Whether the user has selected a node at this very step.
    pub fn has_just_selected_node(&self) -> bool {
        self.inspector.node_selected_at == Some(self.run.cache().moment)
    }

    /// Opens or closes the inspector. If another pane has taken its place, that closes instead.
    pub fn toggle_inspector(&mut self) {
        self.panes.show_inspector(!self.is_inspecting());
        self.panes.show_sequence(false);
        self.select_step(None);
        self.focus(Pane::InFlight);

        // A node that was selected many steps ago is of less interest than the message that is due now.
        self.inspector.node_selected_at = self.is_node_of_interest().then_some(self.run.cache().moment);
        self.panes.reset_scroll(Pane::Inspector);

        // If a timer is next, the mark moves to the message that is inspected.
        let inspected = self.inspected();
        if self.panes.has_inspector()
            && matches!(inspected, Target::Message(_))
            && self.current_event() != Some(inspected)
        {
            self.selection.event = Some(inspected);
        }
    }
}
