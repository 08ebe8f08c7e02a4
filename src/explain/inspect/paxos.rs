//! Paxos and Multi-Paxos in the inspector. They compare ballots in the same way.

use super::message::{Comparison, number};
use super::node::read;
use super::{Guide, Variable};
use crate::model::labels::NO_OP;
use crate::model::{
    Activity, AnyEnvelope, Ballot, Datum, Field, MAX_NODES, NodeFacts, NodeId, NodeSet, Selector,
};
use crate::protocol::multi_paxos::message::HEARTBEAT;
use crate::protocol::multi_paxos::{MultiPaxos, fields as multi};
use crate::protocol::paxos::message::{ACCEPTED, PREPARE, PROMISE, PROPOSE, REFUSE};
use crate::protocol::paxos::roles::Role;
use crate::protocol::paxos::{Paxos, fields as single};
use std::cmp::Ordering;

pub(super) static SINGLE_DECREE: Guide = Guide {
    compare: compare_single,
    persistent: persistent_single,
    volatile: volatile_single,
    ..Guide::PLAIN
};

pub(super) static MULTI: Guide = Guide {
    fields: fields_multi,
    compare: compare_multi,
    persistent: persistent_multi,
    volatile: volatile_multi,
};

fn persistent_single(node: &NodeFacts) -> Vec<Variable> {
    let of_acceptor = [
        ("field.promise", &single::PROMISED),
        ("inspect.name.accepted-ballot", &single::ACCEPTED_BALLOT),
        ("inspect.name.accepted-value", &single::ACCEPTED_VALUE),
    ];
    let of_proposer = [("inspect.name.round-used", &single::ROUND)];
    match Role::of(node) {
        Role::Acceptor => read(node, &of_acceptor),
        Role::Proposer => read(node, &of_proposer),
        Role::Both => [read(node, &of_acceptor), read(node, &of_proposer)].concat(),
    }
}

fn volatile_single(node: &NodeFacts) -> Vec<Variable> {
    if Role::of(node) == Role::Acceptor {
        // It counts acceptances only with `accepted_to=everyone`.
        let mut variables = read(node, &[("inspect.name.acceptances", &single::ACCEPTANCES)]);
        variables.retain(|acceptances| acceptances.value != Datum::Nodes(NodeSet::default()));
        variables.extend(read(node, &[("field.decided", &single::DECIDED)]));
        return variables;
    }

    let mut variables = vec![
        Variable::new("inspect.name.own-ballot", proposer_part(node, "ballot")),
        Variable::new("inspect.name.client-value", proposer_part(node, "wish")),
        Variable::new("field.promises", node.read(single::PROMISES.whole())),
    ];
    if let Some((ballot, value)) = &node.state_as::<Paxos>().highest_reported {
        let proposal = Datum::Record(vec![("ballot", (*ballot).into()), ("value", value.into())]);
        variables.push(Variable::new("inspect.name.highest-reported", proposal));
    }

    if let Some(round) = node.state_as::<Paxos>().forced_round {
        variables.push(Variable::new("inspect.name.given-round", round));
    }

    // A node discards its count when it decides, and would then seem never to have had an acceptance.
    if node.read(single::DECIDED.whole()) == Datum::Nothing {
        variables.extend(read(node, &[("inspect.name.acceptances", &single::ACCEPTANCES)]));
    }

    let others = [("field.decided", &single::DECIDED), ("inspect.name.round-seen", &single::SEEN)];
    variables.extend(read(node, &others));
    variables
}

fn persistent_multi(node: &NodeFacts) -> Vec<Variable> {
    let fields = [
        ("field.promise", &multi::PROMISED),
        ("field.accepted", &multi::ACCEPTED),
        ("inspect.name.round-used", &multi::ROUND),
    ];
    read(node, &fields)
}

fn volatile_multi(node: &NodeFacts) -> Vec<Variable> {
    let others = [
        ("field.promises", &multi::PROMISES),
        ("field.decided", &multi::DECIDED),
        ("field.applied", &multi::APPLIED),
        ("inspect.name.state-machine", &multi::STORE),
        ("inspect.name.round-seen", &multi::SEEN),
    ];
    let mut variables = vec![Variable::new("inspect.name.own-ballot", proposer_part(node, "ballot"))];
    if node.state_as::<MultiPaxos>().has_elections() && node.activity() == Activity::Following {
        variables.extend(read(node, &[("inspect.name.known-leader", &multi::LEADER)]));
    }
    variables.extend(read(node, &others));
    variables
}

/// A missing value is the no-op.
fn fields_multi(message: &dyn AnyEnvelope) -> Vec<(&'static str, Datum)> {
    let mut fields = message.fields();
    for (name, value) in &mut fields {
        if *name == "value" && *value == Datum::Nothing {
            *value = String::from(NO_OP).into();
        }
    }
    fields
}

