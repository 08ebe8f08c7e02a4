//! Generates questions about a given rule and trap.
//!
//! A *trap* is a situation that invites a common mistake. A *case* is a question to one node in such a situation. It is
//! found by playing [random runs](super::random_runs) until a few of their states suit, and taking the one that is
//! easiest to read. A [`CasePool`] draws such cases about several rules in turn, as for an exam sheet.

use super::case::PracticeCase;
use super::question::Question;
use super::questions::cluster;
use super::questions::{CLUSTER_KINDS, ClusterKind, PracticeRule, cluster_kind, trap_names};
use super::random_runs::{self, CandidateCase};
use super::rng::Rng;
use crate::model::Diagnostic;
use crate::util::tasks::{block_on, yield_now};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The maximum number of runs played to find a case.
const MAX_RUNS: usize = 400;
/// The best of this many suitable cases is taken.
const ENOUGH_CANDIDATES: usize = 4;
/// After this many runs, any case is accepted.
const FALLBACK_AFTER_RUNS: usize = 30;
/// How many questions are drawn to avoid a repetition. A long sequence about one rule must repeat itself.
const MAX_REPEATS: usize = 8;

/// The cost of a candidate that is exactly what was asked for.
pub(super) const IDEAL_COST: usize = 0;

/// An endless sequence of cases about some rules in turn. The same seed gives the same cases.
#[derive(Clone, Debug)]
pub struct CasePool {
    rules: Vec<PracticeRule>,
    rng: Rng,
    /// The traps of the cases drawn so far.
    drawn: Vec<&'static str>,
    /// The signatures of the questions so far.
    seen: BTreeSet<String>,
}

impl CasePool {
    /// Creates a pool of cases about these rules.
    pub fn new(seed: u64, rules: Vec<PracticeRule>) -> CasePool {
        CasePool { rules, rng: Rng::new(seed), drawn: Vec::new(), seen: BTreeSet::new() }
    }

    /// Draws a case about the next rule, preferring the trap that has been drawn least often.
    pub fn next_case(&mut self) -> Result<PracticeCase, Diagnostic> {
        block_on(self.draw_async())
    }

    /// The async version, which yields regularly for hosts without threads.
    pub(super) async fn draw_async(&mut self) -> Result<PracticeCase, Diagnostic> {
        let rule = self.next_rule()?;
        for trap in self.rarest_traps_first(rule) {
            if let Ok(case) = find_case(&mut self.rng, rule, trap).await {
                self.drawn.push(trap);
                return Ok(case);
            }
        }
        Err(Diagnostic::from_key("practice.trouble.none"))
    }

    /// Like [`CasePool::next_case`], but also for rules about whole clusters, and it avoids repeating a question.
    pub fn next_question(&mut self) -> Result<Question, Diagnostic> {
        let rule = self.next_rule()?;
        let traps = self.rarest_traps_first(rule);

        // If every attempt repeats an earlier question, the last one is used.
        let mut latest = None;
        for trap in traps.iter().cycle().take(MAX_REPEATS) {
            let Ok(question) = block_on(find_question(&mut self.rng, rule, trap)) else { continue };
            let is_new = self.seen.insert(question.signature());
            latest = Some(question);
            if is_new {
                break;
            }
        }

        let question = latest.ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))?;
        self.drawn.push(question.trap_name());
        Ok(question)
    }

    /// Passes over the rules that are not wanted next, unless none is.
    pub fn skip_to_rule(&mut self, is_wanted: impl Fn(&str) -> bool) {
        let upcoming = self.rules.iter().cycle().skip(self.drawn.len());
        let skipped = upcoming.take(self.rules.len()).position(|rule| is_wanted(rule.name));
        self.rules.rotate_left(skipped.unwrap_or(0));
    }

    fn next_rule(&self) -> Result<&'static str, Diagnostic> {
        if self.rules.is_empty() {
            return Err(Diagnostic::from_key("practice.trouble.nothing"));
        }
        Ok(self.rules[self.drawn.len() % self.rules.len()].name)
    }

    /// The traps of a rule, from the least often drawn to the most often drawn. Ties are broken at random.
    fn rarest_traps_first(&mut self, rule: &str) -> Vec<&'static str> {
        let mut traps: Vec<&'static str> = trap_names(rule).collect();
        traps.sort_by_cached_key(|trap| {
            let times_drawn = self.drawn.iter().filter(|drawn| *drawn == trap).count();
            (times_drawn, self.rng.next_u64())
        });
        traps
    }
}

