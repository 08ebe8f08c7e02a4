//! The what-if verdicts on the protocol as it is now, with its injected bugs and options.
//!
//! A search in the background tries many runs of the protocol. Its *verdicts* say whether the protocol is still safe
//! and still makes progress, and a [`Finding`] is a run in which it fails. The user can *watch* that run, which then
//! becomes the lab's.

use super::Lab;
use super::pane::Pane;
use crate::catalog::Setup;
use crate::model::UiText;
use crate::search::Background;
use crate::what_if::{Finding, Report};
use std::sync::Arc;
use std::time::Duration;

pub(super) mod keys;
pub(super) mod update;
pub(super) mod view;

/// The verdicts, and the failing run that the user watches or waits for.
#[derive(Debug, Default)]
pub(super) struct VerdictsPane {
    latest: Option<Verdicts>,
    /// The failing run that `g` has opened.
    watched: Option<WatchedRun>,
    /// Set while `g` waits for the search. The flag says whether the algorithm has room beside the cluster.
    queued_watch: Option<bool>,
}

impl VerdictsPane {
    /// How long the search has been running, unless it has ended.
    pub fn running_time(&self) -> Option<Duration> {
        let verdicts = self.latest.as_ref()?;
        verdicts.search.as_ref().map(|_| verdicts.elapsed)
    }

    /// Whether a failing run will be played as soon as the search has one.
    pub fn is_awaited(&self) -> bool {
        self.queued_watch.is_some()
    }

    pub fn stop_waiting(&mut self) {
        self.queued_watch = None;
    }
}

/// The search for a run in which the protocol fails, and its results so far.
#[derive(Debug)]
pub struct Verdicts {
    /// The setup that is being judged.
    subject: Setup,
    report: Report,
    elapsed: Duration,
    /// The search while it runs; dropping it stops it.
    search: Option<Background<Report>>,
}

/// A failing run that the lab has opened to show it.
#[derive(Debug)]
pub(crate) struct WatchedRun {
    pub finding: Arc<Finding>,
    /// The step in which the bug acted, if one did.
    pub bug_step: Option<u64>,
    /// The name of the run that was left for it, unless that was empty.
    pub earlier_run: Option<String>,
}

impl WatchedRun {
    pub fn last_step(&self) -> u64 {
        self.finding.events.len() as u64
    }

    /// Whether playback pauses after this step.
    pub fn stops_at(&self, step: u64) -> bool {
        Some(step) == self.bug_step || step == self.last_step()
    }
}

impl Lab {
    /// The failing run, while the current step is a part of it.
    pub(crate) fn watched_run(&self) -> Option<&WatchedRun> {
        let watched = self.searches.verdicts.watched.as_ref()?;
        // The failing run was recorded into a new history, so the id of each of its moments is the number of its step.
        let is_inside = self.session.history().cursor() as u64 <= watched.last_step();
        let is_first_branch = self.session.history().branch_index() == 0;
        if is_inside && is_first_branch { Some(watched) } else { None }
    }

    pub(crate) fn is_watching(&self) -> bool {
        self.watched_run().is_some()
    }

    /// Fails if verdicts would give away a secret, leave a lesson's task, or describe something other than this run.
    pub fn check_verdicts_apply(&self) -> Result<(), UiText> {
        let is_special = self.facts.config.secret
            || self.mode.task().is_some()
            || self.session.setup().recording.is_some();
        if is_special { Err(UiText::plain("algorithm.no-verdicts")) } else { Ok(()) }
    }

    /// Whether the open pane shows verdicts.
    pub fn shows_verdicts(&self) -> bool {
        let is_wanted = match self.panes.side() {
            Some(Pane::Algorithm) => !self.facts.broken.is_empty() && !self.is_watching(),
            side => side == Some(Pane::Verdicts),
        };
        is_wanted && self.check_verdicts_apply().is_ok()
    }

    /// The setup to judge: that of the run, with the bugs and options of the current step.
    pub(crate) fn verdict_subject(&self) -> Setup {
        let mut setup = self.session.setup().clone();
        setup.broken = self.facts.broken.clone();
        setup.config = self.facts.config;
        setup
    }

    /// The verdicts, if they are shown and are about the protocol as it is now.
    pub(crate) fn current_verdicts(&self) -> Option<&Verdicts> {
        if !self.shows_verdicts() {
            return None;
        }
        self.searches.verdicts.latest.as_ref().filter(|verdicts| self.is_current_subject(&verdicts.subject))
    }

    /// Whether a setup has the protocol, the bugs and the options of the current step.
    fn is_current_subject(&self, subject: &Setup) -> bool {
        // The search chooses its own cluster sizes.
        let mut config = subject.config;
        config.nodes = self.facts.config.nodes;

        subject.profile().name == self.facts.profile.name
            && subject.broken == self.facts.broken
            && config == self.facts.config
    }

    /// The run behind the verdicts that are shown, if one fails.
    pub(crate) fn failing_run(&self) -> Option<&Arc<Finding>> {
        let verdicts = self.current_verdicts()?;
        let finding = verdicts.report.finding()?;

        // A run that also fails without the bug must not stand in for the one that the search may still find.
        let may_be_replaced = finding.is_baseline && verdicts.report.has_change;
        let is_provisional = verdicts.search.is_some() && (may_be_replaced || verdicts.report.is_shrinking);
        if is_provisional { None } else { Some(finding) }
    }

    pub(super) fn stop_watching(&mut self) {
        self.searches.verdicts.watched = None;
    }
}
