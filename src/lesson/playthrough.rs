//! Plays all commands of a lesson once, without a learner.
//!
//! Runs are deterministic, so this is what the learner will see. There is a [`Checkpoint`] with its facts for every
//! text. The [`Runner`](super::Runner) walks through them, and the [checker](super::check) evaluates the claims there.

use super::file::Fault;
use super::format::{Lesson, Since, SpannedCommand, Task, TwinSpec};
use crate::history::{HistoryReader, MomentId};
use crate::model::{Diagnostic, Event, Facts, Measured, UiText};
use crate::session::{self, Session};
use crate::sim::script::ScriptCommand;
use std::ops::Range;
use std::sync::Arc;

/// The event limit for one run (all tasks together, or one solution to the goal), with the catalog key of its error.
const RUN_LIMIT: (&str, u64) = ("check.long-run", 10_000);
const LESSON_LIMIT: (&str, u64) = ("check.long-lesson", 50_000); // of all runs of a lesson together
const MAX_IN_FLIGHT: usize = 1_000;
/// The errors of commands that are valid but exceed a limit.
const LIMIT_ERRORS: [&str; 3] = [RUN_LIMIT.0, LESSON_LIMIT.0, "check.many-messages"];
pub(super) const MAX_MEASURED: u64 = 2_000_000; // of all runs of a measurement together

/// A state of the lesson's run at which a text is read.
#[derive(Clone, Debug)]
pub struct Checkpoint {
    /// The position in the run's history.
    pub moment: MomentId,
    /// The facts of the state, including those of the twin.
    pub facts: Arc<Facts>,
}

/// The checkpoints of one task.
#[derive(Clone, Debug)]
pub struct PlayedTask {
    /// The state before its first beat.
    pub begin: Checkpoint,
    /// The state after each beat that was played.
    pub beats: Vec<Checkpoint>,
}

impl PlayedTask {
    /// The state after the last beat that was played.
    pub fn end(&self) -> &Checkpoint {
        self.before(self.beats.len())
    }

    /// The state before the beat with this index.
    pub fn before(&self, beat: usize) -> &Checkpoint {
        beat.checked_sub(1).map_or(&self.begin, |last| &self.beats[last])
    }

    /// The index of the correct option, if there is one.
    pub fn correct_option(&self, task: &Task) -> Option<usize> {
        task.options.iter().position(|option| option.holds.is_true(&self.end().facts))
    }
}

/// The result of playing a lesson.
#[derive(Debug)]
pub struct Playthrough {
    /// The lesson's run.
    pub run: Session,
    /// The start of the first task, if the run got there.
    pub begin: Option<Checkpoint>,
    /// The tasks that the run has reached.
    pub scenes: Vec<PlayedTask>,
    budget: Budget, // events left for solutions to the goal
}

impl Playthrough {
    /// Plays a lesson as far as possible. Also returns the error that stopped it, if any. Fails if the cluster cannot
    /// be created.
    pub fn play(lesson: &Lesson) -> Result<(Playthrough, Option<Fault>), Fault> {
        let run = Session::new(lesson.setup.clone()).map_err(|error| Fault::new(1, error))?;
        let budget = Budget { run: RUN_LIMIT.1, all: LESSON_LIMIT.1 };
        let play = Playthrough { run, begin: None, scenes: Vec::new(), budget };
        let mut player = Player { lesson, play, twin: None, done: Vec::new(), measured: Vec::new() };
        let stopped = player.lesson().err();
        Ok((player.play, stopped))
    }

    /// Whether every beat of every task was played.
    pub fn is_complete(&self, lesson: &Lesson) -> bool {
        let last = lesson.tasks.last().zip(self.scenes.get(lesson.tasks.len() - 1));
        last.is_some_and(|(task, played)| task.beats.len() == played.beats.len())
    }

    /// The state after the last task before the goal, if the run got there.
    pub fn current(&self, lesson: &Lesson) -> Option<&Checkpoint> {
        let tasks = lesson.tasks.len() - usize::from(lesson.goal().is_some());
        let last = tasks.checked_sub(1);
        last.map_or(self.begin.as_ref(), |last| self.scenes.get(last).map(PlayedTask::end))
    }