/// A question of either kind with this trap.
pub(super) async fn find_question(rng: &mut Rng, rule: &str, trap: &str) -> Result<Question, Diagnostic> {
    let is_about_one_node = cluster_kind(rule).is_some();
    if is_about_one_node {
        Ok(Question::AsOneNode(Arc::new(find_case(rng, rule, trap).await?)))
    } else {
        Ok(Question::AboutCluster(Arc::new(cluster::random_question(rng, rule, trap).await?)))
    }
}

/// A case with this trap.
pub(super) async fn find_case(rng: &mut Rng, rule: &str, trap: &str) -> Result<PracticeCase, Diagnostic> {
    let kind = cluster_kind(rule).ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))?;
    find_cheapest(kind, rng, |candidate| if candidate.trap.name == trap { Some(IDEAL_COST) } else { None })
        .await
}

/// The case with this trap that is easiest to read in the random run with this seed.
pub(super) fn case_in_run(rule: &str, trap: &str, seed: u64) -> Result<PracticeCase, Diagnostic> {
    let kind = cluster_kind(rule).ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))?;
    let mut candidates = Vec::new();
    random_runs::visit_candidate_cases(kind, seed, &mut |candidate| candidates.push(candidate))?;

    candidates.retain(|candidate| candidate.matches_protocol && candidate.trap.name == trap);
    let easiest = candidates.into_iter().min_by_key(|candidate| candidate.complexity);
    PracticeCase::new(easiest.ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))?)
}

/// The best candidate of a search so far.
struct Cheapest {
    candidate: CandidateCase,
    cost: usize,
}

impl Cheapest {
    /// Whether another candidate costs less, or costs the same and is easier to read.
    fn is_beaten_by(&self, other: &CandidateCase, other_cost: usize) -> bool {
        (other_cost, other.complexity) < (self.cost, self.candidate.complexity)
    }
}

/// A case that is found at once, for a game whose first real case is yet to be drawn.
pub(super) fn placeholder() -> Result<Arc<PracticeCase>, Diagnostic> {
    block_on(find_cheapest(CLUSTER_KINDS[0], &mut Rng::new(0), |_| Some(IDEAL_COST))).map(Arc::new)
}

/// Plays random runs, and returns the case with the lowest cost, and among those the simplest. `cost_of` returns `None`
/// for an unusable candidate. The search ends after a few ideal cases, or else after a number of runs.
pub(super) async fn find_cheapest(
    kind: &'static ClusterKind,
    rng: &mut Rng,
    cost_of: impl Fn(&CandidateCase) -> Option<usize>,
) -> Result<PracticeCase, Diagnostic> {
    let mut best: Option<Cheapest> = None;
    let mut ideal_candidates = 0;

    for run in 1..=MAX_RUNS {
        random_runs::visit_candidate_cases(kind, rng.next_u64(), &mut |candidate| {
            if !candidate.matches_protocol {
                return;
            }
            let Some(cost) = cost_of(&candidate) else { return };
            if cost == IDEAL_COST {
                ideal_candidates += 1;
            }
            if best.as_ref().is_none_or(|best| best.is_beaten_by(&candidate, cost)) {
                best = Some(Cheapest { candidate, cost });
            }
        })?;

        if ideal_candidates >= ENOUGH_CANDIDATES || (best.is_some() && run >= FALLBACK_AFTER_RUNS) {
            break;
        }
        yield_now().await;
    }

    let best = best.ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))?;
    PracticeCase::new(best.candidate)
}
