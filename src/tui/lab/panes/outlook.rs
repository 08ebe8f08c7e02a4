//! The state of the pane that shows what can still happen.
//!
//! The pane prefers the exact outlook. Where there is none, a bounded search in the background takes its place. Both
//! results are stored with the step that they belong to, and are ignored at any other step.

use crate::search::Outlook;
use crate::search::exact::{ExactOutlook, ItemVerdict, NoExactOutlook};
use crate::session::outlook::verdicts;
use crate::sim::history::MomentId;
use crate::tui::lab::Lab;
use crate::tui::list::step_wrapping;
use crate::util::background::Background;

pub(crate) mod keys;
pub(crate) mod update;
pub(crate) mod view;

/// The state of the pane that shows what can still happen.
#[derive(Debug, Default)]
pub struct OutlookPane {
    /// The exact outlook or the reason why there is none, with the
    /// [origin](crate::tui::lab::run::LabRun::origin) that it belongs to.
    exact: Option<((MomentId, usize), Result<ExactOutlook, NoExactOutlook>)>,
    /// The bounded search, if there is no exact outlook.
    cached: Option<CachedOutlook>,
    selected: usize,
}

impl OutlookPane {
    pub(crate) fn select(&mut self, row: usize) {
        self.selected = row;
    }
}

/// The results so far of a bounded search for all outcomes.
#[derive(Debug)]
pub struct CachedOutlook {
    /// The step from which the search started, as [`LabRun::origin`](crate::tui::lab::run::LabRun::origin) gives it.
    origin: (MomentId, usize),
    outlook: Outlook,
    is_over: bool,
    /// The search. Dropping it stops it.
    search: Background<Outlook>,
}

impl Lab {
    /// The bounded search for all outcomes, if it belongs to the current step.
    pub fn cached_outlook(&self) -> Option<&CachedOutlook> {
        self.searches.outlook.cached.as_ref().filter(|cached| cached.origin == self.run.origin())
    }

    /// What that search has found so far.
    pub fn outlook(&self) -> Option<&Outlook> {
        self.cached_outlook().map(|cached| &cached.outlook)
    }

    /// The exact outlook of this step, or why there is none. `None` until it has been computed.
    pub fn exact_outlook(&self) -> Option<&Result<ExactOutlook, NoExactOutlook>> {
        let (origin, outlook) = self.searches.outlook.exact.as_ref()?;
        if *origin == self.run.origin() { Some(outlook) } else { None }
    }

    /// The number of rows that can be selected in the outlook pane.
    pub fn outlook_rows(&self) -> usize {
        match self.exact_outlook() {
            Some(Ok(exact)) => verdicts::listed_verdicts(exact).len(),
            _ => self.outlook().map_or(0, |outlook| outlook.prospects.len()),
        }
    }

    /// The index of the selected row, or `None` while the pane has no rows.
    pub fn selected_outlook_row(&self) -> Option<usize> {
        let last_row = self.outlook_rows().checked_sub(1)?;
        Some(self.searches.outlook.selected.min(last_row))
    }

    /// The exact outlook, if there is one, and its finding in the selected row.
    pub fn selected_outcome(&self) -> Option<(&ExactOutlook, &ItemVerdict)> {
        let exact = self.exact_outlook()?.as_ref().ok()?;
        let finding = verdicts::listed_verdicts(exact).get(self.selected_outlook_row()?)?;
        Some((exact, finding))
    }

    /// Moves the selection by this many rows.
    pub(crate) fn move_in_outlook(&mut self, by: isize) {
        let row = step_wrapping(self.searches.outlook.selected, by, self.outlook_rows());
        self.searches.outlook.select(row);
    }
}
