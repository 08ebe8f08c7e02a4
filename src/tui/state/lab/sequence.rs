//! The lab's sequence diagram: the selected row, and the rows that have been computed.
//!
//! A row needs a replay, so only the rows around the selected or the newest one are computed. They are kept while their
//! steps stay on the current path.

use super::Lab;
use crate::diagram::sequence::outline::{Outline, Span};
use crate::diagram::sequence::{Row, RowReader};
use crate::history::MomentId;
use crate::history::timeline::Timeline;
use crate::i18n::{Language, MessageCatalog};
use crate::tui::state::pane::Pane;
use std::collections::BTreeMap;
use std::ops::Range;

/// The number of rows that are kept ready on each side of the selected or the newest one.
const READY_ROWS: usize = 48;

#[derive(Debug, Default)]
pub struct SequenceView {
    /// The selected step, and the current step when it was selected. The selection expires with the next event.
    selected: Option<(MomentId, MomentId)>,
    /// The number of nodes for which the rows were computed. Adding a node rewrites the run.
    nodes: usize,
    language: Language,
    outline: Outline,
    rows: BTreeMap<Span, Row>,
}

impl Lab {
    /// The step that is selected in the sequence diagram, if the diagram is open.
    pub fn selected_step(&self) -> Option<MomentId> {
        let (step, selected_at) = self.sequence.selected?;
        let is_current = selected_at == self.session.history().cursor() && self.selected_event.is_none();
        if self.panes.sequence && is_current { Some(step) } else { None }
    }

    /// The step that is explained in the open pane, or else the selected one.
    pub(crate) fn marked_step(&self) -> Option<MomentId> {
        if self.panes.focus == Pane::Now { self.explanation.explained.moment } else { self.selected_step() }
    }

    pub(crate) fn select_step(&mut self, step: Option<MomentId>) {
        self.sequence.selected = step.map(|step| (step, self.session.history().cursor()));
        if step.is_some() {
            self.selected_event = None;
            self.previews_node = false;
        }
    }

    /// Brings an open diagram up to the current step and selection. `language` is `None` if it has not changed.
    pub(crate) fn update_sequence(&mut self, language: Option<Language>) {
        if !self.panes.sequence {
            return;
        }
        let nodes = self.facts.nodes.len();
        let language = language.unwrap_or(self.sequence.language);
        if (self.sequence.nodes, self.sequence.language) != (nodes, language) {
            self.sequence =
                SequenceView { selected: self.sequence.selected, nodes, language, ..SequenceView::default() };
        }
        let shared = self.sequence.outline.follow(self.session.history());
        let middle = self.marked_step().and_then(|step| self.row_of(step)).unwrap_or(self.row_count());
        let SequenceView { outline, rows, .. } = &mut self.sequence;
        let mut known = std::mem::take(rows);
        let mut reader = RowReader::new(self.session.history());
        for span in outline.spans().iter().take(middle + READY_ROWS).skip(middle.saturating_sub(READY_ROWS)) {
            let row = if span.last <= shared { known.remove(span) } else { None };
            let row = row.or_else(|| Row::of(*span, &mut reader, language.catalog()));
            rows.extend(row.map(|row| (*span, row)));
        }
    }

    /// The number of rows before the messages in flight.
    pub(crate) fn row_count(&self) -> usize {
        self.sequence.outline.spans().len()
    }

    /// The index of the row with this step, if it is in the diagram.
    pub(crate) fn row_of(&self, step: MomentId) -> Option<usize> {
        let timeline = Timeline::of(self.session.history());
        let number = timeline.number(step).filter(|number| (1..=timeline.here()).contains(number))?;
        Some(self.sequence.outline.row_of(number))
    }

    /// The last step of a row.
    pub(crate) fn step_of_row(&self, row: usize) -> Option<MomentId> {
        Timeline::of(self.session.history()).id(self.sequence.outline.spans().get(row)?.last)
    }

    /// Those of these rows that exist. One that is not ready, as on a very tall screen, is computed for this frame.
    pub(crate) fn rows(&self, range: Range<usize>, catalog: &MessageCatalog) -> Vec<Row> {
        let view = &self.sequence;
        let mut reader = RowReader::new(self.session.history());
        let row = |span: &Span| {
            let ready = if view.language == catalog.language { view.rows.get(span) } else { None };
            ready.cloned().or_else(|| Row::of(*span, &mut reader, catalog))
        };
        view.outline.spans().iter().skip(range.start).take(range.len()).filter_map(row).collect()
    }
}
