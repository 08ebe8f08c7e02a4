//! What the user's past keys have done, as the hints and the footer need to know. Nothing here changes the run.

use super::LabRun;
use super::undo::UndoPoint;
use crate::model::Event;
use crate::sim::history::MomentId;
use std::iter::successors;

impl LabRun {
    /// The [intervention](UndoPoint::intervention) of the key that `u` would undo.
    pub(crate) fn last_intervention(&self) -> Option<MomentId> {
        self.undo_stack.undo_points.last()?.intervention
    }

    /// What the user last did in this run, other than stepping through it.
    pub(crate) fn last_user_action(&self) -> Option<&Event> {
        let history = self.session.history();
        let latest_first = self.undo_stack.undo_points.iter().rev();
        let in_this_run =
            latest_first.take_while(|undo_point| undo_point.position.is_in_run_of(&self.session));
        let on_path = in_this_run
            .filter_map(|undo_point| undo_point.intervention)
            .filter(|moment| *moment <= history.len() && history.is_ancestor(*moment, history.cursor()));

        let mut events = on_path.filter_map(|moment| Some(&history.moment(moment)?.event));
        events.find(|event| !matches!(event, Event::Deliver(_)))
    }

    /// Whether the last key went back a single step.
    pub(crate) fn has_stepped_back(&self) -> bool {
        let Some(UndoPoint { position, .. }) = self.undo_stack.undo_points.last() else { return false };
        let history = self.session.history();
        position.is_in_run_of(&self.session)
            && history.moment(position.moment).is_some_and(|step| step.parent == history.cursor())
    }

    /// The last step that the lab has taken for the user: before it opened, or to prepare a situation.
    fn last_prepared_step(&self) -> MomentId {
        if let Some(situation) = self.phases.situation {
            return situation.learner_joins_at;
        }
        match self.undo_stack.undo_points.first() {
            None if self.brought_run.is_none() => self.session.history().cursor(),
            Some(first) if self.brought_run.is_none() && first.position.is_in_run_of(&self.session) => {
                first.position.moment
            }
            _ => 0,
        }
    }

    /// Whether the way to the current step has one that was not prepared. Choosing bugs does not count.
    pub(crate) fn has_step_by_user(&self) -> bool {
        let history = self.session.history();
        let last_prepared = self.last_prepared_step();

        let path = successors(Some(history.cursor()), |id| Some(history.moment(*id)?.parent));
        let mut later_steps = path.take_while(|id| *id > last_prepared).filter_map(|id| history.moment(id));
        later_steps.any(|step| !matches!(step.event, Event::InjectBug(_) | Event::FixBug(_)))
    }

    /// Whether `u` leads from a demo back to the run from which it was opened.
    pub(crate) fn can_undo_out_of_bug_demo(&self) -> bool {
        self.is_in_bug_demo()
            && self.undo_stack.undo_points.iter().any(|undo_point| !undo_point.is_in_bug_demo)
    }

    /// Whether `u` leads from a demo to a run in which the user has taken a step.
    pub(crate) fn undo_returns_to_users_run(&self) -> bool {
        let outside_demo =
            || self.undo_stack.undo_points.iter().rfind(|undo_point| !undo_point.is_in_bug_demo);
        self.is_in_bug_demo() && outside_demo().is_some_and(|undo_point| undo_point.has_step_by_user)
    }

    /// The number of recorded steps ahead.
    pub(crate) fn steps_to_replay(&self) -> u64 {
        let history = self.session.history();
        history.depth(history.branch().tip) - history.depth(history.cursor())
    }

    /// Whether the next step is a recorded one.
    pub(crate) fn is_replaying(&self) -> bool {
        self.steps_to_replay() > 0
    }
}
