//! Explains a repeated timeout: what became of the election or ballot that the node was waiting for.
//!
//! The answer has the count and the [`Standing`]s that a stall notice would have had, at the last step in which the owner
//! was still working on its [`Attempt`]. The sentences are in the past tense.

use super::inquiry::Inquiry;
use super::standing::Standing;
use super::{CausalHistory, WhyAnswer};
use crate::model::overview::Tally;
use crate::model::{Event, Facts, NodeId, NodeSet, UiText};
use crate::protocol::campaign::Campaign;
use crate::protocol::classify::candidacy;
use crate::util::text::grouped;
use std::collections::BTreeMap;

/// A campaign, as seen by a node whose timer has fired.
pub(super) struct Attempt {
    pub campaign: Campaign,
    /// The candidate or proposer.
    owner: NodeId,
    /// The node whose timer has fired: the owner, or a node that has voted for it.
    node: NodeId,
    /// The step in which the owner asked.
    asked: u64,
    /// The step in which `node` asked or voted.
    joined: u64,
    fired: u64,
}

impl Attempt {
    fn text(&self, key: &'static str) -> UiText {
        let text = UiText::plain(key).with("node", self.node).with("owner", self.owner);
        let text = text.with("asked", self.asked).with("timeout", self.fired);
        match self.campaign {
            Campaign::PreVote { .. } => text,
            Campaign::Election { term } => text.with("term", term),
            Campaign::Ballot(ballot) => text.with("ballot", ballot),
        }
    }
}

