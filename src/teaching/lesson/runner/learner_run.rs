//! The learner's own run in an exercise or the goal, and the saved record of the lesson.
//!
//! The run is checked against the task's conditions after every change. Some goals also count the events, and compare
//! the learner's solution with the *par*, which is the length of the best known one.

use super::{Page, Runner, TaskProgress};
use crate::explain::step::Explanation;
use crate::model::{Facts, UiText};
use crate::session::{CommandError, Listener, Session};
use crate::sim::history::Moment;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::playthrough::TaskAttempt;
use crate::teaching::lesson::{format::Goal, markup::Block, record::LessonRecord};
use std::cmp::Ordering;
use std::mem::take;
use std::sync::Arc;

/// A run that begins at the lesson's current state, and belongs to the learner.
#[derive(Debug)]
pub struct LearnerRun {
    /// The lesson's events up to the task, followed by the learner's moves.
    pub run: Session,
    /// Its progress toward the task's conditions.
    pub attempt: TaskAttempt,
}

impl LearnerRun {
    /// The facts of the run's current state.
    pub fn facts(&self) -> Arc<Facts> {
        Arc::new(self.run.facts())
    }

    /// The learner's own moves, which follow the events of the lesson.
    pub(super) fn moves(&self) -> Vec<&Moment> {
        let history = self.run.history();
        let mut moments: Vec<&Moment> = history.moments_to(history.cursor()).collect();
        let first_move = moments.len().saturating_sub(self.attempt.event_count() as usize);
        moments.split_off(first_move)
    }
}

impl Runner {
    /// The learner's run in the current task, if it is an exercise.
    pub fn learner_run(&self) -> Option<&LearnerRun> {
        self.progress().turn.as_ref()
    }

    /// The description of each condition, and whether it is met now or, in a mission, has been reached.
    pub fn conditions_with_status(&self) -> Vec<(Vec<Block>, bool)> {
        if let Some(goals) = self.mission_goals() {
            return goals;
        }

        let task = self.task();
        let facts = self.facts();
        let Some(descriptions) = task.condition_texts.get(self.language) else { return Vec::new() };

        let mut aims = Vec::new();
        for (description, condition) in descriptions.iter().zip(task.win_conditions.iter()) {
            let is_met = match self.current_turn() {
                Some(turn) => turn.attempt.meets(condition, &facts),
                None => condition.is_true(&facts),
            };
            aims.push((self.fill_prose(description, self.initial_facts()), is_met));
        }
        aims
    }

    /// The learner's run, if the page is their turn.
    fn current_turn(&self) -> Option<&LearnerRun> {
        if self.page == Page::Exercise { self.learner_run() } else { None }
    }

    /// Runs a script command in the learner's run. Fails if it is not the learner's turn or the command is not allowed.
    pub fn run_command(&mut self, line: &str, listener: Listener<'_>) -> Result<(), CommandError> {
        let Some(turn) = self.current_turn() else {
            return Err(UiText::plain("lesson.not-your-turn").into());
        };
        // A blank line or a comment is no command.
        let Some(command) = turn.run.parse(line)? else { return Ok(()) };

        self.lesson.check_allowed(self.task_index, &command)?;
        self.change_learner_run(|run| run.run(command, listener))?;
        Ok(())
    }

    /// Changes the learner's own run, and checks the conditions.
    pub fn change_learner_run<T>(
        &mut self,
        action: impl FnOnce(&mut Session) -> Result<T, CommandError>,
    ) -> Result<T, CommandError> {
        let goals_before = self.goals_reached();
        let turn = self.progress[self.task_index].turn.as_mut();
        let turn = turn.ok_or_else(|| UiText::plain("lesson.not-your-turn"))?;

        // An action that fails halfway may still have changed the run.
        let mut result = action(&mut turn.run);
        if let Some(mission) =
            turn.attempt.mission.as_ref().filter(|mission| mission.is_before_start(&turn.run))
        {
            turn.run.run(ScriptCommand::Goto(mission.start), &mut |_| {})?;
            result = Err(UiText::plain("mission.at-start").into());
        }

        turn.attempt.check_new_states(&turn.run, &self.lesson.tasks[self.task_index]);
        self.record_new_goals(goals_before, None);
        self.record_best_score();
        self.trim_phases();
        result
    }

