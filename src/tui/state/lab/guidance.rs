//! What the lab offers when nothing is pending, and what it suggests trying next.

use super::Lab;
use crate::history::timeline::{Landmark, Timeline};
use crate::model::{Answer, Datum, Event, Log, NodeFacts, NodeId, UiText};

/// The number of requests that are searched for a waiting client.
const RECENT_REQUESTS: usize = 8;
/// The number of steps for which a log repair counts as recent.
const RECENT_STEPS: usize = 40;

/// A text about a node and the key that selects it.
fn about(key: &'static str, node: NodeId) -> UiText {
    UiText::plain(key).with("node", node).with("number", u64::from(node.number()))
}

impl Lab {
    /// The event that `space` causes if no message or timer is pending: a client request, or else whatever gets
    /// a node running again. It is journaled like any other event, so saved runs do not depend on this choice.
    pub fn ready_event(&self) -> Option<Event> {
        if self.task.is_some()
            || self.session.history().has_future()
            || self.session.present().next().is_some()
        {
            return None;
        }
        self.idle_event()
    }

    /// The event that gives an idle cluster something to do.
    fn idle_event(&self) -> Option<Event> {
        let nodes = || self.facts.node(self.node).into_iter().chain(&self.facts.nodes);
        let runs = |node: &&NodeFacts| node.up && !node.paused;
        let request = |node: &NodeFacts| Event::Request(node.id, self.next_value().as_str().into());
        let willing = nodes().filter(runs).find(|node| !(node.profile.refuses)(node));
        let revive =
            |node: &NodeFacts| if node.up { Event::Resume(node.id) } else { Event::Restart(node.id) };
        let stopped = || nodes().find(|node| !runs(node)).map(revive);
        willing.map(request).or_else(stopped).or_else(|| nodes().next().map(request))
    }

    /// The request that `→` sends unasked: the first one of a run that cannot begin without it. The screen announces it.
    pub(crate) fn opening_request(&self) -> Option<Event> {
        let setup = self.session.setup();
        let is_new = self.session.history().cursor() == 0 && setup.plants.is_empty();
        let is_due = self.facts.clients.is_empty() && (is_new || self.ready_event().is_some());
        self.idle_event().filter(|event| is_due && setup.recording.is_none() && self.is_served(event))
    }

    /// Whether an event is a request that its node would not reject.
    fn is_served(&self, event: &Event) -> bool {
        let serves = |node: &NodeFacts| !(node.profile.refuses)(node);
        matches!(event, Event::Request(node, _) if self.facts.node(*node).is_some_and(serves))
    }

    /// What to do when nothing more will happen by itself.
    pub(crate) fn idle_advice(&self) -> UiText {
        match self.idle_event().filter(|_| self.session.setup().recording.is_none()) {
            Some(ref request @ Event::Request(node, _)) if self.is_served(request) => {
                self.about_selected(node, ["phase.idle", "phase.idle-select"])
            }
            Some(Event::Restart(node)) => about("phase.idle-restart", node),
            _ => "phase.over".into(),
        }
    }

