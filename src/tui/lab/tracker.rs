//! Chooses the rounds that the lab's tracker shows. Two rival candidates or proposers have a row each. A single row has
//! the round of a node which the user has just selected, or else the one that the explanation is about.

use super::Lab;
use super::context::Context;
use crate::model::overview::{Round, RoundKind, RoundState, RoundStatus};
use crate::model::{Activity, AnyEnvelope, Datum, NodeId};
use crate::protocol::news::is_rejection;
use crate::sim::Step;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::tracker;
use ratatui::layout::Rect;

/// The most rounds that are shown.
const MAX_ROWS: u16 = 2;

/// The reasons to show a round. Earlier fields matter more.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Relevance {
    is_asked_for: bool,
    has_just_passed: bool,
    /// The explained message is one of the round's own.
    owns_message: bool,
    /// Its node took part in the explained step, and it is not stuck.
    has_advanced: bool,
    is_running: bool,
    is_involved: bool,
    is_selected: bool,
}

/// Draws a round on each row of the area, as far as there are any.
pub(super) fn draw(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    tracker::draw_brief(painter, area, &cx.lab.tracked_rounds(area.height));
}

impl Lab {
    /// The number of rows that the tracker can fill, from 0 to 2.
    pub fn tracker_rows(&self) -> u16 {
        self.tracked_rounds(MAX_ROWS).len() as u16
    }

    /// The rounds for this many rows, in the order of their nodes, so that they do not change places.
    pub fn tracked_rounds(&self, rows: u16) -> Vec<&Round> {
        // Before anything has happened, the phases show what is to come. Later they would pass for a request.
        let is_shown = |round: &&Round| round.state != RoundState::Waiting || self.cache.requests.is_empty();
        let Some(tracked) = self.tracked_round().filter(is_shown) else { return Vec::new() };

        let rivals = self.rival_rounds(tracked);
        if rows < MAX_ROWS || rivals.len() < 2 {
            return vec![tracked];
        }

        // Candidates that are cut off must not push out the leader's entry.
        let rival_at = |node: Option<NodeId>| rivals.iter().copied().find(|round| round.node == node);
        let first = match rival_at(tracked.node) {
            None if !is_contest(tracked) => Some(tracked),
            explained => rival_at(Some(self.selection.node)).or(explained),
        };

        let others =
            rivals.iter().copied().filter(|round| first.is_none_or(|first| first.node != round.node));
        let mut rounds: Vec<&Round> = first.into_iter().chain(others).take(MAX_ROWS.into()).collect();
        rounds.sort_by_key(|round| round.node);
        rounds
    }

    /// The latest round of each node that competes for a majority, the newest first.
    fn rival_rounds(&self, tracked: &Round) -> Vec<&Round> {
        if !self.facts.decides_by_majority() {
            return Vec::new();
        }

        let mut latest: Vec<&Round> = Vec::new();
        for round in self.cache.overview.rounds.iter().rev().map(Round::shown) {
            if latest.iter().all(|later| later.node != round.node) {
                latest.push(round);
            }
        }

        latest.retain(|round| {
            let node = round.node.and_then(|node| self.facts.node(node));
            let is_active =
                node.is_some_and(|node| matches!(node.activity(), Activity::Asks | Activity::Leads));
            // The ballot that the words are about must not hide one that is still running.
            let is_explained_ballot = self.facts.profile.purpose.one && round.node == tracked.node;
            is_contest(round)
                && (round.has_just_passed() || is_explained_ballot || (is_active && round.is_open()))
        });
        latest
    }

    /// The most relevant round. Of equally relevant ones, it is the newest.
    pub fn tracked_round(&self) -> Option<&Round> {
        let rounds = &self.cache.overview.rounds;
        if let [only] = &rounds[..] {
            return Some(only.shown());
        }

        let news = self.cache.narration.account().map(|account| &account.step);
        rounds.iter().map(Round::shown).max_by_key(|round| self.relevance(round, news))
    }

    fn relevance(&self, round: &Round, news: Option<&Step>) -> Relevance {
        let message = news.and_then(Step::message);
        let is_involved = match message {
            Some(message) => concerns(message, round),
            None => news.is_some_and(|step| step.node == round.node),
        };

        let is_selected = round.node == Some(self.selection.node);
        let is_running = round.state == RoundState::Running;
        Relevance {
            is_asked_for: is_selected && self.has_just_selected_node(),
            has_just_passed: round.has_just_passed(),
            owns_message: is_running && message.is_some_and(|message| belongs_to(message, round)),
            has_advanced: is_involved && (is_running || round.state == RoundState::Done),
            is_running,
            is_involved,
            is_selected,
        }
    }
}

/// Whether a round is an election or a ballot, and not the work of an elected leader.
fn is_contest(round: &Round) -> bool {
    !matches!(round.kind, RoundKind::Entry(_) | RoundKind::Repair)
}

/// Whether a message is from or for the node of a round, in that role. It is also a voter in other rounds.
fn concerns(message: &dyn AnyEnvelope, round: &Round) -> bool {
    match message.field("ballot") {
        Some(Datum::Ballot(ballot)) => round.node == Some(ballot.proposer) && round.hue == ballot.hue(),
        _ if is_rejection(message) => round.node == Some(message.to()),
        _ => [Some(message.from()), Some(message.to())].contains(&round.node),
    }
}

fn belongs_to(message: &dyn AnyEnvelope, round: &Round) -> bool {
    let exchange = match &round.status {
        Some(RoundStatus::Collecting(tally)) => &tally.exchange,
        Some(RoundStatus::Spreading(missing)) => &missing.exchange,
        None => return [Some(message.from()), Some(message.to())].contains(&round.peer),
    };
    exchange.is_request(message, message.to()) || exchange.is_grant(message, message.from())
}
