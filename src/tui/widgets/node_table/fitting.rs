//! Chooses the columns of the grid that are shown, and how much their tiles say.
//!
//! If a log does not fit, it gives way in this order:
//!
//! 1. Entries on which the nodes agree shrink, the oldest first: to their terms in Raft, and to their values in
//!    Multi-Paxos.
//! 2. The oldest of those scroll out of view.
//! 3. All entries shrink, as in Figure 7 of the Raft paper, and those around the *anchor* stay in view. That is
//!    the position that must be visible.

use super::TableView;
use super::tiles::{self, MARK_WIDTH, PADDING, TileForm};
use crate::i18n::MessageCatalog;
use crate::model::overview::{GridColumn, Tile};
use crate::tui::widgets::paint::Wording;
use crate::util::text_layout::width;

/// The maximum width of a tile.
const MAX_TILE_WIDTH: usize = 26;
/// The number of newest entries that keep their values, even if older ones have to scroll out of view.
const NEWEST_WHOLE: u64 = 2;
/// The number of shrunken columns before the anchor that take priority over those after it.
const SHRUNKEN_CONTEXT: usize = 3;
/// The form of a tile that keeps its value in a crowded grid.
const SHORT: TileForm = TileForm::Whole(Wording::Short);

/// A column as it is drawn.
pub(super) struct PlacedColumn<'a> {
    pub column: &'a GridColumn,
    pub heading: String,
    pub tile_form: TileForm,
    /// The blanks before it.
    pub gap_before: usize,
    pub width: usize,
}

/// The room for a grid.
#[derive(Clone, Copy)]
pub(super) struct GridSpace<'a, 'v> {
    pub view: &'v TableView<'a>,
    pub catalog: &'v MessageCatalog,
    /// The width, including a gap before the first column.
    pub width: usize,
    /// The blanks before a column of whole tiles.
    pub column_gap: usize,
}

