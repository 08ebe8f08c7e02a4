//! Looks for a [`Way`] to the next ending of a mission.
//!
//! The author's solution gives one *script* for each ending. The search tries the suffixes of those scripts, and skips
//! the commands that are impossible. It begins in the learner's state, and then goes back through their run phase by
//! phase. The limits count events, not time, so the result is the same on every machine.

use super::MissionProgress;
use crate::history::{History, HistoryReader, MomentId};
use crate::lesson::format::{Lesson, SpannedExpr, Task};
use crate::model::Event;
use crate::session::Session;
use crate::sim::Simulation;
use crate::sim::script::resolve::event_of;
use crate::sim::script::{Address, ScriptCommand};
use crate::sim::tasks::pause;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The number of events after which the search takes the start of the mission.
const MAX_EVENTS: usize = 8_000;
/// The number of steps that the search goes back before it takes the start.
const MAX_STEPS_BACK: usize = 200;
/// The number of arrivals after which a cluster is assumed never to settle.
const MAX_ARRIVALS: usize = 200;
const EVENTS_BETWEEN_PAUSES: usize = 20;

type Script = Vec<ScriptCommand>;

/// Moves that were seen to lead from a state of the learner's run to a new ending, without passing a miss.
#[derive(Clone, Debug)]
pub(crate) struct Way {
    pub from: MomentId,
    /// Each event, with the command that causes it. One `settle` causes several.
    steps: Vec<(Event, ScriptCommand)>,
    /// The number of goals that were kept before that ending.
    kept_goals: usize,
}

impl Way {
    /// The next move, if the run has followed the way so far and its ending is still new.
    pub fn next_move(
        &self,
        history: &History,
        progress: &MissionProgress,
    ) -> Option<&(Event, ScriptCommand)> {
        if progress.kept_goals() != self.kept_goals || !history.leads_to(self.from, history.cursor()) {
            return None;
        }

        let (_, path) = history.route(self.from, history.cursor());
        let taken = path.iter().filter_map(|id| history.moment(*id)).map(|moment| &moment.event);
        let has_followed = taken.zip(&self.steps).all(|(own, (wanted, _))| own == wanted);
        self.steps.get(path.len()).filter(|_| has_followed)
    }
}

/// A state of the learner's run.
struct Position {
    moment: MomentId,
    sim: Box<dyn Simulation>,
    time: u64,
}

impl Position {
    fn new(moment: MomentId, sim: Box<dyn Simulation>) -> Position {
        Position { moment, time: sim.time(), sim }
    }
}

/// Starts a search from the learner's run, which `progress` has followed. `new_run` is at the start of the mission.
pub(crate) fn find(
    lesson: Arc<Lesson>,
    task: usize,
    new_run: Session,
    run: &Session,
    progress: &MissionProgress,
) -> impl Future<Output = Option<Way>> + use<> {
    let history = run.history();
    let present = Position { moment: history.cursor(), sim: run.present().fork(), time: run.now() };
    let earlier = phase_starts(history, progress.start);
    let start = Position::new(progress.start, new_run.present().fork());
    let scripts = scripts_of(&lesson.tasks[task], new_run);
    let progress = progress.clone();

    async move {
        let mut search =
            Search { conditions: &lesson.tasks[task].expect, progress, scripts: &scripts, events: 0 };
        match search.try_present(&present).await {
            None => search.go_back(&earlier, &start).await,
            way => way,
        }
    }
}

/// The commands from the start of the mission to each ending of its solution. An ending is where the solution goes back.
fn scripts_of(task: &Task, mut run: Session) -> Vec<Script> {
    let start = run.history().cursor();
    let mut endings = Vec::new();
    // For each step of a `settle`, the last one.
    let mut settled = BTreeMap::new();

    for command in task.lines() {
        let before = run.history().cursor();
        if run.run(command.line.clone(), &mut |_| {}).is_err() {
            break;
        }

        let after = run.history().cursor();
        let (fork, path) = run.history().route(before, after);
        if fork != before {
            endings.push(before);
        } else if command.line == ScriptCommand::Settle {
            settled.extend(path.into_iter().map(|moment| (moment, after)));
        }
    }

    let history = run.history();
    endings.push(history.cursor());
    let script_to = |ending| {
        let (_, path) = history.route(start, ending);
        let commands = path.into_iter().filter_map(|moment| match settled.get(&moment) {
            Some(last) if history.leads_to(*last, ending) => {
                (*last == moment).then_some(ScriptCommand::Settle)
            }
            _ => Some(history.moment(moment)?.line.clone()),
        });
        let mut script: Script = commands.collect();
        script.push(ScriptCommand::Settle);
        script.dedup_by(|one, other| one == other && *one == ScriptCommand::Settle);
        script
    };
    endings.into_iter().map(script_to).collect()
}

