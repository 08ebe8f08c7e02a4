//! Computes the outlook in the background, and plays a run that leads to the selected outcome.

use super::{CachedOutlook, OutlookPane};
use crate::search;
use crate::search::exact::ItemVerdict;
use crate::search::outlook::OutlookSearch;
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::tui::lab::panes::request::PaneRequest;
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::lab::run::LabRun;
use crate::tui::lab::work_status::WorkStatus;

impl OutlookPane {
    /// Plays a run that leads to the outcome that is selected in the outlook.
    pub fn play_selected_outcome(&self, run: &LabRun) -> PaneRequest {
        if let Some(commands) = self.commands_to_selected_outcome(run)
            && !commands.is_empty()
        {
            return PaneRequest::PlayInBranch { start: run.session().history().cursor(), commands };
        }
        self.loss_in_new_run(run).unwrap_or_else(|| PaneRequest::Refuse("notice.no-prospect".into()))
    }

    /// The commands that lead from the current step to the selected outcome.
    fn commands_to_selected_outcome(&self, run: &LabRun) -> Option<Vec<ScriptCommand>> {
        if let Some((exact, outcome)) = self.selected_outcome(run) {
            let events = exact.witness_run(outcome)?;
            return Some(search::to_commands(&*exact.cluster, &events));
        }

        let bounded = self.outlook(run)?;
        let events = &bounded.shortest_runs[self.selected_row(run)?];
        Some(search::to_commands(&*bounded.start, events))
    }

    /// Finds out whether the selected entry can be lost with `batch=1`, by replaying the run with that option.
    fn loss_in_new_run(&self, run: &LabRun) -> Option<PaneRequest> {
        let (_, ItemVerdict::Entry(entry)) = self.selected_outcome(run)? else { return None };

        let mut replay = Session::new(run.session().setup().clone()).ok()?;
        let mut setup = Vec::new();
        for line in run.session().restart_with_batch_size_1() {
            let Ok(Some(command)) = replay.parse(&line) else { return None };
            replay.run(command.clone(), &mut |_| {}).ok()?;
            setup.push(command);
        }

        let exact = replay.exact_outlook().ok()?;
        let same_entry = exact.verdicts.iter().find(|outcome| {
            matches!(outcome, ItemVerdict::Entry(other) if other.index == entry.index && other.term == entry.term)
        })?;
        let events = exact.witness_run(same_entry)?;
        Some(PaneRequest::PlayInNewRun { setup, commands: search::to_commands(&*exact.cluster, &events) })
    }

    /// Whether the outlook pane is open, and its list for the current step is not complete yet.
    pub(crate) fn needs_poll(&self, run: &LabRun, panes: &Panes) -> bool {
        if panes.side_pane() != Some(Pane::Outlook) {
            return false;
        }
        let is_complete =
            self.exact_outlook(run).is_some() && self.cached.as_ref().is_none_or(|bounded| bounded.is_over);
        !is_complete
    }

    /// Works on the outlook of the current step: exactly if that is possible, and otherwise by a bounded search.
    pub(crate) fn poll(&mut self, run: &LabRun, panes: &Panes) -> WorkStatus {
        if !self.needs_poll(run, panes) {
            return WorkStatus::Idle;
        }

        let has_tried_exact = self.exact_outlook(run).is_some();
        if !has_tried_exact {
            let exact = run.session().exact_outlook();
            self.cached = exact.is_err().then(|| start_outlook_search(run));
            self.exact = Some((run.step_id(), exact));
        }
        let Some(bounded) = &mut self.cached else { return WorkStatus::Finished };

        (bounded.outlook, bounded.is_over) = bounded.search.poll();
        WorkStatus::after_turn(bounded.is_over)
    }
}

/// Starts the bounded search for all outcomes of the current step.
fn start_outlook_search(run: &LabRun) -> CachedOutlook {
    let search = OutlookSearch::of(run.session().history(), search::processors());
    let outlook = search.outlook.clone();
    CachedOutlook { outlook, is_over: false, search: search.in_background() }
}
