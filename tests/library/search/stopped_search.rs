//! A search that is told to stop does so at once, and claims nothing that it has not seen.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use synod::catalog::{self, Setup};
use synod::expr::CompiledExpr;
use synod::model::{Diagnostic, Facts};
use synod::search::{self, ConditionSet, GoalDependencies, SearchGoal};

/// More than the successors of one state of three Raft nodes.
const MAX_SUCCESSORS: u64 = 40;

/// A goal that is never met, and that sets `stop` when it has been evaluated `patience` times.
#[derive(Debug)]
struct Impatient {
    reads: GoalDependencies,
    patience: u64,
    evaluations: AtomicU64,
    stop: Arc<AtomicBool>,
}

impl SearchGoal for Impatient {
    fn dependencies(&self) -> GoalDependencies {
        self.reads
    }

    fn condition_count(&self) -> usize {
        1
    }

    fn met_conditions(&self, _: Facts) -> Result<ConditionSet, Diagnostic> {
        if self.evaluations.fetch_add(1, Ordering::Relaxed) >= self.patience {
            self.stop.store(true, Ordering::Relaxed);
        }
        Ok(ConditionSet::default())
    }
}

#[test]
fn each_thread_finishes_only_the_state_that_it_has_begun() {
    let setup = Setup::new(catalog::protocol("raft").unwrap());
    let start = setup.start().unwrap();
    let bounds = search::default_bounds(setup.profile());
    let reads =
        CompiledExpr::new("nodes|length + messages|length == 0", setup.profile(), 3).unwrap().dependencies();

    for (threads, patience) in [(1, 100), (2, 1_500)] {
        let stop = Arc::new(AtomicBool::new(false));
        let goal =
            Arc::new(Impatient { reads, patience, evaluations: AtomicU64::new(0), stop: stop.clone() });
        let mut search = start.explore(&bounds, goal.clone(), threads);
        search.stop_on(stop);

        let progress = search.advance(u64::MAX).unwrap();
        let late_evaluations = goal.evaluations.load(Ordering::Relaxed) - patience;
        assert!(late_evaluations <= threads as u64 * MAX_SUCCESSORS, "{late_evaluations}");
        assert_eq!(progress.end, None);
        assert_eq!(search.advance(u64::MAX).unwrap(), progress, "it does not go on");
    }
}
