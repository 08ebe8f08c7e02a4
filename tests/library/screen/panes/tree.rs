//! The history tree as rows: the order of the branches, and the visible part.

use crate::screen::harness::session;
use synod::session::Session;
use synod::tui::lab::panes::timeline::tree::{BranchRow, VisibleDepths, neighboring_branch, rows};

fn name(session: &Session, place: usize) -> &str {
    &session.history().branches()[place].name
}

#[test]
fn a_later_fork_appears_higher_and_a_child_below_its_parent() {
    let early = ["step 6", "goto 2", "branch early", "step 3", "branch child", "step 1"];
    let late = ["goto 4", "branch late", "step 1", "goto 4", "branch later"];
    let session = session("raft", &[], &[&early[..], &late].concat());
    let rows = rows(session.history());
    let names: Vec<&str> = rows.iter().map(|row| name(&session, row.branch)).collect();
    assert_eq!(names, ["main", "late", "later", "early", "child"]);
    assert_eq!(rows[3], BranchRow { branch: 1, parent_row: Some(0), fork_depth: 2, tip_depth: 5 });
    assert_eq!(rows[4], BranchRow { branch: 2, parent_row: Some(3), fork_depth: 5, tip_depth: 6 });
}

#[test]
fn neighbours_are_the_visible_ones() {
    let session = session("raft", &[], &["step 3", "goto 1", "branch early", "goto 2", "branch late"]);
    let name = |by| neighboring_branch(session.history(), by).map(|place| name(&session, place));
    assert_eq!(
        (name(-2), name(-1), name(1), name(2)),
        (Some("main"), Some("main"), Some("early"), Some("early"))
    );
}

#[test]
fn a_tree_that_fits_is_complete_and_as_wide_as_possible() {
    let paces = [10, 33, 34, 49, 50, 99].map(|deepest| VisibleDepths::new(deepest, 0, 100).columns_per_step);
    assert_eq!(paces, [3, 3, 2, 2, 1, 1]);
    assert_eq!(VisibleDepths::new(0, 0, 1), VisibleDepths { first: 0, last: 0, columns_per_step: 3 });
}

#[test]
fn a_large_tree_is_centered_on_the_current_state() {
    let window = |here| VisibleDepths::new(100_000, here, 100);
    let ends = [0, 500, 100_000].map(|here| (window(here).first, window(here).last));
    assert_eq!(ends, [(0, 99), (450, 549), (99_901, 100_000)]);
    let left_out = |here, fork_depth, tip_depth| {
        let parent_row = (fork_depth > 0).then_some(0);
        window(here).hidden_counts(&BranchRow { branch: 0, parent_row, fork_depth, tip_depth })
    };
    assert_eq!((left_out(500, 0, 100_000), left_out(500, 440, 460)), ((450, 99_451), (9, 0)));
    assert_eq!((left_out(500, 10, 20), left_out(0, 10, 20)), ((10, 0), (0, 0)));
}
