//! Keeps the fates of the latest requests, and the table's marks of doomed entries, in step with the run.

use crate::model::UiText;
use crate::model::overview::NodeTable;
use crate::search::exact::fate::Fates;
use crate::session::clients::attempts;
use crate::tui::state::lab::Lab;

/// The number of attempts from which the *Clients* pane chooses its rows.
const RECENT_ATTEMPTS: usize = 8;

impl Lab {
    /// Call this after the overview has been recomputed.
    pub(super) fn update_fates(&mut self) {
        let fates = self.session.fates(&self.facts);
        self.requests = attempts::latest(&self.facts, &fates, RECENT_ATTEMPTS);
        mark_doomed_entries(&mut self.overview.table, &fates);
    }
}

fn mark_doomed_entries(table: &mut NodeTable, fates: &Fates<'_>) {
    for row in &mut table.rows {
        let Some(first) = fates.doomed_from(row.id) else { continue };
        row.remark = UiText::plain("fate.doomed").with("index", first).with_short_form();

        for column in table.grid.columns.iter_mut().filter(|column| column.position >= first) {
            if let Some(tile) = &mut column.tiles[row.id.index()] {
                tile.is_doomed = true;
            }
        }
    }
}
