//! The lab's background searches: for a condition, and for all reachable outcomes while the outlook pane is
//! open.

use crate::history::MomentId;
use crate::model::{Diagnostic, UiText};
use crate::search::exact::Finding;
use crate::search::outlook::OutlookSearch;
use crate::search::{self, Search};
use crate::session::{FOUND, Session, Stop};
use crate::sim::script::ScriptCommand;
use crate::tui::state::lab::{CachedOutlook, Lab, Notice, SearchTask};
use crate::tui::state::pane::Pane;
use std::time::Duration;

const SEARCH_TIMEOUT: Duration = Duration::from_secs(30); // the limit of a search

impl Lab {
    pub fn is_searching(&self) -> bool {
        self.search_task.as_ref().is_some_and(|task| task.search.is_some())
            || self.needs_outlook()
            || self.needs_verdicts()
    }

    pub fn start_search(&mut self, text: &str) -> Result<(), Diagnostic> {
        let present = self.session.present();
        let question = search::read(text, present)?;
        let search = Search::begin(present, &question, search::processors())?;
        let text = String::from(question.until.as_deref().unwrap_or(text).trim());
        self.search_task = Some(SearchTask {
            expects_no_result: search::is_futile(present, &text),
            text,
            moment: self.session.history().cursor(),
            elapsed: Duration::ZERO,
            report: search.report(),
            search: Some(search.in_background()),
        });
        self.notice = None;
        Ok(())
    }

    /// Updates the result of the search. Returns whether it has ended, or `None` without a search.
    pub(super) fn poll_search(&mut self, time: Duration) -> Option<bool> {
        let task = self.search_task.as_mut()?;
        let (report, is_over) = task.search.as_ref()?.poll();
        task.report = report;
        task.elapsed += time;
        let ends = is_over || task.elapsed > SEARCH_TIMEOUT;
        task.search.take_if(|_| ends);
        Some(ends)
    }

    /// Plays the run to the selected outcome in a new branch.
    pub fn play_prospect(&mut self) {
        let lines = match self.selected_finding() {
            Some((exact, finding)) => exact.run(finding).map(|events| search::lines(&*exact.from, &events)),
            None => {
                self.outlook().zip(self.prospect()).map(|(it, row)| search::lines(&*it.from, &it.ways[row]))
            }
        };
        if let Some(lines) = lines.filter(|lines| !lines.is_empty()) {
            return self.play_path(self.session.history().cursor(), &lines);
        }
        let Some((start, lines)) = self.loss_with_single_entries() else {
            return self.refuse(UiText::plain("notice.no-prospect"));
        };
        if let Some(refusal) = start.iter().find_map(|line| self.forbidden(line)) {
            return self.refuse(refusal);
        }
        if let Err(stop) = start.into_iter().try_for_each(|line| self.run_silently(line).map(drop)) {
            return self.refuse(stop);
        }
        self.play_path(self.session.history().cursor(), &lines);
        if let Some(Notice::Info(found)) = &mut self.notice {
            found.key = "outlook.found-in-new-run".into();
        }
    }

    /// If losing the selected entry needs `batch=1`: the commands that begin such a run, and those that lose it there.
    fn loss_with_single_entries(&self) -> Option<(Vec<ScriptCommand>, Vec<ScriptCommand>)> {
        let Finding::Entry(entry) = self.selected_finding()?.1 else { return None };
        let mut replay = Session::new(self.session.setup().clone()).ok()?;
        let mut start = Vec::new();
        for line in self.session.with_single_entries() {
            let command = replay.parse(&line).ok()??;
            replay.run(command.clone(), &mut |_| {}).ok()?;
            start.push(command);
        }
        let exact = replay.exact_outlook().ok()?;
        let is_same = |found: &&Finding| matches!(found, Finding::Entry(other) if (other.index, other.term) == (entry.index, entry.term));
        let events = exact.run(exact.findings.iter().find(is_same)?)?;
        Some((start, search::lines(&*exact.from, &events)))
    }

    /// Plays commands in a new branch from `moment`, and returns to the start of the branch.
    pub fn play_path(&mut self, moment: MomentId, lines: &[ScriptCommand]) {
        if let Some(refusal) = lines.iter().find_map(|line| self.forbidden(line)) {
            return self.refuse(refusal);
        }
        match self.play_lines(&ScriptCommand::Goto(moment as u64), lines) {
            Ok(name) => {
                let text = UiText::plain("notice.found").with("name", name).with("count", lines.len());
                self.notice = Some(Notice::Info(text));
            }
            Err(stop) => self.refuse(stop),
        }
        self.refresh();
    }

    /// Plays commands in a new branch from the step that `start` goes to, and returns there. Returns the
    /// branch name.
    fn play_lines(&mut self, start: &ScriptCommand, lines: &[ScriptCommand]) -> Result<String, Stop> {
        self.run_silently(start.clone())?;
        let name = self.session.start_unique_branch(FOUND);
        self.commands.journal.line(&ScriptCommand::Branch(name.clone()).to_string());
        lines.iter().chain([start]).try_for_each(|line| self.run_silently(line.clone()).map(drop))?;
        Ok(name)
    }

    /// Whether the search for all outcomes is needed and not complete.
    fn needs_outlook(&self) -> bool {
        self.panes.side == Some(Pane::Outlook)
            && self.exact_outlook().is_none_or(Result::is_err)
            && self.cached_outlook().is_none_or(|known| !known.is_over)
    }

    /// Updates the outcomes, or starts the search for those of a new step. Returns whether it is complete, or
    /// `None` if it is not needed.
    pub(super) fn poll_outlook(&mut self) -> Option<bool> {
        if !self.needs_outlook() {
            return None;
        }
        if self.exact_outlook().is_none() {
            self.outlook_pane.exact = Some((self.origin(), self.session.exact_outlook()));
            self.outlook_pane.cached = None;
        }
        if self.exact_outlook().is_some_and(Result::is_ok) {
            return Some(true);
        }
        if self.cached_outlook().is_none() {
            let outlook_search = OutlookSearch::of(self.session.history(), search::processors());
            let (outlook, search) = (outlook_search.outlook.clone(), outlook_search.in_background());
            self.outlook_pane.cached =
                Some(CachedOutlook { origin: self.origin(), outlook, is_over: false, search });
        }
        let known = self.outlook_pane.cached.as_mut()?;
        (known.outlook, known.is_over) = known.search.poll();
        Some(known.is_over)
    }
}
