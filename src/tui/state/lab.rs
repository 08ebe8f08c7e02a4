//! The state of the lab: a run, and what is selected and shown of it.
//!
//! The lab is the screen on which the user steps through a run of a cluster and injects faults. The run's history is a
//! tree, because the user can go back and try something else, and a *moment* is a node of that tree. [`Facts`] are the
//! state of the cluster at one moment, in a form that is the same for every protocol.
//!
//! The [`Session`] owns the run. Everything that is derived from its current step is cached in [`Lab`], so that drawing
//! a frame needs no replay. The submodules answer questions about the lab, and `update::lab` changes it.

use super::action::Action;
use super::pane::{Pane, Panes, Target};
use crate::account::Account;
use crate::diagram::contents::ShownMessage;
use crate::diagram::overview::RecentMessages;
use crate::diagram::{Diagram, Show, recap::Recap};
use crate::history::{History, MomentId};
use crate::lesson::Lesson;
use crate::model::overview::Overview;
use crate::model::{Activity, AnyInFlight, Event, Facts, NodeId, PictureSlot, UiText};
use crate::search::exact::{ExactOutlook, Inexact};
use crate::search::{Background, Outlook, Report};
use crate::session::clients::attempts::AttemptRow;
use crate::session::export::SavedPosition;
use crate::session::multi_step::MultiStepCommand;
use crate::session::{Session, Stop};
use crate::sim::script::ScriptCommand;
use crate::sim::{Simulation, Step};
use crate::storage::journal::Journal;
use crate::why::{Findings, Past};
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

pub mod algorithm;
mod experiments;
mod guidance;
pub mod inspector;
pub mod mission;
pub mod motion;
mod narration;
pub(crate) mod network;
pub mod next_events;
mod outlook;
pub mod phases;
pub(crate) mod playback;
pub mod requests;
pub mod sequence;
pub(crate) mod summary;
pub mod tree;
pub(crate) mod undo;
pub mod what_if;

/// A message that the lab shows until the next action.
#[derive(Debug)]
pub enum Notice {
    Info(UiText),
    /// The sentences about a round that has stalled.
    Stall(Vec<UiText>),
    /// The learner has met the conditions of the lesson's task.
    Success(UiText),
    /// Announces the next goal of a mission. Keys are between backticks.
    GoalReached(String),
    /// A hint for the current goal, in the same notation.
    GoalHint(String),
    /// A command failed, or an `expect` is false.
    Stopped(Stop),
    /// The output of `show`.
    Text(String),
}

/// The state of playback, in which events happen by themselves at a steady pace.
#[derive(Debug, Default)]
pub struct Clock {
    pub playing: bool,
    /// Whether this run has ever been played. If so, it counts as paused while it is not playing.
    pub has_played: bool,
    /// Whether playback continues without automatic writes.
    pub is_writing_off: bool,
    /// The number of levels by which playback is faster than usual.
    pub speed: isize,
    /// Real time since the last event of the schedule.
    pub since_event: Duration,
    /// Real time since the progress of a search was last shown.
    pub since_redraw: Duration,
    /// What moves on the map until the next event.
    pub motion: motion::Motion,
    /// What comes next, while playback goes by phase.
    pub(crate) next_beat: Option<playback::Beat>,
    /// Whether the automatic client has let an expired timer go first since its last write.
    pub(crate) has_yielded: bool,
    /// Whether animations are disabled.
    pub is_still: bool,
}

/// The script commands of a lab: those that have run, the one that is running, and those that wait.
#[derive(Debug, Default)]
pub struct CommandQueue {
    /// Records the commands, so that the run can be resumed.
    pub journal: Journal,
    /// The commands that were typed, for the arrow keys of the prompt.
    pub history: Vec<String>,
    /// Pasted commands not yet run.
    pub pending: VecDeque<String>,
    /// A long command in progress.
    pub running: Option<(MultiStepCommand, CommandStart)>,
}

/// A command as it was typed, and the state before it ran.
#[derive(Debug)]
pub struct CommandStart {
    pub line: String,
    /// The step that was shown, as [`Lab::origin`] gives it.
    pub origin: (MomentId, usize),
    /// The position up to which the run is stored.
    pub saved: SavedPosition,
}

/// A search for a state in which a condition holds.
#[derive(Debug)]
pub struct SearchTask {
    /// The condition.
    pub text: String,
    /// The step from which the search started.
    pub moment: MomentId,
    pub elapsed: Duration,
    pub report: Report,
    /// Whether the search is expected to find nothing, because no bug is injected.
    pub expects_no_result: bool,
    /// The search while it runs; dropping it stops it.
    pub search: Option<Background<Report>>,
}

