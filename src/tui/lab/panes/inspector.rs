//! What the inspector looks at: the message or the node that was selected last.

use super::Target;
use super::scroll::Scroll;
use crate::model::Facts;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use std::sync::Arc;

pub(crate) mod view;

pub(crate) use view::text::lines as inspection_lines;

pub use crate::explain::inspect::{CheckResult, Inspection, MessageReport, NodeReport};

/// The state of the inspector. [`Panes`](crate::tui::lab::panes::Panes) says whether it is open.
#[derive(Debug, Default)]
pub struct Inspector {
    /// Whether a lesson's question is waiting below the lab, so that a message shows only its fields.
    hides_answers: bool,
    /// The last report, so that the frames of an animation need not make it again.
    cached: Option<Cached>,
    pub(crate) scroll: Scroll,
}

#[derive(Debug)]
struct Cached {
    facts: Arc<Facts>,
    target: Target,
    inspection: Arc<Inspection>,
}

impl Inspector {
    /// From now on, shows only the fields of a message, and not what its receiver will do.
    pub(crate) fn hide_predictions(&mut self) {
        self.hides_answers = true;
    }

    /// The inside of the selected message or node.
    pub fn inspection(&self, run: &LabRun, selection: &Selection) -> Arc<Inspection> {
        self.inspection_of(selection.inspected_target(run), run, selection)
    }

    /// The inside of a message in flight or of a node.
    pub(crate) fn inspection_of(
        &self,
        target: Target,
        run: &LabRun,
        selection: &Selection,
    ) -> Arc<Inspection> {
        match &self.cached {
            Some(known) if known.target == target && Arc::ptr_eq(&known.facts, run.facts()) => {
                known.inspection.clone()
            }
            _ => Arc::new(self.inspect(target, run, selection)),
        }
    }

    /// Keeps the current report for the coming frames.
    pub(crate) fn cache_inspection(&mut self, run: &LabRun, selection: &Selection) {
        let target = selection.inspected_target(run);
        let inspection = self.inspection_of(target, run, selection);
        self.cached = Some(Cached { facts: run.facts().clone(), target, inspection });
    }

    fn inspect(&self, target: Target, run: &LabRun, selection: &Selection) -> Inspection {
        if let Target::Message(id) = target
            && let Some(flight) = run.in_flight(id)
        {
            let mut report = MessageReport::of(flight, run.session().history());
            if self.hides_answers {
                report.hide_predictions();
            }
            return Inspection::Message(report);
        }

        let node = if let Target::Node(node) = target { node } else { selection.node };
        Inspection::Node(NodeReport::of(node, run.session().cluster()))
    }
}
