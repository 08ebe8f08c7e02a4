//! The state of the pane that shows what can still happen.
//!
//! The pane prefers the exact outlook. Where there is none, a bounded search in the background takes its place. Both
//! results are stored with the step that they belong to, and are ignored at any other step.

use crate::search::Outlook;
use crate::search::exact::{ExactOutlook, ItemVerdict, NoExactOutlook};
use crate::search::outlook::OutcomeStatus;
use crate::session::outlook::verdicts;
use crate::sim::history::MomentId;
use crate::tui::lab::run::LabRun;
use crate::tui::list::step_wrapping;
use crate::util::background::Background;

pub(crate) mod keys;
pub(crate) mod update;
pub(crate) mod view;

/// The state of the pane that shows what can still happen.
#[derive(Debug, Default)]
pub struct OutlookPane {
    /// The exact outlook or the reason why there is none, with the
    /// [step](crate::tui::lab::run::LabRun::step_id) that it belongs to.
    exact: Option<((MomentId, usize), Result<ExactOutlook, NoExactOutlook>)>,
    /// The bounded search from the same step, if there is no exact outlook.
    cached: Option<CachedOutlook>,
    selected: usize,
}

impl OutlookPane {
    pub(crate) fn select(&mut self, row: usize) {
        self.selected = row;
    }

    /// What the bounded search has found so far, if it belongs to the current step.
    pub fn outlook(&self, run: &LabRun) -> Option<&Outlook> {
        self.exact_outlook(run).and(self.cached.as_ref()).map(|cached| &cached.outlook)
    }

    /// The exact outlook of this step, or why there is none. `None` until it has been computed.
    pub fn exact_outlook(&self, run: &LabRun) -> Option<&Result<ExactOutlook, NoExactOutlook>> {
        let (origin, outlook) = self.exact.as_ref()?;
        if *origin == run.step_id() { Some(outlook) } else { None }
    }

    /// The number of rows that can be selected in the outlook pane.
    pub fn row_count(&self, run: &LabRun) -> usize {
        match self.exact_outlook(run) {
            Some(Ok(exact)) => verdicts::listed_verdicts(exact).len(),
            _ => self.outlook(run).map_or(0, |outlook| outlook.outcomes.len()),
        }
    }

    /// The index of the selected row, or `None` while the pane has no rows.
    pub fn selected_row(&self, run: &LabRun) -> Option<usize> {
        let last_row = self.row_count(run).checked_sub(1)?;
        Some(self.selected.min(last_row))
    }

    /// The exact outlook, if there is one, and its finding in the selected row.
    pub fn selected_outcome(&self, run: &LabRun) -> Option<(&ExactOutlook, &ItemVerdict)> {
        let exact = self.exact_outlook(run)?.as_ref().ok()?;
        let finding = verdicts::listed_verdicts(exact).get(self.selected_row(run)?)?;
        Some((exact, finding))
    }

    /// Moves the selection by this many rows.
    pub(crate) fn move_selection(&mut self, by: isize, run: &LabRun) {
        let row = step_wrapping(self.selected, by, self.row_count(run));
        self.select(row);
    }

    /// Whether the bounded search or the exact outlook knows a run that leads to the selected outcome.
    pub(crate) fn can_play_selected_outcome(&self, run: &LabRun) -> bool {
        if let Some(index) = self.selected_row(run)
            && let Some(outlook) = self.outlook(run)
            && matches!(outlook.statuses[index], OutcomeStatus::Reachable { .. })
        {
            return true;
        }
        self.selected_outcome(run).is_some_and(|(_, finding)| finding.has_witness_run())
    }
}

/// The results so far of a bounded search for all outcomes.
#[derive(Debug)]
struct CachedOutlook {
    outlook: Outlook,
    is_over: bool,
    /// The search. Dropping it stops it.
    search: Background<Outlook>,
}