/// The states in which the last phases of the run began. Here, a phase is one event, or several on messages of one type.
fn phase_starts(history: &History, start: MomentId) -> Vec<Position> {
    let (_, path) = history.route(start, history.cursor());
    let skipped = path.len().saturating_sub(MAX_STEPS_BACK);
    let mut reader = HistoryReader::new(history, path[..skipped].last().copied().unwrap_or(start));

    let mut positions = Vec::new();
    let mut previous_kind = None;
    for id in &path[skipped..] {
        let Some(moment) = history.moment(*id) else { continue };
        let kind = match moment.line {
            ScriptCommand::Message(_, Address::Route { kind, .. }) => kind,
            _ => None,
        };
        if kind.is_none() || kind != previous_kind {
            positions.push(Position::new(moment.parent, reader.sim().fork()));
        }
        previous_kind = kind;
        reader.read(history, *id);
    }
    positions
}

struct Search<'a> {
    conditions: &'a [SpannedExpr],
    /// The progress at the end of the learner's run.
    progress: MissionProgress,
    scripts: &'a [Script],
    /// The number of events that were tried, including impossible ones.
    events: usize,
}

impl Search<'_> {
    /// Going back costs the learner their moves, so their own state gets more attempts.
    async fn try_present(&mut self, present: &Position) -> Option<Way> {
        if let Some(way) = self.try_suffixes(present, &[], self.scripts).await {
            return Some(way);
        }

        let restarts: Script =
            present.sim.facts().down().iter().map(|node| Event::Restart(node).into()).collect();
        if !restarts.is_empty()
            && let Some(way) = self.try_suffixes(present, &restarts, self.scripts).await
        {
            return Some(way);
        }

        // The first attempt at an election may only catch up with the term.
        let doubled: Vec<Script> =
            self.scripts.iter().map(|script| [script.as_slice(); 2].concat()).collect();
        self.try_suffixes(present, &restarts, &doubled).await
    }

    /// Tries the earlier states from the latest, except those with a miss. The start has no limit on events.
    async fn go_back(&mut self, earlier: &[Position], start: &Position) -> Option<Way> {
        for position in earlier.iter().rev() {
            let is_missed = self.progress_at(position).miss(&position.sim.facts()).is_some();
            if !is_missed && let Some(way) = self.try_suffixes(position, &[], self.scripts).await {
                return Some(way);
            }
        }
        for script in self.scripts {
            if let Some(way) = self.try_script(start, script).await {
                return Some(way);
            }
        }
        None
    }

    /// Tries each suffix after the opening, from the shortest, until the search has used up its events.
    async fn try_suffixes(
        &mut self,
        from: &Position,
        opening: &[ScriptCommand],
        scripts: &[Script],
    ) -> Option<Way> {
        for script in scripts {
            for first in (0..script.len()).rev() {
                if self.events > MAX_EVENTS {
                    return None;
                }
                if let Some(way) = self.try_script(from, &[opening, &script[first..]].concat()).await {
                    return Some(way);
                }
            }
        }
        None
    }

    /// Plays a script on copies of the cluster and the progress, up to a new ending or a miss.
    async fn try_script(&mut self, from: &Position, script: &[ScriptCommand]) -> Option<Way> {
        let mut sim = from.sim.fork();
        let mut progress = self.progress_at(from);
        let mut way = Way { from: from.moment, steps: Vec::new(), kept_goals: progress.kept_goals() };

        for command in script {
            let settles = *command == ScriptCommand::Settle;
            for _ in 0..if settles { MAX_ARRIVALS } else { 1 } {
                self.events += 1;
                if self.events.is_multiple_of(EVENTS_BETWEEN_PAUSES) {
                    pause().await;
                }

                let event =
                    if settles { sim.oldest() } else { event_of(command, &*sim).and_then(Result::ok) };
                let Some(event) = event.filter(|event| is_useful(event, &*sim)) else { break };
                if sim.apply(&event, from.time).is_err() {
                    break;
                }
                way.steps.push((event, command.clone()));

                let facts = sim.facts();
                if progress.reaches_ending(&facts, self.conditions) {
                    return Some(way);
                }
                if progress.miss(&facts).is_some() {
                    return None;
                }
            }
            if settles && sim.oldest().is_some() {
                return None;
            }
        }
        None
    }

    fn progress_at(&self, position: &Position) -> MissionProgress {
        let mut progress = self.progress.clone();
        progress.go_back(position.sim.step());
        progress
    }
}

/// The simulation also heals a network that is whole, but no hint should ask for that.
fn is_useful(event: &Event, sim: &dyn Simulation) -> bool {
    !matches!(event, Event::Heal(_)) || sim.facts().has_cuts()
}
