//! What a finished run leaves behind: its requests, its faults, and the changes of the cluster that explain them.

use super::{Design, END_MS, FIRST_REQUEST_MS, Fault, Figures, Request, TimeSpan, seconds};
use crate::model::{Activity, Command, Facts, Log, NodeFacts, NodeId, NodeSet, UiText};
use crate::sim::Step;
use crate::sim::history::MomentId;

#[derive(Clone, Debug, Default)]
pub struct FinishedRun {
    /// In the order in which they were first sent.
    pub requests: Vec<Request>,
    pub figures: Figures,
    /// From the first request on, in order of time.
    pub outages: Vec<(Outage, TimeSpan)>,
    /// The faults that happened, each with the nodes of its target.
    pub(super) applied: Vec<(Fault, NodeSet)>,
    /// The faults that were impossible in this run, each with the reason.
    pub skipped_faults: Vec<(Fault, UiText)>,
    /// The partitions that have healed a link by replacing an earlier one.
    pub(crate) partitions_that_healed_links: Vec<Fault>,
    /// The state at the start, and after each fault and each change of a role.
    pub(super) states: Vec<ClusterState>,
    /// These include the ones after the end, in the repaired copy of the cluster.
    pub(super) overwrites: Vec<Overwrite>,
}

/// What a cluster lacks to take writes, whatever its clients do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// No majority of the nodes is running and connected.
    NoMajority,
    /// The majority has no leader. One that is cut off from it does not count.
    NoLeader,
    /// No running node acts as the primary.
    NoPrimary,
}

impl Outage {
    /// The catalog key of its name.
    pub(crate) fn name_key(self) -> &'static str {
        match self {
            Outage::NoMajority => "tradeoffs.mark-no-majority",
            Outage::NoLeader => "tradeoffs.mark-no-leader",
            Outage::NoPrimary => "tradeoffs.mark-no-primary",
        }
    }
}

/// Who leads and what is broken, from a time on.
#[derive(Clone, Debug)]
pub(super) struct ClusterState {
    pub since_ms: u64,
    pub moment: MomentId,
    pub is_caused_by_fault: bool,
    /// The running nodes that act as leader or primary.
    pub leaders: NodeSet,
    /// The catalog key of their role.
    pub leader_role_key: &'static str,
    /// A leader that has just stepped down, and the node whose message made it do so.
    pub deposed_leader_and_cause: Option<(NodeId, NodeId)>,
    pub down: NodeSet,
    /// The nodes outside the largest side of a partition, or all of them if each is alone.
    pub cut_off: NodeSet,
    /// For each node, those that it cannot reach.
    pub unreachable_by_node: Vec<NodeSet>,
    /// The nodes that have only slow links.
    pub slow: NodeSet,
    pub node_count: u8,
}

/// A node has discarded writes because of a message.
#[derive(Clone, Debug)]
pub(super) struct Overwrite {
    pub time: u64,
    pub moment: MomentId,
    pub node: NodeId,
    pub sender: NodeId,
    pub discarded_commands: Vec<Command>,
}

impl ClusterState {
    pub fn of(facts: &Facts, moment: MomentId) -> ClusterState {
        let leaders = || facts.leaders().filter(|node| node.up);
        let sides = facts.cut_links.iter().copied().filter(|unreachable| !unreachable.is_empty());
        let outside_largest = sides.min_by_key(|side| side.len()).unwrap_or_default();
        let is_each_alone = facts.nodes.len() > 2 && outside_largest.len() == facts.nodes.len() - 1;
        let is_slow = |node: &NodeId| {
            let slow_links = facts.slow_links.iter().filter(|((from, _), _)| from == node).count();
            slow_links > 0 && slow_links == facts.nodes.len() - 1
        };

        ClusterState {
            since_ms: facts.time,
            moment,
            is_caused_by_fault: false,
            leaders: leaders().map(|node| node.id).collect(),
            leader_role_key: leaders().next().map_or("", |node| node.status.role_key),
            deposed_leader_and_cause: None,
            down: facts.down(),
            cut_off: if is_each_alone { NodeSet::full(facts.config.nodes) } else { outside_largest },
            unreachable_by_node: facts.cut_links.clone(),
            slow: facts.config.node_ids().filter(is_slow).collect(),
            node_count: facts.config.nodes,
        }
    }

