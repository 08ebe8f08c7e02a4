//! The lab's sequence diagram: the selected row, and the rows that have been computed.
//!
//! A row needs a replay, so only the rows around the selected or the newest one are computed. They are kept while their
//! steps stay on the current path.

use super::Pane;
use crate::diagram::sequence::outline::{Outline, Span};
use crate::diagram::sequence::{Row, RowReader};
use crate::i18n::{Language, MessageCatalog};
use crate::sim::history::MomentId;
use crate::sim::history::timeline::Timeline;
use crate::tui::lab::Lab;
use std::collections::BTreeMap;
use std::ops::Range;

pub(crate) mod view;

/// The number of rows that are kept ready on each side of the selected or the newest one.
const READY_ROWS: usize = 48;

#[derive(Clone, Copy, Debug)]
struct Selection {
    step: MomentId,
    /// The current step when the selection was made. The selection expires with the next event.
    made_at: MomentId,
}

/// The selection in the sequence diagram, and a cache of its rows.
#[derive(Debug, Default)]
pub struct SequenceView {
    selected: Option<Selection>,
    /// The number of nodes for which the rows were computed. Adding a node rewrites the run.
    nodes: usize,
    language: Language,
    /// Which steps belong to which row.
    outline: Outline,
    /// The rows that are ready to be drawn.
    rows: BTreeMap<Span, Row>,
}

impl Lab {
    /// The step that is selected in the sequence diagram, if the diagram is open.
    pub fn selected_step(&self) -> Option<MomentId> {
        let Selection { step, made_at } = self.sequence.selected?;
        let is_current = made_at == self.run.session().history().cursor() && self.selection.event.is_none();
        if self.panes.has_sequence() && is_current { Some(step) } else { None }
    }

    /// The step that is explained in the open pane, or else the selected one.
    pub(crate) fn marked_step(&self) -> Option<MomentId> {
        if self.panes.focus() == Pane::Explanation {
            self.explanation.explained().moment
        } else {
            self.selected_step()
        }
    }

    /// Selects a step of the diagram in place of a pending event, or with `None` clears that selection.
    pub(crate) fn select_step(&mut self, step: Option<MomentId>) {
        self.sequence.selected =
            step.map(|step| Selection { step, made_at: self.run.session().history().cursor() });
        if step.is_some() {
            self.selection.event = None;
            self.selection.previews_node = false;
        }
    }

    /// Brings an open diagram up to the current step and selection. `language` is `None` if it has not changed.
    pub(crate) fn update_sequence(&mut self, language: Option<Language>) {
        if !self.panes.has_sequence() {
            return;
        }

        // The cached rows are valid only for one number of nodes and one language.
        let nodes = self.run.facts().nodes.len();
        let language = language.unwrap_or(self.sequence.language);
        if self.sequence.nodes != nodes || self.sequence.language != language {
            self.sequence =
                SequenceView { selected: self.sequence.selected, nodes, language, ..SequenceView::default() };
        }

        let unchanged_steps = self.sequence.outline.follow(self.run.session().history());
        let middle = self.marked_step().and_then(|step| self.row_of(step)).unwrap_or(self.row_count());
        self.cache_rows(middle.saturating_sub(READY_ROWS)..middle + READY_ROWS, unchanged_steps);
    }

    /// Fills the cache with the rows in a range. A cached row is reused if it ends within the first `unchanged_steps`.
    fn cache_rows(&mut self, range: Range<usize>, unchanged_steps: u64) {
        let SequenceView { outline, rows, language, .. } = &mut self.sequence;
        let catalog = language.catalog().with_names(self.run.session().names());
        let mut old_rows = std::mem::take(rows);
        let mut reader = RowReader::new(self.run.session().history());

        for span in outline.spans().iter().take(range.end).skip(range.start) {
            let old_row = if span.last <= unchanged_steps { old_rows.remove(span) } else { None };
            if let Some(row) = old_row.or_else(|| Row::of(*span, &mut reader, &catalog)) {
                rows.insert(*span, row);
            }
        }
    }

    /// The number of rows before the messages in flight.
    pub(crate) fn row_count(&self) -> usize {
        self.sequence.outline.spans().len()
    }

    /// The index of the row with this step, if it is in the diagram.
    pub(crate) fn row_of(&self, step: MomentId) -> Option<usize> {
        let timeline = Timeline::of(self.run.session().history());
        let number = timeline
            .step_number_of(step)
            .filter(|number| (1..=timeline.current_step_number()).contains(number))?;
        Some(self.sequence.outline.row_of(number))
    }

    /// The last step of a row.
    pub(crate) fn step_of_row(&self, row: usize) -> Option<MomentId> {
        Timeline::of(self.run.session().history()).moment_id(self.sequence.outline.spans().get(row)?.last)
    }

    /// The rows in a range, as far as they exist. One that is not ready, as on a very tall screen, is computed now.
    pub(crate) fn rows(&self, range: Range<usize>, catalog: &MessageCatalog) -> Vec<Row> {
        let view = &self.sequence;
        let mut reader = RowReader::new(self.run.session().history());

        let mut rows = Vec::new();
        for span in view.outline.spans().iter().skip(range.start).take(range.len()) {
            match view.rows.get(span) {
                Some(row) if view.language == catalog.language => rows.push(row.clone()),
                _ => rows.extend(Row::of(*span, &mut reader, catalog)),
            }
        }
        rows
    }

    /// Switches between the sequence diagram and the map. If a pane covers the diagram, that closes instead.
    pub fn toggle_sequence(&mut self) {
        let is_covered = self.panes.side().is_some() || self.panes.focus() == Pane::Explanation;
        self.panes.show_sequence(!self.panes.has_sequence() || is_covered);
        self.select_step(None);
        self.focus(Pane::InFlight);
        self.update_sequence(None);
    }

    /// Whether the diagram is open, and no pane has taken the focus from it.
    pub(crate) fn is_sequence_focused(&self) -> bool {
        self.panes.has_sequence() && self.panes.focus() == Pane::InFlight && self.panes.side().is_none()
    }

    /// Clears the selected row, or closes the diagram if there is none.
    pub(crate) fn close_sequence(&mut self) {
        if self.selected_step().is_none() {
            self.panes.show_sequence(false);
        }
        self.select_step(None);
    }

    /// Moves the selection in one list that consists of the diagram's rows and then the pending events.
    pub(crate) fn move_in_sequence(&mut self, by: isize) {
        let rows = self.row_count();
        let pending = self.run.events_by_row();
        let current = self.selection.current_event(&self.run);
        let position = match self.selected_step().and_then(|step| self.row_of(step)) {
            Some(row) => row,
            None => rows + pending.iter().position(|target| Some(*target) == current).unwrap_or(0),
        };

        // With nothing pending, the position below the last row stands for no selection.
        let next = position.saturating_add_signed(by).min(rows + pending.len().saturating_sub(1));
        self.select_step(self.step_of_row(next));
        self.selection.event = next.checked_sub(rows).and_then(|index| pending.get(index)).copied();
        self.selection.previews_node = false;
    }
}
