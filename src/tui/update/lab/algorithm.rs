//! Moves through the pseudocode, opens its handlers, and follows the run.

use crate::model::{Event, InjectedBug, UiText};
use crate::pseudocode::LineId;
use crate::tui::state::action::{CodeChoice, step_wrapping};
use crate::tui::state::lab::{Lab, Notice};
use crate::tui::state::pane::{CodeRow, Pane};

impl Lab {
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
    pub(super) fn toggle_bug(&mut self, bug: &'static InjectedBug) {
        let event = if self.facts.broken.contains(&bug) { Event::Mend(bug) } else { Event::Break(bug) };
        self.pause();
        self.run(event.into());
        if !matches!(self.notice, Some(Notice::Stopped(_))) {
            self.focus(Pane::Algorithm);
        }
    }

    pub fn move_in_code(&mut self, by: isize) {
        let listing = self.listing();
        let rows = listing.rows();
        let index = rows.iter().position(|row| Some(*row) == listing.selected()).unwrap_or(0);
        self.algorithm.selected = rows.get(step_wrapping(index, by, rows.len())).copied();
    }

    /// Opens the pane at a line that can be changed. If one is selected there already, goes on to the next.
    fn select_next_changeable(&mut self) {
        let listing = self.listing();
        let lines = listing.changeable_lines();
        let is_open = self.panes.side == Some(Pane::Algorithm);
        let after = if is_open { self.algorithm.selected } else { None };
        let next = match after {
            Some(CodeRow::Line(selected)) => lines.iter().find(|id| **id > selected),
            Some(CodeRow::Handler(selected)) => lines.iter().find(|id| id.0 >= selected),
            Some(CodeRow::Extensions) => None,
            None => {
                let injected = lines.iter().find(|id| listing.injected(**id).next().is_some());
                // Otherwise the line with the most changes, in the handler of the last step if it has one.
                let richest = lines.iter().rev().max_by_key(|id| {
                    let has_event = !listing.code.handlers[id.0].on.is_empty();
                    (listing.trace.handler == Some(id.0), has_event, listing.line(**id).changes.len())
                });
                injected.or(richest)
            }
        };
        match next.or(lines.first()).copied() {
            Some(id) => self.select_line(id),
            None => self.notice = Some(Notice::Info(UiText::plain("algorithm.no-bugs"))),
        }
        self.focus(Pane::Algorithm);
    }

    /// Selects a line and opens its handler, in place of those that were opened by hand.
    fn select_line(&mut self, id: LineId) {
        self.algorithm.selected = Some(CodeRow::Line(id));
        self.algorithm.toggled = [(id.0, true)].into();
    }

    /// After the run has moved to another step: shows that step, or the line of the bug that it injected or fixed.
    pub(super) fn follow_step_in_code(&mut self) {
        let line = match self.session.history().last().map(|step| &step.event) {
            Some(Event::Break(bug) | Event::Mend(bug)) => self.line_of(bug),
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

    /// The selected line if the bug changes it, or else its first line in the basic algorithm, or its first at all.
    fn line_of(&self, bug: &InjectedBug) -> Option<LineId> {
        let lines = self.listing().code.lines().filter(|(_, line)| line.change(bug.name).is_some());
        let best = lines.min_by_key(|(id, line)| {
            let is_selected = self.algorithm.selected == Some(CodeRow::Line(*id));
            (!is_selected, !line.is_usual(self.facts.profile, &self.facts.config))
        });
        best.map(|(id, _)| id)
    }
}
