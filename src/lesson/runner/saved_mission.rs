//! Keeps an unfinished mission in the lesson's record, so that it resumes where its last goal was reached.
//!
//! The moves are saved with the goals, because a goal usually builds on the state that the one before it has left.

use super::replay::commands_of;
use super::{Runner, Turn};
use crate::lesson::mission::MissionProgress;
use crate::lesson::playthrough::Attempt;
use crate::lesson::record::LessonRecord;
use crate::session::Session;
use serde::{Deserialize, Serialize};

/// Of a run with more events, only the goals are saved.
const MAX_SAVED_EVENTS: usize = 2_000;

#[derive(Default, Serialize, Deserialize)]
struct SavedMission {
    /// The number of goals that were reached. Once the mission is solved it is 0, so that it can be played again.
    reached: usize,
    /// The commands since the start of the mission.
    moves: Vec<String>,
}

impl Runner {
    fn saved_mission_key(&self, task: usize) -> String {
        format!("mission-{}", self.lesson.tasks[task].id.get_ref())
    }

    /// Records the goals of the current mission, and the moves of the learner's run, which may be lent to the lab.
    pub(crate) fn record_goals(&mut self, lent_run: Option<&Session>) {
        let (Some(turn), Some(progress)) = (self.turn(), self.mission_progress()) else { return };
        let saved = if self.is_solved() {
            SavedMission::default()
        } else {
            SavedMission { reached: progress.reached, moves: moves(lent_run.unwrap_or(&turn.run), progress) }
        };

        if let Ok(value) = toml::Value::try_from(saved) {
            let key = self.saved_mission_key(self.task_index);
            self.record.others.insert(key, value);
        }
    }

    /// Restores the unfinished missions of a record.
    pub(crate) fn resume_missions(&mut self, record: &LessonRecord) {
        for task in 0..self.lesson.tasks.len() {
            if let Some(turn) = self.saved_turn(task, record) {
                self.progress[task].turn = Some(turn);
            }
        }
    }

    /// `None` if nothing is saved, or if it no longer fits the lesson.
    fn saved_turn(&self, task: usize, record: &LessonRecord) -> Option<Turn> {
        let goals = self.lesson.mission(task)?.goals.len();
        let saved: SavedMission =
            record.others.get(&self.saved_mission_key(task))?.clone().try_into().ok()?;
        if !(1..goals).contains(&saved.reached) {
            return None;
        }

        let mut run = self.playthrough.run.past(self.playthrough.played_tasks().get(task)?.begin.moment);
        let mut attempt = Attempt::begin(&run);
        let progress = MissionProgress::begin(&run);
        for line in &saved.moves {
            let command = run.parse(line).ok()??;
            self.lesson.allows(task, &command).ok()?;
            run.run(command, &mut |_| {}).ok()?;
        }

        attempt.mission = Some(progress.resumed(&run, saved.reached));
        attempt.check_new_states(&run, &self.lesson.tasks[task]);
        Some(Turn { run, attempt })
    }
}

fn moves(run: &Session, progress: MissionProgress) -> Vec<String> {
    let history = run.history();
    let (_, path) = history.route(progress.start, history.cursor());
    if path.len() > MAX_SAVED_EVENTS {
        return Vec::new();
    }

    let moments = path.into_iter().filter_map(|moment| history.moment(moment));
    moments.flat_map(commands_of).map(|command| command.to_string()).collect()
}
