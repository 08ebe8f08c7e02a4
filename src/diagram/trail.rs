//! The *trail*: the past of a run as a textbook draws it, with one row for a broadcast and one for its replies.
//!
//! ```text
//! ◷─ RequestVote ─▶───────────────▶
//! ◀ vote granted ─●───────────────●
//! ⊗ crashed       │               │
//! ```
//!
//! Each step joins a row, opens one, or is left out:
//!
//! 1. Messages are *alike* if their contents and their *hub* match. The hub is a request's sender or a reply's receiver.
//! 2. An arrival or a loss joins the newest like row, unless that would misstate the order of events.
//! 3. Otherwise it opens a row if it [matters](relevance).
//! 4. A timeout or a client's request opens the row that its broadcast joins. One node's consecutive *marks*, such as a
//!    crash and a restart, share a row. A change of the network has its own.
//! 5. A message is drawn as *sent earlier* if its broadcast began in a higher row, or its sender has since crashed or
//!    changed its term or ballot.
//!
//! A step never moves an earlier one. So the trail of an earlier step is a part of a later one's, and going back costs
//! nothing. [`shown`] describes the last rows for a picture.

use super::contents::connected_groups;
use super::sequence::NodeEvent;
use crate::account::event::{Obstacle, is_reply};
use crate::history::timeline::Timeline;
use crate::history::{History, HistoryReader, MomentId};
use crate::model::{Activity, AnyEnvelope, Event, NodeId, NodeSet};
use crate::protocol::news::{self, Qualifiers, is_rejection};
use crate::sim::{Simulation, Step};
use relevance::Futility;
use std::sync::Arc;

mod relevance;
pub(crate) mod shown;

pub(super) use relevance::belongs_to_heartbeat;

/// How many rows a message looks back for one to join. This bounds the cost of a step.
const MAX_JOIN_DISTANCE: usize = 16;
/// The most marks that share a row.
const MAX_MARKS: usize = 3;
/// More rows than a tall screen has room for.
const USUAL_SHOWN_ROWS: usize = 48;

/// The rows of a path through a history.
#[derive(Debug)]
pub(crate) struct Trail {
    rows: Vec<Row>,
    /// What became of each step after `first_step`.
    places: Vec<Place>,
    /// The number of the step after which the trail begins.
    first_step: u64,
    /// The network at that step.
    first_network: Arc<Network>,
    /// The moment of the last step.
    end: MomentId,
    /// The moments, in ascending order, whose messages are drawn even if they change nothing.
    wanted: Vec<MomentId>,
    /// How many of the last rows are described for a picture.
    shown_rows: usize,
}

#[derive(Clone, Copy, Debug)]
struct Place {
    /// The index of the step's row; `None` if it is left out.
    row: Option<usize>,
    futility: Option<Futility>,
}

#[derive(Debug)]
struct Row {
    /// The steps in the order of time. There is at least one.
    entries: Vec<Entry>,
    network: Arc<Network>,
    fold: Option<Fold>,
}

/// The rows directly above a row, which it hides because it repeats their [futile](Futility) attempts.
#[derive(Clone, Copy, Debug)]
struct Fold {
    first_row: usize,
    timeouts: usize,
}

#[derive(Debug)]
struct Network {
    /// The sides of a partition, or one group of all nodes.
    groups: Vec<NodeSet>,
    /// For each node, those that its messages do not reach.
    cuts: Vec<NodeSet>,
}

/// A step in a row.
#[derive(Debug)]
struct Entry {
    step: u64,
    moment: MomentId,
    subject: Subject,
    /// Whether its node crashed, or changed its term or ballot.
    is_turning_point: bool,
    /// Computed when the row is first shown.
    outcome: Option<Box<shown::Outcome>>,
}

#[derive(Debug)]
enum Subject {
    Message(Passage),
    Mark(NodeId, NodeEvent),
    /// A change of the network or of the rules, or a message that is delayed or duplicated.
    Cluster,
}

