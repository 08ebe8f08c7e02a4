//! Fills the [slots](crate::model::overview::ReplyBoxes) of the rounds from the last steps of a run.
//!
//! A state says who has been counted, but not in which order, and a node forgets its count once it has a quorum. The
//! deliveries tell both. Full slots stay while only further replies arrive, so they survive the rest of their phase.

use super::recent::RecentMessages;
use crate::model::overview::{ReplyBoxes, RoundMessages, TrackedRound, WaitingFor};
use crate::model::{AnyEnvelope, Event, NodeId};
use crate::protocol::classify::is_rejection;
use crate::sim::history::{History, Moment, MomentId};
use std::iter::successors;

/// The number of steps that are searched for replies.
const SEARCHED_STEPS: usize = 160;

/// Puts the voters into the order of their replies, and adds the slots of phases that have just ended.
pub(super) fn fill(rounds: &mut [TrackedRound], history: &History, moment: MomentId, sent: &RecentMessages) {
    let newest_first = successors(history.moment(moment), |step| history.moment(step.parent));
    let past = Past { steps: newest_first.take(SEARCHED_STEPS).collect(), sent };

    for round in rounds {
        past.fill(round);
    }
}

struct Past<'a> {
    /// The newest first.
    steps: Vec<&'a Moment>,
    sent: &'a RecentMessages,
}

/// The first reply with which each voter has agreed, from the oldest.
#[derive(Default)]
struct Grants {
    voters: Vec<NodeId>,
    /// The number of steps since each of them arrived.
    ages: Vec<usize>,
}

impl Past<'_> {
    fn fill(&self, round: &mut TrackedRound) {
        for variant in round.previous.iter_mut().chain(&mut round.by_own_messages) {
            self.fill(variant);
        }

        if let Some(slots) = self.just_passed(round) {
            round.reply_boxes = Some(slots);
        } else if let (Some(slots), Some(WaitingFor::Replies(tally))) =
            (&mut round.reply_boxes, &round.waiting_for)
            && tally.counted.len() > 1
        {
            *slots = tally.reply_boxes(slots.phase, &self.grants(&tally.messages).voters);
        }
    }

    /// The slots of the phase that a round has left, if the latest replies have filled them.
    fn just_passed(&self, round: &TrackedRound) -> Option<ReplyBoxes> {
        let (phase, tally) = round.passed_phase.as_ref()?;
        let replies =
            self.steps.iter().take_while(|step| self.is_reply_or_loss(step, &tally.messages)).count();
        if replies == 0 {
            return None;
        }

        let Grants { voters, ages } = self.grants(&tally.messages);
        let slots = tally.passed_reply_boxes(*phase, &voters)?;
        let has_slot = |voter| slots.groups.iter().any(|group| group.voters_in_reply_order.contains(voter));
        let is_new = voters.iter().zip(ages).any(|(voter, age)| age < replies && has_slot(voter));
        is_new.then_some(slots)
    }

    fn is_reply_or_loss(&self, step: &Moment, exchange: &RoundMessages) -> bool {
        match self.delivered(step) {
            Some(message) => exchange.has_reply_type(message) || is_rejection(message),
            None => matches!(step.event, Event::Drop(_)),
        }
    }

    fn grants(&self, exchange: &RoundMessages) -> Grants {
        let since_crash =
            self.steps.iter().take_while(|step| step.event != Event::Crash(exchange.owner)).count();

        let mut grants = Grants::default();
        for (age, step) in self.steps[..since_crash].iter().enumerate().rev() {
            if let Some(route) = step.summary.route
                && route.to == exchange.owner
                && !grants.voters.contains(&route.from)
                && self.delivered(step).is_some_and(|message| exchange.is_grant(message, route.from))
            {
                grants.voters.push(route.from);
                grants.ages.push(age);
            }
        }
        grants
    }

    fn delivered(&self, step: &Moment) -> Option<&dyn AnyEnvelope> {
        let Event::Deliver(id) = step.event else { return None };
        self.sent.find(id)
    }
}
