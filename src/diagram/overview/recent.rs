//! The messages of the last steps, which tell an overview what the nodes have since forgotten.

use crate::model::overview::RecentStep;
use crate::model::{AnyEnvelope, MessageId};
use crate::sim::history::{History, Moment, MomentId};
use std::iter::successors;
use std::sync::Arc;

/// The number of steps whose messages a protocol gets to see.
const RECENT_STEPS: usize = 512;

/// The messages that were sent in the last steps, the oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentMessages {
    pub(super) messages: Vec<Arc<dyn AnyEnvelope>>,
    pub(super) steps: Vec<RecentStep>,
}

impl RecentMessages {
    pub(crate) fn up_to(history: &History, moment: MomentId) -> RecentMessages {
        let newest_first = successors(history.moment(moment), |step| history.moment(step.parent));
        let steps: Vec<_> = newest_first.take(RECENT_STEPS).collect();

        let mut recent = RecentMessages::default();
        for step in steps.into_iter().rev() {
            recent.push(step);
        }
        recent
    }

    /// The message with this id. Ids grow in the order of sending.
    pub(crate) fn find(&self, id: MessageId) -> Option<&dyn AnyEnvelope> {
        let index = self.messages.binary_search_by_key(&id, |message| message.id()).ok()?;
        Some(&*self.messages[index])
    }

    /// Adds the messages of the next step, and forgets those of a step that is no longer recent.
    pub(crate) fn push(&mut self, step: &Moment) {
        if self.steps.len() == RECENT_STEPS {
            let oldest = self.steps.remove(0);
            self.messages.drain(..oldest.sent_count);
        }
        self.steps.push(RecentStep {
            event: step.event.clone(),
            sent_count: step.summary.sent.len(),
            changed_fields: step.summary.changed_fields.bits(),
        });
        self.messages.extend(step.summary.sent.iter().cloned());
    }
}
