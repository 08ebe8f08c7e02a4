//! The last rows of a [trail](super), as plain values that a picture draws without a replay.

use super::{End, Entry, Passage, Subject, Trail};
use crate::account::{Account, AccountReader, Sentence, Weight};
use crate::diagram::Show;
use crate::diagram::contents::ShownMessage;
use crate::diagram::sequence::NodeEvent;
use crate::history::timeline::Timeline;
use crate::history::{History, Moment, MomentId};
use crate::model::AdminCommand;
use crate::model::overview::Tile;
use crate::model::{Activity, Event, Facts, NodeId, NodeSet, UiText};
use crate::protocol::news::Qualifiers;
use std::sync::Arc;

/// A row of the trail. One without arrows and marks concerns the whole cluster, and its result says what happened.
#[derive(Clone, Debug, PartialEq)]
pub struct TrailRow {
    /// The numbers of its steps, in ascending order.
    pub steps: Vec<u64>,
    /// The moment of the last step, which identifies the row with its present contents.
    moment: MomentId,
    pub arrows: Vec<TrailArrow>,
    pub(crate) marks: Vec<TrailMark>,
    pub(crate) qualifiers: Qualifiers,
    /// The nodes that are down after the row's marks.
    pub down: NodeSet,
    /// The sides of a partition, or one group of all nodes.
    pub groups: Vec<NodeSet>,
    /// The number of futile timeouts directly before the row, which are left out with their messages.
    pub earlier_timeouts: usize,
    /// The most important outcome.
    pub(crate) result: Option<Sentence>,
    pub has_bug: bool,
    pub has_violation: bool,
}

/// A message that has arrived or was lost.
#[derive(Clone, Debug, PartialEq)]
pub struct TrailArrow {
    pub message: ShownMessage,
    pub end: End,
    pub is_sent_earlier: bool,
}

/// An event on one node's lane.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TrailMark {
    pub node: NodeId,
    pub event: NodeEvent,
    pub label: UiText,
}

/// What one step has to offer for the result of its row.
#[derive(Debug)]
pub(super) struct Outcome {
    sentence: Option<Sentence>,
    has_bug: bool,
    has_violation: bool,
}

/// The step at which a trail is shown.
#[derive(Clone, Copy)]
pub(crate) struct Viewpoint<'a> {
    pub history: &'a History,
    pub moment: MomentId,
    pub facts: &'a Facts,
    pub show: &'a Show,
}

/// A row, as far as it exists at some step.
#[derive(Clone, Copy)]
struct RowPart {
    index: usize,
    entries: usize,
}

impl TrailRow {
    /// Whether one of its steps came after this one.
    pub fn is_after(&self, step: u64) -> bool {
        self.steps.last().is_some_and(|last| *last > step)
    }

    /// The result before it is translated.
    pub fn result_text(&self) -> Option<&UiText> {
        self.result.as_ref().map(|sentence| &sentence.text)
    }
}

impl Trail {
    /// Finds the results of the last rows at the present step. That step's account saves a replay.
    pub fn find_results(&mut self, history: &History, present: Option<&Account>) {
        self.follow(history, history.cursor());

        // Steps that are read in order need the fewest replays.
        let mut missing = Vec::new();
        for part in self.last_parts(history.depth(history.cursor())) {
            let entries = self.entries(part).iter().enumerate().filter(|(_, entry)| entry.outcome.is_none());
            missing.extend(entries.map(|(position, entry)| (entry.moment, part.index, position)));
        }
        missing.sort_unstable();

        let mut reader = AccountReader::new(history);
        for (moment, row, position) in missing {
            let outcome = match present {
                Some(account) if moment == history.cursor() => Some(Outcome::of(account)),
                _ => reader.read(moment).as_ref().map(Outcome::of),
            };
            self.rows[row].entries[position].outcome = outcome.map(Box::new);
        }
    }

    /// The last rows at a step, from top to bottom. Those among `known` that have not changed are reused.
    pub fn last_rows(&mut self, view: Viewpoint<'_>, known: &[Arc<TrailRow>]) -> Vec<Arc<TrailRow>> {
        self.follow(view.history, view.moment);

        let parts = self.last_parts(view.history.depth(view.moment));
        let rows = parts.into_iter().rev().map(|part| {
            let moment = self.entries(part)[part.entries - 1].moment;
            let unchanged = known.iter().find(|row| row.moment == moment).cloned();
            unchanged.unwrap_or_else(|| Arc::new(self.describe(part, view)))
        });
        rows.collect()
    }

    /// The number of rows that are shown at a moment.
    #[cfg(feature = "screen")]
    pub fn height(&mut self, history: &History, moment: MomentId) -> usize {
        self.follow(history, moment);
        self.last_parts(history.depth(moment)).len()
    }

    /// The last rows that are not hidden at a step, from the bottom up.
    fn last_parts(&self, step: u64) -> Vec<RowPart> {
        let mut parts = Vec::new();
        let mut end = self.rows.partition_point(|row| row.entries[0].step <= step);
        while end > 0 && parts.len() < self.shown_rows {
            let index = end - 1;
            let row = &self.rows[index];
            parts.push(RowPart { index, entries: row.entries.partition_point(|entry| entry.step <= step) });
            end = row.fold.map_or(index, |fold| fold.first_row);
        }
        parts
    }

    fn entries(&self, part: RowPart) -> &[Entry] {
        &self.rows[part.index].entries[..part.entries]
    }