    fn outage(&self, design: &Design) -> Option<Outage> {
        if !design.elects() {
            return self.leaders.is_empty().then_some(Outage::NoPrimary);
        }

        let all = NodeSet::full(self.node_count);
        let connected = all.without(self.cut_off).without(self.down);
        if connected.is_majority_of(all) {
            self.leaders.intersection(connected).is_empty().then_some(Outage::NoLeader)
        } else {
            Some(Outage::NoMajority)
        }
    }
}

impl FinishedRun {
    pub(super) fn find_outages(&self, design: &Design) -> Vec<(Outage, TimeSpan)> {
        let mut changes: Vec<_> = self
            .states
            .iter()
            .map(|state| (state.since_ms.max(FIRST_REQUEST_MS), state.outage(design)))
            .collect();
        changes.dedup_by_key(|(_, outage)| *outage);

        let mut outages = Vec::new();
        for (index, &(start, outage)) in changes.iter().enumerate() {
            let span = TimeSpan { start, end: changes.get(index + 1).map(|(next, _)| *next) };
            outages.extend(outage.filter(|_| span.length() > 0).map(|outage| (outage, span)));
        }
        outages
    }

    /// Notes what a scheduled step has changed. `facts` gives the state after it.
    pub(super) fn observe(&mut self, step: &Step, moment: MomentId, facts: impl FnOnce() -> Facts) {
        let Some((before, after)) = &step.before_and_after else { return };
        let sender = step.message.as_deref().map(|message| message.from());

        let has_led = before.activity() == Activity::Leading;
        if has_led != (after.activity() == Activity::Leading) {
            let deposed_leader_and_cause = sender.filter(|_| has_led).map(|sender| (after.id, sender));
            self.states.push(ClusterState { deposed_leader_and_cause, ..ClusterState::of(&facts(), moment) });
        }
        self.note_overwrite(step, moment);
    }

    pub(super) fn note_overwrite(&mut self, step: &Step, moment: MomentId) {
        // A confirmed write can only be discarded together with the view in which the node got it.
        if let Some((before, after)) = &step.before_and_after
            && let Some(sender) = step.message.as_deref().map(|message| message.from())
            && before.epoch != after.epoch
        {
            let old = writes(before);
            let discarded_commands = commands_after(&old, old.common_prefix_len(&writes(after)));
            self.overwrites.push(Overwrite {
                time: step.time,
                moment,
                node: after.id,
                sender,
                discarded_commands,
            });
        }
    }

    /// Each time that a node discarded this write.
    pub(super) fn overwrites_of(&self, write: &Request) -> impl DoubleEndedIterator<Item = &Overwrite> {
        self.overwrites.iter().filter(|overwrite| overwrite.discarded_commands.contains(&write.command))
    }

    /// How the last copy of a lost write disappears.
    pub(super) fn describe_loss(&self, write: &Request) -> UiText {
        match self.overwrites_of(write).next_back().filter(|overwrite| overwrite.time <= END_MS) {
            Some(overwrite) => overwrite.text("tradeoffs.was-lost"),
            None => UiText::plain("tradeoffs.was-lost-later"),
        }
    }
}

impl Overwrite {
    pub fn text(&self, key: &'static str) -> UiText {
        UiText::plain(key)
            .with("time", seconds(self.time))
            .with("node", self.node)
            .with("sender", self.sender)
    }
}

/// The writes that a node has: its log, or else those that led to its state.
pub(super) fn writes(node: &NodeFacts) -> Log {
    let of_any_field =
        || node.profile.fields.iter().find_map(|field| node.read(field.whole()).log().cloned());
    node.log().or_else(of_any_field).unwrap_or_default()
}

pub(super) fn commands_after(log: &Log, index: u64) -> Vec<Command> {
    log.slice(index, log.last_index()).to_vec().into_iter().filter_map(|(_, entry)| entry.command).collect()
}
