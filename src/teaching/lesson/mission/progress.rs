//! Which goals of a mission a run has reached.
//!
//! The states on the path to the learner's position are checked in order. Each goal has a [`Stretch`] of that path,
//! which begins where the previous goal was reached. Going back to before that step ends the stretch, and so reopens
//! the previous goal. A goal that [keeps](MissionGoal::keeps_earlier_goals) the earlier ones has the whole path as its
//! stretch.
//!
//! Such a goal asks for a second *ending*. If the mission allows any order, that ending is watched from the start, and
//! may be reached *early*.
//!
//! An *autoplayed* move is one that synod made for the learner. A win earns no credit if one has led to any of its
//! endings.

use crate::expr::ExprMemory;
use crate::model::Facts;
use crate::session::Session;
use crate::sim::history::{HistoryReader, MomentId};
use crate::teaching::lesson::format::{Lesson, SpannedExpr};
use crate::teaching::lesson::format::{LosingCondition, Mission, MissionGoal};
use std::sync::Arc;

/// How far a run has come in a mission.
#[derive(Clone, Debug)]
pub(crate) struct MissionProgress {
    mission: Arc<Mission>,
    /// The condition that reaches each goal.
    pub conditions: Arc<[SpannedExpr]>,
    /// The state in which the mission begins.
    pub start: MomentId,
    start_facts: Arc<Facts>,
    /// The state that was followed last.
    followed: MomentId,
    /// The step of the first state on the path that has not been checked.
    next_step: u64,
    /// The stretches of the goals that going back can reopen, and then that of the current one.
    stretches: Vec<Stretch>,
    /// The number of goals that have been reached in order.
    pub goals_reached: usize,
    /// The stretch of the second ending, while that may come early.
    early_stretch: Option<Stretch>,
    /// Whether the second ending was reached early, on any path.
    pub has_second_ending_early: bool,
    /// Whether the run has missed the first ending, but can still reach the second one early.
    is_diverted: bool,
    /// The step at which the path has reached one ending, while the other one is left.
    ending_step: Option<u64>,
    /// The first step of each autoplayed move, on any path.
    pub autoplayed_moves: Vec<MomentId>,
    /// Whether an autoplayed move has led to an ending.
    pub has_autoplayed_ending: bool,
    /// The endings that were reached without an autoplayed move, each as the index of its last goal.
    pub unaided_endings: Vec<usize>,
    /// The number of goals that the path has reached before its first autoplayed move.
    pub goals_before_first_autoplay: usize,
}

/// What the conditions of one goal remember of the run.
#[derive(Clone, Debug)]
struct Stretch {
    goal: usize,
    first_step: u64,
    /// The step after which the learner's moves are for this goal. The key that reached the previous goal may have taken
    /// several steps beyond `first_step`.
    entry_step: u64,
    reach: ExprMemory,
    misses: Vec<ExprMemory>,
}

impl Stretch {
    fn begin(index: usize, reach: &SpannedExpr, goal: &MissionGoal, before: &Arc<Facts>) -> Stretch {
        let mut stretch = Stretch {
            goal: index,
            first_step: before.step,
            entry_step: before.step,
            reach: ExprMemory::begin(&reach.compiled, before),
            misses: goal
                .losing_conditions
                .iter()
                .map(|miss| ExprMemory::begin(&miss.when.compiled, before))
                .collect(),
        };
        stretch.observe(reach, goal, before);
        stretch
    }

    fn miss<'a>(&self, mission: &'a Mission, facts: &Facts) -> Option<&'a LosingCondition> {
        let mut misses = mission.goals[self.goal].losing_conditions.iter().zip(&self.misses);
        misses.find(|(miss, past)| past.holds(&miss.when.compiled, facts)).map(|(miss, _)| miss)
    }

    fn observe(&mut self, reach: &SpannedExpr, goal: &MissionGoal, facts: &Facts) {
        self.reach.observe(&reach.compiled, facts);
        for (past, miss) in self.misses.iter_mut().zip(&goal.losing_conditions) {
            past.observe(&miss.when.compiled, facts);
        }
    }

    fn go_back(&mut self, step: u64) {
        self.entry_step = self.entry_step.min(step);
        self.reach.go_back(step);
        for past in &mut self.misses {
            past.go_back(step);
        }
    }
}

