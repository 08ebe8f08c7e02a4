//! The algorithm pane: which handlers of the pseudocode are open, and which row is selected.
//!
//! The pseudocode has a *handler* for each kind of event. Some handlers and lines are *unusual*: they belong to an
//! option that is off, or to a rare case, and are hidden unless something draws attention to them. A line is
//! *changeable* if one of the bugs that the user can inject would alter it.

use crate::explain::pseudocode::{Line, LineId, Pseudocode, StepTrace};
use crate::model::{Event, Facts, InjectedBug, UiText};
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::run::LabRun;
use command::AlgorithmCommand;
use row::CodeRow;
use std::collections::BTreeMap;

pub mod command;
pub(crate) mod keys;
pub mod row;
pub(crate) mod update;
pub(crate) mod view;

/// What the user has selected, opened and folded in the pseudocode.
#[derive(Debug, Default)]
pub struct AlgorithmPane {
    /// The row that the user has selected. Without one, the selection follows the explained step.
    selected: Option<CodeRow>,
    /// The indexes of the handlers that the user has opened (`true`) or folded since the last step.
    toggled: BTreeMap<usize, bool>,
    /// Whether extensions that are off, and rare cases, are listed.
    shows_all: bool,
}

impl AlgorithmPane {
    pub(crate) fn select(&mut self, row: CodeRow) {
        self.selected = Some(row);
    }

    /// The pseudocode of the protocol, with the lines that the explained step has executed.
    pub fn listing<'a>(&'a self, run: &'a LabRun) -> CodeListing<'a> {
        let profile = run.facts().profile;
        let config = &run.facts().config;
        let code = Pseudocode::of(profile);
        let trace = run.explained_step().map(|step| code.trace(step, profile, config));
        CodeListing { pane: self, facts: run.facts(), code, trace: trace.unwrap_or_default() }
    }
}

/// The pseudocode as it is shown at the current step.
#[derive(Debug)]
pub struct CodeListing<'a> {
    pane: &'a AlgorithmPane,
    facts: &'a Facts,
    pub code: &'static Pseudocode,
    /// The lines that the explained step has executed.
    pub trace: StepTrace,
}

