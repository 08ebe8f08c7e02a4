//! The search for a run after which the cluster is stuck.
//!
//! Each trial is a random run that ends with an outage: a bare majority stays up, or sometimes all nodes. Then a
//! [`recovery`] has to complete a request on all of them.
//!
//! Trials are played in several clusters, the *variants*, and usually continue a run that a [`Corpus`] has saved. The
//! question is whether a *change*, an injected bug or a learner's server, can get the cluster stuck. A run that also
//! gets stuck without the change is a *baseline* failure, which is reported only until a better one is found.

use super::corpus::Corpus;
use super::failing_run::{self, FailingRun};
use super::plan::{EventKinds, VariantRun};
use super::round_robin::RoundRobin;
use super::shrink::{self, FailureKind};
use super::{Shared, episode};
use crate::model::{Event, NodeSet};
use crate::search::recovery::run::Run;
use crate::search::recovery::{self, Outcome};
use crate::util::rng::Rng;
use std::sync::Arc;

/// How many of the messages in flight may still arrive when the outage begins.
const LATE_MESSAGES: usize = 20;
/// A trial whose outcome says nothing is replaced by another, up to this multiple of the planned number of trials.
const MAX_TRIALS_FACTOR: u64 = 3;
/// The chance in percent that all nodes stay up.
const ALL_UP_PERCENT: usize = 25;
/// The chance that all nodes time out together when the outage begins.
const TIMEOUTS_PERCENT: usize = 30;
/// The chance that messages in flight still arrive when the outage begins.
const LATE_MESSAGES_PERCENT: usize = 50;
/// A trial begins with at least one episode, and at most this many.
const MAX_EPISODES: usize = 2;

/// A finished trial, with its run at each stage.
struct Trial {
    /// The index of its variant.
    variant: usize,
    before_outage: Run,
    during_outage: Run,
    after_recovery: Run,
    outcome: Outcome,
}

/// Plays trials until one is stuck because of the change, or the budget is used up. The result goes into the report.
pub async fn search_for_stuck_run(shared: Arc<Shared>) {
    let mut trials = Trials::new(&shared);

    while trials.has_more_to_start() || !trials.lanes.is_empty() {
        while trials.lanes.has_room() && trials.has_more_to_start() {
            trials.start_one();
        }

        let Some(trial) = trials.lanes.step().await else { continue };
        trials.record(&trial);

        let variant_index = trial.variant;
        if trial.after_recovery.is_violated() {
            // The search for violations takes it from here.
            shared.stray_violation().get_or_insert(VariantRun { variant_index, run: trial.after_recovery });
        } else if matches!(trial.outcome, Outcome::Stuck(_)) {
            let is_over =
                report_stuck_run(&shared, VariantRun { variant_index, run: trial.during_outage }).await;
            if is_over {
                break;
            }
        }
    }
    shared.report().progress.is_final = true;
}

/// Starts trials, and keeps count of them.
struct Trials<'a> {
    shared: &'a Shared,
    rng: Rng,
    /// Each variant's share of the trials.
    weights: Vec<usize>,
    /// The saved runs of each variant.
    corpora: Vec<Corpus>,
    /// The trials in progress.
    lanes: RoundRobin<Trial>,
    started: u64,
    /// The number of trials to start. It grows when one has to be replaced.
    wanted: u64,
}

