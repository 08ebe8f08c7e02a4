//! Single methods of types that are still in use.

use crate::diagram::animation::{AnimatedMessage, Animation};
use crate::diagram::contents::{Card, Diagram};
use crate::diagram::placement::EntryLabel;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::{Facts, Log, NodeFacts, NodeSet, UiText};

impl Facts {
    /// Returns a summary of availability if the run has had three or more leaderships.
    pub fn instability(&self) -> Option<UiText> {
        const MIN_LEADERSHIPS: usize = 3;

        let service = &self.clients.service;
        let is_unstable = service.leaderships().take(MIN_LEADERSHIPS).count() == MIN_LEADERSHIPS;
        if self.time == 0 || !self.has_leaders() || !is_unstable {
            return None;
        }
        Some(service.summary(self.time))
    }

    /// Returns the index of a node's first conflicting entry.
    ///
    /// The log is compared with the leader's, unless the node has a higher term. In a protocol without a
    /// commit index it is compared with every other log. Logs whose slots are decided independently never
    /// conflict.
    pub fn conflict(&self, node: &NodeFacts) -> Option<u64> {
        let log = node.log()?;
        if node.decided_slots_field().is_some() {
            return None;
        }
        let has_commit_index = self.profile.committed.is_some();
        if !has_commit_index {
            return self.nodes.iter().filter_map(|other| first_difference(&log, other)).min();
        }

        let leader = self.newest_leader()?;
        if node.epoch > leader.epoch {
            return None;
        }
        first_difference(&log, leader)
    }
}

/// Returns the first index at which `log` and the log of another node have different entries.
fn first_difference(log: &Log, other: &NodeFacts) -> Option<u64> {
    let other_log = other.log()?;
    let common_length = log.common(&other_log);

    let one_is_prefix = common_length >= log.last_index().min(other_log.last_index());
    if one_is_prefix { None } else { Some(common_length + 1) }
}

impl Animation {
    /// The last message on each link.
    pub fn last_moves(&self) -> Vec<&AnimatedMessage> {
        let mut last: Vec<&AnimatedMessage> = Vec::new();
        for message in self.rounds.iter().rev().flat_map(|round| round.moves.iter().rev()) {
            if last.iter().all(|newer| link_of(newer) != link_of(message)) {
                last.push(message);
            }
        }
        last
    }
}

/// The two nodes of a message's link, in either direction.
fn link_of(moved: &AnimatedMessage) -> NodeSet {
    [moved.message().from, moved.message().to].into_iter().collect()
}

impl Diagram {
    /// The legend for newly introduced fields, which are given by name.
    pub fn key(&self, new: impl Iterator<Item = &'static str>, catalog: &MessageCatalog) -> Vec<String> {
        let labels: Vec<EntryLabel> = self.cards.iter().flat_map(Card::entries).collect();

        let mut lines = Vec::new();
        for field in new {
            // Each line explains a field by an entry that is on the screen.
            let key = format!("diagram.key-{field}");
            if let Some(label) = labels.iter().find(|label| label.illustrates(field))
                && catalog.has(&key)
            {
                let term = label.head.trim_start_matches('t').to_string();
                let values = [
                    ("head", label.head.clone().into()),
                    ("text", label.text.clone().into()),
                    ("term", term.into()),
                ];
                lines.push(catalog.fill(&key, &values));
            }
        }
        lines
    }
}

impl EntryLabel {
    /// Whether the label can be the example that explains a field in the legend.
    fn illustrates(&self, field: &str) -> bool {
        match field {
            "commit" | "decided" => self.done,
            _ => !self.head.is_empty() && !self.text.is_empty(),
        }
    }

    /// The width of the label.
    pub fn columns(&self) -> usize {
        width(&self.head) + width(&self.text) + 2
    }
}
