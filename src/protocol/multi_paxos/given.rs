//! The `plant` command for Multi-Paxos, which sets the state of a cluster before it starts.

use super::{Disk, MultiPaxos, NO_OP, Out, SlotValue, Slots};
use crate::model::NodeId;
use crate::protocol::plant::{self, PlantError};
use crate::util::text::parse_number;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Applies `promised=3.1`, or `accepted=1.1:a,-,2.2:no-op` with one proposal for each slot.
pub(super) fn plant(disks: &mut [Disk], node: NodeId, field: &str, value: &str) -> Result<(), PlantError> {
    let disk = &mut disks[node.index()];
    match field {
        "promised" => {
            disk.promised = Some(plant::parse_ballot(value).ok_or(PlantError::BadValue("promised=2.n3"))?)
        }
        "accepted" => {
            disk.accepted =
                Arc::new(parse_slots(value).ok_or(PlantError::BadValue("accepted=1.n1:a,-,2.n2:c"))?);
        }
        _ => return Err(PlantError::UnknownField(&["promised", "accepted", "chosen"])),
    }

    // An acceptor has promised at least the highest ballot that it has accepted.
    let accepted_ballots = disk.accepted.values().map(|(ballot, _)| *ballot);
    let ballots: Vec<_> = accepted_ballots.chain(disk.promised).collect();
    disk.promised = ballots.iter().copied().max();

    // A proposer must not use a planted ballot again.
    for ballot in ballots {
        if let Some(proposer_disk) = disks.get_mut(ballot.proposer.index()) {
            proposer_disk.highest_round = proposer_disk.highest_round.max(ballot.round);
        }
    }
    Ok(())
}

/// Applies `chosen=1,2,6` or `chosen=1..3`: the node knows that the values it has accepted in these slots are chosen.
pub(super) fn mark_chosen(node: &mut MultiPaxos, slots: &str, out: &mut Out) -> Result<(), PlantError> {
    for range in slots.split(',') {
        for slot in parse_range(range).ok_or(PlantError::BadValue("chosen=1,2,6"))? {
            let proposal = node.disk.accepted.get(&slot).ok_or(PlantError::EmptySlot(slot))?.clone();
            node.decide(slot, proposal, out);
        }
    }
    Ok(())
}

/// Parses `1..3`, which includes both ends, or a single number.
fn parse_range(text: &str) -> Option<RangeInclusive<u64>> {
    let (first, last) = text.split_once("..").unwrap_or((text, text));
    let range = parse_number(first)?..=parse_number(last)?;
    if range.is_empty() { None } else { Some(range) }
}

/// Parses a list such as `1.1:a,-,2.2:no-op`, which begins at slot 1.
fn parse_slots(text: &str) -> Option<Slots> {
    let mut slots = Slots::new();
    for (slot, proposal) in (1..).zip(text.split(',')) {
        if proposal == plant::EMPTY_SLOT {
            continue;
        }

        let (ballot, command) = plant::parse_proposal(proposal)?;
        let value = if command == NO_OP {
            SlotValue::default()
        } else {
            // Each slot holds a request of its own, with a number that no client will use.
            SlotValue { command: Some((*command).into()), request: u64::MAX - slot, is_read: false }
        };
        slots.insert(slot, (ballot, value));
    }
    Some(slots)
}