fn compare_single(field: &str, message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let ballot = as_ballot(message.field("ballot"))?;
    let comparison = match field {
        "ballot" if *message.kind() == ACCEPTED => acceptances(
            receiver,
            &single::ACCEPTANCES,
            ballot.to_key(),
            receiver.read(single::DECIDED.whole()),
        )?,
        "ballot" => compare_ballot(message, receiver)?,
        "accepted_ballot" => {
            let highest_reported = receiver.state_as::<Paxos>().highest_reported.as_ref();
            Comparison::with("inspect.name.highest-reported", highest_reported.map(|(ballot, _)| *ballot))
        }
        "value" if *message.kind() == PROPOSE => {
            Comparison::with("inspect.name.accepted-value", receiver.read(single::ACCEPTED_VALUE.whole()))
        }
        "value" => Comparison::with("field.decided", receiver.read(single::DECIDED.whole())),
        _ => return None,
    };
    Some(comparison)
}

fn compare_multi(field: &str, message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let slot = number(message, "slot");
    let comparison = match field {
        "slot" if *message.kind() == ACCEPTED => {
            acceptances(receiver, &multi::ACCEPTANCES, slot?, in_slot(receiver, &multi::DECIDED, slot?))?
        }
        "ballot" => compare_ballot(message, receiver)?,
        "value" if *message.kind() == PROPOSE => {
            Comparison::with("field.accepted", in_slot(receiver, &multi::ACCEPTED, slot?))
        }
        "value" => Comparison::with("field.decided", in_slot(receiver, &multi::DECIDED, slot?)),
        "last_applied" => Comparison::with("field.applied", receiver.read(multi::APPLIED.whole())),
        _ => return None,
    };
    Some(comparison)
}

/// An acceptor compares a request with its promise, and a proposer compares a reply with its own ballot.
fn compare_ballot(message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let ballot = as_ballot(message.field("ballot"))?;
    let kind = message.kind();

    if [&PREPARE, &PROPOSE, &HEARTBEAT].contains(&kind) {
        let promised = as_ballot(receiver.field("promised"));
        let own = Comparison::with("field.promise", promised);
        return Some(match promised.map(|promised| ballot.cmp(&promised)) {
            None => own.passes("inspect.check.no-promise"),
            Some(Ordering::Less) => own.fails("inspect.check.lower-ballot"),
            Some(Ordering::Equal) => own.passes("inspect.check.same-ballot"),
            Some(Ordering::Greater) => own.passes("inspect.check.higher-ballot"),
        });
    }

    let own_ballot = proposer_part(receiver, "ballot");
    let is_current = own_ballot == ballot.into();
    let own = Comparison::with("inspect.name.own-ballot", own_ballot);
    if *kind == PROMISE {
        Some(if is_current {
            own.passes("inspect.check.same-ballot")
        } else {
            own.fails("inspect.check.other-ballot")
        })
    } else if *kind == REFUSE {
        Some(own)
    } else {
        None
    }
}

/// The acceptors that a learner has counted for a ballot's key, or in Multi-Paxos for a slot. It discards that count
/// with its `decision`.
fn acceptances(learner: &NodeFacts, tally: &Field, key: u64, decision: Datum) -> Option<Comparison> {
    let is_counted =
        |node: &NodeId| (tally.read)(&*learner.state, Selector::NodeInEpoch(*node, key)).is_truthy();
    let counted: NodeSet = NodeId::all(MAX_NODES).filter(is_counted).collect();
    (decision == Datum::Nothing).then(|| Comparison::with("inspect.name.acceptances", counted))
}

/// What a map from slots holds for one of them.
fn in_slot(node: &NodeFacts, field: &'static Field, slot: u64) -> Datum {
    let Datum::Slots(slots) = node.read(field.whole()) else { return Datum::Nothing };
    match slots.into_iter().find(|(filled, _)| *filled == slot) {
        Some((_, Datum::Nothing)) => String::from(NO_OP).into(),
        Some((_, contents)) => contents,
        None => Datum::Nothing,
    }
}

/// A part of the state of a node's proposer, if it has one.
fn proposer_part(node: &NodeFacts, name: &str) -> Datum {
    let Some(Datum::Record(parts)) = node.field("proposer") else { return Datum::Nothing };
    parts.into_iter().find(|(part, _)| *part == name).map_or(Datum::Nothing, |(_, value)| value)
}

fn as_ballot(value: Option<Datum>) -> Option<Ballot> {
    if let Datum::Ballot(ballot) = value? { Some(ballot) } else { None }
}
