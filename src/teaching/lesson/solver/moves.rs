//! The moves that an exercise offers: deliveries, the kinds of event in its solution, and those in its `allow`.
//!
//! Moves are named by the verbs of script commands, such as `crash`, or `fire` for a timeout. They determine the bounds
//! of a search for a solution: if the author's solution crashes no node, neither does the search.

use super::Exercise;
use crate::model::{Command, Event, MAX_NODES, NodeId, NodeSet};
use crate::search::{Bounds, Granularity};
use crate::sim::Simulation;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::format::{Lesson, Task};
use crate::teaching::lesson::playthrough::verb_of;

/// The verbs whose events the model checker generates.
const SEARCHED_VERBS: [&str; 7] = ["deliver", "settle", "drop", "fire", "crash", "restart", "request"];
/// What a learner's client asks for in a lesson that has no request.
const DEFAULT_REQUEST: &str = "x=1";
/// The difference between the amounts that a learner's deposit may get.
const AMOUNT_STEP: usize = 10;

/// The script verbs of an exercise.
#[derive(Debug)]
pub(super) struct MoveKinds {
    verbs: Vec<String>,
}

impl MoveKinds {
    pub fn of(exercise: &Exercise) -> MoveKinds {
        let task = exercise.task();
        let listed = task.allowed_verbs.iter().map(|verb| verb.to_string());
        let verbs = solution_verbs(task).chain(listed).filter(|verb| verb != "expect");
        MoveKinds { verbs: verbs.collect() }
    }

    /// All moves that the task allows and the model checker knows, whether or not its solution needs them.
    pub fn allowed_in(exercise: &Exercise) -> MoveKinds {
        let verbs = SEARCHED_VERBS.into_iter().filter(|verb| exercise.task().allows_verb(verb));
        MoveKinds { verbs: verbs.map(String::from).collect() }
    }

    pub fn has_verb(&self, verb: &str) -> bool {
        self.verbs.iter().any(|known| known == verb)
    }

    /// Whether the model checker knows every kind of move.
    pub fn are_all_known_to_checker(&self) -> bool {
        self.verbs.iter().all(|verb| SEARCHED_VERBS.contains(&verb.as_str()))
    }

    /// Bounds that cover every run of these moves except for dropped messages, if the runs are finitely many. Timeouts
    /// and requests can be repeated forever, each time with a new result.
    pub fn exhaustive_bounds(&self) -> Option<Bounds> {
        if !self.are_all_known_to_checker() || self.has_verb("fire") || self.has_verb("request") {
            return None;
        }
        let timeouts = 0;
        Some(Bounds { granularity: Granularity::Message, drops: Some(0), ..self.bounds(timeouts) })
    }

    /// Bounds that allow these moves, with at most one request and one heartbeat. Each node may time out this often.
    pub fn bounds(&self, timeouts: u64) -> Bounds {
        // A bound of `None` means that there is no limit.
        Bounds {
            // A request may go to any node.
            request_targets: NodeSet::full(MAX_NODES),
            restarts: self.has_verb("restart"),
            requests: self.limit_for("request", 1),
            timeouts: self.limit_for("fire", timeouts),
            heartbeats: self.limit_for("fire", 1),
            crashes: if self.has_verb("crash") { None } else { Some(0) },
            duplicates: Some(0),
            late_messages: Some(0),
            ..Bounds::default()
        }
    }

    /// The bound that allows `max` events with this verb if the exercise has the verb, and otherwise none.
    fn limit_for(&self, verb: &str, max: u64) -> Option<u64> {
        Some(if self.has_verb(verb) { max } else { 0 })
    }
}

/// Whether the model checker generates events of this kind.
pub(super) fn is_searched(event: &Event) -> bool {
    matches!(
        event,
        Event::Deliver(_) | Event::Drop(_) | Event::Timeout(..) | Event::Crash(_) | Event::Restart(_)
    )
}

/// The simulation also heals a network that is whole, but no key does that, and no hint should ask for it.
pub(crate) fn heals_nothing(event: &Event, sim: &dyn Simulation) -> bool {
    matches!(event, Event::Heal(_)) && !sim.facts().has_cuts()
}

/// The verb of the key that causes an event in a lesson, other than a delivery. One key both cuts and heals.
pub(crate) fn verb_of_event(event: &Event) -> Option<&'static str> {
    match event {
        Event::Drop(_) => Some("drop"),
        Event::Timeout(..) => Some("fire"),
        Event::Crash(_) => Some("crash"),
        Event::Restart(_) => Some("restart"),
        Event::Request(..) => Some("request"),
        Event::Partition(_) | Event::Heal(None) => Some("cut"),
        _ => None,
    }
}

/// The first word of each command of a task's solution.
pub(crate) fn solution_verbs(task: &Task) -> impl Iterator<Item = String> {
    task.commands().map(|line| verb_of(&line.command))
}

/// The command of a learner's request to a node. It comes from the task's solution, preferably from a request to this
/// node, and otherwise from another task.
pub(crate) fn request_value(lesson: &Lesson, task: &Task, node: NodeId) -> Command {
    if let Some(command) = requested_in(task, node) {
        return command;
    }
    match lesson.tasks.iter().find_map(|task| requested_in(task, node)) {
        Some(borrowed) => with_new_amount(&borrowed, lesson).unwrap_or(borrowed),
        None => DEFAULT_REQUEST.into(),
    }
}

/// A deposit with an amount that the lesson does not use, so that it cannot be mistaken for one that a goal names.
fn with_new_amount(deposit: &Command, lesson: &Lesson) -> Option<Command> {
    let (key, amount) = deposit.as_str().split_once("+=").filter(|_| !deposit.as_str().contains(' '))?;
    let amount: u32 = amount.parse().ok()?;

    let is_used = |command: &Command| {
        let mut lines = lesson.commands().map(|command| &command.command);
        lines.any(|line| matches!(line, ScriptCommand::Event(Event::Request(_, used)) if used == command))
    };
    let amounts = (u64::from(amount)..).step_by(AMOUNT_STEP);
    amounts.map(|amount| Command::from(format!("{key}+={amount}"))).find(|command| !is_used(command))
}

/// The command of the task's first request to the preferred node, or else that of its last request.
fn requested_in(task: &Task, preferred: NodeId) -> Option<Command> {
    let mut last = None;
    for line in task.commands() {
        if let ScriptCommand::Event(Event::Request(node, command)) = &line.command {
            if *node == preferred {
                return Some(command.clone());
            }
            last = Some(command.clone());
        }
    }
    last
}
