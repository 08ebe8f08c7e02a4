//! The context of a step: the cluster after it, and the path that led there.
//!
//! A narrator asks a [`StepContext`] for facts that the step does not show. A [`StepDescriber`] replays the steps of a
//! history and provides the context of each.
//!
//! A *moment* is the state after a step. [`Moment::summary`] describes that step, including the messages that it sent.

use super::StepDescription;
use crate::model::{AnyEnvelope, Event, InjectedBug, NodeFacts, NodeId, SafetyHistory};
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, HistoryReader, Moment, MomentId};
use crate::sim::{Simulation, Step};
use std::iter::successors;

/// A step with its surroundings. The step need not be in the history yet.
#[derive(Clone, Copy)]
pub(crate) struct StepContext<'a> {
    pub history: &'a History,
    /// The moment at which the step begins.
    pub moment_before: MomentId,
    pub step: &'a Step,
    /// The safety history before the step.
    pub safety_before: &'a SafetyHistory,
    /// The cluster after the step.
    pub cluster_after: &'a dyn Simulation,
}

/// How a node lost something that it should have kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    /// An injected bug did not persist it.
    InCrash,
    /// Its disk was wiped or restored.
    WithDisk,
    /// The history shows neither of these.
    Otherwise,
}

impl<'a> StepContext<'a> {
    /// The moments before the step, the latest first.
    pub(super) fn past(&self) -> impl Iterator<Item = (MomentId, &'a Moment)> + use<'a> {
        let history = self.history;
        let path =
            successors(Some(self.moment_before), move |id| history.moment(*id).map(|moment| moment.parent));
        path.filter_map(move |id| Some((id, history.moment(id)?)))
    }

    /// The messages that were sent before this step, those of the latest step first.
    pub(super) fn sent_earlier(&self) -> impl Iterator<Item = &'a dyn AnyEnvelope> + use<'a> {
        self.past().flat_map(|(_, moment)| &moment.summary.sent).map(|message| &**message)
    }

    /// The moments since a node last sent a matching message, the latest first.
    pub(super) fn since_sent(
        &self,
        node: NodeId,
        matches: impl Fn(&dyn AnyEnvelope) -> bool,
    ) -> Vec<(MomentId, &'a Moment)> {
        let is_wanted = |message: &dyn AnyEnvelope| message.from() == node && matches(message);
        let has_sent = |moment: &Moment| moment.summary.sent.iter().any(|message| is_wanted(&**message));
        self.past().take_while(|(_, moment)| !has_sent(moment)).collect()
    }

    /// The messages that a node has received since it last sent a matching one, up to and including this step.
    pub(super) fn received_since(
        &self,
        node: NodeId,
        matches: impl Fn(&dyn AnyEnvelope) -> bool,
    ) -> Vec<&'a dyn AnyEnvelope> {
        let earlier = self.since_sent(node, matches).into_iter().rev().map(|(_, moment)| moment);
        let timeline = Timeline::through(self.history, self.moment_before);

        let mut received: Vec<&'a dyn AnyEnvelope> = Vec::new();
        for moment in earlier {
            if matches!(moment.event, Event::Deliver(_))
                && let Some(message) = timeline.message(moment.step)
                && message.to() == node
            {
                received.push(&**message);
            }
        }

        if matches!(self.step.event, Event::Deliver(_)) {
            received.extend(self.step.message.as_deref().filter(|message| message.to() == node));
        }
        received
    }

    /// Whether a later message of the same sender has arrived before this step's.
    pub(super) fn is_overtaken(&self) -> bool {
        let Some(message) = self.step.message.as_deref() else { return false };
        let timeline = Timeline::through(self.history, self.moment_before);
        let in_flight =
            self.past().map(|(_, moment)| moment).take_while(|moment| moment.step > message.sent_in_step());

        let deliveries = in_flight.filter(|moment| matches!(moment.event, Event::Deliver(_)));
        deliveries.filter_map(|moment| timeline.message(moment.step)).any(|other| {
            (other.from(), other.to()) == (message.from(), message.to())
                && other.sent_in_step() > message.sent_in_step()
        })
    }

    /// Replays the step that sent a message.
    pub(super) fn replay_sending(&self, message: &dyn AnyEnvelope) -> Option<Step> {
        self.history
            .step_to(Timeline::through(self.history, self.moment_before).moment_id(message.sent_in_step())?)
    }

    /// A node's state just before its latest crash.
    pub(super) fn before_crash(&self, node: NodeId) -> Option<NodeFacts> {
        let (crash, _) = self.past().find(|(_, moment)| moment.event == Event::Crash(node))?;
        self.history.step_to(crash)?.before_and_after.map(|(before, _)| before)
    }

    /// How a node has lost what it announced in its last matching message, such as a vote. The first loss counts.
    pub(super) fn loss_since(&self, node: NodeId, matches: impl Fn(&dyn AnyEnvelope) -> bool) -> Loss {
        for (id, moment) in self.since_sent(node, matches).into_iter().rev() {
            if moment.event.node() != Some(node) {
                continue;
            }
            match moment.event {
                Event::Wipe(_) | Event::Restore(..) => return Loss::WithDisk,
                Event::Crash(_) if self.history.step_to(id).is_some_and(|crash| has_bug_acted(&crash)) => {
                    return Loss::InCrash;
                }
                _ => {}
            }
        }
        Loss::Otherwise
    }

    /// Whether a bug is injected, or `None` if that is secret.
    pub(super) fn has_bug(&self, bug: &InjectedBug) -> Option<bool> {
        if self.cluster_after.config().hides_bugs {
            None
        } else {
            Some(self.cluster_after.facts_without_messages().injected_bugs.contains(&bug))
        }
    }
}

/// Whether a bug that is no secret has changed a step.
pub(crate) fn has_bug_acted(step: &Step) -> bool {
    step.reasons.iter().any(|reason| reason.bug.is_some())
}

/// Replays the steps of a history for their descriptions. Steps that are read in order need no jump.
pub(crate) struct StepDescriber<'a> {
    pub history: &'a History,
    position: Option<Position>,
}

/// The step that a [`StepDescriber`] has read last.
struct Position {
    reader: HistoryReader,
    moment: MomentId,
    step: Step,
    /// The safety history before the step.
    earlier: SafetyHistory,
}

impl<'a> StepDescriber<'a> {
    pub fn new(history: &'a History) -> StepDescriber<'a> {
        StepDescriber { history, position: None }
    }

    /// The description of the step that led to a moment.
    pub fn describe(&mut self, moment: MomentId) -> Option<StepDescription> {
        let parent = self.history.moment(moment)?.parent;

        // Continue from the previous step if that is the parent, and otherwise jump there.
        let mut reader = match self.position.take() {
            Some(position) if position.moment == parent => position.reader,
            _ => HistoryReader::new(self.history, parent),
        };

        let earlier = reader.cluster().safety().clone();
        let step = reader.move_to(self.history, moment)?;
        self.position = Some(Position { reader, moment, step, earlier });
        Some(StepDescription::of(&self.last_context()?))
    }

    /// The surroundings of the step that was read last.
    pub fn last_context(&self) -> Option<StepContext<'_>> {
        let Position { reader, moment, step, earlier } = self.position.as_ref()?;
        let moment_before = self.history.moment(*moment)?.parent;
        Some(StepContext {
            history: self.history,
            moment_before,
            step,
            safety_before: earlier,
            cluster_after: reader.cluster(),
        })
    }
}