    /// The start of a search, if the run got there.
    pub fn since(&self, since: Since, lesson: &Lesson) -> Option<&Checkpoint> {
        match since {
            Since::Start => self.begin.as_ref(),
            Since::Current => self.current(lesson),
            Since::After(task) => self.scenes.get(task).map(PlayedTask::end),
        }
    }

    /// Plays a proposed solution to the goal, allowing only the commands that a learner may use.
    pub fn try_solution<'a>(
        &mut self,
        lesson: &Lesson,
        commands: impl IntoIterator<Item = &'a SpannedCommand>,
    ) -> Result<(Session, Attempt), Fault> {
        let Some((task, played)) = lesson.tasks.last().zip(self.scenes.get(lesson.tasks.len() - 1)) else {
            return Err(Fault::new(1, Diagnostic::plain("lesson.empty")));
        };
        let mut run = self.run.past(played.begin.moment);
        let mut attempt = Attempt::begin(&run);
        self.budget.run = RUN_LIMIT.1;
        for line in commands {
            let allowed = allows(task, &line.line).map_err(|refusal| Diagnostic::new(refusal).at(1).into());
            let done = allowed.and_then(|()| self.budget.run(&mut run, &line.line));
            done.map_err(|stop| lesson.file.stopped(&line.written, stop))?;
        }
        attempt.check_new_states(&run, task);
        Ok((run, attempt))
    }
}

struct Player<'a> {
    lesson: &'a Lesson,
    play: Playthrough,
    twin: Option<Twin<'a>>,
    /// The commands so far, for a twin that starts later.
    done: Vec<PlayedCommand<'a>>,
    measured: Vec<Arc<Measured>>,
}

/// A command, and what it did in the main run.
#[derive(Clone)]
struct PlayedCommand<'a> {
    line: &'a SpannedCommand,
    /// The states that it created.
    created: Range<MomentId>,
    /// The current state after it.
    after: MomentId,
}

impl<'a> Player<'a> {
    fn lesson(&mut self) -> Result<(), Fault> {
        for line in &self.lesson.start {
            self.line(line)?;
        }
        let first = self.stop();
        self.play.begin = Some(first.clone());
        for (index, task) in self.lesson.tasks.iter().enumerate() {
            if task.goal.as_ref().is_some_and(|goal| goal.from == Since::Start) {
                let back = self.play.run.run(ScriptCommand::Goto(first.moment as u64), &mut |_| {});
                back.expect("the run has been there");
                self.twin = None;
                self.done.truncate(self.lesson.start.len());
            }
            self.begin_twin(self.lesson.twin_at(index), task)?;
            let begin = self.stop();
            self.play.scenes.push(PlayedTask { begin, beats: Vec::new() });
            for beat in &task.beats {
                for line in &beat.lines {
                    self.line(line)?;
                }
                let measured = beat.measure.as_ref().map(|measure| measure.play(self.lesson)).transpose()?;
                self.measured.extend(measured.clone());
                let mut end = self.stop();
                Arc::make_mut(&mut end.facts).chart = measured;
                self.play.scenes[index].beats.push(end);
            }
        }
        Ok(())
    }

    fn stop(&self) -> Checkpoint {
        let twin = self.twin.as_ref().map(|twin| Arc::new(twin.run.facts()));
        let facts = Arc::new(Facts { twin, measured: self.measured.clone(), ..self.play.run.facts() });
        Checkpoint { moment: self.play.run.history().cursor(), facts }
    }

