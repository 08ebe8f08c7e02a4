//! Moves through the pseudocode, opens its handlers, and follows the run.
//!
//! The pseudocode has a *handler* for each kind of event, which can be folded. A line is *changeable* if one of the
//! bugs that the user can inject would alter it. A [`LineId`] is the index of a handler with the index of a line in it.

use super::command::AlgorithmCommand;
use super::row::CodeRow;
use super::{AlgorithmPane, CodeListing};
use crate::explain::pseudocode::LineId;
use crate::model::{Event, InjectedBug};
use crate::tui::lab::panes::request::PaneRequest;
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::lab::run::LabRun;
use crate::tui::list::step_wrapping;
use std::cmp::Reverse;

impl AlgorithmPane {
    pub fn perform(&mut self, command: AlgorithmCommand, run: &LabRun, panes: &Panes) -> Vec<PaneRequest> {
        match command {
            AlgorithmCommand::NextLineWithBug => return self.select_next_changeable(run, panes),
            AlgorithmCommand::ToggleFold { handler } => {
                let is_open = self.listing(run).is_unfolded(handler);
                self.toggled.insert(handler, !is_open);
                self.selected = Some(CodeRow::Handler { index: handler });
            }
            AlgorithmCommand::ToggleExtensions => {
                self.shows_all = !self.shows_all;
                self.selected = Some(CodeRow::ExtensionsToggle);
            }
        }
        Vec::new()
    }

    /// Moves the selection by this many rows.
    pub fn move_selection(&mut self, by: isize, run: &LabRun) {
        let listing = self.listing(run);
        let rows = listing.rows();
        let index = rows.iter().position(|row| Some(*row) == listing.selected()).unwrap_or(0);
        self.selected = rows.get(step_wrapping(index, by, rows.len())).copied();
    }

    /// Opens the pane at a line that can be changed. If one is selected there already, continues to the next.
    fn select_next_changeable(&mut self, run: &LabRun, panes: &Panes) -> Vec<PaneRequest> {
        let listing = self.listing(run);
        let lines = listing.lines_with_injectable_bugs();
        let is_open = panes.side_pane() == Some(Pane::Algorithm);
        let selected = if is_open { self.selected } else { None };

        let next = match selected {
            Some(CodeRow::Line(selected)) => lines.iter().copied().find(|id| *id > selected),
            Some(CodeRow::Handler { index: selected }) => {
                lines.iter().copied().find(|(handler, _)| *handler >= selected)
            }
            Some(CodeRow::ExtensionsToggle) => None,
            None => most_interesting_line(&listing, &lines),
        };

        // After the last line comes the first one again.
        let Some(id) = next.or(lines.first().copied()) else {
            return vec![
                PaneRequest::Notify("algorithm.no-bugs".into()),
                PaneRequest::Focus(Pane::Algorithm),
            ];
        };
        self.select_line(id);
        vec![PaneRequest::Focus(Pane::Algorithm)]
    }

    /// Selects a line and opens its handler, in place of those that were opened by hand.
    fn select_line(&mut self, id: LineId) {
        self.selected = Some(CodeRow::Line(id));
        let (handler, _) = id;
        self.toggled = [(handler, true)].into();
    }

    /// After the run has moved to another step: shows that step, or the line of the bug that it injected or fixed.
    pub(crate) fn follow_step(&mut self, run: &LabRun) {
        let line = match run.explained_step().map(|step| &step.event) {
            Some(Event::InjectBug(bug) | Event::FixBug(bug)) => self.line_of(bug, run),
            _ => None,
        };
        match line {
            Some(id) => self.select_line(id),
            None => {
                self.selected = None;
                self.toggled.clear();
            }
        }
    }

    /// The line that shows a bug: the selected one if the bug changes it, or else the first that this cluster usually
    /// runs, or else the first of all.
    fn line_of(&self, bug: &InjectedBug, run: &LabRun) -> Option<LineId> {
        let lines = self.listing(run).code.lines().filter(|(_, line)| line.change_by_bug(bug.name).is_some());
        let (best, _) = lines.min_by_key(|(id, line)| {
            let is_selected = self.selected == Some(CodeRow::Line(*id));
            let is_usual = line.applies_to_config(run.facts().profile, &run.facts().config);
            (Reverse(is_selected), Reverse(is_usual))
        })?;
        Some(best)
    }
}

/// The line that the pane opens at: one with an injected bug, or else the one that most bugs can change. The handler of
/// the explained step is preferred, and then any handler of an event.
fn most_interesting_line(listing: &CodeListing<'_>, lines: &[LineId]) -> Option<LineId> {
    if let Some(&id) = lines.iter().find(|id| listing.injected_bugs_of(**id).next().is_some()) {
        return Some(id);
    }

    // Among equals, the first line wins.
    lines.iter().copied().min_by_key(|&id| {
        let (handler, _) = id;
        let is_active = listing.trace.handler_index == Some(handler);
        let handles_event = !listing.code.handlers[handler].events.is_empty();
        Reverse((is_active, handles_event, listing.line(id).bug_changes.len()))
    })
}
