//! Plays a list of moves in an exercise or a mission, up to the moment at which they win.
//!
//! A move that is impossible is skipped, so any variant of a solution can be played.

use crate::model::{Event, Facts, NodeId, NodeSet, PartitionGroups};
use crate::session::Session;
use crate::sim::Simulation;
use crate::sim::history::{History, MomentId};
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::{command_of, event_of};
use crate::teaching::lesson::format::{Lesson, Task};
use crate::teaching::lesson::mission::MissionProgress;
use crate::teaching::lesson::playthrough::Playthrough;
use crate::teaching::lesson::solver::moves::request_value;
use crate::util::rng::Rng;
use std::cell::Cell;
use std::ops::ControlFlow::{self, Break, Continue};

/// The most deliveries in one [`Move::DeliverAmong`].
const MAX_DELIVERIES: usize = 60;
/// A move takes about twice as long with this many messages in flight, and is counted accordingly.
const MESSAGES_PER_MOVE: usize = 100;

/// Something that a learner does.
#[derive(Clone, Debug)]
pub(super) enum Move {
    /// A command that stands for one event.
    Command(ScriptCommand),
    /// Runs the next scheduled event. Only a mission has a clock.
    Step,
    /// Undoes all but the first `kept` events.
    BackTo { kept: usize },
    /// Delivers the oldest message between these nodes until none can arrive.
    DeliverAmong(NodeSet),
    /// One of the events that the learner's keys offer at that moment, chosen by this seed.
    Random { seed: u64 },
}

/// A run that has just solved the task.
#[derive(Clone)]
pub(super) struct Win {
    /// The moves that were made. Each is an undo or a single event.
    pub moves: Vec<Move>,
    pub facts: Facts,
    pub fingerprint: u128,
}

impl Win {
    /// The moves as a learner would type them.
    pub fn commands(&self) -> Vec<String> {
        let mut commands = Vec::new();
        let mut events: usize = 0;
        for made in &self.moves {
            let (command, events_after) = match made {
                Move::Command(command) => (command.clone(), events + 1),
                Move::Step => (ScriptCommand::Step(1), events + 1),
                Move::BackTo { kept } => (ScriptCommand::Back((events - kept) as u64), *kept),
                Move::DeliverAmong(_) | Move::Random { .. } => {
                    unreachable!("a run records the events of these moves")
                }
            };
            commands.push(command.to_string());
            events = events_after;
        }
        commands
    }
}

/// An exercise or a mission, ready to be played many times.
pub(super) struct ReplayableTask<'a> {
    pub lesson: &'a Lesson,
    pub task: &'a Task,
    /// The author's solution.
    pub solution: Vec<Move>,
    task_index: usize,
    start: Box<dyn Simulation>,
    /// The progress at the start, if the task is a mission.
    mission: Option<MissionProgress>,
    moves_played: Cell<usize>,
}

impl<'a> ReplayableTask<'a> {
    pub fn new(lesson: &'a Lesson, task_index: usize, playthrough: &Playthrough) -> ReplayableTask<'a> {
        let task = &lesson.tasks[task_index];
        let played = &playthrough.played_tasks[task_index];
        let begin = played.start_state.moment;
        let run = playthrough.run.copy_until(begin);
        let start = run.cluster().fork();
        let mission = MissionProgress::begin(lesson, task_index, &run);

        let solution = match mission {
            Some(_) => mission_solution(task, run),
            None => moves_between(playthrough.run.history(), begin, played.end_state().moment, begin),
        };
        ReplayableTask { lesson, task, solution, task_index, start, mission, moves_played: Cell::new(0) }
    }

    pub fn is_mission(&self) -> bool {
        self.mission.is_some()
    }

    /// The number of moves in all runs so far, including the skipped ones.
    pub fn moves_played(&self) -> usize {
        self.moves_played.get()
    }

    pub fn nodes(&self) -> NodeSet {
        self.start.config().node_ids().collect()
    }

    pub fn random_node(&self, rng: &mut Rng) -> NodeId {
        let nodes: Vec<NodeId> = self.nodes().iter().collect();
        nodes[rng.below(nodes.len())]
    }

    /// The request that the learner's key sends to a node.
    pub fn request_event(&self, node: NodeId) -> Event {
        Event::Request(node, request_value(self.lesson, self.task, node))
    }

    /// Plays the moves until the task is solved. `None` if it never is.
    pub fn play_until_solved(&self, script: &[Move]) -> Option<Win> {
        let mut run = Run {
            game: self,
            sim: self.start.fork(),
            earlier: Vec::new(),
            moves: Vec::new(),
            mission: self.mission.clone(),
        };
        script.iter().try_for_each(|next| run.make(next)).break_value().flatten()
    }
}

/// The solution of a mission, including the events that it undoes.
fn mission_solution(task: &Task, mut run: Session) -> Vec<Move> {
    let start = run.history().cursor();
    let mut moves = Vec::new();
    for command in task.commands() {
        let before = run.history().cursor();
        if run.run(command.command.clone(), &mut |_| {}).is_err() {
            break;
        }
        moves.extend(moves_between(run.history(), before, run.history().cursor(), start));
    }
    moves
}

/// The moves that lead from one moment to another, in a task that begins at `start`.
fn moves_between(history: &History, from: MomentId, to: MomentId, start: MomentId) -> Vec<Move> {
    let (fork, later) = history.path_between(from, to);
    let mut moves = Vec::new();
    if fork != from {
        let kept = history.depth(fork).saturating_sub(history.depth(start)) as usize;
        moves.push(Move::BackTo { kept });
    }

    for moment in later.into_iter().filter_map(|id| history.moment(id)) {
        let has_waited = history.moment(moment.parent).map_or(0, |parent| parent.time) < moment.time;
        moves.push(if moment.is_scheduled && has_waited {
            Move::Step
        } else {
            Move::Command(moment.command.clone())
        });
    }
    moves
}

/// A run breaks off with a win, or without one once the goal's `avoid` condition holds.
type Flow = ControlFlow<Option<Win>>;

/// One attempt at a [`ReplayableTask`].
struct Run<'a> {
    game: &'a ReplayableTask<'a>,
    sim: Box<dyn Simulation>,
    /// The state before each event that has not been undone. Only a mission needs them.
    earlier: Vec<Box<dyn Simulation>>,
    moves: Vec<Move>,
    mission: Option<MissionProgress>,
}

