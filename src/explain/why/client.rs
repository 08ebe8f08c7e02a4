//! Explains the answer to a client request: the event that gave it, or why there is none.
//!
//! Users number requests from 1, and the list of clients indexes them from 0. A request is
//! [`RequestStatus::Acknowledged`] once the client has a reply, [`RequestStatus::Refused`] if it was rejected,
//! [`RequestStatus::Pending`] while the client waits, and [`RequestStatus::Unknown`] if it is *abandoned*: it will never be
//! answered, for instance because its node has crashed.

use super::action::ExplainedAction;
use super::inquiry::Inquiry;
use super::subject::chosen_values_reader;
use super::{CausalHistory, NonEvent, WhyAnswer};
use crate::model::{Datum, Diagnostic, Event, Facts, Reason, Request, RequestStatus, UiText};
use crate::protocol::classify;
use crate::sim::Simulation;

impl Inquiry<'_, '_> {
    /// Explains the answer to the request with this number, from 1.
    pub(super) fn explain_answer(&mut self, number: u64) -> Result<WhyAnswer, Diagnostic> {
        let clients = &self.facts.clients;
        let Some(request) = number.checked_sub(1).and_then(|index| clients.get(index)) else {
            return Err(Diagnostic::from_key("why.no-request")
                .with("number", number)
                .with("count", clients.len()));
        };

        let answer = match &request.status {
            RequestStatus::Acknowledged(reply) => self.past.answer_citing_step(
                about_request("why.request-answered", number, request),
                reply.received_at.step,
            ),
            RequestStatus::Unknown => {
                let index = number - 1;
                self.explain_abandoned(index).unwrap_or_default().with_evidence(request.made_at.step)
            }
            RequestStatus::Refused(_) => self.explain_rejected(number, request),
            RequestStatus::Pending => self.explain_pending(number, request),
        };
        Ok(answer)
    }

    /// Why a request was rejected, and in which step.
    fn explain_rejected(&mut self, number: u64, request: &Request) -> WhyAnswer {
        let step = self.past.rejecting_step(request).unwrap_or(request.made_at.step);
        let cause = self.past.explain_step(step).unwrap_or_default();
        cause.followed_by(
            self.past.answer_citing_step(about_request("why.request-rejected", number, request), step),
        )
    }

    /// What a request that has no answer yet is waiting for.
    fn explain_pending(&mut self, number: u64, request: &Request) -> WhyAnswer {
        let mut answer = match awaited_event(request, self.facts) {
            Some(awaited) => awaited.answer(self.past, self.facts),
            None => self.explain_read(number, request).unwrap_or_else(|| self.explain_undelivered(request)),
        };
        if !answer.has_sentences() {
            answer.add_sentence(about_request("why.request-pending", number, request));
        }
        answer.with_evidence(request.made_at.step)
    }

    /// Why a read has to wait, how many replies its node has, and where the other voters stand.
    fn explain_read(&mut self, number: u64, request: &Request) -> Option<WhyAnswer> {
        let tally = classify::pending_read_tally(number, self.facts)?;
        let reason = self.past.explain_step(request.made_at.step).unwrap_or_default();
        let answer = reason
            .with_sentence(tally.sentence())
            .followed_by(self.explain_standings(&tally.uncounted_voters()));
        Some(answer.followed_by(self.explain_stop(request.node).unwrap_or_default()))
    }

    /// For a request that no question of the protocol covers: why its node made it wait, the messages that it caused
    /// and that have not arrived, and whether its node is paused.
    fn explain_undelivered(&mut self, request: &Request) -> WhyAnswer {
        let request_step = request.made_at.step;
        let Some(summary) = self.past.timeline.summary(request_step) else { return WhyAnswer::default() };
        let sends_to_itself = summary.sent.iter().any(|message| message.to() == request.node);

        let mut answer = if !sends_to_itself {
            self.past.explain_step(request_step).unwrap_or_default()
        } else if request.is_read() {
            WhyAnswer::default()
        } else {
            WhyAnswer::new(UiText::plain("why.own-copy").with("node", request.node))
        };

        for message in &summary.sent {
            // A node that sends a request to itself answers when that copy arrives, so the other copies do not matter.
            if sends_to_itself && message.to() != request.node {
                continue;
            }
            if let Some(obstacle) = self.explain_missing(&|other| other.id() == message.id()) {
                answer = answer.followed_by(obstacle);
            }
        }
        answer.followed_by(self.explain_stop(request.node).unwrap_or_default())
    }

