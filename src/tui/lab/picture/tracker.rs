//! Chooses the rounds that the lab's tracker shows: that of a node which the user has just selected, or else the one
//! that the words are about. A rival candidate or proposer has a second row.

use crate::model::overview::{RoundKind, RoundMessageFilter, RoundState, TrackedRound};
use crate::model::{Activity, AnyEnvelope};
use crate::protocol::classify::is_reply;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;
use crate::tui::widgets::paint::Painter;
use crate::tui::widgets::tracker;
use ratatui::layout::Rect;

/// The most rounds that are shown.
const MAX_ROWS: u16 = 2;

/// The reasons to show a round. Earlier fields matter more.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Relevance {
    is_asked_for: bool,
    /// The explained message is one of the round's own.
    owns_message: bool,
    has_just_passed: bool,
    is_running: bool,
    is_selected: bool,
}

/// Draws a round on each row of the area, as far as there are any.
pub(crate) fn draw(painter: &mut Painter<'_>, area: Rect, cx: PaneContext<'_>) {
    tracker::draw_with_short_titles(painter, area, &RoundTracker::of(cx).rounds(area.height));
}

/// What decides which rounds are shown.
#[derive(Clone, Copy, Debug)]
pub struct RoundTracker<'a> {
    pub run: &'a LabRun,
    pub selection: &'a Selection,
}

impl<'a> RoundTracker<'a> {
    pub(crate) fn of(cx: PaneContext<'a>) -> RoundTracker<'a> {
        RoundTracker { run: cx.run, selection: cx.selection }
    }

    /// The number of rows that the tracker can fill, from 0 to 2.
    pub fn rows(&self) -> u16 {
        self.rounds(MAX_ROWS).len() as u16
    }

    /// The rounds for this many rows, in the order of their nodes, so that they do not change places.
    pub fn rounds(&self, rows: u16) -> Vec<&'a TrackedRound> {
        // Before anything has happened, the phases show what is to come. Later they would pass for a request.
        let is_shown = |round: &&TrackedRound| {
            round.state != RoundState::NotStarted || self.run.cache().client_requests.is_empty()
        };
        let Some(tracked) = self.most_relevant_round().filter(is_shown) else { return Vec::new() };

        let rivals = self.rival_rounds(tracked);
        if rows < MAX_ROWS || rivals.len() < 2 {
            return vec![tracked];
        }

        let others = rivals.into_iter().filter(|round| round.owner != tracked.owner);
        let second = others.min_by_key(|round| round.owner != Some(self.selection.node));
        let mut rounds: Vec<&TrackedRound> = second.into_iter().chain([tracked]).collect();
        rounds.sort_by_key(|round| round.owner);
        rounds
    }

    /// The latest round of each node that competes for a majority, the newest first.
    fn rival_rounds(&self, tracked: &TrackedRound) -> Vec<&'a TrackedRound> {
        if !self.run.facts().decides_by_majority() {
            return Vec::new();
        }

        let mut latest: Vec<&TrackedRound> = Vec::new();
        for round in self.run.cache().overview.rounds.iter().rev().map(TrackedRound::round_to_show) {
            if latest.iter().all(|later| later.owner != round.owner) {
                latest.push(round);
            }
        }

        latest.retain(|round| {
            let node = round.owner.and_then(|node| self.run.facts().node(node));
            let is_active =
                node.is_some_and(|node| matches!(node.activity(), Activity::Campaigning | Activity::Leading));
            // The ballot that the words are about must not hide one that is still running.
            let is_explained_ballot =
                self.run.facts().profile.liveness.is_single_decree && round.owner == tracked.owner;
            is_contest(round)
                && (round.has_just_passed_phase() || is_explained_ballot || (is_active && round.is_open()))
        });
        latest
    }

    /// The most relevant round. Of equally relevant ones, it is the newest.
    pub fn most_relevant_round(&self) -> Option<&'a TrackedRound> {
        let rounds: Vec<&TrackedRound> =
            self.run.cache().overview.rounds.iter().map(TrackedRound::round_to_show).collect();
        let current = (0..rounds.len()).filter(|index| !yields(rounds[*index], &rounds[index + 1..]));
        current.map(|index| rounds[index]).max_by_key(|round| self.relevance(round))
    }

    fn relevance(&self, round: &TrackedRound) -> Relevance {
        let is_selected = round.owner == Some(self.selection.node);
        Relevance {
            is_asked_for: is_selected && self.selection.has_just_selected_node(self.run),
            owns_message: self.run.explained_message().is_some_and(|message| belongs_to(message, round)),
            has_just_passed: round.has_just_passed_phase(),
            is_running: round.state == RoundState::Running,
            is_selected,
        }
    }
}

/// A finished round yields to a newer open one of its node, once its full slots have been seen.
fn yields(round: &TrackedRound, newer: &[&TrackedRound]) -> bool {
    let is_over = round.state == RoundState::Done && !round.has_just_passed_phase();
    is_over && newer.iter().any(|newer| newer.owner == round.owner && newer.is_open())
}

/// Whether a round is an election or a ballot, and not the work of an elected leader.
fn is_contest(round: &TrackedRound) -> bool {
    !matches!(round.kind, RoundKind::ReplicateEntry(_) | RoundKind::LogRepair)
}

fn belongs_to(message: &dyn AnyEnvelope, round: &TrackedRound) -> bool {
    let (asker, asked) =
        if is_reply(message) { (message.to(), message.from()) } else { (message.from(), message.to()) };
    match &round.message_filter {
        RoundMessageFilter::AnyRequest => round.owner == Some(asker),
        RoundMessageFilter::RequestsTo(nodes) => round.owner == Some(asker) && nodes.contains(asked),
        RoundMessageFilter::Field(name, value) => message.field(name).as_ref() == Some(value),
    }
}
