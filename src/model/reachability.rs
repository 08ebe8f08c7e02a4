//! Which nodes can reach each other, and whether crashes, pauses and cut links have put every majority out of reach.
//!
//! An *open decision* is something that still needs a majority of some set of voters. The protocol lists these. If
//! none of them can get its majority, nothing can be decided until the outage ends, and no search is needed to show
//! that.

use super::{
    AnyInFlight, Ballot, Datum, Facts, JointConfiguration, NodeFacts, NodeId, NodeSet, UiText, Voters,
};

/// What keeps a message from its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Blockage {
    Down,
    Cut,
    /// The message is not lost, but waits for the receiver.
    Paused,
}

/// How close the voters of a decision come to a majority.
#[derive(Clone, Copy)]
struct Reach {
    voters: NodeSet,
    /// The most voters that any one of them is connected to, including itself.
    reached: usize,
}

impl Facts {
    /// Returns whether a message can be delivered now: the receiver is running and the link is not cut.
    pub fn can_deliver(&self, from: NodeId, to: NodeId) -> bool {
        self.blockage(from, to).is_none()
    }

    /// Why a message cannot be delivered now, if it cannot.
    pub(crate) fn blockage(&self, from: NodeId, to: NodeId) -> Option<Blockage> {
        match self.node(to).filter(|node| node.up) {
            None => Some(Blockage::Down),
            Some(_) if self.is_cut(from, to) => Some(Blockage::Cut),
            Some(node) if node.paused => Some(Blockage::Paused),
            Some(_) => None,
        }
    }

    /// Whether a message in flight is neither delayed nor blocked.
    pub(crate) fn can_arrive(&self, flight: &AnyInFlight) -> bool {
        !flight.held && self.can_deliver(flight.message.from(), flight.message.to())
    }

    /// Whether a message to or from this node can arrive.
    #[cfg(feature = "screen")]
    pub(crate) fn has_traffic(&self, node: NodeId) -> bool {
        let mut arriving = self.messages.iter().filter(|flight| self.can_arrive(flight));
        arriving.any(|flight| flight.message.from() == node || flight.message.to() == node)
    }

    /// Whether any link is cut.
    pub(crate) fn has_cuts(&self) -> bool {
        self.cut_links.iter().any(|cut| !cut.is_empty())
    }

    /// Whether the protocol elects leaders or has ballots.
    pub(crate) fn decides_by_majority(&self) -> bool {
        self.has_leaders() || self.profile.fields.iter().any(|field| field.name == "promised")
    }

    /// Whether a leader exchanges messages with a majority of its voters that has not moved on.
    pub(crate) fn reaches_majority_of_followers(&self, leader: &NodeFacts) -> bool {
        Voters::of(leader, self)
            .is_quorum(self.connected_to(leader.id).without(self.nodes_in_later_epoch(leader)))
    }

    /// Whether a node is cut off, in both directions, from a majority of its voters.
    #[cfg(feature = "screen")]
    pub(crate) fn is_in_minority(&self, node: &NodeFacts) -> bool {
        let is_cut_off = |other: &NodeId| self.is_cut(node.id, *other) && self.is_cut(*other, node.id);
        Voters::of(node, self).is_quorum(self.config.node_ids().filter(is_cut_off).collect())
    }

    /// The nodes that have promised a higher ballot than a leader's, or have reached a later term or view.
    pub(crate) fn nodes_in_later_epoch(&self, leader: &NodeFacts) -> NodeSet {
        let ballot = Ballot { round: leader.status.epoch, proposer: leader.id };
        let ahead = self.nodes.iter().filter(|node| match node.field("promised") {
            Some(Datum::Ballot(promised)) => promised > ballot,
            // An acceptor that has promised nothing.
            Some(_) => false,
            None => node.epoch > leader.epoch,
        });
        ahead.map(|node| node.id).collect()
    }

