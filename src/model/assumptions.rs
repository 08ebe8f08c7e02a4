//! Whether the assumptions of a protocol hold in a run, so that conclusions may be drawn from its rules.
//!
//! A sentence such as "this ballot can no longer be chosen" is true only among nodes that follow the rules and keep their
//! disks. Everything that says such a thing asks [`Facts::assumptions_hold`] first.

use super::{AdminCommand, Event, Facts};

/// Something that the proofs of the protocols rule out. Its effects may last for the rest of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BrokenAssumption {
    /// A bug is or was injected, or some nodes are another implementation.
    NonstandardNodes,
    /// A disk was wiped or restored from a backup.
    LostDisk,
    /// An operator has overwritten a node's configuration.
    ForcedMembers,
}

impl BrokenAssumption {
    /// The broken assumption that an event is. Fixing a bug shows that one was injected before.
    pub(crate) fn of(event: &Event) -> Option<BrokenAssumption> {
        match event {
            Event::InjectBug(_) | Event::FixBug(_) => Some(BrokenAssumption::NonstandardNodes),
            Event::Wipe(_) | Event::Restore(..) => Some(BrokenAssumption::LostDisk),
            Event::Admin(_, AdminCommand::ForceMembers(_)) => Some(BrokenAssumption::ForcedMembers),
            _ => None,
        }
    }
}

impl Facts {
    /// Whether the run has had no [`BrokenAssumption`] and no violation, so that the protocol's guarantees can be
    /// relied on.
    pub(crate) fn assumptions_hold(&self) -> bool {
        self.broken_assumption().is_none() && self.safety.violations.is_empty()
    }

    /// A bug that is injected now, or else the first broken assumption of the run. A secret setup may have any bug.
    pub(crate) fn broken_assumption(&self) -> Option<BrokenAssumption> {
        let may_have_bug = self.config.hides_bugs || !self.injected_bugs.is_empty();
        if may_have_bug { Some(BrokenAssumption::NonstandardNodes) } else { self.safety.broken_assumption }
    }
}
