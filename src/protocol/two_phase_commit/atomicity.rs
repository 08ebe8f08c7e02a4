//! Atomicity: all participants of a transaction commit it, or no node does.
//!
//! Precisely: no participant commits what another has aborted, and one that does not know a transaction that others
//! committed counts as having aborted it. Nor may a participant abort or vote No on what the coordinator has committed,
//! even if the coordinator has forgotten that. Only the participants named in a transaction are checked.
//!
//! [`Guarantee`] explains what the check of atomicity receives and returns.

use super::{TransactionState, TwoPhaseCommit, coordinator, fields::TRANSACTIONS};
use crate::model::{
    Datum, Guarantee, NodeChange, NodeFacts, NodeId, NodeSet, RenamingHasher, SafetyHistory, SafetyRecord,
    SharedMap, ViolationValues,
};

/// The atomicity check.
pub static GUARANTEE: Guarantee = Guarantee::new("atomicity", "Gray 1978", check_atomicity)
    .contradicted_events(|violation| violation.last_write_of("other", TRANSACTIONS.whole()));

/// For each transaction, its participants, and those that have ever committed it.
#[derive(Clone, Debug, Default)]
pub struct Outcomes(SharedMap<Outcome>);

/// What the history knows about one transaction.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Outcome {
    participants: NodeSet,
    committed_by: NodeSet,
    /// Whether the coordinator has ever committed it, even if it has lost that decision since.
    is_decided: bool,
}

impl Outcomes {
    fn get(&self, number: u64) -> Option<&Outcome> {
        self.0.get(number)
    }

    /// The outcome of a transaction, which is added if it is new.
    fn entry(&mut self, number: u64) -> &mut Outcome {
        self.0.entry(number)
    }

    /// Whether the coordinator has ever committed a transaction.
    pub(super) fn is_decided(&self, number: u64) -> bool {
        self.get(number).is_some_and(|outcome| outcome.is_decided)
    }

    /// The participants of a transaction.
    pub(super) fn participants(&self, number: u64) -> NodeSet {
        self.get(number).map_or_default(|outcome| outcome.participants)
    }
}

impl SafetyRecord for Outcomes {
    fn digest(&self, hasher: &mut RenamingHasher) {
        self.0.hash_into(hasher, |outcome| Some(*outcome));
    }
}

impl TwoPhaseCommit {
    /// The balance of a participant's account.
    pub(crate) fn balance(&self) -> i64 {
        self.disk.balance
    }

    /// The newest transaction that this node has committed, if a `later` state of the node has no such record.
    pub(crate) fn commit_missing_in(&self, later: &TwoPhaseCommit) -> Option<u64> {
        let mut changed = later.disk.differences(&self.disk).into_iter();
        changed.rfind(|number| self.disk.has_committed(*number) && !later.disk.has_committed(*number))
    }

    /// Its record of a transaction.
    pub(crate) fn state_of(&self, number: u64) -> Option<TransactionState> {
        self.disk.transactions.get(&number).copied()
    }
}

/// Adds to the history the transactions that a step has opened or committed.
pub(super) fn record(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    let (before, after) = change.states_as::<TwoPhaseCommit>();
    for (number, transaction) in after.open.changes_since(&before.open) {
        if !before.open.contains_key(number) {
            // A coordinator that has lost its disk uses the numbers again, for new transactions.
            let outcome = history.record_mut::<Outcomes>().entry(*number);
            outcome.participants = transaction.participants;
            outcome.is_decided = after.disk.has_committed(*number);
        }
    }
    for number in after.disk.differences(&before.disk) {
        if before.open.contains_key(&number) && after.disk.has_committed(number) {
            history.record_mut::<Outcomes>().entry(number).is_decided = true;
        }
    }

    if let Some(number) = before.transaction_in_doubt()
        && after.state_of(number) == Some(TransactionState::Commit)
    {
        history.record_mut::<Outcomes>().entry(number).committed_by.insert(change.after.id);
    }
}

/// Looks for a transaction that one node has committed and a participant can no longer commit. Only the transactions
/// that the step has changed are checked.
fn check_atomicity(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<TwoPhaseCommit>();
    let changed = after.disk.differences(&before.disk);
    if changed.is_empty() {
        return None;
    }

    let mut nodes = (change.others)();
    nodes.push(change.after.clone());
    for number in changed {
        let Some(outcome) = history.record::<Outcomes>().get(number) else { continue };
        if let Some((committer, other)) = disagreement(outcome, number, &nodes) {
            return Some(vec![
                ("node", committer.into()),
                ("other", other.into()),
                ("transaction", number.into()),
                ("state", Datum::Keyword(inability(other, number, &nodes))),
            ]);
        }
    }
    None
}

/// A node that has committed a transaction, and a participant that cannot.
fn disagreement(outcome: &Outcome, number: u64, nodes: &[NodeFacts]) -> Option<(NodeId, NodeId)> {
    let participants = nodes.iter().filter(|node| outcome.participants.contains(node.id));
    let unable: Vec<NodeId> =
        participants.filter(|node| !can_commit(node, number)).map(|node| node.id).collect();
    for other in &unable {
        if let Some(committer) = outcome.committed_by.iter().find(|node| node != other) {
            return Some((committer, *other));
        }
    }

    if !outcome.is_decided {
        return None;
    }

    // A participant without a record may still get its Prepare. It counts only if no participant can commit.
    let are_all_unable = outcome.committed_by.is_empty() && unable.len() == outcome.participants.len();
    let has_record = |id: &NodeId| {
        nodes
            .iter()
            .any(|node| node.id == *id && node.state_as::<TwoPhaseCommit>().state_of(number).is_some())
    };
    let other = unable.into_iter().rfind(|other| are_all_unable || has_record(other))?;
    Some((coordinator::ID, other))
}

/// The word that says why a participant cannot commit a transaction.
fn inability(participant: NodeId, number: u64, nodes: &[NodeFacts]) -> &'static str {
    let node = nodes.iter().find(|node| node.id == participant);
    match node.and_then(|node| node.state_as::<TwoPhaseCommit>().state_of(number)) {
        None => "has-no-record",
        Some(TransactionState::VotedNo) => "has-voted-no",
        Some(_) => "has-aborted",
    }
}

/// Whether a participant has committed a transaction, or is prepared to.
fn can_commit(node: &NodeFacts, number: u64) -> bool {
    matches!(
        node.state_as::<TwoPhaseCommit>().state_of(number),
        Some(TransactionState::VotedYes(_) | TransactionState::Commit)
    )
}