    /// The nodes that are ahead of a leader, if they leave it no majority. A primary is superseded by any later view.
    pub(crate) fn superseded_by(&self, leader: &NodeFacts) -> Option<NodeSet> {
        let ahead = self.nodes_in_later_epoch(leader);
        let voters = Voters::of(leader, self);
        let keeps_majority = self.decides_by_majority() && voters.is_quorum(voters.all().without(ahead));
        if ahead.is_empty() || keeps_majority { None } else { Some(ahead) }
    }

    /// Returns whether the link from `from` to `to` is cut.
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cut_links[from.index()].contains(to)
    }

    /// Returns the nodes that `node` can exchange messages with in both directions, including itself. The set
    /// is empty if it is down or paused.
    pub fn connected_to(&self, node: NodeId) -> NodeSet {
        self.reachable_from(node).iter().filter(|other| self.can_deliver(*other, node)).collect()
    }

    /// Returns the nodes that `node` can send messages to, including itself. The set is empty if it is down
    /// or paused.
    pub fn reachable_from(&self, node: NodeId) -> NodeSet {
        if !self.can_deliver(node, node) {
            return NodeSet::default();
        }
        self.config.node_ids().filter(|&other| self.can_deliver(node, other)).collect()
    }

    /// Explains why no majority can be reached during the current outage, if counting reachable nodes proves
    /// it.
    pub fn why_no_majority(&self) -> Option<UiText> {
        let reach = self.closest_lost_majority()?;
        let key = if self.config.has_separate_roles() {
            "outage.acceptors"
        } else if reach.reached == 0 {
            "outage.majority-none"
        } else {
            "outage.majority"
        };
        Some(self.describe_reach(reach, key, "outage.majority-joint"))
    }

    /// Like [`Facts::why_no_majority`], with the keys that end the outage.
    pub(crate) fn why_no_majority_with_advice(&self) -> Option<UiText> {
        let reach = self.closest_lost_majority()?;
        let key =
            if self.config.has_separate_roles() { "health.waits-acceptors" } else { "health.waits-majority" };
        Some(self.describe_reach(reach, key, "health.waits-majority-joint"))
    }

    fn describe_reach(&self, reach: Reach, key: &'static str, joint_key: &'static str) -> UiText {
        if let Some(joint) = self.joint_to_blame(reach) {
            return UiText::new(joint_key, joint.name_arguments().into());
        }

        let Reach { voters, reached } = reach;
        UiText::plain(key)
            .with("needed", voters.majority_size())
            .with("all", voters.len())
            .with("count", reached)
    }

    /// The joint configuration to name in place of a count, if any. Such a configuration needs two majorities, which
    /// may be in different partitions, so one count cannot describe it.
    fn joint_to_blame(&self, reach: Reach) -> Option<JointConfiguration> {
        let has_too_few_voters = reach.reached < reach.voters.majority_size();
        if has_too_few_voters {
            // The count is an explanation, so only the configuration of the most up-to-date node overrides it.
            joint_of_most_up_to_date(self.nodes.iter())
        } else {
            // The count explains nothing, so the joint configuration of any node is better.
            joint_of_most_up_to_date(self.nodes.iter().filter(|node| node.joint_configuration().is_some()))
        }
    }

    /// Of the open decisions, returns the first that reaches the most voters. Returns `None` if there is no open
    /// decision, or if any of them can still get a majority.
    fn closest_lost_majority(&self) -> Option<Reach> {
        let mut closest: Option<Reach> = None;
        let open_decisions = (self.profile.liveness.reachable_voters)(self);
        for (voters, can_agree) in open_decisions {
            if can_agree.is_majority_of(voters) {
                return None;
            }

            let reached =
                voters.iter().map(|node| self.connected_to(node).intersection(voters).len()).max()?;
            if closest.is_none_or(|closest| reached > closest.reached) {
                closest = Some(Reach { voters, reached });
            }
        }
        closest
    }
}

/// Returns the configuration of the node with the most up-to-date log, if it is a joint one.
fn joint_of_most_up_to_date<'a>(nodes: impl Iterator<Item = &'a NodeFacts>) -> Option<JointConfiguration> {
    nodes.max_by_key(|node| node.log().map(|log| (log.last_term(), log.last_index())))?.joint_configuration()
}
