//! The history of a run, as a tree of moments.
//!
//! A *moment* is the state after an event. Moments are numbered in order of creation across the whole tree; 0
//! is the initial state. Going back erases nothing: a new event in the past starts a named branch.
//!
//! The history stores only events, plus a copy of the cluster (a *keyframe*) at regular intervals. A jump
//! replays the events since the last keyframe, so it costs the same at moment 100,000 as at moment 100.
//!
//! The *depth* of a moment is the number of events that lead to it. Here, moment 4 has depth 2:
//!
//! ```text
//! 0 ── 1 ── 2 ── 3    main
//!       ╰── 4 ── 5    branch-2, which forks from moment 1
//! ```

use crate::model::{Backup, Clients, Datum, Event, NodeId, UiText};
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::{self, command_of};
use crate::sim::{Refusal, Simulation, Step};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) mod bookmark;
pub mod causality;
pub(crate) mod commands;
pub mod reader;
pub mod timeline;

pub use reader::HistoryReader;
use timeline::{Activities, EventSummary, Timeline};

/// The number of steps between keyframes, and so the most events that a jump replays.
const KEYFRAME_INTERVAL: u64 = 32;

/// The maximum number of moments in a run: 450 MB with three nodes, 700 MB with nine. It is lower in unit
/// tests so that they can reach it.
pub const MAX_MOMENTS: usize = if cfg!(test) { 20_000 } else { 1_000_000 };

/// Why replaying an event cannot fail.
const DETERMINISTIC: &str = "an event that was possible once is possible again in the same state";

/// The number of a moment in a [`History`]. 0 is the initial state.
pub type MomentId = usize;

/// The moment of the initial state.
const START: MomentId = 0;
/// The index of the branch `main`, which every history begins with.
const MAIN_BRANCH: usize = 0;
const MAIN_BRANCH_NAME: &str = "main";
/// What precedes the number in the name of a branch that the user has not named.
const DEFAULT_BRANCH_PREFIX: &str = "branch-";

/// An event and its position in the history tree.
#[derive(Clone, Debug)]
pub struct Moment {
    /// The previous moment.
    pub parent: MomentId,
    /// The index of the branch on which the moment was created.
    pub branch: usize,
    /// The event that led to this moment.
    pub event: Event,
    /// The script command for the event, without message numbers.
    pub command: ScriptCommand,
    /// Whether the scheduler chose the event, rather than the user.
    pub is_scheduled: bool,
    /// The virtual time of the event, in milliseconds.
    pub time: u64,
    /// The step number: the number of events on the path from the start.
    pub step: u64,
    /// The summary of the event.
    pub summary: EventSummary,
}

/// A named path through the history tree.
#[derive(Clone, Debug)]
pub struct Branch {
    /// The name that `switch` takes.
    pub name: String,
    /// The moment at which the branch forks from its parent.
    pub fork_point: MomentId,
    /// The newest moment of the branch.
    pub tip: MomentId,
    /// The moments that were created on this branch, in order.
    own_moments: Vec<MomentId>,
}

impl Branch {
    /// Whether nobody has chosen its name.
    #[cfg(feature = "screen")]
    pub(crate) fn has_default_name(&self) -> bool {
        self.name.strip_prefix(DEFAULT_BRANCH_PREFIX).is_some_and(|number| number.parse::<usize>().is_ok())
    }
}

/// All moments and branches of a run, with a cursor at the current moment.
#[derive(Debug)]
pub struct History {
    /// The moments after the start. Moment `n` has index `n - 1`.
    moments: Vec<Moment>,
    branches: Vec<Branch>,
    /// The index of each branch, by its name.
    branch_indexes: BTreeMap<String, usize>,
    /// Copies of the cluster: at the start, and at every moment whose depth is a multiple of [`KEYFRAME_INTERVAL`].
    keyframes: BTreeMap<MomentId, Box<dyn Simulation>>,
    /// The activity of each node at the start.
    initial_activities: Activities,
    initial_leader: Option<NodeId>,
    /// The cluster at the current moment.
    present: Box<dyn Simulation>,
    cursor: MomentId,
    /// The index of the current branch.
    branch: usize,
    /// The step that led to the current moment.
    last_step: Option<Arc<Step>>,
}

impl History {
    /// Starts a history at the given state, with one branch named `main`.
    pub fn new(present: Box<dyn Simulation>) -> History {
        History {
            moments: Vec::new(),
            branches: vec![Branch {
                name: MAIN_BRANCH_NAME.into(),
                fork_point: START,
                tip: START,
                own_moments: Vec::new(),
            }],
            branch_indexes: BTreeMap::from([(MAIN_BRANCH_NAME.into(), MAIN_BRANCH)]),
            keyframes: BTreeMap::from([(START, present.fork())]),
            initial_activities: timeline::activities(&*present),
            initial_leader: timeline::newest_to_lead(&*present),
            present,
            cursor: START,
            branch: MAIN_BRANCH,
            last_step: None,
        }
    }

