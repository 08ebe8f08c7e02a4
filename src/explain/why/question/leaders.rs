//! Questions about leaders: why there is none, who can become one, and why a replaced one carries on.
//!
//! A [`QuestionCollector`] collects the questions about leaders with the methods in this file. An *epoch* is a term, a
//! round or a view.

use super::{AnswerPart, Question, QuestionCollector};
use crate::catalog;
use crate::explain::why::action::ExplainedAction;
use crate::explain::why::inquiry::Inquiry;
use crate::explain::why::{CausalHistory, NonEvent, StateLocation, Subject, WhyAnswer, health, trial};
use crate::model::overview::{OverviewInput, WaitingFor};
use crate::model::why_not::TrialStart;
use crate::model::{Activity, AnyEnvelope, Facts, NodeFacts, NodeId, NodeSet, UiText};
use crate::protocol::classify::elects_by_ballot;
use crate::protocol::leaders::timer_reset;

impl QuestionCollector<'_> {
    /// Why there is no leader: a summary, and then what each candidate lacks. Without candidates, the answer continues
    /// with the node whose timer expires first, among those with the newest configuration.
    pub(super) fn about_missing_leader(&self) -> Option<Question> {
        let facts = self.facts;
        if !facts.holds_elections() || facts.newest_leader().is_some() {
            return None;
        }
        if elects_by_ballot(facts.profile, &facts.config) {
            return Some(self.about_missing_promises());
        }

        let mut nodes = health::candidates(facts);
        if nodes.is_empty() {
            let campaigners =
                facts.nodes.iter().filter(|node| trial::campaigns(self.past.cluster(), node.id));
            nodes = campaigners
                .min_by_key(|node| (facts.nodes_with_newer_members(node).len(), election_due(node)))
                .map(|node| node.id)
                .into_iter()
                .collect();
        }

        let mut answer_parts: Vec<AnswerPart> = health::explain_vacancy(self.past.cluster(), facts)
            .into_iter()
            .map(AnswerPart::Sentence)
            .collect();
        for node in nodes.iter() {
            answer_parts.extend(NonEvent::named("lead", vec![node.into()], facts).map(AnswerPart::WhyNot));
        }
        Some(Question { text: UiText::plain("why.nobody-leads"), answer_parts })
    }

    /// Why Multi-Paxos has no leader: what each ballot lacks, or else when the next one starts.
    fn about_missing_promises(&self) -> Question {
        let facts = self.facts;
        let mut sentences = Vec::from_iter(facts.why_no_majority());
        for round in catalog::overview(&OverviewInput::new(facts)).rounds {
            if let Some(WaitingFor::Replies(tally)) = round.waiting_for {
                sentences.push(tally.sentence());
            }
        }
        if facts.nodes.iter().all(|node| node.activity() != Activity::Campaigning) {
            sentences.push(UiText::plain("why.no-candidate"));
        }

        let running = facts.nodes.iter().filter(|node| !node.paused);
        let timers = running.filter_map(|node| Some((node.id, trial::election_timer(node)?)));
        if let Some((node, (timer, due))) = timers.min_by_key(|(_, (_, due))| *due) {
            let next = UiText::plain("show.timer").with("node", node).with("timer", timer.name);
            sentences.push(next.with("time", due.saturating_sub(facts.time)));
        }
        Question {
            text: UiText::plain("why.nobody-leads"),
            answer_parts: sentences.into_iter().map(AnswerPart::Sentence).collect(),
        }
    }

    /// Why nobody replaces a leader that can send to its followers, but cannot hear from a majority.
    pub(super) fn about_deaf_leader(&self) -> Option<Question> {
        let facts = self.facts;
        let leader = facts.newest_leader().filter(|leader| !facts.reaches_majority_of_followers(leader))?;

        let is_unheard = |node: &&NodeFacts| {
            health::heard_leader(node, facts) == Some(leader.id) && facts.is_cut(node.id, leader.id)
        };
        let followers: NodeSet = facts.nodes.iter().filter(is_unheard).map(|node| node.id).collect();

        let text = UiText::plain("question.no-election").with("node", followers);
        let answer = timer_reset(leader.id, followers.into());
        (!followers.is_empty()).then(|| Question::new(text, AnswerPart::Sentence(answer)))
    }

    /// Leaders that have a successor and have heard nothing of it.
    pub(super) fn about_stale_leaders(&mut self) -> Vec<Question> {
        let facts = self.facts;
        let newest = facts.leaders().max_by_key(|leader| leader.status.epoch);
        let Some(newest) = newest else { return Vec::new() };

        // A proposer of single-decree Paxos is no leader.
        if newest.profile.liveness.is_single_decree {
            return Vec::new();
        }

        let stale = facts.leaders().filter(|leader| leader.status.epoch < newest.status.epoch);
        stale.filter_map(|leader| self.about_stale_leader(leader, newest.id)).collect()
    }

    /// Why a replaced leader carries on, unless a message from a later term has reached it.
    fn about_stale_leader(&mut self, leader: &NodeFacts, successor: NodeId) -> Option<Question> {
        let epoch = leader.status.epoch;
        let is_from_later_term =
            |message: &dyn AnyEnvelope| message.to() == leader.id && message.epoch() > epoch;
        if self.past.last_delivery(&is_from_later_term).is_some() {
            return None;
        }

        let protocol = self.facts.profile.name;
        let text = UiText::plain(format!("question.stale-{protocol}")).with("node", leader.id);
        let unaware = UiText::plain(format!("why.unaware-{protocol}")).with("node", leader.id);
        let mut sentences = vec![unaware.with("term", epoch).with("other", successor)];

        let mut inquiry = Inquiry { past: &mut self.past, facts: self.facts };
        sentences.extend(inquiry.explain_outage(successor, leader.id).unwrap_or_default().sentences);
        Some(Question { text, answer_parts: sentences.into_iter().map(AnswerPart::Sentence).collect() })
    }

    /// How the newest leader came to lead.
    pub(super) fn about_leader(&mut self) -> Option<Question> {
        let leader = self.facts.newest_leader()?;
        let role = self.facts.profile.fields.iter().find(|field| field.why_name == "role")?.whole();

        if let Some(number) =
            self.past.unchanged_since(StateLocation::Field(leader.id, role), self.past.next_step())
            && let Some(action) = self.past.actions(number).into_iter().find(ExplainedAction::becomes_leader)
        {
            return Some(action.into());
        }

        // A role that came with the initial state is worth a question only before the first step.
        if self.facts.step > 0 {
            return None;
        }
        let text = UiText::plain("question.office").with("node", leader.id).with("value", leader.read(role));
        Some(Question::new(text, AnswerPart::Why(Subject::Field(leader.id, role))))
    }

    /// Who can win an election, if the logs differ and an election is likely or the run has not started.
    pub(super) fn about_winners(&self) -> Option<Question> {
        let facts = self.facts;
        let logs_differ = facts.nodes.array_windows().any(|[a, b]| log_end(a) != log_end(b));
        let is_relevant = facts.newest_leader().is_none() || !facts.down().is_empty() || facts.step == 0;
        if !facts.has_leaders() || !logs_differ || !is_relevant {
            return None;
        }
        Some(Question::new(UiText::plain("why.who-can-win"), AnswerPart::ElectableNodes))
    }

    /// For each node that does not lead: why not, and whether it could.
    pub(super) fn about_elections(&self) -> Vec<Question> {
        if !self.facts.has_leaders() {
            return Vec::new();
        }

        let mut questions = vec![Question::new(UiText::plain("why.who-can-win"), AnswerPart::ElectableNodes)];
        for node in self.facts.nodes.iter().filter(|node| node.status.activity != Activity::Leading) {
            let about_node = |name| NonEvent::named(name, vec![node.id.into()], self.facts);
            questions.extend(about_node("lead").map(|lead| self.why_not(&lead)));

            let Some(mut win) = about_node("win").map(|win| self.why_not(&win)) else { continue };
            if !can_win(&self.past, node.id) {
                win.text = UiText::plain("question.cannot-win").with("node", node.id);
            }
            questions.push(win);
        }
        questions
    }
}