    /// Starts the task's twin, unless it is already running, and replays all commands so far in it. If the task begins
    /// with `goto`, that runs first, because the task's text describes the state it returns to.
    fn begin_twin(&mut self, spec: Option<&'a TwinSpec>, task: &'a Task) -> Result<(), Fault> {
        let running = self.twin.as_ref().map(|twin| std::ptr::from_ref(twin.spec));
        if running == spec.map(std::ptr::from_ref) {
            return Ok(());
        }
        let Some(spec) = spec else {
            self.twin = None;
            return Ok(());
        };

        let run = Session::new(spec.setup.clone()).map_err(|error| Fault::new(1, error))?;
        self.twin = Some(Twin { spec, run, moments: vec![0] });
        for done in self.done.clone() {
            self.repeat_in_twin(done)?;
        }

        match task.beats.first().and_then(|beat| beat.lines.first()) {
            Some(first) if !task.text.is_empty() && matches!(first.line, ScriptCommand::Goto(_)) => {
                self.line(first)
            }
            _ => Ok(()),
        }
    }

    /// Repeats a command of the main run in the twin.
    fn repeat_in_twin(&mut self, done: PlayedCommand<'a>) -> Result<(), Fault> {
        let PlayedCommand { line, created, after } = done;
        let Some(twin) = &mut self.twin else { return Ok(()) };
        let before = twin.run.history().cursor();
        let first = twin.run.history().len() + 1;
        // Earlier states without a counterpart belong to another branch.
        twin.moments.resize(created.start, before);

        match &line.line {
            ScriptCommand::Event(Event::Break(_) | Event::Mend(_)) | ScriptCommand::Expect(_) => {}
            ScriptCommand::Back(_) | ScriptCommand::Goto(_) => {
                let walked = twin.run.run(ScriptCommand::Goto(twin.moments[after] as u64), &mut |_| {});
                debug_assert!(walked.is_ok(), "the twin has been there");
            }
            other => match self.play.budget.run(&mut twin.run, other) {
                // Skip commands that are impossible in the twin, unless they exceed a limit.
                Err(session::Stop::Trouble(error)) if LIMIT_ERRORS.contains(&&*error.what.key) => {
                    return Err(self.lesson.file.fault_inside(&line.written, 0, error));
                }
                _ => {}
            },
        }

        // The twin may have created fewer states than the main run, or none.
        let last = twin.run.history().len();
        for own in (first..).take(created.len()) {
            twin.moments.push(if last < first { before } else { own.min(last) });
        }
        Ok(())
    }

    fn line(&mut self, line: &'a SpannedCommand) -> Result<(), Fault> {
        let first = self.play.run.history().len() + 1;
        let result = match &line.line {
            ScriptCommand::Plant(..) if self.has_started() => {
                Err(Diagnostic::plain("error.plant-late").at(1).into())
            }
            // It may also read the facts of the twin.
            ScriptCommand::Expect(expression) => self.play.run.expect(expression, &self.stop().facts),
            other => self.play.budget.run(&mut self.play.run, other),
        };
        result.map_err(|stop| self.lesson.file.stopped(&line.written, stop))?;

        let history = self.play.run.history();
        let done = PlayedCommand { line, created: first..history.len() + 1, after: history.cursor() };
        self.repeat_in_twin(done.clone())?;
        self.done.push(done);
        Ok(())
    }

    /// Whether any command so far has done more than set the initial state.
    fn has_started(&self) -> bool {
        self.done.iter().any(|done| !matches!(done.line.line, ScriptCommand::Plant(..)))
    }
}

/// Checks that the learner may use a command in an exercise or the goal, where the scheduler never runs.
pub fn allows(task: &Task, line: &ScriptCommand) -> Result<(), UiText> {
    if matches!(line, ScriptCommand::Step(_) | ScriptCommand::RunFor(_) | ScriptCommand::RunUntil(..)) {
        return Err(UiText::plain("lesson.by-hand"));
    }
    let verb = String::from(line.to_string().split(' ').next().unwrap_or_default());
    let is_allowed = allows_verb(task, &verb);
    if is_allowed { Ok(()) } else { Err(UiText::plain("lesson.not-allowed").with("word", verb)) }
}

