//! The promises and refusals in the table of ballots.
//!
//! A proposer chooses its value from the promises that it has counted. Any other promise says why it is not among them,
//! or its report would seem to have been ignored.

use super::{ballot_of, messages, promised, proposed_value};
use crate::model::overview::{OverviewInput, Tile};
use crate::model::{AnyEnvelope, Ballot, Datum, Event, MessageId, UiText};
use crate::protocol::paxos::fields::PROMISES;
use crate::protocol::paxos::message::{PROMISE, REFUSE};
use crate::protocol::paxos::rules::NO_PROMISE;
use std::collections::BTreeMap;

/// The color of a tile that plays no part in its ballot.
const NO_HUE: u64 = 0;

/// The promise or refusal of each acceptor, by ballot and by the index of the node.
pub(super) type Replies = BTreeMap<(Ballot, usize), Tile>;

/// What has become of a Promise. Of several copies, the one with the greatest fate is shown.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    Lost,
    InFlight,
    /// It arrived when its proposer was no longer collecting promises for that ballot.
    Late,
    Counted,
}

/// The recent promises, with the same keys as [`Replies`].
type Promises<'a> = BTreeMap<(Ballot, usize), (&'a dyn AnyEnvelope, Fate)>;

/// How each acceptor has last answered each ballot, short of accepting it, as far as that is still known.
pub(super) fn prepare_replies(source: &OverviewInput<'_>) -> Replies {
    let mut replies = Replies::new();
    for node in &source.facts.nodes {
        if let Some(ballot) = promised(node) {
            replies.insert((ballot, node.id.index()), reply_tile("table.promised".into(), ballot.hue()));
        }
    }

    // Messages add the replies to earlier ballots, and the values that promises have reported.
    let promises = promises(source);
    for message in messages(source) {
        let Some(ballot) = ballot_of(message) else { continue };
        let key = (ballot, message.from().index());
        if *message.kind() == PROMISE {
            replies.insert(key, promise_tile(key, &promises, source));
        } else if *message.kind() == REFUSE {
            let text = match source.cause_of(message).and_then(|request| request.field("value")) {
                Some(value) => UiText::plain("table.rejected-value").with("value", value),
                None => UiText::plain("table.rejected"),
            };
            replies.insert(key, Tile { is_rejection: true, ..reply_tile(text, ballot.hue()) });
        }
    }
    replies
}

fn promises<'a>(source: &OverviewInput<'a>) -> Promises<'a> {
    let in_flight = source.facts.messages.iter().map(|flight| (flight.message.id(), Fate::InFlight));
    let mut fates: BTreeMap<MessageId, Fate> = in_flight.collect();

    let sent = messages(source).filter(|message| *message.kind() == PROMISE);
    let sent: BTreeMap<MessageId, &dyn AnyEnvelope> = sent.map(|promise| (promise.id(), promise)).collect();
    for step in source.recent_steps {
        let Event::Deliver(id) = step.event else { continue };
        if !sent.contains_key(&id) {
            continue;
        }

        let fate = if step.has_changed(&PROMISES, source.facts) { Fate::Counted } else { Fate::Late };
        fates.entry(id).and_modify(|known| *known = fate.max(*known)).or_insert(fate);
    }

    let mut promises = Promises::new();
    for promise in sent.into_values() {
        let Some(ballot) = ballot_of(promise) else { continue };
        let key = (ballot, promise.from().index());
        let fate = fates.get(&promise.id()).copied().unwrap_or(Fate::Lost);
        if promises.get(&key).is_none_or(|(_, known)| fate > *known) {
            promises.insert(key, (promise, fate));
        }
    }
    promises
}

fn promise_tile(
    (ballot, acceptor): (Ballot, usize),
    promises: &Promises<'_>,
    source: &OverviewInput<'_>,
) -> Tile {
    if source.facts.injected_bugs.contains(&&NO_PROMISE) {
        return reply_tile("table.answered".into(), ballot.hue());
    }

    let (promise, fate) = promises[&(ballot, acceptor)];
    let text = match promise.field("accepted_value") {
        Some(value @ Datum::Command(_)) => {
            let key = match fate {
                Fate::Counted if is_outranked(promise, ballot, promises, source) => "table.older-report",
                Fate::Counted => "table.reported",
                Fate::Late => "table.report-late",
                Fate::InFlight => "table.report-in-flight",
                Fate::Lost => "table.report-lost",
            };
            UiText::plain(key).with("value", value)
        }
        _ => UiText::plain(match fate {
            Fate::Counted => "table.promised",
            Fate::Late => "table.promise-late",
            Fate::InFlight => "table.promise-in-flight",
            Fate::Lost => "table.promise-lost",
        }),
    };

    let hue = if matches!(fate, Fate::Late | Fate::Lost) { NO_HUE } else { ballot.hue() };
    Tile { marks_uncounted_promise: fate != Fate::Counted, ..reply_tile(text, hue) }
}

/// Whether a ballot has proposed another value than a promise reports, and has counted a higher report. The table loses
/// that one as soon as its acceptor accepts the proposal.
fn is_outranked(
    promise: &dyn AnyEnvelope,
    ballot: Ballot,
    promises: &Promises<'_>,
    source: &OverviewInput<'_>,
) -> bool {
    let proposed = proposed_value(ballot, source.facts).map(Datum::from);
    if proposed.is_none() || proposed == promise.field("accepted_value") {
        return false;
    }

    let mut others = promises.range((ballot, 0)..=(ballot, usize::MAX));
    others
        .any(|(_, &(other, fate))| fate == Fate::Counted && reported_ballot(other) > reported_ballot(promise))
}

pub(super) fn reported_ballot(promise: &dyn AnyEnvelope) -> Option<Ballot> {
    if let Some(Datum::Ballot(ballot)) = promise.field("accepted_ballot") { Some(ballot) } else { None }
}

fn reply_tile(text: UiText, hue: u64) -> Tile {
    Tile { is_reply_to_prepare: true, ..Tile::new(text, hue) }
}
