//! Plays all commands of a lesson once, without a learner.
//!
//! Runs are deterministic, so this is what the learner will see. There is a [`PlayedState`] with its facts for every
//! text. The [`Runner`](super::Runner) walks through them, and the [checker](super::check) evaluates the claims there.
//!
//! A lesson is a list of *tasks*, and a task consists of *beats*: a few commands with the sentence that explains them.
//! The last task may be the *goal*, a final exercise. A *twin* is a second run of the same commands, for comparison.

use super::file::LessonProblem;
use super::format::{Beat, Lesson, SpannedCommand, SpannedExpr, StartPoint, Task, TwinSpec};
use super::mission::MissionProgress;
use crate::model::{Diagnostic, Facts, Measurement, UiText};
use crate::session::Session;
use crate::sim::history::History;
use crate::sim::history::{HistoryReader, MomentId};
use crate::sim::script::ScriptCommand;
use budget::Budget;
use std::sync::Arc;
use twin::PlayedTwin;
use twin::{PlayedCommand, Twin};

mod budget;
mod twin;

/// The maximum number of events in all runs of a measurement together.
pub(super) const MAX_MEASURED: u64 = 2_000_000;

/// The verbs that replace the run, change the protocol's rules or tamper with a disk.
const VERBS_OFF_IN_MISSIONS: [&str; 10] =
    ["cluster", "reset", "given", "plant", "add", "break", "mend", "wipe", "restore", "force"];

/// A state of the lesson's run at which a text is read.
#[derive(Clone, Debug)]
pub struct PlayedState {
    /// The position in the run's history.
    pub moment: MomentId,
    /// The facts of the state, including those of the twin.
    pub facts: Arc<Facts>,
}

/// The played states of one task.
#[derive(Clone, Debug)]
pub struct PlayedTask {
    /// The state before its first beat.
    pub start_state: PlayedState,
    /// The state after each beat that was played.
    pub after_beats: Vec<PlayedState>,
}

impl PlayedTask {
    /// The state after the last beat that was played.
    pub fn end_state(&self) -> &PlayedState {
        self.state_before_beat(self.after_beats.len())
    }

    /// The state before the beat with this index.
    pub fn state_before_beat(&self, beat: usize) -> &PlayedState {
        if beat == 0 { &self.start_state } else { &self.after_beats[beat - 1] }
    }

    /// Whether the run got to the end of the task.
    pub(super) fn has_all_beats_of(&self, task: &Task) -> bool {
        self.after_beats.len() == task.beats.len()
    }

    /// The state before the first beat, followed by the state after each beat.
    pub(super) fn played_states(&self) -> impl Iterator<Item = &PlayedState> {
        std::iter::once(&self.start_state).chain(&self.after_beats)
    }

    /// The index of the correct option, if there is one.
    pub fn correct_option(&self, task: &Task) -> Option<usize> {
        task.options.iter().position(|option| option.correct_when.is_true(&self.end_state().facts))
    }
}

/// The result of playing a lesson.
#[derive(Debug)]
pub struct Playthrough {
    /// The lesson's run.
    pub run: Session,
    /// The start of the first task, if the run got there.
    pub start_state: Option<PlayedState>,
    /// The tasks that the run has reached.
    pub played_tasks: Vec<PlayedTask>,
    /// The events that are left for solutions to the goal.
    budget: Budget,
    twin_runs: Vec<Session>,
    /// For each task that the run has reached, its twin if it has one.
    twins: Vec<Option<PlayedTwin>>,
}

impl Playthrough {
    /// Plays a lesson as far as possible. Also returns the error that stopped it, if any. Fails if the cluster cannot
    /// be created.
    pub fn play(lesson: &Lesson) -> Result<(Playthrough, Option<LessonProblem>), LessonProblem> {
        let run = Session::new(lesson.setup.clone()).map_err(|error| LessonProblem::new(1, error))?;
        let playthrough = Playthrough {
            run,
            start_state: None,
            played_tasks: Vec::new(),
            budget: Budget::full(),
            twin_runs: Vec::new(),
            twins: Vec::new(),
        };

        let mut player = Player { lesson, playthrough, twin: None, played: Vec::new(), measured: Vec::new() };
        let stopped = player.play_lesson().err();
        player.end_twin();
        Ok((player.playthrough, stopped))
    }

    /// The history of the twin in the task with this index, and its moments there.
    pub(super) fn twin_in(&self, task: usize) -> Option<(&History, &PlayedTwin)> {
        let played = self.twins.get(task)?.as_ref()?;
        Some((self.twin_runs[played.run_index].history(), played))
    }

