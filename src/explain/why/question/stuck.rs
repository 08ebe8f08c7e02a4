//! Questions about what has not happened: clients without an answer, participants in doubt, and nodes that lag behind.
//!
//! A [`QuestionCollector`] collects the questions about missing progress with the methods in this file. An *open*
//! question is one of the protocol's `why-not` questions for which a node is waiting now.

use super::{AnswerPart, Question, QuestionCollector};
use crate::explain::step::sentence::nodes;
use crate::explain::why::client::{awaited_event, is_newest_rejected};
use crate::explain::why::grant::Exchange;
use crate::explain::why::inquiry::Inquiry;
use crate::explain::why::remedy::next_command;
use crate::explain::why::{CausalHistory, NonEvent, Subject};
use crate::model::{Datum, Event, Facts, NodeId, Obstacle, Request, RequestStatus, UiText, Voters};

/// How many of the newest requests are asked about.
const MAX_REQUESTS: usize = 8;

/// The questions about clients without an answer.
pub(super) struct ClientQuestions {
    pub waiting: Vec<Question>,
    pub abandoned: Vec<Question>,
}

/// The protocol's open questions whose premise is true.
pub(super) fn open_questions(past: &mut CausalHistory<'_>, facts: &Facts) -> Vec<NonEvent> {
    let inquiry = Inquiry { past, facts };
    let mut questions = NonEvent::applicable(facts, None);
    questions.retain(|question| !asks_about_given_grant(question, &inquiry));
    questions
}

/// Whether a question asks why a node did not grant something that it did grant. The protocol lists such a question
/// while the requester is waiting, also if the reply is merely in flight or lost.
fn asks_about_given_grant(question: &NonEvent, inquiry: &Inquiry<'_, '_>) -> bool {
    let NonEvent::ProtocolQuestion(known, values) = question else { return false };
    match inquiry.obstacles_of(known, values).first() {
        Some(&Obstacle::NewestRequestFate(grant, granter, requester)) => {
            inquiry.has_granted(Exchange { grant, granter, requester })
        }
        _ => false,
    }
}

impl QuestionCollector<'_> {
    /// The open questions with this name.
    pub(super) fn open_named(&self, word: &str) -> impl Iterator<Item = &NonEvent> {
        self.open.iter().filter(
            move |question| matches!(question, NonEvent::ProtocolQuestion(known, _) if known.name == word),
        )
    }

    /// Clients that are waiting, and those that were left without an answer. The latter are of interest until another
    /// client has been answered.
    pub(super) fn about_clients(&self) -> ClientQuestions {
        let mut waiting = Vec::new();
        let mut abandoned = Vec::new();
        let mut is_newer_request_answered = false;
        for (index, request) in self.facts.clients.newest_first().take(MAX_REQUESTS) {
            match request.status {
                // The client is still waiting.
                RequestStatus::Pending => {
                    let key = if request.is_read() { "why.reader-waits" } else { "why.client-waits" };
                    waiting.push(self.about_request(key, index + 1, request));
                }
                // The client will never get an answer.
                RequestStatus::Unknown if !request.is_read() && !is_newer_request_answered => {
                    abandoned.push(self.about_request("why.client-unanswered", index + 1, request));
                }
                RequestStatus::Acknowledged(_) => is_newer_request_answered = true,
                RequestStatus::Unknown | RequestStatus::Refused(_) => {}
            }
        }
        ClientQuestions { waiting, abandoned }
    }

    /// The question about the request with this number, in the protocol's own wording.
    fn about_request(&self, key: &str, number: u64, request: &Request) -> Question {
        let argument = if request.is_read() { "key" } else { "command" };
        let text = UiText::plain(format!("{key}-{}", self.facts.profile.name))
            .with("number", number)
            .with("node", request.node)
            .with(argument, &request.command);
        let Some(awaited) = awaited_event(request, self.facts).filter(|_| request.is_pending()) else {
            return Question::new(text, AnswerPart::Why(Subject::ClientReply { request: number }));
        };

        let mut question = Question::new(text, AnswerPart::WhyNot(awaited));
        question.answer_parts.extend(self.open_race().map(AnswerPart::Sentence));
        question
    }

    /// Participants that do not know the outcome of a transaction. The coordinator is covered by its client.
    pub(super) fn about_doubt(&self) -> Vec<Question> {
        let coordinator = self.facts.newest_leader().map(|node| Datum::from(node.id));
        let questions = self.open_named("outcome").map(|non_event| self.why_not(non_event));
        questions.filter(|question| Some(question.text.argument("node")) != coordinator).collect()
    }

    /// A leader's newest entry that is on a majority, but is from an earlier term and not committed. Once another node
    /// has reached a higher term, that matters more than the entry's term.
    pub(super) fn about_old_entries(&self) -> Option<Question> {
        let leader = self.facts.newest_leader()?;
        if !self.facts.has_leaders() || !self.facts.nodes_in_later_epoch(leader).is_empty() {
            return None;
        }
        let log = leader.log()?;
        let voters = Voters::of(leader, self.facts);

        // How many of the leader's entries each node has.
        let nodes = self.facts.nodes.iter();
        let matched: Vec<(NodeId, u64)> =
            nodes.filter_map(|node| Some((node.id, node.log()?.common_prefix_len(&log)))).collect();
        let holders =
            |index| matched.iter().filter(|(_, last)| *last >= index).map(|(node, _)| *node).collect();

        // Find the newest uncommitted entry that a majority has.
        let mut uncommitted =
            (1..=log.last_index()).rev().take_while(|index| !leader.knows_committed(*index));
        let index = uncommitted.find(|index| voters.is_quorum(holders(*index)))?;
        if log.term_at(index) == Some(leader.epoch) {
            return None;
        }

        let text = UiText::plain("question.on-majority").with("node", leader.id).with("index", index);
        let commit = NonEvent::named("commit", vec![leader.id.into(), index.into()], self.facts)?;
        Some(Question::new(text, AnswerPart::WhyNot(commit)))
    }

    /// One question about what nodes are missing, preferably about this node. Nodes that miss the same thing share it.
    pub(super) fn about_lag(&self, node: NodeId) -> Option<Question> {
        // While an entry is being replicated, the question about its client or about that entry covers the rest.
        let is_busy =
            self.facts.clients.newest_first().take(MAX_REQUESTS).any(|(_, request)| request.is_pending());
        let names: &[&str] = if is_busy || self.about_old_entries().is_some() {
            &["apply"]
        } else {
            &["append", "commit", "decide", "apply"]
        };
        let open = names.iter().flat_map(|word| self.open_named(word));
        let questions = super::grouped(open.map(|non_event| self.why_not(non_event)).collect());

        let about_node =
            questions.iter().find(|question| nodes(&question.text.arguments, "node").contains(node));
        about_node.or(questions.first()).cloned()
    }

    /// Why a running node would reject a request, if it would.
    pub(super) fn about_rejection(&self, node: NodeId) -> Option<Question> {
        let request = Event::Request(node, next_command(self.facts).into());

        let mut copy = self.past.cluster().fork();
        let time = copy.time();
        let step = copy.apply(&request, time).ok()?;
        if step.reasons.is_empty() || !is_newest_rejected(&*copy) {
            return None;
        }
        let text = UiText::plain("question.request").with("node", node);
        Some(Question::new(text, AnswerPart::WhyNot(NonEvent::RejectedCommand(request.into()))))
    }
}
