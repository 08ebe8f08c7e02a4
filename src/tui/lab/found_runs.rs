//! Plays a run that a search has found in a new branch of the history, so that the user can step through it.

use super::keys::actions::{ActionResult, allow_if, require_focus, unless_in_mission};
use super::panes::Pane;
use super::story::keys::advance_bug_story;
use super::{Lab, Notice};
use crate::model::UiText;
use crate::session::{CommandError, FOUND_BRANCH};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::tui::action::LabCommand;

impl Lab {
    /// Plays commands in a new branch from the step `start`, and returns to that step.
    pub fn play_in_new_branch(&mut self, start: MomentId, commands: &[ScriptCommand]) {
        self.play_and_announce(start, commands, "notice.found");
    }

    /// Runs the commands that begin a new run, and plays the others in a branch of it.
    pub(super) fn play_in_new_run(&mut self, setup: Vec<ScriptCommand>, commands: &[ScriptCommand]) {
        if let Some(refusal) = self.run.mode.why_any_forbidden(&setup) {
            return self.refuse(refusal);
        }
        for command in setup {
            if let Err(stop) = self.run.edit().run(command) {
                return self.refuse(stop);
            }
        }

        self.play_and_announce(self.run.session().history().cursor(), commands, "outlook.found-in-new-run");
    }

    /// Like [`Self::play_in_new_branch`], with the catalog key of the notice that names the branch.
    fn play_and_announce(&mut self, start: MomentId, commands: &[ScriptCommand], notice_key: &'static str) {
        if let Some(refusal) = self.run.mode.why_any_forbidden(commands) {
            return self.refuse(refusal);
        }
        match self.record_branch(start, commands) {
            Ok(name) => {
                let text = UiText::plain(notice_key).with("name", name).with("count", commands.len());
                self.notice = Some(Notice::Info(text));
            }
            Err(stop) => self.refuse(stop),
        }
        self.refresh();
    }

    /// Runs commands in a new branch from `start`, and goes back there. Returns the name of the branch.
    fn record_branch(&mut self, start: MomentId, commands: &[ScriptCommand]) -> Result<String, CommandError> {
        self.run.edit().run(ScriptCommand::Goto(start as u64))?;
        let name = self.run.edit().begin_branch(FOUND_BRANCH);

        for command in commands {
            self.run.edit().run(command.clone())?;
        }
        self.show_violation_as_story();
        self.run.edit().run(ScriptCommand::Goto(start as u64))?;
        Ok(name)
    }
}

/// What `enter` does to play the run that a search, a verdict or the selected outcome leads to.
pub(super) fn play_found(lab: &Lab) -> ActionResult {
    if let Some(task) = &lab.search {
        return allow_if(task.has_found(), LabCommand::PlayFoundRun, "notice.no-prospect");
    }
    if lab.panes.focus() == Pane::Verdicts {
        return advance_bug_story(lab);
    }

    require_focus(&lab.panes, Pane::Outlook)?;
    let play = unless_in_mission(&lab.run, LabCommand::PlaySelectedOutcome)?;
    allow_if(lab.outlook.has_run_to_outcome(&lab.run), play, "notice.no-prospect")
}