    /// Whether every beat of every task was played.
    pub fn is_complete(&self, lesson: &Lesson) -> bool {
        self.last_task(lesson).is_some_and(|(task, played)| played.has_all_beats_of(task))
    }

    /// The last task of the lesson with its played states, if the run got there.
    pub(super) fn last_task<'a>(&self, lesson: &'a Lesson) -> Option<(&'a Task, &PlayedTask)> {
        let task = lesson.tasks.last()?;
        let played = self.played_tasks.get(lesson.tasks.len() - 1)?;
        Some((task, played))
    }

    /// The state after the last task before the goal, if the run got there.
    pub fn state_after_tasks(&self, lesson: &Lesson) -> Option<&PlayedState> {
        let tasks_before_goal = lesson.tasks.len() - usize::from(lesson.goal().is_some());
        if tasks_before_goal == 0 {
            return self.start_state.as_ref();
        }
        self.played_tasks.get(tasks_before_goal - 1).map(PlayedTask::end_state)
    }

    /// The start of a search, if the run got there.
    pub fn state_at(&self, point: StartPoint, lesson: &Lesson) -> Option<&PlayedState> {
        match point {
            StartPoint::BeforeFirstTask => self.start_state.as_ref(),
            StartPoint::AfterLastTask => self.state_after_tasks(lesson),
            StartPoint::AfterTask { index } => self.played_tasks.get(index).map(PlayedTask::end_state),
        }
    }

    /// Plays a proposed solution to the goal, allowing only the commands that a learner may use.
    pub fn try_solution<'a>(
        &mut self,
        lesson: &Lesson,
        commands: impl IntoIterator<Item = &'a SpannedCommand>,
    ) -> Result<(Session, TaskAttempt), LessonProblem> {
        let Some((task, played)) = self.last_task(lesson) else {
            return Err(LessonProblem::new(1, Diagnostic::from_key("lesson.empty")));
        };

        let mut run = self.run.copy_until(played.start_state.moment);
        let task_index = lesson.tasks.len() - 1;
        let mut attempt = TaskAttempt::begin(lesson, task_index, &run);
        self.budget.begin_run();

        for command in commands {
            let result = match lesson.check_allowed(task_index, &command.command) {
                Ok(()) => self.budget.run(&mut run, &command.command),
                Err(refusal) => Err(Diagnostic::new(refusal).at_column(1).into()),
            };
            result.map_err(|stop| lesson.file.stopped(&command.source, stop))?;
        }

        attempt.check_new_states(&run, task);
        Ok((run, attempt))
    }
}

/// Builds a [`Playthrough`], and keeps the twin in step with the main run.
struct Player<'a> {
    lesson: &'a Lesson,
    playthrough: Playthrough,
    twin: Option<Twin<'a>>,
    /// The commands so far, for a twin that starts later.
    played: Vec<PlayedCommand<'a>>,
    /// The results of the measurements so far.
    measured: Vec<Arc<Measurement>>,
}

impl<'a> Player<'a> {
    fn play_lesson(&mut self) -> Result<(), LessonProblem> {
        for command in &self.lesson.setup_commands {
            self.play_command(command)?;
        }
        let start = self.played_state();
        self.playthrough.start_state = Some(start.clone());

        for (index, task) in self.lesson.tasks.iter().enumerate() {
            if task.goal.as_ref().is_some_and(|goal| goal.start_point == StartPoint::BeforeFirstTask) {
                self.rewind(&start);
            }
            for command in &self.lesson.tasks[index].setup_commands {
                self.play_command(command)?;
            }
            self.switch_twin(self.lesson.twin_of_task(index), task)?;

            let start_state = self.played_state();
            self.playthrough.played_tasks.push(PlayedTask { start_state, after_beats: Vec::new() });
            self.begin_twin_task();
            for beat in &task.beats {
                let end = self.play_beat(beat)?;
                self.playthrough.played_tasks[index].after_beats.push(end);
                if let (Some(twin), Some(played)) = (&self.twin, &mut self.playthrough.twins[index]) {
                    played.page_moments.push(twin.run.history().cursor());
                }
            }
        }
        Ok(())
    }

    /// Notes where the twin is on the first page of a task.
    fn begin_twin_task(&mut self) {
        let run_index = self.playthrough.twin_runs.len();
        let previous = self
            .playthrough
            .twins
            .last()
            .and_then(Option::as_ref)
            .filter(|previous| previous.run_index == run_index);
        let before_setup = previous.and_then(|previous| previous.page_moments.last().copied()).unwrap_or(0);

        let played = self.twin.as_ref().map(|twin| PlayedTwin {
            run_index,
            before_setup,
            page_moments: vec![twin.run.history().cursor()],
        });
        self.playthrough.twins.push(played);
    }