    /// Undoes the learner's last step. Returns false if there is none.
    pub fn undo(&mut self) -> bool {
        if self.current_turn().is_none_or(|turn| turn.attempt.event_count() == 0) {
            return false;
        }
        self.change_learner_run(|run| run.run(ScriptCommand::Back(1), &mut |_| {})).is_ok()
    }

    /// Whether the page belongs to an exercise in which the learner has moved. A mission is rewound in the lab.
    pub(crate) fn can_start_over(&self) -> bool {
        let has_moved = self.learner_run().is_some_and(|turn| turn.attempt.event_count() > 0);
        has_moved && !self.lesson.is_mission(self.task_index) && !self.is_past_tasks()
    }

    /// Gives the learner a new run from the start of the exercise. The hints that were seen and the best score stay.
    pub(crate) fn start_over(&mut self) {
        let moves = self.exercise_moves().filter(|_| self.move_count() > 0);
        let TaskProgress { guidance, shown_hints, mut rewound, .. } = take(self.progress_mut());
        rewound.extend(moves);
        *self.progress_mut() = TaskProgress { guidance, shown_hints, rewound, ..TaskProgress::default() };
        self.enter(self.task_index);

        let wait = false;
        self.assess_moves(wait);
    }

    /// Explains up to this many of the learner's last moves together, as the lab does.
    pub(crate) fn explain_moves(&self, count: u64) -> Option<Explanation> {
        let turn = self.current_turn()?;
        let own_moves = count.min(turn.attempt.event_count());
        self.in_known_terms(Explanation::of_last_steps(turn.run.history(), own_moves as usize)?)
    }

    /// The goal, if its events are counted.
    fn scored_goal(&self) -> Option<&Goal> {
        let goal = self.task().goal.as_ref()?;
        let counts_events = goal.scores_by_event_count;
        if counts_events { Some(goal) } else { None }
    }

    /// The number of events in this turn, the par and the best score so far, if they are counted.
    pub fn event_score(&self) -> Option<UiText> {
        let par = self.scored_goal()?.par_events.as_ref().map(|par| *par.get_ref());
        let turn = self.current_turn()?;
        let key = if self.record.fewest_events.is_some() { "lesson.events-best" } else { "lesson.events" };
        let text = UiText::plain(key).with("count", turn.attempt.event_count());
        Some(text.with("par", par).with("best", self.record.fewest_events))
    }

    /// How the learner's solution compares with the best one, if events are counted.
    pub(super) fn comparison_with_par(&self) -> Option<UiText> {
        let goal = self.scored_goal()?;
        let par = *goal.par_events.as_ref()?.get_ref();

        let events = if self.is_measuring_layout {
            // Choose the longest sentence that can occur. A proven par cannot be beaten.
            Some(if goal.must_prove_par { par + 1 } else { par.saturating_sub(1) })
        } else {
            self.solution_length()
        };

        let key = match events.map(|events| events.cmp(&par)) {
            None => "lesson.par",
            Some(Ordering::Greater) => "lesson.par-more",
            Some(Ordering::Equal) if goal.must_prove_par => "lesson.par-least",
            Some(Ordering::Equal) => "lesson.par-known",
            Some(Ordering::Less) => "lesson.par-beaten",
        };
        Some(UiText::plain(key).with("count", events).with("par", par))
    }

    /// The number of events in which the learner solved the current task, if they have.
    fn solution_length(&self) -> Option<u64> {
        self.learner_run()?.attempt.solved_after_events
    }

    /// Whether the learner has found a solution and may see the best one.
    pub fn offers_best_solution(&self) -> bool {
        self.is_solved() && self.scored_goal().is_some() && matches!(self.page, Page::Exercise | Page::Answer)
    }

