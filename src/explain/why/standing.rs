//! Finds where each of the [`AwaitedNodes`] of a round stands.
//!
//! Every such node has exactly one [`Standing`]. No node is singled out as the culprit, because any quorum would do. A
//! present obstacle takes the place of an earlier one: if a node is cut off now, it does not matter which of the
//! messages to it were dropped.

use super::causal_history::{MessageFate, newest_sent};
use super::inquiry::Inquiry;
use super::{CausalHistory, WhyAnswer};
use crate::model::overview::{AwaitedNodes, RoundMessages};
use crate::model::{AnyEnvelope, AnyInFlight, Blockage, Facts, NodeId, NodeSet, UiText};
use crate::protocol::classify::is_rejection;
use crate::util::text::grouped;
use std::sync::Arc;

/// Why a round's owner has not counted a node.
pub(super) enum Standing {
    Down,
    Paused,
    /// The link is cut in both directions.
    CutOff,
    /// The link is cut only for this leg.
    Cut(Leg),
    /// The request or the agreeing reply has not arrived.
    Undelivered(Leg, Transit, Arc<dyn AnyEnvelope>),
    /// The node has rejected the request.
    Refused,
    /// The node has received the request, and has neither agreed nor rejected it.
    Unconfirmed,
    /// The node's agreement has arrived, but the owner has ignored or forgotten it.
    Uncounted,
    NotAsked,
}

/// The way from the owner to a node, or the way back.
#[derive(Clone, Copy)]
pub(super) enum Leg {
    Request,
    Reply,
}

/// What has become of a message that has not arrived.
#[derive(Clone, Copy)]
pub(super) enum Transit {
    InFlight,
    Delayed,
    Lost,
}

impl Standing {
    /// Where a node stands at the step of these facts, which may be an earlier one.
    pub(super) fn of(
        node: NodeId,
        exchange: &RoundMessages,
        past: &CausalHistory<'_>,
        facts: &Facts,
    ) -> Standing {
        let is_reply_cut = exchange.grant.is_some() && facts.is_cut(node, exchange.owner);

        // A reply that is in flight counts even if its sender has crashed since.
        if !is_reply_cut
            && let Some(reply) = in_flight(Leg::Reply, facts, |message| exchange.is_grant(message, node))
        {
            return reply;
        }

        match facts.blockage(exchange.owner, node) {
            Some(Blockage::Down) => Standing::Down,
            Some(Blockage::Paused) => Standing::Paused,
            Some(Blockage::Cut) if facts.is_cut(node, exchange.owner) => Standing::CutOff,
            Some(Blockage::Cut) => Standing::Cut(Leg::Request),
            None if is_reply_cut => Standing::Cut(Leg::Reply),
            None => in_flight(Leg::Request, facts, |message| exchange.is_request(message, node))
                .unwrap_or_else(|| Standing::after_last_request(node, exchange, past, facts.step)),
        }
    }

    /// The standing of a reachable node for which nothing is in flight.
    fn after_last_request(
        node: NodeId,
        exchange: &RoundMessages,
        past: &CausalHistory<'_>,
        until: u64,
    ) -> Standing {
        let is_request =
            |message: &dyn AnyEnvelope| message.sent_in_step() <= until && exchange.is_request(message, node);
        let Some((_, request)) = newest_sent(past, is_request) else { return Standing::NotAsked };

        let has_arrived = |fate: MessageFate| fate.arrived() && fate.step_to_show() <= until;
        let fate = fate_of(&*request, past);
        if !has_arrived(fate) {
            return Standing::Undelivered(Leg::Request, Transit::Lost, request);
        }

        let replies = sent_in(fate.step_to_show(), past);
        match replies.iter().find(|reply| exchange.is_grant(reply.as_ref(), node)) {
            Some(grant) if has_arrived(fate_of(&**grant, past)) => Standing::Uncounted,
            Some(grant) => Standing::Undelivered(Leg::Reply, Transit::Lost, Arc::clone(grant)),
            None if replies.iter().any(|reply| is_rejection(&**reply)) => Standing::Refused,
            None => Standing::Unconfirmed,
        }
    }

