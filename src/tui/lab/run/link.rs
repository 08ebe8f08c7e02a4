//! How much of a run a link has: the branch on the screen, without the steps that `u` has taken back.
//!
//! The history keeps those steps, just like the ones that `←` has left ahead. So the lab notes where they begin.

use super::LabRun;
use crate::session::Session;
use crate::sim::history::MomentId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The last undo in each run, by the run's name.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct TakenBack(BTreeMap<String, LastUndo>);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct LastUndo {
    /// The furthest step that has been on the screen since.
    reached: MomentId,
    /// The number of moments that the run had. Any later one is newer than the undo.
    moments: usize,
}

impl TakenBack {
    /// For runs from a journal, which does not tell `u` from `←`.
    pub fn all_ahead(session: &Session) -> TakenBack {
        let runs = session.other_runs().chain([(session.run_name(), session.history().len())]);
        let undos = runs.map(|(name, moments)| (name, LastUndo { reached: 0, moments }));

        let mut taken_back = TakenBack(undos.collect());
        taken_back.follow(session);
        taken_back
    }

    /// The last step that a link to the current run has.
    pub fn link_end(&self, session: &Session) -> MomentId {
        let history = session.history();
        let (cursor, tip) = (history.cursor(), history.branch().tip);

        match self.0.get(&session.run_name()) {
            Some(&LastUndo { reached, moments }) if tip <= moments => {
                let is_ahead = history.is_ancestor(cursor, reached) && history.is_ancestor(reached, tip);
                if is_ahead { reached } else { cursor }
            }
            _ => tip,
        }
    }

    /// Notes the current step. One that the user takes again is no longer taken back.
    pub(super) fn follow(&mut self, session: &Session) {
        let end = self.link_end(session);
        if let Some(undo) = self.0.get_mut(&session.run_name()) {
            undo.reached = end;
        }
    }
}

impl LabRun {
    pub(crate) fn taken_back(&self) -> &TakenBack {
        &self.taken_back
    }

    /// For a run that has been replayed from a journal.
    pub(crate) fn restore_taken_back(&mut self, taken_back: TakenBack) {
        self.taken_back = taken_back;
    }

    /// Notes that `u` has led here from the step with this [id](LabRun::step_id). Undoing `←` takes no step back.
    pub(crate) fn note_undo_from(&mut self, (left, generation): (MomentId, usize)) {
        let history = self.session.history();
        let is_same_run = generation == self.session.run_generation();
        if !(is_same_run && history.is_ancestor(left, history.cursor())) {
            let undo = LastUndo { reached: history.cursor(), moments: history.len() };
            self.taken_back.0.insert(self.session.run_name(), undo);
        }
    }
}
