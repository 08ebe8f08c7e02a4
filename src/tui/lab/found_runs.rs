//! Plays a run that a search has found in a new branch of the history, so that the user can step through it.

use super::demo::BugDemo;
use super::demo::keys::advance_bug_demo;
use super::keys::actions::ActionResult;
use super::panes::Pane;
use super::panes::outlook::keys::play_selected_outcome;
use super::run::editor::RunEditor;
use super::{Lab, Notice};
use crate::model::UiText;
use crate::session::{CommandError, FOUND_BRANCH};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;

/// A branch with a found run.
struct FoundBranch {
    name: String,
    start: MomentId,
    /// Whether it has become a demo. The run is then still at its end.
    is_demo: bool,
}

impl Lab {
    /// Plays commands in a new branch from the step `start`, and returns to that step.
    pub fn play_in_new_branch(&mut self, start: MomentId, commands: &[ScriptCommand]) {
        self.play_and_announce(commands, "notice.found", |editor| record_branch(editor, start, commands));
    }

    /// Runs the commands that begin a new run, and plays the others in a branch of it.
    pub(super) fn play_in_new_run(&mut self, setup: Vec<ScriptCommand>, commands: &[ScriptCommand]) {
        if let Some(refusal) = self.run.mode().why_any_forbidden(&setup) {
            return self.refuse(refusal);
        }

        self.play_and_announce(commands, "outlook.found-in-new-run", |editor| {
            for command in setup {
                editor.run(command)?;
            }
            record_branch(editor, editor.session().history().cursor(), commands)
        });
    }

    /// Records a branch with these commands, unless the lesson forbids one. The notice with this catalog key names it.
    fn play_and_announce(
        &mut self,
        commands: &[ScriptCommand],
        notice_key: &'static str,
        record: impl FnOnce(&mut RunEditor<'_>) -> Result<FoundBranch, CommandError>,
    ) {
        if let Some(refusal) = self.run.mode().why_any_forbidden(commands) {
            return self.refuse(refusal);
        }

        let (recorded, change) = match self.run.change(record) {
            (Ok(branch), change) if branch.is_demo => {
                self.follow(change);
                self.run.change(|editor| editor.run(ScriptCommand::Goto(branch.start)).map(|_| branch))
            }
            other => other,
        };

        match recorded {
            Ok(branch) => {
                let text = UiText::plain(notice_key).with("name", branch.name).with("count", commands.len());
                self.notice = Some(Notice::Info(text));
            }
            Err(stop) => self.refuse(stop),
        }
        self.follow(change);
    }
}

/// Runs commands in a new branch from `start`. Goes back there, unless they make a demo, which is opened at its end.
fn record_branch(
    editor: &mut RunEditor<'_>,
    start: MomentId,
    commands: &[ScriptCommand],
) -> Result<FoundBranch, CommandError> {
    editor.run(ScriptCommand::Goto(start))?;
    let name = editor.begin_branch(FOUND_BRANCH);
    for command in commands {
        editor.run(command.clone())?;
    }

    let demo = BugDemo::of_violation(editor.run_with_earlier_facts());
    let is_demo = demo.is_some();
    if let Some(demo) = demo {
        editor.set_bug_demo(demo);
    } else {
        editor.run(ScriptCommand::Goto(start))?;
    }
    Ok(FoundBranch { name, start, is_demo })
}

/// What `enter` does to play the run that a search, a verdict or the selected outcome leads to.
pub(super) fn play_found(lab: &Lab) -> ActionResult {
    match &lab.search {
        Some(task) => task.enter_action(),
        None if lab.panes.focus() == Pane::Verdicts => advance_bug_demo(lab),
        None => play_selected_outcome(&lab.outlook, &lab.run, &lab.panes),
    }
}
