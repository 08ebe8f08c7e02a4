//! The checks for sentences that sum up several steps of a node.

use super::{Claim, usual};
use crate::screen::walk::omissions::numbers;
use synod::model::Event;

/// Each node has followed the rule, and at each position that the sentence lists.
pub(super) fn holds(claim: Claim<'_>, wording: &str, part: &str) -> Option<bool> {
    let listed = if part == "summary" { Vec::new() } else { numbers(&claim.value("span")) };
    if part == "chosen-span" {
        let is_chosen = |slot: u64| {
            let has_accepted =
                |node| claim.has_sent(node, "accepted", |it| it.field("slot") == Some(slot.into()));
            claim.now().nodes.iter().filter(|node| has_accepted(node.id)).count()
                >= claim.now().config.quorum()
        };
        return Some(listed.into_iter().all(is_chosen));
    }

    let has_followed_at = |position: &u64| {
        claim.each_step(|step, _, _| {
            let mut reasons = step.reasons.iter().filter(|reason| wording.starts_with(reason.rule.name));
            reasons.any(|reason| {
                let names = ["range", "slot", "transaction", "place"];
                names.iter().any(|name| numbers(&reason.argument(name)).contains(position))
            })
        })
    };
    Some(usual(claim, wording, "outcome")? && listed.iter().all(has_followed_at))
}

/// Each node has received a message after a later one of the same sender.
pub(super) fn is_late(claim: Claim<'_>) -> bool {
    claim.each_step(|step, _, _| {
        let Some(late) = &step.message else { return false };
        let earlier =
            claim.past().iter().filter(|it| it.number < step.number && matches!(it.event, Event::Deliver(_)));
        let mut messages = earlier.filter_map(|it| it.message.as_ref());
        messages.any(|it| {
            (it.from(), it.to()) == (late.from(), late.to()) && it.sent_in_step() > late.sent_in_step()
        })
    })
}
