//! The search for a run that violates a guarantee because of a *change*: an injected bug, or a learner's server.
//!
//! Runs are generated in several clusters, the *variants*, and many of them advance together. Each is extended by an
//! [`episode`] of random events, offered to the [`Corpus`] of saved runs, and then either extended again or replaced
//! by a branch of a saved run. Small clusters come first, because their failures are easier to find and to read.
//!
//! Three kinds of violations are treated differently:
//!
//! - A *baseline* violation also happens without the change. It is reported, but the search keeps looking for a better
//!   one.
//! - A *stray* violation was found by the test of progress, which runs at the same time and hands it over.
//! - The violation of a *helper* invariant harms no client. It is only noted in the report.

use super::corpus::{Corpus, MAX_EVENTS};
use super::failing_run::{self, FailingRun};
use super::plan::VariantRun;
use super::round_robin::RoundRobin;
use super::shrink::{self, FailureKind};
use super::{Shared, episode};
use crate::search::recovery::harm::is_helper_invariant;
use crate::search::recovery::run::Run;
use crate::util::rng::Rng;
use crate::util::tasks::yield_now;
use std::sync::Arc;

/// The first steps go to the smallest clusters, in which most failures show, but at most half of all steps.
const SMALL_STEPS: u64 = 20_000;
/// After a violation in a larger cluster, the smallest ones get this many more steps.
const SECOND_CHANCE_STEPS: u64 = 25_000;
/// After this many steps, a failure in a small cluster has usually been found, and large clusters get more runs.
const LARGE_AFTER_STEPS: u64 = 50_000;
/// The number of nodes from which a cluster counts as large.
const LARGE_CLUSTER_NODES: u8 = 5;
/// A large cluster then gets this many times its share of the runs.
const LARGE_WEIGHT: usize = 3;
/// A variant in which a run has had a warning gets this many times its share of the runs.
const SUSPICIOUS_WEIGHT: usize = 4;
/// After a warning in one of the smallest clusters, the larger ones wait until this many steps are taken.
const STEPS_FOR_SMALLEST_ONLY: u64 = 50_000;
/// The chance in percent that a run continues with another episode.
const CONTINUE_PERCENT: usize = 55;

/// The variants in which new runs may start.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    SmallestClusters,
    AllClusters,
}

impl Scope {
    fn includes(self, shared: &Shared, variant: usize) -> bool {
        self == Scope::AllClusters || is_smallest(shared, variant)
    }
}

/// Searches until a run violates a guarantee because of the change, or the budget is used up. The result goes into the
/// report.
pub async fn search_for_violation(shared: Arc<Shared>) {
    let mut explorer = Explorer::new(&shared);
    let budget = shared.budget.steps;

    let small_budget = SMALL_STEPS.min(budget.div_ceil(2));
    let mut violation = explorer.explore(small_budget, Scope::SmallestClusters).await;
    if violation.is_none() {
        violation = explorer.explore(budget, Scope::AllClusters).await;
    }

    // The test of progress may still come across a violation, so wait until it ends.
    while violation.is_none() && !explorer.has_final_answer && !shared.report().progress.is_final {
        yield_now().await;
    }
    let stray_violation = shared.stray_violation().take();

    if let Some(violation) = violation.or(stray_violation) {
        let variant = shrink_and_report(&shared, violation).await;
        if !is_smallest(&shared, variant) {
            explorer.retry_in_smallest_clusters().await;
        }
    }
    shared.report().safety.is_final = true;
}

/// Reports a violation at once, and again when it is shrunk. Returns the variant of the shrunk run.
async fn shrink_and_report(shared: &Shared, violation: VariantRun) -> usize {
    let variant = &shared.variants[violation.variant_index];
    let is_baseline = shrink::fails_without_change(variant, &violation.run, FailureKind::Violation).await;

    shared.report().is_shrinking = true;

    // An earlier finding that needs the change stays until this one is shrunk too.
    let has_finding_with_change =
        shared.report().safety.failing_run.as_ref().is_some_and(|finding| !finding.fails_without_change);
    if !has_finding_with_change {
        report_violation(shared, &violation, is_baseline);
    }

    let shrunk = shrink::shrink(&shared.variants, violation, FailureKind::Violation, is_baseline).await;
    report_violation(shared, &shrunk, is_baseline);
    shared.report().is_shrinking = false;
    shrunk.variant_index
}

fn report_violation(shared: &Shared, violation: &VariantRun, fails_without_change: bool) {
    let variant = &shared.variants[violation.variant_index];
    if let Some(finding) = failing_run::of_violation(shared, variant, &violation.run) {
        shared.report().safety.failing_run = Some(Arc::new(FailingRun { fails_without_change, ..finding }));
    }
}

/// Whether no variant has fewer nodes than this one. Membership changes need spare nodes, so any size counts for them.
fn is_smallest(shared: &Shared, index: usize) -> bool {
    let variant = &shared.variants[index];
    let nodes = variant.setup.config.nodes;
    variant.event_kinds.member_changes
        || shared.variants.iter().all(|other| other.setup.config.nodes >= nodes)
}

/// Generates runs, many at a time.
struct Explorer<'a> {
    shared: &'a Shared,
    rng: Rng,
    /// The saved runs of each variant.
    corpora: Vec<Corpus>,
    /// The runs that are in the middle of an episode.
    lanes: RoundRobin<VariantRun>,
    /// Whether a baseline failure was reported for a setup without a change, so that nothing better can be found.
    has_final_answer: bool,
}