/// The way of a message that has arrived or was lost.
#[derive(Debug)]
struct Passage {
    message: Arc<dyn AnyEnvelope>,
    end: End,
    is_sent_earlier: bool,
    /// Whether the message had a higher term than its receiver.
    is_ahead: bool,
    qualifiers: Qualifiers,
}

/// What has become of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Received,
    /// Its receiver has answered with a refusal.
    Refused,
    Lost,
}

impl Trail {
    /// An empty trail that begins after a moment.
    pub fn after(history: &History, start: MomentId) -> Trail {
        Trail {
            rows: Vec::new(),
            places: Vec::new(),
            first_step: history.depth(start),
            first_network: Network::of(&*history.cluster_at(start)),
            end: start,
            wanted: Vec::new(),
            shown_rows: USUAL_SHOWN_ROWS,
        }
    }

    /// Also draws the messages of these moments, which must be in ascending order.
    #[must_use]
    pub fn including(self, wanted: Vec<MomentId>) -> Trail {
        Trail { wanted, ..self }
    }

    /// Describes this many rows, even if no screen has room for them.
    #[must_use]
    pub fn showing_at_least(self, rows: usize) -> Trail {
        Trail { shown_rows: self.shown_rows.max(rows), ..self }
    }

    /// Makes the trail reach a moment. The cost depends only on the number of steps that it gains or gives up.
    pub fn follow(&mut self, history: &History, target: MomentId) {
        let (shared, new_moments) = history.route(self.end, target);
        if new_moments.is_empty() {
            return;
        }
        self.truncate(history.depth(shared));
        self.end = target;

        // A single step to the present needs no replay.
        let timeline = Timeline::through(history, target);
        if new_moments == [history.cursor()]
            && let Some(step) = history.last()
        {
            return self.add(target, step, history.present(), &timeline);
        }

        let mut reader = HistoryReader::new(history, shared);
        for moment in new_moments {
            if let Some(step) = reader.read(history, moment) {
                self.add(moment, &step, reader.sim(), &timeline);
            }
        }
    }

    /// Removes the steps after this one.
    fn truncate(&mut self, last_step: u64) {
        let kept = (last_step - self.first_step) as usize;
        for row in self.places.drain(kept..).rev().filter_map(|place| place.row) {
            self.rows[row].entries.pop();
            self.rows.pop_if(|last| last.entries.is_empty());
        }
    }

    /// Adds the next step, given the cluster after it.
    fn add(&mut self, moment: MomentId, step: &Step, cluster: &dyn Simulation, timeline: &Timeline<'_>) {
        let cause = step.message().and_then(|message| self.place_of(message.step()));
        let is_cause_drawn = cause.is_some_and(|cause| cause.row.is_some());
        let matters = relevance::matters(step, is_cause_drawn, timeline);
        let futility = match step.event {
            Event::Fire(node, ..) => {
                Futility::of_timeout(step, self.reaches_majority(node, cluster, timeline))
            }
            _ => cause.and_then(|cause| cause.futility).filter(|futility| futility.lasts_through(step)),
        };

        let placed = if let Some(passage) = Passage::of(step) {
            let is_wanted = self.wanted.binary_search(&moment).is_ok();
            let ends_at_dead_node =
                Obstacle::of(step) == Some(Obstacle::ReceiverDown) && !is_reply(&*passage.message);
            if ends_at_dead_node && !is_wanted {
                None
            } else {
                self.place_message(passage, matters || is_wanted)
            }
        } else if let Some(node) = step.event.node() {
            let mark = Subject::Mark(node, NodeEvent::of(&step.event));
            matters.then(|| (self.place_mark(step, node, futility.is_some()), mark))
        } else {
            Some((self.open_row(Network::of(cluster), None), Subject::Cluster))
        };

        self.places.push(Place { row: placed.as_ref().map(|(row, _)| *row), futility });
        if let Some((row, subject)) = placed {
            let is_turning_point = relevance::is_turning_point(step);
            self.rows[row].entries.push(Entry {
                step: step.number,
                moment,
                subject,
                is_turning_point,
                outcome: None,
            });
        }
    }

    fn place_of(&self, step: u64) -> Option<Place> {
        self.places.get(step.checked_sub(self.first_step + 1)? as usize).copied()
    }

