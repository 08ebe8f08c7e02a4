//! Moves through the pseudocode, opens its handlers, and follows the run.
//!
//! The pseudocode has a *handler* for each kind of event, which can be folded. A line is *changeable* if one of the
//! bugs that the user can inject would alter it. A [`LineId`] is the index of a handler with the index of a line in it.

use super::Listing;
use crate::explain::pseudocode::LineId;
use crate::model::{Event, InjectedBug, UiText};
use crate::tui::action::CodeChoice;
use crate::tui::lab::panes::{CodeRow, Pane};
use crate::tui::lab::{Lab, Notice};
use crate::tui::list::step_wrapping;
use std::cmp::Reverse;

impl Lab {
    /// Performs a choice in the algorithm pane.
    pub fn choose_in_code(&mut self, choice: CodeChoice) {
        match choice {
            CodeChoice::NextChangeable => self.select_next_changeable(),
            CodeChoice::Toggle(handler) => {
                let is_open = self.listing().is_open(handler);
                self.algorithm.toggled.insert(handler, !is_open);
                self.algorithm.selected = Some(CodeRow::Handler(handler));
            }
            CodeChoice::Extensions => {
                self.algorithm.shows_all = !self.algorithm.shows_all;
                self.algorithm.selected = Some(CodeRow::Extensions);
            }
        }
    }

    /// Injects a bug or undoes it, and shows its line.
    pub(crate) fn toggle_bug(&mut self, bug: &'static InjectedBug) {
        let event = if self.run.facts().injected_bugs.contains(&bug) {
            Event::FixBug(bug)
        } else {
            Event::InjectBug(bug)
        };
        self.pause();
        self.run_command(event.into());
        if !self.has_refused() {
            self.focus(Pane::Algorithm);
        }
    }

    /// Moves the selection by this many rows.
    pub fn move_in_code(&mut self, by: isize) {
        let listing = self.listing();
        let rows = listing.rows();
        let index = rows.iter().position(|row| Some(*row) == listing.selected()).unwrap_or(0);
        self.algorithm.selected = rows.get(step_wrapping(index, by, rows.len())).copied();
    }

    /// Opens the pane at a line that can be changed. If one is selected there already, continues to the next.
    fn select_next_changeable(&mut self) {
        let listing = self.listing();
        let lines = listing.changeable_lines();
        let is_open = self.panes.side() == Some(Pane::Algorithm);
        let selected = if is_open { self.algorithm.selected } else { None };

        let next = match selected {
            Some(CodeRow::Line(selected)) => lines.iter().copied().find(|id| *id > selected),
            Some(CodeRow::Handler(selected)) => {
                lines.iter().copied().find(|(handler, _)| *handler >= selected)
            }
            Some(CodeRow::Extensions) => None,
            None => most_interesting_line(&listing, &lines),
        };

        // After the last line comes the first one again.
        match next.or(lines.first().copied()) {
            Some(id) => self.select_line(id),
            None => self.notice = Some(Notice::Info(UiText::plain("algorithm.no-bugs"))),
        }
        self.focus(Pane::Algorithm);
    }

    /// Selects a line and opens its handler, in place of those that were opened by hand.
    fn select_line(&mut self, id: LineId) {
        self.algorithm.selected = Some(CodeRow::Line(id));
        let (handler, _) = id;
        self.algorithm.toggled = [(handler, true)].into();
    }

    /// After the run has moved to another step: shows that step, or the line of the bug that it injected or fixed.
    pub(crate) fn follow_step_in_code(&mut self) {
        let line = match self.run.explained_step().map(|step| &step.event) {
            Some(Event::InjectBug(bug) | Event::FixBug(bug)) => self.line_of(bug),
            _ => None,
        };
        match line {
            Some(id) => self.select_line(id),
            None => {
                self.algorithm.selected = None;
                self.algorithm.toggled.clear();
            }
        }
    }

    /// The line that shows a bug: the selected one if the bug changes it, or else the first that this cluster usually
    /// runs, or else the first of all.
    fn line_of(&self, bug: &InjectedBug) -> Option<LineId> {
        let lines = self.listing().code.lines().filter(|(_, line)| line.change(bug.name).is_some());
        let (best, _) = lines.min_by_key(|(id, line)| {
            let is_selected = self.algorithm.selected == Some(CodeRow::Line(*id));
            let is_usual = line.is_usual(self.run.facts().profile, &self.run.facts().config);
            (Reverse(is_selected), Reverse(is_usual))
        })?;
        Some(best)
    }
}

/// The line that the pane opens at: one with an injected bug, or else the one that most bugs can change. The handler of
/// the explained step is preferred, and then any handler of an event.
fn most_interesting_line(listing: &Listing<'_>, lines: &[LineId]) -> Option<LineId> {
    if let Some(&id) = lines.iter().find(|id| listing.injected(**id).next().is_some()) {
        return Some(id);
    }

    // Among equals, the first line wins.
    lines.iter().copied().min_by_key(|&id| {
        let (handler, _) = id;
        let is_active = listing.trace.handler == Some(handler);
        let handles_event = !listing.code.handlers[handler].on.is_empty();
        Reverse((is_active, handles_event, listing.line(id).changes.len()))
    })
}
