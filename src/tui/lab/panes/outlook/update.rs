//! Computes the outlook in the background, and plays a run that leads to the selected outcome.

use super::CachedOutlook;
use crate::model::UiText;
use crate::search;
use crate::search::exact::ItemVerdict;
use crate::search::outlook::OutlookSearch;
use crate::session::Session;
use crate::sim::script::ScriptCommand;
use crate::tui::lab::Lab;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::work_status::WorkStatus;

/// A way to lose an entry that needs a new run, in which every message carries a single entry (`batch=1`).
struct LossInNewRun {
    /// The commands that begin that run and bring it to the current state.
    setup: Vec<ScriptCommand>,
    /// The commands that lose the entry from there.
    commands: Vec<ScriptCommand>,
}

impl Lab {
    /// Plays a run that leads to the outcome that is selected in the outlook.
    pub fn play_selected_outcome(&mut self) {
        if let Some(commands) = self.commands_to_selected_outcome()
            && !commands.is_empty()
        {
            return self.play_in_new_branch(self.run.session().history().cursor(), &commands);
        }
        match self.loss_in_new_run() {
            Some(loss) => self.play_loss(loss),
            None => self.refuse(UiText::plain("notice.no-prospect")),
        }
    }

    /// The commands that lead from the current step to the selected outcome.
    fn commands_to_selected_outcome(&self) -> Option<Vec<ScriptCommand>> {
        if let Some((exact, outcome)) = self.selected_outcome() {
            let events = exact.run(outcome)?;
            return Some(search::to_commands(&*exact.from, &events));
        }

        let bounded = self.outlook()?;
        let events = &bounded.runs[self.selected_outlook_row()?];
        Some(search::to_commands(&*bounded.from, events))
    }

    /// Begins the new run, and plays the loss of the entry in a branch of it.
    fn play_loss(&mut self, loss: LossInNewRun) {
        if let Some(refusal) = self.run.mode.first_forbidden(&loss.setup) {
            return self.refuse(refusal);
        }
        for command in loss.setup {
            if let Err(stop) = self.run.edit().run(command) {
                return self.refuse(stop);
            }
        }

        self.play_and_announce(
            self.run.session().history().cursor(),
            &loss.commands,
            "outlook.found-in-new-run",
        );
    }

    /// Finds out whether the selected entry can be lost with `batch=1`, by replaying the run with that option.
    fn loss_in_new_run(&self) -> Option<LossInNewRun> {
        let (_, ItemVerdict::Entry(entry)) = self.selected_outcome()? else { return None };

        let mut replay = Session::new(self.run.session().setup().clone()).ok()?;
        let mut setup = Vec::new();
        for line in self.run.session().restart_with_batch_size_1() {
            let Ok(Some(command)) = replay.parse(&line) else { return None };
            replay.run(command.clone(), &mut |_| {}).ok()?;
            setup.push(command);
        }

        let exact = replay.exact_outlook().ok()?;
        let same_entry = exact.findings.iter().find(|outcome| {
            matches!(outcome, ItemVerdict::Entry(other) if other.index == entry.index && other.term == entry.term)
        })?;
        let events = exact.run(same_entry)?;
        Some(LossInNewRun { setup, commands: search::to_commands(&*exact.from, &events) })
    }

    /// Whether the outlook pane is open, and its list for the current step is not complete yet.
    pub(crate) fn needs_outlook(&self) -> bool {
        if self.panes.side() != Some(Pane::Outlook) || self.has_exact_outlook() {
            return false;
        }
        let is_bounded_search_over = self.cached_outlook().is_some_and(|bounded| bounded.is_over);
        !is_bounded_search_over
    }

    fn has_exact_outlook(&self) -> bool {
        matches!(self.exact_outlook(), Some(Ok(_)))
    }

    /// Works on the outlook of the current step: exactly if that is possible, and otherwise by a bounded search.
    pub(crate) fn poll_outlook(&mut self) -> WorkStatus {
        if !self.needs_outlook() {
            return WorkStatus::Idle;
        }

        let has_tried_exact = self.exact_outlook().is_some();
        if !has_tried_exact {
            self.searches.outlook.exact = Some((self.run.origin(), self.run.session().exact_outlook()));
            self.searches.outlook.cached = None;
        }
        if self.has_exact_outlook() { WorkStatus::Finished } else { self.poll_bounded_search() }
    }

    /// Collects the progress of the bounded search, after starting it if the current step has none.
    fn poll_bounded_search(&mut self) -> WorkStatus {
        if self.cached_outlook().is_none() {
            self.searches.outlook.cached = Some(self.start_outlook_search());
        }
        let Some(bounded) = &mut self.searches.outlook.cached else { return WorkStatus::Idle };

        (bounded.outlook, bounded.is_over) = bounded.search.poll();
        WorkStatus::after_turn(bounded.is_over)
    }

    /// Starts the bounded search for all outcomes of the current step.
    fn start_outlook_search(&self) -> CachedOutlook {
        let search = OutlookSearch::of(self.run.session().history(), search::processors());
        let outlook = search.outlook.clone();
        CachedOutlook { origin: self.run.origin(), outlook, is_over: false, search: search.in_background() }
    }
}
