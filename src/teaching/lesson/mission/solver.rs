//! Looks for a [`WinningScript`] to the next ending of a mission.
//!
//! The author gives one [`Solution`] for each ending. The search tries their suffixes, with the author's nodes and then
//! with the learner's in the same roles, and skips the commands that are impossible. It begins in the learner's state,
//! and then goes back through their run phase by phase. While the goal is missed, the learner has been told to go back, so
//! their state comes last. The limits count events, not time, so the result is the same on every machine.
//!
//! A way for the goal on the screen is preferred to one for the other ending. Finally, the way loses the restarts,
//! requests and timeouts that it can do without.

use super::MissionProgress;
use super::solution::{NodesByRole, Script, Solution, all_arriving};
use crate::model::Event;
use crate::session::Session;
use crate::sim::Simulation;
use crate::sim::history::{History, HistoryReader, MomentId};
use crate::sim::script::resolve::event_of;
use crate::sim::script::{MessageSelector, ScriptCommand};
use crate::teaching::lesson::format::Task;
use crate::teaching::lesson::solver::moves::heals_nothing;
use crate::util::tasks::{block_on, yield_now};
use std::mem::replace;

/// The number of events after which the search takes the start of the mission.
const MAX_EVENTS: usize = 8_000;
/// The number of steps that the search goes back before it takes the start.
const MAX_STEPS_BACK: usize = 200;
/// The number of arrivals after which a cluster is assumed never to settle.
const MAX_ARRIVALS: usize = 200;
const EVENTS_BETWEEN_PAUSES: usize = 20;

/// Moves that were seen to lead from a state of the learner's run to a new ending, without passing a miss.
#[derive(Clone, Debug)]
pub(crate) struct WinningScript {
    pub from: MomentId,
    /// The commands that have an effect.
    script: Script,
    /// Each event, with the index of the command that causes it. Letting all messages arrive causes several.
    steps: Vec<(Event, usize)>,
    /// The number of goals that were kept before that ending.
    kept_goals: usize,
    /// The index of the last goal of that ending.
    ending: usize,
}

/// What a way asks of the learner next.
#[derive(Clone, Debug)]
pub(crate) enum Suggestion {
    Move(Event),
    /// Let all messages arrive, beginning with this event.
    DeliverAll(Event),
    GoBack(MomentId),
}

impl WinningScript {
    /// Whether the way leads to another ending than the goal that the learner is working on.
    pub fn is_for_other_ending(&self, progress: &MissionProgress) -> bool {
        progress.last_goal_of_same_ending(progress.current_goal()) != self.ending
    }

    /// The next move, if the run has followed the way so far and its ending is still new.
    pub fn next_move(&self, history: &History, progress: &MissionProgress) -> Option<Suggestion> {
        let (event, command) = self.next_step(history, progress)?;
        let is_arrival = lets_all_arrive(&self.script[*command]);
        Some(if is_arrival { Suggestion::DeliverAll(event.clone()) } else { Suggestion::Move(event.clone()) })
    }

    fn next_step(&self, history: &History, progress: &MissionProgress) -> Option<&(Event, usize)> {
        if progress.goals_kept_after_undo() != self.kept_goals
            || !history.is_ancestor(self.from, history.cursor())
        {
            return None;
        }

        let (_, path) = history.path_between(self.from, history.cursor());
        let taken = path.iter().filter_map(|id| history.moment(*id)).map(|moment| &moment.event);
        let has_followed = taken.zip(&self.steps).all(|(own, (wanted, _))| is_same_move(own, wanted));
        self.steps.get(path.len()).filter(|_| has_followed)
    }

    /// The way from the end of the run with a substitute for its next command, if it still reaches its ending. Unless it
    /// `keeps_rest` of its commands, the substitute must reach that by itself.
    pub fn with_next_command(
        &self,
        substitute: ScriptCommand,
        keeps_rest: bool,
        run: &Session,
        progress: &MissionProgress,
    ) -> Option<WinningScript> {
        let (_, command) = self.next_step(run.history(), progress)?;
        let rest = if keeps_rest { &self.script[command + 1..] } else { &[] };
        let script = [&[substitute], rest].concat();

        let mut search = Search::new(progress.clone(), &[]);
        search.aim_at(self.ending);
        block_on(search.try_script(&Position::at_end_of(run), &script))
    }
}