impl<'a> Trials<'a> {
    fn new(shared: &'a Shared) -> Trials<'a> {
        Trials {
            shared,
            // The seed is inverted so that these runs differ from those in the search for a violation.
            rng: Rng::new(!shared.budget.seed),
            weights: shared.variants.iter().map(|variant| variant.share_of_runs).collect(),
            corpora: shared.variants.iter().map(|_| Corpus::default()).collect(),
            lanes: RoundRobin::new(),
            started: 0,
            wanted: shared.budget.trials(),
        }
    }

    fn has_more_to_start(&self) -> bool {
        self.started < self.wanted
    }

    /// Starts a trial in a random variant, usually as a branch of a saved run.
    fn start_one(&mut self) {
        let index = self.rng.weighted_index(&self.weights);
        let variant = &self.shared.variants[index];
        let run = self.corpora[index]
            .pick_run_to_extend(&mut self.rng)
            .unwrap_or_else(|| variant.empty_run.clone());

        self.lanes.add(play_trial(index, run, variant.event_kinds, self.rng.next_u64()));
        self.started += 1;
    }

    /// Counts a finished trial, and offers the part before its outage to the corpus.
    fn record(&mut self, trial: &Trial) {
        self.shared.report().progress.steps = self.lanes.steps;

        if !trial.before_outage.is_violated() {
            self.corpora[trial.variant].add_if_new(&trial.before_outage, &mut self.rng);
        }

        if trial.outcome == Outcome::Undecided {
            let max_trials = MAX_TRIALS_FACTOR * self.shared.budget.trials();
            self.wanted = max_trials.min(self.wanted + 1);
        } else {
            self.shared.report().progress.runs += 1;
        }
    }
}

/// Extends a run by one or two episodes, an outage and a recovery.
async fn play_trial(variant: usize, mut run: Run, features: EventKinds, seed: u64) -> Trial {
    let mut rng = Rng::new(seed);
    let episodes = 1 + rng.below(MAX_EPISODES);
    for _ in 0..episodes {
        episode::play(&mut run, features, rng.next_u64()).await;
    }
    let before_outage = run.clone();

    begin_outage(&mut run, &mut rng).await;
    let during_outage = run.clone();

    let outcome = recovery::recover_after_outage(&mut run).await;
    Trial { variant, before_outage, during_outage, after_recovery: run, outcome }
}

/// Leaves a random bare majority up, or sometimes all nodes.
async fn begin_outage(run: &mut Run, rng: &mut Rng) {
    let up = if rng.chance(ALL_UP_PERCENT) { run.node_ids() } else { random_bare_majority(run, rng) };
    for node in run.node_ids().iter() {
        // The event does nothing if the node is already up, or already down.
        let event = if up.contains(node) { Event::Restart(node) } else { Event::Crash(node) };
        run.apply(event).await;
    }

    // An outage often makes all nodes time out together, which a recovery never does.
    if rng.chance(TIMEOUTS_PERCENT) {
        for node in up.iter() {
            if let Some(timer) = run.timeout_timer(node) {
                run.fire(node, timer).await;
            }
        }
    }

    if rng.chance(LATE_MESSAGES_PERCENT) {
        run.lose_all_but_newest(LATE_MESSAGES);
        recovery::deliver_until_quiet(run).await;
    }
}

/// Removes nodes in a random order, except those without which the rest would be no quorum.
fn random_bare_majority(run: &Run, rng: &mut Rng) -> NodeSet {
    let mut majority = run.node_ids();
    for node in rng.shuffled(run.node_ids().iter()) {
        majority.remove(node);
        if !recovery::has_quorum(run, majority) {
            majority.insert(node);
        }
    }
    majority
}

/// Shrinks a stuck run and reports it. Returns whether the search is over.
async fn report_stuck_run(shared: &Shared, stuck: VariantRun) -> bool {
    let variant = &shared.variants[stuck.variant_index];
    let is_baseline = shrink::fails_without_change(variant, &stuck.run, FailureKind::Stuck).await;

    // A failure that needs no change is reported only once, and only with the options that the user has set.
    let has_finding = shared.report().progress.failing_run.is_some();
    if is_baseline && (has_finding || variant.has_extra_options) {
        return false;
    }

    let shrunk = shrink::shrink(&shared.variants, stuck, FailureKind::Stuck, is_baseline).await;
    let shrunk_variant = &shared.variants[shrunk.variant_index];
    if let Some(finding) = failing_run::of_stuck_run(shared, shrunk_variant, shrunk.run).await {
        shared.report().progress.failing_run =
            Some(Arc::new(FailingRun { fails_without_change: is_baseline, ..finding }));
    }

    // If there is a change, the search continues until a run is stuck because of it.
    let has_change = shrunk_variant.bug_free_run.is_some();
    !is_baseline || !has_change
}
