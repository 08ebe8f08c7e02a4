//! Groups the cut and the slow links by the node that they have in common.

use super::Diagram;
use crate::model::{NodeId, NodeSet};
use crate::util::text::grouped;

/// More groups than this are listed in one row, and not drawn in a row each.
const MAX_DRAWN: usize = 3;

/// Links from one node to others.
#[derive(Clone, Copy)]
pub(crate) struct LinkGroup {
    pub start: NodeId,
    pub ends: NodeSet,
    pub is_mutual: bool,
}

#[derive(Clone, Copy)]
pub(crate) enum FaultyLinks {
    Cut(LinkGroup),
    Slow(LinkGroup),
}

/// The rows in which the faulty links of a diagram are drawn. Empty if there would be too many.
pub(crate) fn faulty_link_rows(diagram: &Diagram) -> Vec<FaultyLinks> {
    let cut = groups(&diagram.cut_links).into_iter().map(FaultyLinks::Cut);
    let slow = groups(&diagram.slow_links).into_iter().map(FaultyLinks::Slow);
    let rows: Vec<FaultyLinks> = cut.chain(slow).collect();
    if rows.len() <= MAX_DRAWN { rows } else { Vec::new() }
}

/// A link in both directions starts at the end that has more links.
pub(crate) fn groups(links: &[(NodeId, NodeId)]) -> Vec<LinkGroup> {
    let degree = |node: NodeId| links.iter().filter(|(from, _)| *from == node).count();
    let by_start = grouped(each_link_once(links).map(|(from, to)| {
        let is_mutual = links.contains(&(to, from));
        if is_mutual && degree(to) > degree(from) { ((to, is_mutual), from) } else { ((from, is_mutual), to) }
    }));

    by_start
        .into_iter()
        .map(|((start, is_mutual), ends)| LinkGroup { start, ends: NodeSet::from_iter(ends), is_mutual })
        .collect()
}

/// The links, without the second direction of those that are listed in both.
pub(crate) fn each_link_once(links: &[(NodeId, NodeId)]) -> impl Iterator<Item = (NodeId, NodeId)> {
    links.iter().copied().filter(|&(from, to)| from < to || !links.contains(&(to, from)))
}
