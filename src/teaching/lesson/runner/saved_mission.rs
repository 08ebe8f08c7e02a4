//! Keeps a mission in the lesson's record, so that it resumes where its last goal was reached.
//!
//! A goal builds on the state that the one before it has left, so goals are never restored without a run that reaches
//! them. If the learner's moves no longer do, because the lesson has changed, the author's solution supplies that run.

use super::{LearnerRun, Runner};
use crate::session::Session;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::mission::saved::SavedMission;
use crate::teaching::lesson::mission::{MissionProgress, solved_key};
use crate::teaching::lesson::record::LessonRecord;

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
            earlier_attempts: self.progress().mission_play,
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
        };
        let task_id = self.lesson.tasks[self.task_index].id.get_ref();
        saved.write(&mut self.record, task_id);
        self.record_credit();
    }

    /// Marks the mission as solved if the learner has made every move of the win.
    fn record_credit(&mut self) {
        if self.is_solved() && !self.has_autoplayed_ending() {
            self.record.other_keys.insert(solved_key(self.task().id.get_ref()), true.into());
        }
    }

    /// Lets a solved mission start over the next time it is opened. The learner has read its last page.
    pub(super) fn complete_mission(&mut self) {
        if self.lesson.is_mission(self.task_index) && self.is_solved() {
            let task_id = self.lesson.tasks[self.task_index].id.get_ref();
            let earlier_attempts = self.progress().mission_play.saturating_add(1);
            SavedMission { earlier_attempts, ..SavedMission::default() }.write(&mut self.record, task_id);
            self.record_credit();
        }
    }

    /// Replaces the mission and its record with a new play, which keeps only the endings that the learner reached alone.
    pub(super) fn start_mission_afresh(&mut self) {
        let (Some(mission), Some(progress)) = (self.mission(), self.mission_progress()) else { return };
        let is_own = |ending: &usize| progress.unaided_endings.contains(ending);
        let last_goal = mission.goals.len() - 1;
        let has_second_ending_early = mission.allows_endings_in_any_order && is_own(&last_goal);
        let in_order =
            progress.reached_endings().into_iter().take_while(|ending| is_own(ending) && *ending < last_goal);
        let saved = SavedMission {
            earlier_attempts: self.progress().mission_play.saturating_add(1),
            goals_reached: in_order.last().map_or(0, |goal| goal + 1),
            has_second_ending_early,
            unaided_endings: progress.unaided_endings.clone(),
            ..SavedMission::default()
        };

        let turn = self.saved_turn(self.task_index, &saved);
        let mut turn = turn.unwrap_or_else(|| self.new_turn(self.task_index));
        turn.restore_played_moves(&saved);
        self.progress_mut().turn = Some(turn);
        self.progress_mut().mission_play = saved.earlier_attempts;
        saved.write(&mut self.record, self.lesson.tasks[self.task_index].id.get_ref());
    }

    /// Restores the missions of a record, and its counts of hints, to which this visit adds.
    pub(crate) fn resume_missions(&mut self, record: &LessonRecord) {
        self.record.hints = record.hints.clone();
        for (index, task) in self.lesson.tasks.iter().enumerate() {
            let Some(saved) = SavedMission::read(record, task.id.get_ref()) else { continue };
            self.progress[index].mission_play = saved.earlier_attempts;
            if (saved.goals_reached == 0 && !saved.has_second_ending_early) || !self.lesson.is_mission(index)
            {
                continue;
            }

            // Only the learner's own moves can solve a mission.
            let unsolved = saved.goals_reached.min(task.win_conditions.len() - 1);
            let turn = self.saved_turn(index, &saved).or_else(|| self.turn_of_solution(index, unsolved));
            let mut turn = turn.unwrap_or_else(|| self.new_turn(index));
            turn.restore_played_moves(&saved);
            if turn.goals_reached() < saved.goals_reached {
                // Otherwise the outdated record would count as further along than the next one.
                self.progress[index].mission_play = saved.earlier_attempts.saturating_add(1);
            }
            self.progress[index].turn = Some(turn);
        }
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

        turn.attempt.mission.as_mut()?.resume(
            &turn.run,
            reached,
            saved.has_second_ending_early,
            &task.win_conditions,
        );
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