    /// Why the request with this index, from 0, will get no answer. Returns `None` unless that is so.
    pub(super) fn explain_abandoned(&mut self, index: u64) -> Option<WhyAnswer> {
        let request = self.facts.clients.get(index).filter(|request| is_abandoned(request))?;
        let step = self.past.abandoning_step(index, request.made_at.step);

        if self.past.timeline.moment(step)?.event == Event::Crash(request.node) {
            return Some(
                self.past
                    .answer_citing_step(about_abandoned("why-not.abandoned-crash", index, request), step),
            );
        }

        // Without timers, a node never gives up. The request ends when no message can bring its answer any more.
        if self.facts.profile.timers.is_empty() {
            let undelivered = self.explain_undelivered(request);
            if undelivered.has_sentences() {
                return Some(undelivered);
            }
        }

        // A leader gives up when it steps down, which comes before anything else that it does in that step.
        let first_action = self.past.actions(step).into_iter().next();
        let cause = first_action.map_or_default(ExplainedAction::into_answer);
        Some(cause.followed_by(
            self.past.answer_citing_step(about_abandoned("why.request-abandoned", index, request), step),
        ))
    }
}

/// Whether a request will never get an answer.
fn is_abandoned(request: &Request) -> bool {
    matches!(request.status, RequestStatus::Unknown)
}

/// A sentence that names a request by its number, from 1, and its node.
fn about_request(key: &'static str, number: u64, request: &Request) -> UiText {
    UiText::plain(key).with("number", number).with("node", request.node)
}

/// A sentence that names the request with this index, from 0, and also its command.
fn about_abandoned(key: &'static str, index: u64, request: &Request) -> UiText {
    UiText::plain(key).with("node", request.node).with("number", index + 1).with("command", &request.command)
}

/// What has to happen before a pending write is answered: that its entry is committed, its value chosen or learned, its
/// version acknowledged, or its transaction decided.
pub(crate) fn awaited_event(request: &Request, facts: &Facts) -> Option<NonEvent> {
    if request.is_read() {
        return None;
    }
    let node = Datum::from(request.node);

    if let Some(read_chosen) = chosen_values_reader(facts.profile) {
        // Paxos answers a client with the chosen value, whichever that is.
        let waits_to_learn =
            facts.profile.liveness.is_single_decree && read_chosen(&facts.safety).length() > 0;
        if waits_to_learn {
            return NonEvent::named("decide", vec![node], facts);
        }
        return NonEvent::named("choose", vec![(&request.command).into()], facts);
    }

    // The ticket holds the index of the request's entry, or 0 for a queued change of the members, which has none.
    if request.ticket.index == 0 {
        return None;
    }

    // Raft, primary-backup replication and two-phase commit each have one of these questions.
    let arguments = vec![node, request.ticket.index.into()];
    ["commit", "acknowledge", "outcome"]
        .iter()
        .find_map(|word| NonEvent::named(word, arguments.clone(), facts))
}

/// Whether the cluster has rejected its newest request.
pub(super) fn is_newest_rejected(sim: &dyn Simulation) -> bool {
    sim.clients()
        .newest_first()
        .next()
        .is_some_and(|(_, request)| matches!(request.status, RequestStatus::Refused(_)))
}

impl CausalHistory<'_> {
    /// The step in which a request that is abandoned now lost its chance of an answer, such as a crash.
    fn abandoning_step(&self, index: u64, asked_in: u64) -> u64 {
        self.first_step_where(asked_in..=self.current_step(), |sim| {
            sim.clients().get(index).is_some_and(is_abandoned)
        })
    }

    /// The step in which a node gave the reason that a rejected request has as its answer.
    fn rejecting_step(&mut self, request: &Request) -> Option<u64> {
        let RequestStatus::Refused(Some(rejection)) = &request.status else { return None };
        let (step, _) = self.first_reason(request, |reason| rejection.arguments == reason.arguments)?;
        Some(step)
    }

    /// The first matching reason since a request was made, with its step number.
    fn first_reason(
        &mut self,
        request: &Request,
        is_wanted: impl Fn(&Reason) -> bool,
    ) -> Option<(u64, Reason)> {
        (request.made_at.step..=self.current_step()).find_map(|step_number| {
            let step = self.step(step_number)?;
            let reason = step.reasons.iter().find(|reason| is_wanted(reason))?;
            Some((step_number, reason.clone()))
        })
    }

    /// If a transaction was aborted because a participant voted no: the reason that this participant gave.
    pub(crate) fn reason_for_no_vote(&mut self, request: &Request) -> Option<Reason> {
        let RequestStatus::Refused(Some(abort)) = &request.status else { return None };
        let voter = abort.argument("voter");
        if !voter.is_truthy() {
            return None;
        }

        let (_, vote) = self.first_reason(request, |reason| {
            reason.argument("node") == voter
                && reason.argument("transaction") == abort.argument("transaction")
        })?;
        Some(vote)
    }
}
