//! Whether a step does harm, judged by outcomes alone.
//!
//! The simulator's guarantees describe the unchanged protocol, and a correct variant can violate some of them. In
//! Flexible Paxos, for example, a value is decided without a majority (Howard, Malkhi and Spiegelman, 2016). So Paxos
//! is judged by what its nodes decide, and two-phase commit by its [`transfers`](super::transfers).

use super::failure::Harm;
use crate::model::{Clients, Command, Datum, NodeFacts, SafetyHistory, UiText, Violation};
use crate::protocol::multi_paxos::guarantees::records_by_slot;
use crate::protocol::paxos::paxos_record;
use crate::protocol::raft::Raft;
use std::collections::BTreeSet;

/// The command of runs with reads or retries. A node that applies it twice ends up with another value.
pub const INCREMENT_COMMAND: &str = "x+=1";

/// The guarantees that only serve the papers' proofs, because no client can observe them.
const PROOF_INVARIANTS: [&str; 8] = [
    "leader_append_only",
    "log_matching",
    "one_vote_per_term",
    "terms_never_fall",
    "commits_never_fall",
    "one_value_per_ballot",
    "promises_never_fall",
    "decided_is_chosen",
];

/// The guarantees for which the simulator's check assumes too much, so that outcomes are judged instead.
///
/// The checks of `agreement` and `validity` regard a value as chosen once a majority has accepted it, but a variant may
/// use other quorums. The check of `atomicity` regards a participant as having aborted while its Prepare is in flight.
const JUDGED_BY_OUTCOME: [&str; 3] = ["agreement", "validity", "atomicity"];

/// Whether a guarantee of the simulator only serves the papers' proofs.
pub(crate) fn is_proof_invariant(guarantee: &str) -> bool {
    PROOF_INVARIANTS.contains(&guarantee)
}

/// Whether a guarantee of the simulator is only a *helper* invariant, whose violation does not decide the verdict.
pub fn is_helper_invariant(guarantee: &str) -> bool {
    is_proof_invariant(guarantee) || JUDGED_BY_OUTCOME.contains(&guarantee)
}

/// Among the violations of one step, the one that a verdict names.
pub fn deciding_violation(violations: &[Violation]) -> Option<&Violation> {
    violations.iter().find(|violation| !is_helper_invariant(violation.guarantee))
}

/// The harm in Paxos: two different decisions, or one that no client requested.
pub fn in_paxos(history: &SafetyHistory) -> Option<Harm> {
    let decided = &paxos_record(history).decided;
    if let Some(text) = describe_disagreement(decided, "what-if.two-decisions") {
        return Some(Harm { guarantee: "agreement", text });
    }

    decided.iter().find(|value| !history.was_requested(value)).map(unrequested_decision)
}

/// The harm in Multi-Paxos: in some slot, two different decisions, or a write that no client requested.
pub fn in_multi_paxos(history: &SafetyHistory) -> Option<Harm> {
    records_by_slot(history).find_map(|slot, ballots| {
        if let Some(text) = describe_disagreement(&ballots.decided, "what-if.two-decisions-in-slot") {
            return Some(Harm { guarantee: "agreement", text: text.with("slot", slot) });
        }

        let writes = ballots.decided.iter().filter(|value| !value.is_read);
        let mut commands = writes.filter_map(|value| value.command.as_ref());
        commands.find(|command| !history.was_requested(command)).map(unrequested_decision)
    })
}

/// A sentence about the first two decided values. Returns `None` if there are fewer.
fn describe_disagreement<V: Ord + Clone + Into<Datum>>(
    decided: &BTreeSet<V>,
    key: &'static str,
) -> Option<UiText> {
    let mut values = decided.iter().cloned();
    let first = values.next()?;
    let second = values.next()?;
    Some(UiText::plain(key).with("one", first).with("other", second))
}

fn unrequested_decision(value: &Command) -> Harm {
    Harm { guarantee: "validity", text: UiText::plain("what-if.unrequested").with("value", value) }
}

/// The harm in Raft with retries: a node has applied more increments than clients have requested.
pub fn of_duplicated_retry(node: &NodeFacts, clients: &Clients) -> Option<Harm> {
    let Datum::Number(applied) = node.state_as::<Raft>().store.get("x") else { return None };
    let requested =
        clients.newest_first().filter(|(_, request)| request.command.as_str() == INCREMENT_COMMAND).count();
    if applied <= requested as u64 {
        return None;
    }

    let text = UiText::plain("what-if.applied-twice")
        .with("node", node.id)
        .with("command", INCREMENT_COMMAND)
        .with("applied", applied)
        .with("count", requested);
    Some(Harm { guarantee: "at_most_once", text })
}