/// Whether two events have the same effect. A partition may list its groups in any order.
pub(crate) fn is_same_move(one: &Event, other: &Event) -> bool {
    match (one, other) {
        (Event::Partition(one), Event::Partition(other)) => {
            one.0.len() == other.0.len() && one.0.iter().all(|group| other.0.contains(group))
        }
        _ => one == other,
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

    fn at_end_of(run: &Session) -> Position {
        Position { moment: run.history().cursor(), sim: run.cluster().fork(), time: run.now() }
    }
}

/// Starts a search from the learner's run, which `progress` has followed. `new_run` is at the start of the mission.
pub(crate) fn find_winning_script(
    task: &Task,
    new_run: Session,
    run: &Session,
    progress: &MissionProgress,
) -> impl Future<Output = Option<WinningScript>> + use<> {
    let history = run.history();
    let present = Position::at_end_of(run);
    let earlier = phase_starts(history, progress.start);
    let start = Position::new(progress.start, new_run.cluster().fork());
    let solutions = Solution::one_per_ending(task, new_run);
    let is_missed = progress.met_losing_condition(&run.facts()).is_some();
    let progress = progress.clone();

    async move {
        let mut search = Search::new(progress, &solutions);
        let way = if is_missed && let Some(way) = search.go_back(&earlier, &start).await {
            way
        } else if let Some(way) = search.try_present(&present).await {
            search.prefer_shown_goal(&present, way).await
        } else {
            search.go_back(&earlier, &start).await?
        };

        let from = [&present, &start].into_iter().chain(&earlier).find(|from| from.moment == way.from)?;
        Some(search.shortened(from, way).await)
    }
}

/// The states in which the last phases of the run began. Here, a phase is one event, or several on messages of one type.
fn phase_starts(history: &History, start: MomentId) -> Vec<Position> {
    let (_, path) = history.path_between(start, history.cursor());
    let skipped = path.len().saturating_sub(MAX_STEPS_BACK);
    let mut reader = HistoryReader::new(history, path[..skipped].last().copied().unwrap_or(start));

    let mut positions = Vec::new();
    let mut previous_kind = None;
    for id in &path[skipped..] {
        let Some(moment) = history.moment(*id) else { continue };
        let kind = match moment.command {
            ScriptCommand::Message(_, MessageSelector::Route { kind, .. }) => kind,
            _ => None,
        };
        if kind.is_none() || kind != previous_kind {
            positions.push(Position::new(moment.parent, reader.cluster().fork()));
        }
        previous_kind = kind;
        reader.move_to(history, *id);
    }
    positions
}

struct Search<'a> {
    /// The progress at the end of the learner's run.
    progress: MissionProgress,
    solutions: &'a [Solution],
    /// The number of events that were tried, including impossible ones.
    events: usize,
    /// The same for the learner's nodes in the author's roles. They count apart, so that they take no attempt away.
    recast_events: usize,
    /// The ending that a way must reach, if not just any new one.
    ending: Option<usize>,
}

