//! Tests a run that reaches [`MAX_MOMENTS`]. This is a unit test because the limit is lower in those.

use super::*;
use crate::catalog::{self, Setup};

#[test]
fn a_full_run_accepts_no_more_moments() {
    let start = Setup::new(catalog::protocol("raft").unwrap()).start().unwrap();
    let mut history = History::new(start);
    for _ in 0..MAX_MOMENTS {
        let (event, time) = history.cluster().next_event().unwrap();
        history.apply(&event, time, true).unwrap();
    }

    let (event, time) = history.cluster().next_event().unwrap();
    assert_eq!(history.apply(&event, time, true).unwrap_err().key, "refusal.full");

    // Going back frees nothing, so no branch can be started either.
    history.back(1).unwrap();
    assert!(history.apply(&event, time, true).is_err());
    assert_eq!(history.branches().len(), 1);
    history.forward(1).unwrap();
    assert_eq!(history.cursor(), MAX_MOMENTS);
}
