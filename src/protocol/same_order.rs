//! The record behind the guarantee that all nodes execute the same commands in the same order.
//!
//! A crash erases what a node has executed, and a lost disk even erases its log, but clients have already seen the
//! results. So the check covers everything that was ever executed, not only what the nodes hold now.
//!
//! A [`ViolationValues`] holds the named values that the text of a violation quotes: here the two nodes, the index
//! (`place`), and their commands (`one` and `two`).

use crate::model::safety::sorted;
use crate::model::{Datum, NodeId, NodeSet, RenamingHasher, SafetyRecord, SharedMap, ViolationValues};
use std::fmt::Debug;
use std::hash::Hash;

/// Records that a node has this value, and returns all nodes that ever had it.
pub(super) fn record_value<V: Clone + PartialEq>(
    holders_by_value: &mut Vec<(V, NodeSet)>,
    value: &V,
    node: NodeId,
) -> NodeSet {
    if let Some((_, holders)) = holders_by_value.iter_mut().find(|(known, _)| known == value) {
        holders.insert(node);
        return *holders;
    }

    let holders = NodeSet::from_iter([node]);
    holders_by_value.push((value.clone(), holders));
    holders
}

/// For each index in the execution order, what was executed there, and by which nodes.
#[derive(Clone, Debug)]
pub struct Executed<V>(SharedMap<Vec<(V, NodeSet)>>);

impl<V> Default for Executed<V> {
    fn default() -> Self {
        Executed(SharedMap::default())
    }
}

impl<V: Clone + Ord + Hash + Into<Datum>> Executed<V> {
    /// Records that a node has executed a command at this index.
    pub(super) fn record_value(&mut self, index: u64, command: &V, node: NodeId) {
        record_value(self.0.entry(index), command, node);
    }

    /// Returns a witness if another node has executed a different command at this index.
    pub(super) fn conflict(&self, index: u64, command: &V, node: NodeId) -> Option<ViolationValues> {
        for (other_command, executors) in self.0.get(index)? {
            if other_command != command
                && let Some(other) = executors.iter().find(|executor| *executor != node)
            {
                return Some(vec![
                    ("node", node.into()),
                    ("other", other.into()),
                    ("place", index.into()),
                    ("one", command.clone().into()),
                    ("two", other_command.clone().into()),
                ]);
            }
        }
        None
    }
}

impl<V: Clone + Ord + Hash + Debug + Send + Sync + 'static> SafetyRecord for Executed<V> {
    fn digest(&self, hasher: &mut RenamingHasher) {
        self.0.hash_into(hasher, |commands| Some(sorted(commands)));
    }
}