impl<'a> Explorer<'a> {
    fn new(shared: &'a Shared) -> Explorer<'a> {
        let corpora = shared.variants.iter().map(|_| Corpus::default()).collect();
        Explorer {
            shared,
            rng: Rng::new(shared.budget.seed),
            corpora,
            lanes: RoundRobin::new(),
            has_final_answer: false,
        }
    }

    /// Generates runs until one violates a guarantee because of the change, or until `limit` steps are taken in all.
    async fn explore(&mut self, limit: u64, scope: Scope) -> Option<VariantRun> {
        let shared = self.shared;

        while self.may_continue(limit) {
            while self.lanes.has_room() {
                self.start_run(scope);
            }

            let finished = self.lanes.step().await;
            shared.report().safety.steps = self.lanes.steps;
            let Some(finished) = finished.or_else(|| self.take_stray_violation(scope)) else { continue };

            self.note_helper_violations(&finished.run);
            if !finished.run.is_violated() {
                self.save_and_continue(finished);
                continue;
            }

            let variant = &shared.variants[finished.variant_index];
            let is_baseline =
                shrink::fails_without_change(variant, &finished.run, FailureKind::Violation).await;
            if !is_baseline {
                return Some(finished);
            }
            self.report_baseline(finished).await;
        }
        None
    }

    /// Whether the limit allows more steps, and there is still something to find.
    fn may_continue(&self, limit: u64) -> bool {
        // Runs count against the limit too, because in a cluster in which nothing can happen they have no steps.
        self.lanes.steps < limit && self.shared.report().safety.runs < limit && !self.has_final_answer
    }

    /// Offers a run without a violation to the corpus, and sometimes extends it by another episode.
    fn save_and_continue(&mut self, finished: VariantRun) {
        let VariantRun { variant_index, run } = finished;
        self.corpora[variant_index].add_if_new(&run, &mut self.rng);
        if run.events.len() < MAX_EVENTS && self.rng.chance(CONTINUE_PERCENT) {
            self.start_episode(variant_index, run);
        }
    }

    /// After a violation in a large cluster, looks a little longer for one in a small cluster to report instead.
    async fn retry_in_smallest_clusters(&mut self) {
        self.lanes.clear();
        let limit = self.shared.budget.steps.min(self.lanes.steps + SECOND_CHANCE_STEPS);
        if let Some(violation) = self.explore(limit, Scope::SmallestClusters).await {
            shrink_and_report(self.shared, violation).await;
        }
    }

    /// Takes the violation that the test of progress has come across, if its variant is in scope.
    fn take_stray_violation(&self, scope: Scope) -> Option<VariantRun> {
        self.shared
            .stray_violation()
            .take_if(|violation| scope.includes(self.shared, violation.variant_index))
    }

    /// Starts a run in a random variant, usually as a branch of a saved run.
    fn start_run(&mut self, scope: Scope) {
        let variants = &self.shared.variants;
        let scope = if self.tries_only_smallest() { Scope::SmallestClusters } else { scope };
        let weights: Vec<usize> = (0..variants.len()).map(|variant| self.weight(variant, scope)).collect();
        let variant = self.rng.weighted_index(&weights);

        let branch = self.corpora[variant].pick_run_to_extend(&mut self.rng);
        self.start_episode(variant, branch.unwrap_or_else(|| variants[variant].empty_run.clone()));
        self.shared.report().safety.runs += 1;
    }

    /// Whether the larger clusters have to wait, because a violation in one of the smallest seems near.
    fn tries_only_smallest(&self) -> bool {
        let mut corpora = self.corpora.iter().enumerate();
        self.lanes.steps < STEPS_FOR_SMALLEST_ONLY
            && corpora
                .any(|(variant, corpus)| is_smallest(self.shared, variant) && corpus.has_near_violation())
    }

    /// A variant's share of the next runs.
    fn weight(&self, index: usize, scope: Scope) -> usize {
        if !scope.includes(self.shared, index) {
            return 0;
        }

        let variant = &self.shared.variants[index];
        let mut weight = variant.share_of_runs;
        if variant.setup.config.nodes >= LARGE_CLUSTER_NODES && self.lanes.steps > LARGE_AFTER_STEPS {
            weight *= LARGE_WEIGHT;
        }
        if self.corpora[index].has_near_violation() {
            weight *= SUSPICIOUS_WEIGHT;
        }
        weight
    }

    fn start_episode(&mut self, variant_index: usize, mut run: Run) {
        let features = self.shared.variants[variant_index].event_kinds;
        let seed = self.rng.next_u64();
        self.lanes.add(async move {
            episode::play(&mut run, features, seed).await;
            VariantRun { variant_index, run }
        });
    }

    /// Reports a violation that the unchanged protocol has too, if it is the first and needs no extra options.
    async fn report_baseline(&mut self, violation: VariantRun) {
        let variant = &self.shared.variants[violation.variant_index];
        let has_finding = self.shared.report().safety.failing_run.is_some();
        if has_finding || variant.has_extra_options {
            return;
        }

        self.has_final_answer = variant.bug_free_run.is_none();
        shrink_and_report(self.shared, violation).await;
    }

    /// Adds the first violation of each helper invariant to the report.
    fn note_helper_violations(&self, run: &Run) {
        let violations = run.sim.safety().violations.iter();
        for violation in violations.filter(|violation| is_helper_invariant(violation.guarantee)) {
            let noted = &mut self.shared.report().helper_invariant_violations;
            let is_new = noted.iter().all(|earlier| earlier.guarantee != violation.guarantee);
            if is_new {
                noted.push(violation.clone());
            }
        }
    }
}
