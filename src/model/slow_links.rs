//! The links that have been given a latency of their own.

use super::{Facts, Link, LinkSelection, NodeId};
use crate::util::text::distinct;

impl Facts {
    pub(crate) fn is_slow(&self, from: NodeId, to: NodeId) -> bool {
        self.slow_links.iter().any(|(link, _)| *link == (from, to))
    }

    /// Whether all links to and from a node are slow.
    pub(crate) fn is_node_slow(&self, node: NodeId) -> bool {
        let mut links = LinkSelection::Node(node).directions(self.config.nodes);
        !self.slow_links.is_empty() && links.all(|(from, to)| self.is_slow(from, to))
    }

    /// The slow links. A node stands for all of its links if they are all slow.
    pub(crate) fn slow_link_selections(&self) -> Vec<LinkSelection> {
        distinct(self.slow_links.iter().map(|&((from, to), _)| {
            let slow_node = [from, to].into_iter().find(|node| self.is_node_slow(*node));
            slow_node.map_or(LinkSelection::Link(Link::one_way(from, to)), LinkSelection::Node)
        }))
    }
}
