//! What the lab remembers about phases that were played, and about the prepared situation.

use crate::account::Explanation;
use crate::history::MomentId;
use crate::model::UiText;
use crate::sim::Step;
use std::collections::BTreeMap;

/// A phase that `→` has played.
#[derive(Debug)]
pub struct PlayedPhase {
    pub from: MomentId, // where the key was pressed; heartbeats may lie between that and the phase
    pub steps: Vec<Step>, // the steps of the phase
    pub(crate) explanation: Option<Explanation>,
}

/// The prepared situation that this run shows.
#[derive(Debug)]
pub struct OpenSituation {
    pub name: &'static str,
    pub start: MomentId,
    pub end: MomentId,
}

#[derive(Debug, Default)]
pub struct Phases {
    pub played: BTreeMap<MomentId, PlayedPhase>, // by the moment at which each ends
    /// For each action that took several steps, the moment at which it ended and the one at which it began.
    pub leaps: BTreeMap<MomentId, MomentId>,
    /// Whether the user came here by phase, so that the explanation covers the whole phase.
    pub is_stepping: bool,
    pub situation: Option<OpenSituation>,
}

impl super::Lab {
    /// The phase that the explanation is about, unless it is about the last step alone.
    pub fn explained_phase(&self) -> Option<&PlayedPhase> {
        self.phases.played.get(&self.moment).filter(|phase| self.phases.is_stepping && phase.steps.len() > 1)
    }

    /// Whether the user came here by a phase of several steps, of which `←` would undo only one.
    pub(crate) fn has_phase_to_undo(&self) -> bool {
        let history = self.session.history();
        let Some(phase) = self.phases.played.get(&self.moment) else { return false };
        self.phases.is_stepping && history.depth(self.moment) > history.depth(phase.from) + 1
    }

    /// The introduction to a prepared situation, at its start.
    pub fn introduction(&self) -> Option<UiText> {
        let situation = self.phases.situation.as_ref().filter(|it| it.start == self.moment)?;
        Some(UiText::plain(format!("situation.{}-start", situation.name)))
    }

    /// The conclusion of a prepared situation, at its end.
    pub(super) fn conclusion(&self) -> Option<UiText> {
        let situation = self.phases.situation.as_ref().filter(|it| it.end == self.moment)?;
        Some(UiText::plain(format!("situation.{}-end", situation.name)))
    }
}
