//! The model checker, and the exact verdicts on entries and values.

pub mod counterexamples;
pub mod exact_outlook;
pub mod exact_search;
pub mod fates;
pub mod model_checker;
pub mod oracle;
pub mod outage_recovery;
pub mod reference_checker;
pub mod search_bounds;
pub mod stale_reads;
pub mod stopped_search;
pub mod symmetry;