impl SearchTask {
    pub fn has_found(&self) -> bool {
        !self.report.lines.is_empty()
    }
}

/// The state of the pane that shows what can still happen.
#[derive(Debug, Default)]
pub struct OutlookPane {
    /// The exact outlook or the reason why there is none, with the [origin](Lab::origin) that it belongs to.
    pub exact: Option<((MomentId, usize), Result<ExactOutlook, Inexact>)>,
    /// The bounded search, if there is no exact outlook.
    pub cached: Option<CachedOutlook>,
    pub selected: usize,
}

/// The results so far of a bounded search for all outcomes.
#[derive(Debug)]
pub struct CachedOutlook {
    /// The step from which the search started, as [`Lab::origin`] gives it.
    pub origin: (MomentId, usize),
    pub outlook: Outlook,
    pub is_over: bool,
    /// The search. Dropping it stops it.
    pub search: Background<Outlook>,
}

/// The relation of another event to the explained one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Cause,
    /// The other event supports the answer to a question.
    Evidence,
    Effect,
}

/// A link from an explanation to another event.
#[derive(Clone, Debug)]
pub struct Related {
    pub relation: Relation,
    /// The number of that event on the path.
    pub number: u64,
    pub moment: MomentId,
    /// What connects the two events.
    pub what: Vec<UiText>,
    /// The account of that event, if it is evidence.
    pub(crate) account: Option<Account>,
}

/// An explained event with its causes and effects, or an answer without an event.
#[derive(Clone, Debug, Default)]
pub struct Explained {
    pub question: Option<UiText>,
    pub answer: Vec<UiText>,
    pub moment: Option<MomentId>,
    /// The explained step, or `None` at the start of the run.
    pub step: Option<Arc<Step>>,
    /// The account of that step, once its links are known.
    pub(crate) account: Option<Account>,
    pub links: Vec<Related>,
}

impl Explained {
    /// Explains an event. All links to the same event are joined.
    pub fn of(number: u64, past: &mut Past<'_>) -> Explained {
        let causes = past.causes(number);
        let effects = past.effects(number);

        let mut explained =
            Explained { moment: Some(past.id(number)), step: past.step(number), ..Explained::default() };
        explained.account = past.account(number);
        for link in causes {
            explained.add_link(Relation::Cause, link.cause, link.what, past);
        }
        for link in effects {
            explained.add_link(Relation::Effect, link.effect, link.what, past);
        }
        explained
    }

    /// Adds a link to the event with this number, or adds the text to such a link if there is one.
    fn add_link(&mut self, relation: Relation, number: u64, text: UiText, past: &Past<'_>) {
        match self.links.iter_mut().find(|link| link.relation == relation && link.number == number) {
            Some(link) => link.what.push(text),
            None => {
                let moment = past.id(number);
                self.links.push(Related { relation, number, moment, what: vec![text], account: None });
            }
        }
    }

    /// An answer, with links to its evidence. An answer without sentences is shown as the explanation of its most
    /// important step.
    pub fn answered(question: UiText, answer: Findings, past: &mut Past<'_>) -> Explained {
        let Findings { says: sentences, moments: steps, .. } = answer;
        let (main_step, evidence) = match steps.split_first() {
            Some((&first, others)) if sentences.is_empty() => (Explained::of(first, past), others),
            _ => (Explained::default(), steps.as_slice()),
        };

        let mut links = evidence_links(evidence, past);
        links.extend(main_step.links);
        Explained { question: Some(question), answer: sentences, links, ..main_step }
    }
}

/// Links to the steps with these numbers, the oldest first.
fn evidence_links(steps: &[u64], past: &mut Past<'_>) -> Vec<Related> {
    // The start of the run has the number 0, and is not an event.
    let mut numbers: Vec<u64> = steps.iter().copied().filter(|number| *number > 0).collect();
    numbers.sort_unstable();

    let mut links = Vec::new();
    for number in numbers {
        let moment = past.id(number);
        let account = past.account(number);
        links.push(Related { relation: Relation::Evidence, number, moment, what: Vec::new(), account });
    }
    links
}

/// The contents of the explanation pane, and the explanations visited before.
#[derive(Debug, Default)]
pub struct Explanation {
    pub explained: Explained,
    /// The index of the selected link.
    pub selected: Option<usize>,
    /// Earlier explanations, the oldest first.
    pub back_stack: Vec<Explained>,
}

impl Explanation {
    /// Explains the current step, still without links.
    pub fn of(history: &History) -> Explanation {
        let explained = match history.last() {
            Some(step) => {
                Explained { moment: Some(history.cursor()), step: Some(step.clone()), ..Explained::default() }
            }
            None => Explained::default(),
        };
        Explanation { explained, ..Explanation::default() }
    }