    fn network(&self) -> &Arc<Network> {
        self.rows.last().map_or(&self.first_network, |row| &row.network)
    }

    /// Whether a node can exchange messages with a majority of running voters.
    fn reaches_majority(&self, node: NodeId, cluster: &dyn Simulation, timeline: &Timeline<'_>) -> bool {
        let cuts = &self.network().cuts;
        let activities = timeline.activities(cluster.step());
        let voters = cluster.config().acceptors();
        let reached = voters.without(cuts[node.index()]).iter().filter(|voter| {
            activities[voter.index()] != Activity::Down && !cuts[voter.index()].contains(node)
        });
        reached.collect::<NodeSet>().is_majority_of(voters)
    }

    /// Appends a row, and returns its index.
    fn open_row(&mut self, network: Arc<Network>, fold: Option<Fold>) -> usize {
        self.rows.push(Row { entries: Vec::new(), network, fold });
        self.rows.len() - 1
    }

    /// The index of the first row that a new message looks at. The rows above it are far away, or hidden.
    fn horizon(&self) -> usize {
        let farthest = self.rows.len().saturating_sub(MAX_JOIN_DISTANCE);
        (farthest..self.rows.len()).rfind(|index| self.rows[*index].fold.is_some()).unwrap_or(farthest)
    }

    fn place_message(&mut self, mut passage: Passage, matters: bool) -> Option<(usize, Subject)> {
        let sent = passage.message.step();
        let is_cause_drawn = self.place_of(sent).is_some_and(|cause| cause.row.is_some());

        // An idle heartbeat must not fill the gaps in the row of an earlier one.
        let may_join = |row: &usize| {
            matters || is_cause_drawn || self.rows[*row].passages().any(|other| other.message.step() == sent)
        };
        let row = match self.row_to_join(&passage).filter(may_join) {
            Some(row) => row,
            None if matters => self.open_row(self.network().clone(), None),
            None => return None,
        };

        passage.is_sent_earlier = self.is_sent_above(row, &*passage.message);
        Some((row, Subject::Message(passage)))
    }

    /// The newest like row, unless it has this route already or the message must be below a lower row.
    fn row_to_join(&self, passage: &Passage) -> Option<usize> {
        let message = &*passage.message;
        for index in (self.horizon()..self.rows.len()).rev() {
            let row = &self.rows[index];
            if row.is_like(passage) {
                let has_route = row.passages().any(|other| route(&*other.message) == route(message));
                return (!has_route).then_some(index);
            }
            if row.entries.iter().any(|entry| entry.must_precede(message)) {
                return None;
            }
        }
        None
    }

    /// Whether a plain tail in this row would suggest that a message was sent later than it was.
    fn is_sent_above(&self, row: usize, message: &dyn AnyEnvelope) -> bool {
        let horizon = self.horizon();
        if horizon > 0 && self.rows[horizon].entries.first().is_some_and(|first| message.step() < first.step)
        {
            return true;
        }

        let entries = self.rows[horizon..row].iter().flat_map(|row| &row.entries);
        entries.filter(|entry| entry.step > message.step()).any(|entry| {
            let is_same_broadcast = entry.passage().is_some_and(|other| {
                other.message.step() == message.step() && are_alike(&*other.message, message)
            });
            is_same_broadcast || (entry.is_turning_point && entry.node() == Some(message.from()))
        })
    }

    fn place_mark(&mut self, step: &Step, node: NodeId, is_futile: bool) -> usize {
        if is_futile {
            return self.open_row(self.network().clone(), self.futile_rows());
        }
        // The label of a broadcast would replace the words of the marks before it.
        if step.sent.is_empty() && self.rows.last().is_some_and(|last| last.has_room_for_mark(node)) {
            return self.rows.len() - 1;
        }
        self.open_row(self.network().clone(), None)
    }