impl Run<'_> {
    fn make(&mut self, next: &Move) -> Flow {
        self.count_move();
        let event = match next {
            Move::Command(command) => event_of(command, &*self.sim).and_then(Result::ok),
            Move::Random { seed } => self.random_event(&mut Rng::new(*seed)),
            Move::Step => return self.step(),
            Move::BackTo { kept } => return self.back_to(*kept),
            Move::DeliverAmong(group) => return self.deliver_among(*group),
        };
        event.map_or(Continue(()), |event| self.cause(&event))
    }

    fn count_move(&self) {
        let weight = 1 + self.sim.in_flight_count() / MESSAGES_PER_MOVE;
        self.game.moves_played.set(self.game.moves_played() + weight);
    }

    fn step(&mut self) -> Flow {
        let Some((event, time)) = self.sim.next_event() else { return Continue(()) };
        self.apply(&event, time, Move::Step)
    }

    fn back_to(&mut self, kept: usize) -> Flow {
        let Some(state) = self.earlier.get(kept) else { return Continue(()) };
        self.sim = state.fork();
        self.earlier.truncate(kept);
        if let Some(progress) = &mut self.mission {
            progress.go_back(self.sim.facts().step);
        }
        self.moves.push(Move::BackTo { kept });
        self.judge()
    }

    fn deliver_among(&mut self, group: NodeSet) -> Flow {
        for _ in 0..MAX_DELIVERIES {
            let flights = self.sim.messages_in_flight();
            let messages = flights.iter().map(|flight| &*flight.message);
            let inside =
                messages.filter(|message| group.contains(message.from()) && group.contains(message.to()));
            let oldest = inside
                .map(|message| Event::Deliver(message.id()))
                .find(|event| self.sim.check(event).is_ok());
            let Some(oldest) = oldest else { break };
            self.count_move();
            self.cause(&oldest)?;
        }
        Continue(())
    }

    /// Causes an event by hand, if the task allows that.
    fn cause(&mut self, event: &Event) -> Flow {
        let command = command_of(event, &*self.sim);
        let is_delivery = matches!(event, Event::Deliver(_));
        if !is_delivery && self.game.lesson.check_allowed(self.game.task_index, &command).is_err() {
            return Continue(());
        }
        self.apply(event, self.sim.time(), Move::Command(command))
    }

    fn apply(&mut self, event: &Event, time: u64, made: Move) -> Flow {
        let before = self.game.is_mission().then(|| self.sim.fork());
        if self.sim.apply(event, time).is_err() {
            return Continue(());
        }

        self.earlier.extend(before);
        self.moves.push(made);
        self.judge()
    }

    fn judge(&mut self) -> Flow {
        let task = self.game.task;
        let facts = self.sim.facts();
        if task.is_spoiled_in(&facts) {
            return Break(None);
        }

        let is_solved = match &mut self.mission {
            Some(progress) => {
                let first_step = facts.step - self.earlier.len() as u64;
                progress.check_up_to(facts.step, |step| {
                    self.earlier.get((step - first_step) as usize).unwrap_or(&self.sim).facts()
                });
                progress.is_solved()
            }
            None => task.is_solved_in(&facts),
        };
        if !is_solved {
            return Continue(());
        }
        Break(Some(Win {
            moves: std::mem::take(&mut self.moves),
            facts,
            fingerprint: self.sim.fingerprint(),
        }))
    }

    /// Picks the kind of event first, so that many messages in flight do not crowd out the other kinds.
    fn random_event(&self, rng: &mut Rng) -> Option<Event> {
        let (mut deliveries, mut drops, mut timeouts, mut faults) = (vec![], vec![], vec![], vec![]);
        for event in self.sim.enabled_events() {
            match event {
                Event::Deliver(message) => {
                    deliveries.push(event);
                    drops.push(Event::Drop(message));
                }
                Event::Drop(_) => drops.push(event),
                Event::Timeout(..) => timeouts.push(event),
                _ => faults.push(event),
            }
        }

        let node = self.game.random_node(rng);
        let sides = vec![NodeSet::from_iter([node]), self.sim.config().others(node).collect()];
        let links = vec![Event::Partition(PartitionGroups(sides)), Event::Heal(None)];

        let kinds = [deliveries, drops, timeouts, faults, links, self.requests(node)];
        let kind = rng.pick(&kinds)?;
        rng.pick(kind).cloned()
    }

    /// The requests that the learner can send to a node. The lab, where missions are played, also offers a new value.
    fn requests(&self, node: NodeId) -> Vec<Event> {
        let mut requests = vec![self.game.request_event(node)];
        if self.game.is_mission() {
            let default_command = self.sim.profile().default_command;
            let request_number = self.sim.clients().len() as usize + 1;
            requests.push(Event::Request(node, default_command(request_number).as_str().into()));
        }
        requests
    }
}
