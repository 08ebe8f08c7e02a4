//! Folds the rows of messages in flight when they are too many for the picture.
//!
//! A row is folded into an earlier one with the same links if it repeats that row, or if its receivers are down.
//!
//! ```text
//! ● Append x=2 ×5 ▷···············▷       five such rows
//! ╳· heartbeat,… ×3 ●                     three different rows for a node that is down
//! ```
//! A folded message that is selected takes the place of the one that is shown, so the arrow keys still reach each.

use super::{Fan, Row};
use crate::model::{NodeId, NodeSet};
use crate::protocol::news::have_same_contents;
use std::collections::BTreeMap;

/// What a row stands for besides its own messages.
#[derive(Clone, Copy, Default)]
pub(in crate::tui::widgets::lanes) struct Folded {
    pub rows: usize,
    /// Whether those rows do not all repeat it.
    differs: bool,
}

impl Folded {
    /// The end of the row's label.
    pub fn ending(self) -> String {
        match self {
            Folded { rows: 0, .. } => String::new(),
            Folded { rows, differs: true } => format!(",… ×{}", rows + 1),
            Folded { rows, differs: false } => format!(" ×{}", rows + 1),
        }
    }
}

/// The rows that remain after folding.
pub(super) fn fold(rows: Vec<Row<'_>>, down: NodeSet) -> Vec<Row<'_>> {
    let mut kept: Vec<Row<'_>> = Vec::new();
    // The indexes of the kept rows with each set of links. A node that catches up may be sent a thousand messages at once.
    let mut indexes_by_links: BTreeMap<[NodeSet; 2], Vec<usize>> = BTreeMap::new();
    for row in rows {
        let Row::Messages(fan) = row else {
            kept.push(row);
            continue;
        };

        let is_futile = fan.arrows.iter().all(|arrow| down.contains(arrow.message.to));
        let indexes = indexes_by_links.entry(links(&fan)).or_default();
        let found = indexes.iter().find(|index| match &kept[**index] {
            Row::Messages(earlier) => is_futile || repeats(earlier, &fan),
            _ => false,
        });
        let Some(Row::Messages(earlier)) = found.map(|index| &mut kept[*index]) else {
            indexes.push(kept.len());
            kept.push(Row::Messages(fan));
            continue;
        };

        earlier.folded.rows += 1;
        earlier.folded.differs |= !repeats(earlier, &fan);
        if fan.selected().is_some() {
            earlier.arrows = fan.arrows;
        }
    }
    kept
}

/// The senders and the receivers of a row. One of the two is a single node.
fn links(fan: &Fan<'_>) -> [NodeSet; 2] {
    let ends = fan.arrows.iter().map(|arrow| (arrow.message.from, arrow.message.to));
    let (senders, receivers): (Vec<NodeId>, Vec<NodeId>) = ends.unzip();
    [senders, receivers].map(NodeSet::from_iter)
}

/// Whether two rows with the same links have the same messages, with the same fates.
fn repeats(earlier: &Fan<'_>, later: &Fan<'_>) -> bool {
    let (first, second) = (earlier.first().message, later.first().message);
    first.is_of_kind(second)
        && first.hue == second.hue
        && have_same_contents(&first.label().values, &second.label().values)
        && have_same_fates(earlier, later)
}

fn have_same_fates(earlier: &Fan<'_>, later: &Fan<'_>) -> bool {
    later.arrows.iter().all(|arrow| {
        earlier
            .arrows
            .iter()
            .any(|other| earlier.peer(other) == later.peer(arrow) && other.fate == arrow.fate)
    })
}
