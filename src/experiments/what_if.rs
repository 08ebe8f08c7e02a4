//! Whether a changed protocol is still safe, and whether it still makes progress.
//!
//! The change is a set of injected bugs, or a learner's server. [`WhatIf`] answers by seeded random simulation, so it
//! reaches failures that are too deep for the model checker, but it proves nothing when it finds none.
//!
//! Two searches take turns. [`safety`] looks for a violated guarantee, as [`harm`] and [`transfers`] define it.
//! [`progress`] ends a run with an outage, and then gives the cluster every chance to complete a request ([`recovery`]).
//! Both work like a coverage-guided fuzzer:
//!
//! 1. [`plan`] chooses the clusters to try: their sizes, and whether runs take snapshots, change members or read.
//! 2. [`episode`] extends a [`run`] by a few random events, usually one short leadership. In Paxos, a [`probe`] follows.
//! 3. [`corpus`] saves the runs that reach a new [`shape`] of state. Most new runs branch from one of those, preferably
//!    from one with [`warnings`].
//! 4. When a run fails, [`shrink`] removes the events that it does not need, and [`failing_run`] replays the rest on an
//!    ordinary cluster. For the report, [`annotated_run`] finds the steps in which the change acts.
//!
//! A failure that the protocol also has without the change is a *baseline* failure. It is reported only until one is
//! found that needs the change.
//!
//! All of this is written as `async` functions that pause before every step ([`tasks`]). No runtime is involved:
//! [`WhatIf::advance`] polls them. So the work can be done in slices of any size with the same result, and many runs
//! advance together, which keeps an external server busy.
//!
//! [`harm`]: crate::search::recovery::harm
//! [`recovery`]: crate::search::recovery
//! [`run`]: crate::search::recovery::run
//! [`transfers`]: crate::search::recovery::transfers

use crate::catalog::Setup;
use crate::model::{Config, Diagnostic, Profile, UiText, Violation};
use crate::protocol::classify::elects_by_ballot;
use crate::search::recovery::run::SearchContext;
use crate::util::tasks::{self, Task};
use plan::{Variant, VariantRun};
use std::fmt;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

#[cfg(feature = "terminal")]
mod actions;
#[cfg(feature = "terminal")]
pub(crate) mod annotated_run;
mod corpus;
mod episode;
mod failing_run;
mod plan;
mod probe;
mod progress;
mod round_robin;
mod safety;
mod shape;
mod shrink;
mod warnings;
pub(crate) mod wording;

pub(crate) use crate::search::recovery::failure::{Failure, StuckReason};
#[cfg(feature = "screen")]
pub(crate) use crate::search::recovery::harm::deciding_violation;
#[cfg(feature = "terminal")]
pub(crate) use crate::search::recovery::harm::is_proof_invariant;
#[cfg(feature = "terminal")]
pub(crate) use actions::Action;
pub(crate) use failing_run::FailingRun;
#[cfg(feature = "terminal")]
pub(crate) use plan::clients_retry;

/// The default number of steps in the search for a violation.
pub(crate) const DEFAULT_STEPS: u64 = 500_000;
/// The default number of steps in the last level of `synod try`, which needs fewer because it also checks every step.
#[cfg(feature = "terminal")]
pub(crate) const DEFAULT_GRADER_STEPS: u64 = 150_000;
/// The number of runs that end with an outage, unless the budget is small.
const MAX_TRIALS: u64 = 1_000;
/// About how many steps such a run takes.
const STEPS_PER_TRIAL: u64 = 50;
/// The two searches take turns. This is the number of steps in a turn of the search for a violation.
const SAFETY_TURN_STEPS: u64 = 2_000;
/// The number of steps in a turn of the search for a stuck run.
const PROGRESS_TURN_STEPS: u64 = 1_000;

/// How much to search, and where.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    /// The same seed and budget give the same report.
    pub seed: u64,
    /// The number of steps in the search for a violation. A small number also limits the test of progress.
    pub steps: u64,
    /// The only cluster size to try, or `None` for several.
    pub only_cluster_size: Option<u8>,
    /// Whether clients retry even without serial numbers.
    pub forces_client_retries: bool,
    /// Whether a run fails as soon as an external server breaks a rule, even if no harm follows.
    pub checks_server_steps: bool,
}

