//! The walk's rules for the end of a message's flight: whoever has watched a message sees what becomes of it.

use super::frame::{Frame, RawStep, is_reply};
use super::rule::{EVERYWHERE, MULTI_PAXOS, PAXOS, RAFT, Rule, Verdict, each, rule};
use super::trail::{is_out_of_reach, places};
use synod::model::{AnyEnvelope, Datum, Event};

pub const RULES: &[Rule] = &[
    rule(
        "Ending: the trail shows the sending of a message, but not its arrival",
        EVERYWHERE,
        arrivals_are_drawn,
    ),
    rule(
        "Ending: a heartbeat's reply shares a row with another reply",
        &[RAFT],
        heartbeat_replies_stand_apart,
    ),
    rule(
        "Ending: a key plays on after a reply to a node that has crashed since it asked",
        &[RAFT, PAXOS, MULTI_PAXOS],
        replies_to_restarted_nodes_stop,
    ),
];

fn is_heartbeat(message: &dyn AnyEnvelope) -> bool {
    let has_no_entries =
        matches!(message.field("entries"), Some(Datum::Entries(entries)) if entries.is_empty());
    has_no_entries || message.kind().script_name == "heartbeat"
}

/// The request that a reply answers.
fn request_of<'a>(reply: &dyn AnyEnvelope, frame: &Frame<'a>) -> Option<&'a dyn AnyEnvelope> {
    frame.step(reply.sent_in_step()).delivered().filter(|_| is_reply(reply))
}

fn answers_heartbeat(reply: &dyn AnyEnvelope, frame: &Frame<'_>) -> bool {
    request_of(reply, frame).is_some_and(is_heartbeat)
}

/// Whether a reply answers a heartbeat that has data, such as a primary's state, which its receiver already had.
fn answers_idle_repetition(reply: &dyn AnyEnvelope, frame: &Frame<'_>) -> bool {
    let Some(request) = request_of(reply, frame) else { return false };
    let is_repetition = matches!(frame.step(request.sent_in_step()).step.event, Event::Timeout(_, timer, _) if timer.is_heartbeat);
    is_repetition && frame.step(reply.sent_in_step()).changes.is_empty()
}

/// The sending counts as shown if it has a row now, or had one before the key during which the message arrived.
fn arrivals_are_drawn(frame: &Frame<'_>) -> Verdict {
    let places = places(frame);
    let was_drawn = |step| frame.before.trail.rows.iter().any(|row| row.steps.contains(&step));

    let is_watched = |raw: &&RawStep| {
        let Some(message) = raw.delivered() else { return false };
        let is_heartbeat_reply = answers_heartbeat(message, frame) || answers_idle_repetition(message, frame);
        let is_excepted = is_heartbeat(message) || is_heartbeat_reply;

        let is_new = raw.step.number > frame.before.facts.step;
        !is_excepted
            && (places.contains_key(&message.sent_in_step()) || (is_new && was_drawn(message.sent_in_step())))
    };
    each(frame.steps.iter().filter(is_watched), |raw| {
        places.contains_key(&raw.step.number) || is_out_of_reach(raw.step.number, frame)
    })
}

fn heartbeat_replies_stand_apart(frame: &Frame<'_>) -> Verdict {
    let verdicts = frame.lab.run.cache().trail.rows.iter().filter_map(|row| {
        let mut messages = row.steps.iter().filter_map(|number| frame.step(*number).message());
        let is_background = |reply| answers_heartbeat(reply, frame);
        messages.clone().any(is_background).then(|| messages.all(is_background))
    });
    each(verdicts, |stands_apart| stands_apart)
}

/// The key may only finish that phase, in which other replies arrive or are lost.
fn replies_to_restarted_nodes_stop(frame: &Frame<'_>) -> Verdict {
    let outlives_crash = |raw: &&RawStep| {
        let Some(reply) = raw.delivered() else { return false };
        let Some(request) = request_of(reply, frame).filter(|request| !is_heartbeat(*request)) else {
            return false;
        };
        let since_request = &frame.steps[request.sent_in_step() as usize..raw.step.number as usize];
        since_request.iter().any(|other| other.step.event == Event::Crash(reply.to()))
    };
    each(frame.new_steps().iter().filter(outlives_crash), |raw| {
        frame.steps[raw.step.number as usize..].iter().all(|later| later.message().is_some_and(is_reply))
    })
}
