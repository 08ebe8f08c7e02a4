//! The comparison of two runs, which replaces the lab's picture. The keys act on the user's run as always.

use crate::model::Facts;

mod side;
pub(crate) mod view;

/// Whether a run has neither violated a guarantee nor contradicted a client.
pub(crate) fn is_safe(facts: &Facts) -> bool {
    facts.safety.violations.is_empty() && facts.clients.violation.is_none()
}

/// Whether the protocol has a log and a leader.
pub(crate) fn has_leader_in_title(facts: &Facts) -> bool {
    facts.decides_by_majority() && !facts.profile.liveness.is_single_decree
}
