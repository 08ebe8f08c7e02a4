//! Whether a step does harm, judged by outcomes alone.
//!
//! The simulator's guarantees describe the unchanged protocol, and a correct variant can violate some of them. In
//! Flexible Paxos, for example, a value is decided without a majority (Howard, Malkhi and Spiegelman, 2016). So Paxos
//! is judged by what its nodes decide, and two-phase commit by its [`transfers`](super::transfers).

use super::failure::Harm;
use crate::model::{Clients, Command, Datum, NodeFacts, SafetyHistory, UiText};
use crate::protocol::multi_paxos::{SlotValue, guarantees::slots};
use crate::protocol::paxos::ballots;
use crate::protocol::raft::Raft;
use std::collections::BTreeSet;

/// The command of runs with reads or retries. A node that applies it twice ends up with another value.
pub const INCREMENT: &str = "x+=1";

/// Whether a guarantee of the simulator only serves the papers' proofs, because no client can observe it.
pub(crate) fn is_proof_invariant(guarantee: &str) -> bool {
    [
        "leader_append_only",
        "log_matching",
        "one_vote_per_term",
        "terms_never_fall",
        "commits_never_fall",
        "one_value_per_ballot",
        "promises_never_fall",
        "decided_is_chosen",
    ]
    .contains(&guarantee)
}

/// Whether a guarantee of the simulator does not decide the verdict.
pub fn is_helper(guarantee: &str) -> bool {
    // The first two take a value as chosen once a majority has accepted it, which a variant need not do. The third takes
    // a participant as having aborted while its Prepare is still on the way. Their outcomes are judged instead.
    is_proof_invariant(guarantee) || ["agreement", "validity", "atomicity"].contains(&guarantee)
}

/// Paxos: two different decisions, or one that no client requested.
pub fn of_decision(history: &SafetyHistory) -> Option<Harm> {
    let decided = &ballots(history).decided;
    if let Some(text) = two_values(decided, "what-if.two-decisions") {
        return Some(Harm { guarantee: "agreement", text });
    }

    decided.iter().find(|value| !history.was_requested(value)).map(unrequested)
}

/// Multi-Paxos: the same in any slot.
pub fn of_slots(history: &SafetyHistory) -> Option<Harm> {
    slots(history).find(|slot, ballots| {
        if let Some(text) = two_values(&ballots.decided, "what-if.two-decisions-in-slot") {
            return Some(Harm { guarantee: "agreement", text: text.with("slot", slot) });
        }

        let writes = ballots.decided.iter().filter(|value| !value.reads);
        let mut commands = writes.filter_map(|value: &SlotValue| value.command.as_ref());
        commands.find(|command| !history.was_requested(command)).map(unrequested)
    })
}

fn two_values<V: Ord + Clone + Into<Datum>>(decided: &BTreeSet<V>, key: &'static str) -> Option<UiText> {
    let mut values = decided.iter().cloned();
    let one = values.next()?;
    let other = values.next()?;
    Some(UiText::plain(key).with("one", one).with("other", other))
}

fn unrequested(value: &Command) -> Harm {
    Harm { guarantee: "validity", text: UiText::plain("what-if.unrequested").with("value", value) }
}

/// Raft with retries: a node has applied more increments than clients have requested.
pub fn of_retries(node: &NodeFacts, clients: &Clients) -> Option<Harm> {
    let Datum::Number(applied) = node.of::<Raft>().store.get("x") else { return None };
    let requested = clients.newest().filter(|(_, request)| &*request.command == INCREMENT).count();
    if applied <= requested as u64 {
        return None;
    }

    let text = UiText::plain("what-if.applied-twice").with("node", node.id).with("command", INCREMENT);
    Some(Harm { guarantee: "at_most_once", text: text.with("applied", applied).with("count", requested) })
}