impl CausalHistory<'_> {
    /// The campaign that a node began in this step, if it began one.
    pub(super) fn campaign_begun_in(&mut self, step_number: u64) -> Option<Campaign> {
        let step = self.step(step_number)?;
        let (before, after) = step.before_and_after.as_ref()?;
        Campaign::of(after).filter(|campaign| Campaign::of(before) != Some(*campaign))
    }

    /// The attempt that a node began or voted for in the step `joined`, if it did either.
    pub(super) fn attempt_joined_in(&mut self, joined: u64, fired: u64) -> Option<Attempt> {
        let summary = self.timeline.summary(joined)?;
        let node = summary.node?;
        if let Some(campaign) = self.campaign_begun_in(joined) {
            return Some(Attempt { campaign, owner: node, node, asked: joined, joined, fired });
        }

        let request = self.timeline.message(joined)?;
        let (owner, asked) = (request.from(), request.sent_in_step());
        let campaign = self.campaign_begun_in(asked)?;
        let facts = self.cluster_after(asked).facts();
        let exchange = Campaign::tally(facts.node(owner)?, &facts)?.messages;

        let has_voted = summary.sent.iter().any(|reply| exchange.is_grant(&**reply, node));
        has_voted.then_some(Attempt { campaign, owner, node, asked, joined, fired })
    }

    /// The last attempt that a node began before its timer fired.
    pub(super) fn previous_attempt(&mut self, node: NodeId, fired: u64) -> Option<Attempt> {
        let asked = (1..fired)
            .rev()
            .find(|number| self.is_step_of(node, *number) && self.campaign_begun_in(*number).is_some())?;
        self.attempt_joined_in(asked, fired)
    }

    pub(super) fn is_step_of(&self, node: NodeId, step_number: u64) -> bool {
        self.timeline.summary(step_number).is_some_and(|summary| summary.node == Some(node))
    }

    /// Says that an attempt has elected no leader, and why.
    pub(super) fn explain_failed_election(&mut self, attempt: &Attempt) -> WhyAnswer {
        let is_own = attempt.node == attempt.owner;
        let key = match attempt.campaign {
            Campaign::PreVote { .. } => "attempt.pre-vote",
            Campaign::Election { .. } if is_own => "attempt.candidate",
            Campaign::Election { .. } => "attempt.voted",
            Campaign::Ballot(_) if is_own => "attempt.proposer",
            Campaign::Ballot(_) => "attempt.promised",
        };
        self.answer_citing_step(attempt.text(key), attempt.joined).followed_by(self.explain_outcome(attempt))
    }

    /// Names the ballot that a retry has replaced, and says what became of it.
    pub(super) fn explain_previous_ballot(&mut self, attempt: &Attempt) -> WhyAnswer {
        self.answer_citing_step(attempt.text("attempt.previous"), attempt.asked)
            .followed_by(self.explain_outcome(attempt))
    }

    /// How far the owner came, and how it stopped if it did so before the timeout.
    fn explain_outcome(&mut self, attempt: &Attempt) -> WhyAnswer {
        let ended = (attempt.asked + 1..attempt.fired).find(|number| self.ends(attempt, *number));
        let Some(ended) = ended else { return self.explain_shortfall(attempt, attempt.fired - 1) };

        let ending = match self.timeline.moment(ended).map(|moment| &moment.event) {
            Some(Event::Crash(_)) => return self.answer_citing_step(attempt.text("attempt.crashed"), ended),
            Some(Event::Timeout(..)) => self.answer_citing_step(attempt.text("attempt.timed-out"), ended),
            _ => {
                let reason = self.explain_step(ended).unwrap_or_default();
                self.answer_citing_step(attempt.text("attempt.gave-up"), ended).followed_by(reason)
            }
        };
        self.explain_shortfall(attempt, ended - 1).followed_by(ending)
    }

    fn ends(&mut self, attempt: &Attempt, step_number: u64) -> bool {
        let step = self.is_step_of(attempt.owner, step_number).then(|| self.step(step_number)).flatten();
        let change = step.as_ref().and_then(|step| step.before_and_after.as_ref());
        change.is_some_and(|(_, after)| Campaign::of(after) != Some(attempt.campaign))
    }

    /// What the owner had counted after a step, and where the other voters stood.
    fn explain_shortfall(&mut self, attempt: &Attempt, step_number: u64) -> WhyAnswer {
        let facts = self.cluster_after(step_number).facts();
        let tally = facts.node(attempt.owner).and_then(|owner| Campaign::tally(owner, &facts));
        let Some(tally) = tally else { return WhyAnswer::default() };
        let text = |key| attempt.text(key).with("moment", step_number);

        let mut answer = WhyAnswer::default();
        let rivals = self.split_between(attempt, &tally, &facts);
        answer.add_sentences(rivals.map(|rivals| text("attempt.split").with("names", rivals)));
        if let Some(count) = tally.past_tense_sentence() {
            answer
                .add_sentence(UiText { arguments: [text("").arguments, count.arguments].concat(), ..count });
        }

        let mut standings = Vec::new();
        if facts.paused().contains(attempt.owner) {
            standings.push((Standing::Paused.past_key(), attempt.owner));
        }
        for node in tally.uncounted_voters().nodes.iter() {
            let standing = Standing::of(node, &tally.messages, self, &facts);
            let refusal = match standing {
                Standing::Refused => {
                    Inquiry { past: self, facts: &facts }.explain_refusal(node, &tally.messages)
                }
                _ => None,
            };
            match refusal {
                Some(refusal) => answer = answer.followed_by(refusal),
                None => standings.push((standing.past_key(), node)),
            }
        }

        for (key, nodes) in grouped(standings) {
            answer.add_sentence(text(key).with("names", NodeSet::from_iter(nodes)));
        }
        answer
    }

    /// The candidates of a term, if enough voters are running, but have voted so that none of them can win.
    fn split_between(&self, attempt: &Attempt, tally: &Tally, facts: &Facts) -> Option<NodeSet> {
        let Campaign::Election { term } = attempt.campaign else { return None };

        let mut supporters: BTreeMap<NodeId, NodeSet> = BTreeMap::new();
        let mut undecided = tally.voters.all().without(facts.down());
        let could_elect = tally.voters.is_quorum(undecided);
        let summaries = (1..=facts.step).filter_map(|number| self.timeline.summary(number));
        for message in summaries.flat_map(|summary| &summary.sent) {
            if let Some(vote) = candidacy(&**message).filter(|vote| vote.term == term) {
                supporters.entry(vote.node).or_default().insert(message.from());
                undecided.remove(message.from());
            }
        }

        let can_win = supporters.values().any(|voters| tally.voters.is_quorum(voters.union(undecided)));
        (could_elect && supporters.len() > 1 && !can_win).then(|| supporters.into_keys().collect())
    }
}
