//! Walks backward through a run to find the event that wrote a value.
//!
//! Each moment of the history has a summary of what its event may have changed. A search skips most events by that
//! summary alone, and replays only those that may have written the place in question. Replayed steps are cached.
//!
//! The modules `causes` and `earlier` build the other queries of [`CausalHistory`] on this search.
//!
//! A *place* is a piece of state, such as a node's vote or a link. A *step number* counts the events on the current
//! branch of the history from 1, and 0 stands for the start. A *moment* is the state after a step, and has an id that
//! is unique across all branches.

use super::{StateLocation, WhyAnswer, is_compacted, value_of};
use crate::catalog::with_empty_disks;
use crate::explain::step::{StepContext, StepDescription};
use crate::i18n::Language;
use crate::model::{Datum, Event, FieldPart, Reason, Selector, UiText};
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, HistoryReader, MomentId};
use crate::sim::{Simulation, Step};
use std::collections::BTreeMap;
use std::sync::Arc;

pub use super::messages::{MessageFate, newest_sent};
pub use crate::explain::step::event::message_reference;

/// How many events are cached.
const MAX_CACHED_STEPS: usize = 1024;

/// A causal link between two events: a message, or a value that one wrote and the other read.
#[derive(Clone, Debug, PartialEq)]
pub struct CausalLink {
    /// The step number of the cause. 0 is the start.
    pub cause_step: u64,
    /// The step number of the effect.
    pub effect_step: u64,
    /// A description of the message or value that was passed on.
    pub description: UiText,
    /// Where the value is stored. `None` for a message.
    pub location: Option<StateLocation>,
}

/// Whether a reason is relevant to the values that an event passed on. Most are, but a rule that changes only certain
/// fields is relevant only if those fields were passed on. Without `passed_on`, every reason is relevant.
pub fn is_reason_relevant(reason: &Reason, passed_on: Option<&[CausalLink]>) -> bool {
    let Some(links) = passed_on else { return true };

    // The list is empty for a rule that may change any field.
    let only_changed_fields = reason.rule.changes_only;
    only_changed_fields.iter().all(|field| links.iter().any(|link| link.carries(field.whole())))
}

impl CausalLink {
    /// Whether the link passed on this part of a node's state.
    fn carries(&self, part: FieldPart) -> bool {
        matches!(self.location, Some(StateLocation::Field(_, carried)) if carried == part)
    }
}

/// A view of the current branch for causal queries, with a cache of replayed steps.
#[derive(Debug)]
pub struct CausalHistory<'a> {
    /// The history being queried.
    pub history: &'a History,
    /// The timeline of the current branch.
    pub timeline: Timeline<'a>,
    /// The steps that have been replayed, by their numbers.
    steps: BTreeMap<u64, Arc<Step>>,
    /// The cluster after each step that has been replayed for a description.
    clusters: BTreeMap<u64, Box<dyn Simulation>>,
    /// The cluster before the first event.
    start: Box<dyn Simulation>,
}

impl<'a> CausalHistory<'a> {
    /// Creates a view of a history's current branch.
    pub fn new(history: &'a History) -> CausalHistory<'a> {
        let last = history.last_step().map(|step| (step.number, step.clone()));
        CausalHistory {
            history,
            timeline: Timeline::of(history),
            steps: last.into_iter().collect(),
            clusters: BTreeMap::new(),
            start: history.initial_cluster(),
        }
    }

    /// The number of the latest step, or 0 at the start.
    pub fn current_step(&self) -> u64 {
        self.timeline.current_step_number()
    }

    /// The number of the step that comes next. A search before it includes the current step.
    pub(super) fn next_step(&self) -> u64 {
        self.current_step() + 1
    }

    /// The cluster at the current moment.
    pub fn cluster(&self) -> &'a dyn Simulation {
        self.history.cluster()
    }

    /// The id of the moment with this step number; 0 if there is none.
    pub fn moment_of_step(&self, step_number: u64) -> MomentId {
        self.timeline.moment_id(step_number).unwrap_or(0)
    }

    /// An answer whose sentence names a step, and which has that step as its evidence.
    pub(crate) fn answer_citing_step(&self, mut text: UiText, step_number: u64) -> WhyAnswer {
        // "n1 voted for n2" would be false of the initial state, or of a step that only changed what n1 stores. The
        // catalog has variants for these cases, and the first one that exists is used.
        let variants: &[&str] = match self.timeline.moment(step_number).map(|moment| &moment.event) {
            None => &["given"],
            Some(Event::Crash(_)) => &["crash", "stored"],
            Some(Event::Restore(..) | Event::Restart(_)) => &["stored"],
            Some(_) => &[],
        };
        let mut keys = variants.iter().map(|variant| format!("{}-{variant}", text.key));
        if let Some(key) = keys.find(|key| Language::default().catalog().has(key)) {
            text.key = key.into();
        }
        WhyAnswer::new(text.with("moment", step_number)).with_evidence(step_number)
    }

