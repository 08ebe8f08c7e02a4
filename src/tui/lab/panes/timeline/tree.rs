//! Lays out the history tree in rows, each branch below its parent, and computes the visible part.
//!
//! Later forks come first, so the lines to the branches never cross.

use crate::sim::history::History;
use std::cmp::Reverse;

/// A branch of the history as a row of the timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BranchRow {
    /// The index of the branch in the history.
    pub branch: usize,
    /// The row of the branch that it split off from, or `None` for the first branch.
    pub parent_row: Option<usize>,
    /// The depth at which it split off.
    pub fork_depth: u64,
    /// The depth of its newest step.
    pub tip_depth: u64,
}

/// All branches from top to bottom, in the order of a depth-first walk.
pub fn rows(history: &History) -> Vec<BranchRow> {
    let branches = history.branches();
    let mut children = vec![Vec::new(); branches.len()];
    for (index, branch) in branches.iter().enumerate().skip(1) {
        children[history.branch_of(branch.fork_point)].push(index);
    }

    let mut rows = Vec::with_capacity(branches.len());
    let mut stack = vec![branch_row(history, 0, None)];
    while let Some(row) = stack.pop() {
        let row_index = rows.len();
        rows.push(row);

        // The last child on the stack comes next: the latest fork, and of two the older branch.
        let children = &mut children[row.branch];
        children.sort_by_key(|&child| (history.depth(branches[child].fork_point), Reverse(child)));
        stack.extend(children.iter().map(|&child| branch_row(history, child, Some(row_index))));
    }
    rows
}

fn branch_row(history: &History, branch: usize, parent_row: Option<usize>) -> BranchRow {
    let ends = &history.branches()[branch];
    BranchRow {
        branch,
        parent_row,
        fork_depth: history.depth(ends.fork_point),
        tip_depth: history.depth(ends.tip),
    }
}

/// The indexes of the `room` rows to show: those around the current branch, and among them the `earlier` branch.
pub fn visible_rows(rows: &[BranchRow], current: usize, earlier: Option<usize>, room: usize) -> Vec<usize> {
    let current_row = rows.iter().position(|row| row.branch == current).unwrap_or(0);
    let earlier_row = rows.iter().position(|row| Some(row.branch) == earlier);

    // The current row matters most, then the earlier one, and then the others by their distance.
    let mut shown: Vec<usize> = (0..rows.len()).collect();
    shown.sort_by_key(|&index| {
        let is_current = index == current_row;
        let is_earlier = Some(index) == earlier_row;
        (Reverse(is_current), Reverse(is_earlier), index.abs_diff(current_row))
    });
    shown.truncate(room);

    shown.sort_unstable();
    shown
}

/// The branch `by` rows below the current one.
pub fn neighboring_branch(history: &History, by: isize) -> Option<usize> {
    let rows = rows(history);
    let current_row = rows.iter().position(|row| row.branch == history.branch_index())?;
    let neighbor = current_row.saturating_add_signed(by).min(rows.len() - 1);
    (neighbor != current_row).then(|| rows[neighbor].branch)
}

/// The depths that fit into the columns of the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VisibleDepths {
    pub first: u64,
    pub last: u64,
    /// The number of columns from one step to the next.
    pub columns_per_step: u64,
}

impl VisibleDepths {
    /// Everything if it fits, with as much space as possible; otherwise the part around the current depth.
    pub fn new(deepest: u64, current_depth: u64, columns: u64) -> VisibleDepths {
        for columns_per_step in [3, 2, 1] {
            if deepest * columns_per_step < columns {
                return VisibleDepths { first: 0, last: deepest, columns_per_step };
            }
        }

        let columns = columns.max(1);
        let first = current_depth.saturating_sub(columns / 2).min(deepest + 1 - columns);
        VisibleDepths { first, last: first + columns - 1, columns_per_step: 1 }
    }

    pub fn contains(&self, depth: u64) -> bool {
        (self.first..=self.last).contains(&depth)
    }

    /// The column of a depth that the window contains.
    pub fn column(&self, depth: u64) -> usize {
        ((depth - self.first) * self.columns_per_step) as usize
    }

    /// How many steps of a row are before and after the window.
    pub fn hidden_counts(&self, row: &BranchRow) -> (u64, u64) {
        // The steps up to the fork belong to the parent's row.
        let start = if row.parent_row.is_some() { row.fork_depth + 1 } else { 0 };
        let end = row.tip_depth + 1;

        let before = self.first.min(end).saturating_sub(start);
        let after = end.saturating_sub(start.max(self.last + 1));
        (before, after)
    }
}
