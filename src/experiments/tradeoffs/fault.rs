//! A fault or a repair that happens to both designs at the same time, and the events that it stands for in one run.

use super::sites::{Site, Sites};
use super::{FinishedRun, with_commas};
use crate::i18n::MessageCatalog;
use crate::model::{Event, Facts, LinkSelection, NodeId, NodeSet, PartitionGroups, TimeRange, UiText};
use crate::util::text::{distinct, join};
use serde::Deserialize;
use std::fmt;
use strum::VariantArray;

/// A fault or a repair. It follows the requests that arrive at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fault {
    pub at: u64,
    pub action: FaultAction,
    #[serde(default)]
    pub target: Target,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum FaultAction {
    /// Also drops the node's messages in flight. Otherwise an asynchronous primary could lose nothing in a crash.
    Kill,
    Restart,
    /// Splits the network into the target and the other nodes, in place of an earlier partition.
    Isolate,
    /// Sets the latency of the target's links.
    Slow {
        /// The lowest latency, in milliseconds.
        low: u64,
        /// The highest latency, in milliseconds.
        high: u64,
    },
    /// Repairs all cut and slow links.
    Heal,
    /// Cuts the links between the target and the other nodes, in addition to those that are cut already.
    Cut,
}

/// The nodes that a fault happens to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub enum Target {
    /// All nodes to which it can happen.
    #[default]
    All,
    /// The newest leader or primary at that time, which may be another node in each run.
    Leader,
    Nodes(NodeSet),
    Site(Site),
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::All => f.write_str("all"),
            Target::Leader => f.write_str(Facts::LEADER_KEYWORD),
            Target::Nodes(nodes) => write!(f, "{nodes}"),
            Target::Site(site) => write!(f, "{site}"),
        }
    }
}

impl TryFrom<String> for Target {
    type Error = String;

    fn try_from(text: String) -> Result<Target, String> {
        let sites = Site::VARIANTS.iter().copied().map(Target::Site);
        let mut named = [Target::All, Target::Leader].into_iter().chain(sites);
        if let Some(target) = named.find(|target| target.to_string() == text) {
            return Ok(target);
        }
        let nodes: Result<NodeSet, _> = text.split(',').map(str::parse::<NodeId>).collect();
        nodes.map(Target::Nodes).map_err(|_| format!("{text} is not a list of nodes"))
    }
}

impl Target {
    pub(crate) fn name(self, catalog: &MessageCatalog) -> String {
        match self {
            Target::All => catalog.get("tradeoffs.all-nodes").into(),
            Target::Leader => catalog.get("tradeoffs.the-leader").into(),
            Target::Nodes(nodes) => nodes.to_string(),
            Target::Site(site) => {
                catalog.format(&UiText::plain("tradeoffs.site").with("name", site.to_string()))
            }
        }
    }
}

impl Fault {
    /// A few words, such as "n1 cut off".
    pub(crate) fn label(&self, catalog: &MessageCatalog) -> String {
        Fault::joint_label(&[*self], &[], catalog)
    }

    /// One label for several faults, such as "n1,n2 killed, n3 slow". The records tell who the leader was.
    pub(crate) fn joint_label(faults: &[Fault], records: &[FinishedRun], catalog: &MessageCatalog) -> String {
        let mut labels = Vec::new();
        for alike in faults.chunk_by(|one, next| one.label_key() == next.label_key()) {
            let mut names: Vec<String> =
                alike.iter().map(|fault| fault.target_name(records, catalog)).collect();
            names.dedup();
            labels.push(catalog.format(&UiText::plain(alike[0].label_key()).with("name", names.join(","))));
        }
        with_commas(labels, catalog)
    }

    /// Names the leader of each run if they differ: "leader n2/n1".
    fn target_name(&self, records: &[FinishedRun], catalog: &MessageCatalog) -> String {
        let name = self.target.name(catalog);
        let applied = records.iter().flat_map(|record| &record.applied);
        let mut hit: Vec<NodeSet> =
            applied.filter(|(fault, _)| fault == self).map(|(_, nodes)| *nodes).collect();
        hit.dedup();
        if self.target == Target::Leader && !hit.is_empty() {
            format!("{name} {}", join(hit, "/"))
        } else {
            name
        }
    }