    /// The cluster at the current moment.
    pub fn cluster(&self) -> &dyn Simulation {
        &*self.present
    }

    /// The client requests and replies up to the current moment.
    pub fn clients(&self) -> &Arc<Clients> {
        self.present.clients()
    }

    /// The current moment.
    pub fn cursor(&self) -> MomentId {
        self.cursor
    }

    /// The step that led to the current moment; `None` at the start.
    pub fn last_step(&self) -> Option<&Arc<Step>> {
        self.last_step.as_ref()
    }

    /// The number of moments, excluding the start. This is also the highest moment number.
    pub fn len(&self) -> usize {
        self.moments.len()
    }

    /// Whether no event has happened yet.
    pub fn is_empty(&self) -> bool {
        self.moments.is_empty()
    }

    /// Looks up a moment. Returns `None` for the start and for unknown numbers.
    pub fn moment(&self, id: MomentId) -> Option<&Moment> {
        self.moments.get(id.checked_sub(1)?)
    }

    /// All branches, in order of creation.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// The current branch.
    pub fn branch(&self) -> &Branch {
        &self.branches[self.branch]
    }

    /// The index of the current branch in [`History::branches`].
    pub fn branch_index(&self) -> usize {
        self.branch
    }

    /// The number of events on the path from the start to a moment.
    pub fn depth(&self, id: MomentId) -> u64 {
        self.moment(id).map_or(0, |moment| moment.step)
    }

    /// The branch on which a moment was created. The start belongs to the first.
    pub fn branch_of(&self, id: MomentId) -> usize {
        self.moment(id).map_or(MAIN_BRANCH, |moment| moment.branch)
    }

    /// The moment at this depth that was created on the branch itself, if there is one.
    pub fn moment_created_on(&self, branch: usize, depth: u64) -> Option<MomentId> {
        let branch = self.branches.get(branch)?;
        let first_own_depth = self.depth(branch.fork_point) + 1;
        let index = depth.checked_sub(first_own_depth)?;
        branch.own_moments.get(usize::try_from(index).ok()?).copied()
    }

    /// The moment at this depth on the path to a branch's newest moment.
    pub fn moment_at(&self, mut branch: usize, depth: u64) -> Option<MomentId> {
        // A moment before the fork belongs to an ancestor of the branch.
        loop {
            let from = self.branches.get(branch)?.fork_point;
            match depth.cmp(&self.depth(from)) {
                Ordering::Greater => return self.moment_created_on(branch, depth),
                Ordering::Equal => return Some(from),
                Ordering::Less => branch = self.branch_of(from),
            }
        }
    }

    /// The last moment that two branches share.
    pub fn fork_point(&self, first: usize, second: usize) -> MomentId {
        let first_length = self.depth(self.branches[first].tip);
        let second_length = self.depth(self.branches[second].tip);

        // Binary search: the branches have the same moment at `shared_depth`, and not at `split_depth`.
        let mut shared_depth = 0;
        let mut split_depth = first_length.min(second_length) + 1;
        while split_depth - shared_depth > 1 {
            let middle = shared_depth.midpoint(split_depth);
            if self.moment_at(first, middle) == self.moment_at(second, middle) {
                shared_depth = middle;
            } else {
                split_depth = middle;
            }
        }
        self.moment_at(first, shared_depth).unwrap_or(START)
    }

    /// The moments on the path to `to`, excluding the start and including `to`.
    pub fn path(&self, to: MomentId) -> Vec<MomentId> {
        let mut path = Vec::new();
        let mut id = to;
        while id != START {
            path.push(id);
            id = self.moment(id).map_or(START, |moment| moment.parent);
        }

        path.reverse();
        path
    }

    /// Whether `earlier` is on the path to `later`, or is that moment itself.
    pub(crate) fn is_ancestor(&self, earlier: MomentId, later: MomentId) -> bool {
        let depth = self.depth(earlier);
        depth <= self.depth(later) && self.moment_at(self.branch_of(later), depth) == Some(earlier)
    }

    /// The last moment that the paths to `from` and `to` share, and the moments from there to `to`.
    pub(crate) fn path_between(&self, from: MomentId, to: MomentId) -> (MomentId, Vec<MomentId>) {
        let mut shared = to;
        let mut later = Vec::new();
        while !self.is_ancestor(shared, from)
            && let Some(moment) = self.moment(shared)
        {
            later.push(shared);
            shared = moment.parent;
        }
        later.reverse();
        (shared, later)
    }

