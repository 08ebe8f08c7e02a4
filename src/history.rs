//! The history of a run, as a tree of moments.
//!
//! A *moment* is the state after an event. Moments are numbered in order of creation across the whole tree; 0
//! is the initial state. Going back erases nothing: a new event in the past starts a named branch.
//!
//! The history stores only events, plus a copy of the cluster (a *keyframe*) at regular intervals. A jump
//! replays the events since the last keyframe, so it costs the same at moment 100,000 as at moment 100.

use crate::model::{Backup, Clients, Event, NodeId, UiText, text::join};
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::{self, line_of};
use crate::sim::{Refusal, Simulation, Step};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::iter::successors;
use std::sync::Arc;

pub mod causality;
pub mod message_path;
pub mod reader;
pub mod timeline;

pub use reader::HistoryReader;
use timeline::{Activities, EventSummary, Timeline};

/// The number of steps between keyframes, and so the most events that a jump replays.
const KEYFRAME_INTERVAL: u64 = 32;

/// The maximum number of moments in a run: 450 MB with three nodes, 700 MB with nine. It is lower in unit
/// tests so that they can reach it.
pub const MAX_MOMENTS: usize = if cfg!(test) { 20_000 } else { 1_000_000 };

/// The number of a moment in a [`History`]. 0 is the initial state.
pub type MomentId = usize;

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
    pub line: ScriptCommand,
    /// Whether the scheduler chose the event, rather than the user.
    pub scheduled: bool,
    /// The virtual time of the event, in milliseconds.
    pub time: u64,
    /// The step number: the number of events on the path from the start.
    pub step: u64,
    /// The summary of the event.
    pub mark: EventSummary,
}

/// A named path through the history tree.
#[derive(Clone, Debug)]
pub struct Branch {
    /// The name that `switch` takes.
    pub name: String,
    /// The moment at which the branch forks from its parent.
    pub from: MomentId,
    /// The newest moment of the branch.
    pub tip: MomentId,
    /// The moments that were created on this branch, in order.
    own: Vec<MomentId>,
}

/// All moments and branches of a run, with a cursor at the current moment.
#[derive(Debug)]
pub struct History {
    moments: Vec<Moment>,
    branches: Vec<Branch>,
    keyframes: BTreeMap<MomentId, Box<dyn Simulation>>,
    first: Activities,
    present: Box<dyn Simulation>,
    cursor: MomentId,
    branch: usize,
    last: Option<Arc<Step>>,
}

impl History {
    /// Starts a history at the given state, with one branch named `main`.
    pub fn new(present: Box<dyn Simulation>) -> History {
        let keyframes = BTreeMap::from([(0, present.fork())]);
        let branches = vec![Branch { name: String::from("main"), from: 0, tip: 0, own: Vec::new() }];
        let (first, moments) = (timeline::activities(&*present), Vec::new());
        History { moments, branches, keyframes, first, present, cursor: 0, branch: 0, last: None }
    }