    fn label_key(&self) -> &'static str {
        match (self.action, self.target) {
            (FaultAction::Kill, _) => "tradeoffs.killed",
            (FaultAction::Restart, _) => "tradeoffs.restarted",
            (FaultAction::Isolate | FaultAction::Cut, _) => "tradeoffs.isolated",
            (FaultAction::Slow { .. }, Target::All) => "tradeoffs.slowed-all",
            (FaultAction::Slow { .. }, _) => "tradeoffs.slowed",
            (FaultAction::Heal, _) => "tradeoffs.healed",
        }
    }

    /// The events that make it happen in this state, or the reason why it cannot happen.
    pub(super) fn events(&self, facts: &Facts, sites: &Sites) -> Result<Vec<Event>, UiText> {
        let nodes = self.nodes(facts, sites)?;
        let down = facts.down();

        let (events, if_none): (Vec<Event>, _) = match self.action {
            FaultAction::Kill => (kill(nodes.without(down), facts), "tradeoffs.already-down"),
            FaultAction::Restart => {
                (nodes.intersection(down).iter().map(Event::Restart).collect(), "tradeoffs.already-up")
            }
            FaultAction::Cut if facts.has_cuts() => {
                (Vec::from_iter(cut_further(nodes, facts)), "tradeoffs.already-cut")
            }
            FaultAction::Isolate | FaultAction::Cut => {
                let others = NodeSet::full(facts.config.nodes).without(nodes);
                let partition =
                    (!others.is_empty()).then(|| Event::Partition(PartitionGroups(vec![nodes, others])));
                (Vec::from_iter(partition), "tradeoffs.no-others")
            }
            FaultAction::Slow { low, high } => {
                let linked = nodes.iter().filter(|_| facts.config.nodes > 1);
                let slow = |node| Event::SetLatency(LinkSelection::Node(node), Some(TimeRange(low, high)));
                (linked.map(slow).collect(), "tradeoffs.no-others")
            }
            FaultAction::Heal => (heal(facts), "tradeoffs.already-healthy"),
        };
        if events.is_empty() { Err(UiText::plain(if_none).with("names", nodes)) } else { Ok(events) }
    }

    pub(super) fn nodes(&self, facts: &Facts, sites: &Sites) -> Result<NodeSet, UiText> {
        let all = NodeSet::full(facts.config.nodes);
        match self.target {
            Target::All => Ok(all),
            Target::Site(site) => sites
                .nodes_of(site)
                .ok_or_else(|| UiText::plain("tradeoffs.no-site").with("name", site.to_string())),
            Target::Leader => {
                let newest = facts.leaders().filter(|node| node.up).max_by_key(|node| node.epoch);
                newest
                    .map(|node| NodeSet::from_iter([node.id]))
                    .ok_or_else(|| UiText::plain("tradeoffs.no-leader"))
            }
            Target::Nodes(nodes) => match nodes.without(all).iter().next() {
                Some(unknown) => Err(UiText::plain("refusal.no-node").with("node", unknown)),
                None => Ok(nodes),
            },
        }
    }
}

fn kill(nodes: NodeSet, facts: &Facts) -> Vec<Event> {
    let messages = facts.messages.iter().map(|flight| &*flight.message);
    let drops =
        messages.filter(|message| nodes.contains(message.from())).map(|message| Event::Drop(message.id()));
    drops.chain(nodes.iter().map(Event::Crash)).collect()
}

/// Divides each side of the present partition into these nodes and the others; `None` if that changes nothing.
fn cut_further(nodes: NodeSet, facts: &Facts) -> Option<Event> {
    let all = NodeSet::full(facts.config.nodes);
    let sides = distinct(facts.cut_links.iter().map(|unreachable| all.without(*unreachable)));
    let parts = sides.iter().flat_map(|side| [side.intersection(nodes), side.without(nodes)]);
    let groups: Vec<NodeSet> = parts.filter(|part| !part.is_empty()).collect();
    (groups.len() > sides.len()).then_some(Event::Partition(PartitionGroups(groups)))
}

fn heal(facts: &Facts) -> Vec<Event> {
    let slow_senders: NodeSet = facts.slow_links.iter().map(|((from, _), _)| *from).collect();
    let mut events: Vec<Event> =
        slow_senders.iter().map(|node| Event::SetLatency(LinkSelection::Node(node), None)).collect();
    if facts.has_cuts() {
        events.push(Event::Heal(None));
    }
    events
}
