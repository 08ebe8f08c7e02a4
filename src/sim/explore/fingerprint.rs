//! The fingerprint of a state: a 128-bit hash by which a search recognizes the states that it has visited.
//!
//! A state consists of a safety history, the nodes (*hosts*), the messages in flight, and the run's [`BoundUsage`].
//! The hash of each part, its *digest*, is known already. So the fingerprint is simply their weighted sum, which costs
//! one addition for each part and does not depend on the order of the messages.
//!
//! If nodes are interchangeable, they are first renamed into a [canonical order](super::symmetry), so that states
//! which differ only in the names of their nodes get the same fingerprint.

use super::cache::StatePart;
use super::moves::MoveGenerator;
use super::state::{self, BoundUsage, DeliveryWindow, PATH_COUNTERS_OFFSET, SENT_COUNT_OFFSET, flights};
use crate::model::NodeRenaming;
use crate::protocol::{Protocol, Symmetry};

/// The weight of a message in a fingerprint, for each kind of [`DeliveryWindow`]. All weights are arbitrary odd numbers.
const DELIVERY_FACTORS: [u128; 4] = [
    0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835,
    0xD1B5_4A32_D192_ED03_AEF1_7502_B3C1_2A6D,
    0x8CB9_2BA7_2F3D_8DD7_DA94_2042_E4DD_58B5,
    0xA076_1D64_78BD_642F_E703_7ED1_A0B4_28DB,
];
/// The weight of the usage of the bounds.
pub const BOUND_USAGE_FACTOR: u128 = 0xC2B2_AE3D_27D4_EB4F_1656_67B1_9E37_79F9;
/// The weight of the numbers of steps, messages and message delays.
const COUNT_FACTOR: u128 = 0x5851_F42D_4C95_7F2D_1405_7B7E_F767_814F;

// The weights that make a message count differently in the signatures of its receiver and its sender.
pub const RECEIVER_FACTOR: u128 = 0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835;
pub const SENDER_FACTOR: u128 = 0xC2B2_AE3D_27D4_EB4F_1656_67B1_9E37_79F9;

/// Returns the weight of a message that is delivered in this way.
#[inline]
pub fn delivery_factor(delivery: DeliveryWindow) -> u128 {
    DELIVERY_FACTORS[delivery as usize]
}

/// Adds `value` times `factor` to a sum, with wraparound.
#[inline]
pub fn add_weighted(sum: &mut u128, value: u128, factor: u128) {
    *sum = sum.wrapping_add(value.wrapping_mul(factor));
}

impl<P: Protocol> MoveGenerator<P> {
    /// Returns a hash that identifies the state in the draft, up to the symmetry of the search.
    pub fn successor_fingerprint(&mut self) -> u128 {
        let state = self.builder.encoded();
        let renaming = match self.symmetry {
            Symmetry::None => NodeRenaming::IDENTITY,
            Symmetry::WholeNodes => self.canonical_renaming(state),
            Symmetry::ServerRoles => return self.server_symmetric_fingerprint(state),
        };

        let mut used = BoundUsage::of(state);
        let mut sum = if renaming == NodeRenaming::IDENTITY {
            sum_of_parts(state, self.nodes, |part| self.tables.interned.digest(part))
        } else {
            used = used.renamed(renaming);
            sum_of_parts(state, self.nodes, |part| self.tables.renamed_digest(part, renaming))
        };

        add_weighted(&mut sum, used.bits().into(), BOUND_USAGE_FACTOR);
        if self.tracks_counts {
            let counts =
                u128::from(state[SENT_COUNT_OFFSET]) | (u128::from(state[PATH_COUNTERS_OFFSET]) << u32::BITS);
            add_weighted(&mut sum, counts, COUNT_FACTOR);
        }
        sum
    }
}

/// Adds up the digests of the safety history, the nodes and the messages of a state with this many nodes.
#[inline]
fn sum_of_parts(state: &[u32], nodes: usize, mut digest: impl FnMut(StatePart) -> u128) -> u128 {
    let mut sum = digest(StatePart::History(state::history(state)));

    // The digest of a node includes its name, so nodes need no weights.
    for host in state::hosts(state, nodes) {
        sum = sum.wrapping_add(digest(StatePart::Host(*host)));
    }
    for flight in flights(state, nodes) {
        add_weighted(&mut sum, digest(StatePart::Message(flight.message)), delivery_factor(flight.delivery));
    }
    sum
}
