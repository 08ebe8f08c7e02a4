//! Which of the things that several steps did comes first, both in the words and in the results of the trail.

use super::{Narrator, Statement, Weight};
use crate::model::Event;
use crate::protocol::classify::{is_acknowledgment, is_rejection, is_reply};
use crate::sim::Step;

/// What a step did to its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Impact {
    /// The node has received an acknowledgment that tells it nothing new.
    RedundantAck,
    None,
    /// The node has refused a request. It may still have noted the request's term.
    Refusal,
    Change,
}

/// What a statement tells of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Tier {
    /// The message made no difference.
    Idle,
    /// A refusal, a loss or bookkeeping.
    Remark,
    Change,
}

/// How much a statement matters beside those of other steps. Earlier fields decide first.
///
/// Within a step, a refusal outweighs the new term that came with it. But it must not hide another node's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Rank {
    tier: Tier,
    pub(super) weight: Weight,
    impact: Impact,
}

impl Impact {
    pub fn of(step: &Step) -> Impact {
        match &step.before_and_after {
            _ if is_refusal(step) => Impact::Refusal,
            Some((before, after)) if !before.has_same_state(after) => Impact::Change,
            Some(_) if step.message.as_deref().is_some_and(is_acknowledgment) => Impact::RedundantAck,
            _ => Impact::None,
        }
    }
}

/// Whether a node turns down the request that it receives, with a reply or in silence.
pub(crate) fn is_refusal(step: &Step) -> bool {
    let (Event::Deliver(_), Some(message), Some((before, after))) =
        (&step.event, step.message.as_deref(), &step.before_and_after)
    else {
        return false;
    };
    if !step.sent.is_empty() {
        return step.sent.iter().any(|reply| is_rejection(&**reply));
    }

    let narrator = Narrator::of(after.profile);
    let mut followed = step.reasons.iter().filter(|reason| reason.bug.is_none());
    !is_reply(message)
        && followed.any(|reason| narrator.is_surprise(reason.rule))
        && before.has_same_state(after)
}

impl Rank {
    pub(super) const LOWEST: Rank =
        Rank { tier: Tier::Idle, weight: Weight::Ignored, impact: Impact::RedundantAck };

    pub fn of(weight: Weight, impact: Impact) -> Rank {
        let tier = match impact {
            Impact::RedundantAck if weight < Weight::Change => return Rank::LOWEST,
            _ if weight >= Weight::Success => Tier::Change,
            Impact::Change if weight >= Weight::Change => Tier::Change,
            Impact::None if weight < Weight::Change => Tier::Idle,
            _ => Tier::Remark,
        };
        Rank { tier, weight, impact }
    }
}

impl Statement {
    /// Its rank among the statements of an explanation.
    pub(super) fn rank(&self) -> Rank {
        let impact = self.occurrences.iter().map(|occurrence| occurrence.impact).max();
        Rank::of(self.weight, impact.unwrap_or(Impact::None))
    }
}