    /// Iterates over the moments on the path to `to`, inclusive.
    pub(crate) fn moments_to(&self, to: MomentId) -> impl Iterator<Item = &Moment> {
        self.path(to).into_iter().filter_map(move |id| self.moment(id))
    }

    /// A copy of the cluster in its initial state.
    pub fn initial_cluster(&self) -> Box<dyn Simulation> {
        self.keyframes[&START].fork()
    }

    /// Fails if adding this many moments would exceed [`MAX_MOMENTS`].
    pub fn check_room(&self, moments: u64) -> Result<(), Refusal> {
        let count = self.moments.len();
        if moments <= (MAX_MOMENTS - count) as u64 {
            return Ok(());
        }
        Err(UiText::plain("refusal.full").with("most", MAX_MOMENTS).with("count", count))
    }

    /// A new history with only the moments on the path to `to`.
    pub fn copy_until(&self, to: MomentId) -> History {
        let mut past = History::new(self.initial_cluster());
        for moment in self.moments_to(to) {
            let mut event = moment.event.clone();

            // The new history has a single path, on which the number of a moment is its depth.
            if let Event::Restore(_, backup) = &mut event {
                backup.step = self.depth(backup.step) as MomentId;
            }
            past.apply(&event, moment.time, moment.is_scheduled).expect(DETERMINISTIC);
        }
        past
    }

    /// Resolves a command to an event in the current state; `None` if the command is not a single event.
    pub fn event_of(&self, line: &ScriptCommand) -> Option<Result<Event, Refusal>> {
        match line {
            ScriptCommand::Restore { node, moment } => Some(self.restore_event(*node, *moment)),
            _ => resolve::event_of(line, &*self.present),
        }
    }

    /// An event that resets a node's disk to an earlier moment of the path.
    pub fn restore_event(&self, node: NodeId, step: MomentId) -> Result<Event, Refusal> {
        let is_in_past = step == START || self.path(self.cursor).contains(&step);
        if !is_in_past {
            return Err(UiText::plain("refusal.restore").with("moment", step).with("here", self.cursor));
        }

        let (sim, _) = self.replay(step);
        let disk = sim.disk(node).ok_or_else(|| UiText::plain("refusal.no-node").with("node", node))?;
        Ok(Event::Restore(node, Backup { step, disk }))
    }

    /// Applies an event at a virtual time. In the past, this starts a branch.
    pub fn apply(&mut self, event: &Event, time: u64, is_scheduled: bool) -> Result<Arc<Step>, Refusal> {
        self.check_room(1)?;

        // The command refers to the messages in flight, so it has to be found before the event is applied.
        let command = command_of(event, &*self.present);
        let step = Arc::new(self.present.apply(event, time)?);
        let summary = EventSummary::new(&step, &Timeline::of(self));

        if self.has_future() {
            self.add_branch(self.default_branch_name());
        }

        self.append(Moment {
            parent: self.cursor,
            branch: self.branch,
            event: event.clone(),
            command,
            is_scheduled,
            time,
            step: step.number,
            summary,
        });
        self.last_step = Some(step.clone());
        Ok(step)
    }

    /// Adds the moment that the present cluster has just reached to the current branch, and moves the cursor to it.
    fn append(&mut self, moment: Moment) {
        let id = self.moments.len() + 1;
        if moment.step.is_multiple_of(KEYFRAME_INTERVAL) {
            self.keyframes.insert(id, self.present.fork());
        }
        self.moments.push(moment);

        let branch = &mut self.branches[self.branch];
        branch.tip = id;
        branch.own_moments.push(id);
        self.cursor = id;
    }

    /// Moves the cursor back by this many moments.
    pub fn back(&mut self, moments: u64) -> Result<(), Refusal> {
        let current_depth = self.depth(self.cursor);
        let key = if current_depth == 0 { "refusal.back-none" } else { "refusal.back" };
        let refusal = UiText::plain(key).with("count", current_depth);
        self.jump_to_depth(current_depth.checked_sub(moments), refusal)
    }

    /// Moves the cursor forward on the current branch by this many moments.
    pub fn forward(&mut self, moments: u64) -> Result<(), Refusal> {
        let current_depth = self.depth(self.cursor);
        let ahead = self.depth(self.branch().tip) - current_depth;
        let key = if ahead == 0 { "refusal.forward-none" } else { "refusal.forward" };
        let refusal = UiText::plain(key).with("count", ahead);
        self.jump_to_depth(current_depth.checked_add(moments), refusal)
    }

    /// Moves the cursor to this depth on the current branch, or fails with `refusal` if there is no such moment.
    fn jump_to_depth(&mut self, depth: Option<u64>, refusal: Refusal) -> Result<(), Refusal> {
        let target = depth.and_then(|depth| self.moment_at(self.branch, depth)).ok_or(refusal)?;
        self.jump(target);
        Ok(())
    }

