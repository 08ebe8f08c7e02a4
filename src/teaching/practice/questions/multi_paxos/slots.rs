//! The conditions of the Multi-Paxos questions: what a node knows about its slots and its own ballot.

use crate::model::{Ballot, Datum};
use crate::protocol::multi_paxos::fields;
use crate::teaching::practice::view::{NodeView, ballot_in, record_field};
use std::collections::BTreeMap;

/// A proposal that an acceptor has accepted.
pub(super) struct Proposal {
    pub ballot: Ballot,
    /// The command, or nothing for a no-op.
    pub value: Datum,
}

/// Accepted proposals by slot.
pub(super) type Proposals = BTreeMap<u64, Proposal>;

/// A slot that a new leader must fill, with the ballots that the two promises report for it.
#[derive(Clone, Copy)]
pub(super) struct OpenSlot {
    pub slot: u64,
    /// The ballot that the leader's own promise reports.
    pub own_ballot: Option<Ballot>,
    /// The ballot that the arriving promise reports.
    pub reported_ballot: Option<Ballot>,
}

impl OpenSlot {
    /// Whether neither promise reports a proposal for the slot.
    pub(super) fn is_gap(self) -> bool {
        self.own_ballot.is_none() && self.reported_ballot.is_none()
    }

    fn has_two_reports(self) -> bool {
        self.own_ballot.is_some() && self.reported_ballot.is_some()
    }
}

/// Reads the field `accepted` of a node or of a Promise.
fn proposals_in(field: &Datum) -> Proposals {
    let mut proposals = Proposals::new();
    let Datum::Slots(slots) = field else { return proposals };
    for (slot, record) in slots {
        if let Datum::Ballot(ballot) = record_field(record, "ballot") {
            proposals.insert(*slot, Proposal { ballot, value: record_field(record, "value") });
        }
    }
    proposals
}

pub(super) fn own_proposals(view: &NodeView<'_>) -> Proposals {
    proposals_in(&view.own_field(&fields::ACCEPTED))
}

/// The proposals that an arriving Promise reports.
pub(super) fn reported_proposals(view: &NodeView<'_>) -> Proposals {
    proposals_in(&view.message_field("accepted"))
}

pub(super) fn has_accepted(view: &NodeView<'_>, slot: u64) -> bool {
    own_proposals(view).contains_key(&slot)
}

/// The values that the node knows to be decided, by slot.
pub(super) fn decided(view: &NodeView<'_>) -> BTreeMap<u64, Datum> {
    match view.own_field(&fields::DECIDED) {
        Datum::Slots(slots) => slots.into_iter().collect(),
        _ => BTreeMap::new(),
    }
}

pub(super) fn is_decided(view: &NodeView<'_>, slot: u64) -> bool {
    decided(view).contains_key(&slot)
}

/// The slot of the message.
pub(super) fn slot(view: &NodeView<'_>) -> u64 {
    view.message_number("slot")
}

/// Whether the slot of the message is the next one to apply.
pub(super) fn is_next(view: &NodeView<'_>) -> bool {
    slot(view) == view.own_number(&fields::APPLIED) + 1
}

/// Whether the slot of the message is the next one to apply, and the one after it is not decided.
pub(super) fn is_only_next(view: &NodeView<'_>) -> bool {
    is_next(view) && !is_decided(view, slot(view) + 1)
}

/// Whether the slot of the message is the next one to apply, and the one after it is already decided.
pub(super) fn closes_gap(view: &NodeView<'_>) -> bool {
    is_next(view) && is_decided(view, slot(view) + 1)
}

/// Whether the node knows nothing about some slot before that of the message.
pub(super) fn follows_gap(view: &NodeView<'_>) -> bool {
    let accepted = own_proposals(view);
    (1..slot(view)).any(|earlier| !accepted.contains_key(&earlier) && !is_decided(view, earlier))
}

/// The ballot of the node's proposer, if it has one.
pub(super) fn proposer_ballot(view: &NodeView<'_>) -> Option<Ballot> {
    ballot_in(&record_field(&view.own_field(&fields::PROPOSER), "ballot"))
}

pub(super) fn has_proposer(view: &NodeView<'_>) -> bool {
    proposer_ballot(view).is_some()
}

/// Whether the node has completed phase 1.
pub(super) fn leads(view: &NodeView<'_>) -> bool {
    record_field(&view.own_field(&fields::PROPOSER), "phase") == Datum::Keyword("lead")
}

pub(super) fn is_preparing(view: &NodeView<'_>) -> bool {
    has_proposer(view) && !leads(view)
}

/// Whether the node has promised a higher ballot than that of its own proposer.
pub(super) fn is_outbid(view: &NodeView<'_>) -> bool {
    proposer_ballot(view).is_some_and(|ballot| view.own_ballot(&fields::PROMISED) > Some(ballot))
}

/// Whether this Promise and the node's own make a majority, and the node has not promised a higher ballot since.
pub(super) fn completes_phase_1(view: &NodeView<'_>) -> bool {
    view.own_nodes(&fields::PROMISES).iter().eq([view.node.id])
        && view.own_ballot(&fields::PROMISED) == view.message_ballot("ballot")
}

/// The slot to ask about: a gap if there is one, otherwise one with two reports, otherwise one with a single report.
pub(super) fn open_slot(view: &NodeView<'_>) -> Option<OpenSlot> {
    let own_proposals = own_proposals(view);
    let reported_proposals = reported_proposals(view);
    let last_slot = *own_proposals.keys().chain(reported_proposals.keys()).max()?;

    let mut open_slots = Vec::new();
    for slot in (1..=last_slot).filter(|slot| !is_decided(view, *slot)) {
        let own = own_proposals.get(&slot);
        let reported = reported_proposals.get(&slot);
        if !is_ambiguous(own, reported) {
            open_slots.push(OpenSlot {
                slot,
                own_ballot: own.map(|proposal| proposal.ballot),
                reported_ballot: reported.map(|proposal| proposal.ballot),
            });
        }
    }

    let gap = open_slots.iter().find(|slot| slot.is_gap());
    let with_two_reports = open_slots.iter().find(|slot| slot.has_two_reports());
    gap.or(with_two_reports).or(open_slots.first()).copied()
}

/// Whether two answers would name the same value, because the reports have equal values or one is a no-op.
fn is_ambiguous(own: Option<&Proposal>, reported: Option<&Proposal>) -> bool {
    let has_no_op = own.into_iter().chain(reported).any(|proposal| proposal.value == Datum::Nothing);
    has_no_op || own.zip(reported).is_some_and(|(own, reported)| own.value == reported.value)
}