    /// The cluster at the current moment.
    pub fn present(&self) -> &dyn Simulation {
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
    pub fn last(&self) -> Option<&Arc<Step>> {
        self.last.as_ref()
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
        self.moment(id).map_or(0, |moment| moment.branch)
    }

    /// The moment at this depth that was created on the branch itself, if there is one.
    pub fn own_moment(&self, branch: usize, depth: u64) -> Option<MomentId> {
        let branch = self.branches.get(branch)?;
        let index = depth.checked_sub(self.depth(branch.from) + 1)?;
        branch.own.get(usize::try_from(index).ok()?).copied()
    }

    /// The moment at this depth on the path to a branch's newest moment.
    pub fn moment_at(&self, branch: usize, depth: u64) -> Option<MomentId> {
        let mut branch = branch;
        loop {
            let from = self.branches.get(branch)?.from;
            match depth.cmp(&self.depth(from)) {
                Ordering::Greater => return self.own_moment(branch, depth),
                Ordering::Equal => return Some(from),
                Ordering::Less => branch = self.branch_of(from),
            }
        }
    }

    /// The last moment that two branches share.
    pub fn fork(&self, one: usize, other: usize) -> MomentId {
        let shared =
            |depth: u64| self.moment_at(one, depth).filter(|id| self.moment_at(other, depth) == Some(*id));
        let [first, second] = [one, other].map(|branch| self.depth(self.branches[branch].tip));
        let (mut depth, mut end) = (0, first.min(second) + 1);
        while end - depth > 1 {
            let middle = depth.midpoint(end);
            (depth, end) = if shared(middle).is_some() { (middle, end) } else { (depth, middle) };
        }
        shared(depth).unwrap_or(0)
    }

    /// The moments on the path to `to`, excluding the start and including `to`.
    pub fn path(&self, to: MomentId) -> Vec<MomentId> {
        let parent = |id: &MomentId| self.moment(*id).map(|moment| moment.parent);
        let mut path: Vec<MomentId> = successors(Some(to), parent).take_while(|id| *id > 0).collect();
        path.reverse();
        path
    }

    /// Whether `earlier` is on the path to `later`, or is that moment itself.
    pub(crate) fn leads_to(&self, earlier: MomentId, later: MomentId) -> bool {
        let depth = self.depth(earlier);
        depth <= self.depth(later) && self.moment_at(self.branch_of(later), depth) == Some(earlier)
    }

    /// The last moment that the paths to `from` and `to` share, and the moments from there to `to`.
    pub(crate) fn route(&self, from: MomentId, to: MomentId) -> (MomentId, Vec<MomentId>) {
        let mut shared = to;
        let mut later = Vec::new();
        while !self.leads_to(shared, from)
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
    pub fn start(&self) -> Box<dyn Simulation> {
        self.keyframes[&0].fork()
    }

    /// Fails if adding this many moments would exceed [`MAX_MOMENTS`].
    pub fn has_room(&self, moments: u64) -> Result<(), Refusal> {
        let count = self.moments.len();
        if moments <= (MAX_MOMENTS - count) as u64 {
            return Ok(());
        }
        Err(UiText::plain("refusal.full").with("most", MAX_MOMENTS).with("count", count))
    }

    /// A new history with only the moments on the path to `to`.
    pub fn past(&self, to: MomentId) -> History {
        let mut past = History::new(self.start());
        for moment in self.moments_to(to) {
            let mut event = moment.event.clone();
            if let Event::Restore(_, backup) = &mut event {
                backup.moment = self.depth(backup.moment) as MomentId;
            }
            let step = past.act(&event, moment.time, moment.scheduled);
            step.expect("what was possible once is possible again at the same moment");
        }
        past
    }

    /// Resolves a command to an event in the current state; `None` if the command is not a single event.
    pub fn event_of(&self, line: &ScriptCommand) -> Option<Result<Event, Refusal>> {
        match line {
            ScriptCommand::Restore(node, moment) => Some(self.restore(*node, *moment)),
            _ => resolve::event_of(line, &*self.present),
        }
    }

    /// An event that resets a node's disk to an earlier moment of the path.
    pub fn restore(&self, node: NodeId, moment: MomentId) -> Result<Event, Refusal> {
        if moment > 0 && !self.path(self.cursor).contains(&moment) {
            return Err(UiText::plain("refusal.restore").with("moment", moment).with("here", self.cursor));
        }
        let disk = self.replay(moment).0.disk(node);
        let disk = disk.ok_or_else(|| UiText::plain("refusal.no-node").with("node", node))?;
        Ok(Event::Restore(node, Backup { moment, disk }))
    }

    /// Applies an event at a virtual time. In the past, this starts a branch.
    pub fn act(&mut self, event: &Event, time: u64, scheduled: bool) -> Result<Arc<Step>, Refusal> {
        self.has_room(1)?;
        let line = line_of(event, &*self.present);
        let step = Arc::new(self.present.apply(event, time)?);
        let summary = EventSummary::new(&step, &Timeline::of(self));
        if self.has_future() {
            let numbers = self.branches.len() + 1..;
            self.add_branch(self.free_name(numbers.map(|number| format!("branch-{number}"))));
        }
        let (parent, branch) = (self.cursor, self.branch);
        let (event, number) = (event.clone(), step.number);
        self.moments.push(Moment {
            parent,
            branch,
            event,
            line,
            scheduled,
            time,
            step: number,
            mark: summary,
        });
        self.cursor = self.moments.len();
        self.branches[branch].tip = self.cursor;
        self.branches[branch].own.push(self.cursor);
        if number.is_multiple_of(KEYFRAME_INTERVAL) {
            self.keyframes.insert(self.cursor, self.present.fork());
        }
        self.last = Some(step.clone());
        Ok(step)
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

    fn jump_to_depth(&mut self, depth: Option<u64>, refusal: Refusal) -> Result<(), Refusal> {
        let target = depth.and_then(|depth| self.moment_at(self.branch, depth));
        target.map(|target| self.jump(target)).ok_or(refusal)
    }

    /// The later moments of the current branch.
    pub fn ahead(&self) -> Vec<MomentId> {
        let last = self.depth(self.branch().tip);
        (self.depth(self.cursor) + 1..=last).filter_map(|depth| self.moment_at(self.branch, depth)).collect()
    }

    /// Moves the cursor to a moment, switching branches if necessary.
    pub fn goto(&mut self, id: MomentId) -> Result<(), Refusal> {
        if id > self.moments.len() {
            return Err(UiText::plain("refusal.goto").with("moment", id).with("last", self.moments.len()));
        }
        if self.moment_at(self.branch, self.depth(id)) != Some(id) {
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
        if self.branches.iter().any(|branch| branch.name == name) {
            return Err(UiText::plain("refusal.branch-taken").with("name", String::from(name)));
        }
        self.add_branch(name.into());
        Ok(())
    }

    /// Goes to the newest moment of a branch.
    pub fn switch(&mut self, name: &str) -> Result<(), Refusal> {
        let index = self.branches.iter().position(|branch| branch.name == name);
        self.branch = index.ok_or_else(|| {
            let names = join(self.branches.iter().map(|branch| &branch.name), ", ");
            UiText::plain("refusal.no-branch").with("name", String::from(name)).with("right", names)
        })?;
        self.jump(self.branches[self.branch].tip);
        Ok(())
    }

    fn add_branch(&mut self, name: String) {
        self.branches.push(Branch { name, from: self.cursor, tip: self.cursor, own: Vec::new() });
        self.branch = self.branches.len() - 1;
    }

    /// The first of `names` that no branch has; empty if all are taken.
    pub fn free_name(&self, mut names: impl Iterator<Item = String>) -> String {
        let taken = |name: &String| self.branches.iter().any(|branch| branch.name == *name);
        names.find(|name| !taken(name)).unwrap_or_default()
    }

    fn jump(&mut self, target: MomentId) {
        if target == self.cursor {
            return;
        }
        let (sim, mut steps) = self.replay(target);
        (self.present, self.cursor, self.last) = (sim, target, steps.pop().map(|(_, step)| Arc::new(step)));
    }

    /// Replays the cluster to a moment from the previous keyframe. Also returns the replayed steps.
    pub fn replay(&self, target: MomentId) -> (Box<dyn Simulation>, Vec<(MomentId, Step)>) {
        let mut replayed = Vec::new();
        let mut from = target;
        while let Some(moment) =
            self.moment(from).filter(|_| from == target || !self.keyframes.contains_key(&from))
        {
            replayed.push(from);
            from = moment.parent;
        }
        let mut sim = self.keyframes[&from].fork();
        let mut steps = Vec::with_capacity(replayed.len());
        for id in replayed.into_iter().rev() {
            let moment = &self.moments[id - 1];
            let step = sim.apply(&moment.event, moment.time);
            steps.push((id, step.expect("what was possible once is possible again at the same moment")));
        }
        (sim, steps)
    }
}

#[cfg(test)]
mod tests;

old_names!(history);
