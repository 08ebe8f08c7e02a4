//! Checks a stall notice: it says truly where each missing voter of its round stands.

use super::exchange::{Exchange, is_refusal};
use super::raw::{Raw, common, has_cuts, is_cut, last_index, leads, peer_number};
use super::tracker::{self, has_write, state};
use super::{Check, Claim};
use synod::model::overview::{RoundState, TrackedRound};
use synod::model::{AnyEnvelope, Event, NodeFacts, NodeSet, UiText};

/// The name of the verdict on a notice as a whole.
pub const COMPLETE: &str = "a stall names every missing voter";

/// The verdict on each sentence of a notice, and on its completeness, by the round that it names.
pub fn verdicts(notice: &[UiText], round: Option<&TrackedRound>, raw: &Raw) -> Vec<(String, Option<bool>)> {
    if notice.is_empty() {
        return Vec::new();
    }
    if !round.is_some_and(|round| matches!(round.state, RoundState::Running | RoundState::Stuck(_))) {
        return vec![("a stall has an open round".into(), Some(false))];
    }

    let claims: Vec<Claim<'_>> = notice.iter().map(|text| Claim { raw, text, round }).collect();
    let mut verdicts: Vec<_> =
        claims.iter().map(|claim| (claim.text.key.to_string(), claim.holds())).collect();
    // Only a round that counts replies opens with a standing.
    if is_standing(&claims[0]) {
        verdicts.push((COMPLETE.into(), Some(is_complete(&claims))));
    }
    verdicts
}

fn is_standing(claim: &Claim<'_>) -> bool {
    claim.text.key.strip_prefix("round.").and_then(standing).is_some()
}

/// Whether the sentences name exactly the missing voters. They may also say that the owner is paused.
fn is_complete(claims: &[Claim<'_>]) -> bool {
    let Some(exchange) = Exchange::of(claims[0]) else { return false };

    let standings = claims.iter().filter(|claim| is_standing(claim));
    let named: NodeSet = standings.flat_map(|claim| claim.names().iter()).collect();
    let paused_owner = exchange.owner.paused.then_some(exchange.owner.id);
    named == exchange.missing().iter().chain(paused_owner).collect()
}

pub fn check(key: &str) -> Option<Check> {
    let name = key.strip_prefix("round.")?;
    standing(name).or_else(|| fact(name)).or_else(|| tracker::dead_end(name))
}

/// What has become of a message.
#[derive(Clone, Copy, PartialEq)]
enum Fate {
    InFlight,
    Delayed,
    Delivered,
    Lost,
}

/// The fates of the matching messages, the oldest first.
fn fates(raw: &Raw, matches: impl Fn(&dyn AnyEnvelope) -> bool) -> Vec<Fate> {
    let fate = |message: &dyn AnyEnvelope| {
        let copies = raw.now.messages.iter().filter(|flight| flight.message.id() == message.id());
        match copies.map(|flight| flight.held).min() {
            Some(false) => Fate::InFlight,
            Some(true) => Fate::Delayed,
            None if raw.steps.iter().any(|step| step.event == Event::Deliver(message.id())) => {
                Fate::Delivered
            }
            None => Fate::Lost,
        }
    };
    raw.sent().filter(|message| matches(*message)).map(fate).collect()
}

/// Whether the fates of the requests to each named node pass a test.
fn requests(claim: Claim<'_>, test: fn(&[Fate]) -> bool) -> bool {
    let Some(exchange) = Exchange::of(claim) else { return false };
    claim.each(|node| test(&fates(claim.raw, |it| it.to() == node.id && exchange.is_request(it))))
}

/// Whether the fates of each named node's agreeing replies pass a test.
fn grants(claim: Claim<'_>, test: fn(&[Fate]) -> bool) -> bool {
    let Some(exchange) = Exchange::of(claim) else { return false };
    claim.each(|node| test(&fates(claim.raw, |it| it.from() == node.id && exchange.is_grant(it))))
}

/// Whether what each named node sent on receiving its latest request passes a test.
fn responses(claim: Claim<'_>, test: fn(&Exchange<'_>, &[&dyn AnyEnvelope]) -> bool) -> bool {
    let Some(exchange) = Exchange::of(claim) else { return false };
    claim.each(|node| {
        let mut own = claim.raw.steps.iter().filter(|step| step.node == Some(node.id));
        let delivery = own.rfind(|step| step.message.as_deref().is_some_and(|it| exchange.is_request(it)));
        delivery.is_some_and(|step| test(&exchange, &step.sent.iter().map(|it| &**it).collect::<Vec<_>>()))
    })
}