    /// The last rows, if they hold a futile attempt and nothing else.
    fn futile_rows(&self) -> Option<Fold> {
        let is_futile =
            |entry: &Entry| self.place_of(entry.step).is_some_and(|place| place.futility.is_some());
        for index in (self.horizon()..self.rows.len()).rev() {
            let row = &self.rows[index];
            if !row.entries.iter().all(is_futile) {
                return None;
            }
            if let Subject::Mark(..) = row.entries[0].subject {
                let earlier = row.fold.unwrap_or(Fold { first_row: index, timeouts: 0 });
                return Some(Fold { timeouts: earlier.timeouts + 1, ..earlier });
            }
        }
        None
    }
}

impl Network {
    fn of(cluster: &dyn Simulation) -> Arc<Network> {
        let facts = cluster.facts();
        let groups = connected_groups(NodeSet::full(facts.config.nodes), &facts);
        Arc::new(Network { groups, cuts: facts.cuts })
    }
}

impl Row {
    fn passages(&self) -> impl Iterator<Item = &Passage> {
        self.entries.iter().filter_map(Entry::passage)
    }

    /// Whether the row has like messages, or is still waiting for those that its mark has sent.
    fn is_like(&self, passage: &Passage) -> bool {
        let message = &*passage.message;
        let Some(first) = self.passages().next() else {
            return self.entries.last().is_some_and(|mark| mark.step == message.step());
        };

        // Replies share one arrowhead, which cannot show that only some of them were lost.
        let ends_alike = !is_reply(message) || (first.end == End::Lost) == (passage.end == End::Lost);
        ends_alike && are_alike(&*first.message, message)
    }

    /// A request or a timeout ends the marks of a row, because its messages follow.
    fn has_room_for_mark(&self, node: NodeId) -> bool {
        let is_quiet_mark = |entry: &Entry| matches!(entry.subject, Subject::Mark(marked, NodeEvent::Crash | NodeEvent::Restart) if marked == node);
        self.entries.len() < MAX_MARKS && self.entries.iter().all(is_quiet_mark)
    }
}

impl Entry {
    fn passage(&self) -> Option<&Passage> {
        if let Subject::Message(passage) = &self.subject { Some(passage) } else { None }
    }

    /// The node that took the step.
    fn node(&self) -> Option<NodeId> {
        match &self.subject {
            Subject::Message(Passage { end: End::Lost, .. }) | Subject::Cluster => None,
            Subject::Message(passage) => Some(passage.message.to()),
            Subject::Mark(node, _) => Some(*node),
        }
    }

    /// Whether a message that ends after this step may not be drawn above it.
    fn must_precede(&self, message: &dyn AnyEnvelope) -> bool {
        let may_be_cause = self.node() == Some(message.from()) && self.step <= message.step();
        let is_on_receiver = self.node() == Some(message.to())
            || self.passage().is_some_and(|passage| passage.message.from() == message.to());
        may_be_cause || is_on_receiver || matches!(self.subject, Subject::Cluster)
    }
}

impl Passage {
    /// `None` unless the step delivers or drops a message.
    fn of(step: &Step) -> Option<Passage> {
        let message = step.shared_message()?;
        let end = match step.event {
            Event::Drop(_) => End::Lost,
            Event::Deliver(_) if step.sent.iter().any(|reply| is_rejection(&**reply)) => End::Refused,
            Event::Deliver(_) => End::Received,
            _ => return None,
        };

        let receiver = step.change.as_ref().map(|(before, _)| before);
        Some(Passage {
            end,
            is_sent_earlier: false,
            is_ahead: receiver.is_some_and(|receiver| message.epoch() > receiver.epoch),
            qualifiers: receiver.map(|receiver| Qualifiers::of(&*message, receiver)).unwrap_or_default(),
            message,
        })
    }
}

fn route(message: &dyn AnyEnvelope) -> (NodeId, NodeId) {
    (message.from(), message.to())
}

fn are_alike(one: &dyn AnyEnvelope, other: &dyn AnyEnvelope) -> bool {
    let has_same_hub = || if is_reply(one) { one.to() == other.to() } else { one.from() == other.from() };
    one.kind() == other.kind() && has_same_hub() && news::have_same_contents(&one.fields(), &other.fields())
}