    /// Adds the causes and effects of the current step. Finding them takes replays, so it waits until the pane opens.
    pub fn add_links(&mut self, history: &History) {
        if self.back_stack.is_empty()
            && let Some(step) = history.last()
        {
            self.explained = Explained::of(step.number, &mut Past::new(history));
        }
    }
}

/// The diagram for a map: roles, links and messages, but no logs.
pub fn map_diagram(facts: &Facts) -> Diagram {
    map_diagram_reusing(facts, Vec::new())
}

/// Like [`map_diagram`], but takes over the labels of the messages that the map showed one step earlier.
pub(crate) fn map_diagram_reusing(facts: &Facts, earlier_messages: Vec<ShownMessage>) -> Diagram {
    let mut show = Show { clients: false, ..Show::all(facts.profile, facts.config.nodes) };
    // A node on the map has room for only one field, such as its term.
    show.fields.retain(|field| field.spot == PictureSlot::Card);
    show.fields.truncate(1);

    let mut diagram = Diagram::reusing_labels(facts, &show, earlier_messages);
    for (card, node) in diagram.cards.iter_mut().zip(&facts.nodes) {
        card.status = Some(node.status);
    }
    diagram
}

/// The node that is selected at first: the leader, or else a candidate or proposer, or else a running node.
pub(crate) fn most_active_node(facts: &Facts) -> NodeId {
    let contender = facts.nodes.iter().rfind(|node| node.activity() == Activity::Asks);
    let running = facts.nodes.iter().find(|node| node.up);
    facts.newest_leader().or(contender).or(running).map_or(NodeId::FIRST, |node| node.id)
}

/// A run with everything that the lab shows of it.
#[derive(Debug)]
pub struct Lab {
    pub session: Session,
    /// The number of runs that the session had started at the last refresh. A change means a new run.
    pub start: usize,
    /// The state of the cluster at the current step.
    pub facts: Arc<Facts>,
    /// The lesson and the index of its task, if the task restricts the commands.
    pub task: Option<(Arc<Lesson>, usize)>,
    /// Set if that task is a mission.
    pub mission: Option<mission::MissionStatus>,
    /// The current step. The fields from here to `unused_value` are computed from it by `refresh`.
    pub moment: MomentId,
    /// The facts before that step.
    pub facts_before: Option<Arc<Facts>>,
    /// The messages of the last steps, from which the overview is computed.
    pub(crate) recent_messages: RecentMessages,
    /// The round tracker and the node table.
    pub overview: Overview,
    /// The latest attempts of clients, oldest first.
    pub(crate) requests: Vec<AttemptRow>,
    /// The map.
    pub diagram: Diagram,
    pub(crate) narration: narration::Narration,
    /// The History list.
    pub recap: Recap,
    /// What to try next.
    pub hint: Option<UiText>,
    /// The first client command that was not used before on this path.
    pub unused_value: String,
    /// The selected node, on which keys such as `k` act.
    pub node: NodeId,
    /// Whether the user has selected the node. Otherwise the selection follows the leader.
    pub node_pinned: bool,
    /// Whether a node was selected last. If so, the effect of crashing it is previewed.
    pub previews_node: bool,
    /// The selected message or timer; `None` for the next scheduled one.
    pub selected_event: Option<Target>,
    pub sequence: sequence::SequenceView,
    pub algorithm: algorithm::AlgorithmPane,
    pub inspector: inspector::Inspector,
    pub panes: Panes,
    pub clock: Clock,
    pub phases: phases::Phases,
    pub(crate) undo_stack: undo::UndoStack,
    pub(crate) branches: undo::ShownBranches,
    pub commands: CommandQueue,
    /// The contents of the pane with the full explanation.
    pub explanation: Explanation,
    pub search_task: Option<SearchTask>,
    pub outlook_pane: OutlookPane,
    pub verdicts: Option<what_if::Verdicts>,
    /// The failing run that `g` has opened.
    pub(crate) watched: Option<what_if::WatchedRun>,
    /// Set while `g` waits for the search. The flag says whether the algorithm has room beside the cluster.
    pub(crate) queued_watch: Option<bool>,
    /// Whether a menu, a prompt or the help is open over the lab, and takes its keys.
    pub is_covered: bool,
    pub notice: Option<Notice>,
    /// An action that a command has requested, such as opening an overlay.
    pub pending_action: Option<Action>,
    /// The subject of the run, shown on top instead of the state of the cluster.
    pub title: Vec<UiText>,
}

