//! Chooses the ballots that get a band, if not all of them fit.

use crate::model::NodeId;
use crate::model::overview::{BallotSummary, GridColumn, Tile};
use crate::tui::widgets::node_table::TableView;
use std::cmp::Reverse;

/// A ballot with the replies to it.
#[derive(Clone, Copy)]
pub(super) struct Band<'a> {
    pub column: &'a GridColumn,
    pub summary: &'a BallotSummary,
    is_newest: bool,
}

/// The reasons to show a ballot, from the strongest.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Merits {
    /// A report explains what the newest ballot proposes, so it is of no use without that one.
    is_explained_by_report: bool,
    is_reported: bool,
    is_first_choice: bool,
    is_newest: bool,
    is_active: bool,
}

impl<'a> Band<'a> {
    pub fn reply_of(&self, node: NodeId) -> Option<&'a Tile> {
        self.column.tiles[node.index()].as_ref()
    }

    /// Whether it is the newest ballot, a reported one, or the first that chose.
    pub fn is_essential(&self) -> bool {
        self.is_newest || self.summary.is_reported_in_promise || self.summary.is_first_choice
    }

    /// `has_report` says whether a promise reports any of the ballots.
    fn merits(&self, has_report: bool) -> Merits {
        Merits {
            is_explained_by_report: self.is_newest && has_report,
            is_reported: self.summary.is_reported_in_promise,
            is_first_choice: self.summary.is_first_choice,
            is_newest: self.is_newest,
            is_active: self.summary.is_active,
        }
    }

    /// Whether it has ended with an acceptance, whose value a later proposer may have to adopt.
    fn leaves_value(&self) -> bool {
        let has_acceptance = self.column.tiles.iter().flatten().any(|tile| tile.is_saturated);
        !self.summary.is_active && has_acceptance
    }
}

/// At most `most` ballots, in ascending order. Only those with [`Merits`] may exceed the `usual` number.
pub(super) fn choose<'a>(view: &TableView<'a>, usual: u16, most: u16) -> Vec<Band<'a>> {
    let mut bands = all_bands(view);
    let has_report = bands.iter().any(|band| band.summary.is_reported_in_promise);
    let with_merits = bands.iter().filter(|band| band.merits(has_report) != Merits::default()).count();
    let count = with_merits.max(usual.into()).min(most.into());

    bands.sort_by_key(|band| Reverse((band.merits(has_report), band.leaves_value(), band.summary.ballot)));
    bands.truncate(count);
    bands.sort_by_key(|band| band.summary.ballot);
    bands
}

/// The ballots up to the newest one that the table shows.
fn all_bands<'a>(view: &TableView<'a>) -> Vec<Band<'a>> {
    let grid = &view.table.grid;
    let newest = grid.anchor;

    let mut bands = Vec::new();
    for column in grid.earlier_ballot_columns.iter().chain(&grid.columns) {
        if let Some(summary) = &column.ballot_summary
            && column.position <= newest
        {
            bands.push(Band { column, summary, is_newest: column.position == newest });
        }
    }
    bands
}
