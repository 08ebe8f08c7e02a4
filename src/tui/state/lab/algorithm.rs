//! The algorithm pane: which handlers of the pseudocode are open, and which row is selected.

use super::Lab;
use crate::model::{Event, InjectedBug, UiText};
use crate::pseudocode::{Line, LineId, Pseudocode, StepTrace};
use crate::tui::state::action::{Action, CodeChoice, MenuKind};
use crate::tui::state::pane::CodeRow;
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub struct AlgorithmPane {
    pub selected: Option<CodeRow>, // `None` follows the last step
    /// The handlers that the user has opened or folded since the last step.
    pub toggled: BTreeMap<usize, bool>,
    pub shows_all: bool, // whether extensions that are off, and rare cases, are listed
}

/// The pseudocode as it is shown at the current step.
#[derive(Debug)]
pub struct Listing<'a> {
    lab: &'a Lab,
    pub code: &'static Pseudocode,
    pub trace: StepTrace,
}

impl Lab {
    pub fn listing(&self) -> Listing<'_> {
        let profile = self.facts.profile;
        let config = &self.facts.config;
        let code = Pseudocode::of(profile);
        let trace = self.session.history().last().map(|step| code.trace(step, profile, config));
        Listing { lab: self, code, trace: trace.unwrap_or_default() }
    }
}

impl Listing<'_> {
    /// The visible rows, from the top.
    pub fn rows(&self) -> Vec<CodeRow> {
        let mut rows = Vec::new();
        for index in (0..self.code.handlers.len()).filter(|index| self.shows_handler(*index)) {
            rows.push(CodeRow::Handler(index));
            if self.is_open(index) {
                rows.extend(self.line_ids(index).filter(|id| self.shows_line(*id)).map(CodeRow::Line));
            }
        }
        let profile = self.lab.facts.profile;
        let config = &self.lab.facts.config;
        let has_more = self.code.handlers.iter().any(|handler| !handler.is_usual(profile, config))
            || self.code.lines().any(|(_, line)| !line.is_usual(profile, config));
        if has_more {
            rows.push(CodeRow::Extensions);
        }
        rows
    }

    /// The row that the user has selected, or else the handler of the last step.
    pub fn selected(&self) -> Option<CodeRow> {
        let handlers = 0..self.code.handlers.len();
        let active =
            self.trace.handler.or_else(|| handlers.clone().find(|index| self.trace.includes(*index)));
        let followed = active.or_else(|| handlers.clone().find(|index| self.shows_handler(*index)));
        self.lab.algorithm.selected.or(followed.map(CodeRow::Handler))
    }

    pub fn line(&self, (handler, number): LineId) -> &'static Line {
        &self.code.handlers[handler].lines[number]
    }

    pub fn line_ids(&self, handler: usize) -> impl Iterator<Item = LineId> + use<> {
        (0..self.code.handlers[handler].lines.len()).map(move |number| (handler, number))
    }

    /// Whether a handler's lines are listed. Those of the last step are, and those with an injected bug.
    pub fn is_open(&self, handler: usize) -> bool {
        let by_default = || self.trace.includes(handler) || self.has_injected(handler);
        self.lab.algorithm.toggled.get(&handler).copied().unwrap_or_else(by_default)
    }

    /// Whether a line of this handler that is listed when it is open can be changed.
    pub fn is_changeable(&self, handler: usize) -> bool {
        self.line_ids(handler).any(|id| self.shows_line(id) && !self.line(id).changes.is_empty())
    }

    /// The injected bugs that change a line.
    pub fn injected(&self, id: LineId) -> impl Iterator<Item = &'static InjectedBug> {
        let line = self.line(id);
        self.lab.facts.broken.iter().copied().filter(|bug| line.change(bug.name).is_some())
    }

    fn has_injected(&self, handler: usize) -> bool {
        self.line_ids(handler).any(|id| self.injected(id).next().is_some())
    }

    fn shows_handler(&self, index: usize) -> bool {
        let facts = &self.lab.facts;
        let pane = &self.lab.algorithm;
        pane.shows_all
            || self.code.handlers[index].is_usual(facts.profile, &facts.config)
            || self.trace.includes(index)
            || self.has_injected(index)
            || pane.selected.and_then(CodeRow::handler) == Some(index)
    }

    fn shows_line(&self, id: LineId) -> bool {
        let facts = &self.lab.facts;
        let pane = &self.lab.algorithm;
        pane.shows_all
            || self.line(id).is_usual(facts.profile, &facts.config)
            || self.trace.marks.iter().any(|mark| mark.line == id)
            || self.injected(id).next().is_some()
            || pane.selected == Some(CodeRow::Line(id))
    }

    /// The lines that can be changed, in the handlers that are listed.
    pub fn changeable_lines(&self) -> Vec<LineId> {
        let lines = self.code.lines().filter(|(_, line)| !line.changes.is_empty()).map(|(id, _)| id);
        lines.filter(|id| self.shows_handler(id.0) && self.shows_line(*id)).collect()
    }

    /// What `enter` does on a row, and its label.
    pub fn action(&self, row: CodeRow) -> Result<(&'static str, Action), UiText> {
        Ok(match row {
            CodeRow::Handler(index) => {
                let label = if self.is_open(index) { "algorithm.fold" } else { "algorithm.open" };
                (label, Action::Code(CodeChoice::Toggle(index)))
            }
            CodeRow::Extensions => {
                let label = if self.lab.algorithm.shows_all { "algorithm.hide" } else { "algorithm.show" };
                (label, Action::Code(CodeChoice::Extensions))
            }
            CodeRow::Line(id) => match self.injected(id).next() {
                Some(bug) => ("algorithm.undo", Action::Run(Event::Mend(bug).into())),
                None if self.line(id).changes.is_empty() => {
                    return Err(UiText::plain("algorithm.fixed-line"));
                }
                None => ("algorithm.change", Action::Menu(MenuKind::LineBugs)),
            },
        })
    }

    /// What `enter` does on the selected row, and its label.
    pub fn selected_action(&self) -> Result<(&'static str, Action), UiText> {
        self.action(self.selected().ok_or_else(|| UiText::plain("algorithm.no-pseudocode"))?)
    }

    /// The bugs that can change the selected line.
    pub fn bugs_of_selected_line(&self) -> Vec<&'static InjectedBug> {
        let Some(CodeRow::Line(id)) = self.selected() else { return Vec::new() };
        self.line(id).changes.iter().filter_map(|change| self.lab.facts.profile.bug(&change.bug)).collect()
    }
}