    /// Lends the learner's own run to the lab, which may change it. A copy of the path so far is kept.
    pub fn lend_run_to_lab(&mut self) -> Option<Session> {
        let run = &mut self.progress_mut().turn.as_mut()?.run;
        let copy = run.copy_until(run.history().cursor());
        Some(std::mem::replace(run, copy))
    }

    /// Checks whether a run that was lent has reached the conditions.
    pub fn check_lent_run(&mut self, run: &Session) {
        let goals_before = self.goals_reached();
        if let Some(turn) = &mut self.progress[self.task_index].turn {
            turn.attempt.check_new_states(run, &self.lesson.tasks[self.task_index]);
            self.record_new_goals(goals_before, Some(run));
            self.record_best_score();
        }
        self.trim_phases();
    }

    /// Records the length of the learner's solution to the goal, if it is the shortest so far.
    fn record_best_score(&mut self) {
        if self.task().goal.is_none() {
            return;
        }
        if let Some(length) = self.solution_length()
            && self.record.fewest_events.is_none_or(|best| length < best)
        {
            self.record.fewest_events = Some(length);
        }
    }

    /// Takes back a run that was [lent](Runner::lend_run_to_lab), and checks the conditions.
    pub fn take_back_run(&mut self, run: Session) {
        self.check_lent_run(&run);
        if let Some(turn) = &mut self.progress_mut().turn {
            turn.run = run;
        }
    }

    /// What the learner has done since the last call. A save adds only that, so it never brings back what a reset or a
    /// new title has removed.
    pub fn take_changes(&mut self) -> LessonRecord {
        let record = self.progress_record();
        let changes = record.changes_since(&self.taken_record);
        self.taken_record = record;
        changes
    }

    /// The record of this visit to the lesson.
    pub fn progress_record(&self) -> LessonRecord {
        let task_id = if self.is_past_tasks() { "end" } else { self.task().id.get_ref() };
        let finished = self.record.finished || self.is_last_task_done();
        let mut record = LessonRecord { task: Some(task_id.into()), finished, ..self.record.clone() };
        record.note_tasks(&self.lesson);

        for (task, progress) in self.lesson.tasks.iter().zip(&self.progress) {
            let attempt = progress.turn.as_ref().map(|turn| &turn.attempt);
            if attempt
                .is_some_and(|attempt| attempt.solved_after_events.is_some() && attempt.mission.is_none())
            {
                record.exercises.insert(task.id.get_ref().clone());
            }
        }
        record
    }

    /// Resumes a lesson from a saved record. A finished lesson, or one seen only in a test, starts over. Tasks and
    /// options that no longer exist are ignored.
    pub fn resume(&mut self, record: &LessonRecord) {
        self.record.fewest_events = record.fewest_events;
        self.resume_missions(record);
        if record.finished {
            return;
        }
        let Some(task_id) = &record.task else { return };
        let current_task = self.lesson.task_index(task_id);

        for (task, progress) in self.lesson.tasks.iter().zip(&mut self.progress) {
            progress.shown_hints = record.hints.get(task.id.get_ref()).copied().unwrap_or(0);
        }

        // Later questions are asked again, because they may only have been answered in a test.
        let passed_tasks = current_task.unwrap_or(self.lesson.tasks.len());
        for index in 0..passed_tasks {
            self.restore_answer(index, record);
        }

        if let Some(index) = current_task {
            self.record.offer(&self.lesson.tasks[index..]);
            self.go_to(index);
        }
    }

    /// Selects the saved answer of the task with this index again, if the task still has that option.
    fn restore_answer(&mut self, task_index: usize, record: &LessonRecord) {
        let task = &self.lesson.tasks[task_index];
        let task_id = task.id.get_ref();
        let Some(answer) = record.answers.get(task_id) else { return };

        let chosen = task.options.iter().position(|option| *option.id.get_ref() == answer.option);
        self.progress[task_index].chosen = chosen;
        if chosen.is_some() {
            self.record.answers.insert(task_id.clone(), answer.clone());
        }
    }
}