impl Default for Budget {
    fn default() -> Budget {
        Budget {
            seed: 1,
            steps: DEFAULT_STEPS,
            only_cluster_size: None,
            forces_client_retries: false,
            checks_server_steps: false,
        }
    }
}

impl Budget {
    /// The number of runs in the test of progress.
    fn trials(&self) -> u64 {
        MAX_TRIALS.min(self.steps / STEPS_PER_TRIAL)
    }
}

/// The answer to one of the two questions, so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct SearchResult {
    /// A failing run. Until the verdict is final, a shorter one may replace it, or one that needs the change.
    pub failing_run: Option<Arc<FailingRun>>,
    /// The number of runs that were checked.
    pub runs: u64,
    /// The number of steps in those runs.
    pub steps: u64,
    /// Whether this search is over.
    pub is_final: bool,
}

/// What is known so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct WhatIfReport {
    /// Whether a guarantee can be violated.
    pub safety: SearchResult,
    /// Whether the cluster can get stuck.
    pub progress: SearchResult,
    /// The first violation of each helper invariant. These are not failures: a safe change may violate one.
    pub helper_invariant_violations: Vec<Violation>,
    /// The cluster sizes that are tried.
    pub cluster_sizes: Vec<u8>,
    /// The kinds of events that no run contains.
    pub untried_event_kinds: Vec<plan::UntriedEventKind>,
    /// Whether there is an injected bug or an external server.
    pub has_bug_or_server: bool,
    /// Whether a bug in a timer is injected. Timers fire at will here, so the search cannot see its harm.
    pub has_timer_bug: bool,
    /// Whether a violation is being shrunk, so that a shorter run is about to be reported.
    pub is_shrinking: bool,
    /// Whether an external server has left every step to synod, so that the runs say nothing about it.
    pub has_server_delegated_all: bool,
    /// What synod keeps in a crash for an external server that has no restart handler.
    pub no_restart_handler_note: Option<UiText>,
    /// Why the search had to stop: an external server gave no valid response. The value `request` is its input.
    pub error: Option<UiText>,
}

impl WhatIfReport {
    /// The run to show. One that needs the change comes before a baseline failure, and a violation before a stuck run.
    pub(crate) fn failing_run_to_show(&self) -> Option<&Arc<FailingRun>> {
        let mut findings = self.safety.failing_run.iter().chain(&self.progress.failing_run);
        let needs_change = findings.clone().find(|finding| !finding.fails_without_change);
        needs_change.or_else(|| findings.next())
    }

    /// Whether both searches are over.
    #[cfg(feature = "terminal")]
    pub(crate) fn is_finished(&self) -> bool {
        self.safety.is_final && self.progress.is_final
    }

    /// Whether the search has stopped early, or could not test progress, so that finding nothing is no pass.
    #[cfg(feature = "terminal")]
    pub(crate) fn is_incomplete(&self) -> bool {
        !self.is_finished() || self.has_timer_bug || self.progress.runs == 0
    }
}

/// What the two searches share.
struct Shared {
    budget: Budget,
    variants: Vec<Variant>,
    report: Mutex<WhatIfReport>,
    /// A violation that the test of progress came across, and that the search for violations has yet to pick up.
    stray_violation: Mutex<Option<VariantRun>>,
    context: Arc<SearchContext>,
}