impl Lab {
    /// Opens a lab at the current step of a session.
    pub fn new(session: Session, journal: Journal) -> Lab {
        let facts = Arc::new(session.facts());
        let side = session.twin().map(|_| Pane::Beside);
        let mut lab = Lab {
            node: most_active_node(&facts),
            explanation: Explanation::of(session.history()),
            moment: 0,
            facts_before: None,
            recent_messages: RecentMessages::default(),
            overview: Overview::default(),
            requests: Vec::new(),
            diagram: map_diagram(&facts),
            narration: narration::Narration::default(),
            recap: Recap::default(),
            hint: None,
            unused_value: String::new(),
            task: None,
            mission: None,
            node_pinned: false,
            previews_node: false,
            selected_event: None,
            sequence: sequence::SequenceView::default(),
            algorithm: algorithm::AlgorithmPane::default(),
            inspector: inspector::Inspector::default(),
            clock: Clock::default(),
            phases: phases::Phases::default(),
            undo_stack: undo::UndoStack::default(),
            branches: undo::ShownBranches::of(session.history()),
            search_task: None,
            verdicts: None,
            watched: None,
            queued_watch: None,
            is_covered: false,
            outlook_pane: OutlookPane::default(),
            notice: None,
            pending_action: None,
            title: Vec::new(),
            start: session.starts(),
            session,
            facts,
            panes: Panes { focus: side.unwrap_or_default(), side, ..Panes::default() },
            commands: CommandQueue { journal, ..CommandQueue::default() },
        };

        lab.follow_history(None);
        lab.hint = lab.suggestion();
        lab
    }

    /// Whether a message will arrive when it is due.
    pub fn arrives(&self, flight: &AnyInFlight) -> bool {
        self.facts.can_arrive(flight)
    }

    /// Whether the link and the receiver of a message work, even if the message is held.
    pub(crate) fn is_reachable(&self, flight: &AnyInFlight) -> bool {
        let message = flight.message();
        self.facts.arrives(message.from(), message.to())
    }

    pub(crate) fn is_selected_up(&self) -> bool {
        self.facts.node(self.node).is_some_and(|node| node.up)
    }

    /// The node that `r` restarts: the selected one or, if that is running, the first one that is down.
    pub(crate) fn restart_target(&self) -> NodeId {
        let is_running = self.facts.node(self.node).is_some_and(|node| node.up && !node.paused);
        if !is_running {
            return self.node;
        }
        let down = self.facts.nodes.iter().find(|node| !node.up);
        down.map_or(self.node, |node| node.id)
    }

    /// Whether the protocol has bugs to inject.
    pub(crate) fn has_bugs(&self) -> bool {
        self.facts.profile.bugs().next().is_some()
    }

    /// A value for a client's request: the first one that was not used before on this path.
    pub fn next_value(&self) -> String {
        self.unused_story_value().unwrap_or_else(|| self.unused_value.clone())
    }

    /// The name of the current branch.
    pub fn branch(&self) -> String {
        self.session.history().branch().name.clone()
    }

    /// The effect that an event would have; `None` if it is impossible.
    pub fn preview(&self, event: &Event) -> Option<(Step, Box<dyn Simulation>)> {
        let mut sim = self.session.present().fork();
        let step = sim.apply(event, sim.time()).ok()?;
        Some((step, sim))
    }

    /// Whether `esc` closes something before it leaves the lab.
    pub fn is_anything_open(&self) -> bool {
        self.has_open_pane()
            || self.clock.playing
            || self.panes.sequence
            || self.panes.inspector
            || self.panes.timeline
    }

    /// Whether the timeline is what `esc` would close.
    pub(crate) fn is_timeline_closed_next(&self) -> bool {
        let has_other_use = self.has_open_pane()
            || self.clock.playing
            || self.panes.sequence
            || self.panes.inspector
            || self.is_covered;
        self.panes.timeline && !has_other_use
    }

    /// Whether a search or a side pane is open, or the focus has left the list of pending events.
    pub fn has_open_pane(&self) -> bool {
        self.search_task.is_some() || self.panes.side.is_some() || self.panes.focus != Pane::Next
    }

    /// Whether a long command is in progress.
    pub fn is_running(&self) -> bool {
        self.commands.running.is_some()
    }

    /// Why the lesson forbids a command, if it does.
    pub fn forbidden(&self, command: &ScriptCommand) -> Option<UiText> {
        let (lesson, task) = self.task.as_ref()?;
        lesson.allows(*task, command).err()
    }

    /// Identifies the current step across runs: its moment, and the number of runs that the session has started.
    pub fn origin(&self) -> (MomentId, usize) {
        (self.session.history().cursor(), self.session.starts())
    }
}