    /// The later moments of the current branch.
    pub fn future_moments(&self) -> Vec<MomentId> {
        let last = self.depth(self.branch().tip);
        (self.depth(self.cursor) + 1..=last).filter_map(|depth| self.moment_at(self.branch, depth)).collect()
    }

    /// Moves the cursor to a moment, switching branches if necessary.
    pub fn goto(&mut self, id: MomentId) -> Result<(), Refusal> {
        if id > self.moments.len() {
            return Err(UiText::plain("refusal.goto").with("moment", id).with("last", self.moments.len()));
        }

        let is_on_current_branch = self.moment_at(self.branch, self.depth(id)) == Some(id);
        if !is_on_current_branch {
            self.branch = self.branch_of(id);
        }
        self.jump(id);
        Ok(())
    }

    /// Whether the current branch continues after the current moment.
    pub fn has_future(&self) -> bool {
        self.branches[self.branch].tip != self.cursor
    }

    /// Starts a branch at the current moment. Fails if the name is taken.
    pub fn start_branch(&mut self, name: &str) -> Result<(), Refusal> {
        if self.find_branch(name).is_some() {
            return Err(UiText::plain("refusal.branch-taken").with("name", String::from(name)));
        }
        self.add_branch(name.into());
        Ok(())
    }

    /// Goes to the newest moment of a branch.
    pub fn switch(&mut self, name: &str) -> Result<(), Refusal> {
        let Some(index) = self.find_branch(name) else {
            let names = Datum::texts(self.branches.iter().map(|branch| &branch.name));
            return Err(UiText::plain("refusal.no-branch")
                .with("name", String::from(name))
                .with("right", names));
        };

        self.branch = index;
        self.jump(self.branches[index].tip);
        Ok(())
    }

    /// The index of the branch with this name.
    pub(crate) fn find_branch(&self, name: &str) -> Option<usize> {
        self.branch_indexes.get(name).copied()
    }

    /// Starts a branch at the current moment, and makes it the current branch.
    fn add_branch(&mut self, name: String) {
        self.branch = self.branches.len();
        self.branch_indexes.insert(name.clone(), self.branch);
        self.branches.push(Branch {
            name,
            fork_point: self.cursor,
            tip: self.cursor,
            own_moments: Vec::new(),
        });
    }

    /// The name for a branch that the user has not named, such as `branch-2` for the second one.
    pub(crate) fn default_branch_name(&self) -> String {
        let first_number = self.branches.len() + 1;
        self.first_unused_name((first_number..).map(|number| format!("{DEFAULT_BRANCH_PREFIX}{number}")))
    }

    /// The first of `names` that no branch has; empty if all are taken.
    pub fn first_unused_name(&self, mut names: impl Iterator<Item = String>) -> String {
        names.find(|name| self.find_branch(name).is_none()).unwrap_or_default()
    }

    /// Moves the cursor to a moment, and restores the cluster as it was then.
    fn jump(&mut self, target: MomentId) {
        if target == self.cursor {
            return;
        }

        let (sim, mut steps) = self.replay(target);
        self.present = sim;
        self.cursor = target;
        self.last_step = steps.pop().map(|(_, step)| Arc::new(step));
    }

    /// A copy of the cluster at a moment. Unlike [`History::replay`], this replays nothing if the moment has a keyframe.
    pub(crate) fn cluster_at(&self, moment: MomentId) -> Box<dyn Simulation> {
        match self.keyframes.get(&moment) {
            Some(keyframe) => keyframe.fork(),
            None => self.replay(moment).0,
        }
    }

    /// Replays the step that led to a moment.
    pub(crate) fn step_to(&self, moment: MomentId) -> Option<Step> {
        let (_, mut steps) = self.replay(moment);
        steps.pop().map(|(_, step)| step)
    }

    /// Replays the cluster to a moment from the previous keyframe. Also returns the replayed steps.
    pub fn replay(&self, target: MomentId) -> (Box<dyn Simulation>, Vec<(MomentId, Step)>) {
        // Walk back to a keyframe. The target's own does not count, because the step to the target is needed too.
        let mut to_replay = Vec::new();
        let mut origin = target;
        while let Some(moment) = self.moment(origin) {
            to_replay.push(origin);
            origin = moment.parent;
            if self.keyframes.contains_key(&origin) {
                break;
            }
        }

        let mut sim = self.keyframes[&origin].fork();
        let mut steps = Vec::with_capacity(to_replay.len());
        for id in to_replay.into_iter().rev() {
            let moment = &self.moments[id - 1];
            let step = sim.apply(&moment.event, moment.time).expect(DETERMINISTIC);
            steps.push((id, step));
        }
        (sim, steps)
    }
}

#[cfg(test)]
mod tests;
