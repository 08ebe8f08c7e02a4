//! Rejections that a learner has seen often enough, so that `→` plays a series of them at once.
//!
//! A log repair takes one rejection for each entry, and a deposed leader on a slow link gets one for each heartbeat. The
//! first two are shown one by one. Of the others, the screen stops only at the last, directly before something new.

use crate::explain::step;
use crate::model::{Event, NodeId};
use crate::protocol::classify::is_rejection;
use crate::sim::Step;

/// How often the same rejection is worth a stop.
#[cfg(feature = "screen")]
const SHOWN_TIMES: usize = 2;

/// On one link, a delivery that is rejected, or the delivery of a rejection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rejection {
    from: NodeId,
    to: NodeId,
    is_answer: bool,
}

impl Rejection {
    fn of(step: &Step) -> Option<Rejection> {
        let message = step.message.as_deref().filter(|_| matches!(step.event, Event::Deliver(_)))?;
        let is_answer = is_rejection(message);
        let is_rejected = step.sent.iter().any(|answer| is_rejection(&**answer));

        let rejection = Rejection { from: message.from(), to: message.to(), is_answer };
        (is_answer || is_rejected).then_some(rejection)
    }

    /// Those that have been shown often enough since the last timeout. The steps begin with the newest.
    #[cfg(feature = "screen")]
    pub(crate) fn already_shown<'a>(shown: impl Iterator<Item = &'a Step>) -> Vec<Rejection> {
        let is_traffic = |step: &&Step| match step.event {
            Event::Timeout(_, timer, _) => timer.is_heartbeat,
            _ => super::is_arrival(&step.event),
        };

        let mut counts = std::collections::BTreeMap::new();
        for rejection in shown.take(super::MAX_EVENTS).take_while(is_traffic).filter_map(Rejection::of) {
            *counts.entry(rejection).or_insert(0) += 1;
        }
        counts.retain(|_, count| *count >= SHOWN_TIMES);
        counts.into_keys().collect()
    }

    /// Whether a step is one of these rejections, and nothing more.
    pub(super) fn is_repeated_by(familiar: &[Rejection], step: &Step) -> bool {
        !familiar.is_empty()
            && Rejection::of(step).is_some_and(|rejection| familiar.contains(&rejection))
            && is_uneventful(step)
    }
}

/// Whether the step's node keeps its role, its term and what it stores, and answers no client.
fn is_uneventful(step: &Step) -> bool {
    let Some((before, after)) = &step.before_and_after else { return false };
    let mut stored = after.profile.fields.iter().filter(|field| field.is_on_disk());

    let has_moved_on = before.activity() != after.activity()
        || before.epoch != after.epoch
        || before.commit_progress() != after.commit_progress()
        || stored.any(|field| (field.differs)(&*before.state, &*after.state));
    !has_moved_on && step.is_correct() && step.acknowledged.is_empty() && !step::has_bug_acted(step)
}

#[cfg(feature = "screen")]
impl super::PhasePlan {
    /// The number of rejections that the plan sends or delivers, if it passes over a familiar one and stops at another.
    pub(crate) fn rejections_at_once(&self, familiar: &[Rejection]) -> Option<usize> {
        let has_familiar =
            |steps: &[Step]| steps.iter().any(|step| Rejection::is_repeated_by(familiar, step));
        let (passed, last) = self.steps.split_at(self.phase_start?);
        if !has_familiar(passed) || !has_familiar(last) {
            return None;
        }

        let mut rejections = std::collections::BTreeSet::new();
        for step in self.steps.iter().filter(|step| matches!(step.event, Event::Deliver(_))) {
            let messages = step.message.as_deref().into_iter().chain(step.sent.iter().map(|sent| &**sent));
            rejections.extend(messages.filter(|message| is_rejection(*message)).map(|message| message.id()));
        }
        Some(rejections.len())
    }
}
