//! Checks the clients above the cards: what each is said to know, and that none who matters is hidden.

use super::raw::Raw;
use crate::screen::picture::overview::argument;
use synod::model::overview::TrackedRound;
use synod::model::{Datum, Event, NodeId, Request, RequestStatus, UiText};

/// The screen looks only at the latest requests.
const RECENT_REQUESTS: usize = 8;

/// Whether the client of a request to a node knows what a text says.
pub fn is_true(text: &UiText, request: &Request, node: NodeId, raw: &Raw) -> bool {
    // The run keeps the answer only of the last attempt.
    if request.node != node {
        return has_retries(raw);
    }

    match (&request.status, &*text.key) {
        (RequestStatus::Pending, "fate.waiting") => raw.node(node).up,
        (RequestStatus::Pending | RequestStatus::Unknown, "fate.no-reply") => true,
        (RequestStatus::Acknowledged(reply), "fate.confirmed") => {
            request.read_mode.is_none() && reply.result.command == request.command
        }
        (RequestStatus::Acknowledged(reply), "fate.got-other") => {
            argument(text, "value").to_string() == reply.result.command.as_str()
        }
        (RequestStatus::Acknowledged(reply), "clients.got" | "clients.got-stale") => {
            argument(text, "value") == reply.result.value
                && request.is_stale_read == (text.key == "clients.got-stale")
        }
        (RequestStatus::Refused(_), key) => {
            !key.starts_with("fate.")
                && (is_just_asked(node, raw) || has_retries(raw) || was_taken(request, raw))
        }
        _ => false,
    }
}

/// The number of the request that must stand above a node: its last one that was not rejected, if that has no answer or
/// is the newest of all. Only that of the tracker, or one that is ahead in its queue, may take its place. An answered
/// request does not return after a later one to its node.
pub fn required(node: NodeId, raw: &Raw) -> Option<u64> {
    if has_retries(raw) || is_just_asked(node, raw) {
        return None;
    }

    let recent = raw.now.clients.newest_first().take(RECENT_REQUESTS);
    let taken = recent.filter(|(_, it)| was_taken(it, raw));
    let (age, (index, request)) = taken.enumerate().find(|(_, (_, it))| it.node == node)?;
    let (_, last) = raw.now.clients.newest_first().find(|(_, it)| it.node == node)?;
    if request.reply().is_some_and(|reply| reply.received_at.step < last.made_at.step) {
        return None;
    }
    (age == 0 || matches!(request.status, RequestStatus::Pending | RequestStatus::Unknown))
        .then_some(index + 1)
}

/// Whether a request is older than the required one, and both are waiting or both will get no reply.
pub fn is_ahead_in_queue(number: u64, required: u64, raw: &Raw) -> bool {
    let status = |number: u64| &raw.now.clients.get(number - 1).unwrap().status;
    number < required
        && matches!(
            (status(number), status(required)),
            (RequestStatus::Pending, RequestStatus::Pending)
                | (RequestStatus::Unknown, RequestStatus::Unknown)
        )
}

/// Whether a round is about the request with this number.
pub fn is_tracked(number: u64, round: Option<&TrackedRound>, raw: &Raw) -> bool {
    let request = raw.now.clients.get(number - 1).unwrap();
    let is_subject = |(name, value): &(&str, Datum)| match *name {
        "index" => *value == request.ticket.index.into(),
        // With a bug, a proposer puts `null` in place of the command.
        "value" => [request.command.as_str(), "null"].contains(&&*value.to_string()),
        _ => false,
    };
    round.is_some_and(|round| {
        round.owner == Some(request.node) && round.title.arguments.iter().any(is_subject)
    })
}

/// Whether a request was not rejected in the step in which it was made.
fn was_taken(request: &Request, raw: &Raw) -> bool {
    !raw.rejections.contains(&request.made_at.step)
}

fn has_retries(raw: &Raw) -> bool {
    raw.steps.iter().any(|step| matches!(step.event, Event::Retry(..)))
}

fn is_just_asked(node: NodeId, raw: &Raw) -> bool {
    raw.steps.last().is_some_and(|step| {
        matches!(step.event, Event::Request(..) | Event::Read(..) | Event::Retry(..))
            && step.event.node() == Some(node)
    })
}
