//! What the lab shows of a [mission](crate::teaching::lesson::mission). The lesson below the lab keeps track of its
//! goals.

use super::{Lab, Notice};
use crate::model::Event;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::mission::solver::WinningScript;
use crate::util::background::Background;

mod by_hand;
pub(crate) mod hints;
pub mod update;

/// The state of the open mission.
#[derive(Debug)]
pub struct MissionStatus {
    /// The current goal, or what to do instead. Keys are between backticks.
    pub goal_text: String,
    pub stage: MissionStage,
    /// Whether the run is where the mission begins, so that there is nothing to rewind.
    pub is_at_start: bool,
    /// Whether a win from here would earn no credit.
    counts_played_move: bool,
    /// Whether `R` gives up the endings that earn no credit.
    pub(super) starts_afresh: bool,
    /// The state in which the goal of the other ending has replaced a missed one, while it does.
    diverted_at: Option<MomentId>,
    /// The move that a hint has offered, and the state for which it did. It outlasts the offer, so that the prompt and
    /// the menu can suggest it.
    pub(super) offered_move: Option<(MomentId, Event)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissionStage {
    InProgress,
    /// The learner should go back in order to reach the current goal.
    GoalMissed,
    /// The run has reached one ending, and the other one needs a new run.
    OneEndingReached,
    Solved,
}

/// A hint that `enter` accepts, or the search for one.
#[derive(Debug)]
pub struct HintOffer {
    /// Keys are between backticks.
    pub(super) text: String,
    state: OfferState,
}

#[derive(Debug)]
enum OfferState {
    Searching(Background<Option<Option<WinningScript>>>),
    Move(ScriptCommand),
    GoBack(MomentId),
}

impl Lab {
    fn offer_state(&self) -> Option<&OfferState> {
        match &self.notice {
            Some(Notice::HintOffer(offer)) => Some(&offer.state),
            _ => None,
        }
    }

    /// Whether `enter` belongs to an offer or to the search for one.
    pub(crate) fn has_hint_offer(&self) -> bool {
        self.offer_state().is_some()
    }

    pub(crate) fn is_solver_running(&self) -> bool {
        matches!(self.offer_state(), Some(OfferState::Searching(_)))
    }

    /// The catalog key of the words for accepting the offer, once there is one to accept.
    pub(crate) fn accept_hint_label_key(&self) -> Option<&'static str> {
        match self.offer_state()? {
            OfferState::Searching(_) => None,
            OfferState::Move(_) => Some("keys.offer"),
            OfferState::GoBack(_) => Some("mission.go-back"),
        }
    }

    /// Goes back to a state. A new branch keeps the later steps from being replayed.
    fn branch_off_at(&mut self, moment: MomentId) {
        self.run_command(ScriptCommand::Goto(moment));
        self.run_command(ScriptCommand::Branch(self.run.session().history().default_branch_name()));
    }
}