    /// The step with this number, replayed if necessary; `None` for the start.
    pub fn step(&mut self, step_number: u64) -> Option<Arc<Step>> {
        if let Some(step) = self.steps.get(&step_number) {
            return Some(step.clone());
        }
        let is_start_or_unknown = self.moment_of_step(step_number) == 0;
        if is_start_or_unknown {
            return None;
        }

        // A replay starts from the last saved copy of the cluster, so all steps up to the next copy are cached with it.
        let id = self.timeline.moment_id(self.timeline.replay_chunk_end(step_number))?;
        if self.steps.len() > MAX_CACHED_STEPS {
            self.steps.clear();
        }
        let (_, replayed) = self.history.replay(id);
        self.steps.extend(replayed.into_iter().map(|(_, step)| (step.number, Arc::new(step))));
        self.steps.get(&step_number).cloned()
    }

    /// The description of the step with this number; `None` for the start.
    pub(crate) fn description(&mut self, step_number: u64) -> Option<StepDescription> {
        let moment_before = self.timeline.moment(step_number)?.parent;
        if !self.clusters.contains_key(&(step_number - 1)) || !self.clusters.contains_key(&step_number) {
            self.cache_clusters(step_number);
        }

        let step = self.step(step_number)?;
        let safety_before = self.clusters.get(&(step_number - 1))?.safety();
        let cluster_after = &**self.clusters.get(&step_number)?;
        Some(StepDescription::of(&StepContext {
            history: self.history,
            moment_before,
            step: &step,
            safety_before,
            cluster_after,
        }))
    }

    /// Replays the steps between the keyframes around a step, and keeps the cluster after each. An answer quotes many
    /// neighboring steps in any order, and each would otherwise need its own replay.
    fn cache_clusters(&mut self, step_number: u64) {
        if self.clusters.len() > MAX_CACHED_STEPS {
            self.clusters.clear();
        }

        let keyframe = self.timeline.replay_chunk_start(step_number);
        let mut reader = HistoryReader::new(self.history, self.moment_of_step(keyframe));
        self.clusters.insert(keyframe, reader.cluster().fork());

        for number in keyframe + 1..=self.timeline.replay_chunk_end(step_number) {
            let step = reader.move_to(self.history, self.moment_of_step(number));
            self.steps.extend(step.map(|step| (number, Arc::new(step))));
            self.clusters.insert(number, reader.cluster().fork());
        }
    }

    /// Whether the event with this step number wrote a location.
    pub fn wrote(&mut self, step_number: u64, place: StateLocation) -> bool {
        if self.is_set_by_restart(step_number, place) {
            return true;
        }

        let profile = self.cluster().profile();
        if !self.timeline.moment(step_number).is_some_and(|moment| place.may_be_written(moment, profile)) {
            return false;
        }

        match place {
            // Only a replay shows which part of a field was written.
            StateLocation::Field(_, part) if part.selector != Selector::All => {
                let Some(step) = self.step(step_number) else { return false };
                let Some((before, after)) = &step.before_and_after else { return false };
                if is_compacted(before, part) || is_compacted(after, part) {
                    return value_of(before, part) != value_of(after, part);
                }
                part.differs(&*before.state, &*after.state)
            }
            // A partition names every link, but changes only some.
            StateLocation::Link(from, to) => {
                let was_cut = self.cluster_after(step_number - 1).facts().is_cut(from, to);
                let is_cut = self.cluster_after(step_number).facts().is_cut(from, to);
                was_cut != is_cut
            }
            // For these, the summary is exact.
            StateLocation::Field(..) | StateLocation::Up(_) | StateLocation::Bug(_) => true,
        }
    }

    /// Whether a step restarts a node with a flag in memory that is set because of that restart, as the respect for a
    /// lease is. The node has forgotten what set the flag before, even if its value is the same.
    fn is_set_by_restart(&mut self, step_number: u64, place: StateLocation) -> bool {
        let StateLocation::Field(node, part) = place else { return false };
        if !self.restarts(step_number, node) || part.field.is_on_disk() {
            return false;
        }

        let Some(step) = self.step(step_number) else { return false };
        step.before_and_after.as_ref().is_some_and(|(_, after)| after.read(part) == Datum::Flag(true))
    }

    /// The cluster after a step of this branch, by replay.
    pub(super) fn cluster_after(&self, step_number: u64) -> Box<dyn Simulation> {
        match self.clusters.get(&step_number) {
            Some(cluster) => cluster.fork(),
            None => self.history.cluster_at(self.moment_of_step(step_number)),
        }
    }

    /// The last event in `since..before` that wrote a location.
    pub fn last_writing_step(&mut self, place: StateLocation, before: u64, since: u64) -> Option<u64> {
        (since.max(1)..before).rev().find(|step_number| self.wrote(*step_number, place))
    }

    /// The last step before this one that wrote a location.
    pub(super) fn last_writer(&mut self, place: StateLocation, before: u64) -> Option<u64> {
        self.last_writing_step(place, before, 1)
    }

    /// Whether a value comes from the initial setup: a prepared disk or an injected bug.
    pub(super) fn is_from_setup(&self, place: StateLocation) -> bool {
        match place {
            StateLocation::Bug(_) => true,
            StateLocation::Field(node, part) if part.field.is_on_disk() => {
                let Some(empty) = with_empty_disks(&*self.start) else { return false };
                empty.node(node).read(part) != self.start.node(node).read(part)
            }
            StateLocation::Field(..) | StateLocation::Up(_) | StateLocation::Link(..) => false,
        }
    }
}