impl CodeListing<'_> {
    /// The visible rows, from the top.
    pub fn rows(&self) -> Vec<CodeRow> {
        let mut rows = Vec::new();
        for handler in 0..self.code.handlers.len() {
            if !self.shows_handler(handler) {
                continue;
            }
            rows.push(CodeRow::Handler { index: handler });
            if self.is_unfolded(handler) {
                rows.extend(self.line_ids(handler).filter(|id| self.shows_line(*id)).map(CodeRow::Line));
            }
        }

        if self.has_extensions() {
            rows.push(CodeRow::ExtensionsToggle);
        }
        rows
    }

    /// Whether there is a handler or a line that this cluster does not usually run.
    fn has_extensions(&self) -> bool {
        let profile = self.facts.profile;
        let config = &self.facts.config;
        self.code.handlers.iter().any(|handler| !handler.applies_to_config(profile, config))
            || self.code.lines().any(|(_, line)| !line.applies_to_config(profile, config))
    }

    /// The row that the user has selected, or else the handler of the explained step.
    pub fn selected(&self) -> Option<CodeRow> {
        self.pane.selected.or_else(|| self.default_handler().map(|index| CodeRow::Handler { index }))
    }

    /// The handler of the explained step, or else one that the step has run, or else the first one that is listed.
    fn default_handler(&self) -> Option<usize> {
        let count = self.code.handlers.len();
        let active =
            self.trace.handler_index.or_else(|| (0..count).find(|handler| self.trace.ran_handler(*handler)));
        active.or_else(|| (0..count).find(|handler| self.shows_handler(*handler)))
    }

    pub fn line(&self, (handler, number): LineId) -> &'static Line {
        &self.code.handlers[handler].lines[number]
    }

    /// The lines of a handler, including those that are not listed.
    pub fn line_ids(&self, handler: usize) -> impl Iterator<Item = LineId> + use<> {
        (0..self.code.handlers[handler].lines.len()).map(move |number| (handler, number))
    }

    /// Whether a handler's lines are listed. Those of the explained step are, and those with an injected bug.
    pub fn is_unfolded(&self, handler: usize) -> bool {
        match self.pane.toggled.get(&handler) {
            Some(&is_open) => is_open,
            None => self.trace.ran_handler(handler) || self.has_injected(handler),
        }
    }

    /// Whether a bug can change one of the lines that a handler lists when it is open.
    pub fn has_injectable_bug(&self, handler: usize) -> bool {
        self.line_ids(handler).any(|id| self.shows_line(id) && !self.line(id).bug_changes.is_empty())
    }

    /// The injected bugs that change a line.
    pub fn injected_bugs_of(&self, id: LineId) -> impl Iterator<Item = &'static InjectedBug> {
        let line = self.line(id);
        self.facts.injected_bugs.iter().copied().filter(|bug| line.change_by_bug(bug.name).is_some())
    }

    /// Whether an injected bug changes a line of a handler.
    fn has_injected(&self, handler: usize) -> bool {
        self.line_ids(handler).any(|id| self.injected_bugs_of(id).next().is_some())
    }

    /// Whether a handler is listed. An unusual one is left out unless something draws attention to it.
    fn shows_handler(&self, index: usize) -> bool {
        let CodeListing { pane, facts, .. } = self;
        pane.shows_all
            || self.code.handlers[index].applies_to_config(facts.profile, &facts.config)
            || self.trace.ran_handler(index)
            || self.has_injected(index)
            || pane.selected.and_then(CodeRow::handler) == Some(index)
    }

    /// Whether a line is listed when its handler is open.
    fn shows_line(&self, id: LineId) -> bool {
        let CodeListing { pane, facts, .. } = self;
        pane.shows_all
            || self.line(id).applies_to_config(facts.profile, &facts.config)
            || self.trace.executed_lines.iter().any(|mark| mark.line == id)
            || self.injected_bugs_of(id).next().is_some()
            || pane.selected == Some(CodeRow::Line(id))
    }

    /// The lines that can be changed, in the handlers that are listed.
    pub fn lines_with_injectable_bugs(&self) -> Vec<LineId> {
        let mut changeable = Vec::new();
        for (id, line) in self.code.lines() {
            let (handler, _) = id;
            if !line.bug_changes.is_empty() && self.shows_handler(handler) && self.shows_line(id) {
                changeable.push(id);
            }
        }
        changeable
    }

    /// What `enter` does on a row, and its label.
    pub fn enter_action(&self, row: CodeRow) -> Result<(&'static str, LabCommand), UiText> {
        match row {
            CodeRow::Handler { index } => {
                let label = if self.is_unfolded(index) { "algorithm.fold" } else { "algorithm.open" };
                Ok((label, LabCommand::Algorithm(AlgorithmCommand::ToggleFold { handler: index })))
            }
            CodeRow::ExtensionsToggle => {
                let label = if self.pane.shows_all { "algorithm.hide" } else { "algorithm.show" };
                Ok((label, LabCommand::Algorithm(AlgorithmCommand::ToggleExtensions)))
            }
            CodeRow::Line(id) if let Some(bug) = self.injected_bugs_of(id).next() => {
                Ok(("algorithm.undo", LabCommand::Run(Event::FixBug(bug).into())))
            }
            CodeRow::Line(id) if self.line(id).bug_changes.is_empty() => {
                Err(UiText::plain("algorithm.fixed-line"))
            }
            CodeRow::Line(_) => Ok(("algorithm.change", LabCommand::Menu(MenuKind::LineBugs))),
        }
    }

    /// What `enter` does on the selected row, and its label.
    pub fn selected_enter_action(&self) -> Result<(&'static str, LabCommand), UiText> {
        self.enter_action(self.selected().ok_or_else(|| UiText::plain("algorithm.no-pseudocode"))?)
    }

    /// The bugs that can change the selected line.
    pub fn bugs_of_selected_line(&self) -> Vec<&'static InjectedBug> {
        let Some(CodeRow::Line(id)) = self.selected() else { return Vec::new() };
        self.line(id).bug_changes.iter().filter_map(|change| self.facts.profile.bug(&change.bug)).collect()
    }
}
