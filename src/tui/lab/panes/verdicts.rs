//! The what-if verdicts on the protocol as it is now, with its injected bugs and options.
//!
//! A search in the background tries many runs of the protocol. Its *verdicts* say whether the protocol is still safe
//! and still makes progress, and a [`FailingRun`] is a run in which it fails. The user can *watch* that run, which then
//! becomes a [demo](crate::tui::lab::demo).

use super::{Pane, Panes};
use crate::catalog::Setup;
use crate::experiments::what_if::{FailingRun, WhatIfReport, check_supported};
use crate::model::UiText;
use crate::tui::lab::run::LabRun;
use crate::util::background::Background;
use std::sync::Arc;
use std::time::Duration;

pub(crate) mod update;
pub(crate) mod view;

/// The verdicts, and whether the user waits for their failing run.
#[derive(Debug, Default)]
pub struct VerdictsPane {
    latest: Option<Verdicts>,
    /// Set while `g` waits for the search.
    awaits_failing_run: bool,
}

impl VerdictsPane {
    /// How long the search has been running, unless it has ended.
    pub fn running_time(&self) -> Option<Duration> {
        let verdicts = self.latest.as_ref()?;
        verdicts.search.as_ref().map(|_| verdicts.elapsed)
    }

    /// Whether a failing run will be played as soon as the search has one.
    pub fn awaits_failing_run(&self) -> bool {
        self.awaits_failing_run
    }

    pub fn stop_waiting(&mut self) {
        self.awaits_failing_run = false;
    }

    /// The verdicts, if they are shown and are about the protocol as it is now.
    pub(crate) fn current(&self, run: &LabRun, panes: &Panes) -> Option<&Verdicts> {
        if !are_shown(run, panes) {
            return None;
        }
        self.latest.as_ref().filter(|verdicts| is_current_subject(&verdicts.subject, run))
    }

    /// The run behind the verdicts that are shown, if one fails.
    pub(crate) fn failing_run(&self, run: &LabRun, panes: &Panes) -> Option<&Arc<FailingRun>> {
        let verdicts = self.current(run, panes)?;
        let finding = verdicts.report.failing_run_to_show()?;

        // A run that also fails without the bug must not stand in for the one that the search may still find.
        let may_be_replaced = finding.fails_without_change && verdicts.report.has_bug_or_server;
        let is_provisional = verdicts.search.is_some() && (may_be_replaced || verdicts.report.is_shrinking);
        if is_provisional { None } else { Some(finding) }
    }
}

/// The search for a run in which the protocol fails, and its results so far.
#[derive(Debug)]
pub struct Verdicts {
    /// The setup that is being judged.
    subject: Setup,
    report: WhatIfReport,
    elapsed: Duration,
    /// The search while it runs; dropping it stops it.
    search: Option<Background<WhatIfReport>>,
}

/// Fails if verdicts would give away a secret, leave a lesson's task, or describe something other than this run.
pub fn check_applicable(run: &LabRun) -> Result<(), UiText> {
    let is_special = run.facts().config.hides_bugs
        || !run.mode().allows_other_runs()
        || run.session().setup().recording.is_some();
    if is_special {
        return Err(UiText::plain("algorithm.no-verdicts"));
    }
    check_supported(run.facts().profile, &run.facts().config)
}

/// Whether the open pane shows verdicts.
pub fn are_shown(run: &LabRun, panes: &Panes) -> bool {
    let is_wanted = match panes.side_pane() {
        Some(Pane::Algorithm) => !run.facts().injected_bugs.is_empty() && !run.is_in_bug_demo(),
        side => side == Some(Pane::Verdicts),
    };
    is_wanted && check_applicable(run).is_ok()
}

/// The setup to judge: that of the run, with the bugs and options of the current step.
fn current_subject(run: &LabRun) -> Setup {
    let mut setup = run.session().setup().clone();
    setup.injected_bugs = run.facts().injected_bugs.clone();
    setup.config = run.facts().config;
    setup
}

/// Whether a setup has the protocol, the bugs and the options of the current step.
fn is_current_subject(subject: &Setup, run: &LabRun) -> bool {
    // The search chooses its own cluster sizes.
    let mut config = subject.config;
    config.nodes = run.facts().config.nodes;

    subject.profile().name == run.facts().profile.name
        && subject.injected_bugs == run.facts().injected_bugs
        && config == run.facts().config
}
