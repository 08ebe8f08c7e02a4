//! Keeps a mission in the lesson's record, so that it resumes where its last goal was reached.
//!
//! A goal builds on the state that the one before it has left, so goals are never restored without a run that reaches
//! them. If the learner's moves no longer do, because the lesson has changed, the author's solution supplies that run.

use super::{LearnerRun, Runner};
use crate::session::Session;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::mission::MissionProgress;
use crate::teaching::lesson::mission::saved::SavedMission;
use crate::teaching::lesson::record::{LessonRecord, MissionResult};

impl Runner {
    /// The number of goals that are reached in the current task.
    pub(crate) fn goals_reached(&self) -> usize {
        self.learner_run().map_or(0, LearnerRun::goals_reached)
    }

    /// Records the mission if more goals are reached than before. The learner's run may be lent to the lab.
    pub(super) fn record_new_goals(&mut self, reached_before: usize, lent_run: Option<&Session>) {
        let (Some(turn), Some(progress)) = (self.learner_run(), self.mission_progress()) else { return };
        if progress.reached_count() <= reached_before {
            return;
        }

        let history = lent_run.unwrap_or(&turn.run).history();
        let (_, path) = history.path_between(progress.start, history.cursor());
        let moves = history
            .commands_for(&path, ScheduledEventStyle::StepCount)
            .iter()
            .map(ToString::to_string)
            .collect();
        let steps_before_first_autoplay =
            path.iter().position(|moment| progress.autoplayed_moves.contains(moment));
        let is_played = steps_before_first_autoplay.is_some() || progress.has_autoplayed_ending;
        let saved = SavedMission {
            play: self.progress().saved_mission.play,
            goals_reached: progress.goals_reached,
            has_second_ending_early: progress.has_second_ending_early,
            moves,
            steps_before_first_autoplay,
            has_autoplayed_ending: progress.has_autoplayed_ending,
            unaided_endings: if progress.has_autoplayed_ending {
                progress.unaided_endings.clone()
            } else {
                Vec::new()
            },
            goals_earning_credit: is_played.then(|| progress.goals_earning_credit()),
            shows_win: false,
        };
        self.progress_mut().saved_mission = saved.clone();
        self.record_mission(saved);
    }

    /// Records the bookmark and the results of the current mission. A win counts if the learner has made all its moves.
    fn record_mission(&mut self, saved: SavedMission) {
        let task_id = self.task().id.get_ref().clone();
        if self.is_solved() && !self.has_autoplayed_ending() {
            self.record.missions.entry(task_id.clone()).or_default().is_won = true;
        }
        self.record_endings(self.task_index);
        self.record.saved_missions.insert(task_id, saved);
    }

    /// Records the endings that the learner has reached alone in the task with this index.
    fn record_endings(&mut self, index: usize) {
        let progress = self.progress[index].turn.as_ref().and_then(|turn| turn.attempt.mission.as_ref());
        let (Some(mission), Some(progress)) = (self.lesson.mission(index), progress) else { return };
        let task_id = self.lesson.tasks[index].id.get_ref();
        for ending in MissionResult::of_endings(mission, &progress.unaided_endings).endings {
            self.record.missions.entry(task_id.clone()).or_default().endings.insert(ending);
        }
    }

    /// Lets a solved mission start over the next time it is opened. The learner has read its last page.
    pub(super) fn complete_mission(&mut self) {
        if self.lesson.is_mission(self.task_index) && self.is_solved() {
            let play = self.progress().saved_mission.play.saturating_add(1);
            self.record_mission(SavedMission { play, ..SavedMission::default() });
        }
    }

    /// Replaces the mission and its record with a new play, which keeps only the endings that the learner reached alone.
    pub(super) fn start_mission_afresh(&mut self) {
        let (Some(mission), Some(progress)) = (self.mission(), self.mission_progress()) else { return };
        let play = self.progress().saved_mission.play.saturating_add(1);
        let saved = SavedMission::afresh(mission, play, progress.unaided_endings.clone());

        let turn = self.saved_turn(self.task_index, &saved);
        let mut turn = turn.unwrap_or_else(|| self.new_turn(self.task_index));
        turn.restore_played_moves(&saved);
        self.progress_mut().turn = Some(turn);
        self.progress_mut().saved_mission = saved.clone();
        self.record_mission(saved);
    }

    /// Restores the missions of a record.
    pub(crate) fn resume_missions(&mut self, record: &LessonRecord) {
        for index in 0..self.lesson.tasks.len() {
            let task_id = self.lesson.tasks[index].id.get_ref();
            let saved = record.saved_missions.get(task_id).cloned().unwrap_or_default();
            let result = record.missions.get(task_id).cloned().unwrap_or_default();
            self.resume_mission(index, saved, &result);
        }
    }