    /// The first text if the node is selected, and otherwise the second.
    fn about_selected(&self, node: NodeId, keys: [&'static str; 2]) -> UiText {
        about(keys[usize::from(self.node != node)], node)
    }

    /// Whether one of the latest requests went to this node and has no answer.
    pub(crate) fn has_waiting_client(&self, node: NodeId) -> bool {
        let mut recent = self.facts.clients.newest().take(RECENT_REQUESTS);
        recent.any(|(_, request)| request.node == node && matches!(request.answer, Answer::Nothing))
    }

    /// The node at which the next step happens, unless it delivers a message.
    pub fn next_node(&self) -> Option<NodeId> {
        self.ready_event().or_else(|| Some(self.session.present().next()?.0))?.node()
    }

    /// What to try next.
    pub(crate) fn suggestion(&self) -> Option<UiText> {
        if self.task.is_some() || self.session.setup().recording.is_some() {
            return None;
        }
        let history = self.session.history();
        let general = |key| UiText::plain(key).with("digits", format!("1-{}", self.facts.nodes.len()));
        Some(match self.conclusion() {
            Some(conclusion) => conclusion,
            // The introduction already says to press `→`.
            None if self.introduction().is_some() => general("hint.start"),
            None if history.has_future() => general("hint.step"),
            None if history.cursor() == 0 => general("hint.start"),
            None => self.next_experiment().unwrap_or_else(|| general("hint.step")),
        })
    }

    /// The experiments lead through a request, the crash of a leader, its replacement and a partition.
    fn next_experiment(&self) -> Option<UiText> {
        let facts = &self.facts;
        if facts.lost_majority().is_some() {
            return Some(
                facts.down().iter().next().map_or("hint.heal".into(), |node| about("hint.no-majority", node)),
            );
        }
        if facts.cuts.iter().any(|cut| !cut.is_empty()) {
            return Some(self.partition_experiment());
        }
        let is_waiting =
            facts.clients.newest().next().is_some_and(|(_, it)| matches!(it.answer, Answer::Nothing));
        if !facts.has_leaders() {
            return match self.ready_event() {
                Some(_) if self.opening_request().is_some() => None,
                Some(ref request @ Event::Request(node, _)) if self.is_served(request) => {
                    Some(self.about_selected(node, ["hint.idle", "hint.idle-select"]))
                }
                Some(Event::Request(..)) => Some("hint.finished".into()),
                Some(Event::Restart(node)) => Some(about("hint.idle-restart", node)),
                Some(_) => None,
                None => self
                    .rival()
                    .map(|node| self.about_selected(node, ["hint.compete", "hint.select-compete"])),
            };
        }
        let (leaderships, down) =
            (facts.clients.service.leaderships().take(3).count(), facts.down().iter().next());
        let selected = |leader: NodeId, keys: [&'static str; 2]| self.about_selected(leader, keys);
        if let Some((leader, follower)) = self.surplus_entry() {
            return Some(selected(leader, ["hint.surplus", "hint.select-surplus"]).with("other", follower));
        }
        match (facts.newest_leader().map(|leader| leader.id), leaderships, down) {
            (None, 1, _) => Some("hint.election".into()),
            (Some(leader), 1, None) if facts.clients.is_empty() => {
                Some(selected(leader, ["hint.request", "hint.select-request"]))
            }
            (Some(leader), 1, None) if !is_waiting => {
                Some(selected(leader, ["hint.kill", "hint.select-kill"]))
            }
            (Some(_), 2, Some(node)) if !is_waiting => Some(about("hint.restart", node)),
            (Some(_), 2.., None) if !is_waiting && self.has_just_repaired() => Some("hint.repaired".into()),
            (Some(_), 2, None) if !is_waiting => Some("hint.partition".into()),
            (Some(_), 3.., None) if !is_waiting => Some("hint.situations".into()),
            _ => None,
        }
    }

    /// Whether one of the last steps replaced an entry.
    fn has_just_repaired(&self) -> bool {
        let timeline = Timeline::of(self.session.history());
        let mut recent = (1..=timeline.here()).rev().take(RECENT_STEPS).filter_map(|it| timeline.mark(it));
        recent.any(|mark| mark.touch.landmark() == Some(Landmark::Overwritten))
    }

    /// A node that could compete for the single value, right after the first request.
    fn rival(&self) -> Option<NodeId> {
        let is_due = self.facts.profile.purpose.one && self.facts.step == 1;
        let (_, request) = self.facts.clients.newest().next().filter(|_| is_due)?;
        std::iter::once(self.node).chain(self.facts.config.all()).find(|node| *node != request.node)
    }

    /// In a partition, the experiment is a write to a leader in the minority.
    fn partition_experiment(&self) -> UiText {
        let facts = &self.facts;
        let voters = |node: &NodeFacts| match node.field("members") {
            Some(Datum::Nodes(members)) => members,
            _ => facts.config.all().collect(),
        };
        let is_stranded = |node: &&NodeFacts| {
            let has_majority = facts.connected_to(node.id).among(voters(node)).len() > voters(node).len() / 2;
            node.up && !node.paused && node.joint().is_none() && !has_majority
        };
        match facts.leaders().filter(|_| facts.has_leaders()).find(is_stranded) {
            Some(leader) if self.has_waiting_client(leader.id) => about("hint.minority-waits", leader.id),
            Some(leader) => self.about_selected(leader.id, ["hint.minority", "hint.select-minority"]),
            None => "hint.cut".into(),
        }
    }

    /// The leader, and a follower in its term whose log continues the leader's. Only a new entry removes the rest.
    fn surplus_entry(&self) -> Option<(NodeId, NodeId)> {
        let leader = self.facts.newest_leader().filter(|it| it.up)?;
        // Slots, unlike entries, are not replaced by a repair.
        let Datum::Entries(entries) = leader.read(leader.profile.log?.whole()) else { return None };
        let own = entries.log();
        let continues = |log: Log| log.last_index() > own.last_index() && log.common(own) == own.last_index();
        let has_surplus =
            |node: &&NodeFacts| node.up && node.epoch == leader.epoch && node.log().is_some_and(continues);
        Some((leader.id, self.facts.nodes.iter().find(has_surplus)?.id))
    }
}
