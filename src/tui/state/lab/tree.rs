//! Lays out the history tree in rows, each branch below its parent, and computes the visible part.
//!
//! Later forks come first, so the lines to the branches never cross.

use crate::history::History;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BranchRow {
    pub branch: usize,
    pub parent: Option<usize>, // the row of its parent; `None` for the first
    pub fork: u64,             // the depth of the fork
    pub tip: u64,              // the depth of its newest step
}

pub fn rows(history: &History) -> Vec<BranchRow> {
    let branches = history.branches();
    let mut children = vec![Vec::new(); branches.len()];
    for (index, branch) in branches.iter().enumerate().skip(1) {
        children[history.branch_of(branch.from)].push(index);
    }
    let mut rows = Vec::with_capacity(branches.len());
    let mut open = vec![(0, None)];
    while let Some((branch, parent)) = open.pop() {
        let fork = |index: usize| history.depth(branches[index].from);
        let row = BranchRow { branch, parent, fork: fork(branch), tip: history.depth(branches[branch].tip) };
        // The last one on the stack comes next: the latest fork, and of two the older branch.
        children[branch].sort_by_key(|child| (fork(*child), std::cmp::Reverse(*child)));
        open.extend(children[branch].iter().map(|child| (*child, Some(rows.len()))));
        rows.push(row);
    }
    rows
}

/// The indexes of the `room` rows to show: those around the current branch, and among them the `earlier` branch.
pub fn visible_rows(rows: &[BranchRow], current: usize, earlier: Option<usize>, room: usize) -> Vec<usize> {
    let here = rows.iter().position(|row| row.branch == current).unwrap_or(0);
    let earlier = rows.iter().position(|row| Some(row.branch) == earlier);

    let mut shown: Vec<usize> = (0..rows.len()).collect();
    shown.sort_by_key(|index| (*index != here, Some(*index) != earlier, index.abs_diff(here)));
    shown.truncate(room);
    shown.sort_unstable();
    shown
}

/// The branch `by` rows below the current one.
pub fn neighbor(history: &History, by: isize) -> Option<usize> {
    let rows = rows(history);
    let here = rows.iter().position(|row| row.branch == history.branch_index())?;
    rows.get(here.checked_add_signed(by)?).map(|row| row.branch)
}

/// The depths that fit into the columns of the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    pub first: u64,
    pub last: u64,
    pub spacing: u64, // columns between two steps
}

impl Window {
    /// Everything if it fits, with as much space as possible; otherwise the part around the current depth.
    pub fn new(deepest: u64, here: u64, columns: u64) -> Window {
        let fits = |pace: &u64| deepest * pace < columns;
        if let Some(pace) = [3, 2, 1].into_iter().find(fits) {
            return Window { first: 0, last: deepest, spacing: pace };
        }
        let columns = columns.max(1);
        let first = here.saturating_sub(columns / 2).min(deepest + 1 - columns);
        Window { first, last: first + columns - 1, spacing: 1 }
    }

    pub fn contains(&self, depth: u64) -> bool {
        (self.first..=self.last).contains(&depth)
    }

    pub fn column(&self, depth: u64) -> usize {
        ((depth - self.first) * self.spacing) as usize
    }

    /// How many steps of a row are before and after the window.
    pub fn hidden_counts(&self, row: &BranchRow) -> (u64, u64) {
        let own = if row.parent.is_some() { row.fork + 1 } else { 0 };
        let before = self.first.min(row.tip + 1).saturating_sub(own);
        let after = (row.tip + 1).saturating_sub(own.max(self.last + 1));
        (before, after)
    }
}