    /// Restores the task with this index from its bookmark and its results, if it is a mission.
    pub(super) fn resume_mission(&mut self, index: usize, saved: SavedMission, result: &MissionResult) {
        let Some(mission) = self.lesson.mission(index) else { return };
        let saved = saved.with_endings_of(result, mission);
        // Only the learner's own moves can solve a mission.
        let unsolved = saved.goals_reached.min(mission.goals.len() - 1);
        self.progress[index].saved_mission = saved.clone();
        if saved.goals() == 0 {
            return;
        }

        let turn = self.saved_turn(index, &saved).or_else(|| self.turn_of_solution(index, unsolved));
        let mut turn = turn.unwrap_or_else(|| self.new_turn(index));
        turn.restore_played_moves(&saved);
        if turn.goals_reached() < saved.goals_reached {
            // Otherwise this window would count as being behind the outdated bookmark.
            self.progress[index].saved_mission.play = saved.play.saturating_add(1);
        }
        self.progress[index].turn = Some(turn);
        self.record_endings(index);
    }

    /// `None` if the saved moves are impossible or do not reach the saved goals.
    fn saved_turn(&self, index: usize, saved: &SavedMission) -> Option<LearnerRun> {
        let task = &self.lesson.tasks[index];
        // A goal may have been cut since. A chained mission can tell from the moves which of the others they reach.
        let is_chained = self.lesson.mission(index)?.undo_reopens_goals;
        let reached =
            if is_chained { saved.goals_reached.min(task.win_conditions.len()) } else { saved.goals_reached };
        let last_goal = task.win_conditions.get(reached.saturating_sub(1))?;
        let mut turn = self.new_turn(index);

        // Version 0.7 saved the goals of a long run without its moves. A fresh start needs none for its endings.
        if saved.moves.is_empty() && saved.unaided_endings.is_empty() && !last_goal.is_true(&turn.facts()) {
            return None;
        }
        for line in &saved.moves {
            let command = turn.run.parse(line).ok()??;
            self.lesson.check_allowed(index, &command).ok()?;
            turn.run.run(command, &mut |_| {}).ok()?;
        }

        turn.attempt.mission.as_mut()?.resume(&turn.run, reached, saved.has_second_ending_early);
        turn.attempt.check_new_states(&turn.run, task);
        (turn.goals_reached() >= reached).then_some(turn)
    }

    /// The solution, up to the step that reaches this many goals. `None` if that step also solves the mission.
    fn turn_of_solution(&self, index: usize, goals: usize) -> Option<LearnerRun> {
        let task = &self.lesson.tasks[index];
        let mut solution = self.new_turn(index).run;
        let mut turn = self.new_turn(index);

        // One command may pass several goals, so a second run repeats it step by step.
        for command in task.commands() {
            let earlier = solution.history().cursor();
            solution.run(command.command.clone(), &mut |_| {}).ok()?;
            let history = solution.history();
            let (fork, path) = history.path_between(earlier, history.cursor());

            let undone = history.depth(earlier) - history.depth(fork);
            let back = (undone > 0).then_some(ScriptCommand::Back(undone));
            let moves = path
                .into_iter()
                .flat_map(|moment| history.commands_for(&[moment], ScheduledEventStyle::StepCount));
            for step in back.into_iter().chain(moves) {
                if turn.goals_reached() >= goals {
                    return turn.attempt.solved_after_events.is_none().then_some(turn);
                }
                turn.run.run(step, &mut |_| {}).ok()?;
                turn.attempt.check_new_states(&turn.run, task);
            }
        }
        None
    }
}

impl LearnerRun {
    /// If the author's solution has replaced the saved moves, its last step may stand for the played one.
    fn restore_played_moves(&mut self, saved: &SavedMission) {
        let Some(progress) = &mut self.attempt.mission else { return };
        let history = self.run.history();
        let (_, path) = history.path_between(progress.start, history.cursor());

        progress
            .autoplayed_moves
            .extend(saved.steps_before_first_autoplay.and_then(|steps| path.get(steps).or(path.last())));
        progress.has_autoplayed_ending = saved.has_autoplayed_ending && progress.goals_kept_after_undo() > 0;
        progress.goals_before_first_autoplay = saved.goals_earning_credit.unwrap_or(progress.reached_count());
        progress.unaided_endings = progress.reached_endings();
        if progress.has_autoplayed_ending {
            progress.unaided_endings.retain(|ending| saved.unaided_endings.contains(ending));
        }
    }

    fn goals_reached(&self) -> usize {
        self.attempt.mission.as_ref().map_or(0, MissionProgress::reached_count)
    }
}
