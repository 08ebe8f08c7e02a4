//! Explains what became of a request for a [`GrantKind`], such as a vote or a promise.
//!
//! The request was never sent, has not arrived, was refused, or was granted. The answer says which, with the reason.
//!
//! [`GrantKind::request_kind`] and [`GrantKind::reply_kind`] are the types of the two messages, and
//! [`GrantKind::granted_field`] is the field of the reply that says yes or no, if there is one. Message types are
//! compared by [`MessageKind::script_name`], and [`GrantKind::question`] selects the texts.
//!
//! [`MessageKind::script_name`]: crate::model::MessageKind::script_name

use super::causal_history::{MessageFate, newest_sent};
use super::inquiry::Inquiry;
use super::{StateLocation, WhyAnswer};
use crate::model::why_not::MessagePredicate;
use crate::model::{AnyEnvelope, Datum, GrantKind, NodeId, UiText};

/// One node asking another for a grant.
#[derive(Clone, Copy)]
pub(super) struct Exchange<'a> {
    pub(super) grant: &'a GrantKind,
    pub(super) granter: NodeId,
    pub(super) requester: NodeId,
}

impl Exchange<'_> {
    /// Whether a message is a request of this exchange.
    fn is_request(self, message: &dyn AnyEnvelope) -> bool {
        // A snapshot is sent in place of entries, and answered in the same way.
        let request_kind = self.grant.request_kind;
        let carries_entries = request_kind.outcome_field == "entries";
        let is_snapshot = carries_entries && message.kind().script_name == "snapshot";
        let is_right_kind = message.kind().script_name == request_kind.script_name || is_snapshot;
        is_right_kind && message.from() == self.requester && message.to() == self.granter
    }

    /// The sentence that states an outcome of this exchange.
    fn sentence(self, outcome: Outcome) -> UiText {
        let key = format!("why-not.{outcome}-{}", self.grant.question);
        UiText::plain(key).with("node", self.granter).with("from", self.requester)
    }

    /// The sentence for the outcome of a particular request.
    fn sentence_about(self, outcome: Outcome, request: &dyn AnyEnvelope) -> UiText {
        self.sentence(outcome).with("message", request.id().to_string())
    }
}

/// What became of a request. It is displayed as its word in catalog keys.
#[derive(Clone, Copy, strum::Display)]
enum Outcome {
    #[strum(serialize = "never")]
    NeverSent,
    #[strum(serialize = "open")]
    NotArrived,
    #[strum(serialize = "refused")]
    Refused,
    #[strum(serialize = "did")]
    Granted,
}

impl Inquiry<'_, '_> {
    /// What became of the newest request of an exchange, or why none was sent.
    pub(super) fn explain_newest_request(&mut self, exchange: Exchange<'_>) -> WhyAnswer {
        let Some((_, newest)) = newest_sent(self.past, |message| exchange.is_request(message)) else {
            return WhyAnswer::new(exchange.sentence(Outcome::NeverSent))
                .followed_by(self.explain_silence(exchange.requester));
        };

        let is_newest = |message: &dyn AnyEnvelope| message.id() == newest.id();
        match self.explain_missing(&is_newest) {
            Some(obstacle) => {
                WhyAnswer::new(exchange.sentence_about(Outcome::NotArrived, &*newest)).followed_by(obstacle)
            }
            None => self.explain_requests(exchange.grant, &is_newest).unwrap_or_default(),
        }
    }

    /// What became of the matching requests: the response to the last one that arrived, and what holds up a newer one.
    /// Returns `None` if none was sent.
    pub(super) fn explain_requests(
        &mut self,
        grant: &GrantKind,
        is_request: &dyn Fn(&dyn AnyEnvelope) -> bool,
    ) -> Option<WhyAnswer> {
        let response =
            self.past.last_delivery(is_request).map(|step_number| self.explain_response(grant, step_number));
        match (response, self.explain_missing(is_request)) {
            (Some(response), Some(obstacle)) => Some(response.followed_by(obstacle)),
            (response, obstacle) => response.or(obstacle),
        }
    }

    /// The response to the newest matching request. Returns `None` unless that request has arrived.
    pub(super) fn explain_newest_response(
        &mut self,
        grant: &GrantKind,
        is_request: &MessagePredicate,
    ) -> Option<WhyAnswer> {
        let fate = MessageFate::of_newest(self.past, is_request).filter(MessageFate::arrived)?;
        Some(self.explain_response(grant, fate.step_to_show()))
    }

    /// Whether the newest request of an exchange was granted, even if the requester does not know it.
    pub(super) fn has_granted(&self, exchange: Exchange<'_>) -> bool {
        let Some((_, newest)) = newest_sent(self.past, |message| exchange.is_request(message)) else {
            return false;
        };

        // The request may have been sent several times in its term, and any copy may have been granted.
        let is_current =
            |message: &dyn AnyEnvelope| exchange.is_request(message) && message.epoch() == newest.epoch();
        let mut deliveries = self.past.deliveries(&is_current);
        deliveries.any(|step_number| self.is_granted_in(exchange.grant, step_number))
    }

    /// The response to the request that arrived in this step.
    fn explain_response(&mut self, grant: &GrantKind, step_number: u64) -> WhyAnswer {
        let Some(request) = self.past.timeline.message(step_number) else { return WhyAnswer::default() };
        if request.sent_in_step() == step_number {
            // Some traces record deliveries but not sends, so the reply is unknown.
            return WhyAnswer::default().with_evidence(step_number);
        }
        let exchange = Exchange { grant, granter: request.to(), requester: request.from() };

        if self.is_granted_in(grant, step_number) {
            let forgotten = self.explain_forgetting(exchange.granter, step_number).unwrap_or_default();
            return self
                .past
                .answer_citing_step(exchange.sentence_about(Outcome::Granted, &**request), step_number)
                .followed_by(forgotten);
        }
        match self.past.explain_step(step_number) {
            Some(reason) => reason,
            None => self
                .past
                .answer_citing_step(exchange.sentence_about(Outcome::Refused, &**request), step_number),
        }
    }

    /// Why a node sends no request: it is down or paused, or has another role.
    fn explain_silence(&mut self, node: NodeId) -> WhyAnswer {
        if let Some(stop) = self.explain_stop(node) {
            return stop;
        }
        match self.facts.profile.role_field {
            Some(role) => self.explain_place(StateLocation::Field(node, role.whole())),
            None => WhyAnswer::default(),
        }
    }

    /// Whether a step granted the request that it handled.
    fn is_granted_in(&self, grant: &GrantKind, step_number: u64) -> bool {
        let Some(summary) = self.past.timeline.summary(step_number) else { return false };
        let GrantKind { reply_kind, granted_field, .. } = *grant;
        summary.sent.iter().any(|reply| {
            let agrees = granted_field.is_empty() || reply.field(granted_field) == Some(Datum::Flag(true));
            reply.kind().script_name == reply_kind.script_name && agrees
        })
    }
}