    /// The catalog key of a short sentence about the nodes `names` in the round of `node`.
    pub(super) fn key(&self) -> &'static str {
        match self {
            Standing::Down => "round.down",
            Standing::Paused => "round.paused",
            Standing::CutOff => "round.cut-off",
            Standing::Cut(Leg::Request) => "round.request-cut",
            Standing::Cut(Leg::Reply) => "round.reply-cut",
            Standing::Undelivered(Leg::Request, Transit::InFlight, _) => "round.request-in-flight",
            Standing::Undelivered(Leg::Request, Transit::Delayed, _) => "round.request-delayed",
            Standing::Undelivered(Leg::Request, Transit::Lost, _) => "round.request-lost",
            Standing::Undelivered(Leg::Reply, Transit::InFlight, _) => "round.reply-in-flight",
            Standing::Undelivered(Leg::Reply, Transit::Delayed, _) => "round.reply-delayed",
            Standing::Undelivered(Leg::Reply, Transit::Lost, _) => "round.reply-lost",
            Standing::Refused => "round.refused",
            Standing::Unconfirmed => "round.unconfirmed",
            Standing::Uncounted => "round.uncounted",
            Standing::NotAsked => "round.not-asked",
        }
    }

    /// The same in the past tense, about the round of `owner`.
    pub(super) fn past_key(&self) -> &'static str {
        match self {
            Standing::Down => "attempt.down",
            Standing::Paused => "attempt.paused",
            Standing::CutOff => "attempt.cut-off",
            Standing::Cut(Leg::Request) => "attempt.request-cut",
            Standing::Cut(Leg::Reply) => "attempt.reply-cut",
            Standing::Undelivered(Leg::Request, Transit::InFlight, _) => "attempt.request-in-flight",
            Standing::Undelivered(Leg::Request, Transit::Delayed, _) => "attempt.request-delayed",
            Standing::Undelivered(Leg::Request, Transit::Lost, _) => "attempt.request-lost",
            Standing::Undelivered(Leg::Reply, Transit::InFlight, _) => "attempt.reply-in-flight",
            Standing::Undelivered(Leg::Reply, Transit::Delayed, _) => "attempt.reply-delayed",
            Standing::Undelivered(Leg::Reply, Transit::Lost, _) => "attempt.reply-lost",
            Standing::Refused => "attempt.refused",
            Standing::Unconfirmed => "attempt.unconfirmed",
            Standing::Uncounted => "attempt.uncounted",
            Standing::NotAsked => "attempt.not-asked",
        }
    }
}

/// One short sentence for all nodes that have the same standing in the round of `owner`.
pub(super) fn describe(owner: NodeId, standings: &[(NodeId, Standing)]) -> Vec<UiText> {
    let groups = grouped(standings.iter().map(|(node, standing)| (standing.key(), *node)));
    let sentences =
        groups.into_iter().map(|(key, nodes)| UiText::plain(key).with("names", NodeSet::from_iter(nodes)));
    sentences.map(|sentence| sentence.with("node", owner)).collect()
}

/// The newest matching message in flight. One that is delayed counts only if there is no other.
fn in_flight(leg: Leg, facts: &Facts, is_wanted: impl Fn(&dyn AnyEnvelope) -> bool) -> Option<Standing> {
    let matching = facts.messages.iter().filter(|flight| is_wanted(&*flight.message));
    let flight: &AnyInFlight = matching.max_by_key(|flight| !flight.held)?;
    let transit = if flight.held { Transit::Delayed } else { Transit::InFlight };
    Some(Standing::Undelivered(leg, transit, flight.message.clone()))
}

fn fate_of(message: &dyn AnyEnvelope, past: &CausalHistory<'_>) -> MessageFate {
    MessageFate::of(message.id(), message.sent_in_step(), past)
}

fn sent_in<'a>(step_number: u64, past: &CausalHistory<'a>) -> &'a [Arc<dyn AnyEnvelope>] {
    past.timeline.summary(step_number).map_or(&[], |summary| &summary.sent[..])
}

impl Inquiry<'_, '_> {
    /// Says where each missing node stands, with the steps that brought it there.
    pub(super) fn explain_standings(&mut self, missing: &AwaitedNodes) -> WhyAnswer {
        let exchange = &missing.messages;
        let mut answer = WhyAnswer::default();
        let mut without_evidence = Vec::new();
        for node in missing.nodes.iter() {
            let standing = Standing::of(node, exchange, self.past, self.facts);
            match self.explain_standing(node, &standing, exchange) {
                Some(findings) => answer = answer.followed_by(findings),
                None => without_evidence.push((node, standing)),
            }
        }

        answer.add_sentences(describe(exchange.owner, &without_evidence));
        answer
    }

    fn explain_standing(
        &mut self,
        node: NodeId,
        standing: &Standing,
        exchange: &RoundMessages,
    ) -> Option<WhyAnswer> {
        let owner = exchange.owner;

        // The reason for a refusal is worth knowing even if the owner has asked again, or the node is gone.
        let mut refusal = self.explain_refusal(node, exchange);
        let detail = match standing {
            Standing::Down | Standing::Paused => self.explain_stop(node),
            Standing::CutOff | Standing::Cut(Leg::Request) => self.explain_outage(owner, node),
            Standing::Cut(Leg::Reply) => self.explain_outage(node, owner),
            Standing::Undelivered(_, _, message) => {
                // Another copy of a duplicated message may have arrived.
                let fate = Some(fate_of(&**message, self.past)).filter(|fate| !fate.arrived());
                fate.map(|fate| fate.obstacle(&**message, self.past))
            }
            Standing::Refused | Standing::Unconfirmed => refusal.take(),
            Standing::Uncounted | Standing::NotAsked => None,
        };

        Some(refusal.unwrap_or_default().followed_by(detail?))
    }

    /// The reason that a node recorded, if it did not agree to the last request that reached it.
    pub(super) fn explain_refusal(&mut self, node: NodeId, exchange: &RoundMessages) -> Option<WhyAnswer> {
        let is_request = |message: &dyn AnyEnvelope| exchange.is_request(message, node);
        let step_number = self.past.deliveries(&is_request).find(|number| *number <= self.facts.step)?;
        let has_agreed =
            sent_in(step_number, self.past).iter().any(|reply| exchange.is_grant(&**reply, node));
        if has_agreed { None } else { self.past.explain_step(step_number) }
    }
}
