//! The one rule by which the rounds of all protocols follow their own messages.
//!
//! A node's state says only who has agreed. The replies say more: any of them moves a round to the phase that counts
//! them, and too many refusals mean that it cannot win. So do too many losses, if it asks only once.

use super::classify::is_rejection;
use crate::model::NodeSet;
use crate::model::overview::{AwaitedReply, OverviewInput, Tally, TrackedRound, WaitingFor};

/// The replies that a round has had, whether or not they have reached its owner.
#[derive(Default)]
struct Replies {
    answered: NodeSet,
    /// The voters that have refused, and have not been asked since.
    refused: NodeSet,
}

impl TrackedRound {
    /// Says which replies the round's node has counted toward the end of a phase.
    #[must_use]
    pub(crate) fn with_tally(self, phase: usize, tally: Tally, source: &OverviewInput<'_>) -> TrackedRound {
        self.with_tally_and_agreed(NodeSet::default(), phase, tally, source)
    }

    /// The same if some voters are known to have `agreed`. Refusing a resent request does not undo that.
    #[must_use]
    pub(crate) fn with_tally_and_agreed(
        mut self,
        agreed: NodeSet,
        phase: usize,
        mut tally: Tally,
        source: &OverviewInput<'_>,
    ) -> TrackedRound {
        let facts = source.facts;
        let replies = Replies::to(&tally, source);
        let possible = tally.voters.all().without(replies.refused.without(agreed));
        let asks_once = matches!(tally.awaited, AwaitedReply::PreVotes | AwaitedReply::Promises);
        let has_lost_too_many = asks_once && !tally.can_finish_without_resending(agreed, facts);
        tally.cannot_succeed |=
            facts.assumptions_hold() && (has_lost_too_many || !tally.voters.is_quorum(possible));

        if !replies.answered.is_empty() {
            self.current_phase = self.current_phase.max(phase);
        }
        if let Some(key) = count_key(tally.awaited).filter(|_| self.current_phase == phase) {
            self.quorum_progress = Some(tally.progress_with_in_flight(key, facts));
        }
        TrackedRound {
            reply_boxes: Some(tally.reply_boxes(phase, &[])),
            waiting_for: Some(WaitingFor::Replies(tally)),
            ..self
        }
    }
}

/// The catalog key of the count. A proposal counts the acceptors that have really accepted it instead.
fn count_key(wanted: AwaitedReply) -> Option<&'static str> {
    match wanted {
        AwaitedReply::PreVotes => Some("tracker.count-pre-votes"),
        AwaitedReply::Votes => Some("tracker.count-votes"),
        AwaitedReply::Copies => Some("tracker.count-copies"),
        AwaitedReply::Promises => Some("tracker.count-promises"),
        AwaitedReply::Acks => Some("tracker.count-acks"),
        AwaitedReply::YesVotes => Some("tracker.count-yes"),
        AwaitedReply::Acceptances | AwaitedReply::ReadConfirmations => None,
    }
}

impl Replies {
    fn to(tally: &Tally, source: &OverviewInput<'_>) -> Replies {
        let mut replies = Replies::default();
        // A leader asks again after a refusal, within the same round.
        if matches!(
            tally.awaited,
            AwaitedReply::Copies | AwaitedReply::ReadConfirmations | AwaitedReply::Acks
        ) {
            return replies;
        }

        // The search goes back only to each voter's last request.
        let exchange = &tally.messages;
        let others = tally.voters.all().without(tally.self_counted_owner().into_iter().collect());
        let mut remaining = others;
        for message in source.recent_messages.iter().rev().map(|message| &**message) {
            let voter = message.from();
            if remaining.is_empty() {
                break;
            } else if exchange.is_request(message, message.to()) {
                remaining.remove(message.to());
            } else if message.to() == exchange.owner
                && remaining.contains(voter)
                && source.cause_of(message).is_some_and(|request| exchange.is_request(request, voter))
            {
                replies.answered.insert(voter);
                if is_rejection(message) {
                    replies.refused.insert(voter);
                }
            }
        }

        // The state also tells of agreements whose messages are unknown. A duplicated request may get both answers.
        let agreed = tally.counted.union(tally.voters_in_flight(source.facts));
        let in_flight = source.facts.messages.iter().map(|flight| &*flight.message);
        let asked = in_flight.filter(|it| exchange.is_request(*it, it.to())).map(|request| request.to());
        Replies {
            answered: replies.answered.union(agreed.intersection(others)),
            refused: replies.refused.without(agreed).without(asked.collect()),
        }
    }
}