    fn describe(&self, part: RowPart, view: Viewpoint<'_>) -> TrailRow {
        let row = &self.rows[part.index];
        let entries = self.entries(part);
        let passages = entries.iter().filter_map(Entry::passage);
        let mut outcomes = entries.iter().filter_map(|entry| entry.outcome.as_deref());

        // A message may have joined the row after a crash that is drawn below it.
        let marks: Vec<TrailMark> =
            entries.iter().filter_map(|entry| TrailMark::of(entry, view.history)).collect();
        let step_of_lanes = entries[marks.len().saturating_sub(1)].step;
        let activities = Timeline::through(view.history, view.moment).activities(step_of_lanes);

        TrailRow {
            steps: entries.iter().map(|entry| entry.step).collect(),
            moment: entries[part.entries - 1].moment,
            arrows: arrows(passages.clone(), view),
            marks,
            qualifiers: passages
                .map(|passage| passage.qualifiers)
                .fold(Qualifiers::default(), Qualifiers::or),
            down: view.facts.config.all().filter(|node| activities[node.index()] == Activity::Down).collect(),
            groups: row.network.groups.clone(),
            earlier_timeouts: row.fold.map_or(0, |fold| fold.timeouts),
            result: result(entries),
            has_bug: outcomes.clone().any(|outcome| outcome.has_bug),
            has_violation: outcomes.any(|outcome| outcome.has_violation),
        }
    }
}

/// The arrows between the nodes that are shown. Their messages are alike, so all get the label of the first.
fn arrows<'a>(passages: impl Iterator<Item = &'a Passage>, view: Viewpoint<'_>) -> Vec<TrailArrow> {
    let Viewpoint { facts, show, .. } = view;
    let mut arrows: Vec<TrailArrow> = Vec::new();
    for passage in passages {
        let message = &*passage.message;
        let (from, to) = (message.from(), message.to());
        if !show.nodes.contains(from) || !show.nodes.contains(to) {
            continue;
        }

        let message = match arrows.first() {
            Some(first) => ShownMessage { id: message.id().0, from, to, ..first.message.clone() },
            None => ShownMessage::labeled(message, facts, show, passage.is_ahead),
        };
        arrows.push(TrailArrow { message, end: passage.end, is_sent_earlier: passage.is_sent_earlier });
    }
    arrows
}

/// The latest of the weightiest outcomes, about all receivers that have done the same.
fn result(entries: &[Entry]) -> Option<Sentence> {
    let outcomes = entries.iter().filter_map(|entry| {
        let outcome = entry.outcome.as_deref()?;
        Some((entry, outcome, outcome.sentence.as_ref()?))
    });
    let (_, _, main) = outcomes
        .clone()
        .max_by_key(|(_, outcome, sentence)| (outcome.has_bug, outcome.has_violation, sentence.weight))?;

    let mut result = main.clone();
    for (entry, _, other) in outcomes {
        let is_comparable = entry.passage().is_some() && other.weight == main.weight;
        if is_comparable && let Some(merged) = result.merged_with(other) {
            result = merged;
        }
    }
    Some(result)
}

impl Outcome {
    fn of(account: &Account) -> Outcome {
        let step = &account.step;
        let has_bug = account.actions.iter().any(|action| action.is_bug);
        let has_violation = !step.violations().is_empty();

        let sentence = account.result();
        let is_drawn = match step.event {
            Event::Crash(_) | Event::Restart(_) | Event::Pause(_) | Event::Resume(_) => true,
            Event::Wipe(_) | Event::Restore(..) | Event::Drop(_) => true,
            Event::Fire(..) => sentence.weight == Weight::Ignored,
            _ => false,
        };
        Outcome { sentence: (!is_drawn || has_bug).then_some(sentence), has_bug, has_violation }
    }
}

impl TrailMark {
    fn of(entry: &Entry, history: &History) -> Option<TrailMark> {
        let Subject::Mark(node, event) = entry.subject else { return None };
        Some(TrailMark { node, event, label: mark_label(history.moment(entry.moment)?) })
    }
}

fn mark_label(moment: &Moment) -> UiText {
    match &moment.event {
        Event::Request(_, command) => {
            UiText::plain("sequence.request").with("text", Tile::label(Some(command)))
        }
        Event::Read(_, key, _) => UiText::plain("sequence.read").with("text", key.clone()),
        Event::Again(number, _) => UiText::plain("sequence.retry").with("number", *number),
        Event::Fire(_, timer, _) if timer.is_heartbeat() => {
            UiText::plain("sequence.timer").with("timer", timer.name)
        }
        Event::Fire(..) => "trail.timeout".into(),
        Event::Crash(_) => "trail.crashed".into(),
        Event::Restart(_) => "trail.restarted".into(),
        Event::Pause(_) => "picture.paused".into(),
        Event::Resume(_) => "trail.resumed".into(),
        Event::Wipe(_) => "trail.wiped".into(),
        Event::Restore(..) => "trail.restored".into(),
        Event::Timeouts(..) => "trail.timeouts".into(),
        Event::Order(_, AdminCommand::Compact) => "trail.compact".into(),
        Event::Order(_, AdminCommand::Transfer(heir)) => UiText::plain("trail.transfer").with("node", *heir),
        Event::Order(_, AdminCommand::Force(members)) => UiText::plain("trail.force").with("names", *members),
        _ => UiText::plain("picture.command").with("text", moment.line.to_string()),
    }
}