    /// Keeps the run of the twin, from which its trail is drawn.
    fn end_twin(&mut self) {
        self.playthrough.twin_runs.extend(self.twin.take().map(|twin| twin.run));
    }

    /// Returns to the state before the first task.
    fn rewind(&mut self, start: &PlayedState) {
        let goto = ScriptCommand::Goto(start.moment);
        self.playthrough.run.run(goto, &mut |_| {}).expect("the run has been there");
        self.end_twin();
        self.played.truncate(self.lesson.setup_commands.len());
    }

    /// Plays the commands or the measurement of a beat, and returns the state after it.
    fn play_beat(&mut self, beat: &'a Beat) -> Result<PlayedState, LessonProblem> {
        for command in &beat.commands {
            self.play_command(command)?;
        }
        let Some(measure) = &beat.measurement else { return Ok(self.played_state()) };

        let measured = measure.play(self.lesson)?;
        self.measured.push(measured.clone());
        let mut end = self.played_state();
        Arc::make_mut(&mut end.facts).shown_measurement = Some(measured);
        Ok(end)
    }

    fn played_state(&self) -> PlayedState {
        let twin = self.twin.as_ref().map(|twin| Arc::new(twin.run.facts()));
        let facts =
            Arc::new(Facts { twin, measurements: self.measured.clone(), ..self.playthrough.run.facts() });
        PlayedState { moment: self.playthrough.run.history().cursor(), facts }
    }

    /// Gives a task the twin that it asks for. A new twin first repeats all commands so far.
    fn switch_twin(&mut self, spec: Option<&'a TwinSpec>, task: &'a Task) -> Result<(), LessonProblem> {
        let Some(spec) = spec else {
            self.end_twin();
            return Ok(());
        };
        if self.twin.as_ref().is_some_and(|twin| twin.is_made_from(spec)) {
            return Ok(());
        }

        self.end_twin();
        let twin = self.twin.insert(Twin::new(spec)?);
        for played in &self.played {
            twin.mirror_command(played, &mut self.playthrough.budget, &self.lesson.file)?;
        }

        if let Some(goto) = opening_goto(task) {
            self.play_command(goto)?;
        }
        Ok(())
    }

    /// Plays a command in the main run and in the twin.
    fn play_command(&mut self, command: &'a SpannedCommand) -> Result<(), LessonProblem> {
        let first_new_moment = self.playthrough.run.history().len() + 1;
        let result = match &command.command {
            ScriptCommand::Plant(..) if self.has_started() => {
                Err(Diagnostic::from_key("error.plant-late").at_column(1).into())
            }
            // The facts of a played state let an expectation read the twin as well.
            ScriptCommand::Expect(expression) => {
                self.playthrough.run.expect(expression, &self.played_state().facts)
            }
            other => self.playthrough.budget.run(&mut self.playthrough.run, other),
        };
        result.map_err(|stop| self.lesson.file.stopped(&command.source, stop))?;

        let history = self.playthrough.run.history();
        let played = PlayedCommand {
            command,
            created_moments: first_new_moment..history.len() + 1,
            moment_after: history.cursor(),
        };
        if let Some(twin) = &mut self.twin {
            twin.mirror_command(&played, &mut self.playthrough.budget, &self.lesson.file)?;
        }
        self.played.push(played);
        Ok(())
    }

    /// Whether any command so far has done more than set the initial state.
    fn has_started(&self) -> bool {
        self.played.iter().any(|played| !matches!(played.command.command, ScriptCommand::Plant(..)))
    }
}

/// The `goto` with which a task begins, if the task has a text. With a new twin, that command runs before the text is
/// read, because the text describes the state that it returns to.
fn opening_goto(task: &Task) -> Option<&SpannedCommand> {
    let first = task.beats.first()?.commands.first()?;
    let is_goto = matches!(first.command, ScriptCommand::Goto(_));
    if is_goto && !task.text.is_empty() { Some(first) } else { None }
}

impl Lesson {
    /// Checks that the learner may use a command in the task with this index. Only in a mission does the scheduler run.
    pub(crate) fn check_allowed(&self, task: usize, command: &ScriptCommand) -> Result<(), UiText> {
        let verb = verb_of(command);
        if self.is_mission(task) {
            let is_off = VERBS_OFF_IN_MISSIONS.contains(&verb.as_str());
            return if is_off { Err(UiText::plain("mission.off")) } else { Ok(()) };
        }

        if matches!(command, ScriptCommand::Step(_) | ScriptCommand::RunFor(_) | ScriptCommand::RunUntil(..))
        {
            return Err(UiText::plain("lesson.by-hand"));
        }
        if !self.tasks[task].allows_verb(&verb) {
            return Err(UiText::plain("lesson.not-allowed").with("word", verb));
        }
        Ok(())
    }
}