impl MissionProgress {
    /// Begins the task with this index at the current state of a run. `None` if it is no mission.
    pub fn begin(lesson: &Lesson, task: usize, run: &Session) -> Option<MissionProgress> {
        let mission = lesson.tasks.get(task)?.mission.clone()?;
        let start = run.history().cursor();
        let start_facts = Arc::new(run.facts());
        let conditions = lesson.tasks[task].win_conditions.clone();
        let early_goal = conditions.len().checked_sub(1).filter(|_| mission.allows_endings_in_any_order);
        let early_stretch = early_goal
            .map(|goal| Stretch::begin(goal, &conditions[goal], &mission.goals[goal], &start_facts));

        let mut progress = MissionProgress {
            mission,
            conditions,
            start,
            followed: start,
            next_step: start_facts.step + 1,
            start_facts: start_facts.clone(),
            stretches: Vec::new(),
            goals_reached: 0,
            early_stretch,
            has_second_ending_early: false,
            is_diverted: false,
            ending_step: None,
            autoplayed_moves: Vec::new(),
            has_autoplayed_ending: false,
            unaided_endings: Vec::new(),
            goals_before_first_autoplay: 0,
        };
        progress.open_goal(0, &start_facts);
        Some(progress)
    }

    /// Checks a restored run, and the goals that were saved with it. Those that it need not show are taken on trust.
    pub fn resume(&mut self, run: &Session, reached: usize, early: bool) {
        let start_facts = self.start_facts.clone();
        self.has_second_ending_early = early && self.mission.allows_endings_in_any_order;
        let is_won_without_moves = reached == self.conditions.len() && run.history().cursor() == self.start;
        if self.has_second_ending_early {
            self.update_to(run);
        } else if self.mission.undo_reopens_goals && !is_won_without_moves {
            let kept = self.mission.goals.iter().take(reached + 1).rposition(|goal| goal.keeps_earlier_goals);
            self.stretches.clear();
            self.open_goal(kept.unwrap_or(0), &start_facts);
            self.update_to(run);
            if kept == Some(reached) && self.followed != self.start {
                self.ending_step = Some(run.history().depth(self.followed));
            }
        } else {
            self.open_goal(reached, &start_facts);
            self.followed = run.history().cursor();
            self.next_step = run.history().depth(self.followed) + 1;
        }
    }

    /// Whether the goal with this index is reached.
    pub fn is_reached(&self, goal: usize) -> bool {
        goal < self.goals_reached || (self.has_second_ending_early && goal + 1 == self.mission.goals.len())
    }

    /// The number of goals that are reached, in order or early.
    pub fn reached_count(&self) -> usize {
        (0..self.mission.goals.len()).filter(|goal| self.is_reached(*goal)).count()
    }

    /// The number of goals that stay reached when the run goes back. It grows with each ending.
    pub fn goals_kept_after_undo(&self) -> usize {
        let Some(opened) = self.mission.goals.get(..=self.goals_reached) else { return self.goals_reached };
        let in_order = opened.iter().rposition(|goal| goal.keeps_earlier_goals);
        in_order.unwrap_or(0) + usize::from(self.has_second_ending_early)
    }

    /// The index of the last goal that one run reaches together with this one.
    pub fn last_goal_of_same_ending(&self, goal: usize) -> usize {
        let later = self.mission.goals.iter().skip(goal + 1);
        goal + later.take_while(|goal| !goal.keeps_earlier_goals).count()
    }

    /// The endings that are reached, each as the index of its last goal.
    pub fn reached_endings(&self) -> Vec<usize> {
        self.mission.last_goals().filter(|goal| self.is_reached(*goal)).collect()
    }