fn standing(name: &str) -> Option<Check> {
    fn cannot_ask(claim: Claim<'_>) -> bool {
        claim.each(|voter| is_cut(claim.node("node"), voter, claim.now()))
    }
    fn cannot_hear(claim: Claim<'_>) -> bool {
        claim.each(|voter| is_cut(voter, claim.node("node"), claim.now()))
    }

    Some(match name {
        "down" => |claim| claim.each(|node| !node.up),
        "paused" => |claim| claim.each(|node| node.paused),
        "cut-off" => |claim| cannot_ask(claim) && cannot_hear(claim),
        "request-cut" => cannot_ask,
        "reply-cut" => cannot_hear,
        "request-in-flight" => |claim| requests(claim, |fates| fates.contains(&Fate::InFlight)),
        "request-delayed" => |claim| requests(claim, |fates| fates.contains(&Fate::Delayed)),
        "request-lost" => |claim| requests(claim, |fates| fates.last() == Some(&Fate::Lost)),
        "not-asked" => |claim| requests(claim, <[Fate]>::is_empty),
        "reply-in-flight" => |claim| grants(claim, |fates| fates.contains(&Fate::InFlight)),
        "reply-delayed" => |claim| grants(claim, |fates| fates.contains(&Fate::Delayed)),
        "reply-lost" => |claim| grants(claim, |fates| fates.last() == Some(&Fate::Lost)),
        "uncounted" => |claim| grants(claim, |fates| fates.contains(&Fate::Delivered)),
        "refused" => |claim| responses(claim, |_, sent| sent.iter().any(|it| is_refusal(*it))),
        "unconfirmed" => {
            |claim| responses(claim, |exchange, sent| !sent.iter().any(|it| exchange.is_grant(*it)))
        }
        _ => return None,
    })
}

/// The sentences about what is true of a round, whatever its owner knows.
fn fact(name: &str) -> Option<Check> {
    Some(match name {
        "chosen" => |claim| {
            tracker::is_chosen(claim) && claim.names() == claim.raw.those(|node| !tracker::knows(claim, node))
        },
        "decided" => {
            |claim| tracker::knows(claim, claim.owner()) && claim.each(|node| !tracker::knows(claim, node))
        }
        "no-outcome" => |claim| claim.each(|node| ["", "yes"].contains(&&*state(claim, node))),
        "unapplied" | "unapplied-repeat" => {
            |claim| claim.names() == claim.raw.those(|node| !tracker::has_applied(claim, node))
        }
        "unapplied-more" => |claim| {
            let lacks_other = |node: &NodeFacts| tracker::lacks_other_command(claim, node);
            !claim.raw.those(lacks_other).is_empty()
                && claim.each_of("others", |node| !tracker::has_applied(claim, node) || lacks_other(node))
        },
        "unreplicated" => |claim| {
            let mut own = claim.raw.steps.iter().filter(|step| step.node == Some(claim.node("node").id));
            let has_answered = own
                .any(|step| step.acknowledged.iter().any(|(_, index)| *index == Some(claim.number("index"))));
            has_answered && claim.each(|node| !has_write(claim, node))
        },
        "repairing" => |claim| {
            leads(claim.node("node"))
                && claim.each_of("follower", |node| is_unrepaired(claim.node("node"), node))
        },
        "crashed" => |claim| !claim.node("node").up,
        "unfinished" => |claim| !tracker::is_done(claim),
        "not-resent" => |claim| claim.raw.cluster.next_event().is_none(),
        "propose-to-learn" | "select-propose-to-learn" => |claim| !tracker::knows(claim, claim.node("node")),
        "heal" | "wait-or-heal" => |claim| has_cuts(claim.now()),
        _ => return None,
    })
}

fn is_unrepaired(leader: &NodeFacts, follower: &NodeFacts) -> bool {
    common(leader, follower).min(peer_number(leader, "match_index", follower.id)) < last_index(leader)
}