impl<'a> Search<'a> {
    fn new(progress: MissionProgress, solutions: &'a [Solution]) -> Search<'a> {
        Search { progress, solutions, events: 0, recast_events: 0, ending: None }
    }

    /// Accepts only one ending from now on, and renews the limits.
    fn aim_at(&mut self, ending: usize) {
        self.ending = Some(ending);
        self.events = 0;
        self.recast_events = 0;
    }

    /// A way for the goal on the screen, or else the given one.
    async fn prefer_shown_goal(&mut self, present: &Position, way: WinningScript) -> WinningScript {
        if !way.is_for_other_ending(&self.progress) {
            return way;
        }
        self.aim_at(self.progress.last_goal_of_same_ending(self.progress.current_goal()));
        self.try_present(present).await.unwrap_or(way)
    }

    /// Tries the way without each of its restarts, requests and timeouts, from the last. The author's faults and
    /// deliveries stay, because they show what the mission is about.
    async fn shortened(&mut self, from: &Position, mut way: WinningScript) -> WinningScript {
        self.aim_at(way.ending);
        for index in (0..way.script.len()).rev() {
            let may_be_needless = matches!(
                way.script.get(index),
                Some(ScriptCommand::Event(Event::Restart(_) | Event::Request(..) | Event::Timeout(..)))
            );
            if may_be_needless && self.events <= MAX_EVENTS {
                let script = [&way.script[..index], &way.script[index + 1..]].concat();
                way = self.try_script(from, &script).await.unwrap_or(way);
            }
        }
        way
    }

    /// Going back costs the learner their moves, so their own state gets more attempts.
    async fn try_present(&mut self, present: &Position) -> Option<WinningScript> {
        if let Some(way) = self.try_suffixes(present, &[], self.solutions).await {
            return Some(way);
        }

        // The solution may deliver and drop the messages of other nodes than those that the learner has left running.
        let settled: Vec<Solution> =
            self.solutions.iter().filter_map(Solution::with_all_messages_delivered).collect();
        if let Some(way) = self.try_suffixes(present, &[], &settled).await {
            return Some(way);
        }

        let restarts: Script =
            present.sim.facts().down().iter().map(|node| Event::Restart(node).into()).collect();
        if !restarts.is_empty()
            && let Some(way) = self.try_suffixes(present, &restarts, self.solutions).await
        {
            return Some(way);
        }

        // The first attempt at an election may only catch up with the term.
        let doubled: Vec<Solution> = self.solutions.iter().map(Solution::repeated_twice).collect();
        self.try_suffixes(present, &restarts, &doubled).await
    }

    /// Tries the earlier states from the latest, except those with a miss. The start has no limit on events.
    async fn go_back(&mut self, earlier: &[Position], start: &Position) -> Option<WinningScript> {
        for position in earlier.iter().rev() {
            let is_missed = self.progress_at(position).met_losing_condition(&position.sim.facts()).is_some();
            if !is_missed && let Some(way) = self.try_suffixes(position, &[], self.solutions).await {
                return Some(way);
            }
        }
        for solution in self.solutions {
            if let Some(way) = self.try_script(start, &solution.script).await {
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
        solutions: &[Solution],
    ) -> Option<WinningScript> {
        // At the start, the hints and the lesson's texts speak of the same nodes.
        let cast = (from.moment != self.progress.start).then(|| NodesByRole::of_learner(&*from.sim));

        for solution in solutions {
            for first in (0..solution.script.len()).rev() {
                if self.events > MAX_EVENTS {
                    return None;
                }

                let suffix = &solution.script[first..];
                if let Some(way) = self.try_script(from, &[opening, suffix].concat()).await {
                    return Some(way);
                }

                let recast = cast.as_ref().map(|cast| solution.suffix_for_learner_nodes(first, cast));
                if let Some(recast) = recast.filter(|recast| recast != suffix)
                    && let Some(way) = self.try_recast_script(from, &[opening, &recast].concat()).await
                {
                    return Some(way);
                }
            }
        }
        None
    }

    /// Like [`Search::try_script`], within the limit for scripts with the learner's nodes.
    async fn try_recast_script(
        &mut self,
        from: &Position,
        script: &[ScriptCommand],
    ) -> Option<WinningScript> {
        if self.recast_events > MAX_EVENTS {
            return None;
        }

        let other_events = replace(&mut self.events, self.recast_events);
        let way = match self.try_script(from, script).await {
            Some(way) => {
                let way = self.with_fewer_offers(from, way).await;
                Some(self.sparing_bystanders(from, way).await)
            }
            None => None,
        };
        self.recast_events = replace(&mut self.events, other_events);
        way
    }

    /// The way with one offer for all arrivals in place of one for each message, if that reaches the same ending.
    async fn with_fewer_offers(&mut self, from: &Position, way: WinningScript) -> WinningScript {
        let script: Script = way.script.iter().map(all_arriving).collect();
        let simpler = self.try_script(from, &script).await;
        simpler.filter(|simpler| simpler.ending == way.ending).unwrap_or(way)
    }

    /// The way without the kills that it does not need. If the learner has already killed the author's victim, another
    /// node gets that role. The kill of a leader stays, or else the next timeout would depose a healthy one.
    async fn sparing_bystanders(&mut self, from: &Position, mut way: WinningScript) -> WinningScript {
        let leader = from.sim.facts().newest_leader().map(|leader| leader.id);
        for index in (0..way.script.len()).rev() {
            if let Some(ScriptCommand::Event(Event::Crash(victim))) = way.script.get(index)
                && Some(*victim) != leader
            {
                let script = [&way.script[..index], &way.script[index + 1..]].concat();
                let shorter = self.try_script(from, &script).await;
                way = shorter.filter(|shorter| shorter.ending == way.ending).unwrap_or(way);
            }
        }
        way
    }

    /// Plays a script on copies of the cluster and the progress, up to a new ending or a miss.
    async fn try_script(&mut self, from: &Position, script: &[ScriptCommand]) -> Option<WinningScript> {
        let mut sim = from.sim.fork();
        let mut progress = self.progress_at(from);
        let had_early_ending = progress.has_second_ending_early;
        let mut way = WinningScript {
            from: from.moment,
            script: Vec::new(),
            steps: Vec::new(),
            kept_goals: progress.goals_kept_after_undo(),
            ending: progress.last_goal_of_same_ending(progress.goals_reached),
        };

        for command in with_healing(script) {
            for index in 0.. {
                self.events += 1;
                if self.events.is_multiple_of(EVENTS_BETWEEN_PAUSES) {
                    yield_now().await;
                }

                let event = match command {
                    ScriptCommand::Settle if index == MAX_ARRIVALS => return None,
                    ScriptCommand::Settle => sim.oldest_message_event(),
                    ScriptCommand::AtEachNode(events) => events.get(index).cloned(),
                    _ => event_of(command, &*sim).and_then(Result::ok),
                };
                let Some(event) = event.filter(|event| !heals_nothing(event, &*sim)) else { break };
                if sim.apply(&event, from.time).is_err() {
                    break;
                }
                if index == 0 {
                    way.script.push(command.clone());
                }
                way.steps.push((event, way.script.len() - 1));

                let facts = sim.facts();
                if progress.reaches_ending(&facts) {
                    if progress.has_second_ending_early != had_early_ending {
                        way.ending = progress.conditions.len() - 1;
                    }
                    return self.ending.is_none_or(|wanted| wanted == way.ending).then_some(way);
                }
                if progress.met_losing_condition(&facts).is_some() {
                    return None;
                }
                if !lets_all_arrive(command) {
                    break;
                }
            }
        }
        None
    }

    fn progress_at(&self, position: &Position) -> MissionProgress {
        let mut progress = self.progress.clone();
        progress.go_back(position.sim.step_count());
        progress
    }
}

/// In a way, `AtEachNode` lists the arrivals of a `settle` in another order.
fn lets_all_arrive(command: &ScriptCommand) -> bool {
    matches!(command, ScriptCommand::Settle | ScriptCommand::AtEachNode(_))
}

/// A partition replaces all cuts, but the menu's "Isolate" keeps the others. So a way heals the network first.
fn with_healing(script: &[ScriptCommand]) -> Vec<&ScriptCommand> {
    static HEAL: ScriptCommand = ScriptCommand::Event(Event::Heal(None));
    let mut commands = Vec::new();
    for command in script {
        if matches!(command, ScriptCommand::Event(Event::Partition(_))) {
            commands.push(&HEAL);
        }
        commands.push(command);
    }
    commands
}
