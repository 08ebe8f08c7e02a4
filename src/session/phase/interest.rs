//! Decides whether a learner would notice a [phase](super), so that `→` stops there.

use super::rejections::Rejection;
use super::{Planner, can_any_arrive, has_effect};
use crate::catalog;
use crate::explain::step;
use crate::model::overview::{OverviewInput, TrackedRound};
use crate::model::{Activity, AnyEnvelope, Event, Facts};
use crate::protocol::classify::{is_heartbeat, is_reply};
use crate::sim::DropCause;
use crate::sim::Step;
use std::cell::OnceCell;
use std::collections::BTreeMap;

/// What a phase means to a learner.
pub(super) enum Interest {
    Noticed,
    /// All that would be noticed are familiar rejections.
    Familiar,
    Unnoticed,
}

/// The phase that a planner has just played.
pub(super) struct PlayedPhase<'a> {
    planner: &'a Planner<'a>,
    steps: &'a [Step],
    /// The state before the phase.
    before: &'a Facts,
    /// The rounds in that state. They are computed on demand, because most phases are heartbeats and do not need them.
    rounds: OnceCell<Vec<TrackedRound>>,
    /// Whether any message can arrive after the phase, also computed on demand.
    has_more_arrivals: OnceCell<bool>,
}

impl<'a> PlayedPhase<'a> {
    pub fn new(planner: &'a Planner<'a>, steps: &'a [Step], before: &'a Facts) -> PlayedPhase<'a> {
        PlayedPhase { planner, steps, before, rounds: OnceCell::new(), has_more_arrivals: OnceCell::new() }
    }

    pub fn interest(&self) -> Interest {
        let familiar = if self.planner.is_replaying() { &[] } else { self.planner.familiar };
        let (repeated, fresh): (Vec<&Step>, Vec<&Step>) =
            self.steps.iter().partition(|step| Rejection::is_repeated_by(familiar, step));

        if self.is_noticed(&fresh) {
            Interest::Noticed
        } else if self.is_noticed(&repeated) {
            Interest::Familiar
        } else {
            Interest::Unnoticed
        }
    }

    /// Whether a learner would notice some of the phase's steps: they have news, or are more than routine traffic.
    fn is_noticed(&self, steps: &[&Step]) -> bool {
        let has_news = steps.iter().any(|step| step::is_noticeable(step));
        has_news || steps.iter().any(|step| self.is_more_than_routine(step)) || self.outlives_crash(steps)
    }

    /// Whether the screen delivers a reply to a node that has crashed since it asked, unless it asked with a heartbeat.
    /// Without words, the arrows of such replies would suggest that the node has counted them.
    fn outlives_crash(&self, steps: &[&Step]) -> bool {
        let planner = self.planner;
        if !planner.is_for_screen {
            return false;
        }

        // A phase may have thousands of replies, so the past is read only once for each receiver.
        let mut oldest_requests = BTreeMap::new();
        let deliveries = steps.iter().filter(|step| matches!(step.event, Event::Deliver(_)));
        for reply in
            deliveries.filter_map(|step| step.message.as_deref()).filter(|message| is_reply(*message))
        {
            let request = planner.cause(reply).and_then(|cause| cause.handled);
            if let Some(request) = request.filter(|request| !is_heartbeat(*request)) {
                let oldest = oldest_requests.entry(reply.to()).or_insert(request.sent_in_step());
                *oldest = request.sent_in_step().min(*oldest);
            }
        }

        oldest_requests.into_iter().any(|(node, asked_at)| {
            let is_down = |step| planner.timeline.activities(step)[node.index()] == Activity::Down;
            (asked_at..=planner.past_steps()).any(is_down)
        })
    }

    fn is_more_than_routine(&self, step: &Step) -> bool {
        match (&step.event, step.message.as_deref()) {
            (Event::Timeout(_, timer, _), _) => !timer.is_heartbeat && !step.sent.is_empty(),
            (Event::Deliver(_), Some(message)) => has_effect(step) && self.matters_to_round(message),
            // Even the loss of a heartbeat shows what a lossy network does.
            (Event::Drop(_), _) if step.drop_cause == Some(DropCause::LossyNetwork) => true,
            (Event::Drop(_), Some(message)) => !self.is_minor_loss(step) && self.matters_to_round(message),
            // Any other event, such as a crash or a request, always counts.
            _ => true,
        }
    }

    /// Whether a step drops a message that could not arrive while others still can, which is no reason to stop.
    fn is_minor_loss(&self, step: &Step) -> bool {
        step.drop_cause.is_some()
            && *self.has_more_arrivals.get_or_init(|| can_any_arrive(&self.planner.sim.facts()))
    }

    /// Whether a message is part of an open round, and not routine.
    fn matters_to_round(&self, message: &dyn AnyEnvelope) -> bool {
        if self.planner.is_routine(message) {
            return false;
        }
        let rounds = self.rounds.get_or_init(|| catalog::overview(&OverviewInput::new(self.before)).rounds);
        is_in_open_round(message, rounds)
    }
}

/// Whether the sender or the receiver of a message has an open round.
fn is_in_open_round(message: &dyn AnyEnvelope, rounds: &[TrackedRound]) -> bool {
    let ends = [Some(message.from()), Some(message.to())];
    rounds.iter().any(|round| round.is_open() && ends.contains(&round.owner))
}
