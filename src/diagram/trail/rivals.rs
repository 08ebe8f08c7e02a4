//! Who has campaigned for each term along a [trail](super), and so which candidates are [rivals](RivalStatus) at a step.
//! The picture gives each rival a color of its own, in place of their term's.

use super::shown::TrailRow;
use crate::model::overview::{Candidacy, Overview, RivalStatus, RoundKind, TrackedRound};
use crate::model::{Activity, Datum, Facts, MessageId, NodeId};
use crate::protocol::classify;
use crate::sim::Step;
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Debug, Default)]
pub(crate) struct Elections {
    /// The milestones of each term, in the order of time.
    by_term: BTreeMap<u64, Vec<Milestone>>,
    /// The step and the term of every milestone, in that order, for taking them back.
    order: Vec<(u64, u64)>,
}

/// A step in which a node began to campaign, or won.
#[derive(Debug)]
struct Milestone {
    step: u64,
    node: NodeId,
    has_won: bool,
}

impl Elections {
    pub(super) fn add(&mut self, step: &Step) {
        let Some((before, after)) = &step.before_and_after else { return };
        let has_won = after.activity() == Activity::Leading && before.activity() != Activity::Leading;
        let has_begun = after.activity() == Activity::Campaigning && after.epoch > before.epoch;

        if (has_won || has_begun) && after.vote() == Some(Datum::Node(after.id)) {
            let milestone = Milestone { step: step.number, node: after.id, has_won };
            self.by_term.entry(after.epoch).or_default().push(milestone);
            self.order.push((step.number, after.epoch));
        }
    }

    /// Forgets the steps after this one.
    pub(super) fn truncate(&mut self, last_step: u64) {
        while let Some((_, term)) = self.order.pop_if(|(step, _)| *step > last_step) {
            self.by_term.entry(term).or_default().pop();
        }
    }

    fn rival(&self, candidacy: Option<Candidacy>, step: u64) -> Option<RivalStatus> {
        let Candidacy { term, node } = candidacy?;
        let mut past = self.by_term.get(&term)?.iter().take_while(|milestone| milestone.step <= step);
        let rank = past.clone().position(|milestone| milestone.node == node)?;

        // With a bug, a term can have several winners.
        let mut wins = past.clone().filter(|milestone| milestone.has_won).peekable();
        if wins.peek().is_some() {
            wins.all(|win| win.node != node).then_some(RivalStatus::Defeated)
        } else {
            past.any(|milestone| milestone.node != node)
                .then_some(RivalStatus::Competing { earlier_candidates: rank })
        }
    }

    /// Marks the rows of rivals as of a step. A row that was described earlier may have gained a rival, or lost one.
    pub fn mark_rival_rows(&self, rows: &mut [Arc<TrailRow>], step: u64) {
        for row in rows {
            let rival = self.rival(row.candidacy, step);
            if row.rival_candidate != rival {
                Arc::make_mut(row).rival_candidate = rival;
            }
        }
    }

    /// Marks the rivals' cards and trackers, and the votes for them.
    pub fn mark_rivals_in_overview(&self, overview: &mut Overview, step: u64) {
        for row in &mut overview.table.rows {
            for line in &mut row.card_lines {
                line.rival_status = self.rival(line.vote, step);
            }
        }
        for round in &mut overview.rounds {
            self.mark_round(round, step);
        }
    }

    fn mark_round(&self, round: &mut TrackedRound, step: u64) {
        let candidate = round.owner.filter(|_| round.kind == RoundKind::Election);
        // The hue of an election is its term.
        round.rival_status = self.rival(candidate.map(|node| Candidacy { term: round.hue, node }), step);
        for variant in round.previous.iter_mut().chain(&mut round.by_own_messages) {
            self.mark_round(variant, step);
        }
    }

    /// The messages in flight that belong to the election of a rival.
    pub fn rival_messages_in_flight(&self, facts: &Facts) -> BTreeMap<MessageId, RivalStatus> {
        let messages = facts.messages.iter().map(|flight| &*flight.message);
        messages
            .filter_map(|message| Some((message.id(), self.rival(classify::candidacy(message), facts.step)?)))
            .collect()
    }
}
