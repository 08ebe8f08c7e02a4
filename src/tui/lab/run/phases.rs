//! What the run remembers of the [phases](crate::tui::lab::phases) that were played in it, and of its situation.

use super::captions::Captions;
use super::narration::KeyNarration;
use crate::sim::Step;
use crate::sim::history::MomentId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A phase that `→` has played.
#[derive(Debug)]
pub struct PlayedPhase {
    /// The step at which the key was pressed. Heartbeats may lie between that step and the phase.
    pub key_pressed_at: MomentId,
    /// The steps of the phase.
    pub steps: Vec<Step>,
    pub(crate) narration: KeyNarration,
}

/// The prepared situation that this run shows.
#[derive(Clone, Copy, Debug)]
pub struct OpenSituation {
    pub name: &'static str,
    /// The step at which the learner joins the run.
    pub learner_joins_at: MomentId,
    /// The last step of the situation's script.
    pub script_ends_at: MomentId,
}

/// How the user has moved through the run, so that going back can retrace it.
#[derive(Debug, Default)]
pub struct Phases {
    /// The phases that were played, by the moment at which each ends.
    pub played: BTreeMap<MomentId, PlayedPhase>,
    pub situation: Option<OpenSituation>,
    pub(crate) captions: Option<Arc<Captions>>,
    /// The moments at which a script pauses for a question.
    pub(crate) pauses: BTreeSet<MomentId>,
    /// The moment at which `→` last found that waiting would change nothing.
    pub(crate) idle_at: Option<MomentId>,
}
