//! The lab's sequence diagram: the selected row, and the rows that have been computed.
//!
//! A row needs a replay, so only the rows around the selected or the newest one are computed. They are kept while their
//! steps stay on the current path.

use super::Panes;
use crate::diagram::sequence::Row;
use crate::diagram::sequence::outline::{RowOutline, StepRange};
use crate::explain::step::StepDescriber;
use crate::i18n::{Language, MessageCatalog};
use crate::sim::history::MomentId;
use crate::sim::history::timeline::Timeline;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use std::collections::BTreeMap;
use std::ops::Range;

pub(crate) mod view;

/// The number of rows that are kept ready on each side of the selected or the newest one.
const READY_ROWS: usize = 48;

#[derive(Clone, Copy, Debug)]
struct SelectedStep {
    step: MomentId,
    /// The current step when the selection was made. The selection expires with the next event.
    made_at: MomentId,
}

/// The selection in the sequence diagram, and a cache of its rows.
#[derive(Debug, Default)]
pub struct SequencePane {
    selected: Option<SelectedStep>,
    /// The number of nodes for which the rows were computed. Adding a node rewrites the run.
    nodes: usize,
    language: Language,
    /// Which steps belong to which row.
    outline: RowOutline,
    /// The rows that are ready to be drawn.
    rows: BTreeMap<StepRange, Row>,
}

impl SequencePane {
    /// The step that is selected in the sequence diagram, if the diagram is open.
    pub fn selected_step(&self, run: &LabRun, selection: &Selection, panes: &Panes) -> Option<MomentId> {
        let SelectedStep { step, made_at } = self.selected?;
        let is_current = made_at == run.session().history().cursor() && selection.event.is_none();
        if panes.has_sequence && is_current { Some(step) } else { None }
    }

    pub(crate) fn clear_selection(&mut self) {
        self.selected = None;
    }

    /// Selects a step of the diagram in place of a pending event, or with `None` clears that selection.
    pub(crate) fn select_step(&mut self, step: Option<MomentId>, selection: &mut Selection, run: &LabRun) {
        self.selected = step.map(|step| SelectedStep { step, made_at: run.session().history().cursor() });
        if step.is_some() {
            selection.event = None;
            selection.previews_node_crash = false;
        }
    }

    /// Brings the diagram up to the current step, with the rows around the marked one.
    /// `language` is `None` if it has not changed.
    pub(crate) fn update(&mut self, marked: Option<MomentId>, language: Option<Language>, run: &LabRun) {
        // The cached rows are valid only for one number of nodes and one language.
        let nodes = run.facts().nodes.len();
        let language = language.unwrap_or(self.language);
        if self.nodes != nodes || self.language != language {
            *self = SequencePane { selected: self.selected, nodes, language, ..SequencePane::default() };
        }

        let unchanged_steps = self.outline.update_to_cursor(run.session().history());
        let middle = marked.and_then(|step| self.row_of(step, run)).unwrap_or(self.row_count());
        self.cache_rows(middle.saturating_sub(READY_ROWS)..middle + READY_ROWS, unchanged_steps, run);
    }

    /// Fills the cache with the rows in a range. A cached row is reused if it ends within the first `unchanged_steps`.
    fn cache_rows(&mut self, range: Range<usize>, unchanged_steps: u64, run: &LabRun) {
        let SequencePane { outline, rows, language, .. } = self;
        let catalog = language.catalog().with_names(run.session().names());
        let mut old_rows = std::mem::take(rows);
        let mut reader = StepDescriber::new(run.session().history());

        for span in outline.step_ranges().iter().take(range.end).skip(range.start) {
            let old_row = if span.last <= unchanged_steps { old_rows.remove(span) } else { None };
            if let Some(row) = old_row.or_else(|| Row::of(*span, &mut reader, &catalog)) {
                rows.insert(*span, row);
            }
        }
    }

    /// The number of rows before the messages in flight.
    pub(crate) fn row_count(&self) -> usize {
        self.outline.step_ranges().len()
    }

    /// The index of the row with this step, if it is in the diagram.
    pub(crate) fn row_of(&self, step: MomentId, run: &LabRun) -> Option<usize> {
        let timeline = Timeline::of(run.session().history());
        let number = timeline
            .step_number_of(step)
            .filter(|number| (1..=timeline.current_step_number()).contains(number))?;
        Some(self.outline.row_of(number))
    }

    /// The last step of a row.
    pub(crate) fn step_of_row(&self, row: usize, run: &LabRun) -> Option<MomentId> {
        Timeline::of(run.session().history()).moment_id(self.outline.step_ranges().get(row)?.last)
    }

    /// The rows in a range, as far as they exist. One that is not ready, as on a very tall screen, is computed now.
    pub(crate) fn rows(&self, range: Range<usize>, catalog: &MessageCatalog, run: &LabRun) -> Vec<Row> {
        let mut reader = StepDescriber::new(run.session().history());

        let mut rows = Vec::new();
        for span in self.outline.step_ranges().iter().skip(range.start).take(range.len()) {
            match self.rows.get(span) {
                Some(row) if self.language == catalog.language => rows.push(row.clone()),
                _ => rows.extend(Row::of(*span, &mut reader, catalog)),
            }
        }
        rows
    }

    /// Moves the selection in one list that consists of the diagram's rows and then the pending events.
    pub(crate) fn move_selection(
        &mut self,
        selection: &mut Selection,
        by: isize,
        run: &LabRun,
        panes: &Panes,
    ) {
        let rows = self.row_count();
        let pending = run.events_by_row();
        let current = selection.selected_or_next_event(run);
        let position = match self.selected_step(run, selection, panes).and_then(|step| self.row_of(step, run))
        {
            Some(row) => row,
            None => rows + pending.iter().position(|target| Some(*target) == current).unwrap_or(0),
        };

        // With nothing pending, the position below the last row stands for no selection.
        let next = position.saturating_add_signed(by).min(rows + pending.len().saturating_sub(1));
        self.select_step(self.step_of_row(next, run), selection, run);
        selection.event = next.checked_sub(rows).and_then(|index| pending.get(index)).copied();
        selection.previews_node_crash = false;
    }
}
