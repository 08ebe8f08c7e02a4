//! Passive and active replication in the inspector.

use super::message::{Comparison, number, renamed};
use super::node::read;
use super::{Guide, Variable};
use crate::model::{Activity, AnyEnvelope, Datum, NodeFacts, UiText};
use crate::protocol::active::fields as active;
use crate::protocol::passive::fields::{BACKUP_ACKS, STORE, VIEW, WRITE_COUNT};
use crate::protocol::passive::message::UPDATE;
use std::cmp::Ordering;

pub(super) static PASSIVE: Guide = Guide {
    fields: |message| renamed(message, &[("number", "version"), ("store", "data")]),
    compare,
    persistent: |node| {
        read(node, &[("field.view", &VIEW), ("field.number", &WRITE_COUNT), ("field.store", &STORE)])
    },
    volatile,
};

/// A replica checks nothing, and writes everything to disk.
pub(super) static ACTIVE: Guide = Guide {
    fields: |message| renamed(message, &[("text", "command")]),
    compare: |_, _, receiver| Some(Comparison::with("field.store", receiver.read(active::STORE.whole()))),
    persistent: |node| read(node, &[("field.executed", &active::EXECUTED), ("field.store", &active::STORE)]),
    volatile: |_| Vec::new(),
};

fn volatile(node: &NodeFacts) -> Vec<Variable> {
    let is_backup = node.activity() == Activity::Following;
    if is_backup { Vec::new() } else { read(node, &[("inspect.name.acknowledged", &BACKUP_ACKS)]) }
}

fn compare(field: &str, message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let Datum::Number(view) = receiver.read(VIEW.whole()) else { return None };
    let Datum::Number(version) = receiver.read(WRITE_COUNT.whole()) else { return None };
    let view_order = number(message, "view")?.cmp(&view);
    let is_update = *message.kind() == UPDATE;

    let comparison = match field {
        "view" => {
            let own = Comparison::with("field.view", view);
            match view_order {
                Ordering::Less => own.fails("inspect.check.older-view"),
                Ordering::Equal => own.passes("inspect.check.same-view"),
                Ordering::Greater if is_update => own.passes("inspect.check.newer-view"),
                Ordering::Greater => own.fails("inspect.check.newer-view"),
            }
        }
        "version" if is_update => {
            let own = Comparison::with("field.number", version);
            if view_order.is_ne() {
                own.notes("inspect.check.views-decide")
            } else if number(message, "number")? > version {
                own.passes("inspect.check.newer-version")
            } else {
                own.notes("inspect.check.known-version")
            }
        }
        "version" => {
            let label = UiText::plain("inspect.name.acknowledged-by").with("node", message.from());
            Comparison::with(label, receiver.read(BACKUP_ACKS.node(message.from())))
        }
        "data" => Comparison::with("field.store", receiver.read(STORE.whole())),
        _ => return None,
    };
    Some(comparison)
}
