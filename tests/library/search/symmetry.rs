//! How many states a search of Paxos sees with symmetry reduction: states that differ only by interchangeable servers
//! are one. `search.rs` compares the results with and without it.

use crate::common::tier::FULL;
use synod::catalog::{self, Setup};
use synod::search::{self, Search, SearchEnd};

/// All states within bounds, with these bugs injected.
fn states(broken: &[&str], rows: &[(&str, &str)]) -> u64 {
    let mut setup = Setup::new(catalog::protocol("paxos").unwrap());
    broken.iter().for_each(|name| setup.set("break", name).unwrap());
    let mut bounds = search::default_bounds(setup.profile());
    rows.iter().for_each(|(name, value)| search::set_bound(&mut bounds, name, value).unwrap());
    let mut search = Search::new(&*setup.start().unwrap(), "violated|length > 0", &bounds, 1).unwrap();
    let progress = search.advance(u64::MAX).unwrap();
    assert_eq!(progress.end, Some(SearchEnd::Exhausted));
    progress.states
}

#[test]
fn states_equal_by_symmetry_are_one_state() {
    let two_ask = [("requests", "2"), ("max-round", "1"), ("timeouts", "0")];
    let one_asks_again = [("requests", "1"), ("max-round", "2"), ("timeouts", "1")];
    assert_eq!((states(&[], &two_ask), states(&[], &one_asks_again)), (565, 239));
    if !FULL {
        return;
    }
    // A proposer that forgets its rounds is not interchangeable: the runs are the same, with separate states.
    let forgets = ["reuse-number"];
    assert_eq!((states(&forgets, &two_ask), states(&forgets, &one_asks_again)), (18_665, 1_491));
    let one_crashes = [("requests", "2"), ("max-round", "1"), ("timeouts", "1"), ("crashes", "1")];
    assert_eq!(states(&[], &one_crashes), 26_596);
}