impl Shared {
    fn report(&self) -> MutexGuard<'_, WhatIfReport> {
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn stray_violation(&self) -> MutexGuard<'_, Option<VariantRun>> {
        self.stray_violation.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The episodes start the ballots of Multi-Paxos with requests. With elections, they would try almost nothing.
pub(crate) fn check_supported(profile: &Profile, config: &Config) -> Result<(), UiText> {
    if elects_by_ballot(profile, config) { Err(UiText::plain("what-if.no-elections")) } else { Ok(()) }
}

/// A search for both verdicts. It works only during [`WhatIf::advance`]; to cancel it, drop it.
pub(crate) struct WhatIf {
    shared: Arc<Shared>,
    /// The search for a violation, until it ends.
    safety_search: Option<Task<()>>,
    /// The search for a stuck run, until it ends.
    progress_search: Option<Task<()>>,
    /// The number of steps that both searches have taken together.
    steps_taken: u64,
}

impl WhatIf {
    /// Prepares the search for a setup's protocol, options, injected bugs and external server. Runs start from empty
    /// disks, whatever initial state the setup has.
    pub(crate) fn new(setup: &Setup, budget: Budget) -> Result<WhatIf, Diagnostic> {
        check_supported(setup.profile(), &setup.config).map_err(Diagnostic::new)?;

        let context = Arc::new(SearchContext {
            checks_server_steps: budget.checks_server_steps,
            clients_retry: budget.forces_client_retries || plan::clients_retry(setup, &[]),
            server: setup.program.clone(),
            ..SearchContext::default()
        });
        let variants = plan::variants(setup, budget.only_cluster_size, &context)?;

        let report = Mutex::new(WhatIfReport {
            cluster_sizes: plan::cluster_sizes(&variants),
            untried_event_kinds: plan::untried_event_kinds(&variants),
            has_bug_or_server: variants.iter().any(|variant| variant.bug_free_run.is_some()),
            has_timer_bug: setup.injected_bugs.iter().any(|bug| bug.is_timer_bug()),
            ..WhatIfReport::default()
        });
        let shared =
            Arc::new(Shared { budget, variants, report, stray_violation: Mutex::default(), context });

        Ok(WhatIf {
            safety_search: Some(Box::pin(safety::search_for_violation(shared.clone()))),
            progress_search: Some(Box::pin(progress::search_for_stuck_run(shared.clone()))),
            shared,
            steps_taken: 0,
        })
    }

    /// Takes about this many steps. Returns whether the search is over. The result does not depend on how the work is
    /// divided into calls.
    pub(crate) fn advance(&mut self, steps: u64) -> bool {
        for _ in 0..steps {
            if self.is_over() {
                break;
            }
            self.step();
        }
        self.is_over()
    }

    /// Lets the search whose turn it is take a step. Once a search has ended, the other one gets its turns.
    fn step(&mut self) {
        let is_safety_turn = self.steps_taken % (SAFETY_TURN_STEPS + PROGRESS_TURN_STEPS) < SAFETY_TURN_STEPS;
        self.steps_taken += 1;

        let runs_safety = self.safety_search.is_some() && (is_safety_turn || self.progress_search.is_none());
        let search = if runs_safety { &mut self.safety_search } else { &mut self.progress_search };

        let Some(task) = search else { return };
        let result = tasks::poll(task);
        if result.is_some() {
            *search = None;
        }
    }

    fn is_over(&self) -> bool {
        let has_failed = self.shared.context.server_error.get().is_some();
        has_failed || (self.safety_search.is_none() && self.progress_search.is_none())
    }

    /// What is known so far.
    pub(crate) fn report(&self) -> WhatIfReport {
        let context = &self.shared.context;
        let mut report = self.shared.report().clone();
        report.error = context.server_error.get().cloned();

        // If a run had to be abandoned and no other one failed, the search must not look like a success.
        if report.error.is_none() && self.is_over() && report.failing_run_to_show().is_none() {
            report.error = context.impossible_message_error.get().cloned();
        }

        let has_responded = context.has_server_responded.load(Ordering::Relaxed);
        report.has_server_delegated_all =
            has_responded && context.server.as_ref().is_some_and(|server| !server.has_handled_a_step());
        let has_run_server = has_responded && !report.has_server_delegated_all;
        if has_run_server && !context.server_handles_restart.load(Ordering::Relaxed) {
            report.no_restart_handler_note = self.shared.variants.first().map(plan::restart_note);
        }

        // Runs in which the server has not handled a step yet have checked nothing.
        if context.server.is_some() && !has_run_server {
            for verdict in [&mut report.safety, &mut report.progress] {
                verdict.runs = 0;
                verdict.steps = 0;
            }
        }
        report
    }
}

impl fmt::Debug for WhatIf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("WhatIf").field("report", &self.report()).finish_non_exhaustive()
    }
}
