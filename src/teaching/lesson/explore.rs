//! Bounded model checking for lessons: proves that something always or never happens within stated bounds.
//!
//! A [`ProofSearch`] is one such search, as the lesson file describes it, with the text that reports its result.
//!
//! The numbers in a text come from the search itself, so they are never out of date.
//!
//! *Always* in a text means in all runs within the stated bounds. There are no unbounded proofs.

use super::format::{Lesson, ProofSearch, SearchProperty};
use crate::model::{Diagnostic, Profile};
use crate::search::parse::SearchOption;
use crate::search::{self, Search, SearchEnd};
use crate::sim::Simulation;
use crate::util::threads::states_per_slice;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// The maximum number of states in one search.
pub const MAX_STATES: u64 = 2_000_000;

/// The numbers that the text of a search may use, each with its command-line option. For example, the row
/// `("terms", "max-term")` says that `{{ terms }}` in a text is the bound that `synod search --max-term` sets.
pub const SEARCH_NUMBERS: [(&str, &str); 11] = [
    ("requests", "requests"),
    ("timeouts", "timeouts"),
    ("heartbeats", "heartbeats"),
    ("crashes", "crashes"),
    ("drops", "drops"),
    ("duplicates", "duplicates"),
    ("late", "late"),
    ("terms", "max-term"),
    ("rounds", "max-round"),
    ("depth", "depth"),
    ("states", "states"),
];

/// The names in [`SEARCH_NUMBERS`] that apply to this protocol.
pub fn search_number_names(profile: &Profile) -> impl Iterator<Item = &'static str> {
    SEARCH_NUMBERS
        .iter()
        .filter(|(_, option)| !search::parse::is_for_other_protocol(option, profile))
        .map(|(name, _)| *name)
}

/// The number of states that a search explores between two checks of the memory used.
pub(super) const SLICE: u64 = 10_000;

impl ProofSearch {
    /// Starts the search for a counterexample to the claim.
    fn start_search(&self, from: &dyn Simulation, threads: usize) -> Result<Search, Diagnostic> {
        match &self.property {
            SearchProperty::Never(expr) => Search::new(from, expr.compiled.text(), &self.bounds, threads),
            SearchProperty::Always(expr) => {
                Search::new(from, &format!("not ({})", expr.compiled.text()), &self.bounds, threads)
            }
            SearchProperty::DeadEnd => Search::for_dead_end(from, &self.bounds, threads),
        }
    }

    /// Whether the search proves the claim within its bounds, or `None` if it is inconclusive.
    fn is_proved_by(&self, search: &Search) -> Option<bool> {
        match search.progress().end {
            Some(SearchEnd::Found) => Some(false),
            Some(SearchEnd::Exhausted) => Some(true),
            // Depth is a bound like any other, except for a dead end, which must last forever.
            Some(SearchEnd::DepthLimit) if !matches!(&self.property, SearchProperty::DeadEnd) => Some(true),
            _ => None,
        }
    }
}

/// Searches from a state until the search ends or reaches `max_states`. Also returns whether the claim holds within the
/// bounds, or `None` if the search was inconclusive.
pub(super) fn run_search(
    proof: &ProofSearch,
    from: &dyn Simulation,
    threads: usize,
    max_states: u64,
) -> Result<(Search, Option<bool>), Diagnostic> {
    let mut search = proof.start_search(from, threads)?;
    while search.progress().states < max_states {
        if search.advance(states_per_slice(SLICE))?.end.is_some() {
            break;
        }
    }

    let is_proved = proof.is_proved_by(&search);
    Ok((search, is_proved))
}

/// The numbers of a search, by the names that texts use. Set once the search has proved its claim.
pub type SearchNumbers = Arc<OnceLock<BTreeMap<&'static str, String>>>;

/// Prepares the lesson's search with this index. Returns the cell for its numbers, and a function that advances the
/// search by one slice and returns whether work remains.
pub(crate) fn incremental_search(
    lesson: &Arc<Lesson>,
    index: usize,
    from: &dyn Simulation,
) -> (SearchNumbers, impl FnMut() -> bool + Send + 'static) {
    let numbers = SearchNumbers::default();
    let threads = 1;
    let mut search = lesson.proof_searches[index].start_search(from, threads).ok();

    let result = numbers.clone();
    let lesson = lesson.clone();
    let step = move || {
        // A search that cannot start has no result. The checker reports why.
        let Some(search) = &mut search else { return false };
        let has_more = search.advance(states_per_slice(SLICE)).is_ok_and(|progress| progress.end.is_none());
        if !has_more && lesson.proof_searches[index].is_proved_by(search) == Some(true) {
            result.get_or_init(|| numbers_of(search));
        }
        has_more
    };
    (numbers, step)
}

/// The numbers of a finished search. Unlimited bounds are left out.
fn numbers_of(search: &Search) -> BTreeMap<&'static str, String> {
    let mut numbers = BTreeMap::new();
    for (name, _) in SEARCH_NUMBERS {
        let value = match option_of(name) {
            SearchOption::States => Some(search.progress().states),
            SearchOption::Depth => Some(search.progress().depth.into()),
            option => option.limit(search.bounds()),
        };
        if let Some(value) = value {
            numbers.insert(name, value.to_string());
        }
    }
    numbers
}

/// The option that bounds one of the [`SEARCH_NUMBERS`], by the name that texts use. Panics for any other name.
pub(super) fn option_of(name: &str) -> SearchOption {
    let row = SEARCH_NUMBERS.iter().find(|(known, _)| *known == name);
    row.and_then(|(_, option)| SearchOption::named(option)).expect("a text is parsed with these names")
}
