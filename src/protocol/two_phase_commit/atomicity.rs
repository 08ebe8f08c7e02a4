//! Atomicity: all participants of a transaction do their part, or none does.
//!
//! Precisely: no participant commits what another has aborted, and one that does not know a transaction that others
//! committed counts as having aborted it. Only the participants named in a transaction are checked.

use super::{Server, TransactionState, fields::TRANSACTIONS};
use crate::model::{
    Change, Digest, Guarantee, NodeFacts, NodeSet, Record, SafetyHistory, SharedMap, Witness,
};

/// The atomicity check.
pub static GUARANTEE: Guarantee = Guarantee::new("atomicity", "Gray 1978", judge)
    .against(|broken| broken.wrote("other", TRANSACTIONS.whole()));

/// For each transaction, its participants, and those that have ever committed it.
#[derive(Clone, Debug, Default)]
pub struct Outcomes(SharedMap<(NodeSet, NodeSet)>);

impl Outcomes {
    /// The participants of a transaction.
    pub(super) fn participants(&self, number: u64) -> NodeSet {
        self.0.get(number).map_or(NodeSet::default(), |(participants, _)| *participants)
    }
}

impl Record for Outcomes {
    fn digest(&self, hasher: &mut Digest) {
        self.0.hash_into(hasher, |known| Some(*known));
    }
}

impl Server {
    /// The balance of a participant's account.
    pub(crate) fn balance(&self) -> i64 {
        self.disk.balance
    }

    /// Its record of a transaction.
    pub(crate) fn state_of(&self, number: u64) -> Option<TransactionState> {
        self.disk.fates.get(&number).copied()
    }
}

pub(super) fn record(history: &mut SafetyHistory, change: &Change<'_>) {
    let (before, after) = change.of::<Server>();
    for (number, open) in after.open.iter().filter(|(number, _)| !before.open.contains_key(number)) {
        history.edit::<Outcomes>().0.entry(*number).0 = open.participants;
    }
    let commits = |number: &u64| after.disk.fates.get(number) == Some(&TransactionState::Commit);
    if let Some((number, _)) = before.disk.prepared().filter(|(number, _)| commits(number)) {
        history.edit::<Outcomes>().0.entry(number).1.insert(change.after.id);
    }
}

fn judge(change: &Change<'_>, history: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Server>();
    let changed = after.disk.differences(&before.disk);
    if changed.is_empty() {
        return None;
    }
    let mut nodes = (change.others)();
    nodes.push(change.after.clone());
    changed.into_iter().find_map(|number| {
        let (participants, committed) = history.of::<Outcomes>().0.get(number)?;
        let lacks = |node: &&NodeFacts| {
            let state = node.of::<Server>().disk.fates.get(&number);
            participants.contains(node.id)
                && !matches!(state, Some(TransactionState::Yes(_) | TransactionState::Commit))
        };
        nodes.iter().filter(lacks).find_map(|other| {
            let node = committed.iter().find(|node| *node != other.id)?;
            Some(vec![("node", node.into()), ("other", other.id.into()), ("transaction", number.into())])
        })
    })
}
