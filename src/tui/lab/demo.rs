//! A *demo*: a failing run, or its moves under the correct rules, which the lab shows whole in one picture.
//!
//! A [featured] bug has a stored demo. Others come from a search, or from a script that ends in a violation. [`update`]
//! opens and plays them, and [`view`] has their words. A demo is an ordinary run of the session, so every key works in
//! it, and a step of the user's own leaves it.

use super::Lab;
use crate::catalog::Setup;
use crate::experiments::what_if::FailingRun;
use crate::explain::step::Sentence;
use crate::model::InjectedBug;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use trial::BugTrial;

pub mod featured;
pub(super) mod keys;
mod of_run;
pub(crate) mod saved;
pub(super) mod trial;
mod update;
pub(super) mod view;

/// The demos that the lab has opened.
#[derive(Debug, Default)]
pub(super) struct BugDemos {
    /// At most one for each run.
    pub(super) opened: Vec<BugDemo>,
    /// The index of the current run's.
    pub(super) current: Option<usize>,
    pub(super) trials: Vec<BugTrial>,
}

#[derive(Debug)]
pub struct BugDemo {
    /// The name and the setup of its run.
    pub(super) run: String,
    pub(super) setup: Setup,
    moves: Vec<ScriptCommand>,
    /// The moment of its last step.
    pub(super) end: MomentId,
    pub last_step: u64,
    /// The number of rows of its trail.
    pub(super) height: usize,
    /// The step in which the bug acts, or the rule prevents the harm.
    pub decisive_step: Option<u64>,
    /// What happens in that step, and why.
    marked_sentences: Vec<Sentence>,
    pub version: DemoVersion,
    pub subject: DemoSubject,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DemoVersion {
    WithBugs,
    /// The same moves without the bugs, except for this many that are then impossible.
    WithoutBugs {
        impossible_moves: u64,
    },
}

/// What both versions of a demo are about.
#[derive(Clone, Debug, Default)]
pub struct DemoSubject {
    pub bugs: Vec<&'static InjectedBug>,
    /// The guarantee that the failing run violates. A run that only stalls has none.
    pub violated_guarantee: Option<&'static str>,
    /// The moment of the failing run whose move the correct rule answers differently. Only a stored demo names it.
    prevention: Option<MomentId>,
    pub(crate) failing_run: Option<Arc<FailingRun>>,
}

impl BugDemo {
    pub(super) fn is_failing(&self) -> bool {
        self.version == DemoVersion::WithBugs
    }

    /// Whether playback pauses after this step.
    pub(super) fn stops_at(&self, step: u64) -> bool {
        step == self.last_step || (self.is_failing() && Some(step) == self.decisive_step)
    }

    pub(super) fn has_correct_version(&self) -> bool {
        self.is_failing() && !self.subject.bugs.is_empty()
    }
}

impl Lab {
    /// The demo, unless the user has asked for something that its picture leaves out, such as a message in flight.
    pub(super) fn pictured_demo(&self) -> Option<&BugDemo> {
        let panes = &self.panes;
        let has_other_view = panes.has_map || panes.has_sequence || panes.has_timeline;
        let needs_messages = self.selection.event.is_some() || panes.has_inspector || panes.is_typing_command;
        self.run.bug_demo().filter(|_| !has_other_view && !needs_messages && !self.has_open_pane())
    }
}
