//! The learner's exact step in a mission or an exercise. The record of a lesson has less: a mission's last goal.

use super::{Page, Runner};
use crate::session::{CommandError, Session};
use crate::sim::history::MomentId;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::script::ScriptCommand;
use serde::{Deserialize, Serialize};

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct TurnPosition {
    /// The name of the lesson's record.
    lesson: String,
    task: String,
    /// As in [`SavedMission`](crate::teaching::lesson::mission::saved::SavedMission).
    play: u32,
    /// The commands of each step since the start of the task.
    steps: Vec<Vec<String>>,
    /// How many of those come before the first move that synod played, if it played any.
    played_after: Option<usize>,
}

impl Runner {
    /// The position in the current task, if it is the learner's turn. Their run may be lent to the lab.
    pub(crate) fn turn_position(&self, lent_run: Option<&Session>) -> Option<TurnPosition> {
        let turn = self.learner_run().filter(|_| self.page == Page::Exercise)?;
        let run = lent_run.unwrap_or(&turn.run);
        let path = self.own_path(run);

        let commands =
            |moment: &MomentId| run.history().commands_for(&[*moment], ScheduledEventStyle::StepCount);
        let played_moves = self.mission_progress().map_or(&[][..], |progress| &progress.played_moves);
        Some(TurnPosition {
            lesson: self.lesson.record_name(),
            task: self.task().id.get_ref().clone(),
            play: self.progress().mission_play,
            steps: path
                .iter()
                .map(|moment| commands(moment).iter().map(ToString::to_string).collect())
                .collect(),
            played_after: path.iter().position(|moment| played_moves.contains(moment)),
        })
    }

    /// The steps of a run since the start of the task.
    fn own_path(&self, run: &Session) -> Vec<MomentId> {
        let lesson_steps = self.playthrough.run.history().depth(self.played().begin.moment);
        let (_, path) = run.history().path_between(0, run.history().cursor());
        path.into_iter().skip(lesson_steps as usize).collect()
    }

    /// Whether the page is the turn to which a position belongs.
    pub(crate) fn is_in_turn_of(&self, position: &TurnPosition) -> bool {
        self.page == Page::Exercise
            && self.lesson.record_name() == position.lesson
            && *self.task().id.get_ref() == position.task
            && self.progress().mission_play == position.play
    }

    /// Moves from the restored run to a position in the same turn, as the learner could, so that the goals follow.
    pub(crate) fn return_to_position(&mut self, position: &TurnPosition) {
        let Some(restored) = self.turn_position(None) else { return };
        let Some(mut run) = self.lend() else { return };

        // If the lesson has changed so that a step fails, the run ends before it.
        let _ = replace_steps(&mut run, &restored.steps, &position.steps);
        if let Some(moment) = position.played_after.and_then(|steps| self.own_path(&run).get(steps).copied())
        {
            self.note_played_move(moment);
        }
        self.take_over(run);
    }
}

/// Goes back through the last steps of a run to where the wanted ones differ, and takes the rest of those.
fn replace_steps(
    run: &mut Session,
    taken: &[Vec<String>],
    wanted: &[Vec<String>],
) -> Result<(), CommandError> {
    let common = taken.iter().zip(wanted).take_while(|(taken, wanted)| taken == wanted).count();
    if common < taken.len() {
        run.run(ScriptCommand::Back((taken.len() - common) as u64), &mut |_| {})?;
        // Otherwise the steps that were left would be replayed.
        run.run(ScriptCommand::Branch(run.history().default_branch_name()), &mut |_| {})?;
    }

    for line in wanted[common..].iter().flatten() {
        run.read(line, &mut |_| {})?;
    }
    Ok(())
}