/// When a node's election timer fires. A node without one comes last.
fn election_due(node: &NodeFacts) -> u64 {
    trial::election_timer(node).map_or(u64::MAX, |(_, due)| due)
}

/// The term and the index of a node's last entry, by which voters compare logs.
fn log_end(node: &NodeFacts) -> Option<(u64, u64)> {
    node.log().map(|log| (log.last_term(), log.last_index()))
}

/// Whether a node would win an election if all nodes were up and all links worked.
fn can_win(past: &CausalHistory<'_>, node: NodeId) -> bool {
    trial::run(past.cluster(), node, TrialStart::Recovered).last.won_term.is_some()
}

/// The nodes that can win, and then the votes that each node would get.
pub(super) fn winners(past: &mut CausalHistory<'_>, facts: &Facts) -> WhyAnswer {
    let winners: NodeSet = facts.config.node_ids().filter(|node| can_win(past, *node)).collect();
    let key = match winners.len() {
        0 => "why.winners-none",
        count if count == facts.nodes.len() => "why.winners-all",
        _ => "why.winners",
    };

    let mut answer = WhyAnswer::new(UiText::plain(key).with("names", winners));
    for node in facts.config.node_ids() {
        let Some(win) = NonEvent::named("win", vec![node.into()], facts) else { continue };
        // The count of votes ends each answer. The reasons before it would repeat for every node.
        answer.add_sentences(win.answer(past, facts).sentences.pop());
    }
    answer
}