impl<'a> GridSpace<'a, '_> {
    /// The columns to draw. Agreed entries shrink to leave `margin` free at the right.
    pub fn columns(self, margin: usize) -> Vec<PlacedColumn<'a>> {
        let all = &self.view.table.grid.columns;
        let has_ballots = all.iter().any(|column| column.ballot_summary.is_some());
        let narrowed = GridSpace { width: self.width.saturating_sub(margin), ..self };

        if self.view.shrinks_entries && !has_ballots {
            let with_values = narrowed.shrinking_agreed().or_else(|| self.shrinking_agreed());
            return with_values.unwrap_or_else(|| self.around_anchor(TileForm::Shrunken));
        }

        let full = self.around_anchor(TileForm::Whole(Wording::Full));
        if full.len() == all.len() && !self.view.shrinks_entries { full } else { self.around_anchor(SHORT) }
    }

    /// Steps 1 and 2. Returns `None` if the entries that must keep their values do not fit.
    fn shrinking_agreed(self) -> Option<Vec<PlacedColumn<'a>>> {
        let all = &self.view.table.grid.columns;
        let first_kept = all.iter().position(|column| self.keeps_value(column)).unwrap_or(0);

        // The columns are collected from the newest to the oldest, each as narrow as it may be.
        let mut placed = Vec::new();
        let mut free = self.width;
        for (index, column) in all.iter().enumerate().rev() {
            let narrowest =
                self.measure(column, if self.keeps_value(column) { SHORT } else { TileForm::Shrunken });
            match free.checked_sub(narrowest.gap_before + narrowest.width) {
                Some(rest) => free = rest,
                None if index >= first_kept => return None,
                None => break,
            }
            placed.push(narrowest);
        }

        // The rest of the room gives the newest ones their values back.
        for shrunken in placed.iter_mut().filter(|placed| placed.tile_form.is_shrunken()) {
            let whole = self.measure(shrunken.column, SHORT);
            let Some(rest) = (free + shrunken.width).checked_sub(whole.gap_before + whole.width) else {
                break;
            };
            free = rest;
            *shrunken = whole;
        }

        placed.reverse();
        Some(placed)
    }

    /// Whether a column is new, contested or under repair.
    fn keeps_value(self, column: &GridColumn) -> bool {
        let grid = &self.view.table.grid;
        let is_current = column.position == grid.anchor || column.position + NEWEST_WHOLE > grid.len;
        let is_doomed = column.tiles.iter().flatten().any(|tile| tile.is_doomed);
        let entries = self.entries(column);
        let has_rival =
            |tile: &&Tile| entries.iter().any(|other| other.text != tile.text || other.has_other_epoch(tile));
        is_current || is_doomed || !column.mismatched_followers.is_empty() || entries.iter().any(has_rival)
    }

    /// Whether a shrunken column has its values instead of their ballots. Those matter only while they compete.
    fn shrinks_to_values(self, column: &GridColumn) -> bool {
        if self.view.table.grid.has_terms {
            return false;
        }
        let tiles = || column.tiles.iter().flatten();
        let Some(first) = tiles().find(|tile| !tile.epoch_label.is_empty()) else { return false };
        let is_decided = self.view.marks_committed && tiles().any(|tile| tile.committed);
        is_decided || !tiles().any(|tile| tile.has_other_epoch(first))
    }

    /// The tiles of a column, without repetitions and without snapshots.
    fn entries(self, column: &GridColumn) -> Vec<&Tile> {
        let snapshot = self.view.table.grid.snapshots.first().map(|(.., tile)| &tile.text);
        let mut entries: Vec<&Tile> =
            column.tiles.iter().flatten().filter(|tile| Some(&tile.text) != snapshot).collect();
        entries.dedup_by(|tile, other| tile.epoch_label == other.epoch_label && tile.text == other.text);
        entries
    }

    /// Finds the heading and the width of a column in this form. One that is wider than all the room is cut.
    fn measure(self, column: &'a GridColumn, form: TileForm) -> PlacedColumn<'a> {
        let grid = &self.view.table.grid;
        let form = if form.is_shrunken() && self.shrinks_to_values(column) {
            TileForm::ShrunkenToValue
        } else {
            form
        };
        let mut entries = self.entries(column);
        // The bar of a snapshot reaches across the columns before it, if there are any.
        if grid.columns[0].position == column.position {
            entries.extend(column.tiles.iter().flatten());
        }
        let text_width =
            entries.iter().map(|tile| width(&tiles::text(tile, form, self.catalog))).max().unwrap_or(0);

        if form.is_shrunken() {
            let heading = column.position.to_string();
            let width = (text_width + PADDING).max(heading.len() + 1);
            return PlacedColumn { column, heading, tile_form: form, gap_before: 0, width };
        }

        // A log reserves room for the commit mark, so that a commit does not move the columns.
        let is_log = entries.iter().any(|tile| !tile.epoch_label.is_empty() || tile.committed);
        let mark_width = if is_log && self.view.marks_committed { MARK_WIDTH } else { 0 };

        let heading = self.catalog.format(&column.heading);
        let wanted = (text_width + mark_width).max(width(&heading)) + PADDING;
        let width = wanted.min(MAX_TILE_WIDTH).min(self.width.saturating_sub(self.column_gap));
        PlacedColumn { column, heading, tile_form: form, gap_before: self.column_gap, width }
    }

    /// The columns around the anchor that fit, all in one form.
    fn around_anchor(self, form: TileForm) -> Vec<PlacedColumn<'a>> {
        let grid = &self.view.table.grid;
        let anchor = grid.columns.partition_point(|column| column.position <= grid.anchor).saturating_sub(1);
        let (before, from_anchor) = grid.columns.split_at(anchor);

        // The number of columns before the anchor that take priority over those after it.
        let context = match form {
            _ if self.view.ends_at_anchor => before.len(),
            TileForm::Shrunken | TileForm::ShrunkenToValue => SHRUNKEN_CONTEXT,
            TileForm::Whole(_) => 1,
        };

        // The anchor comes first, then a little of what precedes it, then whatever else fits.
        let mut free = self.width;
        let mut right = self.take(from_anchor.iter().take(1), form, &mut free);
        let mut left = self.take(before.iter().rev().take(context), form, &mut free);
        right.extend(self.take(from_anchor.iter().skip(right.len()), form, &mut free));
        left.extend(self.take(before.iter().rev().skip(left.len()), form, &mut free));

        left.reverse();
        left.extend(right);
        left
    }

    /// Takes columns until one does not fit into the `free` width.
    fn take(
        self,
        columns: impl Iterator<Item = &'a GridColumn>,
        form: TileForm,
        free: &mut usize,
    ) -> Vec<PlacedColumn<'a>> {
        let mut taken = Vec::new();
        for column in columns {
            let placed = self.measure(column, form);
            let Some(rest) = free.checked_sub(placed.gap_before + placed.width) else { break };
            *free = rest;
            taken.push(placed);
        }
        taken
    }
}