    /// The number of reached goals that can still earn credit. After an autoplayed ending, only whole endings can.
    pub fn goals_earning_credit(&self) -> usize {
        if !self.has_autoplayed_ending {
            return self.goals_before_first_autoplay;
        }
        (0..self.mission.goals.len())
            .filter(|goal| self.unaided_endings.contains(&self.last_goal_of_same_ending(*goal)))
            .count()
    }

    /// Whether an autoplayed move lies on the path of a run.
    pub fn has_autoplayed_move(&self, run: &Session) -> bool {
        let history = run.history();
        self.autoplayed_moves.iter().any(|moment| history.is_ancestor(*moment, history.cursor()))
    }

    /// The index of the goal that the learner is working on.
    pub fn current_goal(&self) -> usize {
        self.early_stretch
            .as_ref()
            .filter(|_| self.is_diverted)
            .map_or(self.goals_reached, |stretch| stretch.goal)
    }

    /// Whether the path up to this step has a move that the learner made while working on the current goal.
    pub fn has_moved_for_current_goal(&self, step: u64) -> bool {
        self.is_diverted || self.stretches.last().is_some_and(|stretch| step > stretch.entry_step)
    }

    /// Whether the path has reached one ending. That it misses the other one is then no mistake.
    pub fn is_past_ending(&self) -> bool {
        self.ending_step.is_some()
    }

    /// The state after the move that reached the last goal.
    pub fn solved_at(&self) -> Option<MomentId> {
        self.is_solved().then_some(self.followed)
    }

    /// A solved mission stays solved, so that the learner can look back over the run.
    pub fn is_solved(&self) -> bool {
        self.goals_reached == self.mission.goals.len()
    }

    /// Whether the run has gone back to before the mission.
    pub fn is_before_start(&self, run: &Session) -> bool {
        let history = run.history();
        history.depth(history.cursor()) < history.depth(self.start)
    }

    /// Prepares for a new run from the start.
    pub fn rewind(&mut self) {
        self.go_back(self.start_facts.step);
        self.followed = self.start;
        self.is_diverted = false;
        self.autoplayed_moves.clear();
    }

    /// Forgets the states after a step, and reopens the goals that were reached in them.
    pub fn go_back(&mut self, step: u64) {
        while self.stretches.pop_if(|stretch| stretch.first_step > step).is_some() {
            self.goals_reached -= 1;
        }
        for stretch in self.stretches.last_mut().into_iter().chain(&mut self.early_stretch) {
            stretch.go_back(step);
        }
        self.ending_step.take_if(|ending| *ending > step);
        self.next_step = step + 1;
    }

    /// Follows a run to its current state, wherever in its history that is.
    pub fn update_to(&mut self, run: &Session) {
        let history = run.history();
        let cursor = history.cursor();
        if cursor == self.followed || self.is_solved() || !history.is_ancestor(self.start, cursor) {
            return;
        }

        let earlier_endings = self.reached_endings();
        let (fork, _) = history.path_between(self.followed, cursor);
        self.go_back(history.depth(fork));
        let reached_at_fork = self.goals_reached;
        self.goals_before_first_autoplay = self.goals_before_first_autoplay.min(self.reached_count());

        let mut reader = None;
        self.check_up_to(history.depth(cursor), |step| {
            let moment = history.moment_at(history.branch_of(cursor), step).unwrap_or(cursor);
            if moment == cursor {
                return run.facts();
            }
            let reader = reader.get_or_insert_with(|| HistoryReader::new(history, fork));
            reader.move_to(history, moment);
            reader.cluster().facts()
        });
        self.followed = cursor;
        if !self.has_autoplayed_move(run) {
            self.goals_before_first_autoplay = self.reached_count();
        }

        if self.goals_reached > reached_at_fork
            && let Some(stretch) = self.stretches.last_mut()
            && !self.mission.goals[stretch.goal].keeps_earlier_goals
        {
            stretch.entry_step = history.depth(cursor);
        }

        for ending in self.reached_endings().into_iter().filter(|ending| !earlier_endings.contains(ending)) {
            if self.has_autoplayed_move(run) {
                self.has_autoplayed_ending = true;
            } else {
                self.unaided_endings.push(ending);
            }
        }
    }

