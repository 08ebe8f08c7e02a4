//! Checks a protocol's [`Obstacle`]s against the history, and turns those that apply into sentences.
//!
//! A protocol sees only the present state, so it answers `why-not` with a list of things that may be in the way, such
//! as a message that has not arrived. The result is a [`WhyAnswer`]: the sentences, and the steps that are their
//! evidence. A *trial run* continues a copy of the cluster to see what it takes to reach a goal.
//!
//! A present obstacle takes the place of an earlier one: if a node is cut off now, it does not matter which of the
//! messages to it were dropped.

use super::causal_history::{MessageFate, newest_sent};
use super::grant::Exchange;
use super::inquiry::Inquiry;
use super::remedy::{self, Aim, Report};
use super::{WhyAnswer, given, trial};
use crate::model::{AnyEnvelope, Obstacle, UiText};

impl Inquiry<'_, '_> {
    /// The sentences for all obstacles that apply, and for the trial runs among them. Where the report of a trial goes
    /// depends on its result: a violation that settles the question opens the answer, a loss that needs no help stays in
    /// the position of its obstacle, and anything else comes last.
    pub(super) fn check_with_trial(&mut self, obstacles: Vec<Obstacle>) -> WhyAnswer {
        let mut answer = WhyAnswer::default();
        let mut closing = Vec::new();
        let mut has_trial = false;
        for obstacle in obstacles {
            let Some(aim) = Aim::of(&obstacle) else {
                answer = answer.followed_by(self.check(obstacle).unwrap_or_default());
                continue;
            };
            has_trial = true;
            match remedy::find(self.past, self.facts, &aim) {
                Report::Violation(sentences) => answer.sentences = [sentences, answer.sentences].concat(),
                Report::Loss(sentence) => answer.add_sentence(sentence),
                Report::Warning(sentences) | Report::Remedy(sentences) => closing.extend(sentences),
            }
        }

        // After going back, the next steps are replayed, and they may crash a node or reorder messages.
        if has_trial && self.past.history.has_future() {
            closing.push(UiText::plain("why-not.ignores-recording"));
        }
        answer.add_sentences(closing);
        answer
    }

    /// The sentences for all obstacles that apply, without trial runs.
    pub(super) fn check_all(&mut self, obstacles: Vec<Obstacle>) -> WhyAnswer {
        let answers = obstacles.into_iter().filter_map(|obstacle| self.check(obstacle));
        answers.fold(WhyAnswer::default(), WhyAnswer::followed_by)
    }

    /// Checks one condition. Returns `None` if it prevented nothing.
    fn check(&mut self, obstacle: Obstacle) -> Option<WhyAnswer> {
        let findings = match obstacle {
            Obstacle::Text(text) => WhyAnswer::new(given::hedge_for_given_state(text, self.past.history)),
            Obstacle::TextIfAssumptionsHold(text) if self.facts.assumptions_hold() => WhyAnswer::new(text),
            Obstacle::TextIfAssumptionsHold(_) => return None,
            // Only `check_with_trial` runs trials, so that a question which another one includes has none.
            Obstacle::TrialRun(..) | Obstacle::LosableTrialRun { .. } => return None,

            // Earlier events.
            Obstacle::TextAtEvent(text, earlier) => {
                let step_number = self.find_step(&earlier).unwrap_or(0);
                self.past.answer_citing_step(text, step_number)
            }
            Obstacle::TextIfEvent(text, earlier) => {
                let step_number = self.find_step(&earlier)?;
                self.past.answer_citing_step(text, step_number)
            }
            Obstacle::TextNamingStep(text, earlier) => {
                // The sentence mentions the step, but the step is not shown as evidence.
                WhyAnswer { evidence_steps: Vec::new(), ..self.check(Obstacle::TextAtEvent(text, earlier))? }
            }
            Obstacle::EventOnly(earlier) => WhyAnswer::default().with_evidence_from(self.find_step(&earlier)),
            Obstacle::EarlierAction(earlier) => {
                let step_number = self.find_step(&earlier)?;
                self.past.explain_step(step_number)?
            }

            // Faults.
            Obstacle::DownOrPaused(node) => self.explain_stop(node)?,
            Obstacle::LostDisk(node) => self.explain_lost_disk(node, 0)?,
            Obstacle::Disconnected(node, other) => {
                self.explain_outage(node, other).or_else(|| self.explain_outage(other, node))?
            }
            Obstacle::AbandonedRequest { request, .. } => self.explain_abandoned(request)?,

            // Messages.
            Obstacle::AwaitedVoters(missing) => self.explain_standings(&missing),
            Obstacle::NewestRequestFate(grant, granter, requester) => {
                self.explain_newest_request(Exchange { grant, granter, requester })
            }
            Obstacle::MatchingRequestsFate(grant, _, _, is_request) => {
                self.explain_requests(grant, &is_request)?
            }
            Obstacle::MessageFate(is_wanted) => match self.explain_missing(&is_wanted) {
                Some(missing) => missing,
                None => MessageFate::of_newest(self.past, is_wanted)?.answer(self.past),
            },
            Obstacle::Undelivered(is_wanted) => self.explain_missing(&is_wanted)?,
            Obstacle::MessageFateAndResponse(grant, is_request) => self
                .explain_missing(&is_request)
                .or_else(|| self.explain_newest_response(grant, &is_request))?,

            // Obstacles that lead to further obstacles.
            Obstacle::TrialElection(node, start, explain) => {
                let election = trial::run_now_and_later(self.past.cluster(), node, start);
                self.check_all(explain(self.facts, &election))
            }
            Obstacle::FromSentMessage(is_wanted, explain) => {
                let (_, message) = newest_sent(self.past, is_wanted)?;
                self.check_all(explain(self.facts, &*message))
            }
            Obstacle::OtherQuestion(question, values) => self.check_all(self.obstacles_of(question, &values)),
            Obstacle::FirstOf(alternatives) => {
                let mut answers = alternatives.into_iter().map(|obstacles| self.check_all(obstacles));
                answers.find(|answer| answer.has_sentences())?
            }
        };
        Some(findings)
    }

    /// What keeps the newest such message from its receiver. Returns `None` if it has arrived or was never sent.
    pub(super) fn explain_missing(
        &mut self,
        is_wanted: &dyn Fn(&dyn AnyEnvelope) -> bool,
    ) -> Option<WhyAnswer> {
        let (step_number, message) = newest_sent(self.past, is_wanted)?;
        let fate = MessageFate::of(message.id(), step_number, self.past);
        if fate.arrived() {
            return None;
        }
        let outage = self.explain_outage(message.from(), message.to());
        Some(outage.unwrap_or_else(|| fate.obstacle(&*message, self.past)))
    }
}
