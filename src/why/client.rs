//! Explains the answer to a client request: the event that gave it, or why there is none.

use super::past::MessageFate;
use super::subject::Inquiry;
use super::{Findings, NonEvent, Past, suggestions};
use crate::model::{Answer, Datum, Diagnostic, Reason, Request, UiText};

impl Inquiry<'_, '_> {
    /// Explains the answer to the request with this number, from 1.
    pub(super) fn about_answer(&mut self, number: u64) -> Result<Findings, Diagnostic> {
        let facts = self.facts;
        let missing =
            || Diagnostic::plain("why.no-request").with("number", number).with("count", facts.clients.len());
        let request = number.checked_sub(1).and_then(|index| facts.clients.get(index)).ok_or_else(missing)?;
        let text = |key: &'static str| UiText::plain(key).with("number", number).with("node", request.node);
        Ok(match &request.answer {
            Answer::Told(reply) => self.past.tells(text("why.request-answered"), reply.when.step),
            Answer::Unknown => {
                let end = self.past.abandonment(number - 1, request.asked.step);
                Findings::new(text("why.request-abandoned")).shown(end).shown(request.asked.step)
            }
            Answer::Refused(reason) => {
                let is_same = |other: &Reason| reason.as_ref().is_some_and(|it| it.values == other.values);
                let found = self.past.first_reason(request, is_same);
                self.past.tells(text("why.request-rejected"), found.map_or(request.asked.step, |(at, _)| at))
            }
            Answer::Nothing => {
                let open = NonEvent::open(facts, None);
                let questions =
                    suggestions::waiting(request, facts, &open).filter(|_| request.mode.is_none());
                let questions = questions.into_iter().flat_map(|(_, questions)| questions);
                let answers = questions.map(|question| question.answer(self.past, facts));
                let answer = answers.reduce(Findings::with).unwrap_or_else(|| self.undelivered(request));
                Findings::new(text("why.request-pending")).with(answer).shown(request.asked.step)
            }
        })
    }

    /// For a request that no question of the protocol covers: the messages that it caused and that have not arrived, and
    /// whether its node is paused.
    fn undelivered(&mut self, request: &Request) -> Findings {
        let sent = self.past.trail.mark(request.asked.step).into_iter().flat_map(|step| &step.sent);
        let own = sent.clone().filter(|message| message.to() == request.node);
        // A node that sends a request to itself answers when that copy arrives.
        let needed: Vec<_> = if own.clone().next().is_some() { own.collect() } else { sent.collect() };
        let fates =
            needed.into_iter().map(|message| MessageFate::of(message.id(), request.asked.step, self.past));
        let answers = fates.filter(|fate| !fate.arrived()).map(|fate| fate.answer(self.past));
        answers.fold(Findings::default(), Findings::with).with(self.stopped(request.node).unwrap_or_default())
    }
}

impl Past<'_> {
    /// The step in which a request that is abandoned now lost its chance of an answer, such as a crash.
    fn abandonment(&self, index: u64, asked: u64) -> u64 {
        let is_abandoned = |number| {
            let clients = self.history.replay(self.id(number)).0.facts().clients;
            clients.get(index).is_some_and(|request| matches!(request.answer, Answer::Unknown))
        };
        let (mut first, mut known) = (asked, self.here());
        while first < known {
            let middle = first.midpoint(known);
            (first, known) = if is_abandoned(middle) { (first, middle) } else { (middle + 1, known) };
        }
        known
    }

    /// The first matching reason since a request was made, with its step number.
    fn first_reason(&mut self, request: &Request, is: impl Fn(&Reason) -> bool) -> Option<(u64, Reason)> {
        (request.asked.step..=self.here())
            .find_map(|number| Some((number, self.step(number)?.reasons.iter().find(|it| is(it))?.clone())))
    }

    /// If a transaction was aborted because a participant voted no: the reason that this participant gave.
    pub(crate) fn reason_for_no(&mut self, request: &Request) -> Option<Reason> {
        let Answer::Refused(Some(abort)) = &request.answer else { return None };
        let voter = Some(abort.value("voter")).filter(Datum::is_truthy)?;
        let is_vote =
            |it: &Reason| it.value("node") == voter && it.value("transaction") == abort.value("transaction");
        self.first_reason(request, is_vote).map(|(_, reason)| reason)
    }
}