/// Whether the learner may use commands with this verb in the task. Navigation is always allowed, and replacing or
/// resizing the cluster never is. Unless the goal lists its verbs, everything else is allowed, except that `break` and
/// `mend` must occur in the solution.
pub fn allows_verb(task: &Task, verb: &str) -> bool {
    let listed = task.goal.as_ref().map_or(&[][..], |goal| &goal.allow);
    match verb {
        "back" | "forward" | "goto" | "branch" | "switch" | "expect" | "show" | "help" | "save" => true,
        // The learner's run must continue from the lesson's.
        "cluster" | "reset" | "given" | "add" => false,
        _ if !listed.is_empty() => listed.contains(&verb),
        // The learner may toggle bugs only if the lesson's solution does.
        "break" | "mend" => task.lines().any(|line| line.line.to_string().starts_with(verb)),
        _ => true,
    }
}

/// An attempt to reach a task's conditions. It checks every state since its start.
#[derive(Debug)]
pub struct Attempt {
    from: MomentId,
    path: Vec<MomentId>, // the states checked so far; the reader is at the last one
    reader: HistoryReader,
    /// The number of events after which the conditions first held.
    pub reached: Option<u64>,
    /// Whether the goal's `avoid` condition held first.
    pub spoiled: bool,
}

impl Attempt {
    /// Starts an attempt at the session's current state.
    pub fn begin(session: &Session) -> Attempt {
        let from = session.history().cursor();
        let reader = HistoryReader::new(session.history(), from);
        Attempt { from, path: Vec::new(), reader, reached: None, spoiled: false }
    }

    /// The number of events since the start.
    pub fn events(&self) -> u64 {
        self.path.len() as u64
    }

    /// Checks the states on the current path that have not been checked yet.
    pub fn check_new_states(&mut self, session: &Session, task: &Task) {
        let history = session.history();
        let path = history.path(history.cursor());
        let begins = path.iter().position(|id| *id == self.from).map_or(0, |index| index + 1);
        let path = if self.from > 0 && begins == 0 { &[] } else { &path[begins..] };
        if !path.starts_with(&self.path) {
            self.path.clear();
            self.reached = None;
            self.spoiled = false;
        }

        let avoid = task.goal.as_ref().and_then(|goal| goal.avoid.as_ref());
        for id in &path[self.path.len()..] {
            self.reader.read(history, *id);
            self.path.push(*id);
            if self.reached.is_some() || self.spoiled {
                continue;
            }
            let facts = Arc::new(self.reader.sim().facts());
            self.spoiled = avoid.is_some_and(|expr| expr.is_true(&facts));
            if !self.spoiled && task.expect.iter().all(|expr| expr.is_true(&facts)) {
                self.reached = Some(self.path.len() as u64);
            }
        }
    }
}

/// The remaining number of events.
#[derive(Clone, Copy, Debug)]
struct Budget {
    run: u64,
    all: u64,
}

impl Budget {
    /// Runs a command, and fails if it exceeds the budget.
    fn run(&mut self, session: &mut Session, line: &ScriptCommand) -> Result<(), session::Stop> {
        let known = session.history().len();
        let left = self.run.min(self.all);
        let is_over = match session.start_multi_step(line)? {
            Some(mut long) => !session.continue_multi_step(&mut long, left + 1, &mut |_| {})?,
            None => {
                session.run(line.clone(), &mut |_| {})?;
                left == 0
            }
        };

        let created = session.history().len().saturating_sub(known) as u64;
        if is_over || created > left {
            let (key, max) = if self.run <= self.all { RUN_LIMIT } else { LESSON_LIMIT };
            return Err(UiText::plain(key).with("most", max).into());
        }
        self.run -= created;
        self.all -= created;

        if session.present().in_flight() > MAX_IN_FLIGHT {
            return Err(UiText::plain("check.many-messages").with("most", MAX_IN_FLIGHT).into());
        }
        Ok(())
    }
}

/// The twin of a run: the same commands on a second cluster with other bugs or options.
///
/// The twin may send different messages, so impossible commands are skipped and `settle` delivers whatever is in
/// flight. `break` and `mend` apply only to the main run.
#[derive(Debug)]
struct Twin<'a> {
    spec: &'a TwinSpec,
    run: Session,
    moments: Vec<MomentId>, // its state for each state of the main run
}

old_names!(lesson::playthrough);
