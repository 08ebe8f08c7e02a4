//! The guarantees of Multi-Paxos: those of Paxos for each slot, and one order of execution.

use super::{MultiPaxos, SlotValue, Slots, fields::PROMISED};
use crate::model::{Change, Datum, Digest, Guarantee, SafetyHistory, SharedMap, Witness, safety};
use crate::protocol::{paxos::Ballots, same_order::Executed};
use std::collections::BTreeSet;
use std::hash::Hash;

/// The safety properties that are checked after every step.
pub static ALL: &[&Guarantee] = &[
    &Guarantee {
        broken: "broken-slot",
        ..Guarantee::new("agreement", "Paxos Made Simple §2.1, §3", |change, history| {
            check_changed_slots(change, history, |_, ballots| ballots.conflict())
        })
    },
    &Guarantee::new("validity", "Paxos Made Simple §2.1, §3", |change, history| {
        check_changed_slots(change, history, |_, ballots| {
            let asked =
                |value: &&SlotValue| value.reads || value.command.iter().all(|it| history.was_requested(it));
            let unrequested = ballots.chosen.iter().find(|value| !asked(value))?;
            Some(vec![("value", unrequested.clone().into())])
        })
    }),
    &Guarantee::new("decided_is_chosen", "Paxos Made Simple §2.1, §3", |change, history| {
        check_changed_slots(change, history, |slot, ballots| {
            let (_, value) = change.after.of::<MultiPaxos>().decided.get(&slot)?;
            if ballots.chosen.contains(value) {
                return None;
            }
            Some(vec![("node", change.after.id.into()), ("value", value.clone().into())])
        })
    }),
    &Guarantee {
        broken: "broken-slot",
        ..Guarantee::new("one_value_per_ballot", "Paxos Made Simple §2.2, §3", |change, history| {
            check_changed_slots(change, history, |slot, ballots| {
                let (ballot, _) = change.after.of::<MultiPaxos>().disk.accepted.get(&slot)?;
                ballots.conflict_at(*ballot)
            })
        })
    },
    &Guarantee::new("promises_never_fall", "Paxos Made Simple §2.2", |change, _| {
        let (before, after) = change.of::<MultiPaxos>();
        change.decrease(before.disk.promised, after.disk.promised)
    })
    .against(|broken| broken.wrote("node", PROMISED.whole())),
    &Guarantee::new("same_order", "Paxos Made Simple §3", |change, history| {
        executed(change)
            .find_map(|(slot, value)| history.of::<Record>().1.conflict(slot, value, change.after.id))
    }),
];

/// The ballots of each slot, and the commands that were executed.
#[derive(Clone, Debug, Default)]
pub struct Record(pub(super) SharedMap<Ballots<SlotValue>>, Executed<SlotValue>);

impl safety::Record for Record {
    fn digest(&self, hasher: &mut Digest) {
        self.0.each(|slot, ballots| {
            slot.hash(hasher);
            ballots.digest(hasher);
        });
        self.1.digest(hasher);
    }
}

/// Whether a matching value is chosen in any slot.
pub(super) fn is_chosen(history: &SafetyHistory, is: impl Fn(&SlotValue) -> bool) -> bool {
    slots(history).find(|_, ballots| ballots.chosen.iter().any(&is).then_some(())).is_some()
}

/// The ballots of each slot.
pub(crate) fn slots(history: &SafetyHistory) -> &SharedMap<Ballots<SlotValue>> {
    &history.of::<Record>().0
}

/// The chosen or announced values, each with its slot.
pub(super) fn all(history: &SafetyHistory, of: fn(&Ballots<SlotValue>) -> &BTreeSet<SlotValue>) -> Datum {
    let mut all = Vec::new();
    history.of::<Record>().0.each(|slot, ballots| {
        let parts = |value: &SlotValue| vec![("slot", slot.into()), ("value", value.clone().into())];
        all.extend(of(ballots).iter().map(parts).map(Datum::Record));
    });
    Datum::List(all)
}

pub(super) fn record(history: &mut SafetyHistory, change: &Change<'_>) {
    let [accepted, decided] = changed_slots(change);
    for (slot, (ballot, value)) in accepted {
        if change.event.is_none()
            && let Some(command) = &value.command
        {
            history.record_request(command);
        }
        history.edit::<Record>().0.entry(slot).accept(ballot, &value, change);
    }
    for (slot, (_, value)) in decided {
        let ballots = history.edit::<Record>().0.entry(slot);
        // The acceptances behind an initial decision may have been overwritten.
        if change.event.is_none() {
            ballots.chosen.insert(value.clone());
        }
        ballots.decided.insert(value);
    }
    for (slot, value) in executed(change) {
        history.edit::<Record>().1.record_value(slot, value, change.after.id);
    }
}

fn executed<'a>(change: &Change<'a>) -> impl Iterator<Item = (u64, &'a SlotValue)> {
    let (before, after) = change.of::<MultiPaxos>();
    let slots = before.last_applied + 1..=after.last_applied;
    slots.filter_map(|slot| Some((slot, &after.decided.get(&slot)?.1)))
}

/// The slots that a node has newly accepted, and newly learned.
fn changed_slots(change: &Change<'_>) -> [Slots; 2] {
    let (before, after) = change.of::<MultiPaxos>();
    [(&before.disk.accepted, &after.disk.accepted), (&before.decided, &after.decided)]
        .map(|(old, new)| new.changes_since(old).into_iter().cloned().collect())
}

/// The first witness in a slot that an event has changed.
fn check_changed_slots(
    change: &Change<'_>,
    history: &SafetyHistory,
    witness: impl Fn(u64, &Ballots<SlotValue>) -> Option<Witness>,
) -> Option<Witness> {
    let changed: BTreeSet<u64> = changed_slots(change).into_iter().flat_map(Slots::into_keys).collect();
    changed.into_iter().find_map(|slot| {
        let mut found = witness(slot, history.of::<Record>().0.get(slot)?)?;
        found.push(("slot", slot.into()));
        Some(found)
    })
}