/// The first word of a command.
pub(super) fn verb_of(command: &ScriptCommand) -> String {
    command.to_string().split(' ').next().unwrap_or_default().into()
}

impl Task {
    /// Whether the learner may use commands with this verb. Navigation is always allowed, and replacing or resizing the
    /// cluster never is. Unless the task lists its verbs, everything else is allowed, except that `break` and `mend` must
    /// occur in the solution.
    pub(crate) fn allows_verb(&self, verb: &str) -> bool {
        match verb {
            "back" | "forward" | "goto" | "branch" | "switch" | "expect" | "show" | "help" | "save" => true,
            // The learner's run must continue from the lesson's.
            "cluster" | "reset" | "given" | "add" => false,
            _ if !self.allowed_verbs.is_empty() => self.allowed_verbs.contains(&verb),
            // The learner may toggle bugs only if the lesson's solution does.
            "break" | "mend" => self.commands().any(|command| command.command.to_string().starts_with(verb)),
            _ => true,
        }
    }
}

/// An attempt to reach a task's conditions. It checks every state since its start.
#[derive(Debug)]
pub struct TaskAttempt {
    /// The state in which the attempt began.
    from: MomentId,
    /// The states checked so far. The reader is at the last one.
    path: Vec<MomentId>,
    reader: HistoryReader,
    /// The number of events after which the conditions first held.
    pub solved_after_events: Option<u64>,
    /// Whether the `avoid` condition held first.
    pub is_lost: bool,
    /// The states before and after the move that spoiled the attempt. Empty if none has.
    around_spoiling_move: Vec<Facts>,
    /// The goals that were reached, if the task is a mission.
    pub(super) mission: Option<MissionProgress>,
}

impl TaskAttempt {
    /// Starts an attempt at the task with this index, from the session's current state.
    pub(super) fn begin(lesson: &Lesson, task: usize, session: &Session) -> TaskAttempt {
        let from = session.history().cursor();
        let reader = HistoryReader::new(session.history(), from);
        TaskAttempt {
            from,
            path: Vec::new(),
            reader,
            solved_after_events: None,
            is_lost: false,
            around_spoiling_move: Vec::new(),
            mission: MissionProgress::begin(lesson, task, session),
        }
    }

    /// The number of events since the start.
    pub fn event_count(&self) -> u64 {
        self.path.len() as u64
    }

    /// Whether a condition counts as met in a state. A spoiled attempt keeps only those that it had met before, so it
    /// never looks solved.
    pub(super) fn meets(&self, condition: &SpannedExpr, facts: &Facts) -> bool {
        self.around_spoiling_move.iter().chain([facts]).all(|state| condition.is_true(state))
    }

    /// Whether a condition held right after the move that spoiled the attempt.
    pub(super) fn is_met_by_spoiling_move(&self, condition: &SpannedExpr) -> bool {
        self.around_spoiling_move.last().is_some_and(|after| condition.is_true(after))
    }

    /// Checks the states on the current path that have not been checked yet.
    pub fn check_new_states(&mut self, session: &Session, task: &Task) {
        let history = session.history();
        let (fork, mut path) = history.path_between(self.from, history.cursor());
        if fork != self.from {
            // The learner has gone back past the start of the attempt.
            path.clear();
        }

        if let Some(mission) = &mut self.mission {
            mission.update_to(session);
            if mission.is_solved() {
                self.solved_after_events.get_or_insert(path.len() as u64);
            }
            self.path = path;
            return;
        }

        // After an undo, start over.
        if !path.starts_with(&self.path) {
            self.path.clear();
            self.solved_after_events = None;
            self.is_lost = false;
            self.around_spoiling_move.clear();
        }

        for moment in &path[self.path.len()..] {
            self.reader.move_to(history, *moment);
            self.path.push(*moment);
            if self.solved_after_events.is_none() && !self.is_lost {
                self.check_newest_state(history, task);
            }
        }
    }

    /// Notes whether the state that the reader is at spoils the attempt or else meets all conditions.
    fn check_newest_state(&mut self, history: &History, task: &Task) {
        let facts = self.reader.cluster().facts();
        if task.is_spoiled_in(&facts) {
            let previous = self.path.iter().nth_back(1).unwrap_or(&self.from);
            let (before, _) = history.replay(*previous);
            self.around_spoiling_move = vec![before.facts(), facts];
            self.is_lost = true;
        } else if task.is_solved_in(&facts) {
            self.solved_after_events = Some(self.event_count());
        }
    }
}