    /// Checks the new states of a path, and its last one in any case. `facts_at` returns the state after a step.
    pub fn check_up_to(&mut self, last_step: u64, mut facts_at: impl FnMut(u64) -> Facts) {
        self.next_step = self.next_step.min(last_step);
        while self.next_step <= last_step && !self.stretches.is_empty() {
            self.check_state(&facts_at(self.next_step));
        }
    }

    /// Checks the state that follows the last one, and returns whether it reaches an ending. The check stops there,
    /// because the next goal may need the earlier states again.
    pub fn reaches_ending(&mut self, facts: &Facts) -> bool {
        let kept_before = self.goals_kept_after_undo();
        while self.next_step <= facts.step
            && !self.stretches.is_empty()
            && self.goals_kept_after_undo() == kept_before
        {
            self.check_state(facts);
        }
        self.goals_kept_after_undo() > kept_before
    }

    /// Checks the state after `next_step` against the current goal.
    fn check_state(&mut self, facts: &Facts) {
        let Some(stretch) = self.stretches.last_mut() else { return };
        let reach = &self.conditions[stretch.goal];
        stretch.observe(reach, &self.mission.goals[stretch.goal], facts);

        if stretch.reach.holds(&reach.compiled, facts) {
            // The same state may reach the next goal too.
            self.open_goal(self.goals_reached + 1, &Arc::new(facts.clone()));
        } else {
            self.check_early_ending(facts);
            self.next_step += 1;
        }
    }

    fn check_early_ending(&mut self, facts: &Facts) {
        let Some(stretch) = &mut self.early_stretch else { return };
        let reach = &self.conditions[stretch.goal];
        stretch.observe(reach, &self.mission.goals[stretch.goal], facts);

        if stretch.reach.holds(&reach.compiled, facts) {
            self.has_second_ending_early = true;
            self.ending_step.get_or_insert(facts.step);
        }
        self.is_diverted = self.miss_in_order(facts).is_some() && self.can_end_early(facts);
    }

    fn can_end_early(&self, facts: &Facts) -> bool {
        let stretch = self.early_stretch.as_ref().filter(|_| !self.has_second_ending_early);
        stretch.is_some_and(|stretch| stretch.miss(&self.mission, facts).is_none())
    }

    /// Makes the goal with this index the current one, in the state that has reached the one before it.
    fn open_goal(&mut self, index: usize, facts: &Arc<Facts>) {
        self.goals_reached = index;
        if self.early_stretch.take_if(|stretch| stretch.goal == index).is_some()
            && self.has_second_ending_early
        {
            self.goals_reached += 1;
        }
        let Some(goal) = self.mission.goals.get(self.goals_reached) else { return self.stretches.clear() };

        let before = if goal.keeps_earlier_goals { &self.start_facts } else { facts };
        if goal.keeps_earlier_goals {
            self.stretches.clear();
        }
        if self.mission.undo_reopens_goals {
            self.next_step = before.step;
            if facts.step > before.step {
                self.ending_step = Some(facts.step);
            }
        }

        self.stretches.push(Stretch::begin(index, &self.conditions[index], goal, before));
    }

    /// Why the learner should go back from a state on the checked path, if they should.
    pub fn met_losing_condition(&self, facts: &Facts) -> Option<&LosingCondition> {
        self.miss_in_order(facts).filter(|_| !self.can_end_early(facts))
    }

    fn miss_in_order(&self, facts: &Facts) -> Option<&LosingCondition> {
        self.stretches.iter().rfind(|stretch| stretch.first_step <= facts.step)?.miss(&self.mission, facts)
    }

    /// The last state on the path of a followed run in which no goal was missed, or else the start.
    pub fn last_winnable_moment(&self, run: &Session) -> MomentId {
        let history = run.history();
        let (_, path) = history.path_between(self.start, history.cursor());

        let mut reader = HistoryReader::new(history, self.start);
        let mut last_chance = self.start;
        for moment in path {
            reader.move_to(history, moment);
            if self.met_losing_condition(&reader.cluster().facts()).is_none() {
                last_chance = moment;
            }
        }
        last_chance
    }
}
