//! The placement of a cluster's nodes in data centers, which are called *sites*.

use crate::model::{NodeId, NodeSet};
use crate::util::text::join;
use std::fmt;
use strum::{Display, VariantArray};

/// The latency of a message, as the `cluster` command takes it.
const WITHIN_SITE: &str = "5..15";
const BETWEEN_SITES: &str = "30..40";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, VariantArray)]
pub enum Site {
    A,
    B,
    C,
}

/// The nodes of each site. It is empty in a question that is not about sites.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sites(Vec<NodeSet>);

impl Sites {
    /// Reads the sizes of the sites, such as `2+2+1`, and fills them from n1 on.
    pub fn parse(sizes: &str) -> Option<Sites> {
        let mut sites = Vec::new();
        let mut placed = 0;
        for size in sizes.split('+') {
            let earlier = NodeSet::full(placed);
            placed += size.parse::<u8>().ok()?;
            sites.push(NodeSet::full(placed).without(earlier));
        }
        Some(Sites(sites))
    }

    pub fn sizes_text(&self) -> String {
        join(self.0.iter().map(|nodes| nodes.len()), "+")
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn nodes_of(&self, site: Site) -> Option<NodeSet> {
        self.0.get(site as usize).copied()
    }

    pub fn all_nodes(&self) -> NodeSet {
        self.0.iter().flat_map(|nodes| nodes.iter()).collect()
    }

    fn iter(&self) -> impl Iterator<Item = (Site, NodeSet)> {
        Site::VARIANTS.iter().copied().zip(self.0.iter().copied())
    }

    /// The sites without which the other nodes are no majority.
    pub fn needed_for_majority(&self) -> Vec<Site> {
        let all = self.all_nodes();
        self.iter()
            .filter(|(_, nodes)| !all.without(*nodes).is_majority_of(all))
            .map(|(site, _)| site)
            .collect()
    }

    /// The latency of every link, as the `cluster` command takes it.
    pub fn link_latencies_option(&self) -> String {
        let between = |from: NodeId, to: NodeId| {
            let are_together = self.0.iter().any(|nodes| nodes.contains(from) && nodes.contains(to));
            if are_together { WITHIN_SITE } else { BETWEEN_SITES }
        };
        let all = self.all_nodes();
        let rows = all.iter().map(|from| join(all.iter().map(|to| between(from, to)), ","));
        join(rows, "/")
    }
}

/// Prints `A[n1 n2] B[n3]`.
impl fmt::Display for Sites {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sites = self.iter().map(|(site, nodes)| format!("{site}[{}]", join(nodes.iter(), " ")));
        f.write_str(&join(sites, " "))
    }
}
