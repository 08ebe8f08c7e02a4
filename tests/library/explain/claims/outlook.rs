//! Tries to refute `show outlook`: it replays what is called possible, and looks for what is ruled out.

use super::future::{Freedom, always, apply};
use super::runs::Run;
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::search::exact_search::{has_happened, replays};
use synod::model::Facts;
use synod::protocol::raft::{BATCH_SIZE, raft_record};
use synod::search::Bounds;
use synod::search::exact::{ExactOutlook, ItemVerdict, NoExactOutlook, acceptors, logs};
use synod::search::outlook::{OutcomeStatus, OutlookSearch, outlook_bounds};

/// The key of each verdict, and whether it withstood the attempt.
pub fn check(run: &Run, random: &mut Rng) -> Vec<(String, bool)> {
    match run.session.exact_outlook() {
        Ok(outlook) => exact(&outlook, random),
        // A correct run never reaches a state that cannot occur.
        Err(why @ (NoExactOutlook::State | NoExactOutlook::TooLarge)) => {
            vec![(format!("outlook.{why:?}"), false)]
        }
        Err(_) => bounded(run, random),
    }
}

/// The key of a verdict, and whether a state refutes it.
fn refutes(finding: &ItemVerdict, outlook: &ExactOutlook, facts: &Facts) -> (&'static str, bool) {
    let has_happened = has_happened(finding, outlook, facts);
    match finding {
        ItemVerdict::Entry(entry) if entry.status == logs::EntryStatus::Safe => {
            ("outlook.safe", has_happened)
        }
        ItemVerdict::Entry(entry) if entry.status == logs::EntryStatus::Doomed => (
            "outlook.doomed",
            raft_record(&facts.safety).longest_applied.term_at(entry.index) == Some(entry.term),
        ),
        ItemVerdict::Entry(_) => ("outlook.at-risk", false),
        ItemVerdict::Value(it) if it.status == acceptors::ValueStatus::Chosen => {
            ("outlook.chosen", !has_happened)
        }
        ItemVerdict::Value(it) if it.status == acceptors::ValueStatus::Impossible => {
            ("outlook.impossible", has_happened)
        }
        _ => ("outlook.possible", false),
    }
}

fn exact(outlook: &ExactOutlook, random: &mut Rng) -> Vec<(String, bool)> {
    let now = outlook.cluster.facts();
    let stands = |facts: &Facts| outlook.verdicts.iter().all(|finding| !refutes(finding, outlook, facts).1);
    let is_unrefuted = outlook.verdicts.is_empty()
        || stands(&now)
            && always(&*outlook.cluster, Freedom::Everything, random, |facts| Some(stands(facts)));
    let check = |finding: &ItemVerdict| {
        let needs_single_entries = matches!(finding, ItemVerdict::Entry(entry) if entry.needs_log_changes_to_lose() && now.config.option_number(&BATCH_SIZE) != Some(1));
        let has_run = !finding.has_witness_run() || replays(finding, outlook) || needs_single_entries;
        (refutes(finding, outlook, &now).0.into(), is_unrefuted && has_run)
    };
    outlook.verdicts.iter().map(check).collect()
}

fn bounded(run: &Run, random: &mut Rng) -> Vec<(String, bool)> {
    let sim = run.session.cluster();
    let bounds = Bounds { states: Some(by_tier(40, 500)), ..outlook_bounds(sim) };
    let mut search = OutlookSearch::new(sim, bounds, 1);
    while search.advance(u64::MAX) {}
    let outlook = search.outlook;
    let check = |index: usize| {
        let outcome = &outlook.outcomes[index];
        let is_so = |facts: &Facts| (outcome.predicate)(facts);
        let (status, holds) = match outlook.statuses[index] {
            OutcomeStatus::AlreadyTrue => ("now", is_so(run.now())),
            OutcomeStatus::Reachable { .. } => {
                let mut sim = sim.fork();
                (
                    "can",
                    outlook.shortest_runs[index].iter().all(|it| apply(&mut *sim, it).is_some())
                        && is_so(&sim.facts()),
                )
            }
            OutcomeStatus::Unreachable => {
                ("cannot", always(sim, Freedom::Messages, random, |it| Some(!is_so(it))))
            }
            OutcomeStatus::BlockedByOutage => {
                ("blocked", always(sim, Freedom::Requests, random, |it| Some(!is_so(it))))
            }
            // These sentences only report how far the search got.
            OutcomeStatus::ReachableAfterOutage
            | OutcomeStatus::NotWithin { .. }
            | OutcomeStatus::Undetermined => {
                return None;
            }
        };
        Some((format!("outlook.{}-{status}", outcome.name), holds))
    };
    (0..outlook.outcomes.len()).filter_map(check).collect()
}
